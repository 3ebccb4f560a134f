"""Records a members-only installation of ``thidua serve``, with its mail store, backups, keys and commit point."""

import shutil
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from moto.server import ThreadedMotoServer

from services.notifications.address_book import Address, add_address
from services.notifications.letters import welcome_letter
from services.notifications.outbox import enqueue
from services.notifications.store import Store
from tests.support.clock import real_now
from tests.tools.running.running import IDENTITY, Served, succeeded
from thidua_server.service.bucket import Bucket, BucketAddress
from thidua_server.service.embedded_redis import LOOPBACK, free_port

WEBHOOK = """
[endpoints.van-ban]
url = "http://127.0.0.1:{port}/hook"
secrets = ["whsec_{secret}"]
"""


def record_installation(work: Path, target: Path) -> None:
    """Run an installation in *work* and copy what it stores to *target*."""
    # Nothing listens on these two ports, so the mail and the webhook stay pending.
    outgoing = {
        "THIDUA_MAIL_FROM": "so@example.vn",
        "THIDUA_SMTP_URL": f"smtp://{LOOPBACK}:{free_port()}",
        "THIDUA_WEBHOOKS": WEBHOOK.format(port=free_port(), secret="A" * 44),
    }
    with Served(work) as served:
        served.start(*IDENTITY, "--access", "members", **outgoing)
        served.register_unit("LCA")
        _subscribe(served.data / "notifications")
        succeeded(
            served.admin(
                "backup",
                target / "backup",
                "--plain-keys",
                "--same-disk",
                "--keys",
                target / "keys",
            )
        )
        # A scheduled backup leaves out a settings file that seems to hold a password.
        settings = (served.data / "settings.env").read_text(encoding="utf-8")
        (served.data / "settings.env").write_text(f"{settings}# smtp://a:b@example.vn\n", "utf-8")
        succeeded(served.admin("backups", "run"))
        shutil.copytree(
            max((served.data / "backups").glob("2*")), target / "backup-without-settings"
        )
        (served.data / "settings.env").write_text(settings, encoding="utf-8")
        served.process.terminate()
        served.process.wait()
        temporary = shutil.ignore_patterns("logs", "run", "backups", "*.log", "*.lock")
        shutil.copytree(served.data, target / "data", ignore=temporary)

        with _bucket() as (url, bucket):
            served.start(THIDUA_COMMIT_POINT_URL=url)
            served.register_unit("HGI")
            for name in bucket.names():
                (target / "commit-point" / name).parent.mkdir(parents=True, exist_ok=True)
                (target / "commit-point" / name).write_bytes(bucket.read(name))
            served.kill_all()


def _subscribe(folder: Path) -> None:
    address = Address("1", "LCA", "lca@example.vn", "token", "LCA", 0)
    letter = welcome_letter("LCA", "Sở LCA", "Sở LCA")
    with closing(Store(folder)) as store, store.writing() as connection:
        add_address(connection, address)
        enqueue(connection, "welcome", "", letter, real_now(), id=address.id)


@contextmanager
def _bucket() -> Iterator[tuple[str, Bucket]]:
    port = free_port()
    server = ThreadedMotoServer(ip_address=LOOPBACK, port=port, verbose=False)
    server.start()
    url = f"http://key:secret@{LOOPBACK}:{port}/released/kho"
    try:
        with closing(Bucket(BucketAddress.parse(url, "URL"))) as bucket:
            bucket._client.create_bucket(Bucket=bucket.address.bucket)
            yield url, bucket
    finally:
        server.stop()
