"""
The planner, which turns the difference between two sets of facts into events, and checks each with the judges' dry run.

It publishes, corrects or withdraws as the item's remedy allows. It adds a grant or a reopening only if the
signer has the right, and takes every date and document from the user or from the version that it corrects.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from pydantic import ValidationError
from pydantic_core import to_json

from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.workspace.cells import YES, format_value
from services.portal.core.workspace.draft import Change, Draft
from services.portal.core.workspace.editor import AUTHORITY, OFFICER, UNFINISHED
from services.portal.core.workspace.facts import Answer, Fact, Fault
from thidua.contracts import Scope, service_of
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts._declared import BY_WORD
from thidua.contracts.base import EvidenceV3
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_type
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding._steps import step_key, steps_out_of_order
from thidua.deciding._upheld import withdrawal_of
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.offers import hypothetical_event
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua.words.events import event_name

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.core.workspace.cells import Cell, Kind
    from services.portal.core.workspace.editor import YearEditor
    from services.portal.core.workspace.recorded import Version
    from thidua.contracts import EventData
    from thidua.contracts.base import Evidence
    from thidua.deciding import Refused

REASON, SOURCE, SOURCE_FILE, ORIGINAL = "ky/ly-do", "ky/nguon", "ky/tep", "ky/ban-goc"
"""The keys of the review's questions."""
_NEEDS_OPEN_SCORING: Final = (Phrase.SCORING_REOPENED_FIRST, Phrase.SCORING_OPEN)
_REOPENED_BY_AUTHORITY: Final = (u.ScoringClosed, u.CycleClosed)
_UNANSWERED: Final = "……………"
"""Stands for an answer in the dry run. A plan with an open question cannot be signed."""
_UNCHOSEN_FILE: Final = EvidenceV3(sha256="0" * 64, bytes=1, name="?")


