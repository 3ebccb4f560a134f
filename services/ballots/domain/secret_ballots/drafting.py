"""
Rules for drafting a secret ballot (*phiếu kín*).

The encrypted vote must fit the size limit, and no single trustee may be able to block or decrypt the count.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Final, cast

from services.ballots.domain.conference.meeting import conference_presided_by_unit
from services.ballots.domain.conference.standing import seats_of
from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    check_candidate,
    check_membership,
    find_title,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.secret_ballots.crypto_records import (
    GROUP,
    invalid_ballot_refusal,
    verified_trustees,
)
from services.ballots.domain.secret_ballots.elections import Election, KeyGenerationState
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.opening import (
    check_nominees_are_members,
    number_of_winners_allowed,
    voter_roll,
)
from services.ballots.domain.voting.places import next_round_nominees
from thidua.contracts import Event, Role
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import Question
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.key_offices import units_of_office
from thidua.deciding.offers import Offer, free_name
from thidua.deciding.registry import name_on
from thidua.deciding.rule_versions import KEYS_OF_MISSED_DECRYPTION_RETIRED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua.voting import setup
from thidua.voting.ballots import MOST_BYTES, largest_ballot
from thidua.voting.canonical import hex_hash
from thidua.voting.faults import BallotFaultError
from thidua.voting.rounds import places
lazy from services.ballots.domain.state import Cycle

_LARGE_GROUP_SIZE = 5
"""The size from which a trustee group must tolerate the loss of two key holders."""
_DAY: Final = timedelta(days=1)
_MEMBER_TRUSTEE_COUNT: Final = 3
_PLACEHOLDER_UUID: Final = "1" * 14
"""A placeholder for the random UUID of a new election."""


def decide_election_drafted(data: s.ElectionDrafted, context: EventContext) -> Judgement:
    """
    Validate the draft of a secret ballot.

    If the draft reuses an earlier election's keys, the election parameters are fixed immediately. The check
    that the cluster may vote on the question happens later, when the ballot is opened.
    """
    cycle = context.cycle
    seat = context.office_holders(data)
    if data.ballot in cycle.elections or data.ballot in cycle.ballots:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.BALLOT_NAMED(data.ballot)})
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, u.RulebookAdoptedV5.word())
    question = next((q for q in rulebook.voting.questions if q.about == data.about), None)
    if question is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.QUESTION, "given": data.about})
    refusal = (
        check_publisher_presides(data.conference, context, cycle)
        or _check_nominees(data, context, cycle)
        or _check_ballot_layout(data, question, context, cycle, seat)
        or _check_trustees(data, context, cycle)
        or _check_uuid_and_voter_roll(data, context, cycle)
    )
    if refusal is not None:
        return refusal
    if data.keys_of is None:
        return Recorded()
    keys = cycle.elections[data.keys_of].keys
    return finalise_election_parameters(
        Election(data, context.event.hash, keys), context, cycle, seat
    )


def check_publisher_presides(
    name: str | None, context: EventContext, cycle: Cycle
) -> Refused | None:
    """
    Check that the event was published by the unit that presides over the conference.

    If there is no conference, the publisher must be the cluster's chair or a deputy.
    """
    conference = cycle.conferences.get(name or "")
    if conference is not None and conference.presiding is not None:
        if context.event.unit == conference.presiding:
            return None
        return Refused(
            Code.ROLE_REQUIRED, {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
        )
    if name is not None and conference is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.CONFERENCE, "given": name})
    if {Role.CHAIR, Role.DEPUTY} & context.roles:
        return None
    facts = {"required": [Phrase.CHAIR, Phrase.DEPUTY], "held": sorted(context.roles)}
    return Refused(Code.ROLE_REQUIRED, facts)


def build_opening_event_from_draft(
    draft: s.ElectionDrafted, closes: datetime | None = None
) -> b.BallotOpened:
    """Return the ``BallotOpened`` event data that matches a secret ballot's draft."""
    return b.BallotOpened(
        ballot=draft.ballot,
        conference=draft.conference,
        about=draft.about,
        mode="secret",
        nominees=draft.nominees,
        for_year=draft.for_year,
        closes=closes,
        previous=draft.previous,
    )


