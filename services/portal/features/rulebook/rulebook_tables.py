"""The tables of a cluster's rulebook."""

from collections.abc import Iterator
from dataclasses import replace

from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Row,
    Table,
    fields,
    format_value,
    number_cell,
)
from services.portal.features.rulebook.further_rules import folded_table
from services.portal.features.rulebook.stated_rules import question_names, stated_rulebook
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.features.rulebook.rulebook_cells import RulebookCells


def rulebook_tables(year: YearEditor, rulebook: RulebookCells) -> Iterator[Table]:
    t, criteria = year.t, rulebook.criteria
    sums = criteria.sums()
    totals = {points.key: sums.get(line["code"]) for line, _, points in criteria.lines}

    def with_sum(points: Cell) -> Cell:
        total = totals.get(points.key)
        value = points.value if points.text else total
        return replace(points, placeholder=format_value("number", total), value=value)

    rows = [
        Row(
            line["code"],
            [name, with_sum(points)],
            "section" if line["code"] in criteria.headings else "",
        )
        for line, name, points in criteria.rows
    ]
    rows += [Row("", [code, name, with_sum(points)]) for code, name, points in criteria.spare]
    total = number_cell(sums.get("", 0))
    link = t("Nhập từ tệp", "Import a file"), year.desk_url(f"nhap/bang-diem/{year.cycle}")
    if rulebook.reuse:
        note = t(
            "Bảng chấm điểm và cách biểu quyết dưới đây được điền sẵn theo năm trước, chưa có hiệu lực. Để thông qua, hãy đánh dấu ô này, hoặc sửa hay nhập bảng mới, rồi ký.",
            "The scoring table and voting rules below are prefilled from last year, and are not in force. To adopt them, tick this box, or edit or import the table, and sign.",
        )
        yield fields(t("Quy chế năm trước", "Last year's rules"), rulebook.reuse, note=note)
    yield Table(
        t("Bảng chấm điểm", "Scoring table"),
        [*rows, Row(t("Tổng", "Total"), [Cell(), total], "total")] if rows else [],
        [[*map(Heading, (t("Số", "No."), *criteria.labels))]],
        links=[] if rulebook.lock_reason else [link],
    )
    yield from rulebook.items.tables(year)
    if rulebook.settings:
        settings = rulebook.settings._replace(hands=_with_limit(year, rulebook.settings.hands))
        yield fields(t("Quy chế của Cụm", "The cluster's rules"), *settings)
    if rulebook.further:
        title = t("Quy định khác của Cụm", "The cluster's other rules")
        yield folded_table(title, rulebook.further, "quy-dinh-cum")
    yield from stated_rulebook(year)


def _with_limit(year: YearEditor, hands: Cell) -> Cell:
    """Return the cell that allows a show of hands, with the questions to which that is limited."""
    rulebook = year.frame.rulebook
    if rulebook is None or not rulebook.by_hands:
        return hands
    names = question_names(year)
    asked = [question.about for question in rulebook.voting.questions if question.about in names]
    allowed = [about for about in asked if about in rulebook.by_hands]
    if allowed == asked:
        return hands
    listed = "; ".join(names[about] for about in allowed) or year.t("không nội dung nào", "none")
    return replace(hands, note=f"{year.t('Chỉ với', 'Only for')}: {listed}.")
