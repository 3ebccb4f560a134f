"""An office that keeps a cluster's years in the tables, over HTTP and without a browser."""

import html
import json
import re
from datetime import date, timedelta
from http import HTTPStatus

import httpx

from services.portal.core.workspace.draft import Change, format_draft, parse_draft
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.support.clock import LAST_YEAR, real_now
from thidua.client.door_client import Publisher
from thidua.contracts import service_of
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.signing import Algorithm, SigningKey, possession_proof

CYCLE = f"{AUTHORITY}/K1/{LAST_YEAR}"
UNITS = ("AA", "BB", "CC", "DD")
ANSWERS = {"ky/ly-do": "Gõ nhầm so với bản giấy", "ky/nguon": "Biên bản số 5/BB-KTĐ"}
KEEPS_VERSION = {"ky/phien-ban": "giu-nguyen"}
"""The answer with which a log on an older judge version opens a year."""
THIS_YEAR = f"{AUTHORITY}/K1/{LAST_YEAR + 1}"


def day(text, year=LAST_YEAR):
    return f"{text}/{year}"


def mistyped(*seats):
    """Return the answers that the former holders of these seats were entered by mistake."""
    return {f"lanh-dao/{seat}/vi-sao": "ghi-nham" for seat in seats}


def scoring_table(*criteria, **more):
    """Return the JSON of an imported scoring table, from (code, maximum) pairs with optional further fields."""
    lines = [
        {"code": code, "group": code.partition(".")[0], "name_vi": f"Tiêu chí {code}", "maximum": str(most), **dict(*rest)}
        for code, most, *rest in criteria
    ]  # fmt: skip
    total = sum(most for code, most, *_ in criteria if "." not in code)
    return json.dumps({"total": str(total), "step": "0.5", "criteria": lines, **more})


SET_UP = {
    "quy-che/can-cu": "Quyết định số 12/QĐ-UBND",
    "quy-che/ngay": day("15/1"),
    "lanh-dao/0": "AA",
    "lanh-dao/1": "BB",
    "han/yearly_report": day("15/11"),
    "quy-che/bang-diem": scoring_table(("1", 60), ("2", 40)),
}
WITHOUT_TABLE = {key: text for key, text in SET_UP.items() if key != "quy-che/bang-diem"}


def scores(prefix="cum-cham", **rows):
    """Return the cells of each unit's points on the criteria 1, 2 and so on."""
    return {f"{prefix}/{unit}/{code}": str(points) for unit, row in rows.items() for code, points in enumerate(row, 1) if points is not None}  # fmt: skip


LARGE_TABLE = scoring_table(
    *(
        (f"{section}.{row}".removesuffix(".0"), 10 if row else 100)
        for section in range(1, 11)
        for row in range(11)
    )
)
"""Ten sections of ten criteria."""


def large_grid(units, prefix="cum-cham"):
    """Return points for every criterion of ``LARGE_TABLE``, row by row. The units' totals rise in their order."""
    return {
        f"{prefix}/{unit}/{line // 10 + 1}.{line % 10 + 1}": "9" if line < place else "8,5"
        for line in range(100)
        for place, unit in enumerate(units)
    }


RANKED = (
    SET_UP
    | scores(AA=(50, 30), BB=(55, 35), CC=(58, 38), DD=(40, 30))
    | {"diem/ngay-chot": day("20/11")}
)


def new_cluster(folder, units=UNITS, judge_version=NEWEST, name="Cụm số 1"):
    """Return a new log with one cluster of *units*, and its authority's office."""
    desk = OpenDesk(folder, judge_version=judge_version)
    office = Office(
        desk,
        Publisher(
            desk.founding.origin,
            f"/authorities/{AUTHORITY}",
            desk.founding.root_kid,
            desk.founding.root,
        ),
    )
    office.send(cluster_events(units, name))
    return office


def cluster_events(units, name="Cụm số 1"):
    """Return the events that form a cluster of *units*."""
    since = date(LAST_YEAR - 5, 1, 1)
    events = [u.ClusterFormed(cluster="K1", name_vi=name, valid_from=since, basis="QĐ 1")]
    for unit in units:
        names = {
            "name_vi": f"Đơn vị {unit}",
            "short_vi": f"Đơn vị {unit}",
            "kind": "other",
            "province": unit,
        }
        events.append(u.UnitRegistered(unit=unit, valid_from=since, basis="QĐ 1", **names))
        events.append(u.MembershipStarted(cluster="K1", unit=unit, valid_from=since, basis="QĐ 1"))
    return [
        {
            "type": data.TYPE,
            "subject": AUTHORITY,
            "data": data.model_dump(mode="json", exclude_none=True),
        }
        for data in events
    ]


