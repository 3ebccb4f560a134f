"""A real S3 server for tests: the SeaweedFS that ``make servers`` installs."""

import json
import secrets
import signal
import subprocess
import sys
import time
from contextlib import closing, suppress
from pathlib import Path
from typing import Self

from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from botocore.session import Session

from tests.support.servers import ServerMissingError
from thidua_server.service.embedded_redis import LOOPBACK, START_SECONDS, NotStartedError, free_port

BUCKET = "thidua"
ACCESS_KEY = "tests"
_COMPONENTS = ("s3", "master", "volume", "filer")


class S3Server:
    """
    A single-node SeaweedFS with one bucket and one account, which keeps its data in *folder*.

    It listens on *host* only. Its eight ports are free ones, or the consecutive ports from *first_port*, the
    first of which serves S3. As a context manager, it is started on entry and stopped on exit. Starting
    takes about 18 s, nearly all of it idle.
    """

    def __init__(self, folder: Path, host: str = LOOPBACK, first_port: int | None = None) -> None:
        self.folder = folder
        self.host = host
        self.secret_key = secrets.token_hex(16)
        self.process: subprocess.Popen[bytes] | None = None
        options = [f"{name}.{kind}" for name in _COMPONENTS for kind in ("port", "port.grpc")]
        self._ports = {
            option: free_port() if first_port is None else first_port + offset
            for offset, option in enumerate(options)
        }
        self.port = self._ports["s3.port"]

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def url(self, folder: str = "log") -> str:
        """Return the URL of a folder in the bucket, with the keys, as ``THIDUA_COMMIT_POINT_URL`` takes it."""
        return f"http://{ACCESS_KEY}:{self.secret_key}@{self.host}:{self.port}/{BUCKET}/{folder}"

    def start(self) -> None:
        """Start the server, with its earlier data if it has any, and wait until the bucket accepts writes."""
        program = Path(sys.prefix, "servers", "seaweedfs", "bin", "weed")
        if not program.is_file():
            raise ServerMissingError("SeaweedFS", "make servers")
        self.folder.mkdir(parents=True, exist_ok=True)
        credentials = [{"accessKey": ACCESS_KEY, "secretKey": self.secret_key}]
        identity = {"name": ACCESS_KEY, "credentials": credentials, "actions": ["Admin"]}
        (self.folder / "identities.json").write_text(json.dumps({"identities": [identity]}))
        options = {
            **self._ports,
            "dir": self.folder,
            "ip": self.host,
            "ip.bind": self.host,
            "master.telemetry": "false",
            "master.peers": "none",
            "master.volumeSizeLimitMB": 1024,
            "volume.max": 32,
            "volume.minFreeSpace": "100MiB",
            "filer.localSocket": "filer.sock",
            "s3": "true",
            "s3.config": "identities.json",
            "s3.localSocket": "s3.sock",
            "s3.iam": "false",
            "s3.port.iceberg": 0,
        }
        arguments = [f"-{name}={value}" for name, value in options.items()]
        log = self.folder / "server.log"
        with log.open("ab") as output:
            # A fresh environment keeps the user's proxies, AWS keys and SeaweedFS settings out.
            self.process = subprocess.Popen(
                [program, "-logtostderr", "server", *arguments],
                cwd=self.folder,
                env={"HOME": str(self.folder), "TMPDIR": str(self.folder)},
                stdout=output,
                stderr=subprocess.STDOUT,
            )
        if not self._wait_until_writable():
            code = self.process.poll()
            self.stop()
            raise NotStartedError("SeaweedFS", log, code)

    def stop(self) -> None:
        """Kill the server, whose orderly shutdown takes many seconds. Acknowledged objects survive."""
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            for name in _COMPONENTS:
                # No option moves these sockets, so two servers on one machine need different ports.
                port = self._ports[f"{name}.port.grpc"]
                Path(f"/tmp/seaweedfs-{name}-grpc-{port}.sock").unlink(missing_ok=True)

    def restart(self) -> None:
        self.stop()
        self.start()

    def freeze(self) -> None:
        """Suspend the server: connections are still accepted, but nothing is answered."""
        self.process.send_signal(signal.SIGSTOP)

    def wake(self) -> None:
        self.process.send_signal(signal.SIGCONT)

    def _wait_until_writable(self) -> bool:
        client = Session().create_client(
            "s3",
            endpoint_url=f"http://{self.host}:{self.port}",
            aws_access_key_id=ACCESS_KEY,
            aws_secret_access_key=self.secret_key,
            region_name="us-east-1",
            config=Config(
                read_timeout=30,
                proxies={},
                retries={"total_max_attempts": 1},
                request_checksum_calculation="when_required",
            ),
        )
        deadline = time.monotonic() + START_SECONDS
        with closing(client):
            while time.monotonic() < deadline and self.process.poll() is None:
                try:
                    with suppress(ClientError):  # The bucket exists after a restart.
                        client.create_bucket(Bucket=BUCKET)
                    # A new server accepts one write, and holds the next until it has run for 15 s.
                    for content in (b"first", b"second"):
                        client.put_object(Bucket=BUCKET, Key="ready", Body=content)
                    client.delete_object(Bucket=BUCKET, Key="ready")
                except BotoCoreError, ClientError:
                    time.sleep(0.1)
                else:
                    return True
        return False
