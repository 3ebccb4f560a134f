"""
Fixtures for a secret ballot at the 2020 conference, up to whichever stage a test needs; every step is judged.

The trustee groups are one of two offices of the ministry, and two of three members.
"""

from collections.abc import Iterable, Mapping
from copy import deepcopy
from dataclasses import dataclass, replace
from functools import cache
from random import Random

from services.ballots.domain import Cycle
from services.tools.demo.voters import SimulatedTrustees, Voters
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import CONFERENCE, book, question, ready
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from tests.support.story import Story, local
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts.rulebook import Question
from thidua.voting.election import Election, read_election
from thidua.voting.setup import choices_of
from thidua.voting.tally import tally_in

DRAFTED = "2020-11-21 08:45"
OPENED = "2020-11-21 09:00"
VOTED = "2020-11-21 09:10"
CLOSES = "2020-11-21 09:30"
AFTER = "2020-11-21 09:31"
NAME = "phieu-kin"
UUID = "DvKYhAChtTrWn4"
GROUPS = (
    s.TrusteeGroup(
        threshold=1,
        holders=(
            s.Holder(source=MINISTRY, office="vu-thi-dua"),
            s.Holder(source=MINISTRY, office="van-phong"),
        ),
    ),
    s.TrusteeGroup(
        threshold=2,
        holders=(
            s.Holder(source="/units/DBN", office="khoa-1"),
            s.Holder(source="/units/CBG", office="khoa-2"),
            s.Holder(source="/units/SLA", office="khoa-3"),
        ),
    ),
)
THREE = ("LCA", "LCH", "LSN")


def draft(about: str = "co-bo", *nominees: str, **changed: object) -> s.ElectionDrafted:
    """Build a secret ballot's draft, by default on the flag title among three units, with *changed* fields overridden."""
    defaults: dict[str, object] = {
        "ballot": NAME,
        "conference": CONFERENCE,
        "about": about,
        "nominees": nominees or THREE,
        "for_year": 2021 if about in ("chair", "deputy") else None,
        "uuid": UUID,
        "form": "list",
        "trustees": GROUPS,
        "min_ballots": 3,
        "decrypt_hours": 48,
        "complaint_days": 30,
    }
    return s.ElectionDrafted.model_validate({**defaults, **changed})


@cache
def custody(drafted: s.ElectionDrafted) -> tuple[SimulatedTrustees, tuple[s.TrusteeEvent, ...]]:
    """Return a draft's simulated trustees and their key generation messages, which are the same in every test."""
    hands = SimulatedTrustees(drafted, Random(7).randrange)
    return hands, tuple(hands.key_generation_events())


