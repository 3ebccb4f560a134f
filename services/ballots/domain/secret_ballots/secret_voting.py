"""Rules for a secret ballot's credential registration, opening and encrypted votes."""

import json
from collections.abc import Iterator
from dataclasses import replace
from typing import Final, cast

from services.ballots.domain.event_context import EventContext
from services.ballots.domain.secret_ballots.crypto_records import (
    GROUP,
    invalid_ballot_refusal,
    verified_vote_credential,
)
from services.ballots.domain.secret_ballots.drafting import (
    build_opening_event_from_draft,
    check_no_missed_decryption,
)
from services.ballots.domain.secret_ballots.elections import Election
from services.ballots.domain.secret_ballots.secret_count import close_secret_ballot
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.ballot import Ballot
from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import Offer
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.refusals.fact_steps import Phrase
from thidua.voting.archive import roll_text
from thidua.voting.canonical import hex_hash, short_hash
from thidua.voting.credentials import check_registration
from thidua.voting.faults import BallotFaultError
from thidua.voting.rounds import proof_in
from thidua_server.rules.topic import only_generated
lazy from services.ballots.domain.state import Cycle

Events = s.CredentialRegistered | s.SecretVoteCast | s.TrackerChecked
_Derived = s.ElectionOpened | s.TallyEncrypted
_PLACEHOLDER_DIGEST: Final = "A" * 43
_PLACEHOLDER_PROOF: Final = s.Proof(challenge="0", response="0")


def decide_credential_registered(data: s.CredentialRegistered, context: EventContext) -> Judgement:
    """
    Validate the registration of a member's credential for a secret ballot.

    The member must prove that it holds the credential's private key. Registration ends when the ballot opens,
    because the voters must be fixed before the first vote (rule I2 in ``docs/rules/secret-ballots.md``).
    """
    cycle = context.cycle
    election = cycle.elections.get(data.ballot)
    if election is None:
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
    if election.is_voided:
        return Refused(Code.BALLOT_CLOSED, {"ballot": data.ballot, "closed": Phrase.VOID})
    if election.opened is not None:
        return state_fault(s.ElectionOpened.word(), s.ElectionDrafted.word())
    unit = context.event.unit or ""
    used_credentials = {
        credential
        for name, other in cycle.elections.items()
        for member, credential in other.credentials.items()
        if name != data.ballot or member != unit
    }
    if data.credential in used_credentials:
        return Refused(Code.KEY_USED, {"kid": data.credential[:16]})
    try:
        public = GROUP.element(data.credential, "credential")
        proof = proof_in(GROUP, data.proof, "credential/proof")
        check_registration(GROUP, election.draft.uuid, unit, public, proof)
    except BallotFaultError as error:
        return invalid_ballot_refusal(error)
    return Recorded()


def open_election(
    data: b.BallotOpened, opened: Judgement, context: EventContext, cycle: Cycle
) -> Judgement:
    """
    Validate the opening of a secret ballot and generate the ``ElectionOpened`` event.

    The argument *opened* is the result of the checks common to all voting modes. The ballot must match its
    draft, and every trustee must have passed a test decryption. Enough credentials must be registered to keep
    votes secret. If the voters, the number of winners or the round have changed since the election was
    defined, a new draft is required (rule I2 in ``docs/rules/secret-ballots.md``).
    """
    follows = () if isinstance(opened, Refused) else opened.follows
    frozen = next(
        (derived.data for derived in follows if isinstance(derived.data, b.RollFrozen)), None
    )
    if frozen is None:
        return opened
    election = cycle.elections.get(data.ballot)
    if election is None or election.is_voided:
        return state_fault(Phrase.NO_DRAFT_OF(data.ballot), s.ElectionDrafted.word())
    fixed = election.fixed
    if fixed is None:
        return state_fault(Phrase.KEYS_INCOMPLETE, s.TrusteeKeyConfirmed.word())
    drafted = build_opening_event_from_draft(election.draft, data.closes)
    for name in type(data).model_fields:
        if getattr(drafted, name) != getattr(data, name):
            facts = {"path": f"/data/{name}", "expected": str(getattr(drafted, name))}
            return Refused(Code.BALLOT_INVALID, {**facts, "given": str(getattr(data, name))})
    waiting = [
        str(seat.owner) for seat in election.keys.seats if seat.owner not in election.drilled
    ]
    if waiting:
        return state_fault(
            Phrase.TRUSTEES_WITHOUT_DRILL(", ".join(waiting)), s.TrusteeDrillPassed.word()
        )
    if election.keys.destroyed:
        return state_fault(Phrase.KEY_SHARE_DESTROYED, s.ElectionDrafted.word())
    # The deadline of another ballot with these keys may have passed since the draft.
    refusal = check_no_missed_decryption(election.keys, cycle, context.version)
    if refusal := refusal or _check_unchanged_since_draft(fixed, frozen):
        return refusal
    credentials = _credentials_of_eligible_voters(election, frozenset(frozen.roll))
    if len(credentials) < election.draft.min_ballots:
        quorum_facts = {"present": len(credentials), "needed": election.draft.min_ballots}
        return Refused(Code.NO_QUORUM, quorum_facts)
    election_opened = s.ElectionOpened(
        ballot=data.ballot,
        fingerprint=fixed.fingerprint,
        credentials=hex_hash(roll_text([int(credential) for credential in credentials.values()])),
        registered=len(credentials),
        timestamp=int(context.event.rx.timestamp()),
    )
    subject = context.frame.subject
    return Recorded((DerivedEvent(frozen, subject), DerivedEvent(election_opened, subject)))


