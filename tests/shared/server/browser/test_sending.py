"""What was signed in the browser is recorded once, whatever cuts the line, closes the lid or uses the key elsewhere."""

from datetime import timedelta
from typing import Any, Final

import pytest
lazy from playwright.sync_api import Page

from tests.shared.server.browser.door import Chains, Door
from tests.shared.server.browser.sending import (
    KID,
    ORIGIN,
    ROOT,
    door,
    event,
    open_key,
    page,
    script,
)
from tests.support.clock import real_now
from thidua.refusals import Code, problem
from thidua.signing import parse_jws

__all__ = ["door", "page"]

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]


SIGN: Final = """
const signer = await keys.openStoredKey(root);
try {
  return { receipt: await sending.signAndSend({ door: "", origin, event }, signer) };
} catch (error) {
  return { name: error.name, code: error.problem?.code ?? String(error), fix: error.problem?.fix_vi };
}
"""
SETTLE: Final = (
    "return sending.settlePending({ door: '', origin }, await keys.openStoredKey(root));"
)


def sign(page: Page, said: dict[str, Any]) -> Any:
    return script(page, SIGN, root=ROOT, origin=ORIGIN, event=said)


def settle(page: Page) -> Any:
    return script(page, SETTLE, root=ROOT, origin=ORIGIN)


def look(page):
    """Open the desk, and return what it reports of each event."""
    watch = """
    const results = [];
    await sending.watchPending({ door: "", origin }, () => null, (found) => results.push(...found));
    return results.map(({ event, problem }) => [event.id, problem?.code ?? "recorded"]);
    """
    return script(page, watch, origin=ORIGIN)


def lose(page, door, *events):
    for one in events:
        assert "receipt" in sign(page, one)
    door.chains = Chains(door.chains.keys)


def ids(door: Door) -> list[str]:
    return [envelope.id for envelope in door.chains.events]


def test_an_event_is_signed_sent_and_has_its_receipt(page: Page, door: Door) -> None:
    assert sign(page, event("e-1"))["receipt"]["position"] == 1
    assert sign(page, event("e-1"))["receipt"]["position"] == 1
    assert sign(page, event("e-2"))["receipt"]["position"] == 2
    assert ids(door) == ["e-1", "e-2"]


def test_requests_to_the_door_carry_the_cookie_of_a_login_proxy(page: Page) -> None:
    page.evaluate("document.cookie = 'login=1; path=/'")
    with page.expect_request("**/v1/events") as sent:
        sign(page, event("e-1"))
    assert sent.value.header_value("cookie") == "login=1"


def test_an_event_whose_answer_was_lost_is_found_after_the_page_was_closed(
    page: Page, door: Door
) -> None:
    def losing(path: str, body: bytes) -> Any:
        if path != "/v1/events":
            return None
        door.chains.take(body)
        return 502, None

    door.turn = losing
    told = sign(page, event("e-1"))
    assert (told["name"], told["code"]) == ("Unanswered", "ANSWER_PENDING")
    assert "Đừng nhập lại" in told["fix"]
    page.goto(door.url)
    door.turn = None
    [found] = settle(page)

    assert (found["event"]["id"], found["receipt"]["position"]) == ("e-1", 1)
    assert settle(page) == []
    assert ids(door) == ["e-1"]


def test_while_the_door_cannot_store_anything_the_same_bytes_wait_and_go_first(
    page: Page, door: Door
) -> None:
    busy = problem(Code.BUSY, {"seconds": 2})
    door.turn = lambda path, _: (503, busy) if path == "/v1/events" else None
    assert sign(page, event("e-1"))["code"] == "ANSWER_PENDING"
    assert sign(page, event("e-2"))["code"] == "ANSWER_PENDING"
    assert len(set(door.bodies)) == 1
    door.turn = None

    assert sign(page, event("e-2"))["receipt"]["position"] == 2
    assert ids(door) == ["e-1", "e-2"]


