"""The authority's draft decisions on the yearly awards. Each decision on a title has its own document."""

import sys
from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from services.portal.core.signing.draft_rewards import reward_due, salary_clause, salary_notices
from services.portal.features.conference.minutes import proposing_conference
from services.portal.papers.amounts import amount_with_words
from services.portal.papers.blocks import (
    Annex,
    Block,
    Column,
    DraftingInstruction,
    Grant,
    OfficialDocument,
    Paragraph,
    Table,
)
from services.portal.papers.body import assemble_document, list_with_introduction
from services.portal.papers.dates import to_day
from services.portal.papers.decisions import closing_articles, reward_clause
from services.portal.papers.extracts import as_extract_if_partial
from services.portal.papers.letterheads import as_of_typed_date
from services.portal.papers.meetings import cite_minutes
from services.portal.papers.openings import decision_opening
from services.portal.papers.subjects import YEAR
from services.reporting.read_models.awards.award_queries import Award, decisions_of_day, read_awards
from services.reporting.read_models.awards.progress_queries import read_award_progress
from thidua_server.rules.awards import has_council_approved
from thidua_server.rules.body_names import (
    SHORT_BLANK,
    signer_title_for_organisation,
)
lazy from services.portal.papers.document_data import DocumentData


def decision_codes(data: DocumentData) -> list[str]:
    """Return an identifier for each award decision: the title's code for its first decision, then ``<title>-lan-2`` and so on."""
    return list(_awards_by_decision(data))


def decision_label(data: DocumentData, code: str) -> str:
    """Return the label of an award decision: the award's name, followed by the decision's number or by "not decided yet"."""
    award = _awards_by_decision(data)[code][0]
    return f"{data.formatter.title_or_office_name(award.award)} ({award.decision or data.formatter.t('chưa quyết định', 'not decided yet')})"


def left_out_notes(data: DocumentData) -> Iterator[str]:
    """Say which proposed units a draft leaves out, and why. For the whole year, cover every title."""
    formatter = data.formatter
    for (unit, title), progress in read_award_progress(data.read, data.cycle).awards.items():
        obstacle = progress.obstacle
        if obstacle and (data.about == YEAR or _is_draft_of(data, title)):
            award = formatter.title_or_office_name(title)
            name = data.unit_full_name(unit)
            lead = formatter.t("Không đưa vào dự thảo quyết định", "Left out of the draft decision")
            yield f"{lead} ({award}): {name}, {formatter.t('vì', 'because')} {formatter.label('award obstacle', obstacle)}."


def _is_draft_of(data: DocumentData, title: str) -> bool:
    first = _awards_by_decision(data)[data.about][0]
    return first.award == title and first.progress.is_awaited


def _awards_by_decision(data: DocumentData) -> dict[str, list[Award]]:
    """Group the awards by title and decision, so that a draft decision does not repeat the awards and rewards of an earlier one."""
    titles: dict[str, dict[str | None, list[Award]]] = {}
    listed = read_awards(data.read, data.cycle).with_approved
    for award in sorted(listed, key=lambda award: award.decision_position or sys.maxsize):
        if award.progress.is_awaited or award.state in {"decided", "revoked", "downgraded"}:
            titles.setdefault(award.award, {}).setdefault(award.decision, []).append(award)
    return {
        # A corrected decision moves in the log, so its recipients keep the order of the proposals.
        title if number == 1 else f"{title}-lan-{number}": sorted(awards, key=listed.index)
        for title, decisions in titles.items()
        for number, awards in enumerate(decisions.values(), 1)
        if any(award.progress.is_awaited or award.paid for award in awards)
    }


