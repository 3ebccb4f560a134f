"""Whether a mail's recipient can do what an event asks of it, where the event alone does not tell."""

from collections.abc import Callable
from typing import Final

from services.notifications.rules import linked_task
from services.reporting.read_models.awards.progress_queries import read_award_progress
from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.score_queries import read_unit_scores
from services.reporting.read_models.year.board import read_progress_board
from services.reporting.read_models.year.cycles import find_cycle, was_opened_by
from thidua.contracts import ballots as b
from thidua.contracts import scoring as s
from thidua.contracts import units as u
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.log.timeline import TimelineEntry


def can_be_met(read: ReadSnapshot, link: str, entry: TimelineEntry, owner: str) -> bool:
    """Return whether the form at *link*, which *entry* calls for, waits for *owner*. Other links always do."""
    cycle, name = linked_task(link)
    is_open = _CONDITIONS.get(name)
    return is_open is None or is_open(read, cycle, entry, owner)


def _may_register(read: ReadSnapshot, cycle: str, entry: TimelineEntry, owner: str) -> bool:
    """Registration needs both the opened year and its regulation, so the later of the two asks for it."""
    is_correction = entry.subject != cycle and entry.replaces is not None
    if is_correction or not was_opened_by(read, cycle, entry.position):
        return False
    return any(
        step.step == "registration" and owner in step.units and not step.overdue
        for step in read_progress_board(read, cycle).next
    )


def _awaits_approval(read: ReadSnapshot, cycle: str, entry: TimelineEntry, owner: str) -> bool:
    rulebook = find_rulebook(read, cycle)
    if rulebook is None or not rulebook.rules.scoring.own_bonus_approval:
        return False
    return any(
        row["position"] == entry.position
        and row["by"] == row["unit"] != owner
        and row["approved_at"] is None
        for row in read_unit_scores(read, cycle, entry.unit or "").adjustments
    )


def _is_opened(read: ReadSnapshot, cycle: str, _entry: TimelineEntry, _owner: str) -> bool:
    year = find_cycle(read, cycle)
    return year is not None and bool(year.opened)


def _awaits_completion(read: ReadSnapshot, cycle: str, entry: TimelineEntry, _owner: str) -> bool:
    """A dossier can be returned after its unit's awards are decided, and then nothing waits for it."""
    unit = entry.facts["unit"]
    progress = read_award_progress(read, cycle)
    is_decided = any(holder == unit for holder, _ in progress.facts.outcomes)
    return unit in progress.dossiers or not is_decided


_CONDITIONS: Final[dict[str, Callable[[ReadSnapshot, str, TimelineEntry, str], bool]]] = {
    u.ParticipationRegistered.word(): _may_register,
    s.BonusApproved.word(): _awaits_approval,
    b.OfficerRecognised.word(): _is_opened,
    b.DossierCompleted.word(): _awaits_completion,
}
