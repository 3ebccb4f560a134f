"""The page in Chromium: a vote is chosen, encrypted, signed and cast as a person would do it."""

import json
import re
from pathlib import Path
from typing import Any, Final

import pytest
from playwright.sync_api import Page, expect

from tests.ballots.page.bad_elections import CHANGES
from tests.ballots.page.desk import UNITS, Desk, desk
from tests.ballots.page.voter import NAMES, cast, choose, give, key_file
from tests.shared.server.browser.axe import barriers
from tests.shared.server.browser.door import sealed
from tests.shared.server.browser.legible import legible
from tests.shared.server.browser.password_fields import savable_fields
from tests.shared.server.browser.sign_in_codes import code_of, signing_key
from tests.shared.voting.making import appoint, chance
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, SigningKey
from thidua.voting.canonical import short_hash, written
from thidua.voting.challenge import check_challenge
from thidua.voting.credentials import open_credential
from thidua.voting.questions import approve, at_most, chair_and_deputy, on_each

pytestmark = pytest.mark.page

TEN = [f"Đơn vị số {number}" for number in range(1, 11)]


FORMS: Final[dict[str, tuple[Any, list[str], tuple[tuple[int, ...], ...]]]] = {
    "full minutes": (on_each(NAMES[:2]), ["q0-0", "q1-blank"], ((0, 1, 0), (1, 0, 0))),
    "short": ([approve("Cờ?", NAMES)], ["q0-1", "q0-3"], ((0, 1, 0, 1),)),
    "none of the short": ([approve("Cờ?", NAMES)], [], ((0, 0, 0, 0),)),
    "at most two": ([at_most("Cờ?", NAMES, 2)], ["q0-0", "q0-2"], ((0, 1, 0, 1, 0),)),
    "a name takes no opinion back": (
        [at_most("Cờ?", NAMES, 2)], ["q0-blank", "q0-2"], ((0, 0, 0, 1, 0),),
    ),
    "no opinion takes names back": (
        [at_most("Cờ?", NAMES, 2)], ["q0-0", "q0-1", "q0-blank"], ((1, 0, 0, 0, 0),),
    ),
    "chair and deputy": (
        chair_and_deputy(NAMES), ["q0-2", "q1-0"], ((0, 0, 0, 1, 0), (0, 1, 0, 0, 0)),
    ),
    "every second of ten": (
        [approve("Cờ thi đua?", TEN)], [f"q0-{one}" for one in range(0, 10, 2)], ((1, 0) * 5,),
    ),
    "one or none": ([approve("Cờ?", NAMES[:1])], ["q0-nobody"], ((0,),)),
}  # fmt: skip


@pytest.mark.parametrize("form", FORMS)
def test_a_vote_cast_in_the_browser_is_counted_as_it_was_marked(
    page: Page, tmp_path: Path, form: str
) -> None:
    questions, marked, meant = FORMS[form]
    with desk(questions) as house:
        choose(page, house, *marked)
        give(page, house, tmp_path)
        cast(page)
        [ballot] = house.held.ballots
        assert page.locator("#tracker").inner_text() == ballot.tracker
        assert "Phiếu của đơn vị đã vào hòm" in page.locator("#done-title").inner_text()
        house.held.close()
        house.held.decrypt(1)
        assert house.held.publish() == meant


def test_nothing_serious_on_any_step_of_the_vote_keeps_people_out(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:2])) as house:
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        assert barriers(page) == []
        choose(page, house, "q0-1", "q1-blank")
        assert barriers(page) == []
        give(page, house, tmp_path)
        cast(page)
        assert barriers(page) == []


