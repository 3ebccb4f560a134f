"""
The commands that call a site, behind a faulty gateway: no false verdict, and each event recorded once.

A sample of the faults runs by default, and all of them with ``THIDUA_CROSSINGS=all``.
"""

import io
import json
import os
import random
import re
import sys
import uuid
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

import pytest

from services.archive.store import PUBLIC
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import RECORD
from services.tools.installation.runtime.proxy import serve_proxy
from tests.door.evidence.files import PDF
from tests.publishers.gateway import (
    FAULTS,
    all_but_the_first,
    every_request,
    faulty_gateway,
    writes,
)
from tests.publishers.samples import APPOINTED, appointed
from tests.publishers.whole_site import CYCLE, members_only_site
from tests.support.clock import LAST_YEAR
from tests.support.command_tree import commands, options
from tests.support.waiting import wait_until
from tests.system.one_unit import AUTHORITY, ORIGIN
from thidua.audit import download
from thidua.cli import app, evidence, join
from thidua.client.key_request import KeyRequest
from thidua.client.uploads import EvidenceClient
from thidua.signing import Algorithm, SigningKey
from thidua.tlog import prints
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.system

NOTHING_WRITTEN = re.compile(
    r"nothing (was|has been) (written|recorded|sent)|not in the log|\b(rejected|refused|failed)\b",
    re.IGNORECASE,
)


class Call(NamedTuple):
    """A command's arguments, and the number of entries that it adds to the log."""

    arguments: list[str]
    entries: int = 0


class User:
    """A unit's program in an empty folder, whose only way to the site is the gateway."""

    def __init__(self, site, gateway, monkeypatch, capsys):
        self.site, self.url, self.name = site, gateway.url, uuid.uuid4().hex[:12]
        self._monkeypatch, self._capsys = monkeypatch, capsys

    def run(self, *words):
        """Return the exit code and the output. An exception that would be a traceback propagates."""
        self._monkeypatch.setattr(sys, "argv", ["thidua", "--language", "en", *map(str, words)])
        self._monkeypatch.setattr(sys, "stdin", io.StringIO())
        with pytest.raises(SystemExit) as ended:
            app.main()
        output = self._capsys.readouterr()
        return ended.value.code, output.out + output.err

    def must(self, *words, code=0):
        ended, output = self.run(*words)
        assert ended == code, output
        return output

    def own_key(self):
        """Register a new key and return its options, so that no case continues the chain of another."""
        self.site.register(f"LCA/{self.name}", f"{self.name}.pem")
        return ["--kid", f"LCA/{self.name}", "--key-file", self.site.folder / f"{self.name}.pem"]

    def key_request(self, owner):
        key, kid = SigningKey.generate(Algorithm.ES256), f"{owner.split('/')[2]}/new-{self.name}"
        return KeyRequest.of(key, origin=ORIGIN, owner=owner, kid=kid).line

    def event_file(self, number=0):
        event = {"type": APPOINTED, "subject": AUTHORITY, "id": f"{self.name}-{number}"}
        event["data"] = json.loads(appointed(event["id"]))
        Path("event.json").write_text(json.dumps(event), encoding="utf-8")
        return "event.json"

    def queue_two_events(self):
        key, away = self.own_key(), f"http://127.0.0.1:{free_port()}"
        for number in range(2):
            self.must("event", "send", self.event_file(number), *key, "--url", away, code=7)
        return key

    def upload_arguments(self):
        Path("report.pdf").write_bytes(PDF.replace(b"trailer", f"% {self.name}\ntrailer".encode()))
        return ["report.pdf", "--unit", "LCA", "--subject", CYCLE]

    def uploaded_file(self):
        self.must("evidence", "put", *self.upload_arguments())
        return sha256(Path("report.pdf").read_bytes()).hexdigest()

    def recorded_event(self):
        return self.site.door.head(self.site.founding.root_kid, "units").hash

    def root_key(self):
        return ["--home", self.site.folder]

    def trust(self):
        return ["--fingerprint", self.site.fingerprint]


def key_join(user):
    unit = f"U{user.name[:7].upper()}"
    data = {"unit": unit, "name_vi": f"Sở {unit}", "short_vi": unit, "province": "LCA"}
    data |= {"kind": "culture-sports-tourism", "basis": "QĐ 1", "valid_from": "2015-01-01"}
    user.site.must("unit-registered", data)
    return Call([user.site.invite(f"/units/{unit}").url(user.url)], 1)


