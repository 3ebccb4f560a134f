"""The seed year, members-only and with every ballot in secret: the same outcome, an archive that proves it, and no secret anywhere."""

import gzip
import json
import os
import secrets
import shutil
import sqlite3
import subprocess
import sys
from base64 import b64encode, urlsafe_b64encode
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import replace
from itertools import groupby
from pathlib import Path
from typing import Final, override

import httpx
import pytest
import redis

from services.tools.demo.format import Line, read_scenario
from services.tools.demo.sandbox import Sandbox, sandbox
from services.tools.demo.secret_ballots import (
    SimulatedVotingClients,
    voting_questions_by_topic,
    with_secret_ballots,
)
from tests.ballots.clients.people import CommandResult, Person
from tests.ballots.clients.town import done
from tests.support.paths import SEED
from tests.system.searching import TRACES, Seen, receiving, seen_in
from tests.tools.backing_up.houses import create_installation
from thidua.audit.secret_ballots import archives_in, hold_archives
from thidua.client.access import read_token_digest
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import DoorClient
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.tlog.policy import write_policy
from thidua.voting.verifying import verify_archive

pytestmark = [pytest.mark.system, pytest.mark.timeout(900)]

TRACING: Final = {"THIDUA_OTLP_ENDPOINT": "{}", "OTEL_BSP_SCHEDULE_DELAY": "200"}
"""What tells a process to send its traces to an address."""
CYCLE = "BVHTTDL/BGPB/2020"
BALLOTS = ("phieu-1", "phieu-2", "phieu-3", "phieu-4")
AT_THE_COMMAND_LINE = ("CBG", "phieu-4")
"""The unit that registers and votes with the real commands, and the ballot in which it does."""
READ_TOKEN = "thidua-read-auditor"


class Recorded:
    """Chance that remembers every number that was drawn of it."""

    def __init__(self) -> None:
        self.drawn: set[int] = set()

    def __call__(self, bound: int) -> int:
        number = secrets.randbelow(bound)
        if bound > 2**64:
            self.drawn.add(number)
        return number


class RemoteUser(Person):
    """A user whose commands run as processes, without the system's environment."""

    @override
    def run(self, *words: str, keyboard: str = "") -> CommandResult:
        environment = {name: text for name, text in os.environ.items() if "THIDUA_" not in name}
        result = subprocess.run(
            [Path(sys.executable).with_name("thidua"), *words],
            cwd=self.folder,
            env=environment | {"XDG_CONFIG_HOME": str(self.folder)},
            input=keyboard,
            capture_output=True,
            text=True,
            check=False,
        )
        return CommandResult(result.returncode, result.stdout, result.stderr)


def is_done_by_command(line: Line) -> bool:
    is_voters = line.type in (s.CredentialRegistered.TYPE, s.SecretVoteCast.TYPE)
    return is_voters and (line.publisher, line.data["ballot"]) == AT_THE_COMMAND_LINE


