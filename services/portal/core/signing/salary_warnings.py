"""What every review says about the base salary: that a reward uses an old one, or which rewards a new one outdates."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any

from services.portal.core.desk.request_context import ROOT
from services.portal.core.desk.tasks import task_name
from services.portal.core.field_names import dumped_event_field
from services.portal.core.ledger.base_salary import unrecorded_salary
from services.portal.core.rendering.fragments import element, join
from services.reporting.projections.awards.award_queries import rewards_in_force
from thidua.contracts._subject import parse_subject
from thidua.contracts.units import BaseSalarySet
from thidua.deciding.frozen import replace

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.ledger.base_salary import UnrecordedSalary
    from services.portal.core.ledger.ledger import Ledger
    from thidua.deciding.registry import Registry


def salary_warnings(
    request: DeskRequest, after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[str]:
    """Yield the warnings for the events in *envelopes*, which lead to the state *after*."""
    days: dict[str, set[date]] = {}
    for envelope in envelopes:
        paid_on = days.setdefault(parse_subject(envelope["subject"]).authority, set())
        if dumped_event_field(envelope["data"], "reward"):
            paid_on.add(date.fromisoformat(envelope["data"]["decided_on"]))
    for authority, paid_on in days.items():
        registry = after.registry(authority)
        yield from salary_requests(request, registry, sorted(paid_on))
        if repriced := _repriced_rewards(request, request.ledger.registry(authority), registry):
            yield repriced


def salary_requests(
    request: DeskRequest, registry: Registry, days: Sequence[date]
) -> Iterator[str]:
    """Ask for each statutory salary that *registry* lacks for decisions of these *days*."""
    found = (unrecorded_salary(registry.salaries, day) for day in days)
    for missing in dict.fromkeys(filter(None, found)):
        yield _request_to_record(request, registry, missing)


def _request_to_record(request: DeskRequest, registry: Registry, missing: UnrecordedSalary) -> str:
    formatter = request.formatter
    warning = formatter.t(missing.warning.vi, missing.warning.en)
    if request.source != f"/authorities/{registry.authority}":
        return warning
    salaries = (*registry.salaries, (missing.statutory.since, missing.statutory.amount))
    after = replace(registry, salaries=tuple(sorted(salaries)))
    form = task_name(BaseSalarySet.word(), registry.authority, {})
    # Leaving the page of staff titles would lose the user's work.
    link = element(
        "a",
        formatter.t("Ghi mức lương cơ sở mới", "Record the new base salary"),
        href=f"{formatter.root}{ROOT}/{request.code}/{form}",
        target="_blank",
    )
    then = formatter.t(
        " (mở thẻ mới), rồi xem lại quyết định. ",
        " (in a new tab), then review the decision again. ",
    )
    return join(warning, " ", link, then, _repriced_rewards(request, registry, after))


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
    for one in before._honours_in_force():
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
