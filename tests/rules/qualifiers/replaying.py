"""One staged year as a list of events, which is played again with one field changed."""

import re
from collections import defaultdict
from datetime import datetime
from decimal import Decimal
from math import ceil
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple, override

from pydantic import ValidationError

from tests.rules.troubled.outlets import Outlets
from tests.rules.troubled.playing import play_stages
from tests.rules.troubled.record import CYCLE, MULTIPLES, NAMES
from tests.rules.troubled.statements import UnreadableError, mail_items
from tests.rules.troubled.year import Year
from tests.snapshots.log import AUTHORITY, Log
from tests.snapshots.texts import table_row

_TROUBLES = {"continued pledge", "revised target", "deduction", "written opinion"}
_TABS = ("quy-che", "giao-uoc", "bao-cao", "diem", "hoi-nghi", "khen-thuong")
_PAGES = ("", *(f"/{tab}" for tab in (*_TABS, "xep-hang", "bo-phieu", "bo-phieu/co", "ho-so")))
_READ_AFTER = ("recording-granted", "box-sealed", "result-notified")
"""The outlets are read after the last event of each of these types."""
_HASHES = re.compile(r"[0-9a-f]{8,}|[\w+/-]{43}|[0-9a-f]{4}(?:\s[0-9a-f]{4}){4}")
"""Any change of the log changes these, as it does the code at the foot of every paper."""


class Step(NamedTuple):
    time: datetime
    cycle: str
    signer: str
    word: str
    fields: dict
    attributes: dict


class Reading(NamedTuple):
    """The text of each outlet, and the types of the events that were refused."""

    texts: dict
    refused: list


class _RecordedYear(Year):
    def __init__(self, folder):
        super().__init__(0, folder, _TROUBLES)
        self.start = self.now
        self.steps = []

    @override
    def send(self, signer, word, fields, cycle=CYCLE, **attributes):
        answer = super().send(signer, word, fields, cycle, **attributes)
        if answer == "recorded":
            self.steps.append(Step(self.now, cycle, signer, word, self.as_text(fields), attributes))
        return answer

    @override
    def check(self, *checks):
        """Only the events are wanted."""


def record_year():
    """Return the time at which the log began, the year's events, and its chair."""
    with TemporaryDirectory() as folder:
        year = _RecordedYear(Path(folder))
        with year.outlets:
            play_stages(year, 3)
    return year.start, year.steps, year.record.chair


def replay(start, steps, chair):
    """Play *steps*, and read every outlet at a few moments."""
    reading = Reading(defaultdict(str), [])
    moments = {
        max(at for at, step in enumerate(steps) if step.word == word) for word in _READ_AFTER
    }
    now = start
    with TemporaryDirectory() as name:
        log = Log(Path(name), start)
        with Outlets(log, Path(name), lambda: now) as outlets:
            for at, step in enumerate(steps):
                now = step.time
                if _send(log, step, steps):
                    reading.refused.append(step.word)
                if step.word == "base-salary-set":
                    outlets.subscribe([*NAMES, AUTHORITY])
                if at in moments:
                    for outlet, text in _read(outlets, chair):
                        reading.texts[outlet] += _HASHES.sub("#", text)
    return reading


def _send(log, step, steps):
    fields = dict(step.fields)
    if step.word == "award-decided":
        fields["reward"] = str(_reward(fields, steps))
    heading = f"{step.signer} {step.word}"
    try:
        return log.send(step.time, step.cycle, heading, fields, **step.attributes)
    except ValidationError:
        return "invalid"


def _reward(award, steps):
    """Return the reward under the regulation that is played, given that under the usual one."""
    regulation = [step.fields for step in steps if step.word == "regulation-issued"][-1]
    [title] = (one for one in regulation["titles"] if one["code"] == award["award"])
    salary = Decimal(award["reward"]) / MULTIPLES[award["award"]]
    step = int(regulation["reward_step"])
    return ceil(Decimal(title["multiple"]) * int(title.get("factor", 1)) * salary / step) * step


def _read(outlets, chair):
    member = max(set(NAMES) - {chair})
    addresses = {f"page {page or '/'}": f"$year{page}" for page in (*_PAGES, f"/don-vi/{chair}")}
    addresses |= {f"English {name}": f"/en{address}" for name, address in addresses.items()}
    addresses["page /su-kien"] = f"/su-kien?subject={CYCLE}"
    for role, code in {"authority": AUTHORITY, "chair": chair, "member": member}.items():
        desk = f"/ban-lam-viec/{code}"
        addresses[f"{role}'s desk"] = desk
        addresses[f"{role}'s conference"] = f"{desk}/hoi-nghi/{CYCLE}"
        addresses |= {f"{role}'s tab {tab}": f"{desk}/nam/{CYCLE}/{tab}" for tab in _TABS}
    addresses["authority's dossiers"] = f"/ban-lam-viec/{AUTHORITY}/ho-so/{CYCLE}"
    for name, address in addresses.items():
        yield name, _text(outlets.page_with_fields, address)
    for name in outlets.papers():
        yield f"paper {name.partition('/')[0]}", _text(outlets.paper, name)
    for kind in ("ket-qua", "tu-cham"):
        yield f"form {kind}", _text(lambda kind: _sheet_text(outlets.site_form(kind)), kind)
    # Mails leave in the order of their random IDs.
    mailed = sorted(pair for _, body in outlets.new_mails() for pair in mail_items(body))
    for item, link in mailed:
        page = re.sub(rf".*{CYCLE}/?|/[A-Z]+$", "", link)
        yield f"mail {page.partition('/')[0]}", item


def _text(read, name):
    try:
        return read(name)
    except UnreadableError:
        return ""


def _sheet_text(workbook):
    sheets = (sheet for sheet in workbook if sheet.sheet_state == "visible")
    return "\n".join(table_row(map(str, row)) for sheet in sheets for row in sheet.values)