class SecretYear:
    """The year played by desks whose secrets a test may know."""

    def __init__(self, box: Sandbox, traces: str, homes: Path) -> None:
        self.box = box
        self.homes = homes
        self.policy = write_policy(create_installation(box, homes / "operator").policy)
        self.archive_url = box.system.url("reporting") + "/archive"
        self.traces = traces
        self.chance = Recorded()
        self.desk = SimulatedVotingClients(
            box.fetch_election_setup, voting_questions_by_topic(box.scenario), self.chance
        )

    def play(self) -> None:
        with closing(DoorClient(self.box.system.url("door"))) as door:
            self.player = self.box.create_player(door)
            self.player.words = self.desk.event_data_for_line
            for by_command, group in groupby(self.box.scenario.lines, is_done_by_command):
                lines = tuple(group)
                if by_command:
                    self.vote_by_command(*lines)
                else:
                    self.play_lines(*lines)
            last = self.box.scenario.lines[-1]
            token = {
                "digest": read_token_digest(READ_TOKEN),
                "name": "Thanh tra",
                "purpose": "auditor",
            }
            issued = {"publisher": "BVHTTDL", "subject": "BVHTTDL", "type": u.ReadTokenIssued.TYPE}
            self.play_lines(last.model_copy(update={**issued, "data": token}))

    def play_lines(self, *lines: Line) -> None:
        numbers = tuple(range(len(lines)))
        self.player.scenario = replace(self.box.scenario, lines=lines, numbers=numbers)
        self.player.play()

    def vote_by_command(self, line: Line) -> None:
        """Register a credential or cast a vote, as the line says, with `thidua ballot`."""
        voter, ballot = self.member(line.publisher), line.data["ballot"]
        # The player signs with the same key in between, which an outbox reports as a second writer.
        shutil.rmtree(voter.folder / "outbox", ignore_errors=True)
        if line.type == s.CredentialRegistered.TYPE:
            done(voter.secretly("ballot", "credential", CYCLE, ballot))
        else:
            (voter.folder / "choices.json").write_text(json.dumps(line.data["marks"]))
            options = ("--choices", "choices.json", "--yes", "--json")
            cast = done(voter.secretly("ballot", "cast", CYCLE, ballot, *options))
            self.tracker = cast.document["tracker"]
        publisher = self.player._publishers[line.publisher]
        publisher.heads["ballots"] = self.player.door.head(publisher.kid, "ballots")

    def user(self, name: str, **settings: str) -> Person:
        """Return a command-line user who has the policy and reaches the system only over HTTP."""
        home = self.homes / name
        home.mkdir(exist_ok=True)
        (home / "policy.txt").write_text(self.policy)
        settings |= {
            "origin": self.box.founding.origin,
            "url": self.box.system.url("door"),
            "archive": self.archive_url,
            "policy": "policy.txt",
            "custody": "custody",
            "outbox": "outbox",
        }
        text = "".join(f'{name} = "{value}"\n' for name, value in settings.items())
        (home / "thidua.toml").write_text(text)
        return RemoteUser(home)

    def member(self, unit: str) -> Person:
        key_file = str(self.box.system.folder / "keys" / f"{unit}.pem")
        person = self.user(unit, source=f"/units/{unit}", kid=f"{unit}/1", key_file=key_file)
        (person.folder / "passphrase").write_text("bốn từ dễ nhớ\n")
        return person

    def auditor(self, token: str) -> Person:
        person = self.user(token, read_token_file="token")
        (person.folder / "token").write_text(token)
        return person

    def searched(self) -> dict[str, Seen]:
        """What the system has kept by now, by place."""
        return seen_in(self.box.system.folder, self.box.system.redis_url)

    def held(self) -> tuple[set[int], set[str]]:
        """The long-lived secrets of trustees and voters: numbers, and texts that they are derived from."""
        custody = self.desk.custody[BALLOTS[0]]
        parties = list(custody._parties.values())
        numbers = set(custody.secrets.values())
        numbers |= {number for party in parties for number in party.coefficients}
        for party in parties:
            numbers |= {party.signing_secret, party.reading_secret}
        texts = {party.seed for party in parties}
        for voters in (self.desk.voters[name] for name in BALLOTS):
            numbers |= {one.secret for one in voters.credentials.values()}
            texts |= set(voters.texts)
        return numbers, texts


@pytest.fixture(scope="module")
def secret_year(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SecretYear]:
    scenario = with_secret_ballots(read_scenario(SEED))
    folder = tmp_path_factory.mktemp("secret")
    with receiving(folder / TRACES) as traces, pytest.MonkeyPatch.context() as environment:
        for name, value in TRACING.items():
            environment.setenv(name, value.format(traces))
        environment.setenv("THIDUA_ACCESS", "members")
        with sandbox(scenario, folder) as box:
            year = SecretYear(box, traces, tmp_path_factory.mktemp("homes"))
            year.play()
            yield year


