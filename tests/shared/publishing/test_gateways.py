"""Only the product's own answer is a verdict, and a wrong clock is named."""

from email.utils import formatdate

import httpx
import pytest

from tests.shared.publishing.pretend import KEY, ORIGIN, PretendDoor, client, queue
from tests.support.clock import unix_time
from thidua.client.answers import wrong_clock
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.feed import Feed, FeedRequestError, FeedUnavailableError
from thidua.client.outbox import State
from thidua.language import Language, in_language
from thidua.refusals import Code, problem

BODIES = [
    b'{"message": "slow down", "code": "BUSY", "retryable": false}',
    b'{"type": "about:blank", "code": "X", "position": 3, "results": [], "status": "pending"}',
    b"[]",
    b"<h1>Sign in</h1>",
]
REPORTED_AT_ONCE = [302, 401, 403, 404, 413]
STATUSES = [*REPORTED_AT_ONCE, 200, 400, 410, 422, 429, 502]


def door_behind(respond):
    door = DoorClient("http://door.test")
    door._http = httpx.Client(base_url=door.url, transport=httpx.MockTransport(respond))
    return door


def hours_ago(hours):
    return {"date": formatdate(unix_time(-hours * 3600), usegmt=True)}


def members_only(hours):
    headers = {"www-authenticate": "Thidua-Access", **hours_ago(hours)}
    return lambda _: httpx.Response(401, json=problem(Code.SIGN_IN_REQUIRED), headers=headers)


@pytest.mark.parametrize("status", STATUSES)
@pytest.mark.parametrize("body", BODIES)
def test_a_gateways_answer_leaves_an_event_queued_and_is_reported(tmp_path, status, body):
    def respond(request):
        if request.url.path.endswith("/head"):
            return httpx.Response(200, json={"kid": "SOA/1", "heads": {}})
        return httpx.Response(status, content=body)

    sender = client(tmp_path, door_behind(respond))
    number = queue(sender, "units", "a")

    [reason] = sender.flush(patience=5).held.values()

    assert sender.outbox.item(number).state is State.SIGNED
    assert f"http://door.test: HTTP {status}" in reason
    assert (sender.clock() == 0) == (status in REPORTED_AT_ONCE)


@pytest.mark.parametrize("status", STATUSES)
@pytest.mark.parametrize("body", BODIES)
def test_a_gateways_answer_gives_the_feed_no_page_and_loses_no_history(status, body):
    gateway = httpx.MockTransport(lambda _: httpx.Response(status, content=body))
    expected = FeedRequestError if status in REPORTED_AT_ONCE else FeedUnavailableError
    with pytest.raises(expected, match=f"HTTP {status}"):
        next(Feed("http://site.test", transport=gateway).follow(wait=False))


def test_a_flush_resumes_only_an_event_that_a_gateways_answer_had_marked_as_rejected(tmp_path):
    door = PretendDoor()
    door.never = {"own"}
    sender = client(tmp_path, door)
    wrongly, rightly = queue(sender, "units", "gateway"), queue(sender, "pledges", "own")
    sender.outbox.sign([sender.outbox.item(wrongly)], sender.publisher)
    sender.outbox.stick(wrongly, {"message": "slow down"})
    sender.flush()
    door.never.clear()
    sender.flush()

    states = [sender.outbox.item(number).state for number in (wrongly, rightly)]
    assert states == [State.RECORDED, State.STUCK]


@pytest.mark.parametrize(
    ("hours", "words"), [(7, "7 h 0 min ahead of"), (-2.5, "2 h 30 min behind")]
)
def test_a_denied_session_names_a_wrong_clock_to_publishers_and_readers(tmp_path, hours, words):
    sender = client(tmp_path, door_behind(members_only(hours)))
    queue(sender, "units", "a")
    proof = ClientProof(access=Publisher(ORIGIN, "/units/SOA", "SOA/1", KEY).session)
    feed = Feed("http://site.test", proof=proof, transport=httpx.MockTransport(members_only(hours)))

    assert words in sender.flush().held["units"]
    with pytest.raises(FeedRequestError) as denied:
        feed.page()
    assert words in denied.value.diagnostics()


def test_a_right_clock_is_not_blamed_for_a_denial(tmp_path):
    sender = client(tmp_path, door_behind(members_only(0)))
    queue(sender, "units", "a")
    assert sender.flush().held == {"units": "SIGN_IN_REQUIRED"}


@pytest.mark.parametrize("date", ["", "yesterday", "Mon, 99 Foo 99999 25:00:00 GMT"])
def test_an_unreadable_date_says_nothing_about_the_clock(date):
    assert wrong_clock(httpx.Response(200, headers={"date": date})) is None
    warning = wrong_clock(httpx.Response(200, headers=hours_ago(1)))
    assert "nhanh hơn máy chủ 1 giờ" in in_language(warning, Language.VI)
