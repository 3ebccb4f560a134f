"""The voting section of the conference form: vote counts, further rounds, ties, and awards agreed without a vote."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple, get_args

from services.portal.core.signing.entry_form import MAX_LINE
from services.portal.features.rulebook.rulebook_summary import describe_threshold
from thidua.contracts import ballots as b
from thidua.deciding.registry import regulation_in_force
from thidua.refusals import Code
from thidua.text import display_date

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.ballots.queries import AgendaItem, Ballot, Candidate, NextVote
    from services.portal.core.signing.entry_form import PaperRecordForm
    from thidua.contracts import EventData
    from thidua.contracts.rulebook import Question
    from thidua.contracts.units import RulebookAdoptedV4

INVALID_REASONS: Final = get_args(b.InvalidReason)
_MIN_REASON: Final = 5
_OFFICES: Final = get_args(b.Office)


class VotingStep(NamedTuple):
    """
    One vote or tie-break decision to enter in the conference form; its input names start with ``field``.

    ``result`` is the ballot's state after this step, if the step was filled in and is valid. ``is_new`` is
    true if the submitted form did not show this step yet. ``is_required`` is true if the result of an earlier
    step makes this one necessary.
    """

    field: str
    vote: NextVote | None
    tie: Ballot | None
    result: Ballot | None
    is_new: bool

    @property
    def is_required(self) -> bool:
        """Whether this step is a further voting round or a tie-break, without which the matter stays undecided."""
        return self.vote is None or self.vote.previous is not None


class VotingQuestionSection(NamedTuple):
    """The form's section for one award or office: its voting state ``before`` and ``after`` the form, and the steps to enter."""

    before: AgendaItem
    steps: list[VotingStep]
    after: AgendaItem


class ConsensusTitle(NamedTuple):
    """An award title whose candidates the conference agrees on without a vote, with those candidates."""

    field: str
    title: str
    candidates: tuple[Candidate, ...]


