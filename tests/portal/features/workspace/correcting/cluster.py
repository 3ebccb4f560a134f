"""A cluster whose offices enter and correct the finished year, and everything that a user then sees of it."""

import asyncio
import json
import re
from collections import Counter
from dataclasses import replace

from services.portal.core.desk.request_context import DeskRequest
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.workspace.draft import Change, parse_draft
from services.portal.core.workspace.editor import EVERY_PAGE
from services.portal.features.papers.catalogue import available_documents, build_document
from services.portal.features.workspace.review import events_to_sign
from services.portal.features.workspace.routes import load_year_editor, plan_draft
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.reporting.read_models.officers.officers import officer_steps
from tests.portal.features.workspace.correcting import finished_year as finished
from tests.portal.features.workspace.correcting.finished_year import CHAIR, RECORDER, UNITS
from tests.portal.features.workspace.office import (
    ANSWERS,
    CYCLE,
    KEEPS_VERSION,
    LAST_YEAR,
    Office,
    cluster_events,
    mistyped,
    new_cluster,
)
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import real_now
from thidua.client.door_client import Publisher
from thidua.contracts import SERVICES, taken_by
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV3
from thidua.contracts.scoring import ScoresAgreed
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import service_key_id, service_source

_RESOURCES = (
    *("ranking", "awards", "officers", "conferences", "ballots", "eligibility"),
    *("dossiers", "pledge", "rulebook", "board", "milestones"),
)
_HISTORY = re.compile(
    r"hash|.*position|.*_at|version|ranking|ranking_a.*|event|ballot|previous|history|change_reason"
    r"|reopened|outdated.*|versions|times|first|by|kid"
)
"""The fields that say how a result came into the log, and rightly differ after a correction."""
_NAMES = ("about", "round", "title", "award", "office", "unit", "rule", "target", "milestone")
_REPLACES = "Bảng này thay cho"
"""What a ranking says about the history of changes."""
_PLEDGE_AND_REPORTS = ("dang-ky/", "ky-giao-uoc/", "giao-uoc/", "chi-tieu/", "chuc-vu-ky/", "bao-cao/", "ket-qua/", "ngay-ket-qua/")  # fmt: skip
_NO_HISTORY = BallotArchiveCache(lambda: 0, lambda *_: iter(()))
"""Without an archive, the minutes do not point to their corrections."""
_MISTYPED = mistyped(0, 1, 2)
_SOURCE_FILE = finished.file("ee")


class RefusedError(Exception):
    """The desk would not let a draft be signed."""

    def __init__(self, planned):
        self.year, self.planner, _ = planned
        errors = (
            f"{cell.key}: {self.year.error_of(cell).text}" for cell in self.year.invalid_cells
        )
        super().__init__(
            " | ".join((*errors, *(f"{key}: no cell" for key in self.year.texts_without_cell)))
        )


def event(data, subject=AUTHORITY):
    return {
        "type": data.TYPE,
        "subject": subject,
        "data": data.model_dump(mode="json", exclude_none=True),
    }


