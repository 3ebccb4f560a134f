"""``make bench``: speed and memory benchmarks, compared with raw baselines and other event stores."""

import argparse
import sys
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from statistics import quantiles
from typing import Final

from services.tools.installation.runtime import processes
from tests.bench.answering import answered
from tests.bench.archives import archives_written
from tests.bench.auditing import audited
from tests.bench.backups import FULL_BACKUPS, SHORT_BACKUPS, measure_backups
from tests.bench.baseline import start_interpreter
from tests.bench.closed_years import measure_closed_years
from tests.bench.cluster_sizes import FULL_SIZES, SHORT_SIZES, measure_cluster_sizes
from tests.bench.command_starts import measure_command_starts
from tests.bench.commit_point import Sizes, measure_commit_point, measure_rate
from tests.bench.desk import Crowd, desk_used
from tests.bench.door import door_measured, door_memory
from tests.bench.feed import feed_measured
from tests.bench.figures import Report
from tests.bench.hall import measure_hall
from tests.bench.imports import units_imported
from tests.bench.load import JUDGES, Signed
from tests.bench.measures import (
    Bench,
    bare_append,
    bench,
    cold_start,
    entries_of,
    memory,
    projected,
    recorded,
    visible_after,
)
from tests.bench.open_votes import open_votes_judged
from tests.bench.page_costs import pages_measured
from tests.bench.parsers import uploads_parsed
from tests.bench.peers import peers_compared
from tests.bench.sealing import WAYS, sealed
from tests.bench.second_place import PlaceSizes, measure_second_place
from tests.bench.serving import measure_serve
from tests.bench.signed_pdfs import measure_signed_pdfs
from tests.bench.staff_titles import titles_measured
from tests.bench.starting import started
from tests.bench.sustained import load_held
from tests.bench.table_reader import imports_measured
from tests.bench.tenth_year import measure_tenth_year, measure_tenth_year_audit
from tests.bench.trustee import trustee_timed
from tests.bench.verifying import measure_verify
from tests.bench.voting import voted
from tests.bench.watching import measure_watching
from tests.bench.workbooks import workbook_read
from tests.bench.years import years_held
from tests.support.servers import postgres_server

PARTS: Final = ("start", "serve", "excel", "door", "log", "votes", "desk")
LONG: Final = (
    "peers",
    "years",
    "closed-years",
    "archive",
    "pages",
    "import",
    "reader",
    "titles",
    "parsers",
    "feed",
    "commit-point",
    "second-place",
    "rate",
    "signed-pdf",
    "hall",
    "watching",
    "verify",
    "backups",
    "sizes",
    "tenth-year",
    "tenth-year-audit",
    "commands",
)
"""The benchmarks that run only when selected with ``--only``."""
FULL: Final = (3, 20_000, 100_000, 20.0)
SHORT: Final = (1, 3_000, 6_000, 4.0)
QUEUED: Final = 10_000
FULL_VOTE: Final = ((7, 63, 1_000), (7, 10, 20))
SHORT_VOTE: Final = ((7,), (10,))
FULL_DESK: Final = Crowd(units=64, seconds=600, every=60)
SHORT_DESK: Final = Crowd(units=8, seconds=20, every=10)
FULL_YEARS: Final = 1_000_000
FULL_PROVINCE: Final = (10, 100)
SHORT_PROVINCE: Final = (1, 2)
FULL_FEED: Final = (20.0, 4_000)
SHORT_FEED: Final = (4.0, 2_000)
FULL_COMMIT_POINT: Final = Sizes(runs=5, warm_up=700, batched=7_000, single=60)
FULL_RATE: Final = Sizes(runs=5, warm_up=700, batched=21_000, single=60)
SHORT_COMMIT_POINT: Final = Sizes(runs=1, warm_up=70, batched=700, single=10)
FULL_CLOSED_YEARS: Final = ((8, 80), 3_000, 5)
SHORT_CLOSED_YEARS: Final = ((1, 10), 200, 1)
SHORT_YEARS: Final = 4_000
FULL_ARCHIVE: Final = (100_000, 10_000_000)
SHORT_ARCHIVE: Final = (3_000, 10_000)


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="make bench", description=__doc__)
    parser.add_argument(
        "--short", action="store_true", help="one run of small loads, to see that it works"
    )
    parser.add_argument(
        "--door-memory", type=int, metavar="N", help="only the door's memory over N posted events"
    )
    parser.add_argument(
        "--load",
        type=float,
        metavar="SECONDS",
        help="only the highest rate from door to read model, held for so long",
    )
    parser.add_argument(
        "--only", choices=(*PARTS, *LONG), action="append", help="this part alone; repeatable"
    )
    parser.add_argument(
        "--entries",
        type=int,
        metavar="N",
        help="so many for the parts peers, years and archive; so many a year for closed-years",
    )
    parser.add_argument(
        "--keep",
        "--province",
        type=Path,
        metavar="FOLDER",
        help="keep the data of the parts pages, verify, sizes, closed-years and tenth-year here and reuse it",
    )
    parser.add_argument("--json", type=Path, help="write the figures into this file too")
    return parser.parse_args()


