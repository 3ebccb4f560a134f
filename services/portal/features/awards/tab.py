"""The Awards tab: the cluster's submission with the units' dossiers, and the superior's decisions."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date
from functools import partial
from typing import Final, cast

from services.ballots import queries as ballots
from services.portal.core.ledger.base_salary import unrecorded_salary
from services.portal.core.signing.findings import Question
from services.portal.core.workspace.cells import (
    Cell,
    Heading,
    Row,
    Table,
    fields,
    is_row_filled,
    stored_file,
)
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact
from services.portal.core.workspace.tabs import Part, Tab
from services.portal.features.awards.submission_cells import (
    Dossier,
    Minutes,
    Submission,
    is_outdated,
)
from thidua.clock import start_of_local_day
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.refusals import Code
from thidua.words.codes import Word

_ATTACH: Final = Word(
    "Chỉ cần đính kèm tệp quyết định. Nếu không có tệp thì phải nhập kết quả thẩm định và số phiếu của Hội đồng.",
    "Attaching the decision's file is enough. Without it, enter the appraisal and the council's vote.",
)


def _state(year: YearEditor, day: date | None = None) -> ballots.YearEndState:
    at = start_of_local_day(day) if day else year.request.now
    return ballots.YearEndState(year.ledger.ballots, year.cycle, at)


def _labels(year: YearEditor) -> tuple[str, str, str, str]:
    t = year.t
    return (
        t("Số quyết định", "Decision number"),
        t("Ngày ký", "Dated"),
        t("Tệp quyết định", "File"),
        t("Tiền thưởng", "Reward"),
    )


class _Decision:
    """The superior's decision on one proposal. The reward follows from the title and the decision's date."""

    def __init__(
        self, year: YearEditor, state: ballots.YearEndState, unit: str, title: str
    ) -> None:
        self._item, self._is_proposed = {"unit": unit, "award": title}, unit in state.proposals
        old, key = year.recorded.find(b.AwardDecidedV2, **self._item), f"quyet-dinh/{unit}/{title}"
        data, lock = old and old.data, year.lock_reason(AUTHORITY)
        labels = [
            f"{year.formatter.name(unit)}, {_title_name(year, title)}: {x}" for x in _labels(year)
        ]
        cell = partial(year.cell, lock_reason=lock, recorded_item=old)
        self.cells = [
            cell(f"{key}/so", "line", labels[0], data and data.decision),
            cell(f"{key}/ngay", "day", labels[1], data and data.decided_on),
            cell(f"{key}/tep", "file", labels[2], stored_file(data.document if data else None)),
        ]
        self._key, self._reward_label = f"{key}/tien", labels[3]
        day = self.cells[1]
        is_dated_anew = day.is_changed and day.value and year.is_authority
        missing = unrecorded_salary(year.registry.salaries, day.value) if is_dated_anew else None
        self._salary = missing.event if missing else None

    def salary_facts(self) -> Iterator[Fact]:
        """Yield the statutory base salary of the decision's day, if the log lacks it."""
        if self._salary is not None:
            yield Fact([self.cells[1]], u.BaseSalarySet, AUTHORITY, dict(self._salary))

    def declare_reward(
        self, year: YearEditor, before: ballots.YearEndState, state: ballots.YearEndState
    ) -> None:
        """Declare the reward, given the states *before* and after the draft's base salaries."""
        number, day, file = self.cells
        unit, title = self._item["unit"], self._item["award"]
        old = number.recorded_item
        data = cast("b.AwardDecidedV2", old.data) if old else None
        is_edited = number.is_changed or day.is_changed or file.is_changed
        due = day.value and (state.reward(title, day.value) or 0)
        if data and not is_edited and before.reward(title, data.decided_on) == data.reward:
            # Another award's salary outdates this one, but only the user corrects it.
            due = data.reward
        # The judge accepts no correction of an award that has ended or lost its proposal or its title; that is marked instead.
        has_title = year.regulation and any(one.code == title for one in year.regulation.titles)
        is_fixed = old is not None and not (
            has_title and unit in state.proposals and (unit, title) in state.awards
        )
        source = Cell(
            label=year.t("theo hệ số và lương cơ sở", "the multiple times the base salary"),
            value=data.reward if data and is_fixed else due,
        )
        self.reward = year.copied_cell(
            self._key,
            "whole",
            self._reward_label,
            data and data.reward,
            year.lock_reason(AUTHORITY),
            source,
            recorded_item=old,
        )
        # Nor does it accept a changed decision with another amount.
        self.amount: int | None = (
            due if is_edited and not self.reward.is_changed else self.reward.value
        )

    def facts(self) -> Iterator[Fact]:
        number, day, file = self.cells
        if is_row_filled(*self.cells):
            values = {
                "decision": number.value,
                "decided_on": day.value,
                "reward": self.amount,
                "document": file.value and file.value.sha256,
            }
            at, old = [file, number, day, self.reward], number.recorded_item
            advice = (Code.DECISION_UNFOUNDED, _ATTACH) if self._is_proposed else None
            yield Fact(
                at,
                b.AwardDecidedV2,
                AUTHORITY,
                self._item | values,
                old,
                required_cells=[number, day],
                refusal_advice=advice,
            )


