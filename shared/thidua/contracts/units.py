"""Events of the units service: the registry, a cycle's lifecycle and rules, reports, scores and the ranking."""

from typing import ClassVar

from thidua.contracts.about import About
from thidua.contracts.base import RegistryEvent as RegistryEvent
from thidua.contracts.base import Role
from thidua.contracts.classes import ClassesEvent
from thidua.contracts.recording import RecordingEvent
from thidua.contracts.remedy import Bilingual, NoRemedy
from thidua.contracts.scoring import ScoringEvent
from thidua.contracts.topics.evidence import EvidenceChecked as EvidenceChecked
from thidua.contracts.topics.evidence import EvidenceDeleted as EvidenceDeleted
from thidua.contracts.topics.evidence import EvidenceStored as EvidenceStored
from thidua.contracts.topics.evidence import EvidenceStoredV2 as EvidenceStoredV2
from thidua.contracts.topics.evidence import PaperAttached as PaperAttached
from thidua.contracts.topics.evidence import SignatureCheck as SignatureCheck
from thidua.contracts.topics.evidence import SignatureState as SignatureState
from thidua.contracts.topics.honours import Honour as Honour
from thidua.contracts.topics.honours import HonourCondition as HonourCondition
from thidua.contracts.topics.honours import HonourConditionV2 as HonourConditionV2
from thidua.contracts.topics.honours import HonourCount as HonourCount
from thidua.contracts.topics.honours import HonourPlaces as HonourPlaces
from thidua.contracts.topics.honours import HonourQuota as HonourQuota
from thidua.contracts.topics.honours import HonourRulesSet as HonourRulesSet
from thidua.contracts.topics.honours import HonourRulesSetV2 as HonourRulesSetV2
from thidua.contracts.topics.honours import HonoursDecided as HonoursDecided
from thidua.contracts.topics.honours import HonoursDecidedV2 as HonoursDecidedV2
from thidua.contracts.topics.keys import AccessGranted as AccessGranted
from thidua.contracts.topics.keys import AccessRevoked as AccessRevoked
from thidua.contracts.topics.keys import Algorithm as Algorithm
from thidua.contracts.topics.keys import InvitationAccepted as InvitationAccepted
from thidua.contracts.topics.keys import InvitationIssued as InvitationIssued
from thidua.contracts.topics.keys import InvitationRevoked as InvitationRevoked
from thidua.contracts.topics.keys import KeyHead as KeyHead
from thidua.contracts.topics.keys import KeyOfficeNamed as KeyOfficeNamed
from thidua.contracts.topics.keys import KeyRegistered as KeyRegistered
from thidua.contracts.topics.keys import KeyRegisteredV2 as KeyRegisteredV2
from thidua.contracts.topics.keys import KeyRevoked as KeyRevoked
from thidua.contracts.topics.keys import KeyRotated as KeyRotated
from thidua.contracts.topics.keys import KeyUse as KeyUse
from thidua.contracts.topics.keys import Proof as Proof
from thidua.contracts.topics.keys import ReadTokenIssued as ReadTokenIssued
from thidua.contracts.topics.keys import ReadTokenRevoked as ReadTokenRevoked
from thidua.contracts.topics.keys import Spki as Spki
from thidua.contracts.topics.log import ClockAdvanced as ClockAdvanced
from thidua.contracts.topics.log import ClockCorrected as ClockCorrected
from thidua.contracts.topics.log import JudgeActivated as JudgeActivated
from thidua.contracts.topics.log import JudgeActivatedV2 as JudgeActivatedV2
from thidua.contracts.topics.log import LogOpened as LogOpened
from thidua.contracts.topics.log import LogRestored as LogRestored
from thidua.contracts.topics.registry import AuthorityEstablished as AuthorityEstablished
from thidua.contracts.topics.registry import AwardImported as AwardImported
from thidua.contracts.topics.registry import AwardImportedV2 as AwardImportedV2
from thidua.contracts.topics.registry import ClusterFormed as ClusterFormed
from thidua.contracts.topics.registry import ClusterOrganised as ClusterOrganised
from thidua.contracts.topics.registry import DatedName as DatedName
from thidua.contracts.topics.registry import DelegateAppointed as DelegateAppointed
from thidua.contracts.topics.registry import LetterheadSet as LetterheadSet
from thidua.contracts.topics.registry import MembershipEnded as MembershipEnded
from thidua.contracts.topics.registry import MembershipStarted as MembershipStarted
from thidua.contracts.topics.registry import RecordingOfficeNamed as RecordingOfficeNamed
from thidua.contracts.topics.registry import UnitDissolved as UnitDissolved
from thidua.contracts.topics.registry import UnitMerged as UnitMerged
from thidua.contracts.topics.registry import UnitReferenced as UnitReferenced
from thidua.contracts.topics.registry import UnitReferenceEnded as UnitReferenceEnded
from thidua.contracts.topics.registry import UnitRegistered as UnitRegistered
from thidua.contracts.topics.registry import UnitRegisteredV2 as UnitRegisteredV2
from thidua.contracts.topics.registry import UnitRenamed as UnitRenamed
from thidua.contracts.topics.registry import UnitRenamedV2 as UnitRenamedV2
from thidua.contracts.topics.registry import UnitShared as UnitShared
from thidua.contracts.topics.registry import UnitSplit as UnitSplit
from thidua.contracts.topics.reports import PeriodReported as PeriodReported
from thidua.contracts.topics.reports import PeriodReportedV2 as PeriodReportedV2
from thidua.contracts.topics.reports import ReportDateKept as ReportDateKept
from thidua.contracts.topics.reports import ReportSubmitted as ReportSubmitted
from thidua.contracts.topics.reports import ReportSubmittedV2 as ReportSubmittedV2
from thidua.contracts.topics.reports import ReportSubmittedV3 as ReportSubmittedV3
from thidua.contracts.topics.reports import ReportWithdrawn as ReportWithdrawn
from thidua.contracts.topics.rulebook import BaseSalarySet as BaseSalarySet
from thidua.contracts.topics.rulebook import CalendarPublished as CalendarPublished
from thidua.contracts.topics.rulebook import CalendarPublishedV2 as CalendarPublishedV2
from thidua.contracts.topics.rulebook import DeadlineExtended as DeadlineExtended
from thidua.contracts.topics.rulebook import DossierRequirementsSet as DossierRequirementsSet
from thidua.contracts.topics.rulebook import ExtensionCancelled as ExtensionCancelled
from thidua.contracts.topics.rulebook import RegulationIssued as RegulationIssued
from thidua.contracts.topics.rulebook import RegulationIssuedV2 as RegulationIssuedV2
from thidua.contracts.topics.rulebook import RegulationIssuedV3 as RegulationIssuedV3
from thidua.contracts.topics.rulebook import RegulationIssuedV4 as RegulationIssuedV4
from thidua.contracts.topics.rulebook import RequiredPaper as RequiredPaper
from thidua.contracts.topics.rulebook import RulebookAdopted as RulebookAdopted
from thidua.contracts.topics.rulebook import RulebookAdoptedV2 as RulebookAdoptedV2
from thidua.contracts.topics.rulebook import RulebookAdoptedV3 as RulebookAdoptedV3
from thidua.contracts.topics.rulebook import RulebookAdoptedV4 as RulebookAdoptedV4
from thidua.contracts.topics.rulebook import RulebookAdoptedV5 as RulebookAdoptedV5
from thidua.contracts.topics.rulebook import Salary as Salary
from thidua.contracts.topics.scoring import CrossCheckPlanned as CrossCheckPlanned
from thidua.contracts.topics.scoring import CrossCheckRecorded as CrossCheckRecorded
from thidua.contracts.topics.scoring import CrossCheckRecordedV2 as CrossCheckRecordedV2
from thidua.contracts.topics.scoring import CrossCheckRecordedV3 as CrossCheckRecordedV3
from thidua.contracts.topics.scoring import Finding as Finding
from thidua.contracts.topics.scoring import FindingV2 as FindingV2
from thidua.contracts.topics.scoring import FindingV3 as FindingV3
from thidua.contracts.topics.scoring import Mark as Mark
from thidua.contracts.topics.scoring import MarkV2 as MarkV2
from thidua.contracts.topics.scoring import MarkV3 as MarkV3
from thidua.contracts.topics.scoring import PointsAdjusted as PointsAdjusted
from thidua.contracts.topics.scoring import ProtestResolved as ProtestResolved
from thidua.contracts.topics.scoring import ProtestResolvedV2 as ProtestResolvedV2
from thidua.contracts.topics.scoring import RankingConsolidated as RankingConsolidated
from thidua.contracts.topics.scoring import RankingConsolidatedV2 as RankingConsolidatedV2
from thidua.contracts.topics.scoring import RankingConsolidatedV3 as RankingConsolidatedV3
from thidua.contracts.topics.scoring import RankingRechecked as RankingRechecked
from thidua.contracts.topics.scoring import ScoreCorrected as ScoreCorrected
from thidua.contracts.topics.scoring import ScoreCorrectedV2 as ScoreCorrectedV2
from thidua.contracts.topics.scoring import ScoreCorrectedV3 as ScoreCorrectedV3
from thidua.contracts.topics.scoring import ScoreCorrectedV4 as ScoreCorrectedV4
from thidua.contracts.topics.scoring import ScoreProtested as ScoreProtested
from thidua.contracts.topics.scoring import ScoreProtestedV2 as ScoreProtestedV2
from thidua.contracts.topics.scoring import ScoreProtestedV3 as ScoreProtestedV3
from thidua.contracts.topics.scoring import ScoreSheetSubmitted as ScoreSheetSubmitted
from thidua.contracts.topics.scoring import ScoreSheetSubmittedV2 as ScoreSheetSubmittedV2
from thidua.contracts.topics.scoring import ScoreSheetSubmittedV3 as ScoreSheetSubmittedV3
from thidua.contracts.topics.scoring import ScoringClosed as ScoringClosed
from thidua.contracts.topics.scoring import Standing as Standing
from thidua.contracts.topics.scoring import StandingV2 as StandingV2
from thidua.contracts.topics.scoring import Team as Team
from thidua.contracts.topics.takedowns import ErasureGround as ErasureGround
from thidua.contracts.topics.takedowns import FileTakenDown as FileTakenDown
from thidua.contracts.topics.takedowns import PersonalDataErased as PersonalDataErased
from thidua.contracts.topics.takedowns import TextWithheld as TextWithheld
from thidua.contracts.topics.typing_errors import MistypedValue as MistypedValue
from thidua.contracts.topics.typing_errors import TypingErrorStated as TypingErrorStated
from thidua.contracts.topics.year import Aim as Aim
from thidua.contracts.topics.year import CycleClosed as CycleClosed
from thidua.contracts.topics.year import CycleOpened as CycleOpened
from thidua.contracts.topics.year import ExceptionGranted as ExceptionGranted
from thidua.contracts.topics.year import MidYearReviewHeld as MidYearReviewHeld
from thidua.contracts.topics.year import ParticipationRegistered as ParticipationRegistered
from thidua.contracts.topics.year import SuspensionLifted as SuspensionLifted
from thidua.contracts.topics.year import UnitSuspended as UnitSuspended
from thidua.contracts.withdrawal import Withdrawal


