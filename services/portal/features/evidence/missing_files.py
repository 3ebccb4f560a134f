"""
The optional tasks that name the files that a restore may have lost.

Lost events are put back or resent, but not the files that those events cite. The log cannot tell
whether such a file was ever uploaded, or whether a lost entry took it down, so the task states both conditions.
"""

from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.desk.submissions import Submission, submissions_at_positions
from services.portal.core.desk.tasks import task_name
from services.portal.features.evidence.upload_places import UploadPlace, find_upload_place
from services.reporting.read_models.evidence.absent_files import list_absent_files
from services.reporting.read_models.log.resent_entries import list_restores, resent_positions
from thidua.clock import local_day
from thidua.contracts.citations import cited_files_by_owner
from thidua.contracts.units import EvidenceStoredV2
from thidua.deciding.duties import subjects_of
lazy from services.portal.core.ledger.ledger import LiveLedger

PATH: Final = "tep-thieu"
_HASH_DIGITS_SHOWN: Final = 8
"""As many as in the name that the desk gives to an uploaded file."""


class MissingFile(NamedTuple):
    """The task to upload a file again. ``citing`` is the event in force that cites the file."""

    task_name: str
    sha256: str
    name: str
    citing: Submission
    place: UploadPlace
    title: str
    advice: str
    url: str


def missing_files(request: DeskRequest, live: LiveLedger) -> list[MissingFile]:
    """
    Return a task for each file that the office's resent events cite, and that is neither stored nor taken down.

    The task is the signer's, also if it recorded the event for another unit, because a citation opens only the
    signer's own upload to the cluster. Like other tasks, it is listed only for recent years.
    """
    restores = list_restores(request.read)
    if not restores:
        return []
    today = local_day(request.now)
    subjects = set(subjects_of(request.ledger.folds["units"], request.source, today))
    absent = list_absent_files(request.read, request.code, subjects)
    affected = {subject for subject, _ in absent}
    positions = resent_positions(request.read, restores, request.source, affected)
    places: dict[str, UploadPlace] = {}
    tasks: dict[str, MissingFile] = {}
    for sha256, citing in _citations_in_force(request, live, positions):
        subject = citing.entry.subject
        if (subject, sha256) not in absent:
            continue
        if subject not in places:
            places[subject] = find_upload_place(request, subject, subjects)
        task = _build_task(request, sha256, citing, places[subject])
        tasks.setdefault(task.task_name, task)
    return list(tasks.values())


def _citations_in_force(
    request: DeskRequest, live: LiveLedger, positions: Iterable[int]
) -> Iterator[tuple[str, Submission]]:
    """Yield each file of the events at *positions* that their version in force still cites, with that version."""
    for position in positions:
        hashes = _cited_hashes(live, position)
        if not hashes:
            continue
        current = _latest_version(request, live, position)
        if current is None:
            continue
        for sha256 in sorted(hashes & _cited_hashes(live, current.entry.position)):
            yield sha256, current


def _cited_hashes(live: LiveLedger, position: int) -> set[str]:
    event = live.recorded_event(position)
    if event is None:
        return set()
    return {sha256 for _, sha256 in cited_files_by_owner(event.data, event.source, event.document)}


def _latest_version(request: DeskRequest, live: LiveLedger, position: int) -> Submission | None:
    """Return an event's last correction, replacement or withdrawal, or else the event; ``None`` if that is not archived yet."""
    while found := submissions_at_positions(live, request.read, request.formatter, [position]):
        [version] = found
        replaced = version.entry.replaced
        if replaced is None:
            return version
        position = replaced.position
    return None


def _build_task(
    request: DeskRequest, sha256: str, citing: Submission, place: UploadPlace
) -> MissingFile:
    words = request.formatter
    t = words.t
    labels = {file.sha256: file.label for file in citing.files}
    # The source document of a record from paper is cited beside the event's fields.
    name = labels.get(sha256, t("Văn bản gốc", "Source document"))
    file = f"“{name}” (SHA-256 {sha256[:_HASH_DIGITS_SHOWN]}…)"
    event = f"{citing.entry.position} ({citing.title})"
    identifier = task_name(EvidenceStoredV2.word(), citing.entry.subject, {"sha256": sha256})
    return MissingFile(
        task_name=identifier,
        sha256=sha256,
        name=name,
        citing=citing,
        place=place,
        title=t(
            f"Thiếu tệp {file}, dẫn ở mục {event}", f"Missing file {file}, cited in entry {event}"
        ),
        advice=_advice(request, place),
        url=f"{words.root}{ROOT}/{request.code}/{PATH}#{identifier}",
    )


def _advice(request: DeskRequest, place: UploadPlace) -> str:
    words = request.formatter.for_cycle(place.cycle)
    advice = words.t(
        "Nếu trước đây đã tải tệp này lên thì hãy tải lên lại, trừ khi tệp đã bị gỡ.",
        "Upload it again if you had uploaded it, unless it was taken down.",
    )
    if place.refused is None:
        return advice
    problem = {"code": place.refused.code, "facts": place.refused.facts}
    reason = words.explain_refusal(problem, place.cycle)["detail"]
    obstacle = words.t("Hiện sổ không nhận tệp này:", "The log cannot accept it at present:")
    return f"{advice} {obstacle} {reason}"
