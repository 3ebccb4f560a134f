"""Every route of every process in a members-only installation, for every kind of visitor."""

import asyncio
import hashlib
from contextlib import suppress
from dataclasses import dataclass

import httpx
import pytest
import pytest_asyncio
from starlette.datastructures import Headers
from starlette.responses import JSONResponse

from services.archive.store import Archive
from services.ballots.page.routes import BallotsSettings
from services.common.access.guard import AccessConfiguration, AccessControlMiddleware
from services.common.access.policy import AccessLevel, find_rule
from services.common.access.readers import KeyDirectory
from services.common.routing import process_for_path
from services.portal.app import create_web
from services.reporting.engine.database import open_engine
from services.reporting.settings import ArchiveReaderSettings
from tests.common.access.routes import routes_of
from tests.door.stack import (
    APPS,
    AUTHORITY,
    KEY_REGISTERED,
    REAL,
    REPORT,
    DoorStack,
    running_app,
    running_stack,
)
from tests.support.clock import unix_time
from tests.support.empty_read_models import start_projector
from thidua.audit.authentic import Authenticity
from thidua.client.access import is_challenge, read_token_digest
from thidua.client.evidence import DownloadStatement, RequestStatement, UploadStatement, say
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.faults import ArchiveUnreadableError
from thidua.tlog.notes import NoteSigner
from thidua_server.service.whole_log import SealedSite

pytestmark = pytest.mark.asyncio(loop_scope="module")

MEMBER, REVOKED, DISSOLVED, WITH_BEARER = "M0001", "M0002", "M0003", "M0004"
BEARER = "a-token-of-sixteen-characters"
AUDITOR, FORMER_AUDITOR = "thidua-read-current", "thidua-read-revoked"
CALENDAR, FORMER_CALENDAR = "thidua-read-calendar", "thidua-read-calendar-revoked"
FILE = "a" * 64
OPEN_TO_ANYBODY = {
    *("/ket-qua", "/tro-giup", "/v1/archive", "/v1/status", "/cai-dat"),
    *("/tro-giup/{name}", "/tro-giup/pictures/{name}", "/tro-giup/su-kien", "/tro-giup/tu-choi"),
    *("/tro-giup/su-kien/{word}", "/tro-giup/tu-choi/{code}"),
    *("/dang-nhap", "/dang-nhap/khoa/{spki}", "/tham-gia", "/tham-gia/{reference}.json"),
    *("/static", "/static/logo", "/v1/openapi.json", "/v1/door/openapi.json", "/v1/asyncapi.json"),
    *("/v1/event-types", "/v1/event-types/{wire_type}", "/v1/refusals", "/v1/refusals/{code}"),
}
"""The routes that the policy may open, besides the voting page's files. Adding one is a decision about privacy."""


@dataclass
class Installation:
    stack: DoorStack
    apps: dict

    def session(self, code):
        return {"thidua-access": self.stack.publishers[code].session()}

    def client(self, process):
        return httpx.AsyncClient(
            transport=httpx.ASGITransport(self.apps[process]), base_url="http://site"
        )


async def publish(stack, wire_type, **data):
    response = await stack.send(
        AUTHORITY, stack.sign(AUTHORITY, wire_type, data, subject=AUTHORITY)
    )
    assert response.status_code == 200, response.text


async def register_visitors(stack):
    for code in (MEMBER, REVOKED, DISSOLVED, WITH_BEARER):
        await stack.send(AUTHORITY, stack.new_unit())
        stack.publishers[code] = stack.publisher(code, Algorithm.ES256)
        await publish(stack, KEY_REGISTERED, **stack.registration(stack.publishers[code]))
    await publish(stack, u.KeyRevoked.TYPE, kid=f"{REVOKED}/1", reason="Mất máy tính")
    await publish(stack, u.UnitDissolved.TYPE, unit=DISSOLVED, on="2020-01-01", basis="QĐ 3")
    for token in (AUDITOR, FORMER_AUDITOR, CALENDAR, FORMER_CALENDAR):
        purpose = "calendar" if "calendar" in token else "auditor"
        issued = {"digest": read_token_digest(token), "name": "Thanh tra", "purpose": purpose}
        await publish(stack, u.ReadTokenIssued.TYPE, **issued)
    for token in (FORMER_AUDITOR, FORMER_CALENDAR):
        await publish(stack, u.ReadTokenRevoked.TYPE, digest=read_token_digest(token))


