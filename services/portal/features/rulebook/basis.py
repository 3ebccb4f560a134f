"""The legal basis and the date of a year's rules, which the other cells of the Rules tab copy."""

from dataclasses import replace

from services.portal.core.workspace.cells import Cell, format_value
from services.portal.core.workspace.editor import AUTHORITY, OFFICER, YearEditor
from services.portal.features.rulebook.set_up import BASIS_KEY, DAY_KEY
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.registry import Frame, regulation_in_force
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts.classes import ClassesAdopted


class Basis:
    """
    The cells ``document`` and ``day``, and the rules that the year has or starts from.

    ``is_starting`` is true while the authority has yet to set the year up, which suggested values then do.
    """

    def __init__(self, year: YearEditor) -> None:
        t, lock, frame = year.t, year.lock_reason(AUTHORITY), year.frame
        # Without extensions, which have their own column.
        self.regulation = regulation_in_force(year.registry, Frame(year.cycle))
        self.last_year = regulation_in_force(year.registry, Frame(frame.before))
        self.rulebook = year.recorded.find(
            u.RulebookAdoptedV5, version=frame.rulebook.version if frame.rulebook else 1
        )
        is_set_up = self.regulation is not None and frame.opened
        self.is_starting = year.is_editing and not lock and not is_set_up
        self.document = year.cell(
            BASIS_KEY,
            "line",
            t("Văn bản căn cứ (số, ngày)", "Legal basis (number and date)"),
            self.regulation and self.regulation.basis,
            lock,
            suggested=self._suggested_document(year),
            is_required=True,
        )
        named = next(iter(year.recorded.all(b.OfficerCarriedOver)), None)
        label = t(
            "Ngày thông qua quy chế, cử đơn vị đứng đầu",
            "Date on which the rules were adopted and the chair named",
        )
        if self.rulebook:
            # From then on the cell shows only the rulebook's date.
            label = t("Ngày thông qua quy chế", "Date on which the rules were adopted")
        self.day = year.cell(
            DAY_KEY,
            "day",
            label,
            self.rulebook.data.adopted_on if self.rulebook else named and named.data.elected_on,
            lock if named and not self.rulebook else year.lock_reason(OFFICER, self.rulebook),
            recorded_item=self.rulebook,
            suggested=min(year.date_range[0], year.today)
            if self.is_starting and self.last_year
            else None,
            needs_tick=False,
            is_required=True,
        )
        if self.is_starting:
            year.require(self.document, self.day)
        elif year.ledger.frame(frame.before).rulebook and not (
            self.day.text or self.day.lock_reason
        ):
            self.day = self._with_default_day(year)

    def _with_default_day(self, year: YearEditor) -> Cell:
        """Return the blank ``day`` with a default. Unlike a suggestion, that is no change in a draft about something else."""
        first, last = year.date_range
        day = year.today
        # The other steps of a year that is entered from paper are dated after its rules.
        if day > last:
            day = first
        text = format_value("day", day)
        return year.declare(
            replace(
                self.day, value=day, placeholder=text, is_assumed=True, needs_tick=day != year.today
            )
        )

    def _suggested_document(self, year: YearEditor) -> str | None:
        """Return the document with which the year was opened, or else last year's."""
        if self.regulation:
            return None
        if opening := year.recorded.find(u.CycleOpened):
            return opening.data.basis
        if self.last_year:
            return self.last_year.basis
        return None

    def copy(
        self,
        year: YearEditor,
        group: str,
        label: str,
        lock: str,
        old: RecordedItem[
            u.CycleOpened | u.RulebookAdoptedV5 | b.OfficerCarriedOver | ClassesAdopted
        ]
        | None,
        source: Cell | None = None,
    ) -> Cell:
        """Return the cell of the legal basis that the item *old* cites. It copies *source*, or else the year's basis."""
        label = f"{label}: {year.t('văn bản căn cứ', 'legal basis')}"
        recorded = old and old.data.basis
        return year.copied_cell(
            f"{group}/can-cu",
            "line",
            label,
            recorded,
            lock,
            source or self.document,
            recorded_item=old,
        )
