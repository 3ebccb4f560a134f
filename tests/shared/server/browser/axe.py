"""Accessibility checks of a page with axe-core."""

from importlib.resources import files
from typing import Final

lazy from playwright.sync_api import Page

RUN: Final = """(everyImpact) => {
for (const fold of document.querySelectorAll("details")) fold.open = true;
return axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) => violations
  .filter(({ impact }) => everyImpact || impact === "serious" || impact === "critical")
  .map(({ id, nodes }) => `${id}: ${nodes.slice(0, 3).map(({ target }) => target.join(" ")).join("; ")}`));
}"""


def barriers(page: Page, *, every_impact: bool = False) -> list[str]:
    """Expand all collapsed sections and return axe-core's serious and critical violations, by rule and element."""
    script = files("axe_core_python").joinpath("axe.min.js").read_text(encoding="utf-8")
    page.evaluate(f"{script}; 0")
    found: list[str] = page.evaluate(RUN, every_impact)
    return found
