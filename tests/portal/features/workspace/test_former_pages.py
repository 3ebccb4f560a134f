"""The addresses and the drafts of the forms that the tables replaced."""

from tests.portal.features.workspace.office import CYCLE, LAST_YEAR, RANKED, new_cluster
from tests.portal.support.open_desk import AUTHORITY

DESK = f"/ban-lam-viec/{AUTHORITY}"
FORMER = {
    f"ghi-hoi-nghi/{CYCLE}": f"/nam/{CYCLE}/hoi-nghi",
    f"nop-ho-so/{CYCLE}": f"/nam/{CYCLE}/khen-thuong",
    f"nhap-thay/{CYCLE}/giao-uoc": f"/nam/{CYCLE}/giao-uoc",
    f"nhap-thay/{CYCLE}/bao-cao-nam": f"/nam/{CYCLE}/bao-cao",
    f"nhap-thay/{CYCLE}/tu-cham": f"/nam/{CYCLE}/diem",
    f"nhap-thay/{CYCLE}/chot-diem": f"/nam/{CYCLE}/diem",
    f"thiet-lap/nam?cum=K1&nam={LAST_YEAR}": f"/nam/{CYCLE}/quy-che",
    "thiet-lap": "",
}


async def test_a_former_address_leads_to_its_tab_and_shows_a_saved_draft(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(RANKED)
    for prefix in ("", "/en"):
        for former, tab in FORMER.items():
            page = await office.client.get(f"{prefix}{DESK}/{former}", follow_redirects=True)
            assert (page.status_code, page.url.path) == (200, f"{prefix}{DESK}{tab}")
    draft = await office.client.post(
        f"{DESK}/ghi-hoi-nghi/{CYCLE}", data={"place": "<b>Hội trường", "sua": ""}
    )
    assert "&lt;b&gt;Hội trường" in draft.text
    assert (await office.client.get(f"{DESK}/nhap-thay/{CYCLE}/khac")).status_code == 404


async def test_every_tab_keeps_the_editor_at_the_desk(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(RANKED)
    for tab in ("", "/quy-che", "/diem", "/van-ban"):
        page = await office.client.get(f"{DESK}/nam/{CYCLE}{tab}")
        assert f'href="{DESK}/nam/{CYCLE}/hoi-nghi"' in page.text, tab
