"""A builder of log entries for read-model tests, in the log's real byte format."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from tests.support.story import local
from thidua.clock import format_instant, to_ms
from thidua.contracts import EventData, service_of
from thidua.log import write_recorded, write_refused, write_schema_refusal
from thidua.signing import EMPTY_HASH, event_hash
from thidua.signing.base64url import encode_base64url

AUTHORITY = "BVHTTDL"
CYCLE = "BVHTTDL/BGPB/2020"
NEXT = "BVHTTDL/BGPB/2021"
MINISTRY = "/authorities/BVHTTDL"


def unit(code: str) -> str:
    """Return the event ``source`` of the unit *code*."""
    return f"/units/{code}"


@dataclass
class Entries:
    """
    A log builder for tests. Signatures are dummies, because read models do not verify them.

    ``says`` adds a recorded event, and ``refuse`` and ``misspell`` add refused ones. Each returns the event's
    hash. ``judge`` is the judge version written into the entries.
    """

    at: str = "2020-03-12 08:00"
    written: Callable[[datetime], str] = format_instant
    raw: list[tuple[int, bytes]] = field(default_factory=list)
    judge: int = 1
    _chains: dict[tuple[str, str], tuple[int, str]] = field(default_factory=dict)
    _event_count: int = 0

    def publish_event(
        self,
        source: str,
        data: EventData,
        subject: str | None = None,
        at: str | None = None,
        *,
        correction: str | None = None,
        **attributes: str,
    ) -> str:
        """Add a recorded event from *source*. *subject* defaults to the 2020 cycle or the registry."""
        jws, kid = self._sign(
            source,
            data.TYPE,
            self._serialise(data),
            self._subject_for(data, subject),
            at,
            correction,
            **attributes,
        )
        self._add(write_recorded(self._now_ms, self._judge_label(data.TYPE), jws.encode()))
        return self._advance_chain(kid, data.TYPE, jws)

    def refuse(self, source: str, data: EventData, code: str, facts: dict[str, object]) -> str:
        """Add an event that was refused because of the current state or a rule."""
        jws, kid = self._sign(
            source, data.TYPE, self._serialise(data), self._subject_for(data, None), None
        )
        self._add(
            write_refused(self._now_ms, self._judge_label(data.TYPE), code, facts, jws.encode())
        )
        return self._advance_chain(kid, data.TYPE, jws)

    def misspell(self, source: str, kind: str, code: str, facts: dict[str, object]) -> str:
        """Add an event that failed schema validation, of which the log stores only a summary."""
        jws, kid = self._sign(source, kind, {"nothing": "of this"}, CYCLE, None)
        seq, prev = self._chains.get((kid, kind.split(".")[1]), (0, EMPTY_HASH))
        summary = {
            "hash": event_hash(jws.rpartition(".")[0].encode()),
            "kid": kid,
            "seq": seq + 1,
            "prev": prev,
            "id": f"e-{self._event_count}",
            "type": kind,
            "subject": CYCLE,
        }
        self._add(write_schema_refusal(self._now_ms, self._judge_label(kind), code, facts, summary))
        return self._advance_chain(kid, kind, jws)

    def broken(self) -> None:
        """Add an entry whose event cannot be parsed."""
        self._add(write_recorded(self._now_ms, "units/1", b"e30.e30.AA"))

    @property
    def _now_ms(self) -> int:
        return to_ms(local(self.at))

    def _serialise(self, data: EventData) -> dict[str, Any]:
        return data.model_dump(mode="json", exclude_none=True)

    def _subject_for(self, data: EventData, subject: str | None) -> str:
        return subject or (CYCLE if data.SCOPE == "cycle" else AUTHORITY)

    def _judge_label(self, kind: str) -> str:
        return f"{service_of(kind)}/{self.judge}"

    def _sign(
        self,
        source: str,
        kind: str,
        data: dict[str, Any],
        subject: str,
        at: str | None,
        correction: str | None = None,
        **attributes: str,
    ) -> tuple[str, str]:
        self.at = at or self.at
        self._event_count += 1
        kid = (
            f"services/{source[10:]}"
            if source.startswith("/services/")
            else f"{source.split('/')[2]}/2020-1"
        )
        seq, prev = self._chains.get((kid, kind.split(".")[1]), (0, EMPTY_HASH))
        payload = {
            "specversion": "1.0",
            "id": f"e-{self._event_count}",
            "source": source,
            "type": kind,
            "subject": subject,
            "time": self.written(local(self.at)),
            "datacontenttype": "application/json",
            "aud": "sandbox/test/p0",
            "seq": seq + 1,
            "prev": prev,
            **({} if correction is None else {"correction": correction}),
            **attributes,
            "data": data,
        }
        header = {"alg": "EdDSA", "kid": kid, "typ": "thidua-event+jws"}
        parts = [
            json.dumps(p, ensure_ascii=False, separators=(",", ":")) for p in (header, payload)
        ]
        encoded = ".".join(encode_base64url(part.encode()) for part in parts)
        return f"{encoded}.{encode_base64url(bytes(64))}", kid

    def _add(self, raw: bytes) -> None:
        self.raw.append((len(self.raw) + 1, raw))

    def _advance_chain(self, kid: str, kind: str, jws: str) -> str:
        digest = event_hash(jws.rpartition(".")[0].encode())
        chain = (kid, kind.split(".")[1])
        self._chains[chain] = (self._chains.get(chain, (0, ""))[0] + 1, digest)
        return digest
