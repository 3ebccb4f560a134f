"""
The replacement of the root key and the door's key on a running system.

Each key is stored before it is registered, and each run finds what remains from the log and the files.
"""

from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Final

from services.common.installation.door_key_files import DoorKeyFiles, public_key_in
from services.common.installation.home_folder import load_or_create_key
from services.common.installation.retired_secrets import RetiredSecrets
from services.tools.installation.key_files.root_key import ROOT_KEY_FILE, RootKeyInactiveError
from services.tools.keys.key_events import OWNER as DOOR_OWNER
from services.tools.keys.key_events import publish_in_order, read_current_keys
from services.tools.keys.root_grants import RootGrants
from thidua.atomic_files import write_whole
from thidua.client.door_client import Publisher
from thidua.client.key_request import KeyRequest
from thidua.client.receipts import DOOR_KID
from thidua.contracts.units import InvitationRevoked, KeyRevoked
from thidua.deciding.root_keys import is_root_key_name
from thidua.file_presence import exists, glob
from thidua.operating_system import sync_folder
from thidua.ownership import copy_owner
from thidua.signing import Algorithm, SigningKey
lazy from services.backups.verified_log import LogToRestore
lazy from services.common.installation.founding_record import GenesisRecord
lazy from thidua.contracts import EventData
lazy from thidua.deciding.registry import Key

_REASON: Final = "Thay mọi khóa của máy chủ"


def fetch_root_keys(source: Path, folder: Path) -> None:
    """Add to the key *folder*, as former root keys, the file *source* and those beside it that the folder lacks."""
    for path in (*glob(source.parent, "root-*.pem"), source):
        if public_key_in(path) not in {None, *map(public_key_in, glob(folder, "root*.pem"))}:
            target = _unused_file(folder)
            write_whole(target, path.read_bytes())
            target.chmod(0o600)
            copy_owner(folder, target)


def delete_root_keys(folder: Path) -> None:
    for path in glob(folder, "root*.pem"):
        path.unlink()
    sync_folder(folder)


def find_former_root_kids(log: LogToRestore, home: Path) -> set[str]:
    """Return the names of the keys that the last replacement has retired, or that stood in for the root key before it."""
    retired = RetiredSecrets.read(home).keys
    keys = log.registered_keys().values()
    return {key.kid for key in keys if key.spki in retired and key.owner != DOOR_OWNER}


def _unused_file(folder: Path) -> Path:
    paths = (folder / f"root-{number}.pem" for number in count(1))
    return next(path for path in paths if not exists(path))


@dataclass(frozen=True, slots=True)
class SigningKeys:
    """The keys in ``home``, whose ``log`` is brought up to date from Redis after each step."""

    home: Path
    record: GenesisRecord
    log: LogToRestore
    door_url: str
    redis_url: str

    def replace(self) -> None:
        """Register a new root key and a new key of the door, and end the others with the root keys' invitations."""
        root = self._register_root_key()
        door = self._register_door_key(root)
        keys = self.read_keys()
        former = find_former_root_kids(self.log, self.home)
        # Whoever had the root key may have registered further keys under such names.
        ending = [
            key.kid
            for key in keys.values()
            if key.status == "active"
            and key.kid not in {root.kid, door}
            and (
                key.kid in former
                or key.owner == DOOR_OWNER
                or is_root_key_name(key.kid, self.record.root_kid)
            )
        ]
        # A revocation ends a key's invitations, but an earlier rotation has not.
        invitations = RootGrants.find(self.log, former.difference(ending)).invitations
        events: list[EventData] = [InvitationRevoked(invitation=kid) for kid in invitations]
        events += [KeyRevoked(kid=kid, reason=_REASON) for kid in ending]
        publish_in_order(events, root, self.door_url)
        self.read_keys()

    def _register_root_key(self) -> Publisher:
        folder = self.home / "keys"
        path = folder / ROOT_KEY_FILE
        if public_key_in(path) in RetiredSecrets.read(self.home).keys:
            path.rename(_unused_file(folder))
        key = load_or_create_key(path, Algorithm.ES256)
        copy_owner(folder, path)
        sync_folder(folder)
        keys = self.read_keys()
        if self._find(key) is None:
            signer = self.log.load_root_key(path)
            if signer is None:
                raise RootKeyInactiveError(path, self.record.authority)
            former = self._publisher(signer)
            names = (f"{self.record.root_kid}-{number}" for number in count(2))
            self._register(
                key, next(name for name in names if name not in keys), former.source, former
            )
        return self._publisher(key)

    def _register_door_key(self, root: Publisher) -> str:
        files = DoorKeyFiles(self.home / "keys")
        keys = self.read_keys()
        current = public_key_in(files.current)
        if current not in RetiredSecrets.read(self.home).keys:
            for key in keys.values():
                if (key.spki, key.status) == (current, "active"):
                    return key.kid
        names = (f"{DOOR_KID}-{number}" for number in count(2))
        kid = next(
            name
            for name in names
            if name not in keys or keys[name].spki == public_key_in(files.pending(name))
        )
        if kid not in keys:
            self._register(files.prepare(kid), kid, DOOR_OWNER, root)
        files.install(kid)
        return kid

    def _register(self, key: SigningKey, kid: str, owner: str, root: Publisher) -> None:
        request = KeyRequest.of(key, origin=self.record.origin, owner=owner, kid=kid)
        publish_in_order([request.data_by(root.source)], root, self.door_url)
        self.read_keys()

    def _publisher(self, key: SigningKey) -> Publisher:
        found = self._find(key)
        if found is None or found.status != "active":
            raise RootKeyInactiveError(self.home / "keys" / ROOT_KEY_FILE, self.record.authority)
        return Publisher(self.record.origin, found.owner, found.kid, key)

    def _find(self, key: SigningKey) -> Key | None:
        spki = key.verifying_key.spki
        return next((one for one in self.log.registered_keys().values() if one.spki == spki), None)

    def read_keys(self) -> dict[str, Key]:
        return read_current_keys(self.log, self.redis_url)
