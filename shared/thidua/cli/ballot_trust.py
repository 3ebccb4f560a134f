"""Where a voter's or trustee's commands read the log, and which keys they trust, if only ``key join`` wrote the settings."""

from contextlib import AbstractContextManager
from pathlib import Path
from typing import Final

import typer

from thidua.atomic_files import write_whole
from thidua.audit.download import RemoteArchive, connect
from thidua.audit.verifying import policy_in
from thidua.cli.answers import note
from thidua.cli.archive_source import is_url
from thidua.cli.terminal import localised
from thidua.client.identity import Identity, UnsetError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.network import Transport
from thidua.tlog.key_fingerprint import find_policy, parse_key_fingerprint, require_fingerprint
from thidua.tlog.log_keys import is_superseded, read_log_keys, update_policy_file
from thidua.tlog.policy import Policy, write_policy
lazy from thidua.tlog.notes import NoteKey

_QUESTION: Final = both(
    "Mã nhận dạng sổ (7 hoặc 8 nhóm ký tự, trong biên bản mới nhất)",
    "The log's key fingerprint (seven or eight groups, in the latest minutes)",
)
_KEY_REPLACED: Final = both(
    "Khóa của sổ đã được thay. Hãy lấy mã nhận dạng sổ mới từ biên bản của cơ quan chủ trì, không lấy từ trang web.",
    "The log's key was replaced. Take the new key fingerprint from the authority's minutes, never from the site.",
)
_STILL_OLD: Final = both(
    "Cảnh báo: sổ nêu một mã nhận dạng mới hơn mã vừa nhập. Mã cũ không loại được bản sổ do người giữ khóa cũ lập; lần sau lệnh sẽ hỏi lại.",
    "Warning: the log names a newer key fingerprint than that one, which cannot rule out a copy by a holder of the old keys. The next command asks again.",
)


class NewFingerprintNeededError(UnsetError):
    """The stored policy has a replaced key, and nobody typed the new fingerprint."""

    def __init__(self, path: Path) -> None:
        super().__init__("policy")
        outdated = both("tệp này còn ghi khóa cũ của sổ", "this file has the log's former key")
        self.args = (concat(f"{path}: ", outdated),)

    def _advice(self) -> str:
        return both(
            "Hãy chạy lại lệnh trong cửa sổ lệnh và nhập mã nhận dạng sổ mới; tệp sẽ được cập nhật.",
            "Run the command again at a terminal, and type the new key fingerprint, which updates the file.",
        )


def archive_address(settings: Identity) -> str:
    """Return the configured archive, or else that of the configured site."""
    if settings.values.get("url") and not settings.values.get("archive"):
        return f"{settings.url.rstrip('/')}/archive"
    return settings.need("archive")


def policy_file(settings: Identity, archive: str) -> Path:
    """
    Return the configured policy file, or else one that is made from the key fingerprint that the user types.

    While the log names a newer key than the file, every call asks for the fingerprint again.
    """
    path = settings.custody_folder / "policy.txt"
    is_configured = bool(settings.values.get("policy"))
    if is_configured:
        path = Path(settings.need("policy"))
    is_new = not is_configured and not exists(path)
    if is_new:
        fingerprint = _ask_fingerprint(UnsetError("policy"))
        write_whole(path, write_policy(_find_policy(settings, archive, fingerprint)).encode())
    policy = policy_in(path, Path(archive))
    log_keys = _read_log_keys(settings, archive)
    if is_superseded(policy.log, log_keys) and not is_new:
        note(_KEY_REPLACED)
        fingerprint = _ask_fingerprint(NewFingerprintNeededError(path))
        policy = require_fingerprint(policy, fingerprint, log_keys)
        update_policy_file(path, policy, log_keys)
    if is_superseded(policy.log, log_keys):
        # Nobody signs the list, so it must not keep a trustee who has no newer minutes from her deadline.
        note(_STILL_OLD)
    return path


def _ask_fingerprint(unanswered: UnsetError) -> str:
    try:
        typed = typer.prompt(localised(_QUESTION), err=True)
    except typer.Abort:
        raise unanswered from None
    return parse_key_fingerprint(typed)


def _find_policy(settings: Identity, archive: str, fingerprint: str) -> Policy:
    if not is_url(archive):
        return find_policy(Path(archive), fingerprint)
    with _connect(settings, archive) as remote:
        return remote.find_policy(fingerprint)


def _read_log_keys(settings: Identity, archive: str) -> tuple[NoteKey, ...]:
    if not is_url(archive):
        return read_log_keys(Path(archive))
    with _connect(settings, archive) as remote:
        return remote.download_log_keys()


def _connect(settings: Identity, url: str) -> AbstractContextManager[RemoteArchive]:
    proof = settings.proof()
    return connect(url, Transport(proof.verify), proof.auth)
