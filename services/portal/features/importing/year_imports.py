"""The imports into a cluster's year: its scoring table, its pledge's targets and its scores. They fill the draft and sign nothing."""

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from decimal import Decimal
from itertools import count, groupby
from typing import Final, cast

from pydantic import ValidationError
from pydantic_core import to_json

from services.pledges import queries as pledges
from services.portal.core.desk.task_cells import BONUS, MINUS
from services.portal.core.field_names import event_field, with_fields
from services.portal.core.workspace.cells import Cell, format_value, parse_value
from services.portal.core.workspace.draft import Change
from services.portal.core.workspace.editor import OFFICER, YearEditor
from services.portal.features.importing import criteria, targets
from services.portal.features.importing.class_bands import class_changes, read_classes
from services.portal.features.importing.other_clusters import sheets_to_set_aside
from services.portal.features.importing.outline import (
    CODE,
    GUIDANCE,
    MAXIMUM,
    NAME,
    CriteriaOutline,
)
from services.portal.features.importing.preview import DraftChange, ImportKind, Preview
from services.portal.features.importing.revised_criteria import keep_scored_criteria
from services.portal.features.importing.score_layouts import (
    KEYWORDS,
    PLAIN_COLUMNS,
    SIDES,
    ScoreLayouts,
    Sheet,
)
from services.portal.features.importing.scores import Scores, follows_table
from services.portal.features.importing.target_scopes import EVERY_UNIT, UNIT
from services.portal.features.pledge.text_cells import IMPORTED_TARGETS
from services.portal.features.rulebook.item_cells import ITEMS, item_fields
from services.portal.features.rulebook.rulebook_cells import IMPORTED_TABLE
from services.portal.features.rulebook.table_size import TableSize
from services.portal.features.scoring.score_column import AGREED, OWN
from services.portal.features.workspace.routes import plan_draft
from services.portal.importing.cells import Problem, format_number
from services.portal.importing.headers import keywords_of
from services.portal.importing.titles import check_titles
from services.portal.importing.unit_names import UnitMatcher
from services.units import queries as units
from thidua.contracts.pass_fail import is_pass_fail
from thidua.contracts.rulebook import AdjustmentItem, CriterionV3, ScoringTableV5
from thidua.deciding.namesakes import tell_apart
from thidua.excel.rules import Named
from thidua.excel.wording import comparable
from thidua.words.codes import Word
from thidua.words.plurals import format_count
from thidua_server.rules.points import is_measured
lazy from services.portal.importing.account import Account
lazy from services.portal.importing.tables import Table
lazy from thidua.contracts.pledges import TargetV2

_FINEST_STEP: Final = Decimal("0.01")
_COMPUTED_SCORING: Final = ("ladder", "bands", "evidence", "target", "exempt")
"""The fields of a criterion that no office table holds, and that an unchanged criterion therefore keeps."""
_INTO_DRAFT: Final = Word("Đưa vào bảng của năm", "Fill in the year's table")
_NOTHING: Final = Preview((), (), (), {})
_NOTABLE_PERCENT: Final = 50
"""The share of its room from which a table's guidance can be left out."""
_WITHOUT_GUIDANCE: Final = {"bo": Word("Bỏ hướng dẫn chấm", "Leave the guidance out")}
_GUIDANCE_CHOICES: Final = {
    "giu": Word("Giữ hướng dẫn chấm", "Keep the guidance"),
    **_WITHOUT_GUIDANCE,
}
_WHICH_TABLE: Final = {
    "nam": Word("Giữ bảng của năm", "Keep the year's table"),
    "tep": Word("Thay bằng bảng trong tệp", "Replace it with the file's"),
}


