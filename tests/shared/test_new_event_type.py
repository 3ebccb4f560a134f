"""The recipe “A new event type”, step by step: whatever a contract lacks is named here, with the file to mend."""

import ast
import inspect
import re
from functools import cache, reduce
from importlib import import_module
from pathlib import Path

import pytest
from pydantic import create_model

from tests.released.judge_version import COMMAND
from tests.released.opened import FROZEN
from tests.rules.mistakes.years import EXTENDED, PLAYED_FROM_EXAMPLE, year_named
from tests.shared.contracts.schemas import GOLDEN
from tests.snapshots.log import FIRST_JUDGE_VERSION
from tests.snapshots.steps import read_additions
from tests.support.paths import SOURCE_FOLDERS
from thidua.contracts import CONTRACTS, SERVICES, EventData, Role, event_of
from thidua.contracts.base import DerivedEventData
from thidua.contracts.declared import ABOUT
from thidua.contracts.remedies import REMEDIES, NoRemedy
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.words.events import EVENTS, event_name
from thidua.words.instructions import instruction
from thidua.words.plurals import format_sentence

ROOT = Path(__file__).parents[2]
SNAPSHOTS = "tests/snapshots/__snapshots__/test_snapshots"
LAST_RELEASED = max(release["judge"] for release in FROZEN.values())
VERBS = {"was", "remains"}
"""The words that follow a year in a sentence, and only look like plurals."""


@cache
def judged(service: str) -> tuple[type[EventData], ...]:
    """The event types, or what several extend, that the dispatch of *service* asks for by class or hands to a topic."""
    module = import_module(f"services.{service}.domain.judge")
    nodes = [*ast.walk(ast.parse(Path(module.__file__ or "").read_text(encoding="utf-8")))]
    cases = [node.cls for node in nodes if isinstance(node, ast.MatchClass)]
    asked = [
        node.args[1]
        for node in nodes
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "isinstance"
    ]
    found = [reduce(getattr, ast.unparse(one).split("."), module) for one in (*cases, *asked)]
    own = (kind for at, kind in enumerate(found) if at < len(cases) or hasattr(kind, "TYPE"))
    return (*own, *module.TOPIC_OF, *getattr(module, "REGISTRY_TOPIC_OF", ()))


def declared_types():
    """Yield every class with a wire name in the topics' modules, whether or not it is registered."""
    for path in sorted((ROOT / "shared/thidua/contracts/topics").glob("*.py")):
        module = import_module(f"thidua.contracts.topics.{path.stem}")
        kinds = (kind for kind in vars(module).values() if inspect.isclass(kind))
        yield from (kind for kind in kinds if issubclass(kind, EventData) and "TYPE" in vars(kind))


def lacks_of(kind):
    """Yield each file that lacks something for an event type, with what that is."""
    service = kind.TYPE.split(".")[1]
    is_released = any(kind.TYPE in release["types"] for release in FROZEN.values())
    if not is_released and not LAST_RELEASED < kind.SINCE <= NEWEST:
        yield f"{kind.__module__}: the open judge version as SINCE; {COMMAND} opens one"
        return
    if kind.TYPE not in CONTRACTS:
        yield f"shared/thidua/contracts/{service}.py: its export, and its place in the union"
        return
    if not (GOLDEN / f"{kind.TYPE}.json").exists():
        yield f"tests/shared/contracts/golden/{kind.TYPE}.json: an example"
    elif kind in PLAYED_FROM_EXAMPLE and (fault := fault_in_playing(kind)):
        yield f"tests/shared/contracts/golden/{kind.TYPE}.json: an example that its year records: {fault}"
    if kind is not event_of(kind.TYPE):
        return
    for noun in uncounted_nouns(kind, EVENTS[kind.TYPE].en):
        yield f"shared/thidua/words/plurals.py: the counted noun “{noun}”"
    is_task = Role.SERVICE not in kind.ROLES and ABOUT[kind.TYPE].is_task
    if is_task and instruction(kind.TYPE, "en") == event_name(kind.TYPE, "en"):
        yield "shared/thidua/words/instructions.py: the verb of its short name, for the task's title"
    if not issubclass(kind, judged(service)):
        yield f"services/{service}/domain/: a row in the rules of its topic"
    if issubclass(kind, DerivedEventData) == (kind in REMEDIES):
        yield f"{kind.__module__}: a remedy in _about, unless the service generates the event"
    if f"`{kind.word()}`" not in (ROOT / "services" / service / "README.md").read_text("utf-8"):
        yield f"services/{service}/README.md: run make golden; if the service itself emits the type, list it under Emits"
    if f"`{kind.word()}`" not in (ROOT / "services/reporting/README.md").read_text("utf-8"):
        yield "services/reporting/README.md: run make golden"
    if kind.SINCE > FIRST_JUDGE_VERSION:
        yield from snapshot_lacks_of(kind.word())
    if kind.SINCE == NEWEST:
        yield from open_version_lacks_of(kind.word())


