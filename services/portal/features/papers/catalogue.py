"""The catalogue of a cycle's official documents: each kind's URL code, names, subjects and builder."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import takewhile
from typing import Final

from services.portal.core.rendering.formatting import Formatter
from services.portal.features.awards import decision_documents as decision
from services.portal.features.awards import proposal_documents as proposal
from services.portal.features.commendations import documents as commendation
from services.portal.features.conference import corrections_note, minutes
from services.portal.features.conference import documents as conference
from services.portal.features.inspections import documents as inspection
from services.portal.features.officers import documents as recognition
from services.portal.features.papers import versions
from services.portal.features.pledge import documents as launch
from services.portal.features.recording import recorded
from services.portal.features.reports import cluster_report
from services.portal.features.reports import documents as reports
from services.portal.features.scoring import documents as scoring
from services.portal.features.voting import documents as counting
from services.portal.papers import subjects
from services.portal.papers.blocks import (
    Annex,
    OfficialDocument,
    Title,
    without_needless_notice,
)
from services.portal.papers.details import Details
from services.portal.papers.document_data import DocumentData
from services.portal.papers.outdated import outdated_warnings
from services.reporting.read_models.commendations import commendations
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.inspections import inspections
from services.reporting.read_models.pledge.pledges import launches
from services.reporting.read_models.year.cycles import steps
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class DocumentKind:
    """
    A kind of official document, such as an invitation or minutes.

    The function ``write`` builds a document, and the function ``subjects`` lists what it can be about: units,
    inspections, conferences, ballots, titles, offices or the whole year (:data:`subjects.YEAR`). If
    ``is_list`` is true, the document is also offered as an Excel workbook. ``label`` returns a display name
    for such an item if it has none.
    ``sources`` returns the log entries that the document is based on, so that it can say who entered them.
    ``rests_on`` lists the kinds of result that it prints; it opens with a warning while one is outdated.
    ``filled`` lists the subjects for which it is more than an outline; the others are only reached by address.
    ``notes`` gives what the pages say beside it, which is no part of the signed text.
    ``annulled`` lists the subjects whose documents keep their addresses, but belong in no dossier.
    ``corrections`` returns the log positions at which its record was corrected, if its sources do not tell.
    """

    code: str
    vi: str
    en: str
    subjects: Callable[[DocumentData], list[str]]
    write: Callable[[DocumentData], OfficialDocument | None]
    is_list: bool = False
    label: Callable[[DocumentData, str], str] | None = None
    sources: recorded.Sources | None = None
    rests_on: tuple[str, ...] = ()
    filled: Callable[[DocumentData], list[str]] | None = None
    notes: Callable[[DocumentData], Iterator[str]] | None = None
    annulled: Callable[[DocumentData], list[str]] | None = None
    corrections: Callable[[DocumentData], list[int]] | None = None


_YEAR_RESULTS: Final = ("ranking", "approval", "proposal", "award")
DOCUMENT_KINDS: Final = {
    kind.code: kind
    for kind in (
        DocumentKind("cong-nhan", "Dự thảo quyết định công nhận Cụm trưởng, Cụm phó", "Draft of the recognition of officers", recognition.recognition_codes, recognition.build_officer_recognition_decision, label=recognition.recognition_label),
        DocumentKind("ke-hoach", "Kế hoạch phát động phong trào", "Movement plan", launch.year_if_campaign_launched, launch.build_campaign_plan, sources=recorded.position_reader_for_table(launches)),
        DocumentKind("dang-ky", "Bản đăng ký thi đua", "Registration", launch.registered_units, launch.build_registration_document, is_list=True, sources=recorded.position_reader_for_table(steps, about="unit", step="registration")),
        DocumentKind("giao-uoc", "Giao ước thi đua", "Pledge", launch.year_if_pledge_exists, launch.build_pledge_document, sources=recorded.pledge_response_log_positions, rests_on=("pledge",)),
        DocumentKind("bao-cao-6-thang", "Báo cáo sơ kết 6 tháng", "Half-year report", subjects.current_and_former_members, reports.half_year_report, sources=recorded.report_position_reader("half-year"), filled=reports.units_with_report_content("half-year")),
        DocumentKind("ke-hoach-kiem-tra-phong-trao", "Kế hoạch kiểm tra phong trào", "Plan of an inspection", inspection.inspection_codes, inspection.build_inspection_plan, sources=recorded.position_reader_for_table(inspections, "planned_at", about="inspection")),
        DocumentKind("bien-ban-kiem-tra-phong-trao", "Biên bản kiểm tra phong trào", "Minutes of an inspection", inspection.inspection_codes, inspection.build_inspection_minutes, sources=recorded.position_reader_for_table(inspections, "recorded_at", about="inspection")),
        DocumentKind("bao-cao-nam", "Báo cáo tổng kết năm", "Yearly report", subjects.current_and_former_members, reports.yearly_report, sources=recorded.report_position_reader("yearly"), filled=reports.units_with_report_content("yearly")),
        DocumentKind("tu-cham-diem", "Bảng tự chấm điểm", "Self-score sheet", scoring.units_with_scoring_table, scoring.self_score_sheet, is_list=True, sources=recorded.self_score_log_positions),
        DocumentKind("ke-hoach-kiem-tra", "Kế hoạch kiểm tra chéo", "Cross-check plan", scoring.year_if_cross_checks_planned, scoring.cross_check_plan, is_list=True, sources=recorded.cross_check_plan_log_positions),
        DocumentKind("bien-ban-kiem-tra", "Biên bản kiểm tra chéo", "Cross-check minutes", scoring.cross_checked_units, scoring.cross_check_minutes, is_list=True, sources=recorded.score_log_positions),
        DocumentKind("xep-hang", "Bảng tổng hợp điểm, xếp hạng", "Consolidated ranking", scoring.year_if_ranking_exists, scoring.consolidated_ranking, is_list=True, sources=recorded.score_log_positions, rests_on=("ranking",), corrections=versions.of_ranking),
        DocumentKind("bao-cao-tong-ket", "Báo cáo tổng kết của Cụm", "The cluster's yearly report", cluster_report.year_if_scores_exist, cluster_report.build_cluster_report, sources=recorded.yearly_result_log_positions, rests_on=_YEAR_RESULTS, corrections=versions.of_cluster_report),
        DocumentKind("giay-moi", "Giấy mời hội nghị", "Invitation", conference.convened_conferences, conference.build_conference_invitation, sources=recorded.position_reader_for_table(conferences, about="conference")),
        DocumentKind("phieu-bau", "Phiếu bầu để in", "Ballot slip", conference.questions_with_slip, conference.build_ballot_paper),
        DocumentKind("bien-ban-kiem-phieu", "Biên bản kiểm phiếu", "Counting minutes", counting.finished_ballots, counting.build_counting_minutes_document, label=counting.record_label, annulled=counting.annulled_ballots, sources=recorded.ballot_log_positions, rests_on=("ballot",)),
        DocumentKind("bien-ban-hoi-nghi", "Biên bản hội nghị", "Conference minutes", minutes.opened_conferences, corrections_note.minutes_with_pointer, sources=recorded.conference_log_positions, rests_on=("approval", "ballot", "proposal"), corrections=versions.of_minutes),
        DocumentKind("dinh-chinh-bien-ban", "Bản đính chính biên bản", "Note of corrections to the minutes", corrections_note.corrected_conferences, corrections_note.build_corrections_note, corrections=corrections_note.later_corrections),
        DocumentKind("to-trinh", "Tờ trình và danh sách đề nghị", "Submission with its list", proposal.year_if_awards_proposed, proposal.build_award_proposal_letter, is_list=True, sources=recorded.conference_log_positions, rests_on=_YEAR_RESULTS, corrections=versions.of_submission),
        DocumentKind("bao-cao-thanh-tich", "Báo cáo thành tích", "Achievement report", proposal.proposed_units, proposal.achievement_report, sources=recorded.score_log_positions, rests_on=_YEAR_RESULTS, filled=lambda _: [], corrections=versions.of_submission),
        DocumentKind("bien-ban-hoi-dong", "Biên bản họp Hội đồng của đơn vị", "Minutes of the unit's council", proposal.proposed_units, proposal.build_council_minutes, rests_on=("proposal", "award"), filled=lambda _: []),
        DocumentKind("bo-sung-ho-so", "Công văn đề nghị bổ sung hồ sơ", "Return of a dossier", proposal.units_with_returned_dossier, proposal.build_dossier_return_letter),
        DocumentKind("thong-bao", "Thông báo kết quả", "Notice of results", proposal.year_if_awards_decided, proposal.build_award_notice, is_list=True, rests_on=("award",), corrections=versions.of_awards),
        DocumentKind("quyet-dinh", "Dự thảo quyết định tặng thưởng", "Draft of a decision", decision.decision_codes, decision.build_award_decision, is_list=True, label=decision.decision_label, notes=decision.left_out_notes, rests_on=("proposal", "award")),
        DocumentKind("to-trinh-dot-xuat", "Tờ trình đề nghị khen thưởng đột xuất, theo chuyên đề", "Submission of an ad hoc or thematic commendation", commendation.proposal_codes, commendation.build_commendation_request, is_list=True, label=commendation.proposal_label, sources=recorded.position_reader_for_table(commendations, about="commendation")),
        DocumentKind("quyet-dinh-dot-xuat", "Dự thảo quyết định khen thưởng đột xuất, theo chuyên đề", "Draft of a decision on an ad hoc or thematic commendation", commendation.proposal_codes, commendation.build_commendation_decision, label=commendation.proposal_label),
    )
}  # fmt: skip
"""The kinds of document by URL code, in the order of the year."""


def build_document(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    kind: DocumentKind,
    cycle: str,
    about: str,
    details: Details | None = None,
) -> OfficialDocument | None:
    """Build a document of *cycle*, or return ``None`` if the log does not have its data yet."""
    data = DocumentData(read, cycle, about, Formatter("vi", read, cycle), boxes)
    if about not in kind.subjects(data):
        return None
    name = f"{data.cluster}/{kind.code}/{data.about}"
    own = (details or Details()).of_document(name, _version(kind, data))
    paper = kind.write(replace(data, details=own))
    if paper is None:
        return None
    paper = without_needless_notice(paper)
    if warnings := outdated_warnings(data, kind.rests_on):
        at = next((n for n, block in enumerate(paper.blocks, 1) if isinstance(block, Title)), 1)
        paper = replace(paper, blocks=(*paper.blocks[:at], *warnings, *paper.blocks[at:]))
    if kind.sources is None:
        return paper
    remark, note = recorded.statements_on_entries_recorded_from_paper(
        data.as_of_date(paper.day), kind.sources(data)
    )
    paper = replace(paper, remark=remark)
    if note is None:
        return paper
    # The note follows the signatures, ahead of any annex.
    body = list(takewhile(lambda block: not isinstance(block, Annex), paper.blocks))
    return replace(paper, blocks=(*body, note, *paper.blocks[len(body) :]))


def _version(kind: DocumentKind, data: DocumentData) -> int:
    """Return the log position of the last correction of a document's record, or 0."""
    if kind.corrections:
        return max(kind.corrections(data), default=0)
    if kind.sources:
        return max(versions.of_entries(data, kind.sources(data)), default=0)
    return 0