def reason_import_is_blocked(year: YearEditor, kind: ImportKind) -> str:
    """Return why the signer cannot import this kind of table into the year, or nothing."""
    if not year.is_editable:
        return year.t(
            "Sổ đang dùng bộ quy tắc cũ nên các bảng của năm chỉ để xem. Cơ quan chủ trì cần chuyển sang bộ quy tắc mới trước khi nhập từ tệp.",
            "The log uses older rules, so the year's tables are read-only. The authority must activate the new rules before a file can be imported.",
        )
    if kind is SCORES:
        return ""
    return _lock(year, IMPORTED_TABLE if kind is SCORING else IMPORTED_TARGETS, OFFICER)


def _lock(year: YearEditor, key: str, by: str) -> str:
    """Return who can change a cell, if the signer cannot. The cell does not exist until the year is set up."""
    return year.cells[key].lock_reason if key in year.cells else year.lock_reason(by)


def _named_members(year: YearEditor) -> list[Named]:
    names = {code: year.registry.units[code].names[-1] for code in year.members}
    members = []
    for code, shown in tell_apart(names).items():
        # Namesakes keep the name that they share, so that a file that has only this is asked about.
        other = shown.name_vi if shown == names[code] else names[code].short_vi
        members.append(Named(code=code, name=shown.short_vi, full=other))
    return members


def _check_titles(year: YearEditor, tables: Sequence[Table]) -> None:
    check_titles(
        tables,
        year.frame.year,
        year.registry.clusters[year.frame.cluster],
        year.formatter.terms.year_kind,
    )


def _drafted_table(year: YearEditor) -> ScoringTableV5 | None:
    """Return the year's scoring table. One that is only in the draft counts, even if the year cannot be opened yet."""
    imported, reused = year.cells.get(IMPORTED_TABLE), year.cells.get("quy-che/nhu-nam-truoc")
    recorded = year.request.ledger.frame(year.cycle).rulebook
    rulebook = year.frame.rulebook
    if imported and imported.value and rulebook == recorded:
        with suppress(ValidationError):
            return ScoringTableV5.model_validate_json(imported.text)
    if rulebook is None and reused and reused.value:
        rulebook = year.ledger.frame(year.frame.before).rulebook
    return rulebook.scoring if rulebook else None


def _read_table(year: YearEditor, source: CriteriaOutline) -> ScoringTableV5 | None:
    """Return the scoring table of an outline. What a file cannot say stays as in the year's table, or else last year's."""
    reading = criteria.read_criteria(source)
    last_year = year.ledger.frame(year.frame.before).rulebook
    earlier = _drafted_table(year) or (last_year and last_year.scoring)
    old = {(comparable(x.name_vi), x.maximum): x for x in earlier.criteria} if earlier else {}
    lines, members = [], set(year.members)
    for line in reading.criteria:
        same = old.get((comparable(line.name_vi), line.maximum), line)
        kept = {name: getattr(same, name) for name in _COMPUTED_SCORING}
        kept["exempt"] = tuple(unit for unit in same.exempt if unit in members)
        lines.append(with_fields(line, kept))
    fits = earlier and not any(line.maximum % earlier.step for line in lines)
    # Iterating over a model would also yield its cached properties.
    values = (earlier.model_dump(exclude_none=True) if earlier else {}) | {
        "total": reading.total,
        "step": earlier.step if earlier and fits else _FINEST_STEP,
        "criteria": lines,
        "capped": reading.capped,
    }
    values |= {} if reading.bonus_cap is None else {"bonus_cap": reading.bonus_cap}
    if items := reading.adjustment_items:
        known = [*earlier.adjustments.values()] if earlier else []
        values |= item_fields(_with_known_codes(items, known))
        if any(
            (x or 0) % cast("Decimal", values["step"])
            for item in items
            for x in (item.points, item.maximum)
        ):
            values["step"] = _FINEST_STEP
    try:
        table = ScoringTableV5.model_validate_json(to_json(values, exclude_none=True))
    except ValidationError as error:
        if not source.account.doubts:
            fault = error.errors()[0]
            detail = f"{'/'.join(map(str, fault['loc']))} {fault['msg']}".strip()
            problem = Problem(
                f"Bảng này không hợp lệ khi ghép với quy chế của năm ({detail}).",
                f"This table is not valid together with the year's rules ({detail}).",
            )
            if fault["loc"] == ("total",):
                problem = Problem(
                    "Tổng điểm phải lớn hơn 0 và nhỏ hơn 100.000.",
                    "The total must be above 0 and below 100,000.",
                )
            source.account.ask(problem)
        return None
    table = keep_scored_criteria(year, source.account, table, _drafted_table(year))
    return _fitted(table, source.account)


