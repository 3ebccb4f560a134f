"""Builders of every administrative event, which add it to an operator's log with random positions and times."""

import json
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, NamedTuple
lazy from random import Random

from services.tools.demo.rehearsal import NotJudgedError
from tests.audit.dishonest import FUTURE_TYPE, ORIGIN, Operator, Sent, payload
from thidua.client.door_client import Publisher
from thidua.clock import from_ms
from thidua.contracts import SERVICES
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.rule_versions import SERVICE_KEYS_IRREVOCABLE_SINCE
from thidua.log.entry import read_entry
from thidua.signing import Algorithm, SigningKey, possession_proof

AUTHORITY = "BVHTTDL"
BYSTANDER = "HGI"
"""A unit whose events no row tampers with."""
DAY = timedelta(days=1)
REASON = {"reason": "Sự cố máy chủ"}


def new_key(kid: str) -> tuple[SigningKey, dict[str, str]]:
    """Return a new key, and the fields that prove its possession."""
    key = SigningKey.generate(Algorithm.EDDSA)
    proof = possession_proof(key, ORIGIN, kid)
    return key, {"alg": "EdDSA", "spki": key.verifying_key.spki, "proof": proof}


@dataclass
class Office:
    """
    The authority's office at *time*. The unit *sender* and the *service* are those whose events are at stake.

    If ``is_last`` is true, no event is waiting to be played, so a builder may let time pass.
    """

    operator: Operator
    random: Random
    time: datetime
    sender: str
    service: str
    is_last: bool = False
    published: set[str] = field(default_factory=set)

    def sign(
        self,
        kind: str,
        data: dict[str, Any],
        by: Publisher | None = None,
        time: datetime | None = None,
    ) -> str:
        by = by or self.operator.publisher(AUTHORITY)
        self.published.add(kind)
        return by.sign(kind, AUTHORITY, data, time=time or self.time)

    def publish(
        self,
        event: Any,
        data: dict[str, Any],
        by: Publisher | None = None,
        time: datetime | None = None,
        outcome: str = "recorded",
    ) -> None:
        """Have an event judged, which the root key signs unless *by* is given."""
        reply = self.operator.send(self.sign(event.TYPE, data, by, time), arrival=self.time)
        assert reply.outcome == outcome, self.operator.raw[-1][:200]

    def new_kid(self, owner: str) -> str:
        return f"{owner}/k{len(self.operator.raw)}"

    def signer(self, holder: str) -> Publisher:
        """Return the publisher of a unit, a deciding service or the door."""
        if holder == "door":
            kid, key = self.operator.door_key()
        elif holder in SERVICES:
            kid, key = f"services/{holder}", self.operator.year.founding.services[holder]
        else:
            return self.operator.publisher(holder)
        return Publisher(
            ORIGIN, f"/services/{holder}", kid, key, {"units": self.operator.head(kid, "units")}
        )

    def revoke(self, holder: str, *, is_leaked: bool = False) -> None:
        """Revoke a key, and register another unless it is a deciding service's."""
        old = self.signer(holder)
        data = {"kid": old.kid, **REASON}
        if is_leaked:
            data["suspect_from"] = str(self.time.date() - self.random.choice((0, 1, 300)) * DAY)
        if holder in SERVICES:
            self.operator.stopped.add(holder)
        self.publish(u.KeyRevoked, data)
        if holder not in SERVICES:
            kid = self.new_kid(holder)
            key, fields = new_key(kid)
            self.publish(u.KeyRegisteredV2, {"kid": kid, "owner": old.source, **fields})
            self.operator.successors[holder] = kid, key

    def rotate(self, holder: str, outcome: str = "recorded") -> None:
        old, kid = self.signer(holder), self.new_kid(holder)
        key, fields = new_key(kid)
        self.publish(u.KeyRotated, {"kid": old.kid, "new_kid": kid, **fields}, old, outcome=outcome)
        if outcome == "recorded":
            self.operator.successors[holder] = kid, key

    def invite(self) -> str:
        """Invite the sender's staff for one day, and return their signed acceptance."""
        invitation, owner = self.new_kid(self.sender), f"/units/{self.sender}"
        key, fields = new_key(invitation)
        self.publish(u.InvitationIssued, {"kid": invitation, "owner": owner, "days": 1, **fields})
        kid = self.new_kid(self.sender)
        data = {"invitation": invitation, "kid": kid, "pending": True, **new_key(kid)[1]}
        return self.sign(u.InvitationAccepted.TYPE, data, Publisher(ORIGIN, owner, invitation, key))

    def restore(self, position: int, *, is_entered_again: bool = False) -> None:
        """Declare a restore, sometimes signed later than it is dated, as if the backup had pending events."""
        ahead = self.random.choice((0, 0, 0, 0.01, 300)) * DAY
        self.publish(u.LogRestored, {"position": position, **REASON}, time=self.time + ahead)
        if is_entered_again:
            self.enter_again()
        elif self.random.random() < 0.7:
            self.resend()

    def resend(self) -> None:
        """Have the publishers send again what they hold a receipt for and the log lacks."""
        for jws in dict.fromkeys(self.operator.kept):
            if "specversion" in payload(jws) and not self.operator.entry(jws):
                with suppress(NotJudgedError):
                    self.operator.record(jws, self.time)

    def enter_again(self) -> None:
        """Have the offices sign anew what they hold a receipt for and the log lacks."""
        for jws in dict.fromkeys(self.operator.kept):
            if "specversion" in payload(jws) and not self.operator.entry(jws):
                again = self.operator.sign_again(Sent(jws, self.time, 0), self.time)
                self.operator.send(again, arrival=self.time)

    def correct_clock(self, right: datetime) -> None:
        """Let the clock jump ahead for one event, and set it back to *right*."""
        now, stopped = self.time, self.operator.stopped
        self.time = max(now, right + self.random.choice((8, 400)) * DAY)
        if not self.is_last:
            # The deadlines must still lie ahead of the events that follow.
            self.operator.stopped = set(SERVICES)
        self.operator.carry_on(self.time)
        self.publish(u.ClockCorrected, REASON, time=right)
        self.operator.stopped = stopped
        self.time = max(right, from_ms(self.operator.earliest_arrival("units")))


