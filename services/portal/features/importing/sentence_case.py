"""The spelling in a sentence of a name that a file writes in capitals."""

import re
from collections.abc import Iterable, Mapping
from itertools import pairwise
from typing import Final

_KEEPS_CAPITALS: Final = re.compile(r"[IVX]+|[B-DĐF-HJ-NP-TV-XZ&]+|[A-H]|\w*\d\w*|UBND")
_PLACES: Final = (
    "Bắc Trung Bộ|Nam Trung Bộ|Đông Nam Bộ|Tây Nam Bộ|Bắc Bộ|Trung Bộ|Nam Bộ|Tây Bắc|Đông Bắc|Việt Bắc|Tây Nguyên|sông Hồng"
    "|Cửu Long|miền Trung|miền Bắc|miền Nam|phía Bắc|phía Nam|phía Đông|phía Tây|Hà Nội|Hồ Chí Minh|Việt Nam|Trung ương|Đảng"
    "|An Giang|Bắc Ninh|Cà Mau|Cần Thơ|Cao Bằng|Đà Nẵng|Đắk Lắk|Điện Biên|Đồng Nai|Đồng Tháp|Gia Lai|Hà Tĩnh|Hải Phòng|Huế|Hưng Yên"
    "|Khánh Hòa|Lai Châu|Lâm Đồng|Lạng Sơn|Lào Cai|Nghệ An|Ninh Bình|Phú Thọ|Quảng Ngãi|Quảng Ninh|Quảng Trị|Sơn La|Tây Ninh"
    "|Thái Nguyên|Thanh Hóa|Tuyên Quang|Vĩnh Long"
)
_AFTER_KIND: Final = re.compile(
    r"(?<!các )(?<!cấp )(?<!cụm )(?<!khối )(?<!đua )(?<!, )(?<!và )\b(?:tỉnh|huyện|thành phố|thị xã) (\w+(?: \w+){0,2})$"
)


def proper_names(texts: Iterable[str]) -> dict[str, str]:
    """Return the proper names that end *texts*, such as "Đông Anh" in "UBND xã Đông Anh", by their lower case."""
    endings = (" ".join(text.split()[-2:]) for text in texts if text.count(" ") > 1)
    return {ending.lower(): ending for ending in endings if ending.istitle()}


def in_sentence_case(name: str, proper: Mapping[str, str]) -> str:
    """Return *name* in lower case, except numerals, abbreviations, places, and the *proper* names."""
    text = re.sub(
        r"[\w&]+",
        lambda word: word[0] if _KEEPS_CAPITALS.fullmatch(word[0]) else word[0].lower(),
        name,
    )
    text = _AFTER_KIND.sub(lambda place: place[0].replace(place[1], place[1].title()), text)
    found = filter(None, map(proper.get, map(" ".join, pairwise(text.split()))))
    for spelling in (*found, *_PLACES.split("|")):
        text = re.sub(
            rf"\b{re.escape(spelling)}\b", spelling.replace("\\", ""), text, flags=re.IGNORECASE
        )
    return text[0].upper() + text[1:]