def _size(table: ScoringTableV5) -> TableSize:
    return TableSize.of(table.model_dump(mode="json", exclude_none=True, exclude_unset=True))


def _fitted(table: ScoringTableV5, account: Account) -> ScoringTableV5:
    """Return the table, without its guidance if the user chooses that. One that the log cannot take is in doubt."""
    size = _size(table)
    if size.percent < _NOTABLE_PERCENT:
        return table
    guidance = {"criteria": {"__all__": {"guidance"}}}
    text = table.model_dump_json(exclude=guidance, exclude_none=True, exclude_unset=True)
    bare = ScoringTableV5.model_validate_json(text)
    if not _size(bare).fits:
        vi, en = _size(bare).excess[:2]
        if size.longest_guidance:
            vi, en = (
                f"Bỏ hướng dẫn chấm cũng chưa đủ. Khi đã bỏ: {vi}",
                f"Leaving out the guidance is not enough. Without it: {en}",
            )
        account.ask(Problem(vi, en))
    elif not size.fits:
        if account.ask(Problem(*size.excess[:2]), _WITHOUT_GUIDANCE, guess=""):
            return bare
    elif size.longest_guidance:
        choice = account.assume(Problem(*size.usage[:2]), _GUIDANCE_CHOICES, "giu")
        return bare if choice in _WITHOUT_GUIDANCE else table
    return table


def _with_known_codes(
    items: Sequence[AdjustmentItem], earlier: Sequence[AdjustmentItem]
) -> list[AdjustmentItem]:
    """Return the items with the codes of their namesakes in *earlier*, to which recorded points refer."""
    old = {(item.kind, comparable(item.name_vi)): item.code for item in earlier}
    used, result = {item.code for item in earlier}, []
    for item in items:
        codes = (f"{criteria.ITEM_STEMS[item.kind]}-{number}" for number in count(1))
        free = next(code for code in codes if code not in used)
        used.add(code := old.pop((item.kind, comparable(item.name_vi)), free))
        result.append(with_fields(item, {"code": code}))
    return result


def _replacing(year: YearEditor, key: str, value: str, *rows: str) -> list[DraftChange]:
    """Return the changes that put a whole table into the draft, and drop the edits of its former *rows*."""
    return [*((other,) for other in year.draft if other.startswith(rows)), (key, value)]


def _superseded_item_rows(year: YearEditor, table: ScoringTableV5) -> Iterator[str]:
    """Yield the typed rows of bonus and minus items that would repeat an item of *table*, or undo the file's."""
    drafted = _drafted_table(year)
    keeps_items = drafted is not None and drafted.adjustments == table.adjustments
    names = {comparable(item.name_vi) for item in table.adjustments.values()}
    for row in {key.rpartition("/")[0] for key in year.draft if key.startswith(f"{ITEMS}/")}:
        code = row.removeprefix(f"{ITEMS}/")
        if code.startswith("+"):
            name = year.cells.get(f"{row}/ten")
            is_kept = name is None or comparable(name.text) not in names
        else:
            is_kept = keeps_items and code in table.adjustments
        if not is_kept:
            yield f"{row}/"


