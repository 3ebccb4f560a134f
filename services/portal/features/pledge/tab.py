"""The Pledge tab: the pledge's text and targets, and when each unit registered and signed."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from services.pledges import queries as pledges
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields
from services.portal.core.workspace.editor import OFFICER
from services.portal.core.workspace.tabs import Tab
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.offers import free_name

if TYPE_CHECKING:
    from services.portal.core.workspace.planner import Planner
    from services.portal.core.workspace.recorded import Version

IMPORTED_TARGETS: Final = "giao-uoc/chi-tieu"
"""The cell that holds imported targets: the JSON list of ``TargetV2``. Keys below ``chi-tieu/`` edit its rows."""
_SPARE_ROWS: Final = 2


def _build(year: Planner) -> list[Table]:
    if not year.frame.opened:
        return []
    t, state = year.t, year.request.ledger.folds["pledges"]
    version = pledges.version_open_for_signing(state, year.cycle)
    signatures = {
        old.data.unit: old
        for old in year.recorded.all(p.PledgeSigned)
        if old.data.version == version
    }
    sent = year.recorded.find(p.PledgeSent)
    sent = sent if sent and sent.data.version == version else None
    role = year.cell(
        "giao-uoc/chuc-vu",
        "line",
        t("Chức vụ người ký", "Office of those who sign"),
        None,
        "" if year.is_editable else year.lock(OFFICER),
        placeholder=year.registry.organised(year.frame.cluster, year.frame.year).head_vi,
    )
    sent_on = year.act(
        "giao-uoc/ngay-gui",
        t("Ngày Cụm gửi giao ước cho cơ quan chủ trì", "Date on which the cluster sent the pledge"),
        OFFICER,
        sent,
    )
    rows = [_unit_row(year, unit, signatures.get(unit)) for unit in year.members]
    text = _PledgeText(year, signatures)
    # Signatures need a text, and the sending needs the signatures.
    is_new = text.plan([row.cells[2] for row in rows], sent)
    version = pledges.version_open_for_signing(year.plan.ledger.folds["pledges"], year.cycle)
    for unit, row in zip(year.members, rows, strict=True):
        _plan_step(
            year,
            row.cells[2],
            p.PledgeSigned,
            unit,
            version,
            is_new,
            unit=unit,
            signer_role=role.value or (None if unit in signatures else role.placeholder),
        )
    _plan_step(year, sent_on, p.PledgeSent, OFFICER, version, is_new)
    # Whoever resumes an interrupted batch finds the text recorded and the signatures lapsed.
    for cell in (*(row.cells[2] for row in rows), sent_on) if is_new else ():
        year.keep(cell, cell.value)
    headings = [
        Heading(t("Đơn vị", "Unit")),
        *(Heading(label, fills=True) for label in _labels(year)),
    ]
    return [
        Table(
            t("Đăng ký thi đua và ký giao ước", "Registrations and signatures"), rows, [headings]
        ),
        fields(
            t("Bản giao ước", "The pledge"),
            text.theme,
            text.text,
            *([role] if year.is_editable else []),
            sent_on,
            links=[(t("Xem toàn văn", "Read it in full"), year.public_url("giao-uoc"))]
            if version
            else [],
        ),
        text.table,
    ]


def _labels(year: Planner) -> tuple[str, str, str]:
    t = year.t
    return (
        t("Ngày đăng ký", "Registered on"),
        t("Danh hiệu đăng ký", "Title aimed at"),
        t("Ngày ký giao ước", "Signed on"),
    )


def _unit_row(year: Planner, unit: str, signature: Version | None) -> Row:
    """Return a unit's row, and plan its registration. The title is that of the unit's first aim for itself."""
    name, old = year.formatter.name(unit), year.recorded.find(u.ParticipationRegistered, unit=unit)
    labels = [f"{name}: {label}" for label in _labels(year)]
    aims = list(old.data.aims) if old else []
    own = next((aim for aim in aims if aim.who == "unit"), None)
    titles = {
        title.code: title.name_vi for title in (year.regulation.titles if year.regulation else ())
    }
    day = year.act(f"dang-ky/{unit}/ngay", labels[0], unit, old)
    title = year.cell(
        f"dang-ky/{unit}/danh-hieu",
        "choice",
        labels[1],
        own and own.title,
        year.lock(unit, old),
        version=old,
        options=titles,
    )
    if day.is_changed and day.value is None:
        year.withdraw([day], old)
    elif (day.is_changed or title.is_changed) and year.require(
        day, *([title] if own or not aims else [])
    ):
        if title.is_changed:
            aims = [u.Aim(title=title.value), *(aim for aim in aims if aim is not own)]
        year.record([day, title], u.ParticipationRegistered, unit, day.value, unit=unit, aims=aims)
    return Row(name, [day, title, year.act(f"ky-giao-uoc/{unit}", labels[2], unit, signature)])


def _plan_step(
    year: Planner,
    cell: Cell,
    kind: type[p.PledgeSigned | p.PledgeSent],
    by: str,
    version: int | None,
    is_new: bool,
    /,
    **values: object,
) -> None:
    """Plan a signature or the sending. After a new text, a recorded one is entered again with its own date and document."""
    old, given = cell.version, {name: value for name, value in values.items() if value is not None}
    if cell.value is None:
        if cell.is_changed and not is_new:
            year.withdraw([cell], old)
    elif version is None:
        if cell.is_changed and not year.errors:
            year.fail(
                [cell], year.t("Hãy ghi nội dung giao ước trước.", "Enter the pledge's text first.")
            )
    elif is_new and old is not None:
        if data := year.build([cell], kind, {**dict(old.data), **given, "version": version}):
            year.publish([cell], data, by, cell.value, old)
    elif cell.is_changed:
        year.replace([cell], old, kind, by, cell.value, version=version, **given)


class _PledgeText:
    """The pledge's theme, text and targets, as the draft changes them."""

    def __init__(self, year: Planner, signatures: dict[str, Version]) -> None:
        t, self.year = year.t, year
        self.old = year.recorded.find(p.PledgeDraftedV3)
        draft, self.lock = self.old and self.old.data, year.lock(OFFICER, self.old)
        is_own = any(old.signer for old in signatures.values()) or any(
            year.lock(unit) for unit in signatures
        )
        if not self.lock and (
            is_own
            or (
                draft is None
                and pledges.has_pledge(year.request.ledger.folds["pledges"], year.cycle)
            )
        ):
            self.lock = t(
                "Các đơn vị đã tự ký bản này. Muốn thay, hãy dự thảo bản mới ở thẻ Tiến độ; các đơn vị sẽ ký lại.",
                "Units have signed this text themselves. To replace it, draft a new one on the Progress tab; they then sign again.",
            )
        self.cells: list[Cell] = []
        span = year.formatter.terms.span(year.frame.year)
        self.theme = self._cell(
            "giao-uoc/chu-de",
            "line",
            t("Chủ đề", "Theme"),
            draft and draft.theme,
            placeholder=f"Giao ước thi đua năm {span}",
        )
        self.text = self._cell(
            "giao-uoc/noi-dung",
            "text",
            t("Nội dung", "Text"),
            draft and draft.text,
            placeholder="Theo bản giao ước đã ký.",
        )
        imported = self._cell(IMPORTED_TARGETS, "data", t("Chỉ tiêu", "Targets"), None)
        self.targets: list[dict[str, Any]] = []
        self.table = self._target_table(
            self._imported(imported) or (draft.targets if draft else ())
        )

    def _cell(self, key: str, kind: Any, label: str, recorded: object, **options: Any) -> Cell:
        self.cells.append(
            self.year.cell(key, kind, label, recorded, self.lock, version=self.old, **options)
        )
        return self.cells[-1]

    def _imported(self, cell: Cell) -> tuple[p.TargetV2, ...]:
        values = {"version": 1, "theme": cell.label, "text": cell.label, "targets": cell.value}
        draft = self.year.build([cell], p.PledgeDraftedV3, values) if cell.value else None
        if draft is None:
            return ()
        cell.options = {
            cell.text: self.year.t(
                f"{len(draft.targets)} chỉ tiêu", f"{len(draft.targets)} targets"
            )
        }
        return tuple(draft.targets)

    def _target_table(self, targets: tuple[p.TargetV2, ...]) -> Table:
        """Return the table of targets. A row without a name and a figure is removed."""
        t, year = self.year.t, self.year
        columns = {
            "name_vi": ("line", t("Chỉ tiêu", "Target")),
            "sense": ("choice", t("Mức", "Limit")),
            "value": ("number", t("Số liệu", "Figure")),
            "measure": ("line", t("Đơn vị tính", "Measure")),
        }
        senses = {"at-least": t("ít nhất", "at least"), "at-most": t("không quá", "at most")}
        used = {key.split("/")[1] for key in year.draft if key.startswith("chi-tieu/+")}
        spare = sorted(used | {f"+{index:03}" for index in range(len(used) + _SPARE_ROWS)})
        rows, whose = [], ""
        for key, old in (
            *((item.target, dict(item)) for item in targets),
            *((key, {}) for key in ([] if self.lock else spare)),
        ):
            cells = {
                name: self._cell(
                    f"chi-tieu/{key}/{name}",
                    kind,
                    f"{old.get('name_vi', t('Chỉ tiêu mới', 'New target'))}: {label}",
                    old.get(name),
                    options=senses if name == "sense" else {},
                )
                for name, (kind, label) in columns.items()
            }
            values = {name: cell.value for name, cell in cells.items()}
            is_recorded = not old and any(values.items() <= dict(item).items() for item in targets)
            if (
                (values["name_vi"] or values["value"] is not None)
                and not is_recorded
                and year.require(*cells.values())
            ):
                taken = {item["target"] for item in self.targets} | {
                    item.target for item in targets
                }
                self.targets.append({"target": free_name("ct", taken), **old, **values})
            # Several units may have a target of the same name.
            if (names := ", ".join(map(year.formatter.name, old.get("of", ())))) != whose:
                rows.append(Row(names or t("Mọi đơn vị", "Every unit"), [], "section"))
            whose = names
            rows.append(Row("", list(cells.values())))
        links = (
            []
            if self.lock
            else [(t("Nhập từ tệp", "Import a file"), year.desk_url(f"nhap/chi-tieu/{year.cycle}"))]
        )
        return Table(
            t("Chỉ tiêu bằng số, nếu có", "Numeric targets, if any"),
            rows,
            [[Heading(label) for _, label in columns.values()]],
            links=links,
        )

    def plan(self, signatures: list[Cell], sent: Version | None) -> bool:
        """Plan a new version if the text changed or the first signatures need one, and return whether there is one."""
        year, state = self.year, self.year.plan.ledger.folds["pledges"]
        days = [cell.value for cell in signatures if cell.value]
        is_needed = days and not self.lock and not pledges.has_pledge(state, year.cycle)
        values = {
            "theme": self.theme.value or self.theme.placeholder,
            "text": self.text.value or self.text.placeholder,
            "targets": self.targets,
        }
        if not (is_needed or any(cell.is_changed for cell in self.cells)):
            return False
        old, at = self.old, [*self.cells, *signatures]
        data = year.build(at, p.PledgeDraftedV3, {**dict(old.data), **values}) if old else None
        if old and (data is None or data.model_dump() == old.data.model_dump()):
            return False
        data = year.build(
            at,
            p.PledgeDraftedV3,
            {
                **(dict(old.data) if old else {}),
                **values,
                "version": pledges.next_version(state, year.cycle),
            },
        )
        day = old.day if old else min(days, default=None)
        return (
            data is not None
            and year.withdraw(at, sent)
            and year.publish(at, data, OFFICER, day, old)
        )


TAB: Final = Tab("giao-uoc", _build)