def _parts(year: YearEditor) -> Iterator[Part]:
    if not year.frame.opened:
        return
    t, state = year.t, _state(year)
    if not (state.proposals or state.awards) and state.approved_ranking_version is None:
        note = t(
            "Các đề nghị hiện ở đây khi đã ghi kết quả hội nghị.",
            "The proposals appear here once the conference is entered.",
        )
        yield Part(tables=lambda: [Table(t("Đề nghị khen thưởng", "Proposals"), [], note=note)])
        return
    submission, conference = Submission(year, state), state.conference
    minutes_cells = []
    if conference is not None and conference.presiding is not None:
        # The unit that presided may have left the cluster since.
        then = _state(year, submission.day.value or state.opened_on(conference))
        minutes = Minutes(year, state, then.conference or conference, submission)
        minutes_cells.append(minutes.file)
        yield Part("minutes", minutes.facts)
    yield Part(
        "submission",
        submission.facts,
        lambda: [_submission_table(year, submission, minutes_cells)],
        partial(submission.questions, year),
    )
    units = dict.fromkeys((*state.proposals, *state.units_with_dossier))
    dossiers = {unit: Dossier(year, state, unit, submission) for unit in units}
    yield from (Part(f"dossier {unit}", dossier.facts) for unit, dossier in dossiers.items())
    proposed = [(unit, title) for unit, titles in state.proposals.items() for title in titles]
    decided = ((old.data.unit, old.data.award) for old in year.recorded.all(b.AwardDecidedV2))
    awards = dict.fromkeys((*proposed, *(award for award in decided if award in state.awards)))
    decisions = {award: _Decision(year, state, *award) for award in awards}
    yield Part("salaries", lambda: [fact for x in decisions.values() for fact in x.salary_facts()])
    priced = _state(year)
    for decision in decisions.values():
        decision.declare_reward(year, state, priced)
    yield from (Part(f"decision {award}", one.facts) for award, one in decisions.items())
    yield Part(
        tables=lambda: [_dossier_table(year, dossiers), _decision_table(year, decisions)],
        notes=partial(_overtaken_proposals, year),
    )


def _overtaken_proposals(year: YearEditor) -> Iterator[Question]:
    """Ask about each unit that keeps its proposal although the draft ranks it below a unit without that title."""
    before, after = _state(year.unedited), _state(year)
    old, new, name = before.last_ranks, after.last_ranks, year.formatter.name
    for unit in sorted(
        before.proposals.keys() & old.keys() & new.keys(), key=lambda x: (new[x], x)
    ):
        ahead = [x for x in new if new[x] < new[unit] and old.get(x, old[unit]) >= old[unit]]
        for code in after.proposals.get(unit, ()):
            others = ", ".join(name(x) for x in ahead if code not in after.proposals.get(x, ()))
            if (
                others
                and code in before.proposals[unit]
                and (unit, code) in after.current_proposals()
            ):
                title = _title_name(year, code)
                text = year.t(
                    f"{name(unit)} nay xếp hạng {new[unit]}, sau {others}, nhưng vẫn được đề nghị “{title}”. Muốn bình xét lại, cơ quan chủ trì phải hủy kết quả cũ.",
                    f"{name(unit)} now has rank {new[unit]}, below {others}, but is still proposed for “{title}”. To decide again, the authority must annul that result.",
                )
                yield Question(text)