def _table_changes(year: YearEditor, table: ScoringTableV5) -> list[DraftChange]:
    recorded = year.request.ledger.frame(year.cycle).rulebook
    text = table.model_dump_json(exclude_none=True, exclude_unset=True)
    changes = _replacing(
        year, IMPORTED_TABLE, text, "tieu-chi/", *_superseded_item_rows(year, table)
    )
    is_same = recorded is not None and recorded.scoring.model_dump() == table.model_dump()
    return [*changes[:-1], (IMPORTED_TABLE,)] if is_same else changes


def _preview_scoring_table(year: YearEditor, account: Account) -> Preview:
    members = _named_members(year)
    matcher = UnitMatcher(members, keywords_of(criteria.FIELDS))
    aside = sheets_to_set_aside(account.grids, matcher, len(members), KEYWORDS)
    tables = criteria.find_scoring_tables(account, matcher.whole, aside)
    _check_titles(year, tables)
    table = _read_table(year, CriteriaOutline.of_tables(tables)) if tables else None
    if table is None:
        return _NOTHING
    rows: list[tuple[str, ...]] = []
    for line in table.criteria:
        rows += [(line.section,)] if line.section else []
        rows.append((line.code, line.name_vi, _points(year, line.maximum), line.guidance or ""))
    rows += _item_rows(year, table)
    classes = read_classes(account)
    rows += [(year.t("Xếp loại", "Classes"),)] * bool(classes)
    rows += (("", one.name_vi, "", f"≥ {format_value('number', one.least)}") for one in classes)
    return Preview(
        _table_figures(year, table),
        [Word("Số", "No."), NAME.label, MAXIMUM.label, GUIDANCE.label],
        rows,
        {year.cycle: [*_table_changes(year, table), *class_changes(year, classes)]},
    )


def _item_rows(year: YearEditor, table: ScoringTableV5) -> Iterator[tuple[str, ...]]:
    t = year.t
    headings = {"bonus": t("Điểm thưởng", "Bonus points"), "minus": t("Điểm trừ", "Minus points")}
    for kind, items in groupby(table.adjustments.values(), lambda item: item.kind):
        yield (headings[kind],)
        for item in items:
            each, most = (_points(year, x) if x else "" for x in (item.points, item.maximum))
            rule = (
                t(f"Mỗi lần {each} điểm", f"{each} points each time")
                if each
                else t(f"Chấm từ 0 đến {most} điểm", f"Any points up to {most}")
            )
            yield "", item.name_vi, most, rule


def _points(year: YearEditor, points: Decimal) -> str:
    return year.formatter.points(str(points))


def _table_figures(year: YearEditor, table: ScoringTableV5) -> list[tuple[Word, object]]:
    figures: list[tuple[Word, object]] = [
        (Word("Tiêu chí được chấm", "Scored criteria"), len(table.lines)),
        (Word("Tổng điểm chuẩn", "Total"), _points(year, table.total)),
    ]
    if table.bonus_cap is not None:
        figures.append(
            (Word("Điểm thưởng tối đa", "Bonus at most"), _points(year, table.bonus_cap))
        )
    size = _size(table)
    figures.append((Word("Dung lượng đã dùng", "Room used"), f"{size.percent}%"))
    if size.longest_guidance:
        figures.append((Word("Hướng dẫn dài nhất", "Longest guidance"), size.longest_guidance))
    return figures


