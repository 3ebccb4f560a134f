"""Vietnamese for the reasons that processes give at ``/health/ready``, which stay in English there because programs read them."""

import re
from typing import Final

from thidua.language import Language, Message, in_language
from thidua_server.service.store_faults import StoreFault

_VIETNAMESE: Final = {
    r"the gate is closed": "cổng ghi đóng",
    r"\bgate: ": "cổng ghi: ",
    r"the log ends at position (\d+), but": r"sổ chỉ đến vị trí \1, nhưng",
    r"the log begins at position (\d+), but only": r"sổ bắt đầu từ vị trí \1, nhưng mới có",
    r"(\d+) entries are sealed": r"\1 mục đã niêm",
    r"(?:was|has) followed to (\d+)": r"đã đọc đến \1",
    r"(\d+) was written": r"đã ghi đến \1",
    r"the log differs:": "sổ khác kho lưu:",
    r"position (\d+) of the log is not what was sealed": r"vị trí \1 của sổ khác với bản đã niêm",
    r"(\d+) entries between positions (\d+) and (\d+) are gone": r"mất \1 mục giữa vị trí \2 và \3",
    r"\bposition (\d+):": r"vị trí \1:",
    r"the read models have followed to position (\d+) of (\d+)": r"số liệu mới cập nhật đến vị trí \1 trên \2",
    r"position (\d+) of the read models is another entry than the log's": r"vị trí \1 của số liệu khác với sổ",
    r"build them anew": "hãy dựng lại số liệu",
    r"no read model was built yet": "chưa dựng số liệu",
    r"the database does not answer": "cơ sở dữ liệu không trả lời",
    r"stray inbox entry": "mục lạc trong hàng chờ xét",
    r"a follower does not run": "một tác vụ đọc sổ không chạy",
    r"(Redis|PostgreSQL) does not answer": r"\1 không trả lời",
    r"Redis is full: raise its maxmemory": "Redis đầy: hãy tăng maxmemory",
    r"Redis is a replica and read-only": "Redis là bản sao, chỉ đọc được",
    r"Redis cannot write to its disk": "Redis không ghi được xuống đĩa",
    r"the clock jumped ahead by (\d+) s": r"đồng hồ nhảy tới \1 giây",
    r"the clock jumped back by (\d+) s": r"đồng hồ lùi \1 giây",
    r"arrivals are held": "sự kiện đến được tạm giữ",
    r"([\w-]+) fails(?=$|[;,]| [\w-]+ fails)": r"tác vụ \1 bị lỗi",
}


def with_vietnamese(reasons: str) -> str:
    """Return *reasons* with a wording for readers who chose Vietnamese. Unknown text, such as a library's error, is kept."""
    translated = reasons
    for pattern, replacement in _VIETNAMESE.items():
        translated = re.sub(pattern, replacement, translated)
    in_english = reasons
    # A store's fault comes in both languages.
    for fault in StoreFault:
        translated = translated.replace(fault.says, in_language(fault.says, Language.VI))
        in_english = in_english.replace(fault.says, in_language(fault.says, Language.EN))
    return Message(reasons, translated, in_english)