async def seal_and_project(stack, folder, database_url):
    stored = await stack.redis.xrange(stack.log.names.log)
    entries = [(position, fields[b"e"]) for position, (_, fields) in enumerate(stored, 1)]
    archive = Archive(
        folder, NoteSigner(REAL, SigningKey.generate(Algorithm.EDDSA)), lambda: Authenticity(REAL)
    )
    archive.start()
    archive.seal(entries)
    engine = open_engine(database_url)
    projector = start_projector(engine)
    projector.apply(entries)
    engine.dispose()


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def installation(tmp_path_factory):
    folder = tmp_path_factory.mktemp("members")
    access = {"origin": REAL, "access": "members", "publisher_tokens": f"{WITH_BEARER} {BEARER}"}
    async with running_stack(
        folder, judges=("units",), evidence_folder=folder / "evidence", **access
    ) as stack:
        key = stack.founding.services["ballots"].to_pem().decode()
        settings = BallotsSettings(redis_url=stack.server.url, signing_key=key, **access)
        apps = {name: create(settings) for name, create in APPS.items()}
        async with running_app(apps["ballots"]):
            await register_visitors(stack)
            stores = {
                "archive_dir": folder / "archive",
                "database_url": f"sqlite:///{folder}/read.sqlite3",
            }
            await seal_and_project(stack, *stores.values())
            apps |= {
                "door": stack.app,
                "web": create_web(ArchiveReaderSettings(**stores, **access)),
            }
            yield Installation(stack, apps)
        apps["web"].state.read_models.live.dispose()


class HeadersSentError(Exception):
    """Ends a request, whose body may be an endless stream."""


async def response_head(app, method, path, headers):
    messages, requests = [], [{"type": "http.request"}]

    async def receive():
        return requests.pop() if requests else await asyncio.Future()

    async def send(message):
        messages.append(message)
        raise HeadersSentError

    scope = {
        "type": "http",
        "method": method,
        "path": path,
        "raw_path": path.encode(),
        "scheme": "http",
    }
    scope |= {"query_string": b"", "headers": Headers(headers).raw, "http_version": "1.1"}
    with suppress(HeadersSentError, ExceptionGroup):
        await app(scope, receive, send)
    return messages[0]["status"], Headers(raw=messages[0]["headers"])


async def test_every_route_has_a_policy_and_only_the_intended_ones_are_open(installation):
    open_routes = set()
    for process, app in installation.apps.items():
        for method, pattern, path in routes_of(app):
            rule = find_rule(method, path)
            assert rule is not None, f"add {method} {pattern} to services/common/access/policy.py"
            assert rule.level is not AccessLevel.OPERATOR or process_for_path(path) != process, (
                pattern
            )
            is_voting_file = pattern.startswith("/bo-phieu") and not pattern.endswith(".json")
            if rule.level is AccessLevel.OPEN and not is_voting_file:
                open_routes.add(pattern.removeprefix("/en/").strip("/"))
    assert open_routes == {path.strip("/") for path in OPEN_TO_ANYBODY}


async def test_the_deciding_services_accept_no_request_that_could_write(installation):
    for process in APPS:
        app = installation.apps[process]
        for path, _ in app.routes:
            status, _ = await response_head(app, "POST", path, installation.session(MEMBER))
            assert status == 405, (process, path)


