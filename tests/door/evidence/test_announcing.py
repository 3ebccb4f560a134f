"""What the store holds is said in the log: once for each unit's file, whatever is killed or stopped in between."""

import asyncio
import hashlib
import json
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import httpx
import pytest
from pydantic import SecretStr

from services.door.app import DoorSettings, create_app
from services.door.evidence.bucket import BucketStore
from services.door.evidence.store import FileUsageRecord, FolderStore, StoreFullError, copy_upload
from services.tools.demo.sandbox import JUDGES
from tests.door.evidence.files import pdf
from tests.door.evidence.sender import STORED, Sender
from tests.door.evidence.store_settings import store_settings
from tests.door.stack import CYCLE, DoorStack, running_app
from tests.support.waiting import until
from thidua.audit.rejudging import Rejudging
from thidua.contracts.units import FileTakenDown
from thidua.signing import parse_jws
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def said(house: DoorStack) -> list[tuple[bool, dict[str, Any]]]:
    """Every ``evidence-stored`` of the log, and whether it stands."""
    found = []
    for entry in await house.entries():
        if entry.jws is not None:
            payload = json.loads(parse_jws(entry.jws).payload)
            if payload["type"] == STORED:
                found.append((entry.is_recorded, payload))
    return found


async def said_of(house: DoorStack, sha256: str) -> list[tuple[bool, str, str]]:
    """Unit and cycle of each event about a file."""
    return [
        (stands, payload["data"]["unit"], payload["subject"])
        for stands, payload in await said(house)
        if payload["data"]["evidence"]["sha256"] == sha256
    ]


def another_door(house: DoorStack, folder: Path) -> AbstractAsyncContextManager[None]:
    """A second replica over the same log and store, as after a restart."""
    settings = DoorSettings(
        origin=house.founding.origin,
        redis_url=SecretStr(house.server.url),
        **store_settings(folder),
    )
    return running_app(create_app(settings))


def kept(folder: Path, content: bytes, subject: str = CYCLE, unit: str = "SOA") -> str:
    """A file in the store of which the log has not heard: a kill came between the two."""
    sha256 = hashlib.sha256(content).hexdigest()
    source = folder / sha256
    source.write_bytes(content)
    store = FolderStore(folder / "evidence")
    store.put(sha256, source)
    store.record_usage(
        FileUsageRecord(1_700_000_000_000, sha256, subject, unit, len(content), "pdf", "x.pdf")
    )
    return sha256


async def test_each_units_use_of_the_same_file_is_said_once_without_its_name(
    house: DoorStack,
) -> None:
    content = pdf(4000, "shared")
    for unit in ("SOA", "SOB", "SOA"):
        sender = Sender(house, unit)
        begun = await sender.begin(content, name="Nguyễn Văn A.pdf")
        place = begun.headers["location"]
        if await sender.offset(place, content) == 0:
            assert (await sender.part(place, content, 0)).status_code == 204
        await sender.becomes(place, content, "recorded")
    sha256 = hashlib.sha256(content).hexdigest()
    assert await said_of(house, sha256) == [(True, "SOA", CYCLE), (True, "SOB", CYCLE)]
    for _, payload in await said(house):
        assert payload["source"] == "/services/door"
        assert "Nguyễn" not in json.dumps(payload, ensure_ascii=False)
        assert payload["data"]["evidence"]["name"].endswith(".pdf")


async def test_who_knows_only_the_hash_of_anothers_file_must_send_its_bytes(
    house: DoorStack,
) -> None:
    content = pdf(4100, "secret")
    owner = Sender(house, "SOA")
    _, place = await owner.put(content)
    await owner.becomes(place, content, "recorded")
    other = Sender(house, "SOB")
    begun = await other.begin(content)
    assert await other.offset(begun.headers["location"], content) == 0


