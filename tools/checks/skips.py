"""With --strict, a skipped test fails unless tests/skips.txt lists its reason for its step."""
from __future__ import annotations

from fnmatch import fnmatchcase

from layers import ROOT

from .outcome import Outcome, total

LIST = "tests/skips.txt"


def fail_unlisted(step: str, outcome: Outcome) -> Outcome:
    rules = [line.split("|", 1) for line in (ROOT / LIST).read_text().splitlines() if line and not line.startswith("#")]
    reasons = [reason.strip() for steps, reason in rules if fnmatchcase(step, steps.strip())]
    listed = [skip for skip in outcome.skipped if any(fnmatchcase(skip.reason, reason) for reason in reasons)]
    failures = [Outcome(failed=1, output=f"{skip.test} was skipped for a reason that {LIST} lacks: {skip.reason}\n")
                for skip in outcome.skipped if skip not in listed]
    return total([outcome._replace(skipped=listed), *failures])
