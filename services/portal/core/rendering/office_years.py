"""The refusal details about an office's own year, whose kind only the read models know."""

import re
from collections.abc import Callable
from typing import Final

from services.reporting.read_models.registry.imported_awards import imported_awards
from services.reporting.read_models.registry.year_kinds import imported_award_year, staff_year
from thidua.refusals.fact_steps import Phrase
from thidua.words.years import joint_name
lazy from services.reporting.engine.snapshot import ReadSnapshot

_PATTERNS: Final = {
    phrase: re.compile(phrase(r"(\S+)", "([0-9]{4})"))
    for phrase in (Phrase.HONOUR_RULES, Phrase.HONOURS, Phrase.IMPORTED_AWARD)
}


def name_office_year(
    read: ReadSnapshot, authority: str, fact: object, called: Callable[[str], str], *, english: bool
) -> object:
    """Translate a *fact* about staff titles or an imported award with its year's name, and return any other unchanged."""
    for phrase, pattern in _PATTERNS.items():
        if found := pattern.fullmatch(str(fact)):
            unit, year = found[1], int(found[2])
            if phrase is Phrase.IMPORTED_AWARD:
                awards = read.rows(imported_awards, unit=unit, year=year)
                kinds = {imported_award_year(read, award).kind for award in awards}
            else:
                kinds = {staff_year(read, authority, unit, year).kind}
            text = phrase.en if english else phrase.vi
            return text.format(unit=called(unit), year=joint_name(kinds, year, english=english))
    return fact
