"""
The planner, which turns the difference between two sets of facts into events, and checks each with the judges' dry run.

It publishes, corrects or withdraws as the item's remedy allows. It adds a grant or a reopening only if the
signer has the right, and takes every date and document from the user or from the version that it corrects.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from pydantic import ValidationError
from pydantic_core import to_json

from services.portal.core.field_names import check_field_names, event_field
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.findings import Finding, Information, Question
from services.portal.core.workspace.cells import YES, Cell, Kind, format_value
from services.portal.core.workspace.date_order import WaitingDate, find_waiting_date
from services.portal.core.workspace.draft import Change, Draft
from services.portal.core.workspace.editor import (
    AUTHORITY,
    OFFICER,
    SIGNING_STARTED_KEY,
    YearEditor,
)
from services.portal.core.workspace.facts import AskedInReview, Fact, Fault
from thidua.contracts import EventData, Scope, service_of
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Evidence, EvidenceV3
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_type
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.offers import hypothetical_event
from thidua.deciding.steps import step_key
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.upheld import withdrawal_of
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.deciding import Refused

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
        self.findings: list[Finding] = []
        self.cells_of_event: dict[int, Sequence[Cell]] = {}
        """The cells that each event records, by its index in the batch."""
        self._planned_texts: dict[str, str] = {}
        """The text with which each cell enters a planned event."""
        self._removed_cells: dict[str, Cell] = {}
        """The cells of the withdrawn items, with their recorded values."""
        self._unrecorded_keys: set[str] = set()
        self.waiting_dates: list[WaitingDate] = []
        self.waits_for_reopening = False
        self.needs_newer_rules = False
        self._withdrawn_positions: set[int] = set()
        self._wanted_facts: list[Fact] = []
        self._changes_for_resume: dict[str, Change] = {}
        """The plan removes these values from the log for a while, so the draft has to hold them."""

    def plan(self, before: Sequence[Fact | Fault], after: Sequence[Fact | Fault]) -> None:
        """Plan what turns the facts *before* into those *after*. Withdrawals come first, the latest item before the earlier ones."""
        for stated in (*before, *after):
            if isinstance(stated, Fact):
                check_field_names(stated.event_type, stated.values)
        known = {(one.cell.key, one.message) for one in before if isinstance(one, Fault)}
        faults = [x for x in after if isinstance(x, Fault) and (x.cell.key, x.message) not in known]
        for fault in faults:
            self.year.add_error([fault.cell], self.year.t(*fault.message[:2]))
        if faults:
            return
        recorded, wanted = (
            {one.key: one for one in facts if isinstance(one, Fact)} for facts in (before, after)
        )
        self._wanted_facts += wanted.values()
        for key, fact in reversed(recorded.items()):
            if key not in wanted and not self._remove(fact):
                return
        for key, fact in wanted.items():
            old = fact.recorded_item
            if old and old.position not in self._withdrawn_positions:
                # An item can be in force without a recorded fact, if only the draft brings its cells back.
                logged = fact._replace(values=dict(old.data), day=old.day)
                is_planned = self._change(recorded.get(key, logged), fact)
            elif key in recorded and old is None:
                is_planned = self._change(recorded[key], fact)
            else:
                is_planned = self._enter(fact)
            if fact.is_prerequisite and not is_planned:
                return

    def add_statement(self, kind: type[EventData], **values: object) -> bool:
        """Add the signer's own statement, which has no cell, and return whether it would be recorded."""
        check_field_names(kind, values)
        try:
            data = kind.model_validate_json(to_json(values))
        except ValidationError:
            return False
        return self._add(self.year.cycle, data, {}) is None

    def ask_for_original(self) -> str:
        """Ask for the signed original of a typing error, and return the answer so far."""
        label = self.year.t(
            "Tên, số, ngày của bản gốc đã ký", "Name, number and date of the signed original"
        )
        return self._ask(ORIGINAL, "line", label) or _UNANSWERED

    def check_unplanned_edits(self) -> None:
        """Tell the user of the edits that no difference between facts carries, so that none is dropped unseen."""
        year, facts = self.year, self._wanted_facts
        if year.invalid_cells:
            return
        stated = self._stated_keys()
        planned = {fact.recorded_item.position for fact in facts if fact.recorded_item}
        planned |= self._withdrawn_positions
        for cell in year.changed_cells:
            item = cell.recorded_item
            is_typed = cell.key in year.draft and cell.text not in {"", cell.recorded_copy_text}
            if is_typed and cell.needs_event and cell.key not in stated:
                reason = year.t(
                    "không được ghi, vì nội dung mà ô này đi kèm đang để trống, không còn nữa hoặc đã có giá trị riêng",
                    "this is not recorded, because the item that it belongs to is blank, is gone or has a value of its own",
                )
                self.findings.append(Question(f"{cell.label}: {reason}."))
                self._unrecorded_keys.add(cell.key)
            elif item and item.position not in planned and cell.key not in year.unedited.cells:
                # Only the draft brings this cell back, so there is no recorded fact to remove.
                message = year.t(
                    "Hãy giữ nguyên ô này và ký các thay đổi khác trước, rồi mới xóa.",
                    "Leave this as it was and sign the other changes first. Then remove it.",
                )
                year.add_error([cell], message)
        if lost := year.texts_lost_while_interrupted:
            words = year.t(
                "Các giá trị sau không còn ô nên lần ký này không ghi",
                "These values no longer have a cell, so this signature does not record them",
            )
            named = "; ".join(year.describe_text_without_cell(*one) for one in lost.items())
            self.findings.append(Question(f"{words}: {named}."))

    def refuse_under_older_rules(self, cells: Sequence[Cell]) -> bool:
        """Refuse a change that only the newest judge version can record or mark. Return ``False``."""
        self.needs_newer_rules = True
        return self.year.add_error(
            cells,
            self.year.t(
                "Thay đổi này ảnh hưởng đến kết quả đã ghi. Cơ quan chủ trì cần chuyển sổ sang bộ quy tắc mới trước khi sửa.",
                "This change affects a recorded result. The authority has to activate the new rules first.",
            ),
        )

    @property
    def changed(self) -> list[Cell]:
        """The changed cells, without those whose values the plan does not record."""
        return [cell for cell in self.year.changed_cells if cell.key not in self._unrecorded_keys]

    @property
    def removed(self) -> list[Cell]:
        """The recorded values that go out of force because of a change elsewhere."""
        cells, stated = self.year.cells, self._stated_keys()
        others = {key for key, cell in cells.items() if key in stated and cell.value is not None}
        others |= {cell.key for cell in self.changed}
        return [
            cell
            for key, cell in self._removed_cells.items()
            if cell.recorded_text and not cell.is_copy and key not in others
        ]

    @property
    def assumptions(self) -> list[tuple[Cell, str]]:
        """The values that the plan records although the user did not enter them, each with its text."""
        texts = {
            cell.key: cell.display(cell.text) for cell in self.year.changed_cells
        } | self._planned_texts
        cells = (cell for cell in self.year.cells.values() if cell.is_assumed)
        # A suggested value that no item carries is not signed.
        signed = self._stated_keys() | self._planned_texts.keys()
        return [
            (cell, texts[cell.key])
            for cell in cells
            if texts.get(cell.key) and (cell.key in signed or not cell.needs_event)
        ]

    @property
    def resumable_draft(self) -> Draft:
        """The draft from which the plan follows again, wherever its batch is interrupted."""
        year = self.year
        suggested = {cell.key: Change(cell.text, cell.recorded_text) for cell in year.changed_cells}
        # Once its source is recorded, a copy that has yet to follow looks as if it were set apart.
        # While its source is withdrawn, one that is set apart looks as if it followed.
        copies = {
            key: Change(cell.text)
            for key, cell in year.cells.items()
            if cell.is_copy
            and not cell.lock_reason
            and (
                cell.changes_with_source
                or cell.is_changed
                or (cell.is_set_apart and key in self._planned_texts)
            )
        }
        draft = {**suggested, **year.draft, **copies, **self._changes_for_resume}
        for fact in self._wanted_facts:
            for key, text in fact.resumes_with.items():
                if text is None:
                    draft.pop(key, None)
                else:
                    draft[key] = Change(text)
        return draft | {SIGNING_STARTED_KEY: Change(YES)}

    def _stated_keys(self) -> set[str]:
        """Return the keys of the cells that a wanted fact lists, and of those that they copy."""
        stated = {cell.key for fact in self._wanted_facts for cell in fact.cells}
        carried = {
            x.key for fact in self._wanted_facts for x in fact.cells if self._carries(fact, x)
        }
        # A copy is declared after its source, which can be a copy too.
        for cell in reversed([*self.year.cells.values()]):
            if cell.key in carried:
                carried.add(cell.followed_key)
        return stated | carried

    def _carries(self, fact: Fact, cell: Cell) -> bool:
        """Return whether a fact's event holds a cell's value. The signer's own act bears the day of signing instead of a stated date."""
        year = self.year
        if cell.kind != "day" or cell.value in (year.today, *fact.values.values()):
            return True
        return year.actor_code(fact.actor, fact.day) != year.request.code

    def _enter(self, fact: Fact) -> bool:
        """Publish a fact as a new item. If it replaces a recorded one, that supplies what the fact omits."""
        if not self.year.require(*fact.required_cells):
            return False
        for cell in fact.cells:
            if cell.key and (
                cell.key in self._removed_cells or fact.recorded_item or fact.lapses_in_batch
            ):
                self._changes_for_resume[cell.key] = Change(format_value(cell.kind, cell.value))
        data = self._build(fact, fact.values)
        return data is not None and self._plan_event(fact, data)

    def _change(self, before: Fact, fact: Fact) -> bool:
        """Give a recorded item the values in which *fact* differs from *before*, as its remedy allows."""
        year, changed, old = self.year, fact.changes_since(before), fact.recorded_item
        if changed is None or self._warn_if_locked(fact):
            return True
        answers = {
            name: value for name, value in fact.values.items() if isinstance(value, AskedInReview)
        }
        if not year.require(*fact.required_cells):
            return False
        data = self._build(fact, changed | answers if old else fact.values)
        if data is None:
            return False
        if fact.has_own_date and not fact.is_redated(before):
            fact = fact._replace(day=None)
        if (
            old
            and data.model_dump() == old.data.model_dump()
            and fact.correct_if_changed == before.correct_if_changed
        ):
            is_recorded = fact.day in {None, old.day} and fact.document == before.document
            # The signer's own act has no stated date or source.
            if is_recorded or year.actor_code(fact.actor, fact.day) == year.request.code:
                return True
        if fact.is_resubmitted:
            return self._plan_event(fact, data)
        remedy = REMEDIES[fact.event_type]
        if isinstance(remedy, Remedy) and remedy.correctable:
            if year.judge_version < remedy.correctable_since:
                return self.refuse_under_older_rules(fact.cells)
            return self._plan_event(fact, data, is_correction=True)
        if isinstance(remedy, Remedy) and fact.event_type in remedy.superseded_by:
            return self._plan_event(fact, data)
        return self._remove(before) and self._enter(fact)

    def _remove(self, fact: Fact) -> bool:
        """Take a recorded item out of force."""
        year = self.year
        if self._warn_if_locked(fact):
            return True
        cells = [year.cells[cell.key] for cell in fact.cells if cell.key in year.cells]
        self._removed_cells |= {cell.key: cell for cell in fact.cells}
        if not any(cell.is_changed for cell in cells):
            # The cause lies elsewhere, and a resumed draft would no longer see it.
            self._changes_for_resume |= {
                cell.key: Change("") for cell in fact.cells if cell.key and not cell.lock_reason
            }
        is_gone = (
            fact.recorded_item is not None
            and fact.recorded_item.position in self._withdrawn_positions
        )
        return is_gone or self._withdraw(fact._replace(cells=cells))

    def _warn_if_locked(self, fact: Fact) -> bool:
        """Return whether only somebody else can change the item, and warn that it stays."""
        is_locked = bool(fact.cells) and all(cell.lock_reason for cell in fact.cells)
        if is_locked:
            self.findings.append(Information(self.year.locked_warning(fact.cells[0])))
        return is_locked

    def _withdraw(self, fact: Fact) -> bool:
        year, kind, old = self.year, fact.event_type, fact.recorded_item
        if kind in _REOPENED_BY_AUTHORITY and not year.is_authority:
            self.waits_for_reopening = True
            return year.add_error(
                fact.cells,
                year.t("Chỉ cơ quan chủ trì mở lại được.", "Only the authority can reopen this."),
            )
        self._withdrawn_positions |= {old.position} if old else set()
        key = step_key(old.data if old else kind.model_construct(**fact.values))
        if fact.ending_event is not None:
            data: EventData | None = fact.ending_event
        elif kind.SCOPE is Scope.REGISTRY:
            reason = self._answer(AskedInReview.REASON)
            data = u.RegistryEventWithdrawn(event=key[0], item=dict(key[1]), reason=reason)
        else:
            data = withdrawal_of(
                service_of(kind.TYPE) or "", key, self._answer(AskedInReview.REASON)
            )
        if data is None:
            return year.add_error(
                fact.cells,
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
        day = None if fact.has_own_date else fact.day
        return self._plan_event(
            fact._replace(actor=AUTHORITY if is_direct else fact.actor, day=day), data
        )

    def _build(self, fact: Fact, values: Mapping[str, object]) -> EventData | None:
        if self.year.judge_version < fact.since:
            self._ask_for_newer_rules(fact)
            return None
        given = {name: self._with_answers(value) for name, value in values.items()}
        return self.year.validate(
            fact.cells,
            fact.event_type,
            {**dict(fact.recorded_item.data if fact.recorded_item else {}), **given},
        )

    def _with_answers(self, value: object) -> object:
        match value:
            case AskedInReview():
                return self._answer(value)
            case list():
                return [self._with_answers(item) for item in value]
            case dict():
                return {name: self._with_answers(item) for name, item in value.items()}
            case _:
                return value

    def _correction_reason(self, fact: Fact) -> str:
        if fact.correction and not self.year.is_typing_error:
            return fact.correction
        return self._answer(AskedInReview.REASON)

    def _plan_event(
        self, fact: Fact, data: EventData, *, is_correction: bool = False, subject: str = ""
    ) -> bool:
        """Add *data* to the plan as the fact's act. If that is not the signer's, it is recorded with a date and a source."""
        year, old = self.year, fact.recorded_item
        day = fact.day or (old.day if old else None)
        actor = year.actor_code(fact.actor, day)
        if actor is None:
            return year.add_error(
                fact.cells,
                year.t(
                    "Hãy chọn Cụm trưởng ở thẻ Quy chế trước.",
                    "Choose the chair on the Rules tab first.",
                ),
            )
        subject = subject or (year.frame.authority if data.SCOPE is Scope.REGISTRY else year.cycle)
        attributes = {"correction": self._correction_reason(fact) if is_correction else None}
        if actor != year.request.code:
            # The authority needs no grant to correct a record.
            if not (is_correction or self._grant(fact.cells, actor, subject)):
                return False
            document = (
                fact.document or (old and old.event.document) or self._answer(AskedInReview.SOURCE)
            )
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
            self.cells_of_event.setdefault(len(self.batch.events) - 1, fact.cells)
            self._note_planned_texts(
                fact.cells, is_dated_today="stated" in attributes and day is None
            )
            return self._plan_waiting_dates()
        is_redated = (
            is_correction
            and fact.day
            and "stated" in attributes
            and refused.code is Code.DATE_INVALID
        )
        if is_redated and old and (waiting := find_waiting_date(year, fact, data, actor)):
            return self._postpone(waiting, old)
        return self._explain_refusal(fact, data, refused, is_correction=is_correction)

    def _postpone(self, waiting: WaitingDate, old: RecordedItem[EventData]) -> bool:
        """Let a corrected date wait for a later step. The rest of the correction comes now, because that step may rest on it."""
        fact = waiting.fact
        if waiting.data != old.data or waiting.actor != old.event.unit:
            undated = fact._replace(day=waiting.recorded_day)
            if not self._plan_event(undated, waiting.data, is_correction=True):
                return False
        self.waiting_dates.append(waiting)
        return True

    def _plan_waiting_dates(self) -> bool:
        """Plan the corrected dates that the latest event has made room for."""
        ready = []
        waiting = []
        for one in self.waiting_dates:
            if still := one.still_waiting(self.year):
                waiting.append(still)
            else:
                ready.append(one)
        self.waiting_dates = waiting
        return all(self._plan_event(one.fact, one.data, is_correction=True) for one in ready)

    def _explain_refusal(
        self, fact: Fact, data: EventData, refused: Refused, *, is_correction: bool
    ) -> bool:
        year = self.year
        year.refused_events.append(data)
        if refused.code is Code.TYPE_UNKNOWN:
            return self._ask_for_newer_rules(fact)
        if is_correction and refused.code is Code.ALREADY_DONE and year.judge_version < NEWEST:
            return self.refuse_under_older_rules(fact.cells)
        return self._refuse(fact, data, refused)

    def _ask_for_newer_rules(self, fact: Fact) -> bool:
        self.needs_newer_rules = True
        message = self.year.t(
            "Cơ quan chủ trì cần chuyển sổ sang bộ quy tắc mới thì mới ghi được nội dung này.",
            "The authority has to activate the new rules before this can be recorded.",
        )
        return self.year.add_error(fact.cells, message)

    def _note_planned_texts(self, cells: Sequence[Cell], *, is_dated_today: bool) -> None:
        blank = {
            "yes": self.year.t("Không", "No"),
            "day": format_value("day", self.year.today) if is_dated_today else "",
        }
        for cell in cells:
            text = cell.display(cell.text) or cell.placeholder
            self._planned_texts[cell.key] = text or blank.get(cell.kind, "")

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

    def _answer(self, answer: AskedInReview) -> str:
        t = self.year.t
        if self.year.is_typing_error:
            original = self.ask_for_original()
            return f"Gõ nhầm so với {original}" if answer is AskedInReview.REASON else original
        if answer is AskedInReview.REASON:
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
            f"{name} là bên nhập (hiện nay hoặc trước đó trong năm), nên nội dung về đơn vị này cần có tệp văn bản gốc (ví dụ bảng tổng hợp điểm hoặc biên bản)",
            f"{name} is the recorder (now or earlier in the year), so what concerns it needs the file of the source document, such as the score sheet or the minutes",
        )
        file: Evidence | None = self._ask(SOURCE_FILE, "file", label)
        if file is None:
            stored = u.EvidenceStoredV2(unit=year.request.code, evidence=_UNCHOSEN_FILE)
            batch.ledger = batch.ledger.with_events_applied(
                [hypothetical_event("", subject, batch.at, stored)]
            )
        return (file or _UNCHOSEN_FILE).sha256

    def _grant(self, cells: Sequence[Cell], unit: str, subject: str) -> bool:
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
        return self._plan_event(
            Fact(cells, RecordingGranted, AUTHORITY, {}), grant, subject=subject
        )

    def _reopen(self, fact: Fact, data: EventData, refused: Refused) -> bool:
        """Withdraw the closing that stands in the way of *data*, if any. The part that states the closing then enters it again."""
        find = self.year.recorded.find
        old: RecordedItem[EventData] | None = None
        if refused.code is Code.CYCLE_CLOSED:
            old = find(u.CycleClosed)
        elif refused.facts.get("needed") in _NEEDS_OPEN_SCORING:
            old = find(u.ScoringClosed)
        elif refused.facts.get("state") == Phrase.CONFERENCE_CLOSED:
            old = find(b.ConferenceClosed, conference=event_field(data, "conference"))
        if old is None or old.position in self._withdrawn_positions:
            return False
        kind = type(old.data)
        if kind in _REOPENED_BY_AUTHORITY and not self.year.is_authority:
            self.waits_for_reopening = True
            return False
        if not self.year.is_authority and (lock := self.year.lock_reason(OFFICER, old)):
            closed = self.year.t("Hội nghị đã bế mạc.", "The conference is closed.")
            return self.year.add_error(fact.cells, f"{closed} {lock}")
        return self._withdraw(
            Fact(fact.cells, kind, fact.actor, {}, old, fact.day, has_own_date=False)
        )

    def _refuse(self, fact: Fact, data: EventData, refused: Refused) -> bool:
        year, cells = self.year, fact.cells
        if fact.refusal_advice is not None and refused.code is fact.refusal_advice[0]:
            return year.add_error(cells, year.t(*fact.refusal_advice[1][:2]), refusal=refused.code)
        words = year.formatter.explain_refusal(
            {"code": refused.code, "facts": refused.facts},
            year.cycle,
            (year.regulation, year.frame.rulebook, data),
        )
        missing = refused.facts.get("missing")
        named = refused.facts.get("criterion") or refused.facts.get("nominee")
        name = missing[0] if isinstance(missing, list) and missing else named
        if refused.code is Code.EVIDENCE_MISSING:
            # The points are right, and what is missing goes into the criterion's note or file.
            cells = [cell for cell in cells if cell.is_prose or cell.kind == "file"] or cells
        if refused.code is Code.TOO_LARGE:
            cells = sorted(cells, key=lambda cell: -len(cell.text))[:1]
            remedy = year.t(
                "Hãy rút ngắn ô này và các ô dài khác, hoặc đưa nội dung vào tệp đính kèm.",
                "Shorten this cell and other long ones, or attach the text as a file.",
            )
            return year.add_error(cells, f"{words['detail']} {remedy}", refusal=refused.code)
        return year.add_error(cells, words["detail"], name, refused.code)
