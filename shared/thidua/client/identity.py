"""
Settings for a publisher's commands: the publisher's identity, the target log and local file locations.

In order of precedence, a setting comes from a flag, the environment, ``thidua.toml`` in the working
directory, or the user's configuration file (``$XDG_CONFIG_HOME/thidua/config.toml``).
"""

import re
import stat
import tomllib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Final

lazy import tomlkit  # slow to import, and needed only when a key changes

from thidua.atomic_files import replacing
from thidua.client.access import sign_session
from thidua.client.client_proof import ClientProof, read_certificate, read_token, trust_authority
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.outbox import Outbox
from thidua.client.publisher_client import PublisherClient
from thidua.errors import MalformedError, RejectError
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.os_errors import os_reason
from thidua.signing import SigningKey
from thidua.text_files import as_utf8
lazy from thidua.refusals.fact_words import expectation

NAMES: Final = (
    "origin",
    "source",
    "kid",
    "key_file",
    "key_passphrase_file",
    "url",
    "outbox",
    "door_key",
    "archive",
    "policy",
    "custody",
    "key_store",
    "token_file",
    "read_token_file",
    "certificate_file",
    "certificate_key_file",
    "ca_file",
)
"""The names of all settings. The environment variables are ``THIDUA_ORIGIN`` and so on."""
KEY_STORES: Final = ("none", "os")
_PATH_SETTINGS: Final = frozenset(
    {
        "key_file",
        "key_passphrase_file",
        "outbox",
        "policy",
        "custody",
        "token_file",
        "read_token_file",
        "certificate_file",
        "certificate_key_file",
        "ca_file",
    }
)
"""Settings whose values are paths, resolved relative to the settings file."""
PROJECT_FILE: Final = "thidua.toml"
DEFAULT_URL: Final = "http://127.0.0.1:8081"
_DESCRIPTIONS: Final = {
    "origin": both(
        "tên sổ",
        "the log's name, such as so.example.vn/p0",
        vi_alone="tên sổ, như so.example.vn/p0",
    ),
    "source": both(
        "bên công bố", "the publisher, such as /units/LCA", vi_alone="bên gửi, như /units/LCA"
    ),
    "kid": both(
        "tên khóa đã đăng ký",
        "the key's registered name, such as LCA/2026-1",
        vi_alone="tên khóa đã đăng ký, như LCA/2026-1",
    ),
    "key_file": both("tệp khóa riêng", "the file with the private key"),
    "url": both(
        "địa chỉ cổng tiếp nhận",
        "the door's address, such as http://127.0.0.1:8081",
        vi_alone="địa chỉ cổng tiếp nhận, như http://127.0.0.1:8081",
    ),
    "key_passphrase_file": both(
        "tệp có câu mật khẩu của khóa riêng", "the file with the private key's passphrase"
    ),
    "archive": both(
        "kho lưu của sổ, thư mục hoặc địa chỉ", "the log's archive, a folder or an address"
    ),
    "policy": both(
        "tệp chính sách nhận bằng đường khác",
        "the policy file, obtained through a separate channel",
    ),
    "read_token_file": both(
        "sổ chỉ dành cho thành viên, cần tệp mã xem do cơ quan chủ trì cấp, hoặc key_file và kid",
        "a members-only log needs a read token's file from the authority, or key_file and kid",
    ),
    "door_key": both("khóa công khai của cổng tiếp nhận (SPKI)", "the door's public key (SPKI)"),
}

_WINDOWS_PATH: Final = re.compile(
    r'''^\s*(?P<name>\w+)\s*=\s*"(?P<path>(?:[^"\\'\n]|\\\\)*\\(?!\\)[^"'\n]*)"''', re.MULTILINE
)
"""A double-quoted TOML value with an unescaped backslash, which TOML reads as the start of an escape sequence."""
_ENCRYPTED_KEY_HEADER: Final = b"-----BEGIN ENCRYPTED PRIVATE KEY-----"
_VALUE_PATTERNS: Final = {
    "origin": re.compile(r"\S{3,128}"),
    "source": re.compile(r"/(units|authorities|services)/[A-Za-z0-9-]{2,16}"),
    "kid": re.compile(r"[A-Za-z0-9._/-]{1,64}"),
    "url": re.compile(r"https?://[^\s/]\S*"),
}


