"""From dossiers to awards as the authority's officer sees them: each unit's papers, what is missing, whose turn it is, and what comes next."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.reporting.projections.awards import awards_of
from services.reporting.projections.dossiers import dossiers_of
from services.reporting.projections.requirements import lacking

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping
    from datetime import datetime

    from services.portal.desk.duties import Task
    from services.reporting.projections.awards import Award
    from services.reporting.projections.dossiers import Dossier, Limit
    from services.reporting.reading import Reading
    from thidua.contracts import units as u

STEPS: Final = {
    "quota-set": "rules",
    "dossier-received": "unit",
    "dossier-returned": "unit",
    "dossier-appraised": "unit",
    "council-voted": "council",
    "award-decided": "decision",
    "award-refused": "refusal",
    "result-notified": "notice",
    "award-revoked": "correction",
    "award-downgraded": "correction",
}
"""Where the officer finds what may be said of a year's awards."""


class Paper(NamedTuple):
    """A paper of a dossier; without a hash it is still missing."""

    kind: str
    name: str
    sha256: str | None


class File(NamedTuple):
    """One unit that the cluster proposed: for what, its dossier with all papers, and the limit that runs now."""

    unit: str
    awards: tuple[Award, ...]
    dossier: Dossier | None
    papers: tuple[Paper, ...]
    unlike: tuple[str, ...] = ()
    """Papers that most others have who are proposed for the same; asked where the authority has set no list."""

    @property
    def now(self) -> Limit | None:
        """The first limit that is not met yet."""
        limits = self.dossier.limits if self.dossier else ()
        return next((one for one in limits if one.done is None), None)

    @property
    def lacks(self) -> tuple[Paper, ...]:
        """What is missing of the authority's own list."""
        return tuple(one for one in self.papers if one.sha256 is None)


def files_of(
    read: Reading, cycle: str, now: datetime, required: u.DossierRequirementsSet | None
) -> tuple[File, ...]:
    """Every unit that was proposed, in the order of the proposals."""
    awards: dict[str, list[Award]] = {}
    for one in awards_of(read, cycle).rows:
        awards.setdefault(one.unit, []).append(one)
    known = {one.unit: one for one in dossiers_of(read, cycle, now)}
    files = [
        File(unit, tuple(some), known.get(unit), _papers(some, known.get(unit), required))
        for unit, some in awards.items()
    ]
    return tuple(files if required else (one._replace(unlike=_unlike(one, files)) for one in files))


def _unlike(file: File, files: Iterable[File]) -> tuple[str, ...]:
    """What *file* has not, and more than half of the dossiers for the same title have."""
    titles = {one.award for one in file.awards}
    others = [
        {paper.kind: paper.name for paper in one.papers}
        for one in files
        if one.dossier and one.unit != file.unit and titles & {award.award for award in one.awards}
    ]
    own = {one.kind for one in file.papers}
    usual = {kind: name for one in others for kind, name in one.items() if kind not in own}
    return tuple(
        name
        for kind, name in usual.items()
        if file.dossier and 2 * sum(kind in one for one in others) > len(others)
    )


def _papers(
    awards: Iterable[Award], dossier: Dossier | None, required: u.DossierRequirementsSet | None
) -> tuple[Paper, ...]:
    sent: list[dict[str, Any]] = [*dossier.documents, *dossier.added] if dossier else []
    papers = [Paper(one["kind"], one["name"], one["sha256"]) for one in sent]
    kinds = {one.kind for one in papers}
    titles = (dossier and dossier.titles) or [one.award for one in awards]
    asked = lacking(required.papers if required else (), titles, kinds)
    missing = (Paper(one.kind, one.name_vi, None) for one in asked)
    return (*papers, *missing)


def by_step(tasks: Iterable[Task], cycle: str) -> Mapping[str, list[Task]]:
    """The tasks of *cycle* by where the officer finds them; those about a dossier by its unit."""
    found: dict[str, list[Task]] = {}
    for one in tasks:
        step = STEPS.get(one.event) if one.offer.subject == cycle else None
        if step is not None:
            place = getattr(one.offer.data, "unit", step) if step == "unit" else step
            found.setdefault(place, []).append(one)
    return found
