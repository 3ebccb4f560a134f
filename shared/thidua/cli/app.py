"""
The ``thidua`` command: the library's subcommands and those that installed packages register.

Only the requested subcommand is imported, so ``thidua verify`` needs no broker or database package.
"""

import atexit
import gc
import sys
from collections.abc import Mapping
from contextlib import suppress
from importlib import import_module
from importlib.metadata import PackageNotFoundError, entry_points, version
from typing import TYPE_CHECKING, Annotated, Any, Final

import typer

from thidua.cli.help import use_one_language
from thidua.cli.summaries import summary
from thidua.cli.terminal import echo, language_from_flag
from thidua.errors import ThiduaError
from thidua.garbage_collection import collect_seldom
from thidua.language import both, concat
from thidua.operating_system import write_every_letter
lazy from thidua.cli.answers import Exit, MachineFaultError, fail
lazy from thidua.deciding.judge_versions import CHANGES

if TYPE_CHECKING:
    app: typer.Typer
    """All of the library's commands; built on first access."""

OWN: Final = {
    "keygen": "thidua.cli.keygen:keygen",
    "key": "thidua.cli.keys:app",
    "event": "thidua.cli.events:app",
    "evidence": "thidua.cli.evidence:app",
    "verify": "thidua.cli.verify:verify_folder",
    "report": "thidua.cli.report:report",
    "archive": "thidua.cli.archive:app",
    "witness": "thidua.cli.witness:app",
    "outbox": "thidua.cli.outbox:app",
    "package": "thidua.cli.packages:app",
    "receipt": "thidua.cli.receipts:app",
    "personal": "thidua.cli.personal:app",
    "excel": "thidua.cli.excel:app",
    "ballot": "thidua.cli.ballot:app",
    "trustee": "thidua.cli.trustee:app",
}
"""The library's commands and command groups, each as ``module:name``."""
OF_SERVICES: Final = frozenset(
    {
        *(
            "access",
            "admin",
            "alerts",
            "backup",
            "backups",
            "commit-point",
            "demo",
            "diff",
            "discard",
        ),
        *(
            "doctor",
            "duties",
            "explain",
            "export",
            "init",
            "log",
            "minutes",
            "notifications",
            "paper",
        ),
        *("parked", "recheck", "recover", "repair", "replace-keys", "replay", "restore"),
        *("second-place", "serve", "status", "upgrade", "vault"),
    }
)
"""The commands that ``thidua-services`` registers."""


def main() -> None:
    """Run the command line, reporting errors that the user can fix without a traceback."""
    collect_seldom()
    # Python would otherwise examine every object once more, only to end the process.
    atexit.register(gc.freeze)
    # httpx loads its own command line, with click, rich and pygments, unless that import fails.
    sys.modules.setdefault("httpx._main", None)  # type: ignore[arg-type]
    write_every_letter(sys.stdout, sys.stderr)
    with language_from_flag(sys.argv[1:]) as arguments:
        sys.argv[1:] = arguments
        _run_command()


def _run_command() -> None:
    known = OWN | {point.name: point.value for point in entry_points(group="thidua.commands")}
    name = sys.argv[1] if len(sys.argv) > 1 else ""
    if name in OF_SERVICES - known.keys():
        missing = both(
            f"Lệnh thidua {name} thuộc gói thidua-services, chưa được cài ở đây. Trong thư mục mã nguồn, hãy chạy:",
            f"thidua {name} is part of the package thidua-services, which is not installed here. In the checkout, run:",
        )
        echo(concat(missing, " pip install --only-binary :all: ./shared ."), err=True)
        sys.exit(Exit.USAGE)
    tree = (
        _build_command_tree({name: known[name]}) if name in known else _build_help_only_app(known)
    )
    try:
        tree()
    except (ThiduaError, OSError) as error:
        sys.exit(fail(MachineFaultError(error) if isinstance(error, OSError) else error))


def __getattr__(name: str) -> Any:
    if name != "app":
        raise AttributeError(name)
    globals()["app"] = tree = _build_command_tree(OWN)
    return tree


def _print_versions(requested: bool) -> None:
    if not requested:
        return

    echo(f"thidua {version('thidua')}")
    with suppress(PackageNotFoundError):
        echo(f"thidua-services {version('thidua-services')}")
    echo(concat(both("phiên bản xét", "judge versions"), f": {', '.join(map(str, CHANGES))}"))
    raise typer.Exit


def _root_options(
    _version: Annotated[
        bool,
        typer.Option(
            "--version",
            help=both(
                "In phiên bản phần mềm và các phiên bản xét được hỗ trợ.",
                "Print the package versions and the supported judge versions.",
            ),
            callback=_print_versions,
            is_eager=True,
        ),
    ] = False,
) -> None:
    pass


def _create_root_app() -> typer.Typer:
    return typer.Typer(
        name="thidua",
        help=both(
            "Thi đua – khen thưởng: gửi sự kiện đã ký, kiểm tra sổ và vận hành hệ thống. Xem hướng dẫn từng lệnh bằng thidua COMMAND --help.",
            "Publish an emulation cluster's signed events, audit its log and operate the system. For a command's help, run thidua COMMAND --help.",
        ),
        callback=_root_options,
        no_args_is_help=True,
        add_completion=False,
        pretty_exceptions_enable=False,
    )


def _build_command_tree(commands: Mapping[str, str]) -> typer.Typer:
    """Import *commands* and return an application that runs them."""
    tree = _create_root_app()
    for name, target in commands.items():
        module, _, attribute = target.partition(":")
        command = getattr(import_module(module), attribute)
        if isinstance(command, typer.Typer):
            tree.add_typer(command, name=name)
        else:
            tree.command(name)(command)
    use_one_language(tree)
    return tree


def _build_help_only_app(commands: Mapping[str, str]) -> typer.Typer:
    """Return an application that only lists *commands*, without importing them."""
    tree = _create_root_app()
    for name, target in commands.items():
        tree.command(name, short_help=summary(target))(lambda: None)
    use_one_language(tree)
    return tree
