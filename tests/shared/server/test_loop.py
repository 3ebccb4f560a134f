"""The one path that writes: what of an inbox enters the log, what is answered, and that no batch or replica changes it."""

import json
from dataclasses import replace
from datetime import datetime
from itertools import count, pairwise
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.shared.server.counting_service import (
    BEFORE,
    DEADLINE,
    FOUNDING,
    KEYS,
    NOON,
    ORIGIN,
    PLAIN,
    SIGNATURES,
    SIGNED,
    UNITS,
    YEAR,
    Desk,
    Tally,
    a_desk,
    a_judging,
    concluded,
    judge,
    made_of,
)
from thidua.audit.authentic import Authenticity, NotAuthenticError
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts.pledges import PledgeConcluded
from thidua.contracts.units import (
    CycleClosed,
    InvitationIssued,
    JudgeActivated,
    JudgeActivatedV2,
    KeyRegisteredV2,
    KeyRevoked,
    ScoringClosed,
)
from thidua.deciding import DerivedEvent, View
from thidua.deciding.batch import InboxItem
from thidua.deciding.derived_events import OwnIdUsedError
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import ServiceState
from thidua.errors import GateClosedError, LogCorruptError, LogShrunkError
from thidua.log import read_entry, write_recorded
from thidua.refusals import Code
from thidua.signing import Algorithm, SigningKey, parse_jws, possession_proof, sign
from thidua.signing.chain_head import ChainHead


async def test_a_derived_event_directly_follows_its_cause_and_names_it() -> None:
    desk = await a_desk()
    last = [desk.signs(unit) for unit in UNITS][-1]
    await desk.judging.consume(desk.inbox)

    assert desk.said == [*(("pledge-signed", unit) for unit in UNITS), ("pledge-concluded", None)]
    own = json.loads(parse_jws(read_entry(1, desk.log.entries[-1]).jws or b"").payload)
    assert (own["source"], own["seq"]) == ("/services/pledges", 1)
    assert own["cause"] == parse_jws(last).hash


@settings(max_examples=40)
@given(
    acts=st.lists(
        st.tuples(st.sampled_from(UNITS), st.sampled_from(["signs", "again", "gap", "form"])),
        min_size=1,
        max_size=12,
    ),
    cuts=st.sets(st.integers(1, 11)),
)
async def test_the_logs_bytes_do_not_depend_on_the_batch_size(
    acts: list[tuple[str, str]], cuts: set[int]
) -> None:
    desk = await a_desk()
    made_of(acts, desk)
    await desk.judging.consume(desk.inbox)
    piecemeal = await a_desk()
    bounds = [0, *sorted(cuts), len(desk.inbox)]
    for start, end in pairwise(bounds):
        await piecemeal.judging.consume(desk.inbox[start:end])

    assert piecemeal.log.entries == desk.log.entries
    assert piecemeal.log.answers == desk.log.answers
    assert await piecemeal.log.chains() == await desk.log.chains()


async def test_an_event_that_comes_again_is_recorded_once_and_answered_by_its_receipt() -> None:
    desk = await a_desk()
    desk.arrives(desk.signs("LCA"))
    await desk.judging.consume(desk.inbox[:1])
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("pledge-signed", "LCA")]
    assert desk.answered == []
    assert len(desk.log.receipts) == 1


@pytest.mark.parametrize("together", [True, False])
async def test_two_different_events_with_one_seq_are_a_fork(together: bool) -> None:
    desk = await a_desk()
    desk.signs("LCA", move=False)
    desk.signs("LCA", data={"signer_role": "Phó Giám đốc"})
    for batch in [desk.inbox] if together else [desk.inbox[:1], desk.inbox[1:]]:
        await desk.judging.consume(batch)

    assert desk.said == [("pledge-signed", "LCA")]
    [(code, facts)] = desk.answered
    assert code == Code.CHAIN_FORK
    assert facts["seq"] == 1
    assert together or facts["recorded_position"] == desk.founded + 1