def main() -> int:
    """Run the benchmarks and print the results; exit 0 even if a target is missed, because machines differ."""
    options = _options()
    report = Report()
    processes.spawn_service = start_interpreter
    with tempfile.TemporaryDirectory(prefix="thidua-bench-") as name:
        folder = Path(name)
        if options.door_memory:
            door_memory(report, folder, options.door_memory)
        elif options.load:
            load_held(report, folder, options.load)
        else:
            parts = options.only or PARTS
            _run_parts(report, folder, parts, options.entries, short=options.short)
            if "pages" in parts:
                sizes = SHORT_PROVINCE if options.short else FULL_PROVINCE
                pages_measured(report, options.keep or folder, *sizes)
            if "verify" in parts:
                clusters, runs = (2, 1) if options.short else (100, 3)
                measure_verify(report, folder / "verify", options.keep or folder, clusters, runs)
            if "closed-years" in parts:
                closed, size, runs = SHORT_CLOSED_YEARS if options.short else FULL_CLOSED_YEARS
                kept = (options.keep or folder).resolve()
                measure_closed_years(report, kept, closed, options.entries or size, runs)
            if "sizes" in parts:
                clusters = SHORT_SIZES if options.short else FULL_SIZES
                kept = (options.keep or folder).resolve()
                measure_cluster_sizes(report, folder / "sizes", kept, clusters)
            if "feed" in parts:
                feed_measured(
                    report, folder / "feed", *(SHORT_FEED if options.short else FULL_FEED)
                )
            if "commit-point" in parts:
                load = SHORT_COMMIT_POINT if options.short else FULL_COMMIT_POINT
                measure_commit_point(report, folder / "commit-point", load)
            if "second-place" in parts:
                place_sizes = (
                    PlaceSizes(1, 10, 1000) if options.short else PlaceSizes(3, 60, 100_000)
                )
                measure_second_place(report, folder / "second-place", place_sizes)
            for part, measure in (("rate", measure_rate), ("watching", measure_watching)):
                if part in parts:
                    load = SHORT_COMMIT_POINT if options.short else FULL_RATE
                    measure(report, folder / part, load)
            if "hall" in parts:
                measure_hall(report, folder / "hall", 64, 1 if options.short else 3)
            _run_import_parts(report, folder, parts, short=options.short)
            kept = (options.keep or folder).resolve()
            _run_history_parts(report, folder, kept, parts, short=options.short)
    print(report.table())
    runs, events, many, _ = SHORT if options.short else FULL
    document = report.document(runs=runs, events=events, most=many, short=options.short)
    if options.json:
        options.json.write_text(document + "\n", encoding="utf-8")
    else:
        print(document)
    return 0


def _run_history_parts(
    report: Report, folder: Path, kept: Path, parts: Sequence[str], *, short: bool
) -> None:
    clusters = 2 if short else 100
    history = kept / f"history-{clusters}"
    if "tenth-year" in parts:
        measure_tenth_year(report, folder / "tenth-year", history, clusters)
    if "tenth-year-audit" in parts:
        measure_tenth_year_audit(report, folder / "tenth-year-audit", history, clusters)
    if "commands" in parts:
        measure_command_starts(report, folder / "commands", 1 if short else 5)


def _run_import_parts(report: Report, folder: Path, parts: Sequence[str], *, short: bool) -> None:
    if "reader" in parts:
        imports_measured(report, folder / "reader", 1 if short else 3)
    if "titles" in parts:
        titles_measured(report, folder / "titles", 1 if short else 3)
    if "import" in parts:
        units_imported(report, folder / "import", 2 if short else 100)


