"""The task that a unit opened on a short page: what its draft records, and whether that completes the task."""

from collections.abc import Iterator
from typing import NamedTuple

from services.portal.core.signing.findings import Question
lazy from services.portal.core.workspace.cells import Cell, Table
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.core.workspace.tabs import PlannedYear


class OpenedTask(NamedTuple):
    """A short page's *name* and *tables*, and the *cells* that must have a value for its task to be done."""

    name: str
    tables: list[Table]
    cells: list[Cell]

    @property
    def title(self) -> str:
        return self.tables[0].title

    @property
    def shown_keys(self) -> set[str]:
        return {cell.key for table in self.tables for row in table.rows for cell in row.cells}

    @property
    def missing(self) -> list[Cell]:
        """The cells that will still be blank once the draft is signed."""
        return [cell for cell in self.cells if cell.value is None]

    def owed_text(self, year: YearEditor) -> str:
        state = year.t("chưa nộp đủ", "not completely submitted")
        if len(self.missing) == len(self.cells):
            state = year.t("chưa nộp", "not submitted")
        return f"{self.title}: {state}"

    def questions(self, year: YearEditor) -> Iterator[Question]:
        """Ask before a draft is signed that leaves the task owed."""
        if self.missing:
            text = year.t(
                "Lần ký này không hoàn thành việc đó, và đơn vị vẫn phải nộp đúng hạn.",
                "This signature does not complete it, and it is still due.",
            )
            answer = year.t(
                "Ký phần đã điền; phần còn lại nộp sau", "Sign this part, and submit the rest later"
            )
            yield Question(f"{self.owed_text(year)}. {text}", answer)


def find_opened_task(planned: PlannedYear, tab: str, name: str) -> OpenedTask | None:
    """Return the signer's task on the short page *name* of a tab, if there is one."""
    tables = planned.task_page(tab, name) if planned.year.is_editable else []
    if not tables:
        return None
    parts = (part for slug, part in planned.parts if slug == tab)
    return OpenedTask(name, tables, [cell for one in parts for cell in one.done_by.get(name, ())])
