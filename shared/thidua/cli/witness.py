"""``thidua witness``: a server that a province runs to cosign the log's checkpoints; it needs only a key and a folder."""

import time
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.identity import KeyFileError, SettingValueError, read_key
from thidua.errors import ThiduaError
from thidua.language import both, concat
from thidua.signing.keys import Algorithm
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.notes import COSIGNATURE, LOG, NoteKey, NoteSigner
from thidua.tlog.witness import MOST_REQUEST_BYTES, Witness

IDLE_SECONDS = 10

app = typer.Typer(
    help=both("Làm nhân chứng: đồng ký mã xác nhận của sổ.", "Witness the log's checkpoints."),
    no_args_is_help=True,
)

KeyFile = Annotated[
    Path,
    typer.Option(
        help=both(
            "Khóa riêng Ed25519 dạng PEM: thidua keygen --alg EdDSA.",
            "Ed25519 private key, PEM: thidua keygen --alg EdDSA.",
        )
    ),
]
Name = Annotated[
    str,
    typer.Option(
        help=both(
            "Tên nhân chứng: dbn.example.vn/cosigner.",
            "The witness's name: dbn.example.vn/cosigner.",
        )
    ),
]


@app.command("vkey")
@command_help("In khóa công khai để ghi vào chính sách.")
def vkey(key_file: KeyFile, name: Name) -> None:
    """Print the public key to put in policy files."""
    echo(_load_signer(key_file, name).public.vkey)


@app.command("run")
@command_help("Chạy nhân chứng.")
def run(
    key_file: KeyFile,
    name: Name,
    log: Annotated[
        list[str],
        typer.Option(
            help=both(
                "Khóa vkey của sổ, như trên giấy; có thể nêu nhiều lần.",
                "The log's vkey, as on paper; may be repeated.",
            )
        ),
    ],
    home: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục giữ các mã xác nhận đã đồng ký gần nhất.",
                "Folder for the last cosigned checkpoints.",
            )
        ),
    ] = Path("thidua-witness"),
    host: Annotated[
        str, typer.Option(help=both("Địa chỉ nhận kết nối.", "Address to listen on."))
    ] = "127.0.0.1",
    port: Annotated[
        int,
        typer.Option(
            help=both(
                "Cổng nhận kết nối; 0 là tự chọn cổng trống.",
                "Port to listen on; 0 = any free one.",
            )
        ),
    ] = 7390,
) -> None:
    """Run the witness until it is stopped."""
    home.mkdir(parents=True, exist_ok=True)
    keys = [_parse_log_key(line) for line in log]
    if any(key.kind != LOG for key in keys):
        raise typer.BadParameter(
            concat("--log: ", both("cần khóa của sổ", "a log's key is needed"))
        )
    witness = Witness(_load_signer(key_file, name), {key.name: key for key in keys}, home)
    for key in keys:
        witness.seen(key.name)
    server = witness_server(witness, host, port)
    echo(f"{witness.signer.public.vkey} http://{host}:{server.server_address[1]}")
    try:
        server.serve_forever()
    except KeyboardInterrupt:
        server.server_close()


def witness_server(witness: Witness, host: str, port: int) -> ThreadingHTTPServer:
    """Return an HTTP server for *witness* that is bound but not yet serving."""

    class Handler(BaseHTTPRequestHandler):
        timeout = IDLE_SECONDS

        def do_POST(self) -> None:
            length = self.headers.get("content-length", "")
            if self.path != "/add-checkpoint":
                self._respond(HTTPStatus.NOT_FOUND, "POST /add-checkpoint\n")
            elif not length.isdecimal() or int(length[:12]) > MOST_REQUEST_BYTES:
                self._respond(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, f"<= {MOST_REQUEST_BYTES}\n")
            else:
                try:
                    answer = witness.add_checkpoint(
                        self.rfile.read(int(length)), now=int(time.time())
                    )
                except (ThiduaError, OSError) as error:
                    self._respond(
                        HTTPStatus.INTERNAL_SERVER_ERROR,
                        "the witness cannot use its stored state\n",
                    )
                    echo(error, err=True)
                else:
                    self._respond(*answer)

        def _respond(self, status: HTTPStatus, body: str, media: str = "text/plain") -> None:
            raw = body.encode()
            self.send_response(status)
            self.send_header("content-type", media)
            self.send_header("content-length", str(len(raw)))
            self.end_headers()
            self.wfile.write(raw)

        def log_message(self, *_: object) -> None:
            """Suppress the log line for each request."""

    return ThreadingHTTPServer((host, port), Handler)


def _parse_log_key(line: str) -> NoteKey:
    try:
        return NoteKey.parse(line)
    except ArchiveFaultError:
        expected = both("khóa của sổ như trên giấy", "the log's vkey, as on paper")
        raise SettingValueError("log", expected, line) from None


def _load_signer(key_file: Path, name: str) -> NoteSigner:
    key = read_key(key_file)
    if key.verifying_key.alg is not Algorithm.EDDSA:
        raise KeyFileError(
            key_file,
            concat(both("cần", "needed"), f" Ed25519, --alg EdDSA; {key.verifying_key.alg}"),
        )
    return NoteSigner(name, key, COSIGNATURE)
