"""
The planner, which turns a wanted fact into the events that record it, and checks each with the judges' dry run.

It publishes, corrects or withdraws as the item's remedy allows. It adds a grant or a reopening only if the
signer is the authority, and takes every date and document from the user or from the version that it corrects.
"""

from __future__ import annotations

from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Final

from pydantic import BaseModel, ValidationError
from pydantic_core import to_json

from services.portal.core.workspace.cells import YES, format_value
from services.portal.core.workspace.draft import Change, Draft
from services.portal.core.workspace.editor import AUTHORITY, UNFINISHED, YearEditor
from thidua.client.validation import faults_in
from thidua.contracts import Scope, service_of
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV3
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.deciding._steps import step_key
from thidua.deciding._upheld import withdrawal_of
from thidua.deciding.offers import said
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence
    from datetime import date

    from services.portal.core.workspace.cells import Cell
    from services.portal.core.workspace.recorded import Version
    from thidua.contracts import EventData
    from thidua.contracts.base import Evidence
    from thidua.deciding import Refused

REASON, SOURCE, SOURCE_FILE = "ky/ly-do", "ky/nguon", "ky/tep"
"""The keys of the review's questions."""
_NEEDS_OPEN_SCORING: Final = (Fact.SCORING_REOPENED_FIRST, Fact.SCORING_OPEN)
_UNANSWERED: Final = "……………"
"""Stands for an answer in the dry run. A plan with an open question cannot be signed."""
_UNCHOSEN_FILE: Final = EvidenceV3(sha256="0" * 64, bytes=1, name="?")


