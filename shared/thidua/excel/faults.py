"""Workbook validation errors: their codes, their Vietnamese and English messages, and their locations."""

import re
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Final

from thidua.errors import RejectError, StopError
from thidua.language import both

FAULTS_SHEET: Final = "Danh sách lỗi"
"""The name of the sheet that lists all errors in an annotated workbook."""
_MAX_QUOTED_LENGTH: Final = 120
_LIMIT_UNITS_EN: Final = {
    "byte sau khi giải nén": "bytes when unpacked",
    "byte": "bytes",
    "ô có giá trị": "filled cells",
    "ô gộp": "merged cells",
    "dòng và ô": "rows and cells",
    "ô": "cells",
    "dòng": "rows",
    "cột": "columns",
    "bảng": "tables",
    "phần": "parts",
    "ký tự": "characters",
    "chuỗi": "strings",
    "cấp XML": "levels of XML",
}
"""The units in which a file's limits are stated. A phrase comes before the words that it contains."""


class SheetCode(StrEnum):
    """The code of a workbook validation error; a code that is also in the refusal catalogue has the same meaning there."""

    FILE_TOO_LARGE = "FILE_TOO_LARGE"
    FILE_TOO_COMPLEX = "FILE_TOO_COMPLEX"
    SERVER_BUSY = "SERVER_BUSY"
    FILE_NOT_XLSX = "FILE_NOT_XLSX"
    FILE_OLD_XLS = "FILE_OLD_XLS"
    CSV_NOT_UNICODE = "CSV_NOT_UNICODE"
    FILE_ENCRYPTED = "FILE_ENCRYPTED"
    FILE_DAMAGED = "FILE_DAMAGED"
    FILE_UNSAFE = "FILE_UNSAFE"
    FILE_MACROS = "FILE_MACROS"
    FILE_LINKS = "FILE_LINKS"
    FILE_NOT_FOUND = "FILE_NOT_FOUND"
    FILE_EMPTY = "FILE_EMPTY"
    SHEET_TOO_LARGE = "SHEET_TOO_LARGE"
    TEMPLATE_UNKNOWN = "TEMPLATE_UNKNOWN"
    TEMPLATE_OTHER = "TEMPLATE_OTHER"
    RULES_UNKNOWN = "RULES_UNKNOWN"
    SHEET_EMPTY = "SHEET_EMPTY"
    SHEET_HIDDEN = "SHEET_HIDDEN"
    HEADING_MISSING = "HEADING_MISSING"
    HEADING_TWICE = "HEADING_TWICE"
    HEADING_UNKNOWN = "HEADING_UNKNOWN"
    CELLS_MERGED = "CELLS_MERGED"
    ROW_HIDDEN = "ROW_HIDDEN"
    FORMULA_ERROR = "FORMULA_ERROR"
    FORMULA_UNCALCULATED = "FORMULA_UNCALCULATED"
    ENCODING_LEGACY = "ENCODING_LEGACY"
    TEXT_BROKEN = "TEXT_BROKEN"
    VALUE_MISSING = "VALUE_MISSING"
    VALUE_INVALID = "VALUE_INVALID"
    VALUES_DIFFER = "VALUES_DIFFER"
    NUMBER_INVALID = "NUMBER_INVALID"
    NUMBER_AMBIGUOUS = "NUMBER_AMBIGUOUS"
    NUMBER_TOO_FINE = "NUMBER_TOO_FINE"
    DATE_INVALID = "DATE_INVALID"
    DATE_AMBIGUOUS = "DATE_AMBIGUOUS"
    CHOICE_UNKNOWN = "CHOICE_UNKNOWN"
    UNIT_UNKNOWN = "UNIT_UNKNOWN"
    CRITERION_UNKNOWN = "CRITERION_UNKNOWN"
    TARGET_UNKNOWN = "TARGET_UNKNOWN"
    CRITERION_OUT_OF_RANGE = "CRITERION_OUT_OF_RANGE"
    SCORE_STEP_WRONG = "SCORE_STEP_WRONG"
    CRITERION_EXEMPT = "CRITERION_EXEMPT"
    POINTS_NOT_PROPORTIONAL = "POINTS_NOT_PROPORTIONAL"
    SCORES_INCOMPLETE = "SCORES_INCOMPLETE"
    EVIDENCE_MISSING = "EVIDENCE_MISSING"
    OVERLAP = "OVERLAP"
    ROLE_REQUIRED = "ROLE_REQUIRED"
    SCHEMA_INVALID = "SCHEMA_INVALID"