async def test_a_gap_is_answered_with_what_is_expected_and_leaves_no_trace() -> None:
    desk = await a_desk()
    first = desk.signs("LCA")
    second = desk.signs("LCA")
    early, desk.inbox = desk.inbox[1:], []
    await desk.judging.consume(early)
    [(code, facts)] = desk.answered
    assert code == Code.CHAIN_EXPECTED
    assert (facts["expected_seq"], facts["expected_prev"]) == (1, ChainHead().hash)
    assert desk.said == []

    after = [InboxItem(f"{n}-0", NOON, jws.encode()) for n, jws in ((7, first), (8, second))]
    await desk.judging.consume(after)
    assert desk.said == [("pledge-signed", "LCA"), (Code.SIGNED_ALREADY, None)]


async def test_an_id_used_before_is_refused_in_the_log_and_uses_its_seq() -> None:
    desk = await a_desk()
    desk.signs("LCA", event_id="giao-uoc")
    desk.signs("LCA", event_id="giao-uoc")
    desk.signs("LCA")
    await desk.judging.consume(desk.inbox)

    assert [code for code, _ in desk.said] == [
        "pledge-signed",
        Code.DUPLICATE_ID,
        Code.SIGNED_ALREADY,
    ]
    assert (await desk.log.chain("pledges/LCA/1")).startswith("3 ")


async def test_one_id_may_be_used_by_two_sources() -> None:
    desk = await a_desk()
    desk.signs("LCA", event_id="giao-uoc")
    desk.signs("LCH", event_id="giao-uoc")
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("pledge-signed", "LCA"), ("pledge-signed", "LCH")]


async def test_a_form_refusal_holds_no_value_of_the_event_and_its_bytes_are_kept_apart() -> None:
    desk = await a_desk()
    jws = desk.signs("LCA", data={"nguoi_ky": "Nguyễn Văn A"})
    await desk.judging.consume(desk.inbox)

    [position] = desk.log.erasable
    raw = desk.log.entries[position - 1]
    assert desk.log.erasable[position] == jws.encode()
    assert desk.said == [(Code.SCHEMA_INVALID, None)]
    for secret in ("Nguyễn", "Giám đốc", parse_jws(jws).payload.decode()):
        assert secret not in raw.decode()
    assert (await desk.log.chain("pledges/LCA/1")).startswith("1 ")


async def test_an_event_that_must_not_be_stored_is_logged_only_by_its_hash() -> None:
    desk = await a_desk()
    jws = desk.signs("LCA", data={"signer_role": PLAIN})
    desk.signs("LCH")
    await desk.judging.consume(desk.inbox)

    assert desk.said == [(Code.VOTE_IN_PLAIN, None), ("pledge-signed", "LCH")]
    assert not desk.log.erasable
    entry = read_entry(1, desk.log.entries[desk.founded])
    assert entry.said is not None
    assert entry.said["hash"] == parse_jws(jws).hash
    assert PLAIN not in entry.raw.decode()
    assert (await desk.log.chain("pledges/LCA/1")).startswith("1 ")


async def test_an_unknown_or_expired_key_gets_a_response_and_writes_nothing() -> None:
    desk = await a_desk()
    desk.root_says(KeyRevoked(kid="LCA/1", reason="Khóa bị lộ"))
    desk.signs("SLA")
    desk.signs("LCA")
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("key-revoked", None)]
    assert [code for code, _ in desk.answered] == [Code.KEY_UNKNOWN, Code.KEY_EXPIRED]


async def a_preparing_desk(**founded: Any) -> Desk:
    """A desk at which LCA speaks with a key that only prepares."""
    desk = await a_desk(**founded)
    key = SigningKey.generate(Algorithm.EDDSA)
    public, kid = key.verifying_key, "LCA/van-thu"
    proof = possession_proof(key, ORIGIN, kid)
    told = {"kid": kid, "owner": "/units/LCA", "alg": "EdDSA", "spki": public.spki, "proof": proof}
    desk.root_says(KeyRegisteredV2.model_validate({**told, "use": "prepare"}))
    desk.speakers["LCA"] = Publisher(ORIGIN, "/units/LCA", kid, key)
    return desk


