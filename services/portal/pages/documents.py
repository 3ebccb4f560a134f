"""Drafts of official papers: each as a page to print and as a Word file to complete."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Path
from fastapi.responses import HTMLResponse, Response

from services.portal.api.sealed import qr_of
from services.portal.documents.dossier import dossier_of, missing_of
from services.portal.documents.files import MEDIA, endings, file_of
from services.portal.documents.footing import footing
from services.portal.documents.papers import KINDS, paper_of, papers_of
from services.portal.rendering import parameters as given
from services.portal.rendering.faults import found
from services.reporting.projections.awards import awards_of
from services.reporting.projections.cycles import cycle_of
from services.reporting.projections.file_signatures import signatures_of
from services.reporting.projections.signed_papers import signed_papers_of

if TYPE_CHECKING:
    from services.archive.store import SealedLog
    from services.portal.documents.boxes import Boxes
    from services.portal.documents.footing import Footing
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

_YEAR: Final = "{authority}/{cluster}/{year}"
_COUNTING: Final = "bien-ban-kiem-phieu"
_PAPER: Final = f"/nam/{_YEAR}/van-ban/{{kind}}/{{about}}"
Paper = Annotated[str, Path(pattern=rf"^({'|'.join(KINDS)})$")]
Ending = Annotated[str, Path(pattern=rf"^({'|'.join(MEDIA)})$")]
About = Annotated[str, Path(pattern=r"^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$")]


def document_pages(
    moments: Moments, archive: SealedLog, boxes: Boxes, renderer: Renderer, language: str
) -> APIRouter:
    """The drafts as pages in ``vi`` or ``en``; the paper itself is in Vietnamese on both."""
    routes = APIRouter()
    label = "Mã xác nhận của sổ (mã QR)" if language == "vi" else "Checkpoint (QR code)"

    def drawn(cycle: str, kind: str, about: str, path: str) -> HTMLResponse:
        checkpoint = archive.checkpoint()
        with moments.reading() as read:
            found(cycle_of(read, cycle), cycle)
            paper = found(paper_of(read, boxes, KINDS[kind], cycle, about), f"{kind}/{about}")
            return renderer.page(
                "paper.html",
                language,
                path,
                read,
                cycle=cycle,
                source=f"/v1/cycles/{cycle}/ballots/{about}/minutes" if kind == _COUNTING else None,
                kind=KINDS[kind],
                endings=endings(KINDS[kind]),
                about=about,
                paper=paper,
                under=_footing(archive, read.position, sandbox=renderer.sandbox),
                qr=qr_of(checkpoint, label) if checkpoint else None,
            )

    @routes.get(f"/nam/{_YEAR}/van-ban")
    def papers(cycle: given.Cycle) -> HTMLResponse:
        with moments.reading() as read:
            found(cycle_of(read, cycle), cycle)
            proposed = dict.fromkeys(one.unit for one in awards_of(read, cycle).rows)
            return renderer.page(
                "papers.html",
                language,
                f"/nam/{cycle}/van-ban",
                read,
                cycle=cycle,
                papers=list(papers_of(read, boxes, cycle)),
                signed=signed_papers_of(read, cycle),
                signatures=signatures_of(read, cycle),
                dossiers={unit: missing_of(read, cycle, unit) for unit in proposed},
            )

    @routes.get(_PAPER)
    def paper(cycle: given.Cycle, kind: Paper, about: About) -> HTMLResponse:
        return drawn(cycle, kind, about, f"/nam/{cycle}/van-ban/{kind}/{about}")

    @routes.get(f"/nam/{_YEAR}/bo-phieu/{{ballot}}/bien-ban")
    def minutes(cycle: given.Cycle, ballot: given.Slug) -> HTMLResponse:
        return drawn(cycle, _COUNTING, ballot, f"/nam/{cycle}/bo-phieu/{ballot}/bien-ban")

    return routes


def document_files(
    moments: Moments, archive: SealedLog, boxes: Boxes, *, sandbox: bool
) -> APIRouter:
    """The drafts as files for office programs: they become the documents."""
    routes = APIRouter()

    @routes.get(f"{_PAPER}.{{ending}}")
    def paper(cycle: given.Cycle, kind: Paper, about: About, ending: Ending) -> Response:
        one, name = KINDS[kind], f"{kind}/{about}"
        with moments.reading() as read:
            found(cycle_of(read, cycle), cycle)
            made = found(paper_of(read, boxes, one, cycle, about), name)
            under = _footing(archive, read.position, sandbox=sandbox)
        found(ending in endings(one) or None, f"{name}.{ending}")
        file = file_of(made, one, cycle, about, under, ending)
        return Response(
            file.content,
            media_type=MEDIA[ending],
            headers={"content-disposition": f'attachment; filename="{file.name}"'},
        )

    @routes.get(f"/nam/{_YEAR}/bo-phieu/{{ballot}}/bien-ban.docx")
    def minutes(cycle: given.Cycle, ballot: given.Slug) -> Response:
        return paper(cycle, _COUNTING, ballot, "docx")

    @routes.get(f"/nam/{_YEAR}/ho-so/{{code}}.zip")
    def dossier(cycle: given.Cycle, code: given.Code) -> Response:
        """What is public of a dossier; the desk adds the files that the unit sent, for those whose key may see them."""
        with moments.reading() as read:
            found(cycle_of(read, cycle), cycle)
            under = _footing(archive, read.position, sandbox=sandbox)
            made = found(dossier_of(read, boxes, cycle, code, under), code)
        headers = {"content-disposition": f'attachment; filename="{made.name}"'}
        return Response(made.archive(), media_type="application/zip", headers=headers)

    return routes


def _footing(archive: SealedLog, position: int, *, sandbox: bool) -> Footing:
    newest = archive.checkpoint()
    files = archive.files(newest.size if newest else 0)
    return footing(files, newest.origin if newest else None, position, sandbox=sandbox)
