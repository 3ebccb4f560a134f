"""A field that is named by a string may be absent, but its name must be right."""

import pytest

from services.portal.core.field_names import (
    UnknownFieldError,
    dumped_field,
    event_field,
    with_fields,
)
from thidua.contracts.units import ScoringClosed

CLOSED = ScoringClosed(note="Đã chốt")


def test_an_event_may_lack_a_field_only_if_another_type_has_it():
    assert event_field(CLOSED, "note") == "Đã chốt"
    assert event_field(CLOSED, "unit", "none") == "none"
    with pytest.raises(UnknownFieldError, match="unti"):
        event_field(CLOSED, "unti", "none")


def test_a_dump_may_omit_only_the_fields_of_its_model():
    assert dumped_field(ScoringClosed, {}, "note", "none") == "none"
    with pytest.raises(UnknownFieldError, match="unit"):
        dumped_field(ScoringClosed, {}, "unit")


def test_a_copy_takes_only_the_fields_of_its_model():
    assert with_fields(CLOSED, {"note": None}).note is None
    with pytest.raises(UnknownFieldError, match="ntoe"):
        with_fields(CLOSED, {"ntoe": None})