class Planner:
    """The events that record a draft, in ``batch``. A refusal is shown at the cell that caused it."""

    def __init__(self, year: YearEditor) -> None:
        self.year, self.batch = year, EventBatchPlan(year.request)
        self.questions: dict[str, Cell] = {}
        """What the review asks once, such as the reason for the corrections."""
        self.warnings: list[str] = []
        self._published: dict[str, str] = {}
        """The text with which each cell enters a planned event."""
        self._withdrawn: list[Cell] = []
        self.waits_for_reopening = False
        self.needs_newer_rules = False
        self._gone: set[int] = set()
        """The log positions of the versions that the plan withdraws."""
        self._vacated: set[str] = set()
        self._kept: dict[str, Change] = {}
        """What the draft must hold from the signature on, because the plan removes it from the log for a while."""

    def plan(self, before: Sequence[Fact | Fault], after: Sequence[Fact | Fault]) -> None:
        """Plan what turns the facts *before* into those *after*. Withdrawals come first, the latest item before the earlier ones."""
        known = {(one.at.key, one.message) for one in before if isinstance(one, Fault)}
        faults = [x for x in after if isinstance(x, Fault) and (x.at.key, x.message) not in known]
        for fault in faults:
            self.year.fail([fault.at], self.year.t(*fault.message[:2]))
        if faults:
            return
        recorded, wanted = (
            {one.key: one for one in facts if isinstance(one, Fact)} for facts in (before, after)
        )
        for key, fact in reversed(recorded.items()):
            if key not in wanted and not self._remove(fact):
                return
        for key, fact in wanted.items():
            old = fact.old
            if old and old.position not in self._gone:
                # An item can be in force without a recorded fact, if only the draft brings its cells back.
                logged = fact._replace(values=dict(old.data), day=old.day)
                self._change(recorded.get(key, logged), fact)
            elif key in recorded and old is None:
                self._change(recorded[key], fact)
            else:
                self._enter(fact)

    def state(self, kind: type[EventData], **values: object) -> bool:
        """Add the signer's own statement, which has no cell, and return whether it would be recorded."""
        try:
            data = kind.model_validate_json(to_json(values))
        except ValidationError:
            return False
        return self._add(self.year.cycle, data, {}) is None

    def original(self) -> str:
        """Ask for the signed original of a typing error, and return the answer so far."""
        label = self.year.t(
            "Tên, số, ngày của bản gốc đã ký", "Name, number and date of the signed original"
        )
        return self._ask(ORIGINAL, "line", label) or _UNANSWERED

    def check_dates(self) -> None:
        """Refuse a corrected date that is later than a step which depends on it. The judges check only the other direction."""
        year = self.year
        dates = [cell for cell in year.changes if cell.kind == "day" and cell.recorded]
        for service, fold in year.request.ledger.folds.items() if dates and not year.errors else ():
            before, after = (
                state.cycle(year.cycle).frame.recording.steps
                for state in (fold, year.ledger.folds[service])
            )
            for later, earlier in sorted(steps_out_of_order(after) - steps_out_of_order(before)):
                if earlier in before:
                    first, last = after[earlier].day, after[later].day
                    at = [cell for cell in dates if cell.value in {first, last}] or dates
                    names = [
                        event_name(BY_WORD[word].TYPE, year.formatter.language)
                        for word, _ in (later, earlier)
                    ]
                    days = [format_value("day", day) for day in (last, first)]
                    year.fail(
                        at[:1],
                        year.t(
                            f"Ngày {names[0]} ({days[0]}) không thể trước ngày {names[1]} ({days[1]}); hãy sửa cả hai ngày.",
                            f"“{names[0]}” ({days[0]}) cannot precede “{names[1]}” ({days[1]}); correct both dates.",
                        ),
                    )

    def refuse_under_older_rules(self, at: Sequence[Cell]) -> bool:
        """Refuse a change that only the newest judge version can record or mark. Return ``False``."""
        self.needs_newer_rules = True
        return self.year.fail(
            at,
            self.year.t(
                "Thay đổi này ảnh hưởng đến kết quả đã ghi. Cơ quan chủ trì cần chuyển sổ sang bộ quy tắc mới trước khi sửa.",
                "This change affects a recorded result. The authority has to activate the new rules first.",
            ),
        )

    @property
    def removed(self) -> list[Cell]:
        """The recorded values that go out of force because of a change elsewhere."""
        return [cell for cell in self._withdrawn if not self._kept.get(cell.key, ("",))[0]]

    @property
    def assumptions(self) -> list[tuple[Cell, str]]:
        """The values that the plan records although the user did not enter them, each with its text."""
        texts = {cell.key: cell.show(cell.text) for cell in self.year.changes} | self._published
        cells = (cell for cell in self.year.cells.values() if cell.is_assumed)
        return [(cell, texts[cell.key]) for cell in cells if texts.get(cell.key)]

    @property
    def resumable_draft(self) -> Draft:
        """The draft from which the plan follows again, wherever its batch is interrupted."""
        year = self.year
        suggested = {cell.key: Change(cell.text, cell.recorded) for cell in year.changes}
        # Once its source is recorded, a copy that has yet to follow looks as if it were set apart.
        copies = {
            key: Change(cell.text)
            for key, cell in year.cells.items()
            if cell.is_copy and not cell.lock and (cell.is_moved or cell.is_changed)
        }
        return {**suggested, **year.draft, **copies, **self._kept, UNFINISHED: Change(YES)}

    def _enter(self, fact: Fact) -> bool:
        """Publish a fact as a new item. If it takes the place of a version, that supplies what the fact omits."""
        if not self.year.require(*fact.needs):
            return False
        for cell in fact.at:
            if cell.key and (cell.key in self._vacated or fact.old or fact.is_renewal):
                self._kept[cell.key] = Change(format_value(cell.kind, cell.value))
        data = self._build(fact, fact.values)
        return data is not None and self._publish(fact, data)

    def _change(self, before: Fact, fact: Fact) -> bool:
        """Give a recorded item the values in which *fact* differs from *before*, as its remedy allows."""
        year, changed, old = self.year, fact.changes_since(before), fact.old
        if changed is None or self._is_reserved(fact):
            return True
        answers = {name: value for name, value in fact.values.items() if isinstance(value, Answer)}
        if not year.require(*fact.needs):
            return False
        data = self._build(fact, changed | answers if old else fact.values)
        if data is None:
            return False
        if fact.is_dated and not fact.is_redated(before):
            fact = fact._replace(day=None)
        if old and data.model_dump() == old.data.model_dump() and fact.also == before.also:
            is_recorded = fact.day in {None, old.day} and fact.document == before.document
            # The signer's own act has no stated date or source.
            if is_recorded or year.actor(fact.by, fact.day) == year.request.code:
                return True
        remedy = REMEDIES[fact.kind]
        if isinstance(remedy, Remedy) and remedy.correctable:
            if year.judge_version < remedy.correctable_since:
                return self.refuse_under_older_rules(fact.at)
            return self._publish(fact, data, is_correction=True)
        if isinstance(remedy, Remedy) and fact.kind in remedy.superseded_by:
            return self._publish(fact, data)
        return self._remove(before) and self._enter(fact)

    def _remove(self, fact: Fact) -> bool:
        """Take a recorded item out of force."""
        year = self.year
        if self._is_reserved(fact):
            return True
        at = [year.cells[cell.key] for cell in fact.at if cell.key in year.cells]
        self._vacated |= {cell.key for cell in fact.at}
        if not any(cell.is_changed for cell in at):
            # The cause lies elsewhere, and a resumed draft would no longer see it.
            self._kept |= {cell.key: Change("") for cell in fact.at if cell.key and not cell.lock}
            self._withdrawn += (cell for cell in fact.at if cell.recorded and not cell.is_copy)
        is_gone = fact.old is not None and fact.old.position in self._gone
        return is_gone or self._withdraw(fact._replace(at=at))

    def _is_reserved(self, fact: Fact) -> bool:
        """Return whether only somebody else can change the item, and warn that it stays."""
        is_reserved = bool(fact.at) and all(cell.lock for cell in fact.at)
        if is_reserved:
            self.warnings.append(self.year.stays_unchanged(fact.at[0]))
        return is_reserved

    def _withdraw(self, fact: Fact) -> bool:
        year, kind, old = self.year, fact.kind, fact.old
        if kind in _REOPENED_BY_AUTHORITY and not year.is_authority:
            self.waits_for_reopening = True
            return year.fail(
                fact.at,
                year.t("Chỉ cơ quan chủ trì mở lại được.", "Only the authority can reopen this."),
            )
        self._gone |= {old.position} if old else set()
        key = step_key(old.data if old else kind.model_construct(**fact.values))
        if fact.ending is not None:
            data: EventData | None = fact.ending
        elif kind.SCOPE is Scope.REGISTRY:
            reason = self._answer(Answer.REASON)
            data = u.RegistryEventWithdrawn(event=key[0], item=dict(key[1]), reason=reason)
        else:
            data = withdrawal_of(service_of(kind.TYPE) or "", key, self._answer(Answer.REASON))
        if data is None:
            return year.fail(
                fact.at,
                year.t(
                    "Nội dung này không xóa được, chỉ sửa được.",
                    "This can be changed, but not removed.",
                ),
            )
        withdrawn = withdrawn_event_type(data) if isinstance(data, Withdrawal) else None
        remedy = REMEDIES[withdrawn or kind]
        is_direct = (
            year.is_authority and isinstance(remedy, Remedy) and "authority" in remedy.withdrawn_by
        )
        day = None if fact.is_dated else fact.day
        return self._publish(fact._replace(by=AUTHORITY if is_direct else fact.by, day=day), data)

    def _build(self, fact: Fact, values: Any) -> Any:
        given = {
            name: self._answer(value) if isinstance(value, Answer) else value
            for name, value in values.items()
        }
        return self.year.build(
            fact.at, fact.kind, {**dict(fact.old.data if fact.old else {}), **given}
        )

    def _publish(
        self, fact: Fact, data: EventData, *, is_correction: bool = False, subject: str = ""
    ) -> bool:
        """Add *data* to the plan as the fact's act. If that is not the signer's, it is recorded with a date and a source."""
        year, old = self.year, fact.old
        day = fact.day or (old.day if old else None)
        actor = year.actor(fact.by, day)
        if actor is None:
            return year.fail(
                fact.at,
                year.t(
                    "Hãy chọn Cụm trưởng ở thẻ Quy chế trước.",
                    "Choose the chair on the Rules tab first.",
                ),
            )
        subject = subject or (year.frame.authority if data.SCOPE is Scope.REGISTRY else year.cycle)
        attributes = {"correction": self._answer(Answer.REASON) if is_correction else None}
        if actor != year.request.code:
            # The authority needs no grant to correct a record.
            if not (is_correction or self._grant(fact.at, actor, subject)):
                return False
            document = fact.document or (old and old.event.document) or self._answer(Answer.SOURCE)
            attributes |= {
                "onbehalfof": actor,
                "document": document,
                "stated": str(day or year.today),
            }
        refused = self._add(subject, data, attributes)
        if refused is not None and refused.code is Code.SOURCE_FILE_REQUIRED:
            attributes["document"] = self._source_file(subject, str(refused.facts["unit"]))
            refused = self._add(subject, data, attributes)
        while refused is not None and self._reopen(fact, data, refused):
            refused = self._add(subject, data, attributes)
        if refused is None:
            self._note_published(fact.at, is_dated_today="stated" in attributes and day is None)
            return True
        year.refused.append(data)
        if refused.code is Code.TYPE_UNKNOWN:
            self.needs_newer_rules = True
            message = year.t(
                "Cơ quan chủ trì cần chuyển sổ sang bộ quy tắc mới thì mới ghi được nội dung này.",
                "The authority has to activate the new rules before this can be recorded.",
            )
            return year.fail(fact.at, message)
        if is_correction and refused.code is Code.ALREADY_DONE and year.judge_version < NEWEST:
            return self.refuse_under_older_rules(fact.at)
        return self._refuse(fact, data, refused)

    def _note_published(self, at: Sequence[Cell], *, is_dated_today: bool) -> None:
        blank = {
            "yes": self.year.t("Không", "No"),
            "day": format_value("day", self.year.today) if is_dated_today else "",
        }
        for cell in at:
            text = cell.show(cell.text) or cell.placeholder
            self._published[cell.key] = text or blank.get(cell.kind, "")

    def _add(
        self, subject: str, data: EventData, attributes: dict[str, str | None]
    ) -> Refused | None:
        # Only differences from the log are planned, so an identical event there belongs to another occasion.
        occasion = f"{self.year.request.ledger.position} {len(self.batch.events)}"
        refused = self.batch.add(subject, data, attributes=attributes, occasion=occasion)
        self.year.ledger = self.batch.ledger
        return refused

    def _ask(self, key: str, kind: Kind, label: str) -> Any:
        """Make the review ask a question, and return its answer so far."""
        if key not in self.questions:
            self.questions[key] = self.year.question(key, kind, label)
        return self.questions[key].value

    def _answer(self, answer: Answer) -> str:
        t = self.year.t
        if self.year.is_typing_error:
            original = self.original()
            return f"Gõ nhầm so với {original}" if answer is Answer.REASON else original
        if answer is Answer.REASON:
            return self._ask(REASON, "line", t("Lý do sửa", "Reason for the change")) or _UNANSWERED
        label = t(
            "Số, ngày của văn bản gốc, ví dụ biên bản hoặc bảng tổng hợp điểm",
            "Number and date of the source document, such as the minutes or the score sheet",
        )
        return self._ask(SOURCE, "line", label) or _UNANSWERED

    def _source_file(self, subject: str, unit: str) -> str:
        """Return the hash of the file that the review asks for. Until it is chosen, the dry run goes on as if it were stored."""
        year, batch = self.year, self.batch
        name = year.formatter.name(unit)
        label = year.t(
            f"{name} là bên nhập, nên nội dung về đơn vị này cần có tệp văn bản gốc (ví dụ bảng tổng hợp điểm hoặc biên bản)",
            f"{name} is the recorder, so what concerns it needs the file of the source document, such as the score sheet or the minutes",
        )
        file: Evidence | None = self._ask(SOURCE_FILE, "file", label)
        if file is None:
            stored = u.EvidenceStoredV2(unit=year.request.code, evidence=_UNCHOSEN_FILE)
            batch.ledger = batch.ledger.with_events_applied(
                [hypothetical_event("", subject, batch.at, stored)]
            )
        return (file or _UNCHOSEN_FILE).sha256

    def _grant(self, at: Sequence[Cell], unit: str, subject: str) -> bool:
        """Let the authority record for *unit*, if it cannot yet. The judge refuses anybody else who lacks a grant."""
        year = self.year
        code, recording = year.request.code, year.frame.recording
        if not year.is_authority or (code, unit) in recording.grants:
            return True
        # A unit that ended an earlier grant is not covered again unless the draft concerns it.
        units = (
            (unit,) if recording.units_granted_to(code) else tuple(sorted({unit, *year.members}))
        )
        grant = RecordingGranted(recorder=code, units=units)
        return self._publish(Fact(at, RecordingGranted, AUTHORITY, {}), grant, subject=subject)

    def _reopen(self, fact: Fact, data: EventData, refused: Refused) -> bool:
        """Withdraw the closing that stands in the way of *data*, if any. The part that states the closing then enters it again."""
        find = self.year.recorded.find
        old: Version | None = None
        if refused.code is Code.CYCLE_CLOSED:
            old = find(u.CycleClosed)
        elif refused.facts.get("needed") in _NEEDS_OPEN_SCORING:
            old = find(u.ScoringClosed)
        elif refused.facts.get("state") == Phrase.CONFERENCE_CLOSED:
            old = find(b.ConferenceClosed, conference=getattr(data, "conference", None))
        if old is None or old.position in self._gone:
            return False
        kind = type(old.data)
        if kind in _REOPENED_BY_AUTHORITY and not self.year.is_authority:
            self.waits_for_reopening = True
            return False
        if not self.year.is_authority and (lock := self.year.lock(OFFICER, old)):
            closed = self.year.t("Hội nghị đã bế mạc.", "The conference is closed.")
            return self.year.fail(fact.at, f"{closed} {lock}")
        return self._withdraw(Fact(fact.at, kind, fact.by, {}, old, fact.day, is_dated=False))

    def _refuse(self, fact: Fact, data: EventData, refused: Refused) -> bool:
        year, at = self.year, fact.at
        if fact.advice is not None and refused.code is fact.advice[0]:
            return year.fail(at, year.t(*fact.advice[1][:2]), refusal=refused.code)
        words = year.formatter.explain_refusal(
            {"code": refused.code, "facts": refused.facts},
            year.cycle,
            (year.regulation, year.frame.rulebook, data),
        )
        missing = refused.facts.get("missing")
        named = refused.facts.get("criterion") or refused.facts.get("nominee")
        name = missing[0] if isinstance(missing, list) and missing else named
        return year.fail(at, words["detail"], name, refused.code)
