"""Reads amounts of bytes as people write them."""
import contextlib
import math
import re

AMOUNT = re.compile(r"(.+?)(?:([kmgtp])(i?))?b?")


def parse_bytes(amount: float | str) -> float | None:
    """What a number, "4GB", "64M" or "1.5 GiB" means. None: it is no amount of bytes."""
    found = AMOUNT.fullmatch(str(amount).strip().lower())
    if found:
        with contextlib.suppress(ValueError):
            number = float(found[1]) * (1024 if found[3] else 1000) ** " kmgtp".index(found[2] or " ")
            return number if math.isfinite(number) else None
    return None
