"""The tables of a year behave like a spreadsheet, and tell the truth when a request fails."""

import json
import random

import pytest
from playwright.sync_api import expect

from services.portal.core.workspace.draft import parse_draft
from tests.portal.features.workspace.grid_page import YEAR, cell, open_tab, paste, put_in_draft
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    UNITS,
    day,
    new_cluster,
    scoring_table,
)
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.portal.support.sitting import PASSPHRASE
from tests.shared.server.browser.axe import barriers
from tests.support.seeds import seeds

pytestmark = pytest.mark.page

CONFERENCE = RANKED | {
    "quy-che/mau": "khoi-so",
    "quy-che/can-dang-ky": "",
    "quy-che/can-giao-uoc": "",
    "hoi-nghi/ngay": day("25/11"),
    "hoi-nghi/dia-diem": "Hội trường",
}
AGREED_ONLY = "diem?don-vi=cum-cham"


@pytest.fixture(scope="module")
def desk(tmp_path_factory):
    """A cluster without a year. No test signs, so each has only its own draft."""
    with new_cluster(tmp_path_factory.mktemp("log")).desk as desk:
        yield desk


def start(page, desk, slug, values):
    open_tab(page, desk, "quy-che")
    put_in_draft(page, values)
    open_tab(page, desk, slug)


def settle(page):
    page.locator("#tables:not([aria-busy])").wait_for()


def press(page, *keys):
    for key in keys:
        page.keyboard.press(key)


def draft_in(page):
    stored = page.evaluate(f"localStorage.getItem('thidua/draft/{AUTHORITY}/nam/{CYCLE}')")
    text = "".join(part for _, part in json.loads(stored)["fields"]) if stored else ""
    return {key: change.typed for key, change in parse_draft(text).items() if change.typed}


class Model:
    """A spreadsheet that remembers each of its earlier states whole."""

    def __init__(self, values):
        self.values, self.done, self.undone = values, [], []

    def write(self, texts):
        if any(self.values.get(key, "") != text for key, text in texts.items()):
            self.undone = []
        read = {key: text for key, text in texts.items() if text != "abc"}
        values = {key: text for key, text in (self.values | read).items() if text}
        if values != self.values:
            self.done.append(self.values)
            self.values = values

    def travel(self, source, target):
        if source:
            target.append(self.values)
            self.values = source.pop()


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(1))
def test_random_editing_leaves_the_draft_that_a_simple_model_predicts(page, desk, seed):
    table = scoring_table(("1", 40), ("2", 30), ("3", 30))
    start(page, desk, AGREED_ONLY, SET_UP | {"quy-che/bang-diem": table})
    chance, model = random.Random(seed), Model(draft_in(page))
    keys = [[f"cum-cham/{unit}/{row}" for unit in UNITS] for row in "123"]
    actions = ["type", "paste", "paste", "clear", "fill", "undo", "undo", "redo"] * 5
    chance.shuffle(actions)
    for number, action in enumerate(actions):
        top, left = chance.randrange(2), chance.randrange(3)
        rows = [row[left : left + 2] for row in keys[top : top + chance.randint(2, 3)]]
        if action in {"undo", "redo"}:
            press(
                page,
                "Control+z"
                if action == "undo"
                else chance.choice(["Control+y", "Control+Shift+z"]),
            )
            model.travel(
                *((model.done, model.undone) if action == "undo" else (model.undone, model.done))
            )
        else:
            page.locator("h2").first.click()
            cell(page, rows[0][0]).click()
        if action == "type":
            text = f"{number % 30},{number // 30 * 5}"
            page.keyboard.type(text)
            model.write({rows[0][0]: text})
        elif action == "paste":
            texts = {
                key: chance.choice(["", "abc", "7", "8,5", "9"]) for row in rows for key in row
            }
            paste(page, "".join("\t".join(texts[key] for key in row) + "\r\n" for row in rows))
            model.write(texts)
            settle(page)
        elif action == "clear":
            cell(page, rows[-1][-1]).click(modifiers=["Shift"])
            press(page, "Delete")
            model.write({key: "" for row in rows for key in row})
        elif action == "fill":
            press(page, "Shift+ArrowRight", *["Shift+ArrowDown"] * (len(rows) - 1), "Control+d")
            model.write(
                {
                    key: model.values.get(first, "")
                    for row in rows
                    for first, key in zip(rows[0], row, strict=True)
                }
            )
        assert draft_in(page) == model.values, (number, action)
    settle(page)
    shown = {key: cell(page, key).input_value() for row in keys for key in row}
    assert shown == {key: model.values.get(key, "").removesuffix(",0") for key in shown}


