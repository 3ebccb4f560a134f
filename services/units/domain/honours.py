"""Rules for an office's yearly titles for its staff and divisions. Eligibility is not checked, because the log has no persons."""

from collections.abc import Iterator
from datetime import date
from typing import Final

from services.units.domain.event_context import (
    RegistryContext,
    build_action_with_editable_fields,
    first_duplicate,
)
from services.units.domain.topic import RegistryTopic
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import TEXT, Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase

_Events = u.HonourRulesSetV2 | u.HonoursDecidedV2


def decide_honour_rules_set(data: u.HonourRulesSetV2, context: RegistryContext) -> Judgement:
    if refusal := _check_office(data, context):
        return refusal
    if context.registry.honour_rules.get((data.unit, data.year)) == data:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.HONOUR_RULES(data.unit, data.year)})
    fault = next(_faults_of_rules(data), None)
    return Recorded() if fault is None else Refused(Code.RULEBOOK_INVALID, {"fault": fault})


def decide_honours_decided(data: u.HonoursDecidedV2, context: RegistryContext) -> Judgement:
    return _check_office(data, context) or _check_decision(data, context) or Recorded()


def _check_office(data: _Events, context: RegistryContext) -> Refused | None:
    registry = context.registry
    if data.unit != registry.authority and data.unit not in registry.units:
        return Refused(Code.UNIT_UNKNOWN, {"given": data.unit, "date": str(context.day)})
    if context.event.unit not in {None, data.unit}:
        may = [Phrase.AUTHORITY_SOURCE(registry.authority), Phrase.UNIT_SOURCE(data.unit)]
        return Refused(Code.ROLE_REQUIRED, {"required": may, "held": [context.event.source]})
    return None


def _faults_of_rules(rules: u.HonourRulesSetV2) -> Iterator[str]:
    titles = {title.short: title for title in rules.titles}
    order = list(titles)
    for names in (
        [title.short for title in rules.titles],
        [f"{title.name_vi} ({title.recipient})" for title in rules.titles],
        [quota.short for quota in rules.quotas],
    ):
        if twice := first_duplicate(tuple(names)):
            yield Phrase.TITLE_STANDS_TWICE(twice)
    for title in rules.titles:
        if (title.multiple or 0) < 0:
            yield Phrase.TITLE_MULTIPLE_BELOW_ZERO(title.short)
        if all(condition.short != title.short for condition in rules.conditions):
            yield Phrase.HONOUR_WITHOUT_CONDITION(title.short)
    rows: list[u.HonourConditionV2 | u.HonourQuota] = [*rules.conditions, *rules.quotas]
    for row in rows:
        if row.short not in titles:
            yield Phrase.HONOUR_NOT_LISTED(row.short)
            continue
        lower, recipient = order[: order.index(row.short)], titles[row.short].recipient
        if isinstance(row, u.HonourQuota):
            needed: str | None = row.base
            lower.append(row.short)
        else:
            needed = (row.held or "?") if row.kind == "holds" else None
            if row.kind == "class" and row.minimum is None:
                yield Phrase.HONOUR_WITHOUT_CLASS(row.short)
            if row.members is not None:
                if recipient != "division":
                    yield Phrase.HONOUR_WITHOUT_MEMBERS(row.short)
                recipient = "individual"
        if needed is not None and (needed not in lower or titles[needed].recipient != recipient):
            yield Phrase.HONOUR_NEEDS_LOWER(row.short, needed)


def _check_decision(data: u.HonoursDecidedV2, context: RegistryContext) -> Refused | None:
    registry, first_day = context.registry, date(data.year, 1, 1)
    if refusal := _check_other_decisions(data, context):
        return refusal
    if not first_day <= data.decided_on <= context.day:
        is_early = data.decided_on < first_day
        expected = Phrase.FROM_DAY(first_day) if is_early else Phrase.UNTIL_DAY(context.day)
        return Refused(Code.DATE_INVALID, {"given": str(data.decided_on), "expected": expected})
    rules = registry.honour_rules_of(data.unit, data.year)
    if rules is None or rules.digest != data.rules:
        what = Phrase.HONOUR_RULES(data.unit, data.year)
        return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": data.rules})
    # An office need not wait for its authority to record the salary.
    salary = registry.salary(data.decided_on) or data.salary
    if salary != data.salary:
        return Refused(Code.REWARD_MISMATCH, {"expected": salary, "given": data.salary})
    titles = {(title.name_vi, title.recipient): title for title in rules.titles if not title.upward}
    total = 0
    for count in data.counts:
        title = titles.pop((count.name_vi, count.recipient), None)
        if title is None:
            return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.TITLE, "given": count.name_vi})
        amount = rules.reward(title, salary)
        if count.paid > count.granted or (title.kind != "title" and count.paid < count.granted):
            amounts = {"expected": count.granted * amount, "given": count.paid * amount}
            return Refused(Code.REWARD_MISMATCH, amounts)
        total += count.paid * amount
    if total - data.deducted != data.reward:
        amounts = {"expected": max(total - data.deducted, 0), "given": data.reward}
        return Refused(Code.REWARD_MISMATCH, amounts)
    return None


def _check_other_decisions(data: u.HonoursDecidedV2, context: RegistryContext) -> Refused | None:
    """Refuse a decision that repeats another of its year, or whose rows were not compared with all of them."""
    registry, own = context.registry, (data.unit, data.year)
    others = [each for each in registry.honours_in_force() if (each.unit, each.year) == own]
    if any(each.part == data.part for each in others):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.HONOURS(*own)})
    for each in others:
        # An office's numbers start again in each calendar year.
        numbers = {(one.decision.casefold(), one.decided_on.year) for one in (each, data)}
        if each.root == data.root or len(numbers) == 1:
            return Refused(Code.ALREADY_DONE, {"what": Phrase.HONOURS_NUMBERED(each.decision)})
    roots = [
        each.root
        for each, _ in registry.past_honours
        if (each.unit, each.year, each.part) == (*own, data.part)
    ]
    keeps_rows = context.event.correction is not None and roots[-1:] == [data.root]
    if not keeps_rows and set(data.others) != {each.root for each in others}:
        return state_fault(Phrase.OTHER_HONOURS_DIFFER(data.year), Phrase.HONOURS_COMPARED)
    return None


def available_honour_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that set the publisher's own rules, for the years that it may be deciding now."""
    title = u.Honour(short="A", name_vi=TEXT, recipient="individual", kind="title")
    for year in (context.day.year - 1, context.day.year):
        rules = u.HonourRulesSetV2(
            unit=context.event.unit or context.registry.authority,
            year=year,
            basis=TEXT,
            titles=(title,),
            conditions=(u.HonourConditionV2(short="A", kind="attested"),),
        )
        yield build_action_with_editable_fields(rules, context, "unit", "year")


TOPIC: Final[RegistryTopic[_Events]] = RegistryTopic[_Events](
    rules={u.HonourRulesSetV2: decide_honour_rules_set, u.HonoursDecidedV2: decide_honours_decided}
)
