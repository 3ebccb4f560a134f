"""A row's digest is that of its one JSON text, however it was written."""

import json

from hypothesis import example, given
from hypothesis import strategies as st

from services.reporting.engine.columns import canonical_json

TEXT = st.text(st.characters(exclude_categories=["Cs"]), max_size=8)
PLAIN = st.none() | st.booleans() | st.integers() | TEXT
ANY = st.recursive(
    PLAIN,
    lambda inner: st.lists(inner) | st.dictionaries(TEXT, inner),
    max_leaves=12,
)


@given(st.lists(PLAIN | st.dictionaries(TEXT, PLAIN) | ANY))
@example([2**64, {10: "", 9: ""}])
@example([{"\U00010000": "".join(map(chr, range(256))), "\uffff": "\u2028"}])
def test_a_row_is_digested_as_the_text_that_the_first_release_wrote(row: list[object]) -> None:
    first = json.dumps(row, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    assert canonical_json(row) == first
