"""The papers of proposals and decisions: submission, achievements, a unit's council, return of a dossier, notice, decision."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.documents.blocks import (
    DOTS,
    FEW,
    PERSON,
    Annex,
    Column,
    Heading,
    Items,
    Line,
    Signature,
    Table,
)
from services.portal.documents.papers.facts import in_full, signed
from services.reporting.projections.awards import awards_of
from services.reporting.projections.classes import classes_of
from services.reporting.projections.dossiers import dossiers_of
from services.reporting.projections.ranking import ranking
from services.reporting.projections.rules import conferred_by

if TYPE_CHECKING:
    from services.portal.documents.blocks import Block, Paper
    from services.portal.documents.papers.facts import Facts
    from services.reporting.projections.awards import Award

_YEARS_BACK: Final = 5


def submission(facts: Facts) -> Paper | None:
    """The cluster asks the authority for the titles that its conference voted for; the list is its annex."""
    proposed = facts.proposed
    if not proposed:
        return None
    counted: dict[str, int] = {}
    for one in proposed:
        counted[one.award] = counted.get(one.award, 0) + 1
    others = conferred_by(facts.read, facts.cycle)
    asked = tuple(
        f"{facts.say.title(title)}{f' (do {others[title]} quyết định)' if title in others else ''}: {number} đơn vị"
        for title, number in counted.items()
    )
    authority = facts.say.full(facts.authority)
    balloted = {one.ballot is not None for one in proposed}
    how = ", ".join(
        word for voted, word in ((True, "bỏ phiếu"), (False, "thống nhất")) if voted in balloted
    )
    counting = " và biên bản kiểm phiếu" if any(balloted) else ""
    return facts.paper(
        "Tờ trình đề nghị khen thưởng",
        *facts.by_cluster(
            "TTr", "TỜ TRÌNH", f"Đề nghị khen thưởng năm {facts.year_named}", to=authority
        ),
        Line(
            f"{facts.cluster} đã họp bình xét và {how} suy tôn. Kính trình {authority} xem xét, "
            f"tặng thưởng {len({one.unit for one in proposed})} đơn vị có thành tích xuất sắc năm {facts.year_named}:"
        ),
        Items(asked),
        Line(f"(Danh sách, biên bản hội nghị{counting} kèm theo)."),
        *facts.signed_by_chair("Như trên", facts.members),
        Annex("DANH SÁCH", f"Các đơn vị đề nghị khen thưởng năm {facts.year_named}", "Tờ trình"),
        _list(facts, proposed),
    )


def _list(facts: Facts, proposed: list[Award]) -> Table:
    ranked = ranking(facts.read, facts.cycle)
    ranks = {line.unit: line for line in ranked.rows} if ranked else {}
    rows = []
    for place, one in enumerate(proposed, 1):
        line = ranks.get(one.unit)
        votes = "–" if one.votes is None else f"{one.votes}"
        score = (facts.say.points(line.total), f"{line.rank}") if line else ("–", "–")
        rows.append((f"{place}", facts.unit(one.unit), facts.say.title(one.award), *score, votes))
    columns = (
        Column("TT", 10, figures=True),
        Column("Đơn vị", 56),
        Column("Danh hiệu, hình thức", 42),
        Column("Điểm", 18, figures=True),
        Column("Hạng", 16, figures=True),
        Column("Số phiếu", 18, figures=True),
    )
    return Table("Danh sách đề nghị", columns, tuple(rows))


def _proposed(facts: Facts) -> list[Award]:
    return [one for one in facts.proposed if one.unit == facts.about]


def achievement_report(facts: Facts) -> Paper | None:
    """The form of a unit's report on its achievements, with the log's figures filled in."""
    proposed = _proposed(facts)
    if not proposed:
        return None
    titles = ", ".join(facts.say.title(one.award) for one in proposed)
    ranked = ranking(facts.read, facts.cycle)
    line = next((one for one in ranked.rows if one.unit == facts.about), None) if ranked else None
    known = [
        f"{facts.own('Được hội nghị Cụm suy tôn đề nghị tặng')} {facts.say.title(one.award)}"
        + ("" if one.votes is None else f", {one.votes} phiếu")
        for one in proposed
    ]
    classes = classes_of(facts.read, facts.cycle)
    if classes and (classed := classes.of(facts.about)):
        known.insert(0, f"Xếp loại năm {facts.year_named}: {classed.unit_class}")
    if line is not None:
        known.insert(0, f"Điểm thi đua năm {facts.year_named}: {facts.say.points(line.total)}, xếp hạng {line.rank} {facts.own('trong Cụm')}")  # fmt: skip
    return facts.paper(
        f"Báo cáo thành tích của {facts.about}",
        *facts.by_unit("BC", "BÁO CÁO THÀNH TÍCH", f"Đề nghị tặng {titles}", to=facts.say.full(facts.authority)),
        Heading("I. Sơ lược đặc điểm, tình hình"),
        Items((f"Tên đơn vị: {facts.unit(facts.about)}", f"Địa điểm trụ sở: {DOTS}", f"Quá trình thành lập, tổ chức bộ máy: {DOTS}", f"Chức năng, nhiệm vụ: {DOTS}")),
        Heading("II. Thành tích đạt được"),
        Items(tuple(known)) if known else Line(DOTS),
        Line(f"Kết quả thực hiện nhiệm vụ, giải pháp, hiệu quả: {DOTS}"),
        Heading("III. Các hình thức đã được khen thưởng"),
        _earlier(facts),
        Line(f"Trên đây là báo cáo thành tích của {facts.unit(facts.about)}."),
        *signed(Signature(("Xác nhận", "của cấp trên trực tiếp")), Signature((facts.head,)), recipients=("Như trên",)),
    )  # fmt: skip


def _earlier(facts: Facts) -> Table:
    """Awards of earlier years that stand in this log, and lines for others."""
    authority, cluster, _ = facts.cycle.split("/")
    rows = [
        (
            facts.say.terms.span(year),
            facts.say.of(f"{authority}/{cluster}/{year}").title(one.award),
            one.decision or FEW,
        )
        for year in range(facts.year - _YEARS_BACK, facts.year)
        for one in awards_of(facts.read, f"{authority}/{cluster}/{year}").rows
        if one.unit == facts.about and one.paid
    ]
    rows.append((FEW, DOTS, DOTS))
    columns = (Column("Năm", 20, figures=True), Column("Hình thức", 70), Column("Số, ngày quyết định", 70))  # fmt: skip
    return Table("Khen thưởng các năm trước", columns, tuple(rows))


def council_minutes(facts: Facts) -> Paper | None:
    """The form of the minutes of the unit's own council."""
    proposed = _proposed(facts)
    if not proposed:
        return None
    rows = tuple(
        (f"{place}", facts.say.title(one.award), FEW, FEW) for place, one in enumerate(proposed, 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Danh hiệu, hình thức khen thưởng", 86),
        Column("Số phiếu tán thành", 32, figures=True),
        Column("Tỷ lệ", 32, figures=True),
    )
    return facts.paper(
        f"Biên bản họp Hội đồng của {facts.about}",
        *facts.by_unit(
            "BB", "BIÊN BẢN", f"Họp Hội đồng Thi đua - Khen thưởng năm {facts.year_named}"
        ),
        Line(f"Thời gian: {FEW} giờ {FEW}, {in_full(None)}. Địa điểm: {DOTS}."),
        Line(f"Chủ trì: {PERSON}, Chủ tịch Hội đồng. Thư ký: {PERSON}."),
        Line(f"Có mặt: {FEW}/{FEW} thành viên. Vắng: {DOTS}."),
        Line("Hội đồng đã nghe báo cáo thành tích, thảo luận và bỏ phiếu:"),
        Table("Kết quả bỏ phiếu của Hội đồng", columns, rows),
        Line(f"Hội đồng kết luận: {DOTS}"),
        *signed(Signature(("Thư ký",)), Signature(("Chủ tịch Hội đồng",))),
    )


def return_letter(facts: Facts) -> Paper | None:
    """The authority returns a dossier and says what is missing."""
    found = next((one for one in dossiers_of(facts.read, facts.cycle) if one.unit == facts.about), None)  # fmt: skip
    if found is None or found.returned is None:
        return None
    rules = facts.regulation
    within = f"{rules.working_days.complete_within} ngày làm việc" if rules else f"{FEW} ngày"
    unit = facts.unit(facts.about)
    about = f"bổ sung hồ sơ đề nghị khen thưởng năm {facts.year_named}"
    told: list[Block] = [
        *facts.letter(about, unit),
        Line(f"{facts.say.full(facts.authority)} đã nhận hồ sơ đề nghị khen thưởng của {unit}. Hồ sơ còn thiếu:"),
        Items(tuple(found.missing)) if found.missing else Line(DOTS),
    ]  # fmt: skip
    if found.return_reason:
        told.append(Line(f"Lý do: {found.return_reason}."))
    return facts.paper(
        f"Công văn đề nghị bổ sung hồ sơ {facts.about}",
        *told,
        Line(f"Đề nghị {unit} bổ sung và gửi lại trong {within}, kể từ {in_full(found.returned)}."),
        *signed(Signature(("Thủ trưởng cơ quan",)), recipients=("Như trên",)),
    )


def notice(facts: Facts) -> Paper | None:
    """The authority tells the units what was decided."""
    decided = [one for one in facts.awards if one.state != "proposed"]
    if not decided:
        return None
    rows = tuple(
        (
            f"{place}",
            facts.unit(one.unit),
            facts.say.title(one.award),
            facts.say.word("award state", one.state),
            facts.say.decided(one.decision, one.decided_on).striptags(),
        )
        for place, one in enumerate(decided, 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Đơn vị", 52),
        Column("Danh hiệu, hình thức", 38),
        Column("Kết quả", 24),
        Column("Quyết định", 36),
    )
    return facts.paper(
        "Thông báo kết quả khen thưởng",
        *facts.by_authority("TB", "THÔNG BÁO", f"Kết quả xét khen thưởng năm {facts.year_named}, {facts.cluster}"),
        Table("Kết quả xét khen thưởng", columns, rows),
        Line(f"{facts.say.full(facts.authority)} thông báo để các đơn vị biết và thực hiện."),
        *signed(Signature(("Thủ trưởng cơ quan",)), recipients=(facts.members,)),
    )  # fmt: skip


def decision(facts: Facts) -> Paper | None:
    """The draft of the decision on one title: who is given it, and the money that goes with it."""
    found = [
        one
        for one in facts.awards
        if one.award == facts.about and one.state in ("proposed", "decided")
    ]
    if not found:
        return None
    title = facts.say.title(facts.about)
    rows = tuple(
        (
            f"{place}",
            facts.unit(one.unit),
            facts.say.number(one.reward) if one.reward is not None else FEW,
        )
        for place, one in enumerate(found, 1)
    )
    columns = (
        Column("TT", 12, figures=True),
        Column("Đơn vị", 98),
        Column("Tiền thưởng (đồng)", 50, figures=True),
    )
    authority = facts.say.full(facts.authority)
    issuer = conferred_by(facts.read, facts.cycle).get(facts.about)
    titles = facts.regulation.titles if facts.regulation else ()
    money = "Tiền thưởng kèm theo được chi từ quỹ thi đua, khen thưởng theo quy định hiện hành."
    if any(one.code == facts.about and not one.multiple for one in titles):
        money = f"{title} không kèm theo tiền thưởng."
    return facts.paper(
        f"Quyết định tặng {facts.about}",
        *facts.by_authority("QĐ", "QUYẾT ĐỊNH", f"Về việc tặng {title} năm {facts.year_named}", issuer=issuer),
        Line(f"Xét đề nghị của {facts.cluster} và của Hội đồng Thi đua - Khen thưởng,"),
        Heading("QUYẾT ĐỊNH:", centred=True),
        Line(f"Điều 1. Tặng {title} cho {len(found)} đơn vị thuộc {facts.cluster}, có danh sách kèm theo."),
        Line(f"Điều 2. {money}"),
        Line("Điều 3. Quyết định này có hiệu lực từ ngày ký. Các đơn vị có tên trong danh sách chịu trách nhiệm thi hành."),
        *signed(Signature((issuer or "Thủ trưởng cơ quan",)), recipients=("Như Điều 3", authority)),
        Annex("DANH SÁCH", f"Các đơn vị được tặng {title} năm {facts.year_named}", "Quyết định"),
        Table("Danh sách được tặng", columns, rows),
    )  # fmt: skip
