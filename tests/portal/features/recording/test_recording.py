"""Recording on a unit's behalf in the desk: the steps for many units, a unit's own form, and the unit's response."""

from __future__ import annotations

import html
import json
import re
from dataclasses import replace
from datetime import date
from http import HTTPStatus

import httpx
import pytest

from services.portal.features.recording.unit_names import match_unit
from services.tools.scenarios.format import read_scenario
from tests.portal.journeys.played_desk import PlayedDesk
from tests.portal.support.table_files import xlsx
from tests.rules.recorded_year import AUTHORITY, CYCLE, recorded_year
from tests.units import year_2020 as year
from thidua.clock import parse_instant
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import service_of
from thidua.contracts import units as u
from thidua.excel.rules import Named

UNITS = sorted(year.UNITS)
PAPER = "12/BC-SVHTTDL ngày 18/3/2020"
FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "bao-cao.pdf"})


def empty_year(folder):
    """Return 2020 as it is in September 2021, with a scoring table and the authority as every unit's recorder."""
    scenario = read_scenario(recorded_year(folder))
    setup = ("cycle-opened", "recording-granted", "officer-carried-over", "rulebook-adopted")
    lines = tuple(
        line
        for line in scenario.lines
        if line.type.split(".")[2] in (*setup, "scoring-closed")
        or (line.subject == AUTHORITY and line.stated < date(2020, 2, 1))
    )
    scenario = replace(scenario, lines=lines, numbers=tuple(range(len(lines))))
    return PlayedDesk(folder, scenario, lambda line: "scoring-closed" in line.type)


class Clerk:
    """A user of the desk over HTTP, who signs a review's events as the browser would."""

    def __init__(self, desk, code):
        self.desk, self.signer = desk, desk.publishers[code]
        self.overview = f"/ban-lam-viec/{code}/nhap-thay/{CYCLE}"
        transport = httpx.ASGITransport(desk.app)
        self.client = httpx.AsyncClient(transport=transport, base_url="http://site")

    async def get(self, path):
        response = await self.client.get(path)
        assert response.status_code == HTTPStatus.OK, path
        return " ".join(response.text.split())

    async def link(self, path, task):
        return re.search(rf'href="(/ban-lam-viec/[A-Z]+/{task}\.[^"]+)"', await self.get(path))[1]

    async def errors(self, path, fields, files=None):
        response = await self.client.post(path, data=fields, files=files)
        assert response.status_code == HTTPStatus.UNPROCESSABLE_ENTITY
        return html.unescape(re.search(r'id="wrong".*?</section>', response.text, re.DOTALL)[0])

    async def sign(self, path, fields=None, files=None):
        method = "GET" if fields is None else "POST"
        page = (await self.client.request(method, path, data=fields, files=files)).text
        found = re.search(r'data-events?="([^"]*)"', page)
        assert found, re.search(r'id="wrong".*?</section>', page, re.DOTALL)[0]
        events = json.loads(html.unescape(found[1]))
        for event in events if isinstance(events, list) else [events]:
            service = service_of(event["type"])
            self.signer.heads[service] = self.desk.door.head(self.signer.kid, service)
            jws = self.signer.sign(
                *(event[name] for name in ("type", "subject", "data")),
                event_id=event.get("id"),
                time=parse_instant(event["time"]),
                stated=event.get("stated") and date.fromisoformat(event["stated"]),
                **{name: event.get(name) for name in ("onbehalfof", "document", "correction")},
            )
            status, answer = self.desk._judged(jws)
            assert status == HTTPStatus.OK, answer
        return events


def every_unit(column, value="yes"):
    return {f"units/{unit}/{column}": value for unit in UNITS}


def workbook(unit, title="BẢNG TỰ CHẤM ĐIỂM"):
    rows = [
        [code, year.NAMES_OF_CRITERIA[code], year.MAXIMA[code], points]
        for code, points in zip(year.CODES, year.SELF[unit], strict=True)
    ]
    return xlsx([[title], ["STT", "Nội dung", "Điểm chuẩn", "Điểm tự chấm"], *rows])


