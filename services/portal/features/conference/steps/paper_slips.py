"""The step that records the count of a secret ballot on paper slips."""

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Final, get_args

from services.ballots import queries as ballots
from services.portal.core.workspace.facts import Fault
from services.portal.features.conference.steps.step import Review, Screen, Step
from thidua.contracts import ballots as b
from thidua.words.codes import Word
lazy from services.ballots.queries import AgendaItem, NextVote
lazy from services.portal.core.workspace.cells import Cell

_NO_COUNT: Final = Word(
    "Hãy ghi số phiếu của ít nhất một đơn vị.", "Enter at least one unit's votes."
)
_TOO_MANY: Final = Word(
    "Nhiều hơn số phiếu hợp lệ (số thu về trừ số không hợp lệ).",
    "This exceeds the valid slips, which are those returned less the invalid ones.",
)


def _too_many_choices(chosen: int, valid: int, places: int) -> Word:
    return Word(
        f"Tổng số phiếu tán thành của các đơn vị là {chosen}, nhưng {valid} phiếu hợp lệ chỉ cho tối đa {valid * places}. Hãy kiểm lại từng số.",
        f"The units' votes add up to {chosen}, but {valid} valid slips allow at most {valid * places}. Check each figure.",
    )


def count_step(
    screen: Screen, title: str, item: AgendaItem, vote: NextVote, units: Sequence[str]
) -> Step:
    """Record the counted slips. The nominees are those of *units* that get a figure."""
    t = screen.t
    attending = len(screen.conference.attending & screen.state.voters)
    issued = screen.cell("issued", "whole", t("Số phiếu phát ra", "Slips issued"), attending)
    returned = screen.cell("returned", "whole", t("Số phiếu thu về", "Slips returned"))
    spoiled = {}
    for reason in get_args(b.InvalidReason):
        label = f"{t('Không hợp lệ', 'Invalid')}: {screen.year.formatter.inline_label('invalid', reason)}"
        spoiled[reason] = screen.cell(f"invalid/{reason}", "whole", label)
    invalid = {reason: cell.value for reason, cell in spoiled.items() if cell.value}
    valid = (returned.value or 0) - sum(invalid.values())
    record = screen.cell(
        "record",
        "line",
        t("Số, ngày biên bản kiểm phiếu", "Number and date of the counting record"),
    )
    answers = {"yes": t("tán thành", "for")}
    if item.question.form != "choose":
        answers["no"] = t("không tán thành", "against")
    rows: dict[str, list[Cell]] = {}
    required = [issued, returned, record]
    faults = []
    marks = {}
    for unit in units:
        row = {
            answer: screen.cell(f"{answer}/{unit}", "whole", f"{screen.name(unit)}, {label}")
            for answer, label in answers.items()
        }
        rows[unit] = [*row.values()]
        counts = {answer: cell.value for answer, cell in row.items() if cell.value is not None}
        if counts or vote.previous:
            required.extend(row.values())
            marks[unit] = {"no": 0, **counts, "none": valid - sum(counts.values())}
        if counts and returned.value is not None and sum(counts.values()) > valid:
            faults.append(Fault(row["yes"], _TOO_MANY))
    if not marks:
        faults.append(Fault(rows[units[0]][0], _NO_COUNT))
    chosen = sum(counts.get("yes", 0) for counts in marks.values())
    is_limited = item.question.form == "choose" and returned.value is not None
    if is_limited and chosen > valid * vote.places:
        faults.append(Fault(required[-1], _too_many_choices(chosen, valid, vote.places)))
    name = screen.state.unused_name("phieu")
    recorded = screen.act(
        b.VoteRecorded,
        *required,
        ballot=name,
        conference=screen.conference.name,
        about=item.question.about,
        method="paper",
        for_year=item.for_year,
        previous=vote.previous,
        issued=issued.value,
        returned=returned.value,
        valid=valid,
        invalid=invalid,
        marks=marks,
        record=record.value,
    )
    note = t(
        f"Phiếu giấy, lấy tối đa {vote.places} đơn vị. Ban kiểm phiếu phát, thu và kiểm phiếu; ghi số đã kiểm vào đây, rồi in biên bản.",
        f"Paper slips. Places to fill: {vote.places}. The counting board issues, collects and counts them. Enter its figures here, then print the record.",
    )
    notes = [note]
    if "no" in answers:
        notes.append(
            t(
                "Ghi cả số tán thành và không tán thành, kể cả số 0. Số phiếu hợp lệ còn lại được ghi vào biên bản là “không có ý kiến”.",
                "Enter the votes both for and against, even if 0. The record counts the remaining valid slips as “no opinion”.",
            )
        )
    fields = [issued, returned, *spoiled.values(), record]
    return Step(
        name=f"count {item.question.about} {name}",
        title=title,
        notes=notes,
        counts=rows,
        answers=[label.capitalize() for label in answers.values()],
        legend=t(
            "Số phiếu của từng đơn vị (để trống nếu không có tên trên phiếu)",
            "Each unit's votes (blank if it is not on the slip)",
        ),
        fields=fields,
        button=t("Xem lại kết quả", "Review the result"),
        facts=[*faults, recorded],
        review=partial(_review, screen, title, name, rows, fields),
    )


def _review(
    screen: Screen,
    title: str,
    name: str,
    rows: Mapping[str, Sequence[Cell]],
    fields: Sequence[Cell],
) -> Review:
    """Read the outcome from the judge's dry run, so that it is the one that the signature gives."""
    state = ballots.YearEndState(screen.year.ledger.ballots, screen.year.cycle, screen.request.now)
    ballot = next(one for one in state.ballots if one.name == name)
    counts = [cell for row in rows.values() for cell in row]
    figures = [f"{cell.label}: {cell.text}" for cell in (*counts, *fields) if cell.text]
    if blank := screen.names(rows.keys() - set(ballot.nominees)):
        figures.append(f"{screen.t('Không có tên trên phiếu', 'Not on the slip')}: {blank}")
    return Review(title, _describe_outcome(screen, ballot), figures)


def _describe_outcome(screen: Screen, ballot: ballots.Ballot) -> list[str]:
    t = screen.t
    if ballot.outcome is None:
        void = t(
            "Không đủ số đơn vị bỏ phiếu, nên cuộc bỏ phiếu không có giá trị.",
            "Too few units voted, so this ballot would be void.",
        )
        return [void]
    lines = [f"{t('Được chọn', 'Chosen')}: {screen.name(unit)}" for unit in ballot.outcome.passed]
    if not lines:
        lines.append(t("Chưa đơn vị nào được chọn.", "Nobody is chosen."))
    if ballot.ordered:
        again = t("Bỏ phiếu lại giữa", "To be voted again among")
        lines.append(f"{again}: {screen.names(ballot.ordered.among)}")
    if ballot.tied_nominees:
        lines.append(f"{t('Bằng phiếu', 'Equal in votes')}: {screen.names(ballot.tied_nominees)}")
    return lines