async def test_a_draft_only_key_cannot_sign_and_is_told_why() -> None:
    desk = await a_preparing_desk()
    desk.signs("LCA")
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("key-registered", None)]
    assert desk.answered == [(Code.KEY_PREPARES, {"kid": "LCA/van-thu", "given": SIGNED})]


@pytest.mark.parametrize(("days", "code"), [(6, Code.INVITATION_ONLY), (7, Code.INVITATION_ENDED)])
async def test_an_invitations_key_writes_nothing_else_to_the_log(days: int, code: Code) -> None:
    desk = await a_desk()
    key, kid = SigningKey.generate(Algorithm.EDDSA), "LCA/moi-1"
    public = {
        "alg": "EdDSA",
        "spki": key.verifying_key.spki,
        "proof": possession_proof(key, ORIGIN, kid),
    }
    desk.root_says(InvitationIssued(kid=kid, owner="/units/LCA", **public))
    desk.speakers["LCA"] = Publisher(ORIGIN, "/units/LCA", kid, key)
    desk.signs("LCA", rx_ms=NOON + days * 86_400_000)
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("invitation-issued", None)]
    assert [answered for answered, _ in desk.answered] == [code]


async def test_a_log_in_which_a_draft_only_key_has_signed_is_not_authentic() -> None:
    desk = await a_preparing_desk(judges=1)
    forged = write_recorded(NOON, "pledges/1", desk.signs("LCA").encode())
    reading = Authenticity(ORIGIN)
    for position, raw in enumerate(desk.log.entries, 1):
        reading.take(read_entry(position, raw))
    with pytest.raises(NotAuthenticError) as caught:
        reading.take(read_entry(len(desk.log.entries) + 1, forged))
    assert caught.value.check == "key"


async def test_a_payload_that_is_no_envelope_is_answered_and_writes_nothing() -> None:
    desk = await a_desk()
    desk.arrives(sign(b'{"specversion":"1.0"}', KEYS["LCA"], "LCA/1"))
    await desk.judging.consume(desk.inbox)

    assert desk.said == []
    assert [code for code, _ in desk.answered] == [Code.ENVELOPE_INVALID]
    assert desk.judging.offset == "1-0"


async def test_a_due_event_is_logged_before_a_later_arrival() -> None:
    desk = await a_desk()
    desk.signs("LCA", rx_ms=to_ms(DEADLINE) - 1)
    desk.signs("LCH", rx_ms=to_ms(DEADLINE))
    await desk.judging.consume(desk.inbox)

    assert [what for what, _ in desk.said] == [
        "pledge-signed",
        "pledge-concluded",
        "pledge-signed",
    ]


async def test_a_doubled_wake_up_only_moves_the_offset() -> None:
    desk = await a_desk()
    desk.signs("LCA")
    desk.wakes(to_ms(DEADLINE))
    desk.wakes(to_ms(DEADLINE))
    await desk.judging.consume(desk.inbox)

    assert [what for what, _ in desk.said] == ["pledge-signed", "pledge-concluded"]
    assert await desk.log.offset("pledges") == "3-0"


async def test_a_passed_deadline_wakes_the_service_once_with_the_deadlines_own_stamp() -> None:
    desk = await a_desk()
    desk.log.now_ms = lambda: NOON
    desk.signs("LCA")
    await desk.judging.consume(desk.inbox)
    await desk.judging.wake(to_ms(DEADLINE) - 1)
    assert desk.log.inboxes == {"pledges": []}

    await desk.judging.wake(to_ms(DEADLINE) + 5)
    await desk.judging.wake(to_ms(DEADLINE) + 9)
    [woken] = desk.log.inboxes["pledges"]
    assert (woken.kind, woken.content) == ("wake", YEAR.encode())
    assert desk.judging.deadlines_queued_through == desk.judging.position


