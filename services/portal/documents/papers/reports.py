"""Reports on half a year and on the year: each unit's, and the one that the chair sends for the cluster."""

from __future__ import annotations

from datetime import date, timedelta
from typing import TYPE_CHECKING, Final

from services.portal.documents.blocks import (
    DOTS,
    FEW,
    Column,
    Heading,
    Line,
    Signature,
    Table,
)
from services.portal.documents.papers.facts import listed, paragraphs, signed
from services.portal.documents.papers.movement import (
    commendations_told,
    examples_told,
    shortcomings_told,
)
from services.reporting.projections.classes import classes_of
from services.reporting.projections.pledge_queries import pledge
from services.reporting.projections.ranking import ranking
from services.reporting.projections.score_queries import reports_of
from thidua.clock import local_day, parse_instant

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.portal.documents.blocks import Block, Paper
    from services.portal.documents.papers.facts import Facts
    from services.reporting.projections.pledge_queries import PledgeTarget, TargetResult
    from services.reporting.rows import Row

_KINDS: Final = {
    "half-year": ("Sơ kết công tác thi đua 6 tháng đầu năm", "Phương hướng 6 tháng cuối năm"),
    "yearly": ("Tổng kết công tác thi đua, khen thưởng năm", "Phương hướng năm sau"),
}


def half_year_report(facts: Facts) -> Paper | None:
    """A unit's report on half a year."""
    return _report(facts, "half-year")


def yearly_report(facts: Facts) -> Paper | None:
    """A unit's report on the year."""
    return _report(facts, "yearly")


def _report(facts: Facts, kind: str) -> Paper | None:
    """The form of a report: summary, figures and results of targets stand in it, the rest is for the unit to write."""
    if facts.about not in facts.units:
        return None
    sent = next(
        (
            each
            for each in reports_of(facts.read, facts.cycle, facts.about)
            if each["kind"] == kind and each["state"] == "submitted"
        ),
        None,
    )
    about, ahead = _KINDS[kind]
    # What half a year had brought is not told apart.
    examples, commended, lacking = (
        (
            examples_told(facts, facts.about),
            commendations_told(facts, facts.about),
            shortcomings_told(facts, facts.about),
        )
        if kind == "yearly"
        else ((), (), ())
    )
    told: list[Block] = [*paragraphs(sent["summary"] if sent else None)]
    if sent and sent["figures"]:
        columns = (Column("Số liệu", 110), Column("Giá trị", 50, figures=True))
        agreed = pledge(facts.read, facts.cycle)
        called = {each.target: each.name_vi for each in agreed.targets} if agreed else {}
        rows = tuple(
            (called.get(code, code), facts.say.number(value))
            for code, value in sent["figures"].items()
        )
        told.append(Table("Số liệu đã báo cáo", columns, rows))
    return facts.paper(
        f"Báo cáo của {facts.about}",
        *facts.by_unit("BC", "BÁO CÁO", f"{about} {facts.year_named}", to=facts.cluster),
        Heading("I. Đặc điểm tình hình"),
        Line(DOTS),
        Heading("II. Kết quả thực hiện nhiệm vụ"),
        *told,
        Heading("III. Kết quả thực hiện giao ước thi đua"),
        *_results(facts, _half_year_ends(facts, sent) if kind == "half-year" else date.max),
        Heading("IV. Công tác thi đua, khen thưởng"),
        Line(f"1. Tổ chức phong trào thi đua: {DOTS}"),
        *_known("2. Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến", examples),
        *_known("3. Công tác khen thưởng", commended),
        Heading("V. Tồn tại, hạn chế và nguyên nhân"),
        *_known("Qua kiểm tra phong trào thi đua", lacking, empty=DOTS),
        Heading(f"VI. {ahead}"),
        Line(DOTS),
        Heading("VII. Kiến nghị, đề xuất"),
        Line(DOTS),
        *signed(Signature((facts.head,)), recipients=("Như trên", facts.say.full(facts.authority))),
    )


def _known(lead: str, told: tuple[str, ...], *, empty: str = "") -> tuple[Block, ...]:
    """What the log knows under its first line, else a dotted one."""
    items = (text.removesuffix(".") for text in told)
    return listed(Line(f"{lead}:"), items) or (Line(empty or f"{lead}: {DOTS}"),)


def _half_year_ends(facts: Facts, sent: Row | None) -> date:
    """The last day that a half-year report tells of: that on which it was sent, else the end of the sixth month."""
    if sent is not None:
        return local_day(parse_instant(sent["rx"]))
    years, month = divmod(facts.say.terms.first_month + 5, 12)
    return date(facts.year + years, month + 1, 1) - timedelta(days=1)


