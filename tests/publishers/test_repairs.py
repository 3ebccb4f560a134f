"""A real door names a wrong origin or a revoked key, and a plain flush sends the events after the repair."""

import pytest
from typer.testing import CliRunner

import thidua
from tests.support.waiting import wait_until
from tests.system.one_unit import AUTHORITY, ORIGIN, OneUnit, one_unit
from thidua.cli import outbox

pytestmark = pytest.mark.system

YEAR = f"{AUTHORITY}/BGPB/2021"
REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")


@pytest.mark.parametrize("access", ["members", "public"])
def test_a_rejected_publishers_events_are_sent_after_the_repair(tmp_path, monkeypatch, access):
    def connect(origin, number):
        settings = {"url": site.door.url, "source": "/units/LCA", "outbox": "outbox"}
        settings |= {"origin": origin, "kid": f"LCA/{number}", "key_file": f"{number}.pem"}
        lines = [f'{name} = "{value}"' for name, value in settings.items()]
        (tmp_path / "thidua.toml").write_text("\n".join(lines))
        return thidua.connect(timeout=30)

    def check_rejected(client, code, words):
        wait_until(lambda: client.dry_run(REPORT, YEAR).code == code, code)
        sent = [client.publish(REPORT, YEAR, again=True) for _ in range(2)]
        for result in (*sent, *client.flush()):
            assert (result.state, result.code) == ("rejected", code)
            assert words in result.reason
        done = CliRunner().invoke(outbox.app, ["flush", "--patience", "600"])
        assert done.exit_code == 3
        assert words in done.stderr
        assert "outbox drop" not in done.output

    def check_logged(client):
        # The site has no year, so the rules refuse the reports, in the log.
        assert [result.state for result in client.flush(patience=30)] == ["refused", "refused"]

    with one_unit(tmp_path, OneUnit, THIDUA_ACCESS=access) as site:
        monkeypatch.chdir(tmp_path)
        site.register("LCA/1", "1.pem")
        site.register("LCA/2", "2.pem")
        check_rejected(connect("mistyped.example.vn/p0", 1), "AUDIENCE_WRONG", ORIGIN)
        check_logged(connect(ORIGIN, 1))
        site.must("key-revoked", {"kid": "LCA/1", "reason": "Đổi phần mềm"})
        check_rejected(connect(ORIGIN, 1), "KEY_EXPIRED", "revoked")
        client = connect(ORIGIN, 2)
        check_logged(client)

        assert client.read("/v1/status").data["origin"] == ORIGIN
        for route in ("refusals", "refusals/BUSY", "event-types", "keys/LCA/2/head"):
            assert client.read(f"/v1/{route}").data
        with pytest.raises(thidua.RejectError, match="JSON"):
            client.read("/v1/proofs/1")
