"""The rules for who gets a mail about which event, as pure functions of the event."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final, Literal, TypeAlias

from thidua.clock import local_day
from thidua.contracts import CONTRACTS, EventData, wire_names
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import secret_ballots as secret
from thidua.contracts import units as u
from thidua.contracts.classes import UnitClassed
from thidua.contracts.withdrawal import Withdrawal
from thidua.words.events import event_name
lazy from thidua.client.feed import FeedEvent

Kind: TypeAlias = Literal["key", "recorded", "waiting", "result", "changed"]

MEMBERS: Final = "@members"
OFFICERS: Final = "@officers"
EARLIER_RECIPIENTS: Final = "@earlier"
"""Those who were mailed the event that this one corrects or withdraws."""
HEIRS_OF: Final = "@heirs:"
"""Followed by a unit's code: that unit or, if it has merged or split, its successors."""
RECIPIENT: Final = "{recipient}"
"""The placeholder in a link for the code of the recipient."""
DESK: Final = f"/ban-lam-viec/{RECIPIENT}"
_TYPE_BY_SHORT_NAME: Final = {wire_type.split(".")[2]: wire_type for wire_type in CONTRACTS}
_UNDOING_RESULTS: Final = {
    u.ScoringClosed.word(): "xep-hang",
    b.BallotOpened.word(): "bo-phieu",
    b.VoteRecorded.word(): "bo-phieu",
    b.TieDecided.word(): "bo-phieu",
    b.TitleAgreed.word(): "khen-thuong",
}
"""The events whose withdrawal undoes a mailed result that was derived from them, with the result's page."""
_VACATING: Final = (
    u.MembershipEnded,
    u.UnitMerged,
    u.UnitSplit,
    u.UnitDissolved,
    u.UnitReferenceEnded,
    b.OfficerCarriedOver,
)
"""The events that can vacate a seat and cause no notice of their own."""
NEWS_PERIOD: Final = timedelta(days=30)
"""A paper that is entered later than this after its stated date is history, not news."""


@dataclass(frozen=True, slots=True)
class Notice:
    """
    A reason to mention an event in a mail.

    ``audience`` lists the codes of units and authorities, and groups such as ``MEMBERS``, which are resolved
    when the mail is written. ``link`` is a path on the site. ``topic`` names the matter that needs action,
    such as a ballot; an unsent notice is dropped when a later event concludes that matter.
    """

    kind: Kind
    audience: tuple[str, ...]
    link: str
    topic: str | None = None


def task_link(cycle: str, name: str) -> str:
    """Return the URL path that takes a mail's recipient to the form for an event type or for a step of the year."""
    return f"{DESK}/den-viec/{cycle}/{name}"


def linked_task(link: str) -> tuple[str, str]:
    """Return the cycle and the name that a :func:`task_link` was made with. Both are empty for another link."""
    cycle, _, name = link.partition("/den-viec/")[2].rpartition("/")
    return cycle, name


def linked_action(link: str) -> str | None:
    """Return the Vietnamese name of the action whose form a :func:`task_link` opens, or ``None`` for another link."""
    wire_type = _TYPE_BY_SHORT_NAME.get(linked_task(link)[1])
    # The names of these events are nouns, and a request needs a verb.
    nouns = {*wire_names(u.CrossCheckRecordedV3), *wire_names(u.PointsAdjusted)}
    verb = "ghi " if wire_type in nouns else ""
    return wire_type and verb + event_name(wire_type, "vi")


def code_of(source: str) -> str:
    """Return the code of the unit or authority that a source such as ``/units/LCA`` names."""
    return source.rpartition("/")[2]


def is_backdated(event: FeedEvent[Any]) -> bool:
    """Return whether an event was entered from a paper document that is too old to be worth a mail."""
    return event.stated is not None and local_day(event.recordedtime) - event.stated > NEWS_PERIOD


def regulation_notice(cycle: str) -> Notice:
    """Return the notice that a year's regulation causes in a cycle that was opened before it."""
    return Notice("waiting", (MEMBERS,), task_link(cycle, u.ParticipationRegistered.word()))