def _preview_scores(year: YearEditor, account: Account) -> Preview:
    if not year.members:
        # Otherwise each unit's columns would be a question.
        account.ask(
            Problem(
                "Cụm không có thành viên nào trong năm này. Hãy thêm thành viên, hoặc đính chính ngày bắt đầu của cụm, của các đơn vị và ngày tham gia cụm ở trang Sửa sai sót.",
                "The cluster has no members in this year. Add them, or correct the first days of the cluster, its units and their memberships under Corrections.",
            )
        )
        return _NOTHING
    code = year.request.code
    # Whoever may enter other units' scores must say whose a nameless sheet is.
    is_alone = code in year.members and all(
        year.lock_reason(unit) for unit in year.members if unit != code
    )
    layouts = ScoreLayouts(
        account, _named_members(year), code if is_alone and year.lock_reason(OFFICER) else None
    )
    _check_titles(year, layouts.tables)
    sheets = list(layouts.sheets())
    table, is_from_file = _table_for_scores(year, account, sheets) if sheets else (None, False)
    if table is None:
        return _NOTHING

    def computed(unit: str, side: str, line: CriterionV3, value: Decimal | None) -> Decimal | None:
        cell = year.cells.get(f"{side}/{unit}/{line.code}")
        value = cell.value if value is None and cell else value
        return units.prescribed_points(year.ledger.units, year.cycle, unit, line, value)

    scores = Scores(account, table, computed, _FINEST_STEP if is_from_file else None)
    for sheet in sheets:
        scores.read(sheet)
    scores.rounding.report(account, scores.totals, year.formatter.name)
    _describe_scores(account, scores)
    numbers = [entry.value for entry in scores.entries.values() if isinstance(entry.value, Decimal)]
    if is_from_file and any(number % table.step for number in numbers):
        table = with_fields(table, {"step": _FINEST_STEP})
    values = list(_permitted_values(year, scores))
    filled = {key for key, *_ in values}
    stale = [(key,) for key in year.draft if _is_left_over(key, filled, scores)]
    changes = [*(_table_changes(year, table) if is_from_file else ()), *stale, *values]
    if stale:
        account.note(
            f"Sẽ xóa {len(stale)} ô trong bản nháp chưa ký của các đơn vị này, vì tệp không có các ô đó.",
            f"These units' unsigned values that the file does not have are cleared. Cells affected: {len(stale)}.",
        )
    if replaced := sum(
        key in year.draft and year.draft[key].typed not in text for key, *text in values
    ):
        account.note(
            f"Tệp sẽ thay {replaced} ô đang có nội dung khác trong bản nháp chưa ký.",
            f"The file replaces different values in the unsigned draft. Cells affected: {replaced}.",
        )
    scores.check_figures(lambda: _ranks_with(year, changes, scores), year.formatter.name)
    _add_recorded_points(year, scores)
    if not values and not account.doubts:
        account.ask(
            Problem(
                "Tệp không có điểm nào mà bạn nhập được.",
                "The file has no scores that you can enter.",
            )
        )
    listed = [unit for unit in year.members if any((unit, side) in scores.totals for side in SIDES)]

    def summary(unit: str, side: str) -> str:
        if (unit, side) not in scores.totals:
            return ""
        found, all_lines = len(scores.points[unit, side]), len(table.criteria_for_unit(unit))
        partial = (
            f" ({found}/{all_lines} {year.t('tiêu chí', 'criteria')})" if found < all_lines else ""
        )
        return _points(year, scores.totals[unit, side]) + partial

    def place(unit: str) -> str:
        ranks = ((label, scores.rank(unit, side)) for side, label in SIDES.items())
        return "; ".join(f"{year.t(label.vi, label.en)}: {rank}" for label, rank in ranks if rank)

    return Preview(
        [
            (Word("Đơn vị", "Units"), len(listed)),
            (Word("Ô sẽ điền", "Cells to fill"), len(values)),
            *(_table_figures(year, table) if is_from_file else ()),
        ],
        [Word("Đơn vị", "Unit"), *SIDES.values(), Word("Thứ tự theo điểm", "Place by points")],
        [
            (year.formatter.name(unit), *(summary(unit, side) for side in SIDES), place(unit))
            for unit in listed
        ],
        {year.cycle: changes},
    )


