"""
Rules for the trustees of a secret ballot, who each hold a share of the key that decrypts the result.

Trustees generate the key, rehearse a decryption, decrypt the result and finally destroy their shares.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from functools import wraps
from typing import Final, cast

from services.ballots.domain.event_context import EventContext
from services.ballots.domain.secret_ballots.crypto_records import (
    GROUP,
    invalid_ballot_refusal,
    parse_election,
    verified_trustees,
)
from services.ballots.domain.secret_ballots.drafting import finalise_election_parameters
from services.ballots.domain.secret_ballots.elections import Election
from services.ballots.domain.secret_ballots.secret_count import (
    decrypt_result,
    has_enough_decryptions,
)
from services.ballots.domain.topic import Topic
from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua.voting.canonical import written
from thidua.voting.drill import read_drill
from thidua.voting.faults import BallotFaultError
from thidua.voting.rounds import (
    Place,
    Published,
    check_confirmed,
    check_published,
    check_shares,
    published,
)
from thidua.voting.tally import read_partial_decryption, tally_in
from thidua_server.rules.topic import only_generated
lazy from services.ballots.domain.state import Cycle

_KeyEvent = s.TrusteeCommitted | s.TrusteePublished | s.TrusteeSharesSealed | s.TrusteeKeyConfirmed


_Derived = s.ElectionFixed | s.ResultPublished


def _by_trustee[DataT: s.TrusteeEvent](
    rule: Callable[[DataT, EventContext, Election, Place], Judgement],
) -> Callable[[DataT, EventContext], Judgement]:
    """Give *rule* the election and the trustee's place, if the publisher holds that key share. A failed proof is a refusal."""

    @wraps(rule)
    def decide(data: DataT, context: EventContext) -> Judgement:
        election, source = context.cycle.elections.get(data.ballot), context.event.source
        if election is None:
            return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
        place = election.find_trustee_position(data.owner)
        if place is None or place.source != source:
            holder = Phrase.TRUSTEE_NUMBER(data.owner) if place is None else place.source
            return Refused(Code.ROLE_REQUIRED, {"required": [holder], "held": [source]})
        if election.is_voided and not isinstance(data, s.KeyShareDestroyed):
            return Refused(Code.BALLOT_CLOSED, {"ballot": data.ballot, "closed": Phrase.VOID})
        try:
            return rule(data, context, election, place)
        except BallotFaultError as error:
            return invalid_ballot_refusal(error)

    return decide


@_by_trustee
def decide_key_generation(
    data: _KeyEvent, context: EventContext, election: Election, place: Place
) -> Judgement:
    """
    Validate a key generation message.

    Each trustee sends one message per round, and a round starts when all trustees have finished the previous
    one.
    """
    keys = election.keys
    if election.draft.keys_of is not None:
        return state_fault(Phrase.KEYS_OF(election.draft.keys_of), s.ElectionDrafted.word())
    submitted, previous_round, needed = {
        s.TrusteeCommitted: (keys.committed.keys(), None, ""),
        s.TrusteePublished: (
            keys.published.keys(),
            keys.committed.keys(),
            s.TrusteeCommitted.word(),
        ),
        s.TrusteeSharesSealed: (
            keys.sealed.keys(),
            keys.published.keys(),
            s.TrusteePublished.word(),
        ),
        s.TrusteeKeyConfirmed: (
            keys.confirmed.keys(),
            keys.sealed.keys(),
            s.TrusteeSharesSealed.word(),
        ),
    }[type(data)]
    if data.owner in submitted:
        return _duplicate_submission_refusal(data)
    if previous_round is not None and len(previous_round) < len(keys.seats):
        return state_fault(f"{len(previous_round)} / {len(keys.seats)}", needed)
    match data:
        case s.TrusteeCommitted():
            pass
        case s.TrusteePublished():
            check_published(GROUP, place, keys.committed[data.owner], data)
        case s.TrusteeSharesSealed():
            check_shares(GROUP, place, _peer_public_keys(place, election), data)
        case s.TrusteeKeyConfirmed():
            check_confirmed(GROUP, place, _peer_public_keys(place, election), data)
            complete = replace(keys, confirmed={**keys.confirmed, data.owner: data})
            if complete.is_complete:
                seat = context.office_holders(election.draft)
                return finalise_election_parameters(
                    replace(election, keys=complete), context, context.cycle, seat
                )
    return Recorded()


def _peer_public_keys(place: Place, election: Election) -> list[Published]:
    return [published(election.keys.published[owner], GROUP) for owner in place.peers]


@_by_trustee
def decide_trustee_drill_passed(
    data: s.TrusteeDrillPassed, _context: EventContext, election: Election, _place: Place
) -> Judgement:
    """
    Validate a trustee's test decryption (drill) before the ballot opens.

    It proves that the trustee has its key share and has seen the final election parameters.
    """
    fixed = election.fixed
    if fixed is None:
        return state_fault(Phrase.KEYS_INCOMPLETE, s.ElectionFixed.word())
    if data.owner in election.drilled:
        return _duplicate_submission_refusal(data)
    if data.fingerprint != fixed.fingerprint:
        path = f"trustee {data.owner}/fingerprint"
        raise BallotFaultError(path, fixed.fingerprint, data.fingerprint)
    text = written({"factor": data.factor, "proof": data.proof.model_dump()})
    read_drill(GROUP, fixed.uuid, verified_trustees(election.keys), data.owner, text)
    return Recorded()


