"""Events of a cluster's conference and its papers."""

from __future__ import annotations

from typing import Annotated, ClassVar

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Commitment,
    EventData,
    Moment,
    Name,
    Reason,
    Role,
    Sha256,
    Slug,
    Text,
    Value,
)

Version = Annotated[int, Field(ge=1)]


class ConferenceConvened(EventData):
    """The chair convenes a conference, giving its time, place and agenda."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-convened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    starts: Moment
    place: Name
    agenda: tuple[Text, ...] = ()


class ConferenceOpened(EventData):
    """A conference opens with the publishing unit presiding; a deputy must give the reason for the chair's absence."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    chair_absent: Reason | None = None


class ConferenceAdjourned(EventData):
    """A conference is adjourned, for example for lack of a quorum; it may be opened again."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-adjourned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    reason: Reason
    resumes: Moment | None = None


class ConferenceTakenOver(EventData):
    """
    Another officer takes over presiding at a conference.

    A deputy must give the reason for the chair's absence (TT 07/2019 Art 6(2)); a returning chair needs no
    reason.
    """

    TYPE: ClassVar[str] = "thidua.ballots.conference-taken-over.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    chair_absent: Reason | None = None


class AttendanceRecorded(EventData):
    """A conference's attendance list (present, remote and absent units); a later list replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.ballots.attendance-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    present: tuple[Code, ...]
    remote: tuple[Code, ...] = ()
    absent: tuple[Code, ...] = ()


class BoardMember(Value):
    """
    A member of the board that counts paper ballots; *unit* publishes events on the member's behalf.

    The person is identified only by role and by a hash commitment to the name.
    """

    member: Slug
    unit: Code
    head: bool = False
    commitment: Commitment | None = None


class CountingBoardElected(EventData):
    """
    The conference elects the board that counts paper ballots.

    The board has an odd number of members and one head. No member may come from a unit that is running for
    office.
    """

    TYPE: ClassVar[str] = "thidua.ballots.counting-board-elected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    members: Annotated[tuple[BoardMember, ...], Field(min_length=1)]


class ScoresAccepted(EventData):
    """The conference accepts a version of the ranking as the basis for its ballots."""

    TYPE: ClassVar[str] = "thidua.ballots.scores-accepted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    ranking: Version


class RankingApproved(EventData):
    """A version of the ranking is approved; a corrected ranking must be approved again."""

    TYPE: ClassVar[str] = "thidua.ballots.ranking-approved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    conference: Slug | None = None
    ranking: Version


class Divergence(Value):
    """
    An award proposal that departs from the ranking.

    The unit in the field *proposed* was preferred to the higher-ranked unit in the field *passed_over*.
    """

    title: Slug
    proposed: Code
    passed_over: Code


class MinutesIssued(EventData):
    """
    A conference's minutes are issued; they must list every proposal that departs from the ranking.

    *document* is the hash of the minutes.
    """

    TYPE: ClassVar[str] = "thidua.ballots.minutes-issued.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    document: Sha256
    divergences: tuple[Divergence, ...] = ()


class ProceedingsRecorded(EventData):
    """A conference's discussion and conclusions, as its minutes print them; a later event replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.ballots.proceedings-recorded.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    discussion: Text | None = None
    conclusions: Text | None = None


class ConferenceClosed(EventData):
    """A conference is closed; none of its ballots may still be open."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug


class ClusterReportSubmitted(EventData):
    """The chair sends the cluster's report and approved ranking to the authority (TT 07/2019 Art 25(1))."""

    TYPE: ClassVar[str] = "thidua.ballots.cluster-report-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    ranking: Version
    document: Sha256
