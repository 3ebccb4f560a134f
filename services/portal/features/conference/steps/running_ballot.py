"""The steps while a ballot runs: one's own vote or count, the hands of units without phones, and the early closing."""

from collections.abc import Collection, Sequence
from datetime import timedelta
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.field_names import event_field
from services.portal.core.workspace.facts import Fault
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.steps.meeting import step_of_another
from services.portal.features.conference.steps.step import HandRow, Screen, Step
from thidua.contracts import ballots as b
from thidua.words.codes import Word

_FURTHER_HANDS: Final = "Ghi bổ sung đơn vị chưa biểu quyết"
_NO_HANDS: Final = Word(
    "Hãy đánh dấu ý kiến của ít nhất một đơn vị.", "Mark at least one unit's answer."
)


def ballot_step(screen: Screen, ballot: ballots.Ballot) -> Step | None:
    """Return the visitor's step in a ballot that has no result yet."""
    if ballot.mode != "roll-call":
        return _own_task(screen, ballot)
    t = screen.t
    awaited = ballots.units_awaited(ballot, screen.conference, screen.year.judge_version)
    unrecorded = awaited - ballot.entered_by_others
    # The stage names the awaited units. A member's own screen is not fetched at each vote, so it names no other unit.
    named = awaited
    if not screen.presides:
        named = awaited & {screen.code}
    notes = _confirmation_notes(screen, ballot, named)
    allows_hands = ballot.about in screen.year.frame.rulebooks[ballot.rulebook].by_hands
    if screen.presides and allows_hands and unrecorded:
        return _hands_step(screen, ballot, unrecorded, notes)
    if own := _own_task(screen, ballot):
        return own
    if not awaited:
        return _closing_step(screen, ballot)
    links = []
    if screen.code in awaited:
        links = screen.links(
            screen.voting_tasks(ballot), t("Tự ký biểu quyết", "Sign your own vote")
        )
    other_links = []
    if screen.presides and awaited.intersection(ballot.written_opinions):
        url = screen.year.desk_url(f"sua-sai?nam={screen.year.cycle}")
        other_links.append(Link(t("Rút ý kiến bằng văn bản", "Withdraw a written opinion"), url))
    title = t("Đang chờ các đơn vị khác", "Waiting for the other units")
    if named:
        title = f"{t('Đang chờ', 'Waiting for')}: {screen.names(named)}"
    return Step(
        title=title,
        notes=notes,
        link=next(iter(links), None),
        other_links=other_links,
    )


def _confirmation_notes(
    screen: Screen, ballot: ballots.Ballot, awaited: frozenset[str]
) -> list[str]:
    """Say which awaited units must sign their own votes, and what the presiding unit can do if they do not."""
    t = screen.t
    departed = (awaited & ballot.by_hand) - screen.conference.attending
    remote = awaited & (ballot.were_remote | screen.conference.remote)
    relayed = awaited.intersection(ballot.written_opinions)
    units_by_note = {
        t(
            "Đơn vị dự trực tuyến phải tự ký biểu quyết thì mới kết thúc trước giờ được",
            "The vote can close early only if the remote units sign their own votes",
        ): remote - departed - relayed,
        t(
            "Đã dự trực tuyến rồi về, nên muốn kết thúc trước giờ thì đơn vị tự ký, hoặc thư ký ghi lại biểu quyết giơ tay và bỏ đơn vị này",
            "Attended remotely and left, so an early closing needs its own vote, or the hands recorded again without it",
        ): departed,
        t(
            "Đã đến sau khi gửi ý kiến bằng văn bản, nên muốn kết thúc trước giờ thì đơn vị tự ký, hoặc chủ trì rút ý kiến đó",
            "Arrived after its written opinion was relayed, so an early closing needs its own vote, or that opinion withdrawn",
        ): relayed,
    }
    return [f"{note}: {screen.names(units)}." for note, units in units_by_note.items() if units]


def _own_task(screen: Screen, ballot: ballots.Ballot) -> Step | None:
    links = screen.links(
        task
        for task in screen.all_tasks()
        if task.offer.is_required and event_field(task.offer.data, "ballot") == ballot.name
    )
    title = f"{screen.t('Việc của', 'For')} {screen.name(screen.code)}"
    return Step(title=title, link=links[0]) if links else None


