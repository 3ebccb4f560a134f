"""The cell of a year's tabs in which each type of event is entered, so that a task has one place."""

from collections.abc import Mapping
from typing import Any, Final, NamedTuple
from urllib.parse import quote

from services.ballots.queries import YearEndState
from services.portal.core.field_names import dumped_event_field
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.deciding.rule_versions import TABS_EDITABLE_SINCE
from thidua.deciding.steps import step_key
from thidua.words.codes import Word
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.contracts import EventData
lazy from thidua.deciding.offers import Offer

TASK_PARAMETER, UNIT_PARAMETER = "viec", "don-vi"
"""The query parameters that narrow a tab to one task of the signer, or to one unit's columns."""
BONUS, MINUS = "thuong-nhap-thay", "tru-nhap-thay"
"""The names of a unit's bonus and minus points that belong to no fixed item."""
KEEPS_RULEBOOK_KEY: Final = "quy-che/nhu-nam-truoc"
"""The cell that adopts the rules that are prefilled from last year."""


class TaskCell(NamedTuple):
    """
    A tab and the key of a cell on it. In ``CELLS``, the key is a format string of the event's fields.

    *more* says what only the event's form can hold. *page* names the short page on which a unit does the task
    itself, and *unit* the one whose columns anybody else needs to see; both are format strings too.
    """

    tab: str
    key: str
    more: Word | None = None
    page: str = ""
    unit: str = ""

    def path(self, cycle: str) -> str:
        """Return the cell's address below a signer's desk."""
        query = self.unit and f"?{UNIT_PARAMETER}={self.unit}"
        return f"nam/{cycle}/{self.tab}{query}#{quote(self.key)}"


_REPORT: Final = Word("số liệu, nhiều tệp, tệp Excel", "figures, further files, a workbook")
_FILES: Final = Word("nhiều tệp minh chứng", "further evidence")
_NOTE: Final = Word("ghi chú", "a note")
_REASON: Final = Word("lý do, minh chứng", "reasons and evidence")
CELLS: Final[Mapping[type[EventData], TaskCell]] = {
    u.CycleOpened: TaskCell("quy-che", "quy-che/can-cu"),
    b.OfficerCarriedOver: TaskCell("quy-che", "lanh-dao/{seat}"),
    u.RulebookAdoptedV5: TaskCell("quy-che", "quy-che/buoc-diem", Word("thang điểm, cách phân hạng, biểu quyết", "bands, tie-breaks and voting")),
    u.DeadlineExtended: TaskCell("quy-che", "gia-han/{deadline}"),
    u.ParticipationRegistered: TaskCell("giao-uoc", "dang-ky/{unit}/ngay", Word("nhiều danh hiệu, mục tiêu", "further titles and goals"), "dang-ky"),
    p.PledgeDraftedV3: TaskCell("giao-uoc", "giao-uoc/chu-de", Word("thời hạn, chỉ tiêu riêng", "its term, targets for some units")),
    p.PledgeSigned: TaskCell("giao-uoc", "ky-giao-uoc/{unit}", Word("người đại diện ký", "a delegate who signs"), "ky"),
    p.PledgeSent: TaskCell("giao-uoc", "giao-uoc/ngay-gui", Word("bản ký giấy", "the signed paper")),
    u.ReportSubmittedV3: TaskCell("bao-cao", "bao-cao/{kind}/{unit}/tep", _REPORT, "nop-{kind}"),
    u.PeriodReportedV2: TaskCell("bao-cao", "bao-cao/{period}/{unit}/tep", _REPORT, "nop-{period}"),
    p.TargetResultReportedV2: TaskCell("bao-cao", "ket-qua/{unit}/{target}", _NOTE, "ket-qua"),
    u.ScoreSheetSubmittedV3: TaskCell("diem", "tu-cham/{unit}/{marks[0].criterion}", Word("nhiều tệp minh chứng, tệp Excel", "further evidence, a workbook"), "tu-cham", "{unit}"),
    s.BonusClaimed: TaskCell("diem", "tu-cham/{unit}/{adjustment}", _FILES, "tu-cham", "{unit}"),
    s.ScoresAgreed: TaskCell("diem", "cum-cham/{unit}/{scores[0].criterion}", _REASON),
    u.PointsAdjusted: TaskCell("diem", "cum-cham/{unit}/{adjustment}", _REASON),
    u.ScoringClosed: TaskCell("diem", "diem/ngay-chot", _NOTE),
    b.ConferenceConvened: TaskCell("hoi-nghi", "hoi-nghi/ngay", Word("chương trình họp", "the agenda")),
    b.RankingApproved: TaskCell("hoi-nghi", "hoi-nghi/thong-qua"),
    b.ClusterReportSubmitted: TaskCell("khen-thuong", "to-trinh/tep"),
    b.DossierSubmitted: TaskCell("khen-thuong", "ho-so/{unit}/da-gui", Word("giấy tờ khác", "other documents")),
    b.AwardDecidedV2: TaskCell("khen-thuong", "quyet-dinh/{unit}/{award}/so"),
    u.CycleClosed: TaskCell("khen-thuong", "nam/ket-thuc", Word("việc còn dở dang", "the unfinished work")),
}  # fmt: skip
"""The steps of a running conference are missing on purpose: the conference screen leads through them."""


