"""The conventions of CONTRIBUTING.md that no linter checks."""

import ast
import re
import subprocess
import sys
import tokenize
import tomllib
from importlib import import_module
from importlib.metadata import entry_points
from pathlib import Path

import pytest

from tests.support.fixed_date import START
from tests.support.paths import SOURCE_FOLDERS
from thidua.clock import WallClock
from thidua.contracts.base import Role
from thidua.contracts.contract import SERVICES
from thidua.contracts.registry import CONTRACTS

ROOT = Path(__file__).parents[2]
SOURCES = sorted(path for top in SOURCE_FOLDERS for path in (ROOT / top).rglob("*.py"))
TESTS = sorted((ROOT / "tests").rglob("*.py"))
LOCKS = sorted((ROOT / "requirements").glob("*.lock"))
PLATFORM = re.compile(r"sys\.platform [!=]= '\w+'|not Path\('/(dev|proc)/[\w/]+'\)\.exists\(\)")
NAMELESS = {"utils", "util", "helpers", "helper", "common", "manager", "misc", "processor"}
BROKER_AND_DATABASE = "faststream redis sqlalchemy psycopg structlog fastapi uvicorn pydantic_settings jinja2 prometheus_client opentelemetry"
ENTRY_MODULES = (
    "thidua.contracts thidua.signing thidua.client.door_client thidua.deciding thidua.deciding.registry "
    "thidua.audit.rejudging thidua.refusals thidua.deciding.genesis thidua.client.receipts thidua.cli.app thidua.voting.verifying"
)


def place(path: Path) -> str:
    return path.relative_to(ROOT).as_posix()


def parsed(path: Path) -> ast.Module:
    return ast.parse(path.read_text(encoding="utf-8"), filename=str(path))


VIETNAMESE = re.compile("[ăâđêôơưạ-ỹàáãèéìíòóõùúýĩũ]", re.IGNORECASE)
ALWAYS_BOTH_LANGUAGES = (
    # Descriptions in the documents of the HTTP and stream interfaces.
    "services/portal/",
    "services/door/",
    "services/common/access/openapi.py",
    "services/reporting/log_process.py",
    # Files, alerts and statements, whose reader has chosen no language.
    "services/tools/auditing/exporting.py",
    "services/caretaker/alerts/message.py",
    "services/tools/running/systemd.py",
    "shared/thidua/voting/setup.py",
    "shared/thidua/refusals/fact_steps.py",
)