@pytest.mark.parametrize("process", ["web", "door", "ballots"])
async def test_every_route_admits_members_and_auditors_and_nobody_else(installation, process):
    app = installation.apps[process]
    visitors = {
        "anonymous": ({}, False),
        "revoked key": (installation.session(REVOKED), False),
        "member": (installation.session(MEMBER), True),
        "auditor": ({"thidua-access": AUDITOR}, True),
    }
    for method, pattern, path in routes_of(app):
        level = find_rule(method, path).level
        if level is AccessLevel.OPERATOR:
            continue
        for visitor, (credentials, may_read) in visitors.items():
            if may_read and pattern.startswith("/en/"):
                continue  # Rendering each page once is enough.
            status, headers = await response_head(app, method, path, credentials)
            case = (visitor, method, pattern, status)
            is_denied = is_challenge(status, headers) or headers.get("location", "").endswith(
                "/ket-qua"
            )
            if level is AccessLevel.SIGNED:
                assert status >= 400 or method == "OPTIONS", case
            else:
                assert is_denied != (may_read or level is AccessLevel.OPEN), case
            assert status != 500, case
            assert headers["cache-control"].startswith("private"), case
            assert "noindex" in headers["x-robots-tag"], case


@pytest.mark.parametrize(
    ("process", "path"),
    [
        ("web", "/v1/units"),
        ("door", f"/v1/publishers/{MEMBER}/receipts"),
        ("ballots", "/bo-phieu/cac-cuoc.json"),
    ],
)
async def test_all_processes_judge_credentials_alike(installation, process, path):
    with_bearer = installation.session(WITH_BEARER)
    cookies = f"proxy=1; thidua_access={with_bearer['thidua-access']}; thidua_client={BEARER}"
    cases = [
        (installation.session(DISSOLVED), "UNIT_ENDED"),
        (installation.session(REVOKED), "KEY_EXPIRED"),
        ({"thidua-access": FORMER_AUDITOR}, "READ_TOKEN_INVALID"),
        (with_bearer, "CLIENT_UNPROVEN"),
        ({**with_bearer, "authorization": f"Bearer {BEARER}"}, None),
        ({"cookie": cookies, "authorization": "Basic dmFuLXRodTp4"}, None),
    ]
    async with installation.client(process) as client:
        for headers, code in cases:
            response = await client.get(path, headers=headers)
            assert (response.status_code, response.json().get("code")) == (
                401 if code else 200,
                code,
            )


async def test_anonymous_visitors_get_checkpoints_but_no_entries_earlier_states_or_exports(
    installation,
):
    async with installation.client("web") as client:
        for path in (
            "/archive/checkpoint",
            "/ket-qua",
            "/en/ket-qua",
            "/ban-lam-viec/tep/session.js",
        ):
            assert (await client.get(path)).status_code == 200, path
        for path in (
            "/archive/checkpoints/%2e%2e/tile/entries/000",
            "/ket-qua?as_of=3",
            "/tro-giup?%61s_of=3",
            "/ket-qua?bang=khen-thuong.csv",
            "/a-future-page",
        ):
            assert (await client.get(path)).status_code == 401, path
        home = await client.get("/?nam=2019&as_of=3")
        assert home.headers["location"] == "/ket-qua?nam=2019"
        page = await client.get(f"/don-vi/{MEMBER}", headers={"accept": "text/html"})
        assert page.status_code == 401
        assert 'id="stored-words"' in page.text
        assert MEMBER not in page.text


async def signed_requests(stack, code, headers):
    """Return the error codes of an event, a draft list and an upload."""
    publisher, expires = stack.publishers[code], unix_time(600)
    drafts = RequestStatement(
        aud=REAL, request="GET /v1/drafts", hash=hashlib.sha256().hexdigest(), exp=expires
    )
    upload = UploadStatement(
        aud=REAL,
        unit=code,
        subject=f"{AUTHORITY}/KHOI/2023",
        hash=FILE,
        size=1,
        name="a.pdf",
        exp=expires,
    )
    download = DownloadStatement(aud=REAL, hash=FILE, exp=expires)
    event = stack.sign(code, REPORT, {"unit": code, "kind": "half-year"})
    responses = [await stack.http.post("/v1/events?dry_run=true", content=event, headers=headers)]
    for method, path, statement in (
        ("GET", "/v1/drafts", drafts),
        ("POST", "/v1/evidence/uploads", upload),
        ("GET", f"/v1/evidence/{FILE}", download),
    ):
        signed = {
            "thidua-authorization": say(statement, publisher.key, publisher.kid),
            "tus-resumable": "1.0.0",
        }
        responses.append(await stack.http.request(method, path, headers=headers | signed))
    return [response.json().get("code") for response in responses]


