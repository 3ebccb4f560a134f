"""
Conversion of a scenario's ballots to secret electronic ballots with the same nominees, voters and totals.

The messages of trustees and voters depend on keys and on the log, so their lines contain only the publisher
and the event type. :class:`SimulatedVotingClients` computes the data when each line is played.
"""

import secrets
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import cycle
from typing import Any, Final

from services.tools.demo.format import Line, Scenario
from services.tools.demo.voters import SimulatedTrustees, Voters
from thidua.contracts import EventData, event_of
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts.rulebook import Question
from thidua.contracts.units import ClockAdvanced, RulebookAdoptedV5
from thidua.errors import StopError
from thidua.language import both, concat
from thidua.voting.credentials import draw_base58
from thidua.voting.election import Election, read_election
from thidua.voting.rounds import places
from thidua.voting.setup import choices_of
from thidua.voting.tally import tally_in
lazy from thidua.voting.group import RandomSource

_MINISTRY_SHARES: Final = ("vu-thi-dua", "van-phong")
_MEMBER_SHARES: Final = ("khoa-1", "khoa-2", "khoa-3")
_PAPER_EVENTS: Final = (
    b.SlipsIssued,
    b.BoxSealed,
    b.BoxOpened,
    b.CountRecorded,
    b.CountSigned,
    b.CountDisputed,
)
_STEP: Final = timedelta(seconds=1)
_VOTING: Final = timedelta(minutes=8)
_COMPLAINTS: Final = 60
_PATIENCE_SECONDS: Final = 180.0
_UNCONFIRMED_VOTERS: Final = (2, 1, 0, 3)
"""The number of voters who do not confirm their tracker, for each successive ballot."""


class ElectionMismatchError(StopError):
    """An error raised when a simulated trustee refuses to take part, because the published election differs from its draft."""

    def __init__(self, ballot: str) -> None:
        super().__init__(
            concat(
                f"{ballot}: ",
                both("nội dung phiếu không khớp", "the election does not match the draft"),
            )
        )


class SetupFieldTimeoutError(StopError):
    """An error raised when a field of the election set-up that a trustee needs does not appear before the timeout."""

    def __init__(self, ballot: str, field_name: str) -> None:
        super().__init__(f"{ballot}: no {field_name} is shown within {_PATIENCE_SECONDS:.0f} s")


def with_secret_ballots(scenario: Scenario) -> Scenario:
    """
    Return *scenario* with every ballot converted to a secret electronic ballot.

    The trustees, who share the decryption key, are two offices of the authority and three member units.
    """
    conversion = _SecretBallotConverter(scenario)
    lines = sorted(conversion.lines(), key=lambda line: line.arrival_time)
    return Scenario(scenario.setup, tuple(lines), tuple(range(2, len(lines) + 2)))


