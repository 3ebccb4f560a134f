"""
A year in which one mistake is made, noticed and repaired with the remedy that ``REMEDIES`` documents.

There is no script per event type. When the judge refuses a remedy, the driver undoes the later step that the
refusal names and tries again. Afterwards it publishes every step that is no longer in force, with the times,
ballot names and versions that now apply.
"""

import re
from contextlib import suppress
from datetime import timedelta
from typing import Any, Final

from tests.rules.mistakes.years import Step, Year, state
from tests.units.any_events import withdrawal_of
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.contract import service_of
from thidua.contracts.remedies import REMEDIES, identifying_fields
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding import Refused
from thidua.deciding.registry import local_day
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from tests.rules.mistakes.mistakes import Mistake
lazy from thidua.contracts import EventData

POINTS: Final = ("before the ranking", "after the ranking", "after the awards")
REASON: Final = "Nhập nhầm"

_BLOCKERS: Final[dict[str, type[EventData]]] = {
    **{kind.word(): kind for kind in REMEDIES},
    Phrase.SCORING_CLOSED: u.ScoringClosed,
    Phrase.RANKING_OF: u.ScoringClosed,
    Phrase.CROSS_CHECKED: u.CrossCheckRecordedV2,
    Phrase.POINTS_ACCEPTED_BY_TEAM: u.CrossCheckRecordedV2,
    Phrase.SCORE_SHEETS_STAND: u.ScoreSheetSubmittedV2,
    Phrase.ANSWER_TO_PROTEST_OF: u.ProtestResolvedV2,
    Phrase.BALLOT_OPEN: b.BallotOpened,
    Phrase.CONFERENCE_CLOSED: b.ConferenceClosed,
    Phrase.CONFERENCE_ADJOURNED: b.ConferenceAdjourned,
    Phrase.PLEDGE_IS_SENT: p.PledgeSent,
    Phrase.EXAMPLE_ADOPTED_BY: p.ExampleAdopted,
    Phrase.INSPECTION_HAS_RESULT: p.InspectionRecorded,
    Phrase.INSPECTION_HAS_FIX: p.ShortcomingMended,
    Phrase.HAS_MEMBERSHIP: u.MembershipStarted,
}
"""The event type that each ``state`` of a refusal names as the obstacle."""
_DEADLINES: Final = {
    u.ParticipationRegistered: "registration",
    p.PledgeSent: "pledge_sent",
    b.ClusterReportSubmitted: "cluster_report",
    b.DossierAppraised: "dossier",
}
_RANKING_STEPS: Final = (b.ScoresAccepted, b.RankingApproved, b.ClusterReportSubmitted)
_BALLOT_RESULTS: Final = (b.BallotOpened, b.TitleAgreed)
_IDENTIFYING: Final = ("unit", "ballot", "conference", "example", "inspection", "commendation")


class DeadEndError(AssertionError):
    """The judge refused a step of the repair, and nothing that the refusal names can be undone."""


