"""Accessibility checks of a page for screen readers, low vision and touch input."""

from pathlib import Path
from typing import Final

lazy from playwright.sync_api import Page

from tests.shared.server.browser.actions import screenshot

READABLE: Final = """(() => {
  const light = (colour) => {
    const parts = colour.match(/[\\d.]+/g).slice(0, 3).map((part) => {
      const value = part / 255;
      return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
    });
    return 0.2126 * parts[0] + 0.7152 * parts[1] + 0.0722 * parts[2];
  };
  const behind = (node) => {
    for (let at = node; at; at = at.parentElement) {
      const colour = getComputedStyle(at).backgroundColor;
      if (!/, 0\\)$/.test(colour)) return colour;
    }
    return "rgb(255, 255, 255)";
  };
  const faint = [];
  for (const node of document.querySelectorAll("body *")) {
    const own = [...node.childNodes].some((each) => each.nodeType === 3 && each.data.trim());
    if (!own || !node.checkVisibility()) continue;
    const [one, other] = [light(getComputedStyle(node).color), light(behind(node))];
    const ratio = (Math.max(one, other) + 0.05) / (Math.min(one, other) + 0.05);
    if (ratio < 4.5) faint.push(`${node.textContent.trim()} ${ratio.toFixed(2)}`);
  }
  return faint;
})()"""
SMALL: Final = """[...document.querySelectorAll('button, input, a[href]')].filter((node) => {
  if (!node.checkVisibility() || node.closest('.skip')) return false;
  const { width, height } = (node.closest('.option, label') ?? node).getBoundingClientRect();
  return node.tagName !== 'A' && (width < 24 || height < 20);
}).map((node) => node.id)"""


def legible(page: Page, picture: Path) -> None:
    """Assert that controls have names, text has enough contrast and targets are large enough; save a screenshot."""
    screenshot(page, picture)
    nodes = page.context.new_cdp_session(page).send("Accessibility.getFullAXTree")["nodes"]
    for node in nodes:
        role = node.get("role", {}).get("value")
        if not node.get("ignored") and role in {
            "button",
            "checkbox",
            "radio",
            "textbox",
            "link",
            "group",
        }:
            assert node["name"]["value"].strip(), (role, node)
    assert page.evaluate(READABLE) == []
    assert page.evaluate(SMALL) == []
    assert page.locator("h1").count() == 1
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
