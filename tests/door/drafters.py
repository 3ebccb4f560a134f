"""People who keep drafts at the door."""

import hashlib
import json
from dataclasses import dataclass
from typing import Any, Final

import httpx

from tests.door.stack import DoorStack
from tests.support.clock import unix_time
from thidua.client.door_client import Publisher
from thidua.client.evidence import RequestStatement, say
from thidua.signing import SigningKey

FORM: Final = {
    "task": "report-submitted.1f0c22ab",
    "title": "Nộp báo cáo",
    "fields": [["summary", "12/12"]],
}


@dataclass
class Person:
    """Somebody with a key of a unit, at the door."""

    house: DoorStack
    kid: str
    key: SigningKey

    async def ask(
        self, method: str, name: str = "", document: Any = None, **changed: Any
    ) -> httpx.Response:
        """The answer to a signed request; *changed* members of its statement are other than they should be."""
        path = f"/v1/drafts{'/' if name else ''}{name}"
        body = b"" if document is None else json.dumps(document).encode()
        statement = {
            "aud": self.house.founding.origin,
            "request": f"{method} {path}",
            "hash": hashlib.sha256(body).hexdigest(),
            "exp": unix_time(600),
            **changed,
        }
        said = say(RequestStatement.model_validate(statement), self.key, self.kid)
        return await self.house.http.request(
            method, path, content=body, headers={"authorization": said}
        )

    async def sees(self) -> list[dict[str, Any]]:
        """What waits."""
        answer = await self.ask("GET")
        assert answer.status_code == 200, answer.text
        drafts: list[dict[str, Any]] = answer.json()["drafts"]
        return drafts


def holder(house: DoorStack, publisher: Publisher) -> Person:
    return Person(house, publisher.kid, publisher.key)
