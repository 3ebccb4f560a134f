"""
The AsyncAPI 3 document: the log's Redis streams, their consumers, and the messages that publishers send and receive.

FastStream derives the consumers from the apps; the writes done by Lua scripts are listed here. ``make
golden`` saves the document.
"""

import json
from collections.abc import Iterable
from datetime import date, datetime
from typing import Any, Final, override
from urllib.parse import unquote

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from faststream.specification import AsyncAPI
from pydantic import SecretStr
from pydantic.json_schema import GenerateJsonSchema, models_json_schema

from services.archive.event_source import CURSOR
from services.archive.outgoing import outgoing_event
from services.archive.settings import ReportingSettings
from services.ballots.app import create_app as ballots_app
from services.ballots.page.routes import BallotsSettings
from services.combined.app import create_app as reporting_app
from services.common.event_examples import example_events
from services.door.app import create_app as door_app
from services.door.event_types import summarize_event_type
from services.door.settings import DoorSettings
from services.pledges.app import create_app as pledges_app
from services.reporting.engine.withholding import TextMask
from services.units.app import create_app as units_app
from tests.support.paths import ROOT
from thidua.clock import format_ms, to_ms
from thidua.contracts import CONTRACTS, SERVICES
from thidua.contracts.envelope import Envelope
from thidua.log import Names, read_entry, write_recorded, write_refused, write_schema_refusal
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, SigningKey, parse_jws, sign
from thidua_server.service.app import ServiceSettings
from thidua_server.service.stream_reader import FOLLOW

Json = dict[str, Any]

DOCUMENT_PATH: Final = ROOT / "services/common/asyncapi.json"
_DATA_PREFIX: Final = "data."
NAMES: Final = Names()
ORIGIN: Final = "sandbox/border-2020"
RX_MS: Final = 1_584_669_600_123
KEY: Final = SigningKey(Algorithm.EDDSA, Ed25519PrivateKey.from_private_bytes(bytes(32)))
"""The fixed, non-secret key (32 zero bytes) that signs the example event, so that the output is reproducible."""
JWS: Final = sign(
    json.dumps(
        {
            "specversion": "1.0",
            "id": "giao-uoc-2020-LCA",
            "source": "/units/LCA",
            "type": "thidua.pledges.pledge-signed.v1",
            "subject": "BVHTTDL/BGPB/2020",
            "time": "2020-03-20T09:00:00+07:00",
            "datacontenttype": "application/json",
            "aud": ORIGIN,
            "seq": 1,
            "prev": "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU",
            "data": {"unit": "LCA", "version": 1, "signer_role": "Giám đốc"},
        },
        ensure_ascii=False,
        separators=(",", ":"),
    ).encode(),
    KEY,
    "LCA/2020-1",
)
HASH: Final = parse_jws(JWS).hash
_DEADLINE_FACTS: Final = {"deadline": "2020-03-30 00:00", "received": "2020-03-30T01:00:00+07:00"}
_EXAMPLE_ENVELOPE: Final = {
    "hash": HASH,
    "kid": "LCA/2020-1",
    "seq": 1,
    "prev": "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU",
    "id": "giao-uoc-2020-LCA",
    "type": "thidua.pledges.pledge-signed.v1",
    "subject": "BVHTTDL/BGPB/2020",
}

DESCRIPTION: Final = (
    "Sự kiện đã ký đi vào qua cổng, được dịch vụ xét và ghi vào nhật ký; hệ thống nhận đọc luồng riêng của mình. / "
    "Signed events enter through the door, are judged by the service that owns their type, and are stored in the log. "
    "All streams are Redis Streams. A publisher writes to the channel `in` and reads `receipts`, and a subscriber reads "
    "`events` with a consumer group. The other channels are internal. Unless a message says otherwise, it is the fields "
    "of one stream entry. Over HTTP, POST /v1/events accepts the same JWS, and GET /v1/feed returns the same CloudEvents."
)
SERVER_DESCRIPTION: Final = (
    "Redis ≥ 6.2 or Valkey; the address is the deployment's (THIDUA_REDIS_URL)."
)

