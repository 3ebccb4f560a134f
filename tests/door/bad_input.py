"""The table of bad requests, each with the refusal that it must meet."""

import json
import unicodedata
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Any, Final, Literal

from tests.door.stack import AUTHORITY, CYCLE, KEY_REGISTERED, REPORT, DoorStack, payload_of
from thidua.client.door_client import Publisher
from thidua.refusals import CATALOGUE, Code
from thidua.signing import TYP, event_hash, parse_jws, sign
from thidua.signing.base64url import encode_base64url
from thidua.signing.keys import Algorithm

SECRET: Final = "Nguyễn Thị Bí Mật"
FOREIGN: Final = "thidua.reporting.page-viewed.v1"
Make = Callable[[DoorStack], Awaitable[str]]


@dataclass(frozen=True)
class Row:
    """One way to be wrong: who says it, the code it meets, and whether it stands in the log."""

    name: str
    make: Make
    code: Code
    in_log: Literal["no", "said", "refused"] = "no"
    publisher: str = "SOC"
    says: dict[str, Any] = field(default_factory=dict)

    @property
    def status(self) -> int:
        return CATALOGUE[self.code].status if self.in_log == "no" else 422


ROWS: list[Row] = []


def row(name: str, code: Code, in_log: Any = "no", publisher: str = "SOC", **says: Any) -> Any:
    def keep(make: Make) -> Make:
        ROWS.append(Row(name, make, code, in_log, publisher, says))
        return make

    return keep


def raw(house: DoorStack, payload: bytes, *, publisher: str = "SOC", **header: Any) -> str:
    """Bytes signed as they are, under a header of our own."""
    signer = house.publishers[publisher]
    members = {"alg": signer.key.alg, "kid": signer.kid, "typ": TYP, **header}
    text = json.dumps({name: value for name, value in members.items() if value is not None})
    signing_input = f"{encode_base64url(text.encode())}.{encode_base64url(payload)}"
    return f"{signing_input}.{encode_base64url(signer.key.sign(signing_input.encode()))}"


def payload(house: DoorStack, **changed: Any) -> dict[str, Any]:
    return payload_of(house.signed("SOC", **changed))


@row("no JWS", Code.JWS_MALFORMED, expected="three parts and two dots", given="0 dots")
async def _(house: DoorStack) -> str:
    return "xin-chao"


@row("an empty text", Code.JWS_MALFORMED, expected="three parts and two dots")
async def _(house: DoorStack) -> str:
    return ""


@row("padding in base64url", Code.JWS_MALFORMED, path="signature")
async def _(house: DoorStack) -> str:
    return house.signed("SOC") + "="


@row("oversize", Code.TOO_LARGE, expected="at most 64000 bytes", given="64001 bytes")
async def _(house: DoorStack) -> str:
    return "a" * 64_001


@row("duplicate members", Code.DUPLICATE_MEMBER, path="subject")
async def _(house: DoorStack) -> str:
    text = json.dumps(payload(house))
    return raw(house, f'{text[:-1]}, "subject": "{CYCLE}"}}'.encode())


@row("no JSON", Code.JSON_INVALID, expected="JSON")
async def _(house: DoorStack) -> str:
    return raw(house, b"{'id': 1}")


@row("not UTF-8", Code.JSON_INVALID, expected="UTF-8")
async def _(house: DoorStack) -> str:
    return raw(house, '{"id": "Hòa"}'.encode("latin-1"))


@row("a decimal number", Code.JSON_INVALID, path="/data/points")
async def _(house: DoorStack) -> str:
    return raw(house, json.dumps(payload(house, data={"points": 1.5})).encode())


@row("a lone surrogate", Code.JSON_INVALID)
async def _(house: DoorStack) -> str:
    text = json.dumps(payload(house, data={"note": "half"}))
    return raw(house, text.replace("half", "\\ud800").encode())


@row("nested 10,000 deep", Code.NESTING_TOO_DEEP, expected="at most 64 levels")
async def _(house: DoorStack) -> str:
    text = json.dumps(payload(house, data=None))
    return raw(house, f'{text[:-1]}, "data": {"[" * 10_000}{"]" * 10_000}}}'.encode())


