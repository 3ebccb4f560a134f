"""The status recognises a machine's return to a snapshot, and only the authority's record ends the report."""

import json
from dataclasses import replace
from html import unescape

import pytest

from services.archive.acknowledgements import acknowledge, find_wrong_checkpoints
from services.archive.check_results import check_result_from_report, read_checks, store_check
from services.archive.integrity import RollbackSigns, read_integrity_problems
from services.archive.restores import Restore, RestoreTracker
from services.caretaker.health.assessment import assess_health
from services.tools.demo.sandbox import JUDGES
from tests.archive.watched_site import HOME, REASON, Site
from tests.deploy.healthy_system import HOST, WELL
from tests.portal.support.open_desk import AUTHORITY, ORIGIN
from thidua.audit.verifying import Task, verify
from thidua.client.door_client import Publisher
from thidua.client.key_request import KeyRequest
from thidua.contracts import units as u
from thidua.contracts.envelope import Seen
from thidua.signing import Algorithm, SigningKey
from thidua.signing.base64url import encode_base64url
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy

PAGE = f"{HOME}/khoi-phuc"
OFFICES = ("HGI", "LCA")


class SiteWithOffices(Site):
    def __init__(self, folder):
        super().__init__(folder)
        self.offices = {unit: self._register(unit) for unit in OFFICES}

    def _register(self, unit):
        fields = {"unit": unit, "name_vi": f"Sở {unit}", "short_vi": unit, "kind": "other"}
        fields |= {"province": unit, "valid_from": "2015-01-01", "basis": "QĐ 1"}
        self.publish_event(u.UnitRegistered.model_validate_json(json.dumps(fields)))
        key = SigningKey.generate(Algorithm.ES256)
        office = Publisher(ORIGIN, f"/units/{unit}", f"{unit}/1", key)
        self.publish_event(
            KeyRequest.of(key, origin=ORIGIN, owner=office.source, kid=office.kid).key
        )
        return office

    def publish_having_seen(self, unit, size, root=bytes(32)):
        office = self.offices[unit]
        office.seen = Seen(size=size, root=encode_base64url(root))
        office.heads["units"] = self.door.head(office.kid, "units")
        data = {"unit": unit, "delegate": f"so-{self.archive.position}", "role_vi": "Phó Giám đốc"}
        data |= {"commitment": "a" * 64, "valid_from": "2020-01-01"}
        jws = office.sign("thidua.units.delegate-appointed.v1", AUTHORITY, data)
        self.http.post("/v1/events", content=jws).raise_for_status()

    def publish_after_a_loss(self, units=OFFICES):
        """Have *units* name a checkpoint of lost entries, and return the last position that survived."""
        kept = self.archive.position
        for unit in units:
            self.publish_having_seen(unit, kept + 5)
        return kept

    def self_check(self):
        """Verify the archive, and return the kinds of problem and the warnings about V11 in the status."""
        key = SigningKey.from_pem((self.keys / "reporting.pem").read_bytes())
        policy = Policy(NoteSigner(ORIGIN, key).public)
        document = verify(Task(self.archive.public, policy, JUDGES)).document()
        store_check(self.archive.folder, check_result_from_report(document, "", ()))
        snapshot = replace(WELL, archive={**self.http.get("/v1/archive").json(), "is_open": True})
        report = assess_health(snapshot, snapshot, HOST)
        return [p.kind for p in report.problems], [w for w in report.warnings if "V11" in w]

    def signs(self):
        return read_integrity_problems(self.archive.folder).rollback

    def submit(self, position, **fields):
        return self.http.post(PAGE, data={"ly-do": REASON, "muc-so": position, **fields})

    def record_loss(self, position):
        review = self.submit(position).text
        [event] = json.loads(unescape(review.partition('data-events="')[2].partition('"')[0]))
        assert event["data"] == {"position": position, "reason": REASON}
        self.publish_event(u.LogRestored(**event["data"]))


@pytest.fixture
def site(tmp_path):
    with SiteWithOffices(tmp_path) as site, site.http:
        yield site
    site.archive.stop()
    site.engine.dispose()


def test_a_rollback_is_reported_until_the_authority_records_it(site):
    kept = site.publish_after_a_loss()
    assert site.self_check() == (["rollback", "self-check"], [])
    assert site.signs() == RollbackSigns(OFFICES, kept)
    assert PAGE in site.page(HOME)
    assert "the log lacks" not in site.page("/en/ban-lam-viec/LCA")

    assert "contradicts what the offices saw" in site.submit(kept + 1).text
    assert "data-events" in site.submit(kept + 1, **{"van-dung": "1"}).text
    site.record_loss(kept)
    assert site.self_check() == ([], [])
    assert PAGE not in site.page(HOME)


def test_a_loss_can_be_recorded_before_its_signs_and_does_not_hide_the_next(site):
    kept = site.archive.position
    site.record_loss(kept)
    site.publish_after_a_loss()
    assert site.self_check() == ([], [])

    checkpoint = site.archive.checkpoint()
    site.publish_having_seen("LCA", checkpoint.size, checkpoint.root)
    kept = site.publish_after_a_loss(["LCA"])
    problems, [warning] = site.self_check()
    assert problems == []
    assert "LCA saw entries that the log lacks" in warning
    assert PAGE not in site.page(HOME)
    site.record_loss(kept)
    assert site.self_check() == ([], [])


def test_signs_with_a_known_cause_are_not_a_rollback(site):
    kept = site.publish_after_a_loss()
    site.self_check()
    folder = site.archive.folder
    acknowledge(folder, find_wrong_checkpoints(read_checks(folder)[0]), "Phần mềm lỗi", "")
    assert site.signs() is None

    site.publish_after_a_loss()
    RestoreTracker(site.archive).update(Restore(kept, REASON).marker())
    assert site.self_check() == (["self-check", "restore"], [])


def test_only_the_first_authority_records_a_loss_and_only_at_a_position_of_the_log(site):
    for position in ("", "0", "-1", "1.0", "²", "9" * 5000, site.archive.position + 1):
        response = site.submit(position)
        assert response.status_code == 422
        assert f"from 1 to {site.archive.position}." in response.text
    fields = {"ly-do": REASON, "muc-so": 1}
    assert site.http.post("/en/ban-lam-viec/LCA/khoi-phuc", data=fields).status_code == 422