def seat_notices(data: EventData) -> list[Notice]:
    """Return a notice without recipients if an event may vacate a seat, so that the seats are checked without waiting for the next morning."""
    return [Notice("waiting", (), "")] if isinstance(data, _VACATING) else []


def notices_for(event: FeedEvent[Any], *, is_history: bool = False) -> list[Notice]:
    """
    Return the notices (items for mails) that an event causes. Each recipient gets only the first one that applies to it.

    A backdated event causes no mail, except to the unit on whose behalf it was entered. Without that
    exception, whoever entered it could keep it from the unit by giving an old date.
    """
    notices = []
    if event.onbehalfof:
        notices.append(Notice("recorded", (event.onbehalfof,), f"{DESK}/nhap-thay/{event.subject}"))
    if event.correction or isinstance(event.data, Withdrawal):
        notices.append(Notice("changed", (EARLIER_RECIPIENTS,), f"/su-kien/{event.position}"))
    notices += _key_notices(event.data, event.source)
    if not is_history:
        notices += _task_notices(event.data, event.subject)
        notices += _result_notices(event.data, event.subject)
    return notices


def matter_concluded_by(data: EventData) -> str | None:
    """Return the matter that an event concludes, such as a ballot or a protest, so that unsent notices about it can be dropped."""
    match data:
        case p.PledgeConcluded():
            return "pledge"
        case b.ConferenceOpened():
            return f"conference/{data.conference}"
        case b.BallotClosed() | b.BallotVoided() | b.TieDecided():
            return f"ballot/{data.ballot}"
        case u.ScoringClosed():
            return "cross-check"
        case u.ProtestResolvedV2():
            return f"protest/{data.unit}/{data.protest}"
        case u.PointsAdjusted():
            return f"claim/{data.unit}/{data.adjustment}"
        case r.DisputeAnswered() | r.RecordConfirmed():
            return f"record/{data.record}"
        case b.DossierReturned() | b.DossierCompleted() | b.DossierAppraised():
            return f"dossier/{data.unit}"
        case c.CommendationDecided() | c.CommendationRefused():
            return f"commendation/{data.unit}/{data.commendation}"
        case _:
            return None


def _key_notices(data: EventData, source: str) -> Iterator[Notice]:
    match data:
        case u.KeyRegisteredV2():
            yield Notice("key", (code_of(data.owner),), "/ban-lam-viec/khoa")
        case u.InvitationAccepted(pending=False) | u.KeyRotated():
            yield Notice("key", (code_of(source),), "/ban-lam-viec/khoa")
        case _:
            pass


def _task_notices(data: EventData, cycle: str) -> Iterator[Notice]:  # noqa: C901, PLR0912 - one case per row of the manual's table
    authority = (cycle.partition("/")[0],)
    conference, dossiers = f"{DESK}/hoi-nghi/{cycle}", f"{DESK}/ho-so/{cycle}"

    def task(audience: tuple[str, ...], event: type[EventData], topic: str | None) -> Notice:
        return Notice("waiting", audience, task_link(cycle, event.word()), topic)

    match data:
        case u.CycleOpened():
            yield task((MEMBERS,), u.ParticipationRegistered, None)
        case p.PledgeOpened():
            yield task(data.members, p.PledgeSigned, "pledge")
        case p.InspectionPlanned():
            involved = (data.lead, *data.members, *data.inspected)
            yield Notice("waiting", involved, f"/nam/{cycle}/kiem-tra")
        case u.CrossCheckPlanned():
            checkers = tuple(unit for team in data.teams for unit in team.members)
            yield task(checkers, u.CrossCheckRecordedV3, "cross-check")
        case u.ScoreProtestedV3() | s.AdjustmentProtested():
            yield task((OFFICERS,), u.ProtestResolvedV2, f"protest/{data.unit}/{data.protest}")
        case s.BonusClaimed():
            yield task((OFFICERS,), u.PointsAdjusted, f"claim/{data.unit}/{data.adjustment}")
        case u.PointsAdjusted(kind="bonus"):
            yield task((OFFICERS,), s.BonusApproved, None)
        case r.RecordDisputed():
            yield task((OFFICERS, *authority), r.DisputeAnswered, f"record/{data.record}")
        case b.ConferenceConvened() | b.ConferenceAdjourned():
            yield Notice("waiting", (MEMBERS,), conference, f"conference/{data.conference}")
        case b.BallotOpened(mode="paper"):
            pass  # The voters are in the room.
        case b.BallotOpened(conference=None):
            yield task((MEMBERS,), b.VoteCast, f"ballot/{data.ballot}")
        case b.BallotOpened() | secret.ElectionDrafted() | secret.ElectionOpened():
            yield Notice("waiting", (MEMBERS,), conference, f"ballot/{data.ballot}")
        case b.TieLeftOpen():
            yield task((OFFICERS,), b.TieDecided, f"ballot/{data.ballot}")
        case b.ChairElected() | b.DeputyElected():
            link = task_link(f"{cycle[:-4]}{data.for_year}", b.OfficerRecognised.word())
            yield Notice("waiting", authority, link)
            # Only in an opened year can an officer be recognised.
            yield task(authority, u.CycleOpened, None)
        case b.DossierSubmitted() | b.DossierCompleted():
            yield Notice("waiting", authority, dossiers, f"dossier/{data.unit}")
        case b.DossierReturned():
            yield task((HEIRS_OF + data.unit,), b.DossierCompleted, f"dossier/{data.unit}")
        case c.CommendationProposed():
            topic = f"commendation/{data.unit}/{data.commendation}"
            yield Notice("waiting", authority, dossiers, topic)
        case _:
            pass


