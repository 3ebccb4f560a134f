"""One request's view of a year: what is recorded, what the draft changes, and what the signer may change."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from functools import cached_property
from itertools import pairwise
from typing import Any, Final, get_args

from pydantic import BaseModel, ValidationError
from pydantic_core import to_json

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.workspace.cells import (
    NO_OPTIONS,
    YES,
    Cell,
    ErrorMessage,
    Kind,
    format_value,
    parse_value,
)
from services.portal.core.workspace.draft import Change, Draft
from services.portal.core.workspace.invalid_values import explain_invalid, explain_unparsable
from services.portal.core.workspace.recorded import RecordedItem, RecordedYear
from services.reporting.read_models.pledge.pledge_queries import last_pledge_year
from thidua.clock import local_day
from thidua.contracts.ballots import Office
from thidua.contracts.base import next_year
from thidua.contracts.subject import parse_subject
from thidua.deciding.recording_state import signer_code
from thidua.deciding.registry import (
    Frame,
    Registry,
    cycle_date_range,
    members_since,
    regulation_in_force,
)
from thidua.deciding.rule_versions import TABS_EDITABLE_SINCE
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.portal.core.rendering.targets import TargetWording
lazy from services.portal.core.workspace.facts import Fact, Fault
lazy from thidua.contracts import EventData
lazy from thidua.contracts.rulebook import TitleV2
lazy from thidua.contracts.units import RegulationIssuedV4

SIGNING_STARTED_KEY: Final = "ky/dang-ky"
"""The key that marks a draft whose signing has begun."""
SUGGESTION_PREFIX: Final = "goi-y/"
"""Begins the key under which an import suggests a cell's value. Unlike an edit, it gives way to what is recorded meanwhile."""
TYPING_ERROR_KEY: Final = "ky/go-nham"
"""The key of the statement that the draft corrects a typing error."""
PAGE_PARAMETER, EVERY_PAGE = "trang", "tat-ca"
ANSWER_LENGTH: Final = range(5, 301)
AUTHORITY: Final = "@authority"
OFFICER: Final = "@officer"
"""With ``AUTHORITY`` and a unit's code, the values that say whose act a fact is."""


@dataclass(slots=True)
class _EditorState:
    """What an editor reads and collects. Facts must not depend on it, because they are compared between two editors."""

    request: DeskRequest
    live: LiveLedger
    draft: Draft
    formatter: Formatter
    recorded: RecordedYear
    ledger: Ledger
    unedited: YearEditor
    cells: dict[str, Cell] = field(default_factory=dict)
    tab_of: dict[str, str] = field(default_factory=dict)
    errors: dict[str, ErrorMessage] = field(default_factory=dict)
    sources: dict[str, object] = field(default_factory=dict)
    refused_events: list[EventData] = field(default_factory=list)


