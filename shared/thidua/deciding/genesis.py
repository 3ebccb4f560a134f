"""
The initial (genesis) entries with which every log begins.

They record the log's identifier, its root key, its first authority, the versions of the decision rules and
the services' keys. They are signed with the root key and written in one call that requires an empty log.

A fixed rule validates them: exactly these types in this order, each key with a valid proof of possession. A
verifier obtains the root key from an independent source.
"""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from thidua.clock import format_ms
from thidua.contracts import SERVICES, Event, EventData, taken_by
from thidua.contracts.units import (
    AuthorityEstablished,
    JudgeActivatedV2,
    KeyRegisteredV2,
    LogOpened,
)
from thidua.deciding.derived_events import derived_id
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import datetime_from_ms, open_jws, service_key_id, service_source
from thidua.errors import RejectError
from thidua.language import message_of
from thidua.log.entry import write_recorded
from thidua.signing import (
    SigningKey,
    VerifyingKey,
    check_possession,
    parse_jws,
    possession_proof,
    sign,
)
from thidua.signing.chain_head import ChainHead

BY: Final = "genesis/1"
"""The value of the ``by`` (deciding judge) field in genesis entries."""


@dataclass(frozen=True, slots=True)
class Founding:
    """
    The parameters for initialising a log.

    ``rx_ms`` is the time of the first entry, and ``judges`` the initial version of the decision rules.
    """

    origin: str
    authority: str
    name_vi: str
    name_en: str | None
    root: SigningKey
    services: Mapping[str, SigningKey]
    rx_ms: int
    partition: str = "p0"
    judges: int = NEWEST

    @property
    def root_kid(self) -> str:
        """The id of the log's root key."""
        return f"{self.authority}/root"

    @property
    def is_sandbox(self) -> bool:
        """Whether the log is a sandbox, in which a past year can be simulated."""
        return self.origin.startswith("sandbox/")


def founding_events(founding: Founding) -> list[EventData]:
    """Return the data of the log's genesis events, in order."""
    root = founding.root.verifying_key
    opened = LogOpened(
        origin=founding.origin,
        format=1,
        partition=founding.partition,
        sandbox=founding.is_sandbox,
        root_kid=founding.root_kid,
        root_alg=root.alg.value,
        root_spki=root.spki,
    )
    authority = AuthorityEstablished(
        authority=founding.authority, name_vi=founding.name_vi, name_en=founding.name_en
    )
    judges = [
        JudgeActivatedV2(service=service, version=founding.judges, at_once=True)
        for service in SERVICES
    ]
    keys = [
        taken_by(
            KeyRegisteredV2(
                kid=service_key_id(service),
                owner=service_source(service),
                alg=key.verifying_key.alg.value,
                spki=key.verifying_key.spki,
                proof=possession_proof(key, founding.origin, service_key_id(service)),
            ),
            version=1,
        )
        for service, key in sorted(founding.services.items())
    ]
    return [opened, authority, *judges, *keys]


class FoundingRule:
    """
    The fixed validation rule for a log's initial (genesis) entries.

    The required order is: the log's opening, its authority, the version of each service's decision rules,
    then the service keys sorted by name. All have the same time and are signed with the root key. A log
    reader must apply this rule to every entry marked ``genesis/1``.
    """

    def __init__(self) -> None:
        self._last_position = 0
        self._opened: Event | None = None
        self._last_service = ""

    def fault(self, position: int, event: Event) -> str | None:
        """
        Check that *event*, at log *position*, is the next of the entries with which a log must begin.

        Return a description of the error, or ``None`` if the event is valid.
        """
        if position != self._last_position + 1:
            return "genesis entries must be at the start of the log"
        self._last_position = position
        if self._opened is None:
            self._opened = event
        first = self._opened
        if (event.subject, event.source, event.kid, event.rx) != (
            first.subject,
            f"/authorities/{first.subject}",
            first.kid,
            first.rx,
        ):
            return "genesis entries must have the same authority, root key and time"
        return self._find_data_error(position - 1, event.data, first.data)

    def _find_data_error(self, ordinal: int, data: EventData, opened: EventData) -> str | None:
        """
        Check the data of one of the log's initial events, and return the error or ``None`` if the data is valid.

        The argument *ordinal* is the event's number among the initial events.
        """
        if not isinstance(opened, LogOpened):
            return "a log must begin with log-opened"
        match data:
            case LogOpened() if ordinal == 0:
                is_valid = data.sandbox == data.origin.startswith("sandbox/")
                return (
                    None if is_valid else "the sandbox flag must match the origin's sandbox/ prefix"
                )
            case AuthorityEstablished() if ordinal == 1:
                is_valid = data.authority == self._root_authority_code
                return (
                    None
                    if is_valid
                    else "the first authority must be the one that initialises the log"
                )
            case JudgeActivatedV2() if 1 < ordinal < _FIRST_KEY_ORDINAL:
                is_next = data.service == SERVICES[ordinal - 2]
                return None if is_next else f"expected the judge of {SERVICES[ordinal - 2]}"
            case KeyRegisteredV2() if ordinal >= _FIRST_KEY_ORDINAL:
                return self._find_key_error(data, opened.origin)
            case _:
                return f"{data.TYPE} is not allowed at this position"

    @property
    def _root_authority_code(self) -> str:
        return self._opened.subject if self._opened else ""

    def _find_key_error(self, data: KeyRegisteredV2, origin: str) -> str | None:
        service = data.owner.removeprefix("/services/")
        if data.owner != service_source(service) or data.kid != service_key_id(service):
            return "genesis entries may register only service keys"
        if service <= self._last_service:
            return "service keys must be unique and sorted by name"
        self._last_service = service
        try:
            check_possession(
                data.proof, VerifyingKey.from_spki(data.spki, data.alg), origin, data.kid
            )
        except RejectError as error:
            return message_of(error)
        return None


_FIRST_KEY_ORDINAL: Final = 2 + len(SERVICES)


@dataclass(frozen=True, slots=True)
class FirstEntry:
    """A genesis entry: its serialised bytes, its subject, and its event's source, id and hash."""

    raw: bytes
    subject: str
    source: str
    event_id: str
    hash: str


def first_entries(founding: Founding) -> tuple[list[FirstEntry], ChainHead]:
    """Return the signed initial entries of a new log, and the last link of the root key's hash chain after them."""
    head = ChainHead()
    source = f"/authorities/{founding.authority}"
    entries: list[FirstEntry] = []
    for ordinal, data in enumerate(founding_events(founding)):
        payload = {
            "specversion": "1.0",
            "id": str(derived_id(f"{founding.origin}\0genesis\0{ordinal}")),
            "source": source,
            "type": data.TYPE,
            "subject": founding.authority,
            "time": format_ms(founding.rx_ms),
            "datacontenttype": "application/json",
            "aud": founding.origin,
            "seq": head.seq + 1,
            "prev": head.hash,
            "data": data.model_dump(mode="json", exclude_none=True),
        }
        raw = json.dumps(payload, ensure_ascii=False, separators=(",", ":")).encode()
        jws = sign(raw, founding.root, founding.root_kid).encode()
        event = open_jws(parse_jws(jws), datetime_from_ms(founding.rx_ms)).event
        entries.append(
            FirstEntry(
                write_recorded(founding.rx_ms, BY, jws),
                founding.authority,
                source,
                event.id,
                event.hash,
            )
        )
        head = ChainHead(head.seq + 1, event.hash)
    return entries, head