def finalise_election_parameters(
    election: Election, context: EventContext, cycle: Cycle, seat: OfficeHoldersAndSeats
) -> Judgement:
    """
    Build the ``ElectionFixed`` event, which publishes a secret ballot's final definition and its hash.

    The event can be built once all trustees (the holders of the decryption key) have generated their keys.
    """
    keys, draft = election.keys, election.draft
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, u.RulebookAdoptedV5.word())
    question = next(q for q in rulebook.voting.questions if q.about == draft.about)
    try:
        trustees = verified_trustees(keys)
        text = setup.election_of(
            draft,
            setup.Frozen(
                subject=cycle.frame.subject,
                drafted_by=election.drafted_by,
                question=question,
                quorum=rulebook.voting.quorum,
                rulebook=rulebook.version,
                roll=sorted(voter_roll(context, cycle)),
                places=number_of_winners_allowed(
                    build_opening_event_from_draft(draft), context, cycle, question, seat
                ),
                round=voting_round_number(draft, cycle),
                names={code: _current_unit_name(code, context) for code in draft.nominees},
            ),
            trustees.election_key(GROUP),
        )
    except BallotFaultError as error:
        return invalid_ballot_refusal(error)
    fixed = s.ElectionFixed(
        ballot=draft.ballot,
        uuid=draft.uuid,
        fingerprint=text.fingerprint,
        election=text.text,
        trustees=hex_hash(trustees.text),
    )
    return Recorded((DerivedEvent(fixed, cycle.frame.subject),))


def _check_nominees(data: s.ElectionDrafted, context: EventContext, cycle: Cycle) -> Refused | None:
    if len(set(data.nominees)) != len(data.nominees):
        return Refused(Code.OVERLAP, {"what": Phrase.NOMINEES})
    if refusal := check_nominees_are_members(data, context, cycle):
        return refusal
    if data.about in OFFICES:
        return None
    title = find_title(context, data.about)
    return title if isinstance(title, Refused) else None


def _check_ballot_layout(
    data: s.ElectionDrafted,
    question: Question,
    context: EventContext,
    cycle: Cycle,
    seat: OfficeHoldersAndSeats,
) -> Refused | None:
    """
    Check the layout of a secret ballot.

    A question that chooses among nominees requires the list layout. At least one place must be left to fill,
    and an encrypted vote must fit in one log entry.
    """
    if question.form == "choose" and data.form == "each":
        return Refused(Code.MODE_WRONG, {"mode": "each", "needed": "list"})
    free_places = number_of_winners_allowed(
        build_opening_event_from_draft(data), context, cycle, question, seat
    )
    if free_places < 1:
        return state_fault(Phrase.PLACES_LEFT(free_places), b.QuotaSet.word())
    questions = setup.questions_of(data.form, question, data.nominees, free_places)
    if largest_ballot(questions) <= MOST_BYTES:
        return None
    fits = setup.fitting(data.form, question, len(data.nominees), free_places)
    return Refused(Code.BALLOT_TOO_LONG, {"given": len(data.nominees), "fits": fits})


def _check_trustees(data: s.ElectionDrafted, context: EventContext, cycle: Cycle) -> Refused | None:
    """
    Check that the trustee groups tolerate lost keys and that no organisation can decrypt alone.

    - Each group has one more holder than its threshold, or two more if it has five or more holders.
    - No organisation, counting all its offices, meets the threshold of every group.
    - The nominees among a group's holders do not meet its threshold, unless another group has no nominee.
    """
    seen: set[tuple[str, str]] = set()
    for group in data.trustees:
        spare = len(group.holders) - group.threshold
        if spare < (2 if len(group.holders) >= _LARGE_GROUP_SIZE else 1):
            shape = f"{group.threshold}/{len(group.holders)}"
            return _invalid_trustees_refusal(Phrase.HOLDERS_TO_SPARE, shape)
        for holder in group.holders:
            if (holder.source, holder.office) in seen:
                return Refused(
                    Code.OVERLAP, {"what": Phrase.OWNER_AND_OFFICE(holder.source, holder.office)}
                )
            seen.add((holder.source, holder.office))
            if holder.source == f"/authorities/{context.registry.authority}":
                continue
            code = holder.source.rsplit("/", 1)[-1]
            if not holder.source.startswith("/units/"):
                return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.TRUSTEE, "given": code})
            if refusal := check_membership(context, code):
                return refusal
    for source in {source for source, _ in seen}:
        if all(
            sum(holder.source == source for holder in group.holders) >= group.threshold
            for group in data.trustees
        ):
            return _invalid_trustees_refusal(Phrase.NO_ORGANISATION_ALONE, source)
    return _check_nominee_trustees(data) or _check_reused_keys(data, cycle, context.version)


