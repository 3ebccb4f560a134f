"""The ranking's page and its files keep the qualifiers of a year that left its usual course."""

import lxml.html

from tests.portal.features.workspace.office import CYCLE, RANKED, new_cluster
from tests.portal.features.workspace.year_end import DECIDED, YEAR
from tests.snapshots.texts import workbook_text
from thidua.contracts import units as u

PAGE = f"/nam/{CYCLE}/xep-hang"
REOPENED = "Việc chấm điểm đang được mở lại."


async def test_the_excel_file_warns_while_scoring_is_reopened(tmp_path):
    authority = new_cluster(tmp_path)

    async def workbook():
        return workbook_text((await authority.client.get(f"{PAGE}?bang=xep-hang.xlsx")).content)

    await authority.sign(RANKED)
    assert REOPENED not in await workbook()
    await authority.sign({"diem/ngay-chot": ""})
    assert REOPENED in await workbook()


async def test_a_unit_that_was_barred_at_the_vote_is_not_simply_called_eligible(tmp_path):
    authority = new_cluster(tmp_path)

    def send(kind):
        data = {"unit": "DD", "reason": "Thanh tra", "basis": "Quyết định số 7"}
        authority.send([{"type": kind.TYPE, "subject": CYCLE, "data": data}])

    async def verdicts(unit):
        page = lxml.html.fromstring((await authority.client.get(PAGE)).text)
        row = f"//*[@aria-label='Điều kiện xét tặng']//tr[th[contains(., '{unit}')]]"
        return " ".join(page.xpath(row)[0].text_content().split())

    await authority.sign(YEAR)
    send(u.UnitSuspended)
    await authority.sign({key: text for key, text in DECIDED.items() if "chair" not in key})
    assert "khi bình xét" not in await verdicts("DD")

    send(u.SuspensionLifted)

    assert "được xét hiện nay; khi bình xét thì không được xét" in await verdicts("DD")
    assert "Khi bình xét, chưa đạt: Không bị tạm dừng xét" in await verdicts("DD")
    assert "khi bình xét" not in await verdicts("CC")
