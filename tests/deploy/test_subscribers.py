"""The manual's example service, the feed's client and its command, against a real Redis with the deployed access list."""

import asyncio
import json
import os
import re
import signal
import sys
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path

import pytest
import redis
import uvicorn
from fastapi import FastAPI
from faststream.redis import RedisBroker
from typer.testing import CliRunner

from services.archive.event_streams import StreamPublisher
from services.portal.core.log_watcher import LogWatcher
from services.portal.features.feed.feed import add_feed
from services.tools.installation.provisioning.secrets_folder import ACCESS_LIST, SecretsFolder
from services.tools.keys import redis_access
from services.tools.keys.redis_grants import UnknownSubscriberError
from tests.archive.growing_log import adjustment, growing_log
from tests.docs.markdown_pages import blocks
from tests.reporting.entries import Entries, unit
from tests.reporting.year import year_2020
from tests.support.servers import own_redis, redis_binary
from tests.support.waiting import until, wait_until
from thidua.cli import events
from thidua.client.feed import Feed, FeedFilter
from thidua.event_stream import EventStream
from thidua.log import Names
from thidua.subscriber import GroupLostError
from thidua_server.service.embedded_redis import LOOPBACK, free_port
from thidua_server.service.stream_reader import new_client

MANUAL = Path(__file__).parents[2] / "docs" / "integrate/receive.md"
[EXAMPLE] = [block.text for block in blocks(MANUAL) if "app = FastStream(" in block.text]
NAME = "so-noi-vu"
STREAM = Names().events(NAME)


class Deployment:
    """A Redis server that loads the access list which provisioning writes."""

    def __init__(self, secrets, server):
        self.secrets, self.server = secrets, server
        (secrets / "operator").write_text(self.url("operator"))

    def url(self, role):
        url = (self.secrets / f"redis_url_{role}").read_text()
        return url.replace("@redis:6379", f"@{LOOPBACK}:{self.server.port}")

    def access(self, *words):
        environment = {
            "THIDUA_OPERATOR_URL_FILE": str(self.secrets / "operator"),
            "THIDUA_ACCESS_LIST": str(self.secrets / ACCESS_LIST),
        }
        return CliRunner().invoke(redis_access.app, words, env=environment)

    def subscribe(self, name=NAME):
        """Subscribe, provision and reload as an upgrade does, and return the subscriber's URL."""
        password = self.secrets / f"password-{name}"
        result = self.access("subscribe", name, "--password-file", str(password))
        assert result.exit_code == 0, result.exception
        assert password.read_text() not in result.output
        SecretsFolder(self.secrets, owned=False).create_missing_secrets()
        self.load_access_list()
        return f"redis://subscriber-{name}:{password.read_text()}@{LOOPBACK}:{self.server.port}"

    async def lists(self, handled, written):
        line = f"has read to {handled} / {written}"
        await asyncio.to_thread(wait_until, lambda: line in self.access("list").output, line)

    def load_access_list(self):
        with redis.Redis.from_url(self.url("operator")) as operator:
            operator.acl_load()


@pytest.fixture
def deployment(tmp_path):
    secrets = tmp_path / "secrets"
    secrets.mkdir()
    listed = secrets / ACCESS_LIST
    listed.write_text("user default on nopass ~* &* +@all\n")
    with own_redis(redis_binary("valkey-9"), aclfile=str(listed)) as server:
        SecretsFolder(secrets, owned=False).create_missing_secrets()
        with redis.Redis.from_url(server.url) as client, suppress(redis.RedisError):
            client.acl_load()  # This closes the connection of the default user.
        yield Deployment(secrets, server)


@asynccontextmanager
async def serving_feed(log, port=None):
    app, port = FastAPI(), port or free_port()
    add_feed(app, LogWatcher(log.source))
    server = uvicorn.Server(uvicorn.Config(app, LOOPBACK, port, ws="none", log_config=None))
    serving = asyncio.create_task(server.serve())
    await until(lambda: server.started, "the feed's server")
    try:
        yield f"http://{LOOPBACK}:{port}"
    finally:
        app.state.leave()
        server.should_exit = True
        await serving


def test_the_example_is_short():
    assert len(EXAMPLE.splitlines()) <= 15


