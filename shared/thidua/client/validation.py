"""
Offline schema validation of events, which reports every error in Vietnamese and English.

An event that passes here also passes the server's schema validation. The server may still refuse it under the
business rules, which cannot be checked offline.
"""

import json
import re
from dataclasses import dataclass, replace
from datetime import date
from typing import Any, Final

from pydantic import TypeAdapter, ValidationError

from thidua.client.pattern_messages import describe_pattern
from thidua.client.type_names import closest_type, find_contract
from thidua.contracts import Scope, service_of, wire_names
from thidua.contracts.base import Code as UnitCode
from thidua.contracts.base import Reason
from thidua.contracts.envelope import EventHash, SourceDocument, subject_fits
from thidua.errors import RejectError
from thidua.language import Message, both, concat, join
from thidua.refusals import Code
from thidua.text import first_not_nfc
lazy from thidua.contracts.units import HonourRulesSetV2, HonoursDecidedV2

_ID: Final = re.compile(r"[A-Za-z0-9._:/-]{1,64}")
_ATTRIBUTES: Final[dict[str, TypeAdapter[Any]]] = {
    "correction": TypeAdapter(Reason | None),
    "onbehalfof": TypeAdapter(UnitCode | None),
    "document": TypeAdapter(SourceDocument | None),
    "stated": TypeAdapter(date | None),
    "replaces": TypeAdapter(EventHash | None),
}
_EVENT_FIELDS: Final = frozenset({"id", "type", "subject", "data", *_ATTRIBUTES})
_MAX_SHOWN_LENGTH: Final = 80


@dataclass(frozen=True, slots=True)
class FormFault:
    """One schema validation error: its code, JSON path, the invalid value and a message in each language."""

    code: Code
    path: str
    given: str
    vi: str
    en: str

    def under(self, path: str) -> FormFault:
        """Return a copy of the error with its path prefixed by *path*, the event's location in a larger document."""
        return replace(self, path=f"{path}{self.path}")

    def document(self) -> dict[str, str]:
        """Return the error as a dict for ``--json`` output."""
        return {
            "code": str(self.code),
            "path": self.path,
            "given": self.given,
            "detail_vi": self.vi,
            "detail_en": self.en,
        }

    def __str__(self) -> str:
        """Return the error as one line, Vietnamese first."""
        return str(self.message())

    def message(self) -> str:
        return concat(f"{self.path or '/'}: ", both(self.vi, self.en), f" ({self.given})")


class FormFaultsError(RejectError):
    """The event failed schema validation; ``faults`` lists every error."""

    remedy = both(
        "Hãy sửa rồi làm lại; chưa có gì được gửi.", "Correct it and try again; nothing was sent."
    ) + Message(
        "",
        vi="\nXem các trường và ví dụ của từng loại sự kiện ở trang /tro-giup/su-kien.",
        en="\nThe site's page /en/tro-giup/su-kien has the fields and an example of each event type.",
    )

    def __init__(self, faults: list[FormFault]) -> None:
        super().__init__(join("\n", (fault.message() for fault in faults)))
        self.faults = faults


def checked_form(
    wire_type: str,
    subject: str,
    data: Any,
    *,
    correction: str | None = None,
    **attributes: str | None,
) -> None:
    """Validate an event against its schema; raise ``FormFaultsError`` with every error if it is invalid."""
    errors = form_faults(
        {
            "type": wire_type,
            "subject": subject,
            "data": data,
            "correction": correction,
            **attributes,
        }
    )
    if errors:
        raise FormFaultsError(errors)


