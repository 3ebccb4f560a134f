"""The warning that the installed version is not a release."""

from importlib.metadata import version

from thidua.language import Bilingual


def development_warning() -> Bilingual | None:
    """Return the warning to give before a log comes to depend on this version's rules, or ``None`` in a release."""
    installed = version("thidua")
    if ".dev" not in installed:
        return None
    return Bilingual(
        f"Cảnh báo: {installed} là bản đang phát triển. Quy tắc và dữ liệu mới của bản này còn có thể thay đổi, "
        "nên sổ do bản này ghi có thể không kiểm lại được bằng bản sau. Với sổ thật, hãy cài một bản phát hành.",
        f"Warning: {installed} is a development version. Its new rules and data may still change, "
        "so a log that it writes may fail verification under a later version. For a real log, install a release.",
    )
