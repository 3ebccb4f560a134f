"""What the status says about a log that is judged by an older version than this release supports."""

from collections.abc import Iterator

from services.caretaker.health.problems import Problem
from services.common.installation.suggestions import operator_command
from thidua.deciding.judge_versions import NEWEST
from thidua.language import both


def outdated_judge_warnings(version: int) -> Iterator[str]:
    """Yield a warning if *version*, the oldest that a service follows, is not the newest."""
    if version < NEWEST:
        command = operator_command("log judge-version")
        yield both(
            f"sổ còn xét theo phiên bản {version}; phiên bản {NEWEST} sửa những quy tắc có thể cho kết quả sai. "
            f"Cơ quan lập sổ áp dụng tại bàn làm việc, hoặc chạy: {command}",
            f"the log is still judged by version {version}; version {NEWEST} corrects rules that can give wrong results. "
            f"The founding authority activates it at its desk, or run: {command}",
        )


def undecided_judge_problem(version: int) -> Problem:
    """Return the problem that nobody has activated the newest version, or decided to keep *version*."""
    summary = both(
        f"sổ còn xét theo phiên bản {version}; phiên bản {NEWEST} sửa những quy tắc có thể cho kết quả sai",
        f"the log is still judged by version {version}; version {NEWEST} corrects rules that can give wrong results",
    )
    command = operator_command("log judge-version")
    return Problem("judge-version", summary, commands=(command, f"{command} --keep"))
