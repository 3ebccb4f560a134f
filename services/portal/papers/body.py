"""The paragraphs, lists and sections of a document's body, and the document that they form."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace

from services.portal.papers.blocks import (
    Annex,
    Block,
    BulletList,
    Heading,
    Letterhead,
    OfficialDocument,
    Paragraph,
    Table,
)
from thidua_server.rules.body_names import DOTS
lazy from services.portal.papers.document_data import DocumentData


def assemble_document(
    data: DocumentData, title: str, *blocks: Block, source: str = ""
) -> OfficialDocument:
    """
    Assemble a document from its parts, such as headings, paragraphs and tables.

    The document's creation time is the time of the latest log entry.
    """
    blocks = tuple(_align_decimals(b) if isinstance(b, Table) else b for b in blocks)
    if isinstance(head := blocks[0], Letterhead):
        blocks = tuple(replace(b, cited=head.cited) if isinstance(b, Annex) else b for b in blocks)
    return OfficialDocument(
        f"{title}, {data.cycle}", data.latest_entry_time, blocks, source, data.signed_on
    )


def typed_paragraphs(
    data: DocumentData, key: str, label: str, empty: str = DOTS
) -> tuple[Paragraph, ...]:
    """Return the paragraphs that the user writes for this document. Without an *empty* text they are optional."""
    text = data.details.text(key, label, empty)
    return split_paragraphs(text) if text else ()


def split_paragraphs(written: str | None) -> tuple[Paragraph, ...]:
    """Split user-entered text into paragraphs. If there is no text, return a blank to fill in by hand."""
    lines = (line.strip() for line in (written or "").splitlines())
    return tuple(Paragraph(line) for line in lines if line) or (Paragraph(DOTS),)


def list_with_introduction(lead: Paragraph | Heading, texts: Iterable[str]) -> tuple[Block, ...]:
    """Return an introductory line and a list of items for a document, or nothing if there are no items."""
    items = tuple(texts)
    return (lead, BulletList(items)) if items else ()


def numbered_sections(*sections: tuple[str, Sequence[Block]]) -> list[Block]:
    """Return the sections that have content, each below its heading with a Roman numeral."""
    numerals = ("I", "II", "III", "IV", "V", "VI", "VII", "VIII")
    filled = (section for section in sections if section[1])
    return [
        block
        for numeral, (heading, blocks) in zip(numerals, filled, strict=False)
        for block in (Heading(f"{numeral}. {heading}"), *blocks)
    ]


def end_with_full_stop(text: str) -> str:
    """Add a full stop unless the text already ends a sentence."""
    text = text.rstrip()
    return text if text.endswith((".", "!", "?", "…")) else f"{text}."


def _align_decimals(table: Table) -> Table:
    """Give the decimal numbers in each column of figures the same number of places."""
    columns = []
    for column, cells in zip(table.columns, zip(*table.rows, strict=True), strict=False):
        found = [column.figures and re.fullmatch(r"(-?[\d.]+),(\d+)", cell) for cell in cells]
        places = max((len(each[2]) for each in found if each), default=0)
        pairs = zip(found, cells, strict=True)
        columns.append(
            [f"{each[1]},{each[2]:0<{places}}" if each else cell for each, cell in pairs]
        )
    return replace(table, rows=tuple(zip(*columns, strict=True)))
