"""Errors say what was expected and what the operator can do."""

from typing import override

import pytest

from thidua.errors import (
    GateClosedError,
    LogCorruptError,
    LogShrunkError,
    MalformedError,
    RejectError,
    RetryError,
    SettingsError,
    SignatureError,
    StopError,
    ThiduaError,
)
from thidua.refusals import Code


@pytest.mark.parametrize(
    ("error", "remedy", "message"),
    [
        (GateClosedError("restarted"), RetryError, "restarted"),
        (MalformedError(Code.TOO_LARGE, "", "2 bytes", "1 byte"), RejectError, "1 byte"),
        (SignatureError("another", "this one"), RejectError, "this one"),
        (LogCorruptError(7, "the entry after 6"), StopError, "position 7"),
        (LogShrunkError(9, 7), StopError, "position 7"),
        (SettingsError("THIDUA_ORIGIN", "Field required"), StopError, "THIDUA_ORIGIN"),
    ],
)
def test_every_error_belongs_to_one_remedy_and_names_its_condition(
    error: ThiduaError, remedy: type[ThiduaError], message: str
) -> None:
    assert [kind for kind in (RetryError, RejectError, StopError) if isinstance(error, kind)] == [
        remedy
    ]
    assert message in str(error)
    vietnamese, between, english = error.diagnostics().partition(" / ")
    assert between
    assert not vietnamese.isascii()
    assert english.isascii()
    assert error.diagnostics().endswith(".")


def test_an_error_that_a_program_wrote_says_its_own_remedy() -> None:
    class FullError(RetryError):
        @override
        def diagnostics(self) -> str:
            return "Empty the tray."

    class EmptyError(RetryError):
        remedy = "Fill the tray."

    assert (FullError().diagnostics(), EmptyError().diagnostics()) == (
        "Empty the tray.",
        "Fill the tray.",
    )
