"""The drafts that end a year in the tables, and the text of its papers."""

import json

from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    day,
    text_of,
)

FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "abababab.pdf"})
YEAR = RANKED | {
    "quy-che/can-dang-ky": "",
    "quy-che/can-giao-uoc": "",
    "danh-hieu/co-bo/so-luong": "1",
    "danh-hieu/co-bo/he-so": "8",
}
MET = {"hoi-nghi/ngay": day("25/11"), "hoi-nghi/dia-diem": "Hội trường"}


def votes(about, number=0, **yes):
    return {f"phieu/{about}/{number}/co/{unit}": str(count) for unit, count in yes.items()}


DECIDED = (
    MET | votes("co-bo", CC=3, BB=1) | votes("bang-khen-bo", BB=4, AA=1) | votes("chair", DD=4)
)


async def paper(office, name):
    return text_of((await office.client.get(f"/nam/{CYCLE}/van-ban/{name}")).text)
