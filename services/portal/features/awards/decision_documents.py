"""The authority's draft decisions on the yearly awards. Each decision on a title has its own document."""

from __future__ import annotations

import sys
from datetime import date
from typing import TYPE_CHECKING

from services.ballots.queries import reward_amount
from services.portal.core.documents.amounts import amount_with_words
from services.portal.core.documents.blocks import (
    SHORT_BLANK,
    Annex,
    Column,
    DraftingInstruction,
    Paragraph,
    Table,
)
from services.portal.core.documents.body import assemble_document, list_with_introduction
from services.portal.core.documents.decisions import closing_articles, reward_clause
from services.portal.core.documents.letterheads import signing_day
from services.portal.core.documents.meetings import cite_minutes
from services.portal.core.documents.openings import decision_opening
from services.portal.core.documents.signers import signer_title_for_organisation
from services.portal.core.ledger.base_salary import unrecorded_salary
from services.portal.features.conference.minutes import proposing_conference
from services.reporting.projections.rulebook.rules import salaries
from thidua.clock import local_day
from thidua.text import display_date

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.documents.blocks import Block, OfficialDocument
    from services.portal.core.documents.document_data import DocumentData
    from services.reporting.projections.awards.award_queries import Award


def decision_codes(data: DocumentData) -> list[str]:
    """Return an identifier for each award decision: the title's code for its first decision, then ``<title>-lan-2`` and so on."""
    return list(_awards_by_decision(data))


def decision_label(data: DocumentData, code: str) -> str:
    """Return the label of an award decision: the award's name, followed by the decision's number or by "not decided yet"."""
    award = _awards_by_decision(data)[code][0]
    return f"{data.formatter.title_or_office_name(award.award)} ({award.decision or data.formatter.t('chưa quyết định', 'not decided yet')})"


def _awards_by_decision(data: DocumentData) -> dict[str, list[Award]]:
    """Group the awards by title and decision, so that a draft decision does not repeat the awards and rewards of an earlier one."""
    titles: dict[str, dict[str | None, list[Award]]] = {}
    for award in sorted(data.awards, key=lambda award: award.decision_position or sys.maxsize):
        if award.state != "refused":
            titles.setdefault(award.award, {}).setdefault(award.decision, []).append(award)
    return {
        # A corrected decision moves in the log, so its recipients keep the order of the proposals.
        title if number == 1 else f"{title}-lan-{number}": sorted(awards, key=data.awards.index)
        for title, decisions in titles.items()
        for number, awards in enumerate(decisions.values(), 1)
        if any(award.state in ("proposed", "decided") for award in awards)
    }


def build_award_decision(data: DocumentData) -> OfficialDocument:
    """Build a draft decision on one title, with the recipients and their rewards in an annex if there are several."""
    awards = _awards_by_decision(data)[data.about]
    code = awards[0].award
    data = data.as_of_date(awards[0].decided_on or awards[-1].proposed)
    if not awards[0].decided_on:
        data = _as_of_typed_date(data)
    title, issuer = data.formatter.title_or_office_name(code), data.other_awarding_body(code)
    due = _reward_due(data, code)
    # A regulation without an amount has the multiple 0, which says nothing about what the law grants.
    rewards = [(due if award.reward is None else award.reward) or None for award in awards]
    if not all(rewards):
        typed = data.details.amount("tien-thuong", "Tiền thưởng mỗi tập thể (0 nếu không có)")
        rewards = [reward or typed for reward in rewards]
    is_unpaid = all(reward == 0 for reward in rewards)
    amount = "theo danh sách kèm theo"
    if len(set(rewards)) == 1:
        amount = f"là {reward_clause(rewards[0])}"
    notices = data.unknown_issuer_notices([code])
    if due and awards[0].reward is None:
        notices += _salary_notices(data)
        # The salary may rise between the proposal and the signature.
        amount += f", theo mức lương cơ sở {data.formatter.number(_base_salary(data))} đồng"
    total = None if None in rewards else sum(filter(None, rewards))
    if total and len(rewards) > 1:
        amount += f"; tổng cộng {amount_with_words(total)}"
    proposer = f"{data.cluster_name} và Hội đồng Thi đua - Khen thưởng"
    if issuer == data.cluster_name:
        held = proposing_conference(data, awards[0])
        proposer = (
            f"Hội nghị tại Biên bản {cite_minutes(data, held)}"
            if held
            else data.apply_cluster_terms("các đơn vị trong Cụm")
        )
    elif issuer:
        proposer = signer_title_for_organisation(data.authority_name).in_full
    ended = (
        f"{data.unit_full_name(award.unit)}: {data.formatter.label('award state', award.state)} ({award.ended_by})"
        for award in awards
        if award.ended_by
    )
    recipients = f"{len(awards):02} tập thể thuộc {data.cluster_name} (có danh sách kèm theo)"
    about = f"Các tập thể được tặng {title} năm {data.year_label}"
    annex: tuple[Block, ...] = (
        Annex("DANH SÁCH", about, "Quyết định"),
        _recipient_table(data, awards, rewards, total),
    )
    if len(awards) == 1:
        recipients, annex = (
            f"{data.unit_full_name(awards[0].unit)}, thuộc {data.cluster_name}",
            (),
        )
    return assemble_document(
        data,
        f"Quyết định tặng {title}",
        *decision_opening(
            data,
            f"Về việc tặng {title} năm {data.year_label}",
            proposer,
            issuer,
            awards[0].decision,
            awards[0].decided_on,
        ),
        *notices,
        Paragraph(
            f"Tặng {title} cho {recipients}, "
            f"đã có thành tích xuất sắc trong phong trào thi đua năm {data.year_label}.",
            "Điều 1.",
        ),
        *closing_articles(
            data,
            issuer,
            None
            if is_unpaid
            else f"Tiền thưởng {'cho mỗi tập thể' if annex else 'kèm theo'} {amount}",
            f"Thủ trưởng các đơn vị có liên quan và {'các ' if annex else ''}tập thể",
            *([] if issuer == data.cluster_name else [data.cluster_name]),
        ),
        *annex,
        *list_with_introduction(Paragraph("Thay đổi sau ngày ký:"), ended),
    )


