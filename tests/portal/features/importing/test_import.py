"""An authority fills an empty log from its own files: preview, one review, and no change on a repeat."""

import json
import re
from datetime import date

import httpx
import pytest
from playwright.sync_api import expect

from tests.portal.features.importing.review_page import Form, events_of
from tests.portal.support import table_files
from tests.portal.support.html import Page
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.portal.support.table_files import docx, rows_of, xlsx
from tests.support.clock import LAST_YEAR
from thidua.client.door_client import Publisher
from thidua.contracts import service_of
from thidua.contracts import units as u

DESK = f"/ban-lam-viec/{AUTHORITY}"
YEAR = LAST_YEAR
UNITS = "Cụm | Đơn vị\nCụm số 1 | Xã A\n^ | Xã <b>B</b>\nCụm số 2 | Xã C"


class Clerk:
    """The authority's clerk, who uses the pages over HTTP and signs with the root key."""

    def __init__(self, desk):
        self.desk, self.client = desk, httpx.Client(base_url=desk.url(""), timeout=60)

    def upload(self, path, content):
        self.path = f"{DESK}/nhap/{path}"
        return self._checked(self.client.post(self.path, files={"tep": ("tep", content)}))

    def submit(self, page, **changes):
        return self._checked(self.client.post(self.path, data=Form(page).values | changes))

    def _checked(self, response):
        assert response.status_code in {200, 422}
        assert Page.read(response.text).faults == []
        return response.text

    def sign(self, events):
        founding = self.desk.founding
        source = f"/authorities/{AUTHORITY}"
        root = Publisher(founding.origin, source, founding.root_kid, founding.root)
        for event in events:
            service = service_of(event["type"])
            root.heads[service] = self.desk.door.head(root.kid, service)
            record = {name: event[name] for name in ("onbehalfof", "document") if name in event}
            record |= {"stated": date.fromisoformat(event["stated"])} if record else {}
            record |= {"correction": event.get("correction")}
            jws = root.sign(
                event["type"], event["subject"], event["data"], event_id=event.get("id"), **record
            )
            assert self.client.post("/v1/events", content=jws).json()["outcome"] == "recorded"

    def prepare(self, path, content, **settings):
        return events_of(self.submit(self.upload(path, content), **settings))


@pytest.fixture(scope="module")
def clerk(tmp_path_factory):
    with OpenDesk(tmp_path_factory.mktemp("import")) as desk:
        clerk = Clerk(desk)
        since = {"valid_from": f"01/01/{YEAR}"}
        events = clerk.prepare("don-vi", xlsx(rows_of(UNITS)), basis="QĐ 1", **since)
        clerk.sign(events[:4])
        rest = clerk.prepare("don-vi", xlsx(rows_of(UNITS)), **since)
        assert rest == events[4:], "an interrupted import continues with the same events"
        clerk.sign(rest)
        yield clerk
        clerk.client.close()


def test_a_repeated_import_has_nothing_to_sign(clerk):
    assert clerk.prepare("don-vi", xlsx(rows_of(UNITS))) == []
    assert "Xã &lt;b&gt;B" in clerk.upload("don-vi", xlsx(rows_of(UNITS)))


def test_the_user_can_choose_other_columns_and_sees_the_result_first(clerk):
    preview = clerk.upload("don-vi", b"Ghi chep\tDon vi\nXa D\tx1\nXa E\tx2")
    assert 'id="review"' not in clerk.submit(preview), "an open question stops the import"
    layout = re.search(r'data-answer="(cot/[^"]+)/0"', preview)[1]
    answers = {f"{layout}/0": "name", f"{layout}/1": "-"}
    changed = clerk.submit(preview, **{"tra-loi": json.dumps(answers), "cum": "Cụm số 2"})
    assert "“x2”" in changed
    answers[re.search(r'data-answer="(chua-doc/\w+)"', changed)[1]] = "co"
    changed = clerk.submit(changed, **{"tra-loi": json.dumps(answers)})
    assert 'id="review"' not in changed
    events = events_of(clerk.submit(changed))
    assert [event["data"].get("name_vi", event["data"].get("cluster")) for event in events] == [
        "Xa D",
        "Xa E",
        "CUM-2",
        "CUM-2",
    ]


