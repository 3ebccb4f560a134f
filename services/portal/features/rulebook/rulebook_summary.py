"""A rulebook's rules on voting, ties and eligibility in plain words, for a user who is about to sign or apply them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.core.forms.thresholds import format_proportion

if TYPE_CHECKING:
    from services.portal.core.rendering.formatting import Formatter
    from thidua.contracts.rulebook import Question, Requirements
    from thidua.contracts.units import RulebookAdoptedV4


def describe_threshold(question: Question, formatter: Formatter) -> str:
    """Describe in words the share of votes that a nominee needs, and the total from which it is calculated."""
    share = format_proportion(question.threshold.model_dump(), english=formatter.english)
    base = formatter.label("base", question.base)
    return formatter.t(f"Cần đạt {share} {base}", f"A nominee needs {share} of {base}")


def summarise_rulebook(rulebook: RulebookAdoptedV4, formatter: Formatter) -> list[tuple[str, str]]:
    """Return a label and a sentence for the quorum, each question, the tie-break rules and the requirements."""
    t, voting = formatter.t, rulebook.voting
    quorum = format_proportion(voting.quorum.model_dump(), english=formatter.english)
    rows = [
        (t("Số đơn vị dự họp", "Quorum"), t(f"{quorum} số thành viên", f"{quorum} of the members"))
    ]
    for question in voting.questions:
        places = question.places or t("không giới hạn", "no limit")
        method = (
            t("giơ tay hoặc bỏ phiếu", "by hands or ballot")
            if question.about in rulebook.by_hands
            else t("bỏ phiếu", "by ballot")
        )
        text = f"{describe_threshold(question, formatter)}; {t('số lượng', 'places')}: {places}; {method}"
        rows.append((formatter.title_or_office_name(question.about), text))
    ties = [
        f"{formatter.label('tie', rule.by)} {rule.group or ''}".strip() for rule in rulebook.ties
    ]
    return [
        *rows,
        (
            t("Khi bằng điểm, xét lần lượt", "In a tie, in this order"),
            "; ".join(ties) or formatter.label("tie", "equal"),
        ),
        (
            t("Điều kiện xét danh hiệu", "Requirements for a title"),
            _describe_requirements(rulebook.requirements, formatter),
        ),
    ]


def _describe_requirements(required: Requirements, formatter: Formatter) -> str:
    t, months = formatter.t, required.minimum_months
    total = formatter.points(str(required.minimum_total or 0))
    conditions = {
        t("đã đăng ký", "registered"): required.registration,
        t("đã ký giao ước", "signed the pledge"): required.pledge,
        t("có xếp hạng", "ranked"): required.ranking,
        t("không bị tạm dừng xét", "not suspended"): required.not_suspended,
        t(f"đạt từ {total} điểm", f"at least {total} points"): required.minimum_total,
        t(f"đủ {months} tháng", f"at least {months} months"): months,
    }
    return "; ".join(text for text, applies in conditions.items() if applies) or t(
        "không có", "none"
    )