async def test_a_file_waits_for_a_scanner_that_gives_no_verdict_and_nobody_sees_it(
    house: DoorStack, folder: Path
) -> None:
    content = pdf(4200, "HOLD-ON")
    sha256 = hashlib.sha256(content).hexdigest()
    sender = Sender(house, "SOA")
    answer, place = await sender.put(content)
    assert answer.status_code == 204

    async def waits() -> bool:
        told = await house.http.get(place, headers=sender.upload_headers(content))
        return told.json()["state"] == "scanning" and told.json()["waits"] is not None

    await until(waits, "the scanner was not asked")
    assert (await house.http.head(f"/v1/evidence/{sha256}")).status_code == 404
    assert await said_of(house, sha256) == []
    (folder / "go").touch()
    await sender.becomes(place, content, "recorded")


async def test_a_door_that_starts_says_what_the_store_holds_and_the_log_has_not_heard(
    house: DoorStack, folder: Path
) -> None:
    sha256 = kept(folder, pdf(4300, "killed"))
    async with AsyncExitStack() as stack:
        for _ in range(3):
            await stack.enter_async_context(another_door(house, folder))

        async def heard() -> bool:
            return bool(await said_of(house, sha256))

        await until(heard, "nobody told the log")
        later = kept(folder, pdf(4301, "later"))
        async with another_door(house, folder):

            async def heard_later() -> bool:
                return bool(await said_of(house, later))

            await until(heard_later, "nobody told the log of the later one")
    assert await said_of(house, sha256) == [(True, "SOA", CYCLE)]
    assert await said_of(house, later) == [(True, "SOA", CYCLE)]


async def test_what_the_log_refuses_is_not_said_again_at_every_start(
    house: DoorStack, folder: Path
) -> None:
    nowhere = "BNV/KHOI-3/1999"
    sha256 = kept(folder, pdf(4400, "refused"), subject=nowhere)
    for n in range(2):
        probe = kept(folder, pdf(4401 + n, "probe"))
        async with another_door(house, folder):

            async def heard(probe: str = probe) -> bool:
                return bool(await said_of(house, probe))

            await until(heard, "the store fell silent")
    assert await said_of(house, sha256) == [(False, "SOA", nowhere)]


@asynccontextmanager
async def door_on_host(house, host, commit_point_url):
    """Run a door that shares the log, the key and the commit point with others, but has its own disk."""
    settings = DoorSettings(
        origin=house.founding.origin,
        redis_url=house.server.url,
        signing_key=house.founding.services["door"].to_pem().decode(),
        evidence_folder=host / "evidence",
        access="public",
        commit_point_url=commit_point_url,
    )
    app = create_app(settings)
    transport = httpx.ASGITransport(app=app)
    async with (
        running_app(app),
        httpx.AsyncClient(transport=transport, base_url="http://door") as http,
    ):
        yield replace(house, http=http)


async def upload(door, unit, content):
    sender = Sender(door, unit)
    _, url = await sender.put(content)
    await sender.becomes(url, content, "recorded")
    return url


