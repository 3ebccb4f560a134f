"""Events of the ballots service: officers, conferences, ballots, dossiers and the authority's decisions."""

from typing import ClassVar

from thidua.contracts.about import About
from thidua.contracts.base import Role
from thidua.contracts.commendations import CommendationsEvent
from thidua.contracts.remedy import Bilingual, NoRemedy
from thidua.contracts.secret_ballots import SecretBallotsEvent
from thidua.contracts.topics.awards import AwardDecided as AwardDecided
from thidua.contracts.topics.awards import AwardDecidedV2 as AwardDecidedV2
from thidua.contracts.topics.awards import AwardDowngraded as AwardDowngraded
from thidua.contracts.topics.awards import AwardRefused as AwardRefused
from thidua.contracts.topics.awards import AwardRevoked as AwardRevoked
from thidua.contracts.topics.awards import CouncilVoted as CouncilVoted
from thidua.contracts.topics.awards import QuotaSet as QuotaSet
from thidua.contracts.topics.awards import ResultNotified as ResultNotified
from thidua.contracts.topics.conference import AttendanceRecorded as AttendanceRecorded
from thidua.contracts.topics.conference import BoardMember as BoardMember
from thidua.contracts.topics.conference import ClusterReportSubmitted as ClusterReportSubmitted
from thidua.contracts.topics.conference import ConferenceAdjourned as ConferenceAdjourned
from thidua.contracts.topics.conference import ConferenceClosed as ConferenceClosed
from thidua.contracts.topics.conference import ConferenceConvened as ConferenceConvened
from thidua.contracts.topics.conference import ConferenceOpened as ConferenceOpened
from thidua.contracts.topics.conference import ConferenceTakenOver as ConferenceTakenOver
from thidua.contracts.topics.conference import CountingBoardElected as CountingBoardElected
from thidua.contracts.topics.conference import Divergence as Divergence
from thidua.contracts.topics.conference import MinutesIssued as MinutesIssued
from thidua.contracts.topics.conference import ProceedingsRecorded as ProceedingsRecorded
from thidua.contracts.topics.conference import RankingApproved as RankingApproved
from thidua.contracts.topics.conference import ScoresAccepted as ScoresAccepted
from thidua.contracts.topics.conference import Version as Version
from thidua.contracts.topics.dossiers import Document as Document
from thidua.contracts.topics.dossiers import DossierAppraised as DossierAppraised
from thidua.contracts.topics.dossiers import DossierCompleted as DossierCompleted
from thidua.contracts.topics.dossiers import DossierReceived as DossierReceived
from thidua.contracts.topics.dossiers import DossierReturned as DossierReturned
from thidua.contracts.topics.dossiers import DossierSubmitted as DossierSubmitted
from thidua.contracts.topics.nominations import Eligibility as Eligibility
from thidua.contracts.topics.nominations import EligibilityDetermined as EligibilityDetermined
from thidua.contracts.topics.nominations import EligibilityDeterminedV2 as EligibilityDeterminedV2
from thidua.contracts.topics.nominations import Finding as Finding
from thidua.contracts.topics.nominations import NominationSubmitted as NominationSubmitted
from thidua.contracts.topics.nominations import StateTitleProposed as StateTitleProposed
from thidua.contracts.topics.officers import ChairElected as ChairElected
from thidua.contracts.topics.officers import DeputyElected as DeputyElected
from thidua.contracts.topics.officers import Elected as Elected
from thidua.contracts.topics.officers import Office as Office
from thidua.contracts.topics.officers import OfficerCarriedOver as OfficerCarriedOver
from thidua.contracts.topics.officers import OfficerElectionAnnulled as OfficerElectionAnnulled
from thidua.contracts.topics.officers import OfficerElectionRedated as OfficerElectionRedated
from thidua.contracts.topics.officers import OfficerRecognised as OfficerRecognised
from thidua.contracts.topics.officers import OfficerTermEnded as OfficerTermEnded
from thidua.contracts.topics.officers import RecognitionRefused as RecognitionRefused
from thidua.contracts.topics.typing_errors import TypingErrorConfirmed as TypingErrorConfirmed
from thidua.contracts.topics.voting import Answer as Answer
from thidua.contracts.topics.voting import Answers as Answers
from thidua.contracts.topics.voting import BallotClosed as BallotClosed
from thidua.contracts.topics.voting import BallotExtended as BallotExtended
from thidua.contracts.topics.voting import BallotFigures as BallotFigures
from thidua.contracts.topics.voting import BallotOpened as BallotOpened
from thidua.contracts.topics.voting import BallotVoided as BallotVoided
from thidua.contracts.topics.voting import BoxOpened as BoxOpened
from thidua.contracts.topics.voting import BoxSealed as BoxSealed
from thidua.contracts.topics.voting import CountDisputed as CountDisputed
from thidua.contracts.topics.voting import CountNumber as CountNumber
from thidua.contracts.topics.voting import CountRecorded as CountRecorded
from thidua.contracts.topics.voting import CountSigned as CountSigned
from thidua.contracts.topics.voting import HandsRecorded as HandsRecorded
from thidua.contracts.topics.voting import InvalidReason as InvalidReason
from thidua.contracts.topics.voting import Marks as Marks
from thidua.contracts.topics.voting import Mode as Mode
from thidua.contracts.topics.voting import OutcomeDecided as OutcomeDecided
from thidua.contracts.topics.voting import ProposalRecorded as ProposalRecorded
from thidua.contracts.topics.voting import ResultRechecked as ResultRechecked
from thidua.contracts.topics.voting import RevoteOrdered as RevoteOrdered
from thidua.contracts.topics.voting import RollCallClosed as RollCallClosed
from thidua.contracts.topics.voting import RollFrozen as RollFrozen
from thidua.contracts.topics.voting import SlipsIssued as SlipsIssued
from thidua.contracts.topics.voting import TallyPublished as TallyPublished
from thidua.contracts.topics.voting import TieDecided as TieDecided
from thidua.contracts.topics.voting import TieLeftOpen as TieLeftOpen
from thidua.contracts.topics.voting import TitleAgreed as TitleAgreed
from thidua.contracts.topics.voting import VoteCast as VoteCast
from thidua.contracts.topics.voting import VoteCorrected as VoteCorrected
from thidua.contracts.topics.voting import VoteRecorded as VoteRecorded
from thidua.contracts.topics.voting import WrittenOpinionReceived as WrittenOpinionReceived
from thidua.contracts.withdrawal import Withdrawal


