"""The sections and scoring guidance that a form shows with a scoring table's criteria."""

from collections.abc import Sequence

from services.portal.core.forms.forms import RowNote
from thidua.contracts.rulebook import CriterionV3, parents


def criterion_notes(criteria: Sequence[CriterionV3], group_label: str) -> dict[str, RowNote]:
    """
    Return the section title and scoring guidance of each scoring criterion, by code.

    A criterion that has a section title starts a section, which lasts until the next such criterion. Criteria
    before the first section are grouped under their top-level heading. If there is no heading, the title is
    *group_label* followed by the criterion's group.
    """
    by_code = {criterion.code: criterion for criterion in criteria}
    notes, section = {}, None
    for criterion in criteria:
        headings = [by_code[code] for code in parents(criterion.code) if code in by_code]
        section = criterion.section or section
        fallback = f"{group_label} {criterion.group}"
        if headings and headings[0].code == criterion.group:
            fallback = f"{headings[0].code} {headings[0].name_vi}"
        guidance = " ".join(item.guidance for item in (*headings, criterion) if item.guidance)
        notes[criterion.code] = RowNote(section or fallback, guidance)
    return notes