class UnsetError(RejectError):
    """A required setting is missing."""

    def __init__(self, name: str) -> None:
        super().__init__(
            concat(both(f"thiếu {name}", f"missing {name}"), ": ", _DESCRIPTIONS[name])
        )
        self.name = name

    def _advice(self) -> str:
        """Return a hint that lists the flag, environment variable and file that can supply the setting."""
        if self.name == "read_token_file":
            # Few commands have a flag for it.
            return both(
                f'Dùng --read-token-file (với report, verify, explain, archive, event follow), biến THIDUA_READ_TOKEN_FILE, hoặc read_token_file = "…" trong {PROJECT_FILE}.',
                "Set it with the environment variable or the file.",
                en_alone=f'Give --read-token-file (to verify, explain, archive or event follow), set THIDUA_READ_TOKEN_FILE, or write read_token_file = "…" in {PROJECT_FILE}.',
            )
        flag = self.name.replace("_", "-")
        advice = both(
            f'Dùng --{flag}, biến THIDUA_{self.name.upper()}, hoặc {self.name} = "…" trong {PROJECT_FILE}.',
            "Set it with the flag, the environment variable or the file.",
            en_alone=f'Give --{flag}, set THIDUA_{self.name.upper()}, or write {self.name} = "…" in {PROJECT_FILE}.',
        )
        joining = both(
            "Nếu có giấy mời, hãy chạy thidua key join cho đến khi khóa có hiệu lực.",
            "If you have an invitation, run thidua key join until the key is valid.",
        )
        return concat(advice, "\n", joining) if self.name == "key_file" else advice


class SettingValueError(RejectError):
    """A setting has an invalid value."""

    def __init__(self, name: str, expected: str, given: str) -> None:
        super().__init__(
            concat(
                f"{name}: ",
                both("cần", "expected"),
                " ",
                expected,
                "; ",
                both("có", "given"),
                f" {given[:40] or '–'}",
            )
        )
        self.name = name

    def _advice(self) -> str:
        """Return a hint that names the setting to correct."""
        return both(f"Sửa {self.name}; chưa ghi gì.", f"Correct {self.name}; nothing was written.")


class SettingsFileError(RejectError):
    """A settings file is unreadable or contains an unknown setting."""

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", fault))

    def _advice(self) -> str:
        """Return a hint that lists the valid setting names."""
        return both("Chỉ dùng", "only") + f": {', '.join(NAMES)}"


class _SettingsDeniedError(SettingsFileError):
    """A settings file belongs to another account."""

    def _advice(self) -> str:
        return both(
            "Hãy chạy bằng tài khoản sở hữu thư mục này, hoặc root.",
            "Run this as the account that owns the folder, or as root.",
        )


class BackslashError(SettingsFileError):
    """A settings file has a Windows path in double quotes, where TOML treats a backslash as an escape character."""

    def __init__(self, path: Path, line: str) -> None:
        super().__init__(
            path,
            both(
                'dấu \\ trong ngoặc kép "…" có nghĩa khác',
                "a \\ in double quotes starts an escape sequence",
            ),
        )
        self.line = line

    def _advice(self) -> str:
        """Return a hint that shows the corrected line."""
        return both("Dùng ngoặc đơn, hoặc dấu /", "use single quotes, or /") + f":  {self.line}"


class KeyFileError(RejectError):
    """The private key cannot be read."""

    remedy = both("Tạo khóa mới: thidua keygen FILE", "create one with thidua keygen.")

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(
            concat(
                both(
                    f"không đọc được khóa {path}",
                    "cannot read the key",
                    en_alone=f"cannot read the key {path}",
                ),
                ": ",
                fault,
            )
        )