def _result_notices(data: EventData, cycle: str) -> Iterator[Notice]:
    year = f"/nam/{cycle}"
    match data:
        case u.RankingConsolidatedV3():
            yield Notice("result", (MEMBERS,), f"{year}/xep-hang")
        case u.RankingRechecked():
            yield Notice("result", (MEMBERS, cycle.partition("/")[0]), f"{year}/xep-hang")
        case b.ResultRechecked(kind="ballot", cause=str()):
            yield Notice(
                "result", (MEMBERS, cycle.partition("/")[0]), f"{year}/bo-phieu/{data.name}"
            )
        case b.OutcomeDecided() | b.ChairElected() | b.DeputyElected():
            yield Notice("result", (MEMBERS,), f"{year}/bo-phieu/{data.ballot}")
        case b.BallotVoided():
            yield Notice("result", (MEMBERS,), f"{year}/bo-phieu")
        case Withdrawal() if data.event in _UNDOING_RESULTS:
            yield Notice("result", (MEMBERS,), f"{year}/{_UNDOING_RESULTS[data.event]}")
        case b.RecognitionRefused() | b.OfficerTermEnded():
            yield Notice("result", (data.unit, MEMBERS), year)
        case u.DeadlineExtended():
            yield Notice("result", (MEMBERS,), f"{DESK}/dieu-hanh/{cycle}")
        case b.ResultNotified():
            yield Notice("result", data.units, f"{year}/khen-thuong")
        case r.RecordingGranted():
            yield Notice("recorded", data.units, f"{DESK}/nhap-thay/{cycle}")
        case (
            u.CrossCheckRecordedV3() | u.PointsAdjusted() | u.ProtestResolvedV2() | u.ScoreCorrectedV4()
            | s.ScoresAgreed() | s.ScoreReviewedV2() | s.PointsDeducted() | UnitClassed() | r.DisputeAnswered()
            | u.ExceptionGranted() | u.UnitSuspended() | u.SuspensionLifted()
            | b.OfficerRecognised()
        ):  # fmt: skip
            yield Notice("result", (data.unit,), f"{year}/don-vi/{data.unit}")
        case (
            b.ProposalRecorded() | b.DossierAppraised()
            | b.AwardDecidedV2() | b.AwardRefused() | b.AwardRevoked() | b.AwardDowngraded()
            | c.CommendationDecided() | c.CommendationRefused() | c.CommendationRevoked()
        ):  # fmt: skip
            yield Notice("result", (HEIRS_OF + data.unit,), f"{year}/khen-thuong")
        case _:
            pass
