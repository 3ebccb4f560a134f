"""The audit pages: a log entry with its inclusion proof, the verification status and the receipt check."""

import json
from importlib.resources import files
from typing import Annotated, Any, Final

from fastapi import APIRouter, Path, Query, Request
from fastapi.responses import HTMLResponse

from services.archive.check_results import read_checks, status_indicators
from services.archive.table_check import read_table_check
from services.portal.core.desk.entry_changes import changes_between
from services.portal.core.desk.submissions import publishers_that_can_correct
from services.portal.core.forms.event_fields import cited_files, describe_event
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.qr_codes import qr_code
from services.portal.core.sealed_entries import read_archived_entry_with_proof
from services.portal.features.audit.entry_way import trace_entry
from services.portal.features.audit.receipts import MAX_RECEIPT_LENGTH, check_receipt
from services.reporting.projector.fingerprint import FingerprintSnapshot, is_built_by_this_release
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.corrections import list_corrections
from services.reporting.read_models.log.parked import parked_entries
from services.reporting.read_models.log.refused import find_refused_event
from services.reporting.read_models.log.timeline import (
    count_entries_by_outcome,
    find_timeline_entry,
    timeline_entries,
    timeline_entries_at_positions,
)
from services.reporting.read_models.takedowns import read_entry_takedowns
from thidua.contracts import service_of
lazy from services.archive.event_source import EventSource
lazy from services.portal.core.routing import Site

_VERIFIER_SUMS: Final = files(__package__) / "SHA256SUMS"
"""Written by ``shared/verifiers/build.mjs``, because the verifier itself is in no package."""
LONG_LOG: Final = 1_000
"""The log size above which fingerprints are computed only on request; they take about 60 ms per 1,000 entries."""


def _format_cloud_event(feed: EventSource, position: int) -> str | None:
    """Return the feed's event at a position as indented JSON. The feed knows only the present, also under ``as_of``."""
    event = feed.event_at(position)
    if event is None:
        return None
    return json.dumps(json.loads(event.json), ensure_ascii=False, indent=2)


def audit_pages(site: Site, language: str) -> APIRouter:
    """Return the routes of the audit pages in ``vi`` or ``en``."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/su-kien/{position}")
    def entry_page(request: Request, position: given.Position) -> HTMLResponse:
        # Before the page's snapshot, so that a request never holds two database connections.
        cloud_event = _format_cloud_event(request.app.state.long_polls.source, position)
        with site.read_models.open_snapshot() as read:
            record = require_found(find_timeline_entry(read, position=position), position)
            proven = read_archived_entry_with_proof(site.archive, position)
            signed = json.loads(proven.payload) if proven and proven.payload else None
            is_recorded = signed is not None and record.outcome == "recorded"
            event = read.mask.mask_payload(signed, position) if signed and is_recorded else None
            fields = (
                describe_event(
                    record.type,
                    record.subject,
                    event["data"],
                    read,
                    Formatter(language, read, record.subject),
                )
                if event
                else ()
            )
            changes = []
            if record.replaces and record.replaces.change != "withdrawn":
                formatter = Formatter(language, read, record.subject)
                changes = changes_between(
                    site.live, read, formatter, record.replaces.original, position
                )
            context: dict[str, Any] = {
                "entry": record,
                "changes": changes,
                "desks": [] if read.is_earlier else publishers_that_can_correct(record),
                "refusal": find_refused_event(read, position),
                "proven": proven,
                "said": fields,
                "way": trace_entry(site, read, record),
                "service_of": service_of,
                "cloud_event": cloud_event,
                # The signed bytes would show what is withheld, or a refused event's text.
                "shows_bytes": event == signed,
                **read_entry_takedowns(
                    read, record.subject, position, {file.sha256 for file in cited_files(fields)}
                ),
            }
            source = f"/v1/timeline/{position}"
            path = f"/su-kien/{position}"
            return site.renderer.render_page(
                "entry.html", language, path, read, source=source, **context
            )

    @routes.get("/dinh-chinh/{subject:path}")
    def corrections_page(subject: Annotated[str, Path(pattern=given.SUBJECT)]) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            require_found(
                next(iter(timeline_entries(read, subject=subject, most=1)), None), subject
            )
            found = list_corrections(read, subject)
            return site.renderer.render_page(
                "corrections.html",
                language,
                f"/dinh-chinh/{subject}",
                read,
                source=f"/v1/corrections?subject={subject}",
                subject=subject,
                corrections=found,
                originals=timeline_entries_at_positions(read, [item.original for item in found]),
            )

    @routes.get("/kiem-tra")
    def audit_page() -> HTMLResponse:
        checks, checkpoint = read_checks(site.archive.folder), site.archive.checkpoint()
        tables = read_table_check(site.archive.folder)
        label = "Mã xác nhận của sổ (mã QR)" if language == "vi" else "Checkpoint (QR code)"
        with site.read_models.open_snapshot() as read:
            is_long = read.position > LONG_LOG and not read.is_earlier
            are_shown = is_built_by_this_release(read) and not is_long
            return site.renderer.render_page(
                "audit.html",
                language,
                "/kiem-tra",
                read,
                source="/v1/checks",
                figures=site.read_models.figures.get_or_compute(read)
                if are_shown
                else FingerprintSnapshot(read.position, {}),
                is_long=is_long,
                called={model.name: (model.vi, model.en) for model in ALL},
                gate=site.archive.read_gate_state(),
                checkpoint=checkpoint,
                key_fingerprint=site.archive.key_fingerprint(),
                verifier_url=site.renderer.branding.verifier_url,
                verifier_hash=_VERIFIER_SUMS.read_text("ascii").split()[0],
                qr=qr_code(checkpoint.text, label) if checkpoint else None,
                checks=checks,
                tables=tables,
                lamps=status_indicators(
                    checks[0] if checks else None, tables_differ=bool(tables and tables.differing)
                ),
                counted=count_entries_by_outcome(read),
                parked=len(parked_entries(read)),
            )

    @routes.get("/bien-nhan")
    def receipt_page(
        hash: Annotated[str, Query(max_length=MAX_RECEIPT_LENGTH)] = "",  # noqa: A002 - the query parameter's name
    ) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            checked = check_receipt(read, site.archive, hash) if hash.strip() else None
            return site.renderer.render_page(
                "receipt.html", language, "/bien-nhan", read, given=hash, checked=checked
            )

    return routes
