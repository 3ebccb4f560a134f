"""The cluster's reasons for giving a unit other points than it claimed: their table, and the review's question."""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from services.portal.core.rendering.fragments import element, join
from services.portal.core.signing.findings import Question
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, number_cell
from services.portal.core.workspace.editor import OFFICER, YearEditor
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts import EventData

NO_REASON: Final = "Không nêu lý do"
"""The judge requires a reason for a bonus, and the unit's own would argue for other points."""
_MOST_NAMED: Final = 10


class Difference(NamedTuple):
    """A row in which the cluster's points are not the unit's. It ``is_unexplained`` if the draft would leave a unit without a reason."""

    name: str
    claimed: Cell
    given: Cell
    reason: Cell
    is_unexplained: bool


def answers_in_person(year: YearEditor, claim: RecordedItem[EventData] | None) -> bool:
    """
    Return whether an officer itself scores what a unit itself claimed.

    A recorder has only the reasons that its paper gives, and its own reason for a correction is not the officer's.
    """
    is_officer = year.actor_code(OFFICER) == year.request.code
    return is_officer and claim is not None and claim.signer is not None


def reason_tables(year: YearEditor, differences: Sequence[Difference]) -> list[Table]:
    """Return the table of the reasons, if there is any to read or to give."""
    t = year.t
    rows = [
        Row(one.name, [number_cell(one.claimed.value), number_cell(one.given.value), one.reason])
        for one in differences
        if one.reason.text or not one.reason.lock_reason
    ]
    if not rows:
        return []
    headings = (
        t("Nội dung", "Item"),
        t("Tự chấm", "Self"),
        t("Cụm chấm", "Agreed"),
        t("Lý do", "Reason"),
    )
    title = t("Lý do Cụm chấm khác với đơn vị", "Reasons for other points than were claimed")
    note = t("Đơn vị đọc lý do này ở bàn làm việc.", "The unit reads the reason at its desk.")
    return [Table(title, rows, [[*map(Heading, headings)]], note, download="ly-do")]


def ask_for_reasons(year: YearEditor, differences: Sequence[Difference]) -> Iterator[Question]:
    """Ask before points are signed for which their unit would read no reason."""
    missing = [one for one in differences if one.is_unexplained]
    if not missing:
        return
    tab = year.desk_url(f"nam/{year.cycle}/diem")
    lines = [
        element(
            "li",
            element("a", one.name, href=f"{tab}#{one.reason.key}"),
            f": {one.claimed.text} → {one.given.text}",
        )
        for one in missing[:_MOST_NAMED]
    ]
    lead = year.t(
        f"Có {len(missing)} nội dung Cụm chấm khác với đơn vị mà chưa ghi lý do. Bấm vào từng nội dung để ghi.",
        f"Points that differ from the unit's claim and have no reason: {len(missing)}. Select one to give it.",
    )
    answer = year.t("Ký mà không nêu lý do", "Sign without a reason")
    yield Question(join(lead, element("ul", lines)), answer)
