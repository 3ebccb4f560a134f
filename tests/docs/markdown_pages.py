"""The text, code blocks and code spans of the repository's pages."""

import re
from functools import cache
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).parents[2]
SPAN = re.compile(r"`([^`\n]+)`")
FENCE = re.compile(r"^```(\w*)\n(.*?)^```", re.MULTILINE | re.DOTALL)


class Block(NamedTuple):
    language: str
    text: str


@cache
def text(page: Path) -> str:
    return page.read_text(encoding="utf-8")


def blocks(page: Path) -> list[Block]:
    return [Block(*found) for found in FENCE.findall(text(page))]


def spans(page: Path) -> list[str]:
    return SPAN.findall(FENCE.sub("", text(page)))


def python_blocks(page):
    return re.findall(r"```python\n(.*?)```", (ROOT / page).read_text(encoding="utf-8"), re.DOTALL)


def section(page: Path, heading: str) -> str:
    """Return the text between a heading and the next one, of any level."""
    parts = re.split(r"^##+ (.+)\n", text(page), flags=re.MULTILINE)
    return parts[parts.index(heading) + 1]
