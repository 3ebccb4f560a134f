"""The bucket client against the habits of other stores: conflicts, throttling, Object Lock and no conditional writes."""

import base64
import hashlib
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler

import pytest

from tests.support.loopback import listening
from thidua_server.service import bucket as bucket_module
from thidua_server.service.bucket import Bucket, BucketAddress, BucketUnavailableError


@contextmanager
def store(refuse):
    """Provide a bucket and the accepted uploads. *refuse* returns a status and a code for the headers, or ``None``."""
    accepted = []

    class Handler(BaseHTTPRequestHandler):
        def do_PUT(self):
            body = self.rfile.read(int(self.headers["content-length"]))
            is_whole = base64.b64decode(self.headers["content-md5"]) == hashlib.md5(body).digest()
            status, code = (refuse(self.headers) or (200, "")) if is_whole else (400, "BadDigest")
            if not code:
                accepted.append(body)
            self.send_response(status)
            self.end_headers()
            self.wfile.write((code and f"<Error><Code>{code}</Code></Error>".encode()) or b"")

    with listening(Handler) as url:
        address = BucketAddress.parse(f"{url.replace('//', '//key:secret@')}/bucket", "URL")
        with closing(Bucket(address)) as bucket:
            yield bucket, accepted


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setattr(bucket_module, "BUSY_DELAYS", (0, 0, 0))
    (tmp_path / "file").write_bytes(b"content")
    return tmp_path / "file"


@pytest.mark.parametrize(
    "busy", [(409, "ConditionalRequestConflict"), (429, "TooManyRequests"), (503, "SlowDown")]
)
def test_a_conflict_or_throttling_is_retried_with_the_whole_content(file, busy):
    answers = iter([busy] * 3)
    with store(lambda _: next(answers, None)) as (bucket, accepted):
        assert bucket.create_from_file("a", file)
    assert accepted == [b"content"]


def test_a_conflict_that_lasts_is_an_error(file):
    with (
        store(lambda _: (409, "ConditionalRequestConflict")) as (bucket, _),
        pytest.raises(BucketUnavailableError, match="ConditionalRequestConflict"),
    ):
        bucket.create("a", b"content")


def test_a_refusal_because_of_the_time_blames_the_clock_and_not_the_key():
    with (
        store(lambda _: (403, "RequestTimeTooSkewed")) as (bucket, _),
        pytest.raises(BucketUnavailableError) as raised,
    ):
        bucket.create("a", b"content")
    assert "clock" in raised.value.remedy


def test_a_file_is_written_to_a_store_without_conditional_writes(file):
    with store(lambda headers: headers["if-none-match"] and (501, "NotImplemented")) as served:
        served[0].write_file("a", file)
    assert served[1] == [b"content"]


def test_a_store_on_this_machine_is_reached_without_the_proxy(monkeypatch):
    with store(lambda _: None) as (proxy, proxied), store(lambda _: None) as (bucket, accepted):
        monkeypatch.setenv("http_proxy", proxy.address.endpoint)
        monkeypatch.setenv("no_proxy", "")
        bucket.create("a", b"content")
    assert (proxied, accepted) == ([], [b"content"])
