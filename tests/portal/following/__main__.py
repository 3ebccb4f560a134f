"""Plays many seeds of the two years, and prints each one's outcome."""

import argparse
import asyncio
import logging
import sys
import tempfile
import traceback
from pathlib import Path

import structlog

from tests.portal.following.answers import Cluster
from tests.portal.following.two_years import TwoYears
from tests.support.library_caches import install_caches
from thidua.garbage_collection import collect_seldom


def passes(seed, shows_diary):
    with tempfile.TemporaryDirectory() as folder:
        run = TwoYears(Path(folder), Cluster.of_seed(seed), seed)
        try:
            asyncio.run(run.play())
        except AssertionError as error:
            print(f"seed {seed} FAILED", *traceback.format_exception_only(error), flush=True)
            return False
        finally:
            if shows_diary:
                print(*run.diary, sep="\n")
    print(f"seed {seed} passed with {len(run.diary)} signatures: {run.cluster}", flush=True)
    return True


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", type=int, nargs="+")
    parser.add_argument("--diary", action="store_true", help="print everything that was signed")
    arguments = parser.parse_args()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    install_caches()
    collect_seldom()
    outcomes = [passes(seed, arguments.diary) for seed in arguments.seeds]
    sys.exit(not all(outcomes))
