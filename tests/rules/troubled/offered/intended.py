"""The intended differences between the judges' offers and the readers. Each docstring gives the reason."""

from tests.rules.troubled.statements import OfferedFact as Fact


def is_intended(fact, year, debt):
    return any(rule(year, debt) for rule in _DIFFERENCES.get(fact, ()))


def _is_before_the_plan_starts(year, debt):
    """A planned cross-check is announced in advance. It waits for its first day, and for no step."""
    plan = year.history.last("cross-check-planned")
    return debt.step == "cross-check" and plan and str(year.record.today) < plan["starts"]


def _is_missed_completion(year, debt):
    """A dossier keeps the day that its unit missed, marked as late, because that is why its award is barred."""
    return debt.step == "dossier-completed" and debt.day < year.record.today


def _is_in_a_joint_notice(year, debt):
    """One task notifies several units and has a single day, whereas each dossier counts from its own decision."""
    notices = [one.fields for one in year.offers.required if one.word == "result-notified"]
    return debt.step == "result-notified" and any(debt.unit in one["units"] for one in notices)


def _is_after_the_ranking(year, debt):
    """Once a year is ranked, the desk makes these steps optional, because they change no points."""
    steps = {"pledge-drafted", "pledge-signed", "participation-registered"}
    return debt.step in steps and year.history.all("scoring-closed")


_DIFFERENCES = {
    Fact.TASK: [_is_after_the_ranking],
    Fact.OWED: [_is_before_the_plan_starts, _is_missed_completion, _is_in_a_joint_notice],
}
