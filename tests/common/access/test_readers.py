"""The limits of sessions and read tokens, and a client that signs in when it is asked to."""

import json
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import httpx
import pytest
from starlette.responses import Response

from services.common.access.credentials import Credentials
from services.common.access.guard import AccessConfiguration, AccessControlMiddleware
from services.common.access.readers import KeyDirectory, Reader, identify_reader
from services.common.access.statements import check_statement
from thidua.client.access import MAX_SESSION_SECONDS, SESSION_TYPE, read_token_digest
from thidua.client.evidence import RequestStatement
from thidua.client.identity import Identity, UnsetError
from thidua.contracts import SERVICES
from thidua.deciding.read_tokens import ReadToken
from thidua.deciding.registry import Invitation, Key, Registry
from thidua.refusals import Code
from thidua.signing import Algorithm, SigningKey, parse_jws, sign

ORIGIN = "so.example.vn/p0"
NOW = datetime(2026, 3, 1, 3, tzinfo=UTC)
SIGNER = SigningKey.generate(Algorithm.EDDSA)
KEY = Key("LCA/1", "/units/LCA", SIGNER.alg, SIGNER.verifying_key.spki)
REGISTRY = Registry("BNV", keys={KEY.kid: KEY})
TOKEN = "thidua-read-example"


def session(seconds=60, aud=ORIGIN, signer=SIGNER, typ=SESSION_TYPE):
    payload = json.dumps({"aud": aud, "exp": int(NOW.timestamp()) + seconds})
    return sign(payload.encode(), signer, KEY.kid, typ)


def reader_of(access, *registries):
    directory = KeyDirectory(registries or [REGISTRY], NOW)
    return identify_reader(Credentials(access), directory, origin=ORIGIN, tokens={}, real_now=NOW)


def with_token(valid_to=None, *, is_revoked=False):
    token = ReadToken("Thanh tra", "auditor", valid_to, is_revoked)
    return Registry("BNV", read_tokens={read_token_digest(TOKEN): token})


@pytest.mark.parametrize(
    "changed",
    [
        {"seconds": -3600},
        {"seconds": 2 * MAX_SESSION_SECONDS},
        {"aud": "another/log"},
        {"signer": SigningKey.generate(Algorithm.EDDSA)},
        {"typ": "thidua-event+jws"},
    ],
)
def test_a_session_must_be_current_short_and_signed_for_this_purpose_and_log(changed):
    assert reader_of(session()) == Reader(KEY.kid)
    assert reader_of(session(**changed)).code is Code.SIGN_IN_REQUIRED


@pytest.mark.parametrize("service", [*SERVICES, "door", "archive"])
def test_a_services_key_opens_no_session_and_authorises_no_request(service):
    key = replace(KEY, owner=f"/services/{service}")
    assert reader_of(session(), Registry("BNV", keys={key.kid: key})).code is Code.SIGN_IN_REQUIRED

    now = int(NOW.timestamp())
    statement = RequestStatement(aud=ORIGIN, exp=now, request="GET /v1/drafts", hash="0" * 64)
    jws = parse_jws(sign(statement.model_dump_json().encode(), SIGNER, KEY.kid))
    assert check_statement(statement, jws, KEY, origin=ORIGIN, now=now) is None
    assert (
        check_statement(statement, jws, key, origin=ORIGIN, now=now).code is Code.SIGN_IN_REQUIRED
    )


def test_an_invitation_does_not_make_a_member():
    key = Key(KEY.kid, KEY.owner, KEY.alg, KEY.spki, use="accept", expires=NOW + timedelta(1))
    registry = Registry("BNV", invitations={key.kid: Invitation(key, "sign", "BNV/root")})
    assert reader_of(session(), registry) == Reader(KEY.kid, is_member=False)


def test_a_read_token_works_through_its_last_day_and_until_it_is_revoked():
    assert reader_of(TOKEN, with_token(date(2026, 3, 1))) == Reader("Thanh tra")
    for registry in (with_token(date(2026, 2, 28)), with_token(is_revoked=True), REGISTRY):
        assert reader_of(TOKEN, registry).code is Code.READ_TOKEN_INVALID


def guarded(registries):
    async def directory():
        return KeyDirectory(registries, NOW)

    guard = AccessControlMiddleware(
        Response(), AccessConfiguration(members_only=True, origin=ORIGIN), directory
    )
    return httpx.AsyncClient(transport=httpx.ASGITransport(guard), base_url="http://site")


async def test_commands_sign_in_with_their_key_or_read_token_and_otherwise_name_the_setting(
    tmp_path,
):
    (tmp_path / "key.pem").write_bytes(SIGNER.to_pem())
    (tmp_path / "token").write_text(f"{TOKEN}\n")
    with_key = {"origin": ORIGIN, "kid": KEY.kid, "key_file": str(tmp_path / "key.pem")}

    async def status(settings):
        async with guarded([REGISTRY, with_token()]) as client:
            return (await client.get("/", auth=Identity(settings).proof().auth)).status_code

    assert await status(with_key) == 200
    assert await status({"read_token_file": str(tmp_path / "token")}) == 200
    with pytest.raises(UnsetError, match="missing read_token_file"):
        await status({})