_SAVE_VI: Final = "Mở bằng Excel rồi lưu lại dạng “Excel Workbook (.xlsx)”."
_SAVE_EN: Final = "Open it in Excel and save it as “Excel Workbook (.xlsx)”."
_PICK_VI: Final = "Chọn lại giá trị trong danh sách thả xuống của ô."
_PICK_EN: Final = "Choose a value from the cell's drop-down list."

_MESSAGES: Final[dict[SheetCode, tuple[str, str, str, str]]] = {
    SheetCode.FILE_TOO_LARGE: (
        "Tệp quá lớn",
        "Xóa các trang tính và định dạng thừa rồi lưu lại, hoặc chia thành nhiều tệp.",
        "The file is too large",
        "Remove sheets and formats that are not needed, or split the file.",
    ),
    SheetCode.FILE_TOO_COMPLEX: (
        "Tệp cần quá nhiều bộ nhớ hoặc thời gian để đọc",
        "Chép riêng phần số liệu sang tệp mới (Dán đặc biệt → Giá trị), hoặc chia thành nhiều tệp.",
        "The file needs too much memory or time to read",
        "Copy only the data into a new file (Paste Special → Values), or split the file.",
    ),
    SheetCode.SERVER_BUSY: (
        "Máy chủ đang bận đọc các tệp khác",
        "Gửi lại tệp này sau ít phút; không cần sửa tệp.",
        "The server is busy reading other files",
        "Upload the file again in a few minutes; it needs no changes.",
    ),
    SheetCode.FILE_NOT_XLSX: (
        "Tệp không phải bảng tính của biểu mẫu",
        _SAVE_VI,
        "The file is not a spreadsheet form",
        _SAVE_EN,
    ),
    SheetCode.FILE_OLD_XLS: (
        "Tệp .xls của Excel trước năm 1997",
        _SAVE_VI,
        "The .xls file is older than Excel 97",
        _SAVE_EN,
    ),
    SheetCode.CSV_NOT_UNICODE: (
        "Tệp CSV không ở dạng Unicode, chữ tiếng Việt đã mất dấu",
        "Mở lại bảng tính gốc rồi lưu dạng “Excel Workbook (.xlsx)”, hoặc “CSV UTF-8”.",
        "The CSV file is not in Unicode and has lost Vietnamese letters",
        "Open the workbook it came from and save it as “Excel Workbook (.xlsx)” or “CSV UTF-8”.",
    ),
    SheetCode.FILE_ENCRYPTED: (
        "Tệp đặt mật khẩu mở",
        "Bỏ mật khẩu (Tệp → Thông tin → Bảo vệ sổ làm việc → Mã hóa bằng mật khẩu, xóa trống) rồi lưu lại.",
        "The file is encrypted with a password",
        "Remove the password and save it again.",
    ),
    SheetCode.FILE_DAMAGED: (
        "Tệp bị hỏng",
        "Mở bằng Excel (Excel sẽ sửa tệp) rồi lưu thành tệp mới.",
        "The file is damaged",
        "Open it in Excel, which repairs it, and save it as a new file.",
    ),
    SheetCode.FILE_UNSAFE: (
        "Cấu trúc tệp không an toàn",
        "Chép số liệu sang một tệp mẫu mới rồi lưu lại.",
        "The file's structure is unsafe",
        "Copy the figures into a fresh template.",
    ),
    SheetCode.FILE_MACROS: (
        "Tệp có macro",
        "Lưu lại dạng “Excel Workbook (.xlsx)”, không phải .xlsm.",
        "The file contains macros",
        "Save it as “Excel Workbook (.xlsx)”, not as .xlsm.",
    ),
    SheetCode.FILE_LINKS: (
        "Tệp có liên kết đến tệp khác",
        "Vào Dữ liệu → Sửa liên kết → Ngắt liên kết, rồi lưu lại.",
        "The file has links to other files",
        "Data → Edit Links → Break Link, then save it again.",
    ),
    SheetCode.FILE_NOT_FOUND: (
        "Không tìm thấy tệp minh chứng",
        "Đặt tệp này cạnh tệp Excel và ghi đúng tên, hoặc điền biểu mẫu trên bàn làm việc và chọn tệp ở đó.",
        "The evidence file was not found",
        "Put it beside the workbook under this name, or use the form on the desk and choose it there.",
    ),
    SheetCode.FILE_EMPTY: (
        "Tệp minh chứng không có nội dung",
        "Lưu hoặc chép lại tệp này, rồi đặt cạnh tệp Excel.",
        "The evidence file is empty",
        "Save or copy it again, and put it beside the workbook.",
    ),
    SheetCode.SHEET_TOO_LARGE: (
        "Trang tính quá lớn",
        "Xóa các dòng, cột không cần đến; chia thành nhiều tệp nếu cần.",
        "The sheet is too large",
        "Delete the rows and columns that are not needed; split the file if necessary.",
    ),
    SheetCode.TEMPLATE_UNKNOWN: (
        "Không nhận ra biểu mẫu",
        "Dùng tệp mẫu lấy bằng “thidua excel template” hoặc từ trang Nộp Excel, không xóa trang ẩn của mẫu.",
        "The form is not recognised",
        "Use a template made by “thidua excel template” or downloaded from the upload page; keep its hidden sheet.",
    ),
    SheetCode.TEMPLATE_OTHER: (
        "Tệp là mẫu của việc khác hoặc năm khác",
        "Tải tệp mẫu ở trang này rồi chép số liệu sang.",
        "The file is the template of another form or year",
        "Download this page's template and copy the figures into it.",
    ),
    SheetCode.RULES_UNKNOWN: (
        "Tệp CSV không mang theo quy chế của năm",
        "Thả tệp vào trang Excel của việc này trên bàn làm việc, hoặc thêm “--from TỆP-SỰ-KIỆN” vào lệnh, hoặc lưu dạng .xlsx.",
        "A CSV file does not carry the year's rules",
        "Drop it on the desk's Excel page of this task, add “--from EVENTS-FILE” to the command, or save it as .xlsx.",
    ),
    SheetCode.SHEET_EMPTY: (
        "Không có dòng số liệu nào",
        "Điền số liệu vào các ô trống dưới dòng tiêu đề.",
        "There are no data rows",
        "Fill the cells under the headings.",
    ),
    SheetCode.SHEET_HIDDEN: (
        "Trang tính bị ẩn nhưng đã điền số liệu",
        "Bỏ ẩn để nộp cả trang này, hoặc xóa trang nếu không nộp.",
        "A hidden sheet is filled in",
        "Unhide the sheet to submit it, or delete it.",
    ),
    SheetCode.HEADING_UNKNOWN: (
        "Cột có số liệu nhưng không có trong mẫu",
        "Đổi tiêu đề cột này về đúng tên trong mẫu; cột ghi riêng thì chuyển sang trang khác.",
        "A column with data is not part of the form",
        "Give the column the template's heading; move notes of your own to another sheet.",
    ),
    SheetCode.HEADING_MISSING: (
        "Thiếu cột",
        "Khôi phục cột này với đúng tên tiêu đề của mẫu.",
        "A column is missing",
        "Put the column back under the template's heading.",
    ),
    SheetCode.HEADING_TWICE: (
        "Cột xuất hiện hai lần",
        "Giữ lại một cột mang tiêu đề này.",
        "A column appears twice",
        "Keep one column with this heading.",
    ),
    SheetCode.CELLS_MERGED: (
        "Ô bị gộp trong vùng số liệu",
        "Bỏ gộp ô (Trang đầu → Phối và căn giữa) và điền vào từng ô.",
        "Cells are merged in the data area",
        "Unmerge them and fill each cell.",
    ),
    SheetCode.ROW_HIDDEN: (
        "Dòng bị ẩn nhưng có số liệu",
        "Bỏ ẩn hoặc bỏ lọc để xem lại dòng này; xóa số liệu nếu không nộp.",
        "A hidden row contains data",
        "Unhide the row and check it; clear it if it should not be submitted.",
    ),
    SheetCode.FORMULA_ERROR: (
        "Công thức cho kết quả lỗi",
        "Sửa công thức hoặc nhập thẳng giá trị.",
        "A formula gives an error",
        "Correct the formula or write the value itself.",
    ),
    SheetCode.FORMULA_UNCALCULATED: (
        "Công thức chưa có kết quả",
        "Mở bằng Excel để tính lại rồi lưu, hoặc nhập thẳng giá trị.",
        "A formula has no result",
        "Open the file in Excel so that it is calculated, save it, or write the value itself.",
    ),
    SheetCode.ENCODING_LEGACY: (
        "Chữ dùng bảng mã cũ, không phải Unicode",
        "Gõ lại bằng Unicode, hoặc dùng công cụ chuyển mã của bộ gõ cho ô này.",
        "The text is in an old encoding, not in Unicode",
        "Write it again in Unicode, or convert the cell with the keyboard driver's tool.",
    ),
    SheetCode.TEXT_BROKEN: (
        "Chữ bị mất dấu hoặc lỗi phông",
        "Gõ lại chữ trong ô này.",
        "Letters of the text were lost",
        "Write the text again.",
    ),
    SheetCode.VALUE_MISSING: (
        "Ô còn trống",
        "Điền giá trị vào ô này.",
        "The cell is empty",
        "Fill the cell.",
    ),
    SheetCode.VALUE_INVALID: (
        "Giá trị chưa đúng",
        "Sửa lại theo cột “Hướng dẫn” của mẫu.",
        "The value is invalid",
        "Correct it according to the instructions sheet.",
    ),
    SheetCode.VALUES_DIFFER: (
        "Các dòng của cùng một bản ghi giá trị khác nhau",
        "Ghi giá trị này ở một dòng, hoặc ghi giống nhau ở mọi dòng.",
        "Rows of one record disagree",
        "Write the value in one row, or the same in all.",
    ),
    SheetCode.NUMBER_INVALID: (
        "Số chưa đúng",
        "Nhập số thường, ví dụ 19,5; không kèm chữ hay dấu %.",
        "The number is invalid",
        "Write a plain number such as 19.5, without letters or %.",
    ),
    SheetCode.NUMBER_AMBIGUOUS: (
        "Số có thể hiểu hai cách",
        "Bỏ dấu ngăn cách hàng nghìn (1234 hoặc 1,23), và để ô hiện đủ các chữ số.",
        "The number can be read in two ways",
        "Leave thousands separators out (1234 or 1.23), and let the cell show all digits.",
    ),
    SheetCode.NUMBER_TOO_FINE: (
        "Số có quá hai chữ số thập phân",
        "Làm tròn đến hai số lẻ: =ROUND(công thức;2), hoặc định dạng ô hiện hai số lẻ (0,00).",
        "The number has more than two decimals",
        "Round it with =ROUND(…,2), or format the cell with two decimals.",
    ),
    SheetCode.DATE_AMBIGUOUS: (
        "Ngày có thể hiểu hai cách",
        "Định dạng ô dạng Văn bản (Text) rồi gõ lại ngày/tháng/năm, ví dụ 05/12/2020.",
        "The date can be read in two ways",
        "Format the cell as text and write day/month/year again, such as 05/12/2020.",
    ),
    SheetCode.DATE_INVALID: (
        "Ngày chưa đúng",
        "Nhập ngày dạng ngày/tháng/năm, ví dụ 26/10/2020.",
        "The date is invalid",
        "Write day/month/year, such as 26/10/2020.",
    ),
    SheetCode.CHOICE_UNKNOWN: (
        "Giá trị không có trong danh sách",
        _PICK_VI,
        "The value is not on the list",
        _PICK_EN,
    ),
    SheetCode.UNIT_UNKNOWN: (
        "Không có đơn vị này trong danh sách thành viên",
        _PICK_VI,
        "There is no such unit in the cluster",
        _PICK_EN,
    ),
    SheetCode.CRITERION_UNKNOWN: (
        "Không có tiêu chí này trong bảng điểm",
        "Dùng tệp mẫu của đúng năm và đúng bảng điểm.",
        "The scoring table has no such criterion",
        "Use the template of this year's scoring table.",
    ),
    SheetCode.TARGET_UNKNOWN: (
        "Không có chỉ tiêu này trong giao ước",
        _PICK_VI,
        "The pledge has no such target",
        _PICK_EN,
    ),
    SheetCode.CRITERION_OUT_OF_RANGE: (
        "Điểm ngoài khung của tiêu chí",
        "Sửa điểm cho nằm trong khung.",
        "Points outside the criterion's range",
        "Give points within the range.",
    ),
    SheetCode.SCORE_STEP_WRONG: (
        "Điểm không đúng bước chấm",
        "Làm tròn điểm theo bước chấm của bảng điểm.",
        "The points are not a multiple of the scoring step",
        "Round the points to the table's step.",
    ),
    SheetCode.CRITERION_EXEMPT: (
        "Tiêu chí không áp dụng cho đơn vị",
        "Xóa dòng này, hoặc dùng tệp mẫu mới nhất.",
        "The criterion does not apply to the unit",
        "Delete the row, or use the latest template.",
    ),
    SheetCode.POINTS_NOT_PROPORTIONAL: (
        "Điểm không đúng tỷ lệ hoàn thành",
        "Ghi số đo; điểm bằng điểm tối đa nhân số đo chia chỉ tiêu, làm tròn theo bảng điểm.",
        "The points are not in proportion to the result",
        "Enter the measured value; the points are the maximum times the value divided by the target, rounded as the table says.",
    ),
    SheetCode.SCORES_INCOMPLETE: (
        "Thiếu tiêu chí",
        "Chấm đủ mọi tiêu chí của bảng điểm, mỗi tiêu chí một dòng.",
        "Criteria are missing",
        "Score every criterion of the table, one row each.",
    ),
    SheetCode.EVIDENCE_MISSING: (
        "Tiêu chí cần minh chứng hoặc giải trình",
        "Ghi giải trình, hoặc tên tệp minh chứng.",
        "The criterion needs evidence or an explanation",
        "Write an explanation, or the name of the evidence file.",
    ),
    SheetCode.OVERLAP: (
        "Dòng trùng với dòng khác",
        "Xóa một trong hai dòng.",
        "The row repeats another",
        "Remove one of the two.",
    ),
    SheetCode.ROLE_REQUIRED: (
        "Khóa ký không phải của đơn vị này",
        "Mỗi đơn vị tự nộp số liệu của mình bằng khóa của mình.",
        "The signing key is not this unit's",
        "Each unit sends its own figures with its own key.",
    ),
    SheetCode.SCHEMA_INVALID: (
        "Nội dung chưa đúng mẫu của sự kiện",
        "Sửa lại theo trang “Hướng dẫn” của mẫu.",
        "The content does not follow the event's schema",
        "Correct it according to the instructions sheet.",
    ),
}