class WrongKeyPassphraseError(KeyFileError):
    """The passphrase does not decrypt the private key file."""

    remedy = both(
        "Gõ lại; không ai lấy lại được câu mật khẩu. Đã quên thì thu hồi khóa này bằng khóa khác của đơn vị và tạo khóa mới.",
        "Type it again; nobody can recover it. If it is lost, revoke this key with another one of the unit and make a new one.",
    )

    def __init__(self, path: Path) -> None:
        super().__init__(path, both("sai câu mật khẩu", "wrong passphrase"))


def of_form(name: str, value: str) -> str:
    """Validate *value* for the setting *name* and return it; raise ``SettingValueError`` if it is invalid."""
    if name in _VALUE_PATTERNS and not _VALUE_PATTERNS[name].fullmatch(value):
        raise SettingValueError(name, _DESCRIPTIONS[name], value)
    return value


@dataclass(frozen=True, slots=True)
class Identity:
    """A publisher's resolved settings, and the file that each setting came from."""

    values: Mapping[str, str]
    files: Mapping[str, Path] = field(default_factory=dict)
    state_home: Path = Path("~/.local/state")
    ask: Callable[[Path], str] | None = None
    """A callback that prompts the user for the passphrase of a key file."""
    is_redirected: bool = False
    """Whether an option or a variable overrides a settings file's ``url``, but not its outbox."""
    _keys: dict[Path, SigningKey] = field(
        default_factory=dict, init=False, repr=False, compare=False
    )
    """The keys read so far, so that a passphrase is asked for once."""

    def need(self, name: str) -> str:
        """Return a required setting; raise ``UnsetError`` if it is missing or ``SettingValueError`` if invalid."""
        value = self.values.get(name, "")
        if not value:
            raise UnsetError(name)
        return of_form(name, value)

    @property
    def url(self) -> str:
        """The URL of the door, which receives events. Raises ``SettingValueError`` if it is invalid."""
        return of_form("url", self.values.get("url", DEFAULT_URL))

    @property
    def outbox_folder(self) -> Path:
        """The outbox directory. By default there is one for each log and publisher."""
        return self._configured_or_default_folder("outbox")

    @property
    def custody_folder(self) -> Path:
        """The directory for voting credentials and key shares. By default there is one for each log and publisher."""
        return self._configured_or_default_folder("custody")

    @property
    def uses_key_store(self) -> bool:
        """Whether passphrases are kept in the operating system's key store. May raise :class:`SettingValueError`."""
        key_store = self.values.get("key_store", KEY_STORES[0])
        if key_store not in KEY_STORES:
            raise SettingValueError("key_store", " | ".join(KEY_STORES), key_store)
        return key_store == "os"

    def _configured_or_default_folder(self, name: str) -> Path:
        if name in self.values:
            return Path(self.values[name]).expanduser()
        publisher_id = f"{self.need('origin')}{self.need('source')}"
        folder = re.sub(r"[^A-Za-z0-9.-]", "_", publisher_id)
        return self.state_home.expanduser() / "thidua" / name / folder

    def outbox(self) -> Outbox:
        """Open the publisher's outbox, its local queue of outgoing events."""
        return Outbox(self.outbox_folder)

    def key(self) -> SigningKey:
        """Load the private key; raise ``UnsetError`` or ``KeyFileError`` on failure."""
        path = Path(self.need("key_file")).expanduser()
        if path not in self._keys:
            self._keys[path] = read_key(path, self.passphrase)
        return self._keys[path]

    def passphrase(self, path: Path) -> str:
        """Return the passphrase for the key file *path*: the first line of the passphrase file, or else prompt for it."""
        passphrase_file = self.values.get("key_passphrase_file")
        if passphrase_file is not None:
            return _read_first_line(Path(passphrase_file).expanduser())
        if self.ask is None:
            raise UnsetError("key_passphrase_file")
        return self.ask(path)

    def publisher(self) -> Publisher:
        """Build the event signer from the settings; raise ``UnsetError`` or ``KeyFileError`` on failure."""
        self.need("key_file")
        names = (self.need("origin"), self.need("source"), self.need("kid"))
        # Check the other settings first, so that the user does not type a passphrase in vain.
        return Publisher(*names, self.key())

    def proof(self) -> ClientProof:
        """Load the configured bearer token and certificates; raise :class:`ProofFileError` on failure."""
        token, certificate, key = (
            None if name not in self.values else Path(self.values[name]).expanduser()
            for name in ("token_file", "certificate_file", "certificate_key_file")
        )
        tls = None
        if certificate is not None:
            tls = read_certificate(certificate, key)
        if "ca_file" in self.values:
            tls = trust_authority(tls, Path(self.values["ca_file"]).expanduser())
        return ClientProof(
            None if token is None else read_token(token),
            tls,
            self._load_read_credentials,
        )

    def _load_read_credentials(self) -> str:
        """Return the credential for reading a members-only site: the configured read token, or else a session signed with the key."""
        if "read_token_file" in self.values or "key_file" not in self.values:
            return read_token(Path(self.need("read_token_file")).expanduser())
        current = self.after_rotation()
        return sign_session(current.need("origin"), current.need("kid"), current.key())

    def after_rotation(self) -> Identity:
        """Return these settings with the key that ``thidua key rotate`` has since written to their file, if any."""
        path = self.files.get("kid")
        if path is None or path != self.files.get("key_file"):
            return self
        try:
            stored = {**self.values, **_read_settings_file(path)}
        except SettingsFileError:
            # The program may have given up its rights since it started, or somebody is editing the file.
            return self
        is_same_publisher = all(
            stored[name] == self.values[name]
            for name in ("origin", "source")
            if self.files.get(name) == path
        )
        if stored["kid"] == self.values["kid"] or not is_same_publisher:
            return self
        rotated = replace(
            self, values={**self.values, "kid": stored["kid"], "key_file": stored["key_file"]}
        )
        if stored["key_file"] != self.values["key_file"]:
            object.__setattr__(rotated, "_keys", self._keys)
        return rotated

    def door(self) -> DoorClient:
        """Create an HTTP client for the door; raise ``SettingValueError`` or :class:`ProofFileError` on failure."""
        return DoorClient(self.url, proof=self.proof())

    def client(self, *, wait: int = 10) -> PublisherClient:
        """Create a publishing client from the configured outbox, key and server."""
        return self.client_with(self.door, wait=wait)

    def client_with(self, open_door: Callable[[], DoorClient], *, wait: int) -> PublisherClient:
        publisher = self.publisher()
        client = PublisherClient(self.outbox(), publisher, open_door(), wait=wait)
        client.find_successor = self.find_successor
        client.is_redirected = self.is_redirected
        return client

    def find_successor(self, publisher: Publisher) -> Publisher:
        current = self.after_rotation()
        if current is self or current.need("kid") == publisher.kid:
            return publisher
        return replace(current.publisher(), seen=publisher.seen)


