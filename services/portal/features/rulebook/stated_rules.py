"""The rules that apply but have no cell, because only a form, a file or a program sets them. The tab states them in words."""

from collections.abc import Iterable, Iterator
from decimal import Decimal
from typing import get_args

from services.portal.core.workspace.cells import Cell, Row, Table, Threshold, format_value
from thidua.contracts.rulebook import (
    Band,
    CriterionV3,
    DeadlineName,
    Ladder,
    Question,
    Requirements,
    ScoringTableV5,
    TitleV3,
)
lazy from services.portal.core.workspace.editor import YearEditor
lazy from thidua.contracts.units import RegulationIssuedV4, RulebookAdoptedV5

_Statement = tuple[str, Iterable[str]]
"""What a rule is about, and its sentences."""


def stated_rulebook(year: YearEditor) -> Iterator[Table]:
    """Yield the tables of the cluster's further rules."""
    rulebook = year.frame.rulebook
    if rulebook is None:
        return
    t = year.t
    conditions = t("Điều kiện khác để được xét", "Further conditions for a title")
    yield from _table(conditions, "dieu-kien", _minimums(year, rulebook.requirements), folded=False)
    scoring = t("Cách tính điểm từng tiêu chí", "How each criterion is scored")
    yield from _table(scoring, "cach-tinh-diem", _scoring(year, rulebook.scoring))
    voting = t("Cách biểu quyết từng nội dung", "How each question is voted on")
    yield from _table(voting, "cach-bieu-quyet", _voting(year, rulebook))


def stated_regulation(year: YearEditor) -> Iterator[Table]:
    """Yield the table of the authority's further rules."""
    if year.regulation is not None:
        title = year.t("Chi tiết về danh hiệu và thời hạn", "Details of the titles and deadlines")
        yield from _table(title, "chi-tiet-quy-dinh", _regulation(year, year.regulation))


def question_names(year: YearEditor) -> dict[str, str]:
    """Return the names of the year's titles and elections. A rulebook can still have a question on a removed title."""
    titles = year.regulation.titles if year.regulation else ()
    names = {title.code: year.t(title.name_vi, title.name_en) for title in titles}
    for office in ("chair", "deputy"):
        names[office] = f"{year.t('Bầu', 'Election:')} {year.formatter.label('office', office)}"
    return names


def _table(
    title: str, download: str, statements: Iterable[_Statement], *, folded: bool = True
) -> Iterator[Table]:
    texts = ((about, " ".join(sentences)) for about, sentences in statements)
    if rows := [Row(about, [Cell(text)]) for about, text in texts if text]:
        yield Table(title, rows, download=download, is_folded=folded)


def _number(value: Decimal) -> str:
    return format_value("number", value)


def _minimums(year: YearEditor, required: Requirements) -> Iterator[_Statement]:
    label = year.formatter.label
    if required.minimum_total is not None:
        points = _number(required.minimum_total)
        text = year.t(f"Tổng điểm từ {points} trở lên.", f"A total of at least {points}.")
        yield label("rule", "minimum-total"), [text]
    if months := required.minimum_months:
        text = year.t(
            f"Đơn vị đã hoạt động từ {months} tháng trở lên, tính đến hết năm thi đua.",
            f"The unit has existed for at least {months} months by the end of the year.",
        )
        yield label("rule", "minimum-months"), [text]


def _scoring(year: YearEditor, table: ScoringTableV5) -> Iterator[_Statement]:
    for line in table.criteria:
        yield f"{line.code} {line.name_vi}", _criterion(year, line)
    if any(line.target is not None or line.exempt for line in table.criteria):
        about = year.t("Điểm tính theo tỷ lệ hoặc quy đổi", "Proportional and scaled points")
        rounding = year.formatter.label("rounding", table.rounding)
        yield about, [year.t(f"{rounding.capitalize()}.", f"Rounded {rounding}.")]


def _criterion(year: YearEditor, line: CriterionV3) -> Iterator[str]:
    t = year.t
    if line.section:
        yield f"{t('Mở đầu phần', 'Begins the part')} “{line.section}”."
    if line.group != line.code.partition(".")[0]:
        yield f"{t('Thuộc nhóm', 'In the group')} {line.group}."
    if line.ladder:
        yield _ladder(year, line.ladder)
    if line.bands:
        bands = "; ".join(map(_band, line.bands))
        yield f"{t('Điểm theo số liệu x', 'Points by the measured value x')}: {bands}."
    if line.target is not None:
        target = _number(line.target)
        yield t(
            f"Điểm theo tỷ lệ đạt được so với chỉ tiêu {target}.",
            f"Points in proportion to the target of {target}.",
        )
    if line.evidence:
        yield t("Phải có minh chứng.", "Evidence is required.")
    if line.exempt:
        names = ", ".join(map(year.formatter.name, line.exempt))
        yield f"{t('Không áp dụng cho', 'Does not apply to')} {names}."
    if line.guidance:
        yield line.guidance


