"""The half-year and yearly reports of each unit, and the cluster's yearly report."""

from __future__ import annotations

from datetime import date, timedelta
from typing import TYPE_CHECKING, Final

from services.portal.documents.blocks import (
    DOTS,
    SHORT_BLANK,
    Column,
    Heading,
    Line,
    Signature,
    Table,
)
from services.portal.documents.papers.facts import list_with_lead, paragraphs, signature_block
from services.portal.documents.papers.movement import (
    describe_commendations,
    describe_examples,
    describe_shortcomings,
)
from services.reporting.projections.classes import classes_of
from services.reporting.projections.pledge_queries import pledge
from services.reporting.projections.ranking import ranking
from services.reporting.projections.score_queries import reports_of
from thidua.clock import local_day, parse_instant

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.portal.documents.blocks import Block, Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.pledge_queries import PledgeTarget, TargetResult
    from services.reporting.rows import Row

_HEADINGS_BY_KIND: Final = {
    "half-year": ("Sơ kết công tác thi đua 6 tháng đầu năm", "Phương hướng 6 tháng cuối năm"),
    "yearly": ("Tổng kết công tác thi đua, khen thưởng năm", "Phương hướng năm sau"),
}


def half_year_report(facts: DocumentData) -> Paper | None:
    """Build a unit's half-year report."""
    return _unit_report(facts, "half-year")


def yearly_report(facts: DocumentData) -> Paper | None:
    """Build a unit's yearly report."""
    return _unit_report(facts, "yearly")


def _unit_report(facts: DocumentData, kind: str) -> Paper | None:
    """Build a report prefilled with the summary, figures and target results; the unit writes the rest."""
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
    about, ahead = _HEADINGS_BY_KIND[kind]
    # These items are not tracked per half-year, so only the yearly report lists them.
    examples, commended, lacking = (
        (
            describe_examples(facts, facts.about),
            describe_commendations(facts, facts.about),
            describe_shortcomings(facts, facts.about),
        )
        if kind == "yearly"
        else ((), (), ())
    )
    blocks: list[Block] = [*paragraphs(sent["summary"] if sent else None)]
    if sent and sent["figures"]:
        columns = (Column("Số liệu", 110), Column("Giá trị", 50, figures=True))
        agreed = pledge(facts.read, facts.cycle)
        target_names = {each.target: each.name_vi for each in agreed.targets} if agreed else {}
        rows = tuple(
            (target_names.get(code, code), facts.formatter.number(value))
            for code, value in sent["figures"].items()
        )
        blocks.append(Table("Số liệu đã báo cáo", columns, rows))
    return facts.paper(
        f"Báo cáo của {facts.about}",
        *facts.by_unit("BC", "BÁO CÁO", f"{about} {facts.year_named}", to=facts.cluster),
        Heading("I. Đặc điểm tình hình"),
        Line(DOTS),
        Heading("II. Kết quả thực hiện nhiệm vụ"),
        *blocks,
        Heading("III. Kết quả thực hiện giao ước thi đua"),
        *_target_results(facts, _half_year_ends(facts, sent) if kind == "half-year" else date.max),
        Heading("IV. Công tác thi đua, khen thưởng"),
        Line(f"1. Tổ chức phong trào thi đua: {DOTS}"),
        *_list_or_blank("2. Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến", examples),
        *_list_or_blank("3. Công tác khen thưởng", commended),
        Heading("V. Tồn tại, hạn chế và nguyên nhân"),
        *_list_or_blank("Qua kiểm tra phong trào thi đua", lacking, empty=DOTS),
        Heading(f"VI. {ahead}"),
        Line(DOTS),
        Heading("VII. Kiến nghị, đề xuất"),
        Line(DOTS),
        *signature_block(
            Signature((facts.head,)),
            recipients=("Như trên", facts.formatter.full_name(facts.authority)),
        ),
    )


def _list_or_blank(lead: str, lines: tuple[str, ...], *, empty: str = "") -> tuple[Block, ...]:
    """Return *lines* as a list with an introductory line, or a blank to fill in if there are no lines."""
    items = (text.removesuffix(".") for text in lines)
    return list_with_lead(Line(f"{lead}:"), items) or (Line(empty or f"{lead}: {DOTS}"),)


def _half_year_ends(facts: DocumentData, sent: Row | None) -> date:
    """Return the last day covered by a half-year report: its submission date, or else the end of the sixth month."""
    if sent is not None:
        return local_day(parse_instant(sent["rx"]))
    years, month = divmod(facts.formatter.terms.first_month + 5, 12)
    return date(facts.year + years, month + 1, 1) - timedelta(days=1)