@dataclass(slots=True)
class _SecretBallotConverter:
    scenario: Scenario
    ballot_lines: dict[str, list[Line]] = field(default_factory=lambda: defaultdict(list))

    def lines(self) -> Iterator[Line]:
        openings: list[Line] = []
        for line in self.scenario.lines:
            kind = event_of(line.type)
            if kind is b.BallotOpened:
                openings.append(line)
            elif kind in {*_PAPER_EVENTS, b.VoteCast}:
                self.ballot_lines[line.data["ballot"]].append(line)
            else:
                yield line
        if openings:
            yield from self._preparation_lines(openings)
            for opening, silent in zip(openings, cycle(_UNCONFIRMED_VOTERS)):
                votes = list(self._voting_lines(opening))
                yield from votes
                yield from self._counting_lines(opening, votes, silent)
            yield from self._key_destruction_lines(openings[0])

    def _preparation_lines(self, openings: list[Line]) -> Iterator[Line]:
        """
        Yield the scenario lines that prepare the secret ballots, timed in the 15 minutes before the first one opens.

        They draft the elections, generate the keys, test the key shares and register the voters' credentials.
        """
        first = openings[0]
        clock = _ScenarioLineFactory(first, first.time - timedelta(minutes=14))
        groups = self._trustee_groups()
        seats = places(groups)
        for opening in openings:
            keys_of = None if opening is first else first.data["ballot"]
            yield clock.create_line(
                opening.publisher, s.ElectionDrafted, self._election_draft_data(opening, keys_of)
            )
            kinds = (
                (
                    s.TrusteeCommitted,
                    s.TrusteePublished,
                    s.TrusteeSharesSealed,
                    s.TrusteeKeyConfirmed,
                )
                if opening is first
                else ()
            )
            for kind in (*kinds, s.TrusteeDrillPassed):
                for seat in seats:
                    data = {"ballot": opening.data["ballot"], "owner": seat.owner}
                    yield clock.create_line(seat.source.rsplit("/", 1)[-1], kind, data)
            for unit in self.scenario.setup.publishers:
                yield clock.create_line(
                    unit, s.CredentialRegistered, {"ballot": opening.data["ballot"]}
                )

    def _election_draft_data(self, opening: Line, keys_of: str | None) -> dict[str, Any]:
        names = ("ballot", "conference", "about", "nominees", "for_year", "previous")
        copied = {name: opening.data[name] for name in names if name in opening.data}
        marks_each_nominee = any(
            "no" in counts
            for line in self.ballot_lines[opening.data["ballot"]]
            if event_of(line.type) is b.CountRecorded
            for counts in line.data["marks"].values()
        )
        shared_keys = {} if keys_of is None else {"keys_of": keys_of}
        return {
            **copied,
            **shared_keys,
            "uuid": draw_base58(14, secrets.randbelow),
            "form": "each" if marks_each_nominee else "list",
            "trustees": [group.model_dump(mode="json") for group in self._trustee_groups()],
            "min_ballots": 3,
            "decrypt_hours": 48,
            "complaint_days": _COMPLAINTS,
        }

    def _trustee_groups(self) -> tuple[s.TrusteeGroup, ...]:
        authority = f"/authorities/{self.scenario.setup.authority.code}"
        members = list(self.scenario.setup.publishers)[-len(_MEMBER_SHARES) :]
        return (
            s.TrusteeGroup(
                threshold=1,
                holders=tuple(
                    s.Holder(source=authority, office=office_name)
                    for office_name in _MINISTRY_SHARES
                ),
            ),
            s.TrusteeGroup(
                threshold=2,
                holders=tuple(
                    s.Holder(source=f"/units/{unit}", office=office_name)
                    for unit, office_name in zip(members, _MEMBER_SHARES, strict=True)
                ),
            ),
        )

    def _voting_lines(self, opening: Line) -> Iterator[Line]:
        """Yield the lines that open a ballot and cast secret votes with the same totals as the original scenario."""
        name = opening.data["ballot"]
        data = {**opening.data, "mode": "secret", "closes": _closing_time(opening).isoformat()}
        yield opening.model_copy(update={"data": data})
        for line in self.ballot_lines[name]:
            if event_of(line.type) is not b.VoteCast:
                continue
            update = {"type": s.SecretVoteCast.TYPE, "note": None}
            yield line.model_copy(update=update)
        clock = _ScenarioLineFactory(opening, opening.time + timedelta(minutes=1))
        for unit, marks in self._choices_matching_paper_count(name).items():
            yield clock.create_line(unit, s.SecretVoteCast, {"ballot": name, "marks": marks})

    def _counting_lines(self, opening: Line, votes: list[Line], silent: int) -> Iterator[Line]:
        """
        Yield the scenario lines that close and decrypt a secret ballot.

        Also yield the lines in which voters confirm that their votes were included. The argument *silent* is
        the number of voters who do not confirm.
        """
        name = opening.data["ballot"]
        last = max([_closing_time(opening), *(line.arrival_time for line in votes)])
        # Trustees cannot decrypt the tally until the sandbox clock has passed the closing time.
        closed = last + timedelta(seconds=9)
        yield Line(
            publisher=self.scenario.setup.authority.code,
            time=closed,
            type=ClockAdvanced.TYPE,
            subject=self.scenario.setup.authority.code,
            data={"to": closed.isoformat()},
        )
        clock = _ScenarioLineFactory(opening, closed)
        for seat in places(self._trustee_groups())[::2]:
            publisher = seat.source.rsplit("/", 1)[-1]
            yield clock.create_line(
                publisher, s.PartiallyDecrypted, {"ballot": name, "owner": seat.owner}
            )
        accepted = [
            line for line in votes if event_of(line.type) is s.SecretVoteCast and not line.expect
        ]
        for unit in list(dict.fromkeys(line.publisher for line in accepted))[silent:]:
            yield clock.create_line(unit, s.TrackerChecked, {"ballot": name})

    def _choices_matching_paper_count(self, name: str) -> dict[str, dict[str, str]]:
        """Return made-up choices for each voter, such that their totals equal the recorded count of the paper ballot."""
        issued = [line for line in self.ballot_lines[name] if event_of(line.type) is b.SlipsIssued]
        counts = [
            line for line in self.ballot_lines[name] if event_of(line.type) is b.CountRecorded
        ]
        if not issued or not counts:
            return {}
        marks: dict[str, dict[str, str]] = {unit: {} for unit in issued[0].data["issued_to"]}
        for nominee, tally in counts[-1].data["marks"].items():
            fewest = sorted(marks, key=lambda unit: list(marks[unit].values()).count("yes"))
            for index, unit in enumerate(fewest):
                if index < tally["yes"]:
                    marks[unit][nominee] = "yes"
                elif index < tally["yes"] + tally.get("no", 0):
                    marks[unit][nominee] = "no"
        return marks

    def _key_destruction_lines(self, opening: Line) -> Iterator[Line]:
        """
        Yield the scenario lines in which the trustees destroy their shares of the decryption key.

        They come after the minutes of the count and after the period for complaints.
        """
        minuted = max(
            line.arrival_time
            for line in self.scenario.lines
            if event_of(line.type) is b.MinutesIssued
        )
        clock = _ScenarioLineFactory(opening, minuted + timedelta(days=_COMPLAINTS, hours=1))
        for seat in places(self._trustee_groups()):
            data = {
                "ballot": opening.data["ballot"],
                "owner": seat.owner,
                "statement": "Đã xóa mảnh khóa và bản dự phòng trước hai người chứng kiến",
            }
            yield clock.create_line(seat.source.rsplit("/", 1)[-1], s.KeyShareDestroyed, data)