def read_key(path: Path, ask: Callable[[Path], str] | None = None) -> SigningKey:
    """
    Read a private key from a file; raise ``KeyFileError`` on failure.

    If the key is encrypted, the callback *ask* is called to obtain the passphrase.
    """
    try:
        pem = as_utf8(read_file(path))
    except OSError as error:
        raise KeyFileError(path, os_reason(error)) from None
    is_encrypted = _ENCRYPTED_KEY_HEADER in pem and ask is not None
    try:
        return SigningKey.from_pem(pem, passphrase=ask(path) if ask and is_encrypted else None)
    except MalformedError as error:
        if is_encrypted:
            raise WrongKeyPassphraseError(path) from None
        raise KeyFileError(path, expectation(error.expected, error.given)) from None


def _read_first_line(path: Path) -> str:
    try:
        return as_utf8(read_file(path)).decode().splitlines()[0]
    except OSError as error:
        raise KeyFileError(path, os_reason(error)) from None
    except UnicodeDecodeError, IndexError:
        raise KeyFileError(
            path, both("cần một dòng chữ", "a line of text", en_alone="expected a line of text")
        ) from None


def find_identity(
    given: Mapping[str, str | None], environment: Mapping[str, str], working: Path
) -> Identity:
    """
    Resolve settings from flags, the environment and files, in that order of precedence.

    Raises ``SettingsFileError``.
    """
    values: dict[str, str] = {}
    files: dict[str, Path] = {}
    config = Path(environment.get("XDG_CONFIG_HOME") or "~/.config").expanduser()
    for path in (config / "thidua" / "config.toml", working / PROJECT_FILE):
        file_settings = _read_settings_file(path)
        values |= file_settings
        files |= dict.fromkeys(file_settings, path)
    stored = dict(values)
    for name in NAMES:
        value = given.get(name) or environment.get(f"THIDUA_{name.upper()}")
        if value:
            values[name] = value
            files.pop(name, None)
    changed = {name for name in stored if stored[name].rstrip("/") != values[name].rstrip("/")}
    is_other_publisher = bool(changed & {"origin", "source"})
    if is_other_publisher and "outbox" in files:
        # That outbox would sign the other publisher's waiting events anew, and send them to its own log.
        del values["outbox"], files["outbox"]
    has_other_outbox = is_other_publisher or values.get("outbox") != stored.get("outbox")
    state = environment.get("XDG_STATE_HOME") or "~/.local/state"
    is_redirected = "url" in changed and not has_other_outbox
    return Identity(values, files, Path(state), is_redirected=is_redirected)


