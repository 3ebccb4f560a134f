"""
The note of what was corrected in a conference's minutes after it was recorded.

The minutes are built again as they stood before each correction, and the texts are compared. So the note lists
exactly what a reader of the minutes would notice, whichever event caused it.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import chain, pairwise
from typing import Final, NamedTuple

from services.portal.features.conference.documents import find_conference
from services.portal.features.conference.minutes import (
    SCORES_TITLE,
    conference_minutes,
    opened_conferences,
    written_at,
)
from services.portal.papers.blocks import (
    Column,
    LegalBases,
    Note,
    OfficialDocument,
    Paragraph,
    Signatures,
    Table,
)
from services.portal.papers.body import assemble_document
from services.portal.papers.dates import format_date, to_day
from services.portal.papers.document_data import DocumentData
from services.portal.papers.history import data_at_positions, source_positions
from services.portal.papers.meetings import cite_minutes, conference_role, held_at
from services.portal.papers.openings import cluster_document_opening
from services.portal.papers.signatures import signature_block
from services.portal.papers.statements import Difference, read_statements
from services.reporting.read_models.log.corrections import (
    Replacement,
    list_corrections,
    list_replacements,
)
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.recording.offices import credited_office
from services.reporting.read_models.scoring.ranking import ranking_history
from services.reporting.read_models.typing_errors import list_typing_errors, typing_error_positions

_NAME: Final = "Bản đính chính"


class _Change(NamedTuple):
    difference: Difference
    causes: tuple[Replacement, ...]


def minutes_with_pointer(data: DocumentData) -> OfficialDocument | None:
    """Build the minutes, with one line that points to the note if anything in them was corrected."""
    paper = conference_minutes(data)
    changes = _changes(data) if paper else []
    if paper is None or not changes:
        return paper
    line = Note(f"Biên bản này đã được đính chính sau hội nghị; xem {_NAME.lower()} kèm theo.")
    # The signed text says that it was read out at the conference, which this line was not.
    at = next(n for n, block in enumerate(paper.blocks) if isinstance(block, Signatures)) + 1
    return replace(paper, blocks=(*paper.blocks[:at], line, *paper.blocks[at:]))


def corrected_conferences(data: DocumentData) -> list[str]:
    """Return the conferences whose minutes were corrected."""
    return [name for name in opened_conferences(data) if _changes(replace(data, about=name))]


def later_corrections(data: DocumentData) -> list[int]:
    """Return the positions of the corrections after the first, each of which changed the note."""
    return sorted({cause.position for change in _changes(data) for cause in change.causes})[1:]


def build_corrections_note(data: DocumentData) -> OfficialDocument | None:
    """Build the note: each correction with its author and reason, and the values before and after it."""
    changes, conference = _changes(data), find_conference(data)
    if not changes or conference is None:
        return None
    columns = (
        Column("TT", 10, figures=True),
        Column("Nội dung", 58),
        Column("Trước khi sửa", 46),
        Column("Sau khi sửa", 46),
    )
    rows = tuple(
        (f"{number}", one.place, one.before, one.after)
        for number, (one, _) in enumerate(changes, 1)
    )
    minutes = f"Biên bản {cite_minutes(data, conference)}"
    opening = cluster_document_opening(
        data.as_of_date(held_at(conference)), "BB", _NAME.upper(), minutes
    )
    return assemble_document(
        data,
        _NAME,
        *(block for block in opening if not isinstance(block, LegalBases)),
        Paragraph(f"{data.cluster_name} đính chính {minutes} của Hội nghị như sau:"),
        Table("Nội dung đính chính", columns, rows, is_introduced=True),
        *_authors_and_reasons(data, changes),
        Paragraph("Các nội dung khác giữ nguyên./."),
        *signature_block(
            conference_role(data, "thu-ky")[1],
            conference_role(data, "chu-tri")[1],
            recipients=(f"{data.authority_name} (để báo cáo)", data.all_members_phrase),
        ),
    )


def _authors_and_reasons(data: DocumentData, changes: list[_Change]) -> Iterator[Paragraph]:
    """Yield a paragraph for each author and day, with the reasons and the rows that they concern."""
    rows: dict[str, dict[str, dict[str, None]]] = {}
    for number, change in enumerate(changes, 1):
        for cause in change.causes:
            reason = (cause.reason or "không nêu").removesuffix(".")
            rows.setdefault(_describe(data, cause), {}).setdefault(reason, {})[f"{number}"] = None
    for author, reasons in rows.items():
        listed = (f"{reason} (dòng {', '.join(numbers)})" for reason, numbers in reasons.items())
        yield Paragraph(f"{author} Lý do: {'; '.join(listed)}.")


def _describe(data: DocumentData, cause: Replacement) -> str:
    """Say when and by whom a change was made. The authority's key stands for the office that kept the records with it."""
    is_authority = cause.source == f"/authorities/{data.authority}"
    entry = data.read.first(timeline, position=cause.position) if is_authority else None
    office = (
        credited_office(data.read, data.authority, entry["kid"], cause.position) if entry else None
    )
    author = office or data.as_of_date(cause.rx).formatter.source_name(cause.source)
    return f"Nội dung do {author} đính chính {format_date(cause.rx)}."


