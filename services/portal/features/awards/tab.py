"""The Awards tab: the cluster's submission with the units' dossiers, and the superior's decisions."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots import queries as ballots
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields, stored_file
from services.portal.core.workspace.editor import AUTHORITY, OFFICER
from services.portal.core.workspace.tabs import Tab
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from datetime import date

    from services.portal.core.workspace.planner import Planner

_SUBMISSION: Final = "to-trinh"


def _state(year: Planner) -> ballots.YearEndState:
    return ballots.YearEndState(year.plan.ledger.folds["ballots"], year.cycle, year.request.now)


def _build(year: Planner) -> list[Table]:
    t, state = year.t, _state(year)
    if not year.frame.opened:
        return []
    if not state.proposals and state.approved_ranking_version is None:
        return [
            Table(
                t("Đề nghị khen thưởng", "Proposals"),
                [],
                note=t(
                    "Các đề nghị hiện ở đây khi đã ghi kết quả hội nghị.",
                    "The proposals appear here once the conference is entered.",
                ),
            )
        ]
    old = year.recorded.find(b.ClusterReportSubmitted)
    label = t(
        "Tờ trình đã ký (bản chụp, hoặc tệp Word vừa tải)",
        "The signed submission (a scan, or the downloaded Word file)",
    )
    file = year.cell(
        "to-trinh/tep",
        "file",
        label,
        stored_file(old and old.data.document),
        year.lock(OFFICER, old),
        version=old,
    )
    if old and state.ranking and old.data.ranking != state.ranking.version and not file.is_changed:
        file.note = t(
            "Tờ trình đã gửi theo bảng xếp hạng cũ. Khi bảng mới đã được thông qua, đính kèm tờ trình mới tại đây và ký thì hết cảnh báo.",
            "This submission rests on the old ranking. Once the new one is approved, attach the new submission here and sign to clear the warning.",
        )
    day = year.act("to-trinh/ngay", t("Ngày gửi", "Sent on"), OFFICER, old)
    cells = [file, day, *_minutes_cell(year, day.value)]
    if day.is_changed and day.value is None:
        year.withdraw(cells, old)
    elif (file.is_changed or day.is_changed) and year.require(file, day):
        # A new file reports the ranking that is approved now.
        ranking = (
            old.data.ranking
            if old and not file.is_changed
            else state.ranking and state.ranking.version
        )
        with year.citing(file.value.sha256):
            year.replace(
                cells,
                old,
                b.ClusterReportSubmitted,
                OFFICER,
                day.value,
                document=file.value.sha256,
                ranking=ranking,
            )
    is_recorded = ballots.YearEndState(
        year.request.ledger.folds["ballots"], year.cycle, year.request.now
    ).proposals
    links = (
        [
            (
                t("Tải dự thảo tờ trình (Word)", "Download the draft submission (Word)"),
                f"/nam/{year.cycle}/van-ban/to-trinh.docx",
            )
        ]
        if is_recorded
        else []
    )
    note = (
        ""
        if is_recorded or not state.proposals
        else t(
            "Ký kết quả hội nghị trước thì có dự thảo tờ trình soạn sẵn.",
            "Sign the conference first to get a drafted submission.",
        )
    )
    return [
        fields(t("Tờ trình của Cụm", "The cluster's submission"), *cells, note=note, links=links),
        _dossier_table(year, file, day, is_new=old is None),
        _decision_table(year),
    ]


def _minutes_cell(year: Planner, day: date | None) -> list[Cell]:
    state = _state(year)
    conference = state.conference
    if conference is None or conference.presiding is None:
        return []
    old = year.recorded.find(b.MinutesIssued, conference=conference.name)
    label = year.t("Biên bản hội nghị đã ký, nếu có", "The signed minutes, if any")
    cell = year.cell(
        "to-trinh/bien-ban",
        "file",
        label,
        stored_file(old and old.data.document),
        year.lock(conference.presiding, old),
        version=old,
    )
    if cell.is_changed and year.require(cell):
        values = {
            "conference": conference.name,
            "document": cell.value.sha256,
            "divergences": state.proposals_that_skip_ranking_order,
        }
        with year.citing(cell.value.sha256):
            year.replace(
                [cell], old, b.MinutesIssued, conference.presiding, None if old else day, **values
            )
    return [cell]


def _dossier_table(year: Planner, submission: Cell, day: Cell, *, is_new: bool) -> Table:
    """Return each proposed unit's dossier. Sending the submission suggests that the dossiers went with it."""
    t, state, rows = year.t, _state(year), []
    for unit, titles in state.proposals.items():
        old, name = year.recorded.find(b.DossierSubmitted, unit=unit), year.formatter.name(unit)
        lock, known = (
            year.lock(unit, old),
            {item.kind: item for item in old.data.documents} if old else {},
        )
        is_suggested = is_new and submission.is_changed and old is None
        sent = year.cell(
            f"ho-so/{unit}/da-gui",
            "yes",
            f"{name}: {t('đã gửi hồ sơ', 'dossier sent')}",
            old is not None,
            lock,
            version=old,
            suggested=is_suggested or None,
        )
        required = state.required_documents(titles)
        files = [
            year.cell(
                f"ho-so/{unit}/tep-{paper.kind}",
                "file",
                f"{name}: {paper.name_vi}",
                stored_file(known[paper.kind].sha256 if paper.kind in known else None),
                lock,
                version=old,
            )
            for paper in required
        ]
        if sent.is_changed and not sent.value:
            year.withdraw([sent], old)
        elif (
            sent.value
            and any(cell.is_changed for cell in (sent, *files))
            and year.require(submission, day)
        ):
            documents = (
                list(old.data.documents)
                if old
                else [
                    b.Document(
                        kind=_SUBMISSION,
                        name=year.formatter.terms.say("Tờ trình của Cụm"),
                        sha256=submission.value.sha256,
                    )
                ]
            )
            for paper, cell in zip(required, files, strict=True):
                if cell.is_changed and cell.value:
                    documents = [
                        *(item for item in documents if item.kind != paper.kind),
                        b.Document(kind=paper.kind, name=paper.name_vi, sha256=cell.value.sha256),
                    ]
            with year.citing(submission.value.sha256):
                year.replace(
                    [sent, *files],
                    old,
                    b.DossierSubmitted,
                    unit,
                    None if old else day.value,
                    unit=unit,
                    titles=titles,
                    documents=documents,
                )
        rows.append(Row(name, [sent], hint=", ".join(_title_name(year, title) for title in titles)))
        rows += [
            Row(f"– {paper.name_vi}", [cell]) for paper, cell in zip(required, files, strict=True)
        ]
    return Table(
        t("Hồ sơ của các đơn vị", "The units' dossiers"),
        rows,
        [[Heading(t("Đơn vị", "Unit")), Heading(t("Đã gửi", "Sent"))]],
    )


