"""A test environment of a server and its command-line users, which can resume from a saved stage."""

import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from tests.ballots.clients.house import CONFERENCE, CYCLE, InProcessServer, Stage, begun, served
from tests.ballots.clients.people import CommandResult, Person
from thidua.clock import format_instant
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
from thidua.tlog.policy import write_policy
lazy from services.tools.demo.player import ScenarioPlayer

BALLOT = "b-bk"
UNITS = ("SOA", "SOB", "SOC")
SOURCES = {"BNV": "/authorities/BNV", **{unit: f"/units/{unit}" for unit in UNITS}}
OFFICES = (("--office", "vu"), ("--office", "van-phong"))
DRAFT = {
    "ballot": BALLOT,
    "conference": CONFERENCE,
    "about": "bk",
    "nominees": ["SOA", "SOB"],
    "uuid": "BbCcDdEeFfGgHh",
    "form": "each",
    "trustees": [
        {
            "threshold": 1,
            "holders": [
                {"source": "/authorities/BNV", "office": "vu"},
                {"source": "/authorities/BNV", "office": "van-phong"},
            ],
        },
        {
            "threshold": 2,
            "holders": [{"source": f"/units/{unit}", "office": "so"} for unit in UNITS],
        },
    ],
    "min_ballots": 3,
    "decrypt_hours": 48,
    "complaint_days": 0,
}


@dataclass
class VotingEnvironment:
    """A test server and all the users who take part in a secret ballot."""

    house: InProcessServer
    url: str
    folder: Path
    people: dict[str, Person] = field(default_factory=dict)
    closes: datetime | None = None
    draft: dict[str, Any] = field(default_factory=lambda: dict(DRAFT))

    @property
    def ballot(self) -> str:
        """The name of the current ballot."""
        return str(self.draft["ballot"])

    def trustees(self) -> list[tuple[Person, tuple[str, ...]]]:
        """Return the five trustees (two offices of the authority and three units) with their command options."""
        authority = [(self.people["BNV"], office) for office in OFFICES]
        return authority + [(self.people[unit], ()) for unit in UNITS]

    def publish_event(self, who: str, wire_type: str, data: dict[str, object]) -> None:
        """Submit an event that has no dedicated command, as the user *who*."""
        event = {"type": f"thidua.ballots.{wire_type}.v1", "subject": CYCLE, "data": data}
        done(self.people[who].send(event))

    def make_keys(self) -> None:
        """Draft the election and run all rounds of key generation."""
        self.publish_event("SOA", "election-drafted", self.draft)
        for _round in range(4):
            for person, office in self.trustees():
                done(person.secretly("trustee", "init", CYCLE, self.ballot, *office))

    def fingerprint(self) -> str:
        """Return the election fingerprint that one trustee would read out to the others."""
        result = self.people["SOC"].run("trustee", "confirm", CYCLE, self.ballot, keyboard="?\n")
        assert result.code == 4, result
        [line] = [line for line in result.out.splitlines() if "fingerprint" in line]
        return line.split("\t")[1]

    def confirm(self) -> None:
        """Have every trustee confirm the fingerprint and pass the decryption drill."""
        heard = self.fingerprint()
        for person, office in self.trustees():
            done(
                person.run(
                    "trustee", "confirm", CYCLE, self.ballot, "--fingerprint", heard, *office
                )
            )
            done(person.secretly("trustee", "drill", CYCLE, self.ballot, *office))

    def register(self) -> None:
        """Have every unit generate and register its credential."""
        for unit in UNITS:
            done(self.people[unit].secretly("ballot", "credential", CYCLE, self.ballot))

    def open(self) -> None:
        """Open the ballot for two hours."""
        self.closes = (self.house.now + timedelta(hours=2)).replace(microsecond=0)
        drafted = {name: self.draft[name] for name in ("ballot", "conference", "about", "nominees")}
        closes = format_instant(self.closes)
        self.publish_event("SOA", "ballot-opened", {**drafted, "mode": "secret", "closes": closes})

    def vote(self, unit: str, text: str) -> str:
        """Cast a vote for *unit* without prompts and return its tracker."""
        path = self.people[unit].folder / "choices.json"
        path.write_text(text)
        options = ("--choices", "choices.json", "--yes", "--json")
        result = done(self.people[unit].secretly("ballot", "cast", CYCLE, self.ballot, *options))
        path.unlink()
        tracker: str = result.document["tracker"]
        return tracker

    def vote_all(self) -> list[str]:
        """Cast a vote for each unit and a second one for the first unit, and return the trackers."""
        return [
            self.vote("SOA", '{"SOA": "no", "SOB": "no"}'),
            self.vote("SOB", '{"SOA": "no", "SOB": "yes"}'),
            self.vote("SOC", '{"SOB": "yes"}'),
            self.vote("SOA", '{"SOA": "yes", "SOB": "yes"}'),
        ]

    def close(self) -> None:
        """Advance the clock to the ballot's closing time."""
        assert self.closes is not None
        self.house.pass_to(self.closes)

    def minute(self) -> None:
        """Approve the ranking and issue the conference's minutes."""
        minutes = {"conference": CONFERENCE, "document": "0" * 64, "divergences": []}
        self.publish_event("SOA", "ranking-approved", {"conference": CONFERENCE, "ranking": 1})
        self.publish_event("SOA", "minutes-issued", minutes)