def test_pasted_words_tick_only_for_yes_and_undo_shows_the_cell_on_its_tab(page, desk):
    start(page, desk, "hoi-nghi", CONFERENCE)
    before, boxes = draft_in(page), page.locator('[name^="thong-nhat/bang-khen-tinh/"]')
    boxes.first.focus()
    paste(page, "Có\r\nKhông\r\ncó lẽ\r\nFALSE\r\n")
    expect(page.locator("#cell-info")).to_contain_text("(1): có lẽ. Hãy ghi Có hoặc Không")
    assert [box.is_checked() for box in boxes.all()] == [True, False, False, False]
    assert "có lẽ" not in draft_in(page).values()

    open_tab(page, desk, "diem")
    page.get_by_role("button", name="Hoàn tác").click()
    expect(boxes.first).to_be_focused()
    expect(boxes.first).to_be_in_viewport()
    assert draft_in(page) == before


def test_an_import_is_undone_and_redone_as_one_step(page, desk):
    start(page, desk, "diem", SET_UP)
    cell(page, "cum-cham/AA/1").fill("11")
    before = draft_in(page)
    page.get_by_role("link", name="Nhập từ tệp").click()
    page.locator("#dan").fill(
        "TT\tTiêu chí\tĐơn vị AA\tĐơn vị BB\n1\tTiêu chí 1\t50\t55\n2\tTiêu chí 2\t30\t35"
    )
    page.get_by_role("button", name="Đọc và xem trước").click()
    page.locator("#tiep:enabled").click()
    page.locator("body.ready").wait_for(state="attached")
    expect(cell(page, "cum-cham/BB/2")).to_have_value("35")
    press(page, "Control+z")
    expect(cell(page, "cum-cham/AA/1")).to_be_focused()
    assert draft_in(page) == before
    press(page, "Control+y")
    expect(cell(page, "cum-cham/AA/1")).to_have_value("50")


def test_a_range_is_dragged_copied_cut_and_pasted_through_the_clipboard(page, desk):
    start(page, desk, AGREED_ONLY, RANKED)
    page.context.grant_permissions(["clipboard-read"])
    cell(page, "cum-cham/AA/1").hover()
    page.mouse.down()
    cell(page, "cum-cham/BB/2").hover()
    page.mouse.up()
    assert barriers(page) == []
    press(page, "Control+x")
    assert page.evaluate("navigator.clipboard.readText()") == "50\t55\n30\t35\n"
    cell(page, "cum-cham/CC/1").click()
    press(page, "Control+v")
    expect(page.locator("tr.total").first.locator("td")).to_have_text(["100", "", "", "80", "90"])

    open_tab(page, desk, "quy-che")
    cell(page, "lanh-dao/1").focus()
    press(page, "Control+c", "ArrowUp", "Control+v")
    expect(cell(page, "lanh-dao/0")).to_have_value("BB")


def test_a_quoted_cell_with_line_breaks_is_one_value(page, desk):
    start(page, desk, "diem?don-vi=AA", SET_UP)
    cell(page, "cum-cham/AA/1").focus()
    paste(page, '50\t"Đạt ""tốt""\ncả năm"\r\n30\t"Khá"\r\n')
    assert {'Đạt "tốt"\ncả năm', '"Khá"', "50", "30"} <= set(draft_in(page).values())


def test_input_methods_keep_their_text_while_the_tables_are_redrawn(page, desk):
    start(page, desk, "hoi-nghi", CONFERENCE)
    venue, keyboard = cell(page, "hoi-nghi/dia-diem"), page.context.new_cdp_session(page)

    def redraw(date):
        """Change which cells the tab has, as another window would."""
        put_in_draft(page, {"thong-nhat/bang-khen-tinh/AA": "", "diem/ngay-chot": date})

    venue.click()
    page.keyboard.type("Ho")
    redraw("")
    settle(page)
    expect(page.locator('[name^="thong-nhat/"]')).to_have_count(0)
    press(page, "Backspace")
    page.keyboard.insert_text("ội ")
    with page.expect_response(lambda response: response.request.method == "POST") as answer:
        keyboard.send(
            "Input.imeSetComposition", {"text": "truo", "selectionStart": 4, "selectionEnd": 4}
        )
        redraw(day("20/11"))
    answer.value.finished()
    keyboard.send(
        "Input.imeSetComposition", {"text": "trươn", "selectionStart": 5, "selectionEnd": 5}
    )
    keyboard.send("Input.insertText", {"text": "trường B"})
    expect(page.locator('[name^="thong-nhat/bang-khen-tinh/"]')).to_have_count(4)
    expect(venue).to_have_value("Hội trường B")
    press(page, "Escape")
    expect(venue).to_have_value("Hội trường")