def _describe_scores(account: Account, scores: Scores) -> None:
    """Say in the summary whose scores each table gives, who gave them, and for how many criteria."""
    scored: dict[int, dict[str, set[str]]] = {}
    names: dict[int, set[str]] = {}
    for key, entry in scores.entries.items():
        side, unit, name = key.split("/")
        if side in SIDES:
            scored.setdefault(entry.cell.grid.number, {}).setdefault(side, set()).add(unit)
            names.setdefault(entry.cell.grid.number, set()).add(name)
    lines = scores.table.lines
    for number, sides in scored.items():
        found = len(names[number] & lines.keys())
        vi = "; ".join(
            f"điểm {SIDES[side].vi} của {len(own)} đơn vị" for side, own in sides.items()
        )
        en = "; ".join(
            f"{SIDES[side].en.lower()}s of {format_count(len(own), 'unit')}"
            for side, own in sides.items()
        )
        account.contents[number] = Word(
            f"{vi}; {found}/{len(lines)} tiêu chí", f"{en}; {found} of {len(lines)} criteria"
        )
    for number, table in account.tables.items():
        if scored and number not in scored:
            table.doubt_empty_result()


def _is_left_over(key: str, filled: set[str], scores: Scores) -> bool:
    """Return whether a draft's cell is in a column that the file fills, and would change the file's total."""
    side, _, rest = key.partition("/")
    unit, _, name = rest.partition("/")
    # A measured value stays, because the file's points were compared with it.
    return (
        (unit, side) in scores.totals
        and key not in filled
        and name not in scores.points[unit, side]
        and any(f"{side}/{unit}/{code}" in filled for code in scores.points[unit, side])
    )


def _add_recorded_points(year: YearEditor, scores: Scores) -> None:
    """Add to each total the signed values that the file does not have, which therefore stay, and say so."""
    kept: dict[tuple[str, str], dict[str, Cell]] = {}
    for key, cell in year.cells.items():
        side, _, rest = key.partition("/")
        unit, _, name = rest.partition("/")
        if (unit, side) in scores.totals and cell.recorded_text and key not in scores.entries:
            kept.setdefault((unit, side), {})[name] = cell
    table = scores.table
    for (unit, side), cells in kept.items():
        points, lines = dict(scores.points[unit, side]), table.criteria_for_unit(unit)
        bonus, minus = (
            scores.extras[unit, side].get(kind, Decimal(0)) for kind in ("bonus", "minus")
        )
        listed = []
        for name, cell in cells.items():
            value = parse_value(cell.kind, cell.recorded_text, cell.options)
            if name in points or not value:
                continue
            kind = event_field(cell.recorded_item.data, "kind") if cell.recorded_item else None
            if name in lines:
                line = lines[name]
                value = scores.computed(unit, side, line, value) if is_measured(line) else value
                points[name] = value or Decimal(0)
            elif side == OWN or kind == "bonus":
                bonus += value
            elif name not in table.lines and kind is not None:
                minus += value
            listed.append(f"{cell.label} {cell.recorded_text}")
        if listed:
            base = table.scale_to_table_total(unit, table.sum_points(points))
            total = base + min(bonus, bonus if table.bonus_cap is None else table.bonus_cap) - minus
            own, scores.totals[unit, side] = scores.totals[unit, side], total
            scores.points[unit, side] = points
            scores.account.note(
                f"Sổ vẫn giữ điểm đã ký mà tệp không có ({'; '.join(listed)}), nên tổng sẽ là {format_number(total)}, còn theo tệp là {format_number(own)}. Muốn bỏ, hãy xóa ô đó trên bảng.",
                f"Signed points that the file does not have stay ({'; '.join(listed)}), so the total will be {total.normalize():f}; the file's is {own.normalize():f}. To remove them, clear their cells in the table.",
            )


