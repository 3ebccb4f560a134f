"""The steps of next year's pledge: the authority opens that year, its chair presents the text, and the members sign."""

from typing import assert_never, cast

from services.ballots import queries as ballots
from services.pledges import queries as pledges
from services.portal.core.signing.activation_question import ACTIVATION_FIELD, activation_question
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.steps.meeting import links_to_presiding
from services.portal.features.conference.steps.step import Screen, Step
from services.portal.features.pledge.text_cells import TEXT_ON_PAPER
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import next_year
from thidua.deciding.registry import regulation_in_force
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.core.workspace.facts import Fact


def awaits_next_year(request: DeskRequest, cycle: str) -> bool:
    """Return whether a cycle's year-end conference is convened or in session while the following year is not open."""
    ledger = request.ledger
    frame = ledger.frame(cycle)
    if frame.closed or not ballots.is_year_end_under_way(ledger.ballots, cycle, request.now):
        return False
    return not ledger.frame(next_year(cycle, frame.year + 1)).opened


def year_opening_step(screen: Screen) -> Step:
    """Open the next year and nothing more. Its Rules tab would also name the chair, whom the conference has yet to elect."""
    t = screen.t
    note = t(
        "Hội nghị cần năm này được mở để ký giao ước. Lãnh đạo và quy chế của năm mới được ghi sau.",
        "The conference needs this year to be open to sign its pledge. Its officers and rules are entered later.",
    )
    notes = [note]
    regulation = regulation_in_force(screen.year.registry, screen.next_year)
    if regulation is None and screen.year.regulation:
        hint = t(
            "Ghi văn bản áp dụng cho năm mới. Năm trước",
            "Enter the document that applies to the new year. Last year",
        )
        notes.append(f"{hint}: {screen.year.regulation.basis}")
    label = t("Văn bản căn cứ", "Legal basis")
    basis = screen.cell("basis", "line", label, regulation and regulation.basis)
    required, activations, choice = [basis], [], None
    if question := activation_question(screen.request):
        choice = screen.cell(ACTIVATION_FIELD, "choice", question.label, options=question.options)
        required.append(choice)
        notes += question.notes
        activations = [screen.act(type(x), **dict(x)) for x in question.events_for(choice.value)]
    return Step(
        name="next year",
        title=f"{t('Mở năm', 'Open')} {screen.year.formatter.year(screen.next_year.year)}",
        notes=notes,
        button=t("Ký và mở năm", "Sign and open the year"),
        fields=[basis],
        decision=choice,
        facts=[*activations, screen.act(u.CycleOpened, *required, basis=basis.value)],
        is_next_year=True,
        other_links=links_to_presiding(screen),
    )


def is_pledge_signed(screen: Screen) -> bool:
    state = screen.request.ledger.pledges
    cycle = screen.next_year.subject
    if not screen.next_year.opened:
        return pledges.has_pledge(state, cycle)
    return not pledges.units_yet_to_sign(state, cycle, screen.request.now)


def own_pledge_step(screen: Screen, title: str) -> Step | None:
    """Return the step in which the visitor presents or signs the pledge, if it can now."""
    frame = screen.next_year
    if not frame.opened or not _has_chair(screen):
        return None
    state = screen.request.ledger.pledges
    if not pledges.has_pledge(state, frame.subject):
        tasks = screen.tasks(p.PledgeDraftedV3, frame.subject)
        return (
            _drafting_step(screen, title, cast("p.PledgeDraftedV3", tasks[0].offer.data))
            if tasks
            else None
        )
    signing = screen.tasks(p.PledgeSigned, frame.subject)
    if not signing:
        return None
    draft = pledges.latest_draft(state, frame.subject)
    if draft is None:
        # The pledge continues from an earlier year, and its form shows that text.
        return Step(title=title, link=screen.links(signing)[0])
    role, signed = _signature(screen, draft.version)
    return Step(
        name=f"pledge {draft.version}",
        title=title,
        fields=[role],
        pledge=draft,
        targets=pledges.targets_in_force(state, frame.subject),
        button=screen.t("Ký giao ước", "Sign the pledge"),
        facts=[signed],
        is_next_year=True,
        other_links=screen.links(screen.tasks(p.PledgeDeclined, frame.subject)),
    )


def _has_chair(screen: Screen) -> bool:
    """Return whether next year has a chair, or somebody who acts for one that left. The pledge then opens."""
    chair, *_ = screen.request.ledger.seats(screen.next_year.subject, screen.year.today)
    match chair.state:
        case "elected" | "held":
            return True
        case "ended" | "promoted" | "departed":
            return chair.acting is not None
        case "unfilled" | "refused" | "undone":
            return False
        case _:
            assert_never(chair.state)


