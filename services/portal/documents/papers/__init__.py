"""The catalogue of a cycle's official documents: each kind's URL code, names, subjects and builder."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from services.portal.documents.papers import (
    commendation,
    conference,
    inspection,
    launch,
    proposal,
    recognition,
    reports,
    scoring,
    subjects,
)
from services.portal.documents.papers.counting import counting_minutes_paper
from services.portal.documents.papers.facts import DocumentData
from services.portal.rendering.formatting import Formatter

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.documents.blocks import Paper
    from services.reporting.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class Kind:
    """
    A kind of official document, such as an invitation or minutes.

    The function ``write`` builds a document, and the function ``subjects`` lists what it can be about: units,
    inspections, conferences, ballots, titles, offices or the whole year (:data:`subjects.YEAR`). If
    ``is_list`` is true, the document is also offered as an Excel workbook.
    """

    code: str
    vi: str
    en: str
    subjects: Callable[[DocumentData], list[str]]
    write: Callable[[DocumentData], Paper | None]
    is_list: bool = False


DOCUMENT_KINDS: Final = {
    kind.code: kind
    for kind in (
        Kind("cong-nhan", "Dự thảo quyết định công nhận Cụm trưởng, Cụm phó", "Draft of the recognition of officers", recognition.year_if_officers, recognition.recognition_decision),
        Kind("ke-hoach", "Kế hoạch phát động phong trào", "Movement plan", subjects.year_if_launched, launch.movement_plan),
        Kind("dang-ky", "Bản đăng ký thi đua", "Registration", subjects.registered_units, launch.registration, is_list=True),
        Kind("giao-uoc", "Giao ước thi đua", "Pledge", subjects.year_if_pledged, launch.pledge_paper),
        Kind("bao-cao-6-thang", "Báo cáo sơ kết 6 tháng", "Half-year report", subjects.members, reports.half_year_report),
        Kind("ke-hoach-kiem-tra-phong-trao", "Kế hoạch kiểm tra phong trào", "Plan of an inspection", inspection.inspection_codes, inspection.inspection_plan),
        Kind("bien-ban-kiem-tra-phong-trao", "Biên bản kiểm tra phong trào", "Minutes of an inspection", inspection.inspection_codes, inspection.inspection_minutes),
        Kind("bao-cao-nam", "Báo cáo tổng kết năm", "Yearly report", subjects.members, reports.yearly_report),
        Kind("tu-cham-diem", "Bảng tự chấm điểm", "Self-score sheet", subjects.scoring_units, scoring.self_score_sheet, is_list=True),
        Kind("ke-hoach-kiem-tra", "Kế hoạch kiểm tra chéo", "Cross-check plan", subjects.year_if_checks_planned, scoring.cross_check_plan, is_list=True),
        Kind("bien-ban-kiem-tra", "Biên bản kiểm tra chéo", "Cross-check minutes", subjects.checked_units, scoring.cross_check_minutes, is_list=True),
        Kind("xep-hang", "Bảng tổng hợp điểm, xếp hạng", "Consolidated ranking", subjects.year_if_ranked, scoring.consolidated_ranking, is_list=True),
        Kind("bao-cao-tong-ket", "Báo cáo tổng kết của Cụm", "The cluster's yearly report", subjects.year_if_scored, reports.cluster_report),
        Kind("giay-moi", "Giấy mời hội nghị", "Invitation", subjects.convened_conferences, conference.invitation),
        Kind("phieu-bau", "Phiếu bầu để in", "Ballot slip", subjects.nominated_titles, conference.ballot_slip),
        Kind("bien-ban-kiem-phieu", "Biên bản kiểm phiếu", "Counting minutes", subjects.finished_ballots, counting_minutes_paper),
        Kind("bien-ban-hoi-nghi", "Biên bản hội nghị", "Conference minutes", subjects.opened_conferences, conference.conference_minutes),
        Kind("to-trinh", "Tờ trình và danh sách đề nghị", "Submission with its list", subjects.year_if_proposed, proposal.submission, is_list=True),
        Kind("bao-cao-thanh-tich", "Báo cáo thành tích", "Achievement report", subjects.proposed_units, proposal.achievement_report),
        Kind("bien-ban-hoi-dong", "Biên bản họp Hội đồng của đơn vị", "Minutes of the unit's council", subjects.proposed_units, proposal.council_minutes),
        Kind("bo-sung-ho-so", "Công văn đề nghị bổ sung hồ sơ", "Return of a dossier", subjects.units_with_returned_dossier, proposal.return_letter),
        Kind("thong-bao", "Thông báo kết quả", "Notice of results", subjects.year_if_decided, proposal.notice, is_list=True),
        Kind("quyet-dinh", "Dự thảo quyết định tặng thưởng", "Draft of a decision", subjects.awarded_titles, proposal.decision, is_list=True),
        Kind("to-trinh-dot-xuat", "Tờ trình đề nghị khen thưởng đột xuất, theo chuyên đề", "Submission of an ad hoc or thematic commendation", commendation.proposing_units, commendation.commendation_submission, is_list=True),
        Kind("quyet-dinh-dot-xuat", "Dự thảo quyết định khen thưởng đột xuất, theo chuyên đề", "Draft of a decision on an ad hoc or thematic commendation", commendation.proposing_units, commendation.commendation_decision),
    )
}  # fmt: skip
"""The kinds of document by URL code, in the order of the year."""


def build_document(
    read: ReadSnapshot, boxes: BallotArchiveCache, kind: Kind, cycle: str, about: str
) -> Paper | None:
    """Build a document of *cycle*, or return ``None`` if the log does not have its data yet."""
    facts = DocumentData(read, cycle, about, Formatter("vi", read, cycle), boxes)
    return kind.write(facts) if about in kind.subjects(facts) else None


def subjects_of(read: ReadSnapshot, boxes: BallotArchiveCache, kind: Kind, cycle: str) -> list[str]:
    """Return the units, ballots or other subjects for which a cycle has a document of this kind."""
    return kind.subjects(
        DocumentData(read, cycle, subjects.YEAR, Formatter("vi", read, cycle), boxes)
    )


def available_documents(
    read: ReadSnapshot, boxes: BallotArchiveCache, cycle: str
) -> Iterator[tuple[Kind, list[str]]]:
    """
    Yield each kind of document that can be built for a cycle, with the units, ballots or other subjects it covers.

    The kinds are in the order in which they are needed during the year.
    """
    facts = DocumentData(read, cycle, subjects.YEAR, Formatter("vi", read, cycle), boxes)
    for kind in DOCUMENT_KINDS.values():
        available = kind.subjects(facts)
        if available:
            yield kind, available
