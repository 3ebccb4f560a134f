"""What the blocking and the async client do alike, and how the async one is cancelled."""

import asyncio
import hashlib
import inspect
import threading
import unicodedata
from contextlib import asynccontextmanager

import httpx
import pytest

import thidua
from tests.shared.publishing.either_client import KINDS, collect
from tests.shared.publishing.pretend import SUBJECT
from tests.support.waiting import until
from thidua.client import client as client_module
from thidua.client.feed import Feed
from thidua.client.outgoing import Outgoing
from thidua.client.uploading import File
from thidua.refusals import problem

PDF = b"%PDF-1.7\n"
REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")
ELECTED = thidua.events.ChairElected(unit="LCA", for_year=2027, ballot="phieu-3", votes=7)


@pytest.fixture(params=KINDS)
def wrap(request):
    return KINDS[request.param]


@pytest.fixture
def fake():
    return thidua.testing.FakeClient()


@pytest.fixture
def client(wrap, fake):
    return wrap(fake)


@asynccontextmanager
async def silent_site():
    """Yield the address of a site that never answers, and the set of its open requests."""
    requests, connections = set(), []

    async def hold(reader, writer):
        connections.append(writer)
        await reader.readuntil(b"\r\n\r\n")
        requests.add(writer)
        await reader.read()
        writer.close()
        requests.remove(writer)

    async with await asyncio.start_server(hold, "127.0.0.1", 0) as server:
        yield f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}", requests
    # Otherwise a connection that is still open fails whichever test collects it as garbage.
    for writer in connections:
        writer.close()
    await asyncio.gather(*(writer.wait_closed() for writer in connections), return_exceptions=True)


def test_the_async_client_has_every_method_with_the_same_parameters():
    def parameters(kind):
        methods = inspect.getmembers(kind, inspect.isfunction)
        return {
            name: [str(one) for one in inspect.signature(method).parameters.values()]
            for name, method in methods
            if not name.startswith("_")
        }

    assert parameters(thidua.AsyncClient) == parameters(thidua.Client)


def test_the_async_client_says_what_it_takes():
    with pytest.raises(TypeError, match=r"thidua\.connect"):
        thidua.AsyncClient("/srv/app/thidua")


async def test_each_call_gives_the_same_results(client, fake):
    assert await client.dry_run(REPORT, SUBJECT)
    with fake.outage():
        assert (await client.publish(REPORT, SUBJECT, event_id=1)).state == "waiting"
        with pytest.raises(thidua.RetryError):
            await client.read("/v1/cycles")
    [recorded] = await client.flush()
    assert await client.publish(REPORT, SUBJECT, event_id=1) == recorded
    with pytest.raises(thidua.IdUsedError):
        await client.publish(REPORT, SUBJECT, event_id=1, correction="Gửi nhầm")
    fake.refuse_next("DEADLINE_PASSED")
    assert (await client.publish(REPORT, SUBJECT)).code == "DEADLINE_PASSED"
    fake.answer("/v1/cycles", [client.unit])
    assert (await client.read("/v1/cycles")).data == ["LCA"]


async def test_a_path_and_bytes_give_the_evidence_that_an_event_cites(client, fake, tmp_path):
    file = tmp_path / unicodedata.normalize("NFD", "báo cáo.pdf")
    file.write_bytes(PDF)
    cited = thidua.events.Evidence(
        sha256=hashlib.sha256(PDF).hexdigest(), bytes=len(PDF), name="báo cáo.pdf"
    )
    neutral = cited.model_copy(update={"name": f"{cited.sha256[:8]}.pdf"})
    assert await client.upload(str(file), SUBJECT) == neutral
    assert await client.upload(PDF, SUBJECT, name=file.name) == cited
    named = await client.upload(file, SUBJECT, name="khac.pdf", criterion="1.2")
    assert (named.name, named.criterion) == ("khac.pdf", "1.2")
    report = thidua.events.ReportSubmitted(unit="LCA", kind="yearly", evidence=(named,))
    assert await client.publish(report, SUBJECT)
    [recorded] = fake.recorded
    assert recorded.data.model_dump() == report.model_dump()


async def test_an_event_that_cited_a_file_by_its_own_name_is_repeated_under_its_id(
    client, fake, tmp_path
):
    file = tmp_path / "Kỷ luật.PDF"
    file.write_bytes(PDF)

    async def report(**options):
        cited = await client.upload(file, SUBJECT, **options)
        event = thidua.events.ReportSubmitted(unit="LCA", kind="yearly", evidence=(cited,))
        return await client.publish(event, SUBJECT, event_id="r1")

    first = await report(name=file.name)
    assert (await report()).position == first.position
    assert len(fake.recorded) == 1
    with pytest.raises(thidua.RejectError, match="r1"):
        await report(name="khac.pdf")