@pytest.mark.parametrize("unit", UNITS)
def test_a_unit_votes_with_whatever_kind_of_key_it_has(
    page: Page, tmp_path: Path, unit: str
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-1")
        give(page, house, tmp_path, unit)
        cast(page)
        assert UNITS[unit] in page.locator("#receipt").inner_text()
        assert house.setup["roll"][list(UNITS).index(unit)]["votes"] == 1


def test_every_es256_signature_of_the_page_has_the_small_s(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        for _ in range(6):
            choose(page, house, "q0-0")
            give(page, house, tmp_path)
            cast(page)
        assert [event.sequence for event in house.events] == [1, 2, 3, 4, 5, 6]
        assert len({event.tracker for event in house.events}) == 6


def test_who_has_voted_is_told_that_the_new_vote_replaces_the_old_one(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        house.setup["roll"][0]["votes"] = 1
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        assert "sẽ thay phiếu đó" in page.locator("#status").inner_text()


def test_where_the_first_vote_counts_no_second_one_is_made(page: Page) -> None:
    with desk(on_each(NAMES[:1]), repeat="first", bound={"x_revote": "first"}) as house:
        house.setup["roll"][0]["votes"] = 1
        choose(page, house, "q0-0")
        page.locator("#code").fill(house.held.texts[0])
        expect(page.locator("#code-wrong")).not_to_be_empty()
        assert "không được thay" in page.locator("#code-wrong").inner_text()
        expect(page.locator("#ready")).to_be_hidden()


@pytest.mark.parametrize(
    ("changed", "said", "absent"),
    [
        ({}, "ít nhất 9/10 tổng số đơn vị thành viên", True),
        ({"base": "valid", "num": 1, "den": 2, "op": ">"}, "trên 1/2 số phiếu hợp lệ", False),
        ({"base": "present"}, "ít nhất 9/10 số đơn vị có mặt", False),
        ({"base": "ballots"}, "ít nhất 9/10 số phiếu thu về", False),
    ],
)
def test_the_rule_is_told_before_the_choice_and_whether_staying_away_counts_as_no(
    page: Page, changed: dict[str, Any], said: str, absent: bool
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        document = json.loads(house.setup["election"])
        text = written({**document, "x_rule": {**document["x_rule"], **changed}})
        house.setup.update(election=text, fingerprint=short_hash(text))
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        assert said in page.locator("#notes").text_content()
        assert (
            "không bỏ phiếu tính như không đồng ý" in page.locator("#notes").text_content()
        ) is absent


def test_nothing_secret_leaves_the_browser(page: Page, tmp_path: Path) -> None:
    with desk([approve("Cờ?", NAMES)]) as house:
        choose(page, house, "q0-1")
        give(page, house, tmp_path)
        page.locator("#ready summary").click()
        page.locator("#challenge").click()
        expect(page.locator("#opened")).to_be_visible()
        opened, seed = (
            page.locator("#opened-tracker").inner_text(),
            page.locator("#opened-seed").inner_text(),
        )
        expect(page.locator("#ready")).to_be_visible()
        cast(page)
        sent = "\n".join(house.requests).encode() + b"\n".join(house.bodies)
        pem = key_file(house, "LCA", tmp_path).read_text()
        code = house.held.texts[0]
        secrets = [code, code.replace("-", ""), seed, opened, str(house.held.credentials[0].secret)]
        for secret in [*secrets, *pem.splitlines()[1:-1]]:
            assert secret.encode() not in sent
        # The receipts hold only the encrypted vote that the log has too.
        [record] = page.evaluate(
            """import(new URL("store.js", document.querySelector("script[src]").src))
              .then((store) => store.everything("receipts"))"""
        )
        assert record.keys() == {"id", "origin", "token"}
        assert record["token"].encode() in house.bodies
        assert (
            page.evaluate(
                "document.getElementById('code').value + document.getElementById('key').value"
            )
            == ""
        )
        assert (
            page.evaluate("localStorage.length + sessionStorage.length + document.cookie.length")
            == 0
        )


def test_a_challenged_vote_opens_to_what_was_marked_and_is_never_cast(
    page: Page, tmp_path: Path
) -> None:
    with desk([approve("Cờ?", NAMES)]) as house:
        choose(page, house, "q0-1", "q0-2")
        give(page, house, tmp_path)
        shown = page.locator("#prepared").text_content()
        page.locator("#ready summary").click()
        page.locator("#challenge").click()
        expect(page.locator("#opened")).to_be_visible()
        expect(page.locator("#ready")).to_be_visible()
        with page.expect_download() as download:
            page.locator("#opened-file").click()
        file = json.loads(download.value.path().read_text("utf-8"))
        assert file["election"] == house.held.election.text
        assert file["choices"] == [[0, 1, 1, 0]]
        check_challenge(
            house.held.election, file["ballot"], file["choices"], bytes.fromhex(file["seed"])
        )
        assert page.locator("#opened-tracker").inner_text() == short_hash(file["ballot"]) == shown
        cast(page)
        [event] = house.events
        assert event.tracker != shown
        assert event.vote != file["ballot"]


@pytest.mark.parametrize("marked", [[], ["q0-0"], ["q1-0"]])
def test_an_unanswered_question_is_named_and_nothing_is_encrypted(
    page: Page, marked: list[str]
) -> None:
    with desk(on_each(NAMES[:2])) as house:
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        for option in marked:
            page.locator(f"#{option}").click()
        page.locator("#questions [type=submit]").first.click()
        expect(page.locator("#wrong")).to_be_visible()
        missing = [name for at, name in enumerate(NAMES[:2]) if f"q{at}-0" not in marked]
        assert (
            page.evaluate("[...document.querySelectorAll('#wrong a')].map(a => a.textContent)")
            == missing
        )
        expect(page.locator("#wrong")).to_be_focused()
        expect(page.locator("#confirm")).to_be_hidden()


def test_more_names_than_allowed_are_refused_on_the_page(page: Page) -> None:
    with desk([at_most("Cờ?", NAMES, 2)]) as house:
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        for number in range(3):
            page.locator(f"#q0-{number}").click()
        page.locator("#questions [type=submit]").first.click()
        expect(page.locator("#wrong")).to_be_visible()
        page.locator("#q0-1").click()
        page.locator("#questions [type=submit]").first.click()
        expect(page.locator("#confirm")).to_be_visible()


TWO_GROUPS: Final = ((2, 1), (3, 2))
SETUPS: Final[dict[str, tuple[dict[str, Any], str]]] = {
    "an unknown member": ({"weights": []}, "setup"),
    "another version": ({"version": 1}, "setup/version"),
    "another state": ({"state": "counting"}, "setup/state"),
    "a fingerprint of another text": ({"fingerprint": "A" * 43}, "setup/fingerprint"),
    "another ballot's name": ({"ballot": "khac"}, "setup/ballot"),
    "another cycle": ({"subject": "BVHTTDL/BGPB/2025"}, "setup/ballot"),
    "another rule of repeating": ({"repeat": "first"}, "setup/repeat"),
    "a shorter roll": ({"roll": []}, "setup/keys/0/unit"),
    "no keys list": ({"keys": None}, "setup/keys"),
    "an unknown algorithm": (
        {"keys": [{"kid": "LCA/1", "unit": "LCA", "alg": "HS256", "spki": "AA"}]}, "setup/keys/0/alg",
    ),
    "a moment that is none": ({"closes": "mai"}, "setup/closes"),
    "a matter without English": ({"matter": {"vi": "Cờ"}}, "setup/matter/en"),
    "a clock that is none": ({"clock": 7}, "setup/clock"),
    "an election that is no text": ({"election": {}}, "setup/election"),
    "no trustees": ({"trustees": "[]"}, "trustees"),
    "trustees that are no text": ({"trustees": []}, "trustees"),
}  # fmt: skip


def refused(page: Page, house: Desk, path: str) -> None:
    page.goto(house.url)
    expect(page.locator("#refused")).to_be_visible()
    assert page.locator("#refused").inner_text().splitlines()[-1].startswith(f"{path}: ")
    assert not any(
        page.locator(f"#{screen}").is_visible()
        for screen in ("choose", "confirm", "register", "done")
    )
    expect(page.locator("#refused")).to_be_focused()
    assert not [one for one in house.requests if "worker.js" in one or "/v1/" in one]


@pytest.mark.parametrize("change", SETUPS)
def test_a_malformed_setup_is_refused_by_its_place_and_nothing_is_encrypted(
    page: Page, change: str
) -> None:
    changed, path = SETUPS[change]
    with desk([approve("Cờ?", NAMES)]) as house:
        house.setup.update(changed)
        refused(page, house, path)


@pytest.mark.parametrize(
    "change", ["another group", "a key outside the subgroup", "a key of 1", "an unknown member"]
)
def test_an_election_in_another_group_or_with_a_foreign_key_is_refused(
    page: Page, change: str
) -> None:
    with desk([approve("Cờ?", NAMES)]) as house:
        text = written({**json.loads(house.setup["election"]), **CHANGES[change]})
        house.setup.update(election=text, fingerprint=short_hash(text))
        member = next(iter(CHANGES[change]))
        refused(page, house, "election" if member == "weight" else f"election/{member}")


def test_an_election_whose_key_its_trustees_do_not_hold_is_refused_in_words(page: Page) -> None:
    with desk([approve("Cờ?", NAMES)], shape=TWO_GROUPS) as house:
        _, others = appoint(TWO_GROUPS, chance(8))
        house.setup["trustees"] = others.text
        refused(page, house, "setup/trustees")
        assert (
            "không phải khóa chung của những người giữ khóa"
            in page.locator("#refused").inner_text()
        )


def test_who_can_open_the_count_is_told_before_the_choice(page: Page) -> None:
    with desk([approve("Cờ?", NAMES)], shape=TWO_GROUPS) as house:
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        assert "đủ người giữ khóa của mọi nhóm: 1/2, 2/3." in page.locator("#notes").text_content()


def test_a_roll_other_than_the_elections_is_refused(page: Page) -> None:
    with desk([approve("Cờ?", NAMES)]) as house:
        house.setup["roll"].append(
            {"unit": "SLA", "name": "Sơn La", "credential": None, "votes": 0}
        )
        refused(page, house, "setup/roll")


def test_without_a_ballot_in_the_address_the_running_ones_are_listed(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        everywhere = house.url.partition("?")[0]
        page.goto(everywhere)
        expect(page.locator("#list")).to_be_visible()
        assert "Hiện không có cuộc bỏ phiếu kín nào" in page.locator("#none").inner_text()
        names = ("subject", "ballot", "matter", "state", "authority", "cluster")
        house.running.append({name: house.setup[name] for name in names})
        page.goto(everywhere)
        expect(page.locator("#list")).to_be_visible()
        assert (
            "năm 2020 (Bộ Văn hóa, Thể thao và Du lịch): đang nhận phiếu"
            in page.locator("#running").inner_text()
        )
        legible(page, tmp_path / "0-cac-cuoc.png")
        page.locator("#running a").first.click()
        expect(page.locator("#choose")).to_be_visible()
        expect(page.locator("header")).to_contain_text("Bộ Văn hóa, Thể thao và Du lịch")
        house.running[0]["state"] = "counting"
        page.goto(everywhere)
        expect(page.locator("#refused")).to_be_visible()
        assert (
            page.locator("#refused")
            .inner_text()
            .splitlines()[-1]
            .startswith("list/running/0/state: ")
        )


@pytest.mark.usefixtures("allow_errors")
def test_a_ballot_that_is_not_there_is_said_in_words(page: Page) -> None:
    with desk([approve("Cờ?", NAMES)]) as house:
        house.setup = None  # type: ignore[assignment]
        page.goto(house.url)
        expect(page.locator("#refused")).to_be_visible()
        assert "Không lấy được cuộc bỏ phiếu này" in page.locator("#refused").inner_text()


@pytest.mark.usefixtures("allow_errors")
def test_a_worker_that_cannot_be_had_is_said_and_no_vote_is_made(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        house.missing.add("/bo-phieu/ballot.js")
        choose(page, house, "q0-0")
        page.locator("#code").fill(house.held.texts[0])
        expect(page.locator("#refused")).to_be_visible()
        assert "Trang gặp sự cố" in page.locator("#refused").inner_text()
        expect(page.locator("#ready")).to_be_hidden()


@pytest.mark.usefixtures("allow_errors")
def test_a_service_that_is_away_when_the_vote_is_cast_is_said_and_the_same_press_helps_later(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        house.missing.add("/bo-phieu/cuoc.json")
        house.turn = lambda path, _body: (502, None) if path.endswith("cuoc.json") else None
        page.locator("#send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert "chưa trả lời" in page.locator("#refused").inner_text()
        house.missing.clear()
        cast(page)
        assert len(house.events) == 1


def test_a_list_on_a_matter_is_headed_by_its_name_and_not_by_its_code(page: Page) -> None:
    with desk([approve("flag", NAMES)]) as house:
        choose(page, house, "q0-0")
        assert "Cờ thi đua của Bộ" in page.locator("#chosen").inner_text()
        assert "flag" not in page.locator("#chosen").inner_text()


def test_a_closed_box_takes_no_choice(page: Page) -> None:
    with desk([approve("Cờ?", NAMES)], state="closed") as house:
        page.goto(house.url)
        expect(page.locator("#refused")).to_be_visible()
        assert "Hòm phiếu đã đóng" in page.locator("#refused").inner_text()
        expect(page.locator("#choose")).to_be_hidden()


def test_a_box_that_closes_meanwhile_gets_no_vote(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        house.setup["state"] = "closed"
        page.locator("#send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert "Hòm phiếu đã đóng" in page.locator("#refused").inner_text()
        assert house.bodies == []


def test_an_election_exchanged_meanwhile_gets_no_vote(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house, desk(on_each(NAMES[:2])) as other:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        house.setup = other.setup
        page.locator("#send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert (
            page.locator("#refused").inner_text().splitlines()[-1].startswith("setup/fingerprint: ")
        )
        assert house.bodies == []


@pytest.mark.parametrize("letter", [0, 8, 18])
def test_a_mistyped_code_is_said_at_the_field_and_encrypts_nothing(page: Page, letter: int) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        code = house.held.texts[0]
        page.locator("#code").fill(
            code[:letter] + ("3" if code[letter] != "3" else "4") + code[letter + 1 :]
        )
        expect(page.locator("#code-wrong")).not_to_be_empty()
        assert "gõ chưa đúng" in page.locator("#code-wrong").inner_text()
        expect(page.locator("#ready")).to_be_hidden()
        page.locator("#send").click()
        expect(page.locator("#code")).to_be_focused()
        assert house.bodies == []


def test_a_code_is_taken_with_spaces_or_without_dashes(page: Page) -> None:
    with desk(on_each(NAMES[:1])) as house:
        for joint in ("", " ", "-"):
            choose(page, house, "q0-0")
            page.locator("#code").fill(house.held.texts[0].replace("-", joint))
            expect(page.locator("#ready")).to_be_visible()


def test_a_code_of_another_election_is_refused(page: Page) -> None:
    with desk(on_each(NAMES[:1])) as house:
        house.setup["roll"][0]["credential"] = house.setup["roll"][1]["credential"][::-1].lstrip(
            "0"
        )
        choose(page, house, "q0-0")
        page.locator("#code").fill(house.held.texts[0])
        expect(page.locator("#code-wrong")).not_to_be_empty()
        assert "không có trong danh sách" in page.locator("#code-wrong").inner_text()
        expect(page.locator("#ready")).to_be_hidden()


def _encrypted(_house: Desk) -> bytes:
    return b"-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n"


KEYS: Final[dict[str, Any]] = {
    "another unit's": (lambda house: house.keys["HGI/ban-phieu"].to_pem(), "hai đơn vị khác nhau"),
    "an unregistered one": (
        lambda _house: SigningKey.generate(Algorithm.ES256).to_pem(), "trong danh sách",
    ),
    "a damaged encrypted one": (_encrypted, "PKCS #8"),
    "a damaged one": (
        lambda house: house.keys["LCA/ban-phieu"].to_pem().replace(b"M", b"N", 1), "PKCS #8",
    ),
    "a picture": (lambda _house: bytes(range(256)), "PKCS #8"),
    "an empty file": (lambda _house: b"", "PKCS #8"),
}  # fmt: skip


@pytest.mark.parametrize("which", KEYS)
def test_a_key_file_that_does_not_fit_is_said_at_the_field_and_nothing_is_sent(
    page: Page, tmp_path: Path, which: str
) -> None:
    make, said = KEYS[which]
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        path = tmp_path / "other.pem"
        path.write_bytes(make(house))
        page.locator("#key").set_input_files(path)
        if make is _encrypted:
            # The field for its passphrase moves the button down.
            expect(page.locator("#key-words")).to_be_visible()
        page.locator("#send").click()
        expect(page.locator("#key-wrong")).not_to_be_empty()
        assert said in page.locator("#key-wrong").inner_text()
        expect(page.locator("#key")).to_be_focused()
        assert house.bodies == []


def test_a_unit_votes_with_a_key_under_a_passphrase(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        path = tmp_path / "sealed.pem"
        path.write_bytes(sealed(house.keys["LCA/ban-phieu"], "bốn từ dễ nhớ"))
        page.locator("#key").set_input_files(path)
        expect(page.locator("#key-words")).to_be_visible()
        page.locator("#key-words").fill("ba từ dễ nhớ")
        assert savable_fields(page) == ["key-code", "check-key-code"]
        page.locator("#send").click()
        expect(page.locator("#key-wrong")).not_to_be_empty()
        assert "Sai câu mật khẩu" in page.locator("#key-wrong").inner_text()
        expect(page.locator("#key-words")).to_be_focused()
        assert house.events == []
        page.locator("#key-words").clear()
        page.keyboard.insert_text("bốn từ dễ nhớ")
        cast(page)
        assert len(house.events) == 1


def test_a_sign_in_code_signs_with_the_key_of_the_unit_that_votes(
    page: Page, tmp_path: Path
) -> None:
    code = code_of(bytes(range(16)))
    with desk(on_each(NAMES[:1])) as house:
        for number, listed in enumerate(reversed(house.setup["keys"])):
            key = signing_key(code, house.setup["root"], number)
            house.keys[listed["kid"]] = key
            listed.update(alg="ES256", spki=key.verifying_key.spki)
        choose(page, house, "q0-0")
        page.locator("#code").fill(house.held.texts[0])
        expect(page.locator("#ready")).to_be_visible()
        for wrong, message in (
            (f"9{code[1:]}", "Nhóm thứ 1"),
            (code_of(bytes(16)), "không có khóa ký"),
        ):
            page.locator("#key-code").fill(wrong)
            page.locator("#send").click()
            expect(page.locator("#key-wrong")).to_contain_text(message)
        legible(page, tmp_path / "vote.png")
        page.locator("#key-code").fill(code)
        cast(page)
        assert [row["unit"] for row in house.setup["roll"] if row["votes"]] == ["LCA"]
        expect(page.locator("#key-code")).to_have_value("")


@pytest.mark.usefixtures("allow_errors")
def test_a_vote_whose_answer_was_lost_is_sent_again_and_counts_once(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        lost = house.lose_the_next_answer()
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        page.locator("#send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert "không thành hai phiếu" in page.locator("#refused").inner_text()
        cast(page)
        assert len(house.events) == 1
        assert house.bodies.count(lost[0]) == 1


@pytest.mark.parametrize(
    ("told", "code"), [((4, "A" * 43), "CHAIN_EXPECTED"), ((0, None), "CHAIN_FORK")]
)
def test_an_event_of_the_same_key_in_between_only_signs_the_vote_anew(
    page: Page, errors: list[str], tmp_path: Path, told: tuple[int, str | None], code: str
) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        cast(page)
        answered: list[Any] = []

        def behind(path: str, body: bytes) -> tuple[int, dict[str, Any]] | None:
            if path.endswith("/head") and not answered:
                answered.append(path)
                return 200, {"heads": {"ballots": dict(zip(("seq", "hash"), told, strict=True))}}
            if path == "/v1/events":
                answered.append(house.take(body))
                return answered[-1]
            return None

        house.turn = behind
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        errors.clear()
        page.locator("#send").click()
        expect(page.locator("#done")).to_be_visible()
        # That the first was not taken is an HTTP error, which Chromium notes by itself.
        assert all("409" in fault for fault in errors)
        errors.clear()
        assert answered[1][1]["code"] == code
        assert len(house.events) == 2


@pytest.mark.usefixtures("allow_errors")
def test_a_refusal_of_the_service_is_shown_in_its_own_words(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        refusal = problem(Code.DEADLINE_PASSED, {"deadline": "2026-01-01T00:00:00.000Z"})
        house.turn = lambda path, _body: (
            (422, {**refusal, "outcome": "refused"}) if path == "/v1/events" else None
        )
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        page.locator("#send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert refusal["title_vi"] in page.locator("#refused").inner_text()
        assert "DEADLINE_PASSED" in page.locator("#refused").inner_text()
        expect(page.locator("#done")).to_be_hidden()


def test_a_receipt_that_names_another_tracker_is_said_and_is_no_success(
    page: Page, tmp_path: Path
) -> None:
    with desk(on_each(NAMES[:1])) as house:

        def other(path: str, body: bytes) -> tuple[int, dict[str, Any]] | None:
            if path != "/v1/events":
                return None
            status, receipt = house.take(body)
            return status, {**receipt, "tracker": "A" * 43}

        house.turn = other
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        page.locator("#send").click()
        expect(page.locator("#refused")).to_be_visible()
        assert "Biên nhận không mang mã tra cứu" in page.locator("#refused").inner_text()
        assert house.events[0].tracker in page.locator("#refused").inner_text()
        expect(page.locator("#done")).to_be_hidden()


def test_a_vote_that_is_still_being_judged_is_waited_for(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        told: dict[str, dict[str, Any]] = {}

        def slow(path: str, body: bytes) -> tuple[int, dict[str, Any]] | None:
            if path == "/v1/events":
                _, receipt = house.take(body)
                told[f"/v1/receipts/{receipt['hash']}"] = receipt
                return 202, {"hash": receipt["hash"], "status": "pending"}
            return (200, told[path]) if path in told else None

        house.turn = slow
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        cast(page)
        assert len(house.events) == 1


def test_a_name_that_looks_like_a_program_is_shown_and_never_run(page: Page) -> None:
    name = "<img src=x onerror=document.title='run'><script>document.title='run'</script>"
    with desk([approve(name, [name, "B"])]) as house:
        choose(page, house, "q0-0")
        assert name in page.locator("#chosen").inner_text()
        assert "run" not in str(page.title())


@pytest.mark.usefixtures("allow_errors")
def test_without_a_secure_connection_nothing_is_asked_for(page: Page) -> None:
    with desk(on_each(NAMES[:1])) as house:
        page.goto(house.url.replace("127.0.0.1", "so.example.vn"))
        expect(page.locator("#refused")).to_be_visible()
        assert "https" in page.locator("#refused").inner_text()
        assert not any(page.locator(f"#{screen}").is_visible() for screen in ("choose", "confirm"))


def test_a_unit_makes_and_registers_its_code_before_the_opening(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1]), state="registering") as house:
        page.goto(house.url)
        expect(page.locator("#register")).to_be_visible()
        page.locator("#enrol-key").set_input_files(key_file(house, "HGI", tmp_path))
        page.locator("#enrol-send").click()
        expect(page.locator("#replaced")).to_be_visible()
        assert house.events == []
        page.locator("#enrol-send").click()
        page.locator("#made summary").click()
        code = page.locator("#made-code").inner_text()
        [event] = house.events
        group, uuid = house.held.election.group, house.held.election.uuid
        assert event.credential == str(open_credential(group, uuid, code).public)
        assert code.encode() not in b"".join(house.bodies)


def test_a_vote_is_cast_by_keyboard_alone_in_the_order_that_is_read(
    page: Page, tmp_path: Path
) -> None:
    with desk([*on_each(NAMES[:1]), approve("Cờ?", NAMES)]) as house:
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        expect(page.locator("#choose-title")).to_be_focused()
        page.keyboard.press("Tab")
        expect(page.locator("#q0-0")).to_be_focused()
        page.keyboard.press("ArrowDown")
        assert page.locator("#q0-1").is_checked()
        for number in range(4):
            page.keyboard.press("Tab")
            expect(page.locator(f"#q1-{number}")).to_be_focused()
        page.keyboard.press("Space")
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
        expect(page.locator("#confirm")).to_be_visible()
        expect(page.locator("#confirm-title")).to_be_focused()
        page.keyboard.press("Tab")
        expect(page.locator("#code")).to_be_focused()
        page.keyboard.insert_text(house.held.texts[0])
        expect(page.locator("#ready")).to_be_visible()
        page.keyboard.press("Tab")
        expect(page.locator("#key-code")).to_be_focused()
        page.keyboard.press("Tab")
        expect(page.locator("#key")).to_be_focused()
        page.locator("#key").set_input_files(key_file(house, "LCA", tmp_path))
        page.keyboard.press("Tab")
        expect(page.locator("#send")).to_be_focused()
        page.keyboard.press("Enter")
        expect(page.locator("#done")).to_be_visible()
        expect(page.locator("#done-title")).to_be_focused()
        house.held.close()
        house.held.decrypt(1)
        assert house.held.publish() == ((0, 0, 1), (0, 0, 0, 1))


@pytest.mark.parametrize("width", [320, 900])
def test_every_screen_is_named_legible_and_fits_a_narrow_window(
    page: Page, tmp_path: Path, width: int
) -> None:
    page.set_viewport_size({"width": width, "height": 900})
    with desk([*on_each(NAMES[:2]), at_most("Cờ thi đua của Bộ?", NAMES, 2)]) as house:
        page.goto(house.url)
        expect(page.locator("#choose")).to_be_visible()
        page.locator("#questions [type=submit]").first.click()
        expect(page.locator("#wrong")).to_be_visible()
        legible(page, tmp_path / "1-chua-chon.png")
        choose(page, house, "q0-0", "q1-blank", "q2-1")
        give(page, house, tmp_path)
        page.locator("#ready summary").click()
        page.locator("#challenge").click()
        expect(page.locator("#opened")).to_be_visible()
        expect(page.locator("#ready")).to_be_visible()
        legible(page, tmp_path / "2-xac-nhan.png")
        cast(page)
        expect(page.locator(".qr").first).to_have_js_property("complete", True)
        legible(page, tmp_path / "3-da-bo.png")
        house.setup["state"] = "registering"
        page.goto(house.url)
        expect(page.locator("#register")).to_be_visible()
        page.locator("#enrol-key").set_input_files(key_file(house, "LCA", tmp_path))
        page.locator("#enrol-send").click()
        expect(page.locator("#replaced")).to_be_visible()
        page.locator("#enrol-send").click()
        page.locator("#made summary").click()
        legible(page, tmp_path / "4-lap-ma.png")


def test_what_happens_is_said_to_who_cannot_see_it(page: Page, tmp_path: Path) -> None:
    with desk(on_each(NAMES[:1])) as house:
        choose(page, house, "q0-0")
        give(page, house, tmp_path)
        roles = page.evaluate(
            "[...document.querySelectorAll('[role]')].map(n => n.id + ' ' + n.role)"
        )
        assert "status status" in roles
        assert {"refused alert", "wrong alert", "code-wrong alert", "key-wrong alert"} <= set(roles)
        assert "chưa bỏ" in page.locator("#status").inner_text()
        assert re.match("Bước 2/2: Xác nhận", str(page.title()))
        assert page.evaluate("document.documentElement.lang") == "vi"
