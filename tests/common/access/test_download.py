"""An auditor downloads and verifies a members-only archive."""

import httpx
from typer.testing import CliRunner

from services.common.installation.home_folder import CHECKPOINT_KEY
from tests.portal.support.open_desk import ORIGIN, OpenDesk
from thidua.cli.app import app
from thidua.client.access import read_token_digest
from thidua.client.identity import read_key
from thidua.contracts import units as u
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy

TOKEN = "thidua-read-example"


class MembersOnlyDesk(OpenDesk):
    members_only = True


def test_the_archive_is_available_with_a_read_token_until_it_is_revoked(tmp_path):
    digest, token = read_token_digest(TOKEN), tmp_path / "token"
    token.write_text(f"{TOKEN}\n")
    with MembersOnlyDesk(tmp_path) as desk:
        log_key = NoteSigner(ORIGIN, read_key(desk.keys / CHECKPOINT_KEY)).public
        fingerprint = key_fingerprint(
            Policy(log_key, root_spki=desk.founding.root.verifying_key.spki)
        )
        command = [
            "verify",
            desk.url(""),
            "--fingerprint",
            fingerprint,
            "--read-token-file",
            str(token),
        ]

        desk.publish_event(u.ReadTokenIssued(digest=digest, name="Thanh tra Bộ", purpose="auditor"))
        verified = CliRunner().invoke(app, command)
        assert "V06 ✓" in verified.output, verified.output
        reported = CliRunner().invoke(app, ["report", *command[1:], f"--into={tmp_path / 'out'}"])
        [report] = (tmp_path / "out").glob("*.html")
        assert str(report) in reported.output
        assert ORIGIN in report.read_text(encoding="utf-8")
        assert TOKEN not in report.read_text(encoding="utf-8")
        for path in ("/archive/", "/archive/kho-luu.zip", "/archive/log-key"):
            assert httpx.get(desk.url(path)).status_code == 401
            assert httpx.get(desk.url(path), headers={"Thidua-Access": TOKEN}).status_code == 200
        assert fingerprint in httpx.get(desk.url("/cai-dat")).text
        assert (
            fingerprint in httpx.get(desk.url("/kiem-tra"), headers={"Thidua-Access": TOKEN}).text
        )

        desk.publish_event(u.ReadTokenRevoked(digest=digest))
        denied = CliRunner().invoke(app, command)
        assert (denied.exit_code, "--read-token-file" in denied.output) == (9, True)