_CHANNELS: Final = {
    "in": (
        NAMES.incoming("{publisher}"),
        "A publisher's own stream: add one entry for each signed event, under any id. Entries are read in order and then trimmed.",
        ("event", "faststream-event"),
    ),
    "receipts": (
        NAMES.receipts("{publisher}"),
        "The outcomes of a publisher's latest thousand events. They can also be read from the log.",
        ("receipt", "answer"),
    ),
    "events": (
        NAMES.events("{subscriber}"),
        "A subscriber's copy of the latest accepted and sealed events, in log order. The id is `<epoch>-<position>`, and the message is the JSON in the field `__data__`.",
        tuple(CONTRACTS),
    ),
    "log": (
        NAMES.log,
        "The log: id `<position>-0`, with consecutive positions from 1.",
        ("entry",),
    ),
    "answers": (
        NAMES.answers,
        "Answers to events that did not enter the log, the latest ten thousand.",
        ("answer",),
    ),
} | {
    f"inbox-{service}": (
        NAMES.inbox(service),
        f"The events that {service} has to judge, in order of arrival; written by the door and by wake-ups, trimmed when judged.",
        ("arrival", "wake-up"),
    )
    for service in SERVICES
}
"""The Redis key, description and message names of each channel. Viewers keep this order, so an integrator's come first."""

_INTEGRATOR_OPERATIONS: Final = (
    (
        "publisher",
        "send",
        "in",
        "Publish a signed event.",
        (
            "Either add an entry whose field `e` is the JWS (`XADD KEY * e JWS`), or call FastStream's "
            "`broker.publish(jws, stream=KEY)`, which puts its envelope into the field `__data__`. If an entry has both "
            "fields, `e` is used. The outcome arrives on the channel `receipts`, and `reply_to` is ignored."
        ),
    ),
    (
        "publisher",
        "receive",
        "receipts",
        "Learn whether an event was recorded.",
        "Read without a consumer group, from an id that precedes the publishing, and look for the event's `hash`.",
    ),
    (
        "subscriber",
        "receive",
        "events",
        "Receive the accepted events.",
        (
            "Read with the group that `thidua access subscribe` creates. If an event's `previous` is not the last "
            "`cursor` that you handled, fetch the gap from GET /v1/feed, as `thidua.subscriber.subscribe` does."
        ),
    ),
)
"""The operations of other systems, each with a summary and a description."""

_MANUAL_OPERATIONS: Final = (
    ("door", "receive", "in", "The door reads every registered publisher's stream."),
    ("archive", "send", "events", "Each accepted event, once it is sealed."),
    ("door", "send", "receipts", "The door reports the events that it rejected."),
    *(("door", "send", f"inbox-{service}", "Admission, and wake-ups.") for service in SERVICES),
    *((service, "send", f"inbox-{service}", "Wake-ups at deadlines.") for service in SERVICES),
    *((service, "send", "log", "Judged batches, in one atomic append.") for service in SERVICES),
    *((service, "send", "receipts", "With each append.") for service in SERVICES),
    *((service, "send", "answers", "Events that could not enter the log.") for service in SERVICES),
)
"""The operations that FastStream cannot derive: writes by Lua scripts and reads of future publishers' streams."""


class ReleasedSchemaNames(GenerateJsonSchema):
    """A generator that keeps the published names of the two schemas called ``Finding``, which contain a module's name."""

    @override
    def normalize_name(self, name: str) -> str:
        released = name.replace("topics.scoring.", "units.").replace(
            "topics.nominations.", "ballots."
        )
        return super().normalize_name(released)


def build_asyncapi_document() -> Json:
    """Build the combined AsyncAPI document of all processes. The result is deterministic."""
    specs = {name: _asyncapi_spec_of_process(broker) for name, broker in _create_brokers().items()}
    operations = [
        *(
            operation
            for name, spec in specs.items()
            for operation in _reader_operations(name, spec)
        ),
        *_MANUAL_OPERATIONS,
    ]
    external = {
        f"{party}-{action}-{channel}": {
            **_build_operation(action, channel, summary, "integration"),
            "description": description,
        }
        for party, action, channel, summary, description in _INTEGRATOR_OPERATIONS
    }
    internal = {
        f"{process}-{action}-{channel}": _build_operation(action, channel, summary, "internal")
        for process, action, channel, summary in sorted(operations)
    }
    door = specs["door"]
    return {
        "asyncapi": door["asyncapi"],
        "info": door["info"],
        "defaultContentType": door["defaultContentType"],
        "servers": {"redis": {**door["servers"]["development"], "description": SERVER_DESCRIPTION}},
        "channels": {name: _build_channel(*definition) for name, definition in _CHANNELS.items()},
        "operations": external | internal,
        "components": {
            "messages": _build_messages() | _build_outgoing_messages(),
            "schemas": _build_schemas() | _build_outgoing_schemas(),
        },
    }


