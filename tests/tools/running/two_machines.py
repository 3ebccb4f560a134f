"""An office whose ``thidua serve`` has a second place, and what it does there."""

import hashlib
import secrets
import shutil
from base64 import urlsafe_b64encode
from contextlib import suppress

import httpx

from tests.support.waiting import PATIENCE, wait_until
from tests.tools.backing_up.houses import CYCLE
from tests.tools.running.recovery import record, root_publisher
from tests.tools.running.reporting_year import THIS_RELEASE, prepare_year, unit_of
from tests.tools.running.running import succeeded, thidua
from thidua.client.uploads import EvidenceClient


def go_live(served, place, keys, until="pledge-signed"):
    """Give a members-only log with an open year its second place, after its keys were copied. Return the commit point."""
    prepare_year(THIS_RELEASE, served, until)
    (served.data / "settings.env").write_text("THIDUA_BACKUP_RESERVE=0\nTHIDUA_ACCESS=members\n")
    succeeded(served.admin("backups", "copy-keys", "--plain-keys", "--same-disk", keys))
    succeeded(served.admin("second-place", place))
    served.start()
    [folder] = (place / "commit-point").iterdir()
    return folder


def wait_until_serving(served, token):
    def answers():
        with suppress(httpx.TransportError):
            return (
                read(served, token, "/v1/units").is_success
                and read(served, token, "/v1/status").is_success
            )
        return False

    wait_until(answers, served.output)


def lose(served):
    """Destroy the machine without any warning to its processes."""
    served.kill_all()
    shutil.rmtree(served.data)


def recover(served, *arguments, typed=""):
    return thidua("recover", *arguments, "--data", served.data, typed=typed, THIDUA_LANGUAGE="en")


def issue_token(served, authority=None):
    """Return a new read token, and a function that revokes it and returns that event's position."""
    authority = authority or root_publisher(served)
    token = f"thidua-read-{secrets.token_urlsafe(32)}"
    digest = urlsafe_b64encode(hashlib.sha256(token.encode()).digest()).rstrip(b"=").decode()
    data = {"digest": digest, "name": "Thanh tra", "purpose": "auditor"}
    record(served.url, authority, "read-token-issued.v1", data)
    wait_until(lambda: read(served, token, "/v1/units").is_success, "the token")
    return token, lambda: record(served.url, authority, "read-token-revoked.v1", {"digest": digest})


def read(served, token, path):
    return httpx.get(served.url + path, headers={"thidua-access": token}, timeout=PATIENCE)


def report_with_file(served, content):
    """Upload a file as the unit SOA, cite it in a report, and return the report's position."""
    unit = unit_of(served)
    path = served.folder / "bao-cao.pdf"
    path.write_bytes(content)
    EvidenceClient(served.url, unit.origin, unit.kid, unit.key).put(path, unit="SOA", subject=CYCLE)
    cited = {"sha256": hashlib.sha256(content).hexdigest(), "bytes": len(content)}
    data = {"unit": "SOA", "kind": "half-year", "evidence": [cited | {"name": path.name}]}
    return record(served.url, unit, "report-submitted.v1", data, CYCLE)


def stored_files(served):
    return {path.read_bytes() for path in (served.data / "evidence").glob("files/*/*")}