async def test_a_dissolved_units_key_and_a_missing_bearer_token_fail_on_every_signed_route(
    installation,
):
    stack = installation.stack
    assert await signed_requests(stack, DISSOLVED, {}) == ["UNIT_ENDED"] * 4
    assert await signed_requests(stack, WITH_BEARER, {}) == ["CLIENT_UNPROVEN"] * 4
    from_the_desk = await signed_requests(stack, WITH_BEARER, {"cookie": f"thidua_client={BEARER}"})
    assert from_the_desk == await signed_requests(stack, MEMBER, {})
    assert from_the_desk[1] is None


async def test_a_session_can_neither_publish_nor_stand_in_for_a_signed_statement(installation):
    stack, headers = installation.stack, installation.session(MEMBER)
    session = headers["thidua-access"]
    published = await stack.http.post("/v1/events", content=session, headers=headers)
    drafts = await stack.http.get(
        "/v1/drafts", headers={**headers, "authorization": f"Thidua {session}"}
    )
    assert published.json()["code"] == drafts.json()["code"] == "HEADER_INVALID"


async def test_an_invitee_may_look_up_its_chain_and_nothing_else(installation):
    stack = installation.stack
    invitee = stack.publisher(MEMBER, Algorithm.ES256, kid=f"{MEMBER}/moi")
    await publish(stack, u.InvitationIssued.TYPE, **stack.registration(invitee))
    headers = {"thidua-access": invitee.session()}
    for path, status in (
        (f"/v1/keys/{invitee.kid}/head", 200),
        (f"/v1/publishers/{MEMBER}/receipts", 401),
    ):
        assert (await stack.http.get(path, headers=headers)).status_code == status


async def test_a_service_downloads_the_archive_with_a_read_token(installation):
    transport = httpx.ASGITransport(installation.apps["web"])
    assert await SealedSite("http://site/archive", REAL, transport, read_token=AUDITOR).bundle(0)
    with pytest.raises(ArchiveUnreadableError):
        await SealedSite("http://site/archive", REAL, transport).bundle(0)


async def test_a_calendar_token_opens_calendars_only_and_no_other_token_works_in_a_url(
    installation,
):
    calendar, session = f"/v1/units/{MEMBER}/calendar.ics", installation.session(MEMBER)
    async with installation.client("web") as client:
        for token in (CALENDAR, FORMER_CALENDAR, AUDITOR, session["thidua-access"], "x"):
            response = await client.get(calendar, params={"token": token})
            assert response.status_code == (200 if token == CALENDAR else 401), token
        for path in ("/v1/feed", f"/v1/units/{MEMBER}/tasks", "/archive/tile/entries/000"):
            response = await client.get(
                path, params={"token": CALENDAR}, headers={"thidua-access": CALENDAR}
            )
            assert response.status_code == 401, path
        home = await client.get(f"/ban-lam-viec/{MEMBER}", headers=session)
        assert 'id="calendar-token"' in home.text
    head = f"/v1/keys/{MEMBER}/1/head"
    response = await installation.stack.http.get(head, headers={"thidua-access": CALENDAR})
    assert response.status_code == 401


async def test_a_long_poll_is_denied_if_its_token_was_revoked_while_it_waited(installation):
    ledger = installation.apps["web"].state.ledger.latest_snapshot()
    directory = KeyDirectory([ledger.registry(AUTHORITY)], ledger.clock)

    async def current_directory():
        return directory

    async def long_poll(scope, receive, send):
        nonlocal directory
        directory = KeyDirectory([], ledger.clock)
        await JSONResponse({"events": ["private"]})(scope, receive, send)

    access = AccessConfiguration(members_only=True, origin=REAL)
    transport = httpx.ASGITransport(AccessControlMiddleware(long_poll, access, current_directory))
    async with httpx.AsyncClient(transport=transport, headers={"thidua-access": AUDITOR}) as client:
        response = await client.get("http://site/v1/feed?wait=25")
    assert (response.status_code, response.json()["code"]) == (401, "READ_TOKEN_INVALID")
