"""
Third-party programs from Debian packages, pinned by version and SHA-256 and unpacked without being installed.

They are downloaded from the mirror that this machine's apt already uses. Debian's next release keeps
changing, so ``THIDUA_FOREIGN_DEBS`` can name a folder with copies of the files in ``packages.txt``, which is
then used offline.
"""

import hashlib
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Final, NamedTuple

RELEASE: Final = "forky"
PINS: Final = Path(__file__).parent / "packages.txt"
KEPT: Final = "THIDUA_FOREIGN_DEBS"
KEYRING: Final = "/usr/share/keyrings/debian-archive-keyring.gpg"
FSCK: Final = "github.com/transparency-dev/tessera/cmd/fsck"
_INDEX: Final = re.compile(r"^'([^']+)/dists/[a-z]+/(?:In)?Release(?:\.gpg)?'")


class Pin(NamedTuple):
    """A Debian package pinned to one version and file hash."""

    name: str
    version: str
    sha256: str


class NotHereError(Exception):
    """A required program is unavailable on this machine; the message explains what to do."""


def pins() -> list[Pin]:
    """Return the packages listed in ``packages.txt``."""
    lines = PINS.read_text(encoding="utf-8").splitlines()
    return [Pin(*line.split()) for line in lines if line and not line.startswith("#")]


def programs(folder: Path) -> Path:
    """Unpack the pinned packages and build Tessera's ``fsck`` in *folder*, once; return the unpacked folder."""
    unpacked, fsck = folder / "unpacked", folder / "fsck"
    stamp = folder / "made-from"
    wanted = PINS.read_text(encoding="utf-8")
    if stamp.exists() and stamp.read_text(encoding="utf-8") == wanted:
        return unpacked
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "debs").mkdir(parents=True)
    for deb in _offline_packages() if KEPT in os.environ else _download_packages(folder / "debs"):
        _run("dpkg", "-x", str(deb), str(unpacked))
    _build_fsck(unpacked, fsck, folder / "cache")
    stamp.write_text(wanted, encoding="utf-8")
    return unpacked


def _offline_packages() -> list[Path]:
    """Return the pinned package files from the offline folder."""
    by_hash = {_sha256(path): path for path in Path(os.environ[KEPT]).glob("*.deb")}
    missing = [pin.name for pin in pins() if pin.sha256 not in by_hash]
    if missing:
        raise NotHereError(f"{KEPT}: no file with the pinned SHA-256 of {', '.join(missing)}")
    return [by_hash[pin.sha256] for pin in pins()]


def _download_packages(debs: Path) -> list[Path]:
    """Download the pinned package files with apt, using a private sources list."""
    apt = _apt_options(debs)
    _run("apt-get", *apt, "-qq", "update")
    specs = [f"{pin.name}={pin.version}" for pin in pins()]
    try:
        _run("apt-get", *apt, "-qq", "download", *specs, cwd=debs)
    except NotHereError as error:
        what = f"Debian {RELEASE} no longer has a pinned version: renew {PINS.name}, or keep the"
        raise NotHereError(f"{what} files and name their folder in {KEPT}.\n{error}") from None
    by_hash = {_sha256(path): path for path in debs.glob("*.deb")}
    wrong = [pin.name for pin in pins() if pin.sha256 not in by_hash]
    if wrong:
        raise NotHereError(f"another SHA-256 than pinned: {', '.join(wrong)}")
    return [by_hash[pin.sha256] for pin in pins()]


def _apt_options(debs: Path) -> list[str]:
    """Return apt options that select the pinned release and leave the machine's apt state untouched."""
    if shutil.which("apt-get") is None or os.uname().machine != "x86_64":
        raise NotHereError(f"needs Debian's apt on amd64, or the files themselves in {KEPT}")
    uris = _run("apt-get", "update", "--print-uris").splitlines()
    mirrors = [match[1] for line in uris if (match := _INDEX.match(line))]
    mirror = next((candidate for candidate in mirrors if candidate.endswith("/debian")), None)
    if mirror is None:
        raise NotHereError(f"apt's sources name no Debian mirror; or name a folder in {KEPT}")
    for name in ("lists/partial", "cache/archives/partial"):
        (debs / name).mkdir(parents=True)
    sources, status = debs / "sources.list", debs / "status"
    sources.write_text(f"deb [signed-by={KEYRING}] {mirror} {RELEASE} main\n", encoding="utf-8")
    status.touch()
    settings = {
        "Dir::Etc::SourceList": sources,
        "Dir::Etc::SourceParts": "-",
        "Dir::State::Lists": debs / "lists",
        "Dir::State::Status": status,
        "Dir::Cache": debs / "cache",
        "APT::Sandbox::User": "",
        "Acquire::Languages": "none",
    }
    return [word for name, value in settings.items() for word in ("-o", f"{name}={value}")]


def _build_fsck(unpacked: Path, fsck: Path, cache: Path) -> None:
    """Build ``fsck`` from Debian's sources as Debian does: in GOPATH mode, offline."""
    go = next((unpacked / "usr/lib").glob("go-*/bin/go"))
    environment = {
        "GOROOT": str(go.parents[1]),
        "GOPATH": str(unpacked / "usr/share/gocode"),
        "GOCACHE": str(cache),
        "GO111MODULE": "off",
        "GOTOOLCHAIN": "local",
        "GOPROXY": "off",
        "CGO_ENABLED": "0",
        "HOME": str(cache),
    }
    _run(str(go), "build", "-trimpath", "-o", str(fsck), FSCK, env=environment)
    shutil.rmtree(cache, ignore_errors=True)


def _sha256(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def _run(*command: str, cwd: Path | None = None, env: dict[str, str] | None = None) -> str:
    result = subprocess.run(
        command,
        cwd=cwd,
        env=None if env is None else os.environ | env,
        capture_output=True,
        text=True,
        check=False,
    )
    if result.returncode:
        raise NotHereError(f"{' '.join(command[:3])} …: {result.stderr[-2000:]}")
    return result.stdout


if __name__ == "__main__":
    print(programs(Path(sys.argv[1])))
