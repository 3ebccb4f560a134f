"""The state of mail and webhook deliveries, for metrics and the operator. It contains no mail addresses."""

from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Any

from sqlalchemy import func, select

from services.archive.event_source import position_of
from services.notifications.endpoint_changes import RemovedEndpoint, removed_with_backlog
from services.notifications.outbox import AWAITED, INTERRUPTED, SERVER_FAILURE, UNCONFIRMED
from services.notifications.smtp import SenderRefusedError, SendingRefusedError
from services.notifications.store import Store, addresses, endpoints, mails


@dataclass(frozen=True, slots=True)
class EndpointReport:
    """The state of a webhook endpoint: the last log ``position`` delivered to it and its number of consecutive ``failures``."""

    name: str
    position: int
    failures: int
    error: str | None
    is_suspended: bool


@dataclass(frozen=True, slots=True)
class DeliveryReport:
    """
    A summary of deliveries: the number of mail addresses, the number of mails in each state, and the failures.

    ``refused`` lists the owners of the addresses that the mail server rejects, and ``delayed`` those of the
    mails that wait for another attempt. ``waiting`` lists the owners of all unsent mails, and ``unconfirmed``
    those of the mails that were sent in full but never confirmed.
    """

    addresses: int
    mails: dict[str, int]
    refused: list[str]
    smtp_failures: int
    smtp_error: str | None
    endpoints: list[EndpointReport]
    removed_endpoints: list[RemovedEndpoint]
    delayed: list[str] = field(default_factory=list)
    waiting: list[str] = field(default_factory=list)
    unconfirmed: list[str] = field(default_factory=list)

    @property
    def is_sender_refused(self) -> bool:
        """Whether the latest failure is a refusal to send from this sender, whoever the recipient is."""
        refusals = (SenderRefusedError.PREFIX, SendingRefusedError.PREFIX)
        return self.smtp_error is not None and self.smtp_error.startswith(refusals)

    @property
    def is_server_failing(self) -> bool:
        """Whether the latest failure is the server's, or is not yet known to belong to one mail."""
        own = (INTERRUPTED, SendingRefusedError.PREFIX)
        return self.smtp_error is not None and not self.smtp_error.startswith(own)


def delivery_report(store: Store, configured: Collection[str]) -> DeliveryReport:
    """Return the state of the mails and of the *configured* endpoints."""
    [(address_count,)] = store.rows(select(func.count()).select_from(addresses))
    counts = store.rows(select(mails.c.state, func.count()).group_by(mails.c.state))
    refused = store.rows(select(addresses.c.owner).where(addresses.c.error.is_not(None)))
    has_failed = (mails.c.state == "pending", mails.c.error != AWAITED)
    is_unconfirmed = (mails.c.state == "failed", mails.c.error.startswith(UNCONFIRMED))
    unconfirmed = store.rows(select(mails.c.owner).where(*is_unconfirmed).distinct())
    delayed = store.rows(select(mails.c.owner).where(*has_failed).distinct())
    waiting = store.rows(select(mails.c.owner).where(mails.c.state == "pending").distinct())
    server, mail = store.variable(SERVER_FAILURE) or {}, _longest_refusal(store)
    failure = mail if not server or (mail and server.get("is_at_suspect")) else server
    with store.reading() as connection:
        removed = removed_with_backlog(connection)
    return DeliveryReport(
        addresses=address_count,
        mails={"pending": 0, "sent": 0, "failed": 0} | {row[0]: row[1] for row in counts},
        refused=sorted({owner for (owner,) in refused}),
        # A mail that gets through resets the server's count, although an address still fails.
        smtp_failures=max(server.get("failures", 0), mail.get("failures", 0)),
        smtp_error=failure.get("error"),
        endpoints=[
            EndpointReport(
                row.name, position_of(row.cursor), row.failures, row.error, row.retry_at is None
            )
            for row in store.rows(select(endpoints).order_by(endpoints.c.name))
            if row.name in configured
        ],
        removed_endpoints=removed,
        delayed=sorted(owner for (owner,) in delayed),
        waiting=sorted(owner for (owner,) in waiting),
        unconfirmed=sorted(owner for (owner,) in unconfirmed),
    )


def _longest_refusal(store: Store) -> dict[str, Any]:
    """Return the failures and the error of the waiting mail that the server has refused to send most often."""
    is_refused = mails.c.error.startswith(SendingRefusedError.PREFIX)
    refused = (mails.c.state == "pending", is_refused | mails.c.error.startswith(INTERRUPTED))
    query = select(mails.c.failures, mails.c.error).where(*refused)
    rows = store.rows(query.order_by(mails.c.failures.desc()).limit(1))
    return {"failures": rows[0].failures, "error": rows[0].error} if rows else {}
