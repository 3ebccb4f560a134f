"""
``python -m tests.faults``: checks that the seed year gives the same result with and without injected faults.

The year is played once without faults, then once per case with the same signed events, while processes are
killed or replicated and the store is killed, emptied or rolled back. The log must then contain the same
entries (none lost or duplicated) in the same order per subject and per publisher's chain, replay through the
pure judges, and give the same read models. The exit code is 1 if anything differs.

With ``--docker``, the same runs in containers, as root, for the given minutes. The Docker engine itself is
also killed if ``THIDUA_ENGINE_RESTART`` gives the command that restarts it; ``THIDUA_ENGINE_PID_FILE``
overrides ``/var/run/docker.pid``. The engine is never killed while it runs unrelated containers.
"""

import argparse
import asyncio
import json
import os
import random
import signal
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

from services.tools.demo.format import read_scenario
from tests.deploy.steps import Steps
from tests.faults.cases import CASES
from tests.faults.long_form import play_round
from tests.faults.running import Result, Run
from tests.faults.tape import Tape, initialise_log, record, system, with_access
from tests.support.servers import engine_answers
from tests.support.trust_store import load_authorities_on_demand

SEED_YEAR: Final = Path(__file__).parents[2] / "services" / "tools" / "demo" / "border-2020.jsonl"
HEAD: Final = ("case", "kills", "entries", "lost", "doubled", "other", "order", "read models", "s")
WIDTHS: Final = (10, 6, 8, 6, 8, 6, 6, 12, 7)
SHOWN: Final = 8
SHORT_PART: Final = 0.35


def main() -> int:
    """Run the cases and print the results; return 1 if any case differs."""
    parser = argparse.ArgumentParser(prog="python -m tests.faults", description=__doc__)
    parser.add_argument(
        "--short",
        action="store_true",
        help="a third of the year and few strikes, within three minutes",
    )
    parser.add_argument("--json", action="store_true", help="one JSON object instead of a table")
    parser.add_argument("--seed", type=int, default=2020, help="the random seed")
    parser.add_argument("--only", choices=[*CASES], action="append", help="this case alone")
    parser.add_argument(
        "--kind",
        action="append",
        default=[],
        help="with --docker: only faults whose name contains this word",
    )
    parser.add_argument(
        "--docker", action="store_true", help="containers, every kind of fault, round after round"
    )
    parser.add_argument(
        "--minutes", type=float, default=30, help="with --docker: start new rounds for this long"
    )
    parser.add_argument("--keep", type=Path, help="leave logs and data in this folder")
    options = parser.parse_args()
    load_authorities_on_demand()
    with tempfile.TemporaryDirectory(prefix="thidua-faults-") as name:
        folder = options.keep or Path(name)
        folder.mkdir(parents=True, exist_ok=True)
        return _in_containers(options, folder) if options.docker else _run_cases(options, folder)


def _run_cases(options: argparse.Namespace, folder: Path) -> int:
    began = time.monotonic()
    tape = _record_baseline(folder, SHORT_PART if options.short else 1)
    _print_progress(
        options, f"calm year: {len(tape.said)} events, {len(tape.entries)} entries", began
    )
    _print_progress(
        options, " ".join(f"{word:<{width}}" for word, width in zip(HEAD, WIDTHS, strict=True))
    )

    def struck(name: str) -> Result:
        case, chance = CASES[name], random.Random(f"{options.seed} {name}")
        strikes = (options.short and case.short) or case.long
        return case.run(Run(tape, folder / name, chance, strikes))

    names = options.only or [name for name in CASES if CASES[name].short or not options.short]
    results: dict[str, Result] = {}
    # Publishers mostly wait, so two years in parallel take little longer than one.
    with ThreadPoolExecutor(2 if options.short else 1) as pool:
        for name, result in zip(names, pool.map(struck, names), strict=True):
            results[name] = result
            _print_progress(options, _row(name, result))
            for line in (*result.notes, *_faults(result)):
                _print_progress(options, f"    {line}")
    holds = all(result.holds for result in results.values())
    if options.json:
        print(json.dumps(_document(options, results, time.monotonic() - began), indent=1))
    elif not holds:
        _print_progress(
            options,
            "Differs. Run again with --only CASE --keep FOLDER --seed "
            f"{options.seed} and read FOLDER/CASE/*.log.",
        )
    else:
        _print_progress(options, "All hold.", began)
    return 0 if holds else 1