@row("a header with one member more", Code.HEADER_INVALID, expected="exactly alg, kid, typ")
async def _(house: DoorStack) -> str:
    return raw(house, json.dumps(payload(house)).encode(), crit=["b64"])


@row("alg none", Code.HEADER_INVALID, path="header/alg", given="'none'")
async def _(house: DoorStack) -> str:
    return raw(house, json.dumps(payload(house)).encode(), alg="none")


@row("another typ", Code.HEADER_INVALID, path="header/typ", expected=TYP)
async def _(house: DoorStack) -> str:
    return raw(house, json.dumps(payload(house)).encode(), typ="JWT")


@row("an unknown key", Code.KEY_UNKNOWN, retryable=True)
async def _(house: DoorStack) -> str:
    stranger = house.publisher("SOC", Algorithm.ES256, kid="SOC/chua-dang-ky")
    return stranger.sign(REPORT, CYCLE, {"unit": "SOC", "kind": "yearly"}, time=house.now)


@row("a revoked key", Code.KEY_EXPIRED, publisher="SOE")
async def _(house: DoorStack) -> str:
    old = await second_key(house, "SOE/cu")
    revoked = {"kid": old.kid, "reason": "Thay máy chủ"}
    told = await authority(house, "thidua.units.key-revoked.v1", revoked)
    assert told["outcome"] == "recorded", told
    return old.sign(REPORT, CYCLE, {"unit": "SOE", "kind": "yearly"}, time=house.now)


@row("a key that only prepares", Code.KEY_PREPARES, publisher="SOE", given=REPORT)
async def _(house: DoorStack) -> str:
    clerk = house.publisher("SOE", Algorithm.ES256, kid="SOE/van-thu")
    asked = {**house.registration(clerk), "use": "prepare"}
    told = await authority(house, "thidua.units.key-registered.v2", asked)
    assert told["outcome"] == "recorded", told
    return clerk.sign(REPORT, CYCLE, {"unit": "SOE", "kind": "yearly"}, time=house.now)


async def one_time_key(house: DoorStack, kid: str) -> Publisher:
    invitee = house.publisher("SOE", Algorithm.ES256, kid=kid)
    answer = await authority(
        house, "thidua.units.invitation-issued.v1", house.registration(invitee)
    )
    assert answer["outcome"] == "recorded", answer
    return invitee


@row("a report signed with an invitation's key", Code.INVITATION_ONLY, publisher="SOE")
async def _(house: DoorStack) -> str:
    invitee = await one_time_key(house, "SOE/moi-1")
    return invitee.sign(REPORT, CYCLE, {"unit": "SOE", "kind": "yearly"}, time=house.now)


@row("a revoked invitation", Code.INVITATION_ENDED, publisher="SOE")
async def _(house: DoorStack) -> str:
    invitee = await one_time_key(house, "SOE/moi-2")
    await authority(house, "thidua.units.invitation-revoked.v1", {"invitation": invitee.kid})
    return invitee.sign("thidua.units.invitation-accepted.v1", AUTHORITY, {}, time=house.now)


@row("a bad signature", Code.SIGNATURE_INVALID, retryable=False)
async def _(house: DoorStack) -> str:
    signing_input, _, _ = house.signed("SOC").rpartition(".")
    _, _, other = house.signed("SOC", id="another").rpartition(".")
    return f"{signing_input}.{other}"


@row(
    "another algorithm than the key's",
    Code.SIGNATURE_INVALID,
    expected="alg RS256, as the key is registered",
)
async def _(house: DoorStack) -> str:
    return raw(house, json.dumps(payload(house)).encode(), alg="EdDSA")


@row(
    "an audience that is another log",
    Code.AUDIENCE_WRONG,
    path="/aud",
    given="so.khac.vn/p0",
    expected="sandbox/three-2023",
)
async def _(house: DoorStack) -> str:
    return house.signed("SOC", aud="so.khac.vn/p0")