def _as_of_typed_date(data: DocumentData) -> DocumentData:
    """Move a draft forward to its typed date of signing, which decides the salary and the law."""
    typed = signing_day(data.details)
    if typed and typed > data.document_date:
        return data.as_of_date(typed)
    return data


def _salary_notices(data: DocumentData) -> Iterator[DraftingInstruction]:
    """Warn of a salary that is not recorded, or that began after the date that gives the draft's amounts."""
    recorded = _salaries(data)
    today = local_day(data.latest_entry_time)
    missing = unrecorded_salary(recorded, data.document_date) or unrecorded_salary(recorded, today)
    if missing:
        yield DraftingInstruction(missing.warning.vi)
    for since, amount in recorded:
        if data.document_date < since <= today and amount != _base_salary(data):
            yield DraftingInstruction(
                f"Nếu quyết định ký từ ngày {display_date(since)} thì phải tính lại tiền thưởng "
                f"theo mức lương cơ sở {data.formatter.number(amount)} đồng."
            )


def _salaries(data: DocumentData) -> list[tuple[date, int]]:
    rows = data.read.rows(salaries, authority=data.authority)
    return [(date.fromisoformat(row["valid_from"]), row["amount"]) for row in rows]


def _base_salary(data: DocumentData) -> int | None:
    day = data.document_date
    return next((amount for since, amount in _salaries(data)[::-1] if since <= day), None)


def _reward_due(data: DocumentData, code: str) -> int | None:
    """Return the reward for a title on the document's date, or ``None`` if the log lacks a figure for it."""
    rules, salary = data.regulation, _base_salary(data)
    if rules is None or not salary:
        return None
    title = next((item for item in rules.titles if item.code == code), None)
    return reward_amount(title, salary, rules.reward_step) if title else None


def _recipient_table(
    data: DocumentData, awards: list[Award], rewards: list[int | None], total: int | None
) -> Table:
    def amount(reward: int | None) -> str:
        return SHORT_BLANK if reward is None else data.formatter.number(reward)

    rows: list[tuple[str, ...]] = [
        (f"{number}", data.unit_full_name(award.unit), amount(reward))
        for number, (award, reward) in enumerate(zip(awards, rewards, strict=True), 1)
    ]
    rows.append(("", "Tổng cộng", amount(total)))
    columns: tuple[Column, ...] = (
        Column("TT", 12, figures=True),
        Column("Đơn vị", 104),
        Column("Tiền thưởng (đồng)", 44, figures=True),
    )
    if total == 0:
        columns, rows = (columns[0], Column("Đơn vị", 148)), [row[:2] for row in rows[:-1]]
    return Table("Danh sách được tặng", columns, tuple(rows), total != 0, is_introduced=True)
