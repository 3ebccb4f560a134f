"""The events that send a conference's results to the authority: the minutes, the cluster's submission and the dossiers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.text import display_date

if TYPE_CHECKING:
    from services.portal.core.signing.entry_form import PaperRecordForm
    from thidua.contracts.units import RequiredPaper

_SUBMISSION: Final = "to-trinh"
_OTHER: Final = "van-ban-khac"


class ProposedUnitEntry(NamedTuple):
    """A unit that is proposed for *titles*, with the documents that the authority requires of it."""

    unit: str
    titles: tuple[str, ...]
    required: tuple[RequiredPaper, ...]
    has_dossier: bool
    can_be_recorded: bool


class ProposalRecordForm:
    """
    The form on which a cluster sends its award proposals to the authority.

    ``sender`` is the chair or deputy unit in whose name the user acts; the form is unavailable if there is
    none. The cluster's signed cover letter (*tờ trình*) is the first document of every unit's award dossier.
    """

    def __init__(self, form: PaperRecordForm) -> None:
        self.form, year = form, form.year_end_state
        self.conference = year.conference
        self.sender = next((unit for unit in year.officers if form.can_act_for(unit)), None)
        self.ranking = year.ranking.version if year.ranking else None
        self.is_approved = (
            self.ranking is not None and year.approved_ranking_version == self.ranking
        )
        self.is_reported = self.is_approved and year.reported_ranking_version == self.ranking
        presiding = self.conference.presiding if self.conference else None
        needs_minutes = self.conference is not None and self.conference.minuted_at is None
        self.asks_minutes = needs_minutes and presiding is not None and form.can_act_for(presiding)
        self.proposed = tuple(
            ProposedUnitEntry(
                unit,
                titles,
                year.required_documents(titles),
                unit in year.units_with_dossier,
                form.can_act_for(unit),
            )
            for unit, titles in year.proposals.items()
        )
        self.open = tuple(
            item for item in self.proposed if item.can_be_recorded and not item.has_dossier
        )
        self.is_for_others = {self.sender, *(item.unit for item in self.open)} != {
            form.request.code
        }
        if not form.typed:
            form.prefill("units", *(item.unit for item in self.open))
            if form.plan.ledger.shared_cycle_state(form.cycle).year == local_day(form.plan.at).year:
                form.prefill("day", display_date(local_day(form.plan.at)))

    def plan_events(self) -> None:
        """Prepare the events that the form describes and that are not in the log yet."""
        form = self.form
        chosen = [item for item in self.open if item.unit in form.typed.get("units", ())]
        form.day = form.parse_past_date("day") if self.is_for_others else None
        submission = form.parse_field(
            "submission", "file", required=bool(chosen) or not self.is_reported
        )
        minutes = form.parse_field("minutes", "file")
        form.document, form.document_field = submission or minutes, "submission"
        form.plan_recording_permission("units", [item.unit for item in chosen])
        if minutes and self.asks_minutes and self.conference:
            issued = b.MinutesIssued(
                conference=self.conference.name,
                document=minutes,
                divergences=form.year_end_state.proposals_that_skip_ranking_order,
            )
            form.plan_event("minutes", issued, self.conference.presiding)
        if submission is None or self.ranking is None:
            return
        if not self.is_reported:
            report = b.ClusterReportSubmitted(ranking=self.ranking, document=submission)
            form.plan_event("submission", report, self.sender)
        for item in chosen:
            documents = self._read_documents(item, submission)
            dossier = b.DossierSubmitted(unit=item.unit, titles=item.titles, documents=documents)
            form.plan_event("units", dossier, item.unit)

    def _read_documents(self, item: ProposedUnitEntry, submission: str) -> tuple[b.Document, ...]:
        form = self.form
        documents = [
            b.Document(kind=paper.kind, name=paper.name_vi, sha256=file)
            for paper in item.required
            if (file := form.parse_field(f"files/{item.unit}/{paper.kind}", "file"))
        ]
        documents += [
            b.Document(kind=_OTHER, name=f"Tài liệu kèm theo {number}", sha256=file)
            for number, file in enumerate(form.parse_field(f"other/{item.unit}", "files") or (), 1)
        ]
        if any(document.kind == _SUBMISSION for document in documents):
            return tuple(documents)
        name = form.formatter.terms.say("Tờ trình của Cụm")
        return b.Document(kind=_SUBMISSION, name=name, sha256=submission), *documents
