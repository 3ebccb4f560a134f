"""Play many generated years: ``python -m tests.rules.reference --years 5000``."""

import argparse
import sys
from collections import defaultdict

from tests.rules.reference.years import generated, play, shortened
from thidua.deciding.judge_versions import NEWEST


def main() -> int:
    parser = argparse.ArgumentParser(
        description="Compare generated years with the reference model."
    )
    parser.add_argument("--years", type=int, default=5000)
    parser.add_argument("--first", type=int, default=0, help="the seed of the first year")
    parser.add_argument(
        "--version",
        type=int,
        choices=range(3, NEWEST + 1),
        default=NEWEST,
        help="the judge version",
    )
    options = parser.parse_args()
    failed, steps = defaultdict(list), 0
    for seed in range(options.first, options.first + options.years):
        played = play(generated(seed, options.version))
        steps += len(played.story)
        if played.fault:
            failed[played.fault.kind].append(played)
    for years in failed.values():
        print(shortened(min(years, key=lambda one: len(one.story))), end="\n\n")
    for kind, years in failed.items():
        print(
            f"{' '.join(kind)}: {len(years)} years, such as", *(one.year.seed for one in years[:8])
        )
    print(f"{options.years} years, {steps} steps, {sum(map(len, failed.values()))} failed")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())
