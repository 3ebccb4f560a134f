"""The command that a trustee's page prints works with the settings that ``key join`` writes."""

import os
import re
import subprocess
import sys

import httpx
import pytest

from tests.portal.features.secret_ballots.ceremony import PATH, Ceremony
from tests.support.waiting import PATIENCE
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.policy import Policy

pytestmark = pytest.mark.slow


def test_the_logs_keys_are_trusted_only_after_their_fingerprint_was_typed_once(tmp_path):
    def run(typed):
        program = [sys.executable, "-c", "from thidua.cli.app import main; main()"]
        environment = {
            **os.environ,
            "XDG_STATE_HOME": str(tmp_path),
            "XDG_CONFIG_HOME": str(tmp_path),
        }
        return subprocess.run(
            [*program, *words],
            input=typed,
            cwd=tmp_path,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )

    with Ceremony(tmp_path) as site:
        settings = {
            "origin": site.founding.origin,
            "source": "/units/DBN",
            "kid": "DBN/1",
            "key_file": "keys/DBN.pem",
            "url": site.url(""),
        }
        (tmp_path / "thidua.toml").write_text(
            "".join(f'{name} = "{value}"\n' for name, value in settings.items())
        )
        page = httpx.get(site.url(PATH), timeout=PATIENCE).text
        words = re.search(r"<code>thidua (trustee confirm [^<]+)", page)[1].split()
        log_key = site._archive.signer.public
        right = key_fingerprint(Policy(log_key, root_spki=site.founding.root.verifying_key.spki))
        wrong = key_fingerprint(Policy(log_key, root_spki="another"))

        answers = [run(typed) for typed in ("", wrong, right, "")]

    assert [answer.returncode for answer in answers] == [2, 4, 7, 7]
    assert "the keys are not complete" in answers[-1].stderr
