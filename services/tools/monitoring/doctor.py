"""``thidua doctor``: the command that writes a support bundle with the processes' status and no secrets."""

import json
import platform
import zipfile
from collections.abc import Mapping
from importlib.metadata import distributions
from pathlib import Path
from typing import Annotated, Final

import typer

from services.caretaker.health.assessment import HealthSnapshot, assess_health
from services.caretaker.health.polling import create_poller
from services.common.installation.redaction import redact_secrets
from services.tools.monitoring.status_report import format_report
from thidua.cli.answers import SCHEMA_VERSION, note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.errors import RejectError
from thidua.language import both, concat

DATE: Final = (1980, 1, 1, 0, 0, 0)
"""The fixed timestamp of every zip member, which makes the bundle reproducible."""


class BundleExistsError(RejectError):
    """The output file already exists; nothing was overwritten."""

    remedy = both("Chọn tên khác: --out TỆP.", "Choose another name: --out FILE.")

    def __init__(self, path: Path) -> None:
        super().__init__(concat(f"{path} ", both("đã có", "exists already; nothing was written")))


def build_support_bundle(snapshot: HealthSnapshot, expected: frozenset[str]) -> dict[str, str]:
    """Return the text of each file in the support bundle, by file name."""
    health = assess_health(snapshot, snapshot, expected)
    versions = {package.metadata["Name"]: package.version for package in distributions()}
    machine = {
        "python": platform.python_version(),
        "system": platform.platform(),
        "packages": dict(sorted(versions.items())),
    }
    members = {
        "status.txt": "\n".join(format_report(health)) + "\n",
        "status.json": _format_json({"schema_version": SCHEMA_VERSION, **health.to_json_dict()}),
        "door.json": _format_json(snapshot.door),
        "archive.json": _format_json(snapshot.archive),
        "machine.json": _format_json(machine),
        "figures.json": _format_json(
            {
                name: {" ".join(which).strip(): value for which, value in figures.items()}
                for name, figures in snapshot.figures.items()
            }
        ),
    }
    return {name: redact_secrets(text) for name, text in members.items()}


def write_bundle(path: Path, members: Mapping[str, str]) -> None:
    """Write the zip file, readable only by its owner; raise :class:`BundleExistsError` if it exists."""
    try:
        path.touch(mode=0o600, exist_ok=False)
    except FileExistsError:
        raise BundleExistsError(path) from None
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as out:
        for name, text in sorted(members.items()):
            out.writestr(zipfile.ZipInfo(name, DATE), text.encode())


@command_help(
    """
    Gói thông tin cho người hỗ trợ, không có bí mật.

    Gói không chứa khóa, mật khẩu hay dữ liệu sự kiện. Nội dung được liệt kê trước khi ghi tệp.
    """
)
def doctor(
    out: Annotated[Path, typer.Option(help=both("Tệp cần ghi.", "The file to write."))] = Path(
        "thidua-doctor.zip"
    ),
    dry_run: Annotated[
        bool,
        typer.Option(
            "--dry-run",
            help=both(
                "Chỉ liệt kê nội dung, không ghi tệp.",
                "List the contents without writing the file.",
            ),
        ),
    ] = False,
    inside: Annotated[
        bool,
        typer.Option(
            "--inside",
            help=both("Chạy bên trong container của Compose.", "Run inside a Compose container."),
        ),
    ] = False,
    at: Annotated[
        list[str] | None,
        typer.Option(
            help=both(
                "Địa chỉ một tiến trình, dạng TÊN=URL. Có thể nêu nhiều lần.",
                "The address of a process, as NAME=URL. May be repeated.",
            ),
            metavar="NAME=URL",
            envvar="THIDUA_PROCESS_URLS",
        ),
    ] = None,
    profiles: Annotated[str, typer.Option(envvar="COMPOSE_PROFILES", hidden=True)] = "",
) -> None:
    """
    Write a support bundle without secrets.

    It contains no keys, passwords or event data. The contents are listed before the file is written.
    """
    poller, expected = create_poller(at or (), inside=inside, profiles=profiles)
    members = build_support_bundle(poller.take_snapshot(), expected)
    for name, text in sorted(members.items()):
        note(f"{len(text.encode()):>8}  {name}")
    if not dry_run:
        write_bundle(out, members)
        echo(str(out))


def _format_json(document: object) -> str:
    return json.dumps(document, ensure_ascii=False, indent=1) + "\n"
