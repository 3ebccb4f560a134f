"""A province as test data: the school year of ``truong-hoc`` for any number of clusters of ten schools."""

import json
import shutil
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any, Final, override

lazy from sqlalchemy import Engine

from services.archive.store import SealedLog
from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.projector.fingerprint import is_built_by_this_release
from services.reporting.projector.live import Projector
from services.tools.demo.format import Line, Scenario, read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from tests.reporting.archives import archive_in
from tests.support.paths import SEED
from thidua.contracts.envelope import read_envelope
from thidua.contracts.recording import RecordingGranted
from thidua.deciding.judge_versions import NEWEST
from thidua.signing import parse_jws
lazy from thidua.client.door_client import Reply
lazy from thidua.deciding.genesis import Founding

AUTHORITY: Final = "PGD-MAU"
UNITS: Final = 10
_LAST_DAY: Final = "2025-06-11"
"""The day on which the dossiers are submitted, so that every cluster waits for the authority."""
_SYLLABLES: Final = "An Bình Cẩm Đông Hòa Long Minh Phú Sơn Tân Thanh Vĩnh Xuân Yên".split()  # noqa: SIM905 - shorter than a list
_BATCH: Final = 1_000


def unit_code(cluster: int, number: int) -> str:
    """Return the code of a school; school 1 chairs its cluster and school 2 is the deputy."""
    return f"T{cluster:03}-{number:02}"


def _lines_of_cluster(line: Line, cluster: int) -> Iterator[Line]:
    """Yield what a line of the template becomes in one cluster; schools 4 to 10 do what school 3 does."""
    event = line.type.split(".")[2]
    is_copied = event != "dossier-submitted" and line.data.get("unit", line.publisher) == "TH3"
    added = [unit_code(cluster, number) for number in range(4, UNITS + 1)]
    count = len(_SYLLABLES)
    place = f"{_SYLLABLES[cluster % count]} {_SYLLABLES[cluster // count % count]}"
    for number in range(3, UNITS + 1) if is_copied and event != "title-agreed" else (3,):
        data = json.loads(json.dumps(line.data))
        match event:
            case "attendance-recorded":
                data["present"] += added
            case "cross-check-planned":
                data["teams"][0]["checks"] += added
            case "score-sheet-submitted" if number > 3:
                data["marks"][0]["points"] = str(31 - number)
            case "cluster-formed":
                data["name_vi"] += f" xã {place}"
            case "unit-registered":
                for name in ("name_vi", "short_vi"):
                    data[name] = data[name].replace("số 3", f"số {number}") + f" {place}"
        text = json.dumps([line.publisher, line.subject, data]).replace("CUM-TH", f"C{cluster:03}")
        for template, school in (("TH1", 1), ("TH2", 2), ("TH3", number)):
            text = text.replace(f'"{template}"', f'"{unit_code(cluster, school)}"')
        publisher, subject, data = json.loads(text)
        yield line.model_copy(update={"publisher": publisher, "subject": subject, "data": data})


def province_scenario(clusters: int, last_day: str = _LAST_DAY) -> Scenario:
    """Return the year of *clusters* clusters up to and including *last_day*."""
    template = read_scenario(SEED.with_name("truong-hoc.jsonl"))
    lines: list[Line] = []
    for line in template.lines:
        if line.time.date().isoformat() > last_day:
            break
        if line.subject == AUTHORITY and not {"unit", "cluster"} & line.data.keys():
            lines.append(line)
        else:
            lines += (
                copy for cluster in range(clusters) for copy in _lines_of_cluster(line, cluster)
            )
    # The recording pages exist only under a grant.
    grant = {
        "publisher": AUTHORITY,
        "type": RecordingGranted.TYPE,
        "subject": f"{AUTHORITY}/C000/2024",
        "data": {"recorder": AUTHORITY, "units": [unit_code(0, n) for n in range(1, UNITS + 1)]},
    }
    lines.append(lines[-1].model_copy(update=grant))
    publishers = {
        unit_code(cluster, number): "EdDSA"
        for cluster in range(clusters)
        for number in range(1, UNITS + 1)
    }
    setup = template.setup.model_copy(update={"publishers": publishers})
    return replace(template, setup=setup, lines=tuple(lines), numbers=tuple(range(len(lines))))


class _ProvinceDoor(PureDoor):
    """A door that wakes only the cycle of the latest event, because waking all of them takes quadratic time."""

    _subject = ""

    @override
    def send(self, jws: str, *, arrival: datetime) -> Reply:
        self._subject = read_envelope(parse_jws(jws).payload).subject
        return super().send(jws, arrival=arrival)

    @override
    def _subjects(self) -> list[str]:
        return [self._subject] if "/" in self._subject else []


def play_province(scenario: Scenario, home: Path) -> tuple[Founding, list[tuple[int, bytes]]]:
    """Return the founding of a province's log, whose keys are created in *home*, and its entries by position."""
    founding = plan_sandbox_log(scenario, home)
    door: Any = _ProvinceDoor(founding)
    ScenarioPlayer(scenario, door, founding.root, founding.root_kid).play()
    return founding, list(enumerate(door.raw, 1))


def build_province(folder: Path, clusters: int, judge_version: int = NEWEST) -> tuple[Engine, Path]:
    """Return the read models and the archive of a province, reusing what an earlier call left in *folder*."""
    sealed = folder / "sealed"
    if not sealed.exists():
        draft = folder / "unfinished"
        shutil.rmtree(draft, ignore_errors=True)
        draft.mkdir(parents=True)
        scenario = province_scenario(clusters)
        setup = scenario.setup.model_copy(update={"judge_version": judge_version})
        _, entries = play_province(replace(scenario, setup=setup), draft)
        archive = archive_in(draft / "sealed")
        for start in range(0, len(entries), _BATCH):
            archive.seal(entries[start : start + _BATCH])
        archive.stop()
        (draft / "sealed").rename(sealed)
    return _read_models(folder, SealedLog(sealed)), sealed


def _read_models(folder: Path, log: SealedLog) -> Engine:
    url = f"sqlite:///{folder}/read.sqlite3"
    engine = open_engine(url)
    if (folder / "read.sqlite3").exists() and _is_current(engine, log):
        return engine
    engine.dispose()
    for stale in folder.glob("read.sqlite3*"):
        stale.unlink()
    engine = open_engine(url)
    projector, files = Projector(engine), log.tile_folder()
    projector.start()
    for start in range(0, files.size, _BATCH):
        projector.apply(list(files.entries(start, min(files.size, start + _BATCH))))
    return engine


def _is_current(engine: Engine, log: SealedLog) -> bool:
    try:
        with read_snapshot(engine) as read:
            return read.position == log.position and is_built_by_this_release(read)
    except NoReadModelsError:
        return False
