"""
Storage for drafts: events that one person in a unit has prepared and passed to another for signature.

Drafts expire in Redis. They are not part of the log or of any backup; the author still has a copy in the
browser. A draft's id is the id of the event that it becomes, so the log shows whether it has been signed.
"""

import json
from collections.abc import Sequence
from typing import Annotated, Any, Final

from pydantic import BaseModel, ConfigDict, Field, StringConstraints
lazy from redis.asyncio import Redis

from services.door.admission import NotAdmittedError
from thidua.deciding.log_index import id_key
from thidua.refusals import Code
from thidua_server.redis_log.redis_log import Script
from thidua_server.redis_log.replication import ReplicatedRedis
lazy from thidua.log import Names

MAX_DRAFTS: Final = 20
"""The maximum number of drafts per unit or authority."""
MAX_TOTAL_BYTES: Final = 1_000_000
"""
The maximum total size in bytes of one owner's drafts, including their previous versions.

At this limit, a full cluster uses a tenth of Redis's default memory.
"""
RETENTION_DAYS: Final = 90
DRAFT_ID_PATTERN: Final = r"^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$"
_PUT_SCRIPT: Final = Script("drafts.lua", "services.door")
_SHARD_LENGTH: Final = 3
_EXAMPLE: Final = {
    "task": "report-submitted.1f0c22ab",
    "title": "Nộp báo cáo: Báo cáo năm",
    "fields": [["summary", "Hoàn thành 12/12 chỉ tiêu"]],
}

_FORM: Final = r"[a-z-]{3,50}\.[0-9a-f]{8}(\.[A-Z0-9-]{2,16})?"
_YEAR: Final = r"nam(/[A-Z0-9-]{2,16}){2}/[0-9]{4}"

Text = Annotated[str, StringConstraints(max_length=60_000)]
FormField = tuple[Annotated[str, StringConstraints(min_length=1, max_length=200)], Text]
"""The name of a form field and the value entered in it."""


class _DraftModel(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)


class HandedOver(_DraftModel):
    """
    The request body that submits a draft for signature, or returns it to its author with a ``reason``.

    ``task`` identifies a form of the desk, or a year. ``after`` is the version that this one is based on, or 0
    for the first.
    """

    model_config = ConfigDict(json_schema_extra={"example": _EXAMPLE})  # type: ignore[dict-item]

    task: Annotated[str, StringConstraints(pattern=f"^({_FORM}|{_YEAR})$")]
    title: Annotated[str, StringConstraints(min_length=1, max_length=300)]
    fields: Annotated[tuple[FormField, ...], Field(max_length=5000)]
    after: Annotated[int, Field(ge=0, le=2**31)] = 0
    reason: Annotated[str, StringConstraints(min_length=1, max_length=2000)] | None = None


class Draft(_DraftModel):
    """
    A draft event that awaits signature.

    ``by`` is the signing key of the person who submitted or returned the draft, and ``key`` is that key's
    current status. ``before`` holds the form values of the last version that another person saw.
    """

    id: str
    version: int
    task: str
    title: str
    by: str
    key: str = "active"
    at: str
    reason: str | None = None
    fields: tuple[FormField, ...] | None = None
    before: tuple[FormField, ...] | None = None


