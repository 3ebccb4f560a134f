"""Which lines keep a settings file out of the backups."""

import pytest

from services.common.installation.redaction import contains_credentials, redact_secrets


@pytest.mark.parametrize(
    "line",
    [
        "THIDUA_EVIDENCE_SECRET_KEY=hidden",
        "THIDUA_EVIDENCE_SECRET_KEY=#hidden",
        "export THIDUA_PUBLISHER_TOKENS = LCA hidden",
        'THIDUA_READ_TOKEN="hidden"',
        "THIDUA_WEBHOOKS='\n[a]\nsecrets = [\"hidden\"]'",
        "THIDUA_ALERTS=hidden",
    ],
)
def test_a_secret_setting_is_recognised(line):
    assert "hidden" not in redact_secrets(f"THIDUA_ACCESS=public\n{line}\n")


@pytest.mark.parametrize(
    "line",
    [
        "THIDUA_EVIDENCE_SECRET_KEY=\r",
        'THIDUA_WEBHOOKS=""',
        "THIDUA_ALERTS= # none",
        "THIDUA_EVIDENCE_SECRET_KEY_FILE=/run/key",
        "THIDUA_ALERTS_FILE=alerts.toml",
        "THIDUA_ALERTS_DIR=alerts",
        "THIDUA_SECRETS=./secrets",
        "THIDUA_SECRETS_DIR=/secrets",
    ],
)
def test_a_path_or_an_empty_setting_is_no_secret(line):
    text = f'{line}\nTHIDUA_ACCESS="public"\n'
    assert redact_secrets(text) == text


def test_a_manual_backup_accepts_the_settings_that_release_0_2_0_accepted():
    assert not contains_credentials("THIDUA_EVIDENCE_SECRET_KEY=hidden\n")
    assert contains_credentials("THIDUA_REDIS_URL=redis://door:hidden@redis/0\n")
