"""Jinja rendering of pages. Every page shows the log position of its data and whether the log is a sandbox."""

import re
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any, Final

from fastapi.responses import HTMLResponse
from jinja2 import Environment, FileSystemLoader, StrictUndefined, meta

from services.archive.integrity import RollbackSigns, read_integrity_problems
from services.archive.restores import Restore, read_unannounced_restores
from services.common.access.guard import READER
from services.portal.core.rendering.branding import LOGO_URL, Branding
from services.portal.core.rendering.downloads import PageDownloads, RenderedPage
from services.portal.core.rendering.elements import Elements
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.rendering.navigation import (
    CYCLE_PAGES,
    DETAIL_PAGES,
    TAB_HELP,
    VERIFICATION_PAGES,
    site_pages,
)
from services.portal.core.rendering.page_route import current_address
from services.portal.core.rendering.page_tables import Column, PageTable, TableCell
from services.portal.core.rendering.static_files import static_url, versioned_url
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.registry.units import authorities
from thidua.clock import format_instant
from thidua.contracts.declared import BY_WORD
from thidua.contracts.subject import parse_subject
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
lazy from services.archive.store import SealedLog
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.tlog.notes import Checkpoint

_LINK: Final = re.compile(r'href="(/(?!static/|archive/|v1/openapi|bo-phieu)[^"#]*)')


@cache
def _environment(folders: tuple[Path, ...]) -> Environment:
    """Return the environment for the templates in *folders*, which share one namespace."""
    environment = Environment(
        loader=FileSystemLoader(folders),
        autoescape=True,
        undefined=StrictUndefined,
        lstrip_blocks=True,
    )
    # A template names an event type by its class, so that a search finds it and a misspelling fails.
    environment.globals["event_types"] = {kind.__name__: name for name, kind in BY_WORD.items()}
    environment.globals["parse_subject"] = parse_subject
    environment.globals.update(Column=Column, PageTable=PageTable, TableCell=TableCell)
    return environment


class Renderer:
    """The renderer of the site's page templates."""

    def __init__(
        self,
        archive: SealedLog,
        template_folders: tuple[Path, ...],
        *,
        sandbox: bool,
        voting_page: str = "",
        branding: Branding | None = None,
        members_only: bool = False,
    ) -> None:
        self.branding = branding or Branding()
        self.sandbox = sandbox
        self._members_only = members_only
        self._voting_page = voting_page
        self._archive = archive
        self._templates = _environment(template_folders)

    def compile_templates(self, *names: str) -> None:
        """Compile templates with all that they extend, include or import, so that no request has to."""
        templates, waiting, seen = self._templates, [*names], {*names}
        while waiting:
            template = templates.get_template(waiting.pop())
            source = Path(template.filename or "").read_text(encoding="utf-8")
            referenced = {*filter(None, meta.find_referenced_templates(templates.parse(source)))}
            waiting += referenced - seen
            seen |= referenced

    def render_page(
        self,
        template: str,
        language: str,
        path: str,
        read: ReadSnapshot,
        *,
        cycle: str | None = None,
        cluster: str | None = None,
        source: str | None = None,
        **context: Any,
    ) -> HTMLResponse:
        """
        Render a page in ``vi`` or ``en``; *path* is its URL without the language prefix.

        *cycle* is the page's cycle, *cluster* the cluster of a page without a cycle, and *source* the URL of
        the same data as JSON.
        """
        moment = last_arrival_time(read)
        followed = {
            "position": read.position,
            "moment": format_instant(moment) if moment else None,
            "is_earlier": read.is_earlier,
        }
        common = {
            "followed": followed,
            "cycle": cycle,
            "source": source,
            "sealed": self._latest_checkpoint(),
            "integrity": read_integrity_problems(self._archive.folder),
            "address": current_address(),
            "site_authority": _authority_name(read, cycle, english=language == "en"),
        }
        formatter = Formatter(language, read, cycle, cluster)
        downloads = PageDownloads()
        html = self._render(template, formatter, path, downloads=downloads, **common, **context)
        if 'data-print="landscape"' in html:
            # The body is written before its tables, and older browsers cannot style it by what it contains.
            html = html.replace('<body class="', '<body class="landscape ', 1)
        if read.is_earlier:
            html = _add_as_of_to_links(html, read.position)
        return RenderedPage(html, downloads)

    def render_error_page(self, path: str, document: dict[str, Any]) -> HTMLResponse:
        """Render a problem document as an error page."""
        english = path == "/en" or path.startswith("/en/")
        formatter = Formatter("en" if english else "vi")
        html = self._render("fault.html", formatter, "/", problem=document)
        return HTMLResponse(html, document["status"])

    def key_fingerprint(self) -> str | None:
        """Return the fingerprint of the log's keys, or ``None`` if nothing is archived yet."""
        return self._archive.key_fingerprint()

    def unannounced_restores(self) -> tuple[Restore, ...]:
        """Return the restores that the authority has yet to record, oldest first."""
        return read_unannounced_restores(self._archive.folder)

    def rollback_signs(self) -> RollbackSigns | None:
        """Return the signs of an unrecorded loss that the latest self-check found, if any."""
        return read_integrity_problems(self._archive.folder).rollback

    def _latest_checkpoint(self) -> Checkpoint | None:
        """Return the latest checkpoint for the page footer, or ``None`` if the archive is unreadable."""
        with suppress(ArchiveFaultError, ArchiveUnreadableError):
            return self._archive.checkpoint()
        return None

    def _render(self, template: str, formatter: Formatter, path: str, **context: Any) -> str:
        common = dict.fromkeys(
            ("followed", "cycle", "source", "sealed", "integrity", "address", "site_authority")
        )
        reader = READER.get()
        is_anonymous = self._members_only and reader is None
        return self._templates.get_template(template).render(
            {
                **common,
                "s": formatter,
                "t": formatter.t,
                "html": Elements(formatter),
                "path": path,
                "sandbox": self.sandbox,
                "voting_page": self._voting_page,
                "logo_url": versioned_url(LOGO_URL, self.branding.logo),
                "static_url": static_url,
                "contact": self.branding.contact,
                "mail_from": self.branding.mail_from,
                "members_only": self._members_only,
                "reader": reader,
                "is_anonymous": is_anonymous,
                "site_pages": site_pages(is_anonymous=is_anonymous),
                "verification_pages": VERIFICATION_PAGES,
                "cycle_pages": CYCLE_PAGES,
                "detail_pages": DETAIL_PAGES,
                "tab_help": TAB_HELP,
                **context,
            }
        )


def _authority_name(read: ReadSnapshot, cycle: str | None, *, english: bool) -> str | None:
    """Return the name of the cycle's authority, or else of the authority that was registered first."""
    code = parse_subject(cycle or "").authority
    row = min(
        read.rows(authorities),
        key=lambda row: (row["authority"] != code, row["position"]),
        default=None,
    )
    return None if row is None else str((english and row["name_en"]) or row["name_vi"])


def _add_as_of_to_links(html: str, position: int) -> str:
    """Add the ``as_of`` parameter to a page's internal links, so that linked pages show the same log position."""

    def add_as_of_to_link(match: re.Match[str]) -> str:
        path = match[1]
        if "as_of=" in path:
            return match[0]
        separator = "&amp;" if "?" in path else "?"
        return f'href="{path}{separator}as_of={position}'

    return _LINK.sub(add_as_of_to_link, html)
