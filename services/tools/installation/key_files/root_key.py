"""The key with which the operator signs for the authority: the log's first key, or one that has taken its place."""

import os
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Annotated, Any, Final

import httpx
import typer

from services.common.installation.founding_record import GenesisRecord
from services.common.installation.suggestions import Installation
from services.tools.installation.key_files.encrypted_copy import (
    ENCRYPTED_KEYS,
    decrypted,
)
from thidua.cli.answers import note
from thidua.client.answers import NoVerdictError, has_fields, naming_certificate, read_answer
from thidua.client.door_client import Publisher, unreachable_error
from thidua.client.identity import KeyFileError, read_key
from thidua.errors import RejectError, RetryError
from thidua.file_presence import exists, is_dir
from thidua.language import both, concat
from thidua.network import Transport

ROOT_KEY_FILE: Final = "root.pem"
RootKey = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Bản sao khóa có khóa gốc, hoặc tệp khóa gốc. Mặc định: HOME/keys/root.pem.",
            "A copy of the keys that has the root key, or its file. Default: HOME/keys/root.pem.",
        )
    ),
]


class RootKeyAbsentError(KeyFileError):
    """The root key is not on the machine, which is how the manual says to keep it."""

    remedy = both(
        "Hãy thêm --root-key (với lệnh vault: --key-file) và thư mục bản sao khóa có khóa gốc; chỉ tạo khóa mới khi đã mất mọi bản sao. Xem docs/vi/van-hanh/sao-luu.md, mục Dùng lại khóa gốc.",
        "Add --root-key (for the vault: --key-file) with the folder of a copy of the keys that has it; create a new key only if every copy is lost. "
        "See docs/operate/backups.md, Using the root key again.",
    )

    def __init__(self, path: Path) -> None:
        super().__init__(path, both("khóa gốc không có ở đây", "the root key is not there"))


class RootKeyInactiveError(RejectError):
    """The file does not hold an active signing key of the authority that owns the log."""

    remedy = concat(
        both(
            "Nếu khóa đã được thay hoặc thu hồi, hãy dùng bản sao khóa mới hơn.",
            "If it was replaced or revoked, use the newer copy of the keys.",
        ),
        " ",
        both("Xem", "see"),
        " docs/operate/keys.md#replacing-the-root-key",
    )

    def __init__(self, path: Path, authority: str) -> None:
        super().__init__(
            concat(
                f"{path}: ",
                both("không phải khóa ký còn hiệu lực của", "is not an active signing key of"),
                f" {authority}",
            )
        )


class KeyLookupError(RetryError):
    """The pages did not say under which name a key is registered."""

    remedy = both(
        "Hãy khởi động hệ thống, hoặc ghi địa chỉ trang web vào THIDUA_PAGES_URL.",
        "Start the system, or set THIDUA_PAGES_URL to the address of the pages.",
    )

    def __init__(self, url: str) -> None:
        super().__init__(
            f"{url}: " + both("không tra được tên khóa gốc", "cannot look up the root key's name")
        )


def publisher_with_root_key(home: Path, root_key: Path | None, pages_url: str) -> Publisher:
    """
    Return an event publisher that signs with the root key, on behalf of the authority that owns the log.

    The genesis record names only the first root key, so the pages are asked for the name of any other, and whether the first is still active.
    """
    record = GenesisRecord.read(home)
    with open_root_key(home, root_key) as path:
        require_root_key(path)
        key = read_key(path)
    source = f"/authorities/{record.authority}"
    if key.verifying_key.spki == record.root_spki:
        # The first key also signs while the pages are down; the door then refuses it if it has ended.
        with suppress(RetryError):
            for found in _fetch_registrations(pages_url, record.root_spki):
                if found["kid"] == record.root_kid and found["status"] != "active":
                    raise RootKeyInactiveError(root_key or path, record.authority)
        return Publisher(record.origin, source, record.root_kid, key)
    for found in _fetch_registrations(pages_url, key.verifying_key.spki):
        if (found["source"], found["status"], found["use"]) == (source, "active", "sign"):
            return Publisher(record.origin, source, found["kid"], key)
    raise RootKeyInactiveError(root_key or path, record.authority)


@contextmanager
def open_root_key(home: Path, given: Path | None, passphrase: str | None = None) -> Iterator[Path]:
    """
    Yield the root key's file, beside which its predecessors lie. Unless one is *given*, it is that of *home*, if any.

    *given* may be a copy of the keys. An encrypted one is opened in memory; :class:`RootKeyAbsentError` says that it lacks the key.
    """
    if given is None:
        yield home / "keys" / ROOT_KEY_FILE
        return
    folder = given.parent if given.name == ENCRYPTED_KEYS else given
    if not is_dir(folder):
        yield given
        return
    with ExitStack() as stack:
        if exists(folder / ENCRYPTED_KEYS):
            folder = stack.enter_context(decrypted(folder, passphrase))
        places = (folder / "founding" / "keys", folder / "keys", folder)
        files = [place / ROOT_KEY_FILE for place in places if exists(place / ROOT_KEY_FILE)]
        if not files:
            raise RootKeyAbsentError(given)
        yield files[0]


def require_root_key(path: Path) -> None:
    """Raise :class:`RootKeyAbsentError` if there is no file at *path*."""
    if not exists(path):
        raise RootKeyAbsentError(path)


def warn_if_copy_lacks_root_key(paths: Iterable[str]) -> None:
    """Warn if a copy of the keys, whose files have these *paths*, must not replace an earlier copy."""
    if not any(path.rpartition("/")[2] == ROOT_KEY_FILE for path in paths):
        note(
            both(
                "Bản sao này KHÔNG CÓ khóa gốc (root.pem). Hãy giữ cả bản sao cũ có khóa đó.",
                "This copy LACKS the root key (root.pem). Also keep the earlier copy that has that key.",
            )
        )


def find_pages_url(door_url: str) -> str:
    """Return the address of this installation's pages. If it names none, *door_url* is taken to be that of the whole site."""
    environment = os.environ  # noqa: TID251 - describes this process
    if url := environment.get("THIDUA_PAGES_URL"):
        return url
    return "http://web:8000" if Installation.from_environment(environment).is_compose else door_url


def _fetch_registrations(pages_url: str, spki: str) -> list[dict[str, Any]]:
    # This route is open on a members-only site too, where signing in needs the key's name.
    url = f"{pages_url.rstrip('/')}/dang-nhap/khoa/{spki}"
    try:
        with httpx.Client(timeout=30, transport=Transport()) as http:
            return list(read_answer(http.get(url), has_fields("keys"))["keys"])
    except NoVerdictError as error:
        raise unreachable_error(pages_url, error) from None
    except (httpx.HTTPError, KeyError) as error:
        raise naming_certificate(KeyLookupError(pages_url), pages_url, error) from None