async def test_doors_on_two_hosts_announce_each_file_once_and_serve_each_others(
    house, tmp_path, bucket, bucket_url
):
    contents = [pdf(4500 + number, "two hosts") for number in range(4)]
    hashes = [hashlib.sha256(content).hexdigest() for content in contents]
    CommitPoint(bucket, house.founding.origin).set_up()
    orphan = kept(tmp_path, pdf(4510, "its door died"))
    dead_host = FolderStore(tmp_path / "evidence")
    shared = BucketStore(bucket.address.subfolder("evidence"))
    copy_upload(*dead_host.usage_records(), dead_host, shared, tmp_path)
    async with (
        door_on_host(house, tmp_path / "a", bucket_url) as first,
        door_on_host(house, tmp_path / "b", bucket_url) as second,
    ):
        doors = [first, second, first, second]
        urls = await asyncio.gather(
            *(upload(door, "SOA", content) for door, content in zip(doors, contents, strict=True))
        )
        assert (await Sender(second, "SOA").fetch(hashes[0])).content == contents[0]
        await Sender(first, "SOA").becomes(urls[1], contents[1], "recorded")
        await Sender(second, "SOA").cite(contents[2])
        assert (await Sender(second, "SOB").fetch(hashes[2])).content == contents[2]
        for sha256 in (orphan, *hashes):
            assert await said_of(house, sha256) == [(True, "SOA", CYCLE)]

        assert (await Sender(second, "SOA").delete(hashes[0])).status_code == 204
        assert (await first.http.head(f"/v1/evidence/{hashes[0]}")).status_code == 404
        assert not [name for name in bucket.names() if hashes[0] in name]

        async def is_gone_from_both_hosts():
            return not list(tmp_path.glob(f"[ab]/evidence/*/*/{hashes[0]}"))

        await until(is_gone_from_both_hosts, "a host kept its copy of a deleted file")
        await upload(first, "SOA", contents[0])
        assert (await Sender(second, "SOA").fetch(hashes[0])).content == contents[0]


async def test_local_files_and_new_uploads_wait_for_the_commit_point_and_then_are_in_both_places(
    house, tmp_path, bucket, bucket_url
):
    old, new = pdf(4600, "local"), pdf(4601, "during the outage")
    old_hash, removed = kept(tmp_path, old), kept(tmp_path, pdf(4602, "taken down"))
    unreachable = f"http://key:secret@127.0.0.1:{free_port()}/bucket/kho"
    async with door_on_host(house, tmp_path, unreachable) as door:
        sender = Sender(door, "SOA")
        response, url = await sender.put(new)
        assert response.status_code == 204

        async def waits_for_store():
            return (await sender.becomes(url, new, "scanning"))["waits"] == "store"

        await until(waits_for_store, "the outage is not reported")
        assert (await sender.fetch(old_hash)).content == old
        order = {"file": removed, "reason": "Có thông tin cá nhân"}
        jws = door.sign("BNV", FileTakenDown.TYPE, order, subject="BNV")
        assert (await door.send("BNV", jws)).json()["outcome"] == "recorded"
        assert await said_of(house, old_hash) == []

    shared = BucketStore(bucket.address.subfolder("evidence"))
    CommitPoint(bucket, house.founding.origin).set_up()
    expected = {old_hash, hashlib.sha256(new).hexdigest()}
    async with door_on_host(house, tmp_path, bucket_url) as door:
        await Sender(door, "SOA").becomes(url, new, "recorded")

        async def is_settled():
            return await said_of(house, old_hash) and shared.complete_files() == expected

        await until(is_settled, "the local files were not moved")
        assert (await Sender(door, "SOA").fetch(old_hash)).content == old
    assert not [name for name in bucket.names() if removed in name]
    assert {path.name for path in (tmp_path / "evidence").glob("files/*/*")} == expected


async def test_an_auditor_comes_to_the_same_log(house: DoorStack) -> None:
    entries = await house.entries()
    root = house.founding.root.verifying_key.spki
    again = Rejudging(JUDGES, origin=house.founding.origin, root_spki=root).run(entries)
    assert again.recorded + again.own + again.refused == len(entries)


async def test_a_file_that_cannot_be_read_does_not_hold_up_later_announcements(
    house, folder, monkeypatch
):
    first, second = sorted(kept(folder, pdf(4400, mark)) for mark in ("one", "two"))
    read = FolderStore.read

    def read_all_but_the_first(store, sha256, *args, **options):
        if sha256 == first:
            raise StoreFullError("uploads")
        return read(store, sha256, *args, **options)

    monkeypatch.setattr(FolderStore, "read", read_all_but_the_first)
    async with another_door(house, folder):
        await until(lambda: said_of(house, second), "the second file waits for the first")
        assert await said_of(house, first) == []
        monkeypatch.undo()
        await until(lambda: said_of(house, first), "the first file is forgotten")