def test_a_page_that_stays_open_sends_again_by_itself_once_the_line_is_back(
    page: Page, door: Door
) -> None:
    door.turn = lambda path, _: (502, None) if path == "/v1/events" else None
    sign(page, event("e-1"))
    watching = (
        "window.told = []; const open = () => keys.openStoredKey(root);"
        "await sending.watchPending({ door: '', origin }, open, (all) => window.told.push(...all)); return 0;"
    )
    script(page, watching, root=ROOT, origin=ORIGIN)
    assert page.evaluate("told.map((one) => one.waiting)") == [True]
    door.turn = None
    page.evaluate("dispatchEvent(new Event('online'))")
    page.wait_for_function("() => told.at(-1).receipt?.position === 1")
    assert ids(door) == ["e-1"]


def resend(page, event_id):
    body = "await lostEvents.resendLost(origin, id, kid);"
    script(page, body, origin=ORIGIN, id=event_id, kid=KID)
    return settle(page)


def test_a_lost_event_is_reported_until_it_is_given_up_and_never_sent_by_itself(page, door):
    lose(page, door, event("a"), event("b"))
    for _ in range(2):
        assert sorted(look(page)) == [["a", "LOST_IN_RESTORE"], ["b", "LOST_IN_RESTORE"]]
    assert "receipt" in sign(page, event("new"))
    assert ids(door) == ["new"]

    script(page, 'await lostEvents.dismissLost(origin, "a");', origin=ORIGIN)
    assert look(page) == [["b", "LOST_IN_RESTORE"]]


def test_a_resent_event_is_signed_anew_with_its_first_time_and_id(page, door):
    sign(page, event("a"))
    [first] = door.chains.events
    lose(page, door)
    sign(page, event("new"))

    [told] = resend(page, "a")

    assert told["receipt"]["position"] == 2
    assert (door.chains.events[1].id, door.chains.events[1].time) == ("a", first.time)
    assert look(page) == []


def test_a_refused_resending_stays_on_the_desk(page, door):
    lose(page, door, event("a"))
    look(page)
    door.chains.refuse = lambda *_: problem(Code.DEADLINE_PASSED)
    resend(page, "a")
    assert look(page) == [["a", "DEADLINE_PASSED"]]


def test_an_event_that_a_later_recovery_put_back_is_no_longer_lost(page, door):
    lose(page, door, event("a"))
    assert look(page) == [["a", "LOST_IN_RESTORE"]]
    door.chains.take(door.bodies[0])
    assert look(page) == []


def test_a_loss_in_one_service_is_found_although_a_later_event_of_another_came_back(page, door):
    vote = {"type": "thidua.ballots.vote-cast.v1", "subject": "BVHTTDL/BGPB/2020"}
    vote["data"] = {"ballot": "b", "marks": {"LCA": "yes"}}
    lose(page, door, event("a"), event("b") | vote)
    back = f"/v1/receipts/{parse_jws(door.bodies[1]).hash}"
    door.turn = lambda path, _: (200, {"position": 1}) if path == back else None
    assert look(page) == [["a", "LOST_IN_RESTORE"]]


def test_a_lost_event_that_release_0_14_left_pending_is_not_sent_either(page, door):
    lose(page, door, event("a"))
    as_before = """
    const [item] = await store.everything("outbox");
    await store.keep("outbox", { ...item, state: "waiting", token, wasLost: true, told: false });
    """
    script(page, as_before, token=door.bodies[0].decode())
    assert (look(page), ids(door)) == ([["a", "LOST_IN_RESTORE"]], [])


def test_a_lost_withholding_must_be_entered_again_because_positions_have_changed(page, door):
    withholding = {
        "type": "thidua.units.text-withheld.v1",
        "data": {"position": 7, "reason": "Có số điện thoại"},
    }
    lose(page, door, event("a") | withholding, event("b"))
    look(page)
    offers = {one["event"]["id"]: one["canResend"] for one in settle(page)}
    assert offers == {"a": False, "b": True}


def test_a_machine_whose_clock_is_wrong_signs_with_the_doors_time(page: Page, door: Door) -> None:
    page.evaluate("const now = Date.now; Date.now = () => now() - 3 * 86_400_000; 0")
    open_key(page, door)
    sign(page, event("e-1"))
    [recorded] = door.chains.events
    assert abs(recorded.time - real_now()) < timedelta(minutes=5)


