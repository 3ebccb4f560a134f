"""The generated pages are current, and show what the code declares."""

import re

import pytest

from tests.docs.markdown_pages import ROOT, section, text
from tests.docs.reference.markdown import prose, table
from tests.docs.reference.pages import GENERATORS
from tests.support.command_tree import commands
from thidua.contracts.declared import BY_WORD
from thidua.refusals import Code

REFERENCE = ROOT / "docs" / "reference"


@pytest.mark.parametrize("path", GENERATORS)
def test_a_generated_page_is_current_and_says_what_writes_it(path):
    assert text(ROOT / path) == GENERATORS[path](), "run make golden"
    assert "`make golden`" in text(ROOT / path).splitlines()[2]
    assert str(ROOT) not in text(ROOT / path)


def test_every_event_type_has_a_section():
    pages = "".join(map(text, (REFERENCE / "events").glob("*.md")))
    assert set(re.findall(r"^## ([a-z-]+)$", pages, re.MULTILINE)) == BY_WORD.keys()


def test_a_type_has_its_publisher_its_fields_and_an_example():
    vote = section(REFERENCE / "events" / "ballots.md", "vote-cast")
    assert "Published by: member." in vote
    assert "| `marks` | `map[string]`: `yes`, `no`, `none` | yes |" in vote
    assert '{"ballot": "phieu-3", "marks": {"LCA": "yes"}}' in vote


def test_every_refusal_has_a_row():
    rows = re.findall(r"^\| `(\w+)` \|", text(REFERENCE / "refusals.md"), re.MULTILINE)
    assert sorted(rows) == sorted(Code)


def test_a_command_has_its_options_except_the_hidden_ones():
    hidden = [one.opts[0] for one in commands()["thidua recover"].params if one.hidden]
    recover = section(REFERENCE / "commands.md", "thidua recover")
    assert hidden
    assert "`--rehearse`" in recover
    assert [option for option in hidden if option in recover] == []


def test_the_codes_texts_cannot_break_the_markup():
    assert (
        prose("Use ``a<b`` for\n<year>, as :func:`f` does.")
        == "Use `a<b` for &lt;year>, as `f` does."
    )
    assert table(["A"], [["x | y\nz"]]).splitlines()[-1] == r"| x \| y z |"
