"""The check of new awards against what the appraisal, the council and the authority have recorded."""

from collections.abc import Iterator, Mapping
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.signing.findings import Finding, Obstacle, Question
from thidua.contracts.ballots import AwardDecidedV2
from thidua.words.codes import Word
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua_server.rules.awards import Rejection

_REMEDIES: Final[Mapping[Rejection, Word]] = {
    "appraisal": Word(
        "Nếu kết quả thẩm định ghi sai, hãy đính chính kết quả đó trước; nếu không, hãy bỏ đơn vị khỏi quyết định.",
        "If the appraisal is wrong, correct it first. Otherwise leave the unit out of the decision.",
    ),
    "council": Word(
        "Nếu số phiếu ghi sai hoặc Hội đồng đã bỏ phiếu lại, hãy đính chính hoặc ghi kết quả mới trước; nếu không, hãy bỏ đơn vị khỏi quyết định.",
        "If the count is wrong or the council has voted again, correct it or record the new vote first. Otherwise leave the unit out of the decision.",
    ),
}


def check_awards(rehearsed: Rehearsed) -> Iterator[Finding]:
    """Question a superior's award against a recorded rejection, and stop the authority's own, as version 13 does."""
    for event, data in rehearsed.new(AwardDecidedV2):
        yield from _check_award(
            rehearsed.request, rehearsed.after, event.subject, data.unit, data.award
        )


def _check_award(
    request: DeskRequest, after: Ledger, cycle: str, unit: str, title: str
) -> Iterator[Finding]:
    formatter = request.formatter.for_cycle(cycle)
    t = formatter.t
    award = f"{formatter.title_or_office_name(title)}, {formatter.name(unit)}"
    year = ballots.YearEndState(after.ballots, cycle, request.now)
    if rejection := year.rejection(unit, title):
        text = f"{award}: {formatter.label('award obstacle', rejection)}."
        if not year.is_conferred_by_authority(title):
            answer = t(
                "Cơ quan có thẩm quyền vẫn quyết định tặng, theo tệp đính kèm",
                "The conferring body awarded it nevertheless, as the attached file shows",
            )
            yield Question(text, answer)
        else:
            yield Obstacle(f"{text} {t(*_REMEDIES[rejection][:2])}")
    before = ballots.YearEndState(request.ledger.ballots, cycle, request.now)
    if before.is_turned_down(unit, title):
        earlier = t(
            "trước đây đã bị từ chối, thu hồi hoặc thay bằng hình thức khác",
            "this was refused, revoked or replaced earlier",
        )
        answer = t(
            "Đây là quyết định mới, tặng hình thức này", "This is a new decision to award it"
        )
        yield Question(f"{award}: {earlier}.", answer)