async def test_a_change_in_one_year_wakes_a_later_year_that_depends_on_it() -> None:
    later = "BVHTTDL/BGPB/2021"

    def due_in_later_year(view, subject, _rx):
        is_due = subject == later and view.cycle(YEAR) != Tally()
        return (DerivedEvent(PledgeConcluded.model_construct(), later),) if is_due else ()

    desk = await a_desk()
    desk.root_says(ScoringClosed(), later)
    judging = a_judging(desk.log, replace(SIGNATURES, due=due_in_later_year))
    await judging.start()
    await judging.wake(NOON)
    desk.signs("LCA")
    await judging.consume(desk.inbox)
    await judging.wake(NOON)
    assert [woken.content for woken in desk.log.inboxes["pledges"]] == [later.encode()]


async def test_a_closed_log_gets_no_wake_up_response_or_entry() -> None:
    desk = await a_desk()
    judging = a_judging(desk.log, replace(SIGNATURES, next_deadline=lambda *_: None))
    await judging.start()
    desk.signs("LCA")
    await judging.consume(desk.inbox)
    desk.log.opened_for = None
    await judging.wake(to_ms(DEADLINE))
    assert desk.log.inboxes == {"pledges": []}
    assert judging.deadlines_queued_through == 0
    with pytest.raises(GateClosedError):
        await judging.consume([InboxItem("2-0", NOON, wake=YEAR)])
    assert judging.offset == "1-0"

    await desk.log.open_gate(desk.log.run_id)
    await judging.wake(to_ms(DEADLINE))
    assert len(desk.log.inboxes["pledges"]) == 1


async def test_an_event_is_decided_again_if_its_subject_changed_meanwhile() -> None:
    desk = await a_desk()
    desk.signs("LCA")
    desk.signs("LCH")
    desk.log.before.append(lambda: desk.root_says(KeyRevoked(kid="LCH/1", reason="Khóa bị lộ")))
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("key-revoked", None), ("pledge-signed", "LCA")]
    assert [code for code, _ in desk.answered] == [Code.KEY_EXPIRED]


@pytest.mark.parametrize(("event", "decisions"), [(ScoringClosed(), 1), (CycleClosed(), 2)])
async def test_a_conflict_repeats_the_decision_only_if_the_state_has_changed(event, decisions):
    decided = []

    def counting(*arguments):
        decided.append(arguments)
        return judge(*arguments)

    desk = await a_desk()
    judging = a_judging(desk.log, replace(SIGNATURES, judge=counting))
    await judging.start()
    desk.signs("LCA")
    desk.log.before.append(lambda: desk.root_says(event, YEAR))
    await judging.consume(desk.inbox)

    assert desk.said == [(event.word(), None), ("pledge-signed", "LCA")]
    assert len(decided) == decisions
    assert judging.state.heads[YEAR] == judging.position == len(desk.log.entries)


async def test_a_refusal_is_decided_again_if_a_subject_that_it_read_changed() -> None:
    desk = await a_desk(closed=False)
    desk.signs("LSN")
    desk.log.before.append(lambda: desk.root_says(CycleClosed(), BEFORE))
    await desk.judging.consume(desk.inbox)

    assert desk.said == [("cycle-closed", None), ("pledge-signed", "LSN")]


async def test_two_replicas_write_every_event_once_and_reach_the_same_state() -> None:
    desk = await a_desk()
    other = a_judging(desk.log)
    await other.start()
    for unit in UNITS:
        desk.signs(unit)
    await desk.judging.consume(desk.inbox[:2])
    await other.consume(desk.inbox)
    await desk.judging.consume(desk.inbox)
    await desk.judging.catch_up()

    assert len(desk.said) == 4
    assert desk.judging.offset == other.offset == "3-0"
    mine, theirs = desk.judging.state, other.state
    assert (mine.position, mine.heads, mine.ids) == (theirs.position, theirs.heads, theirs.ids)
    assert {kid: chain.head for kid, chain in mine.chains.items()} == {
        kid: chain.head for kid, chain in theirs.chains.items()
    }


