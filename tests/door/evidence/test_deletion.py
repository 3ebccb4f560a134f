"""A file is private until it is cited; its owner can delete it until then, and the authority at any time."""

import hashlib
import json
import uuid

import pytest

from services.backups.evidence_copy import evidence_recorded_as_stored
from services.door.evidence.store import FolderStore
from tests.door.drafters import FORM, holder
from tests.door.evidence.files import pdf
from tests.door.evidence.sender import Sender
from tests.door.stack import CYCLE
from tests.support.waiting import until
from thidua.contracts import units as u

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def upload(house, content, *units):
    for unit in units:
        sender = Sender(house, unit)
        _, place = await sender.put(content)
        await sender.becomes(place, content, "recorded")
    return hashlib.sha256(content).hexdigest()


async def statuses(house, sha256):
    return [(await Sender(house, unit).fetch(sha256)).status_code for unit in ("SOA", "SOB", "BNV")]


async def required_in_backups(house):
    entries = [(entry.position, entry.raw) for entry in await house.entries()]
    return {file.sha256 for file in evidence_recorded_as_stored(entries)}


async def publish(house, kind, **data):
    jws = house.sign("BNV", kind.TYPE, {**data, "reason": "Có thông tin cá nhân"}, subject="BNV")
    assert (await house.send("BNV", jws)).json()["outcome"] == "recorded"


async def test_only_its_owners_citation_discloses_a_file_and_ends_the_right_to_delete(house):
    content = pdf(5000, "private")
    sha256 = await upload(house, content, "SOA")
    await Sender(house, "SOB").cite(content)
    assert await statuses(house, sha256) == [200, 403, 403]
    assert (await Sender(house, "SOB").delete(sha256)).status_code == 404
    await Sender(house, "SOA").cite(content)
    assert await statuses(house, sha256) == [200, 200, 200]
    assert (await Sender(house, "SOA").delete(sha256)).json()["code"] == "EVIDENCE_KEPT"


async def test_an_officers_event_about_a_unit_does_not_disclose_that_units_upload(house):
    private = await upload(house, pdf(5003, "private"), "SOB")
    own = await upload(house, pdf(5004, "the chair's"), "SOA")
    adjustment = {
        "unit": "SOB",
        "adjustment": "sang-kien",
        "kind": "bonus",
        "points": "1",
        "reason": "Có sáng kiến",
    }
    data = {**adjustment, "evidence": [private, own]}
    jws = house.sign("SOA", u.PointsAdjusted.TYPE, data, subject=CYCLE)
    receipt = (await house.send("SOA", jws)).json()
    assert receipt.get("outcome") == "recorded", receipt
    assert await statuses(house, own) == [200, 200, 200]
    assert await statuses(house, private) == [403, 200, 403]
    assert (await Sender(house, "SOB").delete(private)).status_code == 204


async def test_a_file_is_kept_while_its_offices_draft_awaits_signature_with_it(house):
    sha256, name = await upload(house, pdf(5005, "draft"), "SOA", "SOB"), str(uuid.uuid4())
    clerk = holder(house, house.publishers["SOA"])
    draft = {**FORM, "fields": [["evidence", json.dumps({"sha256": sha256, "name": "a.pdf"})]]}
    assert (await clerk.ask("PUT", name, draft)).status_code == 200
    assert (await Sender(house, "SOA").delete(sha256)).json()["code"] == "EVIDENCE_IN_DRAFT"
    assert (await Sender(house, "SOB").delete(sha256)).status_code == 204
    returned = {**draft, "after": 1, "reason": "Nhầm tệp"}
    assert (await clerk.ask("PUT", name, returned)).status_code == 200
    assert (await Sender(house, "SOA").delete(sha256)).status_code == 204


async def test_an_owner_deletes_only_its_own_copy_and_may_upload_it_again(house, folder):
    content, store = pdf(5001, "mistake"), FolderStore(folder / "evidence")
    sha256 = await upload(house, content, "SOA", "SOB")
    assert (await Sender(house, "SOA").delete(sha256)).status_code == 204
    assert await statuses(house, sha256) == [403, 200, 403]
    assert sha256 in await required_in_backups(house)
    assert (await Sender(house, "SOB").delete(sha256)).status_code == 204
    assert store.size(sha256) is None
    assert sha256 not in await required_in_backups(house)
    await upload(house, content, "SOA")
    assert (await Sender(house, "SOA").fetch(sha256)).content == content
    assert sha256 in await required_in_backups(house)


async def test_a_takedown_deletes_every_copy_and_blocks_the_content_until_it_is_withdrawn(
    house, folder
):
    content, store = pdf(5002, "takedown"), FolderStore(folder / "evidence")
    sha256 = await upload(house, content, "SOA", "SOB")
    await Sender(house, "SOA").cite(content)
    await publish(house, u.FileTakenDown, file=sha256)
    assert await statuses(house, sha256) == [404, 404, 404]

    async def is_gone():
        return not store.usage_records(sha256)

    await until(is_gone, "the file stays in the store")
    assert (await house.http.head(f"/v1/evidence/{sha256}")).status_code == 404
    assert store.size(sha256) is None
    assert sha256 not in await required_in_backups(house)
    assert (await Sender(house, "SOB").begin(content)).json()["code"] == "EVIDENCE_TAKEN_DOWN"
    await publish(house, u.RegistryEventWithdrawn, event="file-taken-down", item={"file": sha256})
    await upload(house, content, "SOA")
    assert await statuses(house, sha256) == [200, 200, 200]