def open_version_lacks_of(word):
    if not any(word in change.en for change in CHANGES[NEWEST]):
        yield "shared/thidua/deciding/judge_versions.py: a change whose English names the type"
    if not any(f"`{word}`" in page.read_text("utf-8") for page in ROOT.glob("docs/rules/*.md")):
        yield "docs/rules/: a sentence with the short name in backticks"


def uncounted_nouns(kind, sentence):
    """Yield the plural nouns that follow a number in an English sentence, and stay plural after 1."""
    for name, noun in re.findall(r"\{(\w+)\} ([a-z]+[^su\W]s)\b", sentence):
        field = kind.model_fields.get(name)
        is_number = field and re.search(r"\b(int|Decimal)\b", str(field.annotation))
        is_count = is_number and noun not in VERBS
        if is_count and format_sentence(f"{{n}} {noun}", {"n": "1"}) == f"1 {noun}":
            yield noun


def test_a_noun_that_would_stay_plural_after_one_is_found():
    kind = create_model("Counted", visits=int, unit=str)
    sentence = "{unit} reports {visits} visits on {visits} days"
    assert list(uncounted_nouns(kind, sentence)) == ["visits"]


def snapshot_lacks_of(word):
    if word not in read_additions():
        yield f"tests/snapshots/years.yaml: at its end, the step addition: {word} and an event"
    elif not (ROOT / SNAPSHOTS / f"test_addition[{word}].txt").exists():
        yield f"{SNAPSHOTS}: run .venv/bin/python -m pytest tests/snapshots --snapshot-update"


def fault_in_playing(kind):
    for year in map(year_named, EXTENDED):
        if any(type(step.data) is kind for step in year.steps):
            try:
                year.play()
            except (AssertionError, KeyError) as error:
                return repr(error)
            return None
    return "no extended year has its subject"


def test_no_event_type_lacks_anything():
    kinds = {*declared_types(), *(contract.data for contract in CONTRACTS.values())}
    lacks = sorted(f"{kind.__name__}: {lack}" for kind in kinds for lack in lacks_of(kind))
    assert not lacks, "\n".join(lacks)


@pytest.mark.parametrize("service", SERVICES)
def test_every_rule_takes_its_event_type_and_is_named_after_it(service):
    state = import_module(f"services.{service}.domain.state")
    for kind, topic in (state.TOPIC_OF | getattr(state, "REGISTRY_TOPIC_OF", {})).items():
        if issubclass(kind, DerivedEventData):
            continue
        rule = inspect.unwrap(topic.rules[kind])
        taken = next(iter(rule.__annotations__.values()))
        assert issubclass(kind, taken), f"{rule.__module__}: {rule.__name__} does not take {kind}"
        if taken is kind:
            assert rule.__name__ == f"decide_{kind.word().replace('-', '_')}"


def test_every_remedy_has_a_way_a_key_of_real_fields_and_texts_in_both_languages() -> None:
    for kind, remedy in REMEDIES.items():
        if isinstance(remedy, NoRemedy):
            texts = [remedy.reason]
        else:
            texts = [remedy.until, remedy.effect]
            assert remedy.correctable or remedy.withdrawn_by or remedy.superseded_by, kind
            assert set(remedy.key) <= kind.model_fields.keys(), kind
            assert set(remedy.superseded_by) <= REMEDIES.keys(), kind
        assert all(vi.strip() and en.strip() and vi != en for vi, en in texts), kind


def test_every_event_type_has_its_words_made_of_its_own_members() -> None:
    assert EVENTS.keys() == CONTRACTS.keys()
    for wire_type, words in EVENTS.items():
        assert all(map(str.strip, words)), wire_type
        assert set(words.facts) <= CONTRACTS[wire_type].data.model_fields.keys(), wire_type


def test_an_event_type_that_nobody_knows_is_called_by_its_wire_name() -> None:
    assert event_name("thidua.units.never-heard.v1", "vi") == "never heard"


def test_an_event_type_stands_nowhere_but_where_the_recipe_says() -> None:
    """Another place that must know every type: let it follow from these, or name it in docs/develop/recipes.md."""
    text = (ROOT / "docs/develop/recipes.md").read_text(encoding="utf-8")
    recipe = text.partition("## A new event type\n")[2].partition("**A later version")[0]
    places = re.findall(r"(?:`|# )((?:[\w.-]+/)+[\w.-]*)[`\n]", recipe)
    known = [
        path.relative_to(ROOT).as_posix()
        for top in SOURCE_FOLDERS
        for path in (ROOT / top).rglob("*.py")
        if re.search("InspectionRecorded|inspection-recorded", path.read_text(encoding="utf-8"))
    ]
    assert [path for path in known if not path.startswith(tuple(places))] == []
    assert all((ROOT / place).exists() for place in places)
