"""The delivery of events to a subscriber's handler, and its cursor file."""

import asyncio
import concurrent.futures
import itertools
import os
import sys

import pytest
import typer
from typer.testing import CliRunner

import thidua
from tests.support.waiting import until
from thidua import subscriber
from thidua.cli import events
from thidua.cli import follow as follow_module
from thidua.cli import pipe as pipe_module
from thidua.client.cursor_file import CursorFile
from thidua.client.feed import Feed, HistoryLostError

REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")


class QuietStream:
    def __init__(self, *announced):
        self.announced = list(announced)
        self.reads = 0

    async def next_event(self):
        self.reads += 1
        if not self.announced:
            await asyncio.Event().wait()
        return self.announced.pop(0)


class NoFaultsError(Exception):
    def __len__(self):
        return 0


@pytest.fixture
def fake():
    client = thidua.testing.FakeClient()
    client.deliver(REPORT, "BO/K1/2026")
    return client


@pytest.fixture
def feed(fake, monkeypatch):
    monkeypatch.setattr(subscriber, "pauses", lambda _: itertools.repeat(0))
    monkeypatch.setattr(subscriber, "_LAG_SECONDS", 0)
    with Feed("http://thidua.invalid", transport=fake._site) as opened:
        monkeypatch.setattr(follow_module, "Feed", lambda *_, **__: opened)
        yield opened


def raising(error):
    def fail():
        raise error

    return fail


async def await_a_cancelled_task():
    task = asyncio.create_task(asyncio.Event().wait())
    task.cancel()
    await task


async def cancel_the_current_task():
    asyncio.current_task().cancel()
    await asyncio.Event().wait()


async def stop(task):
    task.cancel()
    with pytest.raises(asyncio.CancelledError):
        await task


@pytest.mark.parametrize(
    "fail",
    [
        raising(StopIteration),
        raising(NoFaultsError),
        raising(concurrent.futures.CancelledError),
        raising(asyncio.CancelledError),
        await_a_cancelled_task,
        cancel_the_current_task,
    ],
)
async def test_a_handler_that_fails_gets_the_event_again(feed, fail):
    calls = []

    def handle(event):
        calls.append(event.position)
        if len(calls) == 1:
            return fail()
        return None

    stream = QuietStream()
    task = asyncio.create_task(subscriber._Delivery(feed, handle, None, "0").run(stream))
    await until(lambda: stream.reads or task.done(), "the handled event")
    assert calls == [1, 1]
    await stop(task)


@pytest.mark.parametrize("error", [SystemExit(), KeyboardInterrupt(), HistoryLostError("1")])
def test_an_exit_or_a_documented_error_stops_the_delivery(feed, error):
    delivery = subscriber._Delivery(feed, lambda _: raising(error)(), None, "0")
    with pytest.raises(type(error)):
        asyncio.run(delivery.run(QuietStream()))


async def test_an_event_that_the_site_lacks_is_not_acknowledged_before_it_is_handled(fake, feed):
    requests = []
    page = feed.page

    def lagging_page(after):
        requests.append(stream.reads)
        if len(requests) == 4:
            fake.deliver(REPORT, "BO/K1/2026")
            fake.deliver(REPORT, "BO/K1/2026")
        return page(after)

    feed.page = lagging_page
    handled = []
    stream = QuietStream(thidua.testing.feed_event(REPORT, "BO/K1/2026", position=3))
    task = asyncio.create_task(subscriber._Delivery(feed, handled.append, None, "0").run(stream))
    await until(lambda: stream.reads == 2, "the next read")
    assert [event.position for event in handled] == [1, 2, 3]
    await stop(task)


def follow(cursor_file):
    words = [
        "follow",
        "--url",
        "http://thidua.invalid",
        "--once",
        "--cursor-file",
        str(cursor_file),
    ]
    return CliRunner().invoke(events.app, words)


@pytest.mark.usefixtures("feed")
@pytest.mark.parametrize("has_target", [True, False])
def test_a_cursor_file_that_is_a_link_stays_one(tmp_path, has_target):
    target = tmp_path / "lasting" / "cursor"
    target.parent.mkdir()
    if has_target:
        target.write_text("0\r\n", encoding="utf-16")
    link = tmp_path / "cursor.txt"
    link.symlink_to("lasting/cursor")
    assert follow(link).exit_code == 0
    assert link.is_symlink()
    assert target.read_text() == "1"


