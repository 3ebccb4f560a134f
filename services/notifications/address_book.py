"""The mail addresses of units and authorities: adding, unsubscribing and erasing them."""

from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, Connection, delete, func, insert, select, update

from services.notifications.store import Store, addresses, mails
from thidua.errors import RejectError

MAX_ADDRESSES: Final = 5
MAX_ADDITIONS_PER_DAY: Final = 10
"""Each addition sends a mail, so adding and erasing in turn must not be a way to flood a stranger."""
_DAY_MS: Final = 24 * 3600 * 1000


class TooManyAddressesError(RejectError):
    """An error raised when a unit exceeds the limit on its mail addresses, either in total or added in one day."""


@dataclass(frozen=True, slots=True)
class Address:
    """
    An e-mail address at which ``owner``, the code of a unit or authority, receives mail.

    ``token`` is the secret in its unsubscribe link. ``error`` is set while the mail server rejects the
    address.
    """

    id: str
    owner: str
    address: str
    token: str
    added_by: str
    added_at: int
    is_subscribed: bool = True
    error: str | None = None


def find_addresses(connection: Connection, **equals: object) -> list[Address]:
    """Return the addresses with the given column values, oldest first."""
    query = select(addresses).filter_by(**equals).order_by(addresses.c.added_at, addresses.c.id)
    return [Address(*row) for row in connection.execute(query)]


def add_address(connection: Connection, address: Address) -> bool:
    """Store an address and return whether it is new. Raise :class:`TooManyAddressesError` at a limit."""
    existing = find_addresses(connection, owner=address.owner)
    if any(other.address.lower() == address.address.lower() for other in existing):
        return False
    additions = connection.execute(
        select(func.count()).where(
            mails.c.owner == address.owner,
            mails.c.kind == "welcome",
            mails.c.created_at > address.added_at - _DAY_MS,
        )
    ).scalar_one()
    if len(existing) >= MAX_ADDRESSES or additions >= MAX_ADDITIONS_PER_DAY:
        raise TooManyAddressesError(address.owner)
    connection.execute(
        insert(addresses).values({name: getattr(address, name) for name in Address.__slots__})
    )
    return True


def set_subscription(store: Store, token: str, *, is_subscribed: bool) -> None:
    """Stop or resume the mails to the address with this unsubscribe token."""
    with store.writing() as connection:
        condition = addresses.c.token == token
        connection.execute(update(addresses).where(condition).values(is_subscribed=is_subscribed))
        if not is_subscribed:
            _cancel_mails(connection, condition)


def erase_addresses(store: Store, *conditions: ColumnElement[bool]) -> int:
    """Erase the matching addresses from the database file, cancel their mails, and return their number."""
    with store.writing() as connection:
        _cancel_mails(connection, *conditions)
        erased = connection.execute(delete(addresses).where(*conditions)).rowcount
    store.purge_journal()
    return erased


def _cancel_mails(connection: Connection, *conditions: ColumnElement[bool]) -> None:
    to_them = mails.c.address_id.in_(select(addresses.c.id).where(*conditions))
    unsent = update(mails).where(to_them, mails.c.state.in_(("pending", "failed")))
    connection.execute(unsent.values(state="cancelled", letter=None))
