"""Data that a release stored opens with the current code and gives the same results."""

import json
import re
import secrets
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import httpx
import pytest
from typer.testing import CliRunner

from services.common.access.mode import read_mode
from services.common.installation.kept_judge import is_judge_kept
from services.tools.installation.runtime.processes import System
from services.tools.installation.runtime.proxy import serve_proxy
from services.tools.log_app import app
from tests.released.breaks import covers
from tests.released.drafts import request_draft
from tests.released.links import media_type
from tests.released.listings import read_listing
from tests.released.opened import JUDGE_VERSIONS, RELEASED, unpacked
from tests.support.clock import real_now
from tests.support.servers import own_redis, redis_binary
from tests.support.waiting import wait_until
from tests.tools.backing_up.houses import restored
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.identity import read_key
from thidua.client.outbox import Outbox, State
from thidua.client.publisher_client import PublisherClient
from thidua.client.uploads import EvidenceClient, NotTakenError
from thidua.contracts import SERVICES
from thidua.custody.trustee import TrusteeDesk
from thidua.custody.voter import VoterDesk
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua.tlog.policy import read_policy
from thidua.voting.election import read_election
from thidua.voting.group import BELENIOS_2048
from thidua.voting.tally import tally_in
from thidua_server.service.embedded_redis import RedisServer

pytestmark = pytest.mark.system

AUTHORITY = "/authorities/BVHTTDL"
CYCLE = "BVHTTDL/BGPB/2020"


@pytest.fixture(scope="module")
def system(release: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """Run the current services on the data folder of a release."""
    folder = unpacked("data", tmp_path_factory.mktemp("data"), release)
    policy = read_policy((folder / "policy.txt").read_text(encoding="utf-8"))
    valkey = RedisServer(folder / "valkey", redis_binary("valkey-9"))
    valkey.start()
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": policy.log.name,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_ROOT_SPKI": str(policy.root_spki),
        "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'reporting.sqlite3'}",
        "THIDUA_EVIDENCE_FOLDER": str(folder / "evidence"),
    }
    with System(folder, environment, valkey) as system:
        system.start()
        yield system


@pytest.mark.redis
def test_services_start_on_its_data_folder_and_tell_the_same_outcome(system: System) -> None:
    before = json.loads((system.folder / "served.json").read_text(encoding="utf-8"))

    told = httpx.get(f"{system.url('reporting')}/v1/outcome?cycle={CYCLE}", timeout=60)

    assert covers(told.raise_for_status().json(), before["outcome"])


@pytest.mark.redis
@pytest.mark.parametrize("repeated", [False, pytest.param(True, marks=pytest.mark.long)])
def test_every_address_that_its_pages_linked_to_still_answers(
    release: str, system: System, repeated: bool
) -> None:
    """The long form has the addresses that repeat another: in English, for Excel, or from an earlier release."""
    *earlier, linked = (
        read_listing(name, "links") for name in RELEASED[: RELEASED.index(release) + 1]
    )

    if release == RELEASED[-1]:
        # CI's selection serves no release between the oldest and this one.
        earlier = earlier[:1]

    def is_repeated(address: str) -> bool:
        plain = address.removeprefix("/en").replace(".xlsx", ".csv")
        return (plain != address and plain in linked) or any(address in old for old in earlier)

    # Up to release 0.4.0, pages linked to their tables' downloads by number. No paper or mail names the guide's old address.
    named = (address for address in linked if not re.search(r"bang=\d|/giua-nam$", address))
    addresses = [address for address in named if is_repeated(address) == repeated]
    # The pages come from the release's own tables until these have been replaced.
    fingerprints = f"{system.url('reporting')}/v1/fingerprints"
    wait_until(lambda: httpx.get(fingerprints, timeout=60).is_success, "the new tables")

    with (
        serve_proxy(0, system.upstream_url) as site,
        httpx.Client(base_url=site, timeout=60, follow_redirects=True) as client,
    ):
        responses = {address: client.get(address) for address in addresses}

    assert {
        address: (response.status_code, media_type(response))
        for address, response in responses.items()
        if (response.status_code, media_type(response)) != (200, linked[address])
    } == {}


@pytest.mark.redis
def test_its_outbox_goes_on_where_it_was(release: str, system: System, tmp_path: Path) -> None:
    outbox = Outbox(unpacked("outbox", tmp_path, release))
    names = ["recorded", "refused", "dropped", "signed", "stuck", "queued"]
    assert [(item.id, str(item.state)) for item in outbox.items] == [
        *zip(names, names, strict=True)
    ]
    recorded, *_, stuck, _ = outbox.items
    assert recorded.signed is not None
    key = read_key(system.folder / "keys" / "root.pem")
    origin = system.environment["THIDUA_ORIGIN"]
    outbox.drop(stuck.n)

    with closing(DoorClient(system.url("door"))) as door:
        publisher = Publisher(origin, AUTHORITY, recorded.signed.kid, key)
        sent = PublisherClient(outbox, publisher, door).flush(patience=60)

    assert {item.id: item.state for item in sent.settled} == {
        "signed": State.REFUSED,
        "queued": State.RECORDED,
    }
    assert sent.unsent == ()


