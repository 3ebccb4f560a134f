"""The minutes of a conference, in the form that Nghị định 30/2020/NĐ-CP, Phụ lục III prescribes."""

import sys
from dataclasses import replace
from datetime import timedelta
from typing import Final, NamedTuple

from services.portal.features.conference.documents import find_conference
from services.portal.features.conference.minutes_votes import (
    describe_ballot,
    is_election,
    question_name,
    winners,
)
from services.portal.features.pledge.documents import signed_targets_table
from services.portal.features.scoring.documents import left_out_notes, ranking_notes, ranking_table
from services.portal.papers.blocks import (
    Block,
    BulletList,
    Heading,
    OfficialDocument,
    Paragraph,
    Subheading,
)
from services.portal.papers.body import (
    assemble_document,
    list_with_introduction,
    split_paragraphs,
)
from services.portal.papers.dates import format_time, to_day
from services.portal.papers.meetings import (
    conference_place,
    conference_role,
    conference_start,
    describe_attendance_change,
    held_at,
    time_of,
)
from services.portal.papers.openings import cluster_document_opening
from services.portal.papers.signatures import signature_block
from services.reporting.read_models.conference.attendance import Sitting, list_sittings
from services.reporting.read_models.conference.conference_records import read_vote_records
from services.reporting.read_models.conference.conferences import (
    Conference,
    conferences,
    list_conferences,
)
from services.reporting.read_models.conference.standing import read_meeting_kinds
from services.reporting.read_models.log.corrections import item_events
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.scoring.ranking import Ranking, find_ranking
from services.reporting.read_models.voting.ballot_queries import (
    Ballot,
    list_ballots,
)
from services.reporting.read_models.voting.outdated import list_ballot_annulments
from thidua.contracts.ballots import ConferenceClosed
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.read_models.awards.award_queries import Award

SCORES_TITLE: Final = "Chấm điểm, xếp hạng thi đua"


class _AgendaItem(NamedTuple):
    """One matter that a conference dealt with, and the conference's conclusion on it."""

    title: str
    blocks: list[Block]
    conclusions: list[str]


def conference_minutes(data: DocumentData) -> OfficialDocument | None:
    """Build the minutes: attendance, discussion, ranking, votes, elections, pledge and conclusions."""
    conference = find_conference(data)
    if conference is None or conference.opened is None:
        return None
    is_live = not conference.recorded_afterwards
    began = held_at(conference)
    ballots = _ballots_as_held(data)
    data = data.as_of_date(began, next((b.rulebook for b in ballots if b.rulebook), None))
    entries = _log_positions_during_conference(data)
    items = [
        _discussion_agenda_item(data, conference),
        _scores_agenda_item(data, conference, entries),
        _awards_agenda_item(data, conference, [b for b in ballots if not is_election(b)], entries),
        _elections_agenda_item(data, [b for b in ballots if is_election(b)]),
        _pledge_agenda_item(data, conference),
    ]
    items = [item for item in items if item.blocks]
    ended = (
        format_time(conference.closed)
        if is_live and conference.closed
        else f"{time_of(data, 'ket-thuc', 'Giờ kết thúc')} cùng ngày"
    )
    occasion = {
        "year-end": "Hội nghị tổng kết" if conference.ranking_approved else "Hội nghị",
        "by-election": "Hội nghị bầu bổ sung lãnh đạo",
    }[read_meeting_kinds(data.read, data.cycle)[conference.conference]]
    subject = f"{occasion} {data.cluster_name} năm {data.year_label}"
    return assemble_document(
        data,
        "Biên bản hội nghị",
        *cluster_document_opening(data, "BB", "BIÊN BẢN", subject, dated=True),
        Heading("I. Thời gian, địa điểm, thành phần"),
        Paragraph(f"1. Thời gian bắt đầu: {_describe_start(data, conference)}."),
        Paragraph(f"2. Địa điểm: {conference_place(data, conference)}."),
        *_attendance_blocks(data, conference, ballots),
        Heading("II. Nội dung hội nghị"),
        *list_with_introduction(
            Paragraph("Hội nghị làm việc theo chương trình sau:"), conference.agenda
        ),
        *(
            block
            for number, item in enumerate(items, 1)
            for block in (Subheading(f"{number}. {item.title}"), *item.blocks)
        ),
        Heading("III. Kết luận"),
        *_conclusion_blocks(data, conference, items),
        Paragraph(
            f"Hội nghị kết thúc vào {ended}. Biên bản đã được đọc lại trước Hội nghị và được thông qua./."
        ),
        *signature_block(
            conference_role(data, "thu-ky")[1],
            conference_role(data, "chu-tri")[1],
            recipients=(f"{data.authority_name} (để báo cáo)", data.all_members_phrase),
        ),
    )


