"""The check of the keys, the other secrets, the access mode and ``settings.env``."""

import io
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from dotenv import dotenv_values, set_key
from dotenv.parser import parse_stream

from services.caretaker.health.damage import NOTHING, Damage, NoIntactCopyError
from services.common.access.mode import ACCESS, ACCESS_FILE, LABELS, Mode, read_mode, store_mode
from services.common.installation.door_key_files import public_key_in
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import CHECKPOINT_KEY, POLICY_FILE, RECORD
from services.common.installation.secret_mounts import (
    MOUNTS,
    ORIGIN_FILE,
    SECRETS_BY_MOUNT,
)
from services.tools.installation.key_files.key_checks import find_genesis_folder
from services.tools.installation.new_log import SIGNING_SERVICES
from services.tools.installation.stores import Stores, read_or_empty
from thidua.file_presence import exists, glob, is_file
from thidua.language import both, concat
from thidua.tlog.policy import write_policy

_SETTINGS: Final = "settings.env"
_REWRITTEN_AT_EVERY_START: Final = {ORIGIN_FILE, "root_spki", "key_digests", "postgres_roles.sql"}
_LATER_CHANGES: Final = both(
    "các thay đổi của tệp này sau lần sao gần nhất", "changes to this file since it was last copied"
)


def check_record(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the genesis record, and of the policy that is derived from it."""
    if not stores.is_same_log(stores.home):
        repair = partial(_restore_record, stores)
        path = stores.home / RECORD
        is_lost = not (exists(path) or exists(stores.home / "keys" / CHECKPOINT_KEY))
        yield Damage(path, repair, NOTHING, needs_keys=not stores.backups(), is_lost=is_lost)
        return
    record = GenesisRecord.read(stores.home)
    path = stores.home / POLICY_FILE
    if record.archive_vkey and exists(path):
        policy = write_policy(record.policy()).encode()
        if _is_damaged_text(path.read_bytes(), policy):
            yield Damage(path, partial(stores.replace, path, policy))


def check_secrets(stores: Stores) -> Iterator[Damage]:
    """Yield the keys and the other secrets that must come back from the copy of the keys."""
    folder = stores.home / "keys"
    keys = [folder / f"{service}.pem" for service in SIGNING_SERVICES]
    keys.append(folder / CHECKPOINT_KEY)
    # If all keys are lost, the restore comes first, and they are replaced afterwards.
    if not any(exists(path) for path in (*keys, stores.archive.public)):
        keys = []
    # The root key may have been taken off the machine.
    for path in (*keys, *glob(folder, "root.pem")):
        if public_key_in(path) is None:
            repair = partial(_restore_secret, stores, path, f"keys/{path.name}", public_key_in)
            yield Damage(path, repair, NOTHING, needs_keys=True, is_lost=not exists(path))
    names = {name for mount in SECRETS_BY_MOUNT.values() for name in mount if "/" not in name}
    for name in sorted(names - _REWRITTEN_AT_EVERY_START):
        path = stores.home.parent / name
        if is_file(path) and not _is_text(path):
            repair = partial(_restore_secret, stores, path, f"../{name}", _is_text)
            yield Damage(path, repair, _LATER_CHANGES, needs_keys=True)


def check_access_mode(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the stored access mode. The repair opens the log only if it is known to have been public."""
    path = stores.home / ACCESS_FILE
    # Under Compose, a container's hard link outlives the file.
    source = path if exists(path) else stores.home.parent / MOUNTS / "web" / ACCESS_FILE
    if not exists(source):
        return
    text = source.read_text("utf-8-sig", "replace").strip()
    if source == path and text in LABELS:
        return
    remains = text.rstrip("\0") or _saved_mode(stores) or "members"
    for mode in LABELS:
        if mode.startswith(remains):
            fault = concat(both("quyền xem", "access"), ": ", LABELS[mode])
            yield Damage(path, partial(_store_mode, stores, mode), fault=fault)


def check_settings(stores: Stores) -> Iterator[Damage]:
    """Yield the damage of the settings of ``thidua serve``."""
    if stores.installation.is_compose:
        return
    path = stores.root / _SETTINGS
    content = read_or_empty(path)
    copy = stores.read_backups(_find_settings) or b""
    last_line = content.rpartition(b"\n")[2]
    is_cut = any(line.error for line in parse_stream(_as_stream(last_line)))
    if is_cut or _is_damaged_text(content, copy):
        repair = partial(_restore_settings, stores, copy or content.removesuffix(last_line))
        lost_end = both(
            "các thiết lập sau dòng nguyên vẹn cuối cùng",
            "the settings after its last complete line",
        )
        yield Damage(path, repair, _LATER_CHANGES if copy else lost_end, is_lost=not exists(path))


def _find_settings(backups: list[Path]) -> bytes:
    for backup in backups:
        with suppress(OSError):
            copy = read_or_empty(backup / "configuration" / _SETTINGS)
            if copy and not _ends_in_zeros(copy):
                return copy
    return b""


def _is_damaged_text(content: bytes, copy: bytes) -> bool:
    """Return whether a text ends in zeros, or within a line of its earlier *copy*. Whole lines may have been deleted on purpose."""
    if _ends_in_zeros(content):
        return True
    if content.endswith(b"\n") or not copy.startswith(content):
        return False
    return copy.removeprefix(content)[:1] not in (b"", b"\r", b"\n")


def _ends_in_zeros(content: bytes) -> bool:
    # A text that was saved as UTF-16 ends in a single zero, and has an error message of its own.
    return content.endswith(b"\0\0")


def _is_text(path: Path) -> bool:
    return is_file(path) and not _ends_in_zeros(path.read_bytes())


def _as_stream(content: bytes) -> io.StringIO:
    return io.StringIO(content.decode("utf-8-sig", "replace"))


def _saved_mode(stores: Stores) -> str | None:
    return dotenv_values(stream=_as_stream(read_or_empty(stores.root / _SETTINGS))).get(ACCESS)


def _store_mode(stores: Stores, mode: Mode) -> None:
    stores.keep(stores.home / ACCESS_FILE)
    store_mode(stores.home, mode)


def _restore_settings(stores: Stores, content: bytes) -> None:
    stores.replace(stores.root / _SETTINGS, content)
    # The mode may have changed since the backup.
    set_key(stores.root / _SETTINGS, ACCESS, read_mode(stores.home) or "members")


def _copied_home(stores: Stores) -> Path | None:
    home = find_genesis_folder(stores.keys_copy) if stores.keys_copy else None
    return home if home and stores.is_same_log(home) else None


def _restore_record(stores: Stores) -> None:
    in_backups = (backup / "configuration" for backup in stores.backups())
    home = _copied_home(stores) or next(in_backups, None)
    if home is None:
        raise NoIntactCopyError(stores.home / RECORD)
    stores.replace(stores.home / RECORD, (home / RECORD).read_bytes())


def _restore_secret(
    stores: Stores, path: Path, relative: str, is_intact: Callable[[Path], object]
) -> None:
    home = _copied_home(stores)
    if home is None or not is_intact(home / relative):
        raise NoIntactCopyError(path)
    stores.replace(path, (home / relative).read_bytes())