def test_the_year_in_secret_ends_as_the_worked_example_says(secret_year: SecretYear) -> None:
    outcome = secret_year.box.outcome()
    assert (outcome["chair"], outcome["deputy"]) == ("LCA", "HGI")
    votes = [
        (one["subject"], one["mode"], one["valid"], one["votes"], one["threshold"], one["passed"])
        for one in outcome["ballots"]
    ]
    assert votes == [
        ("co-bo", "secret", 7, {"LCA": 7, "LCH": 7, "LSN": 6, "SLA": 1}, 5, ["LCA", "LCH", "LSN"]),
        (
            "bang-khen-bo",
            "secret",
            7,
            {"SLA": 7, "HGI": 7, "DBN": 7, "CBG": 6},
            4,
            ["SLA", "HGI", "DBN", "CBG"],
        ),
        ("chair", "secret", 7, {"LCA": 7}, 4, ["LCA"]),
        ("deputy", "secret", 7, {"HGI": 7}, 4, ["HGI"]),
    ]
    assert outcome["reward_total"] == 47_680_000
    assert outcome["fingerprints_equal"]
    assert outcome["verified"]


def test_the_pages_tell_of_each_ballot_how_many_of_its_voters_confirmed_that_they_found_their_vote(
    secret_year: SecretYear,
) -> None:
    box = secret_year.box
    auth = ClientProof(access=box.root_publisher.session).auth
    with httpx.Client(base_url=box.system.url("reporting"), timeout=60, auth=auth) as reader:
        for name, checked in zip(BALLOTS, (5, 6, 7, 4), strict=True):
            told = reader.get(f"/v1/cycles/{CYCLE}/ballots/{name}").json()["data"]
            assert told["checked"] == {"checked": checked, "of": 7}
            for path in ("", "/bien-ban"):
                page = reader.get(f"/nam/{CYCLE}/bo-phieu/{name}{path}").text
                assert f"{checked}/7" in page.partition("tìm thấy trong hòm")[2][:60]


@pytest.mark.parametrize(
    ("process", "path"),
    [
        ("reporting", f"/v1/cycles/{CYCLE}/ballots"),
        ("door", "/v1/publishers/LCA/receipts"),
        ("ballots", f"/bo-phieu/cuoc.json?nam={CYCLE}&phieu=phieu-1"),
    ],
)
def test_every_process_answers_members_only(
    secret_year: SecretYear, process: str, path: str
) -> None:
    url = secret_year.box.system.url(process) + path
    session = {"thidua-access": secret_year.box.root_publisher.session()}
    assert httpx.get(url).status_code == 401
    assert httpx.get(url, headers=session, timeout=60).status_code == 200


def test_a_trustee_reads_the_election_with_its_key(secret_year: SecretYear) -> None:
    fingerprint = secret_year.desk._verified_election(CYCLE, BALLOTS[0]).fingerprint
    trustee = secret_year.member(list(secret_year.box.scenario.setup.publishers)[-1])
    # Its share is with the simulated client, so the command can only show the election and compare.
    result = trustee.run("trustee", "confirm", CYCLE, BALLOTS[0], "--fingerprint", "another")
    assert (result.code, fingerprint in result.out) == (4, True), result


def test_an_auditor_finds_a_vote_with_a_read_token_and_others_are_told_what_they_need(
    secret_year: SecretYear,
) -> None:
    check = ("ballot", "check", CYCLE, AT_THE_COMMAND_LINE[1], secret_year.tracker)
    done(secret_year.auditor(READ_TOKEN).run(*check))
    mistyped = secret_year.auditor("thidua-read-mistyped")
    for person, command, advice in (
        (secret_year.user("anonymous"), check, "THIDUA_READ_TOKEN_FILE"),
        (mistyped, check, "valid read token"),
        (mistyped, ("evidence", "status", "0" * 64), "READ_TOKEN_INVALID"),
    ):
        result = person.run(*command)
        assert (result.code != 0, advice in result.err) == (True, True), result


def test_anonymous_visitors_see_the_decided_awards_and_no_link_to_anything_else(
    secret_year: SecretYear,
) -> None:
    page = httpx.get(
        secret_year.box.system.url("reporting"), follow_redirects=True, timeout=60
    ).text
    assert "QĐ của Bộ trưởng ngày 05/02/2021" in page
    assert not [
        text for text in ("/nam/", "/su-kien", "bang=", "as_of", "og:", "tự chấm") if text in page
    ]


def test_every_ballot_of_the_log_holds_by_its_own_proof(secret_year: SecretYear) -> None:
    archives = archives_in(secret_year.box.entries())
    assert hold_archives(archives) == len(BALLOTS)
    for name in BALLOTS:
        found = archives.get(CYCLE, name)
        assert found is not None
        assert verify_archive(found.bel).cast == 7


