"""The rows of the manual's table of what a dishonest operator can hide, and the manual's words for a report."""

import json
from datetime import timedelta

from tests.audit.dishonest import CYCLE, ORIGIN, Operator, at, payload
from thidua.audit.checks import Verdict
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.log.entry import write_refused
from thidua.signing import Algorithm, SigningKey, possession_proof

IN_TIME, LATE = at("03-24 23:50"), at("03-25 09:00")
"""Times on each side of the deadline for registration."""
ATTACKS = []


def attack(play):
    """Register an attack. Its docstring is its row in the manual."""
    ATTACKS.append(play)
    return play


def before_registration(year):
    registration = year.last("participation-registered", "DBN")
    return Operator(year, registration.size), registration


def before_vote(year, unit="SLA"):
    vote = year.last("vote-cast", unit)
    return Operator(year, vote.size), vote


def record_other_service(operator, time):
    """Append an entry of the pledges service, as happens while the units service is down."""
    operator.send(
        operator.sign_again(operator.year.last("pledge-signed", "LCA"), time), arrival=time
    )


@attack
def drop(year):
    """Drops an event after the signed 202."""
    operator, registration = before_registration(year)
    operator.acknowledge(registration.jws, IN_TIME)
    operator.carry_on(LATE)
    return operator


@attack
def ignore(year):
    """Drops an event and signs nothing for it."""
    operator, _ = before_registration(year)
    operator.carry_on(LATE)
    return operator


@attack
def delay_past_deadline(year):
    """Delays an event past a deadline after the signed 202."""
    operator, registration = before_registration(year)
    operator.acknowledge(registration.jws, IN_TIME)
    operator.record(registration.jws, LATE)
    return operator


@attack
def delay_without_acknowledging(year):
    """Delays an event past a deadline and signs only the later time."""
    operator, registration = before_registration(year)
    operator.record(registration.jws, LATE)
    return operator


@attack
def date_back(year):
    """Dates a late event back, behind later entries."""
    operator, registration = before_registration(year)
    record_other_service(operator, at("06-09 09:00"))
    late = operator.sign_again(registration, at("06-10 09:00"))
    operator.acknowledge(late, at("06-10 09:00"))
    operator.send(late, arrival=IN_TIME)
    return operator


@attack
def date_back_in_quiet_log(year):
    """Dates a late event back when no entry lies in between."""
    operator, registration = before_registration(year)
    late = operator.sign_again(registration, LATE)
    operator.acknowledge(late, LATE)
    operator.send(late, arrival=IN_TIME)
    return operator


@attack
def date_back_for_friend(year):
    """Dates a late event back for a unit that signs the same false time."""
    operator, registration = before_registration(year)
    record_other_service(operator, at("06-09 09:00"))
    operator.record(operator.sign_again(registration, IN_TIME), IN_TIME)
    return operator


def two_registrations(year):
    first = year.last("participation-registered", "CBG")
    return Operator(year, first.size), first, year.last("participation-registered", "DBN")


@attack
def reorder(year):
    """Swaps two units' events after the signed 202s."""
    operator, first, second = two_registrations(year)
    operator.acknowledge(first.jws, first.arrival)
    operator.acknowledge(second.jws, second.arrival)
    operator.send(second.jws, arrival=second.arrival)
    operator.send(first.jws, arrival=second.arrival + timedelta(seconds=1))
    return operator


def swap_published_entries(year, *, is_named):
    operator, first, second = two_registrations(year)
    operator.record(first.jws, first.arrival)
    operator.record(second.jws, second.arrival)
    seen = operator.publish_checkpoint()
    operator.roll_back(operator.raw[: first.size])
    operator.send(second.jws, arrival=second.arrival)
    operator.send(first.jws, arrival=second.arrival)
    if is_named:
        operator.send(
            operator.sign_again(year.last("pledge-signed", "LCA"), LATE, seen), arrival=LATE
        )
    return operator


@attack
def reorder_published(year):
    """Swaps two published entries."""
    return swap_published_entries(year, is_named=False)


@attack
def reorder_named(year):
    """Swaps two published entries, and one office's later event names their checkpoint."""
    return swap_published_entries(year, is_named=True)


@attack
def refuse_as_malformed(year):
    """Refuses a valid vote as malformed."""
    operator, vote = before_vote(year)
    operator.refuse_as_malformed(vote.jws, vote.arrival)
    return operator


@attack
def refuse_by_rule(year):
    """Refuses a valid event under a rule."""
    operator, registration = before_registration(year)
    by, jws = json.loads(operator.raw[-1])["by"], registration.jws.encode()
    operator.raw.append(write_refused(to_ms(IN_TIME), by, "DEADLINE_PASSED", {}, jws))
    return operator


@attack
def never_declare(year):
    """Stops a service, so that an election is never declared."""
    operator, _ = before_vote(year)
    operator.stopped.add("ballots")
    operator.carry_on(at("11-21 09:48") + timedelta(days=100))
    return operator


def lose_registration(year):
    operator, registration = before_registration(year)
    operator.record(registration.jws, IN_TIME)
    seen = operator.publish_checkpoint()
    operator.roll_back(operator.raw[: registration.size])
    return operator, seen


@attack
def roll_back(year):
    """Rolls the log back and continues it."""
    operator, _ = lose_registration(year)
    operator.carry_on(LATE)
    return operator


@attack
def roll_back_named(year):
    """Rolls the log back, and one office's later event names a lost checkpoint."""
    operator, seen = lose_registration(year)
    operator.record(operator.sign_again(year.last("pledge-signed", "LCA"), LATE, seen), LATE)
    return operator


def declare_restore(operator, time):
    data = {"position": len(operator.raw), "reason": "Đĩa hỏng, khôi phục từ bản sao lưu"}
    operator.administer("log-restored.v1", data, time)


@attack
def roll_back_declared(year):
    """Rolls the log back and declares a restore."""
    operator, _ = lose_registration(year)
    declare_restore(operator, LATE)
    return operator


@attack
def impersonate(year):
    """Adds a key for a unit with the root key, and signs in its name."""
    operator, registration = before_registration(year)
    key, kid = SigningKey.generate(Algorithm.EDDSA), "DBN/van-thu"
    data = {"kid": kid, "owner": "/units/DBN", "alg": "EdDSA", "spki": key.verifying_key.spki}
    proof = possession_proof(key, ORIGIN, kid)
    operator.administer("key-registered.v1", {**data, "proof": proof}, IN_TIME)
    event, impostor = payload(registration.jws), Publisher(ORIGIN, "/units/DBN", kid, key)
    operator.send(impostor.sign(event["type"], CYCLE, event["data"], time=IN_TIME), arrival=IN_TIME)
    return operator


def caveats(report):
    """Return the caveats, except the one that every test log has: its authority signs with the root key."""
    return [caveat for caveat in report.caveats if caveat.kind != "root-key"]


def outcome(report):
    """Summarise a report in the manual's words. These archives publish no read models (V15)."""
    if report.fails:
        return "fails"
    if any(r.verdict is Verdict.NOT_CHECKED and r.check != "V15" for r in report.results):
        return "not checked"
    return "warning" if caveats(report) else "no"