class VoteRecordForm:
    """
    The section of the conference form in which the votes are entered.

    The callback *add* adds an event of the presiding unit to the batch, and returns whether the event is
    valid.
    """

    def __init__(
        self, form: PaperRecordForm, conference: str, add: Callable[[str, EventData], bool]
    ) -> None:
        self._form, self._conference, self._add = form, conference, add
        self.sections: list[VotingQuestionSection] = []
        self.consents: list[ConsensusTitle] = []

    @property
    def rulebook(self) -> RulebookAdoptedV4 | None:
        """The cluster's rulebook as it will be once the events prepared so far are recorded."""
        return self._form.plan.ledger.shared_cycle_state(self._form.cycle).rulebook

    @property
    def has_new_step(self) -> bool:
        """Whether the submitted vote counts require a further round or a tie-break that the form has not shown yet."""
        steps = (step for section in self.sections for step in section.steps)
        return any(step.is_new and step.is_required for step in steps)

    @property
    def hidden_round_inputs(self) -> list[tuple[str, str]]:
        """
        The submitted values of later voting rounds that the form does not show because of an error or an unfinished step.

        They are sent back as hidden inputs, so that the user's typing is not lost.
        """
        if not (self._form.errors or self.has_new_step):
            return []
        shown = tuple(f"{step.field}/" for section in self.sections for step in section.steps)
        return [
            (name, text)
            for name, texts in self._form.typed.items()
            if name.startswith(("vote/", "tie/")) and not name.startswith(shown)
            for text in texts
        ]

    @property
    def titles_without_vote(self) -> list[str]:
        """The year's award titles for which the cluster's rulebook provides neither a vote nor an agreement by consensus."""
        ledger = self._form.plan.ledger
        frame = ledger.shared_cycle_state(self._form.cycle)
        regulation = regulation_in_force(ledger.registry(frame.authority), frame)
        covered = {
            *(question.about for question in self._rulebook_questions()),
            *self._form.year_end_state.consensus_titles,
        }
        titles = regulation.titles if regulation else ()
        return [title.code for title in titles if title.code not in covered]

    def threshold(self, question: Question) -> str:
        """Return the rule that sets how many votes a nominee needs."""
        return describe_threshold(question, self._form.formatter)

    def plan_titles(self) -> None:
        """Prepare the events for the votes on award titles, in the rulebook's order, and then for the titles agreed without a vote."""
        form, year = self._form, self._form.year_end_state
        if year.ranking is None:
            return
        for question in self._rulebook_questions():
            if question.about not in (*_OFFICES, *year.consensus_titles):
                self._plan_votes_on_question(question)
        for title in year.consensus_titles:
            consent = ConsensusTitle(
                f"consent/{title}", title, form.year_end_state.candidates(title)
            )
            self.consents.append(consent)
            proposals = form.year_end_state.proposals
            units = tuple(
                unit
                for unit, _ in consent.candidates
                if unit in form.typed.get(consent.field, ())
                and title not in proposals.get(unit, ())
            )
            if units:
                name = form.year_end_state.unused_name("thong-nhat")
                agreed = b.TitleAgreed(
                    conference=self._conference, ballot=name, title=title, units=units
                )
                self._add(consent.field, agreed)

    def plan_offices(self) -> None:
        """Prepare the events that elect next year's chair and deputies."""
        for question in self._rulebook_questions():
            if question.about in _OFFICES:
                self._plan_votes_on_question(question)

    def ineligibility_reason(self, candidate: Candidate) -> str:
        """Return the reason why a unit cannot be a candidate, or an empty string if it can."""
        obstacle, formatter = candidate.obstacle, self._form.formatter
        if obstacle is None:
            return ""
        if obstacle.code is Code.EXCLUSIVE_TITLE:
            title = formatter.title_or_office_name(str(obstacle.facts["holds"]))
            return formatter.t(f"Đã được xét “{title}”.", f"Already stands for “{title}”.")
        if obstacle.code is Code.ALREADY_DONE:
            return formatter.t("Đã được đề nghị.", "Already proposed.")
        if obstacle.code is Code.OVERLAP:
            return formatter.t("Đã giữ chức danh khác.", "Already holds the other office.")
        return self._form.explain_refusal(obstacle)

    def _rulebook_questions(self) -> tuple[Question, ...]:
        return self.rulebook.voting.questions if self.rulebook else ()

    def _plan_votes_on_question(self, question: Question) -> None:
        """Prepare the events for each voting round on one award or office, until it is decided or a round is blank or invalid."""
        form = self._form
        steps: list[VotingStep] = []
        before = item = form.year_end_state.agenda_item(question)
        while item.open_tie or item.next_vote:
            # A step is numbered by the ballots before it, so a draft still fits after some of it was recorded.
            field = f"{'tie' if item.open_tie else 'vote'}/{question.about}/{len(item.ballots)}"
            step = VotingStep(
                field,
                item.next_vote,
                item.open_tie,
                None,
                is_new=not any(name.startswith(f"{field}/") for name in form.typed),
            )
            is_decided = bool(steps) and not (step.is_required or _is_ballot_void(steps[-1]))
            if is_decided and step.is_new and item.for_year is None:
                break
            event = self._read_tie(field, item) if item.open_tie else self._read_vote(field, item)
            if event is None or not self._add(field, event):
                steps.append(step)
                break
            item = form.year_end_state.agenda_item(question)
            result = next(ballot for ballot in item.ballots if ballot.name == event.ballot)
            steps.append(step._replace(result=result))
        self.sections.append(VotingQuestionSection(before, steps, item))

    def _read_tie(self, field: str, item: AgendaItem) -> b.TieDecided | None:
        form, ballot = self._form, item.open_tie
        if ballot is None or ballot.tied is None:
            return None
        by_lots = ballot.tied.left_to == "lots"
        usual = "Bốc thăm tại hội nghị" if by_lots else "Hội nghị thảo luận và quyết định"
        form.prefill(f"{field}/reason", usual)
        picked = form.typed.get(f"{field}/chosen", ())
        chosen = tuple(unit for unit in ballot.tied_nominees if unit in picked)
        reason = form.parse_text(f"{field}/reason") or usual
        if len(reason) < _MIN_REASON:
            form.add_field_error(f"{field}/reason", "Hãy nêu rõ hơn.", "Give more detail.")
        if not chosen:
            return None
        return b.TieDecided.model_construct(
            ballot=ballot.name, conference=self._conference, chosen=chosen, reason=reason
        )

    def _read_vote(self, field: str, item: AgendaItem) -> b.VoteRecorded | None:
        """Return the vote counts entered for one round in the form, or ``None`` if its fields are blank or invalid."""
        form, about, vote, rulebook = self._form, item.question.about, item.next_vote, self.rulebook
        if vote is None or rulebook is None:
            return None
        previous = next((ballot for ballot in item.ballots if ballot.name == vote.previous), None)
        # A further round keeps the secrecy of the round before it.
        is_open = previous.mode == "roll-call" if previous else True
        form.prefill(
            f"{field}/method", "hands" if is_open and about in rulebook.by_hands else "paper"
        )
        by_hands = form.raw_input(f"{field}/method") == "hands"
        if self.has_new_step and item.for_year is None:
            # The unfinished question may still free units for this title.
            return None
        if not any(form.raw_input(f"{field}/yes/{unit}") for unit, _ in vote.candidates):
            return None
        year = form.year_end_state
        attending = year.conference.attending if year.conference else frozenset()
        issued = self._read_count_or_default(f"{field}/issued", len(year.voters & attending))
        returned = self._read_count_or_default(f"{field}/returned", issued)
        counts = {why: form.parse_vote_count(f"{field}/invalid/{why}") for why in INVALID_REASONS}
        invalid = {why: number for why, number in counts.items() if number}
        valid = max(0, returned - sum(invalid.values()))
        marks = self._read_vote_choices(field, vote, valid)
        record, scan = (None, None) if by_hands else self._read_counting_record()
        if by_hands and about not in rulebook.by_hands:
            self._plan_show_of_hands_amendment(field, about, rulebook)
        if form.errors or not marks:
            return None
        return b.VoteRecorded(
            ballot=year.unused_name("phieu"),
            conference=self._conference,
            about=about,
            method="hands" if by_hands else "paper",
            for_year=item.for_year,
            previous=vote.previous,
            issued=issued,
            returned=returned,
            valid=valid,
            invalid=invalid,
            marks=marks,
            record=record,
            document=scan,
        )

    def _read_count_or_default(self, field: str, default: int) -> int:
        number = self._form.parse_vote_count(field)
        return default if number is None else number

    def _read_vote_choices(self, field: str, vote: NextVote, valid: int) -> dict[str, b.Answers]:
        """
        Return each nominee's votes from the form.

        In the first round, a unit whose row is blank is not a nominee. In a later round, the nominees are
        fixed.
        """
        form, marks = self._form, {}
        for candidate in vote.candidates:
            name = f"{field}/yes/{candidate.unit}"
            yes, no = (
                form.parse_vote_count(name),
                form.parse_vote_count(f"{field}/no/{candidate.unit}") or 0,
            )
            if yes is None and (no or vote.previous):
                form.add_field_error(
                    name, "Cần ghi số phiếu, kể cả 0.", "Enter the votes, even if 0."
                )
            if yes is None:
                continue
            if candidate.obstacle is not None:
                reason = self.ineligibility_reason(candidate)
                form.add_field_error(
                    name, f"{reason} Hãy để trống ô này.", f"{reason} Leave this blank."
                )
            elif form.year_end_state.conference is not None and yes + no > valid:
                form.add_field_error(
                    name,
                    f"{form.formatter.name(candidate.unit)}: chỉ có {valid} phiếu hợp lệ, đã ghi {yes + no}.",
                    f"{form.formatter.name(candidate.unit)}: only {valid} votes are valid, not {yes + no}.",
                )
            marks[candidate.unit] = b.Answers(yes=yes, no=no, none=max(0, valid - yes - no))
        return marks

    def _read_counting_record(self) -> tuple[str | None, str | None]:
        form = self._form
        record, scan = form.parse_text("record"), form.parse_field("record_scan", "file")
        if record is None and scan is None:
            form.add_field_error(
                "record",
                "Khi bỏ phiếu giấy, cần ghi số, ngày của biên bản kiểm phiếu hoặc gửi kèm bản chụp.",
                "A paper ballot needs the number and date of its counting record, or a scan.",
            )
        return record, scan

    def _plan_show_of_hands_amendment(
        self, field: str, about: str, rulebook: RulebookAdoptedV4
    ) -> None:
        """Prepare the event that amends the cluster's rulebook to allow a show of hands on this matter, as the user requested."""
        if (day := self._form.day) is None:
            return
        amendment = f"; bổ sung tại hội nghị ngày {display_date(day)}"
        basis = rulebook.basis.removesuffix(amendment)[: MAX_LINE - len(amendment)] + amendment
        changes = {
            "version": rulebook.version + 1,
            "adopted_on": day,
            "basis": basis,
            "by_hands": (*rulebook.by_hands, about),
        }
        self._add(field, rulebook.model_copy(update=changes))


def _is_ballot_void(step: VotingStep) -> bool:
    return step.result is not None and step.result.state == "voided"
