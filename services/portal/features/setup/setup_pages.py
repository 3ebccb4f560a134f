"""The authority's set-up checklist, and the form that opens a cluster's year."""

from __future__ import annotations

import asyncio
from datetime import date
from typing import TYPE_CHECKING, Final
from urllib.parse import urlencode

from fastapi import APIRouter, Request, Response

from services.portal.core.desk.request_context import EDIT_FIELD, ROOT, DeskPages, read_form
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.recording.recording_steps import OnBehalfRecorder
from services.portal.features.recording.year_checklist import next_item, year_checklist
from services.portal.features.setup.year_setup import DEADLINES, YearSetupForm
from services.reporting.name_order import sorted_by_name
from thidua.clock import local_day
from thidua.deciding.registry import regulation_in_force
from thidua.law import in_force as law

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer
    from services.reporting.snapshot import ReadSnapshot

CHECKLIST: Final = "thiet-lap"
YEAR_FORM: Final = f"{CHECKLIST}/nam"
CLUSTER, YEAR, TEMPLATE = "cum", "nam", "mau"
"""The query parameters and hidden fields that choose a cycle and a template."""


def setup_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the pages on which an authority sets up a cluster's year."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _SetupPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{CHECKLIST}", pages.show_checklist)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{YEAR_FORM}", pages.show_year_form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{YEAR_FORM}", pages.submit, methods=["POST"])
    return routes


class _SetupPages(DeskPages):
    """The handlers for one language."""

    def show_checklist(self, request: Request, code: str) -> Response:
        """
        Render the set-up checklist for one cluster and year.

        The default is the first cluster's latest year that has been set up.
        """
        with self.read_models.open_snapshot() as read:
            desk, query = self._authority_request_context(code, read), request.query_params
            registry = desk.ledger.registry(code)
            clusters = sorted_by_name(registry.clusters)
            cluster = (
                query[CLUSTER] if query.get(CLUSTER) in clusters else next(iter(clusters), None)
            )
            frames = [
                desk.ledger.shared_cycle_state(f"{code}/{cluster}/{year}")
                for year in _selectable_years(desk)
                if cluster
            ]
            frame = next((frame for frame in frames if str(frame.year) == query.get(YEAR)), None)
            opened = [frame for frame in reversed(frames) if frame.opened]
            # A conference opens the next year for its pledge, while the work on its own year goes on.
            set_up = [frame for frame in opened if regulation_in_force(registry, frame)]
            frame = frame or next(iter(set_up or opened), None)
            choice = {CLUSTER: cluster, YEAR: frame and frame.year}
            is_recorder = frame is not None and frame.recording.units_granted_to(code)
            steps = (
                year_checklist(OnBehalfRecorder(desk, frame.subject))
                if frame and is_recorder
                else []
            )
            return self.render_page(
                "setup.html",
                f"{ROOT}/{code}/{CHECKLIST}",
                read,
                desk.ledger,
                code=code,
                cluster=cluster and f"{code}/{cluster}",
                registry=registry,
                clusters=clusters,
                chosen_cluster=cluster,
                years=_selectable_years(desk),
                frame=frame,
                steps=steps,
                upcoming=next_item(steps),
                has_regulation=frame is not None
                and regulation_in_force(registry, frame) is not None,
                choice=urlencode({name: value for name, value in choice.items() if value}),
            )

    def show_year_form(self, request: Request, code: str) -> Response:
        """Render the choice of cluster, year and template, or the year's form once they are chosen."""
        with self.read_models.open_snapshot() as read:
            desk = self._authority_request_context(code, read)
            setup = _setup_for_chosen_cycle(desk, request.query_params)
            if setup is None:
                return self._render_choice(desk, request.query_params)
            return self._render_form(setup, setup.initial_input())

    async def submit(self, request: Request, code: str) -> Response:
        """Handle the form that sets up a year: show it again with errors, or show the page for signing its events."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._render_review, code, typed)

    def _render_review(self, code: str, typed: FormInput) -> Response:
        with self.read_models.open_snapshot() as read:
            desk = self._authority_request_context(code, read)
            choice = {name: texts[0] for name, texts in typed.items()}
            setup = _setup_for_chosen_cycle(desk, choice)
            if setup is None:
                return self._render_choice(desk, choice)
            plan = None if EDIT_FIELD in typed else setup.plan_events(typed)
            if plan is None:
                return self._render_form(setup, typed)
            frame, t = plan.ledger.shared_cycle_state(setup.cycle), desk.formatter.t
            query = urlencode({CLUSTER: frame.cluster, YEAR: frame.year})
            return render_batch_review(
                self,
                desk,
                plan,
                title=f"{t('mở năm thi đua', 'open the year')} {frame.year}",
                back=YEAR_FORM,
                typed=typed,
                next_page=(
                    f"{desk.formatter.root}{ROOT}/{code}/{CHECKLIST}?{query}",
                    t("Tiếp tục thiết lập", "Continue the set-up"),
                ),
                template="setup_review.html",
                frame=frame,
                regulation=None
                if setup.regulation is None
                else regulation_in_force(plan.ledger.registry(code), frame),
                periods=setup.organisation.periods if setup.organisation else (),
                recorder=choice.get("recorder") if setup.allows_recording else None,
            )

    def _authority_request_context(self, code: str, read: ReadSnapshot) -> DeskRequest:
        desk = self.build_request_context(code, read)
        require_found(code if desk.source.startswith("/authorities/") else None, code)
        return desk

    def _render_choice(self, desk: DeskRequest, chosen: Mapping[str, str]) -> Response:
        return self.render_page(
            "setup_choice.html",
            f"{ROOT}/{desk.code}/{YEAR_FORM}",
            desk.read,
            desk.ledger,
            code=desk.code,
            clusters=sorted_by_name(desk.ledger.registry(desk.code).clusters),
            years=_selectable_years(desk),
            templates=law.templates(),
            chosen=chosen,
        )

    def _render_form(self, setup: YearSetupForm, typed: FormInput) -> Response:
        desk, frame = setup.request, setup.shared_cycle_state
        regime = law.regime(date(frame.year, 12, 31))
        response = self.render_page(
            "setup_year.html",
            f"{ROOT}/{desk.code}/{YEAR_FORM}",
            desk.read,
            desk.ledger,
            code=desk.code,
            cluster=f"{desk.code}/{frame.cluster}",
            setup=setup,
            values={name: texts[0] for name, texts in typed.items()},
            deadlines=DEADLINES,
            legal_figures=[
                figure
                for figure in (regime.figures if regime else ())
                if figure.of == "titles/multiple"
            ],
        )
        response.status_code = 422 if setup.errors else 200
        return response


def _selectable_years(desk: DeskRequest) -> range:
    """Return the years that can be set up: last year, this year and next year."""
    this_year = local_day(desk.now).year
    return range(this_year - 1, this_year + 2)


def _setup_for_chosen_cycle(desk: DeskRequest, chosen: Mapping[str, str]) -> YearSetupForm | None:
    """Return the set-up form for the cluster and year that the user selected, or ``None`` if the selection is incomplete."""
    cluster, year, template = (chosen.get(name) for name in (CLUSTER, YEAR, TEMPLATE))
    if cluster not in desk.ledger.registry(desk.code).clusters or year not in {
        str(known) for known in _selectable_years(desk)
    }:
        return None
    setup = YearSetupForm(desk, f"{desk.code}/{cluster}/{year}", None)
    if not setup.is_first_year:
        return setup
    return YearSetupForm(desk, setup.cycle, template) if template in law.templates() else None
