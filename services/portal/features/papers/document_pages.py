"""The routes for drafts of official documents, as printable pages and as editable office files."""

from typing import Annotated, Any, Final

from fastapi import APIRouter, Path, Query, Request
from fastapi.responses import HTMLResponse, RedirectResponse, Response
from starlette.convertors import StringConvertor, register_url_convertor

from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.qr_codes import qr_code
from services.portal.features.papers.award_certificates import conferred_awards
from services.portal.features.papers.catalogue import (
    DOCUMENT_KINDS,
    build_document,
    list_document_subjects,
    listed_documents,
    page_notes,
    subject_labels,
)
from services.portal.features.papers.details_form import details_form
from services.portal.features.papers.dossier import build_dossier, missing_documents
from services.portal.features.papers.downloads import Typed, download
from services.portal.features.papers.files import file_extensions, render_file
from services.portal.papers.certificates import LAYOUTS
from services.portal.papers.details import Details
from services.portal.papers.packing import MEDIA
from services.portal.papers.provenance import Provenance, provenance_at_position
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.evidence.file_signatures import read_signature_findings
from services.reporting.read_models.evidence.signed_papers import list_signed_documents
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.year.cycles import find_cycle
lazy from services.archive.store import SealedLog
lazy from services.portal.core.routing import Site
lazy from services.reporting.engine.snapshot import ReadSnapshot

_YEAR: Final = "{authority}/{cluster}/{year}"
_COUNTING: Final = "bien-ban-kiem-phieu"
_PAPER: Final = f"/nam/{_YEAR}/van-ban/{{kind}}/{{about}}"
Paper = Annotated[str, Path(pattern=rf"^({'|'.join(DOCUMENT_KINDS)})$")]
About = Annotated[str, Path(pattern=r"^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$")]


class _OfficeFileEnding(StringConvertor):
    """A path parameter that matches only known file extensions, because a document's subject may contain a dot."""

    regex = "docx|xlsx"


register_url_convertor("office_file", _OfficeFileEnding())


def document_pages(site: Site, language: str) -> APIRouter:
    """Return the routes of the draft pages in ``vi`` or ``en``; the document itself is always in Vietnamese."""
    routes = APIRouter()
    label = "Mã xác nhận của sổ (mã QR)" if language == "vi" else "Checkpoint (QR code)"

    def render_document_page(cycle: str, kind: str, about: str, path: str) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            paper = require_found(
                build_document(read, site.boxes, DOCUMENT_KINDS[kind], cycle, about),
                f"{kind}/{about}",
            )
            footer = _build_footer(site.archive, read.position, sandbox=site.sandbox)
            return site.renderer.render_page(
                "paper.html",
                language,
                path,
                read,
                cycle=cycle,
                source=f"/v1/cycles/{cycle}/ballots/{about}/minutes" if kind == _COUNTING else None,
                kind=DOCUMENT_KINDS[kind],
                endings=file_extensions(DOCUMENT_KINDS[kind]),
                about=about,
                paper=paper,
                notes=page_notes(read, site.boxes, cycle, language, [DOCUMENT_KINDS[kind]], about),
                provenance=footer,
                qr=qr_code(footer.checkpoint.text, label) if footer.checkpoint else None,
            )

    @routes.get(f"/nam/{_YEAR}/van-ban")
    def document_list_page(cycle: given.Cycle) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            context = _list_context(site, read, cycle, language)
            return site.renderer.render_page(
                "papers.html", language, f"/nam/{cycle}/van-ban", read, tabs_at=f"/nam/{cycle}", form=None, **context
            )  # fmt: skip

    @routes.get(f"{ROOT}/{{code}}/nam/{_YEAR}/van-ban")
    def document_tab(
        code: given.Code,
        cycle: given.Cycle,
        unit: Annotated[str, Query(alias="don-vi", max_length=64)] = "",
    ) -> Response:
        tabs_at = f"{ROOT}/{code}/nam/{cycle}"
        with site.read_models.open_snapshot() as read:
            if find_cycle(read, cycle) is None:
                # The authority sees the tabs of a year before it opens it.
                return RedirectResponse(f"{'/en' if language == 'en' else ''}{tabs_at}", 303)
            context = _list_context(site, read, cycle, language)
            return DeskPages(site.read_models, site.renderer, site.live, language).render_page(
                "papers.html",
                f"{tabs_at}/van-ban",
                read,
                site.live.latest_snapshot(),
                tabs_at=tabs_at,
                form=details_form(read, site.boxes, cycle, unit or code, context["papers"]),
                conferred=[one for one in conferred_awards(read, cycle) if one.is_in_force],
                layouts=LAYOUTS,
                **context,
            )

    @routes.get(f"/nam/{_YEAR}/van-ban/{{kind}}")
    @routes.get(f"/nam/{_YEAR}/van-ban/{{kind}}.docx")
    def document_kind_page(request: Request, cycle: given.Cycle, kind: Paper) -> RedirectResponse:
        """Redirect to the year's only document of a kind, or to the list if it has several or none."""
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            subjects = list_document_subjects(read, site.boxes, DOCUMENT_KINDS[kind], cycle)
        base = f"{'/en' if language == 'en' else ''}/nam/{cycle}/van-ban"
        query = f"?{request.url.query}" if request.url.query else ""
        if len(subjects) == 1 and request.url.path.endswith(".docx"):
            return RedirectResponse(f"/nam/{cycle}/van-ban/{kind}/{subjects[0]}.docx{query}")
        if len(subjects) == 1:
            return RedirectResponse(f"{base}/{kind}/{subjects[0]}{query}")
        return RedirectResponse(f"{base}{query}#{kind}")

    @routes.get(_PAPER)
    def document_page(cycle: given.Cycle, kind: Paper, about: About) -> HTMLResponse:
        return render_document_page(cycle, kind, about, f"/nam/{cycle}/van-ban/{kind}/{about}")

    @routes.get(f"/nam/{_YEAR}/bo-phieu/{{ballot}}/bien-ban")
    def counting_minutes_page(cycle: given.Cycle, ballot: given.Slug) -> HTMLResponse:
        return render_document_page(
            cycle, _COUNTING, ballot, f"/nam/{cycle}/bo-phieu/{ballot}/bien-ban"
        )

    return routes


