"""A log that judges the events of ``years.yaml``, with its archive, read models and site."""

import hashlib
import random
import uuid
from collections import defaultdict
from dataclasses import asdict
from datetime import timedelta
from functools import cache

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from fastapi import FastAPI

from services.archive.store import Archive, SealedLog
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.site import add_site
from services.reporting.engine.database import open_engine
from services.reporting.read_models.secret_ballots.secret_queries import find_secret_election
from services.tools.demo.format import Line
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.secret_ballots import SimulatedVotingClients
from tests.support.empty_read_models import start_projector
from tests.units.any_events import withdrawal_of
from thidua.audit.authentic import Authenticity
from thidua.client.door_client import Publisher
from thidua.client.receipts import hash_in
from thidua.clock import to_ms
from thidua.contracts import CONTRACTS, SERVICES, service_of
from thidua.contracts.envelope import as_event, read_envelope
from thidua.contracts.remedies import REMEDIES
from thidua.deciding import Recorded
from thidua.deciding.genesis import Founding
from thidua.log.entry import read_entry
from thidua.signing import SigningKey, parse_jws, possession_proof
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy

AUTHORITY = "SYT"
ORIGIN = "sandbox/snapshots"
FIRST_JUDGE_VERSION = 9
"""The version of the years before the additions. A later judge may derive other events, which would move every log position."""


@cache
def _types(judge_version):
    """Return the newest class of each short name that a judge version knows."""
    kinds = (CONTRACTS[name].data for name in sorted(CONTRACTS))
    return {kind.word(): kind for kind in kinds if judge_version >= kind.SINCE}


@cache
def _key(name):
    """Return the same key in every run, so that no test depends on the characters of a hash."""
    key = Ed25519PrivateKey.from_private_bytes(hashlib.sha256(name.encode()).digest())
    return SigningKey.from_pem(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))


