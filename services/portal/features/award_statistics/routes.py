"""The page of a year's award statistics, whose tables are also its workbooks."""

from pathlib import Path
from typing import Annotated, Final

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.core.routing import Feature, Site
from services.reporting.engine.name_order import name_key
from services.reporting.read_models.awards.statistics import (
    StatisticsLine,
    award_counts,
    compare_years,
)
from services.reporting.read_models.honours import honour_decisions
from services.reporting.read_models.registry.unit_queries import get_name_lookup, is_registered_unit
from services.reporting.read_models.registry.units import authorities
from services.reporting.read_models.registry.year_kinds import staff_year, year_kinds_under
from thidua.words.years import YearKind, joint_name, joint_span

_LINES_PER_PAGE: Final = 300


def _title_order(line: StatisticsLine) -> tuple[object, ...]:
    return not line.title, name_key(line.title), line.who


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/thong-ke")
    def statistics_page(
        year: Annotated[int | None, Query(alias="nam", ge=1, le=9999)] = None,
        office: Annotated[str, Query(alias="co-quan", pattern=r"^([A-Z0-9-]{2,16})?$")] = "",
        page: PageNumber = 1,
    ) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            if office and not is_registered_unit(read, office):
                require_found(read.first(authorities, authority=office), office)
            counts = award_counts(read)
            chosen = [one for one in counts if office in ("", one.office, one.authority)]
            year = year or max((one.year for one in chosen), default=0)
            names = get_name_lookup(read)
            listed = {code for one in counts for code in (one.office, one.authority)}
            offices = names.sort_by_name({*listed, office} - {""})
            order = {code: place for place, code in enumerate(offices)}
            lines = compare_years(chosen, year)
            lines.sort(key=lambda line: (order[line.office], _title_order(line)))
            totals = compare_years((one._replace(office="") for one in chosen), year)
            total = compare_years(
                (one._replace(office="", title="", who="") for one in chosen), year
            )
            kinds: dict[int, set[YearKind]] = {}
            for one in chosen or counts:
                kinds.setdefault(one.year, set()).add(one.kind)
            usual = {one.kind for one in chosen} or year_kinds_under(read, "", year)
            return site.renderer.render_page(
                "statistics.html",
                language,
                "/thong-ke",
                read,
                year=year,
                years=sorted({year, *(one.year for one in counts)} - {0}, reverse=True),
                year_name=joint_name(kinds.get(year, usual), year, english=language == "en"),
                span=lambda when: joint_span(kinds.get(when, usual), when),
                # An entry that is assumed for a neighbouring year may belong to this one.
                assumed=list(
                    {
                        one.assumed_at: one
                        for one in chosen
                        if one.assumed_at and abs(one.year - year) <= 1
                    }.values()
                ),
                office=office,
                offices=offices,
                # An authority's decision on its own staff names the office that made it.
                own_names={
                    row["unit"]: row["name_vi"]
                    for row in read.rows(honour_decisions)
                    if row["unit"] == row["authority"]
                    and staff_year(read, row["unit"], row["unit"], row["year"]).kind.start(
                        row["year"]
                    )
                    <= year
                },
                totals=sorted(totals, key=_title_order),
                total=next(iter(total), None),
                page=paginate(lines, page, _LINES_PER_PAGE),
                unpriced={
                    when: sum(
                        one.number
                        for one in chosen
                        if one.year == when and one.reward is None and not one.is_staff
                    )
                    for when in (year, year - 1)
                },
                imported=sum(one.number for one in chosen if one.year == year and one.is_imported),
            )

    return routes


FEATURE: Final = Feature(Path(__file__).parent, pages=[_pages])
