"""The staff workbook as a kind of import, and its records as the review page shows them."""

from collections.abc import Iterator, Sequence
from typing import Final

from services.portal.features.importing.preview import ImportKind, Preview
from services.portal.importing.account import RecordField
from services.portal.importing.source_view import page_of
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.conduct_cells import DISCIPLINE
from services.portal.staff_honours.table_contents import describe_grants
from services.portal.staff_honours.workbook import (
    class_text,
    discipline_text,
    initiatives_text,
    titles_text,
    years_of,
)
from thidua.honours.records import UNDATED
from thidua.words.codes import Word
lazy from services.portal.staff_honours.sitting import Sitting

STAFF: Final = ImportKind(
    "ca-nhan",
    Word("Đọc sổ theo dõi, danh sách cán bộ", "Read the staff workbook"),
    Word("Cá nhân, tập thể và thành tích", "Persons, divisions and their results"),
    Word("", ""),
    "",
    next_step=Word("Tiếp tục: xét danh hiệu", "Continue to the titles"),
)


_PARTICULARS: Final = (columns.CODE, columns.SEX, columns.BIRTH, columns.POST, columns.DIVISION)
_TITLES: Final = Word("Danh hiệu", "Titles")
_YEARLY: Final = (
    columns.CLASS.label,
    _TITLES,
    columns.INITIATIVES.label,
    columns.DISCIPLINED.label,
)


def preview_of(sitting: Sitting) -> Preview:
    """Return the records that the evaluation will use, persons first, with their editable fields."""
    records = sitting.records
    persons = sum(record.recipient == "individual" for record in records.values())
    years = sorted({sitting.year, sitting.year - 1, *years_of(records.values())}, reverse=True)
    remarks: dict[int, dict[str, None]] = {}
    for remark in sitting.remarks:
        remarks.setdefault(id(remark.record), {})[remark.text] = None
    shown = page_of(sitting.account.answers, "ket-qua", len(records))
    return Preview(
        [
            (Word("Cá nhân", "Persons"), persons),
            (Word("Tập thể", "Divisions"), len(records) - persons),
            (Word("Năm xét", "Year"), sitting.year_span),
        ],
        [
            Word("Họ và tên, tập thể", "Person or division"),
            *(spec.label for spec in _PARTICULARS),
            Word("Ghi chú trong tệp", "Remarks in the file"),
            columns.HOLD.label,
            *(
                Word(f"{w.vi} {year}", f"{w.en} {year}")
                for year in map(sitting.year_kind.span, years)
                for w in _YEARLY
            ),
            Word("Đã được tặng, không rõ năm", "Awards without a year"),
        ],
        [
            # Fields are built only for the rows that the page shows.
            list(_fields(sitting, key, years, "; ".join(remarks.get(id(record), ()))))
            if place in shown
            else ()
            for place, (key, record) in enumerate(records.items())
        ],
        {},
        grants=list(describe_grants(records.values(), sitting.year, sitting.year_kind)),
    )


def _fields(
    sitting: Sitting, key: str, years: Sequence[int], remarks: str
) -> Iterator[str | RecordField]:
    record, field = sitting.records[key], sitting.account.field
    # The page of titles has the same controls for a hold and a sanction, so they share their answers.
    shared = f"xet/{sitting.year}/{key}"
    yield field(key, "name", record.name)
    if record.recipient == "individual":
        yield field(key, "code", record.code)
        yield field(key, "sex", record.sex or words.UNKNOWN, words.SEX_NAMES)
        yield from (
            field(key, name, getattr(record, name)) for name in ("birth", "post", "division")
        )
    else:
        yield from [""] * len(_PARTICULARS)
    yield remarks
    yield RecordField(f"{shared}/hold", "yes" if record.on_hold else "no", words.YES_NO)
    for year in years:
        # A list in each cell of ten years would make the page several times as large.
        if year == sitting.year:
            yield field(
                key, f"class-{year}", record.classes.get(year, words.UNKNOWN), words.CLASS_NAMES
            )
        else:
            yield field(key, f"class-{year}", class_text(year, record))
        yield field(key, f"titles-{year}", titles_text(year, record))
        yield field(key, f"initiatives-{year}", initiatives_text(year, record))
        if year == sitting.year:
            yield RecordField(f"{shared}/disciplined", record.discipline(year), DISCIPLINE)
        else:
            yield field(key, f"disciplined-{year}", discipline_text(year, record))
    yield field(key, f"titles-{UNDATED}", titles_text(UNDATED, record))