class Cluster:
    """The authority's office, and the *clerk* that keeps the year: the authority itself, the chair or a recorder."""

    def __init__(self, folder, clerk=AUTHORITY, version=NEWEST):
        folder.mkdir()
        self.folder, self.version = folder, version
        self._cells, self._signed, self._unrecorded = {}, {}, {}
        self.declined = set()
        """The keys of the typed values that, as a review has said, are not recorded."""
        self.was_warned = False
        """Whether a review has said that a locked value stays."""
        self.authority = new_cluster(folder, UNITS, version)
        self.authority.send(cluster_events((finished.OUTSIDER,))[1:2])
        self.clerk = self.authority if clerk == AUTHORITY else self.authority.unit(clerk)
        self.site = self.authority.desk._site.state

    def plan(self, office, draft, unit=None, page=None):
        """Return the planned year for a draft, as the desk's routes make it, and the answer that the browser signs."""
        draft = ANSWERS | {"ky/tep": _SOURCE_FILE} | draft
        changes = {
            k: text if isinstance(text, Change) else Change(text) for k, text in draft.items()
        }
        with self.site.read_models.open_snapshot() as read:
            ledger = self.site.ledger.latest_snapshot()
            request = DeskRequest(
                office.code, office.signer.source, ledger, real_now(), read, Formatter("vi", read)
            )
            year = load_year_editor(request, self.site.ledger, CYCLE, changes, unit, page)
            planned = plan_draft(year)
            return planned, json.loads(events_to_sign(planned).body)

    def cells(self, office=None):
        """Return the recorded cells, with the notes and evidence that only the view of one unit has."""
        key = (office or self.authority).code, len(self.authority.desk.door.raw)
        if key not in self._cells:
            planned, answer = self.plan(office or self.authority, {}, unit="CC", page=EVERY_PAGE)
            assert answer["events"] == [], "a draft with no edits planned something"
            self._cells[key] = planned.year.cells
        return self._cells[key]

    def sign(self, office, draft, stop_after=None):
        """Sign a draft. With *stop_after*, the batch is interrupted after that share of its events, and resumed."""
        planned, answer = self.plan(office, draft)
        answers = _MISTYPED | KEEPS_VERSION
        if asked := {key: text for key, text in answers.items() if key in planned.year.cells}:
            planned, answer = self.plan(office, draft | asked)
        if answer["events"] is None:
            raise RefusedError(planned)
        events = answer["events"]
        typed = {key: cell for key, cell in planned.year.cells.items() if key in draft}
        unrecorded = {
            k: cell for k, cell in typed.items() if _is_declared_unrecorded(cell, planned)
        }
        removed = {cell.key: cell for cell in planned.planner.removed}
        self.was_warned |= any(
            cell.changes_with_source and cell.lock_reason for cell in planned.year.cells.values()
        )
        if stop_after is not None and events:
            office.send(events[: int(stop_after * len(events)) + 1])
            planned, answer = self.plan(office, parse_draft(answer["draft"]))
            assert answer["events"] is not None, f"not resumed: {RefusedError(planned)}"
        office.send(answer["events"])
        self._signed |= {key: cell for key, cell in typed.items() if key not in unrecorded}
        self._unrecorded |= unrecorded | removed
        self.declined = (self.declined - typed.keys()) | unrecorded.keys()

    def read_back(self):
        """Check that the log has each value that was signed since the last call, and none that the review said it would drop."""
        signed, self._signed, cells = self._signed, {}, self.cells()
        lost = {
            key: cell.text for key, cell in signed.items() if not _is_saved(cell, cells, signed)
        }
        assert not lost, f"signed, but not saved: {lost}"
        dropped, self._unrecorded = self._unrecorded, {}
        kept = [
            key
            for key, cell in dropped.items()
            if key in cells and key not in signed and _holds(cells[key], cell)
        ]
        assert not kept, f"saved, although the review said otherwise: {kept}"

    def enter(self, values):
        """Enter a year with these *values* from the start. Those that have no cell in it are left out."""
        values = dict(values)
        if self.clerk is not self.authority:
            values["quy-che/nhap-thay"] = self.clerk.code
        first = {key: values.pop(key) for key in list(values) if _is_set_up(key)}
        last = {
            key: values.pop(key) for key in list(values) if key.startswith(("quyet-dinh/", "nam/"))
        }
        # A recorder's own signature and report would bear today's date, so the authority enters those tabs.
        groups = _PLEDGE_AND_REPORTS if self.clerk.code == RECORDER else ()
        extensions = {
            key: values.pop(key) for key in list(values) if key.startswith(("gia-han/", *groups))
        }
        self._enter(self.authority, first)
        self._add_what_has_no_cell(first.get("to-chuc/can-cu") or first["quy-che/can-cu"])
        if self.clerk is self.authority:
            self._enter(self.authority, extensions | values | last)
        else:
            self._enter(self.authority, extensions)
            self._enter(self.clerk, {"quy-che/ngay": first["quy-che/ngay"]} | values)
            self._enter(self.authority, last)

    def begin_under_version_3(self, model):
        """
        Send what *model* has before its scoring, as a log of judge version 3 takes it, and activate the newest.

        The tables are read-only under that version, so such a year begins through forms or the API.
        """
        newer = {"agreed_scores", "bonus_items", "capped", "own_bonus_approval"}
        live = model.site.ledger
        events = (
            live.recorded_event(n)
            for n in range(
                len(self.authority.desk.door.raw) + 1, len(model.authority.desk.door.raw) + 1
            )
        )
        for sent in (x for x in events if x and x.source == self.authority.signer.source):
            if isinstance(sent.data, u.ScoreSheetSubmittedV3 | ScoresAgreed):
                break
            fields = sent.data.model_dump(mode="json", exclude_unset=True, exclude_none=True)
            fields = {
                name: {k: v for k, v in value.items() if k not in newer}
                if name == "scoring"
                else value
                for name, value in fields.items()
                if name not in newer
            }
            data = taken_by(type(sent.data).model_validate_json(json.dumps(fields)), 3)
            attributes = {
                name: getattr(sent, name) for name in ("onbehalfof", "document", "correction")
            }
            self.authority.send(
                [
                    event(data, sent.subject)
                    | attributes
                    | {"stated": sent.stated and str(sent.stated)}
                ]
            )
        self.activate()

    def _enter(self, office, values):
        values = self.as_typed_by(office, values)
        try:
            self.sign(office, values)
        except RefusedError as refused:
            if refused.year.invalid_cells:
                raise
            self.sign(
                office,
                {k: v for k, v in values.items() if k not in refused.year.texts_without_cell},
            )

    def as_typed_by(self, office, values):
        """Return *values* with a tick for each date of the signer's own act."""
        return {
            key: "yes" if text and office.code == CHAIR and _OWN_ACT.fullmatch(key) else text
            for key, text in values.items()
        }

    def _add_what_has_no_cell(self, basis):
        registry = self.site.ledger.latest_snapshot().registry(AUTHORITY)
        organisation = registry.organised("K1", LAST_YEAR).model_dump() | {
            "periods": (finished.PERIOD,)
        }
        organised = u.ClusterOrganised(
            cluster="K1", year=LAST_YEAR, basis=basis, organisation=organisation
        )
        self.authority.send([event(data) for data in (organised, *finished.REGISTRY)])
        # The desk records no basis for the usual organisation, but this event has just done so.
        self._unrecorded.pop("to-chuc/can-cu", None)
        if self.clerk is not self.authority:
            founding = self.authority.desk.founding
            door = Publisher(
                founding.origin,
                service_source("door"),
                service_key_id("door"),
                founding.services["door"],
            )
            for text in (
                _SOURCE_FILE,
                *(
                    finished.file(x)
                    for x in ("b1", "b2", "d3", "d4", "d7", *(f"e{n}" for n in range(10)))
                ),
            ):
                stored = u.EvidenceStoredV2(
                    unit=self.clerk.code, evidence=EvidenceV3.model_validate_json(text)
                )
                Office(self.authority.desk, door).send([event(stored, CYCLE)])

    def activate(self):
        """Move the log to the newest judge version."""
        for version in range(self.version + 1, NEWEST + 1):
            activations = (
                u.JudgeActivatedV2(service=x, version=version, at_once=True) for x in SERVICES
            )
            self.authority.send([event(data) for data in activations])
        self.version = NEWEST

    def warm_up(self):
        asyncio.run(self.authority.client.get("/v1/no-such-path"))

    def ballot_topics(self):
        return {one["ballot"]: one["about"] for one in asyncio.run(self.authority.api("ballots"))}

    def marks(self):
        return asyncio.run(self.authority.api("outdated"))

    def view(self):
        """Return every value of the year's JSON resources, cells and documents, apart from the history of changes."""
        found, resources = {}, asyncio.run(self._resources())
        for name, data in resources.items():
            _flatten(data, name, found)
        found |= {
            f"cell {key}": x.recorded_text for key, x in self.cells().items() if x.recorded_text
        }
        annulled = {ballot["ballot"] for ballot in resources["ballots"] if ballot["annulled"]}
        with self.site.read_models.open_snapshot() as read:
            for row in read.rows(officer_steps, elected_in=CYCLE):
                _flatten(dict(row), f"elected[{row['office']}/{row['unit']}]", found)
            for kind, subjects in available_documents(read, _NO_HISTORY, CYCLE):
                # Without its sources, a paper has no note on who recorded them.
                plain = replace(kind, sources=None)
                papers = (
                    build_document(read, _NO_HISTORY, plain, CYCLE, x)
                    for x in {*subjects} - annulled
                )
                found[f"paper {kind.code}"] = " ".join(sorted(_text(x) for x in papers if x))
        return found

    async def _resources(self):
        found = {name: await self.authority.api(name) for name in _RESOURCES}
        return found | {
            f"scores {x}": await self.authority.api(f"scores/{x}") for x in ("BB", "CC")
        }


