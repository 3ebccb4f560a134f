"""Whatever the door accepts, the archive verifies, and no service stops on it."""

import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from itertools import chain, islice
from pathlib import Path
from random import Random
from typing import Final

import pytest

from services.tools.demo import format as scenarios
from services.tools.installation.new_log import plan_new_log
from tests.door.stepped import JUDGES, SteppedLog, stepped_log
from tests.door.unusual_events import AUTHORITY, OTHER_AUTHORITY, Message, Mischief
from tests.support.seeds import seeds
from thidua.audit.rejudging import Rejudging
from thidua.clock import parse_rfc3339, to_ms
from thidua.contracts import CONTRACTS, SERVICES
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.judge_versions import CHANGES
from thidua.deciding.log_index import recorded_event
from thidua.signing import payload_of
from thidua.tlog.policy import write_policy
lazy from thidua.deciding.genesis import Founding

ROUNDS: Final = int(os.environ.get("THIDUA_TEST_DOOR_LOGS", "0"))
"""The number of logs of each kind and judge version in the long form, where each gets every event type."""
YEAR: Final = scenarios.read_scenario(Path(scenarios.__file__).with_name("border-2020.jsonl"))
CYCLE: Final = f"{AUTHORITY}/BGPB/2020"
SANDBOX, REAL = "sandbox/thu", "so.example.vn/p0"
LOGS: Final = [(origin, version) for origin in (SANDBOX, REAL) for version in CHANGES]
MONTH_MS: Final = 30 * 86_400_000
FOUNDED: Final = "2019-12-01T00:00:00Z"
END_OF_TIME: Final = "9999-12-31T23:59:59Z"
VERIFIER: Final = Path(__file__).parents[2] / "shared" / "verifiers" / "verify.mjs"


def founding_of(folder: Path, origin: str, version: int) -> Founding:
    rx_ms = to_ms(parse_rfc3339(FOUNDED))
    founding = plan_new_log(
        folder, origin=origin, authority=AUTHORITY, name_vi="Bộ", name_en=None, rx_ms=rx_ms
    )
    return replace(founding, judges=version)


def ordinary_year(mischief: Mischief) -> Iterator[Message]:
    """Yield the events of the example year, in a log that has a second authority and direct streams."""
    other = {"authority": OTHER_AUTHORITY, "name_vi": "Bộ Tư pháp"}
    yield mischief.by_authority(u.AuthorityEstablished.TYPE, other)
    yield mischief.first_key(OTHER_AUTHORITY, f"/authorities/{OTHER_AUTHORITY}")
    for line in YEAR.lines:
        if signer := mischief.regular.get(line.publisher):
            mischief.now = line.arrival_time
            yield Message(signer, line.type, line.subject, line.data, mischief.now.isoformat())
        if line.type == u.UnitRegistered.TYPE:
            unit = line.data["unit"]
            yield mischief.first_key(unit, f"/units/{unit}")
            yield mischief.by_authority(u.AccessGranted.TYPE, {"unit": unit, "basis": "QĐ 3"})


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(ROUNDS or 1))
@pytest.mark.parametrize(("origin", "version"), LOGS)
async def test_whatever_the_door_accepts_the_archive_verifies(
    origin: str, version: int, seed: int, redis_url: str, tmp_path: Path
) -> None:
    random = Random(f"{origin} {version} {seed}")
    founding = founding_of(tmp_path, origin, version)
    mischief = Mischief(random, founding, CYCLE)
    # In the short form the logs share the types, and each plays only the beginning of the year.
    types = (
        sorted(CONTRACTS)
        if ROUNDS
        else sorted(CONTRACTS)[LOGS.index((origin, version)) :: len(LOGS)]
    )
    length = random.randrange(60, len(YEAR.lines) + 20) if ROUNDS else 50
    unusual = [*types, *[None] * (200 if ROUNDS else 40)]
    random.shuffle(unusual)
    # An early disturbance usually ends the year, so most logs are disturbed only near their last event.
    calm = length - random.choice((0, 5, 20, length - 2))
    # Some logs hold the revocation of a service's key, which the door of an earlier release accepted.
    revoked_at = random.randrange(2 * length)

    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:

        async def disturb(wire_type: str | None) -> None:
            message = mischief.any() if wire_type is None else mischief.of_type(wire_type)
            code = message.signer.source.rpartition("/")[2]
            # The server's clock is sometimes a month ahead, as after a boot with a flat battery.
            log.log.now_ms = to_ms(mischief.now) + MONTH_MS * (random.random() < 0.02)
            if code in log.door.registries.publishers_with_redis_access() and random.random() < 0.3:
                await log.stream(message)
            else:
                await log.submit(message)
            if random.random() < 0.7:
                await log.settle()
            if random.random() < 0.01:
                await log.restart_services()

        for number, message in zip(range(length), ordinary_year(mischief), strict=False):
            log.log.now_ms = to_ms(mischief.now)
            await log.submit(message)
            await log.settle()
            mischief.sent.append(message)
            if number > calm and unusual:
                await disturb(unusual.pop())
            if number == revoked_at:
                await log.queue(mischief.revocation(random.choice(SERVICES)))
                await log.settle()
        for wire_type in unusual:
            await disturb(wire_type)
        await log.settle()

        assert await log.failed_checks() == []
        assert log.archive.position > 30, "the door turned nearly everything away"