def asyncapi_json_text() -> str:
    """Return the AsyncAPI document as the JSON text that is committed to the repository."""
    return json.dumps(build_asyncapi_document(), ensure_ascii=False, indent=1) + "\n"


def _create_brokers() -> dict[str, Any]:
    """Create each process's broker as it is configured at run time, without connecting."""
    key = SecretStr(KEY.to_pem().decode())
    deciding = ServiceSettings(origin=ORIGIN, signing_key=key)
    reading = ReportingSettings(
        origin=ORIGIN,
        database_url=SecretStr("sqlite://"),
        signing_key=key,
    )
    return {
        "door": door_app(DoorSettings(origin=ORIGIN)).state.broker,
        "units": units_app(deciding).broker,
        "ballots": ballots_app(BallotsSettings(origin=ORIGIN, signing_key=key)).broker,
        "pledges": pledges_app(deciding).broker,
        "reporting": reporting_app(reading).state.broker,
    }


def _asyncapi_spec_of_process(broker: Any) -> Json:
    """Return the AsyncAPI document that FastStream generates for one process's broker."""
    title = "Thi đua: các luồng sự kiện / the streams"
    generator = AsyncAPI(broker, title=title, version="1", description=DESCRIPTION)
    spec: Json = generator.to_specification().to_jsonable()
    return spec


def _reader_operations(process: str, spec: Json) -> Iterable[tuple[str, str, str, str]]:
    """Yield an operation for each stream reader of a process. Several readers of one stream keep their own names."""
    channel_of = {key: name for name, (key, _, _) in _CHANNELS.items()}
    for title, operation in spec["operations"].items():
        channel = spec["channels"][unquote(operation["channel"]["$ref"].rsplit("/", 1)[-1])]
        # FastStream's own title begins with the stream, and one of ours with the reader's name.
        reader = title.partition(channel["address"])[0].removesuffix(":")
        name = channel_of[channel["address"]]
        yield (
            process if reader in ("", FOLLOW) else reader,
            operation["action"],
            name,
            channel["description"],
        )


def _build_channel(key: str, description: str, messages: tuple[str, ...]) -> Json:
    """
    Build the AsyncAPI channel for a Redis key.

    The key contains a Redis hash tag in braces, and AsyncAPI reads braces as a parameter. The tag is
    therefore replaced with a ``partition`` parameter whose value is the tag.
    """
    parameters: Json = {
        "partition": {
            "description": "Hash tag of the log's partition; its braces belong to the key's name.",
            "default": f"{{{NAMES.partition}}}",
            "examples": [f"{{{NAMES.partition}}}"],
        }
    }
    if "{publisher}" in key:
        parameters["publisher"] = {
            "description": "Code of a unit or an authority that has a registered key.",
            "examples": ["LCA"],
        }
    if "{subscriber}" in key:
        parameters["subscriber"] = {
            "description": "The name given to `thidua access subscribe`.",
            "examples": ["so-noi-vu"],
        }
    return {
        "address": key.replace(f"{{{NAMES.partition}}}", "{partition}"),
        "description": description,
        "servers": [{"$ref": "#/servers/redis"}],
        "messages": {name: {"$ref": f"#/components/messages/{name}"} for name in messages},
        "parameters": parameters,
    }


def _build_operation(action: str, channel: str, summary: str, tag: str) -> Json:
    return {
        "action": action,
        "channel": {"$ref": f"#/channels/{channel}"},
        "summary": summary,
        "tags": [{"name": tag}],
    }


def _build_message(
    title: str, summary: str, fields: Json, *examples: Json, optional: Json | None = None
) -> Json:
    """Build an AsyncAPI message from the required *fields* of a stream entry and any *optional* ones."""
    payload = _object_schema(fields)
    payload["properties"] |= optional or {}
    return {
        "title": title,
        "summary": summary,
        "payload": payload,
        "examples": [{"payload": example} for example in examples],
    }


