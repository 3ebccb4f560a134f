"""The table in which a new cluster chooses its template, its officers' titles and what it votes on."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, get_args

from services.portal.core.workspace.cells import Cell, Kind, Table, fields
from services.portal.core.workspace.editor import AUTHORITY
from services.portal.features.rulebook.default_rules import default_regulation, likely_template
from thidua.contracts import units as u
from thidua.contracts.organisation import UNSAID, Leadership
from thidua.law import in_force as law

if TYPE_CHECKING:
    from services.portal.core.workspace.planner import Planner

_TEMPLATE: Final = "quy-che/mau"


def organisation_tables(year: Planner, basis: Cell) -> tuple[str | None, list[Table]]:
    """Return the chosen template and its table, and plan the organisation, if this is the cluster's first year."""
    t, frame = year.t, year.frame
    is_organised = any(cluster == frame.cluster for cluster, _ in year.registry.organisations)
    has_begun = frame.opened or year.plan.ledger.shared_cycle_state(frame.before).opened
    # An interrupted batch may have recorded the organisation, and still needs its template for the regulation.
    if has_begun or (is_organised and _TEMPLATE not in year.draft):
        return None, []
    names = {code: t(item.name_vi, item.name_en) for code, item in law.templates().items()}
    template = year.cell(
        _TEMPLATE,
        "choice",
        t("Mẫu gợi ý tên gọi, danh hiệu", "Template for terms and titles"),
        None,
        "",
        options=names,
        suggested=likely_template(year.registry.clusters[frame.cluster]),
    )
    cells = [template]
    if year.require(template) and not is_organised:
        cells += _setting_cells(year, template, basis)
    # The read models know the cluster's terms only once they are signed.
    year.formatter.terms = year.registry.organised(frame.cluster, frame.year).terms
    return template.value, [fields(t("Cách tổ chức", "Organisation"), *cells)]


def _setting_cells(year: Planner, template: Cell, basis: Cell) -> list[Cell]:
    t, start = year.t, law.starting_point("organisation", template.value)
    usual = UNSAID.model_dump() | start
    ways = {way: year.formatter.label("leadership", way) for way in get_args(Leadership)}
    labels: dict[str, tuple[Kind, str]] = {
        "chair_vi": ("line", t("Tên gọi đơn vị đứng đầu", "What the chair is called")),
        "deputy_vi": ("line", t("Tên gọi cấp phó", "What a deputy is called")),
        "deputies": ("whole", t("Số cấp phó", "Number of deputies")),
        "leadership": (
            "choice",
            t("Cách chọn lãnh đạo năm sau", "How next year's officers are chosen"),
        ),
    }
    settings = {
        name: year.cell(
            f"to-chuc/{name}",
            kind,
            label,
            None,
            "",
            suggested=usual[name],
            options=ways if kind == "choice" else {},
        )
        for name, (kind, label) in labels.items()
    }
    consent = {
        title["code"]: year.cell(
            f"khong-bo-phieu/{title['code']}",
            "yes",
            f"{title['name_vi']}: {t('thống nhất, không bỏ phiếu', 'agreed without a vote')}",
            None,
            "",
            suggested=title["code"] in usual["by_consent"] or None,
        )
        for title in default_regulation(template.value)["titles"]
        if not title.get("state_level")
    }
    cells = [*settings.values(), *consent.values()]
    chosen = {name: cell.value for name, cell in settings.items()}
    chosen["by_consent"] = tuple(code for code, cell in consent.items() if cell.value)
    if year.require(*settings.values()) and basis.value and usual | chosen != UNSAID.model_dump():
        values = {
            "cluster": year.frame.cluster,
            "year": year.frame.year,
            "basis": basis.value,
            "organisation": start | chosen,
        }
        if data := year.build(cells, u.ClusterOrganised, values):
            year.publish(cells, data, AUTHORITY)
    return cells
