"""No variant of a form is read as something else: each is the same, mended, or refused, as the table says."""

import pytest

from tests.shared.excel.variants import SAVED, outcome, variants_of, written
from thidua.excel.rules import KINDS, Kind

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("program", SAVED)
@pytest.mark.parametrize("kind", KINDS)
def test_a_form_saved_or_typed_otherwise_comes_to_what_the_table_says(
    kind: Kind, program: str
) -> None:
    found = {(program, name): outcome(kind, program, name) for name in variants_of(program)}
    assert found == {key: said for key, said in written(kind).items() if key[0] == program}
    assert "OTHER EVENTS" not in found.values()
