"""Definitions of the spreadsheet forms: their columns, and how rows are grouped into events and events split into rows."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Final, cast

from thidua.contracts import EventData
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.pass_fail import is_pass_fail
from thidua.excel import columns as c
from thidua.excel import records
from thidua.excel.columns import Column
from thidua.excel.records import Row, Values, Wrong
from thidua.excel.rules import Kind, Rules
from thidua.text import display_number

RULES_SHEET: Final = "_thidua"
GUIDE_SHEET: Final = "Hướng dẫn"
MAGIC: Final = "thidua-excel"
CHUNK: Final = 30_000
"""The number of characters of the serialised rules stored in each cell of the hidden sheet."""
HEADING_ROW: Final = 3
"""The 1-based number of the heading row in a generated workbook."""


@dataclass(frozen=True, slots=True)
class Form:
    """
    The definition of one kind of spreadsheet form.

    Rows with equal values in the columns listed in ``record`` make one event; if the list is empty, each row
    is an event. If ``whole`` is true, an event must include every row that the template lists. The function
    ``again`` returns an event's identity: a later event with the same identity replaces the earlier one.
    """

    kind: Kind
    sheet: str
    title: str
    wire_type: str
    columns: tuple[Column, ...]
    record: tuple[str, ...]
    compose: Callable[[Rules, list[Row]], Values]
    judge: Callable[[Rules, list[Row]], Iterator[Wrong]]
    spread: Callable[[Any], list[Values]]
    listed: Callable[[Rules], list[Values]]
    again: Callable[[Any], tuple[object, ...]]
    whole: bool = False
    spare: int = 200

    @property
    def word(self) -> str:
        """The short name of the form's event type, such as ``report-submitted``."""
        return self.wire_type.split(".")[2]


def _target_measure_lookup(key: str) -> Callable[[Rules, Mapping[str, Any]], str | None]:
    """
    Return a function that finds the unit of measure of the target that a spreadsheet row refers to.

    The argument *key* names the column that holds the target's code.
    """

    def measure_of_row(rules: Rules, values: Mapping[str, Any]) -> str | None:
        return next(
            (target.measure for target in rules.targets if target.code == values.get(key)), None
        )

    return measure_of_row


def _percent_unit_of_measure(_rules: Rules, _values: Mapping[str, Any]) -> str:
    return "%"


def _criterion_unit_of_measure(rules: Rules, values: Mapping[str, Any]) -> str:
    """Return the unit of a criterion's measured value: percent, unless its target is an absolute figure."""
    line = next((item for item in rules.criteria if item.code == values.get("criterion")), None)
    return "%" if line is None or line.target in {None, 100} else "đơn vị tính của chỉ tiêu"


def _single_unit_code(rules: Rules) -> str | None:
    return rules.units[0].code if len(rules.units) == 1 else None


_UNIT: Final = Column(
    "unit", "Đơn vị", c.name, "Chọn đơn vị.", choice="unit", needed=True, frame=True, width=28,
    default=_single_unit_code,
)  # fmt: skip
_NOTE: Final = Column("note", "Giải trình", c.text, "Giải trình, nếu có.", width=40)
_EVIDENCE: Final = Column(
    "evidence", "Minh chứng", c.hashes,
    "Tên các tệp minh chứng đặt cạnh tệp này, cách nhau bằng dấu chấm phẩy.", files=True, width=30,
)  # fmt: skip


