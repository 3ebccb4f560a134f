"""The order in which a conference's votes are planned: what is annulled, and which round follows from the counts."""

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import takewhile
from typing import Final, get_args

from services.portal.core.signing.findings import Information
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.core.workspace.tabs import Part
from services.portal.features.conference.vote_cells import Consent, Count, Tie
from services.portal.features.conference.vote_tables import (
    consent_tables,
    count_effects,
    count_tables,
    tie_tables,
)
from thidua.contracts import ballots as b
from thidua.contracts.base import next_year
from thidua.words.codes import Word
lazy from services.ballots.queries import Ballot
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.features.conference.session import Session
lazy from thidua.contracts.rulebook import Question

type _Facts = Callable[[], Iterable[Fact | Fault]]

_OFFICES: Final = get_args(b.Office)


class _Held:
    """The rounds and ties of one question that are in the log. The first whose cells change is annulled with all that follow."""

    def __init__(self, year: YearEditor, session: Session, question: Question) -> None:
        self.question = question
        self.steps: list[tuple[Count | Tie, Ballot]] = []
        state, rounds = session.state(year), _ballots(year, session, question)
        for number, ballot in enumerate(rounds):
            old = year.recorded.find(b.VoteRecorded, ballot=ballot.name)
            units = (*ballot.nominees, *(() if ballot.previous or old is None else state.members))
            count = Count(
                year,
                session,
                question,
                number,
                units,
                old,
                round_number=ballot.round,
                is_live=old is None,
            )
            self.steps.append((count, ballot))
            if decision := ballot.settled and year.recorded.find(b.TieDecided, ballot=ballot.name):
                self.steps.append((Tie(year, session, ballot, number + 1, decision), ballot))
        self.standing = list(
            takewhile(lambda step: step[0].is_retyped or not step[0].is_changed, self.steps)
        )


