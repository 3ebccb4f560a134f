"""Explanation for auditors of a cluster's signed pledge, and of a unit's history of names, memberships and keys."""

from typing import Any

from services.tools.auditing.chain import Explanation, add_triggering_event
from services.tools.auditing.names import name_the_units
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.registry import last_day_as_member
from thidua.language import Bilingual
from thidua.words.events import event_name
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent


def explain_pledge(facts: CycleEvents, chain: Explanation) -> None:
    """
    Add to the explanation the log entries about a cluster's pledge for one year.

    They cover the draft, the opening for signature, the units' responses, the conclusion, the sending and any
    revised versions.
    """
    continued = facts.last_of_type(p.PledgeContinued)
    lapsed = facts.last_of_type(p.PledgeDiscontinued)
    if continued is not None and lapsed is not None and lapsed.position > continued.position:
        continued = None
    opened = facts.last_of_type(p.PledgeOpened)
    if continued is not None and opened is None:
        _explain_continued_pledge(facts, chain, continued)
        return
    later = p.PledgeSigned | p.PledgeDeclined | p.PledgeConcluded
    if opened is None and not any(isinstance(one.data, later) for one in facts.events):
        chain.set_not_found(
            "năm này chưa mở ký giao ước", "the year has no pledge open to sign yet"
        )
        return
    if not chain.add_required_event(opened, "mở ký giao ước", "the pledge was opened"):
        return
    add_triggering_event(chain, opened, facts.find_by_hash(opened.event.cause))
    draft = facts.events_before_position(opened.position).find_by_hash(opened.data.draft)
    chain.add_required_event(
        draft, "dự thảo được mở ký, theo mã băm", "the draft that was opened, by its hash"
    )
    signed = _pledge_responses(facts, p.PledgeSigned, opened.data.version)
    declined = _pledge_responses(facts, p.PledgeDeclined, opened.data.version)
    for signature in signed:
        chain.add_event(
            signature, f"chữ ký của {signature.data.unit}", f"signature of {signature.data.unit}"
        )
    for refusal in declined:
        unit = refusal.data.unit
        chain.add_event(refusal, f"{unit} không ký", f"{unit} declined")
    concluded = facts.last_of_type(
        p.PledgeConcluded, lambda data: data.version == opened.data.version
    )
    if concluded is None:
        count = f"{len(signed)}/{len(opened.data.members)}"
        chain.conclusion = Bilingual(
            f"chưa ký kết xong, mới {count}", f"not concluded, {count} signed"
        )
        return
    chain.add_event(concluded, "giao ước được ký kết", "the pledge was concluded")
    add_triggering_event(chain, concluded, facts.find_by_hash(concluded.event.cause))
    earlier, version = facts.events_before_position(concluded.position), opened.data.version
    for words, computed, recorded in (
        (
            Bilingual("đã ký", "signed"),
            {answer.data.unit for answer in _pledge_responses(earlier, p.PledgeSigned, version)},
            set(concluded.data.signed),
        ),
        (
            Bilingual("không ký", "declined"),
            {answer.data.unit for answer in _pledge_responses(earlier, p.PledgeDeclined, version)},
            set(concluded.data.declined),
        ),
    ):
        chain.check_equal(concluded, words, computed, recorded)
    # A unit that joined the cluster after the opening may sign, although it is not on the roll.
    joined = {
        event.data.unit
        for event in earlier.all_of_type(u.MembershipStarted)
        if event.data.cluster == facts.cycle.split("/")[1]
        and (event.position > opened.position or event.data.valid_from > opened.event.day)
    }
    non_members = set(concluded.data.signed) - set(opened.data.members) - joined
    if non_members:
        listed = ", ".join(sorted(non_members))
        chain.add_finding(
            concluded, f"người ký ngoài danh sách: {listed}", f"not on the roll: {listed}"
        )
    for sent in facts.all_of_type(p.PledgeSent):
        chain.add_event(sent, "gửi cơ quan chủ trì", "sent to the authority")
    for revised in facts.all_of_type(p.TargetRevisedV2):
        chain.add_event(revised, "điều chỉnh chỉ tiêu", "a target was revised")
    units = {*opened.data.members, *(signature.data.unit for signature in signed)}
    count = f"{len(signed)}/{len(units)}"
    chain.conclusion = Bilingual(f"ký kết: {count} chữ ký", f"concluded: {count} signatures")


