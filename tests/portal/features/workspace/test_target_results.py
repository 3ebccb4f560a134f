"""Pass/fail targets, and asking the members for their results."""

from tests.portal.features.home.screens import progress, to_do
from tests.portal.features.workspace.office import CYCLE, SET_UP, UNITS, day, new_cluster, text_of

PLEDGE = SET_UP | {
    "chi-tieu/+000/name_vi": "Trường học an toàn",
    "chi-tieu/+000/value": "Đạt",
    **{f"ky-giao-uoc/{unit}": day("20/2") for unit in UNITS},
}
REPORTED = {
    **{f"bao-cao/yearly/{unit}/ngay": day("8/11") for unit in ("AA", "BB")},
    "ket-qua/AA/ct-1": "Đạt",
    "ket-qua/BB/ct-1": "không đạt",
}


async def page(office, path):
    return text_of((await office.client.get(path)).text)


async def test_a_pass_fail_target_is_typed_and_printed_in_words(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(PLEDGE | REPORTED)

    pledge = await page(office, f"/nam/{CYCLE}/van-ban/giao-uoc/ca-nam")
    assert "Trường học an toàn Đạt Các đơn vị" in pledge
    report = await page(office, f"/nam/{CYCLE}/van-ban/bao-cao-tong-ket/ca-nam")
    assert "Trường học an toàn Đạt – 1/2" in report
    assert "Đơn vị AA Đạt 2 Đơn vị BB Không đạt 3 Đơn vị CC Chưa báo cáo" in report
    timeline = await office.client.get("/v1/timeline")
    assert "“Trường học an toàn”: Không đạt" in timeline.text

    assert await office.sign({"ket-qua/BB/ct-1": "1"}) == ["target-result-reported"]
    assert "đơn vị đạt chỉ tiêu: 2/2" in await page(office, f"/nam/{CYCLE}/giao-uoc")


async def test_verdicts_do_not_become_figures_when_a_target_changes_its_kind(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(PLEDGE | REPORTED)
    figure = {"chi-tieu/ct-1/value": "3", "chi-tieu/ct-1/measure": "lớp"}
    assert "không có số liệu" in await office.obstacles(figure)

    await office.sign(figure | {"chi-tieu/ct-1/sense": "at-least"})

    [target] = (await office.api("pledge"))["targets"]
    assert (target["measure"], target["results"]) == ("lớp", [])


async def test_an_older_log_asks_for_the_new_rules_before_a_pass_fail_target(tmp_path):
    office = new_cluster(tmp_path, judge_version=6)
    assert "bộ quy tắc mới" in await office.obstacles(PLEDGE)


async def test_results_are_asked_with_the_report_and_awaited_until_they_come(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(PLEDGE | REPORTED)
    member = office.unit("CC")
    overview = f"/ban-lam-viec/{office.code}/dieu-hanh/{CYCLE}"

    async def awaited():
        steps = (await office.api("board"))["next"]
        return [step["units"] for step in steps if step["step"] == "target-results"]

    assert 'name="ket-qua/CC/ct-1"' in await member.tab("bao-cao?viec=nop-yearly")
    assert await awaited() == [["CC", "DD"]]
    assert "Kết quả chỉ tiêu giao ước" in await page(office, overview)

    await member.sign({"bao-cao/yearly/CC/tom-tat": "Hoàn thành", "ket-qua/CC/ct-1": "1"})
    assert await awaited() == [["DD"]]
    assert "chỉ tiêu" not in to_do(await progress(office, "DD"))
    await office.sign({"bao-cao/yearly/DD/ngay": day("9/11")})
    assert "chỉ tiêu" in to_do(await progress(office, "DD"))
    await office.sign({"ket-qua/DD/ct-1": "0"})
    assert "Kết quả chỉ tiêu giao ước" not in await page(office, overview)
