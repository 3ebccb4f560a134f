"""Several decisions of one year add up, and each is corrected or withdrawn alone."""

import re

import pytest

from tests.portal.features.workspace.office import cluster_events, new_cluster, text_of
from tests.portal.staff_honours.example import (
    DECIDED,
    DETAILS,
    NAMES,
    SALARY,
    UNCHANGED,
    YEAR,
    Clerk,
    edited,
    publish,
    rules,
    serials,
    to_xlsx,
    words_of,
    workbook,
)
from thidua.contracts import taken_by
from thidua.contracts import units as u

SECOND = {"qd/number/2": "230/QĐ-SVH", "qd/day/2": f"28/12/{YEAR}"}


def covering(part, **titles):
    return {f"pham-vi/{YEAR}/{part}/{short}": answer for short, answer in titles.items()}


async def clear_s10(clerk):
    await clerk.answer({clerk.key("S10", "hold"): "no", clerk.key("S10", "votes/CSTĐCS"): "9"})


def withdraw(clerk, **part):
    item = {"unit": "SVH", "year": str(YEAR), **part}
    publish(
        clerk.office,
        u.RegistryEventWithdrawn(event="honours-decided", item=item, reason="Ghi nhầm"),
    )


@pytest.fixture
async def first(clerk):
    """The workbook of the example's decision, after which the page shows a new one."""
    frozen, _ = await (await clerk.open(workbook(), DETAILS)).sign()
    await clerk.show(2)
    await clerk.answer(SECOND)
    return frozen


@pytest.mark.usefixtures("first")
async def test_a_second_decision_has_only_its_own_recipients_money_and_numbers(clerk, audit):
    assert "không có ai được khen" in (await clerk.post("ky")).text
    await clear_s10(clerk)
    assert clerk.table["S01"]["CSTĐCS"] == DECIDED
    assert clerk.table["S04"]["CSTĐCS"] == "Hết chỉ tiêu"
    both, [event] = await clerk.sign()
    assert (event["data"]["part"], event["data"]["reward"]) == (2, 2_530_000)
    assert "correction" not in event
    assert await serials(clerk) == {"M": 6}
    for name in ("quyet-dinh", "chi-thuong"):
        words = words_of(await clerk.download(f"{name}.docx"))
        assert (re.findall(r"Zxq Thị (\w)", words)[0], "215/" in words) == ("M", False)
        assert len(set(re.findall(r"Zxq Thị \w", words))) == 1
    assert audit(both) == ("HOLDS", [])

    await clerk.open(both)
    for part, total in ((2, 2_530_000), (1, 15_950_000)):
        assert (await clerk.show(part)).total == total
        assert UNCHANGED in (await clerk.post("ky")).text
    statistics = text_of((await clerk.office.client.get("/thong-ke")).text)
    assert re.search(r"16 lượt.*18\.480\.000 đồng", statistics)


@pytest.mark.usefixtures("first")
async def test_a_correction_changes_one_decision_and_reuses_no_certificates_number(clerk, audit):
    await clear_s10(clerk)
    await clerk.sign()
    await clerk.show(1)
    await clerk.answer(
        {clerk.key("S08", "attested/GK"): "no", clerk.key("S07", "attested/GK"): "yes"}
    )
    corrected, [event] = await clerk.sign()
    assert (bool(event["correction"]), event["data"]["reward"]) == (True, 15_950_000)
    assert await serials(clerk) == {"A": 1, "B": 2, "C": 3, "G": 4, "H": 7}
    assert audit(corrected) == ("HOLDS", [f"Chốt {YEAR} (2): its decision was corrected since"])
    assert await serials(await clerk.show(2)) == {"M": 6}
    assert UNCHANGED in (await clerk.post("ky")).text


async def test_a_withdrawn_decisions_numbers_stay_used_without_its_sheet(clerk, first):
    await clear_s10(clerk)
    await clerk.sign()
    withdraw(clerk, part="2")
    await (await clerk.open(first)).show(2)
    await clerk.answer(SECOND | {clerk.key("S07", "attested/GK"): "yes"})
    await clerk.sign()
    assert await serials(clerk) == {"H": 7}


