"""The library's reference page names only what exists."""

import inspect
import pkgutil
import re

import pytest

import thidua
from tests.docs.markdown_pages import ROOT, spans

PAGE = ROOT / "docs" / "reference/library.md"
NAMED = [
    found for span in spans(PAGE) if (found := re.fullmatch(r"(thidua\.[\w.]+)(?:\((.*)\))?", span))
]


@pytest.mark.parametrize(
    "named", [one for one in NAMED if one[1] != "thidua.toml"], ids=lambda one: one[1]
)
def test_each_name_exists_with_the_arguments_shown_in_their_order(named):
    value = pkgutil.resolve_name(named[1])
    shown = named[2].split(", ") if named[2] else []
    assert "._" not in named[1]
    if shown:
        assert [name for name in inspect.signature(value).parameters if name in shown] == shown


def test_the_page_lists_every_name_that_the_package_exports():
    assert set(thidua.__all__) <= {named[1].split(".")[1] for named in NAMED}
