"""The files that a restore has lost, although the events that cite them came back."""

from contextlib import suppress
from typing import Final

from thidua.cli.answers import note
from thidua.client.reading import fetch_document
from thidua.client.typed_reads import TASKS
from thidua.errors import RejectError, RetryError
from thidua.language import both, concat
lazy from thidua.client.publisher_client import PublisherClient

_ADVICE: Final = both(
    "sau khi khôi phục sổ, máy chủ thiếu tệp này. Nếu trước đây đã tải lên, hãy tải lại bằng thidua evidence put, trừ khi tệp đã bị gỡ.",
    "since a restore, the server lacks this file. If you had uploaded it, do so again with thidua evidence put, unless it was taken down.",
)


def note_lost_files(client: PublisherClient) -> None:
    """Name the files that the unit's desk asks for. An outbox cannot tell that its events were put back."""
    # An authority's tasks are costly to list, and it has a desk.
    if not client.publisher.source.startswith("/units/"):
        return
    path = TASKS.path(unit=client.publisher.source.rpartition("/")[2])
    # A door without a site has no tasks, and the events were delivered all the same.
    with suppress(RejectError, RetryError):
        for task in TASKS.parse(path, fetch_document(client.door, path, {})):
            if task.file is not None:
                note(concat(f"{task.subject}: {task.file.sha256}: ", _ADVICE))
