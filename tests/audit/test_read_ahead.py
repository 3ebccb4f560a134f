"""Events that are opened ahead of their turn fail where they stand, and vouch for no other entry."""

from pathlib import Path

import pytest

from tests.audit.signed_log import BEGINS, ORIGIN, signed_log
from thidua.audit.authentic import Authenticity, NotAuthenticError
from thidua.log import write_recorded


@pytest.mark.parametrize("later", [b"no entry", write_recorded(BEGINS, "units/2", b"e30.e30.AA")])
def test_a_broken_chain_is_named_before_a_later_entry_that_cannot_be_read(
    tmp_path: Path, later: bytes
) -> None:
    *good, _left_out, last = signed_log(tmp_path, 3).entries
    authentic = Authenticity(ORIGIN)
    with pytest.raises(NotAuthenticError) as caught:
        list(map(authentic.take, authentic.read_ahead([*enumerate([*good, last, later], 1)])))
    assert (caught.value.position, caught.value.check) == (len(good) + 1, "chain")


def test_another_entry_at_the_same_position_is_read_by_itself(tmp_path: Path) -> None:
    authentic = Authenticity(ORIGIN)
    first, *_ = authentic.read_ahead([*enumerate(signed_log(tmp_path).entries, 1)])
    with pytest.raises(NotAuthenticError):
        authentic.take(first._replace(jws=b"e30.e30.AA"))
