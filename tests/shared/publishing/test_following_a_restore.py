"""How a consumer learns where to go on after a restore."""

import asyncio
import shutil

import httpx
import pytest

import thidua
from tests.docs.markdown_pages import python_blocks
from tests.support.waiting import until
from tests.tools.backing_up.houses import CYCLE
from tests.tools.running.recovery import record, root_publisher
from tests.tools.running.reporting_year import THIS_RELEASE, prepare_year, unit_of
from tests.tools.running.running import Served, succeeded
from thidua.client.feed import Feed
from thidua.client.identity import Identity
from thidua.refusals import problem

YEAR = "BO/CUM/2026"
REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")


def deliver(fake, count):
    return [fake.deliver(REPORT, YEAR, source="/units/LCA") for _ in range(count)][-1].cursor


def surviving(client, cursor):
    with pytest.raises(thidua.HistoryLostError) as raised:
        list(client.follow(after=cursor))
    return raised.value.position


def manuals_follower():
    names = {"thidua": thidua}
    [block] = [
        one for one in python_blocks("docs/integrate/python.md") if "def collect_reports" in one
    ]
    exec(block, names)
    return names["collect_reports"]


async def test_the_manuals_follower_can_be_tested_through_a_restore_with_the_fake():
    fake, collect, reports = thidua.testing.FakeClient(), manuals_follower(), {}
    deliver(fake, 5)
    async with thidua.AsyncClient(fake) as client:
        cursor = await collect(client, reports)
        fake.restore(3)
        deliver(fake, 1)
        await collect(client, reports, cursor)

    assert list(reports) == [1, 2, 3, 5]


def test_the_position_is_unknown_until_the_restore_is_declared():
    fake = thidua.testing.FakeClient()
    cursor = deliver(fake, 5)
    fake.restore(3, declared=False)
    deliver(fake, 4)
    assert surviving(fake, cursor) is None

    fake.deliver(
        thidua.events.LogRestored(position=3, reason="Mất máy chủ"), "BO", source="/authorities/BO"
    )

    assert surviving(fake, cursor) == 3
    assert [event.position for event in fake.follow(after="3")] == [4, 5, 6, 7, 8]


def test_of_two_restores_that_the_consumer_missed_the_lower_one_counts():
    fake = thidua.testing.FakeClient()
    cursor = deliver(fake, 9)
    fake.restore(3)
    deliver(fake, 4)
    fake.restore(6)
    assert surviving(fake, cursor) == 3


@pytest.mark.parametrize(("is_declared", "position"), [(True, 6), (False, None)])
def test_a_restore_that_the_consumer_has_followed_does_not_count_again(is_declared, position):
    fake = thidua.testing.FakeClient()
    deliver(fake, 4)
    fake.restore(3)
    deliver(fake, 1)
    list(fake.follow(after="3"))
    cursor = deliver(fake, 4)
    list(fake.follow(after=cursor))

    fake.restore(6, declared=is_declared)

    assert surviving(fake, cursor) == position


def test_the_fake_resends_what_its_restore_has_lost_only_on_request():
    fake = thidua.testing.FakeClient()
    for name in ("kept", "lost"):
        fake.publish(REPORT, YEAR, event_id=name)
    fake.restore(1)
    assert [event.id for event in fake.recorded] == ["kept"]
    assert [result.code for result in fake.flush()] == ["LOST_IN_RESTORE"]
    fake.flush(resend=["lost"])
    assert [(event.id, event.position) for event in fake.recorded] == [("kept", 1), ("lost", 3)]


@pytest.mark.system
@pytest.mark.extended
async def test_the_manuals_example_follows_through_a_real_restore(tmp_path):
    reports = {}

    def submit(served, summary):
        data = {"unit": "SOA", "kind": "half-year", "summary": summary}
        return record(served.url, unit_of(old), "report-submitted.v1", data, CYCLE)

    def lose_machine(old, new):
        shutil.copytree(old.data / "secrets", new.data / "secrets")
        shutil.copy(old.data / "settings.env", new.data)
        (new.data / "secrets" / "founding" / "keys" / "root.pem").unlink()
        old.kill_all()
        succeeded(new.admin("restore", tmp_path / "backup", "--reason", "Cháy máy"))
        new.port = old.port
        new.url = old.url
        new.start()

    with Served(tmp_path) as old, Served(tmp_path, "new") as new:
        prepare_year(THIS_RELEASE, old)
        old.start("--access", "public")
        kept = submit(old, "Còn")
        succeeded(old.admin("backup", tmp_path / "backup"))
        lost = [submit(old, summary) for summary in ("Mất", "Mất nữa", "Mất nốt")]
        async with thidua.AsyncClient(thidua.Client(Identity({"url": old.url}))) as client:
            following = asyncio.create_task(manuals_follower()(client, reports))
            await until(lambda: [*reports] == [kept, *lost], lambda: reports)
            await asyncio.to_thread(lose_machine, old, new)
            with pytest.raises(thidua.HistoryLostError) as raised:
                await anext(client.follow(after=str(lost[-1]), wait=False))
            assert (raised.value.position, following.done()) == (None, False)

            restored = {"position": lost[0] - 1, "reason": "Cháy máy"}
            record(new.url, root_publisher(old), "log-restored.v1", restored)
            later = submit(new, "Gửi lại")

            await until(lambda: [*reports] == [kept, later], lambda: reports)
            following.cancel()


@pytest.mark.parametrize(("end", "error"), [(6, thidua.HistoryLostError), (7, thidua.RetryError)])
def test_a_position_that_is_not_archived_is_lost_only_if_the_log_lacks_it(end, error):
    def site(request):
        if request.url.path == "/v1/status":
            return httpx.Response(200, json={"position": end})
        busy = problem(thidua.Code.BUSY, {"seconds": 1})
        return httpx.Response(503, json=busy, headers={"retry-after": "1"})

    with (
        Feed("http://thidua.invalid", transport=httpx.MockTransport(site)) as feed,
        pytest.raises(error),
    ):
        feed.page(7)


def test_a_flush_says_whether_it_has_compared_the_outbox_with_the_log():
    fake = thidua.testing.FakeClient()
    assert fake.publish(REPORT, YEAR)
    fake.restore(0, declared=False)

    with fake._open_sender(10) as sender:
        with fake.outage():
            assert list(sender.flush().uncompared) == ["units"]
        flushed = sender.flush()

    assert (flushed.uncompared, len(flushed.lost)) == ({}, 1)
