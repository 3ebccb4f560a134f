"""Messages for schema validation errors, built from field paths and error types because the log stores nothing else."""

from collections.abc import Callable, Mapping
from typing import Final

from thidua.language import Bilingual


def faults_in(facts: Mapping[str, object], shown: Callable[[object], str]) -> Bilingual:
    """
    Describe in Vietnamese and English the schema validation errors of a refused event.

    The mapping *facts* lists the errors under the keys ``paths`` and ``expected``, or a single error under
    ``path``. The callback *shown* sanitises each value for display.
    """
    paths, kinds = facts.get("paths"), facts.get("expected")
    if (
        not isinstance(paths, (list, tuple))
        or not isinstance(kinds, (list, tuple))
        or len(paths) != len(kinds)
    ):
        path, kind = shown(facts.get("path")), shown(kinds)
        return Bilingual(f"“{path}” cần {kind}", f"“{path}” should be {kind}")
    words = [
        (shown(path), *_describe_error(shown(kind)))
        for path, kind in zip(paths, kinds, strict=True)
    ]
    return Bilingual(
        "; ".join(f"“{path}” {vi}" for path, vi, _ in words),
        "; ".join(f"“{path}” {en}" for path, _, en in words),
    )


def _describe_error(kind: str) -> Bilingual:
    for ending, vi, en in _ERROR_MESSAGES:
        if kind.endswith(ending):
            return Bilingual(vi, en)
    return Bilingual(f"không hợp lệ ({kind})", f"is not valid ({kind})")


_ERROR_MESSAGES: Final = (
    ("missing", "còn thiếu", "is missing"),
    ("extra_forbidden", "không có trong mẫu", "is not a field of the schema"),
    ("string_type", "cần chữ trong ngoặc kép", "should be a string"),
    ("string_too_short", "quá ngắn", "is too short"),
    ("string_too_long", "quá dài", "is too long"),
    ("string_pattern_mismatch", "viết không đúng mẫu", "does not match the required pattern"),
    ("literal_error", "không thuộc các giá trị cho phép", "is not one of the allowed values"),
    ("enum", "không thuộc các giá trị cho phép", "is not one of the allowed values"),
    ("int_type", "cần số nguyên, không có ngoặc kép", "should be a whole number without quotes"),
    ("bool_type", "cần true hoặc false", "should be true or false"),
    ("greater_than_equal", "nhỏ hơn mức cho phép", "is less than allowed"),
    ("greater_than", "nhỏ hơn mức cho phép", "is less than allowed"),
    ("less_than_equal", "lớn hơn mức cho phép", "is more than allowed"),
    ("less_than", "lớn hơn mức cho phép", "is more than allowed"),
    ("too_short", "có quá ít phần tử", "has too few items"),
    ("too_long", "có quá nhiều phần tử", "has too many items"),
    ("tuple_type", "cần một danh sách […]", "should be a list […]"),
    ("list_type", "cần một danh sách […]", "should be a list […]"),
    ("model_type", "cần một đối tượng {…}", "should be an object {…}"),
    ("dict_type", "cần một đối tượng {…}", "should be an object {…}"),
    (
        "timezone_aware",
        "cần có múi giờ, ví dụ 2021-01-15T08:00:00+07:00",
        "needs its time zone, such as 2021-01-15T08:00:00+07:00",
    ),
    (
        "date_from_datetime_parsing",
        "cần ngày dạng 2021-01-15",
        "should be a date such as 2021-01-15",
    ),
    (
        "datetime_parsing",
        "cần thời điểm như 2021-01-15T08:00:00+07:00",
        "should be a timestamp such as 2021-01-15T08:00:00+07:00",
    ),
    (
        "datetime_from_date_parsing",
        "cần thời điểm như 2021-01-15T08:00:00+07:00",
        "should be a timestamp such as 2021-01-15T08:00:00+07:00",
    ),
    ("date_type", "cần ngày dạng 2021-01-15", "should be a date such as 2021-01-15"),
    ("date_parsing", "cần ngày dạng 2021-01-15", "should be a date such as 2021-01-15"),
    (
        "points_form",
        'cần số trong ngoặc kép, phần lẻ sau dấu chấm, nhiều nhất hai chữ số, ví dụ "57.5"',
        'should be a number in quotes with a decimal point and at most two decimals, such as "57.5"',
    ),
    (
        "figure_form",
        'cần số trong ngoặc kép, phần lẻ sau dấu chấm, không dấu ngăn hàng nghìn, ví dụ "1234567.5"',
        'should be a number in quotes with a decimal point and no other signs, such as "1234567.5"',
    ),
    ("moment_years", "nằm ngoài các năm 1990 đến 2200", "lies outside the years 1990 to 2200"),
    # Entries written by the first release use this type for an invalid number or an out-of-range timestamp.
    ("value_error", "viết không đúng dạng", "has an invalid format"),
    ("cycle", "cần dạng như BVHTTDL/BGPB/2021", "should look like BVHTTDL/BGPB/2021"),
    ("registry", "cần dạng như BVHTTDL", "should look like BVHTTDL"),
)
"""Error messages keyed by the suffix of pydantic's error type, or by the scope that the event's subject should have."""
