"""What a ballot came to, in sentences that the page, the minutes and the paper share."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.portal.rendering.speech import Speech
    from services.reporting.projections.ballot_queries import Ballot
    from services.reporting.projections.ties import Tie


def conclusion(one: Ballot, say: Speech, called: Callable[[str], str]) -> str:
    """Who passed, what decided between equals, and what is still to come; units as *called*."""

    def units(codes: list[str]) -> str:
        return ", ".join(called(code) for code in codes)

    told = [_passed(one, say, called)]
    if one.tie_by:
        by = say.word("tie", one.tie_by)
        told.append(say.t(f"Bằng phiếu, phân định theo {by}.", f"A tie, decided by {by}."))
    if one.tie is not None:
        told.append(_tie(one.tie, say, units))
    elif one.next == "empty":
        told.append(say.t("Vị trí còn lại để khuyết.", "The places left stay empty."))
    elif one.next and one.next != "done":
        following = say.word("next", one.next)
        told.append(say.t(f"Tiếp theo: {following}.", f"Next: {following}."))
    if one.revote:
        among, why = units(one.revote["among"]), say.word("revote", one.revote["reason"])
        told.append(
            say.t(
                f"Bỏ phiếu lại giữa: {among} ({why}).", f"To be voted again among: {among} ({why})."
            )
        )
    return " ".join(told)


def threshold(one: Ballot, say: Speech) -> str:
    """How many votes were needed, and for how many places."""
    share = str(one.share).replace("≥ ", "từ ").replace("> ", "trên ")
    base = say.word("base", one.base_of)
    places = "số lượng bầu" if one.about in {"chair", "deputy"} else "số lượng đề nghị"
    return say.t(
        f"Tỷ lệ cần đạt: {share} {base} ({one.needed}/{one.base} phiếu); {places}: {one.places}",
        f"Threshold: {one.share} of {one.base} ({base}), that is {one.needed} votes; places: {one.places}",
    )


def _passed(one: Ballot, say: Speech, called: Callable[[str], str]) -> str:
    if one.passed:
        votes = say.t("phiếu", "votes")
        listed = "; ".join(f"{called(code)} ({one.votes[code]} {votes})" for code in one.passed)
        return say.t(
            f"Đạt, theo số phiếu rồi đến xếp hạng: {listed}.",
            f"Passed, by votes and then by rank: {listed}.",
        )
    if not one.reached:
        return say.t("Không đơn vị nào đủ tỷ lệ cần đạt.", "Nobody reached the threshold.")
    if one.revote or one.tie is not None:
        return say.t("Bỏ phiếu chưa chọn được đơn vị nào.", "The votes have chosen nobody yet.")
    return say.t("Không đơn vị nào đạt.", "Nobody was chosen.")


def _tie(tie: Tie, say: Speech, units: Callable[[list[str]], str]) -> str:
    """Between whom the places are open, or who decided for whom."""
    among = units(tie.among)
    equal = say.t(
        f"{among} bằng phiếu và đồng hạng, còn {tie.places} vị trí",
        f"{among} are equal in votes and rank, with {tie.places} places left",
    )
    if tie.chosen:
        chosen = units(tie.chosen)
        if tie.conference:
            return say.t(
                f"{equal}: hội nghị chọn {chosen}.", f"{equal}: the conference chose {chosen}."
            )
        return say.t(
            f"{equal}: Cụm trưởng và Cụm phó chọn {chosen}.",
            f"{equal}: chair and deputy chose {chosen}.",
        )
    if tie.left_to == "lots":
        return say.t(
            f"{equal}: chờ bốc thăm tại hội nghị.",
            f"{equal}: lots are to be drawn at the conference.",
        )
    if tie.left_to == "conference":
        return say.t(f"{equal}: chờ hội nghị quyết định.", f"{equal}: the conference is to decide.")
    return say.t(
        f"{equal}: quy chế không nêu ai quyết định nên để khuyết.",
        f"{equal}: the rulebook names nobody who decides, so they stay empty.",
    )