def _describe_start(data: DocumentData, conference: Conference) -> str:
    """Name the start of a conference, and its resumption if it was adjourned."""
    if conference.resumed is None:
        return conference_start(data, held_at(conference))
    first = conference_start(data, conference.starts)
    return f"{first}; sau khi tạm hoãn, họp lại vào {conference_start(data, conference.resumed)}"


def _ballots_as_held(data: DocumentData) -> list[Ballot]:
    """
    Return the conference's ballots. A count that was entered again takes the place of the one that it corrects.

    The conference held that vote once, so the earlier count has no figures here. It is mentioned if it was
    annulled during the session; the note of corrections shows a later annulment.
    """
    held = [b for b in list_ballots(data.read, data.cycle) if b.conference == data.about]
    recorded = read_vote_records(data.read, data.cycle)
    ordered: list[Ballot] = []
    replaced: set[str] = set()
    for ballot in held:
        same = [
            other
            for other in ordered
            if other.about == ballot.about and other.ballot not in replaced
        ]
        mistaken = [other for other in same if other.annulled and other.ballot in recorded]
        if ballot.ballot in recorded and (mistaken or (same and ballot.previous)):
            ordered.insert(ordered.index(same[-1]) + 1, ballot)
            replaced.update(other.ballot for other in mistaken)
        else:
            ordered.append(ballot)
    mentioned = _annulled_in_session(data)
    described = []
    for ballot in ordered:
        if ballot.ballot not in replaced:
            described.append(ballot)
        elif ballot.ballot in mentioned:
            described.append(replace(ballot, valid=None))
    return described


def written_at(data: DocumentData) -> int:
    """Return the log position from which the minutes count as written, or 0 while the conference is in session."""
    row = data.read.first(conferences, cycle=data.cycle, conference=data.about)
    conference = find_conference(data)
    if row is None or conference is None:
        return 0
    closing_key = f"{ConferenceClosed.word()} conference={data.about}"
    closings = data.read.values(item_events, "position", subject=data.cycle, item=closing_key)
    if closings or row["closed_at"]:
        return int(min((at for (at,) in closings), default=row["closed_at"]))
    return int(row["opened_at"]) if conference.recorded_afterwards else 0


def _annulled_in_session(data: DocumentData) -> set[str]:
    conference = find_conference(data)
    if conference is None or conference.recorded_afterwards:
        # The hall never saw a mistake that was made in copying its papers.
        return set()
    end = written_at(data) or sys.maxsize
    rows = list_ballot_annulments(data.read, data.cycle)
    return {row["ballot"] for row in rows if row["position"] < end}


def proposing_conference(data: DocumentData, award: Award) -> Conference | None:
    """Return the conference whose minutes record the proposal of an award."""
    voted = {b.ballot: b.conference for b in list_ballots(data.read, data.cycle)}
    for conference in reversed(list_conferences(data.read, data.cycle)):
        if conference.opened and (
            voted[award.ballot] == conference.conference
            if award.ballot
            else (award.proposal_position or 0)
            in _log_positions_during_conference(replace(data, about=conference.conference))
        ):
            return conference
    return None


def _log_positions_during_conference(data: DocumentData) -> range:
    """Return the range of log positions between the events that convened and closed the conference."""
    [row] = data.read.rows(conferences, cycle=data.cycle, conference=data.about)
    return range(row["position"] or row["opened_at"], row["closed_at"] or sys.maxsize)


def _attendance_lines(data: DocumentData, sitting: Sitting) -> list[str]:
    conference = sitting.conference
    attending = data.sort_as_listed([*conference.present, *conference.remote])
    total = len(attending) + len(conference.absent)
    if not total:
        lines = [
            f"Đại diện các đơn vị thành viên: {data.details.line('du-hop', 'Các đơn vị dự họp')}"
        ]
    else:
        lines = [
            f"Đại diện {len(attending)}/{total} đơn vị thành viên: {data.join_unit_names(attending) or 'không'}",
        ]
    if conference.remote:
        lines.append(f"Dự trực tuyến: {data.join_short_names(conference.remote)}")
    if conference.absent:
        lines.append(f"Vắng mặt: {data.join_unit_names(data.sort_as_listed(conference.absent))}")
    return lines + [describe_attendance_change(data, change) for change in sitting.changes]


def _sitting_heading(data: DocumentData, sitting: Sitting) -> Paragraph:
    if sitting.resumed is None:
        return Paragraph("Trước khi tạm hoãn:")
    return Paragraph(f"Khi họp lại vào {conference_start(data, sitting.resumed)}:")