@pytest.mark.parametrize(
    ("later", "amounts"), [("CSTĐCS", (760_000, 1_770_000)), ("LĐTT", (2_530_000, 0))]
)
async def test_the_decisions_together_pay_only_the_highest_title(clerk, audit, later, amounts):
    await clerk.open(workbook(), DETAILS | covering(1, **{later: "no"}))
    assert clerk.table["S01"]["đồng"] == amounts[0]
    _, [one] = await clerk.sign()
    await (await clerk.show(2)).answer(SECOND)
    assert clerk.table["S01"].get("đồng", 0) == amounts[1]
    both, [other] = await clerk.sign()
    assert one["data"]["reward"] + other["data"]["reward"] == 15_950_000
    assert "trừ số tiền đã chi theo Quyết định số 215/QĐ-SVH" in words_of(
        await clerk.download("quyet-dinh.docx")
    )
    assert audit(both) == ("HOLDS", [])
    assert UNCHANGED in (await (await (await clerk.open(both)).show(1)).post("ky")).text

    assert "nay đã thay đổi" not in clerk.page
    withdraw(clerk)
    assert "Quyết định 230/QĐ-SVH dựa vào" in text_of((await clerk.open(both)).page)


async def test_a_place_that_one_decision_took_is_not_given_again(clerk, first):
    def replace_winner(book):
        book["Cá nhân"].delete_rows(4)

    await clerk.open(edited(first, replace_winner))
    await clerk.show(2)
    assert "S03" not in clerk.table
    assert "1 suất" in text_of(clerk.page)
    assert clerk.table["S04"]["CSTĐCS"] == "Hết chỉ tiêu"


@pytest.mark.usefixtures("first")
async def test_an_exception_in_a_later_decision_takes_no_place_from_the_first(clerk):
    await clerk.answer(
        {clerk.key("S04", "choice/CSTĐCS"): "yes", clerk.key("S04", "reason/CSTĐCS"): "Đột xuất"}
    )
    await clerk.sign()
    assert (await clerk.show(1)).table["S03"]["CSTĐCS"] == "Tặng"


async def test_a_workbook_without_the_sheet_of_a_decision_in_force_is_refused(clerk, first):
    rows = [["Mã CB", "Họ và tên", f"Xếp loại {YEAR}"], ["S13", "Zxq Thị Q", "Tốt"]]

    def change(book):
        book[f"Chốt {YEAR}"]["D2"] = "LĐTT"

    for content in (to_xlsx({"DS": rows}), edited(first, change)):
        await clerk.open(content, SECOND | {"qd/council": "9"})
        for action in ("ky", "chot", "quyet-dinh.docx", "chi-thuong.xlsx"):
            page = (await clerk.post(action)).text
            assert "thiếu trang đã chốt của quyết định 215/QĐ-SVH" in text_of(page)
            assert "data-events" not in page

    await clerk.open(first, SECOND, to_xlsx({"DS": rows}))
    _, [event] = await (await clerk.show(2)).sign()
    assert event["data"]["reward"] == 760_000


async def test_a_recipient_under_another_name_is_a_question_and_keeps_the_number(clerk):
    def listed(name):
        head = ["Họ và tên", f"Xếp loại {YEAR}", "Số phiếu"]
        return to_xlsx({"DS": [head, [name, "Xuất sắc", 9], ["Zxq Thị B", "Xuất sắc", 9]]})

    def rename(book):
        book["Cá nhân"]["B2"] = "Zxq Thị Y"

    frozen, _ = await (await clerk.open(listed("Zxq Thị A"), DETAILS)).sign()
    await clerk.open(edited(frozen, rename))
    [question] = clerk.questions
    assert "Quyết định 215/QĐ-SVH có “Zxq Thị A”" in question
    key, row = re.search(
        r'data-answer="(hoi/[^"]*)".*?<option value="([^"]+)"', clerk.page, re.DOTALL
    ).groups()
    _, [event] = await (await clerk.answer({key: row})).sign()
    assert event["correction"]
    assert await serials(clerk) == {"Y": 1, "B": 2}