class Log:
    """
    The log of the years.

    ``names`` has a lasting name for each hash and key. ``remedies`` has, by log position, the withdrawals and
    corrections that the judge would have recorded there, one of each for an event type.
    """

    def __init__(self, folder, start, judge_version=FIRST_JUDGE_VERSION):
        self.judge_version = judge_version
        founding = Founding(
            origin=ORIGIN,
            authority=AUTHORITY,
            name_vi="Sở Y tế tỉnh Hải Vân",
            name_en="Department of Health",
            rx_ms=to_ms(start),
            root=_key("root"),
            services={name: _key(name) for name in (*SERVICES, "door")},
            judges=judge_version,
        )
        self._founding = founding
        self._door = PureDoor(self._founding)
        self._voting = SimulatedVotingClients(self._election, {}, random.Random(1).randrange)
        self._hashes = {}
        self._events = {}
        self._positions = {}
        self.entries = []
        self._tried = set()
        self.remedies = defaultdict(list)
        keys = {"root": founding.root, **founding.services}
        self.names = {key.verifying_key.spki: f"<key {name}>" for name, key in keys.items()}
        signer = NoteSigner(ORIGIN, _key("archive"))
        self.policy = Policy(signer.public, root_spki=founding.root.verifying_key.spki)
        self._archive = Archive(folder / "archive", signer, lambda: Authenticity(ORIGIN))
        self._archive.start()
        self.engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
        self._projector = start_projector(self.engine)
        self.catch_up()
        self.boxes = BallotArchiveCache(
            lambda: len(self.entries), lambda after, until: iter(self.entries[after:until])
        )
        self.site = FastAPI(docs_url=None, redoc_url=None)
        add_site(self.site, self.engine, SealedLog(folder / "archive"), sandbox=True)

    @property
    def folds(self):
        """The state of each judge, by service."""
        return {name: decider.state.fold for name, decider in self._door._deciders.items()}

    @property
    def raw(self):
        """Every entry, sealed or not."""
        return self._door.raw

    def publish(self, time, cycle, heading, fields, *, label=None, expect=None, **attributes):
        """Sign and judge an event, and fail unless it is recorded, or refused with the code *expect*."""
        data, jws = self._sign(time, cycle, heading, fields, attributes)
        code = self._door.send(jws, arrival=time).document.get("code")
        assert code == expect, f"{time} {heading}: {self._door.raw[-1][:300]}"
        if data.word() == "secret-vote-cast":
            # Papers sort the trackers, so those that count must have the same name.
            self.names[data.tracker] = f"<{label or 'counted'} tracker>"
        if not expect:
            self._try_remedies(heading, parse_jws(jws), time + timedelta(seconds=30))
        if label:
            self._hashes[label] = parse_jws(jws).hash
            self._events[label] = data

    def activate(self, time, judge_version):
        """Activate each version up to *judge_version* for all services."""
        while self.judge_version < judge_version:
            version = self.judge_version + 1
            for service in SERVICES:
                activation = {"service": service, "version": version, "at_once": True}
                self.publish(time, None, f"{AUTHORITY} judge-activated", activation)
            self.judge_version = version

    def send(self, time, cycle, heading, fields, **attributes):
        """Sign and judge an event, and return the code of its refusal, if any."""
        _, jws = self._sign(time, cycle, heading, fields, attributes)
        return self._door.send(jws, arrival=time).document.get("code")

    def catch_up(self):
        """Seal and project the new entries."""
        fresh = list(enumerate(self._door.raw, 1))[len(self.entries) :]
        if not fresh:
            return
        self.entries += fresh
        self._archive.seal(fresh)
        self._projector.apply(fresh)
        for position, raw in fresh:
            digest = hash_in(read_entry(position, raw))
            self._positions[digest] = position
            self.names[digest] = f"<hash of {position}>"

    def read(self):
        """Open the read models as the site does."""
        self.catch_up()
        return self.site.state.read_models.open_snapshot()

    def resolve(self, value):
        """Return *value* with each placeholder, such as ``$file minutes``, replaced."""
        if isinstance(value, dict):
            return {name: self.resolve(item) for name, item in value.items()}
        if isinstance(value, list):
            return [self.resolve(item) for item in value]
        match str(value).split():
            case ["$file", name]:
                value = hashlib.sha256(name.encode()).hexdigest()
                self.names[value] = f"<file {name}>"
            case ["$spki", kid]:
                value = _key(kid).verifying_key.spki
                self.names[value] = f"<key {kid}>"
            case ["$proof", kid]:
                value = possession_proof(_key(kid), ORIGIN, kid)
                self.names[value] = f"<proof {kid}>"
            case ["$heads", kid]:
                value = [
                    {"service": service, "seq": head.seq, "hash": head.hash}
                    for service, head in self._heads(kid).items()
                    if head.seq
                ]
            case ["$hash", label]:
                value = self._hashes[label]
            case ["$digest", label]:
                value = self._events[label].digest
            case ["$tracker", label]:
                value = self._events[label].tracker
            case ["$position", label]:
                self.catch_up()
                value = self._positions[self._hashes[label]]
        return value

    def _sign(self, time, cycle, heading, fields, attributes):
        signer, word = heading.split()
        kind = _types(self.judge_version).get(word)
        assert kind, (
            f"judge version {self.judge_version} has no {word}: a new type follows an addition step"
        )
        fields = self.resolve(fields)
        attributes = self.resolve(attributes)
        if "owner" in fields and "ballot" in fields:
            fields["owner"] = int(fields["owner"])
        if "unit" in kind.model_fields:
            fields.setdefault("unit", attributes.get("onbehalfof", signer))
        subject = AUTHORITY
        if kind.SCOPE == "cycle":
            subject = cycle
        line = Line.model_construct(publisher=signer, type=kind.TYPE, subject=subject, data=fields)
        data = kind.model_validate(self._voting.event_data_for_line(line), strict=False)
        if word == "rulebook-adopted":
            self._voting.questions = {one.about: one for one in data.voting.questions}
        fields = data.model_dump(mode="json", exclude_none=True)
        attributes["event_id"] = str(uuid.UUID(int=len(self._door.raw), version=4))
        signed = time - timedelta(seconds=7)
        jws = self._publisher(signer).sign(kind.TYPE, subject, fields, time=signed, **attributes)
        return data, jws

    def _try_remedies(self, heading, signed, time):
        event = as_event(
            read_envelope(signed.payload), event_hash="<new hash>", kid=signed.kid, rx=time
        )
        trials = {"corrected": [event._replace(correction="Nhập nhầm")]}
        if getattr(REMEDIES[type(event.data)], "withdrawn_by", ()):
            data = withdrawal_of(event.data)
            own = event._replace(data=data, type=data.TYPE, correction=None)
            by_authority = own._replace(
                source=f"/authorities/{AUTHORITY}",
                kid=self._founding.root_kid,
                onbehalfof=None,
                document=None,
                stated=None,
            )
            trials["withdrawn"] = [own, by_authority]
        for action, attempts in trials.items():
            for attempt in attempts:
                if (event.type, action) not in self._tried and self._would_record(attempt):
                    self._tried.add((event.type, action))
                    self.remedies[len(self._door.raw)].append(
                        (f"{heading} {action} on {time:%Y-%m-%d %H:%M:%S}", attempt)
                    )

    def _would_record(self, event):
        fold = self.folds[service_of(event.type)]
        return isinstance(fold.judge.judge(event, fold.view(), event.rx), Recorded)

    def _publisher(self, signer):
        if signer == AUTHORITY:
            source = f"/authorities/{AUTHORITY}"
            publisher = Publisher(ORIGIN, source, self._founding.root_kid, self._founding.root)
        elif signer == "door":
            key = self._founding.services["door"]
            publisher = Publisher(ORIGIN, "/services/door", "services/door", key)
        else:
            unit, _, name = signer.partition("/")
            kid = f"{unit}/{name or 1}"
            publisher = Publisher(ORIGIN, f"/units/{unit}", kid, _key(kid))
        publisher.heads.update(self._heads(publisher.kid))
        return publisher

    def _heads(self, kid):
        return {service: self._door.head(kid, service) for service in SERVICES}

    def _election(self, cycle, ballot):
        with self.read() as read:
            election = find_secret_election(read, cycle, ballot)
        self.names[election.fingerprint] = "<fingerprint>"
        # The clients would wait for a field that is None. A missing one fails at once.
        return {name: value for name, value in asdict(election).items() if value is not None}