@pytest.mark.parametrize(
    ("file", "options", "error", "words"),
    [
        (PDF, {}, TypeError, 'name="bao-cao.pdf"'),
        (b"", {"name": "a.pdf"}, thidua.RejectError, "is empty"),
        (PDF, {"name": "../a.pdf"}, thidua.RejectError, "tên tệp"),
        (PDF, {"name": "a.pdf", "criterion": "?"}, thidua.FormFaultsError, "criterion"),
        ("missing/a.pdf", {}, thidua.RejectError, "No such file"),
        (PDF, {"name": "a.pdf"}, thidua.RetryError, "simulated outage"),
    ],
)
async def test_a_failed_upload_says_why(client, fake, file, options, error, words):
    with fake.outage(), pytest.raises(error, match=words):
        await client.upload(file, SUBJECT, **options)


@pytest.mark.parametrize(
    ("status", "error", "words"),
    [
        ({"state": "scanning"}, thidua.RetryError, "not yet scanned"),
        ({"state": "unrecorded", "code": "CYCLE_CLOSED"}, thidua.RejectError, "CYCLE_CLOSED"),
        ({"state": "unrecorded", "code": "CYCLE_UNKNOWN"}, thidua.RejectError, SUBJECT),
        (
            {"state": "refused", "problem": problem(thidua.Code.EVIDENCE_TOO_LARGE)},
            thidua.RejectError,
            "EVIDENCE_TOO_LARGE",
        ),
    ],
)
async def test_a_file_that_the_log_does_not_list_gives_no_evidence(
    client, fake, status, error, words
):
    def answer(request):
        if request.method == "GET":
            return httpx.Response(200, json=status)
        return fake._site.handle_request(request)

    fake._transport = httpx.MockTransport(answer)
    fake._timeout = 0
    with pytest.raises(error, match=words):
        await client.upload(PDF, SUBJECT, name="a.pdf")


async def test_the_fake_delivers_a_services_event_among_the_clients_own(client, fake):
    fake.refuse_next("DEADLINE_PASSED")
    await client.publish(REPORT, SUBJECT)
    elected = fake.deliver(ELECTED, SUBJECT)
    await client.publish(REPORT, SUBJECT)
    assert await collect(client.follow(thidua.events.ChairElected)) == [elected]
    assert (elected.source, elected.position, elected.previous) == ("/services/ballots", 2, "0")
    [own] = await collect(client.follow(after=elected.cursor))
    assert (own.position, own.previous) == (3, elected.cursor)
    assert fake.recorded == [own]


async def test_closing_ends_a_waiting_follow_and_leaves_the_client_usable(wrap, tmp_path):
    async with silent_site() as (url, requests):
        client = wrap(thidua.connect(tmp_path, url=url, source="/units/LCA"))
        for _ in range(2):
            following = asyncio.create_task(collect(client.follow()))
            await until(lambda: requests, "the long poll")
            await client.close()
            assert await asyncio.wait_for(following, 20) == []
            await until(lambda: not requests, "the end of the long poll")


async def test_closing_does_not_pass_for_the_end_of_the_feed(wrap, tmp_path):
    async with silent_site() as (url, requests):
        client = wrap(thidua.connect(tmp_path, url=url, source="/units/LCA"))
        following = asyncio.create_task(collect(client.follow(wait=False)))
        await until(lambda: requests, "the request")
        await client.close()
        with pytest.raises(thidua.RetryError, match="was closed"):
            await following
        await until(lambda: not requests, "the end of the request")


async def test_closing_ends_the_pause_before_a_retry():
    busy = httpx.Response(503, json=problem(thidua.Code.BUSY), headers={"retry-after": "300"})
    failures = []
    with Feed("http://thidua.invalid", transport=httpx.MockTransport(lambda _: busy)) as feed:
        events = feed.follow(on_retry=failures.append)
        following = asyncio.create_task(asyncio.to_thread(list, events))
        await until(lambda: failures, "the first attempt")
    assert await asyncio.wait_for(following, 20) == []


async def test_closing_ends_a_follow_that_has_only_just_begun(tmp_path):
    client = thidua.AsyncClient(thidua.connect(tmp_path, url="http://thidua.invalid"))
    client._client._transport = httpx.MockTransport(lambda _: httpx.Response(503))
    following = asyncio.create_task(collect(client.follow()))
    await asyncio.sleep(0)
    await client.close()
    assert await asyncio.wait_for(following, 20) == []


async def test_a_cancelled_follow_gives_up_its_connection(tmp_path):
    async with silent_site() as (url, requests):
        client = thidua.AsyncClient(thidua.connect(tmp_path, url=url))
        following = asyncio.create_task(collect(client.follow()))
        await until(lambda: requests, "the long poll")
        following.cancel()
        await asyncio.wait_for(until(lambda: not requests, "the end of the long poll"), 20)
        assert following.cancelled()


class Gate:
    """A place at which the first thread to arrive waits until the test lets it go on."""

    def __init__(self, function):
        self._function = function
        self._opened = threading.Event()
        self._thread = None

    def __call__(self, *words, **options):
        if self._thread is None:
            self._thread = threading.current_thread()
            self._opened.wait()
        return self._function(*words, **options)

    async def cancel_here(self, call):
        task = asyncio.create_task(call)
        await until(lambda: self._thread, "the call")
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task

    async def finish(self):
        self._opened.set()
        await until(lambda: not self._thread.is_alive(), "the end of the cancelled call")


