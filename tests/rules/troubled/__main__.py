"""Play many troubled years: ``python -m tests.rules.troubled --years 100``."""

import argparse
import gc
import sys
import time
from collections import defaultdict

from tests.rules.troubled.playing import play
from tests.support.library_caches import install_caches
from thidua.service.garbage_collection import collect_seldom


def main():
    parser = argparse.ArgumentParser(
        description="Compare the readers of troubled years with the judges."
    )
    parser.add_argument("--years", type=int, default=100)
    parser.add_argument("--first", type=int, default=0, help="the seed of the first year")
    options = parser.parse_args()
    install_caches()
    collect_seldom()
    failures = defaultdict(set)
    for seed in range(options.first, options.first + options.years):
        started = time.process_time()
        year = play(seed)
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
    return bool(failures)


if __name__ == "__main__":
    sys.exit(main())