def find_cell(ledger: Ledger, offer: Offer) -> TaskCell | None:
    """Return the cell that holds an action, or ``None`` if there is none or the log's tabs are read-only."""
    data = offer.data
    cell = CELLS.get(type(data))
    if cell is None or ledger.judge_version < TABS_EDITABLE_SINCE:
        return None
    if isinstance(data, u.RulebookAdoptedV5):
        frame = ledger.frame(offer.subject)
        if frame.rulebook is None and ledger.frame(frame.before).rulebook is not None:
            return cell._replace(key=KEEPS_RULEBOOK_KEY)
    if isinstance(data, b.ConferenceConvened):
        state = YearEndState(ledger.ballots, offer.subject, data.starts)
        # The tab's cells belong to one meeting. Typing another's date there would move or convene the wrong one.
        if any(
            one.name == data.conference and one is not state.conference for one in state.meetings
        ):
            return None
    if isinstance(data, b.OfficerCarriedOver):
        seats = ledger.seats(offer.subject, data.elected_on)
        free = (n for n, seat in enumerate(seats) if seat.office == data.office and not seat.holder)
        return cell._replace(key=cell.key.format(seat=next(free, 0)))
    fields = dict(data)
    if "adjustment" in fields and not _has_row(ledger, offer.subject, fields):
        fields["adjustment"] = MINUS if dumped_event_field(fields, "kind") == "minus" else BONUS
    return cell._replace(
        key=cell.key.format(**fields),
        page=cell.page.format(**fields),
        unit=cell.unit.format(**fields),
    )


def _has_row(ledger: Ledger, cycle: str, fields: Mapping[str, Any]) -> bool:
    """Return whether bonus or minus points have a row of their own, as fixed items and recorded ones do."""
    frame = ledger.folds["units"].cycle(cycle).frame
    items = frame.rulebook.scoring.adjustments.values() if frame.rulebook else ()
    kinds: tuple[type[EventData], ...] = (s.BonusClaimed, u.PointsAdjusted)
    recorded = (step_key(kind.model_construct(None, **fields)) for kind in kinds)
    return any(item.code == fields["adjustment"] for item in items) or any(
        key in frame.recording.steps for key in recorded
    )


def _needs_form(task: Task) -> bool:
    """Return whether a unit's task depends, in its tab, on cells that may be another office's."""
    if task.represented:
        return False
    match task.offer.data:
        case b.DossierSubmitted():
            # The dossier's cell copies the cluster's submission, and the form takes the unit's own papers.
            return True
        case b.RankingApproved(conference=None):
            # The cell is the approval at a conference, by the unit that presides.
            return True
        case _:
            return False


def task_path(ledger: Ledger, task: Task) -> str:
    """Return the address, below the signer's desk, at which a task is done: its short page, its cell, or else its form."""
    cell = find_cell(ledger, task.offer)
    if cell is None or _needs_form(task):
        return task.name
    if cell.page and task.source == f"/units/{dict(task.offer.data)['unit']}":
        return f"nam/{task.scope}/{cell.tab}?{TASK_PARAMETER}={quote(cell.page)}"
    return cell.path(task.scope)