async def test_a_publish_that_is_cancelled_early_never_follows_a_later_event(fake, monkeypatch):
    gate = Gate(Outgoing.check)
    monkeypatch.setattr(Outgoing, "check", lambda event: gate(event))  # noqa: PLW0108 - a method
    client = thidua.AsyncClient(fake)
    await gate.cancel_here(client.publish(REPORT, SUBJECT, event_id="cancelled"))
    await client.publish(REPORT, SUBJECT, event_id="later")
    await gate.finish()
    assert await client.flush() == []
    assert [event.id for event in fake.recorded] == ["later"]


async def test_a_publish_that_is_cancelled_late_is_recorded_once(fake, monkeypatch):
    gate = Gate(client_module._deliver)
    monkeypatch.setattr(client_module, "_deliver", gate)
    client = thidua.AsyncClient(fake)
    await gate.cancel_here(client.publish(REPORT, SUBJECT, event_id=1))
    assert await client.publish(REPORT, SUBJECT, event_id=1)
    await gate.finish()
    assert len(fake.recorded) == 1


async def test_a_cancelled_flush_stops_retrying(fake):
    client = thidua.AsyncClient(fake)
    with fake.outage():
        await client.publish(REPORT, SUBJECT)
        gate = Gate(fake._site.handle_request)
        fake._transport = httpx.MockTransport(gate)
        await gate.cancel_here(client.flush(patience=3600))
        await gate.finish()
    assert fake.recorded == []


async def test_a_thousand_calls_take_forty_threads_and_a_cancelled_one_does_nothing(fake):
    opened = threading.Event()
    threads = set()
    asked = []

    def answer(request):
        threads.add(threading.current_thread())
        asked.append(request.url.params["number"])
        opened.wait()
        return httpx.Response(200, json={"data": []})

    fake._transport = httpx.MockTransport(answer)
    client = thidua.AsyncClient(fake)
    before = set(threading.enumerate())
    calls = [asyncio.create_task(client.read("/v1/units", number=n)) for n in range(1000)]
    await until(lambda: len(asked) == 40, "forty calls")
    assert set(threading.enumerate()) - before == threads
    for call in calls[50:]:
        call.cancel()
    await asyncio.wait(calls[50:])
    opened.set()
    await asyncio.gather(*calls[:50])
    await until(lambda: not any(one.is_alive() for one in threads), "the end of the threads")
    assert sorted(map(int, asked)) == list(range(50))


async def test_gathered_events_enter_the_outbox_in_the_order_of_their_calls(fake):
    client = thidua.AsyncClient(fake)
    ids = [f"e{number}" for number in range(60)]
    await asyncio.gather(*(client.publish(REPORT, SUBJECT, event_id=one) for one in ids))
    await client.flush()
    assert [event.id for event in fake.recorded] == ids


async def test_closing_ends_the_follow_of_a_task_that_has_not_started(tmp_path):
    async with silent_site() as (url, _):
        async with thidua.AsyncClient(thidua.connect(tmp_path, url=url)) as client:
            following = asyncio.create_task(asyncio.wait_for(collect(client.follow()), 60))
        assert await following == []


def test_outside_asyncio_a_call_fails_before_it_sends(fake):
    client = thidua.AsyncClient(fake)
    with pytest.raises(RuntimeError):
        client.publish(REPORT, SUBJECT, event_id="outside").send(None)
    asyncio.run(client.publish(REPORT, SUBJECT, event_id="inside"))
    assert [event.id for event in fake.recorded] == ["inside"]


@pytest.mark.parametrize(("content", "name"), [(b"text", "a.pdf"), (PDF, "a.docx")])
async def test_the_fake_refuses_a_file_whose_type_a_door_refuses(client, content, name):
    with pytest.raises(thidua.RejectError, match="EVIDENCE_TYPE"):
        await client.upload(content, SUBJECT, name=name)


@pytest.mark.parametrize("change", [lambda path: path.write_bytes(PDF), lambda path: path.unlink()])
def test_a_file_that_shrinks_or_vanishes_is_refused_by_name(fake, tmp_path, change):
    path = tmp_path / "a.pdf"
    path.write_bytes(PDF * 100)

    def answer(request):
        if request.method == "POST":
            change(path)
        return fake._site.handle_request(request)

    fake._transport = httpx.MockTransport(answer)
    with pytest.raises(thidua.RejectError, match=r"a\.pdf"):
        fake.upload(path, SUBJECT)


def test_bytes_are_sent_in_pieces_that_a_slow_line_takes_within_one_timeout():
    content = PDF * 200_000
    pieces = list(File(content, "a.pdf").read(3, len(content) - 3))
    assert (b"".join(pieces), max(map(len, pieces))) == (content[3:], 64 * 1024)
