"""The steps of the meeting itself: opening with the attendance, approving the ranking, and closing."""

from collections.abc import Mapping, Sequence
from typing import Final

from services.portal.core.desk.request_context import ROOT
from services.portal.core.desk.task_seasons import early_conference_notice
from services.portal.core.signing.findings import Question
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.steps.step import Screen, Step
from services.reporting.read_models.scoring.ranking import find_ranking
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.core.workspace.facts import Fact

_STATUSES: Final = {
    "present": ("Có mặt", "Present"),
    "remote": ("Trực tuyến", "Remote"),
    "absent": ("Vắng", "Absent"),
}


def step_of_another(screen: Screen, title: str) -> Step:
    """Say who takes the step that the visitor cannot."""
    t = screen.t
    is_open = screen.conference.state == "open"
    unit = screen.state.chair
    if is_open:
        unit = screen.leader
    if unit is None:
        note = t(
            "Không còn đơn vị điều hành: cơ quan chủ trì giao một đơn vị làm Cụm trưởng.",
            "Nobody leads the cluster: the authority names a member as chair.",
        )
        return Step(title=title, notes=[note])
    notes = [f"{screen.name(unit)} {t('chủ trì và ký bước này.', 'presides and signs this step.')}"]
    if not is_open:
        deputies = screen.names(screen.state.officers[1:])
        deputy_seats = [seat for seat in screen.state.seats if seat.office == "deputy"]
        no_deputy = t(
            "Hiện không có Cụm phó: nếu Cụm trưởng vắng, cơ quan chủ trì giao một đơn vị làm Cụm phó.",
            "There is no deputy: if the chair is absent, the authority names a member as deputy.",
        )
        deputy = f"{t('Cụm trưởng vắng thì', 'If the chair is absent:')} {deputies}."
        if deputies:
            notes.append(deputy)
        elif not any(seat.is_vacated or seat.holder == unit for seat in deputy_seats):
            notes.append(no_deputy)
    links = screen.links(screen.tasks(b.ConferenceTakenOver, conference=screen.conference.name))
    return Step(title=title, notes=notes, other_links=[*links, *links_to_presiding(screen)])


def links_to_presiding(screen: Screen) -> list[Link]:
    """Lead a secretary who holds the authority's key to the presiding unit's screen, or first to a key for it."""
    year = screen.year
    unit = screen.leader or screen.state.chair
    if not year.is_authority or unit is None or screen.conference.state == "closed":
        return []
    if unit in screen.keyless:
        label = screen.t("chưa có khóa ký: mời đơn vị này", "has no signing key: invite it")
        return [Link(f"{screen.name(unit)} {label}", year.desk_url("moi"))]
    label = screen.t("Điều hành với tư cách", "Preside as")
    url = f"{year.formatter.root}{ROOT}/{unit}/hoi-nghi/{year.cycle}"
    return [Link(f"{label} {screen.name(unit)}", url)]


def opening_step(screen: Screen, title: str) -> Step:
    """Convene the conference if nobody has, open or resume it, and record who attends."""
    t = screen.t
    name = screen.conference.name
    now = screen.request.now.astimezone(LOCAL).replace(second=0, microsecond=0)
    fields = []
    facts = []
    early = early_conference_notice(screen.request, screen.request.ledger, screen.year.cycle)
    if screen.state.meeting is None:
        place = screen.cell("place", "line", t("Địa điểm", "Place"))
        fields.append(place)
        facts.append(
            screen.act(b.ConferenceConvened, place, conference=name, starts=now, place=place.value)
        )
    if screen.code == screen.state.chair:
        facts.append(screen.act(b.ConferenceOpened, conference=name))
    else:
        label = t("Lý do Cụm trưởng không chủ trì", "Why the chair does not preside")
        reason = screen.cell("chair_absent", "line", label)
        fields.append(reason)
        facts.append(
            screen.act(b.ConferenceOpened, reason, conference=name, chair_absent=reason.value)
        )
    cells, attendance = _attendance(screen)
    when = t("Giờ khai mạc là lúc ký, ngày", "It opens at the time of signing, on")
    return Step(
        name=f"opening {name} {len(fields)}",
        title=title,
        notes=[f"{t('Chủ trì', 'Presiding')}: {screen.name(screen.code)}. {when} {now:%d/%m/%Y}."],
        fields=fields,
        units=cells,
        legend=t("Điểm danh", "Attendance"),
        button=t("Ký và khai mạc", "Sign and open"),
        facts=[*facts, attendance],
        questions=_attendance_questions(screen, cells),
        early=early,
    )


def attendance_step(screen: Screen) -> Step:
    """Record the attendance of an open conference that lacks its quorum."""
    t = screen.t
    name = screen.conference.name
    cells, attendance = _attendance(screen)
    note = t(
        "Chưa đủ số đơn vị để biểu quyết. Hãy điểm danh khi có thêm đơn vị, hoặc tạm hoãn.",
        "Too few units attend for a vote. Record the attendance when more arrive, or adjourn.",
    )
    return Step(
        name=f"attendance {name}",
        title=t("Điểm danh", "Attendance"),
        notes=[note] if screen.conference.attending else [],
        units=cells,
        legend=t("Đơn vị", "Units"),
        button=t("Ký điểm danh", "Sign the attendance"),
        facts=[attendance],
        questions=_attendance_questions(screen, cells),
        other_links=screen.links(screen.tasks(b.ConferenceAdjourned, conference=name)),
    )


def attendance_statuses(screen: Screen) -> dict[str, str]:
    """Return whether each member is recorded as ``present``, ``remote`` or ``absent``."""
    conference = screen.conference
    recorded = dict.fromkeys(conference.attending, "present")
    recorded |= dict.fromkeys(conference.remote, "remote")
    members = screen.year.formatter.sort_as_listed(screen.state.members)
    return {unit: recorded.get(unit, "absent") for unit in members}


