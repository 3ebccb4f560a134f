"""The examples in CONTRIBUTING are the code that the product and its tests run."""

import pytest

from tests.docs.test_pages import ROOT, blocks, text

EXAMPLES = [
    block.text.removeprefix("# ").split("\n", 1)
    for block in blocks(ROOT / "CONTRIBUTING.md")
    if block.language == "python"
]


@pytest.mark.parametrize(("path", "code"), EXAMPLES, ids=[path for path, _ in EXAMPLES])
def test_an_example_is_quoted_in_order_from_the_file_that_it_names(path, code):
    rest = text(ROOT / path)
    for excerpt in code.split("\n...\n"):
        assert excerpt in rest
        rest = rest.partition(excerpt)[2]
