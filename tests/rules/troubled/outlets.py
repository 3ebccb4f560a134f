"""What users get from a log. Only addresses, commands and mails are used, so that earlier releases can be read too."""

import asyncio
import io
import json
import re
from contextlib import ExitStack, nullcontext
from datetime import timedelta

import httpx
from lxml import html
from openpyxl import load_workbook
from typer.testing import CliRunner

import thidua
from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.notifications.api import register_address
from services.notifications.intake import Intake
from services.notifications.letters import Site
from services.notifications.mailer import Mailer
from services.notifications.outbox import Outbox
from services.notifications.store import Store
from tests.audit.commands import APP as AUDITING
from tests.rules.troubled.record import CYCLE
from tests.rules.troubled.statements import UnreadableError
from tests.snapshots.texts import page_text, word_text
from thidua.cli import excel
from thidua.tlog.key_fingerprint import key_fingerprint


class Outlets(ExitStack):
    """The site, commands and mail service of a log. The site is read at the position ``as_of``, if that is set."""

    def __init__(self, log, folder, clock):
        super().__init__()
        self.as_of = None
        self._log = log
        self._folder = folder
        self._clock = clock
        self._events = []
        self._cursor = "0"
        self._source = EventSource(SealedLog(folder / "archive"), log.engine)
        self._store = Store(folder / "mail")
        self._intake = Intake(self._store, self._source, clock)
        self._mailer = Mailer(self._store, self._source, timedelta(0), is_sandbox=True)
        self.callback(log.engine.dispose)
        self.callback(log.site.state.read_models.dispose)
        self.callback(self._store.close)
        self._run = self.enter_context(asyncio.Runner(loop_factory=asyncio.new_event_loop)).run
        transport = httpx.ASGITransport(log.site, raise_app_exceptions=False)
        self._client = httpx.AsyncClient(transport=transport, base_url="http://site")

    def get(self, address):
        """Get an address, in which ``$api`` and ``$year`` stand for those of the year."""
        self._log.catch_up()
        url = address.replace("$api", f"/v1/cycles/{CYCLE}").replace("$year", f"/nam/{CYCLE}")
        if self.as_of:
            url += f"?as_of={self.as_of}"
        return _successful(self._run(self._client.get(url)))

    def request(self, address, form=None):
        """Get an address or post a *form* to it, and return the answer, also if it is a refusal."""
        self._log.catch_up()
        method = "GET" if form is None else "POST"
        answer = self._run(self._client.request(method, address, data=form, follow_redirects=True))
        if answer.is_server_error:
            raise UnreadableError(f"{answer.url.path} answers {answer.status_code}")
        return answer

    def api(self, address):
        return self.get(address).json()["data"]

    def page(self, address):
        return page_text(self.get(address).text)

    def page_with_fields(self, address):
        """Return a page's text, followed by what its fields hold."""
        markup = self.get(address).text
        fields = html.fromstring(markup).xpath(
            "//main//input[@type='text']/@value | //main//input[@checked]/@name | //main//option[@selected]/@value"
        )
        return "\n".join([page_text(markup), *fields])

    def paper(self, name):
        return self.page(f"$year/van-ban/{name}")

    def papers(self):
        """Return the names of the papers that the year's list offers."""
        page = self.get("$year/van-ban").text
        return sorted(set(re.findall(rf'{CYCLE}/van-ban/([\w-]+/[\w-]+)"', page)))

    def word_file(self, name, day):
        """Return the text of a paper's Word file, with *day* typed as its date."""
        self._log.catch_up()
        typed = {f"ghi/K1/{name}/ngay": f"{day:%d/%m/%Y}"}
        answer = self._run(self._client.post(f"/nam/{CYCLE}/van-ban/{name}.docx", data=typed))
        return word_text(_successful(answer).content)

    def feed(self):
        while True:
            page = self.get(f"/v1/feed?after={self._cursor}").json()
            self._events += page["events"]
            self._cursor = page["cursor"]
            if not page["more"]:
                return self._events

    def site_form(self, kind):
        return load_workbook(io.BytesIO(self.get(f"/nop-excel/mau/{kind}/{CYCLE}").content))

    def command_form(self, kind):
        events = self._folder / "feed.json"
        events.write_text(json.dumps(self.feed()))
        form = self._folder / "form.xlsx"
        form.unlink(missing_ok=True)
        _run(excel.app, "template", kind, form, "--from", events, "--cycle", CYCLE)
        return load_workbook(form)

    def events_in(self, workbook):
        """Return the events that ``thidua excel check`` makes of a filled form."""
        form = self._folder / "filled.xlsx"
        workbook.save(form)
        events = self._folder / "events.json"
        _run(excel.app, "check", form, "--events", events)
        found = json.loads(events.read_bytes())
        if isinstance(found, dict):
            return [found]
        return found

    def subscribe(self, units):
        now = self._clock()
        self._log.catch_up()
        self._intake.begin(after=len(self._log.entries))
        with self._mailer.reading() as read:
            for unit in units:
                register_address(self._mailer, read, unit, f"{unit}@example.vn", unit, now)

    def mails(self, phrase):
        """Run the mail service, and return the bodies of the new mails that have *phrase*, by recipient."""
        return {recipient: body for recipient, body in self.new_mails() if phrase in body}

    def new_mails(self):
        """Run the mail service, and return the recipient and the body of each new mail."""
        now = self._clock()
        self._log.catch_up()
        self._intake.catch_up()
        self._mailer.write_due_mails(now)
        outbox = Outbox(
            self._store, Site("http://site"), self._mailer.ended_units, self._mailer.recheck
        )
        sent = []
        while outbox.deliver(lambda: nullcontext(sent.append), now):
            pass
        return [(mail.to.partition("@")[0].upper(), mail.body) for mail in sent]

    def export(self):
        """Run ``thidua export``, and return its folder."""
        self._log.catch_up()
        out = self._folder / "export"
        words = ["export", self._source.archive.public, "--to", out, "--format", "csv"]
        _run(AUDITING, *words, "--fingerprint", key_fingerprint(self._log.policy))
        return out

    def audit_report(self):
        self._log.catch_up()
        fingerprint = key_fingerprint(self._log.policy)
        report = thidua.audit_log(self._source.archive.public, fingerprint, self._folder / "audit")
        page = html.parse(report.path).getroot()
        page.body.tag = "main"
        return page_text(html.tostring(page))


def _successful(answer):
    if not answer.is_success:
        raise UnreadableError(f"{answer.url.path} answers {answer.status_code}")
    return answer


def _run(app, *arguments):
    result = CliRunner().invoke(app, list(map(str, arguments)))
    if result.exit_code:
        raise UnreadableError(f"{arguments[0]}: {result.exception} {result.output}")
