"""The examples in the recipes are the code that the product and its tests run."""

import pytest

from tests.docs.markdown_pages import ROOT, blocks, text

EXAMPLES = [
    block.text.removeprefix("# ").split("\n", 1)
    for block in blocks(ROOT / "docs/develop/recipes.md")
    if block.language == "python"
]
CHANGES = [
    block.text.removeprefix("# ").split("\n", 1)
    for block in blocks(ROOT / "docs/develop/recipes.md")
    if block.language == "diff"
]


@pytest.mark.parametrize(("path", "code"), EXAMPLES, ids=[path for path, _ in EXAMPLES])
def test_an_example_is_quoted_in_order_from_the_file_that_it_names(path, code):
    rest = text(ROOT / path)
    for excerpt in code.split("\n...\n"):
        assert excerpt in rest
        rest = rest.partition(excerpt)[2]


@pytest.mark.parametrize(("path", "change"), CHANGES, ids=[path for path, _ in CHANGES])
def test_a_change_of_the_exercise_applies_at_one_place_of_the_file_that_it_names(path, change):
    lines = change.splitlines(keepends=True)
    before = "".join(line[1:] for line in lines if not line.startswith("+"))
    assert text(ROOT / path).count(before) == 1
