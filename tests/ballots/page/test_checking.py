"""The page in Chromium: a unit looks for its vote in the box, and says signed that it found it."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import pytest
from playwright.sync_api import Page, expect

from tests.ballots.page.desk import UNITS, Desk, desk
from tests.ballots.page.modules import page_modules
from tests.ballots.page.voter import NAMES, cast, choose, give, key_file
from tests.shared.server.browser.legible import legible
from tests.shared.server.browser.script import Script, ScriptFaultError
from thidua.contracts.secret_ballots import TrackerChecked
from thidua.refusals import Code, problem
from thidua.voting.canonical import short_hash
from thidua.voting.questions import approve, on_each

pytestmark = pytest.mark.page


def voted(page: Page, house: Desk, folder: Path, unit: str = "LCA") -> str:
    """Cast the unit's vote: its tracker, as it would be noted down."""
    choose(page, house, "q0-0")
    give(page, house, folder, unit)
    cast(page)
    return page.locator("#tracker").inner_text()


def look(page: Page, house: Desk, typed: str) -> None:
    """Come back in a new tab and look for a tracker."""
    page.goto(house.url)
    expect(page.locator("#choose")).to_be_visible()
    page.locator("#voted").click()
    expect(page.locator("#check")).to_be_visible()
    page.locator("#sought").fill(typed)
    page.locator("#look-send").click()


def said(house: Desk) -> list[TrackerChecked]:
    return [event for event in house.events if isinstance(event, TrackerChecked)]


