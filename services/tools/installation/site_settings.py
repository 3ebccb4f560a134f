"""The text of an installation's settings file."""

import io
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Self

from dotenv import dotenv_values

from thidua.errors import RejectError
from thidua.given_files import read_file
from thidua.language import both, concat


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

    def changed(self, changes: Mapping[str, Path | str | None]) -> Self:
        """Return the settings with new values. ``None`` removes a setting."""
        names = "|".join(map(re.escape, changes))
        kept = re.sub(rf"(?m)^ *(export +)?({names}) *=.*\n?", "", self.text).splitlines()
        added = [setting_line(name, value) for name, value in changes.items() if value is not None]
        return replace(self, text="".join(f"{line}\n" for line in (*kept, *added)))


def setting_line(name: str, value: Path | str | None) -> str:
    """Return a setting's line, or only its *name* if it has no value. The value has no quotation mark."""
    if value is None:
        return name
    return f"{name}='{value}'" if " " in str(value) else f"{name}={value}"