def _read_settings_file(path: Path) -> dict[str, str]:
    text = ""
    try:
        text = as_utf8(read_file(path)).decode()
        settings = tomllib.loads(text)
    except FileNotFoundError:
        return {}
    except PermissionError as error:
        raise _SettingsDeniedError(path, os_reason(error)) from None
    except OSError as error:
        raise SettingsFileError(path, os_reason(error)) from None
    except UnicodeDecodeError:
        reason = both(
            "không phải UTF-8, hãy lưu lại với mã UTF-8", "not UTF-8, save it again as UTF-8"
        )
        raise SettingsFileError(path, reason) from None
    except tomllib.TOMLDecodeError as error:
        if line := _corrected_windows_path_line(text):
            raise BackslashError(path, line) from None
        raise SettingsFileError(path, str(error)) from None
    for name, value in settings.items():
        if name not in NAMES or not isinstance(value, str):
            raise SettingsFileError(path, f"{name}: " + both("không dùng được", "not usable"))
        if not value.isprintable() and (line := _corrected_windows_path_line(text)):
            # C:\temp is a valid TOML string that contains a tab.
            raise BackslashError(path, line)
    folder = path.parent
    return {
        name: str(folder / Path(value).expanduser()) if _is_path(name, value) else value
        for name, value in settings.items()
    }


def _corrected_windows_path_line(text: str) -> str | None:
    """Return the first setting with a double-quoted Windows path, rewritten with single quotes, or ``None``."""
    match = _WINDOWS_PATH.search(text)
    return None if match is None else f"{match['name']} = '{match['path']}'"


def _is_path(name: str, value: str) -> bool:
    if name == "archive":
        return "://" not in value
    return name in _PATH_SETTINGS


def change_settings(path: Path, changed: Mapping[str, str]) -> None:
    """Update values in a settings file atomically, leaving its other lines unchanged. A link stays a link."""
    path = path.resolve()
    settings = tomlkit.parse(as_utf8(read_file(path)))
    settings.update({name: value for name, value in changed.items() if name in settings})
    with replacing(path, mode=stat.S_IMODE(path.stat().st_mode), owner_of=path) as file:
        file.write(settings.as_string().encode())