def _attendance_blocks(
    data: DocumentData, conference: Conference, ballots: list[Ballot]
) -> list[Block]:
    sittings = list_sittings(data.read, data.cycle, conference)
    blocks: list[Block] = [Paragraph("3. Thành phần tham dự:")]
    for earlier in sittings[:-1]:
        blocks += [
            _sitting_heading(data, earlier),
            BulletList(tuple(_attendance_lines(data, earlier))),
        ]
    if len(sittings) > 1:
        blocks.append(_sitting_heading(data, sittings[-1]))
    lines = _attendance_lines(data, sittings[-1])
    attendances = [one.conference for one in sittings]
    attending = {unit for one in attendances for unit in (*one.present, *one.remote)}
    is_listed = bool(attending or attendances[-1].absent)
    counted = (ballot for ballot in ballots if ballot.state == "decided")
    voters = max(((one.participants or 0) - (one.written or 0) for one in counted), default=0)
    if is_listed and voters > len(attending):
        lines.append(
            f"Danh sách trên được ghi sau khi biểu quyết; đã có {voters} đơn vị biểu quyết"
        )
    presiding = f", {data.unit_full_name(conference.presiding)}" if conference.presiding else ""
    officers = data.officers
    # The day's officers include the chair whom this meeting elected, who did not open it as such.
    if any(one.about == "chair" and one.for_year in {None, data.year} for one in ballots):
        officers = acting_officers(data.read, data.cycle, data.document_date - timedelta(days=1))
    if conference.chair_absent:
        presiding += f" ({data.apply_cluster_terms('thay Cụm trưởng')}: {conference.chair_absent})"
    elif conference.presiding == officers.chair and officers.is_deputising:
        presiding += data.apply_cluster_terms(", Cụm phó")
    elif conference.presiding == officers.chair:
        presiding += data.apply_cluster_terms(", Cụm trưởng")
    if guests := data.details.line("dai-bieu", "Đại biểu mời", ""):
        lines.append(f"Đại biểu mời: {guests}")
    return [
        *blocks,
        BulletList(tuple(lines)),
        Paragraph(f"4. Chủ trì: {conference_role(data, 'chu-tri')[0]}{presiding}."),
        Paragraph(f"5. Thư ký: {conference_role(data, 'thu-ky')[0]}."),
    ]


def _discussion_agenda_item(data: DocumentData, conference: Conference) -> _AgendaItem:
    label = "Ý kiến của các đại biểu"
    said = conference.discussion or f"{label}: {data.details.text('thao-luan', label)}"
    blocks: list[Block] = [*split_paragraphs(said)]
    if conference.adjourned_reason:
        blocks.append(Paragraph(f"Hội nghị có tạm hoãn. Lý do: {conference.adjourned_reason}"))
    return _AgendaItem("Thảo luận", blocks, [])


def _agreed_ranking(data: DocumentData, conference: Conference) -> Ranking | None:
    version = conference.ranking_approved or conference.ranking_accepted
    if not version:
        return None
    return find_ranking(data.read, data.cycle, version)


def _sort_by_agreed_rank(data: DocumentData, conference: Conference, units: list[str]) -> list[str]:
    """Sort *units* by the ranking that the minutes print, so that a later ranking does not change the minutes."""
    ranked = _agreed_ranking(data, conference)
    if ranked is None:
        return units
    places = {row.unit: place for place, row in enumerate(ranked.rows)}
    return sorted(units, key=lambda unit: places.get(unit, sys.maxsize))


def _scores_agenda_item(data: DocumentData, conference: Conference, entries: range) -> _AgendaItem:
    ranked = _agreed_ranking(data, conference)
    if ranked is None:
        return _AgendaItem(SCORES_TITLE, [], [])
    blocks: list[Block] = [
        Paragraph("Hội nghị đã xem xét và nhất trí với kết quả chấm điểm của các đơn vị như sau:"),
        ranking_table(data, ranked, before=entries.stop),
        *ranking_notes(data, ranked),
    ]
    blocks += left_out_notes(data, ranked)
    approved = f"Thông qua kết quả chấm điểm, xếp hạng thi đua năm {data.year_label} của {len(ranked.rows)} đơn vị"
    return _AgendaItem(SCORES_TITLE, blocks, [approved] if conference.ranking_approved else [])


