"""What the signer of a decision on staff titles must confirm, because nobody has entered it."""

from collections.abc import Iterator
from typing import Final

from services.portal.core.signing.findings import Question
lazy from services.portal.staff_honours.sitting import Sitting

_MAX_NAMES_SHOWN: Final = 20


def ask_before_signing(sitting: Sitting) -> Iterator[Question]:
    """Ask about the conditions that come from the template, and about those who miss a title for lack of data."""
    t = sitting.request.formatter.t
    if titles := [title for title in sitting.rules.titles if title.unverified]:
        listed = ", ".join(
            title.short
            if title.votes is None
            else f"{title.short} ({title.votes}% {t('phiếu Hội đồng', 'of the council')})"
            for title in titles
        )
        yield Question(
            t(
                f"Tiêu chuẩn và mức thưởng của các danh hiệu sau là mẫu, chưa đối chiếu với văn bản hiện hành: {listed}.",
                f"The conditions and rewards of these titles are a template that was not checked against the texts in force: {listed}.",
            ),
            t(
                "Tôi đã đối chiếu, và chúng đúng với quy chế của cơ quan",
                "I have compared them, and they agree with our regulation",
            ),
        )
    if rows := sitting.unknown_rows:
        names = ", ".join(row.record.name for row in rows[:_MAX_NAMES_SHOWN])
        end = "…" if rows[_MAX_NAMES_SHOWN:] else "."
        yield Question(
            t(
                f"Thiếu số liệu nên chưa xét được một số danh hiệu của: {names}{end}",
                f"Some titles are unknown for lack of data, and are not given to: {names}{end}",
            ),
            t("Quyết định này không tặng các danh hiệu đó", "This decision omits those titles"),
        )