class Builder(NamedTuple):
    """A way to add events of the given *types*, on a log of *judge_version*, at least *lead* before the tampering."""

    build: Callable[[Office], None]
    types: tuple[str, ...]
    judge_version: int
    lead: timedelta


BUILDERS: dict[str, Builder] = {}


def builder(*events: Any, judge_version: int = NEWEST, lead: timedelta = timedelta()) -> Any:
    def register(build: Callable[[Office], None]) -> Callable[[Office], None]:
        types = tuple(event.TYPE for event in events)
        BUILDERS[build.__name__] = Builder(build, types, judge_version, lead)
        return build

    return register


@builder(u.LogRestored)
def restore_that_lost_nothing(office):
    office.restore(len(office.operator.raw))


@builder(u.LogRestored)
def restore_to_near_the_tampering(office):
    office.restore(office.operator.size + office.random.choice((-9, -1, 0, 0, 1)))


@builder(u.LogRestored)
def restore_and_entering_again(office):
    office.restore(office.operator.size, is_entered_again=True)


@builder(u.LogRestored)
def restore_to_the_first_entry(office):
    office.restore(1)


@builder(u.LogRestored)
def restore_beyond_the_end(office):
    office.restore(office.random.choice((len(office.operator.raw) + 5, 10**9, 2**53 - 1)))


@builder(u.KeyRevoked, u.KeyRegisteredV2)
def senders_key_revoked(office):
    office.revoke(office.sender)


@builder(u.KeyRevoked)
def senders_key_leaked(office):
    office.revoke(office.sender, is_leaked=True)


@builder(u.KeyRotated)
def senders_key_rotated(office):
    office.rotate(office.sender)


@builder(u.InvitationIssued, lead=2 * DAY)
def senders_invitation_expired(office):
    """Only an invitation's key expires."""
    office.invite()
    if office.is_last:
        office.time += 2 * DAY


@builder(u.KeyRevoked)
def doors_key_revoked_or_leaked(office):
    office.revoke("door", is_leaked=office.random.random() < 0.5)
    if office.random.random() < 0.5:
        # The door goes on signing with the revoked key.
        del office.operator.successors["door"]


