"""
Detection and decoding of the single-byte Vietnamese encodings TCVN3 and VNI, found in pre-Unicode workbooks.

Such a cell contains Latin letters and symbols (``Së V¨n hãa``, ``Sôû Vaên hoùa``) that a special font
displayed as Vietnamese. It is detected when its words are valid Vietnamese syllables only after decoding.
Sources: TCVN 5712:1993 (VN3) and the published table of the VNI fonts for Windows.
"""

import re
import unicodedata
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

_TCVN3: Final = str.maketrans(
    dict(
        zip(
            "¡¢§£¤¥¦¨©ª«¬\u00ad®µ¶·¸¹»¼½¾ÆÇÈÉÊËÌÎÏÐÑÒÓÔÕÖ×ØÜÝÞßáâãäåæçèéêëìíîïñòóôõö÷øùúûüýþ",
            "ĂÂĐÊÔƠƯăâêôơưđàảãáạằẳẵắặầẩẫấậèẻẽéẹềểễếệìỉĩíịòỏõóọồổỗốộờởỡớợùủũúụừửữứựỳỷỹýỵ",
            strict=True,
        )
    )
)

_VNI_SINGLE_LETTERS: Final = dict(zip("ñôöæóòîÑÔÖÆÓÒÎ", "đơưỉĩịỵĐƠƯỈĨỊỴ", strict=True))
_VNI_MARKS_BY_BASE: Final = {
    "aeouyôö": dict(zip("ùøûõï", "\u0301\u0300\u0309\u0303\u0323", strict=True)),
    "aeo": {
        "â": "\u0302",
        **dict(zip("áàåãä", (f"\u0302{t}" for t in "\u0301\u0300\u0309\u0303\u0323"), strict=True)),
    },
    "a": {
        "ê": "\u0306",
        **dict(zip("éèúüë", (f"\u0306{t}" for t in "\u0301\u0300\u0309\u0303\u0323"), strict=True)),
    },
}
_VNI_PAIRS: Final = {
    case(base + mark): unicodedata.normalize(
        "NFC", case(_VNI_SINGLE_LETTERS.get(base, base)) + written
    )
    for bases, marks in _VNI_MARKS_BY_BASE.items()
    for base in bases
    for mark, written in marks.items()
    for case in (str.lower, str.upper, str.capitalize)
} | {
    # A capital letter may be followed by a lowercase mark; the fonts displayed both alike.
    base.upper() + mark: unicodedata.normalize(
        "NFC", _VNI_SINGLE_LETTERS.get(base, base).upper() + written
    )
    for bases, marks in _VNI_MARKS_BY_BASE.items()
    for base in bases
    for mark, written in marks.items()
}
_VNI: Final = {**_VNI_SINGLE_LETTERS, **_VNI_PAIRS}
_VNI_PARTS: Final = re.compile("|".join(sorted(map(re.escape, _VNI), key=len, reverse=True)))

_ONSETS: Final = "ngh|ng|nh|gh|gi|kh|ph|qu|th|tr|ch|b|c|d|đ|g|h|k|l|m|n|p|r|s|t|v|x"
_NUCLEI: Final = (
    "iêu|yêu|oai|oay|oao|oeo|uây|uôi|ươi|ươu|uya|uyê|uyu|ai|ao|au|ay|âu|ây|eo|êu|ia|iê|iu|oa|oă|oe|"
    "oi|ôi|ơi|oo|ua|uâ|uê|ui|uô|uơ|uy|ưa|ươ|ưi|ưu|yê|a|ă|â|e|ê|i|o|ô|ơ|u|ư|y"
)
_CODAS: Final = "ch|ng|nh|c|m|n|p|t"
_SYLLABLE: Final = re.compile(rf"(?:{_ONSETS})?(?:{_NUCLEI})(?:{_CODAS})?")
_TONES: Final = frozenset("\u0300\u0301\u0303\u0309\u0323")
# Letters, and the symbols that encoded letters. Text after a digit is a unit of measure, such as "5 µm".
WORDS: Final = re.compile(r"(?<![\d\w])(?<!\d )(?:[^\W\d_]|[¡-¾×÷])+")
SIGNS: Final = re.compile(r"[¡-¾×÷]+")
_ABBREVIATION: Final = re.compile("[BCDĐGHKLMNPQRSTVXƯ]{2,10}")
"""An abbreviation of a document type or an office, such as QĐ, HĐND or TƯ."""
_LOST_LETTER: Final = re.compile(r"(?<!\S)([^\W\d_]+)\?([^\W\d_]+)(?!\S)")
"""A word in which a question mark replaced a letter, or two words joined by a question mark without a space."""
UNICODE_ONLY: Final = re.compile("[ăđĩũơưĂĐĨŨƠƯ\u1ea0-\u1ef9\u0300\u0301\u0303\u0309\u0323]")


