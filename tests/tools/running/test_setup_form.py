"""What the set-up form and the options for a public address accept."""

import json
from concurrent.futures import Future

import httpx
import pytest

from services.tools.installation.served.site_address import (
    CERTIFICATE,
    KEY,
    LISTEN,
    PUBLIC_URL,
    SiteAddressError,
    site_address,
)
from services.tools.installing.setup.form import setup_app
from services.tools.installing.setup.identity import (
    AUTHORITY,
    NAME,
    OFFICE,
    ORIGIN,
    InvalidIdentityError,
    check_identity,
    code_from_name,
)
from thidua.client.invitation_link import InvitationLink


@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("Bộ Văn hóa, Thể thao và Du lịch", "BVHTTDL"),
        ("UBND tỉnh Đắk Lắk", "UBNDTDL"),
        ("SỞ NỘI VỤ", "SNV"),
        ("Bộ", "CQCT"),
    ],
)
def test_the_default_code_is_the_names_initials(name, code):
    assert code_from_name(name) == code


@pytest.mark.parametrize(
    ("origin", "reason"), [("thidua.so.example/p0", "reserved for examples"), ("Sổ", "lower-case")]
)
def test_a_refused_log_name_is_given_its_own_reason(origin, reason):
    with pytest.raises(InvalidIdentityError, match=reason):
        check_identity({ORIGIN: origin})


def test_a_sandbox_may_use_an_example_domain():
    check_identity({ORIGIN: "sandbox/thidua.so.example/p0"})


async def test_only_the_links_holder_names_the_authority_and_only_once():
    link, identity = InvitationLink(), Future()
    transport = httpx.ASGITransport(setup_app(link, {}, identity))
    async with httpx.AsyncClient(transport=transport, base_url="http://setup") as client:

        async def submit(fields, holder=link):
            headers = {"authorization": f"Bearer {holder.public_reference}"}
            return (await client.post("/cai-dat", json=fields, headers=headers)).json()

        assert link.public_reference not in (await client.get("/cai-dat")).text
        assert await submit({NAME: "Bộ"}, InvitationLink()) == {"error": "link"}
        assert await submit({NAME: " "}) == {"error": NAME}
        assert await submit({NAME: "Bộ", AUTHORITY: "Bộ NV"}) == {"error": AUTHORITY}
        assert await submit({NAME: "Bộ", "place": "x" * 301}) == {"error": OFFICE}
        assert not identity.done()
        office = {"office": " Sở  Tài chính", "place": "Hải Vân", "symbol": ""}
        await submit({NAME: "Bộ Nội vụ", AUTHORITY: "moha", "THIDUA_ACCESS": "members"} | office)
        await submit({NAME: "Bộ khác"})
    assert (identity.result()[NAME], identity.result()[AUTHORITY]) == ("Bộ Nội vụ", "MOHA")
    assert identity.result()["THIDUA_ACCESS"] == "members"
    named = {name: text for name, text in json.loads(identity.result()[OFFICE]).items() if text}
    assert named == {"name_vi": "Sở Tài chính", "place": "Hải Vân"}


@pytest.mark.parametrize(
    "settings",
    [
        {LISTEN: "192.0.2.1"},
        {PUBLIC_URL: "http://thidua.test"},
        {PUBLIC_URL: "https://thidua.test/so"},
        {CERTIFICATE: "certificate.pem", PUBLIC_URL: "https://thidua.test"},
        {CERTIFICATE: __file__, KEY: __file__, PUBLIC_URL: "https://thidua.test"},
    ],
)
def test_the_site_leaves_loopback_only_with_a_usable_certificate(settings):
    with pytest.raises(SiteAddressError):
        site_address(settings, None)


def test_a_public_address_without_a_certificate_is_for_the_operators_own_proxy():
    address = site_address({PUBLIC_URL: "https://thidua.test/"}, None)
    assert (address.host, address.port, address.public_url) == (
        "127.0.0.1",
        8080,
        "https://thidua.test",
    )


async def fetch(path, given, link):
    transport = httpx.ASGITransport(setup_app(link, given, Future()))
    async with httpx.AsyncClient(transport=transport, base_url="http://setup") as client:
        return await client.get(path)


@pytest.mark.parametrize(
    ("compose", "practice"), [("", "--origin sandbox/"), ("true", "=sandbox/")]
)
async def test_the_form_says_which_kind_of_log_it_founds(monkeypatch, compose, practice):
    monkeypatch.setenv("THIDUA_INSIDE_COMPOSE", compose)
    real = await fetch("/en/cai-dat", {}, InvitationLink())
    sandbox = await fetch("/en/cai-dat", {ORIGIN: "sandbox/thu/p0"}, InvitationLink())
    assert "a real log, which is permanent" in real.text
    assert practice in real.text
    assert "founds a sandbox" in sandbox.text
    assert "is permanent" not in sandbox.text


async def test_the_first_page_under_compose_names_the_command_but_not_the_link(monkeypatch):
    monkeypatch.setenv("THIDUA_INSIDE_COMPOSE", "true")
    link = InvitationLink()
    page = await fetch("/", {}, link)
    assert page.status_code == 503
    assert "compose logs init" in page.text
    assert link.secret not in page.text
    assert link.public_reference not in page.text
