"""The cells of a home screen's tables that show how far a unit is with a step."""

from services.portal.core.desk.request_context import ROOT
from services.portal.core.rendering.elements import hidden, link, tag
from services.portal.core.rendering.formatting import NOTHING, Formatter
from services.portal.core.rendering.fragments import Fragment, element, join
from thidua.words.plurals import format_count, noun_for
lazy from services.portal.features.home.cycle_view import CycleView
lazy from services.reporting.read_models.progress import Cell


class ProgressCells:
    """The cells of one cycle, in the language of a page's formatter."""

    def __init__(self, view: CycleView, formatter: Formatter) -> None:
        self._view, self._s, self._t = view, formatter, formatter.t
        self._cycle_words = formatter.for_cycle(view.cycle)

    def step_name(self, step: Cell) -> str:
        """Return the name of a step or reporting period in the cluster's own terms."""
        words = self._cycle_words
        return words.terms.period(step.period) if step.period else words.label("step", step.step)

    def submission_url(self, cell: Cell) -> str:
        """Return the URL of what a unit submitted for a step."""
        return f"{self._s.root}{ROOT}/ban-nop/{cell.position}"

    def progress(self, unit: str, cell: Cell) -> Fragment:
        """Return a link to what the unit submitted, or how late it is."""
        if not cell.position:
            return join(self.claim_note(unit, cell), " ", self.outstanding_tag(cell))
        context = hidden(f": {self.step_name(cell)}, {self._s.name(unit)}")
        return join(
            [link(self.submission_url(cell), self._submitted(unit, cell), context), " "],
            [tag(self._t("muộn", "late"), "warning"), " "] if cell.state == "late" else None,
            self.claim_note(unit, cell),
            self.record_mark(cell),
            [" ", tag(self._t("chưa có nội dung", "without content"), "warning")]
            if cell.empty
            else None,
            [" ", tag(self._s.returned_note(cell), "warning")] if cell.returned else None,
        )

    def _submitted(self, unit: str, cell: Cell) -> str:
        if cell.state == "declined":
            return self._s.label("step state", "declined")
        if cell.returned:
            return self._s.format_date(cell.rx)
        if cell.step == "self-score":
            return f"✓ {self._s.points(self._view.self_scores.get(unit))}"
        if cell.empty or not cell.step.endswith("report"):
            return f"✓ {self._s.format_date(cell.rx)}"
        files = self._view.file_counts.get(cell.position or 0)
        count = f" ({files} {self._t('tệp', noun_for(files, 'file'))})" if files else ""
        return f"✓ {self._t('Mở', 'Open')}{count}"

    def outstanding_tag(self, cell: Cell) -> str:
        """Return the label of a step that is not done, or a dash if it is not due."""
        view, t = self._view, self._t
        if cell.is_unsent:
            return tag(t("Không nộp", "Not sent"), "warning")
        if not view.is_running or cell.state == "not-needed":
            return NOTHING
        if cell.state == "missed" and cell.until:
            days = view.days_overdue(cell.until)
            english = f"{format_count(days, 'day')} overdue"
            return tag(t(f"Quá hạn {days} ngày", english), "error")
        if not cell.due:
            return NOTHING
        is_check = cell.step == "cross-check"
        return tag(
            t("Chưa chấm", "Not checked") if is_check else t("Chưa nộp", "Missing"), "warning"
        )

    def claim_note(self, unit: str, cell: Cell) -> Fragment:
        """Return the bonus that a unit claims with its self-score, if any."""
        if cell.step != "self-score" or not (bonus := self._view.claimed_bonuses.get(unit)):
            return join()
        including = self._t("trong đó ", "including ") if cell.position else ""
        claimed = (
            f"{including}{self._t('đề nghị thưởng', 'bonus claimed')}: {self._s.points(bonus)}"
        )
        return join(element("small", claimed), " ")

    def record_mark(self, cell: Cell) -> Fragment:
        """Return the mark of a step that was recorded from paper."""
        return self._cycle_words.recorded_from_paper_label(cell.position)
