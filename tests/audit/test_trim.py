"""The log is trimmed only of what is sealed, final, backed up and followed; who starts later reads the archive for it."""

import asyncio
import json
import shutil
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx
import pytest
import redis
from starlette.applications import Starlette
from starlette.routing import Mount
from starlette.staticfiles import StaticFiles
from typer.testing import CliRunner
lazy from click.testing import Result

from services.archive.auto_trim import RETRY_SECONDS, AutoTrimmer
from services.archive.history_check import check_read_model_history
from services.archive.store import Archive, SealedLog
from services.archive.trimming import FOLLOWERS, NotTrimmedError
from services.common.installation.home_folder import RECORD
from services.common.installation.redis_connection import open_full_log_reader
from services.door.door import Door
from services.reporting.engine.database import open_engine
from services.reporting.projector.trimmed_entries import project_trimmed_entries
from services.tools.log_app import app
from services.units.domain import JUDGE
from tests.audit.signed_log import ORIGIN, SignedLog, signed_log
from tests.support.empty_read_models import start_projector
from thidua.audit.authentic import Authenticity
from thidua.deciding.batch import Signer
from thidua.errors import LogTrimmedError
from thidua.log import Entry, Names
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import COSIGNATURE, NoteSigner
from thidua.tlog.policy import Group, Policy, read_policy, write_policy
from thidua.tlog.tiles import CHECKPOINT, bundle_path
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.loop import DecisionLoop
from thidua_server.service.stream_reader import new_client
from thidua_server.service.whole_log import Sealed, SealedFolder, SealedSite, WholeLog

RUN = CliRunner()
LOG = Names().log
SEALED, ALL = 700, 760


@dataclass(frozen=True)
class Place:
    """A log of 760 entries, 700 of them sealed and copied, everybody at its end."""

    log: SignedLog
    folder: Path
    url: str

    @property
    def copy(self) -> Path:
        return self.folder / "copy"

    @property
    def archive(self) -> Path:
        return self.folder / "archive"

    def trim(self, *options: str) -> Result:
        told = ["--home", str(self.log.home), "--redis-url", self.url]
        return RUN.invoke(app, ["trim", str(self.archive), *told, *options])

    def run(self, act: Callable[[Any], Coroutine[Any, Any, Any]]) -> Any:
        async def acting() -> Any:
            client = new_client(self.url)
            try:
                return await act(client)
            finally:
                await client.aclose()

        return asyncio.run(acting())

    def positions(self) -> list[int]:
        with redis.Redis.from_url(self.url) as client:
            return [int(name.partition(b"-")[0]) for name, _ in client.xrange(LOG)]


@pytest.fixture(scope="module")
def log(tmp_path_factory: pytest.TempPathFactory) -> SignedLog:
    """The log, sealed beside its keys; nobody adds to it."""
    log = signed_log(tmp_path_factory.mktemp("home"))
    list(log.grow(ALL - len(log.entries)))
    key = log.founding.root.verifying_key
    record = {"archive_vkey": log.signer.public.vkey, "root_spki": key.spki}
    (log.home / RECORD).write_text(json.dumps(record), encoding="utf-8")
    archive = Archive(log.home / "archive", log.signer, lambda: Authenticity(ORIGIN))
    archive.start()
    archive.seal(list(enumerate(log.entries[:SEALED], 1)))
    archive.stop()
    return log


@pytest.fixture
def place(log: SignedLog, tmp_path: Path, redis_url: str) -> Place:
    for name in ("archive", "copy"):
        shutil.copytree(log.home / "archive", tmp_path / name)
    fill(redis_url, log.entries)
    with redis.Redis.from_url(redis_url) as client:
        client.hset(Names().followed, mapping=dict.fromkeys(FOLLOWERS, ALL))
        client.hset(Names().heads, log.founding.authority, ALL)
        client.hset(
            Names().chains, f"units/{log.publisher.kid}", log.publisher.heads["units"].text()
        )
    return Place(log, tmp_path, redis_url)


def fill(url: str, entries: list[bytes]) -> None:
    """Put *entries* into the log in Redis, in place of what stood there."""
    with redis.Redis.from_url(url) as client, client.pipeline() as together:
        together.delete(LOG)
        for position, raw in enumerate(entries, 1):
            together.xadd(LOG, {"e": raw}, id=f"{position}-0")
        together.execute()