def _closing_time(opening: Line) -> datetime:
    if "closes" in opening.data:
        return datetime.fromisoformat(opening.data["closes"])
    return opening.time + _VOTING


@dataclass(slots=True)
class _ScenarioLineFactory:
    """A factory of scenario lines at one-second intervals."""

    like: Line
    now: datetime

    def create_line(self, publisher: str, kind: type[EventData], data: dict[str, Any]) -> Line:
        self.now += _STEP
        return Line(
            publisher=publisher,
            time=self.now,
            type=kind.TYPE,
            subject=self.like.subject,
            data=data,
        )


@dataclass(slots=True)
class SimulatedVotingClients:
    """
    The simulated clients of all voters and trustees (holders of the decryption key) in a test run of secret ballots.

    The function in the field ``look`` fetches a ballot's set-up from the reporting API. The response is
    trusted only if it matches the election's draft and the keys that this object generated.
    """

    look: Callable[[str, str], dict[str, Any]]
    questions: dict[str, Question]
    chance: RandomSource = field(default=secrets.randbelow, repr=False)
    _drafts: dict[str, s.ElectionDrafted] = field(default_factory=dict)
    custody: dict[str, SimulatedTrustees] = field(default_factory=dict, repr=False)
    _key_messages: dict[tuple[str, type[EventData], int], s.TrusteeEvent] = field(
        default_factory=dict, repr=False
    )
    voters: dict[str, Voters] = field(default_factory=dict, repr=False)
    _trackers: dict[tuple[str, str], str] = field(default_factory=dict)
    """The tracker of each unit's latest vote that is expected to be recorded, keyed by ballot and unit."""

    def event_data_for_line(self, line: Line) -> dict[str, Any]:
        """Return the event data for *line*, including the cryptographic fields that its publisher's client computes."""
        event = self._compute_event(line)
        return line.data if event is None else event.model_dump(mode="json", exclude_none=True)

    def _compute_event(self, line: Line) -> EventData | None:
        kind = event_of(line.type)
        if kind is None or not line.type.startswith("thidua.ballots."):
            return None
        name, owner = str(line.data.get("ballot")), line.data.get("owner", 0)
        match kind:
            case s.ElectionDrafted:
                self._set_up_participants(s.ElectionDrafted.model_validate(line.data, strict=False))
                return None
            case (
                s.TrusteeCommitted
                | s.TrusteePublished
                | s.TrusteeSharesSealed
                | s.TrusteeKeyConfirmed
            ):
                return self._key_messages[name, kind, owner]
            case s.TrusteeDrillPassed:
                election = self._verified_election(line.subject, name)
                custody = self.custody[name]
                return custody.prove_test_decryption(
                    name, election.uuid, election.fingerprint, owner
                )
            case s.CredentialRegistered:
                return self.voters[name].register(line.publisher)
            case s.SecretVoteCast:
                draft = self._drafts[name]
                question = self.questions[draft.about]
                choices = choices_of(draft.form, question, draft.nominees, line.data["marks"])
                election = self._verified_election(line.subject, name)
                vote = self.voters[name].vote(line.publisher, election, choices)
                if not line.expect:
                    self._trackers[name, line.publisher] = vote.tracker
                return vote
            case s.TrackerChecked:
                return s.TrackerChecked(ballot=name, tracker=self._trackers[name, line.publisher])
            case s.PartiallyDecrypted:
                setup = self._wait_for_setup(line.subject, name, "tally")
                tally = tally_in(setup["tally"], setup["counted"])
                election = self._verified_election(line.subject, name)
                return self.custody[name].decrypt(name, election, tally, owner)
            case _:
                return None

    def _set_up_participants(self, draft: s.ElectionDrafted) -> None:
        self._drafts[draft.ballot] = draft
        self.voters[draft.ballot] = Voters(draft.ballot, draft.uuid, self.chance)
        if draft.keys_of is not None:
            self.custody[draft.ballot] = self.custody[draft.keys_of]
            return
        custody = self.custody[draft.ballot] = SimulatedTrustees(draft, self.chance)
        for message in custody.key_generation_events():
            self._key_messages[draft.ballot, type(message), message.owner] = message

    def _wait_for_setup(self, subject: str, name: str, field_name: str) -> dict[str, Any]:
        """Poll the reporting API until a ballot's set-up contains the given field, because the API may lag behind the log."""
        deadline = time.monotonic() + _PATIENCE_SECONDS
        while (setup := self.look(subject, name))[field_name] is None:
            if time.monotonic() > deadline:
                raise SetupFieldTimeoutError(name, field_name)
            time.sleep(0.05)
        return setup

    def _verified_election(self, subject: str, name: str) -> Election:
        """Return the published election after checking that it matches the draft and the keys generated here."""
        draft = self._drafts[name]
        election = read_election(str(self._wait_for_setup(subject, name, "election")["election"]))
        if election.uuid != draft.uuid or election.key != self.custody[name].election_public_key:
            raise ElectionMismatchError(name)
        return election


def voting_questions_by_topic(scenario: Scenario) -> dict[str, Question]:
    """Return the voting questions of the scenario's rulebooks, keyed by topic; later definitions override earlier ones."""
    return {
        question["about"]: Question.model_validate(question, strict=False)
        for line in scenario.lines
        if event_of(line.type) is RulebookAdoptedV5
        for question in line.data["voting"]["questions"]
    }