def _check_nominee_trustees(data: s.ElectionDrafted) -> Refused | None:
    nominee_counts = [
        sum(holder.source.removeprefix("/units/") in data.nominees for holder in group.holders)
        for group in data.trustees
    ]
    for group, nominees in zip(data.trustees, nominee_counts, strict=True):
        if nominees >= group.threshold and 0 not in nominee_counts:
            shape = f"{nominees} / {group.threshold}"
            return _invalid_trustees_refusal(Phrase.NOMINEES_BELOW_THRESHOLD, shape)
    return None


def _check_reused_keys(data: s.ElectionDrafted, cycle: Cycle, version: int) -> Refused | None:
    if data.keys_of is None:
        return None
    earlier = cycle.elections.get(data.keys_of)
    if earlier is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.SECRET_BALLOT, "given": data.keys_of}
        )
    if not earlier.keys.is_complete or earlier.keys.destroyed:
        return state_fault(
            Phrase.KEYS_INCOMPLETE_OR_DESTROYED(data.keys_of), s.TrusteeCommitted.word()
        )
    if earlier.keys.seats != places(data.trustees) or earlier.draft.trustees != data.trustees:
        return Refused(Code.OVERLAP, {"what": Phrase.TRUSTEES_KEYS_OF(data.keys_of)})
    return check_no_missed_decryption(earlier.keys, cycle, version)


def check_no_missed_decryption(
    keys: KeyGenerationState, cycle: Cycle, version: int
) -> Refused | None:
    """Refuse keys whose trustees let the deadline for decrypting any ballot pass."""
    if version < KEYS_OF_MISSED_DECRYPTION_RETIRED_SINCE:
        return None
    for name, election in cycle.elections.items():
        if election.missed_decryption and election.keys.uuid == keys.uuid:
            return state_fault(Phrase.DECRYPTION_MISSED(name), s.TrusteeCommitted.word())
    return None


def _check_uuid_and_voter_roll(
    data: s.ElectionDrafted, context: EventContext, cycle: Cycle
) -> Refused | None:
    """Check that the election's UUID is new and the voter roll has the minimum size that keeps votes secret."""
    if any(election.draft.uuid == data.uuid for election in cycle.elections.values()):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.ELECTION_UUID(data.uuid)})
    roll = len(voter_roll(context, cycle))
    if roll < data.min_ballots:
        return Refused(Code.NO_QUORUM, {"present": roll, "needed": data.min_ballots})
    return None


def voting_round_number(draft: s.ElectionDrafted, cycle: Cycle) -> int:
    """Return the round of voting for which a secret ballot was drafted."""
    previous = cycle.ballots.get(draft.previous or "")
    ordered = previous.ordered if previous is not None else None
    return ordered.round if ordered is not None else 1


def _current_unit_name(code: str, context: EventContext) -> str:
    """Return the unit's current Vietnamese name, or its code if it has none."""
    name = name_on(context.registry.units[code].names, context.day)
    if context.day < name.valid_from:
        return code
    return name.name_vi


def _invalid_trustees_refusal(rule: str, given: str) -> Refused:
    return Refused(Code.TRUSTEES_INVALID, {"rule": rule, "given": given})


def evolve(cycle: Cycle, event: Event) -> Cycle:
    data = cast("s.ElectionDrafted", event.data)
    keys = _initial_key_generation_state(cycle.elections, data)
    conference = cycle.conferences.get(data.conference or "")
    is_in_session = conference is not None and conference.state == "open"
    return cycle.with_election(
        Election(data, event.hash, keys, is_drafted_in_session=is_in_session)
    )


def _initial_key_generation_state(
    elections: Mapping[str, Election], draft: s.ElectionDrafted
) -> KeyGenerationState:
    if draft.keys_of is not None:
        return elections[draft.keys_of].keys
    return KeyGenerationState(draft.uuid, places(draft.trustees))


