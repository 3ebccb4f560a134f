"""
The choice of the checkpoint keys that an operator's command trusts.

An archive's own list of keys is never believed. It can only stop a command, or offer a key to compare with the paper.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.tlog.key_fingerprint import OtherKeysError, has_fingerprint
from thidua.tlog.log_keys import LOG_KEYS, is_superseded, parse_log_keys
from thidua.tlog.notes import MOST_NOTE_BYTES, NoteKey, read_checkpoint
from thidua.tlog.policy import Policy
from thidua.tlog.tiles import CHECKPOINT, read_inside
lazy from thidua_server.service.commit_point import CommitPoint


class OutdatedKeysError(RejectError):
    """The log has a newer checkpoint key than the operator's keys know."""

    def __init__(self, where: object) -> None:
        super().__init__(
            f"{where}: "
            + both(
                "sổ đã thay khóa sau khi bộ khóa này được sao hoặc mã nhận dạng này được ghi; dùng tiếp sẽ đưa khóa có thể đã lộ trở lại. Chưa đổi gì",
                "the log's keys were replaced after these were copied or this fingerprint was written down, so going on would bring back a key that may have leaked. Nothing was changed",
            )
        )
        self.remedy = both(
            "Hãy dùng bản sao khóa mới nhất; có nhiều máy thì chép secrets/founding từ máy đã thay khóa. Nếu không còn, chạy restore hoặc log replace-keys với --fingerprint và mã nhận dạng sổ trong biên bản mới nhất; sau restore, chạy log replace-keys --yes.",
            "Use the newest copy of the keys; on several hosts, copy secrets/founding from the host that replaced them. If it is lost, run restore or log replace-keys with --fingerprint and the key fingerprint in the latest minutes; after restore, run log replace-keys --yes.",
        )


class FormerKeyError(RejectError):
    """Only a former checkpoint key has signed the backup."""

    remedy = both(
        "Hãy dùng bản sao lưu tạo sau khi thay khóa. Nếu chắc chắn bản này do chính máy chủ tạo và không ai sửa được, thêm --accept-former-key.",
        "Use a backup from after the replacement. If you are sure that your server made this one and that nobody could change it, add --accept-former-key.",
    )

    def __init__(self, backup: object) -> None:
        super().__init__(
            concat(
                f"{backup}: ",
                both(
                    "chỉ có chữ ký của khóa cũ, nên người giữ khóa đó cũng có thể đã tạo ra bản này. Chưa ghi gì",
                    "is signed only by a former key, whose holder could have made it. Nothing was written",
                ),
            )
        )


@dataclass(frozen=True, slots=True)
class Claim:
    """The checkpoint keys that an archive or a commit point lists, oldest first."""

    where: str
    keys: tuple[NoteKey, ...]


def read_committed_claims(commit_point: CommitPoint | None) -> list[Claim]:
    """Return the list in the commit point, which is the only one that all hosts and a restore without a backup can see."""
    content = None if commit_point is None else commit_point.store.read(LOG_KEYS)
    if commit_point is None or content is None:
        return []
    return [Claim(str(commit_point.store.address), parse_log_keys(content))]


def choose_log_keys(
    known: Sequence[NoteKey],
    root_spki: str | None,
    claims: Sequence[Claim],
    fingerprint: str | None,
) -> tuple[NoteKey, ...]:
    """
    Return the log's keys: the *known* ones, or a later list whose newest key has the parsed *fingerprint*.

    Raise :class:`OutdatedKeysError` if one of the *claims* goes beyond the result.
    """
    chosen = tuple(known)
    if fingerprint is not None:
        later = [one.keys for one in claims if not known or known[-1] in one.keys]
        matching = (
            keys[: index + 1]
            for keys in (chosen, *later)
            for index, key in enumerate(keys)
            if has_fingerprint(Policy(key, root_spki=root_spki), fingerprint)
        )
        chosen = next(matching, ())
    if not chosen:
        raise OtherKeysError(fingerprint or "")
    for claim in (*claims, Claim(LOG_KEYS, tuple(known))):
        if is_superseded(chosen[-1], claim.keys):
            raise OutdatedKeysError(claim.where)
    return chosen


def find_signing_key(public: Path, log_keys: Sequence[NoteKey]) -> NoteKey:
    """Return the newest of *log_keys* that has signed an archive's checkpoint. If none has, return the newest, which then fails."""
    checkpoint = read_checkpoint(read_inside(public, CHECKPOINT, MOST_NOTE_BYTES))
    return next((key for key in reversed(log_keys) if checkpoint.signed_by(key)[0]), log_keys[-1])