async def test_a_restarted_service_has_the_same_state() -> None:
    desk = await a_desk()
    made_of([("LCA", "signs"), ("LCH", "form"), ("LCA", "signs"), ("LCH", "signs")], desk)
    await desk.judging.consume(desk.inbox)
    again = a_judging(desk.log)
    await again.start()

    before, after = desk.judging.state, again.state
    assert (again.position, again.offset) == (desk.judging.position, desk.judging.offset)
    assert after.fold.cycle(YEAR) == before.fold.cycle(YEAR)
    assert (after.heads, after.ids) == (before.heads, before.ids)
    assert after.chains == before.chains


async def test_a_log_shorter_than_the_read_position_is_never_written_to() -> None:
    desk = await a_desk()
    desk.signs("LCA")
    await desk.judging.consume(desk.inbox)
    del desk.log.entries[-2:]
    before = list(desk.log.entries)
    with pytest.raises(LogShrunkError):
        await desk.judging.consume([InboxItem("2-0", NOON, wake=YEAR)])

    assert desk.log.entries == before


async def test_a_judge_with_endless_due_events_raises_and_writes_nothing() -> None:
    desk = await a_desk()
    causes = count()
    owing = replace(SIGNATURES, due=lambda *_: (concluded(("LCA",), f"{next(causes):043}"),))
    judging = a_judging(desk.log, owing)
    await judging.start()
    with pytest.raises(RuntimeError, match="still owes"):
        await judging.consume([InboxItem("1-0", NOON, wake=YEAR)])

    assert desk.said == []


async def test_an_entry_out_of_order_is_not_applied() -> None:
    desk = await a_desk()
    state = ServiceState(SIGNATURES)
    with pytest.raises(LogCorruptError):
        state.take(read_entry(2, desk.log.entries[1]))
    assert state.position == 0


async def test_an_activation_while_a_batch_is_judged_makes_the_new_version_judge_it() -> None:
    desk = await a_desk(judges=1)
    desk.signs("LCA")
    await desk.judging.consume(desk.inbox)
    activated = JudgeActivated(service="pledges", version=2)
    desk.log.before.append(lambda: desk.root_says(activated))
    desk.signs("LCH")
    await desk.judging.consume(desk.inbox)

    by = [read_entry(1, raw).by for raw in desk.log.entries[desk.founded :]]
    assert desk.said == [
        ("pledge-signed", "LCA"),
        ("judge-activated", None),
        ("pledge-signed", "LCH"),
    ]
    assert by == ["pledges/1", "units/1", "pledges/2"]


async def test_deriving_a_recorded_event_again_stops_the_service_with_a_named_error() -> None:
    def owes_each_moment(view: View[Tally], subject: str, rx: datetime) -> tuple[DerivedEvent, ...]:
        told = view.cycle(subject).last
        return () if told == str(rx) else (concluded(("LCA",), "A" * 43),)

    forgetful = replace(
        SIGNATURES, due=owes_each_moment, evolve=lambda tally, event: Tally(last=str(event.rx))
    )
    desk = await a_desk()
    judging = a_judging(desk.log, forgetful)
    await judging.start()
    desk.wakes(NOON)
    await judging.consume(desk.inbox)
    desk.wakes(NOON + 1)

    with pytest.raises(OwnIdUsedError, match="pledge-concluded"):
        await judging.consume(desk.inbox)
    assert desk.said == [("pledge-concluded", None)]


async def test_a_version_that_this_release_does_not_know_is_answered_and_never_recorded() -> None:
    desk = await a_desk()
    speaker = Publisher(ORIGIN, "/authorities/BVHTTDL", FOUNDING.root_kid, FOUNDING.root)
    data = {"service": "pledges", "version": NEWEST + 1, "at_once": True}
    desk.arrives(speaker.sign(JudgeActivatedV2.TYPE, "BVHTTDL", data))
    await desk.judging.consume(desk.inbox)

    assert desk.said == []
    assert desk.answered == [
        (Code.REFERENCE_UNKNOWN, {"what": "judge", "given": f"pledges/{NEWEST + 1}"})
    ]
