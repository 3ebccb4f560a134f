"""The authority officer's view of award dossiers: each unit's documents, missing items and next steps."""

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, Final, NamedTuple

from services.portal.core.field_names import event_field
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.dossier_queries import Dossier, DossierDeadline, list_dossiers
from services.reporting.read_models.rulebook.requirements import missing_required_documents
from thidua.contracts import ballots as b
lazy from services.portal.core.desk.tasks import Task
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import units as u

SECTION_BY_EVENT: Final = {
    b.QuotaSet.word(): "rules",
    b.DossierReceived.word(): "unit",
    b.DossierReturned.word(): "unit",
    b.DossierAppraised.word(): "unit",
    b.CouncilVoted.word(): "council",
    b.AwardDecidedV2.word(): "decision",
    b.AwardRefused.word(): "refusal",
    b.ResultNotified.word(): "notice",
    b.AwardRevoked.word(): "correction",
    b.AwardDowngraded.word(): "correction",
}
"""The section of the officer's page that lists each award-related event type."""


class DossierDocument(NamedTuple):
    """A document in a dossier; ``sha256`` is ``None`` while it is missing."""

    kind: str
    name: str
    sha256: str | None


class ProposedUnit(NamedTuple):
    """A unit proposed for awards, with its dossier and documents."""

    unit: str
    awards: tuple[Award, ...]
    dossier: Dossier | None
    papers: tuple[DossierDocument, ...]
    unlike: tuple[str, ...] = ()
    """Documents missing here that most dossiers for the same title contain; used if the authority has no checklist."""

    @property
    def next_deadline(self) -> DossierDeadline | None:
        """The dossier's next processing deadline that has not been met."""
        limits = self.dossier.limits if self.dossier else ()
        return next((limit for limit in limits if limit.done is None), None)

    @property
    def missing_documents(self) -> tuple[DossierDocument, ...]:
        """The documents on the authority's checklist that are missing."""
        return tuple(paper for paper in self.papers if paper.sha256 is None)


def proposed_units(
    read: ReadSnapshot, cycle: str, now: datetime, required: u.DossierRequirementsSet | None
) -> tuple[ProposedUnit, ...]:
    """Return a record for each unit proposed for an award, in proposal order."""
    awards: dict[str, list[Award]] = {}
    for item in read_awards(read, cycle).rows:
        awards.setdefault(item.unit, []).append(item)
    dossiers = {item.unit: item for item in list_dossiers(read, cycle, now)}
    files = [
        ProposedUnit(
            unit,
            tuple(unit_awards),
            dossiers.get(unit),
            _list_documents(unit_awards, dossiers.get(unit), required),
        )
        for unit, unit_awards in awards.items()
    ]
    return tuple(
        files
        if required
        else (
            item._replace(unlike=_missing_commonly_included_documents(item, files))
            for item in files
        )
    )


def _missing_commonly_included_documents(
    file: ProposedUnit, files: Iterable[ProposedUnit]
) -> tuple[str, ...]:
    """
    Return the documents that one unit's award dossier lacks although most similar dossiers contain them.

    A similar dossier is another unit's dossier for at least one of the same titles. "Most" means more than
    half.
    """
    titles = {item.award for item in file.awards}
    others = [
        {paper.kind: paper.name for paper in item.papers}
        for item in files
        if item.dossier
        and item.unit != file.unit
        and titles & {award.award for award in item.awards}
    ]
    own_kinds = {item.kind for item in file.papers}
    usual = {kind: name for item in others for kind, name in item.items() if kind not in own_kinds}
    return tuple(
        name
        for kind, name in usual.items()
        if file.dossier and 2 * sum(kind in item for item in others) > len(others)
    )


def _list_documents(
    awards: Iterable[Award], dossier: Dossier | None, required: u.DossierRequirementsSet | None
) -> tuple[DossierDocument, ...]:
    sent: list[dict[str, Any]] = [*dossier.documents, *dossier.added] if dossier else []
    papers = [DossierDocument(item["kind"], item["name"], item["sha256"]) for item in sent]
    kinds = {item.kind for item in papers}
    titles = (dossier and dossier.titles) or [item.award for item in awards]
    absent = missing_required_documents(required.papers if required else (), titles, kinds)
    missing = (DossierDocument(item.kind, item.name_vi, None) for item in absent)
    return (*papers, *missing)


def group_by_section(tasks: Iterable[Task], cycle: str) -> Mapping[str, list[Task]]:
    """Group a cycle's tasks by section of the officer's page, and dossier tasks by unit."""
    grouped: dict[str, list[Task]] = {}
    for task in tasks:
        step = SECTION_BY_EVENT.get(task.event_name) if task.offer.subject == cycle else None
        if step is not None:
            section = event_field(task.offer.data, "unit", step) if step == "unit" else step
            grouped.setdefault(section, []).append(task)
    return grouped
