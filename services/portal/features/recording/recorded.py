"""
The note that says which of a document's contents were entered from paper, and by whom.

The functions named ``*_log_positions`` return the log entries that one kind of document is based on.
"""

from collections.abc import Callable, Iterable
from typing import TypeAlias

lazy from sqlalchemy import Table

from services.portal.papers.blocks import Note
from services.portal.papers.document_data import DocumentData
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.recording.records import Record, paper_records_at_positions
from services.reporting.read_models.reports.report_queries import list_reports
from services.reporting.read_models.scoring.score_queries import (
    find_self_score_sheet,
    list_cross_check_teams,
)
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.reporting.read_models.year.cycles import steps

Sources: TypeAlias = Callable[[DocumentData], Iterable[int | None]]


def statements_on_entries_recorded_from_paper(
    data: DocumentData, positions: Iterable[int | None]
) -> tuple[str, Note | None]:
    """
    Return a remark that says who entered the log entries at *positions* from paper, and a note on any dispute.

    Both are empty if the units signed all of them themselves.
    """
    # A pledge for several years was signed in its first, so the entries are not looked up by cycle.
    found = paper_records_at_positions(data.read, set(filter(None, positions)))
    records = [record for _, record in sorted(found.items()) if record.unit]
    remark = " ".join(
        _describe_records(data, name, [r for r in records if _recorder_name(data, r) == name])
        for name in dict.fromkeys(_recorder_name(data, record) for record in records)
    )
    sentences = []
    if disputed := _unit_names(data, (r for r in records if r.state == "disputed")):
        sentences.append(f"{disputed} đã kiến nghị về nội dung nhập thay và chưa được trả lời.")
    if upheld := _unit_names(data, (r for r in records if r.state == "upheld")):
        sentences.append(f"Kiến nghị của {upheld} về nội dung nhập thay đã được chấp nhận.")
    return remark, Note(f"Ghi chú: {' '.join(sentences)}") if sentences else None


def _recorder_name(data: DocumentData, record: Record) -> str:
    return record.office or data.unit_full_name(record.recorder)


def _describe_records(data: DocumentData, recorder: str, records: list[Record]) -> str:
    units = data.sort_as_listed({record.unit for record in records if record.unit})
    # The recorder does not act on its own behalf.
    others = [unit for unit in units if data.unit_full_name(unit) != recorder]
    if not others:
        return f"Nội dung do {recorder} nhập từ văn bản giấy."
    several = "các đơn vị" if {*units} >= {*data.units} else "một số đơn vị"
    whose = data.unit_full_name(others[0]) if len(others) == 1 else several
    is_part = len(others) == 1 < len(units) and others != [data.about]
    return f"{'Phần nội dung' if is_part else 'Nội dung'} của {whose} do {recorder} nhập thay."


def _unit_names(data: DocumentData, records: Iterable[Record]) -> str:
    return data.join_unit_names(
        data.sort_as_listed({record.unit for record in records if record.unit})
    )


def position_reader_for_table(
    table: Table, *columns: str, about: str | None = None, **equals: str
) -> Sources:
    """
    Return a function that reads the log positions stored in the given *columns* of a cycle's rows in a table.

    *about* names the column that identifies what the document is about, such as its unit.
    """

    def read_positions(data: DocumentData) -> list[int | None]:
        subject = {about: data.about} if about else {}
        found = data.read.rows(table, cycle=data.cycle, **subject, **equals)
        return [row[column] for row in found for column in columns or ("position",)]

    return read_positions


def report_position_reader(kind: str) -> Sources:
    """Return a function that reads the log position of the report of *kind* by the document's unit."""

    def read_positions(data: DocumentData) -> list[int | None]:
        found = list_reports(data.read, data.cycle, data.about)
        return [row["position"] for row in found if row["kind"] == kind]

    return read_positions


def self_score_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log position of the self-score sheet of the document's unit, if it has one."""
    if sheet := find_self_score_sheet(data.read, data.cycle, data.about):
        return [sheet["position"]]
    return []


def cross_check_plan_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log positions of the cross-check teams."""
    return [team["position"] for team in list_cross_check_teams(data.read, data.cycle)]


def score_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log positions of the self-assessed and checked scores of the document's unit, or of all units if it has none."""
    found = data.read.rows(steps, cycle=data.cycle)
    scored = [row for row in found if row["step"] in ("self-score", "cross-check", "agreed-scores")]
    own = [row for row in scored if row["unit"] == data.about]
    return [row["position"] for row in own or scored]


def yearly_result_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log positions of all yearly reports and scores."""
    return [
        *(
            row["position"]
            for row in list_reports(data.read, data.cycle)
            if row["kind"] == "yearly"
        ),
        *score_log_positions(data),
    ]


def pledge_response_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log positions of the pledge's text and of the members' signatures and refusals to sign."""
    agreed = find_pledge(data.read, data.cycle)
    return [agreed.position, *(item.position for item in agreed.signatures)] if agreed else []


def ballot_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log positions at which the document's ballot, or each ballot of its conference, was opened or entered."""
    return [
        ballot.recorded.position if ballot.recorded else ballot.position
        for ballot in list_ballots(data.read, data.cycle)
        if data.about in (ballot.ballot, ballot.conference)
    ]


def conference_log_positions(data: DocumentData) -> list[int | None]:
    """Return the log positions that conference minutes are based on: the conference's opening, its ballots and the scores."""
    return [
        *position_reader_for_table(conferences, "opened_at")(data),
        *ballot_log_positions(data),
        *score_log_positions(data),
    ]
