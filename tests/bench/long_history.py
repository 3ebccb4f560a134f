"""
A province's history as test data: the school year of ``truong-hoc``, repeated for many clusters and years.

As a script, ``FOLDER RELEASE CLUSTERS YEAR...`` writes the archive and the read models of each of those years. It runs
with the code of any release since 0.14.0. The first release to run plays the log, and later ones read the same log.
"""

import json
import re
import shutil
import sqlite3
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from datetime import date
from itertools import batched
from pathlib import Path
from typing import Final

from services.archive.store import Archive
from services.reporting.engine.database import open_engine, sqlite_url
from services.reporting.projector.live import Projector
from services.tools.demo.format import Line, Scenario, parse_scenario
from tests.bench import province
from tests.reporting.archives import AcceptAllAuthenticity
from tests.support.paths import SEED
from thidua.clock import from_ms, local_day
from thidua.garbage_collection import collect_seldom
from thidua.log.entry import read_entry
from thidua.signing import SigningKey, payload_of
from thidua.tlog.notes import NoteSigner

FIRST_YEAR: Final = 2024
_ONCE: Final = frozenset(
    {
        "base-salary-set",
        "cluster-formed",
        "cluster-organised",
        "unit-registered",
        "membership-started",
    }
)
_FOR_ONE_SCHOOL: Final = frozenset({"dossier-received", "dossier-appraised", "award-decided"})
_YEAR: Final = re.compile(r"(?<![0-9a-f])202[45](?![0-9a-f])")
_BATCH: Final = 1_000


def _last_day(years: int) -> date:
    """Return the day of the last year on which every cluster waits for the authority."""
    return date(FIRST_YEAR + years, 6, 11)


def _shifted_lines(rows: Sequence[str], shift: int) -> Iterator[str]:
    for line in map(json.loads, rows):
        event, data = line["type"].split(".")[2], line["data"]
        is_opening = event in {"cycle-opened", "officer-carried-over"}
        is_done_before = (
            event in _ONCE
            or (is_opening and line["subject"].endswith(str(FIRST_YEAR)))
            or (event == "calendar-published" and data["year"] == FIRST_YEAR)
        )
        if shift and is_done_before:
            continue
        if event == "officer-carried-over":
            data["unit"] = "TH1" if data["office"] == "chair" else "TH2"
        text = json.dumps(line, ensure_ascii=False)
        yield _YEAR.sub(lambda year: str(int(year[0]) + shift), text)


def history_scenario(clusters: int, years: int) -> Scenario:
    """Return a province whose last year is open, and whose earlier years are closed."""
    head, *rows = SEED.with_name("truong-hoc.jsonl").read_text().splitlines()
    texts = (text for shift in range(years) for text in _shifted_lines(rows, shift))
    template = parse_scenario("\n".join((head, *texts)))
    lines: list[Line] = []
    for line in template.lines:
        if line.time.date() > _last_day(years):
            break
        if line.subject == province.AUTHORITY and not {"unit", "cluster"} & line.data.keys():
            lines.append(line)
            continue
        for cluster in range(clusters):
            copies = list(province._lines_of_cluster(line, cluster))
            lines += copies[:1] if line.type.split(".")[2] in _FOR_ONE_SCHOOL else copies
    publishers = {
        province.unit_code(cluster, number): "EdDSA"
        for cluster in range(clusters)
        for number in range(1, province.UNITS + 1)
    }
    setup = template.setup.model_copy(update={"publishers": publishers})
    return replace(template, setup=setup, lines=tuple(lines), numbers=tuple(range(len(lines))))


def _entries(folder: Path, clusters: int, years: int) -> list[tuple[int, bytes]]:
    played = folder / "entries"
    if not played.exists():
        shutil.rmtree(folder / "keys", ignore_errors=True)
        folder.mkdir(parents=True, exist_ok=True)
        _, entries = province.play_province(history_scenario(clusters, years), folder)
        played.write_bytes(b"\n".join(raw for _, raw in entries))
    return list(enumerate(played.read_bytes().split(b"\n"), 1))


def seal(folder: Path, entries: Sequence[tuple[int, bytes]]) -> None:
    """Seal a played log into *folder*, with its own key from ``keys`` beside that folder."""
    key = SigningKey.from_pem((folder.parent / "keys/reporting.pem").read_bytes())
    origin = json.loads(payload_of(read_entry(*entries[0]).jws or b""))["aud"]
    draft = folder.with_name("unfinished")
    shutil.rmtree(draft, ignore_errors=True)
    archive = Archive(draft, NoteSigner(origin, key), lambda: AcceptAllAuthenticity(origin))
    archive.start()
    for batch in batched(entries, _BATCH, strict=False):
        archive.seal(list(batch))
    archive.stop()
    draft.rename(folder)


def write_years(folder: Path, release: str, clusters: int, years: Sequence[int]) -> None:
    """Write ``RELEASE/YEAR/`` for each of *years*, with the archive, the read models and ``about.json``."""
    entries = _entries(folder, clusters, 10)
    days = [local_day(from_ms(read_entry(*entry).rx_ms)) for entry in entries]
    shutil.rmtree(folder / release, ignore_errors=True)
    (folder / release).mkdir()
    growing = folder / release / "growing.sqlite3"
    projector = Projector(open_engine(sqlite_url(growing)))
    projector.start()
    seconds = 0.0
    for year in years:
        part = entries[: sum(day <= _last_day(year) for day in days)]
        sealed, into = folder / f"sealed-{year}", folder / release / str(year)
        if not sealed.exists():
            seal(sealed, part)
        into.mkdir()
        (into / "archive").symlink_to(sealed)
        began = time.process_time()
        for batch in batched(part[projector.position :], _BATCH, strict=False):
            projector.apply(batch)
        seconds += time.process_time() - began
        with (
            closing(sqlite3.connect(growing)) as source,
            closing(sqlite3.connect(into / "read.sqlite3")) as copy,
        ):
            source.backup(copy)
        about = {
            "origin": (sealed / "archive/checkpoint").read_text().partition("\n")[0],
            "cycle": f"{province.AUTHORITY}/C000/{FIRST_YEAR + year - 1}",
            "position": len(part),
            "projected_in": seconds,
        }
        (into / "about.json").write_text(json.dumps(about))


if __name__ == "__main__":
    collect_seldom()
    write_years(Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]), [*map(int, sys.argv[4:])])
