"""The file with the archive's witnesses: nothing in it is no policy, and another log's is refused before anybody is asked."""

from pathlib import Path

import pytest
from pydantic import SecretStr

from services.archive.settings import ReportingSettings
from services.tools.installation.provisioning.secrets_folder import WITNESSES
from thidua.errors import SettingsError
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import COSIGNATURE, NoteSigner
from thidua.tlog.policy import Policy, write_policy

ORIGIN = "thidua.test/p0"
KEY = SigningKey.generate(Algorithm.EDDSA)
WITNESS = NoteSigner("lca.test/cosigner", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)


def settings(folder: Path, text: str) -> ReportingSettings:
    path = folder / "witnesses"
    path.write_text(text, encoding="utf-8")
    return ReportingSettings(
        origin=ORIGIN, signing_key=SecretStr(KEY.to_pem().decode()), witnesses=path
    )


def policy(key: SigningKey) -> Policy:
    return Policy(NoteSigner(ORIGIN, key).public, {"LCA": WITNESS.public}, quorum="LCA")


def test_a_file_without_a_line_names_nobody(tmp_path: Path) -> None:
    assert settings(tmp_path, WITNESSES).load_witness_policy() is None


def test_the_witnesses_of_this_log_are_asked(tmp_path: Path) -> None:
    assert settings(
        tmp_path, WITNESSES + write_policy(policy(KEY))
    ).load_witness_policy() == policy(KEY)


@pytest.mark.parametrize(
    "text", ["witness LCA", write_policy(policy(SigningKey.generate(Algorithm.EDDSA)))]
)
def test_what_is_no_policy_of_this_log_is_refused(tmp_path: Path, text: str) -> None:
    with pytest.raises(SettingsError, match="THIDUA_WITNESSES"):
        settings(tmp_path, text).load_witness_policy()