def _signature(screen: Screen, version: int) -> tuple[Cell, Fact]:
    frame = screen.next_year
    usual = screen.year.registry.organised(frame.cluster, frame.year).head_vi
    role = screen.cell("role", "line", screen.t("Chức vụ người ký", "Office of the signer"), usual)
    return role, screen.act(
        p.PledgeSigned, role, unit=screen.code, version=version, signer_role=role.value
    )


def _tab_link(screen: Screen, label: str) -> Link:
    return Link(label, screen.year.desk_url(f"nam/{screen.next_year.subject}/giao-uoc"))


def _drafting_step(screen: Screen, title: str, offered: p.PledgeDraftedV3) -> Step:
    """Present the pledge, which starts from this year's, and sign it as the first unit."""
    t = screen.t
    frame = screen.next_year
    earlier = pledges.latest_draft(screen.request.ledger.pledges, screen.year.cycle)
    year = screen.year.registry.terms(frame.cluster, frame.year).year(frame.year)
    theme = screen.cell("theme", "line", t("Chủ đề", "Theme"), f"Giao ước thi đua năm {year}")
    wording = earlier.text if earlier and earlier.text != TEXT_ON_PAPER else None
    text = screen.cell("text", "text", t("Nội dung", "Text"), wording)
    targets = offered.targets if earlier else ()
    keeps = screen.cell(
        "targets", "yes", t("Giữ các chỉ tiêu này", "Keep these targets"), bool(targets)
    )
    drafted = screen.act(
        type(offered),
        theme,
        text,
        version=offered.version,
        theme=theme.value,
        text=text.value,
        targets=targets if keeps.value else (),
    )
    role, signed = _signature(screen, offered.version)
    copied = t(
        "Nội dung điền sẵn lấy từ giao ước của năm đang tổng kết.",
        "The suggested content is that of the year under review.",
    )
    if not wording:
        copied = t(
            "Các chỉ tiêu lấy từ giao ước của năm đang tổng kết. Hãy nhập nội dung giao ước.",
            "The targets are those of the year under review. Enter the pledge's text.",
        )
    return Step(
        name=f"pledge draft {earlier.version if earlier else 0}",
        title=title,
        notes=[copied] if wording or targets else [],
        fields=[*([keeps] if targets else []), theme, role, text],
        targets=targets,
        button=t("Ký và mời các đơn vị ký", "Sign and ask the units to sign"),
        facts=[drafted, signed],
        is_next_year=True,
        other_links=[_tab_link(screen, t("Soạn chỉ tiêu mới", "Enter new targets"))],
    )


def offices_awaited_by_pledge(screen: Screen) -> list[str]:
    """Return who has to open the next year or name its chair, or else to present or sign its pledge."""
    request = screen.request
    cycle = screen.next_year.subject
    if not screen.next_year.opened or not _has_chair(screen):
        return [screen.authority]
    if pledges.has_pledge(request.ledger.pledges, cycle):
        unsigned = pledges.units_yet_to_sign(request.ledger.pledges, cycle, request.now)
        return screen.year.formatter.sort_as_listed(unsigned)
    return [*ballots.YearEndState(request.ledger.ballots, cycle, request.now).officers]


def awaited_pledge_step(screen: Screen, title: str) -> Step:
    """Say whom the pledge is waiting for."""
    t = screen.t
    request = screen.request
    frame = screen.next_year
    state = request.ledger.pledges
    authority = screen.name(screen.authority)
    if not frame.opened:
        waits = t("cần mở năm mới thì mới ký được giao ước.", "has to open that year first.")
        return Step(title=title, notes=[f"{authority} {waits}"])
    if not _has_chair(screen):
        waits = t(
            "Năm mới cần có Cụm trưởng trước, do hội nghị bầu hoặc theo phân công của",
            "That year first needs its chair, elected by the conference or named by",
        )
        return Step(
            title=title, notes=[f"{waits} {authority}."], other_links=links_to_presiding(screen)
        )
    if pledges.has_pledge(state, frame.subject):
        label = t("Chưa ký", "Still to sign")
    else:
        label = t(
            "Đơn vị đưa bản giao ước ra ký, trên máy của mình",
            "To present the text, on its own device",
        )
    awaited = offices_awaited_by_pledge(screen)
    notes = [f"{label}: {screen.names(awaited)}."]
    recorders = dict.fromkeys((screen.authority, *frame.recording.recorders))
    if set(awaited).intersection(screen.keyless):
        on_paper = t(
            "Đơn vị chưa có khóa ký thì ký trên giấy. Bên ghi vào sổ",
            "Units without a key sign on paper, which is recorded by",
        )
        notes.append(f"{on_paper}: {', '.join(map(screen.name, recorders))}.")
    link = _tab_link(screen, t("Ghi giao ước đã ký trên giấy", "Record signatures from paper"))
    links = [link] if screen.code in recorders else []
    draft = pledges.latest_draft(state, frame.subject)
    return Step(
        title=title,
        notes=notes,
        pledge=draft,
        targets=draft.targets if draft else (),
        other_links=[*links, *links_to_presiding(screen)],
    )
