"""A seeded source of validly signed events that no sensible publisher would send, mixed into a real year."""

import json
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any, Final, NamedTuple
lazy from random import Random

from thidua.client.door_client import Publisher
from thidua.contracts import CONTRACTS, SERVICES, Scope
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey, possession_proof
lazy from thidua.deciding.genesis import Founding

GOLDEN: Final = Path(__file__).parents[1] / "shared" / "contracts" / "golden"
AUTHORITY: Final = "BVHTTDL"
OTHER_AUTHORITY: Final = "BTP"
ODD_TIMES: Final = (
    "0001-01-01T00:00:00+07:00",
    "0002-06-01T00:00:00Z",
    "1969-12-31T23:59:59Z",
    "1970-01-01T00:00:00Z",
    "2019-01-01T00:00:00+23:59",
    "9998-12-31T23:59:59.999Z",
    "9999-12-31T23:59:59.999Z",
    "9999-12-31T23:59:59-12:00",
)
ODD_DATES: Final = ("0001-01-01", "1900-01-01", "2020-02-29", "2200-12-31", "9999-12-31")
ODD_SUBJECTS: Final = ("--", "ZZ", "ZZ/ZZ/2020", f"{AUTHORITY}/BGPB/0000")
SHIFTS: Final = tuple(
    sign * timedelta(milliseconds=ms)
    for ms in (1, 3_600_000, 8 * 86_400_000, 400 * 86_400_000)
    for sign in (1, -1, -1)
)
KEY_EVENTS: Final = (
    u.KeyRegistered,
    u.KeyRegisteredV2,
    u.KeyRotated,
    u.KeyRevoked,
    u.InvitationIssued,
    u.InvitationAccepted,
    u.InvitationRevoked,
)


class Message(NamedTuple):
    """An event before it is signed. *extra* holds further envelope fields, and *arrival* the header of a sandbox."""

    signer: Publisher
    type: str
    subject: str
    data: Any
    time: str
    extra: dict[str, Any] = {}  # noqa: RUF012 - never changed
    arrival: str | None = None


@cache
def example(wire_type: str) -> dict[str, Any]:
    """Return the catalogue's example of an event type."""
    payload: dict[str, Any] = json.loads((GOLDEN / f"{wire_type}.json").read_bytes())
    return payload