def key_register(user):
    request = user.key_request("/units/LCA")
    return Call([request, "--authority", AUTHORITY, "--compared", *user.own_key()], 1)


def key_rotate(user):
    new = ["new.pem", "--new-kid", f"LCA/new-{user.name}"]
    return Call([*new, "--authority", AUTHORITY, *user.own_key()], 1)


def key_leaked(user):
    user.site.register(f"LCA/leaked-{user.name}", "leaked.pem")
    key = user.own_key()
    arguments = [f"LCA/leaked-{user.name}", "--since", f"{LAST_YEAR}-01-01", *key]
    wait_until(lambda: user.run("key", "leaked", *arguments)[0] == 0, "the key on the pages")
    return Call([*arguments, "--yes"], 1)


def package_import(user):
    user.must("package", "make", "events.zip", *user.queue_two_events())
    return Call(["events.zip"], 2)


def receipt_check(user):
    door_key = user.site.founding.services["door"].verifying_key.spki
    return Call([user.recorded_event(), "--door-key", door_key])


def verify(user):
    # The site publishes its first fingerprints once the log is idle; without them, there is no verdict.
    notes = user.site.folder / "archive" / PUBLIC / prints.FOLDER
    wait_until(lambda: any(notes.glob("[0-9]*")), "published fingerprints")
    return Call([user.url, *user.trust(), "--jobs", "1"])


def authority_keys(user):
    request = user.key_request(f"/authorities/{AUTHORITY}")
    return Call([request, "--compared", *user.root_key()], 1)


WRITING = {
    "event send": lambda user: Call([user.event_file(), *user.own_key()], 1),
    "outbox flush": lambda user: Call(user.queue_two_events(), 2),
    "package import": package_import,
    "key join": key_join,
    "key register": key_register,
    "key rotate": key_rotate,
    "key leaked": key_leaked,
    "evidence put": lambda user: Call(user.upload_arguments(), 1),
    "evidence delete": lambda user: Call([user.uploaded_file()], 1),
    "log authority-keys": authority_keys,
}
READING = {
    "event follow": lambda _user: Call(["--once", "--cursor-file", "cursor"]),
    "evidence status": lambda user: Call([user.uploaded_file()]),
    "evidence get": lambda user: Call([user.uploaded_file(), "--to", "copy.pdf"]),
    "receipt show": lambda user: Call([user.recorded_event()]),
    "receipt check": receipt_check,
    "archive copy": lambda user: Call([user.url, "copy", *user.trust()]),
    "archive policy": lambda user: Call([user.url, *user.trust()]),
    "verify": verify,
    "log judge-version": lambda user: Call(["--yes", *user.root_key()]),
}
ONE_REQUEST = {
    "package import",
    "receipt show",
    "receipt check",
    "evidence get",
    "evidence delete",
    "event follow",
}
NOT_COVERED = {
    **dict.fromkeys(
        ["ballot check", "ballot credential", "ballot cast"], "needs an election with its trustees"
    ),
    **dict.fromkeys(
        ["trustee init", "trustee drill", "trustee decrypt", "trustee destroy"],
        "needs a key ceremony among several trustees",
    ),
    "excel import": "needs a filled workbook for a cycle at the right stage",
    "vault erase": "needs a vault and direct access to Redis",
    "log correct-clock": "needs a log whose clock has jumped by a week",
    "log replace-door-key": "replaces the key of the site that all cases share",
    "key invite": "makes a new link on every run",
    "log invite": "makes a new link and revokes the last one on every run",
}
WITH_AN_ADDRESS_ARGUMENT = {"key join", "verify", "archive copy", "archive policy"}


