"""The Pledge tab: the pledge's text and targets, and when each unit registered and signed."""

from collections.abc import Iterator, Mapping
from statistics import mode
from typing import Final

from services.pledges import queries as pledges
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields, is_row_filled
from services.portal.core.workspace.editor import OFFICER, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.core.workspace.tabs import Part, Tab
from services.portal.features.pledge.text_cells import PledgeText, target_table
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.words.codes import Word


def _labels(year: YearEditor) -> tuple[str, str, str]:
    t = year.t
    return (
        t("Ngày đăng ký", "Registered on"),
        t("Danh hiệu đăng ký", "Title aimed at"),
        t("Ngày ký giao ước", "Signed on"),
    )


class _Registration:
    """A unit's registration. The title is that of the unit's first aim for itself."""

    def __init__(self, year: YearEditor, unit: str) -> None:
        name, labels = year.formatter.name(unit), _labels(year)
        self._unit, old = unit, year.recorded.find(u.ParticipationRegistered, unit=unit)
        self._aims = list(old.data.aims) if old else []
        self._own = next((aim for aim in self._aims if aim.who == "unit"), None)
        title = f"dang-ky/{unit}/danh-hieu"
        self.day = year.action_cell(
            f"dang-ky/{unit}/ngay",
            f"{name}: {labels[0]}",
            unit,
            old,
            checkbox_label=f"{name}: {year.t('Đăng ký', 'Register')}",
            implied_by=[title],
        )
        self.title = year.cell(
            title,
            "choice",
            f"{name}: {labels[1]}",
            self._own and self._own.title,
            year.lock_reason(unit, old),
            recorded_item=old,
            options={one.code: one.name_vi for one in year.titles},
        )

    def facts(self) -> Iterator[Fact]:
        day, title, aims = self.day, self.title, self._aims
        if not is_row_filled(day, title):
            return
        if title.is_changed:
            chosen = [u.Aim(title=title.value)] if title.value else []
            aims = [*chosen, *(aim for aim in aims if aim is not self._own)]
        yield Fact(
            [day, title],
            u.ParticipationRegistered,
            self._unit,
            {"unit": self._unit, "aims": aims},
            day.recorded_item,
            day.value,
            required_cells=[day, *([] if aims else [title])],
        )


class _Pledge:
    """The pledge's text, the units' signatures and its sending."""

    def __init__(self, year: YearEditor) -> None:
        t, state = year.t, year.ledger.pledges
        self.version = pledges.version_open_for_signing(state, year.cycle)
        signed = {
            old.data.unit: old
            for old in year.recorded.all(p.PledgeSigned)
            if old.data.version == self.version
        }
        self.signatures = {
            unit: year.action_cell(
                f"ky-giao-uoc/{unit}",
                f"{year.formatter.name(unit)}: {_labels(year)[2]}",
                unit,
                signed.get(unit),
                checkbox_label=f"{year.formatter.name(unit)}: {t('Ký giao ước', 'Sign the pledge')}",
            )
            for unit in dict.fromkeys((*year.members, *signed))
        }
        usual = year.registry.organised(year.frame.cluster, year.frame.year).head_vi
        roles = [
            old.data.signer_role for unit, old in signed.items() if not year.lock_reason(unit, old)
        ]
        is_open = any(not cell.lock_reason for cell in self.signatures.values())
        self.role = year.copied_cell(
            "giao-uoc/chuc-vu",
            "line",
            t("Chức vụ người ký", "Office of those who sign"),
            mode(roles) if roles else None,
            "" if is_open else next((cell.lock_reason for cell in self.signatures.values()), ""),
            Cell(
                label=t("Chức danh thủ trưởng các đơn vị", "What a member's head is called"),
                value=usual,
            ),
        )
        self.roles = {
            unit: year.copied_cell(
                f"chuc-vu-ky/{unit}",
                "line",
                f"{year.formatter.name(unit)}: {self.role.label}",
                cell.recorded_item and cell.recorded_item.data_as(p.PledgeSigned).signer_role,
                year.lock_reason(unit, cell.recorded_item),
                self.role,
                recorded_item=cell.recorded_item,
                # Only those who record for a unit expect its signature to follow.
                warns_if_locked=not year.lock_reason(unit),
            )
            for unit, cell in self.signatures.items()
        }
        sent = year.recorded.find(p.PledgeSent)
        self.sent = year.action_cell(
            "giao-uoc/ngay-gui",
            t(
                "Ngày Cụm gửi giao ước cho cơ quan chủ trì",
                "Date on which the cluster sent the pledge",
            ),
            OFFICER,
            sent if sent and sent.data.version == self.version else None,
            checkbox_label=t(
                "Gửi giao ước cho cơ quan chủ trì", "Send the pledge to the authority"
            ),
        )
        self.text = PledgeText(year, signed, [*self.signatures.values()])

    def facts(self) -> Iterator[Fact | Fault]:
        """Yield the text and what rests on it. After a new text, each signature is entered again with its own date and document."""
        signed = {unit: cell for unit, cell in self.signatures.items() if cell.value}
        version = self.version
        if draft := self.text.new_draft():
            version = draft.values["version"]
            yield draft
        if self.role.is_changed and self.role.value and not signed:
            message = Word(
                "Hãy ghi ngày ký của đơn vị trước.", "Enter a unit's date of signing first."
            )
            yield Fault(self.role, message)
        if version is None:
            for cell in (*signed.values(), self.sent):
                if cell.value:
                    message = Word(
                        "Hãy ghi nội dung giao ước trước.", "Enter the pledge's text first."
                    )
                    yield Fault(cell, message)
        for unit, cell in signed.items():
            role = self.roles[unit]
            values = {"unit": unit, "version": version, "signer_role": role.value}
            yield Fact(
                [cell, role],
                p.PledgeSigned,
                unit,
                values,
                cell.recorded_item,
                cell.value,
                replace_if_changed=version,
            )
        if (sent := self.sent).value:
            values = {"version": version}
            yield Fact(
                [sent],
                p.PledgeSent,
                OFFICER,
                values,
                sent.recorded_item,
                sent.value,
                replace_if_changed=version,
            )


