"""The Markdown that the generated pages share."""

import inspect
import re
from collections.abc import Iterable, Sequence
from typing import Final

NOTICE: Final = "*`make golden` generates this page from the code. Do not edit it.*"
VIETNAMESE_NOTICE: Final = "*Trang này do `make golden` tạo từ mã nguồn; không sửa trực tiếp.*"


def page(title: str, *parts: str, notice: str = NOTICE) -> str:
    """Return a page that says at its top that it is generated."""
    return "\n\n".join(part for part in (f"# {title}", notice, *parts) if part) + "\n"


def table(headings: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    """Return a table, or nothing if it would have no rows."""
    lines = [_row(row) for row in rows]
    return "\n".join([_row(headings), _row(["---"] * len(headings)), *lines]) if lines else ""


def codes(values: Iterable[object]) -> str:
    return ", ".join(f"`{value}`" for value in values)


def prose(docstring: str) -> str:
    """Return a docstring or a help text as Markdown, with each paragraph on one line."""
    text = re.sub(r":\w+:(?=`)", "", inspect.cleandoc(docstring)).replace("``", "`")
    # Outside code, Markdown would hide a placeholder such as <year> as an unknown tag.
    text = re.sub(r"`[^`]*`|<", lambda found: found[0] if found[0] != "<" else "&lt;", text)
    return "\n\n".join(" ".join(paragraph.split()) for paragraph in text.split("\n\n"))


def _row(cells: Sequence[object]) -> str:
    return (
        "| " + " | ".join(" ".join(str(cell).split()).replace("|", r"\|") for cell in cells) + " |"
    )
