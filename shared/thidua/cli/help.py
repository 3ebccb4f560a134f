"""Help and usage errors in one language, with the commands grouped by task."""

from collections.abc import Callable, Iterator, Sequence
from inspect import cleandoc, unwrap
from typing import Any, Final, get_args, get_type_hints

import typer
from typer.core import TyperCommand, TyperGroup
from typer.models import ParameterInfo

from thidua.cli.terminal import (
    LANGUAGE_FLAG,
    LANGUAGE_HELP,
    chosen_language,
    localised,
    preferred_language,
)
from thidua.language import Language, both, in_language

SECTIONS: Final = {
    both("Bắt đầu", "Start here"): "demo serve admin",
    both(
        "Gửi sự kiện", "Publish"
    ): "keygen key event outbox receipt evidence excel package personal duties",
    both(
        "Kiểm tra sổ", "Audit"
    ): "report archive verify explain replay diff export minutes paper witness",
    both("Vận hành", "Operate"): (
        "status second-place backup backups restore recover replace-keys repair upgrade alerts notifications doctor init log access "
        "commit-point vault parked recheck discard"
    ),
    both("Bỏ phiếu kín", "Secret ballots"): "ballot trustee",
}
"""The headings of ``thidua --help``, and the commands under each."""

# Some supported versions of Typer use Click and others their own copy of it, so Click's types have no
# name to import.
_UsageError: Any = typer.BadParameter.__base__


def command_help[F: Callable[..., Any]](
    vi: str, *, examples: Sequence[str] = ()
) -> Callable[[F], F]:
    """
    Give a command its help in Vietnamese, and *examples* of its use. The docstring is the English help.

    The first paragraph of each is the summary, which must fit on a line of the list of commands.
    """

    def describe(function: F) -> F:
        description = both(cleandoc(vi), cleandoc(function.__doc__ or ""))
        vars(function).update(description=description, examples=examples)
        return function

    return describe


class Command(TyperCommand):
    """A command whose help is in one language."""

    def format_help(self, ctx: Any, formatter: Any) -> None:
        _write_help(self, ctx, formatter)


class Group(TyperGroup):
    """A group whose help, and whose commands' usage errors, are in one language."""

    def format_help(self, ctx: Any, formatter: Any) -> None:
        _write_help(self, ctx, formatter)

    def invoke(self, ctx: Any) -> Any:
        try:
            return super().invoke(ctx)
        except _UsageError as error:
            error.message = localised(error.message)
            if chosen_language() is not Language.VI or not (text := _in_vietnamese(error)):
                raise
            path = (error.ctx or ctx).command_path
            typer.echo(f"Lỗi: {text}\nXem hướng dẫn: {path} --help", err=True)
            raise typer.Exit(error.exit_code) from None


def use_one_language(app: typer.Typer) -> None:
    """Make *app* and everything below it print this module's help, unless a command has a class of its own."""
    app.info.cls = app.info.cls or Group
    # Typer copies "help" into a plain string, but passes "short_help" on as it is.
    app.info.short_help = app.info.help
    for command in app.registered_commands:
        if command.cls in (None, TyperCommand):
            command.cls = Command
    for group in app.registered_groups:
        if group.typer_instance is not None:
            use_one_language(group.typer_instance)


def description_of(command: Any) -> str:
    """Return the help of a command or a group, as a message if it has both languages."""
    return getattr(command.callback, "description", "") or command.short_help or command.help or ""


def parameter_descriptions(command: Any) -> dict[str, str]:
    """Return the help of a command's parameters by name, as its function declares it."""
    if command.callback is None:
        return {}
    hints = get_type_hints(unwrap(command.callback), include_extras=True)
    return {
        name: declared.help or ""
        for name, hint in hints.items()
        for declared in get_args(hint)
        if isinstance(declared, ParameterInfo)
    }


