"""A program joins a running members-only site with ``thidua key join``."""

import io
import json
import os
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import httpx
import pytest
from starlette.responses import PlainTextResponse, RedirectResponse

import thidua
from services.tools.installation.runtime.proxy import serve_proxy
from tests.publishers.whole_site import CYCLE, WholeSite, members_only_site
from tests.support.waiting import wait_until
from tests.system.one_unit import AUTHORITY, ORIGIN
from thidua.cli import app, join
from thidua.client.identity import find_identity
from thidua.client.invitation_link import InvitationLink
from thidua.client.key_request import KeyRequest
from thidua.client.receipt_files import KeptReceipts
from thidua.contracts.units import KeyRegisteredV2
from thidua.signing import Algorithm, SigningKey
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.system


class Site(WholeSite):
    """The site behind a gateway that records requests, and can lose an event's response or redirect."""

    fault = ""
    traffic = b""

    def gateway(self, inner):
        async def serve(scope, receive, send):
            async def recorded():
                message = await receive()
                self.traffic += message.get("body", b"")
                return message

            async def lost(_message):
                pass

            self.traffic += repr(scope).encode()
            if self.fault == "redirect":
                await RedirectResponse("/elsewhere")(scope, receive, send)
            elif self.fault and scope["path"] == "/v1/events":
                if self.fault == "lose the response":
                    await inner(scope, recorded, lost)
                await PlainTextResponse("", 502)(scope, receive, send)
            else:
                await inner(scope, recorded, send)

        return serve


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("join")
    with (
        members_only_site(folder, Site) as site,
        serve_proxy(free_port(), site.system.upstream_url, wrap=site.gateway) as site.url,
    ):
        yield site


@pytest.fixture
def run(site, tmp_path, monkeypatch, capsys):
    """Return a function that runs the command in an empty folder, and returns its output."""
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setattr(join, "_POLL_SECONDS", 0.05)
    site.fault = ""

    def run_command(*words, code=0, stdin=""):
        monkeypatch.setattr(sys, "argv", ["thidua", "--language", "en", *words])
        monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(stdin.encode("utf-16"))))
        with pytest.raises(SystemExit) as ended:
            app.main()
        output = capsys.readouterr()
        assert ended.value.code == code, output
        return output.err + output.out

    return run_command


