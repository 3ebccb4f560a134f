"""A fake door for page tests, which serves their files and checks each event's signature, chain and id."""

import json
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Final, Self, override

import uvicorn
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
    load_pem_private_key,
)

from tests.support.waiting import PATIENCE, wait_until
from thidua.contracts.envelope import read_envelope
from thidua.refusals import Code, problem
from thidua.signing import SigningKey, parse_jws
from thidua.signing.chain_head import ChainHead
from thidua_server.service.embedded_redis import LOOPBACK, free_port

PROBLEM: Final = "application/problem+json"
HTML: Final = "text/html; charset=utf-8"
Answer = tuple[int, dict[str, Any] | None]
"""An HTTP status and JSON body; a body of ``None`` simulates a proxy's HTML error page."""


class Served:
    """A context manager that serves the ASGI method ``app`` on the loopback address."""

    port: int

    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """Handle one ASGI request."""
        raise NotImplementedError

    def leave(self) -> None:
        """Answer the requests that are waiting, in the server's thread, as a stopping service does."""

    def __enter__(self) -> Self:
        served = self

        class Server(uvicorn.Server):
            @override
            async def shutdown(self, sockets=None):
                served.leave()
                await super().shutdown(sockets)

        config = uvicorn.Config(
            self.app,
            LOOPBACK,
            self.port,
            log_config=None,
            lifespan="off",
            ws="none",
            interface="asgi3",
        )
        self._server = Server(config)
        self._thread = threading.Thread(target=self._server.run, daemon=True)
        self._thread.start()
        wait_until(lambda: self._server.started, "the page's server listens")
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._server.should_exit = True
        self._thread.join(PATIENCE)


async def body_of(receive: Any) -> bytes:
    """Read the whole body of an ASGI request."""
    body = b""
    while (message := await receive())["type"] == "http.request":
        body += message.get("body", b"")
        if not message.get("more_body"):
            break
    return body


async def respond(send: Any, status: int, media: str, content: bytes) -> None:
    """Send a complete ASGI response."""
    headers = [(b"content-type", media.encode())]
    await send({"type": "http.response.start", "status": status, "headers": headers})
    await send({"type": "http.response.body", "body": content})


def sealed(key: SigningKey, passphrase: str) -> bytes:
    """Return *key* as an encrypted PKCS #8 file, as third-party tools write it."""
    private = load_pem_private_key(key.to_pem(), None)
    how = BestAvailableEncryption(passphrase.encode())
    return private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, how)


@dataclass
class Chains:
    """A fake log that tracks each key's chain; ``events`` lists the recorded envelopes in order."""

    keys: Mapping[str, SigningKey]
    refuse: Callable[[str, Any], dict[str, Any] | None] = lambda _kid, _data: None
    """A hook that returns the refusal for an event's data, or ``None`` to record the event."""
    events: list[Any] = field(default_factory=list)
    _receipts: dict[str, Answer] = field(default_factory=dict)
    _heads: dict[str, ChainHead] = field(default_factory=dict)
    _ids: set[str] = field(default_factory=set)

    def answer(self, path: str, body: bytes) -> Answer:
        """Return the response for one of the door routes that pages use."""
        if path.endswith("/head"):
            head = self._heads.get(path.split("/", 3)[3].removesuffix("/head"), ChainHead())
            position = {"seq": head.seq, "hash": head.hash if head.seq else None}
            return 200, {
                "kid": "",
                "heads": dict.fromkeys(("units", "ballots", "pledges"), position),
            }
        if path == "/v1/events":
            return self.take(body)
        if path.startswith("/v1/receipts/"):
            unknown = problem(Code.RECEIPT_UNKNOWN, {"given": path})
            return self._receipts.get(path.rpartition("/")[2], (404, unknown))
        return 404, problem(Code.NOT_FOUND, {"given": path})

    def take(self, token: bytes) -> Answer:
        """Judge an event; a resent event gets the same receipt, and each sequence number can be used once."""
        parsed = parse_jws(token)
        parsed.verify(self.keys[parsed.kid].verifying_key)
        if parsed.hash in self._receipts:
            return self._receipts[parsed.hash]
        envelope = read_envelope(parsed.payload)
        head = self._heads.get(parsed.kid, ChainHead())
        if envelope.seq <= head.seq:
            fork = {"kid": parsed.kid, "seq": envelope.seq, "recorded_position": envelope.seq}
            return 409, problem(Code.CHAIN_FORK, fork)
        if (envelope.seq, envelope.prev) != (head.seq + 1, head.hash):
            facts = {"expected_seq": head.seq + 1, "expected_prev": head.hash}
            return 409, problem(Code.CHAIN_EXPECTED, facts)
        refusal = self.refuse(parsed.kid, envelope.data)
        if envelope.id in self._ids:
            refusal = problem(Code.DUPLICATE_ID, {"id": envelope.id})
        self._heads[parsed.kid] = ChainHead(envelope.seq, parsed.hash)
        position = len(self._receipts) + 1
        receipt = {"hash": parsed.hash, "position": position, "rx": "2020-03-01T02:00:00.000Z"}
        if refusal is not None:
            self._receipts[parsed.hash] = 422, {**refusal, **receipt, "outcome": "refused"}
            return self._receipts[parsed.hash]
        self._ids.add(envelope.id)
        self.events.append(envelope)
        tracker = getattr(envelope.data, "tracker", None)
        more = {} if tracker is None else {"tracker": tracker}
        self._receipts[parsed.hash] = 200, {**receipt, **more, "outcome": "recorded"}
        return self._receipts[parsed.hash]


@dataclass
class Door(Served):
    """A fake door that also serves a blank page at ``/`` and *files*; ``turn`` can intercept a request."""

    chains: Chains
    files: Mapping[str, bytes]
    turn: Callable[[str, bytes], Answer | None] | None = None
    dry_run: Answer = (200, {"outcome": "recorded"})
    bodies: list[bytes] = field(default_factory=list)
    port: int = field(default_factory=free_port)

    @property
    def url(self) -> str:
        """The URL of the blank page."""
        return f"http://{LOOPBACK}:{self.port}/"

    @override
    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """Serve the blank page, a file, or a door route."""
        path = scope["path"]
        if path == "/":
            await respond(send, 200, HTML, b"<!doctype html><link rel=icon href=data:,><p>.")
        elif path[1:] in self.files:
            await respond(send, 200, "text/javascript", self.files[path[1:]])
        else:
            body = await body_of(receive)
            if scope["query_string"] == b"dry_run=true":
                intercepted = self.dry_run
            else:
                self.bodies += [body] if body else []
                intercepted = self.turn(path, body) if self.turn else None
            status, document = intercepted or self.chains.answer(path, body)
            content = b"<html>" if document is None else json.dumps(document).encode()
            await respond(send, status, PROBLEM if status >= 400 else "application/json", content)
