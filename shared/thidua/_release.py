"""The warning that the installed version is not a release."""

from __future__ import annotations

from importlib.metadata import version

from thidua._language import Bilingual
from thidua.deciding.judge_versions import NEWEST


def development_warning() -> Bilingual | None:
    """Return the warning to give before a log comes to depend on this version's rules, or ``None`` in a release."""
    installed = version("thidua")
    if ".dev" not in installed:
        return None
    return Bilingual(
        f"Cảnh báo: {installed} là bản đang phát triển. Quy tắc của phiên bản xét {NEWEST} còn có thể thay đổi, "
        "nên sổ ghi theo quy tắc này có thể không kiểm lại được bằng bản sau. Với sổ thật, hãy cài một bản phát hành.",
        f"Warning: {installed} is a development version. The rules of judge version {NEWEST} may still change, "
        "so a log that follows them may fail verification under a later version. For a real log, install a release.",
    )