@pytest.mark.redis
def test_its_uncited_evidence_is_given_to_its_own_office_alone(
    release: str, system: System, tmp_path: Path
) -> None:
    [stored] = [
        path for path in (system.folder / "evidence" / "files").rglob("*") if path.is_file()
    ]
    key = read_key(system.folder / "keys" / "root.pem")
    kid = Outbox(unpacked("outbox", tmp_path, release)).items[0].signed.kid
    url, origin = system.url("door"), system.environment["THIDUA_ORIGIN"]
    # The recording has no private key of the uploading unit.
    own_key = SigningKey.generate(Algorithm.ES256)
    registration = {
        "kid": "LCA/moi",
        "owner": "/units/LCA",
        "alg": "ES256",
        "spki": own_key.verifying_key.spki,
        "proof": possession_proof(own_key, origin, "LCA/moi"),
    }
    with closing(DoorClient(url)) as door:
        authority = Publisher(origin, AUTHORITY, kid, key)
        authority.heads["units"] = door.head(kid, "units")
        signed = authority.sign(
            "thidua.units.key-registered.v1", "BVHTTDL", registration, time=real_now()
        )
        assert door.send(signed, wait=60).outcome == "recorded"

    with pytest.raises(NotTakenError, match="EVIDENCE_FORBIDDEN"):
        EvidenceClient(url, origin, kid, key).fetch(stored.name, tmp_path / "report.pdf")
    EvidenceClient(url, origin, "LCA/moi", own_key).fetch(stored.name, tmp_path / "report.pdf")

    assert (tmp_path / "report.pdf").read_bytes() == stored.read_bytes()


@pytest.mark.redis
@pytest.mark.parametrize("release", RELEASED[1:], indirect=True)  # 0.1.0 had no drafts
def test_its_draft_is_still_served(system: System) -> None:
    before = json.loads((system.folder / "served.json").read_text(encoding="utf-8"))["draft"]
    key = read_key(system.folder / "keys" / "root.pem")
    publisher = Publisher(system.environment["THIDUA_ORIGIN"], AUTHORITY, before["by"], key)

    assert covers(request_draft(system.url("door"), publisher, "GET"), before)


@pytest.mark.redis
def test_its_log_moves_to_todays_judge_version(
    release: str, system: System, tmp_path: Path, install_version
) -> None:
    install_version("9.0.dev0")
    kid = Outbox(unpacked("outbox", tmp_path, release)).items[0].signed.kid
    founded = {
        "origin": system.environment["THIDUA_ORIGIN"],
        "root_kid": kid,
        "root_spki": system.environment["THIDUA_ROOT_SPKI"],
    }
    (tmp_path / "founded.json").write_text(json.dumps(founded))
    words = ["judge-version", "--home", str(tmp_path), "--url", system.url("door")]
    words += ["--root-key", str(system.folder / "keys" / "root.pem")]

    assert not is_judge_kept(tmp_path)
    assert CliRunner().invoke(app, [*words, "--keep"]).exit_code == 0
    assert is_judge_kept(tmp_path)
    asked = CliRunner().invoke(app, words)
    told = CliRunner().invoke(app, [*words, "--yes"])
    again = CliRunner().invoke(app, [*words, "--yes"])

    assert asked.exit_code == 0, asked.output
    newer = range(JUDGE_VERSIONS[release] + 1, NEWEST + 1)
    assert all(change.vi in asked.stderr for version in newer for change in CHANGES[version])
    assert ("may still change" in asked.stderr) == bool(newer)
    assert "may still change" not in again.stderr
    assert told.exit_code == 0, told.output
    assert [one["judge"] for one in json.loads(told.stdout)["activated"]] == [
        f"{service}/{version}" for service in SERVICES for version in newer
    ]
    assert json.loads(again.stdout) == {"activated": []}


def test_its_backup_is_brought_back_into_an_empty_system(release: str, tmp_path: Path) -> None:
    folder = unpacked("backup", tmp_path / "kept", release)
    place = tmp_path / "place"
    place.mkdir()

    with own_redis() as valkey:
        options = ("--keys", str(folder / "keys"), "--policy", str(folder / "policy.txt"))
        done = restored(folder / "backup", place, valkey.url, *options, "--json")

    assert done.exit_code == 0, done.output
    assert json.loads(done.stdout)["evidence"] == 1
    assert read_mode(place) == "members"


def test_its_trustees_and_voters_open_what_they_kept(release: str, tmp_path: Path) -> None:
    folder = unpacked("custody", tmp_path, release)
    ballot = json.loads((folder / "ballot.json").read_text(encoding="utf-8"))
    election = read_election(ballot["election"])
    tally = tally_in(ballot["tally"], ballot["counted"])
    passphrase = ballot["passphrase"]
    decrypted, waiting = (TrusteeDesk(folder / owner, secrets.token_bytes) for owner in ("2", "3"))
    voter = VoterDesk(folder / "voter", secrets.token_bytes)
    before = decrypted.record.part(election.uuid).decryption

    assert before is not None
    assert decrypted.decrypt(election, tally, passphrase, secrets.randbelow) == before
    assert waiting.record.part(election.uuid).decryption is None
    assert waiting.decrypt(election, tally, passphrase, secrets.randbelow)
    assert str(voter.credential(BELENIOS_2048, passphrase).public) == ballot["credential"]