def two_language_literals(tree):
    """Yield the line of each string, other than a docstring, that has Vietnamese and then " / " and English."""
    docstrings = {node.value for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    for node in ast.walk(tree):
        parts = node.values if isinstance(node, ast.JoinedStr) else [node]
        texts = (part.value if isinstance(part, ast.Constant) else "{}" for part in parts)
        first, _, second = "".join(map(str, texts)).partition(" / ")
        is_pair = VIETNAMESE.search(first) and re.match("[A-Za-z{]|--", second)
        if is_pair and node not in docstrings:
            yield node.lineno


@pytest.mark.slow
def test_a_text_that_a_command_prints_keeps_its_languages_apart():
    assert [*two_language_literals(ast.parse('echo(f"đã xóa {name} / deleted")'))] == [1]
    found = [
        f"{place(path)}:{line}: use both(vi, en)"
        for path in SOURCES
        if not place(path).startswith(ALWAYS_BOTH_LANGUAGES)
        for line in two_language_literals(parsed(path))
    ]
    assert found == []


def module_docstring(path):
    """Return a module's docstring without parsing the code after it."""
    with path.open(encoding="utf-8") as source:
        tokens = tokenize.generate_tokens(source.readline)
        first = next(one for one in tokens if one.type not in {tokenize.COMMENT, tokenize.NL})
    if first.type != tokenize.STRING:
        return ""
    return ast.get_docstring(ast.parse(first.string))


def test_a_module_opens_with_a_sentence_and_has_a_specific_name() -> None:
    for path in SOURCES:
        opening = module_docstring(path)
        first = opening.split("\n\n")[0]
        assert len(first.split()) >= 3, place(path)
        assert first.endswith((".", ":")), place(path)
        assert not NAMELESS.intersection(path.stem.split("_")), place(path)


def test_an_exception_from_a_rule_names_the_rule_and_the_reason() -> None:
    for path in {*SOURCES, *TESTS} - {Path(__file__)}:
        for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
            if "# noqa" in line:
                assert re.search(r"# noqa: [A-Z]+\d+(, [A-Z]+\d+)* - \w", line), (path, number)
            if "# type: ignore" in line:
                assert re.search(r"# type: ignore\[[a-z-]+(, ?[a-z-]+)*\]", line), (path, number)


def is_platform_guard(node: ast.AST) -> bool:
    """Return whether *node* is a ``skipif`` that depends only on the operating system or a device."""
    match node:
        case ast.Call(func=ast.Attribute(attr="skipif"), args=[condition]):
            return PLATFORM.fullmatch(ast.unparse(condition)) is not None
        case _:
            return False


@pytest.mark.parametrize(
    ("condition", "allowed"),
    [
        ('sys.platform != "linux"', True),
        ('not Path("/dev/full").exists()', True),
        ('not shutil.which("node")', False),
        ('not Path("/usr/bin/node").exists()', False),
        ('sys.platform != "linux" or "CI" in os.environ', False),
    ],
)
def test_only_a_platform_guard_may_skip_a_test(condition: str, allowed: bool) -> None:
    call = ast.parse(f'pytest.mark.skipif({condition}, reason="")', mode="eval").body
    assert is_platform_guard(call) is allowed


def test_no_test_is_skipped_mocked_or_waits_by_sleeping(subtests: pytest.Subtests) -> None:
    forbidden = re.compile(r"\.sleep\(|skip|xfail|mock")
    for path in TESTS:
        if not forbidden.search(path.read_text(encoding="utf-8")):
            continue
        with subtests.test(path=place(path)):
            nodes = [*ast.walk(parsed(path))]
            polled = {
                id(call) for loop in nodes if isinstance(loop, ast.While) for call in ast.walk(loop)
            }
            guards = {id(call.func) for call in nodes if is_platform_guard(call)}
            for node in nodes:
                if isinstance(node, ast.Attribute) and id(node) not in guards:
                    assert node.attr not in {"skip", "skipif", "importorskip", "xfail"}, node.lineno
                if isinstance(node, ast.ImportFrom):
                    assert not (node.module or "").startswith(("unittest.mock", "mock")), (
                        node.lineno
                    )
                if isinstance(node, ast.Import):
                    assert not any("mock" in name.name for name in node.names), node.lineno
                if isinstance(node, ast.Call) and ast.unparse(node.func) in {
                    "time.sleep",
                    "asyncio.sleep",
                }:
                    awaits_nothing = ast.unparse(node.args[0]) == "0"
                    assert awaits_nothing or id(node) in polled, (
                        f"{node.lineno}: poll with a deadline"
                    )


READS_THE_CLOCK = re.compile(
    r"\b(datetime|date)\.(now|utcnow|today)\b|\btime\.time(_ns)?\(|\bWallClock\(|\b(gm|local)time\(\)"
)
TAKES_A_DAY_FROM_IT = re.compile(
    r"real_now\(\)(\.astimezone\(\w*\))?\.(year|month|day|date|weekday)\b|local_day\(real_now\("
)
CLOCK_READERS = {
    "support/clock.py",
    "shared/test_clock.py",
    "shared/test_conventions.py",
    "bench/feed.py",
}
ABOUT_THIS_YEAR = {
    "portal/features/home/test_homes.py",
    "portal/features/registry/test_pickers.py",
    "portal/features/rulebook/test_newest_rules.py",
    "portal/journeys/test_first_afternoon.py",
    "portal/journeys/test_live_conference.py",
    "system/test_real_log.py",
}
"""The tests that need the current year. Each must hold on 1 January and on 29 February too."""


def test_no_test_takes_a_year_or_a_day_from_the_machines_clock() -> None:
    for path in TESTS:
        name, text = place(path).removeprefix("tests/"), path.read_text(encoding="utf-8")
        if name not in CLOCK_READERS:
            assert not READS_THE_CLOCK.search(text), f"{name}: use tests.support.clock"
            assert not TAKES_A_DAY_FROM_IT.search(text), f"{name}: use a fixed date"
            assert ("this_year()" in text) == (name in ABOUT_THIS_YEAR), f"{name}: use LAST_YEAR"


def test_the_product_sees_the_fixed_date_in_an_in_process_test() -> None:
    assert WallClock().now().date() == START.date()


def test_no_domain_reads_a_clock_or_a_file_or_imports_dynamically() -> None:
    forbidden = re.compile(r"\.(now|utcnow|today)\(|\bWallClock\b|\bopen\(|__import__|importlib")
    for path in (ROOT / "services").glob("*/domain/**/*.py"):
        assert not forbidden.search(path.read_text(encoding="utf-8")), place(path)


COMPARES_JUDGE_VERSION_WITH_NUMBER = re.compile(
    r"(?:(?<![\w.])|\b(?:context|view|self|fold|entry|year)\.)(?:(?:judge_|rules_)?version(?:\(\))?|judge)"
    r" (?:[=!<>]=|[<>]|(?:not )?in) [({\[]?\d"
)


@pytest.mark.parametrize(
    ("code", "is_found"),
    [
        ("context.version > 1", True),
        ("version == 1", True),
        ("fold.version() in {1, 2}", True),
        ("context.version >= POINTS_COMPUTED_SINCE", False),
        ("data.version > 1", False),
        ("cycle.pledge_version == 0", False),
    ],
)
def test_a_judge_version_is_told_from_the_version_of_a_document(code: str, is_found: bool) -> None:
    assert bool(COMPARES_JUDGE_VERSION_WITH_NUMBER.search(code)) is is_found


def test_the_first_judge_version_of_every_rule_is_named_in_one_module() -> None:
    defines_one = re.compile(r"^\w+_SINCE\b.*= \d", re.MULTILINE)
    for path in SOURCES:
        text = path.read_text(encoding="utf-8")
        for line in text.splitlines():
            # The pattern is too slow to try on every line.
            if "version" in line or "judge" in line:
                assert not COMPARES_JUDGE_VERSION_WITH_NUMBER.search(line), place(path)
        assert path.name == "rule_versions.py" or not defines_one.search(text), place(path)


@pytest.mark.parametrize("service", SERVICES)
def test_every_deciding_service_exports_its_judge_and_an_app_factory(service: str) -> None:
    domain = import_module(f"services.{service}.domain")
    assert domain.JUDGE.service == service
    assert callable(import_module(f"services.{service}.app").create_app)


def test_every_event_type_has_a_well_formed_wire_name_and_roles() -> None:
    for wire_type, contract in CONTRACTS.items():
        assert re.fullmatch(
            rf"thidua\.{contract.service}\.[a-z]+(-[a-z]+)*\.v[1-9][0-9]*", wire_type
        )
        assert contract.data.ROLES
        assert set(contract.data.ROLES) <= set(Role)


def test_the_application_registers_its_judges_projections_and_commands() -> None:
    judges = {point.name: point.load() for point in entry_points(group="thidua.judges")}
    assert {name: judge.service for name, judge in judges.items()} == {s: s for s in SERVICES}
    [projections] = entry_points(group="thidua.projections")
    names = [projection.name for projection in projections.load()]
    assert names
    assert len(names) == len(set(names))
    assert {"init", "demo"} <= {point.name for point in entry_points(group="thidua.commands")}


def test_publishers_and_auditors_need_no_broker_and_no_database() -> None:
    program = f"""
import sys
class Absent:
    def find_spec(self, name, path=None, target=None):
        if name.split(".")[0] in {BROKER_AND_DATABASE.split()}:
            raise ModuleNotFoundError(name)
sys.meta_path.insert(0, Absent())
for module in {ENTRY_MODULES.split()}:
    __import__(module)
"""
    done = subprocess.run(
        [sys.executable, "-c", program], capture_output=True, text=True, check=False, cwd=ROOT
    )
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("lock", LOCKS, ids=lambda path: path.name)
def test_a_lock_pins_everything_with_hashes_and_names_no_address(lock: Path) -> None:
    text = lock.read_text(encoding="utf-8")
    assert "://" not in text
    assert not re.search(r"^\s*(--(extra-)?index-url|--find-links|-i|-f)\b", text, re.MULTILINE)
    blocks = re.split(r"\n(?=[a-z0-9])", text.strip())
    for block in blocks:
        assert re.match(r"[a-z0-9][a-z0-9._-]*==\S+", block), block
        assert "--hash=sha256:" in block, block


@pytest.mark.parametrize("lock", LOCKS, ids=lambda path: path.name)
def test_a_lock_pins_every_direct_dependency(lock: Path) -> None:
    pinned = set(re.findall(r"^([a-z0-9._-]+)==", lock.read_text(encoding="utf-8"), re.MULTILINE))
    for line in lock.with_suffix(".in").read_text(encoding="utf-8").splitlines():
        if line and not line.startswith(("#", "-r")):
            asked = re.split(r"[\[~=<>]", line)[0]
            assert asked.strip().lower().replace("_", "-") in pinned


def test_the_applications_lock_pins_the_librarys_dependencies() -> None:
    files = (ROOT / folder / "pyproject.toml" for folder in ("shared", "."))
    projects = [tomllib.loads(file.read_text(encoding="utf-8"))["project"] for file in files]
    pinned = (ROOT / "requirements/run.lock").read_text(encoding="utf-8")
    needed = (re.split(r"[\[~=<>]", one)[0].lower() for x in projects for one in x["dependencies"])
    # The image has the library itself, and downloads no server.
    for name in set(needed) - {"thidua", "py-rattler"}:
        assert f"\n{name}==" in f"\n{pinned}", name


def test_every_ignored_lint_rule_has_its_reason_beside_it() -> None:
    lines = (ROOT / "pyproject.toml").read_text(encoding="utf-8").splitlines()
    lint = lines[lines.index("[tool.ruff.lint]") : lines.index("[tool.mypy]")]
    codes = re.compile(r'^(\s|"[\w*/.-]+" = \[).*"[A-Z]+[0-9]*"')
    for line in lint:
        if codes.match(line) and "select" not in line:
            assert re.search(r"# \w", line), line


def test_make_help_names_every_target() -> None:
    makefile = (ROOT / "Makefile").read_text(encoding="utf-8")
    [phony] = re.findall(r"^\.PHONY: (help .*)$", makefile, re.MULTILINE)
    for target in phony.split()[1:]:
        assert re.search(rf'@echo ".*make {target}\b', makefile), target
        assert re.search(rf"^{target}:", makefile, re.MULTILINE), target
