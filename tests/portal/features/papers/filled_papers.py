"""Every paper of a year, with the details that it asks for."""

import json

from services.portal.features.papers.catalogue import (
    available_documents,
    build_document,
)
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.details import Details
from tests.portal.features.workspace.office import (
    CYCLE,
    day,
)

TEXTS = {"day": day("28/12"), "amount": "1.500.000", "person": "Bà Zxq Thị A", "tick": "x"}
FILE = json.dumps({"sha256": "ab" * 32, "bytes": 9, "name": "abababab.pdf"})


def texts(value):
    """Yield every text that a block prints."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, tuple):
        for item in value:
            yield from texts(item)
    elif hasattr(value, "__slots__"):
        for name in (*value.__slots__, "name_lines", "reference"):
            yield from texts(getattr(value, name, None))


def filled_papers(read, log, cycle):
    """Return every paper by kind and subject, with every detail that the papers ask for."""
    boxes = BallotArchiveCache(lambda: len(log), lambda after, until: iter(log[after:until]))
    papers = {}
    for kind, subjects in available_documents(read, boxes, cycle):
        for about in subjects:
            build_document(read, boxes, kind, cycle, about, asked := Details())
            typed = {
                key: TEXTS.get(one.kind, "Đã ghi")
                for key, one in asked.blanks.items()
                if not (key.endswith("-ky-thay") or one.assumed)
            }
            paper = build_document(read, boxes, kind, cycle, about, Details(typed))
            papers[kind.code, about] = paper
    return papers


def papers_of(office):
    with office.desk._site.state.read_models.open_snapshot() as read:
        return filled_papers(read, list(enumerate(office.desk.door.raw, 1)), CYCLE)
