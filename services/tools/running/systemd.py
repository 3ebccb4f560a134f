"""The systemd unit that starts ``thidua serve`` at boot."""

import os
import pwd
import unicodedata
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from services.tools.installation.served.site_address import (
    CERTIFICATE,
    KEY,
    LISTEN,
    PUBLIC_URL,
    site_address,
)
from services.tools.installing.setup.identity import AUTHORITY, NAME, ORIGIN
from thidua.cli.terminal import LANGUAGE_VARIABLE
from thidua.errors import RejectError
from thidua.language import Bilingual, Message, both, concat
from thidua_server.service.embedded_redis import NoServerError, installed_server

_OPTIONS: Final = {
    NAME: "--name",
    AUTHORITY: "--authority",
    ORIGIN: "--origin",
    PUBLIC_URL: "--public-url",
    CERTIFICATE: "--certificate",
    KEY: "--key",
    LISTEN: "--listen",
}
"""The settings that ``thidua serve`` also takes as options."""
_SYSTEM_PATH: Final = ("/usr/local/bin", "/usr/bin", "/bin")
_FIRST_UNPRIVILEGED_PORT: Final = 1024
_DAMAGE_EXIT_CODE: Final = os.EX_DATAERR
_PROXY_VARIABLES: Final = {"http_proxy", "https_proxy", "all_proxy", "no_proxy"}
_PROXY_FILE: Final = "/etc/default/thidua"
_SAVE: Final = Bilingual(
    "Lưu unit thành thidua.service, dừng thidua serve nếu đang chạy, rồi cài:",
    "Save the unit as thidua.service, stop thidua serve if it is running, and install it:",
)
_INSTALLATION: Final = (
    "  sudo install -m 644 thidua.service /etc/systemd/system/",
    "  sudo systemctl daemon-reload",
    "  sudo systemctl enable --now thidua",
    both("Xem thông báo", "read its messages") + ":",
    "  sudo journalctl -u thidua",
)
_UNIT: Final = """\
{installation}

[Unit]
Description=Thi đua – khen thưởng (thidua serve)
Wants=network-online.target
After=network-online.target
RequiresMountsFor={data}
StartLimitIntervalSec=0

[Service]
Type=exec
User={user}
ExecStart={command}
Environment={path}
# Dịch vụ không nhận biến của shell. Hãy ghi biến proxy vào tệp sau, mỗi dòng một biến.
# A service gets no variables from your shell. Put proxy variables in this file, one per line:
#   https_proxy=http://proxy.example.vn:3128
EnvironmentFile=-{proxy_file}
{capabilities}SyslogIdentifier=thidua
Restart=always
RestartSec=10
# Khởi động lại không sửa được tệp hỏng. / Starting again does not repair damaged files.
RestartPreventExitStatus={damage_exit_code}
# thidua serve tự khởi động lại các tiến trình của mình, và dừng Redis sau cùng.
# thidua serve restarts its own processes, and stops Redis last.
OOMPolicy=continue
KillMode=mixed
TimeoutStopSec=120

[Install]
WantedBy=multi-user.target
"""


class UnitValueError(RejectError):
    """A path or an option contains a character that a unit cannot hold."""

    remedy = both(
        "Hãy đổi tên hoặc giá trị đó rồi chạy lại.", "Change that name or value and try again."
    )

    def __init__(self, value: str, character: str) -> None:
        super().__init__(
            concat(
                f"{value!r}: ",
                both("systemd không nhận ký tự", "systemd does not accept the character"),
                f" {character!r}",
            )
        )


def unit_for_this_user(
    thidua: Sequence[str],
    data: Path,
    port: int | None,
    options: Mapping[str, str],
    settings: Mapping[str, str],
) -> str:
    """
    Return the unit that runs ``thidua serve`` as the current user; *thidua* is the command that runs ``thidua``.

    The command-line *options* are written into the unit. The data folder's *settings* are read at each start.
    """
    merged, options = {**settings, **options}, dict(options)
    address = site_address(merged, port)
    for name in merged.keys() & {CERTIFICATE, KEY}:
        file = Path(merged[name]).expanduser()
        if name in options or not file.is_absolute():
            # Not resolved: a renewed certificate is often a new target of the same link.
            options[name] = str(file.absolute())
    command = [*thidua, "serve", f"--data={data}", *(() if port is None else [f"--port={port}"])]
    command += [f"{option}={options[name]}" for name, option in _OPTIONS.items() if name in options]
    command.append(f"--damage-exit-code={_DAMAGE_EXIT_CODE}")
    return format_unit(command, data, _user_name(), _search_path(), address.port)


def format_unit(command: Sequence[str], data: Path, user: str, path: str, port: int) -> str:
    """Return the text of a unit; raise :class:`UnitValueError`."""
    program, *arguments = command
    if character := next((character for character in program if character in "\"'\\"), None):
        raise UnitValueError(program, character)
    is_privileged = 0 < port < _FIRST_UNPRIVILEGED_PORT
    return _UNIT.format(
        installation="\n".join(f"# {line}" for line in (*_SAVE, *_INSTALLATION)),
        damage_exit_code=_DAMAGE_EXIT_CODE,
        proxy_file=_PROXY_FILE,
        data=_quote(str(data)),
        user=user.replace("%", "%%"),
        # The colon turns off the substitution of $NAME.
        command=" ".join(map(_quote, (f":{program}", *arguments))),
        path=_quote(f"PATH={path}"),
        capabilities="AmbientCapabilities=CAP_NET_BIND_SERVICE\n" if is_privileged else "",
    )


def advice_lines(variables: Collection[str], settings_file: Path) -> Iterator[str]:
    """Yield how to install the unit, and where to put those of the shell's *variables* that the service would miss."""
    yield Message("\n".join(_SAVE), *_SAVE)
    yield from _INSTALLATION
    # Only the names: a value may hold a password, and every user can read a unit.
    proxies = [name for name in variables if name.lower() in _PROXY_VARIABLES]
    settings = [
        name
        for name in variables
        if name.startswith("THIDUA_") and name not in ("THIDUA_DATA", LANGUAGE_VARIABLE)
    ]
    for names, file in ((proxies, _PROXY_FILE), (settings, settings_file)):
        if names:
            yield (
                concat(
                    f"{', '.join(sorted(names))}: ",
                    both(
                        "dịch vụ không nhận biến của shell, hãy ghi vào",
                        "the service gets no variables from this shell, so put them in",
                    ),
                    f": {file}",
                )
            )


def _quote(word: str) -> str:
    """Quote a word as systemd.syntax(7) describes, and escape the specifiers of systemd.unit(5)."""
    for character in word:
        # Control characters, and the surrogates that stand for bytes that are not UTF-8.
        if unicodedata.category(character) in {"Cc", "Cs"}:
            raise UnitValueError(word, character)
    escaped = word.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%")
    return f'"{escaped}"'


def _user_name() -> str:
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        return str(os.geteuid())


def _search_path() -> str:
    """Return a ``PATH`` on which the service finds the same Redis server as this shell does."""
    folders = list(_SYSTEM_PATH)
    with suppress(NoServerError):
        folders.insert(0, str(installed_server().absolute().parent))
    return os.pathsep.join(dict.fromkeys(folders))