@pytest.mark.redis
@pytest.mark.system
async def test_the_example_receives_every_accepted_event_once_and_in_order(deployment, tmp_path):
    year, entries = year_2020().raw, Entries()
    entries.raw += year[:30]
    redis_url = await asyncio.to_thread(deployment.subscribe)
    (tmp_path / "service.py").write_text(EXAMPLE)
    output = tmp_path / "output"

    def received():
        return re.findall(r"^event (\d+) (\w+)", output.read_text(), re.MULTILINE)

    async def grow_to(size):
        entries.raw[:] = year[:size]
        log.commit()
        await streams.publish()
        await until(lambda: len(received()) >= len(log.accepted), output.read_text)

    client = new_client(deployment.url("archive"))
    with growing_log(tmp_path, entries) as log, output.open("w") as printed:
        streams = StreamPublisher(log.source, client, Names(), length=20)
        async with client, serving_feed(log) as site:
            environment = os.environ | {"REDIS_URL": redis_url, "THIDUA_URL": site}
            service = await asyncio.create_subprocess_exec(
                sys.executable,
                *("-m", "faststream", "run", "service:app"),
                cwd=tmp_path,
                env=environment,
                stdout=printed,
                stderr=printed,
            )
            try:
                # From the feed at the start, then from the stream alone, then over a gap beyond its bound.
                for size in (30, 45, len(year)):
                    await grow_to(size)
                await deployment.lists(log.accepted[-1], log.accepted[-1])
            finally:
                service.terminate()
                await service.wait()
        assert [int(position) for position, _ in received()] == log.accepted
        assert {"ChairElected", "UnitRegisteredV2"} <= {name for _, name in received()}


UNRELIABLE = """
import builtins, os, pathlib, signal

def print(*words, **options):
    trouble = pathlib.Path(f"trouble-{words[1]}")
    kind = trouble.read_text() if trouble.exists() else ""
    trouble.unlink(missing_ok=True)
    if kind == "fails":
        raise ConnectionError("the database is away")
    if kind != "dies before":
        builtins.print(*words, **options)
    if kind:
        os.kill(os.getpid(), signal.SIGKILL)
"""


@pytest.mark.redis
@pytest.mark.system
async def test_the_example_misses_nothing_through_failures_kills_and_an_emptied_redis(
    deployment, tmp_path
):
    redis_url = await asyncio.to_thread(deployment.subscribe)
    (tmp_path / "service.py").write_text(UNRELIABLE + EXAMPLE)
    output, services = tmp_path / "output", []

    def received():
        return [int(n) for n in re.findall(r"^event (\d+)", output.read_text(), re.MULTILINE)]

    async def start():
        services.append(
            await asyncio.create_subprocess_exec(
                *(sys.executable, "-m", "faststream", "run", "service:app"),
                cwd=tmp_path,
                env=os.environ | {"REDIS_URL": redis_url, "THIDUA_URL": site},
                stdout=printed,
                stderr=printed,
            )
        )

    async def publish(trouble):
        position = log.adjust(code="LCA")
        (tmp_path / f"trouble-{position}").write_text(trouble)
        await streams.publish()
        return position

    async def caught_up():
        cursor = tmp_path / "cursor.txt"
        last = f"{log.accepted[-1]}-"
        await until(
            lambda: cursor.exists() and cursor.read_text().startswith(last), output.read_text
        )

    async def exit_code():
        await until(lambda: services[-1].returncode is not None, output.read_text)
        return services[-1].returncode

    client = new_client(deployment.url("archive"))
    with growing_log(tmp_path) as log, output.open("a") as printed:
        streams = StreamPublisher(log.source, client, Names(), length=20)
        async with client, serving_feed(log) as site:
            try:
                await start()
                await caught_up()
                await publish("fails")
                await caught_up()
                for trouble in ("dies before", "dies after"):
                    repeated = await publish(trouble)
                    assert await exit_code() < 0
                    await start()
                    await caught_up()
                with redis.Redis.from_url(deployment.url("operator")) as operator:
                    operator.delete(STREAM)
                assert await exit_code() == 1
                assert "Redis has lost the consumer group" in output.read_text()
                log.adjust(code="HGI")
                await start()
                await caught_up()
                await publish("")
                await caught_up()
                services[-1].terminate()
                assert await exit_code() == 0
            finally:
                for service in services:
                    with suppress(ProcessLookupError):
                        service.kill()
        assert received() == sorted([*log.accepted, repeated])


