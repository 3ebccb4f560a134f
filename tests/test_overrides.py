"""A rename cannot silently disconnect what the tests override."""

import pytest

from tests.support.overrides import override_mistakes
from tests.support.paths import ROOT
from thidua.client import door_client

OBSERVER = """
from thidua.client.door_client import DoorClient

def observe():
    class Observed(DoorClient):
        @override
        def request(self): ...

        def count(self): ...
"""


def mistakes(source):
    return [mistake for _, mistake in override_mistakes(source)]


@pytest.mark.slow
def test_every_override_in_the_tests_is_marked_and_has_its_original():
    found = [
        f"{path.relative_to(ROOT)}:{line}: {mistake}"
        for path in sorted((ROOT / "tests").rglob("*.py"))
        for line, mistake in override_mistakes(path.read_text(encoding="utf-8"))
    ]

    assert found == []


def test_renaming_an_overridden_method_is_found(monkeypatch):
    assert mistakes(OBSERVER) == []

    monkeypatch.delattr(door_client.DoorClient, "request")

    assert mistakes(OBSERVER) == ["Observed.request overrides nothing"]


def test_an_override_must_be_marked_so_that_a_later_rename_is_found():
    assert mistakes(OBSERVER.replace("@override", "")) == ["Observed.request needs @override"]


def test_a_base_in_the_same_file_passes_on_its_own_and_its_inherited_methods():
    source = f"""{OBSERVER}
class Again(Observed):
    def count(self): ...
    def send(self): ...
    @override
    def counted(self): ...
"""

    assert mistakes(source) == [
        "Again.count needs @override",
        "Again.send needs @override",
        "Again.counted overrides nothing",
    ]


def test_a_method_of_the_standard_library_needs_no_mark():
    assert mistakes("import threading\nclass Own(threading.Thread):\n def run(self): ...") == []


def test_renaming_what_an_assignment_replaces_is_found(monkeypatch):
    source = "from thidua.client import door_client\ndoor_client.DoorClient.request = print"
    assert mistakes(source) == []

    monkeypatch.delattr(door_client.DoorClient, "request")

    assert mistakes(source) == ["door_client.DoorClient.request replaces nothing"]