class YearEditor:
    """
    The cells of a year with a draft applied. A reader's request has no signer's code, and can change nothing.

    The tabs declare their cells in the order of the year, and the planner keeps ``ledger`` up to date. So it,
    ``frame`` and ``registry`` include the effect of the earlier parts, while ``recorded`` is what the log holds.
    """

    def __init__(
        self,
        request: DeskRequest,
        live: LiveLedger,
        cycle: str,
        draft: Draft,
        unit: str | None = None,
        page: str | None = EVERY_PAGE,
    ) -> None:
        self.cycle: Final = cycle
        self.unit: Final = unit
        """The unit that the user chose to see alone."""
        self.page: Final = page
        """The page of units that the score grid shows, or ``None`` if the grid is not shown."""
        self.edited_keys = frozenset(draft)
        """The draft's keys. An editor of the recorded values has them too, so that it declares the same units' cells."""
        self.is_affected = False
        """Whether the earlier tabs have planned an event on which any unit's cells may depend."""
        self.today = local_day(request.now)
        self.is_typing_error = False
        """Whether the draft is planned as one, so that no vote is annulled."""
        self.tab = ""
        """The tab whose cells are being declared."""
        self.is_declaring = True
        """False once every tab has declared its cells."""
        self._is_computing_facts = False
        self._guarded_state = _EditorState(
            request=request,
            live=live,
            draft=draft,
            formatter=request.formatter.for_cycle(cycle),
            recorded=RecordedYear(request.ledger, live, request.read, cycle),
            ledger=request.ledger,
            unedited=self,
        )

    def create_unedited(self) -> YearEditor:
        """Return an editor of the recorded values alone. A tab's cells must be declared there first."""
        self.state.unedited = YearEditor(
            self.request, self.live, self.cycle, {}, self.unit, self.page
        )
        self.unedited.edited_keys = self.edited_keys
        self.unedited.state.recorded = self.recorded
        self.unedited.is_typing_error = self.is_typing_error
        return self.unedited

    def compute_facts(self, facts: Callable[[], Iterable[Fact | Fault]]) -> list[Fact | Fault]:
        """Call a part's *facts*, which raise an error if they reach the log, the draft or the cells through this editor."""
        self._is_computing_facts = True
        try:
            return list(facts())
        finally:
            self._is_computing_facts = False

    @property
    def state(self) -> _EditorState:
        if self._is_computing_facts:
            message = "Facts cannot use the editor. Read the value where the cells are declared."
            raise RuntimeError(message)
        return self._guarded_state

    @property
    def request(self) -> DeskRequest:
        return self.state.request

    @property
    def live(self) -> LiveLedger:
        return self.state.live

    @property
    def draft(self) -> Draft:
        return self.state.draft

    @property
    def formatter(self) -> Formatter:
        return self.state.formatter

    @property
    def recorded(self) -> RecordedYear:
        return self.state.recorded

    @property
    def unedited(self) -> YearEditor:
        """The same year with its recorded values."""
        return self.state.unedited

    @property
    def cells(self) -> Mapping[str, Cell]:
        return self.state.cells

    @property
    def tab_of(self) -> Mapping[str, str]:
        return self.state.tab_of

    @property
    def refused_events(self) -> list[EventData]:
        return self.state.refused_events

    @property
    def ledger(self) -> Ledger:
        return self.state.ledger

    @ledger.setter
    def ledger(self, ledger: Ledger) -> None:
        self.state.ledger = ledger

    @property
    def is_editing(self) -> bool:
        """Whether the cells take the draft's and the suggested values."""
        return self.unedited is not self

    @property
    def is_resuming(self) -> bool:
        """Whether the signing of this draft has begun."""
        return SIGNING_STARTED_KEY in self.draft

    def t(self, vietnamese: str, english: str) -> str:
        """Return a text in the page's language and the cluster's terms."""
        return self.state.formatter.t(vietnamese, english)

    @property
    def frame(self) -> Frame:
        return self.ledger.frame(self.cycle)

    @property
    def registry(self) -> Registry:
        return self.ledger.registry(parse_subject(self.cycle).authority)

    @property
    def regulation(self) -> RegulationIssuedV4 | None:
        return regulation_in_force(self.registry, self.frame)

    @property
    def titles(self) -> Sequence[TitleV2]:
        """The titles of the regulation, if there is one."""
        regulation = self.regulation
        return regulation.titles if regulation else ()

    @property
    def date_range(self) -> tuple[date, date]:
        """The first and the last day of the year."""
        return cycle_date_range(self.registry, self.frame)

    @property
    def members(self) -> list[str]:
        """The units that are members at some time in the year. They keep the order of the office's list, and so of its sheets."""
        return self.formatter.sort_as_listed(
            members_since(self.registry, self.frame, self.date_range[0])
        )

    def departure_note(self, unit: str) -> str:
        """Return a note for the row of a unit that left during the year, or nothing."""
        is_staying = unit in members_since(self.registry, self.frame, self.date_range[1])
        return "" if is_staying else self.t("Rời cụm trong năm", "Left during the year")

    @cached_property
    def is_authority(self) -> bool:
        return self.request.source == f"/authorities/{parse_subject(self.cycle).authority}"

    @cached_property
    def target_wording(self) -> TargetWording:
        return self.formatter.targets(last_pledge_year(self.request.read, self.cycle))

    @cached_property
    def judge_version(self) -> int:
        return self.request.ledger.judge_version

    @cached_property
    def is_editable(self) -> bool:
        """Whether there is a signer, and the log's rules allow editing."""
        return bool(self.request.code) and self.judge_version >= TABS_EDITABLE_SINCE

    @property
    def adjacent_years(self) -> list[tuple[str, bool]]:
        """The year before and the year after, with whether each is set up, if it is or the signer could do that."""
        ledger, number, found = self.request.ledger, self.frame.year, []
        for other in (number - 1, number + 1):
            frame = ledger.frame(next_year(self.cycle, other))
            can_open = self.is_authority and self.is_editable and abs(other - self.today.year) <= 1
            if frame.opened or can_open:
                is_set_up = (
                    frame.opened
                    and regulation_in_force(ledger.registry(frame.authority), frame) is not None
                )
                found.append((frame.subject, is_set_up or not can_open))
        return found

    def desk_url(self, path: str) -> str:
        """Return the address of a page below the signer's desk."""
        return f"{self.formatter.root}{ROOT}/{self.request.code}/{path}"

    def public_url(self, suffix: str) -> str:
        """Return the address of one of the year's public pages."""
        return f"{self.formatter.root}/nam/{self.cycle}/{suffix}"

    def actor_code(self, actor: str, day: date | None = None) -> str | None:
        """Return the code of whoever performs an act of *actor*; for ``OFFICER``, the signer if it is one, or else the chair on *day*."""
        if actor != OFFICER:
            return self.frame.authority if actor == AUTHORITY else actor
        if self.request.code in self.ledger.officers(self.cycle, self.today).units:
            return self.request.code
        return self.ledger.officers(self.cycle, day or self.today).chair

    def lock_reason(self, actor: str, item: RecordedItem[EventData] | None = None) -> str:
        """Return who can change an *item* of *actor*, or nothing if the signer can."""
        code, acting, name = self.request.code, self.actor_code(actor), self.formatter.name
        signer = item and item.signer
        if not self.is_editable:
            return self.t("Chỉ để xem.", "Read only.")
        if signer and signer != code and not (actor == OFFICER and acting == code):
            return self.t(
                f"{name(signer)} đã tự ký nội dung này, nên chỉ đơn vị đó sửa được.",
                f"{name(signer)} signed this itself, so only that unit can change it.",
            )
        if self.is_authority or acting == code:
            return ""
        if (code, acting) in self.frame.recording.grants:
            if item is None or item.event.source == self.request.source:
                return ""
            recorder = name(signer_code(item.event.source))
            return self.t(
                f"{recorder} đã nhập nội dung này, nên bên đó hoặc cơ quan chủ trì mới sửa được.",
                f"{recorder} recorded this, so it or the authority can change it.",
            )
        if actor == AUTHORITY:
            return self.t("Chỉ cơ quan chủ trì sửa được.", "Only the authority can change this.")
        who = (
            self.t("Cụm trưởng, Cụm phó", "The chair, a deputy")
            if actor == OFFICER
            else name(actor)
        )
        return self.t(
            f"{who} hoặc bên được giao nhập thay mới sửa được.",
            f"{who} or its recorder can change this.",
        )

    def cell(
        self,
        key: str,
        kind: Kind,
        label: str,
        recorded: Any,
        lock_reason: str,
        *,
        recorded_item: RecordedItem[EventData] | None = None,
        options: Mapping[str, str] = NO_OPTIONS,
        suggested: Any = None,
        default: str = "",
        placeholder: str = "",
        is_required: bool = False,
        is_assumed: bool = False,
        needs_tick: bool = True,
        assumption: str = "",
        needs_event: bool = True,
        is_prose: bool = False,
        measure: str | None = None,
    ) -> Cell:
        """
        Return the cell *key*, whose value in the log is *recorded*, with the draft's change if there is one.

        A *suggested* value, such as last year's, counts as a change unless the draft has another. *default* is
        the text that is recorded for a blank. The review has both confirmed, as it does a cell that
        *is_assumed*, unless *needs_tick* is false. With *is_required*, a recorded value cannot be emptied.
        """
        # A dumped event holds its numbers as text.
        recorded = Decimal(recorded) if kind == "number" and recorded is not None else recorded
        comparison = ""
        if kind == "share" and recorded:
            comparison = recorded.sign
            recorded = recorded._replace(op=None)
        text, placeholder = format_value(kind, recorded), placeholder or default
        cell = Cell(
            text,
            kind,
            key,
            label,
            text,
            recorded,
            options,
            placeholder,
            lock_reason=lock_reason,
            recorded_item=recorded_item,
            needs_event=needs_event,
            is_prose=is_prose,
            comparison=comparison,
            needs_tick=needs_tick,
            assumption=assumption,
            measure=measure,
        )
        if kind == "share" and self.is_editing and not lock_reason:
            hint = self.t(
                "Gõ “từ 2/3” (≥) nếu vừa đủ tỷ lệ là đạt, “trên 2/3” (>) nếu phải vượt.",
                "Type “at least 2/3” (≥) if the exact share is enough, or else “more than 2/3” (>).",
            )
            if comparison:
                hint = f"{self.t('Hiện là', 'Now')} {cell.display(text)}. {hint}"
            cell = replace(cell, note=hint)
        self.state.errors.pop(key, None)
        change = self.draft.get(key)
        is_suggested = suggested is not None and not lock_reason and self.is_editing
        if change is None and is_suggested:
            change, is_assumed = Change(format_value(kind, suggested)), True
        cell = self._with_change(cell, change)
        if is_suggested and cell.text == text and format_value(kind, suggested) != text:
            cell = replace(cell, declined_text=format_value(kind, suggested))
        if is_required and cell.is_changed and not self.require(cell):
            cell = replace(cell, value=recorded, is_changed=False)
        if default and not cell.text:
            is_assumed = recorded_item is None or cell.is_changed
        return self.declare(replace(cell, is_assumed=True) if is_assumed else cell)

    def declare(self, cell: Cell) -> Cell:
        """Add a cell to the year, in place of any with the same key."""
        if not self.is_declaring:
            raise RuntimeError(f"Layout cannot declare the cell {cell.key}.")
        state = self.state
        state.cells[cell.key] = cell
        state.tab_of[cell.key] = self.tab
        return cell

    def question(self, key: str, kind: Kind, label: str) -> Cell:
        """Return a cell that the review asks for. It is on no tab."""
        cell = self._with_change(Cell(kind=kind, key=key, label=label), self.draft.get(key))
        if kind == "line" and cell.value and len(cell.value) not in ANSWER_LENGTH:
            self.add_error(
                [cell], self.t("Hãy ghi từ 5 đến 300 ký tự.", "Enter 5 to 300 characters.")
            )
            return replace(cell, value=None)
        return cell

    def copied_cell(
        self,
        key: str,
        kind: Kind,
        label: str,
        recorded: Any,
        lock_reason: str,
        source: Cell,
        *,
        recorded_item: RecordedItem[EventData] | None = None,
        options: Mapping[str, str] = NO_OPTIONS,
        warns_if_locked: bool = True,
        is_prose: bool = False,
    ) -> Cell:
        """
        Return the cell of a value that is copied from *source* unless somebody set it apart.

        While the two agree, the cell is blank and its ``value`` follows the source. A tab need not show it:
        one that is set apart appears in a table of its own. The review warns if the source changes and the
        signer cannot change the copy, unless *warns_if_locked* is false.
        """
        own, wanted = _identity(kind, recorded), _identity(kind, source.value)
        self.state.sources[key] = wanted
        before = self.unedited.state.sources.get(key, own)
        is_recorded = recorded is not None or recorded_item is not None
        apart = None if own == before else recorded
        cell = self.cell(
            key, kind, label, apart, lock_reason, recorded_item=recorded_item, options=options
        )
        cell = replace(
            cell,
            is_copy=True,
            is_prose=is_prose,
            source_label=source.label,
            recorded_copy_text=format_value(kind, recorded),
            is_set_apart=is_recorded and own != before,
        )
        if cell.value is None:
            follows = not is_recorded or wanted != before or key in self.draft
            differs = is_recorded and follows and own != wanted and not cell.is_changed
            value = source.value if follows and not (lock_reason and is_recorded) else recorded
            cell = replace(
                cell,
                value=value,
                followed_key=source.key if value == source.value else "",
                placeholder=cell.display(format_value(kind, value)),
                is_assumed=not is_recorded,
                # Without a source's date, the act would bear today's.
                needs_tick=kind == "day" and value is None,
                changes_with_source=differs and (warns_if_locked or not lock_reason),
            )
        return self.declare(cell)

    def orphaned_cell(
        self,
        key: str,
        kind: Kind,
        label: str,
        recorded: Any,
        lock_reason: str,
        item: RecordedItem[EventData] | None,
    ) -> Cell:
        """Return the cell of a recorded value that has no row. It is emptied if the draft removes that row."""
        return self.copied_cell(key, kind, label, recorded, lock_reason, Cell(), recorded_item=item)

    def date_cell(
        self, key: str, label: str, actor: str, item: RecordedItem[EventData] | None, source: Cell
    ) -> Cell:
        """Return the cell of the date on which *actor* did something that usually happens on the date in *source*."""
        lock_reason = self.lock_reason(actor, item)
        if item is None or item.step.is_dated_by_record:
            if item and not lock_reason and self.actor_code(actor) == self.request.code:
                lock_reason = self.t(
                    "Ngày này do bên nhập thay ghi, nên bên đó hoặc cơ quan chủ trì mới sửa được.",
                    "The recorder entered this date, so it or the authority can change it.",
                )
            return self.copied_cell(
                key, "day", label, item and item.day, lock_reason, source, recorded_item=item
            )
        own = self.t(
            "Đây là ngày ký, không sửa được.", "This is the day of signing, which is fixed."
        )
        return self.cell(key, "day", label, item.day, own, recorded_item=item)

    def _with_change(self, cell: Cell, change: Change | None) -> Cell:
        """Return a cell with the draft's *change*. One that cannot be made gives it only the text, and an error."""
        if change is None or change.typed == cell.recorded_text:
            return cell
        typed = change.typed.removesuffix(cell.measure or "") or change.typed
        try:
            value = parse_value(cell.kind, typed, cell.options)
        except ValueError as error:
            expected = self.t(*explain_unparsable(cell, typed, error)[:2])
            self.state.errors[cell.key] = ErrorMessage(expected, is_unparsable=True)
            return replace(cell, text=change.typed)
        if cell.kind == "share" and value and value.sign == cell.comparison:
            value = value._replace(op=None)
        text = format_value(cell.kind, value)
        is_same_file = (
            cell.kind == "file" and value and cell.value and value.sha256 == cell.value.sha256
        )
        if text == cell.recorded_text or is_same_file:
            return cell
        if cell.lock_reason:
            self.state.errors[cell.key] = ErrorMessage(cell.lock_reason)
        elif change.base_text not in {None, cell.recorded_text}:
            now = cell.display(cell.recorded_text) or self.t("để trống", "blank")
            message = self.t(
                f"Người khác vừa sửa ô này thành: {now}.",
                f"Somebody else has changed this to: {now}.",
            )
            self.state.errors[cell.key] = ErrorMessage(message, is_conflict=True)
        else:
            return replace(cell, text=text, value=value, is_changed=True)
        return replace(cell, text=text)

    def action_cell(
        self,
        key: str,
        label: str,
        actor: str,
        item: RecordedItem[EventData] | None,
        *,
        checkbox_label: str,
        is_final: bool = False,
        implied_by: Sequence[str] = (),
    ) -> Cell:
        """
        Return the cell that says whether and when *actor* did something. Its value is the date.

        The signer's own act always bears the day of signing, so its cell is a checkbox, which a value in
        one of the cells *implied_by* ticks. The authority can undo an act that *is_final*, whoever signed it.
        *label* names the date, and *checkbox_label* the act.
        """
        lock_reason, day = (self.lock_reason(actor, item), item and item.day)
        is_open = is_final or (item is not None and item.step.signed is not None)
        if is_open and self.is_editable and self.is_authority:
            lock_reason = ""
        if lock_reason or self.actor_code(actor) != self.request.code:
            return self.cell(key, "day", label, day, lock_reason, recorded_item=item)
        is_implied = any(self.draft[x].typed for x in implied_by if x in self.draft)
        cell = self.cell(
            key,
            "yes",
            checkbox_label,
            item is not None,
            lock_reason,
            recorded_item=item,
            suggested=is_implied or None,
        )
        value = (day or self.today) if cell.value else None
        # A tick that follows from the user's own text or file is no assumption.
        return self.declare(
            replace(cell, value=value, note=format_value("day", day), is_assumed=False)
        )

    def validate[M: BaseModel](
        self, cells: Sequence[Cell], kind: type[M], values: object
    ) -> M | None:
        """Return the event data with these *values*, or ``None`` after showing why they are invalid."""
        if isinstance(values, dict):
            values = {name: value for name, value in values.items() if value is not None}
        try:
            return kind.model_validate_json(to_json(values, exclude_none=True))
        except ValidationError as error:
            for at, advice in explain_invalid(error, values, cells):
                self.add_error(at, self.t(advice.vi, advice.en))
        return None

    def add_error(
        self, cells: Sequence[Cell], message: str, name: object = None, refusal: str = ""
    ) -> bool:
        """Show *message* at the cell whose key ends in *name*, or else at the first that changed. Return ``False``."""
        shown = [cell for cell in cells if cell.key and not (cell.is_copy and cell.lock_reason)]
        cell, *_ = (
            *(cell for cell in shown if cell.key.endswith(f"/{name}")),
            *(cell for cell in shown if cell.is_changed),
            *(cell for cell in shown if cell.changes_with_source),
            *(shown or self.changed_cells or [*self.cells.values()]),
        )
        self.state.errors.setdefault(cell.key, ErrorMessage(message, refusal))
        return False

    def error_of(self, cell: Cell) -> ErrorMessage | None:
        return self.state.errors.get(cell.key)

    def locked_warning(self, cell: Cell) -> str:
        """Return the warning about a locked value that the draft would otherwise change."""
        return (
            f"{cell.label}: {self.t('vẫn giữ như cũ', 'this stays as it is')}. {cell.lock_reason}"
        )

    def require(self, *cells: Cell) -> bool:
        """Mark the blank ones among *cells* as missing, and return whether all have a value."""
        for cell in cells:
            if cell.key and cell.value is None:
                message = self.t("Cần điền ô này.", "This has to be filled in.")
                if cell.lock_reason:
                    message = self.t(
                        f"Ô này còn trống, và bên có thẩm quyền phải ghi trước. {cell.lock_reason}",
                        f"This is still blank, and another office must record it first. {cell.lock_reason}",
                    )
                self.state.errors.setdefault(cell.key, ErrorMessage(message))
        return all(cell.value is not None for cell in cells)

    def has_values_on_behalf(self, tab: str) -> bool:
        """Return whether a tab shows a value that was recorded on a unit's behalf."""
        items = (
            cell.recorded_item
            for key, cell in self.cells.items()
            if self.tab_of[key] == tab and cell.recorded_text and not cell.is_copy
        )
        return any(item and item.event.onbehalfof for item in items)

    @property
    def changed_cells(self) -> list[Cell]:
        return [cell for cell in self.cells.values() if cell.is_changed]

    @property
    def invalid_cells(self) -> list[Cell]:
        errors = self.state.errors
        return [cell for key, cell in self.cells.items() if key in errors]

    @property
    def texts_without_cell(self) -> dict[str, str]:
        """The draft's texts whose cells no longer exist, such as the points of a criterion that was removed."""
        # An error hides the cells that depend on it, and the recorded part of a batch has used its texts up.
        return {} if self.invalid_cells or self.is_resuming else self._unplaced_texts()

    @property
    def texts_lost_while_interrupted(self) -> dict[str, str]:
        """The texts of a resumed draft that no longer have a cell, except those of new rows, which get other keys."""
        texts = self._unplaced_texts() if self.is_resuming else {}
        return {key: text for key, text in texts.items() if "/+" not in key}

    def _unplaced_texts(self) -> dict[str, str]:
        return {
            key: change.typed
            for key, change in self.draft.items()
            if change.typed
            and key not in self.cells
            and not key.startswith(("ky/", SUGGESTION_PREFIX))
        }

    def describe_text_without_cell(self, key: str, text: str) -> str:
        """Return a text without a cell in the user's words: the label that its cell had, or the units, titles and criteria in its key."""
        if cell := self.unedited.cells.get(key):
            return f"{cell.label}: {cell.display(text)}"
        titles = {one.code: one.name_vi for one in self.titles}
        titles |= {office: self.formatter.label("office", office) for office in get_args(Office)}
        names = (
            self.formatter.name(part) if part in self.registry.units else titles.get(part, part)
            for previous, part in pairwise(key.split("/"))
            # A number after a title is an index, which the user has never seen.
            if part in titles or not (part.islower() or (previous in titles and part.isdigit()))
        )
        shown = "✓" if text == YES else "📎" if text.startswith(("{", "[")) else text
        return ": ".join(filter(None, (", ".join(names), shown)))


def _identity(kind: Kind, value: Any) -> object:
    """Return what makes two values of a cell the same. A file's name and size do not count."""
    return value.sha256 if kind == "file" and value else format_value(kind, value)
