"""Recording a conference and sending its proposals, each from one form and with one confirmation."""

from __future__ import annotations

import html
import json
import re
from http import HTTPStatus

import httpx

from services.tools.scenarios.format import read_scenario
from tests.conftest import SEED
from tests.portal.journeys.played_desk import PlayedDesk
from tests.rules.recorded_year import AUTHORITY, CYCLE, recorded_year
from thidua.clock import parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import service_of

FLAGS = {"LCA": "7", "LCH": "6", "LSN": "4", "SLA": "4"}
MEMBERS = ("CBG", "DBN", "HGI", "LCA", "LCH", "LSN", "SLA")
FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "to-trinh.pdf"})


def before_the_conference(folder, scenario=SEED):
    return PlayedDesk(folder, read_scenario(scenario), lambda line: "conference-" in line.type)


def votes(about, yes, number=0, method="hands"):
    prefix = f"vote/{about}/{number}"
    return {f"{prefix}/method": method, **{f"{prefix}/yes/{u}": n for u, n in yes.items()}}


class Secretary:
    """A user of the forms over HTTP, who signs a review's events as the browser would."""

    def __init__(self, desk, code):
        self.desk, self.signer, self.home = desk, desk.publishers[code], f"/ban-lam-viec/{code}"
        self.client = httpx.AsyncClient(
            transport=httpx.ASGITransport(desk.app), base_url="http://s"
        )

    async def get(self, path):
        response = await self.client.get(path, follow_redirects=True)
        assert response.status_code == HTTPStatus.OK
        return " ".join(html.unescape(response.text).split())

    async def post(self, page, fields):
        response = await self.client.post(f"{self.home}/{page}/{self.desk.cycle}", data=fields)
        return response.text

    async def sign(self, page, fields):
        text = await self.post(page, fields)
        found = re.search(r'data-events="([^"]*)"', text)
        assert found, re.findall(r'class="fault"[^>]*>([^<]*)', text)
        events = json.loads(html.unescape(found[1]))
        for event in events:
            service, at = service_of(event["type"]), parse_instant(event["time"])
            self.signer.heads[service] = self.desk.door.head(self.signer.kid, service)
            paper = {name: event.get(name) for name in ("onbehalfof", "document", "correction")}
            stated = at.date().fromisoformat(event["stated"]) if "stated" in event else None
            jws = self.signer.sign(
                event["type"], event["subject"], event["data"], time=at, stated=stated, **paper
            )
            status, answer = self.desk._judged(jws)
            assert status == HTTPStatus.OK, answer
        return [event["type"].split(".")[2] for event in events]