@pytest.mark.parametrize("version", CHANGES)
async def test_the_door_turns_away_what_would_close_the_log(
    version: int, redis_url: str, tmp_path: Path
) -> None:
    founding = founding_of(tmp_path, SANDBOX, version)
    revocation = Mischief(Random(0), founding, CYCLE).revocation("pledges")
    advance = revocation._replace(type=u.ClockAdvanced.TYPE)
    opening = revocation._replace(type=u.CycleOpened.TYPE, subject=CYCLE, data={"basis": "TT 07"})
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        founded = await log.log.tail()
        for message, code in (
            (revocation, "STATE_FORBIDS"),
            (
                revocation._replace(data={**revocation.data, "kid": "services/pledges-2"}),
                "STATE_FORBIDS",
            ),
            (opening._replace(time="2019-11-30T23:59:59.999Z"), "CLOCK_BACKWARD"),
            (opening._replace(arrival="9999-12-31T23:00:00Z"), "REQUEST_INVALID"),
            (opening._replace(time="0001-01-01T00:00:00+07:00"), "ENVELOPE_INVALID"),
            (advance._replace(data={"to": END_OF_TIME}), "DATE_INVALID"),
        ):
            assert await log.send(message) == code
        assert await log.log.tail() == founded


async def play_until(wire_type: str, log: SteppedLog, mischief: Mischief) -> Iterator[Message]:
    """Record the example year up to the first event of a type, and return that event and the rest."""
    year = ordinary_year(mischief)
    for message in year:
        if message.type == wire_type:
            return chain([message], year)
        log.log.now_ms = to_ms(mischief.now)
        assert await log.send(message) == "recorded"
    raise AssertionError(wire_type)


async def check_only_receipts_object(log: SteppedLog, folder: Path) -> None:
    """Check that the archive verifies, and that both verifiers agree about the publishers' arrival receipts, which only V18 reads."""
    receipts, policy = folder / "receipts.jws", folder / "policy.txt"
    assert await log.failed_checks() == []
    failed = await log.failed_checks(receipts)
    assert all("V18" in check for check in failed), failed
    if node := shutil.which("node"):
        policy.write_text(write_policy(log.policy), encoding="utf-8")
        command = [node, VERIFIER, log.archive.public, policy, "--json", "--receipts", receipts]
        report = json.loads(subprocess.run(command, capture_output=True, check=False).stdout)
        assert bool(report["fails"]) == bool(failed), report
        assert report["size"] == log.archive.position


@pytest.mark.parametrize("is_sharing_first", [True, False])
async def test_a_derived_event_in_another_subject_keeps_a_sandbox_in_order(
    is_sharing_first: bool, redis_url: str, tmp_path: Path
) -> None:
    founding = founding_of(tmp_path, SANDBOX, max(CHANGES))
    mischief = Mischief(Random(0), founding, CYCLE)
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        await play_until(u.MembershipStarted.TYPE, log, mischief)
        first, second = mischief.sharing("LCA"), mischief.by_other_authority()
        if not is_sharing_first:
            first, second = second, first
        later = mischief.now + timedelta(days=3)
        assert await log.send(first._replace(time=later.isoformat())) == "recorded"
        await log.restart_services()
        assert await log.send(second) == "recorded"

        [last] = await log.log.read(await log.log.tail() - 1, 1)
        assert (recorded_event(last).subject, last.rx_ms) == (OTHER_AUTHORITY, to_ms(later))
        if not is_sharing_first:
            # A restore completes an archive that ends before the derived event in the same way.
            rejudging = Rejudging(JUDGES, origin=SANDBOX)
            for entry in await log.log.read(0, last.position - 1):
                rejudging.take(entry)
            assert rejudging.missing()[2:] == (last.rx_ms, payload_of(last.jws))
        await check_only_receipts_object(log, tmp_path)