def _in_containers(options: argparse.Namespace, folder: Path) -> int:
    """Run rounds in containers until the time is up, finishing the current round."""
    if not engine_answers():
        print("Không có Docker engine nào trả lời. / No Docker engine answers.", file=sys.stderr)
        return 1
    if os.geteuid() != 0:
        print("Cần quyền root để làm đầy đĩa. / Disks are filled by root alone.", file=sys.stderr)
        return 1
    # Turn SIGTERM into a normal exit, so that containers and disks are still removed.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    began, steps, number, faults = time.monotonic(), Steps(), 0, list[str]()
    done = Counter[str]()
    tape = _record_baseline(folder, SHORT_PART if options.short else 1)
    while number == 0 or time.monotonic() - began < 60 * options.minutes:
        number += 1
        print(f"round {number}, seed {options.seed}", flush=True)
        place = folder / f"round-{number}"
        place.mkdir()
        result = play_round(
            tape,
            place,
            random.Random(f"{options.seed} {number}"),
            steps,
            short=options.short,
            only=options.kind,
        )
        for line in (*result.notes, *(f"FAULT {fault}" for fault in result.faults)):
            print(f"    {line}", flush=True)
        faults += result.faults
        done += result.done
        print(f"    {result.done.total()} faults of {len(result.done)} kinds, ", end="")
        print(
            f"{result.acknowledged} events acknowledged, {result.sealed} entries sealed: ", end=""
        )
        print("holds" if not result.faults else "DIFFERS", flush=True)
    for name, count in sorted(done.items()):
        print(f"{count:3} x {name}")
    print(f"{number} rounds, {(time.monotonic() - began) / 60:.1f} minutes")
    return 1 if faults else 0


def _record_baseline(folder: Path, part: float) -> Tape:
    scenario = with_access(read_scenario(SEED_YEAR))
    end = round(len(scenario.lines) * part)
    scenario = replace(scenario, lines=scenario.lines[:end], numbers=scenario.numbers[:end])
    seed = folder / "seed"
    asyncio.run(initialise_log(scenario, seed))
    with system(scenario, seed, folder / "calm") as box:
        return record(box, seed)


def _row(name: str, result: Result) -> str:
    d = result.difference
    cells = (
        name,
        result.kills,
        result.entries,
        len(d.lost),
        len(d.doubled),
        len(d.other),
        len(d.order),
        "equal" if not d.fingerprints else f"{len(d.fingerprints)} differ",
        f"{result.seconds:.1f}",
    )
    return " ".join(f"{cell:<{width}}" for cell, width in zip(cells, WIDTHS, strict=True))


def _faults(result: Result) -> list[str]:
    d = result.difference
    return [
        f"{kind}: {one}"
        for kind, found in (
            ("lost", d.lost),
            ("doubled", d.doubled),
            ("other", d.other),
            ("order", d.order),
            ("read model", d.fingerprints),
            ("fault", result.faults),
        )
        for one in found[:SHOWN]
    ]


def _document(
    options: argparse.Namespace, results: dict[str, Result], seconds: float
) -> dict[str, Any]:
    return {
        "seed": options.seed,
        "short": options.short,
        "holds": all(result.holds for result in results.values()),
        "seconds": round(seconds, 1),
        "cases": {
            name: {
                "kills": result.kills,
                "entries": result.entries,
                "lost": len(result.difference.lost),
                "doubled": len(result.difference.doubled),
                "other": len(result.difference.other),
                "order": len(result.difference.order),
                "fingerprints_equal": not result.difference.fingerprints,
                "faults": list(result.faults),
                "seconds": round(result.seconds, 1),
            }
            for name, result in results.items()
        },
    }


def _print_progress(options: argparse.Namespace, text: str, began: float | None = None) -> None:
    if not options.json:
        passed = "" if began is None else f" ({time.monotonic() - began:.1f} s)"
        print(f"{text}{passed}", flush=True)


if __name__ == "__main__":
    sys.exit(main())
