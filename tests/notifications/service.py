"""The notification service on a log, with a clock that the test sets."""

from contextlib import contextmanager, nullcontext
from datetime import timedelta
from itertools import product

from services.notifications.api import register_address
from services.notifications.intake import Intake
from services.notifications.letters import Site
from services.notifications.mailer import Mailer
from services.notifications.outbox import Outbox
from services.notifications.store import Store
from tests.support.story import local

QUIET = timedelta(minutes=2)
SITE = "https://so.example.vn"


class Service:
    def __init__(self, log, folder):
        self.log, self.folder, self.now = log, folder, local("2020-04-20 05:00")
        self.store = Store(folder)
        self.intake = Intake(self.store, log.source, lambda: self.now)
        self.intake.begin(log.archive.position)
        self.mailer = Mailer(self.store, log.source, QUIET, is_sandbox=False)
        self.outbox = Outbox(self.store, Site(SITE), self.mailer.ended_units, self.mailer.recheck)

    def close(self):
        self.store.close()

    @contextmanager
    def full_disk(self):
        """Fail every statement that changes a row."""
        triggers = list(product(("variables", "mails", "endpoints"), ("INSERT", "UPDATE")))
        with self.store.writing() as connection:
            for table, change in triggers:
                connection.exec_driver_sql(
                    f"CREATE TRIGGER {table}_{change} BEFORE {change} ON {table} BEGIN SELECT RAISE(ABORT, 'full'); END"
                )
        yield
        with self.store.writing() as connection:
            for table, change in triggers:
                connection.exec_driver_sql(f"DROP TRIGGER {table}_{change}")

    def subscribe(self, *codes):
        with self.mailer.reading() as read:
            for code in codes:
                register_address(
                    self.mailer, read, code, f"{code.lower()}@example.vn", code, self.now
                )
        self.deliver()

    def write(self, wait=QUIET):
        self.intake.catch_up()
        self.now += wait
        self.mailer.write_due_mails(self.now)

    def deliver(self):
        sent = []
        while self.outbox.deliver(lambda: nullcontext(sent.append), self.now):
            pass
        return sent

    def mails(self, wait=QUIET):
        """Let time pass, and return the mails that go out by the code of their only recipient."""
        self.write(wait)
        sent = self.deliver()
        by_code = {mail.to.partition("@")[0].upper(): mail for mail in sent}
        assert len(by_code) == len(sent)
        return by_code

    def digests_on(self, moment):
        self.now = local(moment)
        return self.mails(timedelta(0))
