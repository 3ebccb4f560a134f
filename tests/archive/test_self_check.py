"""The service verifies its own archive by the auditors' command, and says what that found and nothing more."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from services.archive.check_results import (
    VerificationRecord,
    read_checks,
    status_indicators,
    store_check,
)
from services.archive.fingerprint_publishing import publish_fingerprints
from services.archive.self_check import SelfCheckError, is_verification_due, verify_archive
from services.archive.store import Archive, SealedLog
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from services.tools.installation.new_log import plan_new_log
from thidua.audit.authentic import Authenticity
from thidua.clock import format_instant, parse_instant, to_ms
from thidua.deciding.genesis import first_entries
from thidua.signing import Algorithm
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy
from thidua.tlog.tiles import bundle_path

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC)


@pytest.fixture
def founded(tmp_path: Path) -> tuple[SealedLog, Policy]:
    """The archive of a log that was only founded, its figures published, and the policy on paper."""
    founding = plan_new_log(
        tmp_path,
        origin="log.example.vn/p0",
        authority="BVHTTDL",
        name_vi="Bộ Văn hóa",
        name_en=None,
        rx_ms=to_ms(parse_instant("2020-01-01T00:00:00.000Z")),
    )
    raw = [(number, entry.raw) for number, entry in enumerate(first_entries(founding)[0], 1)]
    key = load_or_create_key(tmp_path / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
    signer = NoteSigner(founding.origin, key)
    archive = Archive(tmp_path / "sealed", signer, lambda: Authenticity(founding.origin))
    archive.start()
    archive.seal(raw)
    publish_fingerprints(
        archive,
        len(raw),
        fingerprints_at_position(lambda after, most: raw[after : after + most], len(raw)),
    )
    archive.stop()
    return archive, Policy(signer.public, root_spki=founding.root.verifying_key.spki)


async def test_an_archive_that_holds_lights_all_lamps_with_the_time_of_the_check(
    founded: tuple[SealedLog, Policy],
) -> None:
    archive, policy = founded
    check = await verify_archive(archive, policy, lambda: NOW)
    assert (check.verdict, check.at) == ("holds", "2026-01-02T03:04:05.000Z"), check.results
    assert read_checks(archive.folder) == [check]
    assert [lamp.state for lamp in status_indicators(check)] == ["holds", "holds", "holds"]


async def test_without_the_root_key_signatures_are_not_called_valid(
    founded: tuple[SealedLog, Policy],
) -> None:
    archive, policy = founded
    check = await verify_archive(archive, Policy(policy.log), lambda: NOW)
    assert {lamp.name: lamp.state for lamp in status_indicators(check)}[
        "signatures"
    ] == "not-checked"


async def test_a_changed_byte_puts_the_lamp_out_at_its_position(
    founded: tuple[SealedLog, Policy],
) -> None:
    archive, policy = founded
    size = archive.tile_folder().size
    path = archive.public / bundle_path(0, size)
    path.write_bytes(path.read_bytes().replace(b'"rx":"2020', b'"rx":"2021', 1))
    shown = status_indicators(await verify_archive(archive, policy, lambda: NOW))
    assert (shown[0].name, shown[0].state, shown[0].position) == ("chain", "fails", 1)


async def test_a_check_that_gives_no_report_changes_nothing_that_is_shown(
    founded: tuple[SealedLog, Policy],
) -> None:
    archive, policy = founded
    (archive.folder / "own-policy.txt").mkdir()
    with pytest.raises((SelfCheckError, OSError)):
        await verify_archive(archive, policy, lambda: NOW)
    assert read_checks(archive.folder) == []


@pytest.mark.parametrize(
    ("verdicts", "minutes"),
    [
        (["holds"], 360),
        (["holds", "not-checked"], 5),
        (["not-checked"] * 3, 20),
        (["not-checked"] * 20, 360),
        (["not-checked", "holds"], 360),
    ],
)
def test_an_incomplete_check_is_repeated_soon_and_then_ever_more_seldom(
    tmp_path: Path, verdicts: list[str], minutes: int
) -> None:
    for verdict in verdicts:
        store_check(tmp_path, VerificationRecord(format_instant(NOW), 7, "root", verdict))
    due = NOW + timedelta(minutes=minutes)
    assert not is_verification_due(SealedLog(tmp_path), 7, due)
    assert is_verification_due(SealedLog(tmp_path), 7, due + timedelta(seconds=1))
