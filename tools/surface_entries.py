"""The named parts of a public surface: their text form in the baseline, and their comparison.

    [cdask info, cdask top]
    --timeout VALUE

A heading lists the owners that have all the entries below it. An entry is a name and a description: a signature, or nothing.
"""
from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable

# {(owner, name): descriptions}. A method has several if it also takes the calls of an earlier release.
Entries = dict[tuple[str, str], set[str]]
# Why the second description does not keep the promise of the first; "" if it does.
Rule = Callable[[str, str], str]
MIN_SHARED = 6  # owners with fewer entries in common than this get no heading together


def written(entries: Entries) -> str:
    owners: dict[str, list[str]] = {}
    for (owner, name), descriptions in sorted(entries.items()):
        for description in descriptions:
            owners.setdefault(name + description, []).append(owner)
    nshared = Counter(map(tuple, owners.values()))
    sections: dict[str, list[str]] = {}
    for line, those in sorted(owners.items()):
        for heading in [", ".join(those)] if nshared[tuple(those)] >= MIN_SHARED else those:
            sections.setdefault(heading, []).append(line)
    return "\n".join(f"[{heading}]\n" + "".join(f"{line}\n" for line in lines) for heading, lines in sorted(sections.items()))


def read(text: str) -> Entries:
    entries: Entries = {}
    for heading, lines in re.findall(r"^\[(.*)\]\n((?:[^[\n].*\n|\n)*)", text, re.M):
        for name, description in re.findall(r"^([^ (\n]+)(.*)$", lines, re.M):
            for owner in heading.split(", "):
                entries.setdefault((owner, name), set()).add(description)
    return entries


def same(recorded: str, today: str) -> str:
    return "" if recorded == today else "it has changed"


def breaks(recorded: Entries, today: Entries, rule: Rule = same) -> list[str]:
    """A line for each recorded entry that no entry of today serves."""
    found = []
    for (owner, name), descriptions in sorted(recorded.items()):
        if (owner, name) not in today:
            found.append(f"{owner}: {name} is gone")
            continue
        for description in sorted(descriptions):
            reasons = {one: rule(description, one) for one in sorted(today[owner, name])}
            nearest, why = min(reasons.items(), key=lambda pair: len(pair[1]))
            if why:
                found.append(f"{owner}: {name}: {why}\n    recorded: {name}{description}\n    today:    {name}{nearest}")
    return found