def test_who_has_just_voted_finds_the_vote_and_confirms_it_with_one_press(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        page.locator("#look-up").click()
        expect(page.locator("#found")).to_be_visible()
        expect(page.locator("#found-title")).to_be_focused()
        assert "Phiếu có trong hòm và được tính" in page.locator("#found-title").inner_text()
        assert "Sở VHTTDL Lào Cai (LCA), lần bỏ phiếu 1" in page.locator("#found").inner_text()
        expect(page.locator("#check-key")).to_be_hidden()
        page.locator("#affirm-send").click()
        expect(page.locator("#done")).to_be_visible()
        expect(page.locator("#done-title")).to_be_focused()
        assert "Đã ghi xác nhận" in page.locator("#done-title").inner_text()
        assert said(house) == [TrackerChecked(ballot="co-thi-dua", tracker=tracker)]
        pem = key_file(house, "LCA", tmp_path).read_text().splitlines()[1:-1]
        sent = b"\n".join(house.bodies) + "\n".join(house.requests).encode()
        assert not any(line.encode() in sent for line in pem)
        assert (
            page.evaluate("localStorage.length + sessionStorage.length + document.cookie.length")
            == 0
        )


def test_who_comes_back_after_the_closing_confirms_by_keyboard_with_tracker_and_key(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path, "HGI")
        house.setup["state"] = "closed"
        page.goto(house.url)
        expect(page.locator("#check")).to_be_visible()
        assert "Hòm phiếu đã đóng" in page.locator("#refused").inner_text()
        expect(page.locator("#check-back")).to_be_hidden()
        page.keyboard.press("Tab")
        expect(page.locator("#sought")).to_be_focused()
        page.keyboard.insert_text(f" {tracker[:20]} {tracker[20:]}\n")
        page.keyboard.press("Enter")
        expect(page.locator("#found")).to_be_visible()
        expect(page.locator("#found-title")).to_be_focused()
        page.keyboard.press("Tab")
        expect(page.locator("#check-key-code")).to_be_focused()
        page.keyboard.press("Tab")
        expect(page.locator("#check-key")).to_be_focused()
        page.locator("#check-key").set_input_files(key_file(house, "HGI", tmp_path))
        page.keyboard.press("Tab")
        expect(page.locator("#affirm-send")).to_be_focused()
        page.keyboard.press("Enter")
        expect(page.locator("#done")).to_be_visible()
        assert UNITS["HGI"] in page.locator("#receipt").inner_text()
        assert said(house) == [TrackerChecked(ballot="co-thi-dua", tracker=tracker)]
        assert page.locator("#check-key").input_value() == ""


def test_a_tracker_that_is_not_in_the_box_is_said_with_whom_to_tell_and_what_to_show(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        link = page.evaluate("document.querySelector('#receipt a[download]').href")
        assert link.endswith("?signed=true")
        house.box.clear()
        look(page, house, tracker)
        expect(page.locator("#missing")).to_be_visible()
        expect(page.locator("#missing-title")).to_be_focused()
        told = page.locator("#missing").inner_text()
        for word in ("KHÔNG có phiếu nào", "vị trí 1", "Ban kiểm phiếu", "biên nhận có chữ ký"):
            assert word in told
        assert "Hòm còn mở: đơn vị bỏ lại được" in told
        command = "thidua ballot check BVHTTDL/BGPB/2026 co-thi-dua --receipt bien-nhan.jws"
        assert command in told
        expect(page.locator("#found")).to_be_hidden()
        house.setup["state"] = "closed"
        page.goto(house.url)
        expect(page.locator("#check")).to_be_visible()
        page.locator("#sought").fill(tracker)
        page.keyboard.press("Enter")
        expect(page.locator("#missing")).to_be_visible()
        assert "Hòm còn mở" not in page.locator("#missing").inner_text()
        assert said(house) == []


@pytest.mark.parametrize("typed", ["", "A" * 42, "A" * 44, "A" * 42 + "-", "mã của tôi"])
def test_what_is_no_tracker_is_said_at_the_field_and_not_looked_for(page: Page, typed: str) -> None:
    with desk(on_each(NAMES[:1])) as house:
        look(page, house, typed)
        expect(page.locator("#sought-wrong")).not_to_be_empty()
        assert "43 ký tự" in page.locator("#sought-wrong").inner_text()
        expect(page.locator("#sought")).to_be_focused()
        assert not [one for one in house.requests if "hom.json" in one]


def test_a_vote_confirmed_before_is_not_confirmed_again(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        house.box[tracker] = replace(house.box[tracker], checked=True)
        look(page, house, tracker)
        expect(page.locator("#found")).to_be_visible()
        assert "đã xác nhận phiếu này; không cần làm gì thêm" in page.locator("#found").inner_text()
        expect(page.locator("#affirm-send")).to_be_hidden()


@pytest.mark.usefixtures("allow_errors")
def test_a_vote_confirmed_meanwhile_elsewhere_is_said_as_done_and_not_as_a_fault(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        page.locator("#look-up").click()
        expect(page.locator("#found")).to_be_visible()
        house.box[tracker] = replace(house.box[tracker], checked=True)
        page.locator("#affirm-send").click()
        expect(page.locator("#affirm")).to_be_hidden()
        assert "đã xác nhận phiếu này; không cần làm gì thêm" in page.locator("#found").inner_text()
        expect(page.locator("#found-title")).to_be_focused()
        expect(page.locator("#refused")).to_be_hidden()
        assert said(house) == []


@pytest.mark.parametrize(
    ("state", "words"),
    [("replaced", "Nếu đơn vị không bỏ lại thì báo ngay"), ("void", "cuộc bỏ phiếu đã hủy")],
)
def test_only_a_vote_that_counts_is_confirmed(
    page: Page, tmp_path: Path, state: Any, words: str
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        house.box[tracker] = replace(house.box[tracker], state=state)
        look(page, house, tracker)
        expect(page.locator("#found")).to_be_visible()
        assert words in page.locator("#found").inner_text()
        expect(page.locator("#affirm-send")).to_be_hidden()


def test_a_vote_is_confirmed_with_its_own_units_key_alone(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        look(page, house, voted(page, house, tmp_path))
        expect(page.locator("#found")).to_be_visible()
        page.locator("#affirm-send").click()
        expect(page.locator("#check-key-wrong")).not_to_be_empty()
        assert "chọn tệp khóa" in page.locator("#check-key-wrong").inner_text()
        page.locator("#check-key").set_input_files(key_file(house, "HGI", tmp_path))
        page.locator("#affirm-send").click()
        expect(page.locator("#check-key-wrong")).to_contain_text("chỉ đơn vị")
        expect(page.locator("#check-key")).to_be_focused()
        assert said(house) == []
        page.locator("#check-key").set_input_files(key_file(house, "LCA", tmp_path))
        page.locator("#affirm-send").click()
        expect(page.locator("#done")).to_be_visible()
        assert len(said(house)) == 1


@pytest.mark.usefixtures("allow_errors")
def test_a_confirmation_whose_answer_was_lost_is_sent_again_and_stands_once(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        voted(page, house, tmp_path)
        page.locator("#look-up").click()
        expect(page.locator("#found")).to_be_visible()
        lost = house.lose_the_next_answer()
        page.locator("#affirm-send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert "xác nhận không thành hai lần" in page.locator("#refused").inner_text()
        page.locator("#affirm-send").click()
        expect(page.locator("#done")).to_be_visible()
        assert len(said(house)) == 1
        assert house.bodies.count(lost[0]) == 1


@pytest.mark.usefixtures("allow_errors")
def test_a_refusal_of_a_confirmation_is_shown_in_the_services_own_words(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        voted(page, house, tmp_path)
        page.locator("#look-up").click()
        expect(page.locator("#found")).to_be_visible()
        refusal = problem(Code.DEADLINE_PASSED, {"deadline": "2026-01-01T00:00:00.000Z"})
        house.turn = lambda path, _body: (
            (422, {**refusal, "outcome": "refused"}) if path == "/v1/events" else None
        )
        page.locator("#affirm-send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert refusal["title_vi"] in page.locator("#refused").inner_text()
        expect(page.locator("#done")).to_be_hidden()


def test_a_service_that_has_not_read_as_far_as_the_receipt_is_waited_for(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        voted(page, house, tmp_path)
        house.read_to = 0
        page.locator("#look-up").click()
        expect(page.locator("#status")).to_contain_text("Đang tìm")
        expect(page.locator("#missing")).to_be_hidden()
        house.read_to = None
        expect(page.locator("#found")).to_be_visible()


@pytest.mark.usefixtures("allow_errors")
def test_a_service_that_is_away_is_said_and_says_nothing_of_the_box(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        house.missing.add("/bo-phieu/hom.json")
        house.turn = lambda path, _body: (503, {}) if path.endswith("hom.json") else None
        look(page, house, tracker)
        expect(page.locator("#refused")).to_be_visible()
        assert "Chưa có trả lời" in page.locator("#refused").inner_text()
        expect(page.locator("#missing")).to_be_hidden()
        house.missing.clear()
        page.locator("#look-send").click()
        expect(page.locator("#found")).to_be_visible()
        expect(page.locator("#refused")).to_be_hidden()


def test_an_answer_that_fits_not_the_tracker_is_refused_and_nothing_is_confirmed(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        first, second = (voted(page, house, tmp_path) for _ in range(2))
        house.box[first] = house.box[second]
        look(page, house, first)
        expect(page.locator("#refused")).to_be_visible()
        assert "không khớp mã tra cứu" in page.locator("#refused").inner_text()
        assert page.locator("#refused").inner_text().splitlines()[-1].startswith("box/vote/text: ")
        assert not any(
            page.locator(f"#{part}").is_visible() for part in ("found", "missing", "affirm-send")
        )


def test_who_typed_another_tracker_no_longer_sees_what_was_found(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        look(page, house, voted(page, house, tmp_path))
        expect(page.locator("#found")).to_be_visible()
        page.locator("#sought").fill("A")
        expect(page.locator("#found")).to_be_hidden()
        page.locator("#check-back").click()
        expect(page.locator("#choose")).to_be_visible()


@pytest.mark.parametrize("width", [320, 900])
def test_what_is_found_and_what_is_not_is_named_legible_and_fits_a_narrow_window(
    page: Page, tmp_path: Path, width: int
) -> None:
    page.set_viewport_size({"width": width, "height": 900})
    with desk(on_each(NAMES[:1])) as house:
        tracker = voted(page, house, tmp_path)
        expect(page.locator(".qr").first).to_have_js_property("complete", True)
        legible(page, tmp_path / "5-da-bo.png")
        look(page, house, tracker)
        expect(page.locator("#found")).to_be_visible()
        legible(page, tmp_path / "6-co-trong-hom.png")
        page.locator("#check-key").set_input_files(key_file(house, "LCA", tmp_path))
        page.locator("#affirm-send").click()
        expect(page.locator("#done")).to_be_visible()
        legible(page, tmp_path / "7-da-xac-nhan.png")
        look(page, house, "A" * 43)
        expect(page.locator("#missing")).to_be_visible()
        legible(page, tmp_path / "8-khong-co.png")


@pytest.fixture(scope="module")
def script() -> Iterator[Script]:
    with page_modules() as running:
        yield running


@pytest.fixture(scope="module")
def box() -> dict[str, Any]:
    """What the script is asked with for a vote that is in the box."""
    house = desk([approve("Cờ?", NAMES)])
    text = house.held.cast(0, (0, 1, 0, 1)).text
    vote = {"unit": "LCA", "sequence": 1, "state": "counts", "checked": False, "text": text}
    fingerprint = house.held.election.fingerprint
    return {
        "document": {"fingerprint": fingerprint, "position": 7, "vote": vote},
        "fingerprint": fingerprint,
        "roll": {
            each["unit"]: {"name": each["name"], "credential": each["credential"]}
            for each in house.setup["roll"]
        },
        "tracker": short_hash(text),
    }


def test_a_vote_is_believed_to_be_in_the_box_when_its_text_is_the_trackers_and_its_credential_the_units(
    script: Script, box: dict[str, Any]
) -> None:
    told = script.ask("box", **box)
    assert (told["position"], told["vote"]["name"]) == (7, UNITS["LCA"])
    nothing = {**box, "document": {**box["document"], "vote": None}}
    assert script.ask("box", **nothing) == {"position": 7, "vote": None}


LIES: Final[dict[str, tuple[Callable[[dict[str, Any]], Any], str]]] = {
    "another election": (lambda told: told.update(fingerprint="A" * 43), "box/fingerprint"),
    "no position": (lambda told: told.pop("position"), "box/position"),
    "a position that is none": (lambda told: told.update(position=1.5), "box/position"),
    "an unknown member": (lambda told: told.update(size=7), "box"),
    "an unknown member of the vote": (lambda told: told["vote"].update(choice=1), "box/vote"),
    "another text": (
        lambda told: told["vote"].update(text=told["vote"]["text"].replace("1", "2", 1)),
        "box/vote/text",
    ),
    "a unit not on the roll": (lambda told: told["vote"].update(unit="XXX"), "box/vote/unit"),
    "another unit of the roll": (
        lambda told: told["vote"].update(unit="HGI"), "box/vote/credential",
    ),
    "a vote of number 0": (lambda told: told["vote"].update(sequence=0), "box/vote/sequence"),
    "an unknown state": (lambda told: told["vote"].update(state="lost"), "box/vote/state"),
    "a word for a truth value": (
        lambda told: told["vote"].update(checked="no"), "box/vote/checked",
    ),
}  # fmt: skip


@pytest.mark.parametrize("lie", LIES)
def test_an_answer_about_the_box_that_does_not_hold_is_refused_by_its_place(
    script: Script, box: dict[str, Any], lie: str
) -> None:
    change, path = LIES[lie]
    told = {**box["document"], "vote": dict(box["document"]["vote"])}
    change(told)
    with pytest.raises(ScriptFaultError) as caught:
        script.ask("box", **{**box, "document": told})
    assert caught.value.path == path


def test_a_ballot_of_another_election_is_refused_even_under_its_own_tracker(
    script: Script, box: dict[str, Any]
) -> None:
    other = desk(on_each(NAMES[:1])).held.cast(0, (0, 1, 0)).text
    told = {**box["document"], "vote": {**box["document"]["vote"], "text": other}}
    with pytest.raises(ScriptFaultError) as caught:
        script.ask("box", **{**box, "document": told, "tracker": short_hash(other)})
    assert caught.value.path == "box/vote/election_hash"


def test_a_unit_without_a_credential_has_no_vote_in_the_box(
    script: Script, box: dict[str, Any]
) -> None:
    roll = {**box["roll"], "LCA": {**box["roll"]["LCA"], "credential": None}}
    with pytest.raises(ScriptFaultError) as caught:
        script.ask("box", **{**box, "roll": roll})
    assert caught.value.path == "box/vote/credential"


def test_a_tracker_is_read_with_the_spaces_of_a_hand_and_nothing_else(script: Script) -> None:
    tracker = "DKh3ycRoeg5MC0ndLHEnI8v1hhsLoVgS49yhGcP+3m8"
    for typed in (tracker, f" {tracker}\n", " ".join(tracker)):
        assert script.ask("tracker", typed=typed)["tracker"] == tracker
    for typed in ("", tracker[1:], f"{tracker}=", tracker.replace("+", "-"), f"{tracker[1:]}é"):
        assert script.ask("tracker", typed=typed)["tracker"] is None
