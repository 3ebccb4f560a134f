"""What every review says about the base salary: which one the rewards use, and which signed rewards a new one outdates."""

from collections.abc import Iterator
from datetime import date

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.desk.tasks import task_name
from services.portal.core.field_names import event_field
from services.portal.core.ledger.base_salary import UnrecordedSalary, unrecorded_salary
from services.portal.core.rendering.fragments import element, join
from services.portal.core.signing.findings import Finding, Information, Question
from services.reporting.read_models.awards.award_queries import rewards_in_force
from thidua.contracts import EventData
from thidua.contracts.units import BaseSalarySet
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua.deciding.registry import Registry


def check_salaries(rehearsed: Rehearsed) -> Iterator[Finding]:
    """Name the base salary of each new reward that the law has changed, and the rewards that a new salary outdates."""
    request = rehearsed.request
    after = rehearsed.after
    days: dict[str, set[date]] = {}
    for event in rehearsed.events:
        decided_on = days.setdefault(event.authority, set())
        if event_field(event.data, "reward") is not None:
            decided_on.add(event_field(event.data, "decided_on"))
    for authority, decided_on in days.items():
        before = request.ledger.registry(authority)
        registry = after.registry(authority)
        found = (unrecorded_salary(before.salaries, day) for day in sorted(decided_on))
        for missing in dict.fromkeys(filter(None, found)):
            if registry.salary(missing.statutory.since) == missing.statutory.amount:
                yield Information(_recorded_along(request, missing))
            else:
                yield _replaced_salary(rehearsed, missing)
        if repriced := _repriced_rewards(request, before, registry):
            yield Information(repriced)


def _replaced_salary(rehearsed: Rehearsed, missing: UnrecordedSalary) -> Finding:
    """Say that a reward uses a salary which the law has replaced. Only a correction has a reason to keep it."""
    t = rehearsed.request.formatter.t
    kept = t(
        "Quyết định này tính theo mức đang ghi trong sổ.", "This decision uses the recorded amount."
    )
    text = f"{t(*missing.description[:2])} {kept}"
    if all(event_field(data, "reward") is None for _, data in rehearsed.new(EventData)):
        return Information(text)
    advice = t(
        "Hãy ghi mức lương cơ sở mới vào sổ trước.",
        "Record the new base salary first (base-salary-set).",
    )
    return Question(f"{text} {advice}", t("Vẫn tính theo mức cũ", "Use the old amount"))


def _recorded_along(request: DeskRequest, missing: UnrecordedSalary) -> str:
    formatter = request.formatter
    effect = formatter.t(
        " Lần ký này ghi mức mới vào sổ và tính tiền thưởng theo mức đó. Nếu không áp dụng mức mới, trước khi ký hãy ",
        " This signature records the new amount, and the rewards follow it. To decline it, first ",
    )
    form = task_name(BaseSalarySet.word(), request.code, {})
    # Leaving the page of staff titles would lose the user's work.
    link = element(
        "a",
        formatter.t(
            "ghi mức của cơ quan từ ngày đó (mở thẻ mới)",
            "record your own amount from that date (in a new tab)",
        ),
        href=f"{formatter.root}{ROOT}/{request.code}/{form}",
        target="_blank",
    )
    return join(formatter.t(*missing.description[:2]), effect, link, ".")


def _repriced_rewards(request: DeskRequest, before: Registry, after: Registry) -> str:
    """Name the signed rewards on whose dates the two registries have different salaries; empty if there are none."""
    if before.salaries == after.salaries:
        return ""
    formatter = request.formatter
    names = []
    for reward in rewards_in_force(request.read, before.authority):
        if before.salary(reward.decided_on) != after.salary(reward.decided_on):
            title = formatter.for_cycle(reward.cycle).title_or_office_name(reward.title)
            names.append(
                f"{title}, {formatter.name(reward.unit)} ({reward.decision}, {formatter.money(reward.amount)})"
            )
    staff = formatter.t("Khen thưởng cá nhân, tập thể", "Staff titles")
    for one in before.honours_in_force():
        salary = after.salary(one.decided_on)
        if one.reward and salary not in {None, one.salary, before.salary(one.decided_on)}:
            names.append(
                f"{staff}, {formatter.name(one.unit)} ({one.decision}, {formatter.money(one.reward)})"
            )
    if not names:
        return ""
    lead = formatter.t(
        "Khi đổi mức lương cơ sở, cần xem lại tiền thưởng của các quyết định đã ký sau",
        "Changing the base salary affects these signed rewards, which must then be checked",
    )
    return f"{lead}: {'; '.join(names)}."