def quoted(value: object) -> str:
    """Return a user-supplied value made safe for display: printable characters only, at most 120 of them."""
    text = "".join(
        char if char.isprintable() else " " for char in str(value)[: _MAX_QUOTED_LENGTH + 1]
    )
    return text if len(text) <= _MAX_QUOTED_LENGTH else f"{text[: _MAX_QUOTED_LENGTH - 1]}…"


@dataclass(frozen=True, slots=True)
class Fault:
    """A workbook validation error with its sheet, 1-based row and column, and the expected and actual values."""

    code: SheetCode
    expected: str = ""
    given: str = ""
    sheet: str | None = None
    row: int | None = None
    column: str | None = None
    cell: str | None = None

    @property
    def title_vi(self) -> str:
        """The error's title in Vietnamese."""
        return _MESSAGES[self.code][0]

    @property
    def fix_vi(self) -> str:
        """The suggested fix in Vietnamese."""
        return _MESSAGES[self.code][1]

    @property
    def title_en(self) -> str:
        """The error's title in English."""
        return _MESSAGES[self.code][2]

    @property
    def fix_en(self) -> str:
        """The suggested fix in English."""
        return _MESSAGES[self.code][3]

    @property
    def where(self) -> str:
        """The error's location in Vietnamese, such as ``trang “Tự chấm”, dòng 14, cột “Điểm” (ô E14)``."""
        parts = [
            f"trang “{self.sheet}”" if self.sheet else "",
            f"dòng {self.row}" if self.row else "",
            f"cột “{self.column}”" if self.column else "",
        ]
        location = ", ".join(part for part in parts if part)
        return f"{location} (ô {self.cell})" if self.cell else location or "cả tệp"

    @property
    def _limit(self) -> tuple[str, str]:
        """The sentence, in Vietnamese and English, that states the limit which a whole file exceeds; otherwise empty."""
        if self.cell or self.row or not self.expected.startswith("≤ "):
            return "", ""
        most = self.expected.removeprefix("≤ ")
        english = re.sub("|".join(_LIMIT_UNITS_EN), lambda unit: _LIMIT_UNITS_EN[unit[0]], most)
        return f" Nhiều nhất {most}.", f" At most {english}."

    @property
    def advice_vi(self) -> str:
        """The title, the limit if one was exceeded, and the fix, in Vietnamese."""
        return f"{self.title_vi}.{self._limit[0]} {self.fix_vi}"

    @property
    def advice_en(self) -> str:
        """The title, the limit if one was exceeded, and the fix, in English."""
        return f"{self.title_en}.{self._limit[1]} {self.fix_en}"

    @property
    def short_vi(self) -> str:
        """The error and its fix as one line of Vietnamese, for the error column of an annotated workbook."""
        expected_text = f" Cần: {self.expected}." if self.expected else ""
        given = f" Nhận được: {self.given}." if self.given else ""
        return f"{self.title_vi}.{expected_text}{given} {self.fix_vi}"

    def text(self) -> str:
        """Format the error for a terminal, in Vietnamese followed by English."""
        return f"{self.code} – {self.where}: {self.short_vi} / {self.advice_en}"

    def document(self) -> dict[str, Any]:
        """Return the error as JSON data with stable field names."""
        return {
            "code": self.code.value,
            "sheet": self.sheet,
            "row": self.row,
            "column": self.column,
            "cell": self.cell,
            "expected": self.expected or None,
            "given": self.given or None,
            "title_vi": self.title_vi,
            "fix_vi": self.fix_vi,
            "title_en": self.title_en,
            "fix_en": self.fix_en,
        }


class WorkbookError(RejectError):
    """The error raised if a file cannot be read as one of the spreadsheet forms at all; ``fault`` gives the reason."""

    def __init__(self, code: SheetCode, expected: str = "", given: str = "") -> None:
        self.fault = Fault(code, expected, quoted(given))
        super().__init__(self.fault.text())

    def _advice(self) -> str:
        """Return the suggested fix in Vietnamese and English."""
        return both(self.fault.fix_vi, self.fault.fix_en)


class ExcelMissingError(StopError):
    """The error raised if the libraries that read and write workbooks are not installed."""

    remedy = "pip install XlsxWriter python-calamine openpyxl xlrd"

    def __init__(self, module: str) -> None:
        super().__init__(
            both(f"Chưa cài phần Excel (thiếu {module})", f"{module} is not installed")
        )