class Mischief:
    """The publishers of one log and the unusual events that they send. ``now`` is the time of the ordinary ones."""

    def __init__(self, random: Random, founding: Founding, cycle: str) -> None:
        self.random, self.origin, self.cycle = random, founding.origin, cycle
        self.now = datetime.fromtimestamp(founding.rx_ms / 1000, UTC)
        root = Publisher(self.origin, f"/authorities/{AUTHORITY}", founding.root_kid, founding.root)
        self.regular = {AUTHORITY: root}
        self.spare: list[Publisher] = []
        self.sent: list[Message] = []

    def new_key(self, owner: str) -> tuple[Publisher, dict[str, str]]:
        """Return a publisher with a new key, and the fields that register the key."""
        kid = f"{owner.rpartition('/')[2]}/{len(self.spare)}-{len(self.regular)}"
        key = SigningKey.generate(Algorithm.EDDSA)
        fields = {"kid": kid, "alg": "EdDSA", "spki": key.verifying_key.spki}
        fields["proof"] = possession_proof(key, self.origin, kid)
        return Publisher(self.origin, owner, kid, key), fields

    def by_authority(self, wire_type: str, data: Any) -> Message:
        return Message(self.regular[AUTHORITY], wire_type, AUTHORITY, data, self.now.isoformat())

    def first_key(self, code: str, owner: str) -> Message:
        """Return the registration of a key that no unusual event revokes, so that the year can go on."""
        self.regular[code], fields = self.new_key(owner)
        return self.by_authority(u.KeyRegistered.TYPE, {**fields, "owner": owner})

    def of_type(self, wire_type: str) -> Message:
        """Return the example of a type, usually from the publisher and for the subject that it needs."""
        payload = example(wire_type)
        signer = self.regular.get(payload["source"].rpartition("/")[2]) or self._anybody()
        subject = AUTHORITY if CONTRACTS[wire_type].scope is Scope.REGISTRY else self.cycle
        data = payload["data"]
        return self._distort(Message(signer, wire_type, subject, data, self.now.isoformat()))

    def any(self) -> Message:
        """Return an event about keys, the log or a second authority, or a distorted copy of an earlier event."""
        kinds = (self._about_keys, self._about_the_log, self._repeated, self._across_authorities)
        return self._distort(self.random.choice(kinds)())

    def sharing(self, unit: str) -> Message:
        """Return a unit's consent, which causes a derived event in the other authority's registry."""
        data = {"unit": unit, "authority": OTHER_AUTHORITY, "basis": "QĐ 4"}
        return self.by_authority(u.UnitShared.TYPE, data)

    def by_other_authority(self) -> Message:
        """Return the registration of a new unit in the other authority's registry."""
        unit = f"TP{self.random.randrange(10**6)}"
        data = {"unit": unit, "name_vi": f"Sở {unit}", "short_vi": unit, "kind": "other"}
        data |= {"province": unit, "valid_from": "2015-01-01", "basis": "QĐ 1"}
        message = self.by_authority(u.UnitRegistered.TYPE, data)
        return message._replace(signer=self.regular[OTHER_AUTHORITY], subject=OTHER_AUTHORITY)

    def revocation(self, service: str) -> Message:
        data = {"kid": f"services/{service}", "reason": "Lộ khóa"}
        return self.by_authority(u.KeyRevoked.TYPE, data)

    def _across_authorities(self) -> Message:
        if self.random.random() < 0.5:
            return self.sharing(self.random.choice(list(self.regular)))
        time = self.now + self.random.choice(SHIFTS)
        return self.by_other_authority()._replace(time=time.isoformat())

    def _anybody(self) -> Publisher:
        return self.random.choice([*self.regular.values(), *self.spare[-4:]])

    def _repeated(self) -> Message:
        return self.random.choice(self.sent)._replace(time=self.now.isoformat())

    def _about_the_log(self) -> Message:
        choose = self.random.choice
        # Activating a version is left to the other examples, so that most of a run has the log's own.
        return choose(
            (
                self.by_authority(u.ClockAdvanced.TYPE, {"to": self._odd_time()}),
                self.by_authority(
                    u.ClockCorrected.TYPE, example(u.ClockCorrected.TYPE)["data"]
                )._replace(time=self._odd_time()),
                self.by_authority(
                    u.JudgeActivated.TYPE,
                    {"service": choose(SERVICES), "version": choose((1, 2, 3, 4, 5, 6, 99))},
                ),
            )
        )

    def _about_keys(self) -> Message:
        choose = self.random.choice
        kind = choose(KEY_EVENTS)
        holder = choose(self.spare[-4:]) if self.spare else self.regular[OTHER_AUTHORITY]
        if kind in {u.KeyRevoked, u.InvitationRevoked}:
            kid = choose((holder.kid, f"services/{choose((*SERVICES, 'door'))}"))
            data = (
                {"kid": kid, "reason": "Lộ khóa"} if kind is u.KeyRevoked else {"invitation": kid}
            )
            return self.by_authority(kind.TYPE, data)
        is_holders = kind in {u.KeyRotated, u.InvitationAccepted}
        owner = choose((self._anybody().source,) * 3 + (f"/services/{choose(SERVICES)}",))
        publisher, fields = self.new_key(holder.source if is_holders else owner)
        self.spare.append(publisher)
        data = {**fields, "owner": owner}
        if kind is u.KeyRotated:
            data = {**fields, "kid": holder.kid, "new_kid": publisher.kid}
        elif kind is u.InvitationAccepted:
            data = {**fields, "invitation": holder.kid, "pending": choose((True, False))}
        elif kind is u.KeyRegisteredV2:
            data["use"] = choose(("sign", "prepare"))
        message = self.by_authority(kind.TYPE, data)
        return message._replace(signer=holder) if is_holders else message

    def _odd_time(self) -> str:
        if self.random.random() < 0.3:
            return self.random.choice(ODD_TIMES)
        return (self.now + self.random.choice(SHIFTS)).isoformat()

    def _distort(self, message: Message) -> Message:
        choose = self.random.choice
        cluster, _, year = self.cycle.rpartition("/")
        years = (int(year) - 1, int(year) + 1, 1900, 2199)
        subjects = (*ODD_SUBJECTS, OTHER_AUTHORITY, *(f"{cluster}/{other}" for other in years))
        paper = {"onbehalfof": choose(list(self.regular)), "document": "Số 1/BC"}
        changes: tuple[dict[str, Any], ...] = (
            {"time": self._odd_time()},
            {"time": self._odd_time(), "subject": choose(subjects)},
            {"arrival": self._odd_time(), "subject": choose(subjects)},
            {"subject": choose(subjects)},
            {"signer": self._anybody()},
            {"data": self._with_odd_dates(message.data)},
            {"extra": {"correction": "Nhập nhầm"}},
            {"extra": {"id": "used-again"}},
            {"extra": {**paper, "stated": choose((*ODD_DATES, str(self.now.date())))}},
        )
        for change in self.random.sample(changes, choose((0, 1, 1, 2))):
            message = message._replace(**change)
        return message

    def _with_odd_dates(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {name: self._with_odd_dates(item) for name, item in value.items()}
        if isinstance(value, list):
            return [self._with_odd_dates(item) for item in value]
        if isinstance(value, str) and value[4:8:3] == "--" and self.random.random() < 0.5:
            return self.random.choice(ODD_TIMES if "T" in value else ODD_DATES)
        return value