def _hand_row(screen: Screen, ballot: ballots.Ballot, unit: str) -> HandRow:
    t = screen.t
    answers = {"yes": t("✓ Có", "✓ Yes"), "no": t("✗ Không", "✗ No")}
    cells = {
        nominee: screen.cell(
            f"hand/{unit}/{nominee}",
            "yes" if ballot.question.form == "choose" else "choice",
            f"{screen.name(unit)}: {screen.name(nominee)}",
            options=answers,
        )
        for nominee in ballot.nominees
        if nominee != unit or ballot.rules.self_vote
    }
    label = f"{screen.name(unit)}: {t('không giơ tay', 'no hand raised')}"
    return HandRow(unit, cells, screen.cell(f"abstains/{unit}", "yes", label))


def _hands_step(
    screen: Screen, ballot: ballots.Ballot, units: Collection[str], notes: Sequence[str]
) -> Step:
    t = screen.t
    rows = [_hand_row(screen, ballot, unit) for unit in screen.year.formatter.sort_as_listed(units)]
    entered = {row.unit: row.marks for row in rows if row.marks or row.abstains.value}
    faults = [] if entered else [Fault(rows[0].abstains, _NO_HANDS)]
    for row in rows:
        if row.marks and row.abstains.value:
            name = screen.name(row.unit)
            message = Word(
                f"{name}: hãy bỏ ô “Không giơ tay” hoặc bỏ các ô khác.",
                f"{name}: clear either “No hand” or the other boxes.",
            )
            faults.append(Fault(row.abstains, message))
    # A record replaces the whole earlier one, so it repeats the hands in force.
    votes = {unit: ballot.votes[unit] for unit in sorted(ballot.by_hand)} | entered
    hands: dict[str, dict[str, list[str]]] = {"yes": {}, "no": {}}
    for unit, marks in votes.items():
        for nominee, answer in marks.items():
            hands[answer].setdefault(nominee, []).append(unit)
    reason = _FURTHER_HANDS if ballot.by_hand else None
    recorded = screen.act(
        b.HandsRecorded, ballot=ballot.name, voters=[*votes], reason=reason, **hands
    )
    by_hand = {screen.code, *screen.keyless}
    groups = {
        t("Giơ tay", "By hand"): [row for row in rows if row.unit in by_hand],
        t("Đang chờ tự ký", "Yet to sign"): [row for row in rows if row.unit not in by_hand],
    }
    if reason:
        notes = [f"{t('Lý do ghi thêm', 'Reason for a further record')}: {reason}.", *notes]
    return Step(
        name=f"hands {ballot.name}",
        title=t("Ghi ý kiến của đơn vị không dùng điện thoại", "Hands of the units without phones"),
        notes=notes,
        hands=groups,
        nominees=ballot.nominees,
        button=t("Ký ý kiến giơ tay", "Sign the show of hands"),
        facts=[*faults, recorded],
        other_links=screen.links(
            screen.tasks(b.VoteCast, ballot=ballot.name),
            t("Biểu quyết bằng khóa của đơn vị mình", "Vote with your own key"),
        ),
    )


def _closing_step(screen: Screen, ballot: ballots.Ballot) -> Step:
    t = screen.t
    ledger = screen.request.ledger
    earliest = ballots.earliest_closing(ballot, screen.year.judge_version)
    if earliest and ledger.is_sandbox:
        # The forms of a sandbox state its time in whole minutes.
        earliest = earliest.replace(second=0, microsecond=0) + timedelta(minutes=1)
    is_too_late = earliest is None or (ballot.closes is not None and earliest >= ballot.closes)
    if is_too_late or screen.year.judge_version < b.RollCallClosed.SINCE:
        return Step(title=t("Đang chờ: giờ đóng", "Waiting for the closing time"))
    title = t("Kết thúc biểu quyết", "Close the vote")
    if not screen.presides:
        return step_of_another(screen, title)
    note = t(
        "Mọi đơn vị dự họp đã có ý kiến. Các đơn vị có 30 giây để xem lại, kể từ ý kiến hoặc lần điểm danh cuối.",
        "Everybody present has answered. The units have 30 seconds to check, from the last answer or change of attendance.",
    )
    return Step(
        name=f"close {ballot.name}",
        title=title,
        notes=[note],
        button=t("Ký và công bố kết quả", "Sign and show the result"),
        facts=[screen.act(b.RollCallClosed, ballot=ballot.name)],
        not_before=earliest,
    )