def form_faults(event: dict[str, Any]) -> list[FormFault]:
    """Return all schema validation errors of an unsigned event; the list is empty if the event is valid."""
    errors = [
        FormFault(Code.SCHEMA_INVALID, f"/{name}", "-", "thiếu trường này", "this field is missing")
        for name in ("type", "subject", "data")
        if name not in event
    ]
    errors += [
        FormFault(
            Code.SCHEMA_INVALID,
            f"/{name}",
            _format_value(event[name]),
            "trường không có trong mẫu",
            "no such field",
        )
        for name in sorted(event.keys() - _EVENT_FIELDS)
    ]
    if "id" in event and not (isinstance(event["id"], str) and _ID.fullmatch(event["id"])):
        errors.append(
            FormFault(
                Code.SCHEMA_INVALID,
                "/id",
                _format_value(event["id"]),
                "cần 1 đến 64 ký tự là chữ không dấu, số hoặc . _ : / -",
                "expected 1 to 64 unaccented letters, digits or . _ : / -",
            )
        )
    for name, adapter in _ATTRIBUTES.items():
        try:
            adapter.validate_json(json.dumps(event.get(name), default=repr), strict=True)
        except ValidationError as error:
            errors += [fault.under(f"/{name}") for fault in faults_in(error)]
    if {"type", "subject", "data"} <= event.keys():
        errors += _contract_errors(event)
    path = first_not_nfc(event)
    if path is not None:
        errors.append(
            FormFault(
                Code.TEXT_NOT_NFC,
                path,
                "NFD",
                "chữ chưa ở dạng Unicode dựng sẵn (NFC)",
                "the text is not in composed form (NFC)",
            )
        )
    return errors


def _contract_errors(event: dict[str, Any]) -> list[FormFault]:
    wire_type = event["type"]
    contract = find_contract(wire_type) if isinstance(wire_type, str) else None
    if contract is None:
        known = isinstance(wire_type, str) and service_of(wire_type) is not None
        code = Code.TYPE_UNKNOWN if known else Code.TYPE_UNKNOWN_SERVICE
        vi, en = "không có loại sự kiện này", "there is no such type of event"
        if closest := isinstance(wire_type, str) and closest_type(wire_type):
            vi, en = f"{vi}; có phải {closest}?", f"{en}; did you mean {closest}?"
        return [FormFault(code, "/type", _format_value(wire_type), vi, en)]
    errors: list[FormFault] = []
    subject, data = event["subject"], event["data"]
    if not (isinstance(subject, str) and subject_fits(subject, contract.scope)):
        shape = "BVHTTDL" if contract.scope is Scope.REGISTRY else "BVHTTDL/BGPB/2021"
        errors.append(
            FormFault(
                Code.SCHEMA_INVALID,
                "/subject",
                _format_value(subject),
                f"cần dạng như {shape}",
                f"expected a subject such as {shape}",
            )
        )
    elif (
        isinstance(data, dict)
        and data.get("unit") == subject
        # Only in these types may the ``unit`` be the authority itself.
        and contract.data.TYPE not in wire_names(HonourRulesSetV2, HonoursDecidedV2)
    ):
        errors.append(
            FormFault(
                Code.SCHEMA_INVALID,
                "/subject",
                _format_value(subject),
                "đây là mã đơn vị; ghi mã cơ quan chủ trì đã lập danh sách đơn vị, ví dụ BVHTTDL",
                "this is the unit; write the authority that registered it, such as BVHTTDL",
            )
        )
    try:
        contract.parse(_encode_data(data))
    except ValidationError as error:
        errors += faults_in(error)
    return errors


def faults_in(error: ValidationError, code: Code = Code.SCHEMA_INVALID) -> list[FormFault]:
    """Convert a pydantic ``ValidationError`` into a list of errors with Vietnamese and English messages."""
    return [
        replace(_translate_error(dict(detail)), code=code)
        for detail in error.errors(include_url=False)
    ]


def _encode_data(data: Any) -> bytes:
    return json.dumps({"data": data}, ensure_ascii=False).encode("utf-8", "surrogatepass")


