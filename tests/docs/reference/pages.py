"""The manual's generated pages; ``make golden`` writes them."""

from functools import partial
from typing import Final

from tests.docs.markdown_pages import ROOT
from tests.docs.reference import codes, commands, events, settings
from thidua.contracts import SERVICES

GENERATORS: Final = {
    "docs/reference/events/README.md": events.index_page,
    **{f"docs/reference/events/{one}.md": partial(events.service_page, one) for one in SERVICES},
    "docs/reference/refusals.md": codes.refusals_page,
    "docs/reference/commands.md": commands.commands_page,
    "docs/reference/exit-codes.md": codes.exit_codes_page,
    "docs/reference/checks.md": codes.checks_page,
    "docs/reference/judge-versions.md": codes.judge_versions_page,
    "docs/reference/process-settings.md": settings.settings_page,
    "docs/vi/kiem-tra/phep-kiem-tra.md": codes.vietnamese_checks_page,
}
"""The function that returns each page's text, by the page's path."""


if __name__ == "__main__":
    for path, generate in GENERATORS.items():
        (ROOT / path).write_text(generate(), encoding="utf-8", newline="\n")
