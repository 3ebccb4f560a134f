"""The steps from a dossier's appraisal to the form of its award."""

import lxml.html

from tests.portal.features.workspace.office import (
    CYCLE,
    day,
    new_cluster,
)
from tests.portal.features.workspace.year_end import FILE, MET, votes
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b

DESK = f"/ban-lam-viec/{AUTHORITY}"
ALL = f"{DESK}/cung-luc/award-decided.{LAST_YEAR}"
TITLE = "bang-khen-bo"
SENT = {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")}


def send(office, kind, cycle=CYCLE, **data):
    office.send([{"type": kind.TYPE, "subject": cycle, "data": data}])


def appraise(office, unit, result, cycle=CYCLE):
    arrived = f"{LAST_YEAR}-11-29"
    send(office, b.DossierReceived, cycle, unit=unit, postmark=arrived, received_on=arrived)
    send(office, b.DossierAppraised, cycle, unit=unit, result=result, reason="Theo tiêu chuẩn")


def decision(unit):
    key = f"quyet-dinh/{unit}/{TITLE}"
    return {f"{key}/so": "05/QĐ-B", f"{key}/ngay": day("30/12"), f"{key}/tep": FILE}


async def propose(folder, rules, **options):
    office = new_cluster(folder, **options)
    await office.sign(rules | MET | votes("co-bo", CC=4) | votes(TITLE, BB=4, AA=4))
    await office.sign(SENT)
    return office


async def rows(office, path=ALL):
    """Return each row's name, text and tick, by unit."""
    page = lxml.html.fromstring((await office.client.get(path)).raise_for_status().text)
    found = ((box, box.getparent().text_content()) for box in page.xpath("//input[@name='viec']"))
    return {
        text.partition("Đơn vị ")[2][:2]: (box.get("value"), text, box.checked)
        for box, text in found
    }


async def submit(office, unit, **more):
    name, *_ = (await rows(office))[unit]
    typed = {"decision": "05/QĐ-B", "decided_on": day("30/12"), "document": FILE}
    return await office.client.post(ALL, data=typed | {"viec": name} | more)