def _format_result(facts: DocumentData, target: PledgeTarget, result: TargetResult) -> str:
    """Format a target's result with its unit of measure and, for a multi-year target, the cumulative total."""
    measure = target.measure if target.measure == "%" else f" {target.measure}"
    text = f"{facts.formatter.number(result.value)}{measure}"
    return (
        f"{text} (lũy kế {facts.formatter.number(result.counted)})"
        if target.years == "sum"
        else text
    )


def _target_results(facts: DocumentData, until: date) -> list[Block]:
    agreed = pledge(facts.read, facts.cycle)
    if agreed is None:
        return [Line(DOTS)]
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        if target.of and facts.about not in target.of:
            continue
        asked = facts.formatter.target(target.sense, target.value, target.measure)
        own = [
            item
            for item in target.results
            if item.unit == facts.about and item.as_of <= until.isoformat()
        ]
        reached = _format_result(facts, target, own[-1]) if own else SHORT_BLANK
        short = "đang thực hiện" if target.ahead else "chưa đạt"
        met = ("đạt" if own[-1].met else short) if own else SHORT_BLANK
        rows.append((f"{place}", target.name_vi, asked, reached, met))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 60),
        Column("Mức phấn đấu", 35),
        Column("Kết quả", 30),
        Column("Đánh giá", 25),
    )
    return [Table("Kết quả từng chỉ tiêu", columns, tuple(rows))]


def cluster_report(facts: DocumentData) -> Paper:
    """Build the cluster's yearly report, prefilled with the log's data on all members."""
    about, ahead = _HEADINGS_BY_KIND["yearly"]
    authority = facts.formatter.full_name(facts.authority)

    def describe_all_units(
        describe: Callable[[DocumentData, str], tuple[str, ...]],
    ) -> tuple[str, ...]:
        return tuple(
            f"{facts.formatter.name(unit)}: {text}"
            for unit in facts.units
            for text in describe(facts, unit)
        )

    proposed = tuple(
        f"{facts.formatter.title(title)}: {facts.list(item.unit for item in facts.proposed if item.award == title)}"
        for title in dict.fromkeys(item.award for item in facts.proposed)
    )
    return facts.paper(
        facts.own("Báo cáo tổng kết của Cụm"),
        *facts.by_cluster("BC", "BÁO CÁO", f"{about} {facts.year_named}", to=authority),
        Heading("I. Đặc điểm tình hình"),
        Line(f"{facts.cluster} gồm {len(facts.units)} đơn vị: {facts.list(facts.units)}."),
        Line(f"Thuận lợi, khó khăn: {DOTS}"),
        Heading("II. Kết quả thực hiện giao ước thi đua"),
        _targets_met_table(facts),
        Heading("III. Công tác thi đua, khen thưởng"),
        Line(f"1. Tổ chức phong trào thi đua: {DOTS}"),
        *_list_or_blank(
            "2. Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến",
            describe_all_units(describe_examples),
        ),
        *_list_or_blank("3. Công tác khen thưởng", describe_all_units(describe_commendations)),
        Heading("IV. Kết quả chấm điểm, bình xét"),
        *_list_or_blank("1. Xếp hạng", _ranking_lines(facts)),
        *_list_or_blank("2. Đề nghị khen thưởng", proposed),
        Heading("V. Tồn tại, hạn chế và nguyên nhân"),
        *_list_or_blank(
            "Qua kiểm tra phong trào thi đua", describe_all_units(describe_shortcomings), empty=DOTS
        ),
        Heading(f"VI. {ahead}"),
        Line(DOTS),
        Heading("VII. Kiến nghị, đề xuất"),
        Line(DOTS),
        *facts.signed_by_chair("Như trên", facts.members),
    )


def _targets_met_table(facts: DocumentData) -> Block:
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
            item.name_vi,
            facts.formatter.target(item.sense, item.value, item.measure),
            f"{len(item.results) or SHORT_BLANK}",
            f"{sum(result.met for result in item.results)}" if item.results else SHORT_BLANK,
        )
        for place, item in enumerate(agreed.targets, 1)
    )
    return Table("Kết quả từng chỉ tiêu", columns, rows)


def _ranking_lines(facts: DocumentData) -> tuple[str, ...]:
    ranked, classes = ranking(facts.read, facts.cycle), classes_of(facts.read, facts.cycle)
    classed = (
        {item.unit: f", xếp loại {item.unit_class}" for item in classes.units} if classes else {}
    )
    return tuple(
        f"Hạng {line.rank}: {facts.formatter.name(line.unit)}, {facts.formatter.points(line.total)} điểm{classed.get(line.unit, '')}"
        for line in (ranked.rows if ranked else ())
    )