async def test_the_authority_records_last_years_conference_corrects_it_and_sends_the_proposals(
    tmp_path,
):
    desk = before_the_conference(tmp_path, recorded_year(tmp_path))
    user = Secretary(desk, AUTHORITY)
    blank = await user.get(f"{user.home}/ghi-hoi-nghi/{CYCLE}")
    assert blank.index("vote/co-bo/0/yes/LCA") < blank.index("vote/co-bo/0/yes/DBN")
    meeting = {"day": "21/11/2020", "time": "08:00", "place": "Lai Châu", "closed": "yes"}
    fields = {
        **meeting,
        **votes("co-bo", FLAGS),
        **votes("bang-khen-bo", {"LCA": "7", "DBN": "0"}, method="paper"),
        **votes("chair", {"LSN": "7"}),
        "conclusions": "Thông qua báo cáo.",
        "pledge": "yes",
        "theme": "Đoàn kết",
        "text": "Cùng thi đua",
        "targets/0/name_vi": "Lượt khách",
        "targets/0/measure": "%",
        "targets/0/value": "8",
        "targets/0/sense": "at-least",
        "signers": MEMBERS,
    }
    assert "Cần ghi thêm" in await user.post("ghi-hoi-nghi", fields)
    fields |= votes("co-bo", {"LSN": "5", "SLA": "2"}, 1)
    refused = await user.post("ghi-hoi-nghi", fields)
    assert "Hãy để trống ô này" in refused
    assert "cần ghi số, ngày của biên bản kiểm phiếu" in refused
    fields |= {"vote/bang-khen-bo/0/yes/LCA": "", "record": "BB 02 ngày 21/11/2020"}
    mistyped = await user.post("ghi-hoi-nghi", {**fields, "day": "21/11/2030"})
    assert 'name="vote/co-bo/1/yes/LSN" value="5"' in mistyped

    unseen = {name: text for name, text in fields.items() if not name.startswith("vote/co-bo/1")}
    secret = await user.post("ghi-hoi-nghi", {**unseen, "vote/co-bo/0/method": "paper"})
    assert re.search(r'co-bo/1/method"\s+value="(\w+)"[^>]*checked', secret)[1] == "paper"
    only_pledge = {name: text for name, text in fields.items() if not name.startswith("vote/")}
    without = {**only_pledge, **votes("chair", {"LSN": "6"}), "attendance/CBG": "absent"}
    review = html.unescape(await user.post("ghi-hoi-nghi", without))
    signers = re.findall(r'pledge-signed[^{]*"data":{"unit":"(\w+)"', review)
    assert set(signers) == set(MEMBERS) - {"CBG"}
    for text in ("Vắng mặt nên không ghi là đã ký", "Biểu quyết giơ tay.", "có biên bản để in"):
        assert text in review

    await user.sign("ghi-hoi-nghi", fields)
    assert [item.unit for item in desk.recorded_data(b.ProposalRecorded)] == ["LCA", "LCH", "LSN"]
    assert [(item.unit, item.for_year) for item in desk.recorded_data(b.ChairElected)] == [
        ("LSN", 2021)
    ]
    assert set(desk.recorded_data(p.PledgeConcluded)[-1].signed) == set(MEMBERS)
    assert await user.sign("ghi-hoi-nghi", fields) == []
    minutes = await user.get(f"/nam/{CYCLE}/bo-phieu/phieu-3/bien-ban")
    assert "biên bản kiểm phiếu đã ký: BB 02" in minutes
    assert "biểu quyết giơ tay" in await user.get(f"/nam/{CYCLE}/bo-phieu/phieu-1")

    annulment = b.BallotEventWithdrawn(
        event="ballot-opened", item={"ballot": "phieu-3"}, reason="Ghi nhầm số phiếu"
    )
    desk.decides(annulment, CYCLE, desk._ledger.latest_snapshot().clock)
    again = {**meeting, **votes("bang-khen-bo", {"DBN": "6"}, 1, "paper"), "record": "BB 02"}
    steps = await user.sign("ghi-hoi-nghi", again)
    assert steps == ["ballot-event-withdrawn", "vote-recorded", "conference-closed"]

    assert "Gửi hồ sơ" in await user.get(f"{user.home}/nop-ho-so/{CYCLE}")
    sending = {"day": "25/11/2020", "submission": FILE, "minutes": FILE, "units": MEMBERS}
    await user.sign("nop-ho-so", sending)
    assert {item.unit for item in desk.recorded_data(b.DossierSubmitted)} == {
        "LCA",
        "LCH",
        "LSN",
        "DBN",
    }
    assert (
        len(desk.recorded_data(b.ClusterReportSubmitted))
        == len(desk.recorded_data(b.MinutesIssued))
        == 1
    )
    assert "5/7 (vòng 2)" in await user.get(f"/nam/{CYCLE}/van-ban/to-trinh/ca-nam")
    assert "Chưa biết hồ sơ đã đủ tài liệu" in await user.get(f"/nam/{CYCLE}/ho-so")
    assert 'id="form"' not in await user.get(f"/en{user.home}/nop-ho-so/{CYCLE}")
    assert 'id="form"' not in await user.get(f"/ban-lam-viec/CBG/ghi-hoi-nghi/{CYCLE}")
    assert "Bỏ phiếu" in await user.get(f"/nam/{CYCLE}/bo-phieu/phieu-2")


async def test_a_live_conference_is_continued_with_a_second_round_and_a_tie(tmp_path):
    year = read_scenario(SEED.parents[3] / "tests/tools/scenarios/tie-for-one-place.jsonl")
    desk = PlayedDesk(tmp_path, year, lambda line: "ballot-opened" in line.type)
    user, both = Secretary(desk, "PTO"), {"TNN": "3", "LCI": "3"}
    first = {**votes("co-bo", both), **votes("co-bo", {}, 1), "closed": "no"}
    steps = await user.sign("ghi-hoi-nghi", first)
    assert steps[-2:] == ["rulebook-adopted", "vote-recorded"]
    assert not {"conference-opened", "attendance-recorded"} & set(steps)
    second = {**first, **votes("co-bo", both, 1), "closed": "yes"}
    assert 'name="tie/co-bo/2/chosen"' in await user.post("ghi-hoi-nghi", second)
    too_many = await user.post("ghi-hoi-nghi", {**second, "tie/co-bo/2/chosen": list(both)})
    assert 'href="#o-tie-co-bo-2"' in too_many
    await user.sign("ghi-hoi-nghi", {**second, "tie/co-bo/2/chosen": "LCI"})
    assert [item.unit for item in desk.recorded_data(b.ProposalRecorded)] == ["LCI"]
