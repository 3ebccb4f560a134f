"""A cluster's year in which seats are vacated, and the script that says who should lead it on each day."""

import re
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from types import SimpleNamespace

import lxml.html

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.officers.seats import read_seats
from tests.notifications.service import Service
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, text_of
from tests.portal.following.clerk import links_to_follow
from tests.portal.support.forms import to_be_signed
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR, real_now
from thidua.clock import LOCAL, to_ms
from thidua.contracts import ballots as b
from thidua.contracts.remedies import identifying_fields

UNITS = ("AA", "BB", "CC", "DD", "EE", "FF", "GG")
NAMED_ON = date(LAST_YEAR, 1, 15)


def morning(day):
    return datetime.combine(day, time(9), LOCAL).timestamp()


@dataclass
class Tenure:
    """What the script expects of one holder. ``until`` is its first day out of office."""

    office: str
    unit: str
    since: date
    confirmed: date = date.max
    until: date = date.max


class Script:
    """The officers that the test's own steps should give, worked out without the product."""

    def __init__(self, waits_for_recognition):
        self.tenures = []
        self.waits_for_recognition = waits_for_recognition

    def holding(self, office, day):
        return [
            one for one in self.tenures if one.office == office and one.since <= day < one.until
        ]

    def acting(self, day):
        chairs = self.holding("chair", day)
        if chairs and (chairs[0].confirmed <= day or not self.waits_for_recognition):
            return chairs[0].unit
        deputies = self.holding("deputy", day)
        if deputies:
            return deputies[-1].unit
        return chairs[0].unit if chairs else None

    def leaders(self, day):
        """Return the acting chair, followed by the other deputies."""
        units = (self.acting(day), *(one.unit for one in self.holding("deputy", day)))
        return tuple(dict.fromkeys(filter(None, units)))

    def confirm(self, tenure, day):
        tenure.confirmed = day
        for deputy in self.holding("deputy", day):
            if tenure.office == "chair" and deputy.unit == tenure.unit:
                deputy.until = day


class Year:
    """A site on which AA is the chair, and BB and perhaps CC are the deputies. Every office has a key and an address."""

    def __init__(self, folder, clock, **options):
        self.clock = clock
        self.today = NAMED_ON + timedelta(days=5)
        clock.move_to(morning(self.today))
        self.authority = new_cluster(folder, UNITS, **options)
        self.desk = self.authority.desk
        self.offices = {unit: self.authority.unit(unit) for unit in UNITS}
        self.offices[AUTHORITY] = self.authority
        self._folder = folder

    async def set_up(self, deputies=1, leadership="vote", acting="elected"):
        cells = {"to-chuc/deputies": str(deputies), "to-chuc/leadership": leadership}
        if deputies == 2:
            cells["lanh-dao/2"] = "CC"
        await self.authority.sign(SET_UP | cells | {"quy-dinh/acting": acting})
        archive = SealedLog(self._folder / "archive")
        (self._folder / "mail").mkdir()
        log = SimpleNamespace(source=EventSource(archive, self.desk.engine), archive=archive)
        self.mail = Service(log, self._folder / "mail")
        self.mail.now = real_now()
        self.mail.subscribe(*self.offices)
        return self

    def wait(self, days):
        """Go on to a later morning, and return its date."""
        self.today += timedelta(days=days)
        self.clock.move_to(morning(self.today))
        self.desk.door._settle(to_ms(real_now()))
        self.desk._archive_and_project()
        return self.today

    def send(self, data, by=AUTHORITY, subject=CYCLE, **attributes):
        fields = data.model_dump(mode="json", exclude_none=True)
        self.offices[by].send(
            [{"type": data.TYPE, "subject": subject, "data": fields, **attributes}]
        )

    def withdraw(self, data):
        item = identifying_fields(data)
        self.send(b.BallotEventWithdrawn(event=data.word(), item=item, reason="Nhập nhầm"))

    def end_term(self, office, unit, day=None, **attributes):
        ended = b.OfficerTermEnded(
            office=office,
            unit=unit,
            ended_on=day or self.today,
            decision="70/QĐ",
            reason="Xin thôi",
        )
        self.send(ended, **attributes)
        return ended

    def assert_same_seats(self):
        """Return today's seats, on which reporting and the judge must agree."""
        with read_snapshot(self.desk.engine) as read:
            seats = read_seats(read, CYCLE, self.today)
        judged = self.desk.ledger.seats(CYCLE, self.today)
        assert seats == judged
        # Steps compare equal whatever their days.
        days = [
            [(term.named_on, term.left_on) for seat in side for term in seat.terms]
            for side in (seats, judged)
        ]
        assert days[0] == days[1]
        return seats

    def mails(self):
        """Return the text of the mails that go out now, by recipient."""
        self.mail.now = max(self.mail.now, real_now())
        self.mail.write()
        texts = {}
        for mail in self.mail.deliver():
            code = mail.to.partition("@")[0].upper()
            texts[code] = texts.get(code, "") + mail.body
        return texts

    async def page(self, path):
        response = await self.authority.client.get(path, follow_redirects=True)
        assert response.status_code == 200, path
        return lxml.html.fromstring(response.text, base_url=str(response.url))

    async def text(self, path):
        text = text_of(lxml.html.tostring(await self.page(path), encoding="unicode"))
        return text.replace(" ,", ",").replace(" .", ".")

    async def task(self, code, pattern):
        """Return the address of a task that an office's desk shows without opening a fold, or ``None``."""
        path = f"/ban-lam-viec/{code}"
        if code == AUTHORITY:
            path += f"/dieu-hanh/{CYCLE}"
        links = links_to_follow(await self.page(path))
        return next((one.address for one in links if re.search(pattern, one.address)), None)

    async def fill_in(self, code, address, **typed):
        """Sign a task's form, and return the event's data."""
        [form] = (await self.page(address)).xpath("//form[@id='form']")
        values = {}
        for name, text in form.form_values():
            values.setdefault(name, []).append(text)
        office = self.offices[code]
        event = to_be_signed((await office.client.post(address, data=values | typed)).text)
        office.send([event])
        return event["data"]