FORMS: Final[dict[Kind, Form]] = {
    form.kind: form
    for form in (
        Form(
            "dang-ky", "Đăng ký thi đua", "Đăng ký tham gia thi đua", u.ParticipationRegistered.TYPE,
            (
                _UNIT,
                Column("title", "Danh hiệu, hình thức", c.name, "Mỗi danh hiệu một dòng.", choice="title", width=34),
                Column("who", "Đối tượng", c.name, "Để trống: tập thể đơn vị.", choice="who", width=24),
                Column("number", "Số lượng", c.whole, "Để trống: 1.", width=10),
                Column("goal", "Chỉ tiêu phấn đấu", c.text, "Mỗi chỉ tiêu một dòng.", width=50),
                Column("women_percent", "Tỷ lệ nữ (%)", c.points, "Ghi ở dòng đầu của đơn vị, ví dụ 42,5.", shared=True, width=12, measure=_percent_unit_of_measure),
            ),
            ("unit",), records.registration, records.registration_judged, records.registration_spread, lambda _: [],
            lambda data: (data.unit,),
        ),
        Form(
            "bao-cao", "Số liệu báo cáo", "Số liệu báo cáo sáu tháng, năm", u.ReportSubmittedV3.TYPE,
            (
                _UNIT,
                Column("report", "Kỳ báo cáo", c.name, "Chọn kỳ báo cáo ở mỗi dòng có số liệu.", choice="report", needed=True, width=20),
                Column("summary", "Tóm tắt", c.text, "Ghi ở dòng đầu của đơn vị.", shared=True, width=44),
                Column("figure", "Chỉ tiêu", c.name, "Chọn, hoặc ghi mã của số liệu khác.", choice="target", open=True, frame=True, width=36),
                Column("value", "Số liệu", c.figure, "Để trống: không báo cáo chỉ tiêu này.", width=12, measure=_target_measure_lookup("figure")),
                Column("file_name", "Tệp minh chứng", c.name, "Tên tệp, đặt cạnh tệp này.", files=True, width=30),
                Column("file_bytes", "Số byte", c.whole, "Không cần ghi.", hidden=True, width=12),
                Column("file_sha256", "Mã băm SHA-256", c.one_hash, "Không cần ghi.", hidden=True, width=24),
                Column("file_criterion", "Tiêu chí của tệp", c.name, "Tiêu chí mà tệp chứng minh, nếu có.", choice="criterion", width=30),
            ),
            ("unit", "report"), records.report, records.report_judged, records.report_spread,
            lambda rules: [{"unit": unit.code, "figure": one.code} for unit in rules.units for one in rules.targets if one.concerns(unit.code)],
            lambda data: (data.unit, data.kind),
        ),
        Form(
            "tu-cham", "Tự chấm điểm", "Phiếu tự chấm điểm", u.ScoreSheetSubmittedV3.TYPE,
            (
                _UNIT,
                Column("rulebook", "Bảng điểm số", c.whole, "Phiên bản quy chế; không sửa.", frame=True, fixed=True, shared=True, hidden=True),
                Column("criterion", "Tiêu chí", c.name, "Không sửa.", choice="criterion", needed=True, frame=True, fixed=True, width=50),
                Column("maximum", "Điểm tối đa", c.shown, "Không sửa.", frame=True, fixed=True, width=12),
                Column("points", "Điểm tự chấm", c.points, "Từ 0 đến điểm tối đa, đúng bước chấm.", needed=True, width=14),
                Column("value", "Số đo", c.figure, "Số liệu đo được, nếu tiêu chí chấm theo khung tỷ lệ hoặc theo chỉ tiêu.", width=12, measure=_criterion_unit_of_measure),
                _NOTE,
                _EVIDENCE,
            ),
            ("unit",), records.scores, records.scores_judged, records.scores_spread, records.scores_listed,
            lambda data: (data.unit,), whole=True, spare=0,
        ),
        Form(
            "chi-tieu", "Chỉ tiêu giao ước", "Dự thảo giao ước và chỉ tiêu thi đua", p.PledgeDraftedV3.TYPE,
            (
                Column("version", "Dự thảo số", c.whole, "Để trống: dự thảo kế tiếp.", needed=True, frame=True, width=12, default=lambda rules: rules.draft + 1),
                Column("theme", "Chủ đề", c.text, "Ghi ở dòng đầu.", shared=True, width=36),
                Column("text", "Nội dung giao ước", c.text, "Ghi ở dòng đầu.", shared=True, width=50),
                Column("until", "Đến hết năm", c.whole, "Chỉ ghi khi giao ước kéo dài nhiều năm, ở dòng đầu.", shared=True, width=12),
                Column("target", "Mã chỉ tiêu", c.slug, "Chữ thường không dấu, ví dụ gia-dinh-van-hoa.", needed=True, width=22),
                Column("name_vi", "Tên chỉ tiêu", c.text, "Tên đầy đủ.", needed=True, width=44),
                Column("measure", "Đơn vị tính", c.name, "Ví dụ: %.", needed=True, width=12),
                Column("value", "Mức giao ước", c.figure, "Ví dụ 80.", needed=True, width=14, measure=lambda _, values: values.get("measure")),
                Column("sense", "So sánh", c.name, "Ít nhất, hoặc nhiều nhất.", choice="sense", needed=True, width=14),
                Column("years", "Tính theo", c.name, "Giao ước nhiều năm: để trống là từng năm.", choice="years", width=16),
                Column("of", "Đơn vị thực hiện", c.unit_codes, "Để trống: mọi đơn vị; hoặc mã các đơn vị.", width=24),
            ),
            ("version",), records.targets, records.targets_judged, records.targets_spread, records.targets_listed,
            lambda data: (data.version,),
        ),
        Form(
            "ket-qua", "Kết quả chỉ tiêu", "Kết quả thực hiện chỉ tiêu giao ước", p.TargetResultReportedV2.TYPE,
            (
                _UNIT,
                Column("target", "Chỉ tiêu", c.name, "Chọn chỉ tiêu của giao ước.", choice="target", needed=True, frame=True, width=44),
                Column("pledged", "Mức giao ước", c.shown, "Để xem; không sửa.", frame=True, fixed=True, width=16),
                Column("value", "Kết quả", c.figure, "Ví dụ 82,5.", needed=True, width=12, measure=_target_measure_lookup("target")),
                Column("as_of", "Tính đến ngày", c.day, "Ngày/tháng/năm.", needed=True, width=16),
                _NOTE,
                _EVIDENCE,
            ),
            (), records.result, records.result_judged, records.result_spread, records.results_listed,
            lambda data: (data.unit, data.target, data.as_of),
        ),
    )
}  # fmt: skip
"""The form definitions, keyed by kind."""


def looked_at(form: Form, key: str, rules: Rules, values: Values) -> str | Decimal | None:
    """Return the value to show in a spreadsheet column that is only displayed and never submitted."""
    if form.kind == "tu-cham" and key == "maximum":
        line = next((item for item in rules.criteria if item.code == values.get("criterion")), None)
        return None if line is None else line.maximum
    goal = next((item for item in rules.targets if item.code == values.get("target")), None)
    if goal is None:
        return None
    if is_pass_fail(goal):
        return "Đạt ghi 1, không đạt ghi 0"
    sign = "≥" if goal.sense == "at-least" else "≤"
    limit = f"{sign} {display_number(goal.value)} {goal.measure}"
    if goal.years:
        return f"{limit} ({goal.years})"
    return limit


def title_in(form: Form, subject: str) -> str:
    """Return the title line of a spreadsheet form for one cycle (a cluster's year)."""
    return f"{form.title} – {subject}"


def form_for(data: EventData) -> Form | None:
    """Return the form that holds events such as *data*, or ``None`` if there is none."""
    return next((form for form in FORMS.values() if form.word == data.word()), None)


def form_of(kind: str) -> Form | None:
    """Return the form definition for *kind*, or ``None`` if there is none."""
    return FORMS.get(cast("Kind", kind))
