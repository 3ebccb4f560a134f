"""What programs import from an earlier release is the same object that stands elsewhere today."""

from __future__ import annotations

import pickle
import re
import subprocess
import sys
from dataclasses import replace
from importlib import import_module
from pathlib import Path

import pytest

from services.pledges.domain import JUDGE
from tests.released.listings import read_listing
from tests.shared.stubs import STUBS, stubs
from thidua.client.outbox_state import State
from thidua.deciding import Judge
from thidua.deciding.offers import NOTHING, Offer
from thidua.deciding.state import Folded
from thidua.former_names import MOVED

NAMES: dict[str, dict[str, object]] = read_listing("0.1.0", "library")
RELEASED_JUDGE = "(service, version, start, judge, evolve, due, alarm, believes, offers=, over=)"


def today(module: str, name: str) -> object:
    home, _, named = MOVED.get(f"{module}:{name}", f"{MOVED.get(module, module)}:{name}").partition(
        ":"
    )
    return getattr(import_module(home), named)


def test_every_name_of_the_first_release_is_the_object_that_stands_for_it_today() -> None:
    for module, names in NAMES.items():
        former = import_module(module)
        for name in names:
            assert getattr(former, name) is today(module, name), f"{module}.{name}"


def test_a_module_is_loaded_once_and_keeps_its_own_name(monkeypatch: pytest.MonkeyPatch) -> None:
    former, module = import_module("thidua.outbox"), import_module("thidua.client.outbox")
    assert former is module
    assert module.__spec__ is not None
    assert module.__spec__.name == module.__name__ == "thidua.client.outbox"

    monkeypatch.setattr("thidua.outbox.JOURNAL", "elsewhere.jsonl")

    assert module.JOURNAL == "elsewhere.jsonl"


def test_what_was_pickled_under_a_former_name_is_read() -> None:
    written = pickle.dumps(State.QUEUED, protocol=0)
    former = written.replace(b"thidua.client.outbox_state", b"thidua.holding")
    assert former != written
    assert pickle.loads(former) is State.QUEUED


def test_a_module_runs_under_its_former_name() -> None:
    command = [sys.executable, "-W", "error", "-m", "thidua.working_days"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_a_name_that_never_was_is_not_found() -> None:
    with pytest.raises(ModuleNotFoundError, match=r"thidua\.nowhere"):
        import_module("thidua.nowhere")


def test_the_project_itself_calls_its_modules_by_their_own_names() -> None:
    root = Path(__file__).parents[2]
    imported = re.compile(r"^ *(?:from|import) (thidua[\w.]*)", re.MULTILINE)
    for folder in ("services", "shared/thidua", "tests"):
        for path in (root / folder).rglob("*.py"):
            if root / "tests" / "released" not in path.parents:
                used = imported.findall(path.read_text(encoding="utf-8"))
                assert not MOVED.keys() & used, path.relative_to(root)


def test_the_project_itself_imports_no_name_that_was_renamed_within_its_module() -> None:
    root = Path(__file__).parents[2]
    former = set()
    for path in (root / "shared/thidua").rglob("*.py"):
        aliases = path.read_text(encoding="utf-8").partition("\n# Former names")[2]
        module = ".".join(path.relative_to(root / "shared").with_suffix("").parts)
        names = re.findall(r"^(\w+) = ", aliases, re.MULTILINE)
        former |= {(module.removesuffix(".__init__"), name) for name in names}
    assert ("thidua.deciding", "Own") in former

    imported = re.compile(r"^ *from (thidua[\w.]*) import (\([^)]*|.*)", re.MULTILINE)
    for folder in ("services", "shared/thidua", "tests", "examples"):
        for path in (root / folder).rglob("*.py"):
            if root / "tests" / "released" not in path.parents:
                used = {
                    (module, name)
                    for module, names in imported.findall(path.read_text(encoding="utf-8"))
                    for name in re.findall(r"(?<!as )\b\w+", names)
                }
                assert not former & used, path.relative_to(root)


def test_a_renamed_field_is_given_read_and_replaced_by_its_former_name() -> None:
    task = Offer(NOTHING, "BVHTTDL", owed=True)
    assert task == Offer(NOTHING, "BVHTTDL", frozenset(), None, True)
    assert (task.is_required, task.owed) == (True, True)
    assert replace(task, owed=False) == Offer(NOTHING, "BVHTTDL")

    names = re.findall(r"\w+", RELEASED_JUDGE)
    by_name = Judge(**{name: getattr(JUDGE, name) for name in names})
    assert by_name == Judge(*(getattr(JUDGE, name) for name in names)) == JUDGE


def test_a_renamed_attribute_is_read_and_set_by_its_former_name() -> None:
    fold = Folded(JUDGE)
    fold.founder = "BVHTTDL"
    assert fold.root_authority == fold.founder == "BVHTTDL"


def test_type_checkers_read_the_same_table() -> None:
    """After a row is added: ``make golden``."""
    written = {
        path.relative_to(STUBS).as_posix(): path.read_text(encoding="utf-8")
        for path in STUBS.rglob("*")
        if path.is_file()
    }
    assert written == stubs()
