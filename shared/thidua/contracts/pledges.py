"""Events of the pledges service: emulation movements, the pledge (*giao ước thi đua*), its targets and their results."""

from typing import ClassVar

from thidua.contracts.about import About
from thidua.contracts.base import Role
from thidua.contracts.remedy import Bilingual, NoRemedy
from thidua.contracts.topics.inspections import InspectionPlanned as InspectionPlanned
from thidua.contracts.topics.inspections import InspectionRecorded as InspectionRecorded
from thidua.contracts.topics.inspections import Shortcoming as Shortcoming
from thidua.contracts.topics.inspections import ShortcomingMended as ShortcomingMended
from thidua.contracts.topics.movement import ExampleAdopted as ExampleAdopted
from thidua.contracts.topics.movement import ExampleFigure as ExampleFigure
from thidua.contracts.topics.movement import ExampleFollowed as ExampleFollowed
from thidua.contracts.topics.movement import ExampleReported as ExampleReported
from thidua.contracts.topics.movement import MovementApproved as MovementApproved
from thidua.contracts.topics.movement import MovementLaunched as MovementLaunched
from thidua.contracts.topics.pledge import PledgeConcluded as PledgeConcluded
from thidua.contracts.topics.pledge import PledgeContinued as PledgeContinued
from thidua.contracts.topics.pledge import PledgeDeclined as PledgeDeclined
from thidua.contracts.topics.pledge import PledgeDiscontinued as PledgeDiscontinued
from thidua.contracts.topics.pledge import PledgeDrafted as PledgeDrafted
from thidua.contracts.topics.pledge import PledgeDraftedV2 as PledgeDraftedV2
from thidua.contracts.topics.pledge import PledgeDraftedV3 as PledgeDraftedV3
from thidua.contracts.topics.pledge import PledgeOpened as PledgeOpened
from thidua.contracts.topics.pledge import PledgeSent as PledgeSent
from thidua.contracts.topics.pledge import PledgeSigned as PledgeSigned
from thidua.contracts.topics.pledge import Target as Target
from thidua.contracts.topics.pledge import TargetResultReported as TargetResultReported
from thidua.contracts.topics.pledge import TargetResultReportedV2 as TargetResultReportedV2
from thidua.contracts.topics.pledge import TargetRevised as TargetRevised
from thidua.contracts.topics.pledge import TargetRevisedV2 as TargetRevisedV2
from thidua.contracts.topics.pledge import TargetV2 as TargetV2
from thidua.contracts.withdrawal import Withdrawal


class PledgeEventWithdrawn(Withdrawal):
    """
    An event of the pledges service that should not have been published, such as a signature, is withdrawn.

    *event* is the short name of its type, and *item* gives the fields that identify it. The original stays in
    the log.
    """

    TYPE: ClassVar[str] = "thidua.pledges.pledge-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="rút lại nội dung về giao ước, phong trào",
            vi="{who} rút lại “{event}”: {reason}",
            en="{who} withdrew “{event}”: {reason}",
            remedy=NoRemedy(
                Bilingual(
                    "Nếu rút nhầm, gửi lại nội dung gốc thành sự kiện mới.",
                    "To undo a withdrawal, publish the original again as a new event.",
                )
            ),
        )


PledgesCycleEvent = (
    MovementLaunched
    | PledgeDraftedV3
    | PledgeOpened
    | PledgeContinued
    | PledgeDiscontinued
    | PledgeSigned
    | PledgeDeclined
    | PledgeConcluded
    | PledgeSent
    | TargetRevisedV2
    | TargetResultReportedV2
    | ExampleReported
    | ExampleFollowed
    | ExampleAdopted
    | InspectionPlanned
    | InspectionRecorded
    | ShortcomingMended
    | PledgeEventWithdrawn
)


PledgesEvent = MovementApproved | PledgesCycleEvent
