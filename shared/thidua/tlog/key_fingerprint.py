"""
The key fingerprint: a short code, kept on paper, that identifies a log's two main public keys (checkpoint key and root key).

With the fingerprint, a verifier can take both keys from an untrusted archive. It does not cover witnesses,
which change over time. ``shared/verifiers/core/policy.mjs`` implements the same format.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from typing import Final

from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.contracts.units import LogOpened
from thidua.deciding.log_index import recorded_event
from thidua.errors import RejectError, StopError, ThiduaError
from thidua.language import both, english
from thidua.log.entry import read_entry
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.log_keys import read_log_keys
from thidua.tlog.notes import MOST_NOTE_BYTES, NoteKey, read_checkpoint
from thidua.tlog.policy import Policy
from thidua.tlog.tiles import CHECKPOINT, TileFolder, read_inside

LOG_KEY: Final = "log-key"
"""The archive file with the oldest checkpoint key that still signs. It is deliberately no policy file, so it cannot be passed as one."""
_DIGITS: Final = 24
"""96 bits of the hash. Only second preimages matter: whoever generates the keys can sign two logs anyway."""
_CHECK_DIGITS: Final = 4
_LOOKALIKES: Final = str.maketrans("OIL", "011")


class MistypedFingerprintError(RejectError):
    """The text is not a key fingerprint, or its check digits are wrong."""

    remedy = both(
        "Chép lại đủ 7 nhóm (8 nhóm nếu sổ đã thay khóa), mỗi nhóm 4 ký tự, từ biên bản.",
        "Copy all 7 groups of 4 characters (8 if the log's keys were replaced) again from the paper record.",
    )

    def __init__(self) -> None:
        super().__init__(both("mã nhận dạng sổ bị gõ sai", "the key fingerprint is mistyped"))


class OtherKeysError(ArchiveFaultError):
    """The keys of an archive or a policy do not have the given fingerprint."""

    remedy = both(
        "Đây không phải sổ ghi trong biên bản. Hãy xem lại biên bản, rồi yêu cầu người vận hành giải trình.",
        "This is not the log in the paper record. Check the record, then ask the operator to explain.",
    )

    def __init__(self, fingerprint: str) -> None:
        super().__init__(
            both("mã nhận dạng sổ", "key fingerprint"), fingerprint, both("khóa khác", "other keys")
        )


class NoLogKeyError(StopError):
    """The archive was written by a release that did not store the checkpoint key in it."""

    remedy = both(
        "Xin tệp chính sách (thidua log policy) rồi dùng --policy cùng với --fingerprint.",
        "Ask for the policy file (thidua log policy), and give --policy together with --fingerprint.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(f"kho lưu không có tệp {LOG_KEY}", f"the archive has no file {LOG_KEY}")
        )


def key_fingerprint(policy: Policy, log_keys: Sequence[NoteKey] = ()) -> str:
    """
    Return the fingerprint of the policy's log key and root key, as seven groups of four hex digits.

    A key that is not the first of *log_keys* gets an eighth group. Releases before 0.13.0 cannot look such a key
    up, and the group makes them report a typing error instead of a forged log.
    """
    keys = f"thidua-key-fingerprint/v1\n{policy.log.vkey}\n{policy.root_spki or ''}\n"
    digits = sha256(keys.encode()).hexdigest()[:_DIGITS].upper()
    return _with_check_digits(digits, is_long=policy.log in log_keys[1:])


def parse_key_fingerprint(text: str) -> str:
    """
    Parse a key fingerprint that a user typed, and return it in its standard format.

    Its check digits are verified, so that a typing error is reported as such and not mistaken for a forged
    log.
    """
    digits = re.sub(r"[\s.–-]", "", text.upper()).translate(_LOOKALIKES)
    if not digits.isascii() or len(digits) - _DIGITS not in (_CHECK_DIGITS, 2 * _CHECK_DIGITS):
        raise MistypedFingerprintError
    printed = _with_check_digits(digits[:_DIGITS], is_long=len(digits) > _DIGITS + _CHECK_DIGITS)
    if printed.replace("-", "") != digits:
        raise MistypedFingerprintError
    return printed


def has_fingerprint(policy: Policy, fingerprint: str) -> bool:
    """Return whether the policy's keys have the parsed *fingerprint*, with or without its eighth group."""
    return fingerprint.startswith(key_fingerprint(policy))


def require_fingerprint(
    policy: Policy, fingerprint: str, log_keys: Sequence[NoteKey] = ()
) -> Policy:
    """Return *policy* with the log key, its own or one of *log_keys*, that has the parsed *fingerprint*, or raise :class:`OtherKeysError`."""
    for key in (policy.log, *log_keys):
        if has_fingerprint(candidate := replace(policy, log=key), fingerprint):
            return candidate
    raise OtherKeysError(fingerprint)


def find_policy(folder: Path, fingerprint: str) -> Policy:
    """Return the keys of the archive in *folder* that have the parsed *fingerprint*, or raise :class:`OtherKeysError`."""
    return require_fingerprint(read_claimed_policy(folder), fingerprint, read_log_keys(folder))


def claimed_policy(log_key: bytes, first_entry: bytes) -> Policy:
    """Return the public keys that an archive states for itself. They must not be trusted until they match a known fingerprint."""
    try:
        opened = recorded_event(read_entry(1, first_entry)).data
    except ThiduaError, EnvelopeError, FormError:
        opened = None
    if not isinstance(opened, LogOpened):
        raise ArchiveFaultError(
            english("position 1", vi_alone="vị trí 1"),
            LogOpened.TYPE,
            english("another entry", vi_alone="mục khác"),
        )
    key = NoteKey.parse(log_key.decode(errors="replace").strip())
    return Policy(key, root_spki=opened.root_spki)


def read_claimed_policy(folder: Path) -> Policy:
    """Read the public keys that the archive in *folder* states for itself, without verifying them."""
    size = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES)).size
    try:
        log_key = read_inside(folder, LOG_KEY, MOST_NOTE_BYTES)
    except ArchiveUnreadableError:
        raise NoLogKeyError from None
    return claimed_policy(log_key, TileFolder(folder, size).bundle(0)[0] if size else b"")


def write_log_key(key: NoteKey) -> bytes:
    """Return the content of the archive's key file."""
    return f"{key.vkey}\n".encode()


def _with_check_digits(digits: str, *, is_long: bool) -> str:
    length = 2 * _CHECK_DIGITS if is_long else _CHECK_DIGITS
    check = sha256(digits.encode()).hexdigest()[:length].upper()
    return "-".join(re.findall(".{4}", digits + check))