def decide_secret_vote_cast(data: s.SecretVoteCast, context: EventContext) -> Judgement:
    """
    Validate an encrypted vote: its proofs must verify, and it must use the member's own credential.

    Each member's votes must be numbered consecutively. Depending on the rulebook, either the member's last
    vote counts or only its first is accepted (rules I8 and I1 in ``docs/rules/secret-ballots.md``).
    """
    cycle = context.cycle
    ballot, election = cycle.ballots.get(data.ballot), cycle.elections.get(data.ballot)
    if ballot is None or (ballot.mode == "secret" and election is None):
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
    if ballot.state != "open" or (ballot.closes is not None and context.event.rx >= ballot.closes):
        when = ballot.closed_at or ballot.closes
        closed = when.isoformat() if when is not None else ""
        return Refused(Code.BALLOT_CLOSED, {"ballot": ballot.name, "closed": closed})
    if election is None or election.fixed is None:
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Phrase.SECRET})
    unit = context.event.unit or ""
    credential = election.credentials.get(unit)
    if unit not in ballot.roll or credential is None:
        return Refused(Code.NOT_ON_ROLL, {"unit": unit})
    earlier = election.votes.get(unit, ())
    if earlier and ballot.question.repeat == "first":
        return Refused(Code.ALREADY_COUNTED, {"unit": unit})
    if data.sequence != len(earlier) + 1:
        facts = {"path": "/data/sequence", "expected": str(len(earlier) + 1)}
        return Refused(Code.BALLOT_INVALID, {**facts, "given": str(data.sequence)})
    try:
        _verify_vote(data, election.fixed, credential, election)
    except BallotFaultError as error:
        return invalid_ballot_refusal(error)
    if ballot.question.repeat == "last":
        return Recorded()
    votes = {**election.votes, unit: (data,)}
    after = replace(ballot, votes={**ballot.votes, unit: {}})
    if not _credentials_of_eligible_voters(election, ballot.roll).keys() <= votes.keys():
        return Recorded()
    return Recorded(close_secret_ballot(after, replace(election, votes=votes), cycle, "all-voted"))


def decide_tracker_checked(data: s.TrackerChecked, context: EventContext) -> Judgement:
    """
    Validate a member's confirmation that it found its secret vote in the log by the vote's tracking code.

    Each tracking code can be confirmed only once.
    """
    election = context.cycle.elections.get(data.ballot)
    if election is None:
        return Refused(Code.BALLOT_NOT_OPEN, {"ballot": data.ballot})
    own_votes = election.votes.get(context.event.unit or "", ())
    if all(vote.tracker != data.tracker for vote in own_votes):
        facts = {"what": Phrase.VOTE_OF_UNIT, "given": data.tracker}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if data.tracker in election.checked:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.EVENT_NAMED(s.TrackerChecked.word(), data.tracker)}
        )
    return Recorded()


