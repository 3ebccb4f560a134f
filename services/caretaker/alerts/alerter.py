"""The delivery of due alerts to each recipient, with retries and a state that survives restarts."""

import asyncio
import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final

import structlog
from pydantic import TypeAdapter, ValidationError

from services.caretaker.alerts.channels import Recipient, delivery_error
from services.caretaker.alerts.message import AlertMessage
from services.caretaker.alerts.rules import (
    Alert,
    Incident,
    Incidents,
    RecipientState,
    after_delivery,
    after_failure,
    confirmed,
    next_alert,
    next_notice,
    track_incidents,
)
from services.common.installation.suggestions import DIRECT, Installation
from services.notifications.back_off import retry_delay
from thidua.atomic_files import write_whole
lazy from services.caretaker.alerts.settings import AlertFile
lazy from services.caretaker.health.problems import Problem

log = structlog.get_logger(__name__)

STATE_FILE: Final = "alert-state.json"
LONGEST_RETRY: Final = timedelta(minutes=10)


@dataclass(frozen=True, slots=True)
class _StoredState:
    incidents: Incidents = field(default_factory=dict)
    recipients: dict[str, RecipientState] = field(default_factory=dict)


_STORED: Final = TypeAdapter(_StoredState)


@dataclass(frozen=True, slots=True)
class _Failure:
    count: int
    at: datetime


class Alerter:
    """A tracker of problems that reports each change to every recipient, and to the process's log."""

    def __init__(
        self,
        origin: str,
        configuration: AlertFile,
        recipients: Sequence[Recipient],
        folder: Path,
        installation: Installation = DIRECT,
    ) -> None:
        self._installation = installation
        self._origin, self._configuration = origin, configuration
        self._recipients, self._path = recipients, folder / STATE_FILE
        self._stored = _read_state(self._path)
        self._incidents = self._stored.incidents
        self._states = {
            recipient.id: self._stored.recipients.get(recipient.id, RecipientState())
            for recipient in (_LOG, *recipients)
        }
        self._failures: dict[str, _Failure] = {}
        self._changes: Incidents = {}

    @property
    def failing_recipients(self) -> tuple[str, ...]:
        """The names of the recipients to which the latest alert could not be delivered."""
        return tuple(item.name for item in self._recipients if item.id in self._failures)

    @property
    def has_unreported_incident(self) -> bool:
        """Whether there is an incident of which no recipient has been told."""
        known = {key for item in self._recipients for key in self._states[item.id].known}
        return bool(confirmed(self._incidents).keys() - known)

    async def update(
        self, problems: Iterable[Problem], now: datetime, changes: Iterable[Problem] = ()
    ) -> None:
        """Take the result of one check, and send the alerts that are due. Each of the *changes* is sent once, without a grace period."""
        for change in changes:
            self._changes.setdefault(change.key, Incident(change.summary, change.remedy, now))
        grace = timedelta(seconds=self._configuration.grace_seconds)
        self._incidents = track_incidents(self._incidents, problems, now, grace)
        await asyncio.gather(*(self._deliver(item, now) for item in (_LOG, *self._recipients)))
        # Unconfirmed incidents are not stored: a shutdown and the next start are not one long outage.
        alerted = {key: item for key, item in self._states.items() if item != RecipientState()}
        if (state := _StoredState(confirmed(self._incidents), alerted)) != self._stored:
            await self._store(state)

    async def _deliver(self, recipient: Recipient, now: datetime) -> None:
        state, failure = self._states[recipient.id], self._failures.get(recipient.id)
        reminder = timedelta(hours=self._configuration.reminder_hours)
        alert = next_alert(state, self._incidents, now, reminder)
        alert = alert or next_notice(state, self._changes)
        if alert is None:
            return
        self._states[recipient.id] = after_failure(state, alert)
        if failure and abs(now - failure.at) < min(retry_delay(failure.count), LONGEST_RETRY):
            return
        host = self._configuration.host
        message_id = _message_id(f"{self._origin} {host} {recipient.id}", state, alert)
        message = AlertMessage(message_id, alert, self._origin, host, now, self._installation)
        if (reason := await delivery_error(recipient.send(message))) is not None:
            self._failures[recipient.id] = _Failure(failure.count + 1 if failure else 1, now)
            log.error("alert_not_delivered", recipient=recipient.name, reason=reason)
        else:
            self._failures.pop(recipient.id, None)
            self._states[recipient.id] = after_delivery(state, alert, now)
            if recipient is not _LOG:
                log.info("alert_delivered", recipient=recipient.name, kind=alert.kind)

    async def _store(self, state: _StoredState) -> None:
        try:
            await asyncio.to_thread(write_whole, self._path, _STORED.dump_json(state))
        except OSError as error:
            # A full disk is one of the things to alert about; the state in memory is enough for that.
            log.warning("alert_state_not_stored", reason=error.strerror)
        else:
            self._stored = state


def _message_id(route: str, state: RecipientState, alert: Alert) -> str:
    """Return an id that is the same for each attempt to deliver one alert, so that a receiver can drop duplicates."""
    incidents = [
        sorted((key, item.since.timestamp()) for key, item in part.items())
        for part in (alert.open, alert.ended)
    ]
    previous = state.delivered_at and state.delivered_at.timestamp()
    return hashlib.sha256(f"{route} {previous} {incidents}".encode()).hexdigest()[:32]


def _read_state(path: Path) -> _StoredState:
    try:
        return _STORED.validate_json(path.read_bytes())
    except FileNotFoundError:
        return _StoredState()
    except (OSError, ValidationError) as error:
        # At worst, an open incident is reported once more.
        log.warning("alert_state_not_read", reason=type(error).__name__)
        return _StoredState()


async def _write_to_log(message: AlertMessage) -> None:
    if message.alert.kind == "notice":
        # A key may be named after its holder.
        log.warning("authority_keys_changed", changes=len(message.alert.open))
        return
    for key, incident in message.alert.open.items():
        log.error("needs_attention", problem=key, summary=incident.summary)
    for key in message.alert.ended:
        log.info("problem_ended", problem=key)


_LOG: Final = Recipient("log", "log", _write_to_log)
