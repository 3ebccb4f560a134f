"""An index of the uploaded files that events in the log refer to. Any other file is private to its uploader."""

import re
from typing import Final

from thidua.contracts.citations import cited_files_by_owner
from thidua.deciding.log_index import recorded_event
from thidua.signing import payload_of
from thidua_server.rules.file_access import citation_reaches
lazy from services.door.evidence.store import FileUsageRecord
lazy from thidua.log import Entry

_MAY_CITE: Final = re.compile(rb"evidence|document|\\u00")
"""What a payload that cites a file contains, unless it escapes letters. Votes are thus skipped without parsing."""


class FileCitationIndex:
    """An index of where events refer to each uploaded file, keyed by the uploader's code and the file's hash."""

    def __init__(self) -> None:
        self._subjects: dict[tuple[str, str], set[str]] = {}

    def apply_entry(self, entry: Entry) -> None:
        """Note the files that a log entry cites."""
        if entry.is_recorded and _MAY_CITE.search(payload_of(entry.jws or b"")):
            event = recorded_event(entry)
            for key in cited_files_by_owner(event.data, event.source, event.document):
                self._subjects.setdefault(key, set()).add(event.subject)

    def is_cited(self, use: FileUsageRecord) -> bool:
        """Return whether an event refers to the uploaded file, in any year of the same cluster or in its authority's registry."""
        subjects = self._subjects.get((use.unit, use.sha256), ())
        return any(citation_reaches(subject, use.subject) for subject in subjects)
