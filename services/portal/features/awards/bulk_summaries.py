"""What a review says about several appraisals or awards that are signed together."""

from collections.abc import Iterable, Iterator

from services.portal.core.signing.findings import Information
from services.reporting.read_models.awards.progress_queries import read_award_progress
from thidua.contracts.ballots import AwardDecidedV2, DossierAppraised
lazy from services.portal.core.signing.review_checks import Rehearsed


def summarise_appraisals(rehearsed: Rehearsed) -> Iterator[Information]:
    """Name the units whose dossiers pass, and those whose dossiers fail."""
    appraised = [data for _, data in rehearsed.new(DossierAppraised)]
    if not appraised[1:]:
        return
    words = rehearsed.request.formatter
    leads = {
        "not-qualified": words.t("Hồ sơ chưa đủ điều kiện", "Dossiers that do not qualify"),
        "qualified": words.t("Hồ sơ đủ điều kiện", "Dossiers that qualify"),
    }
    for result, lead in leads.items():
        if units := [data.unit for data in appraised if data.result == result]:
            yield _listing(f"{lead} ({len(units)})", map(words.name, units))


def summarise_awards(rehearsed: Rehearsed) -> Iterator[Information]:
    """Name the recipients of each title, the units that were rejected for it, and the sum of the rewards."""
    decided = list(rehearsed.new(AwardDecidedV2))
    if not decided[1:]:
        return
    words = rehearsed.request.formatter
    recipients: dict[tuple[str, str], list[str]] = {}
    for event, data in decided:
        recipients.setdefault((event.subject, data.award), []).append(data.unit)
    for (cycle, title), units in recipients.items():
        name = words.for_cycle(cycle).title_or_office_name(title)
        yield _listing(f"{name}, {words.cycle_name(cycle)} ({len(units)})", map(words.name, units))
        awards = read_award_progress(rehearsed.request.read, cycle).awards
        rejected = [
            f"{words.name(unit)} ({words.label('award obstacle', progress.obstacle)})"
            for (unit, award), progress in awards.items()
            if award == title and unit not in units and progress.obstacle
        ]
        if rejected:
            yield _listing(f"{words.t('Không được tặng', 'Not awarded')} {name}", rejected)
    if total := sum(data.reward for _, data in decided):
        yield _listing(words.t("Tổng tiền thưởng", "Total of the rewards"), [words.money(total)])


def _listing(lead: str, items: Iterable[str]) -> Information:
    return Information(f"{lead}: {'; '.join(items)}.")
