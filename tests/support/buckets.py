"""Fixtures that provide empty buckets on an in-process imitation of S3."""

import secrets
import threading
from collections.abc import Iterator

import pytest
lazy from moto.s3.responses import S3Response  # slow import that few tests need
lazy from moto.server import ThreadedMotoServer  # slow import that few tests need

from thidua_server.service.bucket import Bucket, BucketAddress
from thidua_server.service.embedded_redis import free_port


@pytest.fixture(scope="session")
def s3_endpoint() -> Iterator[str]:
    """Provide the ``host:port`` of an S3 server."""

    lock, put_object = threading.Lock(), S3Response.put_object

    def put_atomically(response):
        # Moto checks If-None-Match and then stores the object, so two writers could both win. In S3 they cannot.
        with lock:
            return put_object(response)

    port = free_port()
    server = ThreadedMotoServer(ip_address="127.0.0.1", port=port, verbose=False)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(S3Response, "put_object", put_atomically)
        server.start()
        yield f"127.0.0.1:{port}"
        server.stop()


@pytest.fixture
def bucket_url(s3_endpoint: str) -> str:
    """Return the URL, with credentials, of a folder in a new bucket."""
    url = f"http://key:secret@{s3_endpoint}/b-{secrets.token_hex(8)}/kho"
    created = Bucket(BucketAddress.parse(url, "URL"))
    created._client.create_bucket(Bucket=created.address.bucket)
    created.close()
    return url


@pytest.fixture
def bucket(bucket_url: str) -> Iterator[Bucket]:
    """Provide a client for the folder at ``bucket_url``."""
    client = Bucket(BucketAddress.parse(bucket_url, "URL"))
    yield client
    client.close()
