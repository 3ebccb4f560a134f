"""The secrets that existed when the checkpoint key was replaced, and the status's warnings until they are replaced too."""

from __future__ import annotations

import hashlib
from contextlib import suppress
from typing import TYPE_CHECKING, Final, Self
from urllib.parse import urlsplit

from pydantic import BaseModel, ConfigDict, ValidationError

from thidua._language import both, concat
from thidua._ownership import copy_owner
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from pathlib import Path

    from services.tools.operations.health.assessment import HealthSnapshot

RETIRED_FILE: Final = "retired-secrets.json"
TASK: Final = both(
    "xem docs/vi/van-hanh.md, mục Có người nghỉ việc hoặc máy chủ bị lấy cắp",
    "see docs/security.md#somebody-left-or-the-server-was-stolen",
)
_PASSWORD_FILES: Final = ("redis_url_*", "*_password", "database_url*")
_KEY_METRIC: Final = "thidua_signing_key"


class RetiredSecrets(BaseModel):
    """
    The public keys of the root and the door that must end, and the hashes of the generated passwords that must change.

    A key stays listed after it has ended, because a restore can make it active again.
    """

    model_config = ConfigDict(frozen=True)

    keys: tuple[str, ...] = ()
    passwords: dict[str, str] = {}

    @classmethod
    def read(cls, home: Path) -> Self:
        with suppress(OSError, ValidationError):
            return cls.model_validate_json((home / RETIRED_FILE).read_bytes())
        return cls()

    def write(self, home: Path) -> None:
        write_whole(home / RETIRED_FILE, self.model_dump_json(indent=1).encode())
        copy_owner(home, home / RETIRED_FILE)


def hash_passwords(secrets: Path) -> dict[str, str]:
    """Return the hash of each generated password in *secrets*, by file name. They are random, so a hash reveals nothing."""
    hashes = {}
    for path in sorted(path for pattern in _PASSWORD_FILES for path in secrets.glob(pattern)):
        text = path.read_text(encoding="utf-8").strip()
        password = urlsplit(text).password if "://" in text else text
        # This file only repeats redis_operator_password.
        if password and path.name != "redis_url_operator":
            hashes[path.name] = hashlib.sha256(password.encode()).hexdigest()
    return hashes


def forget_changed_passwords(home: Path, secrets: Path) -> None:
    """Take the passwords that have changed off the list. The caretaker reads that list, but cannot read them."""
    retired = RetiredSecrets.read(home)
    unchanged = dict(sorted(retired.passwords.items() & hash_passwords(secrets).items()))
    if unchanged != retired.passwords:
        retired.model_copy(update={"passwords": unchanged}).write(home)


def key_warnings(snapshot: HealthSnapshot) -> Iterator[str]:
    """Yield the warnings about unregistered keys, unfinished replacements and an authority with a single key."""
    for service, figures in snapshot.figures.items():
        if figures.get(("thidua_key_unregistered", "")):
            yield concat(
                f"{service}: ",
                both(
                    "khóa mới chưa được đăng ký nên việc cần dịch vụ này ký phải chờ; lệnh log replace-keys in những gì cơ quan chủ trì cần ký",
                    "its new key is not registered, so whatever it must sign waits; log replace-keys prints what the authority must sign",
                ),
            )
    active = _read_active_keys(snapshot)
    if snapshot.caretaker is not None:
        retired = snapshot.caretaker.retired_keys
        kids = sorted(kid for spki, (kid, _) in active.items() if spki in retired)
        if remaining := [*kids, *snapshot.caretaker.retired_passwords]:
            text = both(
                "đã thay khóa của sổ nhưng chưa thay", "the log's key was replaced, but not yet"
            )
            yield concat(text, f": {', '.join(remaining)}; ", TASK)
    owners = [owner for _, owner in active.values()]
    for kid, owner in sorted(active.values()):
        if owner.startswith("/authorities/") and owners.count(owner) == 1:
            code = owner.rpartition("/")[2]
            yield both(
                f"chỉ có một khóa ({kid}) ký được cho {code}; hãy mời thêm một người, vì mất khóa đó thì không ai ký được nữa",
                f"only one key ({kid}) can sign for {code}; invite a second person, because its loss would leave nobody",
            )


def _read_active_keys(snapshot: HealthSnapshot) -> Mapping[str, tuple[str, str]]:
    """Return the name and the owner of each active signing key of an authority or a service, by its public key."""
    labels = (
        label.split("\t")
        for figures in snapshot.figures.values()
        for metric, label in figures
        if metric == _KEY_METRIC
    )
    return {spki: (kid, owner) for kid, owner, spki in labels}
