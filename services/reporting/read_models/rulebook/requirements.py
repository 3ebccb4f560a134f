"""The read model of the documents that the authority requires in a year's award dossiers."""

from collections.abc import Collection, Iterable

from services.reporting.engine.columns import (
    code_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
lazy from services.reporting.engine.snapshot import ReadSnapshot

requirements = define_table(
    "requirements",
    "Thành phần hồ sơ do cơ quan chủ trì quy định theo năm",
    "Documents that the authority requires in a year's dossiers",
    code_column("authority", key=True),
    integer_column("year", key=True),
    json_column("papers", "văn bản cần có", "required documents"),
    text_column("basis"),
    position_column(),
)

REQUIREMENTS = Projection(
    "requirements", "Thành phần hồ sơ", "Required dossier documents", 2, requirements
)
REQUIREMENTS.mirror(u.DossierRequirementsSet, requirements)


def required_documents(read: ReadSnapshot, cycle: str) -> tuple[u.RequiredPaper, ...] | None:
    """Return the documents that the authority requires for a cycle's year, or ``None`` if it has set no list."""
    authority, _, year = cycle.split("/")
    row = read.first(requirements, authority=authority, year=int(year))
    if row is None:
        return None
    return tuple(
        u.RequiredPaper(kind=paper["kind"], name_vi=paper["name_vi"], titles=tuple(paper["titles"]))
        for paper in row["papers"]
    )


def missing_required_documents(
    required: Iterable[u.RequiredPaper], titles: Collection[str], kinds: Collection[str]
) -> list[u.RequiredPaper]:
    """
    Return the documents that an award dossier still needs for the given titles.

    The argument *kinds* lists the kinds of document that the dossier already contains.
    """
    return [
        paper
        for paper in required
        if paper.kind not in kinds and (not paper.titles or {*paper.titles} & {*titles})
    ]
