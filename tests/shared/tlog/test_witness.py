"""A witness cosigns nothing without knowing what it has cosigned before."""

import pytest

from tests.support.bad_disk import make_unreadable
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import COSIGNATURE, NoteSigner
from thidua.tlog.witness import Witness


def test_an_unreadable_state_is_not_taken_for_a_log_that_was_never_seen(tmp_path, monkeypatch):
    signer = NoteSigner("witness.test", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
    witness = Witness(signer, {}, tmp_path)
    assert witness.seen("thidua.test/p0").size == 0
    make_unreadable(monkeypatch, tmp_path)
    with pytest.raises(OSError, match="Input/output error"):
        witness.seen("thidua.test/p0")