def _submission_table(year: YearEditor, submission: Submission, minutes: list[Cell]) -> Table:
    t, file = year.t, submission.file
    if is_outdated(year, "cluster-report"):
        warning = t(
            "Nội dung tờ trình đã thay đổi sau khi gửi. Hãy xử lý xong bảng xếp hạng, kết quả bình xét cần xem lại (nếu có), rồi đính kèm tờ trình mới tại đây và ký.",
            "What this submission states has changed. Settle any outdated ranking or vote first. Then attach the new submission here and sign.",
        )
        file = replace(file, note=warning)
    is_drafted = _state(year.unedited).proposals
    link = (
        t("Tải dự thảo tờ trình (Word)", "Download the draft submission (Word)"),
        year.desk_url(f"nam/{year.cycle}/van-ban#to-trinh")
        if year.request.code
        else f"/nam/{year.cycle}/van-ban/to-trinh.docx",
    )
    report = t("Dự thảo báo cáo tổng kết", "Draft of the cluster's report")
    links = [(report, year.public_url("van-ban/bao-cao-tong-ket/ca-nam"))]
    if is_drafted:
        links.append(link)
    note = t(
        "Ký kết quả hội nghị trước thì có dự thảo tờ trình soạn sẵn.",
        "Sign the conference first to get a drafted submission.",
    )
    return fields(
        t("Tờ trình của Cụm và báo cáo tổng kết", "The cluster's submission and report"),
        *(file, submission.day, *minutes),
        note="" if is_drafted or not _state(year).proposals else note,
        links=links,
    )


def _dossier_table(year: YearEditor, dossiers: Mapping[str, Dossier]) -> Table:
    t, rows = year.t, []
    for unit, dossier in dossiers.items():
        name, titles = year.formatter.name(unit), (_title_name(year, x) for x in dossier.titles)
        day = dossier.day if dossier.sent.value else Cell()
        rows.append(Row(name, [dossier.sent, day], hint=", ".join(titles)))
        rows += [
            Row(f"– {cell.label.removeprefix(f'{name}: ')}", [cell])
            for cell in dossier.files.values()
        ]
    labels = t("Đơn vị", "Unit"), t("Đã gửi", "Sent"), t("Ngày gửi", "Sent on")
    return Table(t("Hồ sơ của các đơn vị", "The units' dossiers"), rows, [[*map(Heading, labels)]])


def _title_name(year: YearEditor, code: str) -> str:
    titles = (title for title in year.titles if title.code == code)
    return next(
        (title.name_en if year.formatter.english else title.name_vi for title in titles), code
    )


def _decision_table(year: YearEditor, decisions: Mapping[tuple[str, str], _Decision]) -> Table:
    t, (*labels, reward), rows = year.t, _labels(year), []
    state = _state(year)
    for (unit, title), decision in decisions.items():
        is_rejected = bool(state.rejection(unit, title)) or state.is_turned_down(unit, title)
        amount = Cell(year.formatter.money(decision.amount) if decision.amount else "", "number")
        rows.append(
            Row(
                year.formatter.name(unit),
                [*decision.cells, amount],
                hint=_title_name(year, title),
                skips_fill_down=is_rejected,
            )
        )
    headings = [
        Heading(t("Đơn vị", "Unit")),
        *(Heading(x, offers_fill_down=True) for x in labels),
        Heading(reward),
    ]
    link = (
        t("Thẩm định, Hội đồng, thu hồi", "Appraisal, council, revocation"),
        year.desk_url(f"ho-so/{year.cycle}"),
    )
    links = [link] if year.is_authority else []
    return Table(t("Quyết định khen thưởng", "Decisions"), rows, [headings], links=links)


TAB: Final = Tab("khen-thuong", _parts)
