"""The settings file that a recovered installation gets."""

from dataclasses import replace
from pathlib import Path

from services.tools.installation.site_settings import SettingsFileError, SiteSettings
from thidua.file_presence import is_file
from thidua.language import both
lazy from services.tools.installation.protocol import Installation


def choose_settings(site: Installation | None, given: Path | None, default: Path) -> SiteSettings:
    """Return the settings that the *site* already has, or else the *given* ones, or else the *default* if it exists."""
    if site is None or not is_file(site.settings_file):
        if given is None and not is_file(default):
            return SiteSettings()
        return SiteSettings.read(given or default)
    own = replace(SiteSettings.read(site.settings_file), name=site.settings_name)
    if given and SiteSettings.read(given).values != own.values:
        fault = both(
            f"máy này đã có thiết lập khác với {given}; hãy bỏ --settings, hoặc xóa tệp này",
            f"this machine already has other settings than {given}; leave out --settings, or delete this file",
        )
        raise SettingsFileError(own.name, fault)
    return own