_OWN_ACT = re.compile(
    r"(dang-ky|bao-cao/[^/]+)/AA/ngay|ky-giao-uoc/AA|giao-uoc/ngay-gui|diem/ngay-chot|to-trinh/ngay"
)


def _is_declared_unrecorded(cell, planned):
    return any(
        note.text.startswith(f"{cell.label}: không được ghi") for note in planned.planner.findings
    )


def _is_saved(typed, cells, signed):
    """Return whether the recorded *cells* have the value of a *typed* one."""
    if typed.kind == "data":
        # An import is not stored as such. It fills the rows of a table, unless they were edited too.
        keys = (
            [f"tieu-chi/{row['code']}/ten" for row in typed.value["criteria"]]
            if isinstance(typed.value, dict)
            else [f"chi-tieu/{row['target']}/name_vi" for row in typed.value]
        )
        return all(key in signed or (key in cells and cells[key].recorded_text) for key in keys)
    if "/+" in typed.key:
        # A new row gets its key when it is saved, and its code or unit becomes part of that key.
        table, _, column = typed.key.split("/")
        rows = {key: cell for key, cell in cells.items() if key.startswith(f"{table}/")}
        if column in {"ma", "don-vi"}:
            return any(key.split("/")[1] == typed.text for key in rows)
        return any(_holds(cell, typed) for key, cell in rows.items() if key.endswith(f"/{column}"))
    table, _, rest = typed.key.partition("/")
    row = rest.partition("/")[0]
    if any(key.startswith(f"{table}/+") and cell.text == row for key, cell in signed.items()):
        # The row was removed and added again, and the new row is read back.
        return True
    if typed.key not in cells:
        title = signed.get(f"danh-hieu/{row}/ten")
        return not typed.text or (title is not None and not title.text)
    # A chair's date of the scores is stored only in the claims, so it is theirs if they have their own.
    claims = (cell for key, cell in signed.items() if key.startswith("ngay-de-nghi/") and cell.text)
    sources = (typed, *claims) if typed.key == "diem/ngay-cham" else (typed,)
    return any(_holds(cells[typed.key], source) for source in sources)


