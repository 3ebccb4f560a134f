"""The ``thidua`` command lists subcommands without importing them, and prints its versions."""

import re
import subprocess
import sys
import tomllib
from importlib.metadata import entry_points, version
from pathlib import Path

import pytest
import typer
from typer.main import get_command
from typer.testing import CliRunner

from tests.support.languages import assert_only
from thidua.cli.app import OWN, _build_command_tree, _build_help_only_app, app
from thidua.cli.help import SECTIONS, description_of, parameter_descriptions
from thidua.deciding.judge_versions import NEWEST
from thidua.language import Language, in_language

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
PLACES = OWN | {point.name: point.value for point in entry_points(group="thidua.commands")}


EVERYDAY = {"verify", "replay", "status", "event", "outbox", "backup", "restore", "serve"}


def contexts(command, name="thidua", parent=None):
    context = typer.Context(command, info_name=name, parent=parent, terminal_width=78)
    yield context
    for word, inner in getattr(command, "commands", {}).items():
        yield from contexts(inner, word, context)


@pytest.mark.parametrize("language", Language)
def test_every_summary_and_option_is_described_in_each_language(language, monkeypatch) -> None:
    monkeypatch.setenv("THIDUA_LANGUAGE", language)
    root, *others = contexts(get_command(_build_command_tree(PLACES)))
    assert root.get_help() == next(contexts(get_command(_build_help_only_app(PLACES)))).get_help()
    for context in (root, *others):
        command = context.command
        page, last_line = context.get_help().rsplit("\n", 1)
        # A default is shown as it would be recorded.
        assert_only(language, re.sub(r"\[(default|mặc\s+định):[^]]*]", "", page))
        assert_only(language.choose("en", "vi"), last_line)
        described = parameter_descriptions(command)
        texts = [described[one.name] for one in command.params if not one.hidden]
        for text in (description_of(command), *texts):
            wording = in_language(text, language)
            assert_only(language, wording)
            assert "".join(wording.split()) in "".join(page.split())
        if context.parent:
            line = in_language(description_of(command), language).split("\n\n")[0]
            assert f"  {line}\n" in context.parent.get_help(), "a summary fits its line"
            if context.command_path.split()[1] in EVERYDAY:
                assert language.choose("\nVí dụ:\n", "\nExamples:\n") in page


def test_every_command_is_under_one_heading() -> None:
    assert sorted(" ".join(SECTIONS.values()).split()) == sorted(PLACES)


def test_the_tree_has_every_command_of_the_library() -> None:
    groups = {one.name for one in app.registered_groups}
    assert groups | {one.name for one in app.registered_commands} == set(OWN)


def test_to_list_the_commands_none_of_them_is_imported() -> None:
    code = "import sys, thidua.cli.app; print('pydantic' in sys.modules, 'httpx' in sys.modules)"
    told = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert told.stdout.split() == ["False", "False"]


WITHOUT_EXTRAS = """
import sys
class Absent:
    def find_spec(self, name, path=None, target=None):
        if name.split(".")[0] in {
            "services", "faststream", "redis", "sqlalchemy", "psycopg", "structlog", "fastapi",
            "gmpy2", "keyring", "openpyxl", "xlsxwriter", "xlrd", "python_calamine",
        }:
            raise ModuleNotFoundError(name=name)
sys.meta_path.insert(0, Absent())
from thidua.cli.app import main
main()
"""


@pytest.mark.parametrize("name", OWN)
def test_the_help_of_a_library_command_needs_no_optional_package(name: str) -> None:
    command = [sys.executable, "-c", WITHOUT_EXTRAS, name, "--help"]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    assert f" {name} [OPTIONS]" in result.stdout


def test_version_prints_both_packages_and_the_judge_versions() -> None:
    command = [sys.executable, "-c", "from thidua.cli.app import main; main()", "--version"]
    result = subprocess.run(command, capture_output=True, text=True, check=True)
    library, services, judges = result.stdout.splitlines()
    assert library == f"thidua {version('thidua')}"
    assert services == f"thidua-services {version('thidua-services')}"
    assert judges.endswith(f"judge versions: {', '.join(map(str, range(1, NEWEST + 1)))}")


def test_version_omits_the_services_when_only_the_library_is_installed(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def library_only(name: str) -> str:
        return version(name if name == "thidua" else f"{name}-not-installed")

    monkeypatch.setattr("thidua.cli.app.version", library_only)
    result = CliRunner().invoke(app, ["--version"])
    assert result.exit_code == 0, result.output
    assert result.stdout.startswith("thidua ")
    assert "thidua-services" not in result.stdout


def test_the_services_require_exactly_the_library_of_the_same_release() -> None:
    services, library = (
        tomllib.loads((folder / "pyproject.toml").read_text(encoding="utf-8"))["project"]
        for folder in (ROOT, ROOT / "shared")
    )
    [required] = [line for line in services["dependencies"] if line.startswith("thidua[")]
    assert required.endswith(f"]=={library['version']}")
    assert services["version"] == library["version"]