@_by_trustee
def decide_partially_decrypted(
    data: s.PartiallyDecrypted, context: EventContext, election: Election, _place: Place
) -> Judgement:
    """
    Validate one trustee's part of the decryption of a secret ballot's result.

    Once enough trustees have sent their parts, the event with the result is generated too. Each trustee sends
    one part. To keep individual votes secret, a part is refused while the ballot is open and after the result
    is published (rules I4 and I5 in ``docs/rules/secret-ballots.md``).
    """
    fixed, encrypted = election.fixed, election.tally
    if fixed is None or encrypted is None:
        return state_fault(Phrase.BALLOT_NOT_CLOSED, s.TallyEncrypted.word())
    if election.result is not None:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.RESULT_OF(data.ballot)})
    if data.owner in election.decrypted:
        return _duplicate_submission_refusal(data)
    tally = tally_in(encrypted.tally, encrypted.counted)
    parsed_election, trustees = parse_election(fixed.election), verified_trustees(election.keys)
    read_partial_decryption(parsed_election, trustees, tally, data.owner, data.decryption)
    decryptions = {**election.decrypted, data.owner: data.decryption}
    after = replace(election, decrypted=decryptions)
    if not has_enough_decryptions(after):
        return Recorded()
    seat = context.office_holders(election.draft)
    events = decrypt_result(after, fixed, tally, context.cycle, seat, version=context.version)
    return Recorded(events)


@_by_trustee
def decide_key_share_destroyed(
    data: s.KeyShareDestroyed, context: EventContext, election: Election, _place: Place
) -> Judgement:
    """Allow a key share's destruction only after the complaint period of every ballot that used it has ended."""
    cycle, keys = context.cycle, election.keys
    if data.owner in keys.destroyed:
        return _duplicate_submission_refusal(data)
    if data.owner not in keys.confirmed:
        return state_fault(Phrase.NO_KEY, s.TrusteeKeyConfirmed.word())
    for name, other in cycle.elections.items():
        if other.keys.uuid != keys.uuid:
            continue
        since = _complaint_period_start(name, other, cycle)
        if since is None:
            return state_fault(Phrase.BALLOT_NOT_MINUTED(name), b.MinutesIssued.word())
        ends = since + timedelta(days=other.draft.complaint_days)
        if context.event.rx < ends:
            facts = {"earliest": str(local_day(ends)), "received": str(context.day)}
            return Refused(Code.TOO_EARLY, facts)
    return Recorded()


def _complaint_period_start(name: str, election: Election, cycle: Cycle) -> datetime | None:
    """
    Return when the period for complaints about a ballot starts.

    It starts when the conference's minutes are issued. For a ballot held without a conference, it starts when
    the ballot ends.
    """
    ballot = cycle.ballots.get(name)
    if ballot is None:
        return election.voided_at
    if ballot.is_in_progress:
        return None
    conference = cycle.conferences.get(ballot.conference or "")
    return ballot.closed_at if conference is None else conference.minuted_at


def _duplicate_submission_refusal(data: s.TrusteeEvent) -> Refused:
    return Refused(Code.ALREADY_DONE, {"what": Phrase.EVENT_OF_TRUSTEE(data.word(), data.owner)})


def evolve(cycle: Cycle, event: Event) -> Cycle:
    data = cast("s.TrusteeEvent | _Derived", event.data)
    election = cycle.elections.get(data.ballot)
    if election is None:
        return cycle
    if isinstance(data, s.KeyShareDestroyed):
        return replace(
            cycle, elections=_mark_share_destroyed(cycle.elections, election, data.owner)
        )
    return cycle.with_election(_apply_event(election, event))


def _apply_event(election: Election, event: Event) -> Election:
    keys = election.keys
    match event.data:
        case s.TrusteeCommitted() as data:
            keys = replace(keys, committed={**keys.committed, data.owner: data})
            return replace(election, keys=keys)
        case s.TrusteePublished() as data:
            keys = replace(keys, published={**keys.published, data.owner: data})
            return replace(election, keys=keys)
        case s.TrusteeSharesSealed() as data:
            keys = replace(keys, sealed={**keys.sealed, data.owner: data})
            return replace(election, keys=keys)
        case s.TrusteeKeyConfirmed() as data:
            keys = replace(keys, confirmed={**keys.confirmed, data.owner: data})
            return replace(election, keys=keys)
        case s.ElectionFixed() as data:
            return replace(election, fixed=data)
        case s.TrusteeDrillPassed(owner=owner):
            return replace(election, drilled=election.drilled | {owner})
        case s.PartiallyDecrypted(owner=owner, decryption=text):
            return replace(election, decrypted={**election.decrypted, owner: text})
        case s.ResultPublished() as data:
            return replace(election, result=data)
        case _:
            return election


def _mark_share_destroyed(
    elections: Mapping[str, Election], target: Election, owner: int
) -> Mapping[str, Election]:
    """Mark a trustee's key share as destroyed in every election that uses the same keys."""
    return {
        name: replace(
            election, keys=replace(election.keys, destroyed=election.keys.destroyed | {owner})
        )
        if election.keys.uuid == target.keys.uuid
        else election
        for name, election in elections.items()
    }


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        s.TrusteeCommitted: decide_key_generation,
        s.TrusteePublished: decide_key_generation,
        s.TrusteeSharesSealed: decide_key_generation,
        s.TrusteeKeyConfirmed: decide_key_generation,
        s.TrusteeDrillPassed: decide_trustee_drill_passed,
        s.PartiallyDecrypted: decide_partially_decrypted,
        s.KeyShareDestroyed: decide_key_share_destroyed,
        **only_generated(s.ElectionFixed, s.ResultPublished),
    },
    evolve=evolve,
)