def test_no_byte_of_redis_database_archive_logs_or_traces_holds_a_choice_or_a_secret(
    secret_year: SecretYear,
) -> None:
    places = secret_year.searched()
    for name in PLANTING:
        assert len(places[name]) > 1000, name
    assert places["redis"].votes == places["archive"].votes == 4 * 7 + 1

    proofs = {number for seen in places.values() for number in seen.scalars}
    drawn = secret_year.chance.drawn - proofs
    assert len(drawn) > 200
    numbers, texts = secret_year.held()
    simulated = 4 * 7 - 1
    assert (len(numbers), len(texts)) == (4 + 8 + 10 + simulated, 5 + simulated)
    for name, seen in places.items():
        assert not seen.choices, name
        assert not drawn & seen.numbers, name
        assert not seen.holds(numbers | texts), name


WRITTEN: Final[dict[str, Callable[[bytes, int], bytes]]] = {
    "decimal": lambda _, number: str(number).encode(),
    "hexadecimal": lambda raw, _: raw.hex().encode(),
    "HEXADECIMAL": lambda raw, _: raw.hex().upper().encode(),
    "base64": lambda raw, _: b64encode(raw),
    "base64url": lambda raw, _: urlsafe_b64encode(raw).rstrip(b"="),
    "bytes": lambda raw, _: raw,
    "in an event": lambda raw, _: (
        b"eyJhbGciOiJFZERTQSJ9."
        + urlsafe_b64encode(
            b'{"secret":"' + str(int.from_bytes(raw, "big")).encode() + b'"}'
        ).rstrip(b"=")
        + b".c2ln"
    ),
}
"""How a number of 32 bytes may stand somewhere."""


def test_a_secret_planted_in_any_place_in_any_way_of_writing_is_found_there(
    secret_year: SecretYear,
) -> None:
    numbers = {
        (place, how): 2**255 + secrets.randbelow(2**255) for place in PLANTING for how in WRITTEN
    }
    texts = {place: secrets.token_urlsafe(16) for place in PLANTING}
    for place, plant in PLANTING.items():
        for (where, how), number in numbers.items():
            if where == place:
                plant(secret_year, WRITTEN[how](number.to_bytes(32, "big"), number))
        plant(secret_year, b"xy" + b64encode(b"a " + texts[place].encode() + b" b"))
        plant(secret_year, b'{"marks":{"LCA":"yes"}}')
    places = secret_year.searched()
    for name, seen in places.items():
        found = set(seen.holds([*numbers.values(), *texts.values()]))
        here = {number for (place, _), number in numbers.items() if place == name}
        assert found == here | ({texts[name]} if name in texts else set()), name
        assert bool(seen.choices) == (name in PLANTING), name


def in_redis(year: SecretYear, raw: bytes) -> None:
    with redis.Redis.from_url(year.box.system.redis_url) as client:
        client.rpush("planted", raw)


def in_database(year: SecretYear, raw: bytes) -> None:
    [path] = year.box.system.folder.glob("*.sqlite3")
    with closing(sqlite3.connect(path, timeout=30)) as database, database:
        database.execute("CREATE TABLE IF NOT EXISTS planted (raw BLOB)")
        database.execute("INSERT INTO planted VALUES (?)", (raw,))


def in_file(name: str) -> Callable[[SecretYear, bytes], None]:
    def plant(year: SecretYear, raw: bytes) -> None:
        with (year.box.system.folder / name).open("ab") as file:
            file.write(b"\n" + raw + b"\n")

    return plant


def in_traces(year: SecretYear, raw: bytes) -> None:
    body = gzip.compress(b"\x0a\x12" + raw)
    headers = {"content-encoding": "gzip"}
    assert httpx.post(f"{year.traces}/v1/traces", content=body, headers=headers).status_code == 200


PLANTING: Final = {
    "redis": in_redis,
    "database": in_database,
    "archive": in_file("archive/planted"),
    "logs": in_file("ballots.log"),
    TRACES: in_traces,
}
"""How something gets into each place, as a careless program would put it there."""