async def test_a_wake_up_is_not_dated_before_a_sandboxs_entries(
    redis_url: str, tmp_path: Path
) -> None:
    founding = founding_of(tmp_path, SANDBOX, max(CHANGES))
    mischief = Mischief(Random(0), founding, CYCLE)
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        drafted = next(await play_until(p.PledgeDrafted.TYPE, log, mischief))
        await log.submit(drafted)
        await log.redis.hdel(log.log.names.clock, CYCLE)
        await log.settle()

        [last] = await log.log.read(await log.log.tail() - 1, 1)
        assert isinstance(recorded_event(last).data, p.PledgeOpened)
        assert await log.failed_checks() == []


async def test_a_sandbox_whose_clock_was_advanced_to_the_year_9999_goes_on(
    redis_url: str, tmp_path: Path
) -> None:
    founding = founding_of(tmp_path, SANDBOX, max(CHANGES))
    mischief = Mischief(Random(0), founding, CYCLE)
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        rest = await play_until(p.PledgeDrafted.TYPE, log, mischief)
        advance = mischief.by_authority(u.ClockAdvanced.TYPE, {"to": END_OF_TIME})
        assert await log.send(advance, is_checked=False) == "recorded"

        assert [await log.send(message) for message in islice(rest, 2)] == ["recorded"] * 2
        assert await log.failed_checks() == []


@pytest.mark.parametrize("origin", [SANDBOX, REAL])
async def test_a_service_whose_key_was_revoked_turns_away_what_needs_its_signature(
    origin: str, redis_url: str, tmp_path: Path
) -> None:
    founding = founding_of(tmp_path, origin, 4)
    mischief = Mischief(Random(0), founding, CYCLE)
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        rest = await play_until(p.PledgeDrafted.TYPE, log, mischief)
        assert await log.send(mischief.revocation("pledges"), is_checked=False) == "recorded"

        # The draft makes the pledge's opening due, which only the revoked key could sign.
        assert [await log.send(message) for message in islice(rest, 2)] == [
            "recorded",
            "STATE_FORBIDS",
        ]
        # A later entry of the same queue makes the auditor ask for the event that was turned away.
        later = (mischief.now + timedelta(hours=1)).isoformat()
        log.log.now_ms = to_ms(parse_rfc3339(later))
        malformed = Message(mischief.regular["HGI"], p.PledgeSigned.TYPE, CYCLE, {}, later)
        assert await log.send(malformed) == "SCHEMA_INVALID"
        assert await log.send(mischief.by_other_authority()) == "recorded"
        await check_only_receipts_object(log, tmp_path)


async def test_after_a_clock_correction_no_event_arrives_before_the_time_that_it_states(
    redis_url: str, tmp_path: Path
) -> None:
    founding = founding_of(tmp_path, REAL, max(CHANGES))
    mischief = Mischief(Random(0), founding, CYCLE)
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        rest = await play_until(u.ClusterFormed.TYPE, log, mischief)
        # The correction is the only entry at the wrong time, and its signer's clock is a minute fast.
        stated = (mischief.now + timedelta(minutes=1)).isoformat()
        correction = mischief.by_authority(u.ClockCorrected.TYPE, {"reason": "Pin hỏng"})
        log.log.now_ms = to_ms(mischief.now) + MONTH_MS
        assert await log.send(correction._replace(time=stated)) == "recorded"
        log.log.now_ms = to_ms(mischief.now)

        assert await log.send(next(rest)) == "recorded"
        assert await log.failed_checks() == []


@pytest.mark.parametrize("is_restarted", [False, True])
async def test_a_second_clock_correction_does_not_stop_a_service_that_was_idle_since_the_first(
    is_restarted, redis_url, tmp_path
):
    founding = founding_of(tmp_path, REAL, max(CHANGES))
    mischief = Mischief(Random(0), founding, CYCLE)
    async with stepped_log(founding, redis_url, tmp_path / "archive") as log:
        rest = await play_until(u.ClusterFormed.TYPE, log, mischief)
        correction = mischief.by_authority(u.ClockCorrected.TYPE, {"reason": "Pin hỏng"})
        malformed = correction._replace(type=p.PledgeSigned.TYPE, subject=CYCLE, data={})
        log.log.now_ms = to_ms(mischief.now) + MONTH_MS
        assert await log.send(malformed) == "SCHEMA_INVALID"
        assert await log.send(correction) == "recorded"
        log.log.now_ms = to_ms(mischief.now)
        assert await log.send(next(rest)) == "recorded"
        log.log.now_ms = to_ms(mischief.now) + 3 * MONTH_MS
        assert await log.send(correction) == "recorded"
        if is_restarted:
            await log.restart_services()
        log.log.now_ms = to_ms(mischief.now)

        assert await log.send(malformed) == "SCHEMA_INVALID"
        assert await log.failed_checks() == []
