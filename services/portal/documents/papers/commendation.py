"""The papers of commendations in time: a unit's submission, and the draft of the authority's decision."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.documents.blocks import (
    FEW,
    PERSON,
    Column,
    Heading,
    Items,
    Line,
    Signature,
    Table,
)
from services.portal.documents.papers.facts import signed
from services.reporting.projections.commendations import commendations_of

if TYPE_CHECKING:
    from services.portal.documents.blocks import Paper
    from services.portal.documents.papers.facts import Facts
    from services.reporting.projections.commendations import Commendation

_KINDS: Final = {"sudden": "đột xuất", "thematic": "theo chuyên đề"}
_STANDING: Final = ("proposed", "decided")


def commended(facts: Facts) -> list[str]:
    """The units that proposed somebody whom the authority has neither turned down nor revoked."""
    known = commendations_of(facts.read, facts.cycle)
    return sorted({one.unit for one in known if one.state in _STANDING})


def commendation_submission(facts: Facts) -> Paper | None:
    """A unit asks the authority to commend somebody at once, and says for what."""
    proposed = _proposed(facts)
    if not proposed:
        return None
    authority, unit, asked = (
        facts.say.full(facts.authority),
        facts.unit(facts.about),
        _kind(proposed),
    )
    rows = tuple(
        (f"{place}", _whom(one), facts.say.title(one.proposed), one.achieved)
        for place, one in enumerate(proposed, 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Tập thể, cá nhân", 42),
        Column("Hình thức đề nghị", 36),
        Column("Tóm tắt thành tích", 72),
    )
    return facts.paper(
        f"Tờ trình đề nghị {asked} của {facts.about}",
        *facts.by_unit("TTr", "TỜ TRÌNH", f"Đề nghị {asked}", to=authority),
        Line(f"{unit} kính trình {authority} xem xét, {asked} cho:"),
        Table("Danh sách đề nghị", columns, rows),
        Line(f"Kính trình {authority} xem xét, quyết định."),
        *signed(Signature((facts.head,)), recipients=("Như trên",)),
    )


def commendation_decision(facts: Facts) -> Paper | None:
    """The draft of the decision on whom a unit proposed."""
    proposed = _proposed(facts)
    if not proposed:
        return None
    given = tuple(
        f"Tặng {facts.say.title(one.award or one.proposed)} cho {_whom(one)}, tiền thưởng "
        f"{facts.say.number(one.reward) if one.reward is not None else FEW} đồng"
        for one in proposed
    )
    unit, decided = facts.unit(facts.about), _kind(proposed)
    return facts.paper(
        f"Quyết định {decided} theo đề nghị của {facts.about}",
        *facts.by_authority("QĐ", "QUYẾT ĐỊNH", f"Về việc {decided}"),
        Line(f"Xét đề nghị của {unit},"),
        Heading("QUYẾT ĐỊNH:", centred=True),
        Line(f"Điều 1. {decided[:1].upper()}{decided[1:]} như sau:"),
        Items(given),
        Line("Điều 2. Tiền thưởng được chi từ quỹ thi đua, khen thưởng theo quy định hiện hành."),
        Line(
            "Điều 3. Quyết định này có hiệu lực từ ngày ký và được công bố trong ngày. "
            f"{unit} và tập thể, cá nhân có tên tại Điều 1 chịu trách nhiệm thi hành."
        ),
        *signed(Signature(("Thủ trưởng cơ quan",)), recipients=("Như Điều 3",)),
    )


def _kind(proposed: list[Commendation]) -> str:
    """What kind of commending it is; both where the unit asked for both."""
    kinds = {one.kind for one in proposed}
    return f"khen thưởng {', '.join(word for kind, word in _KINDS.items() if kind in kinds)}"


def _whom(one: Commendation) -> str:
    """Who is commended; the log knows a person by role alone, so that the name is left to be written."""
    return f"{PERSON}, {one.name_vi}" if one.who == "individual" else one.name_vi


def _proposed(facts: Facts) -> list[Commendation]:
    """Whom the unit proposed, the first one first, without those turned down or revoked."""
    known = commendations_of(facts.read, facts.cycle)
    return [one for one in reversed(known) if one.unit == facts.about and one.state in _STANDING]
