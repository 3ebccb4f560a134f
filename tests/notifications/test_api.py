"""Managing addresses, reminding and unsubscribing over HTTP."""

import hashlib
import json
import os
from datetime import date

import httpx
import pytest

from services.common.access.policy import AccessLevel, find_rule
from services.common.routing import process_for_path
from services.notifications.app import create_app
from services.notifications.settings import NotificationSettings
from tests.common.access.routes import routes_of
from tests.notifications.receivers import SENDER
from tests.notifications.service import SITE
from tests.reporting.entries import AUTHORITY, CYCLE, MINISTRY, unit
from tests.support.clock import real_now, unix_time
from tests.support.story import local
from thidua.client.evidence import RequestStatement, say
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey
from thidua_server.service.optional_settings import create_without_invalid_features

ORIGIN = "sandbox/test/p0"
KEY = SigningKey.generate(Algorithm.EDDSA)
ADDRESSES, REMINDERS = "/v1/notifications/addresses", "/v1/notifications/reminders"


class Site:
    def __init__(self, client):
        self.client = client

    async def request(self, kid, method, path, content=None, /, **signed):
        body = b"" if content is None else json.dumps(content).encode()
        fields = {
            "aud": ORIGIN,
            "request": f"{method} {path}",
            "hash": hashlib.sha256(body).hexdigest(),
        }
        statement = RequestStatement(**fields | {"exp": unix_time(60)} | signed)
        headers = {"thidua-authorization": say(statement, KEY, kid if "/" in kid else f"{kid}/1")}
        return (await self.client.request(method, path, content=body, headers=headers)).json()

    async def add(self, kid, owner, address):
        return await self.request(kid, "POST", ADDRESSES, {"owner": owner, "address": address})

    async def owners(self, kid):
        listing = await self.request(kid, "GET", ADDRESSES)
        return {owner["code"]: owner["addresses"] for owner in listing["owners"]}

    async def remind(self, kid, code, cycle=CYCLE):
        response = await self.request(kid, "POST", REMINDERS, {"cycle": cycle, "unit": code})
        return response.get("outcome") or response["code"]


def register_key(log, kid, owner, use="sign"):
    key = {"kid": kid, "alg": "EdDSA", "spki": KEY.verifying_key.spki, "proof": "A" * 86}
    log.add(MINISTRY, u.KeyRegisteredV2(owner=owner, use=use, **key))


@pytest.fixture
def app(log, service, monkeypatch):
    """The service without its background jobs. SLA has no key, and DBN may record for it."""
    for code in ("LCH", "HGI", "DBN"):
        register_key(log, f"{code}/1", unit(code))
    register_key(log, "HGI/soan", unit("HGI"), "prepare")
    register_key(log, f"{AUTHORITY}/1", MINISTRY)
    log.add(MINISTRY, u.KeyRevoked(kid="SLA/2020-1", reason="Mất máy tính"))
    log.add(
        MINISTRY, r.RecordingGranted(recorder="DBN", units=("SLA", "CBG")), at="2020-10-25 05:00"
    )
    service.mails()
    service.now = real_now()
    monkeypatch.setattr("services.notifications.app.Store", lambda _: service.store)
    monkeypatch.setattr("services.notifications.app.engine_from_settings", lambda _: log.engine)
    settings = NotificationSettings(
        origin=ORIGIN,
        archive_dir=log.source.archive.folder,
        mail_from=SENDER,
        mail_preview=True,
        public_url=SITE,
    )
    return create_app(settings)


@pytest.fixture
async def site(app):
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=SITE) as client:
        yield Site(client)


async def test_only_a_unit_sees_its_addresses_unless_it_has_no_key(log, site):
    assert list(await site.owners("HGI")) == ["HGI"]
    assert list(await site.owners(AUTHORITY)) == [AUTHORITY]
    assert list(await site.owners("LCH")) == ["LCH", "SLA"]
    assert list(await site.owners("DBN")) == ["DBN", "SLA"]
    assert (await site.add("LCH", "HGI", "a@example.vn"))["code"] == "MAIL_FORBIDDEN"
    assert (await site.add("HGI/soan", "HGI", "a@example.vn"))["code"] == "MAIL_FORBIDDEN"
    [theirs] = (await site.owners("HGI/soan"))["HGI"]
    assert (await site.request("LCH", "DELETE", f"{ADDRESSES}/{theirs['id']}"))[
        "code"
    ] == "NOT_FOUND"

    await site.add("DBN", "SLA", "vanthu@example.vn")
    log.add(MINISTRY, r.RecordingEnded(recorder="DBN", units=("SLA",)))
    assert list(await site.owners("DBN")) == ["DBN"]
    register_key(log, "SLA/1", unit("SLA"))
    assert list(await site.owners("LCH")) == ["LCH"]
    assert (await site.owners("SLA"))["SLA"][1]["added_by"] == "Sở VHTTDL Điện Biên"


async def test_a_unit_with_an_authoritys_code_does_not_get_its_addresses(log, site):
    register_key(log, f"{AUTHORITY}/gia", unit(AUTHORITY))
    assert (await site.request(f"{AUTHORITY}/gia", "GET", ADDRESSES))["code"] == "MAIL_FORBIDDEN"


