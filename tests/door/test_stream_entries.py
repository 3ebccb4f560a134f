"""The door finds the JWS in whatever FastStream writes, and answers everything else with a refusal."""

import asyncio
import json
import struct
from contextlib import suppress

import pytest
from faststream.redis.parser import BinaryMessageFormatV1
from hypothesis import given
from hypothesis import strategies as st

from services.door.admission import NotAdmittedError, parse_token
from services.door.responses import problem_details
from services.door.stream_entries import MAX_HEADER_BYTES, read_stream_event
from thidua.refusals import Code
from thidua.signing.jws import MAX_TOKEN_BYTES

JWS = "eyJh.eyJi.c2ln"
TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"


def binary(body, **headers):
    encoding = BinaryMessageFormatV1.encode(
        message=body, reply_to=None, headers=headers, correlation_id="1"
    )
    # asyncio.run would unset the event loop that the async tests share.
    with asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner:
        return runner.run(encoding)


def legacy(body, **headers):
    return json.dumps({"data": body, "headers": headers}).encode()


def read(envelope):
    return read_stream_event({b"__data__": envelope})


def refusal(fields):
    with pytest.raises(NotAdmittedError) as raised:
        parse_token(read_stream_event(fields).token)
    return problem_details(raised.value)


WHOLE = binary(JWS, traceparent=TRACE)


def with_offsets(headers_start, body_start):
    return WHOLE[:10] + struct.pack(">II", headers_start, body_start) + WHOLE[18:]


@pytest.mark.parametrize(
    "envelope",
    [
        binary(JWS),
        binary(JWS.encode()),
        binary(json.dumps(JWS)),
        binary(JWS, unit="Sở Văn hóa Lào Cai", other="x"),
        binary(JWS, other=b"\xff\xfe"),
        legacy(JWS),
        legacy(json.dumps(JWS)),
        json.dumps({"data": JWS, "headers": 7}).encode(),
        JWS.encode(),
    ],
)
def test_the_jws_is_found_in_every_form_that_faststream_reads(envelope):
    assert read(envelope) == (JWS.encode(), b"")


@pytest.mark.parametrize("wrap", [binary, legacy])
def test_the_trace_continues_from_the_envelopes_header(wrap):
    assert read(wrap(JWS, traceparent=TRACE)).traceparent == TRACE.encode()


@pytest.mark.parametrize("token", [b"a.b.c", b""])
@pytest.mark.parametrize("envelope", [WHOLE, WHOLE[:12]])
def test_the_field_e_wins_and_the_envelope_is_then_not_read(token, envelope):
    assert read_stream_event({b"__data__": envelope, b"e": token}) == (token, b"")


def test_an_entry_with_neither_field_is_told_both_names():
    answer = refusal({b"jws": JWS.encode()})
    assert answer["code"] == Code.JWS_MALFORMED
    assert "field e," in answer["detail_en"]
    assert "field __data__" in answer["detail_en"]
    assert "trường __data__" in answer["detail_vi"]


@pytest.mark.parametrize(
    ("envelope", "reason"),
    [
        (WHOLE[:12], "cut short"),
        (WHOLE[:30], "cut short"),
        (with_offsets(18, 19), "damaged"),
        (with_offsets(18, 2**32 - 1), "damaged"),
        (with_offsets(0, 20), "damaged"),
        (WHOLE[:9] + b"\x02" + WHOLE[10:], "unknown version 2"),
        (legacy(JWS)[:-1], "cut short"),
        (b'{"data": "\xff"}', "damaged"),
        (b'{"data":' + b"[" * 60_000, "damaged"),
        (b'{"data": {"unit": "LCA"}}', "not signed"),
        (binary({"unit": "LCA"}), "not signed"),
    ],
    ids=lambda value: repr(value)[:30],
)
def test_an_envelope_without_a_jws_is_told_why(envelope, reason):
    answer = refusal({b"__data__": envelope})
    assert answer["code"] == Code.JWS_MALFORMED
    assert reason in answer["detail_en"]


@pytest.mark.parametrize(("wrap", "framing"), [(binary, 20), (legacy, 0)])
def test_headers_may_have_4_kb_beside_a_jws_of_the_largest_size(wrap, framing):
    body = "a" * MAX_TOKEN_BYTES
    room = MAX_HEADER_BYTES - (len(wrap(JWS, note="")) - len(JWS) - framing)
    assert read(wrap(body, note="x" * room)).token == body.encode()

    answer = refusal({b"__data__": wrap(JWS, note="x" * (room + 1))})
    assert answer["code"] == Code.TOO_LARGE
    assert "4097 bytes of headers" in answer["detail_en"]


@pytest.mark.parametrize("wrap", [binary, legacy])
def test_the_limit_of_a_jws_applies_to_the_body(wrap):
    answer = refusal({b"__data__": wrap("a" * (MAX_TOKEN_BYTES + 1))})
    assert answer["code"] == Code.TOO_LARGE
    assert "64001 bytes" in answer["detail_en"]


def test_a_json_envelope_that_is_too_large_is_not_parsed():
    assert refusal({b"__data__": b"{" * 1_000_000})["code"] == Code.TOO_LARGE


@given(st.sampled_from([WHOLE, legacy(JWS, traceparent=TRACE)]), st.data())
def test_no_damage_raises_anything_but_a_refusal(envelope, data):
    start = data.draw(st.integers(0, len(envelope)))
    end = data.draw(st.integers(start, len(envelope)))
    with suppress(NotAdmittedError):
        event = read(envelope[:start] + data.draw(st.binary(max_size=8)) + envelope[end:])
        assert len(event.traceparent) <= MAX_HEADER_BYTES
