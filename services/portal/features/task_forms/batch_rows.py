"""The list on a batch's form: which tasks start ticked, and what each row says."""

from typing import NamedTuple

from services.portal.core.desk.display_names import task_title
from services.portal.core.ledger.base_salary import unrecorded_salary
from services.portal.core.signing.batches import Batch, is_owed, tasks_that_would_be_accepted
from services.portal.features.home.idle_chores import chore_of, idle_chores
from services.reporting.read_models.awards.progress_queries import read_award_progress
from thidua.clock import local_day
from thidua.contracts.ballots import AwardDecidedV2
from thidua.contracts.units import CycleOpened
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task


class BatchRow(NamedTuple):
    """A task's row. ``obstacle`` says why it is not owed."""

    name: str
    label: str
    reward: int
    obstacle: str


def owed_tasks(request: DeskRequest, group: Batch) -> frozenset[str]:
    """Return the names of the tasks that are owed, and that would be accepted together."""
    idle = idle_chores(request)
    owed = tuple(
        task for task in group.tasks if is_owed(request.ledger, task) and chore_of(task) not in idle
    )
    return tasks_that_would_be_accepted(request.ledger, group._replace(tasks=owed), request.now)


def describe_task(request: DeskRequest, task: Task) -> BatchRow:
    """Return a task's row, which names its cluster and year."""
    data, formatter = task.offer.data, request.formatter
    label = formatter.cycle_name(task.offer.subject)
    if not isinstance(data, CycleOpened):
        what = task_title(task, request.display_names(task)).partition(": ")[2]
        label = f"{what} · {label}"
    obstacle = "" if is_owed(request.ledger, task) else _obstacle(request, task)
    reward = 0
    # An offer's reward follows the recorded salary, which the signature may replace.
    salaries = request.ledger.registry(request.code).salaries
    if isinstance(data, AwardDecidedV2) and not unrecorded_salary(salaries, local_day(request.now)):
        reward = data.reward
    return BatchRow(task.name, label, reward, obstacle)


def _obstacle(request: DeskRequest, task: Task) -> str:
    data, formatter = task.offer.data, request.formatter
    if not isinstance(data, AwardDecidedV2):
        return formatter.t("không bắt buộc", "not required")
    awards = read_award_progress(request.read, task.offer.subject).awards
    progress = awards.get((data.unit, data.award))
    if progress and progress.obstacle:
        return formatter.label("award obstacle", progress.obstacle)
    if progress and not progress.is_awaited:
        return formatter.label("award state", progress.state)
    if progress and progress.owed and progress.owed.step == "vote":
        return formatter.t("chưa có số phiếu của Hội đồng", "the council's vote is not recorded")
    return formatter.t(
        "chưa có kết quả thẩm định hoặc số phiếu của Hội đồng",
        "the appraisal or the council's vote is not recorded",
    )
