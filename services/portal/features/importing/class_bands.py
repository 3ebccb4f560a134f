"""The reader of the performance classes that the text around a scoring table states."""

import re
from collections.abc import Sequence
from decimal import Decimal
from itertools import count, pairwise
from typing import Final, NamedTuple

from services.portal.core.workspace.cells import format_value
from services.portal.features.rulebook.class_cells import CLASSES
from services.portal.importing.account import SIGNATURE, TITLE, Account
from services.units import queries as units
from thidua.contracts.classes import UnitClass
from thidua.words.codes import Word
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.features.importing.preview import DraftChange

_CLAUSE_END: Final = re.compile(r"[;\n]|[.,](?!\d)")
_INTRODUCTION: Final = re.compile(
    r"^[-–+*•\s]*(?:\w\) )?(?:(?:xếp|phân) loại(?: thi đua)?(?: như sau)? ?:? ?)?", re.IGNORECASE
)
_NUMBER: Final = r"(?:\d\.\d{3}|\d{1,4}(?:,\d\d?)?)"
_NAME: Final = r"(?:(?:xếp )?loại )?(?P<name>[^\W\d][^\d:]{0,60}?)"
_RANGE: Final = (
    rf"(?:đạt )?(?:từ (?P<least>{_NUMBER})(?: điểm)?(?: trở lên| ?(?:đến|-|–) ?(?P<open>dưới )?(?P<most>{_NUMBER}))?"
    rf"|dưới (?P<below>{_NUMBER}))(?: điểm)?"
)
_BANDS: Final = (
    re.compile(rf"{_NAME}:? {_RANGE}", re.IGNORECASE),
    re.compile(rf"{_RANGE}(?:: | (?=xếp loại)){_NAME}", re.IGNORECASE),
)


class _Band(NamedTuple):
    """A class with its range of totals. *below* is an upper bound that is outside the range, and *most* one inside it."""

    name: str
    least: Decimal
    below: Decimal | None
    most: Decimal | None

    def adjoins(self, higher: _Band) -> bool:
        return (
            self.least < higher.least
            and self.below in {None, higher.least}
            and (self.most is None or 0 < higher.least - self.most <= 1)
        )


def read_classes(account: Account) -> list[UnitClass]:
    """Return the classes, from the highest. Ranges with a gap or an overlap stay remarks, about which the review asks."""
    cells = [
        account.grids[number].cell(row, column)
        for (number, row, column), reason in sorted(account.marks.items())
        if reason in {TITLE, SIGNATURE}
    ]
    if not any("loại" in cell.text.casefold() for cell in cells):
        return []
    parsed = [(cell, *_parse(cell.text)) for cell in cells]
    bands = sorted((band for _, own, _ in parsed for band in own), key=lambda band: -band.least)
    if not bands[1:] or not all(lower.adjoins(higher) for higher, lower in pairwise(bands)):
        return []
    for cell, own, rest in parsed:
        if own:
            said = "; ".join(f"{one.name} ≥ {format_value('number', one.least)}" for one in own)
            account.use(cell)
            account.read_as(cell, Word(f"Xếp loại: {said}", f"Classes: {said}"), rest)
    return [UnitClass(name_vi=band.name, least=band.least) for band in bands]


def _parse(text: str) -> tuple[list[_Band], str]:
    """Return the bands in a text, and its other clauses."""
    bands, rest = [], []
    for part in _CLAUSE_END.split(text):
        clause = _INTRODUCTION.sub("", " ".join(part.split()))
        if match := next(filter(None, (band.fullmatch(clause) for band in _BANDS)), None):
            least, most, below = (
                Decimal(figure.replace(".", "").replace(",", ".")) if figure else None
                for figure in match.group("least", "most", "below")
            )
            name = match["name"].strip()
            bounds = (most, None) if match["open"] else (below, most)
            bands.append(_Band(name[0].upper() + name[1:], least or Decimal(0), *bounds))
        elif clause:
            rest.append(clause)
    return bands, "; ".join(rest)


def class_changes(year: YearEditor, classes: Sequence[UnitClass]) -> list[DraftChange]:
    """Return the changes that replace the year's classes. A file without classes leaves them as they are."""
    cells = [
        cell
        for key, cell in year.cells.items()
        if key.startswith(f"{CLASSES}/") and not cell.is_copy
    ]
    rows = {x.recorded_text: x.key.removesuffix("/ten") for x in cells if x.key.endswith("/ten")}
    spare = (f"{CLASSES}/+{index}" for index in count())
    texts = {cell.key: "" for cell in cells if cell.text}
    earlier = units.adopted_classes(year.ledger.units, year.frame.before)
    if earlier and year.frame.rulebook is None:
        # These rows will suggest last year's classes once the draft has the imported table.
        texts |= {f"{CLASSES}/+{index}/ten": "" for index in range(len(earlier.classes))}
    for one in classes:
        row = rows.get(one.name_vi) or next(spare)
        texts |= {f"{row}/ten": one.name_vi, f"{row}/tu": format_value("number", one.least)}
    return [*texts.items()] if classes else []