def _run_parts(
    report: Report, folder: Path, parts: Sequence[str], entries: int | None, *, short: bool
) -> None:
    runs, events, many, seconds = SHORT if short else FULL
    if "start" in parts:
        _with_progress("start", started(report, folder / "started", runs))
    if "serve" in parts:
        _with_progress("serve", measure_serve(report, folder / "served", runs, seconds))
    if "excel" in parts:
        _with_progress("excel", workbook_read(report, runs))
    if "parsers" in parts:
        _with_progress("parsers", uploads_parsed(report))
    if "signed-pdf" in parts:
        _with_progress("signed PDFs", measure_signed_pdfs(report, folder / "signed-pdf"))
    if "door" in parts:
        door_measured(report, folder / "door", runs, events, min(QUEUED, events))
        door_memory(report, folder / "held", _with_progress("door", events))
    if "log" in parts:
        with bench(folder, many) as on:
            _measure_writing(report, on, runs, events)
            _measure_latency(report, on, seconds)
            _measure_memory(report, on, many)
            _measure_reading(report, on, folder, runs)
            audited(report, on.cluster, folder, [raw for _, raw in entries_of(on)[:many]], runs)
            _measure_sealing(report, on, folder, runs)
    if "votes" in parts:
        open_votes_judged(report, folder / "open")
        _with_progress("secret votes answered", answered(report, folder / "answered"))
        trustee_timed(report, folder / "trustee", short=short)
        voted(report, folder / "ballots", *(SHORT_VOTE if short else FULL_VOTE))
    if "desk" in parts:
        desk_used(report, folder / "desk", SHORT_DESK if short else FULL_DESK)
    if "peers" in parts:
        peers_compared(report, folder, runs, entries or events)
    if "backups" in parts:
        measure_backups(report, folder / "backups", SHORT_BACKUPS if short else FULL_BACKUPS)
    if "years" in parts:
        years_held(report, folder, entries or (SHORT_YEARS if short else FULL_YEARS))
    if "archive" in parts:
        one_by_one, many = SHORT_ARCHIVE if short else FULL_ARCHIVE
        archives_written(report, folder / "archives", one_by_one, entries or many)


def _measure_writing(report: Report, on: Bench, runs: int, events: int) -> None:
    rates, cpu, bare = [], [], []
    for _ in range(runs):
        load = list(on.cluster.reports(events, only="units"))
        bare.append(events / bare_append(on.valkey.url, load))
        seconds, cpu_used = _with_progress("units", recorded(on, "units", load))
        rates.append(events / seconds)
        cpu.append(cpu_used / events * 1e6)
    report.add("inbox to recorded", "events/s", rates)
    report.add("… CPU of the units process", "µs/event", cpu)
    report.add("bare XADD of the same bytes, fsync always", "events/s", bare)


def _measure_latency(report: Report, on: Bench, seconds: float) -> None:
    cuts = quantiles(
        _with_progress("latency", visible_after(on, _units(on, 10**6), seconds)), n=100
    )
    report.add("accepted to visible at 200/s, p50", "ms", [cuts[49]], at_most=10)
    report.add("accepted to visible at 200/s, p99", "ms", [cuts[98]], at_most=60)


def _measure_memory(report: Report, on: Bench, many: int) -> None:
    each, resident = _with_progress("memory", memory(on, on.cluster.reports(many)))
    report.add(f"Redis per entry over {many:,} entries", "bytes", [each], at_most=2048)
    for name, size in resident.items():
        report.add(f"resident memory of {name}", "MB", [size], at_most=250)


def _measure_reading(report: Report, on: Bench, folder: Path, runs: int) -> None:
    for number, judge in enumerate(JUDGES):
        started = [cold_start(on, number) for _ in range(runs)]
        rates = [entries / seconds for seconds, entries in _with_progress("cold start", started)]
        report.add(f"cold start of {judge.service}", "entries/s", rates, at_least=50_000)
    entries = entries_of(on)
    files = [f"sqlite:///{folder / f'projected-{run}.sqlite3'}" for run in range(runs)]
    sqlite = [len(entries) / projected(url, entries) for url in files]
    report.add("all read models projected, SQLite", "entries/s", sqlite)
    postgres = []
    for _ in range(runs):
        with postgres_server() as server:
            postgres.append(
                len(entries) / _with_progress("PostgreSQL", projected(server.url, entries))
            )
    report.add("all read models projected, PostgreSQL", "entries/s", postgres, at_least=20_000)


def _measure_sealing(report: Report, on: Bench, folder: Path, runs: int) -> None:
    entries = entries_of(on)
    for number, (name, how) in enumerate(WAYS.items()):
        rates = []
        for run in range(runs):
            seconds = _with_progress(
                "sealing", sealed(folder / f"sealed-{number}-{run}", entries, how)
            )
            rates.append(len(entries) / seconds)
        report.add(name, "entries/s", rates, at_least=None if number else 25_000)


def _units(on: Bench, most: int) -> Iterator[Signed]:
    return on.cluster.reports(most, only="units")


def _with_progress[T](what: str, result: T) -> T:
    """Print a progress line to standard error and return *result*."""
    print(f"· {what}", file=sys.stderr, flush=True)
    return result


if __name__ == "__main__":
    sys.exit(main())