class Repair:
    """
    One run: :meth:`make` the mistake, :meth:`continue_to` a point, :meth:`remedy` it, and :meth:`finish` the year.

    ``in_force`` holds each recorded step as it was published, by its index in the clean year. A duplicate has
    the index of its original plus a half. ``shifted`` names the dates that the repair had to move.
    """

    def __init__(self, year: Year, mistake: Mistake) -> None:
        self.year, self.mistake = year, mistake
        self.log = year.clean[mistake.index].branch()
        self.now = year.steps[mistake.index].at - timedelta(seconds=1)
        self.in_force: dict[float, Step] = dict(enumerate(year.steps[: mistake.index]))
        self.next = mistake.index + 1
        self.trace: list[str] = []
        self._ballot_names: dict[str, str] = {}
        self._count_numbers: dict[tuple[str, int], int] = {}
        self.shifted: set[str] = set()
        self._misled: set[float] = set()

    def make(self) -> bool:
        """Make the mistake, and return whether the judge recorded it. An omission cannot be refused."""
        index, kind, data = self.mistake
        step = self.year.steps[index]
        if data is None:
            return True
        if kind == "duplicate":
            self._publish(index)
        wrong = step._replace(data=data)
        if self._send(wrong) is not None:
            return False
        self.in_force[index + 0.5 if kind == "duplicate" else index] = wrong
        return True

    def continue_to(self, point: str) -> bool:
        """
        Continue the year up to *point*, and return whether the mistake went unnoticed until then.

        If the mistake changed the ranking, the titles go to the units that now hold the same places. A refusal
        of a later step makes people notice the mistake early.
        """
        for index in range(self.next, point_index(self.year, point)):
            clean = self.year.steps[index]
            step = self._following_the_ranking(clean)
            if self._send(step) is not None:
                return False
            self.in_force[index], self.next = step, index + 1
            if step != clean:
                self._misled.add(index)
        return True

    def remedy(self) -> None:
        """Apply the documented remedy, after undoing whatever blocks it."""
        index, kind, wrong = self.mistake
        right = self.year.steps[index]
        if wrong is None:
            self._publish(index)
        elif kind == "early" or identifying_fields(wrong) != identifying_fields(right.data):
            self._undo(index + 0.5 if kind == "duplicate" else index)
        else:
            self.in_force.pop(index + 0.5, None)
            self._replace(index)

    def finish(self) -> None:
        """Publish all steps that were undone or not yet reached, and repeat what followed a wrong ranking."""
        ranking = self.year.outcome(self.log).ranking
        closing = index_of(self.year, u.ScoringClosed)
        if closing in self.in_force and ranking != self.year.outcome(self.year.clean[-1]).ranking:
            self._undo(closing)
        for index in sorted(self._misled, reverse=True):
            if index in self.in_force:
                self._undo(index)
        steps = range(len(self.year.steps))
        for _ in range(3 * len(steps)):
            index = next((index for index in steps if index not in self.in_force), None)
            if index is None:
                return
            self._publish(index)
        raise DeadEndError("\n".join(["the repair goes round in circles", *self.trace[-20:]]))

    def _publish(self, index: int) -> None:
        step = self.year.steps[index]
        self._extend_report_deadline(index)
        if self._force(index, step):
            self.in_force[index] = step
        if isinstance(step.data, b.AwardDecidedV2 | b.AwardRefused):
            # An earlier notice cannot have told the unit of this decision.
            self._lapse(index, b.ResultNotified)

    def _replace(self, index: int) -> None:
        """Put the right value in the place of a wrong one that has the same key."""
        right = self.year.steps[index]
        data, remedy = right.data, REMEDIES[type(right.data)]
        if remedy.correctable:
            done = self._force(index, right, correction=REASON)
            if isinstance(data, b.AwardDecidedV2):
                self._lapse(index, b.ResultNotified)
        elif isinstance(data, b.VoteCast):
            corrected = b.VoteCorrected(ballot=data.ballot, marks=data.marks, reason=REASON)
            done = self._force(index, right._replace(data=corrected))
        elif isinstance(data, b.HandsRecorded):
            done = self._force(
                index, right._replace(data=data.model_copy(update={"reason": REASON}))
            )
        elif type(data) in remedy.superseded_by and not remedy.withdrawn_by:
            done = self._force(index, right)
            if isinstance(data, p.PledgeDraftedV3):
                self._lapse(
                    index,
                    p.PledgeSigned,
                    p.PledgeDeclined,
                    p.TargetRevisedV2,
                    subject=right.subject,
                )
        else:
            self._undo(index)
            return
        if done:
            self.in_force[index] = right

    def _undo(self, index: float) -> None:
        """Take the step at *index* out of force, and with it the steps that lapse with it."""
        step = self.in_force[index]
        data, remedy = step.data, REMEDIES[type(step.data)]
        if isinstance(data, u.ReportSubmittedV2):
            undoing = u.ReportWithdrawn(unit=data.unit, kind=data.kind, reason=REASON)
            self._force(index, step._replace(data=undoing))
        elif remedy.withdrawn_by:
            self._force(index, self._withdrawal(step))
        elif hasattr(data, "ballot"):
            self._undo(self._opening(data.ballot))
        else:
            self._fail("no remedy takes this step out of force", step)
        if self.in_force.pop(index, None) is not None:
            self._lapse_with(index, step)

    def _withdrawal(self, step: Step) -> Step:
        data = self._up_to_date(step, rewind=True).data
        roles = REMEDIES[type(data)].withdrawn_by
        is_own = Role.AUTHORITY not in roles or set(data.ROLES) & set(roles)
        return step._replace(
            source=step.source if is_own else f"/authorities/{self.year.authority}",
            data=withdrawal_of(data),
        )

    def _lapse_with(self, index: float, step: Step) -> None:
        """Forget the steps that the withdrawal of *step* took out of force too."""
        data = step.data
        item = (step.subject, type(data), identifying_fields(data))
        for other, held in list(self.in_force.items()):
            # A wrong key may have overwritten the item to which the key really belongs.
            if (
                held.subject,
                type(held.data),
                identifying_fields(held.data),
            ) == item and index == self.mistake.index:
                del self.in_force[other]
        match data:
            case b.BallotOpened() | b.TitleAgreed():
                self._ballot_names[data.ballot] = f"{data.ballot}-{len(self.log.events)}"
                self._lapse(index, object, ballot=data.ballot)
                self._lapse(
                    index, b.OfficerRecognised, b.RecognitionRefused, office=_question(data)
                )
                self._lapse(index, b.AwardRefused, title=_question(data))
            case b.ConferenceOpened():
                self._lapse(
                    index, b.AttendanceRecorded, b.ConferenceTakenOver, conference=data.conference
                )
            case b.OfficerCarriedOver():
                self._lapse(index, b.OfficerRecognised, unit=data.unit, subject=step.subject)
            case b.AwardDecidedV2() | b.AwardRefused():
                self._lapse(index, b.ResultNotified)
            case b.CountRecorded():
                self._count_numbers[data.ballot, data.count] = data.count + 5
                self._lapse(
                    index, b.CountSigned, b.CountDisputed, ballot=data.ballot, count=data.count
                )
            case p.ExampleReported():
                self._lapse(index, p.ExampleFollowed, example=data.example)
            case u.MembershipStarted():
                self._lapse(index, u.MembershipEnded, unit=data.unit)

    def _lapse(
        self, after: float, *kinds: type, subject: str | None = None, **fields: object
    ) -> None:
        for index, step in list(self.in_force.items()):
            matches = all(getattr(step.data, name, None) == value for name, value in fields.items())
            if (
                index > after
                and isinstance(step.data, kinds)
                and matches
                and subject in {None, step.subject}
            ):
                del self.in_force[index]

    def _force(self, index: float, step: Step, correction: str | None = None) -> bool:
        """Send *step* until it is recorded; return ``False`` if annulling its ballot made it unnecessary."""
        ballot = getattr(self.in_force.get(index, step).data, "ballot", None)
        name = self._ballot_names.get(ballot)
        while (refusal := self._send(step, correction)) is not None:
            if refusal.code == Code.DEADLINE_PASSED and type(step.data) in _DEADLINES:
                self._extend(index, _DEADLINES[type(step.data)])
            elif refusal.code == Code.DEADLINE_PASSED and isinstance(step.data, b.DossierCompleted):
                # The time limit counts from the return, so the authority returns the dossier again.
                returned = index_of(self.year, b.DossierReturned)
                self._undo(returned)
                self._publish(returned)
            else:
                self._undo(self._blocker(index, step, refusal))
            if self._ballot_names.get(ballot) != name:
                return False
        return True

    def _blocker(self, index: float, step: Step, refusal: Refused) -> float:
        """Return the index of the step that *refusal* names as the obstacle to *step*."""
        item = self.in_force.get(index, step).data
        named = str(refusal.facts.get("state"))
        kinds = tuple(kind for phrase, kind in _BLOCKERS.items() if _is_instance(named, phrase))
        if refusal.code == Code.CYCLE_CLOSED:
            kinds = (u.CycleClosed,)
        elif refusal.code == Code.EXCLUSIVE_TITLE:
            ballots = {
                n: held.data
                for n, held in self.in_force.items()
                if isinstance(held.data, _BALLOT_RESULTS)
            }
            if rivals := [
                n for n, data in ballots.items() if _question(data) == refusal.facts["holds"]
            ]:
                return max(rivals)
        elif refusal.code == Code.ITEM_UNKNOWN:
            kinds = REMEDIES[type(item)].superseded_by
        elif hasattr(item, "ballot") and (
            refusal.code == Code.BALLOT_CLOSED or b.BallotOpened in kinds
        ):
            with suppress(StopIteration):
                if (opening := self._opening(item.ballot)) != index:
                    return opening
        later = [
            n for n, held in self.in_force.items() if n > index and isinstance(held.data, kinds)
        ]
        if not later:
            self._fail(refusal, step)
        return max(later, key=lambda n: (_shared_fields(item, self.in_force[n].data), n))

    def _opening(self, ballot: str) -> float:
        return next(
            index
            for index, step in self.in_force.items()
            if isinstance(step.data, _BALLOT_RESULTS) and step.data.ballot == ballot
        )

    def _extend(self, index: float, deadline: str) -> None:
        self.shifted.add(f"extensions[{deadline}]")
        extension = u.DeadlineExtended(
            deadline=deadline, last_day=local_day(self.now) + timedelta(days=1), reason=REASON
        )
        self._force(
            index, Step(self.now, f"/authorities/{self.year.authority}", self.year.cycle, extension)
        )

    def _extend_report_deadline(self, index: int) -> None:
        """Extend the deadline of an omitted report, which would otherwise be recorded as late and lose points."""
        step = self.year.steps[index]
        if isinstance(step.data, u.ReportSubmittedV2):
            name = f"{step.data.kind.replace('-', '_')}_report"
            registry = self.log.stories["units"].fold.registry(self.year.authority)
            deadline = getattr(
                registry.regulations[self._state("units").frame.year].deadlines, name
            )
            day = local_day(self.now)
            if deadline is not None and deadline.days_late(day) > deadline.days_late(
                local_day(step.at)
            ):
                self._extend(index, name)

    def _send(self, step: Step, correction: str | None = None) -> Refused | None:
        """Submit *step* at its own time or, if that has passed, now; return the refusal, if any."""
        self.now = max(step.at, self.now + timedelta(milliseconds=1))
        if isinstance(
            step.data, b.BallotOpened | b.MinutesIssued | b.ConferenceClosed | b.ConferenceAdjourned
        ):
            closing = (
                ballot.closes
                for ballot in self._state("ballots").ballots.values()
                if ballot.is_in_progress
            )
            self.now = max(self.now, *filter(None, closing), self.now)
        self.log.settle(self.now)
        step, ranking = self._up_to_date(step), self._state("units").ranking
        judgement = self.log.publish_event(
            self.now, step.source, step.data, step.subject, correction=correction
        )
        if self._state("units").ranking != ranking:
            self._lapse(0, *_RANKING_STEPS)
        refusal = judgement if isinstance(judgement, Refused) else None
        self.trace.append(
            f"{_describe(step)}{' (correction)' if correction else ''}: {refusal or 'recorded'}"
        )
        return refusal

    def _up_to_date(self, step: Step, *, rewind: bool = False) -> Step:
        """Return *step* with the ballot name, closing time, postmark and versions that apply now."""
        data, update = step.data, {}
        if getattr(data, "ballot", None) in self._ballot_names:
            update["ballot"] = self._ballot_names[data.ballot]
        if isinstance(data, b.CountRecorded | b.CountSigned | b.CountDisputed):
            update["count"] = self._count_numbers.get((data.ballot, data.count), data.count)
        if isinstance(data, b.BallotOpened | b.BallotExtended) and data.closes is not None:
            update["closes"] = data.closes + (self.now - step.at)
        if data is not self.mistake.data or self.mistake.kind in {"early", "duplicate"}:
            ranking, pledge = self._state("units").ranking, state(self.log, "pledges", step.subject)
            if isinstance(data, _RANKING_STEPS) and ranking is not None:
                update["ranking"] = ranking.version
            if isinstance(
                data, p.PledgeSigned | p.PledgeDeclined | p.PledgeSent | p.PledgeDraftedV3
            ):
                update["version"] = pledge.pledge_version + isinstance(data, p.PledgeDraftedV3)
            if isinstance(data, b.DossierReceived) and not rewind:
                dossier = self._state("ballots").decisions.dossiers.get(data.unit)
                if dossier is not None and dossier.sent_on > data.received_on:
                    self.shifted |= {f"[{data.unit}].postmark", f"[{data.unit}].received_on"}
                    update |= {"postmark": dossier.sent_on, "received_on": dossier.sent_on}
        return step._replace(data=data.model_copy(update=update)) if update else step

    def _following_the_ranking(self, step: Step) -> Step:
        """Return a step of the award process for the units that hold the places of the clean year's winners."""
        ranking = self._state("units").ranking
        if (
            ranking is None
            or service_of(step.data.TYPE) != "ballots"
            or self._is_election(step.data)
        ):
            return step
        clean = [unit for unit, *_ in self.year.outcome(self.year.clean[-1]).ranking]
        order = [row.unit for row in ranking.rows]
        if order == clean or set(order) != set(clean):
            return step
        instead, data = dict(zip(clean, order, strict=True)), step.data
        fields = {"unit", "units", "nominee", "nominees", "marks", "votes"} & type(
            data
        ).model_fields.keys()
        data = data.model_copy(
            update={name: _renamed(getattr(data, name), instead) for name in fields}
        )
        is_own = isinstance(data, b.DossierSubmitted | b.DossierCompleted)
        return step._replace(source=f"/units/{data.unit}" if is_own else step.source, data=data)

    def _is_election(self, data: Any) -> bool:
        ballot = self._state("ballots").ballots.get(getattr(data, "ballot", ""))
        return hasattr(data, "office") or getattr(ballot or data, "about", "") in {
            "chair",
            "deputy",
        }

    def _state(self, service: str) -> Any:
        return state(self.log, service, self.year.cycle)

    def _fail(self, reason: object, step: Step) -> None:
        raise DeadEndError("\n".join([f"{_describe(step)}: {reason}", *self.trace[-20:]]))


