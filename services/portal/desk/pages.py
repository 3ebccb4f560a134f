"""The registration of the routes of the units' web workspace."""

from __future__ import annotations

from typing import TYPE_CHECKING

from fastapi import FastAPI
from fastapi.responses import HTMLResponse

from services.portal.desk.access_pages import access_pages
from services.portal.desk.batch_page import batch_pages
from services.portal.desk.conference_page import conference_pages
from services.portal.desk.dossier_queue_page import dossier_queue_pages
from services.portal.desk.dossiers_page import dossier_pages
from services.portal.desk.form_page import form_pages
from services.portal.desk.guide_pages import guide_pages
from services.portal.desk.home_page import home_pages
from services.portal.desk.import_page import import_pages
from services.portal.desk.invitation_pages import invitation_pages
from services.portal.desk.judge_upgrade import judge_upgrade_pages
from services.portal.desk.keys import key_pages
from services.portal.desk.mail_pages import mail_pages
from services.portal.desk.pickers import autocomplete_routes
from services.portal.desk.recorded_workbooks_page import recorded_workbook_pages
from services.portal.desk.recording_pages import recording_pages
from services.portal.desk.registry_pages import registry_pages
from services.portal.desk.remedies_page import correction_pages
from services.portal.desk.request_context import (
    POLICY,
    ROOT,
)
from services.portal.desk.restore_page import restore_pages
from services.portal.desk.scripts import script_routes
from services.portal.desk.setup_pages import setup_pages
from services.portal.desk.submission_pages import submission_pages
from services.portal.desk.takedown_page import takedown_pages
from services.portal.desk.workbook_page import workbook_pages
from services.portal.desk.year_end_pages import year_end_pages

if TYPE_CHECKING:
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer


def add_workspace_routes(
    app: FastAPI, read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> None:
    """Add the pages and scripts of the units' workspace under ``/ban-lam-viec`` and ``/en/ban-lam-viec``."""
    # The first matching route wins, so fixed paths come before those that start with a unit code.
    routers = (
        script_routes(ROOT),
        autocomplete_routes(read_models, renderer, live),
        access_pages(read_models, renderer, live),
        key_pages(ROOT, POLICY, read_models, renderer, live),
        submission_pages(read_models, renderer, live),
        invitation_pages(read_models, renderer, live),
        setup_pages(read_models, renderer, live),
        guide_pages(read_models, renderer, live),
        conference_pages(read_models, renderer, live),
        year_end_pages(read_models, renderer, live),
        registry_pages(read_models, renderer, live),
        judge_upgrade_pages(read_models, renderer, live),
        restore_pages(read_models, renderer, live),
        import_pages(read_models, renderer, live),
        batch_pages(read_models, renderer, live),
        recorded_workbook_pages(read_models, renderer, live),
        recording_pages(read_models, renderer, live),
        workbook_pages(read_models, renderer, live),
        dossier_queue_pages(read_models, renderer, live),
        dossier_pages(read_models, renderer, live),
        takedown_pages(read_models, renderer, live),
        correction_pages(read_models, renderer, live),
        mail_pages(read_models, renderer, live),
        home_pages(read_models, renderer, live),
        form_pages(read_models, renderer, live),
    )
    for router in routers:
        app.include_router(router, default_response_class=HTMLResponse, include_in_schema=False)