def _build_messages() -> Json:
    jws = {"$ref": "#/components/schemas/Jws"}
    rx = {"type": "string", "pattern": "^[0-9]+$", "description": "Arrival, ms since 1970."}
    event_hash = {"$ref": "#/components/schemas/EventHash"}
    raw = JWS.encode()
    entries = (
        write_recorded(RX_MS, "pledges/1", raw),
        write_refused(RX_MS, "pledges/1", Code.DEADLINE_PASSED, _DEADLINE_FACTS, raw),
        write_schema_refusal(
            RX_MS, "pledges/1", Code.SCHEMA_INVALID, {"path": "/data/version"}, _EXAMPLE_ENVELOPE
        ),
    )
    expected = {"kid": "LCA/2021-1", "expected_seq": 4, "expected_prev": HASH, "given_seq": 6}
    answer = problem(Code.CHAIN_EXPECTED, expected, event=HASH)
    trace = {
        "traceparent": {
            "type": "string",
            "pattern": "^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$",
            "description": "W3C Trace Context, present if the door has tracing enabled; neither signed nor judged.",
        }
    }
    return {
        "event": _build_message(
            "Sự kiện / event", "One signed event.", {"e": jws}, {"e": JWS}, optional=trace
        ),
        "faststream-event": {
            "title": "Sự kiện gửi bằng FastStream / event sent with FastStream",
            "summary": "One signed event, as the body of FastStream's binary envelope in the field `__data__`.",
            "contentType": "text/plain",
            "payload": jws,
            "examples": [{"payload": JWS}],
        },
        "arrival": _build_message(
            "Sự kiện đến / arrival",
            "An event that the door admitted, with its arrival time.",
            {"rx": rx, "jws": jws},
            {"rx": str(RX_MS), "jws": JWS},
            optional=trace,
        ),
        "wake-up": _build_message(
            "Đến hạn / wake-up",
            "Something is due for this subject; the message is unsigned, and a duplicate has no effect.",
            {"rx": rx, "wake": {"type": "string", "description": "The subject."}},
            {"rx": str(RX_MS), "wake": "BVHTTDL/BGPB/2020"},
        ),
        "entry": _build_message(
            "Mục nhật ký / entry",
            "One position of the log; the bytes of `e` are what is hashed.",
            {"e": _json_string_schema("Entry")},
            *({"e": entry.decode()} for entry in entries),
        ),
        "receipt": _build_message(
            "Biên nhận / receipt",
            "The event is stored in the log, recorded or refused.",
            {
                "hash": event_hash,
                "position": {"type": "string", "pattern": "^[0-9]+$"},
                "outcome": {"enum": ["recorded", "refused"]},
                "code": {
                    "type": "string",
                    "description": "The refusal's code; empty when recorded.",
                },
            },
            {"hash": HASH, "position": "131", "outcome": "recorded", "code": ""},
        ),
        "answer": _build_message(
            "Trả lời / answer",
            "The event did not enter the log: the problem document that a request would get; all codes are listed at /v1/refusals.",
            {"hash": event_hash, "answer": _json_string_schema("Answer")},
            {"hash": HASH, "answer": json.dumps(answer, ensure_ascii=False)},
        ),
    }


def _build_outgoing_messages() -> Json:
    """Build one message for each event type that subscribers receive, with the catalogue's words and example."""
    messages = {}
    for name, contract in CONTRACTS.items():
        data = {"$ref": f"#/components/schemas/{_DATA_PREFIX}{contract.data.__name__}"}
        own = {"type": "object", "properties": {"type": {"const": name}, "data": data}}
        listed = summarize_event_type(name)
        messages[name] = {
            "name": name,
            "title": f"{listed['name_vi']} / {name.removeprefix('thidua.')}",
            "summary": listed["says"],
            "contentType": "application/cloudevents+json",
            "payload": {"allOf": [{"$ref": "#/components/schemas/OutgoingEvent"}, own]},
            "examples": [{"payload": _delivered_example(name)}],
        }
    return messages


class _ExampleMemberships:
    """The memberships of the example year, in which every event about the whole cluster concerns the same units."""

    UNITS: Final = ("CBG", "DBN", "HGI", "LCA", "LCH", "LSN", "SLA")

    def members(self, authority: str, cluster: str | None, day: date) -> Iterable[str]:
        return self.UNITS

    def audience(self, cycle: str, event: str, day: date) -> Iterable[str]:
        return self.UNITS

    def key_owner(self, kid: str) -> str | None:
        return None


def _delivered_example(wire_type: str) -> Json:
    """Return the catalogue's example of a type as the archive would deliver it, at an invented position."""
    event = example_events()[wire_type]
    jws = sign(json.dumps(event, ensure_ascii=False).encode(), KEY, "example")
    arrival = to_ms(datetime.fromisoformat(event["time"]))
    raw = write_recorded(arrival, f"{CONTRACTS[wire_type].service}/1", jws.encode())
    delivered = outgoing_event(
        read_entry(131, raw),
        cursor="131-5d1c6b7a90e2f348",
        previous="130-c47e09ab21f6d583",
        memberships=_ExampleMemberships(),
        mask=TextMask(),
    )
    document: Json = json.loads(delivered.json)
    return document