def test_an_empty_cursor_file_is_named_and_nothing_is_delivered(feed, tmp_path):
    file = tmp_path / "cursor.txt"
    file.write_text("\n")
    with pytest.raises(thidua.RejectError, match=r"cursor\.txt.*is empty"):
        subscriber._Delivery(feed, print, file, "0")
    done = follow(file)
    assert (done.exit_code, done.stdout) == (3, "")
    assert "is empty" in done.stderr


@pytest.mark.usefixtures("feed")
def test_a_second_user_of_a_cursor_file_is_warned_and_goes_on(tmp_path):
    file = tmp_path / "cursor.txt"
    warnings = []
    with CursorFile(file).claimed(warnings.append):
        second = follow(file)
    assert "another process uses this cursor file" in second.stderr
    assert second.exit_code == 0
    with CursorFile(file).claimed(warnings.append):
        assert warnings == []


@pytest.mark.usefixtures("feed")
def test_no_cursor_is_saved_while_standard_output_is_closed(tmp_path, monkeypatch):
    monkeypatch.setattr(sys, "stdout", None)
    with pytest.raises(OSError, match="stdout"):
        follow_module.follow_events(
            url="http://thidua.invalid", once=True, cursor_file=tmp_path / "c"
        )
    assert not (tmp_path / "c").exists()


@pytest.mark.usefixtures("feed")
def test_a_reader_that_leaves_does_not_pass_for_a_lost_history(monkeypatch):
    reading, writing = os.pipe()
    os.close(reading)
    with os.fdopen(writing, "w") as pipe:
        monkeypatch.setattr(sys, "stdout", pipe)
        with pytest.raises(typer.Exit) as raised:
            follow_module.follow_events(url="http://thidua.invalid", once=True)
    assert raised.value.exit_code == 141


@pytest.mark.skipif(
    sys.platform != "linux", reason="only Linux tells a pipe's writer what is unread"
)
def test_lines_that_a_pipes_reader_leaves_behind_are_not_delivered(monkeypatch):
    reading, writing = os.pipe()
    with os.fdopen(writing, "w") as pipe:
        monkeypatch.setattr(sys, "stdout", pipe)
        pipe_module.write_lines([b"one", b"two"])
        os.read(reading, len(b"one\n"))
        os.close(reading)
        with pytest.raises(BrokenPipeError):
            pipe_module.await_reader(writing)


@pytest.mark.skipif(
    sys.platform != "linux", reason="only Linux tells a pipe's writer what is unread"
)
def test_a_pipes_cursor_passes_a_page_only_once_the_reader_has_taken_a_later_one(monkeypatch):
    monkeypatch.setattr(pipe_module, "_POLLS", 1)
    reading, writing = os.pipe()
    with os.fdopen(writing, "w") as pipe, os.fdopen(reading, "rb", buffering=0) as reader:
        monkeypatch.setattr(sys, "stdout", pipe)
        delivered = pipe_module.DeliveredCursor("latest")

        def saved_after(cursor, *lines, is_read=True):
            pipe_module.write_lines(lines)
            if lines and is_read:
                reader.read(100)
            delivered.note_page(cursor, is_empty=not lines)
            return delivered.cursor

        assert saved_after("1") == "1"
        assert saved_after("2", b"a") == "1"
        assert saved_after("3") == "1"
        assert saved_after("4", b"b", is_read=False) == "1"
        assert saved_after("5", b"c") == "2"
        assert saved_after("6", b"d") == "5"


@pytest.mark.usefixtures("feed")
def test_a_pipes_reader_learns_of_a_restore_of_the_lines_that_are_repeated(
    fake, tmp_path, monkeypatch
):
    file = tmp_path / "cursor.txt"
    monkeypatch.setattr(Feed, "close", lambda _: None)
    monkeypatch.setattr(pipe_module, "_output_pipe", lambda: 1)
    monkeypatch.setattr(pipe_module, "await_reader", lambda _: True)
    fake.deliver(REPORT, "BO/K1/2026")
    first, repeated = follow(file), follow(file)
    assert (len(first.stdout.splitlines()), repeated.stdout) == (2, first.stdout)

    fake.restore(1)
    fake.deliver(REPORT, "BO/K1/2026")

    assert [(done.exit_code, done.stdout) for done in (follow(file), follow(file))] == [(1, "")] * 2
    file.write_text("0")
    assert len(follow(file).stdout.splitlines()) == 3