def _pledge_responses[Answer: (p.PledgeSigned, p.PledgeDeclined)](
    facts: CycleEvents, kind: type[Answer], version: int
) -> list[RecordedEvent[Answer]]:
    """
    Return each unit's current response (signed or declined) to one version of the pledge.

    Responses that were withdrawn are left out.
    """
    return [answer for answer in facts.events_in_force(kind) if answer.data.version == version]


def _explain_continued_pledge(
    facts: CycleEvents, chain: Explanation, continued: RecordedEvent[p.PledgeContinued]
) -> None:
    """
    Explain a multi-year pledge in one of its later years.

    Its text and first signatures are part of the explanation for the year in which it was signed.
    """
    pledge = continued.data
    kind = facts.year_kind(pledge.first)
    chain.add_event(
        continued,
        f"giao ước ký năm {kind.name(pledge.first)} có hiệu lực đến hết năm {kind.name(pledge.until)}",
        f"the pledge signed in {kind.span(pledge.first)} is in force until the end of {kind.span(pledge.until)}",
    )
    signed = facts.events_in_force(p.PledgeSigned)
    for signature in signed:
        chain.add_event(
            signature, f"chữ ký của {signature.data.unit}", f"signature of {signature.data.unit}"
        )
    count = f"{len({*pledge.signed, *(signature.data.unit for signature in signed)})}/{len(pledge.members)}"
    chain.conclusion = Bilingual(
        f"giao ước ký năm {kind.name(pledge.first)}, đến hết năm {kind.name(pledge.until)}: {count} chữ ký",
        f"signed in {kind.span(pledge.first)}, until {kind.span(pledge.until)}: {count} signatures",
    )


def explain_unit(facts: CycleEvents, chain: Explanation, unit: str) -> None:
    """Add to the explanation the events about a unit: its registration, names, mergers, memberships and keys."""
    if facts.unit_name(unit) is None:
        name_the_units(facts, chain, unit)
        return
    for event in facts.all_of_type(u.RegistryEvent, lambda data: mentions_unit(data, unit)):
        wire_type = event.data.TYPE
        chain.add_event(event, event_name(wire_type, "vi"), event_name(wire_type, "en"))
    memberships: dict[str, Bilingual] = {}
    for membership in facts.registry.memberships:
        if membership.unit != unit:
            continue
        cluster = membership.cluster
        memberships[cluster] = Bilingual(cluster, cluster)
        if last_day := last_day_as_member(membership.last_day, facts.registry.units[unit].ended):
            memberships[cluster] = Bilingual(
                f"{cluster} đến hết {last_day:%d/%m/%Y}", f"{cluster} until {last_day}"
            )
    listed = sorted(memberships.values())
    chain.conclusion = Bilingual(
        f"{unit}: thành viên của {', '.join(text.vi for text in listed) or '–'}",
        f"{unit}: cluster {', '.join(text.en for text in listed) or '–'}",
    )


def mentions_unit(data: Any, unit: str) -> bool:
    """Return whether any field of a registry event refers to *unit*."""
    fields = data.model_dump(mode="json")
    values = (
        fields.get("unit"),
        fields.get("owner"),
        fields.get("into"),
        fields.get("units"),
        fields.get("receiving"),
    )
    listed = [item for value in values for item in (value if isinstance(value, list) else [value])]
    return unit in listed or f"/units/{unit}" in listed