async def test_an_erased_row_does_not_let_a_listed_person_be_awarded_again(clerk, first):
    def erase(book):
        for cell in book[f"Chốt {YEAR}"][4][1:6]:
            cell.value = None

    await (await clerk.open(edited(first, erase))).show(2)
    assert (clerk.table["S03"]["CSTĐCS"], clerk.total) == (DECIDED, 0)
    assert await serials(await clerk.show(1)) == {"A": 1, "B": 2, "G": 4, "K": 5}


async def test_a_workbook_with_somebody_new_opens_on_a_new_decision(clerk, first):
    def add(book):
        sheet = book["Cá nhân"]
        values = {"Mã cán bộ": "S13", "Họ và tên": "Zxq Thị Q", f"Xếp loại {YEAR}": "Tốt"}
        sheet.append([values.get(cell.value) for cell in sheet[1]])

    assert (await clerk.open(first)).total == 15_950_000
    assert (await clerk.open(edited(first, add))).total == 760_000


@pytest.mark.usefixtures("first")
@pytest.mark.parametrize(("is_withdrawn", "verdict"), [(False, "có"), (True, "không")])
async def test_next_years_history_has_the_decisions_in_force(clerk, is_withdrawn, verdict):
    await clear_s10(clerk)
    both, _ = await clerk.sign()
    if is_withdrawn:
        withdraw(clerk, part="2")
    await clerk.open(both, {"qd/year": str(YEAR + 1)})
    assert f"{YEAR}: có" in clerk.reasons("S01", "BK")
    assert f"đạt cstđcs 2 năm liền ({YEAR}: {verdict}" in clerk.reasons("S10", "BK").lower()


async def test_the_audit_finds_a_title_and_a_payment_that_two_decisions_have(clerk, audit):
    _, [old] = await (await clerk.open(workbook(), DETAILS)).sign()
    withdraw(clerk)
    await clerk.answer({"qd/number": "230/QĐ-SVH", clerk.key("S08", "attested/GK"): "no"})
    both, [new] = await clerk.sign()
    # The judge cannot see that this one only claims to have been compared.
    data = old["data"] | {"part": 2, "others": [new["data"]["root"]]}
    clerk.office.send([old | {"id": None, "data": data}])
    verdict, findings = audit(both)
    assert verdict == "FAILS"
    assert {
        f"Chốt {YEAR}: row 1: CSTĐCS is also in decision 215/QĐ-SVH",
        f"Chốt {YEAR}: row 1 is paid more than its highest title",
        f"Chốt {YEAR} (2): the quota of CSTĐCS ignores the other decisions' places",
    } <= set(findings)


@pytest.mark.usefixtures("first")
async def test_the_audit_says_which_other_decision_it_could_not_compare(clerk, audit):
    await clear_s10(clerk)
    both, _ = await clerk.sign()
    alone = edited(both, lambda book: book.remove(book[f"Chốt {YEAR}"]))
    assert audit(alone) == (
        "NOT_CHECKED",
        [f"Chốt {YEAR} lần 2: not compared with decision 215/QĐ-SVH: its sheet is missing"],
    )


async def test_a_log_under_judge_version_4_has_one_decision_a_year(tmp_path):
    authority = new_cluster(tmp_path, ("AA",), judge_version=4)
    authority.send(cluster_events(("SVH",))[1:2])
    publish(authority, SALARY, taken_by(rules("SVH"), 4))
    clerk = await Clerk(authority.unit("SVH")).open(workbook(), DETAILS)
    frozen, [event] = await clerk.sign()
    assert event["type"] == u.HonoursDecided.TYPE
    assert "cần áp dụng bộ quy tắc phiên bản 5" in (await clerk.open(frozen)).page
    assert UNCHANGED in (await clerk.post("ky")).text
    await clear_s10(clerk)
    assert (await clerk.sign())[1][0]["correction"]
    assert (await serials(clerk))[NAMES["S10"][-1]] == 6