def test_what_is_sealed_and_backed_up_is_trimmed_and_nothing_else(place: Place) -> None:
    told = place.trim("--sealed", "--backup", str(place.copy))
    assert told.exit_code == 0, told.output
    assert json.loads(told.stdout) == {"trimmed": SEALED, "to": SEALED}
    assert place.positions() == list(range(SEALED + 1, ALL + 1))
    again = place.trim("--sealed", "--backup", str(place.copy))
    assert json.loads(again.stdout)["trimmed"] == 0


def no_backup(place: Place) -> list[str]:
    return ["--sealed"]


def beyond_the_backup(place: Place) -> list[str]:
    return ["--to", "100", "--backup-position", "99"]


def beyond_the_seal(place: Place) -> list[str]:
    return ["--to", str(SEALED + 1), "--backup-position", str(ALL)]


def beyond_a_follower(place: Place) -> list[str]:
    with redis.Redis.from_url(place.url) as client:
        client.hset(Names().followed, "ballots", 49)
    return ["--to", "50", "--backup-position", str(ALL)]


def broken_backup(place: Place) -> list[str]:
    (place.copy / "archive" / bundle_path(1)).unlink()
    return ["--to", "50", "--backup", str(place.copy)]


def backup_of_another_log(place: Place) -> list[str]:
    shutil.rmtree(place.copy)
    other = signed_log(place.folder / "other", 80)
    archive = Archive(place.copy, place.log.signer, lambda: Authenticity(ORIGIN))
    archive.start()
    archive.seal(list(enumerate(other.entries, 1)))
    archive.stop()
    return ["--to", "50", "--backup", str(place.copy)]


def changed_in_redis(place: Place) -> list[str]:
    entries = place.log.entries
    fill(place.url, [*entries[:39], entries[0], *entries[40:]])
    return ["--to", "50", "--backup-position", str(ALL)]


