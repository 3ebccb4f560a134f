"""One request's view of a year: what is recorded, what the draft changes, and what the signer may change."""

from __future__ import annotations

from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from services.portal.core.desk.request_context import ROOT
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.workspace.cells import (
    EXPECTED,
    NO_OPTIONS,
    Cell,
    Kind,
    Table,
    format_value,
    parse_value,
)
from services.portal.core.workspace.draft import Change
from services.portal.core.workspace.recorded import RecordedYear
from thidua.clock import local_day
from thidua.contracts import Role
from thidua.contracts.base import next_year
from thidua.deciding.registry import (
    acting_chair,
    cycle_date_range,
    members_since,
    regulation_in_force,
    roles_held,
)

if TYPE_CHECKING:
    from collections.abc import Mapping
    from datetime import date

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.workspace.draft import Draft
    from services.portal.core.workspace.recorded import Version
    from thidua.contracts.units import RegulationIssuedV4
    from thidua.deciding.registry import Frame, Registry

EDITABLE_SINCE: Final = 4
"""The first judge version under which every table can be edited."""
UNFINISHED: Final = "ky/dang-ky"
"""The key that marks a draft whose signing has begun."""
ANSWER_LENGTH: Final = range(5, 301)
AUTHORITY: Final = "@authority"
OFFICER: Final = "@officer"
"""With ``AUTHORITY`` and a unit's code, the values that say whose act a fact is."""