def _list_context(site: Site, read: ReadSnapshot, cycle: str, language: str) -> dict[str, Any]:
    proposed = {award.unit for award in read_awards(read, cycle).rows}
    return {
        "cycle": cycle,
        "papers": list(listed_documents(read, site.boxes, cycle)),
        "labels": subject_labels(read, site.boxes, cycle, language),
        "notes": page_notes(read, site.boxes, cycle, language, DOCUMENT_KINDS.values()),
        "signed": list_signed_documents(read, cycle),
        "signatures": read_signature_findings(read, cycle),
        "dossiers": {
            unit: missing_documents(read, cycle, unit)
            for unit in get_name_lookup(read).sort_as_listed(proposed, cycle)
        },
    }


def document_files(site: Site) -> APIRouter:
    """Return the routes that serve the drafts as office files. A POST request fills them with the details in its body."""
    routes = APIRouter()

    @routes.api_route(f"{_PAPER}.{{ending:office_file}}", methods=["GET", "POST"])
    def download_document(
        cycle: given.Cycle, kind: Paper, about: About, ending: str, details: Typed
    ) -> Response:
        document_kind, name = DOCUMENT_KINDS[kind], f"{kind}/{about}"
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            document = require_found(
                build_document(read, site.boxes, document_kind, cycle, about, details), name
            )
            footer = _build_footer(site.archive, read.position, sandbox=site.sandbox)
        require_found(ending in file_extensions(document_kind) or None, f"{name}.{ending}")
        file = render_file(document, document_kind, cycle, about, footer, ending)
        return download(file.content, file.name, MEDIA[ending], details)

    @routes.get(f"/nam/{_YEAR}/bo-phieu/{{ballot}}/bien-ban.docx")
    def download_counting_minutes(cycle: given.Cycle, ballot: given.Slug) -> Response:
        return download_document(cycle, _COUNTING, ballot, "docx", Details())

    @routes.api_route(f"/nam/{_YEAR}/ho-so/{{code}}.zip", methods=["GET", "POST"])
    def download_dossier(cycle: given.Cycle, code: given.Code, details: Typed) -> Response:
        """
        Return the public files of a unit's award dossier.

        The workspace adds the unit's uploaded files for users whose key gives access to them.
        """
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            footer = _build_footer(site.archive, read.position, sandbox=site.sandbox)
            document = require_found(
                build_dossier(read, site.boxes, cycle, code, footer, details=details), code
            )
        return download(document.to_zip(), document.name, "application/zip", details)

    return routes


def _build_footer(archive: SealedLog, position: int, *, sandbox: bool) -> Provenance:
    newest = archive.checkpoint()
    files = archive.tile_folder(newest.size if newest else 0)
    return provenance_at_position(
        files, newest.origin if newest else None, position, sandbox=sandbox
    )