def _holds(cell, typed):
    if not typed.text:
        return cell.recorded_text in {"", typed.placeholder}
    if typed.kind == "file":
        return cell.value is not None and cell.value.sha256 == typed.value.sha256
    if typed.kind == "yes":
        # Another office sees a ticked act as its date.
        return bool(cell.recorded_text or cell.recorded_copy_text)
    return typed.text == (cell.recorded_copy_text if cell.is_copy else cell.recorded_text)


def _is_set_up(key):
    groups = (
        "lanh-dao/",
        "han/",
        "danh-hieu/",
        "khong-bo-phieu/",
        "to-chuc/",
        "thanh-vien/",
        "mo-nam/",
        *(f"quy-dinh/{rule}" for rule in ("acting", "council.", "working_days.", "reward_step")),
    )
    return key.startswith(groups) or key in {*finished.SET_UP, "quy-che/nhap-thay"}


def _flatten(value, path, into):
    if isinstance(value, dict):
        for name, inner in value.items():
            if not _HISTORY.fullmatch(name):
                _flatten(inner, f"{path}.{name}", into)
    elif isinstance(value, list) and value and isinstance(value[0], dict):
        seen = Counter()
        for index, inner in enumerate(value):
            name = "/".join(str(inner[key]) for key in _NAMES if key in inner)
            if not inner.get("annulled"):
                # Ballots are listed as they were entered, with the annulled ones among them.
                if path != "ballots":
                    into.setdefault(f"{path}, in order", []).append(name)
                # Rows can share a name, and must not hide each other.
                repeats = "'" * seen[name]
                seen[name] += bool(name)
                _flatten(inner, f"{path}[{name or index}{repeats}]", into)
    elif path.endswith(".among"):
        # Units with equal votes are recorded in the order of the ranking at that time.
        into[path] = sorted(value)
    # A time long after the year is a moment of signing.
    elif not (re.fullmatch(r"[\d-]{10}T.*Z", str(value)) and value > f"{LAST_YEAR + 1}-06"):
        into[path] = value


def _text(paper):
    texts = re.findall(r"'((?:[^'\\]|\\.)*)'", repr(paper.blocks))
    return " ".join(text for text in texts if text and not text.startswith(_REPLACES))