def _changes(data: DocumentData) -> list[_Change]:
    """Return what the archived corrections have changed in the minutes of the conference that *data* is about."""
    archived = data.boxes.size()
    causes = [cause for cause in _causes(data) if cause.position <= archived]
    if not causes:
        return []
    last = source_positions(data)[-1]
    return data.boxes.remember(
        (data.cycle, data.about, last, data.read.mask or None),
        lambda: list(_compare_versions(data, causes, last)),
    )


def _causes(data: DocumentData) -> list[Replacement]:
    """Return the first change of each run of changes that one signer made for one reason after the conference was recorded."""
    recorded = written_at(data)
    changes = (
        *list_replacements(data.read, data.cycle),
        *list_corrections(data.read, data.authority),
    )
    causes: list[Replacement] = []
    if not recorded:
        return causes
    mistyped = typing_error_positions(data.read, data.cycle)
    for change in sorted(changes, key=lambda one: one.position):
        if change.position <= recorded or change.position in mistyped:
            continue
        last = causes[-1] if causes and causes[-1].source == change.source else None
        if last and last.reason is None and to_day(last.rx) == to_day(change.rx):
            causes[-1] = replace(last, reason=change.reason)
        elif not last or change.reason not in {None, last.reason}:
            causes.append(change)
    return causes


def _compare_versions(
    data: DocumentData, causes: list[Replacement], last: int
) -> Iterator[_Change]:
    starts = [cause.position - 1 for cause in causes]
    mistyped = [
        (error.position, min(error.confirmed_at, last))
        for error in list_typing_errors(data.read, data.cycle)
        if error.confirmed_at and starts[0] < error.position <= last
    ]
    versions, ranked = {}, {}
    for stop, then in data_at_positions(data, (*starts, last, *chain(*mistyped))):
        versions[stop] = read_statements(then, conference_minutes(then))
        ranked[stop] = len(ranking_history(then.read, data.cycle))
    before = versions[starts[0]]
    waiting: list[Replacement] = []
    for cause, (start, end) in zip(causes, pairwise((*starts, last)), strict=True):
        for stated, confirmed in mistyped:
            if start < stated <= end:
                before = before.amended(versions[stated], versions[min(confirmed, end)])
        after = versions[end]
        changes = before.differences(after) if before.texts and after.texts else []
        # A corrected score reaches the minutes only with the approval of the new ranking.
        is_scoring = any(change.topic == SCORES_TITLE for change in changes)
        yield from (_Change(x, (*waiting, cause) if is_scoring else (cause,)) for x in changes)
        if is_scoring:
            waiting = []
        elif ranked[start] != ranked[end]:
            waiting.append(cause)
        before = after if after.texts else before