@pytest.mark.redis
def test_a_subscriber_reads_only_its_own_stream_until_it_is_unsubscribed(deployment):
    url = deployment.subscribe()
    deployment.subscribe("other")
    with redis.Redis.from_url(url) as client:
        assert client.xreadgroup(NAME, "main", {STREAM: ">"}) in ([], {})
        for forbidden in (
            ("XRANGE", Names().log, "-", "+"),
            ("XRANGE", Names().events("other"), "-", "+"),
            ("XADD", STREAM, "*", "__data__", "{}"),
            ("DEL", STREAM),
        ):
            with pytest.raises(redis.exceptions.NoPermissionError):
                client.execute_command(*forbidden)
        assert deployment.access("unsubscribe", NAME).exit_code == 0
        deployment.load_access_list()
        with pytest.raises(redis.exceptions.AuthenticationError):
            client.ping()
    again = deployment.access("unsubscribe", NAME)
    assert isinstance(again.exception, UnknownSubscriberError)


@pytest.mark.parametrize("name", ["*", "a b", "LCA", "notifications", "so\n"])
def test_a_name_that_could_widen_the_rights_is_refused(name):
    with pytest.raises(redis_access.SubscriberNameError):
        redis_access.check_subscriber_name(name)


async def test_the_command_continues_from_its_cursor_file_and_reports_errors(tmp_path):
    saved = tmp_path / "cursor"

    async def follow(*more):
        words = ["follow", "--url", site, "--once", "--cursor-file", str(saved), *more]
        result = await asyncio.to_thread(CliRunner().invoke, events.app, words)
        return result.exit_code, [
            json.loads(line)["position"] for line in result.stdout.splitlines()
        ]

    with growing_log(tmp_path) as log:
        async with serving_feed(log) as site:
            assert await follow() == (0, log.accepted)
            log.adjust(code="LCA")
            position = log.adjust(code="HGI")
            assert await follow("--unit", "HGI") == (0, [position])
            assert await follow() == (0, [])
            assert await follow("--type", "nothing") == (3, [])
            saved.write_text("5-0123456789abcdef")
            assert await follow() == (1, [])
        assert await follow() == (7, [])


async def test_the_iterator_waits_for_the_server_and_for_its_event(tmp_path):
    port, failures = free_port(), []
    with growing_log(tmp_path) as log, Feed(f"http://{LOOPBACK}:{port}") as feed:
        after = log.source.page("latest").cursor
        following = feed.follow(after, wanted=FeedFilter(units=["HGI"]), on_retry=failures.append)
        first = asyncio.create_task(asyncio.to_thread(next, following))
        await until(lambda: failures, "a failed attempt")
        async with serving_feed(log, port):
            log.entries.publish_event(unit("LCH"), adjustment(code="LCA"))
            log.adjust(code="HGI")
            assert (await first).data.unit == "HGI"


HELD = """
import os
from faststream import FastStream
from faststream.redis import RedisBroker
from thidua.subscriber import subscribe
import asyncio, contextlib, threading

app = FastStream(RedisBroker(os.environ["REDIS_URL"]))
stopping = threading.Event()
app.on_shutdown(lambda: stopping.set())

def function(event):
    print("begun", event.cursor, flush=True)
    stopping.wait()

async def coroutine(event):
    await asyncio.to_thread(function, event)

def hanging(event):
    function(event)
    threading.Event().wait()

async def losing_cancellations(event):
    await coroutine(event)
    for _ in range(2):
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.Event().wait()
    await asyncio.Event().wait()

subscribe(app, "thu", {handler}, site_url=os.environ["THIDUA_URL"], cursor_file="cursor.txt", stop_timeout={seconds})
"""
"""A service whose handler goes on only once the service is stopping."""


