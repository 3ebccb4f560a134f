"""
Switch on the judges' mutants one at a time, and list those that no test notices.

One run of the tests notes in which of them each mutant would give another value than the original. Only those are
repeated with the mutant, cheapest first, in a forked process. The heavier tests run only if the domain tests leave a
survivor. A year that tests cache counts for the first test that builds it.

Give a survivor a test. If it cannot change what the judge does, give the reason in ``harmless_mutants.toml``.
"""

import argparse
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import tomllib
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path
from random import Random
from typing import Any, Final

import pytest
lazy from hypothesis import Phase, settings  # pytest must import its plugins first
lazy from pydantic import BaseModel

from tests.rules.mutants import FOLDERS, ROOT, Importer, Mutant, find_mutants

TESTS: Final = ("tests/units", "tests/pledges", "tests/ballots", "tests/rules")
HEAVIER: Final = {
    "secret ballot": ("tests/ballots/secret_ballots/",),
    "heavy": (
        "tests/ballots/clients/",
        "tests/ballots/kills/",
        "tests/ballots/page/",
        "tests/rules/",
    ),
}
"""The groups of tests that follow the domain tests, each only if a mutant is still unexplained."""
EVERYDAY: Final = "not (system or postgres or redis or ballots or foreign or page or desk or long)"
REASONS: Final = Path(__file__).with_name("harmless_mutants.toml")


class Trial:
    """A pytest plugin that runs the collected tests on the original code, and then with each mutant."""

    def __init__(self, mutants: list[Mutant], explained: set[tuple[str, str, str]]) -> None:
        self.mutants, self.explained = mutants, explained
        self.active: int | None = None
        self.is_comparing = False
        self.differing: set[int] = set()
        self.problems = 0

    def compare(self, number: int, value: Any, replacement: Callable[[], Any]) -> Any:
        """Return the original's *value*, and note whether the mutant would have had another."""
        if not self.is_comparing or number in self.differing:
            return value
        # The rules are pure, so the replacement can run too. What it calls is not part of the test.
        self.is_comparing = False
        try:
            other = replacement()
            is_condition = self.mutants[number].is_condition
            differs = bool(other) != bool(value) if is_condition else other != value
        except Exception:  # noqa: BLE001 - a mutant can raise anything
            differs = True
        finally:
            self.is_comparing = True
        if differs:
            self.differing.add(number)
        return value

    def pytest_collection(self) -> None:
        # Any failing example will do, and the search for the smallest takes long.
        settings.register_profile("mutants", settings(), phases=[Phase.explicit, Phase.generate])
        settings.load_profile("mutants")

    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        if session.testsfailed or not session.items:
            pytest.exit("the tests cannot be collected", 2)
        _build_validators(sys.modules["thidua.contracts.base"].Value)
        groups = {title: [] for title in ("domain", *HEAVIER)}
        for item in session.items:
            titles = (title for title, paths in HEAVIER.items() if item.nodeid.startswith(paths))
            groups[next(titles, "domain")].append(item)
        alive, harmless = [*range(len(self.mutants))], set()
        for title, items in groups.items():
            if alive and items:
                alive = self._survivors(title, items, alive)
                harmless |= {self.mutants[number].key for number in alive} & self.explained
                alive = [number for number in alive if self.mutants[number].key not in harmless]
        for path, function, change in sorted(self.explained - harmless):
            self.problems += 1
            print(f"{REASONS.name} has a stale reason: {path} {function}: {change}")
        killed = len(self.mutants) - len(harmless) - len(alive)
        print(
            f"{len(self.mutants)} mutants: {killed} killed, {len(harmless)} harmless, "
            f"{len(alive)} unexplained"
        )
        self.problems += len(alive)
        return True

    def _survivors(self, title: str, items: list[pytest.Item], numbers: list[int]) -> list[int]:
        """Return those of the mutants *numbers* that none of *items* notices, and print the unexplained ones."""
        print(f"Trying {len(numbers)} mutants with {len(items)} {title} tests")
        seconds, differing = {}, {}
        for item, result in zip(items, _forked(lambda: [*self._survey(items)]), strict=True):
            if result is None:
                self.problems += 1
                print(f"{item.nodeid} fails without a mutant, and is left out")
            else:
                seconds[item], differing[item] = result[0], set(result[1])
        ordered = sorted(seconds, key=seconds.get)
        alive = []
        for number in numbers:
            tests = {item: seconds[item] for item in ordered if number in differing[item]}
            if not tests or _forked(lambda n=number, tests=tests: self._survives(n, tests)):
                alive.append(number)
                if self.mutants[number].key not in self.explained:
                    print(f"{self.mutants[number]} (differs in {len(tests)} tests)", flush=True)
        return alive

    def _survey(self, items: list[pytest.Item]) -> Iterator[tuple[float, list[int]] | None]:
        """Run each test, and yield its CPU seconds and the mutants that differ in it, or ``None`` if it fails."""
        self.is_comparing = True
        for item, following in zip(items, [*items[1:], None], strict=True):
            self.differing.clear()
            start = time.process_time()
            passed = _passes(item, following)
            yield (time.process_time() - start, [*self.differing]) if passed else None

    def _survives(self, number: int, seconds: dict[pytest.Item, float]) -> bool:
        """Return whether all tests pass with the mutant *number*, given the CPU seconds that each took without it."""
        self.active = number
        signal.signal(signal.SIGPROF, lambda *_: pytest.fail("the mutant hangs"))
        for item, following in zip(seconds, [*[*seconds][1:], None], strict=True):
            # The test may now have to build a year that it found in a cache. The timer repeats, as Hypothesis does.
            limit = 20 + 5 * seconds[item]
            signal.setitimer(signal.ITIMER_PROF, limit, limit)
            if not _passes(item, following):
                return False
        return True