def crossings():
    """Yield a command, the requests that are spoilt, and the faults that it meets in successive runs."""
    chance, (lost, cut, *foreign) = random.Random(0), FAULTS
    series = {"lost": [lost], "cut": [cut], "foreign": foreign}
    for command in WRITING | READING:
        scopes = [every_request]
        scopes += [writes] if command in WRITING else []
        scopes += [] if command in ONE_REQUEST else [all_but_the_first]
        cases = [(scope, name, faults) for scope in scopes for name, faults in series.items()]
        if os.environ.get("THIDUA_CROSSINGS") != "all":
            cases = [(chance.choice(scopes), "foreign", [chance.choice(foreign)])]
            # The lost answer is the fault that could record an event twice.
            cases += [(writes, "lost", [lost])] if command in WRITING else []
        for scope, name, faults in cases:
            yield pytest.param(command, scope, faults, id=f"{command}-{scope.__name__}-{name}")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("gateway")
    with (
        members_only_site(folder, THIDUA_EVIDENCE_FOLDER=str(folder / "evidence")) as site,
        serve_proxy(free_port(), site.system.upstream_url) as site.url,
    ):
        site.register("LCA/reader", "reader.pem")
        member = {"cluster": "BGPB", "unit": "LCA", "valid_from": "2015-01-01", "basis": "QĐ 1"}
        site.must("membership-started", member)
        root = {"root_kid": site.founding.root_kid}
        root |= {"root_spki": site.founding.root.verifying_key.spki}
        (folder / RECORD).write_text(json.dumps({"origin": ORIGIN, **root}))
        site.fingerprint = key_fingerprint(GenesisRecord.read(folder).policy())
        yield site


@pytest.fixture
def gateway(site):
    with faulty_gateway(site.url) as gateway:
        yield gateway


@pytest.fixture
def user(site, gateway, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    settings = {"URL": gateway.url, "PAGES_URL": gateway.url, "ORIGIN": ORIGIN}
    settings |= {"SOURCE": "/units/LCA", "KID": "LCA/reader"}
    settings |= {"KEY_FILE": site.folder / "reader.pem"}
    for name, value in settings.items():
        monkeypatch.setenv(f"THIDUA_{name}", str(value))
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    # Transfers give up at once, instead of retrying for minutes.
    monkeypatch.setattr(join, "_POLL_SECONDS", 0.05)
    monkeypatch.setattr(download, "connect", partial(download.connect, sleep=lambda _: None))
    monkeypatch.setattr(evidence, "EvidenceClient", ImpatientClient)
    # An operator's command signs with the root key too.
    site.authority.heads["units"] = site.door.head(site.founding.root_kid, "units")
    return User(site, gateway, monkeypatch, capsys)


class ImpatientClient(EvidenceClient):
    def __init__(self, *arguments, **keywords):
        super().__init__(*arguments, **keywords, patience=0)


def test_every_command_that_calls_a_site_is_covered_or_has_a_reason():
    tree = {words.removeprefix("thidua "): command for words, command in commands().items()}
    with_url = {words for words, command in tree.items() if "--url" in options(command)}
    assert tree.keys() >= WITH_AN_ADDRESS_ARGUMENT
    assert sorted([*WRITING, *READING, *NOT_COVERED]) == sorted(with_url | WITH_AN_ADDRESS_ARGUMENT)


@pytest.mark.parametrize(("command", "scope", "faults"), list(crossings()))
def test_a_fault_is_no_verdict_and_a_repeat_records_each_event_once(
    user, gateway, command, scope, faults
):
    call = (WRITING | READING)[command](user)
    words, before = [*command.split(), *call.arguments], user.site.door.status()["position"]

    for fault in faults:
        gateway.fault, gateway.spoils, gateway.requests, gateway.spoilt = fault, scope, 0, 0
        code, output = user.run(*words)
        assert gateway.spoilt
        assert code == 7, (fault, output)
        assert not NOTHING_WRITTEN.search(output), (fault, output)
        assert gateway.url in output, (fault, output)
        assert not Path("cursor").exists()

    gateway.fault = None
    # A new run cannot know that the last one deleted the file, and says that there is none.
    is_gone = command == "evidence delete" and fault.reaches_the_door
    output = user.must(*words, code=3 if is_gone else 0)
    assert user.site.door.status()["position"] == before + call.entries, output


def test_a_deletion_whose_answer_is_lost_succeeds_on_its_own_retry(user, gateway, monkeypatch):
    file_hash = user.uploaded_file()
    monkeypatch.setattr(evidence, "EvidenceClient", EvidenceClient)
    gateway.fault, gateway.spoils = FAULTS[0], lambda _request: not gateway.spoilt
    user.must("evidence", "delete", file_hash)
    assert gateway.spoilt
    user.must("evidence", "status", file_hash, code=5)