def _table_for_scores(
    year: YearEditor, account: Account, sheets: Sequence[Sheet]
) -> tuple[ScoringTableV5 | None, bool]:
    """Return the scoring table to read the scores with, and whether it comes from the file."""
    table, source, lock = (
        _drafted_table(year),
        sheets[0].source,
        _lock(year, IMPORTED_TABLE, OFFICER),
    )
    is_offered = not lock and any(item.points for item in source.items)
    if table is not None:
        if not is_offered or follows_table(source, table):
            return table, False
        problem = Problem(
            "Tiêu chí hoặc điểm tối đa trong tệp khác với bảng chấm điểm của năm.",
            "The file's criteria or maximum points differ from the year's scoring table.",
        )
        answer = account.ask(problem, _WHICH_TABLE, guess="")
        if answer != "tep":
            return table if answer else None, False
    elif not is_offered:
        account.ask(
            Problem(
                "Năm này chưa có bảng chấm điểm, và không lấy được bảng đó từ tệp này. Nếu đã chọn đúng tệp, Cụm trưởng cần nhập bảng đó ở thẻ Quy chế trước.",
                "This year has no scoring table yet, and this file cannot supply it. If it is the right file, the chair must enter the table on the Rules tab first.",
            )
        )
        return None, False
    account.note(
        "Bảng chấm điểm của năm cũng lấy từ tệp này.",
        "The year's scoring table is taken from this file too.",
    )
    return _read_table(year, source), True


def _permitted_values(year: YearEditor, scores: Scores) -> Iterator[DraftChange]:
    """Yield the values that the signer may change, and say why the others are left out."""
    extras = {BONUS, MINUS, *scores.table.adjustments}
    for key, (value, source) in scores.entries.items():
        side, unit, name = key.split("/")
        cell, text = (
            year.cells.get(key),
            format_value("line" if isinstance(value, str) else "number", value),
        )
        lock = _lock(
            year,
            key if cell else f"{OWN}/{unit}/{name}" if side != AGREED else key,
            OFFICER if side == AGREED else unit,
        )
        claim = scores.entries.get(f"{OWN}/{unit}/{name}")
        # No bonus is the same as a blank, unless it answers a claim or replaces a figure.
        is_blank = (
            name in extras
            and not value
            and not (cell and cell.text)
            and not (claim and claim.value)
        )
        if lock and not is_blank and not (cell and cell.text == text):
            scores.account.marks[source.position] = Word(lock, lock)
            scores.account.note(
                f"Có ô không được nhập: {lock}", f"Some cells are not imported: {lock}"
            )
        elif not lock and not is_blank:
            yield key, text


def _ranks_with(
    year: YearEditor, changes: Sequence[DraftChange], scores: Scores
) -> Mapping[str, int]:
    """Return the ranks that the year would have with *changes*, for the units whose totals are then the file's."""
    draft = dict(year.draft)
    for key, *text in changes:
        draft.pop(key, None)
        draft |= {key: Change(text[0])} if text else {}
    after = YearEditor(year.request, year.live, year.cycle, draft, page=None)
    plan_draft(after)
    standings = units.standings(after.ledger.units, year.cycle, year.request.now)
    rows = standings.ranking.rows if standings else ()
    return {
        row.unit: row.rank for row in rows if row.total == scores.totals.get((row.unit, AGREED))
    }


def _preview_targets(year: YearEditor, account: Account) -> Preview:
    state = year.request.ledger.pledges
    current = pledges.latest_draft(state, year.cycle)
    earlier = current or pledges.latest_draft(state, year.frame.before)
    members = _named_members(year)
    tables = targets.find_target_tables(account, members)
    _check_titles(year, tables)
    imported = _reuse_existing_codes(
        targets.read_targets(account, tables, members),
        earlier.targets if earlier else (),
        year.members,
    )
    text = json.dumps(
        [target.model_dump(mode="json", exclude_none=True) for target in imported],
        ensure_ascii=False,
    )
    return Preview(
        [(Word("Chỉ tiêu", "Targets"), len(imported))],
        [targets.NAME.label, targets.VALUE.label, UNIT.label],
        [
            (
                item.name_vi,
                year.target_wording.target(item),
                ", ".join(map(year.formatter.name, item.of))
                or year.t(EVERY_UNIT.vi, EVERY_UNIT.en),
            )
            for item in imported
        ],
        {year.cycle: _replacing(year, IMPORTED_TARGETS, text, "chi-tieu/")},
    )