def index_of(year: Year, kind: type[EventData]) -> int:
    """Return the index of the year's last step of a type."""
    return max(n for n, step in enumerate(year.steps) if isinstance(step.data, kind))


def point_index(year: Year, point: str) -> int:
    """Return the number of steps that precede *point*: the closing of scoring, the end of the conference, or the end of the year."""
    indexes = (
        index_of(year, u.ScoringClosed),
        index_of(year, b.ConferenceClosed) + 1,
        len(year.steps),
    )
    return indexes[POINTS.index(point)]


def _is_instance(text: str, phrase: str) -> bool:
    """Return whether *text* is *phrase* with its placeholders filled in."""
    return re.fullmatch(".+".join(map(re.escape, re.split(r"\{\w+\}", phrase))), text) is not None


def _question(data: b.BallotOpened | b.TitleAgreed) -> str:
    return data.title if isinstance(data, b.TitleAgreed) else data.about


def _shared_fields(first: EventData, second: EventData) -> int:
    return sum(getattr(first, name, 0) == getattr(second, name, 1) for name in _IDENTIFYING)


def _renamed(value: Any, instead: dict[str, str]) -> Any:
    if isinstance(value, dict):
        return {instead.get(unit, unit): item for unit, item in value.items()}
    if isinstance(value, tuple):
        return tuple(instead.get(unit, unit) for unit in value)
    return instead.get(value, value)


def _describe(step: Step) -> str:
    data = step.data
    item = (
        {"event": data.event, **data.item}
        if isinstance(data, Withdrawal)
        else identifying_fields(data)
    )
    return " ".join((step.source, data.word(), *item.values()))