def _write_help(command: Any, ctx: Any, formatter: Any) -> None:
    language = preferred_language()
    t = language.choose
    usage = " ".join(command.collect_usage_pieces(ctx))
    formatter.write_usage(ctx.command_path, usage, prefix=t("Cách dùng: ", "Usage: "))
    formatter.write_paragraph()
    with formatter.indentation():
        formatter.write_text(in_language(description_of(command), language))
    if examples := getattr(command.callback, "examples", (command.epilog or "").splitlines()):
        with formatter.section(t("Ví dụ", "Examples")):
            # Not wrapped, so that a line can be copied whole.
            formatter.write("".join(f"  {line}\n" for line in examples))
    options = [
        *_parameter_rows(command, ctx, "option", language),
        (f"{LANGUAGE_FLAG} <vi|en>", in_language(LANGUAGE_HELP, language)),
        ("--help", t("Xem hướng dẫn này.", "Show this help.")),
    ]
    for heading, rows in (
        *_command_sections(command, language, is_root=ctx.parent is None),
        (t("Đối số", "Arguments"), list(_parameter_rows(command, ctx, "argument", language))),
        (t("Tùy chọn", "Options"), options),
    ):
        if rows:
            with formatter.section(heading):
                formatter.write_dl(rows)
    formatter.write_paragraph()
    formatter.write(
        t(
            "For English, add --language en or set THIDUA_LANGUAGE=en.\n",
            "Để đọc tiếng Việt, thêm --language vi hoặc đặt THIDUA_LANGUAGE=vi.\n",
        )
    )


def _command_sections(
    group: Any, language: Language, *, is_root: bool
) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    commands = getattr(group, "commands", {})
    width = max(map(len, commands), default=0)
    rows = {
        name: (name.ljust(width), in_language(description_of(command), language).split("\n\n")[0])
        for name, command in commands.items()
        if not command.hidden
    }
    if is_root:
        for heading, names in SECTIONS.items():
            listed = [rows.pop(name) for name in names.split() if name in rows]
            yield in_language(heading, language), listed
    yield language.choose("Các lệnh", "Commands"), list(rows.values())


def _parameter_rows(
    command: Any, ctx: Any, kind: str, language: Language
) -> Iterator[tuple[str, str]]:
    t = language.choose
    descriptions = parameter_descriptions(command)
    for parameter in command.params:
        if parameter.param_type_name != kind or parameter.hidden or LANGUAGE_FLAG in parameter.opts:
            continue
        notes = []
        if parameter.envvar:
            notes.append(f"{t('biến', 'env var')}: {parameter.envvar}")
        if default := _default_of(parameter):
            notes.append(f"{t('mặc định', 'default')}: {default}")
        if (most := getattr(parameter, "max", None)) is not None:
            notes.append(f"{t('tối đa', 'at most')} {most}")
        if parameter.required:
            notes.append(t("bắt buộc", "required"))
        text = in_language(descriptions.get(parameter.name, parameter.help or ""), language)
        name, _ = parameter.get_help_record(ctx)
        yield name, f"{text}  [{'; '.join(notes)}]" if notes else text


def _default_of(parameter: Any) -> str:
    if parameter.secondary_opts:
        return str((parameter.opts if parameter.default else parameter.secondary_opts)[0])
    if not parameter.show_default or parameter.default is None or parameter.default is False:
        return ""
    return str(parameter.default)


def _in_vietnamese(error: Any) -> str:
    """Describe a missing, invalid or unknown parameter. Return "" for any other usage error."""
    if option := getattr(error, "option_name", ""):
        similar = ", ".join(getattr(error, "possibilities", None) or ())
        text = f"tùy chọn {option!r} không có hoặc dùng chưa đúng"
        return f"{text}; có phải {similar}?" if similar else text
    if not isinstance(error, typer.BadParameter):
        return ""
    name = error.param_hint or (error.param.opts[0] if error.param else "")
    if not error.message:
        return f"thiếu {name}"
    return f"{name} không hợp lệ: {error.message}" if name else error.message
