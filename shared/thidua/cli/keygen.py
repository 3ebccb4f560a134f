"""``thidua keygen``: generation of a publisher's key pair."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import note
from thidua.cli.keys import write_key
from thidua.client.identity import of_form
from thidua.client.key_request import KeyRequest
from thidua.client.receipts import DOOR
from thidua.deciding.log_index import service_source
from thidua.signing import Algorithm, SigningKey, possession_proof


def keygen(
    path: Annotated[
        Path,
        typer.Argument(help="New file for the private key; an existing one is never overwritten."),
    ],
    kid: Annotated[
        str, typer.Option(help="The key's name, such as LCA/2021-1; it can never be reused.")
    ],
    origin: Annotated[str, typer.Option(help="The log the key is for.")],
    alg: Annotated[
        Algorithm | None,
        typer.Option(help="Default: ES256, which works on every platform; EdDSA for the door."),
    ] = None,
    owner: Annotated[
        str | None,
        typer.Option(
            help="The key's owner, such as /units/LCA. Also prints the line for thidua key register."
        ),
    ] = None,
) -> None:
    """
    Tạo khóa ký. / Generate a signing key.

    Prints what the authority needs to register it: the public key and the proof of possession.
    """
    of_form("kid", kid)
    of_form("origin", origin)
    is_for_door = owner == service_source(DOOR)
    if is_for_door and alg not in (None, Algorithm.EDDSA):
        note(
            "Các chương trình mẫu chỉ kiểm được biên nhận của khóa EdDSA. / "
            "The sample programs can check only the receipts of an EdDSA key."
        )
    key = SigningKey.generate(alg or (Algorithm.EDDSA if is_for_door else Algorithm.ES256))
    request_fields = {}
    if owner is not None:
        of_form("source", owner)
        request = KeyRequest.of(key, origin=origin, owner=owner, kid=kid)
        request_fields = {"line": request.line, "check_code": request.check_code}
    write_key(path, key)
    output = {
        "kid": kid,
        "alg": key.verifying_key.alg.value,
        "spki": key.verifying_key.spki,
        "proof": possession_proof(key, origin, kid),
        **request_fields,
    }
    typer.echo(json.dumps(output, indent=1))