def build_award_decision(data: DocumentData) -> OfficialDocument:
    """Build a draft decision on one title, with the recipients and their rewards in an annex if there are several."""
    awards = _awards_by_decision(data)[data.about]
    code = awards[0].award
    if awards[0].decided_on:
        data = data.as_of_date(awards[0].decided_on)
    else:
        data = as_of_typed_date(data.as_of_date(_earliest_signing_day(data, awards)))
    title, issuer = data.formatter.title_or_office_name(code), data.other_awarding_body(code)
    due = reward_due(data, code)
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
    if not awards[0].decided_on:
        notices += _conflict_notices(data, code)
    if due and awards[0].reward is None:
        notices += salary_notices(data)
        amount += salary_clause(data)
    total = None if None in rewards else sum(filter(None, rewards))
    if total and len(rewards) > 1:
        amount += f"; tổng cộng {amount_with_words(total)}"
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
    document = assemble_document(
        data,
        f"Quyết định tặng {title}",
        *decision_opening(
            data,
            f"Về việc tặng {title} năm {data.year_label}",
            _proposer(data, awards, issuer),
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
        *_replaced_awards(data, awards),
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
    if awards[0].decision and awards[0].decided_on:
        recorded = decisions_of_day(data.read, data.authority, awards[0].decided_on)
        document = as_extract_if_partial(document, awards[0].decision, len(awards), recorded)
    grants = (
        Grant(award.unit, data.unit_full_name(award.unit), code, reward, is_recorded=award.paid)
        for award, reward in zip(awards, rewards, strict=True)
        if not award.ended_by
    )
    return replace(document, grants=tuple(grants))


def _proposer(data: DocumentData, awards: list[Award], issuer: str | None) -> str:
    """Return who proposed a decision. The log has no proposal for an award that replaces another."""
    is_rejected = any(_was_rejected(data, award) for award in awards)
    # What the authority's own offices rejected, it cannot be assumed to have passed on to a superior.
    is_unknown = is_rejected and issuer not in {None, data.cluster_name}
    if is_unknown or all(award.replaces for award in awards):
        return data.details.line("nguoi-de-nghi", "Theo đề nghị của")
    if not issuer and not is_rejected and _involves_council(data, awards):
        return f"{data.cluster_name} và Hội đồng Thi đua - Khen thưởng"
    if not issuer:
        return data.cluster_name
    if issuer != data.cluster_name:
        return signer_title_for_organisation(data.authority_name).in_full
    if awards[0].proposal_position and (held := proposing_conference(data, awards[0])):
        return f"Hội nghị tại Biên bản {cite_minutes(data, held)}"
    return data.apply_cluster_terms("các đơn vị trong Cụm")


def _was_rejected(data: DocumentData, award: Award) -> bool:
    """Return whether the unit's dossier failed its appraisal, or the council did not approve the award."""
    facts = read_award_progress(data.read, data.cycle).facts
    dossier = facts.dossiers.get(award.unit)
    if dossier and dossier.result == "not-qualified":
        return True
    vote = facts.votes.get((award.unit, award.award))
    return bool(
        vote and facts.regulation and not has_council_approved(vote, facts.regulation.council)
    )


def _involves_council(data: DocumentData, awards: list[Award]) -> bool:
    """Return whether the council has voted on the awards or, for a draft, has yet to."""
    votes = read_award_progress(data.read, data.cycle).facts.votes
    code = awards[0].award
    if awards[0].decision:
        return all((award.unit, code) in votes for award in awards if not award.replaces)
    if data.regulation is None or any(title == code for _, title in votes):
        return True
    return all(title.council for title in data.regulation.titles if title.code == code)


def _replaced_awards(data: DocumentData, awards: list[Award]) -> Iterator[Paragraph]:
    replaced = {(award.unit, award.replaces) for award in awards}
    for old in data.awards:
        if (old.unit, old.award) in replaced:
            title = data.formatter.title_or_office_name(old.award)
            decision = data.formatter.format_decision(old.decision, old.decided_on)
            yield Paragraph(
                f"Hình thức khen thưởng này thay cho {title} đã tặng {data.unit_full_name(old.unit)} ({decision})."
            )


def _earliest_signing_day(data: DocumentData, awards: list[Award]) -> date:
    """Return the day of a draft's last proposal or council vote, because the judge refuses an earlier decision."""
    votes = read_award_progress(data.read, data.cycle).facts.votes
    days = [to_day(award.proposed) for award in awards if award.proposed]
    pairs = ((award.unit, award.award) for award in awards)
    days += [votes[pair].held_on for pair in pairs if pair in votes]
    return max(days)


def _conflict_notices(data: DocumentData, title: str) -> Iterator[DraftingInstruction]:
    """Warn if the judge would accept each award of a draft, but not all of them together with the other drafts."""
    progress = read_award_progress(data.read, data.cycle)
    units = progress.awaited_units(title)
    name = data.formatter.title_or_office_name
    places = progress.facts.places_left(title)
    if places is not None and len(units) > places:
        yield DraftingInstruction(
            f"Dự thảo có {len(units)} tập thể, vượt số lượng còn được tặng {name(title)} là {places}. "
            "Phải bớt tập thể hoặc điều chỉnh số lượng trước khi ký."
        )
    for unit in data.sort_as_listed(units):
        if other := progress.competing_title(unit, title):
            yield DraftingInstruction(
                f"{data.unit_full_name(unit)} cũng có tên trong dự thảo quyết định tặng {name(other)}. "
                "Hai hình thức này không được tặng cùng năm; chỉ giữ đơn vị trong một quyết định."
            )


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
