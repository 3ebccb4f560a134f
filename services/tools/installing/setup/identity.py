"""The permanent identity of a log: its name, and its authority's name and code."""

import re
import unicodedata
from collections.abc import Mapping
from typing import Final

from pydantic import TypeAdapter, ValidationError

from services.common.installation.founding_record import generate_log_name, has_example_domain
from thidua.contracts.base import Code, Name
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.text import search_form
from thidua_server.service.settings import Settings

ORIGIN: Final = "THIDUA_ORIGIN"
AUTHORITY: Final = "THIDUA_AUTHORITY"
NAME: Final = "THIDUA_AUTHORITY_NAME"
NAME_EN: Final = "THIDUA_AUTHORITY_NAME_EN"
FOUNDED_AT: Final = "THIDUA_FOUNDED_AT"
OFFICE: Final = "office"
"""The form's answer about the recording office: the JSON of its event. It is kept only in the log."""
_FORMATS: Final = {
    NAME: "--name: " + both("cần 1–300 ký tự", "1 to 300 characters are needed"),
    AUTHORITY: "--authority: "
    + both(
        "cần 2–16 chữ in hoa, chữ số, dấu gạch ngang, như BVHTTDL",
        "2 to 16 capitals, digits and hyphens are needed",
    ),
    ORIGIN: "--origin: "
    + both(
        "cần tên riêng gồm chữ thường, chữ số và . / -, như thidua.bnv.gov.vn/p0",
        "a name of your own in lower-case letters, digits and . / - is needed",
    ),
}
_EXAMPLE_NAME: Final = "--origin: " + both(
    "tên miền có “example” chỉ dành cho ví dụ; hãy dùng tên miền của cơ quan, hoặc sandbox/… để thử",
    "domains with “example” are reserved for examples; use your own domain, or sandbox/… for a trial",
)
_LONGEST_CODE: Final = 16


class InvalidIdentityError(RejectError):
    """The log's name, or the authority's code or name, is not valid."""

    remedy = both(
        "Hãy sửa rồi chạy lại; chưa khởi tạo sổ.",
        "Correct it and try again; no log was initialised.",
    )

    def __init__(self, setting: str, value: str, fault: str) -> None:
        super().__init__(concat(f"{value!r}: ", fault))
        self.setting = setting


def code_from_name(name: str) -> str:
    """Return an authority's initials as its code, such as ``BVHTTDL``; abbreviations such as UBND stay whole."""
    words = [word for word in re.findall(r"\w+", name) if word.lower() != "và"]
    initials = "".join(
        word if word.isdigit() or (word.isupper() and not name.isupper()) else word[0]
        for word in words
    )
    code = re.sub(r"[^A-Z0-9]", "", search_form(initials).upper())[:_LONGEST_CODE]
    return code if len(code) > 1 else "CQCT"


def check_identity(given: Mapping[str, str]) -> None:
    """Validate the log name, authority name and authority code in *given*; raise :class:`InvalidIdentityError` if one is invalid."""
    for setting in _FORMATS:
        if setting in given and (fault := _find_fault(setting, given[setting])):
            raise InvalidIdentityError(setting, given[setting], fault)


def complete_identity(given: Mapping[str, str]) -> dict[str, str]:
    """Return the validated log name, authority name and authority code. Only the authority's name has no default."""
    check_identity(given)
    name = unicodedata.normalize("NFC", given[NAME].strip())
    return {
        NAME: name,
        AUTHORITY: given.get(AUTHORITY) or code_from_name(name),
        ORIGIN: given.get(ORIGIN) or generate_log_name(),
    }


def _find_fault(setting: str, value: str) -> str | None:
    try:
        if setting == ORIGIN:
            is_sandbox = Settings(origin=value).is_sandbox
            return _EXAMPLE_NAME if has_example_domain(value) and not is_sandbox else None
        TypeAdapter(Code if setting == AUTHORITY else Name).validate_python(value.strip() and value)
    except ValidationError:
        return _FORMATS[setting]
    return None
