"""
Backup and restore of the notification service's data: the mail addresses, and each webhook endpoint's position in the log.

Unsent mails and the log position for mail are left out. Those mails may have been sent after the backup, so a
restored service starts mailing at the end of the log.
"""

from contextlib import closing
from pathlib import Path

from pydantic import BaseModel
from sqlalchemy import delete, insert, select

from services.notifications.address_book import Address, find_addresses
from services.notifications.store import FILE, TABLES, Store, addresses, endpoints
from thidua.file_presence import exists


class Subscriptions(BaseModel, extra="forbid"):
    """The addresses, and the cursor of each endpoint by name."""

    addresses: list[Address]
    endpoints: dict[str, str]


def export_subscriptions(folder: Path) -> bytes | None:
    """Return the subscriptions in the store in *folder* as JSON, or ``None`` if there is no store."""
    if not exists(folder / FILE):
        return None
    with closing(Store(folder)) as store, store.reading() as connection:
        cursors = {row.name: row.cursor for row in connection.execute(select(endpoints))}
        saved = Subscriptions(addresses=find_addresses(connection), endpoints=cursors)
    return saved.model_dump_json().encode()


def has_addresses(folder: Path) -> bool:
    """Return whether a restore into *folder* would overwrite an address."""
    exported = export_subscriptions(folder)
    return exported is not None and bool(Subscriptions.model_validate_json(exported).addresses)


def import_subscriptions(folder: Path, exported: bytes | None) -> None:
    """Replace the whole store in *folder* by exported subscriptions, or empty it if there are none."""
    if exported is None and not exists(folder / FILE):
        return
    saved = Subscriptions.model_validate_json(exported or '{"addresses":[],"endpoints":{}}')
    with closing(Store(folder)) as store, store.writing() as connection:
        for table in TABLES:
            connection.execute(delete(table))
        for address in saved.model_dump()["addresses"]:
            connection.execute(insert(addresses).values(address))
        for name, cursor in saved.endpoints.items():
            connection.execute(insert(endpoints).values(name=name, cursor=cursor))
