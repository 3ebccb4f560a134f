"""The routes that report what the log holds: receipts, the heads of a key's chains and the log's status."""

from contextlib import suppress
from typing import Annotated, Any, Final

from fastapi import APIRouter, Header, Path, Query, Response

from services.door.admission import NotAdmittedError
from services.door.http_responses import encode_json, json_response, response_with_etag
from services.door.openapi import (
    CODE,
    JOSE,
    KID,
    PAGE_RESPONSES,
    RECEIPT_RESPONSES,
    Heads,
    Status,
    problem_responses,
)
from services.door.requests import (
    prefers_signed_receipts,
)
from thidua.refusals import Code, problem
lazy from services.door.door import Door

REFUSED: Final = 422
VARY: Final = {"vary": "Accept, Prefer"}

IfNoneMatch = Annotated[str | None, Header(description="RFC 9110 §13.1.2")]


def receipt_routes(door: Door) -> APIRouter:
    """Build the router for receipts, chain heads and the status."""
    router = APIRouter()

    @router.get(
        "/v1/receipts/{event_hash}",
        summary="Biên nhận / a receipt",
        responses=RECEIPT_RESPONSES,
    )
    async def receipt_of(
        event_hash: str,
        signed: Annotated[
            bool, Query(description="Biên nhận có chữ ký của cổng / signed by the door")
        ] = False,
        original: Annotated[
            bool,
            Query(
                description="Với sự kiện gửi lặp: biên nhận của lần đã ghi / for an exact repeat, the receipt of the recorded event"
            ),
        ] = False,
        accept: Annotated[str | None, Header(description=f"`{JOSE}` = signed")] = None,
        prefer: Annotated[
            str | None, Header(description="`signed` = kèm / adds `signed_receipt`")
        ] = None,
        if_none_match: IfNoneMatch = None,
    ) -> Response:
        """Return an event's outcome by its hash. `signed=true` returns a JWS that `thidua` can verify offline."""
        await door.log_reader.catch_up()
        if original and (receipt := await door.log_reader.original_receipt(event_hash)):
            return json_response(200, receipt)
        if signed or JOSE in (accept or ""):
            token = await door.log_reader.signed_receipt(event_hash)
            if token is not None:
                return response_with_etag(token.encode(), JOSE, if_none_match, VARY)
        result = await door.log_reader.event_outcome(event_hash)
        if result is None:
            await door.log_reader.require_complete_log()
            return json_response(404, problem(Code.RECEIPT_UNKNOWN, {"given": event_hash[:64]}))
        status, document = result
        if status not in (200, REFUSED):
            return json_response(
                status, door.log_reader.attach_arrival_receipts(document, [result])
            )
        if prefers_signed_receipts(prefer) and "position" in document:
            with suppress(NotAdmittedError):
                document["signed_receipt"] = await door.log_reader.signed_receipt(event_hash)
        return response_with_etag(encode_json(document), "application/json", if_none_match, VARY)

    @router.get(
        "/v1/publishers/{code}/receipts",
        summary="Biên nhận của một đơn vị / a publisher's receipts",
        responses=PAGE_RESPONSES,
    )
    async def receipts_of(
        code: Annotated[str, Path(pattern=CODE, examples=["LCA"])],
        after: Annotated[int, Query(ge=0, le=2**53, description="vị trí / a position")] = 0,
        limit: Annotated[int, Query(ge=1, le=200)] = 50,
        if_none_match: IfNoneMatch = None,
    ) -> Response:
        """List the receipts for a publisher's recorded and refused events, in log order."""
        await door.log_reader.catch_up()
        if code not in door.registries.publishers():
            return json_response(404, problem(Code.NOT_FOUND, {"given": code}))
        receipts, last = await door.log_reader.list_publisher_receipts(code, after, limit)
        path = f"/v1/publishers/{code}/receipts"
        next_url = None if last is None else f"{path}?after={last}&limit={limit}"
        links = [f'<{path}?after=0&limit={limit}>; rel="first"']
        if next_url is not None:
            links.append(f'<{next_url}>; rel="next"')
        page = encode_json({"publisher": code, "receipts": receipts, "next": next_url})
        return response_with_etag(
            page, "application/json", if_none_match, {"link": ", ".join(links)}
        )

    @router.get(
        "/v1/keys/{kid:path}/head",
        summary="Đầu chuỗi của khóa / a key's chain heads",
        response_model=Heads,
        # NOT_FOUND also for a name with a line break, which matches no route.
        responses=problem_responses(
            Code.REQUEST_INVALID, Code.NOT_FOUND, Code.SIGN_IN_REQUIRED, Code.BUSY
        ),
    )
    async def head_of(
        kid: Annotated[str, Path(pattern=KID, examples=["LCA/2021-1"])],
        service: Annotated[str | None, Query(pattern="^(units|ballots|pledges)$")] = None,
    ) -> dict[str, Any]:
        """Return the last `seq` and event hash of a key's chain with each service."""
        return await door.log_reader.last_events_signed_by_key(kid, service)

    @router.get(
        "/v1/status",
        summary="Tình trạng / status",
        response_model=Status,
        responses=problem_responses(Code.BUSY),
    )
    async def status() -> dict[str, Any]:
        """Return the log's last position, the state of its write gate, and each consumer's progress."""
        return await door.log_reader.status()

    return router