@asynccontextmanager
async def running_service(folder, source, redis_url, site):
    (folder / "service.py").write_text(source)
    with (folder / "output").open("a") as printed:
        service = await asyncio.create_subprocess_exec(
            *(sys.executable, "-m", "faststream", "run", "service:app"),
            cwd=folder,
            env=os.environ | {"REDIS_URL": redis_url, "THIDUA_URL": site},
            stdout=printed,
            stderr=printed,
        )
        try:
            yield
            service.terminate()
            await until(lambda: service.returncode == 0, (folder / "output").read_text)
        finally:
            with suppress(ProcessLookupError):
                service.kill()
            await service.wait()


@pytest.mark.redis
@pytest.mark.system
@pytest.mark.parametrize(
    ("handler", "seconds"), [("function", 20), ("coroutine", 20), ("hanging", 0.1)]
)
async def test_a_stop_saves_the_cursor_of_the_current_event_unless_its_handler_hangs(
    tmp_path, handler, seconds
):
    output = (tmp_path / "output").read_text
    source = HELD.format(handler=handler, seconds=seconds)
    with growing_log(tmp_path) as log, own_redis() as server:
        async with serving_feed(log) as site, running_service(tmp_path, source, server.url, site):
            await until(lambda: "begun" in output(), output)
    last_begun = re.findall(r"begun (\S+)", output())[-1]
    assert (tmp_path / "cursor.txt").read_text() == {"hanging": "0"}.get(handler, last_begun)


@pytest.mark.redis
@pytest.mark.system
async def test_a_service_stops_although_cancellations_are_lost(tmp_path):
    output = (tmp_path / "output").read_text
    source = HELD.format(handler="losing_cancellations", seconds=0.1)
    with growing_log(tmp_path) as log, own_redis() as server:
        async with serving_feed(log) as site, running_service(tmp_path, source, server.url, site):
            await until(lambda: "begun" in output(), output)
    assert (tmp_path / "cursor.txt").read_text() == "0"


@pytest.mark.redis
@pytest.mark.system
async def test_on_a_replica_the_example_backs_off_delivers_and_later_returns_to_the_stream(
    tmp_path,
):
    output = (tmp_path / "output").read_text

    async def delivers():
        position = log.adjust()
        await until(lambda: f"event {position} " in output(), output)

    with (
        growing_log(tmp_path) as log,
        own_redis() as server,
        redis.Redis.from_url(server.url) as admin,
    ):
        async with serving_feed(log) as site:
            async with running_service(tmp_path, EXAMPLE, server.url, site):
                await delivers()
                admin.replicaof(LOOPBACK, free_port())
                await delivers()
            async with running_service(tmp_path, EXAMPLE, server.url, site):
                await delivers()
                await delivers()
                assert admin.info("errorstats")["errorstat_READONLY"]["count"] < 50
                admin.replicaof("NO", "ONE")
                admin.xadd(STREAM, {"__data__": "not an event"})
                await until(
                    lambda: admin.xinfo_groups(STREAM)[0]["last-delivered-id"] != b"0-0", output
                )
    assert [int(n) for n in re.findall(r"^event (\d+)", output(), re.MULTILINE)] == log.accepted
    assert output().count("Reading the feed") == 2


STUCK = """
import builtins, pathlib

def print(*words, **options):
    if pathlib.Path("stuck").exists():
        raise ConnectionError("the database is away")
    builtins.print(*words, **options)
"""


@pytest.mark.redis
@pytest.mark.system
async def test_a_stuck_handler_is_listed_as_behind_until_a_restart_has_handled_its_event(
    deployment, tmp_path
):
    redis_url = await asyncio.to_thread(deployment.subscribe)
    output = (tmp_path / "output").read_text
    client = new_client(deployment.url("archive"))
    with growing_log(tmp_path) as log:
        streams = StreamPublisher(log.source, client, Names(), length=20)
        async with client, serving_feed(log) as site:
            async with running_service(tmp_path, STUCK + EXAMPLE, redis_url, site):
                handled = log.adjust()
                await streams.publish()
                await deployment.lists(handled, handled)
                (tmp_path / "stuck").touch()
                last = log.adjust()
                await streams.publish()
                await until(lambda: "retrying" in output(), output)
                await deployment.lists(handled, last)
            async with running_service(tmp_path, EXAMPLE, redis_url, site):
                await deployment.lists(last, last)


