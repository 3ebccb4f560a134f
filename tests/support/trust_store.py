"""A faster way for the tests' HTTP clients to use the machine's certificate authorities."""

import os
import ssl
from pathlib import Path


def load_authorities_on_demand() -> None:
    """
    Point this process and its children to the system's folder of certificates instead of its bundle.

    Every httpx client parses the whole bundle when it is created, even for plain HTTP, and the tests create
    thousands of clients. OpenSSL reads the folder only to verify a server. A bundle from elsewhere is kept.
    """
    paths = ssl.get_default_verify_paths()
    if paths.capath is None or not any(Path(paths.capath).glob("*.0")):
        return
    if paths.cafile is None or Path(paths.cafile).resolve().parent == Path(paths.capath).resolve():
        os.environ.pop("SSL_CERT_FILE", None)
        os.environ["SSL_CERT_DIR"] = paths.capath
