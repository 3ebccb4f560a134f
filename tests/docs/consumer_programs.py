"""The programs of the manual's page on receiving events."""

from tests.docs.markdown_pages import ROOT, blocks

PROGRAMS = [
    block.text for block in blocks(ROOT / "docs/integrate/receive.md") if block.language == "python"
]


def program_with(text):
    [program] = [program for program in PROGRAMS if text in program]
    return program