@pytest.mark.usefixtures("allow_errors")
def test_an_untouched_cell_shows_its_error_only_after_the_review(page, desk):
    open_tab(page, desk, "quy-che")
    faults = page.locator(".fault:visible")
    expect(faults).to_have_count(0)
    cell(page, "han/yearly_report").fill(day("15/11"))
    expect(page.locator("#draft-state")).to_contain_text("ô cần sửa")
    expect(page.locator("#tables").locator(faults)).to_have_count(0)
    page.locator("#to-review").click()
    page.locator("#wrong a").first.click()
    expect(page.locator("[aria-invalid]:focus + span .fault")).to_be_visible()


def test_a_laptop_shows_twelve_rows_in_one_scroll_area_and_the_bar_covers_nothing(page, desk):
    page.set_viewport_size({"width": 1366, "height": 768})
    table = scoring_table(("1", 200), *((f"1.{row}", 5) for row in range(1, 41)))
    start(page, desk, "diem", SET_UP | {"quy-che/bang-diem": table})

    def is_uncovered(locator):
        return locator.evaluate(
            "(one) => { const { x, y, height } = one.getBoundingClientRect();"
            "return [y + 2, y + height - 2].every((at) => one.contains(document.elementFromPoint(x + 5, at))); }"
        )

    assert all(is_uncovered(cell(page, f"cum-cham/AA/1.{row}")) for row in range(1, 13))
    cell(page, "cum-cham/AA/1.1").click()
    for key, last in (("ArrowDown", 31), ("ArrowUp", 1)):
        press(page, *[key] * 30)
        assert is_uncovered(cell(page, f"cum-cham/AA/1.{last}"))
        assert is_uncovered(page.locator(".by-unit thead th").first)
    assert page.locator(".by-unit .table").evaluate("(one) => one.scrollTop") == 0
    page.evaluate("scrollTo(0, document.body.scrollHeight)")
    assert is_uncovered(page.locator(".footer > :last-child"))


@pytest.mark.usefixtures("allow_errors")
def test_only_a_lost_connection_or_a_busy_server_is_tried_again(page, desk):
    page.clock.install()
    start(page, desk, "diem", SET_UP)
    failures = [
        (lambda route: route.abort(), "Mất kết nối"),
        (lambda route: route.fulfill(status=503), "đang bận"),
        (lambda route: route.continue_(url=desk.url(f"{YEAR}/khong-co")), "Không có “khong-co”"),
    ]
    asked = []
    page.route("**/diem", lambda route: (asked.append(route), failures[len(asked) - 1][0](route)))
    cell(page, "cum-cham/AA/1").fill("50")
    for _, reason in failures:
        expect(page.locator("#draft-state")).to_contain_text(reason)
        page.clock.run_for(3000)
    page.clock.run_for(30_000)
    assert draft_in(page)["cum-cham/AA/1"] == "50"
    assert len(asked) == len(failures)


@pytest.mark.usefixtures("allow_errors")
def test_an_ended_sign_in_is_renewed_or_asks_for_the_key_and_keeps_the_draft(
    page, tmp_path, monkeypatch
):
    monkeypatch.setattr(OpenDesk, "members_only", True)
    with new_cluster(tmp_path).desk as desk:
        desk.sit_down(page)
        page.locator("#key.open").wait_for()
        start(page, desk, "diem", SET_UP)
        totals = page.locator("tr.total").first
        page.context.clear_cookies()
        cell(page, "cum-cham/AA/1").fill("50")
        expect(totals).to_contain_text("50")

        page.get_by_role("button", name="Đăng xuất").press("Enter")
        cell(page, "cum-cham/AA/2").fill("30")
        expect(page.locator("#draft-state")).to_contain_text("hãy đăng nhập")
        page.locator("#stored-words").fill(PASSPHRASE)
        press(page, "Enter")
        expect(totals).to_contain_text("80")
        expect(cell(page, "cum-cham/AA/2")).to_be_focused()


def exchange(page, event, plain="", markup=""):
    """Send a clipboard event to the focused cell. Return whether the browser may go on, and the clipboard's markup."""
    return page.evaluate(
        """([name, plain, markup]) => {
          const clipboardData = new DataTransfer();
          clipboardData.setData("text/plain", plain);
          clipboardData.setData("text/html", markup);
          const event = new ClipboardEvent(name, { clipboardData, bubbles: true, cancelable: true });
          return [document.activeElement.dispatchEvent(event), clipboardData.getData("text/html")];
        }""",
        [event, plain, markup],
    )


