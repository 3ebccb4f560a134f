import sys

from hypothesis import given, settings
from hypothesis import strategies as st


def drawn():
    examples = []

    @settings(max_examples=200)
    @given(st.text(), st.integers())
    def draw(text, number):
        examples.append((text, number))

    draw()
    return examples


def test_the_examples_do_not_depend_on_what_was_imported_before(tmp_path, monkeypatch):
    before = drawn()
    (tmp_path / "literals.py").write_text(f"VALUES = {[f'word {n}' for n in range(500)]}")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setitem(sys.modules, "literals", __import__("literals"))

    assert drawn() == before