def done(result: CommandResult) -> CommandResult:
    """Assert that a command succeeded and return its result."""
    assert result.code == 0, result
    return result


def recorded_data(town: VotingEnvironment, kind: type) -> list:
    """Return the data of all recorded events of one type."""
    entries = [read_entry(position, raw) for position, raw in enumerate(town.house.raw, 1)]
    data = [recorded_event(entry).data for entry in entries if entry.is_recorded]
    return [item for item in data if isinstance(item, kind)]


@contextmanager
def new_environment(folder: Path) -> Iterator[VotingEnvironment]:
    """Yield a new environment in which SOB and SOC read the archive over HTTP and the others from its folder."""
    house, player = begun(folder / "house")
    with served(house) as url:
        town = VotingEnvironment(house, url, folder)
        move_in(town, player, lambda _, home: Person(home))
        yield town


@contextmanager
def gone_on(
    folder: Path, other: Path, stage: Stage, closes: datetime | None
) -> Iterator[VotingEnvironment]:
    """Yield an environment that resumes from a *stage* saved in the folder *other*."""
    shutil.copytree(other, folder, dirs_exist_ok=True)
    house = InProcessServer(stage.founding, folder / "house", stage)
    with served(house) as url:
        people = {name: Person(folder / name) for name in SOURCES}
        town = VotingEnvironment(house, url, folder, people, closes)
        _settle(town)
        yield town


def move_in(
    town: VotingEnvironment, player: ScenarioPlayer, sits: Callable[[str, Path], Person]
) -> None:
    """Create each user's folder with the key from *player*; *sits* builds the user from its name and folder."""
    for name, source in SOURCES.items():
        home = town.folder / name
        home.mkdir()
        publisher = player._publishers[name]
        (home / "key.pem").write_bytes(publisher.key.to_pem())
        (home / "policy.txt").write_text(write_policy(town.house.policy))
        (home / "passphrase").write_text(f"bốn từ của {source}\n")
        (home / "kid").write_text(publisher.kid)
        town.people[name] = sits(name, home)
    _settle(town)


def _settle(town: VotingEnvironment) -> None:
    for name, person in town.people.items():
        over_http = name in ("SOB", "SOC")
        settings = {
            "origin": town.house.origin,
            "kid": (person.folder / "kid").read_text(),
            "url": town.url,
            "archive": f"{town.url}/archive" if over_http else str(town.house.archive.public),
        }
        person.settle(SOURCES[name], settings)


@dataclass(frozen=True)
class Reached:
    """A saved stage of the election, with its folder, closing time and vote trackers."""

    folder: Path
    stage: Stage
    closes: datetime | None
    trackers: tuple[str, ...] = ()
