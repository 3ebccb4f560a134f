"""An output in the manual may differ from the real one only in its layout and in the values that vary."""

import pytest

from tests.docs.transcripts import is_shown

PRINTED = "recorded\tposition 242\nbao-cao-2027-01-06-1.html\nreceived 2020-11-21\n"


@pytest.mark.parametrize(
    "shown",
    [
        PRINTED,
        "recorded  position\n242 bao-cao-2031-12-31-1.html received 2020-11-21",
        "recorded position 242\n…\nreceived 2020-11-21",
    ],
)
def test_an_output_may_be_wrapped_shortened_and_of_another_day(shown):
    assert is_shown(shown, PRINTED)


@pytest.mark.parametrize(
    "shown",
    [
        PRINTED.replace("242", "243"),
        PRINTED.replace("2020-11-21", "2020-11-22"),
        "recorded position 242",
        "… received 2020-11-21 … recorded …",
    ],
)
def test_another_value_an_unmarked_omission_or_another_order_is_noticed(shown):
    assert not is_shown(shown, PRINTED)
