"""What secret ballots ask of an office. Its desk and its screen of the conference list the same tasks."""

from typing import Final, NamedTuple

from services.ballots import queries as ballots
from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.features.secret_ballots.trustee_page import ballot_title, trustee_path
from services.reporting.read_models.secret_ballots.secret_queries import cycles_with_secret_ballots
from thidua.clock import local_day
from thidua.deciding.duties import subjects_of
lazy from thidua.contracts.secret_ballots import ElectionDrafted

_LABELS: Final[dict[ballots.Duty, tuple[str, str]]] = {
    "keys": ("Tạo khóa kiểm phiếu", "Make the ballot's key"),
    "confirming": ("Đối chiếu khóa kiểm phiếu", "Confirm the ballot's key"),
    "registering": ("Đăng ký bỏ phiếu kín", "Register for the secret ballot"),
    "voting": ("Bỏ phiếu kín", "Vote in secret"),
    "decrypting": ("Góp khóa mở kết quả", "Decrypt the result"),
    "unused": ("Hủy phiếu kín không dùng đến", "Void the unused secret ballot"),
    "destroying": ("Hủy phần khóa kiểm phiếu", "Destroy your share of the key"),
}


class SecretTask(NamedTuple):
    """A task without a form. One without a ``path`` is done on the voting page."""

    cycle: str
    ballot: str
    duty: ballots.Duty
    title: str
    path: str | None


def voiding_way(draft: ElectionDrafted) -> str:
    """Return the screen's parameter for voiding a ballot. It names the ballot, so it lapses once that is void."""
    return f"huy-{draft.ballot}"


def voiding_path(code: str, cycle: str, draft: ElectionDrafted) -> str:
    return f"{ROOT}/{code}/hoi-nghi/{cycle}?muc={draft.about}&cach={voiding_way(draft)}"


def secret_tasks(request: DeskRequest, cycle: str, state: ballots.YearEndState) -> list[SecretTask]:
    """Return the visitor's tasks in the secret ballots of one cycle."""
    formatter = request.formatter.for_cycle(cycle)
    tasks = []
    for duty, draft in state.secret_duties(request.source):
        match duty:
            case "registering" | "voting":
                path = None
            case "unused":
                path = voiding_path(request.code, cycle, draft)
            case _:
                path = trustee_path(request.code, cycle, draft.ballot)
        matter = ballot_title(formatter, state, draft.ballot, draft.about)
        title = f"{formatter.t(*_LABELS[duty])}: {matter}"
        tasks.append(SecretTask(cycle, draft.ballot, duty, title, path))
    return tasks


def desk_secret_tasks(request: DeskRequest) -> list[SecretTask]:
    """Return the visitor's tasks in the secret ballots of all its recent cycles."""
    cycles = cycles_with_secret_ballots(request.read)
    if not cycles:
        return []
    ledger = request.ledger
    tasks = []
    for cycle in subjects_of(ledger.folds["ballots"], request.source, local_day(request.now)):
        if cycle in cycles:
            state = ballots.YearEndState(ledger.ballots, cycle, request.now)
            tasks += secret_tasks(request, cycle, state)
    return tasks