def test_without_a_line_nothing_is_signed_and_that_is_said(page: Page, door: Door) -> None:
    door.turn = lambda *_: (502, None)
    told = sign(page, event("e-1"))
    assert (told["name"], told["code"], door.bodies) == ("Unanswered", "DOOR_AWAY", [])


def test_an_event_that_waits_for_the_second_place_says_so_and_stays_in_the_outbox(page, door):
    pending = (202, {"status": "pending", "waits_for": "commit-point"})
    door.turn = lambda path, _: pending if path == "/v1/events" else None
    told = sign(page, event("e-1"))
    assert (told["code"], "người vận hành" in told["fix"]) == ("ANSWER_PENDING", True)

    door.turn = None
    assert [one["receipt"]["position"] for one in settle(page)] == [1]


def test_two_tabs_with_one_key_take_turns(page: Page, door: Door) -> None:
    many = "window.done = Promise.all(events.map((event) => sending.signAndSend({ door: '', origin, event }, signer)));"
    opened = "const signer = await keys.openStoredKey(root);"
    tabs = (page, page.context.new_page())
    for index, tab in enumerate(tabs):
        tab.goto(door.url)
        events = [event(f"t{index}-{number}") for number in range(6)]
        script(tab, f"{opened} {many} return 0;", root=ROOT, origin=ORIGIN, events=events)
    for tab in tabs:
        assert tab.evaluate("done.then((all) => all.length)") == 6
    assert sorted(ids(door)) == sorted(f"t{tab}-{number}" for tab in (0, 1) for number in range(6))


@pytest.mark.parametrize("stale", [{"seq": 0, "hash": None}, {"seq": 7, "hash": "A" * 43}])
def test_a_number_that_another_machine_used_is_signed_anew_under_the_same_id(
    page: Page, door: Door, stale: dict[str, Any]
) -> None:
    sign(page, event("e-1"))
    heads = iter([stale])

    def behind(path: str, _body: bytes) -> Any:
        head = next(heads, None) if path.endswith("/head") else None
        return None if head is None else (200, {"heads": {"units": head}})

    door.turn = behind
    assert sign(page, event("e-2"))["receipt"]["position"] == 2
    assert ids(door) == ["e-1", "e-2"]
    assert len(door.bodies) == 3


def test_an_overtaken_event_waits_for_its_key_and_is_then_signed_again(
    page: Page, door: Door
) -> None:
    door.turn = lambda path, _: (503, None) if path == "/v1/events" else None
    sign(page, event("e-1"))
    other = event("elsewhere")
    door.turn = None
    # The same key on another machine, which knows nothing of what waits here.
    took = script(
        page,
        "const signer = await keys.openStoredKey(root);"
        "const { signEvent } = await import('/signing.js');"
        "const head = { seq: 0, hash: '47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU' };"
        "const { token } = await signEvent(signer, head, { origin, ...other });"
        "return (await fetch('/v1/events', { method: 'POST', body: token })).status;",
        root=ROOT, origin=ORIGIN, other=other,
    )  # fmt: skip
    assert took == 200
    script(page, "await keys.closeKey(root); return 0;", root=ROOT)

    [waiting] = settle(page)
    assert (waiting["waiting"], waiting["problem"]["code"]) == (True, "SIGN_AGAIN")
    open_key(page, door)
    [found] = settle(page)

    assert found["receipt"]["position"] == 2
    assert ids(door) == ["elsewhere", "e-1"]


def test_a_form_changed_after_signing_is_not_taken_for_what_was_recorded(
    page: Page, door: Door
) -> None:
    sign(page, event("e-1"))
    told = sign(page, event("e-1", role_vi="Phó Giám đốc"))
    assert (told["name"], told["code"]) == ("Refused", "SIGNED_BEFORE")
    assert ids(door) == ["e-1"]


def test_a_refused_event_is_mended_and_sent_again_under_its_id(page: Page, door: Door) -> None:
    refusal = problem(Code.DEADLINE_PASSED, {"deadline": "2026-01-01T00:00:00.000Z"})
    door.chains.refuse = lambda _kid, data: refusal if data.role_vi == "Giám đốc" else None
    assert sign(page, event("e-1"))["code"] == "DEADLINE_PASSED"
    assert sign(page, event("e-1", role_vi="Phó Giám đốc"))["receipt"]["position"] == 2
