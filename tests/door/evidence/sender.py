"""A test client that uploads evidence over raw HTTP, setting each tus header explicitly."""

import hashlib
from dataclasses import dataclass
from typing import Any

lazy import httpx

from tests.door.stack import CYCLE, DoorStack
from tests.support.clock import unix_time
from tests.support.waiting import until
from thidua.client.evidence import DownloadStatement, RequestStatement, UploadStatement, say

UPLOADS = "/v1/evidence/uploads"
TUS = {"tus-resumable": "1.0.0"}
STORED = "thidua.units.evidence-stored.v2"


@dataclass(slots=True)
class Sender:
    """A client for one unit's requests to the evidence store."""

    house: DoorStack
    unit: str

    def upload_headers(self, content: bytes, **changed: Any) -> dict[str, str]:
        """Return the tus and Authorization headers for uploading *content*, with some statement fields changed."""
        statement = {
            "aud": self.house.founding.origin,
            "unit": self.unit,
            "subject": CYCLE,
            "hash": hashlib.sha256(content).hexdigest(),
            "size": len(content),
            "name": "Báo cáo.pdf",
            "exp": unix_time(600),
            **changed,
        }
        key = self.house.publishers[self.unit]
        return {
            "authorization": say(UploadStatement.model_validate(statement), key.key, key.kid),
            **TUS,
        }

    async def begin(self, content: bytes, **changed: Any) -> httpx.Response:
        """Start an upload."""
        headers = self.upload_headers(content, **changed)
        size = changed.get("size", len(content))
        return await self.house.http.post(UPLOADS, headers={**headers, "upload-length": str(size)})

    async def part(
        self, url: str, content: bytes, offset: int, size: int | None = None, **headers: str
    ) -> httpx.Response:
        """Send one chunk of a file."""
        end = None if size is None else offset + size
        request_headers = {name.replace("_", "-"): value for name, value in headers.items()}
        request_headers = {
            "content-type": "application/offset+octet-stream",
            "upload-offset": str(offset),
            **self.upload_headers(content),
            **request_headers,
        }
        return await self.house.http.patch(
            url, content=content[offset:end], headers=request_headers
        )

    async def put(self, content: bytes, **changed: Any) -> tuple[httpx.Response, str]:
        """Upload a whole file in one chunk and return the response and the upload's URL."""
        created = await self.begin(content, **changed)
        assert created.status_code == 201, created.text
        url = created.headers["location"]
        headers = {
            "content-type": "application/offset+octet-stream",
            "upload-offset": "0",
            **self.upload_headers(content, **changed),
        }
        return await self.house.http.patch(url, content=content, headers=headers), url

    async def offset(self, url: str, content: bytes) -> int:
        """Return the number of bytes that the server has received for an upload."""
        response = await self.house.http.head(url, headers=self.upload_headers(content))
        assert response.status_code == 200
        assert response.headers["cache-control"] == "no-store"
        return int(response.headers["upload-offset"])

    async def becomes(self, url: str, content: bytes, state: str, **changed: Any) -> Any:
        """Wait until an upload reaches *state* and return its status document."""
        status: dict[str, Any] = {}

        async def has_state() -> bool:
            response = await self.house.http.get(
                url, headers=self.upload_headers(content, **changed)
            )
            status.clear()
            status.update(response.json())
            return status.get("state") == state

        await until(has_state, f"not {state}: {status}")
        return status

    async def fetch(self, sha256: str, **changed: Any) -> httpx.Response:
        """Download a file by hash."""
        statement = {
            "aud": self.house.founding.origin,
            "hash": sha256,
            "exp": unix_time(600),
            **changed,
        }
        key = self.house.publishers[self.unit]
        authorization = say(DownloadStatement.model_validate(statement), key.key, key.kid)
        return await self.house.http.get(
            f"/v1/evidence/{sha256}", headers={"authorization": authorization}
        )

    async def delete(self, sha256: str) -> httpx.Response:
        """Ask to delete a file by hash."""
        path, key = f"/v1/evidence/{sha256}", self.house.publishers[self.unit]
        statement = RequestStatement(
            aud=self.house.founding.origin,
            request=f"DELETE {path}",
            hash=hashlib.sha256().hexdigest(),
            exp=unix_time(600),
        )
        headers = {"authorization": say(statement, key.key, key.kid)}
        responses = []

        async def is_answered() -> bool:
            responses.append(await self.house.http.delete(path, headers=headers))
            return responses[-1].status_code != 503

        await until(is_answered, "the store stays busy")
        return responses[-1]

    async def cite(self, content: bytes) -> None:
        """Record a report that cites a file."""
        file = {
            "sha256": hashlib.sha256(content).hexdigest(),
            "bytes": len(content),
            "name": "x.pdf",
        }
        data = {"unit": self.unit, "kind": "half-year", "evidence": [file]}
        jws = self.house.sign(self.unit, "thidua.units.report-submitted.v1", data, subject=CYCLE)
        receipt = (await self.house.send(self.unit, jws)).json()
        assert receipt.get("outcome") == "recorded", receipt