@dataclass
class Held:
    """A secret ballot in a test history, with its simulated trustees and voters."""

    story: Story[Cycle]
    draft: s.ElectionDrafted
    hands: SimulatedTrustees
    voters: Voters

    def branch(self) -> Held:
        """Return an independent copy that a test can continue without changing this one."""
        voters = replace(
            self.voters,
            chance=deepcopy(self.voters.chance),
            credentials={**self.voters.credentials},
            texts=[*self.voters.texts],
            cast={**self.voters.cast},
        )
        return replace(self, story=self.story.branch(), voters=voters)

    @property
    def election(self) -> Election:
        """The election as fixed in the log."""
        fixed = self.story.state.elections[self.draft.ballot].fixed
        assert fixed is not None
        return read_election(fixed.election)

    @property
    def state(self) -> b.BallotOpened | object:
        """The ballot's non-cryptographic state."""
        return self.story.state.ballots[self.draft.ballot]

    def opening(self, **changed: object) -> b.BallotOpened:
        """Build the opening that matches the draft and closes at 09:30."""
        defaults: dict[str, object] = {
            "mode": "secret",
            "ballot": self.draft.ballot,
            "closes": local(CLOSES),
            "previous": self.draft.previous,
            "for_year": self.draft.for_year,
        }
        return conf.ballot(self.draft.about, *self.draft.nominees, **{**defaults, **changed})

    def keyed(self) -> Held:
        """Run key generation for all trustees."""
        for message in custody(self.draft)[1]:
            accept(self.story, DRAFTED, message, self.hands.trustee_source_uri(message.owner))
        return self

    def drilled(self) -> Held:
        """Have every trustee pass the decryption drill."""
        for seat in self.hands.seats:
            accept(self.story, DRAFTED, self.drill(seat.owner), seat.source)
        return self

    def drill(self, owner: int) -> s.TrusteeDrillPassed:
        """Build the decryption drill event of trustee number *owner*."""
        known = self.election
        return self.hands.prove_test_decryption(
            self.draft.ballot, known.uuid, known.fingerprint, owner
        )

    def registered(self, units: Iterable[str] = UNITS) -> Held:
        """Register credentials for *units*."""
        for unit in units:
            accept(self.story, DRAFTED, self.voters.register(unit), f"/units/{unit}")
        return self

    def opened(self) -> Held:
        """Open the ballot."""
        accept(self.story, OPENED, self.opening(), CHAIR)
        return self

    def vote(self, unit: str, *yes: str, no: Iterable[str] = ()) -> s.SecretVoteCast:
        """Build the next encrypted vote of *unit*."""
        marks = {**dict.fromkeys(yes, "yes"), **dict.fromkeys(no, "no")}
        asked = self.story.state.ballots[self.draft.ballot].question
        choices = choices_of(self.draft.form, asked, self.draft.nominees, marks)
        return self.voters.vote(unit, self.election, choices)

    def all_vote(self, votes: Mapping[str, Iterable[str]], at: str = VOTED) -> Held:
        """Cast a vote for each voter in *votes*, agreeing to its listed nominees."""
        for unit, yes in votes.items():
            accept(self.story, at, self.vote(unit, *yes), f"/units/{unit}")
        return self

    def closed(self, at: str = AFTER) -> Held:
        """Advance the clock so that the ballot closes."""
        self.story.due(at=at)
        return self

    def decryption(self, owner: int) -> s.PartiallyDecrypted:
        """Build the partial decryption of trustee number *owner*."""
        added = self.story.state.elections[self.draft.ballot].tally
        assert added is not None
        tally = tally_in(added.tally, added.counted)
        return self.hands.decrypt(self.draft.ballot, self.election, tally, owner)

    def counted(self, *owners: int) -> Held:
        """Submit the partial decryptions of *owners*, by default trustees 1, 3 and 5."""
        for owner in owners or (1, 3, 5):
            accept(self.story, AFTER, self.decryption(owner), self.hands.trustee_source_uri(owner))
        return self


def drafted(
    data: s.ElectionDrafted | None = None, *about: Question, story: Story[Cycle] | None = None
) -> Held:
    """Return a secret ballot that is drafted but has no keys yet."""
    given = data or draft()
    story = story or ready(rulebook=book(*about))
    accept(story, DRAFTED, given, CHAIR)
    hands, _ = custody(given)
    return Held(story, given, hands, Voters(given.ballot, given.uuid, Random(11).randrange))


def fixed(data: s.ElectionDrafted | None = None, *about: Question) -> Held:
    """Return a secret ballot whose key generation is complete."""
    return _fixed(data or draft(), *about).branch()


def is_open(data: s.ElectionDrafted | None = None, *about: Question) -> Held:
    """Return an open secret ballot for which all seven units have registered."""
    return _is_open(data or draft(), *about).branch()


@cache
def _fixed(data: s.ElectionDrafted, *about: Question) -> Held:
    return drafted(data, *about).keyed()


@cache
def _is_open(data: s.ElectionDrafted, *about: Question) -> Held:
    return fixed(data, *about).drilled().registered().opened()


FIRST = question("co-bo", repeat="first")
