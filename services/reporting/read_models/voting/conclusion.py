"""Sentences that describe a ballot's outcome, shared by the pages, the minutes and mail."""

from collections.abc import Callable
from typing import Protocol

from thidua.words.plurals import format_count, noun_for
lazy from services.reporting.read_models.voting.ballot_queries import Ballot
lazy from services.reporting.read_models.voting.ties import Tie


class Wording(Protocol):
    """The part of the page formatter that these sentences need."""

    def t(self, vi: str, en: str, /) -> str: ...

    def label(self, group: str, code: str | None, /) -> str: ...


def describe_ballot_outcome(
    ballot: Ballot, formatter: Wording, name_of: Callable[[str], str], title: str = ""
) -> str:
    """
    Describe a ballot's outcome: who won, how any tie was broken and what happens next.

    The callback *name_of* returns a unit's name. Minutes pass the *title* or office, which their conclusion names.
    """

    def join_unit_names(codes: list[str]) -> str:
        names = [name_of(code) for code in codes]
        return ("; " if any("," in name for name in names) else ", ").join(names)

    sentences = [_describe_winners(ballot, formatter, name_of, title)]
    if ballot.tie_by:
        by = formatter.label("tie", ballot.tie_by)
        sentences.append(
            formatter.t(f"Bằng phiếu, phân định theo {by}.", f"A tie, decided by {by}.")
        )
    if ballot.tie is not None:
        sentences.append(_describe_tie(ballot.tie, formatter, join_unit_names))
    elif ballot.next == "empty":
        sentences.append(formatter.t("Vị trí còn lại để khuyết.", "The places left stay empty."))
    elif ballot.next and ballot.next != "done":
        following = formatter.label("next", ballot.next)
        sentences.append(formatter.t(f"Tiếp theo: {following}.", f"Next: {following}."))
    if ballot.revote:
        among, why = (
            join_unit_names([unit for unit in ballot.nominees if unit in ballot.revote["among"]]),
            formatter.label("revote", ballot.revote["reason"]),
        )
        sentences.append(
            formatter.t(
                f"Bỏ phiếu lại giữa: {among} ({why}).", f"To be voted again among: {among} ({why})."
            )
        )
    return " ".join(sentences)


def describe_vote_threshold(ballot: Ballot, formatter: Wording) -> str:
    """Describe how many votes a nominee needs and how many winners the ballot can have."""
    share = str(ballot.share).replace("≥ ", "từ ").replace("> ", "trên ")
    base = formatter.label("base", ballot.base_of)
    places = "số lượng bầu" if ballot.about in {"chair", "deputy"} else "số lượng đề nghị"
    if ballot.tie_round:
        return formatter.t(
            "Bỏ phiếu lại giữa các đơn vị bằng phiếu, đều đã đủ tỷ lệ: vòng này không áp dụng tỷ lệ, "
            f"chọn theo số phiếu tán thành từ cao xuống thấp; {places}: {ballot.places}",
            "A re-vote among tied nominees that had all reached the threshold: no threshold applies, "
            f"and the most votes win; places: {ballot.places}",
        )
    return formatter.t(
        f"Tỷ lệ cần đạt: {share} {base} ({ballot.needed}/{ballot.base} phiếu); {places}: {ballot.places}",
        f"Threshold: {ballot.share} of {ballot.base} ({base}), that is {format_count(ballot.needed or 0, 'vote')}; places: {ballot.places}",
    )


def _describe_winners(
    ballot: Ballot, formatter: Wording, name_of: Callable[[str], str], title: str
) -> str:
    if ballot.passed:
        received = {code: ballot.votes[code] for code in ballot.passed}
        listed = "; ".join(
            f"{name_of(code)} ({votes} {formatter.t('phiếu', noun_for(votes, 'vote'))})"
            for code, votes in received.items()
        )
        if title:
            won = f"{'trúng cử' if ballot.about in {'chair', 'deputy'} else 'được đề nghị tặng'} {title}"
            is_one = len(ballot.passed) == 1
            return f"Đơn vị {won}: {listed}." if is_one else f"Các đơn vị {won} gồm: {listed}."
        return formatter.t(f"Đạt: {listed}.", f"Passed: {listed}.")
    enough = 1 if ballot.tie_round else ballot.needed or 1
    dropped = [code for code in ballot.nominees if ballot.votes.get(code, 0) >= enough]
    if not ballot.reached and dropped:
        names = "; ".join(map(name_of, dropped))
        return formatter.t(
            f"Không đơn vị nào trúng cử: {names} đủ số phiếu nhưng không còn đủ điều kiện giữ chức danh này.",
            f"Nobody was elected: {names} had enough votes, but can no longer hold this office.",
        )
    if not ballot.reached and ballot.tie_round:
        return formatter.t("Không đơn vị nào có phiếu tán thành.", "Nobody received a vote.")
    if not ballot.reached:
        return formatter.t("Không đơn vị nào đủ tỷ lệ cần đạt.", "Nobody reached the threshold.")
    if ballot.revote or ballot.tie is not None:
        return formatter.t(
            "Bỏ phiếu chưa chọn được đơn vị nào.", "The votes have chosen nobody yet."
        )
    return formatter.t("Không đơn vị nào đạt.", "Nobody was chosen.")


def _describe_tie(tie: Tie, formatter: Wording, join_unit_names: Callable[[list[str]], str]) -> str:
    """Describe a tie: the tied units, and who has broken it or must break it."""
    among = join_unit_names(tie.among)
    equal = formatter.t(
        f"{among} bằng phiếu và đồng hạng, còn {tie.places} vị trí",
        f"{among} are equal in votes and rank, with {format_count(tie.places, 'place')} left",
    )
    if tie.chosen:
        chosen = join_unit_names(tie.chosen)
        if tie.left_to == "lots":
            return formatter.t(
                f"{equal}: bốc thăm tại hội nghị, chọn được {chosen}.",
                f"{equal}: lots drawn at the conference chose {chosen}.",
            )
        if tie.conference:
            return formatter.t(
                f"{equal}: hội nghị chọn {chosen}.", f"{equal}: the conference chose {chosen}."
            )
        return formatter.t(
            f"{equal}: Cụm trưởng và Cụm phó chọn {chosen}.",
            f"{equal}: chair and deputy chose {chosen}.",
        )
    if tie.left_to == "lots":
        return formatter.t(
            f"{equal}: chờ bốc thăm tại hội nghị.",
            f"{equal}: lots are to be drawn at the conference.",
        )
    if tie.left_to == "conference":
        return formatter.t(
            f"{equal}: chờ hội nghị quyết định.", f"{equal}: the conference is to decide."
        )
    return formatter.t(
        f"{equal}: quy chế không nêu ai quyết định nên để khuyết.",
        f"{equal}: the rulebook names nobody who decides, so they stay empty.",
    )
