"""Where a voter's or trustee's commands read the log, and which keys they trust, if only ``key join`` wrote the settings."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Final

import typer

from thidua._language import both
from thidua._network import Transport
from thidua.audit._download import connect
from thidua.cli._archive_source import is_url
from thidua.cli._terminal import localised
from thidua.client.identity import UnsetError
from thidua.tlog._key_fingerprint import find_policy, parse_key_fingerprint
from thidua.tlog.policy import write_policy
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from thidua.client.identity import Identity
    from thidua.tlog.policy import Policy

_QUESTION: Final = both(
    "Mã nhận dạng sổ (7 hoặc 8 nhóm ký tự, trong biên bản mới nhất)",
    "The log's key fingerprint (seven or eight groups, in the latest minutes)",
)


def archive_address(settings: Identity) -> str:
    """Return the configured archive, or else that of the configured site."""
    if settings.values.get("url") and not settings.values.get("archive"):
        return f"{settings.url.rstrip('/')}/archive"
    return settings.need("archive")


def policy_file(settings: Identity, archive: str) -> Path:
    """Return the configured policy file, or else one that is made once from the key fingerprint that the user types."""
    if settings.values.get("policy"):
        return Path(settings.need("policy"))
    kept = settings.custody_folder / "policy.txt"
    if not kept.exists():
        try:
            typed = typer.prompt(localised(_QUESTION), err=True)
        except typer.Abort:
            raise UnsetError("policy") from None
        fingerprint = parse_key_fingerprint(typed)
        policy = _find_policy(settings, archive, fingerprint)
        write_whole(kept, write_policy(policy).encode())
    return kept


def _find_policy(settings: Identity, archive: str, fingerprint: str) -> Policy:
    if not is_url(archive):
        return find_policy(Path(archive), fingerprint)
    proof = settings.proof()
    with connect(archive, Transport(proof.verify), proof.auth) as remote:
        return remote.find_policy(fingerprint)