async def test_every_route_is_routed_and_needs_a_current_signature_or_a_link(log, app, site):
    for method, _, path in routes_of(app):
        if path.startswith(("/v1/notifications", "/thu-bao/ngung-nhan")):
            assert (find_rule(method, path).level, process_for_path(path)) == (
                AccessLevel.SIGNED,
                "notifications",
            )
            assert (await site.client.request(method, path)).is_client_error
    log.add(MINISTRY, u.UnitDissolved(unit="DBN", on=date(2020, 10, 1), basis="QĐ 3"))
    for kid, signed, code in (
        ("LCA/2020-9", {}, "KEY_UNKNOWN"),
        ("SLA/2020-1", {}, "KEY_EXPIRED"),
        ("DBN", {}, "UNIT_ENDED"),
        ("HGI", {"exp": 1}, "STATEMENT_EXPIRED"),
        ("HGI", {"aud": "khac/p0"}, "AUDIENCE_WRONG"),
        ("HGI", {"request": "GET /v1/drafts"}, "REQUEST_INVALID"),
    ):
        assert (await site.request(kid, "GET", ADDRESSES, **signed))["code"] == code
    assert (await site.request("HGI", "POST", ADDRESSES, ["HGI"]))["code"] == "REQUEST_INVALID"
    assert (await site.add("HGI", "HGI", "a" * 3000))["code"] == "TOO_LARGE"


async def test_a_mistyped_address_is_erased_from_the_disk_with_its_unsent_mail(service, site):
    for text in (
        "",
        "văn thư@example.vn",
        "a@example.vn, b@example.vn",
        "a@example.vn\nBcc: b@example.vn",
    ):
        assert (await site.add("HGI", "HGI", text))["code"] == "ADDRESS_INVALID"
    await site.add("HGI", "HGI", "go-nham@example.vn")
    wrong = (await site.owners("HGI"))["HGI"][1]
    await site.request("HGI", "DELETE", f"{ADDRESSES}/{wrong['id']}")
    assert not any(b"go-nham" in path.read_bytes() for path in service.folder.iterdir())

    for text in (" dung@example.vn ", "Dung@example.vn"):
        await site.add("HGI", "HGI", text)
    [mail] = service.deliver()
    assert (mail.to, mail.subject[:20]) == ("dung@example.vn", "Đăng ký nhận thư báo")
    outcomes = [(await site.add("HGI", "HGI", f"{n}@example.vn")).get("code") for n in range(4)]
    assert outcomes == [None, None, None, "ADDRESSES_FULL"]


async def test_a_reminder_goes_out_once_a_day_and_its_link_unsubscribes(service, site):
    service.now = local("2020-10-25 06:00")
    assert [await site.remind("LCH", "HGI") for _ in range(2)] == ["queued", "queued"]
    assert "Đề nghị sớm hoàn thành" in (await site.client.get("/thu-bao/xem-thu")).text
    [mail] = service.deliver()
    assert "Báo cáo năm: hạn cuối ngày 30/10/2020 (còn 5 ngày)" in mail.body
    assert await site.remind("LCH", "HGI") == "already-sent"
    for kid, code, cycle in (
        ("HGI", "SLA", CYCLE),
        ("DBN", "HGI", CYCLE),
        ("LCH", "HGI", "BVHTTDL/BGPB/2021"),
    ):
        assert await site.remind(kid, code, cycle) == "MAIL_FORBIDDEN"
    assert [await site.remind(kid, "CBG") for kid in ("DBN", AUTHORITY)] == ["queued", "queued"]
    assert await site.remind(AUTHORITY, "KHAC") == "nothing-due"

    async def state_after(method, **form):
        assert (await site.client.request(method, mail.unsubscribe_url, data=form)).is_success
        return [address["state"] for address in (await site.owners("HGI"))["HGI"]]

    assert await state_after("GET") == ["active"]
    assert await state_after("POST", **{"List-Unsubscribe": "One-Click"}) == ["unsubscribed"]
    assert await site.remind("LCH", "HGI") == "no-address"
    assert await state_after("POST", action="resume") == ["active"]
    assert await state_after("POST", action="erase") == []
    assert (await site.client.get(mail.unsubscribe_url)).status_code == 404


async def test_a_reminder_that_waited_asks_only_for_what_is_still_owed(log, service, site):
    service.now = local("2020-10-25 06:00")
    assert await site.remind("LCH", "HGI") == "queued"
    log.add(unit("HGI"), u.ReportSubmitted(unit="HGI", kind="yearly", summary="Báo cáo"))

    [mail] = service.deliver()

    assert "Tự chấm điểm" in mail.body
    assert "Báo cáo năm" not in mail.body


async def test_a_reminder_that_waited_is_dropped_once_nothing_is_owed(log, service, site):
    service.now = local("2020-10-25 06:00")
    assert await site.remind("LCH", "HGI") == "queued"
    log.add(MINISTRY, u.CycleClosed())

    assert service.deliver() == service.outbox.pending() == []


async def test_no_event_is_passed_over_while_a_mail_setting_is_invalid(log, service, monkeypatch):
    environment = {"THIDUA_ORIGIN": ORIGIN, "THIDUA_MAIL_FROM": "no address"}
    monkeypatch.setattr(os, "environ", environment)
    monkeypatch.setattr("services.notifications.app.Store", lambda _: service.store)
    monkeypatch.setattr("services.notifications.app.engine_from_settings", lambda _: log.engine)
    transport = httpx.ASGITransport(create_without_invalid_features(create_app, environment))
    async with httpx.AsyncClient(transport=transport, base_url=SITE) as client:
        assert (await client.get("/health/ready")).is_success
        metrics = (await client.get("/metrics")).text
    assert 'setting="THIDUA_MAIL_FROM"' in metrics
    assert 'task="' not in metrics, "a task would advance the cursor without queueing mail"
