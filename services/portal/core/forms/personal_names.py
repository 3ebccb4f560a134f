"""
A pattern for Vietnamese personal names, including those of ethnic minorities, that also runs in JavaScript.

Many surnames also start the names of places, so those count only before a common middle name. Streets, wards
and schools are named after people; such a name is recognised by the word before it, or listed.
"""

from itertools import product
from typing import Final
from unicodedata import normalize

_TONES: Final = ("", "\u0300", "\u0301", "\u0303", "\u0309", "\u0323")
_VOWELS: Final = (normalize("NFC", vowel + tone) for vowel, tone in product("AĂÂEÊIOÔƠUƯY", _TONES))
_UPPER: Final = "BCDĐFGHJKLMNPQRSTVWXZ" + "".join(_VOWELS)
_LETTERS: Final = "A-Za-zÀ-ỹ"
_END: Final = f"(?![{_LETTERS}])"
_WORD: Final = f"[{_UPPER}][{_UPPER.lower()}]*{_END}"
_CAPITALS: Final = f"[{_UPPER}]+{_END}"

_SURNAMES: Final = (
    "Nguyễn|Trần|Lê|Phạm|Huỳnh|Võ|Vũ|Đặng|Bùi|Đỗ|Ngô|Trịnh|Đinh|Tạ|Quách|Nghiêm|Doãn|Lưu|Khuất|Âu|"
    "Giàng|Sùng|Thào|Lò|Lường|Quàng|Lầu|Vừ|Chảo|Tẩn|Lèng|Lềnh|Siu|Ksor|Kpă|Rmah|Rcom|Rơ|Alăng|Bling|Pơloong|Hôih|Néang|Neáng"
)
_AMBIGUOUS_SURNAMES: Final = (
    "Hoàng|Phan|Hồ|Dương|Lý|Hà|Mai|Đào|Nông|Trương|Đoàn|Lâm|Cao|Lương|Tô|Chu|Châu|Phùng|Vương|Thái|Tống|Kiều|Đàm|La|Lại|"
    "Triệu|Vàng|Mùa|Hạng|Hờ|Ly|Cứ|Cà|Tòng|Cầm|Bạc|Sa|Vi|Lô|Lữ|Lục|Ma|Bế|Hứa|Sầm|Bàn|Phàn|Lù|Tráng|Thạch|Sơn|Kim|Danh|Chau|Điểu|Mã|Hầu|Pờ|Đàng"
)
_MIDDLE_NAMES: Final = (
    "Văn|Thị|Hữu|Đức|Đình|Công|Quang|Quốc|Minh|Ngọc|Xuân|Thanh|Thu|Hồng|Kim|Anh|Tuấn|Mạnh|Duy|Huy|Tiến|Trọng|Thế|Bá|"
    "Viết|Việt|Khắc|Trung|Thành|Phương|Thùy|Thúy|Mỹ|Bích|Diệu|Khánh|Bảo|Hoàng|Tấn|Chí|Gia|Hải|Yến|Lan|Nhật|Vĩnh|Cầm|Năng|Tả|Go|A|Seo|Mí|Mùi|Tà|Láo|Sa|Sóc|Y"
)
_NAMED_PLACES: Final = (
    "[Đđ]ường|[Pp]hố|[Pp]hường|[Xx]ã|[Hh]uyện|[Tt]ỉnh|[Qq]uận|trấn|[Tt]hôn|[Cc]ầu|[Đđ]ền|thờ|[Tt]rường|THPT|THCS|học|"
    "tàng|niệm|đài|hùng|hào|tướng|[Cc]úp|lộ"
)
"""The last words of the phrases that introduce a place, an institution or a historical figure."""
_WELL_KNOWN: Final = (
    "Hồ Chí Minh|Nguyễn Ái Quốc|Nguyễn Tất Thành|Võ Nguyên Giáp|Trần Hưng Đạo|Lý Thường Kiệt|Lê Quý Đôn|Lê Hồng Phong|"
    "Đinh Tiên Hoàng|Lê Thánh Tông|Trần Nhân Tông|Nguyễn Thị Minh Khai|Võ Thị Sáu|Chu Văn An|Hồ Xuân Hương|Lý Tự Trọng|"
    "Hoàng Văn Thụ|Nguyễn Văn Trỗi|Nguyễn Đình Chiểu|Mai Châu|Cao Bằng|Sơn La|Lý Sơn|Lò Cao|Y Tý|Y Tế"
)
_NOT_GIVEN_NAMES: Final = "Hóa|Hoá|Học|Nghệ|Phòng|Bản|Trấn|Xã|Đoàn|Ương|Phố|Niên|Ty"
"""Words that make a middle name part of an ordinary compound, as in "Văn Hóa" and "Thị Trấn"."""


def _pattern_with_upper_case(words: str) -> str:
    return f"(?:{words}|{words.upper()})"


_GIVEN: Final = f"(?!{_pattern_with_upper_case(_NOT_GIVEN_NAMES)}{_END})"
_FULL_NAME: Final = "|".join(
    (
        f"(?:{_SURNAMES})(?: {_WORD}){{2,3}}",
        f"(?:{_AMBIGUOUS_SURNAMES}) (?:{_MIDDLE_NAMES}) {_GIVEN}{_WORD}(?: {_WORD})?",
        f"(?!(?:Đô|Siêu|Chỉ) ){_WORD} Thị {_GIVEN}{_WORD}(?: {_WORD})?",
        f"(?:{_SURNAMES.upper()}) (?:{_MIDDLE_NAMES.upper()}) {_GIVEN}{_CAPITALS}",
        f"(?:{_AMBIGUOUS_SURNAMES.upper()}) (?:VĂN|THỊ|HỮU|ĐỨC|NGỌC|A) {_GIVEN}{_CAPITALS}",
        # In the Central Highlands, a prefix comes first and the family name last.
        f"(?:Y |H['’] ?|K['’] ?){_WORD} {_WORD}",
    )
)
_CONTEXT: Final = (
    rf"(?:^|\n|[^{_LETTERS}\s])\s?|(?:^|[^{_LETTERS}])(?!(?:{_NAMED_PLACES}) )[{_LETTERS}]+ "
)
PERSONAL_NAME_PATTERN: Final = "|".join(
    (
        # An honorific followed by at least two names; "đồng chí Giám đốc" is a job title.
        rf"(?:^|[\s,.:;(])(?:[Ôô]ng|[Bb]à|[Aa]nh|[Cc]hị|[Đđ]ồng chí|[Đđ]/[Cc])\s+{_WORD}(?:\s+{_WORD})+",
        f"(?:{_CONTEXT})(?!{_pattern_with_upper_case(_WELL_KNOWN)}{_END})({_FULL_NAME})",
    )
)
"""The pattern. Old browsers lack lookbehind, so a match includes the preceding word; group 1, if set, is the name."""
