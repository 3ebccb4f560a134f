"""Request authentication: verifies the signed statement in a request against the keys registered in the log."""

from services.common.access.credentials import CURRENT
from services.common.access.readers import check_client_token, check_unit_active
from services.common.access.statements import check_statement
from services.door.admission import NotAdmittedError
from thidua.client.evidence import (
    DownloadStatement,
    RequestStatement,
    UploadStatement,
    heard,
)
from thidua.clock import WallClock, local_day
from thidua.errors import MalformedError
from thidua.refusals import Code
lazy from services.door.door import Door
lazy from thidua.deciding.registry import Key


async def verify_signed_request[S: (UploadStatement, DownloadStatement, RequestStatement)](
    door: Door, clock: WallClock, header: str | None, kind: type[S]
) -> tuple[S, Key]:
    """
    Verify the signed statement in an ``Authorization`` header and return it with the key that signed it.

    A key that may only prepare drafts is accepted too. Raise :class:`NotAdmittedError` if verification fails.
    """
    credentials = CURRENT.get()
    try:
        statement, jws = heard(credentials.statement or header, kind)
    except MalformedError as error:
        facts: dict[str, object] = {
            "path": error.path,
            "given": error.given,
            "expected": error.expected,
        }
        raise NotAdmittedError(error.code, facts) from None
    if door.registries.find_key(jws.kid) is None:
        await door.log_reader.catch_up()
    key = door.registries.find_key(jws.kid)
    if key is None:
        raise NotAdmittedError(Code.KEY_UNKNOWN, {"kid": jws.kid})
    directory = door.cached_key_directory()
    if denied := (
        check_statement(statement, jws, key, origin=door.origin, now=clock.now_ms() // 1000)
        or check_unit_active(key.owner, directory.registries, local_day(directory.now))
        or check_client_token(key.owner, door.proofs.tokens, credentials.client_token)
    ):
        raise NotAdmittedError(*denied)
    return statement, key
