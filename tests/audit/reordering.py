"""
A seeded search for a restore whose change the replay misses, or in which it finds a difference that is none.

Each seed loses a stretch of the example year, repairs the log as the manual says, and compares it with a second
play without the loss. ``python -m tests.audit.reordering --help`` lists the options.
"""

import sys
from argparse import ArgumentParser
from collections import Counter, defaultdict
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.audit.losses.plots import KINDS
from tests.audit.losses.trial import Trial
from tests.audit.losses.verifier import audit, verifier_of
from tests.audit.losses.years import Years

OUTCOMES = {
    (False, True): "harmless, quiet",
    (False, False): "false alarm",
    (True, False): "changed, found",
    (True, True): "missed",
}
"""By whether the repair changed something, and whether the replay found nothing."""
HARMLESS_PER_ALARM = 50
ALL = "all"
OTHER = "all, other checkout"


class Search:
    """The outcomes of the trials so far. *other* is another checkout's verifier, or ``None``."""

    def __init__(self, folder, other, explains):
        self._folder = folder
        self._other = other
        self._explains = explains
        self._counts = defaultdict(Counter)

    def examine(self, seed, trial):
        policy = trial.play.seal_into(self._folder)
        run = partial(self._audit, trial, policy)
        if self._explains:
            explain(seed, trial)
        outcome = run(audit, (), [trial.kind, *trial.features, ALL])
        if outcome in {"false alarm", "missed"}:
            print(f"Seed {seed} ({trial.kind}): {outcome}", flush=True)
        if self._other and run(self._other, (), [OTHER]) == "missed":
            print(f"Seed {seed} ({trial.kind}): missed in the other checkout", flush=True)
        if trial.differences:
            for way, withheld in trial.withholdings.items():
                if run(audit, withheld, [f"without {way}"]) == "missed":
                    self._report_withheld(seed, way, partial(run, withheld=withheld))

    def _report_withheld(self, seed, way, run):
        line = f"Seed {seed}: a change is missed without {way}"
        if self._other and run(self._other, rows=["those misses, other checkout"]) != "missed":
            line += ", but the other checkout finds it"
        print(line, flush=True)

    def _audit(self, trial, policy, verifier, withheld, rows):
        result = verifier(str(self._folder), policy, trial.receipts(withheld))
        outcome = OUTCOMES[bool(trial.differences), result.finds_nothing]
        for row in rows:
            self._counts[row][outcome] += 1
        if self._explains:
            print(f"Audit ({rows[-1]}): exit code {result.code}, {outcome}")
            for one in withheld:
                print(f"  withheld: the receipt for entry {one.position}, {one.act}")
            for finding in result.findings:
                print(f"  {finding}")
        return outcome

    def print_table(self):
        print(f"{'':30}", *(f"{outcome:>17}" for outcome in OUTCOMES.values()))
        others = sorted(self._counts.keys() - {*KINDS, ALL})
        for row in (*KINDS, ALL, *others):
            if row in self._counts:
                counts = self._counts[row]
                print(f"{row:30}", *(f"{counts[outcome]:17}" for outcome in OUTCOMES.values()))

    def has_failed(self):
        counts = self._counts[ALL]
        harmless = counts["harmless, quiet"] + counts["false alarm"]
        is_noisy = counts["false alarm"] * HARMLESS_PER_ALARM > harmless
        return bool(counts["missed"] or is_noisy)


def explain(seed, trial):
    print(f"Seed {seed}: {', '.join([trial.kind, *sorted(trial.features)])}")
    for one in trial.play.history:
        print(f"  entry {one.position}: {one.act}, {one.decision}", end="")
        print(", lost" * (one not in trial.play.deliveries))
    print(f"Differences from the year without the loss: {len(trial.differences)}")
    for line in trial.differences:
        print(f"  {line}")


def main(arguments=None):
    parser = ArgumentParser(prog="python -m tests.audit.reordering", description=__doc__)
    parser.add_argument("count", type=int, help="the number of seeds")
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument(
        "--explain", action="store_true", help="print entries, differences and findings"
    )
    parser.add_argument(
        "--against",
        type=Path,
        metavar="CHECKOUT",
        help="also use the verifier in this checkout's .venv",
    )
    options = parser.parse_args(arguments)
    with ExitStack() as stack:
        years = Years(Path(stack.enter_context(TemporaryDirectory())))
        archive = Path(stack.enter_context(TemporaryDirectory()))
        other = options.against and stack.enter_context(verifier_of(options.against))
        search = Search(archive, other, options.explain)
        for seed in range(options.first, options.first + options.count):
            search.examine(seed, Trial(years, seed))
    search.print_table()
    return int(search.has_failed())


if __name__ == "__main__":
    sys.exit(main())
