"""Incremental download of a log over HTTP into a local folder, followed by verification of the copy."""

from pathlib import Path

lazy import httpx

from thidua.audit.download import SECONDS, ArchiveAwayError, connect
from thidua.audit.verified_archive import HeldFolder, hold
lazy from thidua.tlog.policy import Policy

__all__ = ["SECONDS", "ArchiveAwayError", "fetch"]


def fetch(
    url: str,
    folder: Path,
    policy: Policy,
    transport: httpx.BaseTransport | None = None,
    *,
    auth: httpx.Auth | None = None,
) -> HeldFolder:
    """
    Download the new entries of the archive at *url* into *folder*, and verify the copy against *policy*.

    This is for programs that read the log. ``thidua archive copy`` also fetches the older checkpoints and
    read-model hashes that an audit needs. Raises ``ArchiveFaultError`` if verification fails or the download
    does not extend the local copy, and :class:`ArchiveAwayError` if the server is unavailable. An interrupted
    download resumes where it stopped. A members-only installation needs *auth*, such as ``ClientProof.auth``.
    """
    with connect(url, transport, auth) as remote:
        remote.copy_log(folder, policy)
    return hold(folder, policy)