class RegistryEventWithdrawn(Withdrawal, RegistryEvent):
    """
    A registry event that should not have been published, such as a wrong membership, is withdrawn.

    *event* is the short name of its type, and *item* gives the fields that identify it. The original stays in
    the log.
    """

    TYPE: ClassVar[str] = "thidua.units.registry-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="rút lại nội dung trong danh mục",
            vi="{who} rút lại “{event}”: {reason}",
            en="{who} withdrew “{event}”: {reason}",
            remedy=NoRemedy(
                Bilingual(
                    "Nếu rút nhầm, gửi lại nội dung gốc thành sự kiện mới.",
                    "To undo a withdrawal, publish the original again as a new event.",
                )
            ),
        )


class CycleEventWithdrawn(Withdrawal):
    """
    An event of the cycle that should not have been published is withdrawn, with the reason.

    The authority reopens scoring by withdrawing ``scoring-closed``, and the year by withdrawing
    ``cycle-closed``.
    """

    TYPE: ClassVar[str] = "thidua.units.cycle-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (
        Role.MEMBER,
        Role.TEAM,
        Role.CHAIR,
        Role.DEPUTY,
        Role.AUTHORITY,
    )

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="rút lại sự kiện của năm thi đua",
            vi="{who} rút lại “{event}”: {reason}",
            en="{who} withdrew “{event}”: {reason}",
            remedy=NoRemedy(
                Bilingual(
                    "Nếu rút nhầm, hãy gửi lại sự kiện đã rút.",
                    "To undo a withdrawal, publish the withdrawn event again.",
                )
            ),
        )