def _parts(year: YearEditor) -> Iterator[Part]:
    if not year.frame.opened:
        return
    registrations = {unit: _Registration(year, unit) for unit in year.members}
    yield from (Part(unit, row.facts) for unit, row in registrations.items())
    pledge = _Pledge(year)
    yield Part("pledge", pledge.facts, lambda: _tables(year, registrations, pledge))
    if own := registrations.get(year.request.code):
        yield Part(
            pages={
                "dang-ky": lambda: [_registration_page(year, own)],
                "ky": lambda: [_signing_page(year, pledge)],
            },
            done_by={"dang-ky": [own.day], "ky": [pledge.signatures[year.request.code]]},
        )


def _registration_page(year: YearEditor, own: _Registration) -> Table:
    t, (day, title, _) = year.t, _labels(year)
    label = t("Đăng ký", "Register") if own.day.kind == "yes" else day
    rows = [Row(title, [own.title]), Row(label, [own.day])]
    return Table(t("Đăng ký thi đua", "Register for the year"), rows)


def _signing_page(year: YearEditor, pledge: _Pledge) -> Table:
    """Return the pledge to read, also for an officer who could edit it, and the signer's own signature."""
    t, code, text = year.t, year.request.code, pledge.text
    signature = pledge.signatures[code]
    targets = [
        Row(target.name_vi, [Cell(year.target_wording.target(target))])
        for target in pledges.targets_in_force(year.ledger.pledges, year.cycle)
        if code in (target.of or [code])
    ]
    agrees = t("Đơn vị đồng ý ký giao ước này", "Our unit signs this pledge")
    rows = [
        *(Row(x.label, [Cell(x.text or x.placeholder, x.kind)]) for x in (text.theme, text.text)),
        *targets,
        Row(pledge.role.label, [pledge.roles[code]]),
        Row(agrees if signature.kind == "yes" else _labels(year)[2], [signature]),
    ]
    links = [(t("Xem toàn văn", "Read it in full"), year.public_url("giao-uoc"))]
    title = t("Ký giao ước thi đua", "Sign the pledge")
    return Table(title, rows, links=links if pledge.version else [])


def _tables(
    year: YearEditor, registrations: Mapping[str, _Registration], pledge: _Pledge
) -> list[Table]:
    t, rows = year.t, []
    for unit, signature in pledge.signatures.items():
        row = registrations.get(unit)
        cells = [row.day, row.title] if row else [Cell(), Cell()]
        rows.append(Row(year.formatter.name(unit), [*cells, signature]))
    headings = [
        Heading(t("Đơn vị", "Unit")),
        *(Heading(x, offers_fill_down=True) for x in _labels(year)),
    ]
    link = t("Xem toàn văn", "Read it in full"), year.public_url("giao-uoc")
    return [
        Table(
            t("Đăng ký thi đua và ký giao ước", "Registrations and signatures"), rows, [headings]
        ),
        fields(
            t("Bản giao ước", "The pledge"),
            pledge.text.theme,
            pledge.text.text,
            *([pledge.role] if year.is_editable else []),
            pledge.sent,
            links=[link] if pledge.version else [],
        ),
        target_table(year, pledge.text),
    ]


TAB: Final = Tab("giao-uoc", _parts)
