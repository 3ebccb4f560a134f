"""Writes what the desk stores outside the log, with that log: a year's unsigned draft and a frozen staff workbook."""

import json
import shutil

from services.portal.core.workspace.draft import Change, format_draft
from services.portal.features.workspace.routes import TABS
from tests.portal.features.workspace.office import (
    ANSWERS,
    CYCLE,
    RANKED,
    cluster_events,
    day,
    new_cluster,
)
from tests.portal.staff_honours import example
from thidua.tlog.key_fingerprint import read_claimed_policy
from thidua.tlog.policy import write_policy

RECORDED = RANKED | {
    "quy-che/can-dang-ky": "",
    "quy-che/can-giao-uoc": "",
    "quy-che/thuong-toi-da": "5",
    "danh-hieu/co-bo/so-luong": "1",
    "danh-hieu/co-bo/he-so": "8",
}
FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "abababab.pdf"})
TYPED = {
    "tieu-chi/1/ten": "Thực hiện nhiệm vụ chính trị",
    "bao-cao/yearly/AA/ngay": day("10/11"),
    "cum-cham/AA/1": "52,5",
    "cum-cham/BB/thuong-nhap-thay": "1,5",
    "ghi-chu/BB/thuong-nhap-thay": "Có sáng kiến “số hóa” được nhân rộng",
    "hoi-nghi/ngay": day("25/11"),
    "hoi-nghi/dia-diem": "Hội trường",
    "hoi-nghi/conclusions": "Thông qua báo cáo.\nGiao Cụm trưởng trình khen.",
    "phieu/co-bo/0/co/CC": "3",
    "phieu/co-bo/0/co/BB": "1",
    "phieu/bang-khen-bo/0/co/BB": "4",
    "phieu/chair/0/co/DD": "4",
    "to-trinh/tep": FILE,
    "to-trinh/ngay": day("28/11"),
}


async def record_desk(work, packed):
    """Write the log, its keys, the draft, the workbook, and in ``shown.json`` what this release makes of them."""
    office = new_cluster(work)
    office.send(cluster_events(("SVH",))[1:2])
    example.publish(office, example.SALARY)
    await office.sign(RECORDED)

    department = office.unit("SVH")
    example.publish(department, example.rules("SVH"))
    clerk = await example.Clerk(department).open(example.workbook(), example.DETAILS)
    workbook, _ = await clerk.sign()
    (packed / "staff.xlsx").write_bytes(workbook)
    await clerk.open(workbook)

    slugs = dict.fromkeys(tab.slug for tab in TABS)
    recorded = {key: text for slug in slugs for key, text in (await office.values(slug)).items()}
    draft = {key: Change(text, recorded.get(key, "")) for key, text in TYPED.items()}
    # The third form of a change, which replaces whatever is recorded.
    draft["cum-cham/DD/2"] = Change("31")
    (packed / "draft.json").write_text(format_draft(draft), encoding="utf-8")
    shown = {"cycle": CYCLE, "staff": clerk.table, "answers": ANSWERS, "cells": {}}
    for slug in slugs:
        values = await office.values(slug, draft)
        shown["cells"][slug] = {key: values[key] for key in draft if key in values}

    _copy_log(work, packed)

    await office.sign(draft)
    shown["ranking"] = await office.ranking()
    shown["proposals"] = sorted(
        [row["unit"], row["award"]] for row in (await office.api("awards"))["rows"]
    )
    (packed / "shown.json").write_text(
        json.dumps(shown, ensure_ascii=False, indent=1), encoding="utf-8"
    )


async def record_decisions(work, packed):
    """Write a workbook that has the frozen sheets of two decisions and a hold, with their log and what this release shows."""
    office = new_cluster(work, ("AA",))
    office.send(cluster_events(("SVH",))[1:2])
    example.publish(office, example.SALARY)
    department = office.unit("SVH")
    example.publish(department, example.rules("SVH"))
    clerk = await example.Clerk(department).open(example.workbook(), example.DETAILS)
    await clerk.sign()
    await clerk.show(2)
    await clerk.answer({"qd/number/2": "230/QĐ-SVH", "qd/day/2": day("28/12")})
    await clerk.answer({clerk.key("S07", "attested/GK"): "yes"})
    workbook, _ = await clerk.sign()
    (packed / "staff.xlsx").write_bytes(workbook)

    await clerk.open(workbook)
    tables = [(await clerk.show(part)).table for part in (1, 2)]
    shown = json.dumps({"year": example.YEAR, "staff": tables}, ensure_ascii=False, indent=1)
    (packed / "shown.json").write_text(shown, encoding="utf-8")
    _copy_log(work, packed)


def _copy_log(work, packed):
    shutil.copytree(work / "archive" / "archive", packed / "archive")
    shutil.copytree(work / "keys", packed / "keys")
    (packed / "policy.txt").write_text(
        write_policy(read_claimed_policy(packed / "archive")), encoding="utf-8"
    )
