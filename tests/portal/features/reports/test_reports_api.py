"""A program reads a unit's current reports back."""

import json

from tests.portal.features.workspace.office import CYCLE, SET_UP, day, new_cluster
from tests.portal.features.workspace.year_end import FILE
from thidua.contracts import units as u


async def test_only_a_units_reports_in_force_are_listed_with_their_files(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"quy-che/mau": "khoi-xa", "bao-cao/yearly/BB/ngay": day("1/11")})
    unit = office.unit("CC")
    period = (await office.api("board"))["rows"][0]["periods"][0]["period"]
    for name in ("half-year", "yearly", period):
        await unit.sign({f"bao-cao/{name}/CC/tom-tat": "Bản đầu", f"bao-cao/{name}/CC/tep": FILE})
    await unit.sign({"bao-cao/yearly/CC/tom-tat": "Bản sửa"})
    withdrawal = {"unit": "CC", "kind": "half-year", "reason": "Gửi nhầm"}
    unit.send([{"type": u.ReportWithdrawn.TYPE, "subject": CYCLE, "data": withdrawal}])

    reports = await office.api("units/CC/reports")

    assert [(one["kind"], one["period"], one["summary"]) for one in reports] == [
        ("period", period, "Bản đầu"),
        ("yearly", None, "Bản sửa"),
    ]
    assert [one["evidence"][0]["sha256"] for one in reports] == [json.loads(FILE)["sha256"]] * 2
    on_paper = (await office.client.get(f"/v1/cycles/{CYCLE}/units/BB/reports")).json()
    assert [record["recorder"] for record in on_paper["records"]] == [office.code]
    assert await office.api("units/DD/reports") == []
    assert (await office.client.get(f"/v1/cycles/{CYCLE}/units/XX/reports")).status_code == 404