def not_cosigned(place: Place) -> list[str]:
    witness = NoteSigner("lca.vn/cosigner", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
    policy = Policy(
        place.log.signer.public,
        {"LCA": witness.public},
        {"tinh": Group(1, ("LCA",))},
        "tinh",
    )
    path = place.folder / "policy"
    path.write_text(write_policy(policy), encoding="utf-8")
    return ["--to", "50", "--backup-position", str(ALL), "--policy", str(path)]


@pytest.mark.parametrize(
    ("ask", "told"),
    [
        (no_backup, "--backup"),
        (beyond_the_backup, "at most to 99: backed up"),
        (beyond_the_seal, f"at most to {SEALED}: sealed"),
        (beyond_a_follower, "at most to 49: followed by ballots"),
        (broken_backup, "cannot be relied on"),
        (backup_of_another_log, "another history"),
        (changed_in_redis, "is not what was sealed"),
        (not_cosigned, "no checkpoint has a quorum"),
    ],
)
def test_what_is_not_safe_elsewhere_is_not_trimmed(
    place: Place, ask: Callable[[Place], list[str]], told: str
) -> None:
    options = ask(place)
    answer = place.trim(*options)
    assert answer.exit_code == 1
    assert told in answer.output
    assert len(place.positions()) == ALL


def own_policy(place: Place) -> Policy:
    return Policy(place.log.signer.public)


def by_itself(
    place: Place, *, recent: int, policy: Policy | None = None, copy: Path | None = None
) -> int:
    """What the archive's process trims once, after a backup of which Redis was told."""
    told = (copy or place.copy) / "archive" / CHECKPOINT

    async def act(client: Any) -> int:
        log = RedisLog(client, Names())
        if told.exists():
            await log.note_backup(told.read_text(encoding="utf-8"))
        sealed = SealedLog(place.archive)
        return await AutoTrimmer(sealed, log, policy or own_policy(place), recent).trim()

    return int(place.run(act))


def test_what_is_no_longer_recent_is_trimmed_by_itself_after_a_backup(place: Place) -> None:
    assert by_itself(place, recent=ALL) == 0
    assert by_itself(place, recent=700) == 0, "not for less than a tenth more"
    assert by_itself(place, recent=200) == ALL - 200
    assert place.positions() == list(range(ALL - 199, ALL + 1))
    assert by_itself(place, recent=200) == 0
    assert by_itself(place, recent=10) == SEALED - (ALL - 200), "what is not sealed stays"


def without_a_backup(place: Place) -> dict[str, Any]:
    return {"copy": place.folder / "none"}


def after_another_backup(place: Place) -> dict[str, Any]:
    backup_of_another_log(place)
    return {}


def without_witnesses(place: Place) -> dict[str, Any]:
    not_cosigned(place)
    return {"policy": read_policy((place.folder / "policy").read_text(encoding="utf-8"))}


def with_a_follower_at_the_beginning(place: Place) -> dict[str, Any]:
    with redis.Redis.from_url(place.url) as client:
        client.hset(Names().followed, "ballots", 0)
    return {}


def with_a_changed_log(place: Place) -> dict[str, Any]:
    changed_in_redis(place)
    return {}


@pytest.mark.parametrize(
    ("prepare", "told"),
    [
        (without_a_backup, "no backup was made yet"),
        (after_another_backup, "another history"),
        (without_witnesses, "no checkpoint has a quorum"),
        (with_a_follower_at_the_beginning, "at most to 0: followed by ballots"),
        (with_a_changed_log, "is not what was sealed"),
    ],
)
def test_nothing_is_trimmed_by_itself_that_log_trim_would_refuse(
    place: Place, prepare: Callable[[Place], dict[str, Any]], told: str
) -> None:
    given = prepare(place)
    with pytest.raises(NotTrimmedError, match=told):
        by_itself(place, recent=100, **given)
    assert len(place.positions()) == ALL


def test_what_could_not_be_trimmed_goes_after_an_hour(place: Place) -> None:
    async def act(client: Any) -> None:
        log = RedisLog(client, Names())
        trimming = AutoTrimmer(SealedLog(place.archive), log, own_policy(place), 100)
        await log.note_backup((place.copy / "archive" / CHECKPOINT).read_text(encoding="utf-8"))
        await log.follow("ballots", 0)
        await trimming.trim_or_back_off(0.0)
        await log.follow("ballots", ALL)
        await trimming.trim_or_back_off(RETRY_SECONDS - 1)
        assert (await log.outline()).length == ALL
        await trimming.trim_or_back_off(RETRY_SECONDS)
        assert (await log.outline()).length == 100

    place.run(act)


def test_a_new_backup_lets_the_log_be_trimmed_at_once_in_as_many_steps_as_it_takes(
    place: Place, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.archive.auto_trim.MAX_ENTRIES_PER_TRIM", (ALL - 100) // 2)

    async def act(client: Any) -> None:
        log = RedisLog(client, Names())
        trimming = AutoTrimmer(SealedLog(place.archive), log, own_policy(place), 100)
        await trimming.trim_or_back_off(0.0)
        assert (await log.outline()).length == ALL
        await log.note_backup((place.copy / "archive" / CHECKPOINT).read_text(encoding="utf-8"))
        await trimming.trim_or_back_off(1.0)
        assert 100 < (await log.outline()).length < ALL
        await trimming.trim_or_back_off(2.0)
        assert (await log.outline()).length == 100

    place.run(act)


def test_a_page_read_while_the_log_is_trimmed_has_no_hole(
    place: Place, monkeypatch: pytest.MonkeyPatch
) -> None:
    trimmed(place, 100)
    read, pages = RedisLog.read, iter((1,))

    async def reading(log: RedisLog, after: int, most: int) -> list[Entry]:
        page = await read(log, after, most)
        if next(pages, None):
            await log.client.xtrim(LOG, minid="201-0", approximate=False)
        return page

    monkeypatch.setattr(RedisLog, "read", reading)

    async def act(client: Any) -> list[bytes]:
        log = WholeLog(client, Names(), SealedFolder(place.archive, ORIGIN))
        return [entry.raw for entry in await log.read(0, ALL)]

    assert place.run(act) == place.log.entries


def trimmed(place: Place, to: int = SEALED) -> None:
    assert place.trim("--to", str(to), "--backup", str(place.copy)).exit_code == 0


def over_http(place: Place) -> SealedSite:
    public = SealedLog(place.archive).public
    site = Starlette(routes=[Mount("/archive", StaticFiles(directory=public))])
    return SealedSite("http://reporting/archive/", ORIGIN, httpx.ASGITransport(site))


@pytest.mark.parametrize("to", [1, 255, 256, 257, 600, SEALED])
@pytest.mark.parametrize("source", [over_http, lambda p: SealedFolder(p.archive, ORIGIN)])
def test_a_trimmed_log_is_read_whole_with_its_archive(
    place: Place, source: Callable[[Place], Sealed], to: int
) -> None:
    trimmed(place, to)

    async def act(client: Any) -> list[bytes]:
        log, held = WholeLog(client, Names(), source(place)), []
        while page := await log.read(len(held), 500):
            assert len(page) == min(500, ALL - len(held))
            held += [entry.raw for entry in page]
        return held

    assert place.run(act) == place.log.entries


def test_a_deciding_service_and_the_door_start_cold_on_a_trimmed_log(place: Place) -> None:
    trimmed(place)
    units = place.log.founding.services["units"]

    async def act(client: Any) -> None:
        log = WholeLog(client, Names(), over_http(place))
        signer, index = Signer("units", ORIGIN, units), EntryIndex(client, Names())
        judging = DecisionLoop(JUDGE, log, signer, sandbox=True, index=index)
        await judging.start()
        assert judging.position == ALL
        assert judging.state.chain(place.log.publisher.kid).head.seq == ALL
        door = Door(log, origin=ORIGIN, sandbox=True)
        await door.log_reader.catch_up()
        assert door.recent.position == ALL
        [first] = await log.read(0, 1)
        assert first.raw == place.log.entries[0], "receipts of trimmed entries are still told"
        told, after = await door.log_reader.list_publisher_receipts(
            place.log.founding.authority, SEALED - 200, 150
        )
        assert [one["position"] for one in told] == list(range(SEALED - 199, SEALED - 49))
        assert after == SEALED - 50

    place.run(act)


def test_an_operators_command_reads_a_trimmed_log_from_its_first_entry(
    place: Place, monkeypatch: pytest.MonkeyPatch
) -> None:
    trimmed(place)
    monkeypatch.setenv("THIDUA_ARCHIVE_DIR", str(place.archive))

    async def act(client: Any) -> list[bytes]:
        await client.hset(Names().meta, "origin", ORIGIN)
        log = await open_full_log_reader(client)
        return [entry.raw for entry in await log.read(0, ALL)]

    assert place.run(act) == place.log.entries


def ends_too_early(place: Place) -> Sealed:
    shutil.rmtree(place.archive)
    archive = Archive(place.archive, place.log.signer, lambda: Authenticity(ORIGIN))
    archive.start()
    archive.seal(list(enumerate(place.log.entries[:90], 1)))
    archive.stop()
    return SealedFolder(place.archive, ORIGIN)


@pytest.mark.parametrize(
    ("source", "told"),
    [
        (lambda _: None, "no archive is set"),
        (lambda p: SealedFolder(p.folder / "nowhere", ORIGIN), "is missing"),
        (lambda p: SealedFolder(p.archive, "log.khac.vn/p0"), "origin log.khac.vn/p0"),
        (lambda _: SealedSite("http://127.0.0.1:9/archive", ORIGIN), "127.0.0.1:9"),
        (ends_too_early, "ends before position 91"),
    ],
)
def test_who_cannot_read_the_trimmed_part_does_not_start_half_blind(
    place: Place, source: Callable[[Place], Sealed | None], told: str
) -> None:
    trimmed(place)
    sealed = source(place)

    async def act(client: Any) -> None:
        log = WholeLog(client, Names(), sealed)
        signer = Signer("units", ORIGIN, place.log.founding.services["units"])
        judging = DecisionLoop(JUDGE, log, signer, sandbox=True, index=EntryIndex(client, Names()))
        with pytest.raises(LogTrimmedError, match=told):
            await judging.start()

    place.run(act)


def test_read_models_are_built_from_the_archive_where_the_log_is_trimmed(place: Place) -> None:
    trimmed(place)
    engine = open_engine(f"sqlite:///{place.folder / 'reporting.sqlite3'}")
    projector = start_projector(engine)

    async def act(client: Any) -> None:
        log = RedisLog(client, Names())
        await project_trimmed_entries(log, place.archive, projector)
        assert projector.position == SEALED
        assert await check_read_model_history(engine, log, SealedLog(place.archive)) is None
        page = await log.read(SEALED, 500)
        projector.apply([(entry.position, entry.raw) for entry in page])
        assert await check_read_model_history(engine, log, SealedLog(place.archive)) is None

    place.run(act)
    engine.dispose()


def test_read_models_that_followed_what_was_lost_keep_the_gate_shut(place: Place) -> None:
    engine = open_engine(f"sqlite:///{place.folder / 'reporting.sqlite3'}")
    projector = start_projector(engine)
    numbered = list(enumerate(place.log.entries, 1))
    projector.apply(numbered[:300])
    projector.apply([(301, place.log.entries[600])])

    async def act(client: Any) -> str | None:
        sealed = SealedLog(place.archive)
        return await check_read_model_history(engine, RedisLog(client, Names()), sealed)

    assert "build them anew" in str(place.run(act))
    trimmed(place)
    assert "build them anew" in str(place.run(act)), "trimmed or not"
    engine.dispose()
