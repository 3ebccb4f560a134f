"""The events of a hand-over: those of the new year's Rules tab, the recognition, and the secretary's keys."""

from collections.abc import Mapping
from typing import Any, Final

from pydantic import ValidationError

from services.portal.core.workspace.cells import YES, Cell, Kind
from services.portal.features.officers.hand_over import HandOver
from services.portal.features.rulebook.set_up import SetUp, SetUpCells, seat_key
from services.portal.features.workspace.routes import load_year_editor, plan_draft
from thidua.contracts import ballots as b
from thidua.contracts import units as u
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from thidua.contracts import EventData

LETS_RECORD: Final = "ban-giao/nhap-thay"
_PASSES_ROLE: Final = "ban-giao/thu-ky"
_OWN_UNIT: Final = "ban-giao/don-vi"
_INVITATION: Final = "giay-moi"
"""The field in which the browser puts the public half of a one-time key. Every other field is a cell."""


class HandOverPlan:
    """The page's cells with the *typed* texts, and the ``batch`` that records them."""

    def __init__(
        self, request: DeskRequest, live: LiveLedger, cycle: str, typed: Mapping[str, str]
    ) -> None:
        self.hand_over = HandOver(request, cycle)
        self._typed = typed
        self.chair = typed.get(seat_key(0)) or self.hand_over.chair
        self.own_kid = request.ledger.signing_kid
        draft = self._set_up().draft({key: text for key, text in typed.items() if "/" in key})
        self.year = load_year_editor(request, live, cycle, draft, page=None)
        self._declare_cells()
        self.planner = plan_draft(self.year).planner
        self.batch = self.planner.batch
        self.tab = SetUpCells(self.year)
        self.year_cells = self._year_cells()
        self.has_key_offices = self.year.judge_version >= u.KeyOfficeNamed.SINCE
        self.is_inviting = False
        if not self.year.invalid_cells:
            self._recognise()
            self._pass_role()

    @property
    def is_complete(self) -> bool:
        return self.year.require(*self.planner.questions.values()) and not self.year.invalid_cells

    def _set_up(self) -> SetUp:
        # The rulebook is the new chair's act, and nobody's role is carried over unasked.
        hand_over = self.hand_over
        return SetUp(
            carries_rulebook=hand_over.is_set_up,
            carries_recorder=hand_over.is_set_up or bool(hand_over.frame.recording.recorders),
            carries_officers=hand_over.is_set_up or bool(hand_over.officers),
            recorder=self.chair if self._typed.get(LETS_RECORD) == YES else None,
        )

    def _declare_cells(self) -> None:
        t = self.year.t
        self.lets_record = self._cell(
            LETS_RECORD,
            "yes",
            t(
                "Cho Cụm trưởng nhập thay các đơn vị nộp bản giấy",
                "Let the chair record for units that use paper",
            ),
        )
        self.decision = self._cell(
            "ban-giao/quyet-dinh", "line", t("Số quyết định công nhận", "Number of the decision")
        )
        self.decided_on = self._cell(
            "ban-giao/ngay", "day", t("Ngày quyết định", "Date of the decision")
        )
        self.passes_role = self._cell(
            _PASSES_ROLE,
            "yes",
            t(
                "Chuyển vai trò thư ký cho đơn vị Cụm trưởng mới",
                "Pass the secretary's role on to the new chair's unit",
            ),
        )
        holders = self.hand_over.key_holders
        units = (*self.year.members, *holders.values())
        self.own_unit = self._cell(
            _OWN_UNIT,
            "choice",
            t("Anh chị làm việc ở đơn vị nào", "The unit where you work"),
            holders.get(self.own_kid),
            options={unit: self.year.formatter.name(unit) for unit in units},
            is_required=True,
        )

    def _year_cells(self) -> list[Cell]:
        """Return the cells of the Rules tab that the page asks for, including any that last year cannot supply."""
        tab = self.tab
        wanted = [] if self.hand_over.is_set_up else [tab.basis]
        if not tab.chair.lock_reason:
            wanted += tab.officers
            if not tab.day.recorded_text:
                wanted.append(tab.day)
        wanted += [self.year.cells[key] for key in self._typed if key in self.year.cells]
        asked = {cell.key: cell for cell in wanted if not cell.lock_reason}
        asked |= {cell.key: cell for cell in self.year.invalid_cells}
        on_tabs = (cell for key, cell in asked.items() if self.year.tab_of[key])
        return [*on_tabs, *self.planner.questions.values()]

    def _cell(
        self, key: str, kind: Kind, label: str, recorded: str | None = None, **options: Any
    ) -> Cell:
        return self.year.cell(key, kind, label, recorded, "", needs_event=False, **options)

    def _add(self, cell: Cell, subject: str, data: EventData) -> None:
        year = self.year
        # Only what the log lacks is planned, so an identical event there belongs to another occasion.
        refused = self.batch.add(subject, data, occasion=str(year.request.ledger.position))
        if refused is not None:
            words = year.formatter.explain_refusal({"code": refused.code, "facts": refused.facts})
            year.add_error([cell], words["detail"], refusal=refused.code)

    def _recognise(self) -> None:
        cells = (self.decision, self.decided_on)
        if not any(cell.text for cell in cells) or not self.year.require(*cells):
            return
        decision = {"decision": self.decision.value, "decided_on": self.decided_on.value}
        for seat in self.hand_over.unrecognised:
            values = {"office": seat.office, "unit": seat.holder, **decision}
            if data := self.year.validate(cells, b.OfficerRecognised, values):
                self._add(self.decided_on, self.year.cycle, data)

    def _pass_role(self) -> None:
        registry = self.hand_over.registry
        holders = dict(self.hand_over.key_holders)
        is_moving = self.own_kid in holders and self.own_unit.is_changed
        if is_moving:
            holders[self.own_kid] = self.own_unit.value
        self.is_inviting = bool(
            self.passes_role.value and self.offers_role and self.chair not in holders.values()
        )
        if not (is_moving or self.is_inviting):
            return
        # The present keys are named too, so that they keep their office if the letterhead's office changes.
        for kid, unit in holders.items():
            if registry.key_offices.get(kid) != unit:
                self._add(self.own_unit, registry.authority, u.KeyOfficeNamed(kid=kid, unit=unit))
        if self.is_inviting:
            self._invite()

    @property
    def offers_role(self) -> bool:
        """Whether a secretary holds the authority's key, and the chair is or can be set to another unit."""
        can_name_chair = not self.tab.chair.lock_reason
        return self.hand_over.can_pass_role or (can_name_chair and bool(self.hand_over.key_holders))

    def _invite(self) -> None:
        year = self.year
        cell = self.passes_role
        if not year.require(self.tab.chair):
            return
        try:
            invitation = u.InvitationIssued.model_validate_json(self._typed.get(_INVITATION, ""))
        except ValidationError:
            message = year.t(
                "Trình duyệt chưa lập được giấy mời. Hãy chờ trang tải xong rồi bấm lại.",
                "The browser has not made the invitation. Let the page load, and press again.",
            )
            year.add_error([cell], message)
            return
        authority = year.frame.authority
        for earlier in self.hand_over.invitations:
            self._add(cell, authority, u.InvitationRevoked(invitation=earlier.kid))
        self._add(cell, authority, invitation)
        self._add(cell, authority, u.KeyOfficeNamed(kid=invitation.kid, unit=self.chair))