UnitsRegistryEvent = (
    LogOpened
    | LogRestored
    | JudgeActivatedV2
    | ClockAdvanced
    | ClockCorrected
    | AuthorityEstablished
    | CalendarPublishedV2
    | BaseSalarySet
    | RegulationIssuedV4
    | DossierRequirementsSet
    | UnitRegisteredV2
    | UnitRenamedV2
    | LetterheadSet
    | RecordingOfficeNamed
    | KeyOfficeNamed
    | UnitMerged
    | UnitSplit
    | UnitDissolved
    | KeyRegisteredV2
    | KeyRotated
    | KeyRevoked
    | InvitationIssued
    | InvitationAccepted
    | InvitationRevoked
    | ReadTokenIssued
    | ReadTokenRevoked
    | DelegateAppointed
    | PersonalDataErased
    | TextWithheld
    | FileTakenDown
    | AccessGranted
    | AccessRevoked
    | ClusterFormed
    | ClusterOrganised
    | AwardImportedV2
    | HonourRulesSetV2
    | HonoursDecidedV2
    | UnitShared
    | UnitReferenced
    | UnitReferenceEnded
    | MembershipStarted
    | MembershipEnded
    | RegistryEventWithdrawn
)


UnitsCycleEvent = (
    CycleOpened
    | CycleClosed
    | RulebookAdoptedV5
    | DeadlineExtended
    | ExtensionCancelled
    | ExceptionGranted
    | UnitSuspended
    | SuspensionLifted
    | ParticipationRegistered
    | ReportSubmittedV3
    | ReportWithdrawn
    | PeriodReportedV2
    | ReportDateKept
    | EvidenceStoredV2
    | EvidenceChecked
    | EvidenceDeleted
    | ScoreSheetSubmittedV3
    | CrossCheckPlanned
    | CrossCheckRecordedV3
    | PointsAdjusted
    | ScoreProtestedV3
    | ProtestResolvedV2
    | ScoringClosed
    | RankingConsolidatedV3
    | RankingRechecked
    | ScoreCorrectedV4
    | MidYearReviewHeld
    | PaperAttached
    | ClassesEvent
    | ScoringEvent
    | RecordingEvent
    | TypingErrorStated
    | CycleEventWithdrawn
)


UnitsEvent = UnitsRegistryEvent | UnitsCycleEvent
