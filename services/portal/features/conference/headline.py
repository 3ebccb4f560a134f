"""The headline of a conference in session: the current item and whom it waits for, or the result just announced."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from services.portal.features.conference.conference import ConferenceView, item_key
from services.portal.features.conference.steps.agenda import CLOSING, PLEDGE, Agenda
from services.portal.features.conference.steps.next_year import offices_awaited_by_pledge
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.pledge.pledges import drafts, signatures
from services.reporting.read_models.secret_ballots.secret_queries import (
    questions_registered_for_since,
)
from services.reporting.read_models.voting.ballot_queries import BallotDetails, has_ballot_since
from services.reporting.read_models.voting.outdated import has_annulled_result_since
from services.reporting.read_models.voting.ties import read_ties_by_ballot
from thidua.contracts.base import next_year
lazy from services.ballots.queries import SecretProgress
lazy from services.portal.features.conference.steps.step import Screen
lazy from services.reporting.engine.snapshot import ReadSnapshot


class Result(NamedTuple):
    """An announced result. One without a ``ballot`` was agreed by consent."""

    position: int
    about: str
    ballot: BallotDetails | None = None


class Announcement(NamedTuple):
    """The latest result, and the agenda's items in which units have acted since."""

    result: Result
    items_since: frozenset[str]


class Headline(NamedTuple):
    """A ``ballot`` that runs or was just decided, a title that was just ``agreed``, or else the item named ``title``."""

    ballot: BallotDetails | None = None
    agreed: str = ""
    title: str = ""
    awaited: Sequence[str] = ()
    secret: SecretProgress | None = None


def read_announcement(read: ReadSnapshot, cycle: str, view: ConferenceView) -> Announcement | None:
    """Return the latest result, unless a sitting or another vote has begun since."""
    if view.running_ballot:
        return None
    result = max(_results(read, cycle, view), key=lambda one: one.position, default=None)
    if result is None:
        return None
    openings = read.values(conferences, "opened_at", cycle=cycle)
    if any(position and position > result.position for (position,) in openings):
        return None
    if has_ballot_since(read, cycle, result.position):
        return None
    if has_annulled_result_since(read, cycle, result.position):
        return None
    items = questions_registered_for_since(read, cycle, result.position)
    items |= {item_key(about, view.year, view.year) for about in items}
    for table in (drafts, signatures) if view.reviews_year else ():
        acts = read.values(table, "position", cycle=next_year(cycle, view.year + 1))
        if any(position and position > result.position for (position,) in acts):
            items |= {PLEDGE, CLOSING}
    return Announcement(result, frozenset(items))


def _results(read: ReadSnapshot, cycle: str, view: ConferenceView) -> Iterator[Result]:
    settled = {ballot: tie.decided_at for ballot, tie in read_ties_by_ballot(read, cycle).items()}
    for matter in view.matters:
        for full in matter.ballots:
            if position := settled.get(full.ballot.ballot) or full.ballot.decided_at:
                yield Result(position, matter.key, full)
    for award in read_awards(read, cycle).rows:
        if award.proposal_position and award.unit in view.consent.get(award.award, ()):
            yield Result(award.proposal_position, award.award)


def choose_headline(
    screen: Screen, agenda: Agenda, view: ConferenceView, announcement: Announcement | None
) -> Headline:
    """Return the visitor's headline. A conference that is not in session has an empty one."""
    if not screen.is_in_session:
        return Headline()
    secrets = [one for one in screen.state.secret_ballots if one.stage != "unused"]
    if view.running_ballot:
        return Headline(ballot=view.running_ballot)
    item = agenda.current or agenda.expected
    if item is None:
        return Headline()
    is_prepared = any(screen.key_of(secret.draft) == item.key for secret in secrets)
    if announcement and item.key not in announcement.items_since:
        # No entry says that an item was postponed, but the units' acts show where the conference is.
        if PLEDGE in announcement.items_since and not (agenda.is_chosen or is_prepared):
            pledge = next(one for one in agenda.items if one.key == PLEDGE)
            return Headline(title=pledge.title, awaited=offices_awaited_by_pledge(screen))
        result = announcement.result
        if result.about == item.key or not agenda.is_chosen:
            if result.ballot:
                return Headline(ballot=result.ballot)
            return Headline(agreed=result.about)
    for secret in reversed(secrets):
        if screen.key_of(secret.draft) == item.key:
            return Headline(title=item.title, awaited=_awaited_by(screen, secret), secret=secret)
    if item.key == PLEDGE:
        return Headline(title=item.title, awaited=offices_awaited_by_pledge(screen))
    return Headline(title=item.title, awaited=[*filter(None, [screen.leader])])


def _awaited_by(screen: Screen, secret: SecretProgress) -> Sequence[str]:
    voters = screen.year.formatter.sort_as_listed(secret.awaited_voters)
    return secret.awaited_trustees or voters or secret.leaders[:1]
