"""A file that a command misses is named, also where the library that missed it does not."""

import pytest

from thidua.cli.answers import MachineFaultError
from thidua.client.door_client import DoorClient


def test_a_missing_file_of_trusted_certificates_is_named(monkeypatch, tmp_path):
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "gone.pem"))

    with pytest.raises(FileNotFoundError) as missed:
        DoorClient("https://127.0.0.1:1")

    assert f"SSL_CERT_FILE={tmp_path}/gone.pem" in str(MachineFaultError(missed.value))
