"""The steps that put a title or an office to the conference: a vote, the decision of a tie, or an agreement."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from typing import Final, cast

from services.portal.core.workspace.facts import Fault
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.conference import OFFICES, item_key
from services.portal.features.conference.steps import paper_slips, secret_ballot
from services.portal.features.conference.steps.step import Screen, Step
from services.portal.features.conference.vote_cells import question_title
from services.reporting.read_models.voting.ballot_queries import find_ballot_summary
from thidua.contracts import ballots as b
from thidua.contracts.secret_ballots import ElectionDrafted
from thidua.words.codes import Word
lazy from services.ballots.queries import AgendaItem, Candidate, NextVote
lazy from services.portal.core.workspace.cells import Cell

_OPEN: Final = "cong-khai"
_PAPER: Final = "giay"
_ELECTRONIC: Final = "dien-tu"
_WAYS: Final = {
    _PAPER: (
        ("Bỏ phiếu kín bằng phiếu giấy", "Secret ballot on paper slips"),
        (
            "Cần phiếu, hòm phiếu và ban kiểm phiếu; chủ trì ghi số phiếu đã kiểm.",
            "It needs slips, a box and a counting board, whose figures you enter.",
        ),
    ),
    _ELECTRONIC: (
        ("Bỏ phiếu kín điện tử", "Secret electronic ballot"),
        (
            "Mỗi đơn vị cần một máy đã đăng nhập; ba đơn vị, thường cùng cơ quan chủ trì, giữ khóa kiểm phiếu trên máy mình.",
            "Each unit needs a signed-in device, and three units, usually with the authority, keep the key on theirs.",
        ),
    ),
    _OPEN: (
        ("Biểu quyết công khai", "Open roll call"),
        ("Ý kiến của từng đơn vị được ghi tên.", "Each unit's answer is recorded under its name."),
    ),
}
_NOBODY_CHOSEN: Final = Word("Hãy chọn ít nhất một đơn vị.", "Choose at least one unit.")


class _UnitChoice:
    """
    A checkbox for each of some units, of which at least one must be ticked.

    A cluster may allow one unit two titles, but that has to be its choice: such a unit is named in the
    ``notes`` and is not suggested.
    """

    def __init__(
        self,
        screen: Screen,
        about: str,
        units: Sequence[str],
        suggested: Collection[str],
        for_year: int | None = None,
    ) -> None:
        # Next year's offices do not bar a unit from this year's.
        claims = {} if for_year == screen.year.frame.year else _other_claims(screen, about, units)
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


def vote_step(screen: Screen, title: str, item: AgendaItem, vote: NextVote, way: str) -> Step:
    """Put a question to the vote in the chosen *way*, and offer the other ways."""
    t = screen.t
    about = item.question.about
    key = item_key(about, item.for_year, screen.year.frame.year)
    for secret in reversed(screen.state.secret_ballots):
        if screen.key_of(secret.draft) == key and secret.stage != "unused":
            return secret_ballot.opening_step(screen, secret)
    if vote.previous:
        title = f"{title}, {t('vòng', 'round')} {vote.round}"
    ways = dict(_WAYS)
    if not screen.tasks(ElectionDrafted, about=about):
        del ways[_ELECTRONIC]
    if screen.year.judge_version < b.VoteRecorded.SINCE:
        del ways[_PAPER]
    way = next(one for one in (way, _way_so_far(screen, item), _OPEN) if one in ways)
    build = {_OPEN: _roll_call_step, _PAPER: _paper_step, _ELECTRONIC: _electronic_step}[way]
    others = [
        (Link(t(*label), f"?muc={key}&cach={other}"), t(*needs))
        for other, (label, needs) in ways.items()
        if other != way
    ]
    return replace(build(screen, title, item, vote), other_ways=others)


def _way_so_far(screen: Screen, item: AgendaItem) -> str:
    """Return the way in which a question was begun, so that its next round is not made public by an oversight."""
    if item.ballots and item.ballots[-1].mode == "paper":
        return _PAPER
    draft = screen.state.latest_secret_draft(item.question.about)
    if draft and item.for_year in {None, draft.for_year}:
        return _ELECTRONIC
    return _OPEN


def _nominee_choice(screen: Screen, item: AgendaItem, vote: NextVote) -> _UnitChoice:
    about = item.question.about
    eligible = eligible_units(vote.candidates)
    draft = screen.state.latest_secret_draft(about)
    # An absent unit may stand, but only because somebody has put it forward.
    named = {*screen.state.nominees(about, item.for_year), *(draft.nominees if draft else ())}
    suggested = (named | screen.conference.attending).intersection(
        screen.state.suggested_nominees(item, vote)
    )
    choice = _UnitChoice(screen, about, eligible, suggested, item.for_year)
    if vote.previous:
        # The rules fix the nominees of a further round.
        choice.cells = []
        choice.faults = []
        choice.chosen = eligible
    return choice


def _paper_step(screen: Screen, title: str, item: AgendaItem, vote: NextVote) -> Step:
    step = paper_slips.count_step(screen, title, item, vote, eligible_units(vote.candidates))
    claims = _nominee_choice(screen, item, vote).notes
    return replace(step, notes=[*step.notes, *_round_notes(screen, item, vote), *claims])


def _electronic_step(screen: Screen, title: str, item: AgendaItem, vote: NextVote) -> Step:
    t = screen.t
    choice = _nominee_choice(screen, item, vote)
    tasks = screen.tasks(ElectionDrafted, about=item.question.about)
    offered = cast("ElectionDrafted", tasks[0].offer.data)
    offered = offered.model_copy(update={"for_year": item.for_year, "previous": vote.previous})
    step = secret_ballot.drafting_step(screen, title, offered, choice.chosen)
    what = t(
        f"Phiếu kín điện tử, lấy tối đa {vote.places} đơn vị.",
        f"A secret electronic ballot. Places to fill: {vote.places}.",
    )
    notes = [what, *_round_notes(screen, item, vote), *choice.notes]
    if keyless := screen.conference.attending.intersection(screen.keyless):
        warning = t(
            "Chưa có khóa ký nên chỉ bỏ được phiếu giấy",
            "Without a signing key, these can vote only on paper",
        )
        notes.append(f"{warning}: {screen.names(keyless)}.")
    return replace(
        step,
        notes=notes,
        units=choice.cells,
        legend=t("Đơn vị có tên trên phiếu", "Units on the ballot"),
        facts=[*choice.faults, *step.facts],
        other_links=screen.links(tasks, t("Tùy chọn khác", "More options")),
    )


def _roll_call_step(screen: Screen, title: str, item: AgendaItem, vote: NextVote) -> Step:
    t = screen.t
    about = item.question.about
    choice = _nominee_choice(screen, item, vote)
    suggested = 15
    if screen.year.judge_version < b.RollCallClosed.SINCE:
        # Under the older rules, the hall has to wait until the time is up.
        suggested = 5
    minutes, closes = screen.time_limit(suggested)
    name = screen.state.unused_name("phieu")
    opened = screen.act(
        b.BallotOpened,
        minutes,
        ballot=name,
        conference=screen.conference.name,
        about=about,
        mode="roll-call",
        nominees=choice.chosen,
        for_year=item.for_year,
        closes=closes,
        previous=vote.previous,
    )
    return Step(
        name=f"vote {about} {name}",
        title=title,
        notes=[*_roll_call_notes(screen, item, vote), *choice.notes],
        fields=[minutes],
        units=choice.cells,
        legend=t("Đơn vị đưa ra biểu quyết", "Units to vote on"),
        button=t("Ký và mở biểu quyết", "Sign and open the vote"),
        facts=[*choice.faults, opened],
    )


def _round_notes(screen: Screen, item: AgendaItem, vote: NextVote) -> list[str]:
    t = screen.t
    notes = []
    if vote.previous:
        notes.append(
            f"{t('Danh sách', 'Nominees')}: {screen.names(eligible_units(vote.candidates))}."
        )
    if item.ballots and item.ballots[-1].state == "voided":
        last = find_ballot_summary(screen.request.read, screen.year.cycle, item.ballots[-1].name)
        if last is None or not last["annulled"]:
            notes.append(
                t(
                    "Lần bỏ phiếu trước đã bị hủy, hoặc hết giờ khi chưa đủ số đơn vị.",
                    "The last ballot was voided, or its time ran out without a quorum.",
                )
            )
    return notes


def _roll_call_notes(screen: Screen, item: AgendaItem, vote: NextVote) -> list[str]:
    t = screen.t
    what = t(
        f"Biểu quyết công khai, lấy tối đa {vote.places} đơn vị.",
        f"A roll call. Places to fill: {vote.places}.",
    )
    notes = [what, *_round_notes(screen, item, vote)]
    rulebook = screen.year.frame.rulebook
    keyless = screen.conference.attending.intersection(screen.keyless)
    if keyless and rulebook and item.question.about not in rulebook.by_hands:
        warning = t(
            "Quy chế không cho giơ tay ở nội dung này, nên hãy dùng phiếu giấy. Chưa có khóa ký",
            "The rulebook allows no show of hands here, so vote on paper. Without a signing key",
        )
        notes.append(f"{warning}: {screen.names(keyless)}.")
    return notes


def tie_step(screen: Screen, title: str, item: AgendaItem, tie: b.TieLeftOpen) -> Step:
    t = screen.t
    choice = _UnitChoice(screen, item.question.about, tie.among, (), item.for_year)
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
