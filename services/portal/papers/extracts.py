"""The mark on the paper of a recorded decision that has further recipients, such as those of another cluster or title."""

from collections.abc import Iterable
from dataclasses import replace

from services.portal.papers.blocks import Block, Note, OfficialDocument, Title
from services.portal.papers.legal_bases import decision_number
from thidua.text import search_form


def as_extract_if_partial(
    paper: OfficialDocument, decision: str, printed: int, of_same_day: Iterable[str]
) -> OfficialDocument:
    """
    Return *paper*, which has *printed* recipients of a *decision*, as an extract if the log has more.

    *of_same_day* has the decision of each recipient that the authority recorded with that date.
    """
    recorded = sum(_identity(other) == _identity(decision) for other in of_same_day)
    if recorded <= printed:
        return paper
    note = Note(
        f"Bản trích này chỉ gồm {printed:02} trong {recorded:02} trường hợp đã ghi sổ của Quyết định; "
        "các số liệu dưới đây chỉ tính phần được trích."
    )
    blocks: list[Block] = []
    for block in paper.blocks:
        if isinstance(block, Title):
            blocks += [replace(block, kind=f"{block.kind} (TRÍCH)"), note]
        else:
            blocks.append(block)
    return replace(paper, blocks=tuple(blocks))


def _identity(decision: str) -> str:
    """Return what two spellings of a reference to one decision share."""
    return search_form(decision_number(decision) or decision)
