"""Seeded covering arrays: few cases in which each value of a dimension occurs with each value of every other one."""
import itertools
import random


def pairs_in(case):
    return set(itertools.combinations(sorted(case.items()), 2))


def allowed_pairs(dimensions, allows):
    """`allows` is asked about dicts of two dimensions."""
    return {((a, x), (b, y)) for a, b in itertools.combinations(sorted(dimensions), 2)
            for x in dimensions[a] for y in dimensions[b] if allows({a: x, b: y})}


def cover(dimensions, allows, seed, costly=()):
    """Each case starts from an uncovered pair, and greedily takes the values that cover the most others.

    The `costly` values lose ties."""
    rng = random.Random(seed)
    allowed = allowed_pairs(dimensions, allows)
    uncovered, cases = set(allowed), []
    starts = rng.sample(sorted(allowed), len(allowed))
    starts.sort(key=lambda pair: -len(dimensions[pair[0][0]]) * len(dimensions[pair[1][0]]))
    for start in starts:
        if start not in uncovered:
            continue
        case = dict(start)
        for name in (name for name in dimensions if name not in case):
            added = {value: {tuple(sorted([item, (name, value)])) for item in case.items()} for value in dimensions[name]}
            *_, case[name] = max((len(pairs & uncovered), value not in costly, rng.random(), value)
                                 for value, pairs in added.items() if pairs <= allowed)
        uncovered -= pairs_in(case)
        cases.append(case)
    return cases


def draw(dimensions, allows, seed, count, costly=()):
    """Independent cases, which meet triples and more by chance. The `costly` values are drawn a tenth as often as others."""
    rng = random.Random(seed)
    allowed = allowed_pairs(dimensions, allows)
    choices = {name: [value for value in values for _ in range(1 if value in costly else 10)]
               for name, values in dimensions.items()}
    cases = ({name: rng.choice(values) for name, values in choices.items()} for _ in itertools.count())
    return list(itertools.islice((case for case in cases if pairs_in(case) <= allowed), count))
