"""The settings file that a recovered installation gets."""

import io
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, Self

from dotenv import dotenv_values

from thidua.errors import RejectError
from thidua.file_presence import is_file
from thidua.given_files import read_file
from thidua.language import both, concat
lazy from services.tools.restoring.recover.sites import Site

_CLOSING_COMMENT: Final = "# " + both(
    "Sau khi khôi phục: xóa dòng sau để mở trang.",
    "After the recovery: delete the next line to open the site.",
)


class SettingsFileError(RejectError):
    """The settings cannot be used."""

    remedy = both("Chưa ghi gì.", "Nothing was written.")

    def __init__(self, path: object, fault: str) -> None:
        super().__init__(concat(f"{path}: ", fault))


@dataclass(frozen=True, slots=True)
class SiteSettings:
    """The ``text`` of a settings file, and the ``name`` by which the operator knows it, if there is one."""

    name: str | None = None
    text: str = ""

    @classmethod
    def read(cls, path: Path) -> Self:
        try:
            return cls(str(path), read_file(path).decode("utf-8-sig").replace("\r\n", "\n"))
        except UnicodeDecodeError:
            fault = both("phải lưu dạng UTF-8", "must be saved as UTF-8")
            raise SettingsFileError(path, fault) from None

    @property
    def values(self) -> dict[str, str]:
        values = dotenv_values(stream=io.StringIO(self.text), interpolate=False)
        return {name: value for name, value in values.items() if value}

    def closed_by(self, line: str | None) -> Self:
        """Return the settings with a last *line* that keeps the site on loopback, or with ``None`` without such a line."""
        before, comment, after = self.text.partition(f"{_CLOSING_COMMENT}\n")
        text = before + after.partition("\n")[2] if comment else before
        if line is not None:
            text = f"{text.rstrip()}\n\n{_CLOSING_COMMENT}\n{line}\n"
        return replace(self, text=text)


def choose_settings(site: Site | None, given: Path | None, default: Path) -> SiteSettings:
    """Return the settings that the *site* already has, or else the *given* ones, or else the *default* if it exists."""
    if site is None or not is_file(site.settings_file):
        if given is None and not is_file(default):
            return SiteSettings()
        return SiteSettings.read(given or default)
    own = replace(SiteSettings.read(site.settings_file), name=site.settings_name)
    if given and SiteSettings.read(given).values != own.closed_by(None).values:
        fault = both(
            f"máy này đã có thiết lập khác với {given}; hãy bỏ --settings, hoặc xóa tệp này",
            f"this machine already has other settings than {given}; leave out --settings, or delete this file",
        )
        raise SettingsFileError(own.name, fault)
    return own
