"""The drafts of a year that a secretary enters from paper, and the text of its documents."""

from tests.portal.features.workspace.office import (
    CYCLE,
    day,
)
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.word_files import read_word

RULES = {
    "quy-che/mau": "khoi-so",
    "quy-che/can-dang-ky": "",
    "quy-che/can-giao-uoc": "",
    "danh-hieu/co-tinh/he-so": "8",
    "danh-hieu/co-tinh/so-luong": "1",
}
VOTED = {
    "hoi-nghi/ngay": day("25/11"),
    "hoi-nghi/dia-diem": "Hội trường Sở Tài chính",
    "phieu/co-tinh/0/co/CC": "4",
    "thong-nhat/bang-khen-tinh/BB": "yes",
    "thong-nhat/co-luan-luu/AA": "yes",
}


def publish(office, *events, **attributes):
    office.send(
        {
            "type": data.TYPE,
            "subject": AUTHORITY,
            "data": data.model_dump(mode="json", exclude_none=True),
            **attributes,
        }
        for data in events
    )


async def document(office, name):
    response = await office.client.get(f"/nam/{CYCLE}/van-ban/{name}.docx", follow_redirects=True)
    return read_word(response.raise_for_status().content).text
