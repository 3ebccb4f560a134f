"""The papers of an inspection of the movement: its plan, and the minutes that the team and those it visited sign."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.documents.blocks import (
    DOTS,
    FEW,
    PERSON,
    Column,
    Heading,
    Items,
    Line,
    Signature,
    Table,
)
from services.portal.documents.papers.facts import in_full, paragraphs, signed
from services.reporting.projections.inspections import inspections_of

if TYPE_CHECKING:
    from services.portal.documents.blocks import Block, Paper
    from services.portal.documents.papers.facts import Facts
    from services.reporting.projections.inspections import Inspection


def planned(facts: Facts) -> list[str]:
    """The inspections of the year, held or not."""
    return [one.inspection for one in inspections_of(facts.read, facts.cycle)]


def inspection_plan(facts: Facts) -> Paper:
    """Who visits whom, when, and to look at what."""
    one = _inspection(facts)
    return facts.paper(
        "Kế hoạch kiểm tra phong trào",
        *facts.by_cluster("KH", "KẾ HOẠCH", f"Kiểm tra phong trào thi đua năm {facts.year_named}"),
        *_visit(facts, one, f"từ {in_full(one.starts)}"),
        Heading("III. Tổ chức thực hiện"),
        Line(
            "Đơn vị được kiểm tra chuẩn bị báo cáo, tài liệu theo các nội dung trên. Đoàn kiểm tra lập biên bản và gửi kết quả vào sổ thi đua."
        ),
        *facts.signed_by_chair(facts.members),
        source=f"kế hoạch ở mục {one.planned_at}",
    )


def inspection_minutes(facts: Facts) -> Paper:
    """What the team found and recommended; a form to take along while nothing is recorded."""
    one = _inspection(facts)
    visited = (Signature(("Đại diện", facts.unit(unit))) for unit in one.inspected)
    return facts.paper(
        "Biên bản kiểm tra phong trào",
        *facts.by_cluster("BB", "BIÊN BẢN", f"Kiểm tra phong trào thi đua năm {facts.year_named}"),
        *_visit(facts, one, in_full(one.held_on)),
        Heading("III. Kết quả kiểm tra"),
        *paragraphs(one.result),
        Heading("IV. Tồn tại, hạn chế và kiến nghị"),
        _shortcomings(facts, one),
        Heading("V. Ý kiến của đơn vị được kiểm tra"),
        Line(DOTS),
        Line(f"Biên bản được lập thành {FEW} bản, đã đọc lại cho các bên cùng nghe và ký."),
        *signed(*visited, Signature(("Trưởng đoàn kiểm tra",)), recipients=(facts.cluster,)),
        source=f"cuộc kiểm tra ở mục {one.recorded_at or one.planned_at}",
    )


def _inspection(facts: Facts) -> Inspection:
    every = inspections_of(facts.read, facts.cycle)
    return next(one for one in every if one.inspection == facts.about)


def _visit(facts: Facts, one: Inspection, when: str) -> tuple[Block, ...]:
    others = (
        f"{PERSON}, {facts.say.name(unit)}, thành viên" for unit in one.members if unit != one.lead
    )
    return (
        Heading("I. Thời gian, địa điểm, thành phần"),
        Line(f"1. Thời gian: {when}. Địa điểm: {one.place}."),
        Line("2. Đoàn kiểm tra:"),
        Items((f"{PERSON}, {facts.say.name(one.lead)}, Trưởng đoàn", *others)),
        Line(f"3. Đơn vị được kiểm tra: {'; '.join(map(facts.unit, one.inspected))}."),
        Heading("II. Nội dung kiểm tra"),
        Items(tuple(one.contents)) if one.contents else Line(DOTS),
    )


def _shortcomings(facts: Facts, one: Inspection) -> Block:
    if not one.shortcomings:
        return Line("Đoàn kiểm tra không ghi nhận tồn tại, hạn chế." if one.held_on else DOTS)
    columns = (
        Column("Đơn vị", 32),
        Column("Tồn tại, hạn chế", 51),
        Column("Kiến nghị", 51),
        Column("Hạn khắc phục", 26),
    )
    rows = tuple(
        (facts.say.name(lack.of), lack.found, lack.recommended, facts.say.day(lack.until))
        for lack in one.shortcomings
    )
    return Table("Hạn chế và kiến nghị", columns, rows)
