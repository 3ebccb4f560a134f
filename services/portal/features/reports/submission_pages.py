"""The pages for reading what units submitted: one submission with its receipt, one stored file, and all reports of a cycle."""

from typing import Annotated, Final

from fastapi import APIRouter, Path, Query, Response
from fastapi.responses import RedirectResponse

from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.desk.submissions import (
    current_reports,
    publishers_that_can_correct,
    submissions_at_positions,
)
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.formatting import Formatter
from services.portal.features.reports.report_archive import (
    attachments,
    file_stem,
    zip_report_documents,
)
from services.portal.papers.packing import MAX_DOSSIER_BYTES
from services.portal.papers.provenance import Provenance
from services.reporting.read_models.scoring.score_queries import list_uploads_of_file, stored_hashes
from services.reporting.read_models.takedowns import (
    files_taken_down,
    is_file_attached_to_an_event,
    read_entry_takedowns,
)
from services.reporting.read_models.year.cycles import find_cycle
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_REPORTS: Final = f"{ROOT}/bao-cao/{{authority}}/{{cluster}}/{{year}}"
FileHash = Annotated[str, Path(pattern=r"^[0-9a-f]{64}$")]
FileName = Annotated[str, Query(alias="ten", max_length=200)]


def submission_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the pages for reading submissions. Their URLs are the same for every user."""
    routes = APIRouter()
    routes.add_api_route(
        f"{_REPORTS}/tat-ca.zip", _SubmissionPages(read_models, renderer, live, "vi").report_archive
    )
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _SubmissionPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/ban-nop/{{position}}", pages.show_submission)
        routes.add_api_route(f"{prefix}{ROOT}/mo-tep/{{sha256}}", pages.show_file_download)
        routes.add_api_route(f"{prefix}{_REPORTS}", pages.show_reports)
    return routes


class _SubmissionPages(DeskPages):
    """The handlers for one language."""

    def show_submission(self, position: given.Position) -> Response:
        """Render a submission with its files and printable receipt."""
        with self.read_models.open_snapshot() as read:
            formatter = Formatter(self.language, read)
            found = submissions_at_positions(self.live, read, formatter, [position])
            if not found:
                # The entry's page explains a refusal, and reports an entry that is not archived yet.
                return RedirectResponse(f"{formatter.root}/su-kien/{position}")
            [submission] = found
            subject = submission.entry.subject
            return self.render_page(
                "submission.html",
                f"{ROOT}/ban-nop/{position}",
                read,
                self.live.latest_snapshot(),
                cycle=subject if find_cycle(read, subject) else None,
                submission=submission,
                correctors=publishers_that_can_correct(submission.entry),
                **read_entry_takedowns(
                    read, subject, position, {file.sha256 for file in submission.files}
                ),
            )

    def show_file_download(self, sha256: FileHash, name: FileName = "") -> Response:
        """
        Render the page that downloads an evidence file as *name* after the user unlocks a signing key.

        The page also explains who has access to the file.
        """
        with self.read_models.open_snapshot() as read:
            return self.render_page(
                "stored_file.html",
                f"{ROOT}/mo-tep/{sha256}",
                read,
                self.live.latest_snapshot(),
                sha256=sha256,
                name=name or Formatter(self.language).t("Tệp đính kèm", "Attached file"),
                uploads=[
                    row
                    for row in list_uploads_of_file(read, sha256)
                    if is_file_attached_to_an_event(read, sha256, row["unit"])
                ],
                is_stored=bool(list_uploads_of_file(read, sha256)),
                taken_down=read.rows(files_taken_down, sha256=sha256),
            )

    def show_reports(self, cycle: given.Cycle) -> Response:
        """Render the list of a cycle's reports, with the button that downloads them all."""
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            reports = current_reports(self.live, read, Formatter(self.language, read), cycle)
            named = reports
            if self.language != "vi":
                # The attachments are named like the Word files, which are always Vietnamese.
                named = current_reports(self.live, read, Formatter("vi", read), cycle)
            return self.render_page(
                "reports.html",
                f"{ROOT}/bao-cao/{cycle}",
                read,
                self.live.latest_snapshot(),
                cycle=cycle,
                reports=reports,
                archive=f"{ROOT}/bao-cao/{cycle}/tat-ca.zip",
                files=attachments(named, stored_hashes(read, cycle)),
                most_bytes=MAX_DOSSIER_BYTES,
            )

    def report_archive(self, cycle: given.Cycle) -> Response:
        """Return the texts of a cycle's reports as a ZIP archive."""
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            formatter = Formatter(self.language, read, cycle)
            content = zip_report_documents(
                current_reports(self.live, read, formatter, cycle),
                stored_hashes(read, cycle),
                formatter,
                Provenance(read.position, None, self.renderer.sandbox),
            )
            name = f"bao-cao-{file_stem(formatter.cycle_name(cycle))}.zip"
        headers = {"content-disposition": f'attachment; filename="{name}"'}
        return Response(content, media_type="application/zip", headers=headers)