@pytest.mark.redis
@pytest.mark.system
async def test_the_example_starts_while_redis_is_down_and_later_joins_the_stream(tmp_path):
    output = (tmp_path / "output").read_text
    with growing_log(tmp_path) as log, own_redis() as server:
        server.kill()
        async with serving_feed(log) as site, running_service(tmp_path, EXAMPLE, server.url, site):
            await until(lambda: "Reading the feed" in output(), output)
            position = log.adjust()
            await until(lambda: f"event {position} " in output(), output)
            server.start()
            with redis.Redis.from_url(server.url) as admin:
                await until(lambda: admin.exists(STREAM), output)


@pytest.mark.redis
@pytest.mark.system
@pytest.mark.parametrize("setting", [("maxmemory", 1), ("min-replicas-to-write", 1)])
async def test_the_example_starts_while_redis_refuses_writes_and_later_joins_the_stream(
    tmp_path, setting
):
    output = (tmp_path / "output").read_text
    with (
        growing_log(tmp_path) as log,
        own_redis() as server,
        redis.Redis.from_url(server.url) as admin,
    ):
        admin.config_set(*setting)
        async with serving_feed(log) as site, running_service(tmp_path, EXAMPLE, server.url, site):
            await until(lambda: "Reading the feed" in output(), output)
            position = log.adjust()
            await until(lambda: f"event {position} " in output(), output)
            admin.config_set(setting[0], 0)
            await until(lambda: admin.exists(STREAM), output)


@contextmanager
def frozen(admin):
    """Stop the server's process, so that its connections stay open and silent."""
    process = admin.info("server")["process_id"]
    os.kill(process, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(process, signal.SIGCONT)


@pytest.mark.redis
@pytest.mark.system
async def test_without_a_socket_timeout_the_example_outlasts_a_silent_redis_and_starts_beside_it(
    tmp_path,
):
    output = (tmp_path / "output").read_text
    source = EXAMPLE.replace('["REDIS_URL"]', '["REDIS_URL"], socket_timeout=None')
    assert source != EXAMPLE

    async def delivers():
        position = log.adjust()
        await until(lambda: f"event {position} " in output(), output)

    with (
        growing_log(tmp_path) as log,
        own_redis() as server,
        redis.Redis.from_url(server.url) as admin,
    ):
        async with serving_feed(log) as site:
            async with running_service(tmp_path, source, server.url, site):
                await until(lambda: admin.info("clients")["blocked_clients"], output)
                with frozen(admin):
                    await delivers()
                admin.xadd(STREAM, {"__data__": "not an event"})
                await until(lambda: admin.info("commandstats").get("cmdstat_xack"), output)
            with frozen(admin):
                async with running_service(tmp_path, source, server.url, site):
                    await delivers()
    assert [int(n) for n in re.findall(r"^event (\d+)", output(), re.MULTILINE)] == log.accepted
    assert "Redis has not answered" in output()


@pytest.mark.redis
async def test_a_wrong_password_or_name_stops_the_start(deployment):
    url = await asyncio.to_thread(deployment.subscribe)
    for address, name, refusal in (
        (url.replace("@", "x@"), NAME, redis.exceptions.AuthenticationError),
        (url, "other", redis.exceptions.NoPermissionError),
    ):
        async with RedisBroker(address, logger=None) as broker:
            with pytest.raises(refusal):
                await EventStream(broker, name, GroupLostError(name)).start()


@pytest.mark.redis
@pytest.mark.system
async def test_a_subscriber_that_is_stuck_in_the_feed_is_not_listed_as_up_to_date(
    deployment, tmp_path
):
    redis_url = await asyncio.to_thread(deployment.subscribe)
    output = (tmp_path / "output").read_text
    client = new_client(deployment.url("archive"))
    with growing_log(tmp_path) as log:
        streams = StreamPublisher(log.source, client, Names(), length=20)
        async with client, serving_feed(log) as site:
            last = log.adjust()
            await streams.publish()
            async with running_service(tmp_path, EXAMPLE, redis_url, site):
                await deployment.lists(last, last)
            (tmp_path / "cursor.txt").unlink()
            (tmp_path / "stuck").touch()
            async with running_service(tmp_path, STUCK + EXAMPLE, redis_url, site):
                await until(lambda: "retrying" in output(), output)
                listed = await asyncio.to_thread(deployment.access, "list")
    assert f"has read to ? / {last}" in listed.output