@row(
    "a source that is not the key's",
    Code.SOURCE_WRONG,
    path="/source",
    given="/units/SOA",
    expected="/units/SOC",
)
async def _(house: DoorStack) -> str:
    return house.signed("SOC", source="/units/SOA")


@row("a service's own key", Code.SOURCE_WRONG, given="/services/units")
async def _(house: DoorStack) -> str:
    key = house.founding.services["units"]
    body = json.dumps(payload(house, source="/services/units"))
    return sign(body.encode(), key, "services/units")


@row("a type of no service", Code.TYPE_UNKNOWN_SERVICE, path="/type", given=FOREIGN)
async def _(house: DoorStack) -> str:
    return house.signed("SOC", type=FOREIGN)


@row("an envelope without its time", Code.ENVELOPE_INVALID, path="/time")
async def _(house: DoorStack) -> str:
    return house.signed("SOC", time=None)


@row("an envelope with one member more", Code.ENVELOPE_INVALID, path="/traceparent")
async def _(house: DoorStack) -> str:
    return house.signed("SOC", traceparent="00-1")


@row("seq as a text", Code.ENVELOPE_INVALID, path="/seq", given="str")
async def _(house: DoorStack) -> str:
    return house.signed("SOC", seq="1")


@row("a gap in the chain", Code.CHAIN_EXPECTED, retryable=True)
async def _(house: DoorStack) -> str:
    return house.signed("SOC", seq=house.publishers["SOC"].heads["units"].seq + 5)


@row("another event before it", Code.CHAIN_EXPECTED, retryable=True)
async def _(house: DoorStack) -> str:
    return house.signed("SOC", prev=event_hash(b"another"))


@row("a fork", Code.CHAIN_FORK, retryable=False)
async def _(house: DoorStack) -> str:
    return house.signed("SOC", seq=1, prev=event_hash(b""))


@row("a member is missing", Code.SCHEMA_INVALID, "said", path="/data/kind")
async def _(house: DoorStack) -> str:
    return house.sign("SOC", REPORT, {"unit": "SOC", "summary": SECRET})


@row("a value of another kind", Code.SCHEMA_INVALID, "said", path="/data/unit")
async def _(house: DoorStack) -> str:
    return house.sign("SOC", REPORT, {"unit": [SECRET], "kind": "yearly"})


@row("data that is no object", Code.SCHEMA_INVALID, "said", path="/data")
async def _(house: DoorStack) -> str:
    return house.sign("SOC", REPORT, SECRET)


@row("a subject of the other kind", Code.SCHEMA_INVALID, "said", path="/subject")
async def _(house: DoorStack) -> str:
    data = {"unit": "SOC", "kind": "yearly", "summary": SECRET}
    return house.sign("SOC", REPORT, data, subject=AUTHORITY)


@row("a person's name where none may be", Code.SCHEMA_INVALID, "said", path="/data/nguoi_ky")
async def _(house: DoorStack) -> str:
    return house.sign("SOC", REPORT, {"unit": "SOC", "kind": "yearly", "nguoi_ky": SECRET})


@row("a person's name as a member's name", Code.SCHEMA_INVALID, "said", path="/data/*")
async def _(house: DoorStack) -> str:
    return house.sign("SOC", REPORT, {"unit": "SOC", "kind": "yearly", SECRET: "ký thay"})


@row("an unknown type under a known service", Code.TYPE_UNKNOWN, "said", path="/type")
async def _(house: DoorStack) -> str:
    return house.sign("SOC", "thidua.units.report-burnt.v1", {"name": SECRET})


@row("text that is not NFC", Code.TEXT_NOT_NFC, "said", path="/data/summary")
async def _(house: DoorStack) -> str:
    summary = unicodedata.normalize("NFD", SECRET)
    return house.sign("SOC", REPORT, {"unit": "SOC", "kind": "yearly", "summary": summary})


@row("past the deadline", Code.DEADLINE_PASSED, "refused", "SOD", retryable=False)
async def _(house: DoorStack) -> str:
    data = {"unit": "SOD", "aims": [{"title": "co"}]}
    return house.sign("SOD", "thidua.units.participation-registered.v1", data)


