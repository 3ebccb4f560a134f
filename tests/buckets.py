"""Fixtures that provide empty buckets on an in-process imitation of S3."""

from __future__ import annotations

import secrets
from typing import TYPE_CHECKING

import pytest

from thidua.service._bucket import Bucket, BucketAddress
from thidua.service.embedded_redis import free_port

if TYPE_CHECKING:
    from collections.abc import Iterator


@pytest.fixture(scope="session")
def s3_endpoint() -> Iterator[str]:
    """Provide the ``host:port`` of an S3 server."""
    from moto.server import ThreadedMotoServer  # noqa: PLC0415 - slow import that few tests need

    port = free_port()
    server = ThreadedMotoServer(ip_address="127.0.0.1", port=port, verbose=False)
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