@builder(u.KeyRevoked, judge_version=SERVICE_KEYS_IRREVOCABLE_SINCE - 1)
def services_key_revoked_or_leaked(office):
    office.revoke(office.service, is_leaked=office.random.random() < 0.5)


@builder(u.KeyRotated)
def doors_key_not_rotated(office):
    """Only an office can rotate its key. A deciding service cannot even try, because V13 rejects the entry."""
    office.rotate("door", outcome="refused")


@builder(u.ClockCorrected)
def clock_corrected(office):
    office.correct_clock(office.time)


@builder(u.ClockCorrected)
def clock_set_back_to_the_tampering(office):
    """Name the time of the last honest entry, or the present if the log cannot go back that far."""
    operator = office.operator
    honest = from_ms(read_entry(operator.size, operator.raw[operator.size - 1]).rx_ms)
    try:
        office.correct_clock(honest if office.is_last else office.time)
    except NotJudgedError:
        office.correct_clock(office.time)


@builder(u.TextWithheld, u.FileTakenDown, u.DelegateAppointed, u.PersonalDataErased)
def takedowns(office):
    position = office.operator.size + office.random.choice((0, 1, 2))
    office.publish(u.TextWithheld, {"position": position, **REASON})
    office.publish(u.FileTakenDown, {"file": office.random.randbytes(32).hex(), **REASON})
    person = {"unit": BYSTANDER, "commitment": office.random.randbytes(32).hex()}
    delegate = {"delegate": "dai-dien", "role_vi": "Chánh văn phòng", "valid_from": "2020-01-01"}
    office.publish(u.DelegateAppointed, {**person, **delegate}, office.signer(BYSTANDER))
    office.publish(u.PersonalDataErased, {**person, "ground": "request", "basis": "Đơn 1"})


@builder(u.JudgeActivatedV2, judge_version=NEWEST - 1)
def activation(office):
    for service in office.random.sample(SERVICES, len(SERVICES)):
        office.publish(u.JudgeActivatedV2, {"service": service, "version": NEWEST, "at_once": True})


@builder()
def unknown_type(office):
    office.operator.record_as_future_release(office.sign(FUTURE_TYPE, REASON), office.time)


@builder()
def unknown_judge_version(office):
    service = office.random.choice((office.service, "units"))
    data = {"service": service, "version": NEWEST + 1, "at_once": True}
    office.operator.record_as_future_release(
        office.sign(u.JudgeActivatedV2.TYPE, data), office.time
    )
    office.operator.carry_on(office.time)


@builder(u.LogRestored, u.KeyRevoked, u.LogOpened, u.ClockAdvanced)
def refused_events(office):
    opened = payload(json.loads(office.operator.raw[0])["jws"])["data"]
    for event, data, by in (
        (u.LogRestored, {"position": 1, **REASON}, BYSTANDER),
        (u.KeyRevoked, {"kid": f"{office.sender}/1", **REASON}, BYSTANDER),
        (u.LogOpened, opened, AUTHORITY),
        (u.ClockAdvanced, {"to": (office.time + DAY).isoformat()}, AUTHORITY),
    ):
        office.publish(event, data, office.signer(by), outcome="refused")


@builder(
    u.AuthorityEstablished,
    u.KeyOfficeNamed,
    u.ReadTokenIssued,
    u.ReadTokenRevoked,
    u.AccessGranted,
    u.AccessRevoked,
    u.InvitationAccepted,
    u.InvitationRevoked,
)
def access_granted_and_ended(office):
    unit, token = {"unit": office.sender}, {"digest": "A" * 43}
    office.publish(u.AuthorityEstablished, {"authority": "BNV", "name_vi": "Bộ Nội vụ"})
    office.publish(u.KeyOfficeNamed, {"kid": office.signer(AUTHORITY).kid, **unit})
    office.publish(u.ReadTokenIssued, {**token, "name": "Thanh tra", "purpose": "auditor"})
    office.publish(u.ReadTokenRevoked, token)
    office.publish(u.AccessGranted, {**unit, "basis": "CV 1"})
    office.publish(u.AccessRevoked, {**unit, **REASON})
    acceptance = office.invite()
    assert office.operator.send(acceptance, arrival=office.time).outcome == "recorded"
    office.publish(u.InvitationRevoked, {"invitation": payload(acceptance)["data"]["invitation"]})