@pytest.mark.everyday("importing")
def test_an_imported_award_is_shown_and_can_be_withdrawn_and_imported_again(clerk):
    table = xlsx(
        rows_of(
            "Đơn vị | Năm | Danh hiệu | Quyết định\nXã A | 2019 | Cờ thi đua | 12/QĐ ngày 5/1/2020"
        )
    )
    assert "Cần điền" in clerk.submit(clerk.upload("khen-thuong", table))
    [first] = clerk.prepare("khen-thuong", table, basis="Sổ theo dõi")
    clerk.sign([first])
    assert re.search(
        r"Cờ thi đua.*12/QĐ.*0?5/0?1/2020", clerk.client.get("/don-vi/XA-A").text, re.DOTALL
    )
    assert clerk.prepare("khen-thuong", table) == []

    item = {"unit": "XA-A", "year": "2019", "reference": "co-thi-dua"}
    clerk.desk.publish_event(
        u.RegistryEventWithdrawn(event="award-imported", item=item, reason="Nhập nhầm")
    )
    assert "12/QĐ" not in clerk.client.get("/don-vi/XA-A").text
    [again] = clerk.prepare("khen-thuong", table)
    assert again["data"] == first["data"]
    clerk.sign([again])


def test_a_school_year_is_its_later_year_and_one_stored_under_the_first_is_not_added_again(clerk):
    def prepare(*years):
        rows = [
            ["Đơn vị", "Năm học", "Danh hiệu"],
            *(["Xã C", year, "Giấy khen"] for year in years),
        ]
        return clerk.prepare("khen-thuong", xlsx(rows), basis="Sổ")

    # Release 0.4.0 stored 2010-2011 just as it stored 2010.
    clerk.sign(prepare("2010"))
    assert prepare("2010-2011") == []
    events = prepare("2009-2010", "2010-2011", "2011-2012")
    assert [event["data"]["year"] for event in events] == [2010, 2012]
    clerk.sign(events)
    assert prepare("2009-2010", "2010-2011", "2011-2012") == prepare("2012") == []
    assert [event["data"]["year"] for event in prepare("2012-2013")] == [2013]


def test_the_preview_shows_a_reading_and_one_question_for_equal_cells(clerk):
    rows = "Đơn vị|Năm|Danh hiệu|Ngày\nXã A|2014-2015|Cờ\nXã A|2016|Cờ|hè\nXã C|2016|Cờ|hè"
    preview = clerk.upload("khen-thuong", xlsx(rows_of(rows)))
    assert 'data-read="năm học 2014–2015">2014-2015<' in preview
    [key] = re.findall(r'data-answer="(chu/[^"]+)"', preview)
    again = clerk.submit(preview, **{"tra-loi": json.dumps({key: "1/7/2016"})})
    events = events_of(clerk.submit(again, basis="Sổ"))
    assert [event["data"].get("decided_on") for event in events] == [None, *["2016-07-01"] * 2]


def test_a_refusal_names_the_cell(clerk):
    preview = clerk.upload("khen-thuong", xlsx(rows_of("Đơn vị | 2090\nXã C | Bằng khen")))
    assert ">ô B2: " in clerk.submit(preview, basis="Sổ")


@pytest.mark.parametrize("content", [b"", b"%PDF-1.7\0", b"PK\3\4", docx("")], ids=range(4))
def test_a_file_without_a_table_is_explained(clerk, content):
    assert 'role="alert"' in clerk.upload("don-vi", content)


def test_a_list_still_finds_a_unit_whose_name_was_corrected(clerk):
    content = "Cụm\tĐơn vị\nCụm số 3\tSở Nọi vu cũ".encode()
    events = clerk.prepare("don-vi", content, basis="QĐ 1")
    clerk.sign(events)
    names = {"name_vi": "Sở Nội vụ", "short_vi": "Sở Nội vụ"}
    clerk.sign(
        [events[1] | {"id": None, "data": events[1]["data"] | names, "correction": "Gõ nhầm"}]
    )
    assert clerk.prepare("don-vi", content) == []


@pytest.mark.page
def test_pasted_rows_are_signed_once_although_an_answer_is_lost(page, clerk, errors):
    clerk.desk.sit_down(page)

    def review_rows():
        page.goto(clerk.desk.url(f"{DESK}/nhap/don-vi"))
        page.locator("#dan").fill("Khối các trường\n1. Trường Một\n2. Trường Hai")
        page.get_by_role("button", name="Đọc và xem trước").click()
        expect(page.locator("#tiep")).to_be_enabled()
        page.locator("#o-basis").press("Enter")

    review_rows()
    before = len(clerk.desk.door.raw)

    def lose_the_answer(route):
        route.fetch()
        route.fulfill(body="<html>a proxy's page</html>")

    page.route("**/v1/events", lose_the_answer, times=1)
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả (5)")
    assert len(clerk.desk.door.raw) == before + 5
    review_rows()
    expect(page.locator("#unchanged")).to_be_visible()

    # A restored log does not know the last receipt, so the desk names that event as lost.
    heading = page.locator("h1").inner_text()
    unknown = {"code": "RECEIPT_UNKNOWN", "retryable": False}
    page.route("**/v1/receipts/*", lambda route: route.fulfill(status=404, json=unknown), times=1)
    page.goto(clerk.desk.url(DESK))
    expect(page.locator("#pending")).to_contain_text(heading)
    expect(page.locator("#pending")).to_contain_text("chưa gửi lại")
    assert "404" in errors.pop()


