"""
The tables of what is in force, for analysts. A plain sum over one of them equals the site's total.

They are built from the read API's queries and never stored. The manual promises their columns.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import asdict
from typing import Any, Final

from sqlalchemy import Column, MetaData, Table

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    date_column,
    decimal_column,
    define_table,
    integer_column,
    text_column,
)
from services.reporting.read_models.awards.unit_awards import list_unit_awards
from services.reporting.read_models.officers.seats import read_officers
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.progress import PERIOD_REPORT
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.voting.ballot_queries import (
    BallotDetails,
    ballot_details,
    list_ballots,
)
from services.reporting.read_models.year.board import read_progress_board
from services.reporting.read_models.year.cycles import Cycle, all_cycles
from thidua.clock import local_day, parse_instant
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

_METADATA: Final = MetaData()
_REPORT_KINDS: Final = {
    "half-year-report": "half-year",
    "report": "yearly",
    PERIOD_REPORT: "period",
}


def _define(name: str, vi: str, en: str, *columns: Column[Any]) -> Table:
    return define_table(
        name,
        vi,
        en,
        code_column("authority"),
        code_column("cluster"),
        integer_column(
            "year", "năm thi đua; với năm học là năm bắt đầu", "year; of a school year, the first"
        ),
        code_column("unit", "mã đơn vị", "unit's code"),
        text_column("unit_name", "tên ngắn hiện tại của đơn vị", "unit's present short name"),
        *columns,
        metadata=_METADATA,
    )


RANKING: Final = _define(
    "ranking",
    "Bản xếp hạng mới nhất của từng năm, mỗi đơn vị một dòng",
    "Each year's latest ranking, with a row for each ranked unit",
    integer_column("rank", "hạng", "rank"),
    decimal_column(
        "self_score", "điểm tự chấm; để trống nếu không có", "self-score; empty without one"
    ),
    decimal_column("base", "điểm đã thẩm định", "verified points"),
    decimal_column("bonus", "điểm thưởng", "bonus points"),
    decimal_column("minus", "điểm trừ", "minus points"),
    decimal_column("total"),
    integer_column("version", "bản xếp hạng", "version of the ranking"),
    boolean_column("approved", "bản xếp hạng đã được thông qua", "the ranking is approved"),
    boolean_column(
        "outdated",
        "đã mở lại việc chấm điểm, hoặc số liệu đã thay đổi",
        "scoring was reopened, or the facts have changed",
    ),
)
REPORTS: Final = _define(
    "reports",
    "Các báo cáo hiện hành, và các báo cáo quá hạn chưa nộp",
    "The reports in force, and those that are missing after their deadline",
    code_column(
        "kind",
        "half-year (6 tháng), yearly (năm) hoặc period (kỳ riêng)",
        "half-year, yearly or period",
    ),
    code_column("period", "mã kỳ báo cáo riêng của cụm", "code of the cluster's own period"),
    code_column(
        "state", "done (đúng hạn), late (muộn) hoặc missed (chưa nộp)", "done, late or missed"
    ),
    date_column(
        "deadline",
        "ngày cuối cùng còn đúng hạn, đã tính gia hạn",
        "last day on time, with extensions",
    ),
    date_column("submitted_on", "ngày được tính là ngày nộp", "day that counts as the submission"),
    integer_column("submitted", "1 nếu đã nộp, 0 nếu chưa", "1 if submitted, otherwise 0"),
    integer_column(
        "days_late", "số ngày nộp muộn; để trống nếu chưa nộp", "days late; empty if not submitted"
    ),
)
VOTES: Final = _define(
    "votes",
    "Các ý kiến được tính của các cuộc biểu quyết đã có kết quả; unit là đơn vị được đưa ra",
    "The counted marks of the decided ballots; unit is the nominee",
    code_column("ballot"),
    code_column("about"),
    integer_column("round", "vòng", "round"),
    code_column(
        "voter",
        "mã đơn vị biểu quyết; để trống nếu chỉ có tổng số",
        "voter's code; empty for an anonymous total",
    ),
    code_column(
        "mark",
        "yes (tán thành), no (không tán thành) hoặc none (không có ý kiến)",
        "yes, no or none",
    ),
    integer_column("count", "số ý kiến", "number of marks"),
)
SIGNATURES: Final = _define(
    "signatures",
    "Việc ký bản giao ước hiện hành, mỗi đơn vị một dòng",
    "The answers to the pledge in force, with a row for each party",
    integer_column("version", "bản giao ước", "version of the pledge"),
    code_column(
        "answer",
        "signed (đã ký), declined (không ký) hoặc open (chưa trả lời)",
        "signed, declined or open",
    ),
    date_column("answered_on", "ngày trả lời", "day of the answer"),
    integer_column("signed", "1 nếu đã ký, 0 nếu không", "1 if signed, otherwise 0"),
)
AWARDS: Final = _define(
    "awards",
    "Các danh hiệu, hình thức khen thưởng còn hiệu lực, kể cả nhập từ hồ sơ",
    "The awards in force, including imported ones",
    code_column(
        "code",
        "mã trong quy định; để trống nếu nhập từ hồ sơ",
        "code in the regulation; empty if imported",
    ),
    text_column("title", "tên danh hiệu, hình thức khen thưởng", "name of the award"),
    code_column(
        "recipient",
        "unit (đơn vị), hoặc tập thể, cá nhân thuộc đơn vị",
        "unit, or the kind of recipient within it",
    ),
    text_column("decision", "số quyết định", "number of the decision"),
    date_column("decided_on"),
    integer_column(
        "reward",
        "tiền thưởng (đồng); để trống nếu sổ không ghi",
        "reward in đồng; empty if the log has none",
    ),
    boolean_column(
        "imported", "nhập từ hồ sơ của cơ quan chủ trì", "imported from the authority's records"
    ),
)
OFFICERS: Final = _define(
    "officers",
    "Cụm trưởng, Cụm phó của từng năm, kể cả nhập từ hồ sơ",
    "Each year's chair and deputies, including those entered from records",
    code_column("office", "chair (Cụm trưởng) hoặc deputy (Cụm phó)", "chair or deputy"),
    code_column(
        "status",
        "như elected (được bầu), recognised (đã công nhận), carried-over (nhập từ hồ sơ)",
        "such as elected, recognised or carried-over",
    ),
)


def read_current_tables(read: ReadSnapshot) -> list[tuple[Table, list[Row]]]:
    """Return each table with its rows, in the order of authority, cluster and year. Awards are ordered without the cluster."""
    known = sorted(all_cycles(read), key=lambda one: (one.authority, one.cluster, one.year))
    opened = [cycle for cycle in known if cycle.opened]
    tables = {
        RANKING: _by_year(read, opened, _ranking_rows),
        REPORTS: _by_year(read, opened, _report_rows),
        VOTES: _by_year(read, opened, _vote_rows),
        SIGNATURES: _by_year(read, opened, _signature_rows),
        AWARDS: map(asdict, list_unit_awards(read)),
        # A year has its officers before it is opened.
        OFFICERS: _by_year(read, known, _officer_rows),
    }
    names = get_name_lookup(read)
    return [
        (table, [{**row, "unit_name": names.short_name(row["unit"])} for row in rows])
        for table, rows in tables.items()
    ]


def _by_year(
    read: ReadSnapshot, cycles: list[Cycle], list_rows: Callable[[ReadSnapshot, str], Iterator[Row]]
) -> Iterator[Row]:
    for cycle in cycles:
        year = {"authority": cycle.authority, "cluster": cycle.cluster, "year": cycle.year}
        yield from ({**year, **row} for row in list_rows(read, cycle.cycle))
        read.forget_rows()


def _officer_rows(read: ReadSnapshot, cycle: str) -> Iterator[Row]:
    officers = read_officers(read, cycle)
    for step in filter(None, (officers.chair, *officers.deputies)):
        yield {"unit": step.unit, "office": step.office, "status": step.status}


def _ranking_rows(read: ReadSnapshot, cycle: str) -> Iterator[Row]:
    ranking = find_ranking(read, cycle)
    if ranking is None:
        return
    for line in ranking.rows:
        yield {
            "unit": line.unit,
            "rank": line.rank,
            "self_score": line.self_score if line.has_self_score else None,
            "base": line.base,
            "bonus": line.bonus,
            "minus": line.minus,
            "total": line.total,
            "version": ranking.version,
            "approved": ranking.approved is not None,
            "outdated": ranking.outdated,
        }


def _report_rows(read: ReadSnapshot, cycle: str) -> Iterator[Row]:
    for row in read_progress_board(read, cycle).rows:
        for cell in (*row.cells, *row.periods):
            if cell.step in _REPORT_KINDS and cell.state in {"done", "late", "missed"}:
                yield {
                    "unit": row.unit,
                    "kind": _REPORT_KINDS[cell.step],
                    "period": cell.period,
                    "state": cell.state,
                    "deadline": cell.until,
                    "submitted_on": _day(cell.rx),
                    "submitted": int(cell.rx is not None),
                    "days_late": cell.report_days_late,
                }


def _vote_rows(read: ReadSnapshot, cycle: str) -> Iterator[Row]:
    for ballot in list_ballots(read, cycle):
        details = ballot_details(read, cycle, ballot.ballot)
        if details is None or ballot.state != "decided":
            continue
        for nominee in ballot.nominees:
            for voter, mark, count in _counted_marks(details, nominee):
                yield {
                    "unit": nominee,
                    "ballot": ballot.ballot,
                    "about": ballot.about,
                    "round": ballot.round,
                    "voter": voter,
                    "mark": mark,
                    "count": count,
                }


def _counted_marks(details: BallotDetails, nominee: str) -> Iterator[tuple[str | None, str, int]]:
    """Yield each named voter's mark, and then what the tally has beyond those: the paper or secret votes."""
    anonymous = Counter(details.ballot.marks[nominee])
    for vote in details.votes:
        if vote["counted"]:
            mark = vote["marks"].get(nominee, "none")
            anonymous[mark] -= 1
            yield vote["unit"], mark, 1
    for mark in ("yes", "no", "none"):
        if anonymous[mark]:
            yield None, mark, anonymous[mark]


def _signature_rows(read: ReadSnapshot, cycle: str) -> Iterator[Row]:
    pledge = find_pledge(read, cycle)
    if pledge is None:
        return
    for signature in pledge.signatures:
        yield {
            "unit": signature.unit,
            "version": pledge.version,
            "answer": signature.answer,
            "answered_on": _day(signature.rx),
            "signed": int(signature.unit in pledge.signed_units),
        }


def _day(instant: str | None) -> str | None:
    return None if instant is None else local_day(parse_instant(instant)).isoformat()
