"""
Search for dropped qualifiers: ``python -m tests.rules.qualifiers [PART ...]``.

For each field of the regulation, the rulebook, the pledge and a ballot's opening, this plays a year with another value,
and lists the outlets whose text changes. It also lists the outlets that only the field's siblings change. Read those:
one that states the fact has dropped this part of it.
"""

import argparse
import gc
from collections import defaultdict

from tests.rules.qualifiers.fields import KINDS, variations
from tests.rules.qualifiers.replaying import record_year, replay
from tests.support.library_caches import install_caches
from thidua.garbage_collection import collect_seldom


def main():
    parser = argparse.ArgumentParser(description="List the outlets that each field changes.")
    parser.add_argument(
        "parts", nargs="*", help="vary only the fields whose name contains one of these"
    )
    parts = parser.parse_args().parts or [""]
    install_caches()
    collect_seldom()
    start, steps, chair = record_year()
    usual = replay(start, steps, chair)
    assert usual == replay(start, steps, chair), "the same year must read the same"
    groups = defaultdict(dict)
    for word in KINDS:
        at = _varied_step(steps, word)
        for name, value, fields in variations(word, steps[at].fields):
            field = f"{word} {name}"
            if not any(part in field for part in parts):
                continue
            if fields is None:
                print(f"{field}: no other value is known; add one to fields.py")
                continue
            varied = [*steps[:at], steps[at]._replace(fields=fields), *steps[at + 1 :]]
            changed = _changed_outlets(
                f"{field} = {value}", usual, replay(start, varied, chair), word
            )
            if changed is not None:
                groups[word, name.rpartition(".")[0]][f"{field} = {value}"] = changed
            gc.collect()
    for (_, parent), group in groups.items():
        if parent:
            _print_unchanged(group)


def _varied_step(steps, word):
    """Return the place of the year's own event of a type. Of the ballots, that is the one on paper."""
    return max(at for at, step in enumerate(steps) if step.word == word)


def _changed_outlets(label, usual, reading, word):
    """Print and return the outlets that read differently, unless the year took another course."""
    if word in reading.refused:
        print(f"{label}: refused", flush=True)
        return None
    outlets = usual.texts.keys() | reading.texts.keys()
    changed = {name for name in outlets if usual.texts.get(name) != reading.texts.get(name)}
    print(f"{label}: {_join(changed)}", flush=True)
    if reading.refused:
        print(f"  and later events were refused: {_join(set(reading.refused))}")
        return None
    return changed


def _print_unchanged(group):
    stating = set().union(*group.values())
    for label, changed in group.items():
        print(f"UNCHANGED by {label}: {_join(stating - changed)}")


def _join(names):
    return "; ".join(sorted(names)) or "none"


if __name__ == "__main__":
    main()
