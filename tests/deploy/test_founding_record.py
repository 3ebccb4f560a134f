"""What is kept of a founding is read whichever release wrote it, and a real log is never called as an example is."""

import json
from pathlib import Path

import pytest

from services.backups.verified_log import load_trust_policy
from services.common.installation.founding_record import (
    GenesisRecord,
    RecordUnreadableError,
    has_example_domain,
)
from services.common.installation.home_folder import CHECKPOINT_KEY, RECORD, load_or_create_key
from services.tools.installation.provisioning.secrets_folder import (
    LogNameMismatchError,
    PlaceholderLogNameError,
    check_log_name,
)
from thidua.signing import Algorithm
from thidua.tlog.notes import NoteSigner

ORIGIN = "thidua.test/p0"
OLD = {
    "origin": ORIGIN,
    "entries": 8,
    "root_kid": "BNV/root",
    "root_spki": "MFkw",
    "keys": "/founding/keys",
}
"""As a log's record was before there was an archive."""


def founded(home: Path, **told: object) -> None:
    home.mkdir(parents=True, exist_ok=True)
    (home / RECORD).write_text(json.dumps(OLD | told), encoding="utf-8")


def test_a_record_that_names_no_key_of_the_archive_takes_the_one_beside_it(tmp_path: Path) -> None:
    founded(tmp_path)
    key = load_or_create_key(tmp_path / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
    policy = load_trust_policy(None, tmp_path, tmp_path / "archive")
    assert policy.log == NoteSigner(ORIGIN, key).public
    assert policy.root_spki == OLD["root_spki"]


@pytest.mark.parametrize("content", ["", "[]", "{}", '{"root_spki": 1, "entries": "x"}'])
def test_a_record_that_is_none_is_named_with_its_path(tmp_path: Path, content: str) -> None:
    (tmp_path / RECORD).write_text(content, encoding="utf-8")
    with pytest.raises(RecordUnreadableError, match=RECORD):
        GenesisRecord.read(tmp_path)


@pytest.mark.parametrize(
    ("origin", "told"),
    [
        ("so.example.vn/thi-dua/p0", True),
        ("log.example/p0", True),
        ("example/p0", True),
        ("thidua.examples.vn/p0", False),
        ("thidua.bnv.gov.vn/p0", False),
    ],
)
def test_names_that_nobody_owns_are_examples(origin: str, told: bool) -> None:
    assert has_example_domain(origin) == told


def test_a_real_log_is_not_founded_under_an_example_name_but_a_sandbox_is(tmp_path: Path) -> None:
    with pytest.raises(PlaceholderLogNameError, match=r"so\.example\.vn/thi-dua/p0"):
        check_log_name(tmp_path, "so.example.vn/thi-dua/p0")
    check_log_name(tmp_path, "sandbox/so.example.vn/p0")
    check_log_name(tmp_path, ORIGIN)


def test_a_changed_name_is_refused_by_the_recorded_one_and_an_example_that_was_founded_goes_on(
    tmp_path: Path,
) -> None:
    example = "so.example.vn/thi-dua/p0"
    founded(tmp_path / "founding", origin=example)
    check_log_name(tmp_path, example)
    with pytest.raises(LogNameMismatchError, match=example) as refused:
        check_log_name(tmp_path, ORIGIN)
    assert f"THIDUA_ORIGIN={example}" in refused.value.diagnostics()