def _title_name(year: Planner, code: str) -> str:
    titles = (
        title for title in (year.regulation.titles if year.regulation else ()) if title.code == code
    )
    return next(
        (title.name_en if year.formatter.english else title.name_vi for title in titles), code
    )


def _decision_table(year: Planner) -> Table:
    """Return the decision on each proposal. The reward follows from the title and the decision's date."""
    t, state, lock, rows = year.t, _state(year), year.lock(AUTHORITY), []
    labels = (
        t("Số quyết định", "Decision number"),
        t("Ngày ký", "Dated"),
        t("Tệp quyết định", "File"),
    )
    proposed = [(unit, title) for unit, titles in state.proposals.items() for title in titles]
    decided = {(old.data.unit, old.data.award): old for old in year.recorded.all(b.AwardDecidedV2)}
    for unit, title in dict.fromkeys(
        (*proposed, *(award for award in decided if award in state.awards))
    ):
        old, key, about = (
            decided.get((unit, title)),
            f"quyet-dinh/{unit}/{title}",
            f"{year.formatter.name(unit)}, {_title_name(year, title)}",
        )
        data = old and old.data
        number = year.cell(
            f"{key}/so", "line", f"{about}: {labels[0]}", data and data.decision, lock, version=old
        )
        day = year.cell(
            f"{key}/ngay",
            "day",
            f"{about}: {labels[1]}",
            data and data.decided_on,
            lock,
            version=old,
        )
        file = year.cell(
            f"{key}/tep",
            "file",
            f"{about}: {labels[2]}",
            stored_file(data and data.document),
            lock,
            version=old,
        )
        cells, reward = (
            [number, day, file],
            data.reward
            if data and not day.is_changed
            else day.value and state.reward(title, day.value),
        )
        if old and number.is_changed and number.value is None:
            year.withdraw(cells, old)
        elif any(cell.is_changed for cell in cells) and year.require(number, day):
            values = {
                "decision": number.value,
                "decided_on": day.value,
                "reward": reward or 0,
                "document": file.value and file.value.sha256,
            }
            if (
                not year.replace(
                    [file, number, day],
                    old,
                    b.AwardDecidedV2,
                    AUTHORITY,
                    unit=unit,
                    award=title,
                    **values,
                )
                and file.value is None
            ):
                file.note = t(
                    "Có tệp quyết định thì không cần nhập thẩm định và số phiếu của Hội đồng.",
                    "With the decision's file, the appraisal and the council's counts are not needed.",
                )
        rows.append(
            Row(
                year.formatter.name(unit),
                [*cells, Cell(year.formatter.money(reward) if reward else "", "number")],
                hint=_title_name(year, title),
            )
        )
    headings = [
        [
            Heading(t("Đơn vị", "Unit")),
            *(Heading(label, fills=True) for label in labels),
            Heading(t("Tiền thưởng", "Reward")),
        ]
    ]
    links = (
        [
            (
                t("Thẩm định, Hội đồng, thu hồi", "Appraisal, council, revocation"),
                year.desk_url(f"ho-so/{year.cycle}"),
            )
        ]
        if year.is_authority
        else []
    )
    return Table(t("Quyết định khen thưởng", "Decisions"), rows, headings, links=links)


TAB: Final = Tab("khen-thuong", _build)