def _awards_agenda_item(
    data: DocumentData, conference: Conference, ballots: list[Ballot], entries: range
) -> _AgendaItem:
    blocks: list[Block] = []
    if conference.board:
        head = [member["unit"] for member in conference.board if member["head"]]
        others = dict.fromkeys(m["unit"] for m in conference.board if not m["head"])
        roles = [f"Trưởng ban là đại diện {data.join_short_names(head)}"] if head else []
        roles += [f"ủy viên là đại diện {data.join_short_names(others)}"] if others else []
        blocks.append(
            Paragraph(
                f"Hội nghị bầu Ban kiểm phiếu gồm {len(conference.board)} người: {'; '.join(roles)}."
            )
        )
    chosen: dict[str, list[str]] = {}
    for ballot in ballots:
        blocks += describe_ballot(data, ballot)
        chosen.setdefault(ballot.about, []).extend(winners(ballot))
    agreed: dict[str, list[str]] = {}
    for award in data.proposed_awards:
        if award.ballot is None and (award.proposal_position or 0) in entries:
            agreed.setdefault(award.award, []).append(award.unit)
    for title, proposed in agreed.items():
        units = _sort_by_agreed_rank(data, conference, proposed)
        text = (
            f"Hội nghị thống nhất đề nghị tặng cho {data.join_unit_names(units)}, không bỏ phiếu."
        )
        blocks.append(Paragraph(text, f"{data.formatter.title_or_office_name(title)}:"))
        chosen.setdefault(title, []).extend(units)
    blocks += list_with_introduction(
        Paragraph("Các trường hợp đề nghị khác với thứ tự xếp hạng:"),
        (
            f"{data.formatter.title_or_office_name(case['title'])}: đề nghị {data.unit_full_name(case['proposed'])}, "
            f"trong khi {data.unit_full_name(case['passed_over'])} xếp hạng cao hơn"
            for case in conference.divergences
        ),
    )
    conclusions = [
        f"Đề nghị tặng {data.formatter.title_or_office_name(title)} cho {len(units):02} đơn vị: {'; '.join(map(data.unit_full_name, units))}"
        for title, units in chosen.items()
        if units
    ]
    return _AgendaItem("Bình xét danh hiệu thi đua, hình thức khen thưởng", blocks if chosen else [], conclusions)  # fmt: skip


def _elections_agenda_item(data: DocumentData, ballots: list[Ballot]) -> _AgendaItem:
    offices = dict.fromkeys(data.formatter.title_or_office_name(ballot.about) for ballot in ballots)
    return _AgendaItem(
        f"Bầu {', '.join(offices)}",
        [block for ballot in ballots for block in describe_ballot(data, ballot)],
        [
            f"Bầu {data.unit_full_name(unit)} làm {question_name(data, ballot)}"
            for ballot in ballots
            for unit in winners(ballot)
        ],
    )


def _pledge_agenda_item(data: DocumentData, conference: Conference) -> _AgendaItem:
    """
    Describe the pledge, of this year or the next, that members signed on the days of the conference.

    A meeting for a by-election is not held to sign one, so only signatures during the meeting count for it.
    """
    positions = {
        "year-end": range(sys.maxsize),
        "by-election": _log_positions_during_conference(data),
    }[read_meeting_kinds(data.read, data.cycle)[conference.conference]]
    is_live = not conference.recorded_afterwards
    last_day = to_day(conference.closed) if is_live and conference.closed else data.document_date
    for offset in (1, 0):
        agreed = find_pledge(data.read, data.cycle_at_year_offset(offset))
        if agreed is None:
            continue
        signed = [
            signature.unit
            for signature in agreed.signatures
            if signature.answer == "signed"
            and (signature.position or 0) in positions
            and signature.rx
            and data.document_date <= to_day(signature.rx) <= last_day
        ]
        if not signed:
            continue
        name = f"giao ước thi đua năm {data.formatter.year(data.year + offset)}"
        parties = {*agreed.members, *signed}
        count = f"{len(signed)}/{len(parties)} đơn vị"
        is_complete = len(signed) == len(parties)
        who = "" if is_complete else f" ({data.join_short_names(signed)})"
        blocks: list[Block] = [
            Paragraph(
                f"Đại diện {count}{who} đã ký kết {name}, "
                f"chủ đề “{agreed.theme}”{', với các chỉ tiêu:' if agreed.targets else '.'}"
            ),
            *([signed_targets_table(data, agreed)] if agreed.targets else []),
        ]
        state = "đã ký kết" if is_complete else f"(trong ngày họp có {count} ký kết)"
        return _AgendaItem(f"Ký kết {name}", blocks, [f"Triển khai thực hiện {name} {state}"])
    return _AgendaItem("", [], [])


def _conclusion_blocks(
    data: DocumentData, conference: Conference, items: list[_AgendaItem]
) -> list[Block]:
    decided = [conclusion for item in items for conclusion in item.conclusions]
    blocks = list(list_with_introduction(Paragraph("Hội nghị thống nhất:"), decided))
    if conference.conclusions or not blocks:
        blocks += split_paragraphs(
            conference.conclusions or data.details.text("ket-luan", "Kết luận")
        )
    return blocks


def opened_conferences(data: DocumentData) -> list[str]:
    """Return the conferences that were opened."""
    rows = data.read.rows(conferences, cycle=data.cycle)
    return [row["conference"] for row in rows if row["opened"]]
