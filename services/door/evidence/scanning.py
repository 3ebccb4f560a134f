"""Malware scanning with an operator's command or a clamd server over TCP. Only files reported clean are stored."""

import re
import shlex
import socket
import struct
import subprocess
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from services.door.evidence.store import translate_disk_full
from thidua.client.evidence import CHUNK, pieces
from thidua.errors import RejectError, RetryError, SettingsError

TIMEOUT_SECONDS: Final = 120.0
FILE_PLACEHOLDER: Final = "{file}"
SETTING: Final = "THIDUA_EVIDENCE_SCAN"

Scan = Callable[[Path], bool]
"""
A function that returns whether a file is clean.

It raises :class:`ScannerUnavailableError` if the scanner gives no verdict, and :class:`TooLargeToScanError` if it skips
the file.
"""

_TOO_LARGE: Final = re.compile(rb"size limit exceeded|Heuristics\.Limits\.Exceeded")
"""The pattern of clamd's replies to a file that exceeds its limits. The second form needs ``AlertExceedsMax``."""
_EICAR: Final = (
    rb"X5O!P%@AP[4\PZX54(P^)7CC)7}",
    rb"$EICAR-STANDARD-ANTIVIRUS-TEST-FILE!",
    rb"$H+H*",
)
"""The EICAR antivirus test string, split up so that scanners do not flag this source file."""


class ScannerUnavailableError(RetryError):
    """The malware scanner is unavailable, so the file stays in quarantine."""

    def __init__(self, reason: str) -> None:
        super().__init__(f"no verdict of the scanner: {reason}")

    def diagnostics(self) -> str:
        """Return advice that names the scanner setting."""
        return (
            f"Check that the scanner in {SETTING} is running. Files stay in quarantine until it is."
        )


class NoScanResultError(ScannerUnavailableError):
    """The malware scanner gave no verdict on this file, but may still handle others."""


class TooLargeToScanError(RejectError):
    """The file is too large for the malware scanner to inspect."""

    def __init__(self, path: Path) -> None:
        super().__init__(f"{path.stat().st_size} bytes are beyond the scanner's limits")

    def diagnostics(self) -> str:
        """Return advice to align the maximum upload size with the malware scanner's size limits."""
        return "Raise MaxFileSize, MaxScanSize and StreamMaxLength of clamd to THIDUA_EVIDENCE_MAX_BYTES at least."


def create_scanner(setting: str) -> Scan | None:
    """
    Return the malware scan function that the scanner setting selects.

    An address such as ``tcp://host:3310`` selects a clamd server, an empty setting disables scanning, and
    anything else is run as a command. A command receives the file's path in place of ``{file}``, or else as
    its last argument. It must exit with 0 for a clean file and 1 for an infected one, like clamscan. Raise
    :class:`SettingsError` if the setting cannot be parsed.
    """
    if not setting:
        return None
    if setting.startswith("tcp://"):
        try:
            address = urlsplit(setting)
            host, port = address.hostname, address.port or 3310
        except ValueError as error:
            raise SettingsError(SETTING, str(error)) from None
        if host is None:
            raise SettingsError(SETTING, "tcp://host:port is needed")
        return partial(_scan_with_clamd, host, port)
    try:
        command = shlex.split(setting)
    except ValueError as error:
        raise SettingsError(SETTING, str(error)) from None
    if not any(FILE_PLACEHOLDER in argument for argument in command):
        command.append(FILE_PLACEHOLDER)
    return partial(_scan_with_command, command)


def _scan_with_command(command: list[str], path: Path) -> bool:
    if not _run_command(command, path):
        return False
    if "clam" in Path(command[0]).name:
        _require_inspection(path, lambda test: not _run_command(command, test))
    return True


def _run_command(command: list[str], path: Path) -> bool:
    """Run the scan command on a file and return whether its exit status reports the file as clean."""
    try:
        result = subprocess.run(  # noqa: S603 - the operator's own command, without a shell
            [argument.replace(FILE_PLACEHOLDER, str(path)) for argument in command],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired as error:
        raise NoScanResultError(type(error).__name__) from error
    except OSError as error:
        raise ScannerUnavailableError(type(error).__name__) from error
    if result.returncode not in (0, 1):
        raise NoScanResultError(f"exit status {result.returncode}")
    return result.returncode == 0


def _scan_with_clamd(host: str, port: int, path: Path) -> bool:
    reply = _send_to_clamd(host, port, path)
    if _TOO_LARGE.search(reply):
        raise TooLargeToScanError(path)
    if reply.endswith(b" FOUND"):
        return False
    if not reply.endswith(b": OK"):
        raise NoScanResultError(ascii(reply[:80]))
    _require_inspection(path, lambda test: _send_to_clamd(host, port, test).endswith(b" FOUND"))
    return True


def _require_inspection(path: Path, finds_virus: Callable[[Path], bool]) -> None:
    """Raise an error unless the scanner finds the test virus in an archive of the size of the file at *path*."""
    with _build_antivirus_test_archive(path, path.stat().st_size) as test:
        if finds_virus(test):
            return
    with _build_antivirus_test_archive(path, 0) as test:
        if finds_virus(test):
            raise TooLargeToScanError(path)
    # The file is not at fault, so it waits instead of being refused.
    raise ScannerUnavailableError("it does not find the EICAR test virus; update its signatures")


def _send_to_clamd(host: str, port: int, path: Path) -> bytes:
    """Send a file to clamd with INSTREAM and return the reply. clamd needs no access to the local disk."""
    try:
        clamd = socket.create_connection((host, port), timeout=TIMEOUT_SECONDS)
    except OSError as error:
        raise ScannerUnavailableError(type(error).__name__) from error
    with clamd:
        try:
            # clamd closes the connection when a stream is too long, and then reports that in its reply.
            with suppress(BrokenPipeError, ConnectionResetError):
                clamd.sendall(b"zINSTREAM\0")
                for chunk in pieces(path):
                    clamd.sendall(struct.pack(">I", len(chunk)) + chunk)
                clamd.sendall(struct.pack(">I", 0))
            reply = b""
            while not reply.endswith(b"\0") and (received := clamd.recv(4096)):
                reply += received
        except OSError as error:
            raise NoScanResultError(type(error).__name__) from error
    return reply.rstrip(b"\0\n ")


@contextmanager
def _build_antivirus_test_archive(path: Path, size: int) -> Iterator[Path]:
    """
    Yield a temporary archive that contains the EICAR test virus and *size* further bytes.

    ClamAV reports a file that exceeds its size limits as clean without scanning it. Scanning this archive
    reveals that case: if ClamAV misses the test virus, it is skipping files of this size.
    """
    # Beside the upload, because the temporary folder may be far smaller than the largest upload.
    test = path.with_suffix(".test")
    try:
        with translate_disk_full(path.parent), zipfile.ZipFile(test, "w") as archive:
            archive.writestr("eicar.com", b"".join(_EICAR))
            with archive.open("room", "w", force_zip64=True) as padding:
                for offset in range(0, size, CHUNK):
                    padding.write(bytes(min(CHUNK, size - offset)))
        yield test
    finally:
        test.unlink(missing_ok=True)