class DraftStore:
    """The Redis store for the drafts of all units and authorities of one log, shared by all door replicas."""

    def __init__(self, client: Redis, names: Names) -> None:
        self._client: Any = client
        self._names = names

    async def list_pending(self, owner: str) -> list[Draft]:
        """Return the pending drafts of *owner*, newest first, and delete those that have been signed."""
        async with self._client.pipeline(transaction=False) as pipe:
            for slot in self._redis_keys_for_owner(owner):
                pipe.get(slot)
            stored = [_parse_draft(text) for text in await pipe.execute() if text is not None]
            for draft in stored:
                shard, rest = self._event_id_location(owner, draft.id)
                pipe.hexists(shard, rest)
            signed = await pipe.execute()
        for draft, is_signed in zip(stored, signed, strict=True):
            if is_signed:
                await self.delete(owner, draft)
        waiting = [draft for draft, done in zip(stored, signed, strict=True) if not done]
        return sorted(waiting, key=lambda draft: draft.at, reverse=True)

    async def find(self, owner: str, name: str) -> Draft:
        """Return a draft by id, or raise :class:`NotAdmittedError` if it has been signed or does not exist."""
        draft = next((item for item in await self.list_pending(owner) if item.id == name), None)
        if draft is None:
            await self._require_unsigned(owner, name)
            raise NotAdmittedError(Code.NOT_FOUND, {"given": name})
        return draft

    async def is_file_in_use(self, owner: str, sha256: str) -> bool:
        """
        Return whether a draft that awaits signature refers to the file with this hash.

        Drafts that were returned to their author do not count, because they are edited before they are
        signed.
        """
        return any(
            sha256 in value
            for draft in await self.list_pending(owner)
            if draft.reason is None
            for _, value in draft.fields or ()
        )

    async def put(self, owner: str, name: str, submitted: HandedOver, by: str, at: str) -> Draft:
        """Save a new version of a draft, or raise :class:`NotAdmittedError`. *by* is the submitter's signing key."""
        await self._require_unsigned(owner, name)
        last = next((item for item in await self.list_pending(owner) if item.id == name), None)
        if last is not None and self._is_unconfirmed_write(last, submitted, by):
            return await self._store(owner, last, last.version)
        if last is not None and last.version != submitted.after:
            raise _conflict_error(last.by)
        before = None
        if last is not None:
            # If the same key submits twice in a row, nobody else saw the first version, so keep the older
            # one.
            before = last.before if last.by == by else last.fields
        draft = Draft(
            id=name,
            version=submitted.after + 1,
            task=submitted.task,
            title=submitted.title,
            by=by,
            at=at,
            reason=submitted.reason,
            fields=submitted.fields,
            before=before,
        )
        return await self._store(owner, draft, submitted.after)

    async def delete(self, owner: str, draft: Draft) -> None:
        """Delete a draft unless it has been changed since it was read."""
        await self._run_put_script(owner, draft.id, draft.version, "")

    def _is_unconfirmed_write(self, last: Draft, submitted: HandedOver, by: str) -> bool:
        """Return whether a request repeats one that stored *last* and may have failed for lack of a replica."""
        return (
            isinstance(self._client, ReplicatedRedis)
            and (last.version, last.by) == (submitted.after + 1, by)
            and (last.task, last.title, last.reason, last.fields)
            == (submitted.task, submitted.title, submitted.reason, submitted.fields)
        )

    async def _store(self, owner: str, draft: Draft, after: int) -> Draft:
        document = draft.model_dump_json(exclude={"key"}, exclude_none=True)
        text = f"{draft.id} {draft.version}\n{document}"
        match await self._run_put_script(owner, draft.id, after, text):
            case b"changed":
                raise _conflict_error(draft.by)
            case b"full":
                raise NotAdmittedError(Code.DRAFTS_FULL, {"expected": MAX_DRAFTS})
            case _:
                return draft

    async def _run_put_script(self, owner: str, name: str, after: int, text: str) -> Any:
        arguments = (name, after, text, MAX_TOTAL_BYTES, RETENTION_DAYS * 24 * 3600)
        slots = self._redis_keys_for_owner(owner)
        return await _PUT_SCRIPT(self._client, slots, arguments, replicated=True)

    async def _require_unsigned(self, owner: str, name: str) -> None:
        if await self._client.hexists(*self._event_id_location(owner, name)):
            raise NotAdmittedError(Code.DRAFT_SIGNED)

    def _redis_keys_for_owner(self, owner: str) -> Sequence[str]:
        return [self._names.draft(owner.strip("/"), slot) for slot in range(MAX_DRAFTS)]

    def _event_id_location(self, owner: str, name: str) -> tuple[str, str]:
        """Return the Redis key and field that exist once a draft has been signed and written to the log as an event."""
        key = id_key(owner, name)
        return self._names.ids(key[:_SHARD_LENGTH]), key[_SHARD_LENGTH:]


def _parse_draft(text: bytes) -> Draft:
    return Draft.model_validate(json.loads(text.partition(b"\n")[2]))


def _conflict_error(by: str) -> NotAdmittedError:
    return NotAdmittedError(Code.DRAFT_CHANGED, {"kid": by})