def _ladder(year: YearEditor, ladder: Ladder) -> str:
    t = year.t
    steps = []
    for step in ladder.steps:
        delay = t(f"muộn đến {step.days} ngày", f"up to {step.days} days late")
        steps.append(f"{delay if step.days else t('đúng hạn', 'on time')}: {_number(step.points)}")
    steps.append(f"{t('muộn hơn', 'later')}: {_number(ladder.beyond)}")
    report = year.formatter.inline_label("report kind", ladder.report)
    return f"{t('Điểm theo ngày nộp', 'Points by the date of the')} {report} – {'; '.join(steps)}."


def _band(band: Band) -> str:
    above = "≤" if band.low_belongs else "<"
    below = "≤" if band.high_belongs else "<"
    return f"{_number(band.low)} {above} x {below} {_number(band.high)}: {_number(band.points)}"


def _voting(year: YearEditor, rulebook: RulebookAdoptedV5) -> Iterator[_Statement]:
    t = year.t
    rules = rulebook.voting
    names = question_names(year)
    for question in rules.questions:
        if question.about in names:
            by_hands = question.about in rulebook.by_hands
            yield names[question.about], _question(year, question, by_hands=by_hands)
    yield (
        t("Số đơn vị trong Ban kiểm phiếu", "Units on the counting board"),
        [f"{rules.board_size}"],
    )
    postponed = t(
        "Số lần được lùi giờ đóng một cuộc bỏ phiếu", "Times that a closing can be postponed"
    )
    yield postponed, [f"{rules.extensions}"]


def _question(year: YearEditor, question: Question, *, by_hands: bool) -> Iterator[str]:
    t = year.t
    label = year.formatter.label
    yield f"{label('question form', question.form).capitalize()}."
    share = question.threshold
    needed = format_value("share", Threshold(share.num, share.den, share.op))
    yield f"{t('Cần', 'Needs')} {needed} {t('trên', 'of')} {label('base', question.base)}."
    if question.places is not None:
        yield f"{t('Số đơn vị được chọn', 'Places')}: {question.places}."
    yield f"{t('Số vòng tối đa', 'Rounds at most')}: {question.rounds}."
    yield f"{t('Bỏ phiếu lại vẫn bằng phiếu', 'If a re-vote is tied too')}: {label('question tie', question.tie)}."
    if question.repeat == "last":
        yield t("Được bỏ phiếu lại để đổi ý.", "A vote can be changed.")
    else:
        yield t("Chỉ tính phiếu đầu tiên.", "Only the first vote counts.")
    if by_hands:
        yield t("Được biểu quyết giơ tay.", "A show of hands is allowed.")
    else:
        yield t("Không biểu quyết giơ tay.", "No show of hands.")


def _regulation(year: YearEditor, regulation: RegulationIssuedV4) -> Iterator[_Statement]:
    t = year.t
    label = year.formatter.label
    for title in regulation.titles:
        yield t(title.name_vi, title.name_en), _title(year, title)
    for name in get_args(DeadlineName):
        if deadline := getattr(regulation.deadlines, name):
            counts = label("limit counts", deadline.counts)
            about = f"{t('Hạn', 'Deadline')}: {label('deadline', name)}"
            yield about, [f"{t('Tính theo', 'Counts')} {counts}."]
    tie = label("council tie", regulation.council.tie)
    yield t("Khi Hội đồng bằng phiếu", "A tie in the council"), [f"{tie[0].upper()}{tie[1:]}."]
    allowed = t("Được.", "Allowed.") if regulation.outside_scorers else t("Không.", "Not allowed.")
    yield t("Cơ quan ngoài cụm chấm điểm", "Scoring by offices outside the cluster"), [allowed]


def _title(year: YearEditor, title: TitleV3) -> Iterator[str]:
    t = year.t
    kind = year.formatter.label("title kind", title.kind)
    yield f"{kind} ({title.kind_vi})." if title.kind_vi else f"{kind}."
    if title.state_level:
        yield t(
            "Cấp Nhà nước: Cụm đề nghị, không bỏ phiếu.", "State level: proposed, not voted on."
        )
    if title.holders:
        holders = {
            "unit": t("đơn vị", "units"),
            "division": t("tập thể thuộc đơn vị", "collectives within a unit"),
            "individual": t("cá nhân", "persons"),
        }
        yield f"{t('Chỉ tặng cho', 'Only for')} {', '.join(holders[one] for one in title.holders)}."
    if title.excludes:
        names = question_names(year)
        others = ", ".join(names.get(code, code) for code in title.excludes)
        yield f"{t('Không tặng cùng năm với', 'Not in the same year as')} {others}."
    if not title.council:
        yield t("Không cần Hội đồng bỏ phiếu.", "The council does not vote on it.")