def _reuse_existing_codes(
    imported: Sequence[TargetV2], earlier: Sequence[TargetV2], members: Sequence[str]
) -> tuple[TargetV2, ...]:
    """
    Return the imported pledge targets with their codes assigned.

    A target with the same name as one in the earlier pledge keeps that target's code, so that years can be
    compared. It keeps the scope too, unless the file assigns targets to units.
    """
    names = [comparable(target.name_vi) for target in earlier]
    has_scopes = any(target.of for target in imported) or len(set(names)) < len(names)

    def key(target: TargetV2) -> tuple[str, bool, tuple[str, ...]]:
        return comparable(target.name_vi), is_pass_fail(target), target.of if has_scopes else ()

    old = {key(target): target for target in earlier}
    used = {target.target for target in earlier}
    free = (code for number in count(1) if (code := f"chi-tieu-{number}") not in used)
    result = []
    for target in imported:
        same = old.pop(key(target), None)
        update = (
            {"target": next(free)}
            if same is None
            else {
                "target": same.target,
                "years": same.years,
                "of": tuple(unit for unit in same.of if unit in members),
            }
        )
        result.append(with_fields(target, update))
    return tuple(result)


SCORING: Final = ImportKind(
    "bang-diem",
    Word("Nhập bảng tiêu chí chấm điểm", "Import the scoring table"),
    Word("Các tiêu chí chấm điểm", "The scoring criteria"),
    Word(
        "Cần tên tiêu chí và điểm tối đa. Giữ nguyên cách đánh số, dòng đề mục, dòng tổng và cột hướng dẫn chấm.",
        "It needs the criteria and their maximum points. Leave the numbering, headings, totals and guidance as they are.",
    ),
    "STT\tNội dung\tĐiểm chuẩn\nI\tThực hiện nhiệm vụ\t60\n1\tHoàn thành kế hoạch\t40\n2\tBáo cáo đúng hạn\t20",
    "quy-che",
    _INTO_DRAFT,
    (CODE, NAME, MAXIMUM, GUIDANCE),
)
TARGETS: Final = ImportKind(
    "chi-tieu",
    Word("Nhập chỉ tiêu giao ước", "Import the pledge's targets"),
    Word("Các chỉ tiêu giao ước", "The pledge's targets"),
    Word(
        "Mỗi chỉ tiêu một dòng, có mức phấn đấu và đơn vị tính.",
        "One row per target, with its value and unit of measure.",
    ),
    "Chỉ tiêu\tĐơn vị tính\tMức phấn đấu\nHồ sơ giải quyết đúng hạn\t%\t98\nSố vụ vi phạm\tvụ\tkhông quá 2",
    "giao-uoc",
    _INTO_DRAFT,
    (targets.NAME, targets.MEASURE, targets.VALUE, UNIT),
)
SCORES: Final = ImportKind(
    "diem",
    Word("Nhập điểm từ tệp", "Import scores"),
    Word("Điểm của các đơn vị", "The units' scores"),
    Word(
        "Chọn bảng tổng hợp điểm, hoặc bảng tự chấm của một hay nhiều đơn vị.",
        "Choose the consolidated sheet, or the own workbooks of one or more units.",
    ),
    "STT\tNội dung\tĐiểm chuẩn\tSở Nội vụ\tSở Tài chính\n1\tHoàn thành kế hoạch\t40\t38\t39,5",
    "diem",
    _INTO_DRAFT,
    PLAIN_COLUMNS,
)
YEAR_IMPORTS: Final[Mapping[ImportKind, Callable[[YearEditor, Account], Preview]]] = {
    SCORING: _preview_scoring_table,
    TARGETS: _preview_targets,
    SCORES: _preview_scores,
}
