"""A leaked key is reported with what came from it, and only what the user chooses is revoked."""

import json
from datetime import timedelta

import pytest
from lxml import html
from typer.testing import CliRunner

from tests.portal.features.workspace.office import Office, new_cluster
from tests.portal.staff_honours.example import publish
from tests.portal.support.open_desk import AUTHORITY, ORIGIN
from tests.support.fixed_date import START
from thidua.cli.app import app
from thidua.client.door_client import Publisher
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey, possession_proof

PAGE = f"/ban-lam-viec/{AUTHORITY}/khoa-bi-lo"
OWNER = f"/authorities/{AUTHORITY}"
LEAKED = f"{AUTHORITY}/a"
SUCCESSOR = f"{AUTHORITY}/b"
TOKEN = "t" * 43
ASKED = {"khoa": LEAKED, "tu-ngay": str(START.date())}
DESCENDANTS = ["AA/moi-1", "AA/1", "BB/moi-1", SUCCESSOR, TOKEN]


def new_key(office, kid, owner):
    """Return an office that signs with a new key, and that key's public fields."""
    key = SigningKey.generate(Algorithm.EDDSA)
    public = {
        "alg": "EdDSA",
        "spki": key.verifying_key.spki,
        "proof": possession_proof(key, ORIGIN, kid),
    }
    return Office(office.desk, Publisher(ORIGIN, owner, kid, key)), public


def steal_a_key(office):
    thief, public = new_key(office, LEAKED, OWNER)
    publish(office, u.KeyRegisteredV2(kid=LEAKED, owner=OWNER, **public))
    invitee, public = new_key(office, "AA/moi-1", "/units/AA")
    publish(thief, u.InvitationIssued(kid="AA/moi-1", owner="/units/AA", **public))
    _, public = new_key(office, "AA/1", "/units/AA")
    publish(invitee, u.InvitationAccepted(invitation="AA/moi-1", kid="AA/1", **public))
    _, public = new_key(office, "BB/moi-1", "/units/BB")
    publish(thief, u.InvitationIssued(kid="BB/moi-1", owner="/units/BB", **public))
    successor, public = new_key(office, SUCCESSOR, OWNER)
    publish(thief, u.KeyRotated(kid=LEAKED, new_kid=SUCCESSOR, **public))
    publish(successor, u.ReadTokenIssued(digest=TOKEN, name="Thanh tra", purpose="auditor"))
    office.unit("CC")
    return office


@pytest.fixture
def office(tmp_path):
    return steal_a_key(new_cluster(tmp_path))


async def submit(office, **fields):
    return html.fromstring((await office.client.post(PAGE, data=ASKED | fields)).text)


@pytest.mark.everyday("key_leaks")
async def test_the_page_lists_every_descendant_and_revokes_only_the_ticked(office):
    page = await submit(office)
    assert page.xpath("//input[@name='thu-hoi']/@value") == DESCENDANTS
    assert page.xpath("//input[@checked]") == []

    review = await submit(office, ky="1", **{"thu-hoi": ["BB/moi-1", SUCCESSOR, TOKEN, "CC/1"]})
    assert review.xpath("//main//a[@href='/su-kien']")
    office.send(json.loads(review.xpath("//@data-events")[0]))

    page = await submit(office)
    assert page.xpath("//input[@name='thu-hoi'][not(@disabled)]/@value") == ["AA/1"]
    keys = {key["kid"]: key for key in (await office.client.get("/v1/keys")).json()["data"]}
    assert keys["CC/1"]["status"] == "active"
    assert keys[LEAKED]["ended"] == keys[SUCCESSOR]["since"]
    entries = (await office.client.get("/v1/timeline")).json()["data"]
    assert {entry["kid"] for entry in entries if entry["suspect_from"]} == {LEAKED, SUCCESSOR}


async def test_nothing_before_the_day_is_listed_and_the_page_needs_a_past_day_and_an_own_key(
    office,
):
    tomorrow = str(START.date() + timedelta(1))
    later = await office.client.get("/v1/key-leak", params={"kid": LEAKED, "since": tomorrow})
    assert later.json()["data"]["credentials"] == []
    for wrong in ({"tu-ngay": tomorrow}, {"tu-ngay": "31/2"}, {"khoa": "services/units"}):
        assert (await office.client.post(PAGE, data=ASKED | wrong)).status_code == 422
    assert (await office.client.post("/ban-lam-viec/CC/khoa-bi-lo", data=ASKED)).status_code == 422


async def test_an_older_log_offers_the_new_rules_and_still_revokes_the_successor(tmp_path):
    office = steal_a_key(new_cluster(tmp_path, judge_version=6))
    assert (await submit(office)).xpath("//main//a[contains(@href, 'phien-ban')]")
    review = await submit(office, ky="1", **{"thu-hoi": SUCCESSOR})
    assert [event["data"]["kid"] for event in json.loads(review.xpath("//@data-events")[0])] == [
        SUCCESSOR
    ]


def test_the_command_lists_first_and_revokes_only_what_is_named(office, tmp_path):
    signer, public = new_key(office, f"{AUTHORITY}/c", OWNER)
    publish(office, u.KeyRegisteredV2(kid=signer.signer.kid, owner=OWNER, **public))
    (tmp_path / "key.pem").write_bytes(signer.signer.key.to_pem())
    settings = {
        "THIDUA_URL": office.desk.url(""),
        "THIDUA_ORIGIN": ORIGIN,
        "THIDUA_SOURCE": OWNER,
        "THIDUA_KID": signer.signer.kid,
        "THIDUA_KEY_FILE": str(tmp_path / "key.pem"),
        "THIDUA_OUTBOX": str(tmp_path / "outbox"),
    }

    def run(*words, code=0):
        result = CliRunner().invoke(
            app,
            ["key", "leaked", LEAKED, "--since", ASKED["tu-ngay"], "--json", *words],
            env=settings,
        )
        assert result.exit_code == code, result.output
        return json.loads(result.stdout or "{}")

    with office.desk:
        listed = run()
        run("--revoke", "CC/1", "--yes", code=2)
        run("--revoke", SUCCESSOR, "--yes")
        again = run("--revoke", SUCCESSOR, "--yes")

    assert [one["id"] for one in listed["credentials"]] == DESCENDANTS
    assert listed["events"] == again["events"] == []
    assert (listed["report"], again["report"]) == ("possible", "recorded")
    assert [one["id"] for one in again["credentials"] if one["is_revocable"]] == ["AA/1", TOKEN]