def _build_validators(model: type[BaseModel]) -> None:
    """Build the validators of *model* and its subclasses, which each forked process would otherwise build again."""
    model.model_rebuild(raise_errors=False)
    for subclass in model.__subclasses__():
        _build_validators(subclass)


def _passes(item: pytest.Item, following: pytest.Item | None) -> bool:
    failed = item.session.testsfailed
    item.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
    if item.session.testsfailed == failed:
        return True
    # The caller may stop here, and fixtures may have started servers.
    item.session._setupstate.teardown_exact(None)
    return False


def _forked(work: Callable[[], Any]) -> Any:
    """Return the result of *work* from a child process, so that the years that tests cache do not outlive it."""
    with tempfile.TemporaryFile("w+") as result:
        sys.stdout.flush()
        if child := os.fork():
            os.waitpid(child, 0)
            result.seek(0)
            return json.load(result)
        try:
            os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
            json.dump(work(), result)
            result.flush()
        except BaseException:  # noqa: BLE001 - the child must not return into pytest
            traceback.print_exc()
        os._exit(0)


def changed_lines(since: str) -> Iterator[tuple[str, int]]:
    """Yield the path and number of each line of the judges that was added or changed after the commit *since*."""
    command = ["git", "diff", "--unified=0", "--no-color", since, "--", *FOLDERS]
    path = ""
    for line in subprocess.check_output(command, cwd=ROOT, encoding="utf-8").splitlines():
        if line.startswith("+++ b/"):
            path = line.removeprefix("+++ b/")
        elif hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))? @@", line):
            first = int(hunk[1])
            yield from ((path, number) for number in range(first, first + int(hunk[2] or 1)))


def chosen_guards(mutants: list[Mutant], since: str, count: int, seed: int) -> list[Mutant]:
    """Return the guards that changed after the commit *since*, and *count* of the others."""
    lines = set(changed_lines(since))
    guards = [mutant for mutant in mutants if mutant.is_guard]
    changed = [guard for guard in guards if any((guard.path, n) in lines for n in guard.lines)]
    others = [guard for guard in guards if guard not in changed]
    return changed + Random(seed).sample(others, min(count, len(others)))


def explained_mutants() -> set[tuple[str, str, str]]:
    """Return the keys of the mutants that have a reason to survive."""
    return {
        (path, function, change)
        for path, functions in tomllib.loads(REASONS.read_text(encoding="utf-8")).items()
        for function, reasons in functions.items()
        for change, reason in reasons.items()
        if reason
    }


def main() -> int:
    parser = argparse.ArgumentParser(description="List the mistakes in rules that no test notices.")
    parser.add_argument(
        "--mutate",
        action="append",
        metavar="PATH",
        help="try every guard, comparison and condition in this file or folder; can be repeated",
    )
    parser.add_argument(
        "--since", default="HEAD", help="otherwise, try every guard that changed after this commit"
    )
    parser.add_argument("--random", type=int, default=50, help="the number of other guards to try")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("tests", nargs="*", default=TESTS)
    options = parser.parse_args()
    trees, mutants = find_mutants()
    if options.mutate:
        paths = set()
        for given in options.mutate:
            inside = {
                path for path in trees if (ROOT / path).is_relative_to(Path(given).absolute())
            }
            if not inside:
                parser.error(f"{given} has no rules; name a path in {', '.join(FOLDERS)}")
            paths |= inside
        chosen = [mutant for mutant in mutants if mutant.path in paths]
    else:
        chosen = chosen_guards(mutants, options.since, options.random, options.seed)
    # A reason whose mutant no longer exists is stale in every run.
    untried = {mutant.key for mutant in mutants} - {mutant.key for mutant in chosen}
    trial = Trial(chosen, explained_mutants() - untried)
    sys.meta_path.insert(0, Importer(trees, chosen, trial))
    arguments = ["-qq", "--capture=no", "--tb=no", "-m", EVERYDAY, *options.tests]
    return int(pytest.main(arguments, [trial])) or bool(trial.problems)


if __name__ == "__main__":
    sys.exit(main())
