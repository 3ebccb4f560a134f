"""What the pages of this repository say of it is true: links, paths, targets, commands and settings."""

import ast
import json
import re
import subprocess
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

from services.archive.settings import ReportingSettings
from services.door.app import DoorSettings
from services.portal.features.help.guide_files import FOLDER as GUIDE
from tests.docs.markdown_pages import FENCE, ROOT, blocks, spans, text
from tests.docs.reference.pages import GENERATORS
from tests.support.command_tree import commands, options
from thidua.client.identity import NAMES
from thidua_server.service.app import ServiceSettings
from thidua_server.service.settings import Settings

LINK = re.compile(r"\[[^\]]*\]\(([^)\s]+)\)")
PATH = re.compile(
    r"(?:[\w.-]+/)*[\w.-]+\.(?:py|md|lua|html|css|toml|jsonl|json|yaml|cjs)|(?:[\w.-]+/){2,}"
)
MADE_WHEN_RUN = re.compile(
    r"^(thidua\.toml|events\.jsonl|report\.json|lca\.json|outbox\.(?:jsonl|sqlite3))$|^deploy/(\.env|secrets/|backups/|example-data/)|^founded\.json$|^/|daemon\.json$|^(last-backup|log|manifest|redis|gate)\.json$"
    r"|^(secrets/)?(alerts|webhooks)\.toml$|^acknowledged-findings\.json$|^compose\.override\.yaml$"
)
SETTING = re.compile(r"\bTHIDUA_[A-Z_]*[A-Z]\b")
SECTION_ADDRESS = re.compile(r"(docs/[\w/-]+\.md)(?:#|, mục |, (?=[A-Z]))([\w' -]+)")
MAX_WORDS_IN_A_CELL = 40


def listed(*patterns: str) -> list[Path]:
    told = subprocess.run(
        ["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z", *patterns],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
    )
    return [path for name in told.stdout.split("\0") if (path := ROOT / name).is_file()]


PAGES = listed("*.md")
EACH_PAGE = pytest.mark.parametrize(
    "page", PAGES, ids=[path.relative_to(ROOT).as_posix() for path in PAGES]
)
WRITTEN = [page for page in PAGES if page.relative_to(ROOT).as_posix() not in GENERATORS]
EACH_WRITTEN_PAGE = pytest.mark.parametrize(
    "page", WRITTEN, ids=[path.relative_to(ROOT).as_posix() for path in WRITTEN]
)


