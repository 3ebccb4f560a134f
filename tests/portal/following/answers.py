"""What an office types into a field that it is shown. Nothing here says which step comes next."""

import json
import random
import re
from dataclasses import dataclass
from datetime import date, timedelta

from tests.support.clock import LAST_YEAR, real_now
from thidua.clock import LOCAL
from thidua_server.law import in_force as law

FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "abababab.pdf"})
FOUNDERS = ("AA", "BB", "CC", "DD")
NEWCOMER = "EE"
DEPUTY = "BB"
POINTS = {"AA": 46, "BB": 48, "CC": 50, "DD": 45, "EE": 47}
"""What each unit gets on each of the two criteria."""


@dataclass(frozen=True)
class Cluster:
    """The choices in which one run's cluster differs from another's."""

    template: str
    cross_checks: bool = False
    requires_registration: bool = False
    begins_on_paper: bool = False
    has_newcomer: bool = False
    silent: str | None = None
    refuses_late: bool = False
    has_pledge: bool = False
    judge_version: int | None = None
    start_month: int = 9
    has_school_year: bool = False
    has_deadline: bool = True
    is_divided: bool = False
    chair_resigns: bool = False

    def year_end(self, year, day=15):
        """Return a day of the month in which the year's reports are due."""
        if self.has_school_year:
            return date(year + 1, 5, day)
        return date(year, 11, day)

    def season(self, year):
        """Return the first day on which a desk may ask for the year's end."""
        last_day = date(year, 12, 31)
        if self.has_school_year:
            last_day = date(year + 1, 8, 31)
        if self.has_deadline:
            last_day = self.year_end(year)
        return last_day - timedelta(days=45)

    @classmethod
    def of_seed(cls, seed):
        chance = random.Random(seed)
        templates = sorted(law.templates())
        template = templates[seed % len(templates)]
        return cls(
            template=template,
            cross_checks=chance.random() < 1 / 2,
            requires_registration=chance.random() < 1 / 2,
            begins_on_paper=chance.random() < 1 / 2,
            has_newcomer=chance.random() < 1 / 2,
            silent=chance.choice([None, FOUNDERS[-1]]),
            refuses_late=chance.random() < 1 / 4,
            has_pledge=chance.random() < 1 / 3,
            start_month=chance.choice([1, 4, 9]),
            has_school_year=chance.random() < 1 / 5 or template == "truong-hoc",
            has_deadline=chance.random() < 3 / 4,
            is_divided=chance.random() < 1 / 2,
            chair_resigns=chance.random() < 1 / 2,
        )


def _tick(is_ticked):
    return {True: "yes", False: ""}[is_ticked]


def _time(layout="%d/%m/%Y", **ahead):
    return (real_now() + timedelta(**ahead)).astimezone(LOCAL).strftime(layout)


def rules(cluster, year):
    """Return the cluster's own choices on the Rules tab, which replace whatever is prefilled."""
    chosen = {
        "quy-che/mau": cluster.template,
        "to-chuc/loai-nam": {True: "school", False: "calendar"}[cluster.has_school_year],
        "quy-che/can-cu": f"Quyết định số 12 năm {year}",
        "quy-che/diem-thong-nhat": _tick(not cluster.cross_checks),
        "quy-che/can-dang-ky": _tick(cluster.requires_registration),
        "quy-che/can-giao-uoc": _tick(cluster.has_pledge),
        "quy-dinh/late": {True: "refuse", False: "record"}[cluster.refuses_late],
    }
    if year == LAST_YEAR:
        # These are no defaults, and nobody types them again in the second year.
        chosen |= {"quy-che/tuc-so": "3/5", "quy-che/thuong-toi-da": "7"}
    return chosen


def answer(cluster, year, name):
    """Return the text for an empty field or cell, or ``None`` if the office has nothing to say there."""
    if found := re.fullmatch(r"(?:tu|cum)-cham/(\w+)/\d", name):
        return str(POINTS[found[1]])
    if name == "han/registration" and not cluster.requires_registration:
        return None
    if name == "han/yearly_report" and not cluster.has_deadline:
        return None
    texts = {
        r"lanh-dao/0": "AA",
        r"lanh-dao/1": "BB",
        r"han/registration": f"30/9/{year}",
        r"han/yearly_report": f"{cluster.year_end(year):%d/%m/%Y}",
        r"gia-han/[a-z_]+": _time(days=400),
        r"danh-hieu/[a-z-]+/so-luong": "1",
        r"danh-hieu/[a-z-]+/he-so": "8",
        r"hoi-nghi/ngay": _time(hours=4),
        r"hoi-nghi/gio": _time("%H:%M", hours=4),
        r"hoi-nghi/dia-diem|place": "Hội trường",
        r"giao-uoc/(chu-de|noi-dung)": "Đoàn kết, cùng thi đua",
        r"quyet-dinh/.*/so|decision": "99/QĐ-UBND",
        r"quyet-dinh/.*/ngay|quy-che/ngay": _time(),
        r"(bao-cao|quyet-dinh)/.*/tep|to-trinh/tep|document|documents/0/sha256": FILE,
        r"ket-qua/\w+/[^/]+": "5",
        r"votes/\w+|present": "12",
        r"(.*/)?result(/.*)?": "qualified",
    }
    return next((text for pattern, text in texts.items() if re.fullmatch(pattern, name)), None)


CRITERIA = {
    f"tieu-chi/+{row}/{column}": text
    for row in range(2)
    for column, text in {"ma": str(row + 1), "ten": f"Tiêu chí {row + 1}", "diem": "50"}.items()
}


def demanded(control):
    """Return a text of the right kind for a control that a page insists on."""
    name = control.get("name") or ""
    if control.get("type") == "file":
        return FILE
    if name == "mode":
        return "roll-call"
    if control.get("type") in {"checkbox", "radio"}:
        return control.get("value", "yes")
    if control.tag == "select":
        return next(option for option in control.value_options if option not in {"", control.value})
    if control.get("inputmode"):
        return "1"
    if re.search(r"closes", name):
        return _time("%H:%M %d/%m/%Y", minutes=10)
    if re.search(r"ngay|_on$|starts|ends|postmark", name):
        return _time()
    return "Theo văn bản số 5"
