"""The steps that put a title or an office to the conference: a vote, the decision of a tie, or an agreement."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Final

from services.portal.core.workspace.facts import Fault
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.conference import OFFICES
from services.portal.features.conference.steps.step import Step
from services.portal.features.conference.vote_cells import question_title
from thidua.contracts import ballots as b
from thidua.contracts.secret_ballots import ElectionDrafted
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

    from services.ballots.queries import AgendaItem, Candidate, NextVote
    from services.portal.core.workspace.cells import Cell
    from services.portal.features.conference.steps.step import Screen

_MINUTES: Final = (2, 5, 10, 15, 30, 60)
_NOBODY_CHOSEN: Final = Word("Hãy chọn ít nhất một đơn vị.", "Choose at least one unit.")


class _UnitChoice:
    """
    A checkbox for each of some units, of which at least one must be ticked.

    A cluster may allow one unit two titles, but that has to be its choice: such a unit is named in the
    ``notes`` and is not suggested.
    """

    def __init__(
        self, screen: Screen, about: str, units: Sequence[str], suggested: Collection[str]
    ) -> None:
        claims = _other_claims(screen, about, units)
        self.notes = [note for notes in claims.values() for note in notes]
        suggested = set(suggested).difference(claims)
        self.cells: list[Cell] = [
            screen.cell(f"unit/{unit}", "yes", screen.name(unit), unit in suggested)
            for unit in units
        ]
        self.chosen = [unit for unit, cell in zip(units, self.cells, strict=True) if cell.value]
        self.faults = [] if self.chosen else [Fault(x, _NOBODY_CHOSEN) for x in self.cells[:1]]


def eligible_units(candidates: Iterable[Candidate]) -> list[str]:
    return [candidate.unit for candidate in candidates if candidate.obstacle is None]


def _other_claims(screen: Screen, about: str, units: Collection[str]) -> dict[str, list[str]]:
    """Return a note on each other title that one of the *units* has won or still stands for; for an office, on the other office."""
    t = screen.t
    state = screen.state
    is_office = about in OFFICES
    won = {
        question.about: state.agenda_item(question).sitting
        for question in state.questions
        if is_office and question.about in OFFICES
    }
    if not is_office:
        proposals = state.proposals
        won = {
            title.code: tuple(unit for unit in units if title.code in proposals.get(unit, ()))
            for title in screen.year.titles
        }
    notes: dict[str, list[str]] = {}
    for other, winners in won.items():
        if other == about:
            continue
        claims = dict.fromkeys(
            state.units_competing_for(other), t("còn chờ kết quả", "still stands for")
        ) | dict.fromkeys(winners, t("đã được chọn", "has been chosen for"))
        for unit in units:
            if unit in claims:
                note = f"{screen.name(unit)} {claims[unit]}: {question_title(screen.year, other)}."
                notes.setdefault(unit, []).append(note)
    return notes


def vote_step(screen: Screen, title: str, item: AgendaItem, vote: NextVote) -> Step:
    """Open a roll call on the nominated units, or on all eligible ones if none is nominated."""
    t = screen.t
    about = item.question.about
    if screen.state.has_secret_draft(about):
        return _secret_step(screen, title, about)
    eligible = eligible_units(vote.candidates)
    nominated = screen.state.nominees(about, item.for_year).intersection(eligible)
    choice = _UnitChoice(screen, about, eligible, nominated or eligible)
    minutes = screen.cell(
        "minutes",
        "choice",
        t("Thời gian tối đa", "Time limit"),
        # Under the older rules, the hall has to wait until the time is up.
        "15" if screen.year.judge_version >= b.RollCallClosed.SINCE else "5",
        {str(number): f"{number} {t('phút', 'minutes')}" for number in _MINUTES},
    )
    name = screen.state.unused_name("phieu")
    opened = screen.act(
        b.BallotOpened,
        minutes,
        ballot=name,
        conference=screen.conference.name,
        about=about,
        mode="roll-call",
        # The rules fix the nominees of a further round.
        nominees=eligible if vote.previous else choice.chosen,
        for_year=item.for_year,
        closes=screen.request.now.replace(microsecond=0)
        + timedelta(minutes=int(minutes.value or 0)),
        previous=vote.previous,
    )
    tab = screen.year.desk_url(f"nam/{screen.year.cycle}/hoi-nghi")
    return Step(
        name=f"vote {about} {name}",
        title=f"{title}, {t('vòng', 'round')} {vote.round}" if vote.previous else title,
        notes=[*_vote_notes(screen, item, vote), *choice.notes],
        fields=[minutes],
        units=[] if vote.previous else choice.cells,
        legend=t("Đơn vị đưa ra biểu quyết", "Units to vote on"),
        button=t("Ký và mở biểu quyết", "Sign and open the vote"),
        facts=[opened] if vote.previous else [*choice.faults, opened],
        other_links=[
            Link(t("Ghi số phiếu giấy đã kiểm", "Enter a count of paper ballots"), tab),
            *screen.links(
                screen.tasks(ElectionDrafted, about=about, for_year=item.for_year),
                t("Phiếu kín điện tử", "Secret electronic ballot"),
            ),
        ],
    )


def _vote_notes(screen: Screen, item: AgendaItem, vote: NextVote) -> list[str]:
    t = screen.t
    notes = [
        t(
            f"Biểu quyết công khai, lấy tối đa {vote.places} đơn vị.",
            f"A roll call. Places to fill: {vote.places}.",
        )
    ]
    if vote.previous:
        notes.append(
            f"{t('Danh sách', 'Nominees')}: {screen.names(eligible_units(vote.candidates))}."
        )
    if item.ballots and item.ballots[-1].state == "voided":
        notes.append(
            t(
                "Lần bỏ phiếu trước đã bị hủy, hoặc hết giờ khi chưa đủ số đơn vị.",
                "The last ballot was voided, or its time ran out without a quorum.",
            )
        )
    rulebook = screen.year.frame.rulebook
    keyless = screen.conference.attending.intersection(screen.keyless)
    if keyless and rulebook and item.question.about not in rulebook.by_hands:
        warning = t(
            "Quy chế không cho giơ tay ở nội dung này, nên hãy dùng phiếu giấy. Chưa có khóa ký",
            "The rulebook allows no show of hands here, so vote on paper. Without a signing key",
        )
        notes.append(f"{warning}: {screen.names(keyless)}.")
    return notes


def _secret_step(screen: Screen, title: str, about: str) -> Step:
    if ready := screen.links(screen.tasks(b.BallotOpened, about=about, mode="secret")):
        return Step(title=title, link=ready[0])
    note = screen.t(
        "Phiếu kín đang chuẩn bị. Bên dưới ghi người giữ khóa và đơn vị nào chưa xong.",
        "A secret ballot is being prepared. The trustees and units that are not ready are listed below.",
    )
    return Step(title=title, notes=[note])


def tie_step(screen: Screen, title: str, about: str, tie: b.TieLeftOpen) -> Step:
    t = screen.t
    choice = _UnitChoice(screen, about, tie.among, ())
    usual = "Bốc thăm tại hội nghị" if tie.left_to == "lots" else "Hội nghị thảo luận và quyết định"
    reason = screen.cell("reason", "line", t("Cách quyết định", "How it was decided"), usual)
    decided = screen.act(
        b.TieDecided,
        reason,
        ballot=tie.ballot,
        conference=screen.conference.name,
        chosen=choice.chosen,
        reason=reason.value,
    )
    return Step(
        name=f"tie {tie.ballot}",
        title=f"{title}: {t('phân định', 'the tie')}",
        notes=choice.notes,
        fields=[reason],
        units=choice.cells,
        legend=f"{t('Đơn vị được chọn, tối đa', 'The units chosen, at most')} {tie.places}",
        button=t("Ký kết quả phân định", "Sign the decision"),
        facts=[*choice.faults, decided],
    )


def consent_step(screen: Screen, title: str, about: str) -> Step:
    t = screen.t
    eligible = eligible_units(screen.state.candidates(about))
    choice = _UnitChoice(screen, about, eligible, screen.state.nominees(about))
    name = screen.state.unused_name("thong-nhat")
    agreed = screen.act(
        b.TitleAgreed,
        conference=screen.conference.name,
        ballot=name,
        title=about,
        units=choice.chosen,
    )
    return Step(
        name=f"consent {about} {name}",
        title=title,
        notes=choice.notes,
        units=choice.cells,
        legend=t("Hội nghị thống nhất đề nghị, không bỏ phiếu", "Proposed without a ballot"),
        button=t("Ký đề nghị", "Sign the proposal"),
        facts=[*choice.faults, agreed],
    )