class YearEditor:
    """
    The cells of a year with a draft applied. A reader's request has no signer's code, and can change nothing.

    The tabs are built in the order of the year, and each adds its events to ``plan``. So ``frame`` and
    ``registry`` include the effect of the earlier tabs, while ``recorded`` is what the log holds.
    """

    def __init__(
        self,
        request: DeskRequest,
        live: LiveLedger,
        cycle: str,
        draft: Draft,
        unit: str | None = None,
    ) -> None:
        self.request, self.cycle, self.draft = request, cycle, draft
        self.live = live
        self.unit = unit
        """The unit that the user chose to see alone."""
        self.formatter = request.formatter.for_cycle(cycle)
        self.recorded = RecordedYear(request.ledger, live, request.read, cycle)
        self.plan = EventBatchPlan(request)
        self.today = local_day(request.now)
        self.tab = ""
        """The tab that is being built."""
        self.cells: dict[str, Cell] = {}
        self.tab_of: dict[str, str] = {}
        self.questions: dict[str, Cell] = {}
        """What the review asks once, such as the reason for the corrections."""
        self.effects: list[Table] = []
        self.warnings: list[str] = []
        self.results: list[tuple[str, str]] = []
        """The labels and addresses of the pages that the review offers once the draft is signed."""
        self.kept: dict[str, Change] = {}
        """The values that the draft must hold from the signature on, so that an interrupted batch resumes."""

    def t(self, vietnamese: str, english: str) -> str:
        """Return a text in the page's language and the cluster's terms."""
        return self.formatter.t(vietnamese, english)

    @property
    def frame(self) -> Frame:
        return self.plan.ledger.shared_cycle_state(self.cycle)

    @property
    def registry(self) -> Registry:
        return self.plan.ledger.registry(self.cycle.partition("/")[0])

    @property
    def regulation(self) -> RegulationIssuedV4 | None:
        return regulation_in_force(self.registry, self.frame)

    @property
    def span(self) -> tuple[date, date]:
        """The first and the last day of the year."""
        return cycle_date_range(self.registry, self.frame)

    @property
    def members(self) -> list[str]:
        """The units that are members at some time in the year. They keep the order of the office's list, and so of its sheets."""
        members = set(members_since(self.registry, self.frame, self.span[0]))
        listed = (
            one.unit for one in self.registry.memberships if one.cluster == self.frame.cluster
        )
        return [unit for unit in dict.fromkeys(listed) if unit in members]

    def departure(self, unit: str) -> str:
        """Return a note for the row of a unit that left during the year, or nothing."""
        is_staying = unit in members_since(self.registry, self.frame, self.span[1])
        return "" if is_staying else self.t("Rời cụm trong năm", "Left during the year")

    @cached_property
    def is_authority(self) -> bool:
        return self.request.source == f"/authorities/{self.cycle.partition('/')[0]}"

    @cached_property
    def is_editable(self) -> bool:
        """Whether there is a signer, and the log's rules allow editing."""
        versions = (fold.version() for fold in self.request.ledger.folds.values())
        return bool(self.request.code) and min(versions) >= EDITABLE_SINCE

    @property
    def neighbours(self) -> list[tuple[str, bool]]:
        """The year before and the year after, with whether each is set up, if it is or the signer could do that."""
        ledger, number, found = self.request.ledger, self.frame.year, []
        for other in (number - 1, number + 1):
            frame = ledger.shared_cycle_state(next_year(self.cycle, other))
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

    def actor(self, by: str, day: date | None = None) -> str | None:
        """Return the code of whoever performs an act of *by*; for ``OFFICER``, the signer if it is one, or else the chair on *day*."""
        if by != OFFICER:
            return self.frame.authority if by == AUTHORITY else by
        ledger = self.plan.ledger
        state = (self.registry, self.frame, ledger.shared_cycle_state(self.frame.before))
        version = ledger.folds["units"].version()
        if roles_held(self.request.source, *state, self.today, version) & {Role.CHAIR, Role.DEPUTY}:
            return self.request.code
        return acting_chair(*state, day or self.today, version)

    def lock(self, by: str, version: Version | None = None) -> str:
        """Return who can change an item of *by* whose latest version is *version*, or nothing if the signer can."""
        code, actor, name = self.request.code, self.actor(by), self.formatter.name
        signer = version and version.signer
        if not self.is_editable:
            return self.t("Chỉ để xem.", "Read only.")
        if signer and signer != code and not (by == OFFICER and actor == code):
            return self.t(
                f"{name(signer)} đã tự ký nội dung này, nên chỉ đơn vị đó sửa được.",
                f"{name(signer)} signed this itself, so only that unit can change it.",
            )
        if self.is_authority or actor == code or (code, actor) in self.frame.recording.grants:
            return ""
        if by == AUTHORITY:
            return self.t("Chỉ cơ quan chủ trì sửa được.", "Only the authority can change this.")
        who = self.t("Cụm trưởng, Cụm phó", "The chair, a deputy") if by == OFFICER else name(by)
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
        lock: str,
        *,
        version: Version | None = None,
        options: Mapping[str, str] = NO_OPTIONS,
        suggested: Any = None,
        placeholder: str = "",
    ) -> Cell:
        """
        Return the cell *key*, whose value in the log is *recorded*, with the draft's change if there is one.

        A *suggested* value, such as last year's, counts as a change unless the draft has another.
        """
        # A dumped event holds its numbers as text.
        recorded = Decimal(recorded) if kind == "number" and recorded is not None else recorded
        text = format_value(kind, recorded)
        cell = Cell(
            text, kind, key, label, text, recorded, options, placeholder, lock=lock, version=version
        )
        self.cells[key], self.tab_of[key] = cell, self.tab
        change = self.draft.get(key)
        if change is None and suggested is not None and not lock:
            change = Change(format_value(kind, suggested))
        if change is not None and change.typed != text:
            self._apply(cell, change)
        return cell

    def _apply(self, cell: Cell, change: Change) -> None:
        try:
            value = parse_value(cell.kind, change.typed, cell.options)
        except ValueError:
            cell.text, cell.error = change.typed, self.t(*EXPECTED[cell.kind][:2])
            return
        cell.text = format_value(cell.kind, value)
        is_same_file = (
            cell.kind == "file" and value and cell.value and value.sha256 == cell.value.sha256
        )
        if cell.text == cell.recorded or is_same_file:
            cell.text = cell.recorded
            return
        if cell.lock:
            cell.error = cell.lock
        elif cell.recorded and change.seen not in {None, cell.recorded}:
            now = cell.show(cell.recorded)
            cell.is_conflict, cell.error = (
                True,
                self.t(
                    f"Người khác vừa sửa ô này thành: {now}.",
                    f"Somebody else has changed this to: {now}.",
                ),
            )
        else:
            cell.value, cell.is_changed = value, True

    def act(self, key: str, label: str, by: str, version: Version | None) -> Cell:
        """
        Return the cell that says whether and when *by* did something. Its value is the date.

        The signer's own act always bears the day of signing, so its cell is a checkbox.
        """
        lock, day = self.lock(by, version), version and version.day
        if (
            version is not None
            and version.step.signed is not None
            and self.is_editable
            and self.is_authority
        ):
            lock = ""
        if lock or self.actor(by) != self.request.code:
            return self.cell(key, "day", label, day, lock, version=version)
        cell = self.cell(key, "yes", label, version is not None, lock, version=version)
        cell.value, cell.note = (
            (day or self.today) if cell.value else None,
            format_value("day", day),
        )
        return cell

    def ask(self, key: str, kind: Kind, label: str, suggested: Any = None) -> Cell:
        """Return the cell of a question that the review asks once, before signing."""
        if key not in self.questions:
            self.questions[key] = self.cell(key, kind, label, None, "", suggested=suggested)
            del self.cells[key]
            question = self.questions[key]
            if kind == "line" and question.value and len(question.value) not in ANSWER_LENGTH:
                question.value, question.error = (
                    None,
                    self.t("Hãy ghi từ 5 đến 300 ký tự.", "Enter 5 to 300 characters."),
                )
        return self.questions[key]

    def require(self, *cells: Cell) -> bool:
        """Mark the blank ones among *cells* as missing, and return whether all have a value."""
        for cell in cells:
            if cell.value is None:
                cell.error = cell.error or self.t("Cần điền ô này.", "This has to be filled in.")
        return all(cell.value is not None for cell in cells)

    def has_records(self, tab: str) -> bool:
        """Return whether a tab shows a value that was recorded on a unit's behalf."""
        versions = (
            cell.version
            for key, cell in self.cells.items()
            if self.tab_of[key] == tab and cell.recorded
        )
        return any(version and version.event.onbehalfof for version in versions)

    @property
    def changes(self) -> list[Cell]:
        return [cell for cell in self.cells.values() if cell.is_changed]

    @property
    def errors(self) -> list[Cell]:
        return [cell for cell in self.cells.values() if cell.error]

    @property
    def leftovers(self) -> dict[str, str]:
        """The draft's texts whose cells no longer exist, such as the points of a criterion that was removed."""
        # An error hides the cells that depend on it, and the recorded part of a batch has used its texts up.
        if self.errors or UNFINISHED in self.draft:
            return {}
        return {
            key: change.typed
            for key, change in self.draft.items()
            if change.typed and key not in self.cells and not key.startswith("ky/")
        }
