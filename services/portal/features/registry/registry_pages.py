"""The workspace pages that list an authority's units, clusters, keys and regulations."""

from dataclasses import replace
from typing import Any, Final, Literal

from fastapi import APIRouter, Response

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.features.registry.registry_tables import (
    SearchText,
    cluster_members,
    matching_units,
    unit_rows,
)
from thidua.clock import local_day
from thidua.deciding.key_offices import units_of_office
from thidua.deciding.namesakes import distinct_name
from thidua.deciding.registry import name_on
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

Section = Literal["don-vi", "cum", "khoa", "quy-dinh"]
_TEMPLATES: Final[dict[Section, str]] = {
    "don-vi": "registry_units.html",
    "cum": "registry_clusters.html",
    "khoa": "registry_keys.html",
    "quy-dinh": "registry_rules.html",
}
_SECTION_BY_FIRST_WORD: Final[dict[str, Section]] = {
    "unit": "don-vi",
    "letterhead": "don-vi",
    "recording": "don-vi",
    "membership": "don-vi",
    "cluster": "cum",
    "access": "khoa",
    "authority": "khoa",
}
"""The section that lists an action, by the first word of its event type; all others are listed with the regulations."""
_PAGE_SIZE: Final = 25


def registry_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the registry's sections."""
    routes = APIRouter(route_class=PageRoute)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _RegistryPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/danh-muc/{{section}}", pages.show_section)
    return routes


class _RegistryPages(DeskPages):
    """The handler for one language."""

    def show_section(
        self, code: given.Code, section: Section, search: SearchText = "", page: PageNumber = 1
    ) -> Response:
        """Render one page of a table of units, clusters, keys or regulations, with links to the actions available for each row."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            require_found(request.source == f"/authorities/{code}" or None, code)
            registry, today = request.ledger.registry(code), local_day(request.now)
            rows: Any = None
            if section == "cum":
                rows = paginate(cluster_members([registry], today, search), page, _PAGE_SIZE)
            elif section != "quy-dinh":
                units = registry.directly_registered_units if section == "khoa" else registry.units
                rows = paginate(matching_units(units.values(), search, today), page, _PAGE_SIZE)
                rows = replace(rows, items=unit_rows(registry, rows.items, today))
            tasks = [
                (task, task_title(task, request.display_names(task)))
                for task in request.tasks(request.now, code)
            ]
            return self.render_page(
                _TEMPLATES[section],
                f"{ROOT}/{code}/danh-muc/{section}",
                read,
                request.ledger,
                code=code,
                now=request.now,
                today=today,
                name_on=name_on,
                distinct_name=distinct_name,
                registry=registry,
                office_units=units_of_office(registry, registry.units)
                if section == "don-vi"
                else [],
                rows=rows,
                search=search,
                registry_tasks=tasks,
                section_tasks=[
                    (task, title)
                    for task, title in tasks
                    if _SECTION_BY_FIRST_WORD.get(task.event_name.partition("-")[0], "quy-dinh")
                    == section
                ],
            )