def files():
    return {path.name: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


def test_the_first_event_takes_two_commands_and_one_file(site, run):
    link = site.invite("/units/LCH")
    output = run("key", "join", stdin=f"{link.url(site.url)}\n")
    assert ORIGIN in output
    assert "Lai Châu" in output
    sample = output.splitlines()[-1]
    assert json.loads(sample)["subject"] == CYCLE
    Path("event.json").write_text(sample, encoding="utf-8")
    assert "summary" in run("event", "send", "event.json", code=3)
    Path("event.json").write_text(sample.replace('""', '"Báo cáo"'), encoding="utf-8")
    assert "--dry-run" in output
    # A recovery needs the acceptance of the invitation, with its receipts.
    kept = KeptReceipts()
    for line in run("outbox", "receipts").split():
        kept.add(line.encode())
    assert any(b"invitation-accepted" in event.payload for event in kept.events.values())
    untried = files()
    assert "outbox.sqlite3" in untried
    start = len(site.traffic)
    assert "would be recorded" in run("event", "send", "event.json", "--dry-run")
    assert files() == untried
    overheard = set(re.findall(rb"eyJ[\w-]+\.[\w-]+\.[\w-]+", site.traffic[start:]))
    replies = [httpx.post(f"{site.url}/v1/events", content=token) for token in overheard]
    assert {reply.json()["code"] for reply in replies} == {"HEADER_INVALID"}
    assert "recorded" in run("event", "send", "event.json")

    before = files()
    assert run("key", "join", link.url(site.url)) == output
    assert files() == before
    assert link.secret not in output
    assert link.secret.encode() not in site.traffic + b"".join(before.values())


@pytest.mark.parametrize(
    ("unit", "fault"), [("HGI", "lose the response"), ("CBG", "lose the request")]
)
def test_an_interrupted_command_resumes_with_the_same_key(site, run, unit, fault):
    link = site.invite(f"/units/{unit}")
    site.fault = fault
    assert "same invitation, to resume" in run("key", "join", link.url(site.url), code=7)
    [(name, key)] = files().items()
    site.fault = ""
    joined = json.loads(run("key", "join", link.url(site.url), "--json").partition(f"({unit})")[2])
    assert (joined["kid"], joined["key_file"]) == (f"{unit}/phan-mem", name)
    assert files()[name] == key


@pytest.mark.parametrize("is_confirmed", [True, False])
def test_a_further_key_waits_for_the_inviter(site, run, is_confirmed):
    unit = "DBN" if is_confirmed else "SLA"
    owner, other = f"/units/{unit}", SigningKey.generate(Algorithm.ES256)
    first = KeyRequest.of(other, origin=ORIGIN, owner=owner, kid=f"{unit}/phan-mem")
    site.must("key-registered", first.key.model_dump(mode="json", exclude={"use"}))
    link = site.invite(owner)
    output = run("key", "join", link.url(site.url), "--patience", "0", code=7)
    pending = site.shows(link, "pending")
    key = {**pending["request"], "kid": f"{unit}/phan-mem-2", "owner": owner}
    assert KeyRequest(ORIGIN, KeyRegisteredV2(**key)).check_code in output
    assert "thidua.toml" not in files()

    if is_confirmed:
        site.publish(KeyRegisteredV2.TYPE, AUTHORITY, key)
        assert f"{unit}/phan-mem-2 is valid" in run("key", "join", link.url(site.url))
    else:
        site.must("invitation-revoked", {"invitation": pending["kid"]})
        assert "declined" in run("key", "join", link.url(site.url), code=3)
    assert ("thidua.toml" in files()) is is_confirmed


def test_a_unit_without_a_year_gets_no_sample_and_a_revoked_key_is_not_called_valid(site, run):
    link = site.invite("/units/LCA")
    assert "no open year" in run("key", "join", link.url(site.url))
    site.must("key-revoked", {"kid": "LCA/phan-mem", "reason": "Mất khóa"})
    keys = partial(
        httpx.get, f"{site.url}/v1/keys", headers={"thidua-access": site.authority.session()}
    )
    wait_until(lambda: "Mất khóa" in keys().text, "the revocation")
    assert "revoked" in run("key", "join", link.url(site.url), code=3)


def test_an_authority_gets_a_sample_and_its_link_works_in_one_folder_only(site, run, monkeypatch):
    link = site.invite(f"/authorities/{AUTHORITY}")
    sample = run("key", "join", link.url(site.url, "/en/tham-gia")).splitlines()[-1]
    filled = sample.replace("YYYY-MM-DD", "2020-01-01").replace('""', '"Cụm 1"')
    Path("event.json").write_text(filled, encoding="utf-8")
    run("event", "send", "event.json")
    Path("other").mkdir()
    monkeypatch.chdir("other")
    assert "tell the inviter" in run("key", "join", link.url(site.url), code=3)
    assert not files()


def test_an_unusable_link_changes_nothing(site, run):
    drafts = site.invite("/units/LCA", use="prepare")
    swapped = site.invite("/units/LCA", key_of=InvitationLink())
    good = site.invite("/units/LCA")
    for text, message in (
        (drafts.url(site.url), "preparing drafts"),
        (swapped.url(site.url), "does not match"),
        (InvitationLink().url(site.url), "no such invitation"),
        (good.url(site.url)[:-1], "not an invitation link"),
        (f"{site.url}/tham-gia#{'A' * 43}", "not an invitation link"),
    ):
        output = run("key", "join", text, code=3)
        assert message in output
        assert text.partition("#")[2] not in output
    run("key", "join", good.url(site.url), "--name", "phần mềm", code=2)
    site.fault = "redirect"
    assert "Redirects are not followed" in run("key", "join", good.url(site.url), code=7)
    assert b"/elsewhere" not in site.traffic
    assert not files()

    site.fault = ""
    Path("thidua.toml").write_bytes(b'kid = "LCA/1"\n')
    assert "not overwritten" in run("key", "join", good.url(site.url), code=2)
    assert files() == {"thidua.toml": b'kid = "LCA/1"\n'}
    for link in (drafts, swapped, good):
        site.shows(link, "open")


def test_running_programs_share_a_joined_folder_and_survive_a_key_rotation(site, run):
    run("key", "join", site.invite("/units/LSN").url(site.url))
    report = thidua.events.ReportSubmitted(unit="LSN", kind="half-year", summary="Sơ kết")
    released = find_identity({}, os.environ, Path.cwd()).client()
    with thidua.connect(timeout=30) as client, ThreadPoolExecutor(4) as workers:
        results = list(workers.map(lambda n: client.publish(report, CYCLE, event_id=n), range(8)))
        assert len({result.position for result in results}) == 8
        assert "recorded earlier" in client.dry_run(report, CYCLE, event_id=0).reason
        assert client.dry_run(report, f"{AUTHORITY}/BGPB/2030").state == "would-be-refused"
        assert released.publish(report.TYPE, CYCLE, report).state == "recorded"

        run("key", "rotate", "new.pem", "--new-kid", "LSN/2", "--authority", AUTHORITY)
        assert released.publish(report.TYPE, CYCLE, report).state == "recorded"
        released.door.close()
        last = client.publish(report, CYCLE)
        reading = client.read(f"/v1/cycles/{CYCLE}/units/LSN/reports")
        assert reading.is_current
        assert [row["position"] for row in reading.data] == [last.position]
        with pytest.raises(thidua.ReadError, match="NOT_FOUND"):
            client.read("/v1/units/NOBODY")