@pytest.mark.page
def test_a_guess_is_overruled_on_the_page_and_the_scores_reach_the_years_draft(
    page, clerk, tmp_path
):
    clerk.desk.sit_down(page)
    page.set_default_timeout(15_000)
    address = clerk.desk.url(f"{DESK}/nhap/diem/{AUTHORITY}/CUM-1/{YEAR}")
    sheet = tmp_path / "diem.xlsx"
    sheet.write_bytes(xlsx(rows_of("TT | Nội dung | Điểm chuẩn | Bên A\n1 | Kế hoạch | 10 | chín")))

    page.goto(address)
    page.locator("#tep").set_input_files(sheet)
    page.get_by_label("Cột D ghi").select_option("cum-cham/XA-A")
    page.locator("#tiep").click()
    page.get_by_label("Sửa thành").fill("9")
    page.locator("#tiep").click()
    page.get_by_role("button", name="Đưa vào bảng của năm").click()
    page.wait_for_url(f"**/nam/{AUTHORITY}/CUM-1/{YEAR}/quy-che")
    draft = page.evaluate("(key) => localStorage.getItem(key)", f"thidua/draft/{AUTHORITY}/nam/{AUTHORITY}/CUM-1/{YEAR}")  # fmt: skip
    assert json.loads(json.loads(draft)["fields"][0][1])["cum-cham/XA-A"] == {"1": ["9", None]}

    # The same layout, pasted as HTML, needs one confirmation.
    page.goto(address)
    page.locator("#dan").evaluate(
        """(box, markup) => {
          const clipboardData = new DataTransfer();
          clipboardData.setData("text/html", markup);
          box.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }));
        }""",
        table_files.html(
            rows_of("TT | Nội dung | Điểm chuẩn | Bên A\n1 | Kế hoạch | 10 | 8")
        ).decode(),
    )
    expect(page.locator("#tiep")).to_have_text("Đưa vào bảng của năm")


@pytest.mark.page
def test_a_cell_is_split_and_a_missing_value_is_given_on_the_page(page, clerk):
    clerk.desk.sit_down(page)
    page.goto(clerk.desk.url(f"{DESK}/nhap/khen-thuong"))
    page.locator("#dan").fill("Đơn vị\tNăm\nXã A, Xã C\t2001")
    page.get_by_role("button", name="Đọc và xem trước").click()
    expect(page.locator("#tiep")).to_be_enabled()
    page.locator('[data-cell="o/0/1/0"]').click()
    page.get_by_label("Tách ô này thành nhiều dòng").select_option("phay")
    page.get_by_text("Ghi một giá trị mà bảng không có").click()
    page.get_by_label("Mục còn thiếu").select_option("them/0/title")
    page.get_by_label("Giá trị cho mọi dòng").fill("Cờ thi đua")
    page.get_by_role("button", name="Đọc lại theo chỗ đã sửa").click()
    expect(page.locator("#tiep")).to_have_text("Tiếp tục: xem lại và ký")
    page.locator("#o-basis").fill("Sổ")
    page.locator("#tiep").click()
    expect(page.locator("#review")).to_be_attached()
    awards = [event["data"] for event in events_of(page.content())]
    assert [(one["unit"], one["title_vi"]) for one in awards] == [
        ("XA-A", "Cờ thi đua"),
        ("XA-C", "Cờ thi đua"),
    ]


def test_a_list_is_put_under_the_decision_that_it_comes_with_and_its_titles_are_folded(clerk):
    for title, basis in (
        ("(Kèm theo Quyết định số 215/QĐ-UBND)", "Quyết định số 215/QĐ-UBND"),
        ("Số: 9/TB-SNV", ""),
    ):
        preview = clerk.upload("don-vi", xlsx(rows_of(f"{title}\n{UNITS}")))
        assert Form(preview).values.get("basis", [""]) == [basis]
        assert (
            title in preview.partition('<details class="letterhead">')[2].partition("</details>")[0]
        )