async def test_one_person_enters_last_year_in_four_confirmations_and_a_unit_disputes_it(tmp_path):
    desk = empty_year(tmp_path)
    clerk = Clerk(desk, AUTHORITY)
    for step in ("", "/giao-uoc", "/bao-cao-6-thang", "/bao-cao-nam", "/tu-cham", "/chot-diem"):
        await clerk.get(f"{clerk.overview}{step}")
    await clerk.get(f"/en{clerk.overview}?don-vi={AUTHORITY}")

    pledge = {
        "stated": "20/3/2020",
        "source_reference": PAPER,
        "title": "co-bo",
        "signer_role": "Giám đốc",
        "sent": "27/3/2020",
        "pledge/theme": "Đoàn kết",
        "pledge/text": "Cùng thi đua",
        "pledge/targets/0/name_vi": "Lượt khách",
        "pledge/targets/0/measure": "%",
        "pledge/targets/0/value": "8",
        "pledge/targets/0/sense": "at-least",
        **every_unit("registered"),
        **every_unit("signed"),
    }
    path = f"{clerk.overview}/giao-uoc"
    assert "Cần ghi ngày" in await clerk.errors(path, {**pledge, "stated": ""})
    assert "Sơn La" in await clerk.errors(path, {**pledge, "units/SLA/stated": "26/3/2020"})
    assert "Chủ đề" in await clerk.errors(path, {**pledge, "pledge/theme": ""})
    await clerk.sign(path, pledge)
    assert sorted(desk.recorded_data(p.PledgeConcluded)[0].signed) == UNITS
    assert "Mọi đơn vị đã có nội dung này" in await clerk.get(path)

    reports = {"stated": "29/10/2020", "source_reference": PAPER, **every_unit("received")}
    reports |= {
        "units/SLA/evidence": FILE,
        "units/SLA/received": "no",
        "units/SLA/stated": "1/11/2020",
    }
    events = await clerk.sign(f"{clerk.overview}/bao-cao-nam", reports)
    sources = {event["onbehalfof"]: event["document"] for event in events}
    assert sources == {**dict.fromkeys(UNITS, PAPER), "SLA": "ab" * 32}

    path, stated = f"{clerk.overview}/tu-cham", {"stated": "30/10/2020"}
    files = [
        ("tep", ("tu_cham_LaoCai.xlsx", workbook("LCA"))),
        ("tep", ("1.xlsx", workbook("LCH", "Sở Văn hóa, Thể thao và Du lịch tỉnh Lai Châu"))),
        ("tep", ("2.xlsx", workbook("LSN", "Đơn vị: Sở VHTT&DL Lạng Sơn"))),
        *(("tep", (f"{unit}.xlsx", workbook(unit))) for unit in ("CBG", "DBN", "HGI", "SLA")),
    ]
    bad = [("tep", ("3.xlsx", workbook("LCA"))), ("tep", ("4.xlsx", b"PK\3\4")), files[0], files[0]]
    errors = await clerk.errors(path, stated, bad)
    assert all(text in errors for text in ("3.xlsx: Không biết", "4.xlsx: ", "đã có bảng điểm")), (
        errors
    )
    events = await clerk.sign(path, stated, files)
    assert [len(event["sending"]["files"]) for event in events] == [1] * len(UNITS)
    assert await clerk.sign(path, stated, files) == []

    closing = {"stated": "10/11/2020", "source_reference": PAPER, "checker": "LCA", "close": "yes"}
    closing |= {**every_unit("checked"), "units/LCH/bonus": "2", "units/LCH/reason": "Cụm trưởng"}
    await clerk.sign(f"{clerk.overview}/chot-diem", closing)
    totals = {row.unit: str(row.total) for row in desk.recorded_data(u.RankingConsolidated)[0].rows}
    # Sơn La scored itself 96 and loses half a point for its late report.
    assert (totals["LCH"], totals["LCA"], totals["SLA"]) == ("99.5", "98.0", "95.5")

    unit = Clerk(desk, "SLA")
    assert unit.overview in await unit.get("/ban-lam-viec/SLA")
    assert clerk.overview in await clerk.get(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{CYCLE}")
    await unit.sign(await unit.link(unit.overview, "kien-nghi"), {"reason": "Gửi ngày 17/3"})
    assert "Kết quả đang có kiến nghị" in await unit.get(f"/nam/{CYCLE}/xep-hang")
    assert len(await unit.sign(f"{unit.overview}/xac-nhan")) == 3
    answer = await clerk.link(clerk.overview, "dispute-answered")
    await clerk.sign(answer, {"outcome": "rejected", "reason": "Theo sổ văn bản đến"})
    assert "Kết quả đang có kiến nghị" not in await unit.get(f"/nam/{CYCLE}/xep-hang")


async def test_each_refusal_on_the_way_to_a_corrected_report_date_links_to_the_next_step(tmp_path):
    desk = empty_year(tmp_path)
    clerk, unit = Clerk(desk, AUTHORITY), Clerk(desk, "SLA")
    source = {"stated": "20/3/2020", "source_reference": PAPER}
    await clerk.sign(f"{clerk.overview}/giao-uoc", {**source, "title": "co-bo", **every_unit("registered")})  # fmt: skip
    report = {"stated": "1/11/2020", "units/SLA/evidence": FILE}
    await clerk.sign(f"{clerk.overview}/bao-cao-nam", report)
    position = len(desk.door.raw)
    files = [("tep", (f"{code}.xlsx", workbook(code))) for code in UNITS]
    await clerk.sign(f"{clerk.overview}/tu-cham", {"stated": "2/11/2020"}, files)
    closing = {**source, "stated": "10/11/2020", "checker": "LCA", "close": "yes"}
    await clerk.sign(f"{clerk.overview}/chot-diem", closing | every_unit("checked"))
    assert "Xem để xác nhận hoặc kiến nghị" in await unit.get("/ban-lam-viec/SLA")
    await unit.sign(f"/ban-lam-viec/SLA/kien-nghi.{position:08}", {"reason": "Gửi ngày 29/10"})
    assert "Xem để xác nhận hoặc kiến nghị" not in await unit.get("/ban-lam-viec/SLA")

    async def remedy_of_refusal(path, fields, action):
        refusal = await clerk.errors(path, fields)
        remedies = re.search(r'class="button" href="([^"]+)"', refusal)
        assert remedies, refusal
        return await clerk.link(remedies[1], action)

    answer, upheld = await clerk.link(clerk.overview, "dispute-answered"), {"outcome": "upheld", "reason": "Đúng như đơn vị nêu"}  # fmt: skip
    assert "01/11/2020" in await clerk.get(answer)
    correction = await remedy_of_refusal(answer, upheld, "dinh-chinh")
    assert 'type="hidden" name="source_file"' not in await clerk.get(correction)
    fields = {"stated": "29/10/2020", "evidence": FILE, "correction": "Gõ nhầm ngày"}
    for _ in ("scoring-closed", "cross-check-recorded"):
        withdrawal = await remedy_of_refusal(correction, fields, "rut-lai")
        await clerk.sign(withdrawal, {**source, "stated": "10/11/2020", "reason": "Sửa ngày nhận"})
    await clerk.sign(correction, fields)
    await clerk.sign(answer, upheld)
    await clerk.sign(f"{clerk.overview}/chot-diem", closing | every_unit("checked"))
    late, punctual = (
        next(row.total for row in ranking.rows if row.unit == "SLA")
        for ranking in desk.recorded_data(u.RankingConsolidated)
    )
    assert (str(late), str(punctual)) == ("95.5", "96.0")
    board = (await unit.client.get(f"/v1/cycles/{CYCLE}/board")).json()["data"]
    [row] = [row for row in board["rows"] if row["unit"] == "SLA"]
    assert {cell["step"]: cell["state"] for cell in row["cells"]}["report"] == "done"


async def test_a_recorder_uses_the_units_form_and_corrects_it_until_the_unit_takes_over(tmp_path):
    desk = empty_year(tmp_path)
    authority, chair, unit = (Clerk(desk, code) for code in (AUTHORITY, "LCH", "CBG"))
    assert "Không có việc nào" in await chair.get(f"{chair.overview}?don-vi=CBG")
    assert (
        await chair.client.get(f"{chair.overview}/giao-uoc")
    ).status_code == HTTPStatus.NOT_FOUND
    grant = await authority.link(authority.overview, "recording-granted")
    await authority.sign(grant, {"recorder": "LCH", "units": ["CBG", "LCH"]})

    fields = {"aims/0/title": "co-bo", "stated": "23/3/2020", "source_reference": PAPER}
    own = await chair.link(f"{chair.overview}?don-vi=LCH", "participation-registered")
    assert "#o-source_file" in await chair.errors(own, fields)
    form = await chair.link(f"{chair.overview}?don-vi=CBG", "participation-registered")
    assert "Nhập thay cho Sở VHTTDL Cao Bằng" in await chair.get(form)
    assert "#o-stated" in await chair.errors(form, {**fields, "stated": "25/3/2020"})
    assert "#o-source_reference" in await chair.errors(form, {**fields, "source_reference": ""})
    event = await chair.sign(form, fields)
    assert (event["onbehalfof"], event["stated"]) == ("CBG", "2020-03-23")

    position = len(desk.door.raw)
    correction = await chair.link(f"/ban-lam-viec/LCH/sua-sai?muc={position}", "dinh-chinh")
    assert PAPER in await chair.get(correction)
    fields |= {"correction": "Ghi thiếu tỷ lệ nữ"}
    assert "không đổi được ngày" in await chair.errors(correction, {**fields, "stated": "2/3/2020"})
    await chair.sign(correction, {**fields, "women_percent": "70"})

    sheet = await chair.link(f"{chair.overview}?don-vi=CBG", "score-sheet-submitted")
    assert (await chair.client.get(f"{sheet}/mau.xlsx")).status_code == HTTPStatus.OK
    at = parse_instant(event["time"])
    desk.decides(year.participation("CBG", "75"), CYCLE, at, by="CBG")
    board = (await unit.client.get(f"/v1/cycles/{CYCLE}/board")).json()["data"]
    [cell] = [row["cells"][0] for row in board["rows"] if row["unit"] == "CBG"]
    assert (cell["state"], cell["position"]) == ("done", len(desk.door.raw))
    desk.decides(r.RecordingEnded(recorder="LCH", units=("CBG",)), CYCLE, at, by="CBG")
    assert (await chair.client.get(sheet)).status_code == HTTPStatus.NOT_FOUND


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("tu-cham-phuong-1.xlsx", "P1"),
        ("Tự chấm Phường 10", "P10"),
        ("UBND xã Tân Phú Đông", "TPD"),
        ("TanPhu.xlsx", "TP"),
        ("Phường 1 và Phường 10", None),
        ("bang diem.xlsx", None),
        ("Đơn vị: Sở KH&CN", "KH"),
        ("SKHCN_PL2_final (1).xlsx", "KH"),
        ("BC tong ket KHCN.docx", "KH"),
        ("Phường 1 Kính gửi: Sở Khoa học và Công nghệ", "P1"),
        ("STP.xlsx", None),
    ],
)
def test_a_workbook_belongs_to_the_only_unit_that_it_names(text, expected):
    names = {"P1": "Phường 1", "P10": "Phường 10", "TP": "Tân Phú", "TPD": "Tân Phú Đông"}
    names |= {"KH": "Sở Khoa học và Công nghệ", "S1": "Sở Tư pháp", "S2": "Sở Thực phẩm"}
    assert (
        match_unit([Named(code=code, name=name) for code, name in names.items()], [text])
        == expected
    )
