"""The mount and the disks that hold a folder, as Linux lists them."""

import os
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Final

MOUNT_TABLE: Final = Path("/proc/self/mountinfo")
DEVICES: Final = Path("/sys/dev/block")
SMB: Final = frozenset({"cifs", "smb3"})
NFS: Final = frozenset({"nfs", "nfs4"})
_NETWORK_TYPES: Final = SMB | NFS | {"ceph", "fuse.glusterfs", "fuse.sshfs"}


@dataclass(frozen=True, slots=True)
class Mount:
    """A file system of the type ``kind``, mounted from ``source`` at ``point``."""

    point: Path
    kind: str
    source: str

    @property
    def is_network_share(self) -> bool:
        return self.kind in _NETWORK_TYPES


def find_mount(folder: Path) -> Mount | None:
    """Return the mount that holds *folder*, or ``None`` on a system that does not list them."""
    path = folder.resolve()
    try:
        lines = os.fsdecode(MOUNT_TABLE.read_bytes()).splitlines()
    except OSError:
        return None
    around = [mount for mount in map(_parse_mount, lines) if path.is_relative_to(mount.point)]
    # Of several mounts at one point, the last hides the others.
    return max(reversed(around), key=lambda mount: len(mount.point.parts), default=None)


def find_disks(path: Path) -> set[str]:
    """Return the numbers of the disks under an existing *path*, or else that of its file system, such as a share."""
    device = path.stat().st_dev
    number = f"{os.major(device)}:{os.minor(device)}"
    if (DEVICES / number).exists():
        return _find_disks_under(DEVICES / number)
    # Each subvolume of Btrfs has a number of its own, which belongs to no device.
    if (mount := find_mount(path)) is not None and mount.kind == "btrfs":
        name = Path(mount.source).resolve().name
        for node in DEVICES.glob("*"):
            if node.resolve().name == name:
                return _find_disks_under(node)
        return {mount.source}
    return {number}


def _find_disks_under(node: Path) -> set[str]:
    """Follow a partition to its disk, and a logical, encrypted or RAID volume to its members."""
    node = node.resolve()
    if (node / "partition").exists():
        return _find_disks_under(node.parent)
    if members := list(node.glob("slaves/*")):
        return {disk for member in members for disk in _find_disks_under(member)}
    return {(node / "dev").read_text(encoding="ascii").strip()}


def _parse_mount(line: str) -> Mount:
    """Parse a line in the format of proc_pid_mountinfo(5)."""
    fields, _, file_system = line.partition(" - ")
    kind, source, *_ = file_system.split(" ")
    return Mount(Path(_unescape(fields.split(" ")[4])), kind, _unescape(source))


def _unescape(field: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), field)