@dataclass(frozen=True, slots=True)
class Legacy:
    """A detected legacy encoding and the text converted to Unicode."""

    encoding: str
    text: str


@lru_cache(maxsize=10_000)
def is_syllable(word: str) -> bool:
    """Return whether *word* has the structure of a Vietnamese syllable with at most one tone mark."""
    marks = unicodedata.normalize("NFD", word.lower())
    bare = "".join(char for char in marks if char not in _TONES)
    tones = len(marks) - len(bare)
    return tones <= 1 and _SYLLABLE.fullmatch(unicodedata.normalize("NFC", bare)) is not None


def from_tcvn3(text: str) -> str:
    """Convert TCVN3-encoded *text* to Unicode."""
    return text.translate(_TCVN3)


def from_vni(text: str) -> str:
    """Convert VNI-encoded *text* to Unicode."""
    return _VNI_PARTS.sub(lambda part: _VNI[part.group()], text)


def legacy_encoding(text: str) -> Legacy | None:
    """
    Detect whether all or part of *text* is in a legacy encoding; return ``None`` for Unicode and for other languages.

    Every non-ASCII word must decode to a syllable or an abbreviation, and at least one must not be a syllable
    before decoding.
    """
    if text.isascii():
        return None
    unique_words: dict[str, None] = dict.fromkeys(WORDS.findall(text))
    words = [word for word in unique_words if not word.isascii() and not SIGNS.fullmatch(word)]
    odd = [word for word in words if not UNICODE_ONLY.search(word) and not is_syllable(word)]
    mixed = UNICODE_ONLY.search(text) is not None
    # In Unicode text a single odd word may be foreign, unless it contains a symbol, as ``®Þnh`` does.
    if not odd or (mixed and len(odd) == 1 and not re.search("[¡-¾]", odd[0])):
        return None
    to_decode = odd if mixed else words
    for encoding, decode in (("TCVN3", from_tcvn3), ("VNI", from_vni)):
        if all(is_word(decode(word)) for word in to_decode):
            if not mixed:
                return Legacy(encoding, decode(text))
            for word in odd:
                text = text.replace(word, decode(word))
            return Legacy(encoding, text)
    return None


def is_word(word: str) -> bool:
    return is_syllable(word) or _ABBREVIATION.fullmatch(word) is not None


def broken_text(text: str) -> bool:
    """Return whether *text* was corrupted: it has replacement characters, ``?`` for letters, or UTF-8 decoded as Latin."""
    lost = _LOST_LETTER.findall(text) if "?" in text else []
    # A question may be followed directly by its answer; both halves are then syllables, unlike those of
    # ``n?m``.
    if (
        "\ufffd" in text
        or len(lost) > 1
        or not all(is_syllable(half) for word in lost for half in word)
    ):
        return True
    return any(map(_is_utf8_decoded_as_latin, text.split()))


@lru_cache(maxsize=10_000)
def _is_utf8_decoded_as_latin(word: str) -> bool:
    if word.isascii() or UNICODE_ONLY.search(word):
        return False
    try:
        return UNICODE_ONLY.search(word.encode("cp1252").decode()) is not None
    except UnicodeError:
        return False
