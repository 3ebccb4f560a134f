"""The exception for a secret ballot record that is malformed, has an invalid proof or is out of order."""

from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.refusals.fact_words import expectation


class BallotFaultError(RejectError):
    """
    A secret ballot record is malformed or contains an invalid proof.

    *path* locates the error (``ballot/answers/0/choices/1/alpha``). *given* never contains a choice or a
    secret.
    """

    remedy = both(
        "Bản ghi này không được tính; hãy lập lại từ đầu.",
        "The record is not counted; its author must create a new one.",
    )

    def __init__(self, path: str, expected: str, given: str) -> None:
        super().__init__(concat(f"{path}: ", expectation(expected, given)))
        self.path = path
        self.expected = expected
        self.given = given