def _verify_vote(
    data: s.SecretVoteCast, fixed: s.ElectionFixed, credential: str, election: Election
) -> None:
    """Raise BallotFaultError unless *data* holds a new, valid vote for this election; expensive checks run last."""
    tracker = short_hash(data.vote)
    if data.tracker != tracker:
        raise BallotFaultError("/data/tracker", tracker, data.tracker)
    earlier_votes = [vote for votes in election.votes.values() for vote in votes]
    if any(vote.tracker == tracker for vote in earlier_votes):
        raise BallotFaultError("/data/vote", Shape.VOTE_THAT_IS_NEW, Shape.COPY_OF_AN_EARLIER_ONE)
    if verified_vote_credential(fixed.election, data.vote) != credential:
        raise BallotFaultError("ballot/credential", Shape.CREDENTIAL_OF_MEMBER, Shape.ANOTHER_VALUE)


def _check_unchanged_since_draft(fixed: s.ElectionFixed, frozen: b.RollFrozen) -> Refused | None:
    parameters = json.loads(fixed.election)
    drafted_and_current = {
        "roll": (parameters["x_roll"], list(frozen.roll)),
        "places": (parameters["x_rule"]["seats"], frozen.places),
        "round": (parameters["x_round"], frozen.round),
        "rulebook": (parameters["x_rulebook"], frozen.rulebook),
    }
    for name, (drafted, now) in drafted_and_current.items():
        if drafted != now:
            return state_fault(
                Phrase[f"{name.upper()}_CHANGED_SINCE_THE_DRAFT"], s.ElectionDrafted.word()
            )
    return None


def _credentials_of_eligible_voters(election: Election, roll: frozenset[str]) -> dict[str, str]:
    return {unit: credential for unit, credential in election.credentials.items() if unit in roll}


def evolve(cycle: Cycle, event: Event) -> Cycle:
    data = cast("Events | _Derived", event.data)
    if isinstance(data, s.SecretVoteCast):
        ballot = cycle.ballots[data.ballot]
        cycle = cycle.with_ballot(replace(ballot, votes={**ballot.votes, event.unit or "": {}}))
    election = cycle.elections.get(data.ballot)
    return cycle if election is None else cycle.with_election(_apply_event(election, event))


def _apply_event(election: Election, event: Event) -> Election:
    match event.data:
        case s.CredentialRegistered(credential=credential):
            unit = event.unit or ""
            return replace(
                election,
                credentials={**election.credentials, unit: credential},
            )
        case s.ElectionOpened() as data:
            return replace(election, opened=data)
        case s.SecretVoteCast() as data:
            unit = event.unit or ""
            votes = (*election.votes.get(unit, ()), data)
            return replace(election, votes={**election.votes, unit: votes})
        case s.TrackerChecked(tracker=tracker):
            return replace(election, checked=election.checked | {tracker})
        case s.TallyEncrypted() as data:
            return replace(election, tally=data)
        case _:
            return election


def member_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    cycle = context.cycle
    for name, election in cycle.elections.items():
        yield from _available_secret_ballot_actions(
            election, cycle.ballots.get(name), cycle.frame.subject, unit
        )


def _available_secret_ballot_actions(
    election: Election, ballot: Ballot | None, subject: str, unit: str
) -> Iterator[Offer]:
    """
    Yield a voter's actions in a secret ballot: register a credential, vote, then confirm the vote's tracking code.

    The actions carry placeholders, because only the member's own client can generate the proofs.
    """
    name = election.draft.ballot
    if ballot is None:
        registered = s.CredentialRegistered(ballot=name, credential="1", proof=_PLACEHOLDER_PROOF)
        input_fields = frozenset({"credential", "proof"})
        yield Offer(registered, subject, input_fields, is_required=unit not in election.credentials)
        return
    votes = election.votes.get(unit, ())
    if ballot.state == "open":
        new = s.SecretVoteCast(
            ballot=name, vote="{}", tracker=_PLACEHOLDER_DIGEST, sequence=len(votes) + 1
        )
        yield Offer(
            new, subject, frozenset({"vote", "tracker"}), ballot.closes, is_required=not votes
        )
    for vote in votes[-1:]:
        yield Offer(s.TrackerChecked(ballot=name, tracker=vote.tracker), subject)


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        s.CredentialRegistered: decide_credential_registered,
        s.SecretVoteCast: decide_secret_vote_cast,
        s.TrackerChecked: decide_tracker_checked,
        **only_generated(s.ElectionOpened, s.TallyEncrypted),
    },
    evolve=evolve,
    member_actions=member_actions,
)
