"""Authorization of evidence uploads and downloads, based on the key's owner and the cluster membership in the log."""

from collections.abc import Sequence

from services.door.admission import NotAdmittedError
from services.door.statements import verify_signed_request
from thidua.client.evidence import DownloadStatement, RequestStatement, UploadStatement, name_fault
from thidua.clock import WallClock, from_ms, local_day
from thidua.contracts.units import EvidenceDeleted
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.file_access import is_member_for_files
lazy from services.door.door import Door
lazy from services.door.drafts import DraftStore
lazy from services.door.evidence.announcer import EvidenceEventPublisher
lazy from services.door.evidence.store import FileUsageRecord


class EvidenceAuthorizer:
    """The access checks for evidence requests. A failed check raises :class:`NotAdmittedError`."""

    def __init__(
        self, door: Door, clock: WallClock, announcer: EvidenceEventPublisher, drafts: DraftStore
    ) -> None:
        self._drafts = drafts
        self._announcer = announcer
        self._door = door
        self._clock = clock

    async def authorize_upload(self, header: str | None) -> UploadStatement:
        """
        Authorize an upload and return the signed statement that describes the file.

        A unit may upload its own files for a cycle (year) of its cluster. An authority may upload files for
        the cycles that it runs.
        """
        statement, key = await verify_signed_request(
            self._door, self._clock, header, UploadStatement
        )
        owner = key.owner
        is_authority = owner == f"/authorities/{statement.subject.partition('/')[0]}"
        if owner != f"/{'authorities' if is_authority else 'units'}/{statement.unit}":
            facts: dict[str, object] = {
                "given": owner,
                "expected": Phrase.UNIT_SOURCE(statement.unit),
                "path": "Authorization/unit",
            }
            raise NotAdmittedError(Code.SOURCE_WRONG, facts)
        if name_error := name_fault(statement.name):
            facts = {
                "path": "Authorization/name",
                "expected": name_error,
                "given": Shape.ANOTHER_NAME,
            }
            raise NotAdmittedError(Code.UPLOAD_INVALID, facts)
        if not is_authority and not self._is_member(statement.unit, statement.subject):
            facts = {"unit": statement.unit, "subject": statement.subject}
            raise NotAdmittedError(Code.UPLOAD_FORBIDDEN, facts)
        if self._announcer.is_taken_down(statement.subject, statement.hash):
            raise NotAdmittedError(Code.EVIDENCE_TAKEN_DOWN)
        return statement

    async def authorize_download(
        self, header: str | None, sha256: str, uses: Sequence[FileUsageRecord]
    ) -> None:
        """
        Raise an error unless the requester may download the file.

        The file's owner may download it. Once a recorded event cites it, so may the other members of the
        owner's cluster and the cluster's authority.
        """
        statement, key = await verify_signed_request(
            self._door, self._clock, header, DownloadStatement
        )
        if statement.hash != sha256:
            facts: dict[str, object] = {
                "path": "Authorization/hash",
                "expected": sha256,
                "given": statement.hash,
            }
            raise NotAdmittedError(Code.UPLOAD_INVALID, facts)
        await self._announcer.read_new_entries()
        uses = [use for use in uses if not self._announcer.must_file_be_deleted(use)]
        if not uses:
            raise NotAdmittedError(Code.NOT_FOUND, {"given": sha256})
        _, kind, code = key.owner.split("/")
        for use in uses:
            if key.owner == _owner_source_uri(use):
                return
            if not self._announcer.cited.is_cited(use):
                continue
            if kind == "authorities" and code == use.subject.partition("/")[0]:
                return
            if kind == "units" and self._is_member(code, use.subject):
                return
        raise NotAdmittedError(Code.EVIDENCE_FORBIDDEN, {"given": key.owner})

    async def authorize_deletion(
        self, header: str | None, sha256: str, uses: Sequence[FileUsageRecord]
    ) -> list[FileUsageRecord]:
        """Return the requester's uploads of a file that no event or draft cites; raise an error if there are none."""
        statement, key = await verify_signed_request(
            self._door, self._clock, header, RequestStatement
        )
        expected = f"DELETE /v1/evidence/{sha256}"
        if statement.request != expected:
            facts: dict[str, object] = {
                "path": "Authorization/request",
                "given": statement.request,
                "expected": expected,
            }
            raise NotAdmittedError(Code.REQUEST_INVALID, facts)
        await self._announcer.read_new_entries()
        own = [use for use in uses if key.owner == _owner_source_uri(use)]
        if not own:
            raise NotAdmittedError(Code.NOT_FOUND, {"given": sha256})
        uncited = [use for use in own if not self._announcer.cited.is_cited(use)]
        if not uncited or self._door.registries.judge_version("units") < EvidenceDeleted.SINCE:
            raise NotAdmittedError(Code.EVIDENCE_KEPT)
        if await self._drafts.is_file_in_use(key.owner, sha256):
            raise NotAdmittedError(Code.EVIDENCE_IN_DRAFT)
        return uncited

    def _is_member(self, unit: str, subject: str) -> bool:
        registry = self._door.registries.registry(subject.partition("/")[0])
        now_ms = self._door.recent.clock_ms if self._door.sandbox else self._clock.now_ms()
        if registry is None:
            return False
        return is_member_for_files(registry, subject, unit, local_day(from_ms(now_ms)))


def _owner_source_uri(use: FileUsageRecord) -> str:
    is_authority = use.unit == use.subject.partition("/")[0]
    return f"/{'authorities' if is_authority else 'units'}/{use.unit}"
