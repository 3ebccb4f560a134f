"""What a year's rules ask of its units, apart from deadlines."""

from collections.abc import Collection, Iterable

from services.reporting.read_models.officers.leadership import judge_versions
from services.reporting.read_models.year.cycles import milestones, report_step_name
from thidua.deciding.registry import Frame
from thidua.deciding.rule_versions import SCORED_WITHOUT_REGISTRATION_SINCE
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import ScoringTableV5
lazy from thidua.contracts.units import RegulationIssuedV4, RulebookAdoptedV5


def optional_steps(
    read: ReadSnapshot,
    cycle: str,
    rulebook: RulebookAdoptedV5,
    regulation: RegulationIssuedV4,
    reached: Collection[str],
) -> list[str]:
    """Return the steps that no rule asks for, given the milestones *reached*. Last year's pledge asks for another."""
    required = rulebook.requirements
    is_checked = not regulation.agreed_scores or "cross-check-planned" in reached
    last_year = (row["milestone"] for row in read.rows(milestones, cycle=Frame(cycle).before))
    follows_pledge = "ranking" not in reached and _has_pledge(last_year)
    is_expected = {
        "registration": required.registration
        or (is_checked and "scoring-closed" not in reached and _checks_only_registered(read)),
        "pledge": required.pledge or _has_pledge(reached) or follows_pledge,
        "half-year-report": "mid-year-review" in reached,
        "cross-check": is_checked,
    }
    return [step for step, is_asked in is_expected.items() if not is_asked]


def costly_reports(table: ScoringTableV5, units: Collection[str]) -> set[tuple[str, str]]:
    """Return the unit and step of each report whose absence costs points."""
    return {
        (unit, report_step_name(line.ladder.report))
        for code, line in table.lines.items()
        if line.ladder and line.ladder.beyond < line.maximum
        for unit in units
        if code in table.criteria_for_unit(unit)
    }


def _has_pledge(reached: Iterable[str]) -> bool:
    return any(name.startswith("pledge-") for name in reached)


def _checks_only_registered(read: ReadSnapshot) -> bool:
    row = read.first(judge_versions, service="units")
    return row is None or row["version"] < SCORED_WITHOUT_REGISTRATION_SINCE
