"""Play many troubled years: ``python -m tests.rules.troubled --years 100``."""

import argparse
import gc
import sys
import time
from collections import Counter, defaultdict

from tests.rules.troubled.offered.inspection import SETBACKS
from tests.rules.troubled.playing import describe_unreached, play_offered, play_staged
from tests.support.library_caches import install_caches
from thidua.garbage_collection import collect_seldom


def main():
    parser = argparse.ArgumentParser(
        description="Compare the readers of troubled years with the judges."
    )
    parser.add_argument("--years", type=int, default=100)
    parser.add_argument("--first", type=int, default=0, help="the seed of the first year")
    parser.add_argument(
        "--staged",
        dest="play",
        action="store_const",
        const=play_staged,
        default=play_offered,
        help="follow the written stages instead of the judges' offers",
    )
    options = parser.parse_args()
    install_caches()
    collect_seldom()
    failures = defaultdict(set)
    reached = Counter()
    for seed in range(options.first, options.first + options.years):
        started = time.process_time()
        year = options.play(seed)
        reached.update(year.reached)
        # A site is a large cycle of references, which the tuned collector would keep for many years.
        gc.collect()
        for mismatch in year.mismatches:
            kind = f"{mismatch.outlet} ({mismatch.fact})"
            if kind not in failures:
                print(f"Seed {seed}: {mismatch}")
            failures[kind].add(seed)
        counts = f"{len(year.mismatches)} of {len(year.comparisons)} comparisons differ"
        print(f"Seed {seed}: {counts} ({time.process_time() - started:.1f} s of CPU)", flush=True)
    for kind, seeds in sorted(failures.items()):
        print(f"{kind}: {len(seeds)} years, such as", *sorted(seeds)[:8])
    if options.play is play_offered:
        print(*(f"Years with a {name}: {reached[name]}" for name in SETBACKS), sep="\n")
        print(describe_unreached(set(reached)))
    return bool(failures)


if __name__ == "__main__":
    sys.exit(main())