class BallotEventWithdrawn(Withdrawal):
    """
    An event of the ballots service is withdrawn, because it should not have been published.

    Only the authority withdraws ``ballot-opened``, ``tie-decided`` or ``title-agreed``, which annuls the
    result together with its proposals or elected officers.
    """

    TYPE: ClassVar[str] = "thidua.ballots.ballot-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (
        Role.AUTHORITY,
        Role.CHAIR,
        Role.DEPUTY,
        Role.PRESIDING,
        Role.BOARD,
        Role.MEMBER,
    )

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="rút lại sự kiện về hội nghị, bình xét, khen thưởng",
            vi="{who} rút lại sự kiện “{event}”: {reason}",
            en="{who} withdrew the event “{event}”: {reason}",
            remedy=NoRemedy(
                Bilingual(
                    "Rút lại nhầm thì gửi lại sự kiện gốc; cuộc bỏ phiếu đã hủy thì phải bỏ phiếu lại.",
                    "After a mistaken withdrawal, publish the original event again; an annulled ballot must be held again.",
                )
            ),
        )


BallotsEvent = (
    OfficerCarriedOver
    | ConferenceConvened
    | ConferenceOpened
    | ConferenceAdjourned
    | ConferenceTakenOver
    | AttendanceRecorded
    | CountingBoardElected
    | ScoresAccepted
    | NominationSubmitted
    | EligibilityDeterminedV2
    | BallotOpened
    | RollFrozen
    | BallotExtended
    | BallotVoided
    | VoteCast
    | VoteCorrected
    | HandsRecorded
    | RollCallClosed
    | WrittenOpinionReceived
    | SlipsIssued
    | BoxSealed
    | BoxOpened
    | CountRecorded
    | CountSigned
    | CountDisputed
    | VoteRecorded
    | BallotClosed
    | TallyPublished
    | RevoteOrdered
    | OutcomeDecided
    | TieLeftOpen
    | TieDecided
    | TitleAgreed
    | ProposalRecorded
    | ResultRechecked
    | ChairElected
    | DeputyElected
    | OfficerElectionAnnulled
    | OfficerElectionRedated
    | RankingApproved
    | MinutesIssued
    | ProceedingsRecorded
    | ConferenceClosed
    | ClusterReportSubmitted
    | QuotaSet
    | StateTitleProposed
    | DossierSubmitted
    | DossierReceived
    | DossierReturned
    | DossierCompleted
    | DossierAppraised
    | CouncilVoted
    | AwardDecidedV2
    | AwardRefused
    | AwardRevoked
    | AwardDowngraded
    | ResultNotified
    | OfficerRecognised
    | RecognitionRefused
    | OfficerTermEnded
    | TypingErrorConfirmed
    | BallotEventWithdrawn
    | CommendationsEvent
    | SecretBallotsEvent
)
