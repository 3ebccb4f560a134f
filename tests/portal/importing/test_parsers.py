"""An upload that exceeds the parser's limits gets an error that says what to do."""

import pytest

from services.common.parser_runner import MEBIBYTE, ParserRunner
from services.portal.importing import parsers
from thidua.excel.faults import SheetCode, WorkbookError


@pytest.mark.parametrize(
    ("runner", "code"),
    [
        (ParserRunner(MEBIBYTE, 20, wait_seconds=120), SheetCode.FILE_TOO_COMPLEX),
        (ParserRunner(256 * MEBIBYTE, 20, wait_seconds=0), SheetCode.SERVER_BUSY),
    ],
)
def test_the_error_blames_the_file_only_if_the_file_is_the_cause(monkeypatch, runner, code):
    monkeypatch.setattr(parsers, "PARSERS", runner)
    with pytest.raises(WorkbookError) as caught:
        parsers.read_grids(b"a;b\n" * 1_000_000)
    assert caught.value.fault.code is code