@row("a state that forbids it", Code.STATE_FORBIDS, "refused", "SOA")
async def _(house: DoorStack) -> str:
    rulebook = next(
        payload_of((entry.jws or b"").decode())["data"]
        for entry in await house.entries()
        if entry.jws and b"rulebook-adopted" in parse_jws(entry.jws).payload
    )
    return house.sign("SOA", "thidua.units.rulebook-adopted.v1", {**rulebook, "version": 3})


@row("not a member", Code.NOT_MEMBER, "refused", "SOE")
async def _(house: DoorStack) -> str:
    data = {"unit": "SOE", "aims": [{"title": "co"}]}
    return house.sign("SOE", "thidua.units.participation-registered.v1", data)


@row("scoring one's own unit", Code.SELF_SCORING, "refused", "SOB")
async def _(house: DoorStack) -> str:
    data = {"unit": "SOB", "team": "t2", "findings": []}
    return house.sign("SOB", "thidua.units.cross-check-recorded.v1", data)


@row("a role that the publisher does not hold", Code.ROLE_REQUIRED, "refused")
async def _(house: DoorStack) -> str:
    data = {"unit": "SOA", "kind": "yearly"}
    return house.sign("SOC", REPORT, data)


@row("a cycle that was never opened", Code.CYCLE_UNKNOWN, "refused")
async def _(house: DoorStack) -> str:
    data = {"unit": "SOC", "kind": "yearly"}
    return house.sign("SOC", REPORT, data, subject="BNV/KHOI-3/1999")


@row("the same id with other content", Code.DUPLICATE_ID, "refused", "SOA")
async def _(house: DoorStack) -> str:
    first = house.sign("SOA", REPORT, {"unit": "SOA", "kind": "half-year"})
    assert (await house.send("SOA", first)).status_code == 200
    data = {"unit": "SOA", "kind": "half-year", "summary": "Nội dung khác"}
    return house.sign("SOA", REPORT, data, event_id=payload_of(first)["id"])


async def authority(house: DoorStack, wire_type: str, data: dict[str, Any]) -> dict[str, Any]:
    jws = house.sign(AUTHORITY, wire_type, data, subject=AUTHORITY)
    told: dict[str, Any] = (await house.send(AUTHORITY, jws)).json()
    return told


async def second_key(house: DoorStack, kid: str) -> Publisher:
    publisher = house.publisher("SOE", Algorithm.ES256, kid=kid)
    told = await authority(house, KEY_REGISTERED, house.registration(publisher))
    assert told["outcome"] == "recorded", told
    return publisher


async def keys_with(house: DoorStack, text: str) -> set[str]:
    """Every key of the store, but for the erasable one, in which a text stands in whatever form."""
    forms = {unicodedata.normalize(form, text) for form in ("NFC", "NFD")}
    wanted = {form.encode() for form in forms} | {json.dumps(form)[1:-1].encode() for form in forms}
    found = set()
    async for key in house.redis.scan_iter():
        kind = await house.redis.type(key)
        if kind == b"stream":
            content = repr_bytes(await house.redis.xrange(key))
        elif kind == b"hash":
            content = repr_bytes(await house.redis.hgetall(key))
        else:
            content = await house.redis.get(key)
        if key != b"{p0}:said" and any(form in content for form in wanted):
            found.add(key.decode())
    return found


def repr_bytes(value: Any) -> bytes:
    """All bytes in a reply, and every JWS in it opened."""
    if isinstance(value, bytes):
        return value + opened(value)
    if isinstance(value, dict):
        return b"".join(repr_bytes(part) for pair in value.items() for part in pair)
    return b"".join(repr_bytes(part) for part in value)


def opened(value: bytes) -> bytes:
    if value.startswith(b"{"):
        members = json.loads(value)
        value = str(members.get("jws", "")).encode()
    if value.count(b".") != 2 or not value.startswith(b"eyJ"):
        return b""
    return parse_jws(value).payload
