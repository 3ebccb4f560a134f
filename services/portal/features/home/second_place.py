"""What the authority that owns the log is told about its copies. Nobody else may learn that one disk holds everything."""

from datetime import datetime
from pathlib import Path

from services.common.access.credentials import CURRENT
from services.common.access.readers import KeyDirectory, Reader, identify_reader
from services.common.installation.only_here import OnlyHere, read_only_here
from thidua.client.access import READ_TOKEN_PREFIX
lazy from services.portal.core.desk.request_context import DeskRequest


def read_for_owner(
    request: DeskRequest, notices_dir: Path | None, now: datetime
) -> OnlyHere | None:
    """Return the caretaker's notice if the request has a session of one of the owner's keys, in either access mode."""
    ledger = request.ledger
    credentials = CURRENT.get()
    # Read tokens are given to auditors and programs.
    if credentials.access is None or credentials.access.startswith(READ_TOKEN_PREFIX):
        return None
    directory = KeyDirectory([ledger.registry(ledger.root_authority)], request.now)
    reader = identify_reader(
        credentials, directory, origin=ledger.log_name, tokens={}, real_now=now
    )
    if not isinstance(reader, Reader) or not reader.is_member:
        return None
    key = directory.find_key(reader.name)
    if key is None or key.owner != f"/authorities/{ledger.root_authority}":
        return None
    return read_only_here(notices_dir, ledger.log_name)
