"""Pages out of templates: every page says how far the log is followed, and whether it is a sandbox."""

from __future__ import annotations

import re
from contextlib import suppress
from itertools import count
from typing import TYPE_CHECKING, Any, Final

from fastapi.responses import HTMLResponse
from jinja2 import ChoiceLoader, Environment, PackageLoader, StrictUndefined

from services.portal.rendering.navigation import CYCLE_PAGES
from services.portal.rendering.page_route import asked_address
from services.portal.rendering.speech import Speech
from services.reporting.projections.timeline import newest_moment
from thidua.clock import format_instant
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError

if TYPE_CHECKING:
    from services.archive.store import SealedLog
    from services.reporting.reading import Reading
    from thidua.tlog.notes import Checkpoint

_LINK: Final = re.compile(r'href="(/(?!static/|archive/|v1/openapi|bo-phieu)[^"#]*)')


class Renderer:
    """The templates of one site."""

    def __init__(self, archive: SealedLog, *, sandbox: bool, voting_page: str = "") -> None:
        self.sandbox = sandbox
        self._voting_page = voting_page
        self._archive = archive
        self._templates = Environment(
            loader=ChoiceLoader(
                [
                    PackageLoader(f"services.portal.{name}")
                    for name in ("rendering", "pages", "desk")
                ]
            ),
            autoescape=True,
            undefined=StrictUndefined,
            lstrip_blocks=True,
        )

    def page(
        self,
        template: str,
        language: str,
        path: str,
        read: Reading,
        *,
        cycle: str | None = None,
        cluster: str | None = None,
        source: str | None = None,
        **given: Any,
    ) -> HTMLResponse:
        """
        A page in ``vi`` or ``en``; *path* is its address in Vietnamese.

        *cycle* is the year it belongs to, *cluster* the cluster of a page without a year, *source* the address of the same data as JSON.
        """
        moment = newest_moment(read)
        followed = {
            "position": read.position,
            "moment": format_instant(moment) if moment else None,
            "is_earlier": read.is_earlier,
        }
        common = {
            "followed": followed,
            "cycle": cycle,
            "source": source,
            "sealed": self._sealed(),
            "address": asked_address(),
        }
        speech = Speech(language, read, cycle, cluster)
        html = self._made(template, speech, path, **common, **given)
        return HTMLResponse(_kept(html, read.position) if read.is_earlier else html)

    def fault(self, path: str, document: dict[str, Any]) -> HTMLResponse:
        """A problem document as a page."""
        english = path == "/en" or path.startswith("/en/")
        speech = Speech("en" if english else "vi")
        html = self._made("fault.html", speech, "/", problem=document)
        return HTMLResponse(html, document["status"])

    def _sealed(self) -> Checkpoint | None:
        """The newest checkpoint for the foot of the page; a page is none the worse without it."""
        with suppress(ArchiveFaultError, ArchiveUnreadableError):
            return self._archive.checkpoint()
        return None

    def _made(self, template: str, speech: Speech, path: str, **given: Any) -> str:
        common = dict.fromkeys(("followed", "cycle", "source", "sealed", "address"))
        return self._templates.get_template(template).render(
            {
                **common,
                "s": speech,
                "t": speech.t,
                "path": path,
                "sandbox": self.sandbox,
                "voting_page": self._voting_page,
                "cycle_pages": CYCLE_PAGES,
                "next_table": count(1).__next__,
                **given,
            }
        )


def _kept(html: str, position: int) -> str:
    """The page with links that stay at the moment it shows."""

    def stays(match: re.Match[str]) -> str:
        path = match[1]
        if "as_of=" in path:
            return match[0]
        joint = "&amp;" if "?" in path else "?"
        return f'href="{path}{joint}as_of={position}'

    return _LINK.sub(stays, html)
