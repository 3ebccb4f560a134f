"""The cell in which the founding authority says whether opening a year activates the newest judge version."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from services.portal.core.signing.activation_question import ACTIVATION_FIELD, activation_question
from services.portal.core.workspace.cells import Table, fields
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact

ACTIVATION_KEY: Final = f"ky/{ACTIVATION_FIELD}"
"""Like the review's answers, it may stay in a draft after its question is gone."""


class ActivationCell:
    """The question as a cell. There is none unless the draft opens the year under an older version."""

    def __init__(self, year: YearEditor, *, is_opening: bool) -> None:
        self._question = activation_question(year.request) if is_opening else None
        self._title = year.t("Bộ quy tắc xét", "The log's rules")
        self._changes = year.t("Những thay đổi", "What changes"), year.desk_url("phien-ban")
        if self._question:
            label, options = self._question.label, self._question.options
            cell = year.cell(
                ACTIVATION_KEY, "choice", label, None, "", options=options, needs_event=False
            )
            self._cell = year.declare(replace(cell, note=" ".join(self._question.notes)))

    def facts(self) -> Iterator[Fact]:
        if self._question:
            for data in self._question.events_for(self._cell.value):
                step = (data.service, data.version)
                yield Fact([self._cell], type(data), AUTHORITY, dict(data), replace_if_changed=step)

    def tables(self) -> Iterator[Table]:
        if self._question:
            yield fields(self._title, self._cell, links=[self._changes])

    def require(self, year: YearEditor) -> None:
        if self._question:
            year.require(self._cell)