def _build_outgoing_schemas() -> Json:
    """Build the schemas of the attributes of an outgoing event, and of the data of every event type."""
    _, data = models_json_schema(
        [(contract.data, "validation") for contract in CONTRACTS.values()],
        ref_template=f"#/components/schemas/{_DATA_PREFIX}{{model}}",
        schema_generator=ReleasedSchemaNames,
    )
    text, instant = {"type": "string"}, {"type": "string", "format": "date-time"}
    cursor = {"type": "string", "pattern": f"^{CURSOR.pattern}$"}
    event_hash = {"$ref": "#/components/schemas/EventHash"}
    event = _object_schema(
        {
            "specversion": {"const": "1.0"},
            "id": text,
            "source": text | {"description": "The signer."},
            "type": text,
            "subject": text,
            "time": instant,
            "datacontenttype": {"const": "application/json"},
            "position": {"type": "integer", "minimum": 1},
            "cursor": cursor | {"description": "Identifies the log up to this position."},
            "previous": cursor | {"description": "The cursor of the preceding accepted event."},
            "eventhash": event_hash,
            "recordedtime": instant | {"description": "The arrival time."},
            "authority": text,
            "data": {"type": "object"},
        }
    )
    event["properties"] |= {
        "cluster": text | {"description": "`<authority>/<cluster>`"},
        "units": text | {"description": "The codes of the units concerned, separated by spaces."},
        "cause": event_hash,
        "correction": text | {"description": "The reason, if the event corrects an earlier one."},
        "onbehalfof": text | {"description": "The unit whose paper the signer recorded."},
        "document": text,
        "stated": {"type": "string", "format": "date"},
        "withheld": {"const": True, "description": "Some free text is masked."},
    }
    event["additionalProperties"] = True
    contracts = {f"{_DATA_PREFIX}{name}": schema for name, schema in data["$defs"].items()}
    return {"OutgoingEvent": event, **contracts}


def _json_string_schema(schema: str) -> Json:
    """Return the schema of a string that contains JSON matching one of this document's schemas."""
    return {
        "type": "string",
        "contentMediaType": "application/json",
        "description": f"JSON text, see #/components/schemas/{schema}.",
    }


def _build_schemas() -> Json:
    envelope = Envelope.model_json_schema(ref_template="#/components/schemas/{model}")
    nested = envelope.pop("$defs")
    types = {
        name: [str(role) for role in contract.data.ROLES] for name, contract in CONTRACTS.items()
    }
    envelope["properties"]["type"] = {"type": "string", "enum": list(types)}
    envelope["x-published-by"] = types
    code = {"type": "string", "pattern": "^[A-Z_]+$"}
    facts = {
        "type": "object",
        "description": "Machine-readable details, by name; never values that failed schema validation.",
    }
    refused = _object_schema({"code": code, "facts": facts})
    head = {
        "v": {"const": 1},
        "rx": {"type": "string", "format": "date-time", "examples": [format_ms(RX_MS)]},
        "by": {"type": "string", "pattern": "^[a-z]{2,20}/[0-9]{1,4}$"},
    }
    said = _object_schema(
        {name: {"type": "integer" if name == "seq" else "string"} for name in _EXAMPLE_ENVELOPE}
    )
    jws = {"$ref": "#/components/schemas/Jws"}
    return {
        "Jws": {
            "type": "string",
            "pattern": r"^[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+$",
            "description": "Compact JWS (RFC 7515) with the header fields alg, kid and typ `thidua-event+jws`; its "
            "payload is an Event.",
            "examples": [JWS],
        },
        "Event": envelope,
        **nested,
        "EventHash": {
            "type": "string",
            "pattern": "^[A-Za-z0-9_-]{43}$",
            "description": "SHA-256 of the JWS signing input `header.payload`, base64url.",
            "examples": [HASH],
        },
        "Entry": {
            "description": "A recorded event, an event refused by a rule, or an event that failed schema validation (stored without its values).",
            "oneOf": [
                _object_schema({**head, "jws": jws}),
                _object_schema({**head, "refused": refused, "jws": jws}),
                _object_schema({**head, "refused": refused, "said": said}),
            ],
        },
        "Answer": {
            "type": "object",
            "required": ["code"],
            "properties": {"code": code, "facts": facts},
        },
    }


def _object_schema(properties: Json) -> Json:
    return {
        "type": "object",
        "required": list(properties),
        "properties": properties,
        "additionalProperties": False,
    }


if __name__ == "__main__":
    DOCUMENT_PATH.write_text(asyncapi_json_text(), encoding="utf-8")