def text_of(page):
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", page)).split())


class Office:
    """A signer who edits a year. A draft is a mapping of cell keys to typed text, or to ``Change``."""

    def __init__(self, desk, signer):
        self.desk, self.signer, self.code = desk, signer, signer.source.rpartition("/")[2]
        self.client = httpx.AsyncClient(
            transport=httpx.ASGITransport(desk.app), base_url="http://site"
        )

    def unit(self, code, name="1"):
        """Register a key for a unit, and return its office."""
        key, kid, origin = (
            SigningKey.generate(Algorithm.EDDSA),
            f"{code}/{name}",
            self.desk.founding.origin,
        )
        data = {"kid": kid, "owner": f"/units/{code}", "alg": "EdDSA", "spki": key.verifying_key.spki, "proof": possession_proof(key, origin, kid)}  # fmt: skip
        self.send([{"type": u.KeyRegistered.TYPE, "subject": AUTHORITY, "data": data}])
        return Office(self.desk, Publisher(origin, f"/units/{code}", kid, key))

    async def post(self, suffix, draft, cycle=CYCLE):
        changes = {
            key: text if isinstance(text, Change) else Change(text) for key, text in draft.items()
        }
        return await self.client.post(
            f"/ban-lam-viec/{self.code}/nam/{cycle}{suffix}", data={"nhap": format_draft(changes)}
        )

    async def tab(self, slug, draft=None, cycle=CYCLE):
        response = await self.post(f"/{slug}", draft or {}, cycle)
        assert response.status_code == HTTPStatus.OK
        return response.text

    async def values(self, slug, draft=None, cycle=CYCLE):
        """Return the text of a tab's filled inputs, by cell key."""
        found = re.findall(
            r'<input name="([^"]+)"[^>]*? value="([^"]+)"', await self.tab(slug, draft, cycle)
        )
        return {key: html.unescape(text) for key, text in found}

    async def obstacles(self, draft, cycle=CYCLE):
        """Return the text of the page that says why a draft cannot be signed."""
        response = await self.post("", draft, cycle)
        assert response.status_code == HTTPStatus.UNPROCESSABLE_ENTITY
        return text_of(
            response.text.partition('id="blocked"')[2].partition(">")[2].partition("</main>")[0]
        )

    async def plan(self, draft, cycle=CYCLE):
        """Return the events of a draft, and the draft from which an interrupted batch resumes."""
        answer = (await self.post("/ky", ANSWERS | KEEPS_VERSION | dict(draft), cycle)).json()
        assert answer["events"] is not None, await self.obstacles(draft, cycle)
        return answer["events"], parse_draft(answer["draft"])

    async def sign(self, draft, cycle=CYCLE):
        """Sign a draft, and return the short names of its events."""
        events, _ = await self.plan(draft, cycle)
        self.send(events)
        return [event["type"].split(".")[2] for event in events]

    def send(self, events, later=timedelta()):
        """Sign and send events as the browser would; the read models catch up once, at the end."""
        door = self.desk.door
        for event in events:
            service = service_of(event["type"])
            self.signer.heads[service] = door.head(self.signer.kid, service)
            jws = self.signer.sign(
                *(event[name] for name in ("type", "subject", "data")),
                event_id=event.get("id"),
                stated=event.get("stated") and date.fromisoformat(event["stated"]),
                **{
                    name: event.get(name)
                    for name in ("onbehalfof", "document", "correction", "replaces")
                },
            )
            reply = door.send(jws, arrival=real_now() + later)
            assert not reply.document.get("code"), (event, reply.document)
        self.desk._archive_and_project()

    async def api(self, part, cycle=CYCLE):
        return (await self.client.get(f"/v1/cycles/{cycle}/{part}")).json()["data"]

    async def ranking(self, cycle=CYCLE):
        """Return the published ranking as ``unit total`` texts, after checking that it is current."""
        ranking = await self.api("ranking", cycle)
        assert not ranking["outdated"]
        return [f"{row['unit']} {float(row['total']):g}" for row in ranking["rows"]]
