"""The check for awards that carry no money because their title has no reward multiple."""

from collections.abc import Iterator

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.rendering.fragments import element, join
from services.portal.core.signing.findings import Question
from thidua.contracts.ballots import AwardDecidedV2, AwardDowngraded
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_rewards(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about each title that is conferred without money. The log holds a blank multiple as zero."""
    for event, award in rehearsed.all_of(AwardDecidedV2):
        if award.reward == 0:
            yield _ask_about_title(rehearsed.request, event.subject, award.award)
    for event, lesser in rehearsed.all_of(AwardDowngraded):
        if lesser.reward == 0:
            yield _ask_about_title(rehearsed.request, event.subject, lesser.to)


def _ask_about_title(request: DeskRequest, cycle: str, code: str) -> Question:
    formatter = request.formatter.for_cycle(cycle)
    t, title = formatter.t, formatter.title_or_office_name(code)
    text = t(
        f"{title}: tiền thưởng là 0 đồng, vì chưa có hệ số tiền thưởng. Nếu có tiền thưởng, trước khi ký hãy ",
        f"{title}: the reward is 0 đồng, because the title has no reward multiple. If it carries money, first ",
    )
    link = element(
        "a",
        t(
            "ghi “Hệ số tiền thưởng” ở thẻ Quy chế, bảng Danh hiệu",
            "enter its “Reward multiple” in the rulebook's table of titles",
        ),
        href=f"{formatter.root}{ROOT}/{request.code}/nam/{cycle}/quy-che",
    )
    answer = t(f"{title} không kèm tiền thưởng", f"{title} carries no money")
    return Question(join(text, link, "."), answer)
