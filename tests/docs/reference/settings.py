"""The reference of the settings that their classes describe."""

import re
from collections.abc import Iterator
from typing import Final

from pydantic import SecretStr

from services.archive.settings import ReportingSettings
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.caretaker.alerts.settings import AlertSettings
from services.common.access.settings import AccessSettings
from services.door.evidence.settings import EvidenceSettings, EvidenceStoreSettings
from services.door.settings import DoorSettings
from services.notifications.settings import NotificationSettings
from tests.docs.markdown_pages import ROOT, text
from tests.docs.reference.attributes import attribute_docstrings
from tests.docs.reference.markdown import page, prose, table
from thidua_server.service.settings import Settings

_CLASSES: Final = {
    "Limits at the door": (DoorSettings,),
    "Evidence files": (EvidenceSettings, EvidenceStoreSettings),
    "The archive": (ReportingSettings,),
    "Mail and webhooks": (NotificationSettings,),
    "The caretaker": (AlertSettings, BackupScheduleSettings),
    "Several processes": (Settings, AccessSettings),
}


def settings_page() -> str:
    written = text(ROOT / "docs/reference/settings.md")
    explained = set(re.findall(r"^\| (`\w+`) \|", written, re.MULTILINE))
    tables = {
        heading: table(
            ("Name", "Default", "Meaning"),
            (row for kind in kinds for row in _rows(kind) if row[0] not in explained),
        )
        for heading, kinds in _CLASSES.items()
    }
    return page(
        "The processes' settings",
        "This page continues the [settings](settings.md). Under Compose, `deploy/.env` takes those that "
        "`deploy/.env.example` lists; Compose sets the others itself. To read a value from a file, "
        "append `_FILE` to its name.",
        *(f"## {heading}\n\n{rows}" for heading, rows in tables.items() if rows),
    )


def _rows(kind: type[Settings]) -> Iterator[tuple[str, str, str]]:
    for name, docstring in attribute_docstrings(kind).items():
        yield (
            f"`THIDUA_{name.upper()}`",
            _default(kind.model_fields[name].default),
            prose(docstring),
        )


def _default(value: object) -> str:
    if isinstance(value, SecretStr):
        value = value.get_secret_value()
    if isinstance(value, bool):
        return "on" if value else "off"
    if isinstance(value, float):
        return f"`{value:g}`"
    return "empty" if value in (None, "") else f"`{value}`"