class Votes:
    """The votes of a conference. Those that the draft annuls all go first, so that two units can swap titles or offices."""

    def __init__(self, year: YearEditor, session: Session) -> None:
        self._session, state = session, session.state(year)
        self._held = [_Held(year, session, question) for question in state.questions]
        agreed = (old.data.title for old in year.recorded.all(b.TitleAgreed))
        offered = state.consensus_titles if state.ranking or state.proposals else ()
        self._consents = [Consent(year, session, x) for x in dict.fromkeys((*offered, *agreed))]

    @property
    def has_title_votes(self) -> bool:
        titles = (held for held in self._held if held.question.about not in _OFFICES)
        return any(held.standing for held in titles) or any(
            True for consent in self._consents for _ in consent.held_facts()
        )

    def held_facts(self) -> Iterator[Fact | Fault]:
        for held in self._held:
            for step, ballot in held.standing:
                yield from step.as_held(ballot)
        for consent in self._consents:
            yield from consent.held_facts()

    def annulments(self, year: YearEditor) -> Iterator[Information]:
        changed = (held.steps[len(held.standing) :][:1] for held in self._held)
        titles = [step.title for steps in changed for step, _ in steps]
        for title in (*titles, *(one.title for one in self._consents if one.is_changed)):
            text = year.t(
                f"{title}: kết quả đã ghi sẽ bị hủy và được ghi lại theo các ô đã sửa.",
                f"{title}: the recorded result is annulled, and entered again from the corrected cells.",
            )
            yield Information(text)

    def parts(self, year: YearEditor) -> Iterator[Part]:
        """Yield the parts of the titles, and then those of next year's offices."""
        session = self._session
        for held in (x for x in self._held if x.question.about not in _OFFICES):
            yield from self._question_parts(year, held)
        for consent in self._consents:
            name = session.state(year).unused_name("thong-nhat")
            facts = self._after_approval(year, partial(consent.facts, name))
            yield Part(
                f"consent {consent.about}",
                facts,
                partial(consent_tables, year, session, consent),
                partial(consent.questions, year),
            )
        for held in (x for x in self._held if x.question.about in _OFFICES):
            yield from self._question_parts(year, held)

    def _question_parts(self, year: YearEditor, held: _Held) -> Iterator[Part]:
        """Yield the steps that stand, and those that follow from the draft until one is blank or refused."""
        session, question, number = self._session, held.question, 0
        for step, ballot in held.standing:
            if isinstance(step, Count):
                number += 1
                yield Part(tables=partial(count_tables, year, session, step, ballot.name, {}))
            else:
                yield Part(tables=partial(tie_tables, year, step))
        annulled = {
            step.cells[0].key: step.old
            for step, _ in held.steps
            if isinstance(step, Tie) and step.cells
        }
        rounds = [step for step, _ in held.steps if isinstance(step, Count)]
        while self._is_open(year, question):
            name = f"{question.about} {number}"
            item = session.agenda_item(year, question)
            if item.open_tie is not None:
                key = f"phieu/{question.about}/{number}/chon/"
                decision = next((x for cell, x in annulled.items() if cell.startswith(key)), None)
                tie = Tie(year, session, item.open_tie, number, decision)
                yield Part(f"{name} tie", tie.facts, partial(tie_tables, year, tie))
                item = session.agenda_item(year, question)
            vote = item.next_vote
            # A title's places that stay free are voted on again only from the conference screen.
            if vote is None or (number and vote.previous is None and item.for_year is None):
                break
            if vote.previous is None and _was_filled_before_closing(year, session, question):
                break
            old = rounds[number].old if number < len(rounds) else None
            obstacles = {candidate.unit: candidate.obstacle for candidate in vote.candidates}
            earlier = () if vote.previous or old is None else rounds[number].units
            count = Count(
                year,
                session,
                question,
                number,
                (*obstacles, *earlier),
                old,
                round_number=vote.round,
            )
            ballot_name = session.state(year).unused_name("phieu")
            facts = partial(count.facts, ballot_name, item.for_year, vote.previous)
            yield Part(
                name,
                facts if item.for_year else self._after_approval(year, facts),
                partial(count_tables, year, session, count, ballot_name, obstacles),
                partial(count_effects, year, session, count, ballot_name),
            )
            if not any(one.name == ballot_name for one in _ballots(year, session, question)):
                if count.is_filled and not year.invalid_cells:
                    yield Part(f"{name} void", count.void_faults)
                return
            number += 1
        yield from self._unplanned(year, held, number)

    def _after_approval(self, year: YearEditor, facts: _Facts) -> _Facts:
        """Return the *facts* of a vote on a title, or why it has to wait for the ranking's approval."""
        state = self._session.state(year)
        is_accepted = (
            not (state.ranking and state.conference)
            or state.conference.accepted == state.ranking.version
        )
        return facts if is_accepted else partial(_awaiting_approval, facts)

    def _unplanned(self, year: YearEditor, held: _Held, number: int) -> Iterator[Part]:
        """Yield the edited round if it could not be entered again, so that its cells do not vanish with their votes."""
        rounds = [step for step, _ in held.steps if isinstance(step, Count)]
        for count in rounds[number : number + 1]:
            # A round that nobody edited lapses with the earlier one, even if it follows a corrected attendance.
            is_first_annulled = any(x is count for x, _ in held.steps[len(held.standing) :][:1])
            if is_first_annulled or any(cell.is_changed for cell in count.edited):
                tables = partial(count_tables, year, self._session, count, "", {})
                yield Part(f"{held.question.about} unplanned", count.unplanned_faults, tables)

    def _is_open(self, year: YearEditor, question: Question) -> bool:
        """Return whether the rules call for a vote on *question*. One on a title needs a ranking."""
        state, rulebook = self._session.state(year), year.frame.rulebook
        if rulebook is None or question not in rulebook.voting.questions:
            return False
        is_ranked = state.ranking is not None or bool(state.proposals)
        is_title = question.about not in _OFFICES
        return not is_title or (is_ranked and question.about not in state.consensus_titles)


def _awaiting_approval(facts: _Facts) -> Iterator[Fault]:
    message = Word(
        "Hãy đánh dấu ô “Hội nghị đã thông qua bảng xếp hạng này” trước.",
        "Tick “The conference approved this ranking” first.",
    )
    for fact in facts():
        if isinstance(fact, Fault):
            yield fact
        else:
            yield Fault(
                next((cell for cell in fact.cells if cell.is_changed), fact.cells[0]), message
            )


def _ballots(year: YearEditor, session: Session, question: Question) -> list[Ballot]:
    held = session.agenda_item(year, question).ballots
    if session.is_by_election:
        # The year's earlier elections to the same seat are other meetings' business.
        held = tuple(ballot for ballot in held if ballot.conference == session.name)
    return [ballot for ballot in held if ballot.state != "voided"]


def _was_filled_before_closing(year: YearEditor, session: Session, question: Question) -> bool:
    """Return whether a closed conference filled an office, so that a later vacancy is another conference's business."""
    held = _ballots(year, session, question)
    if not held or not session.closed.recorded_item or not session.closed.value:
        return False
    last = held[-1]
    if last.outcome is None or (last.settled is None and len(last.outcome.passed) < last.places):
        return False
    seats = year.ledger.seats(next_year(year.cycle, last.for_year or year.frame.year), year.today)
    return any(seat.office == question.about and seat.term and seat.is_vacated for seat in seats)
