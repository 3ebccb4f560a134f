"""The sentences that say what a year is waiting for, and whose reports were late."""

from services.portal.core.rendering.fragments import Fragment, Part, element, join, separated
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.read_models.progress import Board, PendingStep


def outstanding_steps(s: Formatter, board: Board) -> Fragment:
    """Return the overdue steps if there are any, or else the next one."""

    def describe(step: PendingStep, deadline: str = "") -> Part:
        who = s.owing_group(step, board) or s.unit_links(step.units, board.cycle)
        name = s.inline_label("step", step.step)
        if step.empty:
            name = s.content_task_name(name)
        if step.returned:
            name = s.t("bổ sung hồ sơ bị trả lại", "completion of the returned dossier")
        return [name, deadline, " (", who, ")"]

    if overdue := [describe(step) for step in board.next if step.overdue]:
        return _sentence(s.t("Quá hạn", "Overdue"), separated(overdue, "; "))
    if not board.next:
        return join()
    step = board.next[0]
    deadline = f", {s.t('đến hết ngày', 'until')} {s.format_date(step.until)}" if step.until else ""
    return _sentence(s.t("Tiếp theo", "Next"), describe(step, deadline))


def late_reports(s: Formatter, board: Board) -> Fragment:
    """Return the units whose reports were late, in sentences that each follow a space."""
    sentences = []
    for step in ("half-year-report", "report"):
        if units := [row.unit for row in board.rows if row.cell(step).state == "late"]:
            subject = f"{s.label('step', step)} {s.t('nộp muộn', 'sent late')}"
            sentences.append([" ", _sentence(subject, s.unit_links(units, board.cycle))])
    return join(sentences)


def _sentence(subject: str, content: Part) -> Fragment:
    return join(element("strong", subject), ": ", content, ".")