def _translate_error(error: dict[str, Any]) -> FormFault:
    kind = str(error["type"])
    limits = {name: _format_value(value) for name, value in (error.get("ctx") or {}).items()}
    if kind == "literal_error":
        limits["expected"] = str(error["ctx"]["expected"]).replace(" or ", " hoặc ")
    vi = next(
        (text for ending, text in _VIETNAMESE_MESSAGES if kind.endswith(ending)),
        "giá trị không hợp lệ",
    )
    if kind in {"points_form", "figure_form"} and (number := _to_decimal_point(error["input"])):
        vi = f'{vi}; hãy viết "{number}"'
    en = str(error["msg"])
    if kind == "string_pattern_mismatch":
        vi, en = describe_pattern(error["ctx"]["pattern"])
    path = "".join(f"/{str(step).replace('~', '~0').replace('/', '~1')}" for step in error["loc"])
    return FormFault(
        Code.SCHEMA_INVALID,
        path,
        "-" if kind == "missing" else _format_value(error["input"]),
        vi.format_map(_MessagePlaceholderValues(limits)),
        en,
    )


def _to_decimal_point(value: object) -> str:
    """Convert a number in Vietnamese notation (``1.234,5``) to event notation; return an empty string if it is not one."""
    number = str(value).replace(".", "").replace(",", ".") if "," in str(value) else ""
    return number if re.fullmatch(r"-?[0-9]{1,15}(\.[0-9]{1,2})?", number) else ""


class _MessagePlaceholderValues(dict[str, str]):
    def __missing__(self, key: str) -> str:
        return "…"


_VIETNAMESE_MESSAGES: Final = (
    ("missing", "thiếu trường này"),
    ("extra_forbidden", "trường không có trong mẫu"),
    ("string_type", "cần chữ trong ngoặc kép"),
    ("string_too_short", "cần ít nhất {min_length} ký tự"),
    ("string_too_long", "được nhiều nhất {max_length} ký tự"),
    ("literal_error", "cần một trong: {expected}"),
    ("enum", "cần một trong: {expected}"),
    ("int_type", "cần số nguyên, không có ngoặc kép"),
    ("bool_type", "cần true hoặc false"),
    ("greater_than_equal", "cần ít nhất {ge}"),
    ("less_than_equal", "được nhiều nhất {le}"),
    ("too_short", "cần ít nhất {min_length} phần tử"),
    ("too_long", "được nhiều nhất {max_length} phần tử"),
    ("tuple_type", "cần một danh sách […]"),
    ("list_type", "cần một danh sách […]"),
    ("model_type", "cần một đối tượng {{…}}"),
    ("dict_type", "cần một đối tượng {{…}}"),
    ("points_form", "cần số trong ngoặc kép, phần lẻ sau dấu chấm, nhiều nhất hai chữ số"),
    ("figure_form", "cần số trong ngoặc kép, phần lẻ sau dấu chấm, không dấu ngăn hàng nghìn"),
    ("moment_years", "cần thời điểm trong các năm 1990 đến 2200"),
    ("timezone_aware", "thời điểm cần có múi giờ, ví dụ 2021-01-15T08:00:00+07:00"),
    ("datetime_parsing", "cần thời điểm như 2021-01-15T08:00:00+07:00"),
    ("datetime_from_date_parsing", "cần thời điểm như 2021-01-15T08:00:00+07:00"),
    ("date_type", "cần ngày dạng 2021-01-15"),
    ("date_parsing", "cần ngày dạng 2021-01-15"),
    ("date_from_datetime_parsing", "cần ngày dạng 2021-01-15"),
)
"""Vietnamese error messages, keyed by the suffix of pydantic's error type."""


def _format_value(value: object) -> str:
    text = json.dumps(value, ensure_ascii=False, default=str)
    clean = "".join(char if char.isprintable() else " " for char in text)
    return clean if len(clean) <= _MAX_SHOWN_LENGTH else f"{clean[: _MAX_SHOWN_LENGTH - 1]}…"