def attendance_change_step(screen: Screen, name: str) -> Step | None:
    """Return the step that one of the buttons beside a unit's name takes, if *name* is one such as ``absent LCA``."""
    status, _, unit = name.partition(" ")
    statuses = attendance_statuses(screen)
    if not screen.presides or status not in _STATUSES or statuses.get(unit, status) == status:
        return None
    title = screen.t("Điểm danh", "Attendance")
    recorded = _attendance_fact(screen, statuses | {unit: status})
    return Step(name=name, title=title, button=title, facts=[recorded])


def _attendance(screen: Screen) -> tuple[list[Cell], Fact]:
    options = {status: screen.t(*label) for status, label in _STATUSES.items()}
    is_recorded = screen.is_in_session and screen.conference.attending
    cells = {}
    for unit, recorded in attendance_statuses(screen).items():
        status = "present" if recorded == "absent" and not is_recorded else recorded
        cells[unit] = screen.cell(f"attends/{unit}", "choice", screen.name(unit), status, options)
    statuses = {unit: cell.text for unit, cell in cells.items()}
    return [*cells.values()], _attendance_fact(screen, statuses, *cells.values())


def _attendance_questions(screen: Screen, cells: Sequence[Cell]) -> list[Question]:
    """Ask about the units that are present only because the first roll suggests everybody."""
    if screen.is_in_session and screen.conference.attending:
        return []
    suggested = [
        unit
        for unit, cell in zip(attendance_statuses(screen), cells, strict=True)
        if cell.text == "present"
    ]
    if not suggested:
        return []
    text = f"{screen.t('Có mặt', 'Present')} ({len(suggested)}/{len(cells)}): {screen.names(suggested)}."
    return [
        Question(
            text,
            screen.t("Tôi đã điểm danh các đơn vị này", "I have called the roll of these units"),
        )
    ]


def _attendance_fact(screen: Screen, statuses: Mapping[str, str], *cells: Cell) -> Fact:
    lists = {
        status: [unit for unit in statuses if statuses[unit] == status] for status in _STATUSES
    }
    return screen.act(b.AttendanceRecorded, *cells, conference=screen.conference.name, **lists)


def ranking_step(screen: Screen, title: str) -> Step:
    """Accept the scores and approve the ranking."""
    t = screen.t
    cycle = screen.year.cycle
    current = screen.state.ranking
    ranking = find_ranking(screen.request.read, cycle, current.version) if current else None
    if ranking is None:
        note = t(
            "Chưa chốt điểm nên chưa bình xét được danh hiệu.",
            "Titles can be voted on once scoring is closed.",
        )
        link = Link(t("Chốt điểm", "Close the scoring"), screen.year.desk_url(f"nam/{cycle}/diem"))
        return Step(title=title, notes=[note], link=link)
    recorded: dict[type[b.ScoresAccepted | b.RankingApproved], int | None] = {
        b.ScoresAccepted: screen.conference.accepted,
        b.RankingApproved: screen.state.approved_ranking_version,
    }
    return Step(
        name=f"ranking {ranking.version}",
        title=title,
        ranking=ranking,
        button=t("Ký thông qua điểm và xếp hạng", "Sign to approve the scores and ranking"),
        facts=[
            screen.act(kind, conference=screen.conference.name, ranking=ranking.version)
            for kind, version in recorded.items()
            if version != ranking.version
        ],
    )


def closing_step(screen: Screen, title: str, unfinished: Sequence[str]) -> Step:
    t = screen.t
    notes = [
        t(
            "Sau khi bế mạc không biểu quyết được nữa. Biên bản và giao ước vẫn ký được sau.",
            "No vote is possible after the closing. The minutes and the pledge can be signed later.",
        )
    ]
    if not screen.state.reviews_year(screen.conference):
        notes = [
            t(
                "Sau khi bế mạc không biểu quyết được nữa. Hội nghị này không thay cho hội nghị tổng kết.",
                "No vote is possible after the closing. This meeting does not replace the year-end conference.",
            )
        ]
    chair, *deputies = screen.state.seats
    if chair.holder and any(seat.holder == chair.holder for seat in deputies):
        promoted = t(
            "thôi làm Cụm phó khi được công nhận là Cụm trưởng. Sau đó mới bầu được Cụm phó mới.",
            "leaves the deputy's seat when it is recognised as chair. The new deputy's election follows that.",
        )
        notes.insert(0, f"{screen.name(chair.holder)} {promoted}")
    if unfinished:
        notes.insert(0, f"{t('Còn dở', 'Unfinished')}: {'; '.join(unfinished)}.")
    return Step(
        name=f"closing {screen.conference.name}",
        title=title,
        notes=notes,
        button=t("Ký và bế mạc", "Sign and close"),
        facts=[screen.act(b.ConferenceClosed, conference=screen.conference.name)],
    )


def minutes_step(screen: Screen) -> Step | None:
    """Lead the unit that presided to the minutes, until it has filed them."""
    t = screen.t
    name = screen.conference.name
    filing = screen.tasks(b.MinutesIssued, conference=name)
    if not filing or screen.conference.minuted_at:
        return None
    url = screen.year.public_url(f"van-ban/bien-ban-hoi-nghi/{name}")
    note = t(
        "Đã bế mạc, còn biên bản: tải về, ký, rồi gửi tệp đã ký.",
        "Only the minutes remain: download them, sign them, and send the signed file.",
    )
    return Step(
        title=t("Biên bản hội nghị", "Minutes"),
        notes=[note],
        link=Link(t("Xem bản thảo biên bản", "See the draft of the minutes"), url),
        other_links=screen.links(filing),
    )