def chair_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield the actions with which the unit that presides over a conference drafts and opens secret ballots.

    If there is no conference, the actions are those of a cluster officer.
    """
    cycle, subject = context.cycle, context.frame.subject
    for name, election in cycle.elections.items():
        if name not in cycle.ballots and election.fixed is not None:
            opened = build_opening_event_from_draft(election.draft, context.event.rx + _DAY)
            yield Offer(opened, subject, frozenset({"closes"}), is_required=True)
    rulebook = context.frame.rulebook
    if rulebook is None or len(context.members) < _MEMBER_TRUSTEE_COUNT:
        return
    for question in rulebook.voting.questions:
        yield from _drafting_actions(context, question)


def _drafting_actions(context: EventContext, question: Question) -> Iterator[Offer]:
    """
    Yield the action that drafts a secret ballot on one title or office.

    A draft that names no conference may be assigned to one that is already convened.
    """
    cycle = context.cycle
    frame = context.frame
    for_year = frame.year + 1 if question.about in OFFICES else None
    if for_year and any(
        seat.office == question.about and seat.requires("election") for seat in seats_of(context)
    ):
        for_year = frame.year
    conference = conference_presided_by_unit(context)
    trustees = possible_trustees(context, conference, ())[:_MEMBER_TRUSTEE_COUNT]
    drafted = s.ElectionDrafted(
        ballot=free_name("phieu", {*cycle.ballots, *cycle.elections}),
        conference=conference,
        about=question.about,
        nominees=context.members[:1],
        for_year=for_year,
        uuid=_PLACEHOLDER_UUID,
        form="list" if question.form == "choose" else "each",
        trustees=trustee_groups(context.registry.authority, trustees),
        min_ballots=3,
        decrypt_hours=48,
        complaint_days=30,
    )
    is_fixed = {
        "ballot": True,
        "about": True,
        "conference": drafted.conference is not None,
        "form": question.form == "choose",
        "for_year": for_year is None,
    }
    asked = frozenset(name for name in s.ElectionDrafted.model_fields if not is_fixed.get(name))
    held = [
        ballot
        for ballot in cycle.ballots.values()
        if ballot.ballot_topic_key == (question.about, for_year) and ballot.state != "voided"
    ]
    if held and (among := next_round_nominees(held[-1], context)):
        # The places that a further round reserves are free only for that round.
        further = drafted.model_copy(update={"nominees": among, "previous": held[-1].name})
        yield Offer(further, frame.subject, asked)
        return
    for unit in context.members:
        if check_candidate(context, unit, question.about, for_year) is None:
            yield Offer(drafted.model_copy(update={"nominees": (unit,)}), frame.subject, asked)
            return


def units_at_hand(context: EventContext, conference: str | None) -> tuple[str, ...]:
    """Return the members that attend *conference*, or all of them unless it is in session with its attendance taken."""
    held = context.cycle.conferences.get(conference or "")
    if held is None or held.state != "open" or not held.attending:
        return context.members
    return tuple(unit for unit in context.members if unit in held.attending)


def record_keepers(context: EventContext) -> frozenset[str]:
    """Return the members whose staff sign with a key of the authority, and so can take its shares of a ballot's key."""
    registry = context.registry
    source = f"/authorities/{registry.authority}"
    return frozenset(
        unit
        for key in registry.keys.values()
        if key.owner == source and key.status == "active" and key.use == "sign"
        for unit in units_of_office(registry, context.members, key.kid)
    )


def possible_trustees(
    context: EventContext, conference: str | None, nominees: Container[str]
) -> list[str]:
    """Return the members, the best trustees first: present, able to sign, no record keeper, no nominee, and not busy presiding."""
    present = units_at_hand(context, conference)
    keys = context.registry.keys.values()
    signers = {key.owner for key in keys if key.status == "active" and key.use == "sign"}
    keepers = record_keepers(context)
    return sorted(
        context.members,
        key=lambda unit: (
            unit not in present,
            f"/units/{unit}" not in signers,
            unit in keepers,
            unit in nominees,
            unit == context.acting,
        ),
    )


def trustee_groups(authority: str, members: Sequence[str]) -> tuple[s.TrusteeGroup, ...]:
    """
    Return the two suggested groups of trustees (key holders) for a secret ballot.

    The first has two offices of the authority, and decryption needs one of them. The second has three member
    units, and decryption needs two of them.
    """
    source = f"/authorities/{authority}"
    offices = tuple(s.Holder(source=source, office=f"khoa-{number}") for number in (1, 2))
    units = tuple(s.Holder(source=f"/units/{unit}", office="khoa") for unit in members)
    return (
        s.TrusteeGroup(threshold=1, holders=offices),
        s.TrusteeGroup(threshold=2, holders=units),
    )


TOPIC: Final[Topic[s.ElectionDrafted]] = Topic[s.ElectionDrafted](
    rules={s.ElectionDrafted: decide_election_drafted}, evolve=evolve, chair_actions=chair_actions
)