def anchor_of(heading: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


@cache
def anchors(page: Path) -> frozenset[str]:
    headings = re.findall(r"^#+ (.+)$", FENCE.sub("", text(page)), re.MULTILINE)
    return frozenset(map(anchor_of, headings))


def shell_lines(page: Path) -> list[str]:
    """What a reader may type: code spans, and the lines of blocks in no other language; comments left out."""
    typed = [
        line
        for block in blocks(page)
        if block.language in ("", "sh")
        for line in block.text.splitlines()
    ]
    return [line.split(" #")[0].strip() for line in (*typed, *spans(page))]


@cache
def targets() -> frozenset[str]:
    makefile = (ROOT / "Makefile").read_text(encoding="utf-8")
    return frozenset(re.findall(r"^([a-z][a-z-]*):", makefile, re.MULTILINE))


def called(line: str) -> list[tuple[str, list[str]]]:
    """The commands a line calls, each with the options it shows; ``sign|send`` calls both."""
    calls = []
    for part in re.split(r"\s(?:&&|\|)\s", line):
        direct = re.sub(r"(?:thidua |deploy/)admin (?:--data \S+ )?(?=[a-z])", "thidua ", part)
        words = re.sub(r"^(?:[A-Z_]+=\S+ )+|\.venv/bin/", "", direct).split()
        shown = [option.strip("[]") for option in words if option.startswith(("--", "[--"))]
        for name in commands():
            needed = name.split()
            given = words[: len(needed)]
            if len(given) == len(needed) and all(
                need in have.split("|") for need, have in zip(needed, given, strict=True)
            ):
                calls.append((name, [option.split("=")[0] for option in shown]))
    return calls


@EACH_PAGE
def test_every_link_leads_somewhere(page: Path) -> None:
    for target in LINK.findall(FENCE.sub("", text(page))):
        if "://" in target or target.startswith("mailto:"):
            continue
        if page.parent == GUIDE and target.startswith(
            "/"
        ):  # tests/portal/features/help follows these
            continue
        path, _, anchor = target.partition("#")
        there = (page.parent / path).resolve() if path else page
        assert there.exists(), target
        assert not anchor or anchor in anchors(there), target


@EACH_WRITTEN_PAGE
def test_every_path_that_is_named_exists(page: Path) -> None:
    for named in spans(page):
        if not PATH.fullmatch(named) or MADE_WHEN_RUN.search(named):
            continue
        near = [
            folder / named
            for folder in (page.parent, ROOT, page.parent / "domain", page.parent / "common")
        ]
        assert any(path.exists() for path in near), named


@EACH_WRITTEN_PAGE
def test_a_table_cell_is_short_enough_to_read_at_a_glance(page: Path) -> None:
    rows = re.findall(r"^ *\|.*", FENCE.sub("", text(page)), re.MULTILINE)
    cells = [cell for row in rows for cell in re.split(r"(?<!\\)\|", row)]
    too_long = [cell for cell in cells if len(cell.split()) > MAX_WORDS_IN_A_CELL]
    assert too_long == [], "Move the explanation into a paragraph below the table."


@EACH_PAGE
def test_every_make_target_that_is_named_exists(page: Path) -> None:
    for line in shell_lines(page):
        for target in re.findall(r"(?:^|[;&] ?|\$ )make ([a-z][a-z-]*)", line):
            assert target in targets(), line


def test_the_readme_links_each_event_to_the_file_that_defines_its_rule() -> None:
    rules = re.findall(r"\[`(\w+)`\]\((services/\S+\.py)\)", text(ROOT / "README.md"))
    assert len(rules) == 4
    for name, path in rules:
        assert f"\ndef {name}(" in text(ROOT / path), name


def test_make_help_offers_only_targets_that_exist() -> None:
    told = subprocess.run(["make", "help"], cwd=ROOT, capture_output=True, text=True, check=True)
    offered = re.findall(r"\bmake ([a-z-]+)", told.stdout)
    assert offered
    assert set(offered) <= targets()


@EACH_PAGE
def test_every_command_that_is_named_exists_with_the_options_shown(page: Path) -> None:
    for line in shell_lines(page):
        first = re.sub(r"^(?:[A-Z_]+=\S+ )+|\.venv/bin/", "", line)
        if not re.match(
            r"(thidua|deploy/admin(?! compose| delete-volumes| delete-data| move-data)|python -m services) [a-z]",
            first,
        ):
            continue
        calls = called(line)
        groups = {name.rsplit(" ", 1)[0] for name in commands()}
        assert calls or first in groups, line
        for name, shown in calls:
            assert set(shown) <= options(commands()[name]), line


@EACH_PAGE
def test_what_is_handed_to_the_demo_are_options_of_it(page: Path) -> None:
    for _, arguments in re.findall(r"make demo ARGS=(['\"])(.*?)\1", text(page)):
        shown = {word for word in arguments.split() if word.startswith("--")}
        assert shown <= options(commands()["thidua demo"]), arguments


@EACH_PAGE
def test_a_block_of_code_is_of_the_language_it_says(page: Path) -> None:
    for block in blocks(page):
        if block.language == "json":
            json.loads(block.text)
        # An excerpt is no whole program; test_recipes.py compares it with its file.
        if block.language == "python" and page != ROOT / "docs/develop/recipes.md":
            imports = [
                node for node in ast.parse(block.text).body if isinstance(node, ast.ImportFrom)
            ]
            for one in imports:
                module = import_module(one.module or "")
                assert all(hasattr(module, name.name) for name in one.names), ast.unparse(one)
        if block.language in ("sh", "bash"):
            read = subprocess.run(["bash", "-n"], input=block.text, text=True, check=False)
            assert read.returncode == 0, block.text


@cache
def read_by_code() -> frozenset[str]:
    """Every setting that something other than a page names, or a class of settings declares."""
    named = {
        name
        for path in listed()
        if path.suffix not in {".md", ".png", ".lock"} and path != Path(__file__)
        for name in SETTING.findall(path.read_text(encoding="utf-8", errors="replace"))
    }
    declared = {
        f"THIDUA_{name}".upper()
        for kind in (Settings, DoorSettings, ServiceSettings, ReportingSettings)
        for name in kind.model_fields
    } | {f"THIDUA_{name}".upper() for name in NAMES}
    return frozenset(name.removesuffix("_FILE") for name in named | declared)


@EACH_PAGE
def test_every_setting_that_a_page_names_is_read_somewhere(page: Path) -> None:
    named = set(SETTING.findall(text(page)))
    assert {name for name in named if name.removesuffix("_FILE") not in read_by_code()} <= {
        "THIDUA_ENV_FILE"
    }


def test_every_setting_that_the_code_names_stands_in_a_page() -> None:
    explained = {name for page in PAGES for name in SETTING.findall(text(page))}
    library = listed("services/*.py", "shared/*.py", "tests/conftest.py")
    named = {
        name for path in library for name in re.findall(r'"(THIDUA_[A-Z_]*[A-Z])"', text(path))
    }
    explained |= {name.removesuffix("_FILE") for name in explained}
    assert {name.removesuffix("_FILE") for name in named} <= explained


def test_every_page_that_the_code_names_exists() -> None:
    named = {
        address
        for path in listed("services", "shared", "deploy", "examples", "Makefile")
        for address in re.findall(rb"\bdocs/[\w/.-]*\w", path.read_bytes())
    }
    assert b"docs/operate/monitoring.md" in named
    assert {address for address in named if not (ROOT / address.decode()).exists()} == set()


def test_every_section_that_the_code_names_is_on_its_page() -> None:
    named = {
        (ROOT / address, anchor_of(words))
        for path in listed("services/*.py", "shared/*.py", "deploy")
        for address, words in SECTION_ADDRESS.findall(path.read_text("utf-8", errors="replace"))
    }
    assert (ROOT / "docs/operate/recover.md", "returning-to-a-snapshot") in named
    assert {(page, anchor) for page, anchor in named if anchor not in anchors(page)} == set()


@pytest.mark.parametrize("page", ["README.md", "docs/develop/first-change.md"])
def test_an_excerpt_is_quoted_from_the_file_that_it_names(page: str) -> None:
    [excerpt] = [block.text for block in blocks(ROOT / page) if block.language == "py"]
    path, code = excerpt.removeprefix("# ").split("\n", 1)
    assert code in text(ROOT / path)


def test_only_the_upgrade_pages_name_a_release() -> None:
    release = re.compile(r"\b(?:releases?|bản|before|from|than|least) 0\.\d+\.0\b", re.IGNORECASE)
    naming = {page.name for page in listed("docs/*.md") if release.search(text(page))}
    assert naming <= {"upgrade.md", "nang-cap.md", "earlier-releases.md", "ban-cu.md"}


def test_every_page_of_the_manual_is_reached_from_an_index() -> None:
    reached, unread = set(), [ROOT / "docs/README.md"]
    while unread:
        page = unread.pop()
        reached.add(page)
        paths = (link.partition("#")[0] for link in LINK.findall(text(page)) if "://" not in link)
        linked = {(page.parent / path).resolve() for path in paths if path.endswith(".md")}
        unread += linked - reached
    assert set(listed("docs/*.md")) - reached == set()


def test_the_readmes_speeds_are_those_of_the_performance_page() -> None:
    speed = text(ROOT / "README.md").partition("**Speed**")[2].partition("\n\n")[0]
    figure = re.compile(r"\d+(?:[.,]\d+)*(?: m?s\b)?")
    assert (
        set()
        < set(figure.findall(speed))
        <= set(figure.findall(text(ROOT / "docs/reference/performance.md")))
    )