def list_document_subjects(
    read: ReadSnapshot, boxes: BallotArchiveCache, kind: DocumentKind, cycle: str
) -> list[str]:
    """Return the units, ballots or other subjects for which a cycle has a document of this kind."""
    return kind.subjects(
        DocumentData(read, cycle, subjects.YEAR, Formatter("vi", read, cycle), boxes)
    )


def available_documents(
    read: ReadSnapshot, boxes: BallotArchiveCache, cycle: str, *, with_annulled: bool = True
) -> Iterator[tuple[DocumentKind, list[str]]]:
    """
    Yield each kind of document that can be built for a cycle, with the units, ballots or other subjects it covers.

    The kinds are in the order in which they are needed during the year.
    """
    data = DocumentData(read, cycle, subjects.YEAR, Formatter("vi", read, cycle), boxes)
    for kind in DOCUMENT_KINDS.values():
        available = kind.subjects(data)
        if kind.annulled and not with_annulled:
            annulled = kind.annulled(data)
            available = [subject for subject in available if subject not in annulled]
        if available:
            yield kind, available


def listed_documents(
    read: ReadSnapshot, boxes: BallotArchiveCache, cycle: str
) -> Iterator[tuple[DocumentKind, list[str]]]:
    """Yield the available documents, except the outlines that the log leaves nearly empty."""
    data = DocumentData(read, cycle, subjects.YEAR, Formatter("vi", read, cycle), boxes)
    for kind, available in available_documents(read, boxes, cycle):
        filled = kind.filled(data) if kind.filled else available
        if listed := [subject for subject in available if subject in filled]:
            yield kind, listed


def subject_labels(
    read: ReadSnapshot, boxes: BallotArchiveCache, cycle: str, language: str
) -> dict[tuple[str, str], str]:
    """Return display labels for documents whose topic, such as one award decision, has no name of its own, by kind and topic."""
    data = DocumentData(read, cycle, subjects.YEAR, Formatter(language, read, cycle), boxes)
    return {
        (kind.code, subject): kind.label(data, subject)
        for kind in DOCUMENT_KINDS.values()
        if kind.label
        for subject in kind.subjects(data)
    }


def page_notes(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    cycle: str,
    language: str,
    kinds: Iterable[DocumentKind],
    about: str = subjects.YEAR,
) -> list[str]:
    """Return what a page says beside the documents of these *kinds*, on one subject or on the whole year."""
    data = DocumentData(read, cycle, about, Formatter(language, read, cycle), boxes)
    return [note for kind in kinds if kind.notes for note in kind.notes(data)]
