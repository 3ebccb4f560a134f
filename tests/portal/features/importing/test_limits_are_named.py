"""A file that exceeds a limit is refused with that limit, in both languages."""

import ast
import re

from services.portal.features.importing.import_form import UploadError
from services.portal.features.importing.import_page import problem_from_upload_error
from tests.support.paths import ROOT
from thidua.excel.faults import SheetCode, WorkbookError


def stated_limits():
    """Yield the code and the limit, with 7 for each number, of every place that refuses a file for its size."""
    for folder in ("shared/thidua/excel", "services/portal"):
        for path in (ROOT / folder).rglob("*.py"):
            if "_TOO_LARGE" not in (text := path.read_text(encoding="utf-8")):
                continue
            for node in ast.walk(ast.parse(text)):
                match node:
                    case ast.Call(func=ast.Name("WorkbookError"), args=[ast.Attribute(attr=code), *rest]) if code.endswith("_TOO_LARGE"):  # fmt: skip
                        assert rest, f"{path.name}:{node.lineno} names no limit"
                        yield SheetCode(code), re.sub(r"\{.*?\}", "7", ast.unparse(rest[0])[2:-1])


def test_the_import_page_names_each_limit_of_a_file():
    limits = list(stated_limits())
    assert len(limits) > 5
    for code, limit in limits:
        problem = problem_from_upload_error(UploadError(WorkbookError(code, limit)))
        assert "Nhiều nhất 7 " in problem.vi
        assert "At most 7 " in problem.en
        assert problem.en.isascii()