class Planner(YearEditor):
    """
    The editor of a year, with the operations that plan its events.

    Each operation takes the cells *at* which its change was typed, shows a refusal at the one concerned, and
    returns whether it succeeded. ``reopened`` holds the closings that the plan withdraws.
    """

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.reopened: set[type[EventData]] = set()
        self.waits_for_reopening = False
        self._cited: str | None = None

    @contextmanager
    def citing(self, document: str | None) -> Iterator[None]:
        """Make a stored file's hash or a paper's reference the source *document* of what is recorded meanwhile, so that the review need not ask for one."""
        self._cited = document
        yield
        self._cited = None

    @property
    def reason(self) -> str:
        """The reason for the draft's corrections and withdrawals. Reading it makes the review ask for one."""
        return (
            self.ask(REASON, "line", self.t("Lý do sửa", "Reason for the change")).value
            or _UNANSWERED
        )

    @property
    def source(self) -> str:
        """The paper from which the draft was entered. Reading it makes the review ask for one."""
        label = self.t(
            "Số, ngày của văn bản gốc, ví dụ biên bản hoặc bảng tổng hợp điểm",
            "Number and date of the source document, such as the minutes or the score sheet",
        )
        return self.ask(SOURCE, "line", label).value or _UNANSWERED

    def record(
        self,
        at: Sequence[Cell],
        kind: type[EventData],
        by: str,
        day: date | None = None,
        /,
        **values: object,
    ) -> bool:
        """Make the item of the year that *values* identify have these values and the date *day*. Its other fields stay."""
        return self.replace(at, self.recorded.find(kind, **values), kind, by, day, **values)

    def replace(
        self,
        at: Sequence[Cell],
        old: Version | None,
        kind: type[EventData],
        by: str,
        day: date | None = None,
        /,
        **values: object,
    ) -> bool:
        """Publish *values* as a new item, or as the change of the version *old* that its remedy allows."""
        data = self.build(at, kind, {**(dict(old.data) if old else {}), **values})
        if data is None or old is None:
            return data is not None and self.publish(at, data, by, day)
        if data.model_dump() == old.data.model_dump() and day in {None, old.day}:
            return True
        remedy = REMEDIES.get(kind)
        if isinstance(remedy, Remedy) and remedy.correctable:
            return self.publish(at, data, by, day or old.day, old, is_correction=True)
        is_superseded = isinstance(remedy, Remedy) and kind in remedy.superseded_by
        return (is_superseded or self.withdraw(at, old)) and self.publish(
            at, data, by, day or old.day, old
        )

    def withdraw(self, at: Sequence[Cell], old: Version | None) -> bool:
        """Take the item whose latest version is *old* out of force."""
        if old is None:
            return True
        kind, service = type(old.data), service_of(old.data.TYPE) or ""
        data = withdrawal_of(service, step_key(old.data), self.reason)
        if data is None:
            return self.fail(
                at,
                self.t(
                    "Nội dung này không xóa được, chỉ sửa được.",
                    "This can be changed, but not removed.",
                ),
            )
        remedy = REMEDIES[kind]
        roles = remedy.withdrawn_by if isinstance(remedy, Remedy) else ()
        is_direct = old.event.unit is None or (self.is_authority and "authority" in roles)
        return self.publish(
            at, data, AUTHORITY if is_direct else old.event.unit or "", old.day, old
        )

    def build(self, at: Sequence[Cell], kind: type[BaseModel], values: object) -> Any:
        """Return the event data with these *values*, or ``None`` after showing why they are invalid."""
        if isinstance(values, dict):
            values = {name: value for name, value in values.items() if value is not None}
        try:
            return kind.model_validate_json(to_json(values, exclude_none=True))
        except ValidationError as error:
            fault = faults_in(error)[0]
        self.fail(
            at, self.t(f"Giá trị chưa hợp lệ: {fault.vi}.", f"This value is not valid: {fault.en}.")
        )
        return None

    def publish(
        self,
        at: Sequence[Cell],
        data: EventData,
        by: str,
        day: date | None = None,
        old: Version | None = None,
        *,
        is_correction: bool = False,
        subject: str | None = None,
    ) -> bool:
        """Add an act of *by* to the plan. If that is not the signer, it is recorded with the date *day* and the document of *old*."""
        actor = self.actor(by, day)
        if actor is None:
            return self.fail(
                at,
                self.t(
                    "Hãy chọn Cụm trưởng ở thẻ Quy chế trước.",
                    "Choose the chair on the Rules tab first.",
                ),
            )
        subject = subject or (self.frame.authority if data.SCOPE is Scope.REGISTRY else self.cycle)
        attributes = {"correction": self.reason if is_correction else None}
        if actor != self.request.code:
            # The authority needs no grant to correct a record.
            if not (is_correction or self._grant(at, actor, subject)):
                return False
            document = self._cited or (old and old.event.document) or self.source
            attributes |= {
                "onbehalfof": actor,
                "document": document,
                "stated": str(day or self.today),
            }
        refused = self._add(subject, data, attributes)
        if refused is not None and refused.code is Code.SOURCE_FILE_REQUIRED:
            attributes["document"] = self._source_file(subject, str(refused.facts["unit"]))
            refused = self._add(subject, data, attributes)
        while refused is not None and self._reopen(at, refused):
            refused = self._add(subject, data, attributes)
        return refused is None or self._refuse(at, refused)

    def reopen(self, at: Sequence[Cell], closing: type[EventData]) -> bool:
        """Withdraw the closing of scoring or of the year. The tab that shows the closing then closes it again."""
        old = self.recorded.find(closing)
        if old is None or closing in self.reopened:
            return False
        if not self.is_authority:
            self.waits_for_reopening = True
            return False
        self.reopened.add(closing)
        return self.withdraw(at, old)

    def keep(self, cell: Cell, value: object) -> None:
        """Make the draft remember a value that the plan removes and records again."""
        self.kept[cell.key] = Change(format_value(cell.kind, value))

    @property
    def resumable_draft(self) -> Draft:
        """The draft from which the plan follows again, wherever its batch is interrupted."""
        suggested = {cell.key: Change(cell.text, cell.recorded) for cell in self.changes}
        return {**suggested, **self.draft, **self.kept, UNFINISHED: Change(YES)}

    def fail(self, at: Sequence[Cell], message: str, name: object = None) -> bool:
        """Show *message* at the cell whose key ends in *name*, or else at the first changed one. Return ``False``."""
        named = (cell for cell in at if cell.key.endswith(f"/{name}"))
        cell = next(named, None) or next((cell for cell in at if cell.is_changed), at[0])
        cell.error = cell.error or message
        return False

    def _add(
        self, subject: str, data: EventData, attributes: dict[str, str | None]
    ) -> Refused | None:
        # Only differences from the log are planned, so an identical event there belongs to another occasion.
        occasion = f"{self.request.ledger.position} {len(self.plan.events)}"
        return self.plan.add(subject, data, attributes=attributes, occasion=occasion)

    def _source_file(self, subject: str, unit: str) -> str:
        """Return the hash of the file that the review asks for. Until it is chosen, the dry run goes on as if it were stored."""
        name = self.formatter.name(unit)
        label = self.t(
            f"{name} là bên nhập, nên nội dung về đơn vị này cần có tệp văn bản gốc (ví dụ bảng tổng hợp điểm hoặc biên bản)",
            f"{name} is the recorder, so what concerns it needs the file of the source document, such as the score sheet or the minutes",
        )
        file: Evidence | None = self.ask(SOURCE_FILE, "file", label).value
        if file is None:
            stored = u.EvidenceStoredV2(unit=self.request.code, evidence=_UNCHOSEN_FILE)
            self.plan.ledger = self.plan.ledger.with_events_applied(
                [said("", subject, self.plan.at, stored)]
            )
        return (file or _UNCHOSEN_FILE).sha256

    def _grant(self, at: Sequence[Cell], unit: str, subject: str) -> bool:
        """Let the authority record for *unit*, if it cannot yet. The judge refuses anybody else who lacks a grant."""
        code, frame = self.request.code, self.plan.ledger.shared_cycle_state(subject)
        if not self.is_authority or (code, unit) in frame.recording.grants:
            return True
        members = self.members if subject == self.cycle else (unit,)
        # A unit that ended an earlier grant is not covered again unless the draft concerns it.
        units = (
            (unit,) if frame.recording.units_granted_to(code) else tuple(sorted({unit, *members}))
        )
        return self.publish(
            at, RecordingGranted(recorder=code, units=units), AUTHORITY, subject=subject
        )

    def _reopen(self, at: Sequence[Cell], refused: Refused) -> bool:
        if refused.code is Code.CYCLE_CLOSED:
            return self.reopen(at, u.CycleClosed)
        return refused.facts.get("needed") in _NEEDS_OPEN_SCORING and self.reopen(
            at, u.ScoringClosed
        )

    def _refuse(self, at: Sequence[Cell], refused: Refused) -> bool:
        words = self.formatter.explain_refusal(
            {"code": refused.code, "facts": refused.facts}, self.cycle
        )
        missing = refused.facts.get("missing")
        named = refused.facts.get("criterion") or refused.facts.get("nominee")
        name = missing[0] if isinstance(missing, list) and missing else named
        return self.fail(at, words["detail"], name)
