"""Recording on a unit's behalf in the desk: a unit's own form, and the unit's response."""

import html
import json
import re
from datetime import date
from http import HTTPStatus

import httpx
import pytest

from tests.portal.features.recording.paper_year import PAPER, empty_year
from tests.rules.recorded_year import AUTHORITY, CYCLE
from tests.units import year_2020 as year
from thidua.clock import parse_instant
from thidua.contracts import recording as r
from thidua.contracts import service_of

UNITS = sorted(year.UNITS)
FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "bao-cao.pdf"})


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


@pytest.mark.everyday("recording")
async def test_a_unit_disputes_one_record_and_confirms_the_others_at_once(tmp_path):
    desk = empty_year(tmp_path)
    clerk, unit = Clerk(desk, AUTHORITY), Clerk(desk, "SLA")
    source = {"stated": "23/3/2020", "source_reference": PAPER}
    forms = f"{clerk.overview}?don-vi=SLA"
    await clerk.sign(
        await clerk.link(forms, "participation-registered"), {**source, "aims/0/title": "co-bo"}
    )
    for _ in ("half-year", "year"):
        await clerk.sign(
            await clerk.link(forms, "report-submitted"),
            {**source, "stated": "29/10/2020", "evidence": FILE},
        )
    assert clerk.overview in await clerk.get(f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}")
    assert "Xem để xác nhận hoặc kiến nghị" in await unit.get("/ban-lam-viec/SLA")

    await unit.sign(await unit.link(unit.overview, "kien-nghi"), {"reason": "Gửi ngày 17/3"})

    assert "Xem để xác nhận hoặc kiến nghị" not in await unit.get("/ban-lam-viec/SLA")
    assert "đang có kiến nghị" in await unit.get(f"/nam/{CYCLE}")
    assert len(await unit.sign(f"{unit.overview}/xac-nhan")) == 2
    answer = await clerk.link(clerk.overview, "dispute-answered")
    await clerk.sign(answer, {"outcome": "rejected", "reason": "Theo sổ văn bản đến"})
    assert "đang có kiến nghị" not in await unit.get(f"/nam/{CYCLE}")


async def test_a_recorder_uses_the_units_form_and_corrects_it_until_the_unit_takes_over(tmp_path):
    desk = empty_year(tmp_path)
    authority, chair, unit = (Clerk(desk, code) for code in (AUTHORITY, "LCH", "CBG"))
    assert "Không có việc nào" in await chair.get(f"{chair.overview}?don-vi=CBG")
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


async def test_a_member_outside_the_grant_is_named_with_the_remedy(tmp_path):
    desk = empty_year(tmp_path)
    authority = Clerk(desk, AUTHORITY)
    chair = Clerk(desk, "LCH")

    async def note(clerk):
        page = await clerk.get(clerk.overview)
        return page.partition('id="uncovered"')[2].partition("</p>")[0]

    ending = await authority.link(authority.overview, "recording-ended")
    await authority.sign(ending, {"units": ["SLA"]})
    assert "Sơn La" in await note(authority)
    assert "Cao Bằng" not in await note(authority)

    remedy = re.search(r'href="([^"]+)">Giao bổ sung', await note(authority))[1]
    await authority.sign(remedy, {"recorder": AUTHORITY, "units": UNITS})
    assert await note(authority) == ""

    await authority.sign(remedy, {"recorder": "LCH", "units": ["CBG"]})
    assert "Hãy đề nghị cơ quan chủ trì" in await note(chair)