def _reached(facts: Facts, target: PledgeTarget, result: TargetResult) -> str:
    """A result with its measure, and the sum over the years where that is what counts."""
    measure = target.measure if target.measure == "%" else f" {target.measure}"
    told = f"{facts.say.number(result.value)}{measure}"
    return f"{told} (lũy kế {facts.say.number(result.counted)})" if target.years == "sum" else told


def _results(facts: Facts, until: date) -> list[Block]:
    agreed = pledge(facts.read, facts.cycle)
    if agreed is None:
        return [Line(DOTS)]
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        if target.of and facts.about not in target.of:
            continue
        asked = facts.say.target(target.sense, target.value, target.measure)
        own = [
            one
            for one in target.results
            if one.unit == facts.about and one.as_of <= until.isoformat()
        ]
        reached = _reached(facts, target, own[-1]) if own else FEW
        short = "đang thực hiện" if target.ahead else "chưa đạt"
        met = ("đạt" if own[-1].met else short) if own else FEW
        rows.append((f"{place}", target.name_vi, asked, reached, met))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 60),
        Column("Mức phấn đấu", 35),
        Column("Kết quả", 30),
        Column("Đánh giá", 25),
    )
    return [Table("Kết quả từng chỉ tiêu", columns, tuple(rows))]


def cluster_report(facts: Facts) -> Paper:
    """The form of the cluster's report on the year, with what the log knows of all its members."""
    about, ahead = _KINDS["yearly"]
    authority = facts.say.full(facts.authority)

    def of_all(told: Callable[[Facts, str], tuple[str, ...]]) -> tuple[str, ...]:
        return tuple(
            f"{facts.say.name(unit)}: {text}" for unit in facts.units for text in told(facts, unit)
        )

    proposed = tuple(
        f"{facts.say.title(title)}: {facts.list(one.unit for one in facts.proposed if one.award == title)}"
        for title in dict.fromkeys(one.award for one in facts.proposed)
    )
    return facts.paper(
        facts.own("Báo cáo tổng kết của Cụm"),
        *facts.by_cluster("BC", "BÁO CÁO", f"{about} {facts.year_named}", to=authority),
        Heading("I. Đặc điểm tình hình"),
        Line(f"{facts.cluster} gồm {len(facts.units)} đơn vị: {facts.list(facts.units)}."),
        Line(f"Thuận lợi, khó khăn: {DOTS}"),
        Heading("II. Kết quả thực hiện giao ước thi đua"),
        _targets_met(facts),
        Heading("III. Công tác thi đua, khen thưởng"),
        Line(f"1. Tổ chức phong trào thi đua: {DOTS}"),
        *_known("2. Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến", of_all(examples_told)),
        *_known("3. Công tác khen thưởng", of_all(commendations_told)),
        Heading("IV. Kết quả chấm điểm, bình xét"),
        *_known("1. Xếp hạng", _ranks(facts)),
        *_known("2. Đề nghị khen thưởng", proposed),
        Heading("V. Tồn tại, hạn chế và nguyên nhân"),
        *_known("Qua kiểm tra phong trào thi đua", of_all(shortcomings_told), empty=DOTS),
        Heading(f"VI. {ahead}"),
        Line(DOTS),
        Heading("VII. Kiến nghị, đề xuất"),
        Line(DOTS),
        *facts.signed_by_chair("Như trên", facts.members),
    )


def _targets_met(facts: Facts) -> Block:
    agreed = pledge(facts.read, facts.cycle)
    if agreed is None:
        return Line(DOTS)
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 62),
        Column("Mức phấn đấu", 36),
        Column("Số đơn vị đã báo cáo", 27, figures=True),
        Column("Số đơn vị đã đạt", 25, figures=True),
    )
    rows = tuple(
        (
            f"{place}",
            one.name_vi,
            facts.say.target(one.sense, one.value, one.measure),
            f"{len(one.results) or FEW}",
            f"{sum(result.met for result in one.results)}" if one.results else FEW,
        )
        for place, one in enumerate(agreed.targets, 1)
    )
    return Table("Kết quả từng chỉ tiêu", columns, rows)


def _ranks(facts: Facts) -> tuple[str, ...]:
    ranked, classes = ranking(facts.read, facts.cycle), classes_of(facts.read, facts.cycle)
    classed = {one.unit: f", xếp loại {one.unit_class}" for one in classes.units} if classes else {}
    return tuple(
        f"Hạng {line.rank}: {facts.say.name(line.unit)}, {facts.say.points(line.total)} điểm{classed.get(line.unit, '')}"
        for line in (ranked.rows if ranked else ())
    )