def test_a_paste_takes_its_shape_from_the_markup_and_its_values_from_the_text(page, desk):
    start(page, desk, AGREED_ONLY, SET_UP)
    rounded = "<table><tr><td><p>19</p><td><p><br></p><tr><td><p>####</p><td><p>34</p></table>"
    cell(page, "cum-cham/AA/1").click()
    exchange(page, "paste", "18,5\n\n35\n34\n", rounded)
    settle(page)
    assert 'sdval="18.5" sdnum="1033;" x:num="18.5"' in exchange(page, "copy")[1]

    open_tab(page, desk, "diem?don-vi=BB")
    cell(page, "ghi-chu/BB/1").click()
    exchange(page, "paste", "Đủ hồ sơ\nĐúng hạn", "<table><td>Đủ hồ sơ<br>Đúng hạn</table>")

    assert {key: text for key, text in draft_in(page).items() if key not in SET_UP} == {
        "cum-cham/AA/1": "18,5",
        "cum-cham/AA/2": "35",
        "cum-cham/BB/2": "34",
        "ghi-chu/BB/1": "Đủ hồ sơ\nĐúng hạn",
    }


def test_an_input_method_that_retypes_a_letter_loses_nothing(page, desk):
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    start(page, desk, "quy-che", SET_UP)
    cell(page, "quy-che/can-cu").click()
    page.keyboard.type("Uy")
    page.evaluate("navigator.clipboard.writeText('Ủy')")
    press(page, "Backspace", "Backspace", "Shift+Insert")
    page.keyboard.type(" ban")
    cell(page, "lanh-dao/1").focus()
    press(page, "Backspace")

    assert draft_in(page) == SET_UP | {"quy-che/can-cu": "Ủy ban"}


def test_a_redrawing_waits_for_the_end_of_a_click(page, desk):
    page.clock.install()
    start(page, desk, "diem", SET_UP)
    page.get_by_role("link", name="Nhập từ tệp").hover()
    page.clock.pause_at(page.evaluate("Date.now()") / 1000 + 60)
    page.mouse.down()
    longer = scoring_table(("1", 40), ("2", 30), ("3", 30))
    put_in_draft(page, SET_UP | {"quy-che/bang-diem": longer})
    with page.expect_request_finished(lambda request: request.method == "POST"):
        page.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))")
    # Another round trip gives the page time to act on the answer.
    page.evaluate("fetch(location.href).then((response) => response.ok)")
    assert cell(page, "cum-cham/AA/3").count() == 0
    page.mouse.up()
    expect(page.locator("#tep")).to_be_attached()


@pytest.mark.parametrize("is_range", [False, True])
@pytest.mark.parametrize(
    ("slug", "key", "separator"),
    [("bao-cao", "bao-cao/yearly/AA/tom-tat", "\n"), ("giao-uoc", "giao-uoc/chu-de", " ")],
)
def test_pasted_paragraphs_stay_in_a_cell_for_prose(page, desk, slug, key, separator, is_range):
    lines = ["Đoàn kết.", "Kỷ cương.", "Sáng tạo."]
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    start(page, desk, slug, SET_UP)
    cell(page, key).click()
    if is_range:
        press(page, "Shift+ArrowDown")
    page.evaluate("(lines) => navigator.clipboard.writeText(lines.join('\\r\\n'))", lines)
    press(page, "Control+v")
    expect(cell(page, key)).to_have_value(separator.join(lines))
    settle(page)
    assert draft_in(page) == SET_UP | {key: separator.join(lines)}


@pytest.mark.parametrize(
    ("draft", "listing"), [(SET_UP, "#assumed"), (SET_UP | {"quy-che/ngay": "mai"}, "#wrong")]
)
@pytest.mark.usefixtures("allow_errors")
def test_back_leads_from_a_cell_to_the_review_and_then_to_the_tab(page, desk, draft, listing):
    start(page, desk, "quy-che", draft)
    page.get_by_role("button", name="Xem lại và ký").click()
    page.locator(f"{listing} a").first.click()
    page.locator("#tables").wait_for()
    page.go_back(wait_until="commit")
    page.locator(listing).wait_for()
    page.wait_for_load_state()
    page.go_back()
    expect(page).to_have_url(desk.url(f"{YEAR}/quy-che"))
