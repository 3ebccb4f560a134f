"""However many units a cluster has, no screen of the desk is heavy: with all that it loads, compressed as the site's proxy does it."""

import gzip
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
from urllib.parse import urljoin

import httpx
import pytest

from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.form_parsing import to_form_input
from tests.portal.site.screens import CYCLE, DESK, says
from tests.portal.support.navigation import listed_forms, task_pages
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.tools.demo.many_units import year_of
from thidua.contracts import CONTRACTS
lazy from services.tools.demo.format import Line

pytestmark = pytest.mark.system

MOST_BYTES: Final = 100_000
UNITS: Final = 64
STAGES: Final = ("score-sheet-submitted", "attendance-recorded", "vote-cast", "award-decided")
"""Before the first event of each kind its publisher's desk is looked at: of a unit, the chair, a voter, the authority."""
BESIDE: Final = {"attendance-recorded": ("dieu-hanh", "hoi-nghi"), "award-decided": ("ho-so",)}
"""Pages about a whole year."""
_LOADED: Final = re.compile(r'<(?:link rel="stylesheet" href|script type="module" src)="([^"]+)"')
_IMPORTED: Final = re.compile(r'\b(?:from|import) ?\(?"(\./[^"]+)"')


@dataclass
class Visitor:
    """Somebody who opens screens, and notes how many bytes each has brought."""

    client: httpx.Client
    brought: dict[str, int] = field(default_factory=dict)
    files: dict[str, httpx.Response] = field(default_factory=dict)

    def opens(self, path: str, typed: dict[str, tuple[str, ...]] | None = None) -> str:
        """Open a page, or send a form in; its text."""
        answer = self.client.request("POST" if typed else "GET", path, data=typed)
        assert answer.status_code == 200, (path, answer.status_code)
        name = f"{path} {'checked' if typed else ''}".strip()
        self.brought[name] = sum(map(_compressed, (answer, *self._with(answer))))
        return answer.text

    def _with(self, page: httpx.Response) -> list[httpx.Response]:
        """Every style sheet and script that the page loads, those too that a script asks for."""
        waiting = [urljoin(str(page.url), found) for found in _LOADED.findall(page.text)]
        loaded: dict[str, httpx.Response] = {}
        while waiting:
            url = waiting.pop()
            if url in loaded:
                continue
            if url not in self.files:
                self.files[url] = self.client.get(url).raise_for_status()
            loaded[url] = self.files[url]
            waiting += [urljoin(url, found) for found in _IMPORTED.findall(loaded[url].text)]
        return list(loaded.values())

    def looks_around(self, line: Line) -> str:
        """Open the desk of whoever says *line* and one screen of each kind from there; the address of its form."""
        home, kind = f"{DESK}/{line.publisher}", line.type.split(".")[2]
        lists = "".join(page for _, page in task_pages(self.opens, line.publisher, line.subject))
        lists += "".join(f'href="{form}"' for form in listed_forms(lists))
        links = re.findall(rf'href="({home}/([^"/.?]+)[^"#&]*)"', lists)
        known = {name: path for path, name in reversed(links)}
        for name in BESIDE.get(kind, ()):
            known[name] = f"{home}/{name}/{CYCLE}"
        for path in known.values():
            self.opens(path)
        return known[kind]

    def decides_all(self) -> None:
        """Check the decisions about all units, which are signed together."""
        path = f"{DESK}/{AUTHORITY}/cung-luc/award-decided.2020"
        picked = tuple(re.findall(r'name="viec"\s+value="([^"]+)" checked', self.opens(path)))
        assert len(picked) == UNITS
        decision = {"decision": ("QĐ 300/QĐ-BVHTTDL",), "decided_on": ("28/1/2021",)}
        assert 'data-events="' in self.opens(path, {**decision, "viec": picked})


def test_any_screen_brings_at_most_100_kb_in_a_cluster_of_64_units(tmp_path: Path) -> None:
    with (
        OpenDesk(tmp_path, says(STAGES[0]), year_of(UNITS)) as desk,
        httpx.Client(base_url=desk.url(""), timeout=60) as client,
    ):
        visitor = Visitor(client)
        for kind in STAGES:
            line = desk.play_on(says(kind))
            form = visitor.looks_around(line)
            if kind == "score-sheet-submitted":
                typed = to_form_input(field_specs(CONTRACTS[line.type].data), line.data)
                assert 'id="review"' in visitor.opens(form, dict(typed))
        visitor.decides_all()

    # No page names this module, so it is counted only if the scripts' imports are followed.
    assert any("/sending." in url for url in visitor.files)
    heavy = {path: size for path, size in visitor.brought.items() if size > MOST_BYTES}
    assert heavy == {}


def _compressed(answer: httpx.Response) -> int:
    return len(gzip.compress(answer.content, 5))
