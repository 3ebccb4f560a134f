"""The order of a conference's items, and the choice of the visitor's next step."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import Final, NamedTuple

from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.conference import OFFICES, item_key
from services.portal.features.conference.steps import meeting, next_year, questions, secret_ballot
from services.portal.features.conference.steps.running_ballot import ballot_step
from services.portal.features.conference.steps.step import Screen, Step
from services.portal.features.conference.vote_cells import question_title
from services.portal.features.secret_ballots.secret_tasks import voiding_way
lazy from services.ballots.queries import AgendaItem

# A title's code has no capital letter, so it cannot be one of these.
_OPENING: Final = "Opening"
_RANKING: Final = "Ranking"
PLEDGE: Final = "Pledge"
CLOSING: Final = "Closing"


class Item(NamedTuple):
    """An item of the agenda. *step* builds the presiding unit's step from the title, if the item can be taken up."""

    key: str
    title: str
    is_done: bool
    step: Callable[[Screen, str], Step] | None = None

    @property
    def is_available(self) -> bool:
        return self.step is not None and not self.is_done


class Agenda:
    """
    The items of a conference, and the visitor's next ``step``.

    The ``current`` item is the first that is available from the one named *start* on, so postponing an item
    needs no entry in the log. Other devices therefore cannot know which item comes next, and have a current
    one only while there is no choice. *way* says how the item *start* is voted on.
    """

    def __init__(self, screen: Screen, start: str = "", way: str = "") -> None:
        self._screen = screen
        self._ways = {start: way}
        self.items = [*self._items()]
        self.current: Item | None = None
        self.expected: Item | None = None
        """The item that comes next unless the presiding unit chooses another."""
        self.following: Item | None = None
        """The item to which the presiding unit can go on without finishing the current one."""
        self.postponed: list[Item] = []
        self.can_reorder = False
        self.step = self._choose_step(start)
        self.is_chosen = screen.presides and self.current is not None and self.current.key == start
        """Whether the presiding unit has turned to the current item itself."""
        if not screen.is_projected:
            self.step = self._secret_step(start, way) or self.step
        self.awaits_next_year = next_year.awaits_next_year(screen.request, screen.year.cycle)
        if self.awaits_next_year and screen.year.is_authority and not screen.is_projected:
            self.step = next_year.year_opening_step(screen)

    def _items(self) -> Iterator[Item]:
        screen = self._screen
        t = screen.t
        state = screen.state
        conference = screen.conference
        rulebook = screen.year.frame.rulebook
        quorum = rulebook.voting.quorum.needed(len(state.voters)) if rulebook else 1
        is_quorate = (
            conference.state == "open" and len(conference.attending & state.voters) >= quorum
        )
        is_closed = conference.state == "closed"
        yield Item(
            _OPENING, t("Khai mạc, điểm danh", "Opening and attendance"), is_quorate or is_closed
        )
        yield from map(self._vote, state.by_elections(conference))
        if state.reviews_year(conference):
            yield from self._year_end_items()
        yield Item(CLOSING, t("Bế mạc", "Closing"), is_closed, self._closing_step)

    def _year_end_items(self) -> Iterator[Item]:
        screen = self._screen
        t = screen.t
        state = screen.state
        conference = screen.conference
        is_accepted = state.ranking is not None and conference.accepted == state.ranking.version
        is_approved = is_accepted and conference.accepted == state.approved_ranking_version
        yield Item(
            _RANKING,
            t("Thông qua xếp hạng", "Approval of the ranking"),
            is_approved,
            meeting.ranking_step,
        )
        asked = [*map(state.agenda_item, state.questions_in_force)]
        unvoted = (*OFFICES, *state.consensus_titles)
        titles = [
            *(self._vote(x) for x in asked if x.question.about not in unvoted),
            *map(self._consent, state.consensus_titles),
        ]
        yield from (item if is_accepted else item._replace(step=None) for item in titles)
        yield from (self._vote(one) for one in asked if one.question.about in OFFICES)
        title = (
            f"{t('Giao ước năm', 'Pledge of')} {screen.year.formatter.year(screen.next_year.year)}"
        )
        yield Item(PLEDGE, title, next_year.is_pledge_signed(screen), next_year.awaited_pledge_step)

    def _vote(self, voting: AgendaItem) -> Item:
        year = self._screen.year
        question = voting.question
        key = item_key(question.about, voting.for_year, year.frame.year)
        item = Item(key, question_title(year, question.about, voting.for_year), is_done=False)
        if any(ballot.is_in_progress for ballot in voting.ballots):
            return item
        if voting.open_tie and voting.open_tie.tied:
            return item._replace(
                step=partial(questions.tie_step, item=voting, tie=voting.open_tie.tied)
            )
        vote = voting.awaited_vote
        if vote is None:
            return item._replace(is_done=True)
        if not vote.places or not questions.eligible_units(vote.candidates):
            return item
        way = self._ways.get(key, "")
        return item._replace(step=partial(questions.vote_step, item=voting, vote=vote, way=way))

    def _consent(self, about: str) -> Item:
        state = self._screen.state
        is_agreed = any(about in titles for titles in state.proposals.values())
        item = Item(about, question_title(self._screen.year, about), is_agreed)
        if not questions.eligible_units(state.candidates(about)):
            return item
        return item._replace(step=partial(questions.consent_step, about=about))

    def _closing_step(self, screen: Screen, title: str) -> Step:
        unfinished = [item.title for item in self.items[:-1] if not item.is_done]
        return meeting.closing_step(screen, title, unfinished)

    def _secret_step(self, start: str, way: str) -> Step | None:
        """Return a step in a secret ballot to which the agenda does not lead: its voiding, or its opening out of turn."""
        screen = self._screen
        led = [one for one in screen.state.secret_ballots if screen.code in one.leaders]
        for secret in led:
            if way == voiding_way(secret.draft):
                return secret_ballot.voiding_step(screen, secret)
        for secret in reversed(led):
            draft = secret.draft
            if secret.stage == "unused":
                continue
            if screen.is_in_session:
                if secret.can_open and start == screen.key_of(draft):
                    return secret_ballot.opening_step(screen, secret)
            elif draft.conference is None and start in {"", screen.key_of(draft)}:
                step = Step(
                    title=screen.t("Bỏ phiếu ngoài hội nghị", "A ballot outside the conference")
                )
                if secret.ballot is None:
                    step = secret_ballot.opening_step(screen, secret)
                link = Link(
                    screen.t("Việc của hội nghị", "The conference's own steps"), f"?muc={_OPENING}"
                )
                return replace(step, other_links=[link])
        return None

    def _item_being_prepared(self) -> str:
        """Return the item whose secret ballot was drafted during the session. One drafted earlier waits for its turn."""
        for secret in self._screen.state.secret_ballots:
            if secret.election.is_drafted_in_session and secret.stage != "unused":
                return self._screen.key_of(secret.draft)
        return ""

    def _choose_step(self, start: str) -> Step | None:
        screen = self._screen
        by_key = {item.key: item for item in self.items}
        if screen.conference.state == "closed" and not screen.is_projected:
            pledge = by_key.get(PLEDGE)
            minutes = meeting.minutes_step(screen)
            return minutes or (next_year.own_pledge_step(screen, pledge.title) if pledge else None)
        if screen.year.frame.closed or screen.conference.state == "closed":
            return None
        held = screen.state.ballots_at(screen.conference)
        running = [ballot for ballot in held if ballot.is_in_progress]
        if running or not (start and screen.presides):
            # The unfinished items before the latest ballot were postponed.
            is_ranked = _RANKING not in by_key or by_key[_RANKING].is_done
            start = screen.key_of(held[-1]) if running or (held and is_ranked) else ""
            if not running and is_ranked:
                start = self._item_being_prepared() or start
        first = [*by_key].index(start) if start in by_key else 0
        self.postponed = [item for item in self.items[:first] if item.is_available]
        if running:
            self.current = by_key.get(screen.key_of(running[-1]))
            return None if screen.is_projected else ballot_step(screen, running[-1])
        if not by_key[_OPENING].is_done:
            self.current = by_key[_OPENING]
            return None if screen.is_projected else self._opening_step(self.current.title)
        item, *later = (item for item in self.items[first:] if item.is_available)
        self.expected = item
        if screen.presides or not (later or self.postponed):
            self.current = item
        self.can_reorder = screen.presides
        self.following = later[0] if later and screen.presides else None
        if screen.is_projected:
            is_for_reading = item.key in {_RANKING, PLEDGE}
            return item.step(screen, item.title) if item.step and is_for_reading else None
        return self._item_step(item, by_key.get(PLEDGE))

    def _opening_step(self, title: str) -> Step:
        screen = self._screen
        if screen.presides:
            return meeting.attendance_step(screen)
        if screen.conference.state != "open" and screen.code in screen.state.officers:
            return meeting.opening_step(screen, title)
        return meeting.step_of_another(screen, title)

    def _item_step(self, item: Item, pledge: Item | None) -> Step:
        screen = self._screen
        # A member can sign between any two votes, because the item before the pledge may be postponed.
        if (
            pledge
            and (item is pledge or not screen.presides)
            and (own := next_year.own_pledge_step(screen, pledge.title))
        ):
            return own
        if item.step and (screen.presides or item is pledge):
            return item.step(screen, item.title)
        title = item.title if self.current else screen.t("Nội dung tiếp theo", "The next item")
        return meeting.step_of_another(screen, title)
