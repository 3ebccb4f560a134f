"""
Writes the stored data of a release; run it with that release's code (see README.md in this folder).

Everything is played in a sandbox with made-up keys; no file holds a person's data or a path of the machine.
"""

import asyncio
import json
import shutil
import sys
import tarfile
import tempfile
import time
from contextlib import closing
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

import httpx
import redis
from typer.testing import CliRunner

from services.tools.demo.format import read_scenario
from services.tools.demo.results import write_trust_policy
from services.tools.demo.sandbox import Sandbox, plan_sandbox_log, sandbox
from services.tools.demo.secret_ballots import with_secret_ballots
from services.tools.vault.commands import app as vault_commands
from services.vault.store import Vault
from tests.audit.persons import REFS, row
from tests.audit.sealed import sealed
from tests.door.evidence.files import pdf
from tests.released.drafts import request_draft
from tests.released.links import linked_addresses
from tests.released.listings import write_listing
from tests.released.mistakes import played_with_mistakes
from tests.released.write_browser import record_browser
from tests.released.write_cursor import record_cursor
from tests.released.write_desk import record_decisions, record_desk
from tests.released.write_details import record_details
from tests.released.write_installation import record_installation
from tests.released.write_sign_in import record_sign_in
from tests.shared.custody.desks import PASSPHRASE, voter
from tests.shared.custody.story import GROUP, closed
from tests.shared.server.browser.script import Script
from tests.shared.voting.making import chance
from tests.support.paths import SEED
from tests.tools.backing_up.houses import at_rest, create_installation
from thidua.cli.app import app as commands
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.outbox import Outbox
from thidua.client.publisher_client import PublisherClient
from thidua.client.uploads import EvidenceClient
from thidua.custody.recount import recount
from thidua.log import Names
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua.tlog.policy import write_policy
from thidua_server import browser

ARCHIVE = Path("archive", "archive")
CYCLE = "BVHTTDL/BGPB/2020"
UNIT = "LCA"
LOCKS = (".lock", ".busy")
PATIENCE_SECONDS = 600


def pack(folder: Path, target: Path) -> None:
    """Pack *folder* into a tar file without lock files, owners or timestamps, so that the result is reproducible."""

    def plain(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
        if member.name.endswith(LOCKS):
            return None
        member.uid = member.gid = member.mtime = 0
        member.uname = member.gname = ""
        return member

    with tarfile.open(target, "w:xz", preset=9) as packed:
        for path in sorted(folder.iterdir()):
            packed.add(path, path.name, filter=plain)


def system(folder: Path, target: Path) -> None:
    """Play the seed year and write its archive, its data folder, a backup, an outbox and its pages' links."""
    year = read_scenario(SEED)
    there = folder / "system"
    there.mkdir(parents=True)
    moment = year.lines[-1].arrival_time + timedelta(days=1)
    with sandbox(year, there, port=0) as box:
        box.play()
        published(box)
        policy = write_trust_policy(box, there)
        for name in ("seed-year", "data", "backup"):
            (folder / name).mkdir()
            shutil.copy(policy, folder / name)
        shutil.copytree(there / ARCHIVE, folder / "seed-year" / "archive")
        unit_speaks(box, moment, folder)
        outbox(box, folder / "outbox", moment + timedelta(hours=1))
        draft = stored_draft(box)
        published(box)
        home = create_installation(box, folder / "home")
        done = home.backup(
            folder / "backup" / "backup",
            "--plain-keys",
            "--same-disk",
            "--keys",
            str(folder / "backup" / "keys"),
        )
        if done.exit_code:
            raise SystemExit(done.output)
        write_listing(target, "links", linked_addresses(box.site))
        served = {
            "draft": draft,
            "outcome": get_json(box, f"/v1/outcome?cycle={CYCLE}"),
            "fingerprints": get_json(box, "/v1/fingerprints")["fingerprints"],
        }
    kept = shutil.ignore_patterns("*.log", "*.lock", "policy.txt")
    shutil.copytree(there, folder / "data", ignore=kept, dirs_exist_ok=True)
    text = json.dumps(served, ensure_ascii=False, indent=1, sort_keys=True)
    (folder / "data" / "served.json").write_text(f"{text}\n", encoding="utf-8")
    for name in ("seed-year", "data", "backup", "outbox"):
        pack(folder / name, target / f"{name}.tar.xz")


def published(box: Sandbox) -> None:
    """Wait until the archive has published the fingerprints for the last entry."""
    with closing(DoorClient(box.system.url("door"))) as door:
        last = at_rest(door)
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (box.system.folder / ARCHIVE / "fingerprints" / f"{last:012d}").exists():
        if time.monotonic() > deadline:
            raise SystemExit(f"no figures at {last}")
        time.sleep(0.2)


def get_json(box: Sandbox, path: str) -> Any:
    """Return a JSON response of the reporting API."""
    return httpx.get(f"{box.system.url('reporting')}{path}", timeout=60).raise_for_status().json()


def unit_speaks(box: Sandbox, moment: datetime, folder: Path) -> None:
    """Register a unit key, then use it for an event refused by a rule, one that fails schema validation, and a file upload."""
    origin, kid, key = box.founding.origin, f"{UNIT}/2", SigningKey.generate(Algorithm.ES256)
    registration = {
        "kid": kid,
        "owner": f"/units/{UNIT}",
        "alg": "ES256",
        "spki": key.verifying_key.spki,
        "proof": possession_proof(key, origin, kid),
    }
    report = "thidua.units.report-submitted.v1"
    door = DoorClient(box.system.url("door"))
    authority, unit = publisher(box, origin), Publisher(origin, f"/units/{UNIT}", kid, key)
    for number, (signer, kind, subject, data, outcome) in enumerate(
        (
            (
                authority,
                "thidua.units.key-registered.v1",
                box.founding.authority,
                registration,
                "recorded",
            ),
            (unit, report, CYCLE, {"unit": UNIT, "kind": "half-year"}, "refused"),
            (unit, report, CYCLE, {"unit": 1}, "refused"),
        )
    ):
        at_rest(door)
        at = moment + timedelta(minutes=number)
        signer.heads["units"] = door.head(signer.kid, "units")
        reply = door.send(signer.sign(kind, subject, data, time=at), arrival=at, wait=60)
        if (reply.in_log, reply.outcome) != (True, outcome):
            raise SystemExit(f"{outcome} expected: {reply}")
    path = folder / "bao-cao.pdf"
    path.write_bytes(pdf(1000))
    stored = EvidenceClient(door.url, origin, kid, key).put(path, unit=UNIT, subject=CYCLE)
    if stored["state"] != "recorded":
        raise SystemExit(f"not stored: {stored}")
    door.close()


def stored_draft(box: Sandbox) -> Any:
    """Store a draft of the authority that never expires, and return it as the door serves it."""
    url, authority = box.system.url("door"), publisher(box, box.founding.origin)
    form = {
        "task": "report-submitted.1f0c22ab",
        "title": "Nộp báo cáo",
        "fields": [["summary", "Hoàn thành 12/12 chỉ tiêu"]],
    }
    request_draft(url, authority, "PUT", form)
    # Redis would otherwise drop the draft 90 days after this recording.
    with redis.Redis.from_url(box.system.redis_url) as client:
        [key] = client.keys(Names().draft("*", "*"))
        client.persist(key)
    return request_draft(url, authority, "GET")


def publisher(box: Sandbox, origin: str) -> Publisher:
    """Return a publisher that signs as the authority for the log *origin*."""
    founding = box.founding
    source = f"/authorities/{founding.authority}"
    return Publisher(origin, source, founding.root_kid, founding.root)


def outbox(box: Sandbox, folder: Path, moment: datetime) -> None:
    """Write an outbox with an event in every state: recorded, refused, dropped, signed, stuck and queued."""
    founding = box.founding
    wrong, right = publisher(box, "sandbox/other"), publisher(box, founding.origin)
    held = Outbox(folder)
    door = DoorClient(box.system.url("door"))
    client = PublisherClient(held, right, door, now=lambda: moment)
    unit = {
        "name_vi": "Sở Du lịch Thử nghiệm",
        "short_vi": "Sở Du lịch",
        "kind": "tourism",
        "province": "SOD",
        "valid_from": "2024-01-01",
        "basis": "QĐ 1",
    }

    def queue(name: str, code: str) -> int:
        data = {"unit": code, **unit}
        return client.queue(
            "thidua.units.unit-registered.v1", founding.authority, data, event_id=name
        ).n

    queue("recorded", "SOD")
    queue("refused", "SOD")
    client.flush(patience=60)
    held.drop(queue("dropped", "SOE"))
    movement = {"theme": "Thi đua lập thành tích", "contents": ["Phát triển du lịch"]}
    signed = client.queue("thidua.pledges.movement-launched.v1", CYCLE, movement, event_id="signed")
    queue("stuck", "SOE")
    held.adopt(right.kid, signed.service, door.head(right.kid, signed.service))
    held.sign([signed], right)
    stuck = next(item for item in held.unsent if item.id == "stuck")
    [version] = held.sign([stuck], wrong)
    [reply] = door.send_all([version.jws])
    held.stick(stuck.n, reply.document)
    queue("queued", "SOG")
    door.close()
    states = {item.id: str(item.state) for item in held.items}
    if any(name != state for name, state in states.items()):
        raise SystemExit(f"not as they are called: {states}")


def custody(folder: Path, target: Path) -> None:
    """Write the folders of two trustees (one has decrypted the tally) and of a voter, with their ballot."""
    packed = folder / "custody"
    story = closed()
    counted = recount(story.told, story.told)
    shutil.copytree(story.folder, packed)
    for owner in (4, 5):
        shutil.rmtree(packed / str(owner), ignore_errors=True)
    story.folder = packed
    election = counted.election
    story.desk(2).decrypt(election, counted.tally, PASSPHRASE, chance(7))
    desk = voter(packed / "voter")
    desk.make(GROUP, election.uuid, "LCA", PASSPHRASE, chance(8))
    ballot = {
        "election": election.text,
        "tally": counted.tally.text,
        "counted": counted.tally.counted,
        "passphrase": PASSPHRASE,
        "credential": desk.record.registration["credential"],
    }
    (packed / "ballot.json").write_text(json.dumps(ballot, ensure_ascii=False, indent=1))
    pack(packed, target / "custody.tar.xz")


def scenarios(folder: Path, target: Path) -> None:
    """Write each shipped scenario with the archive of playing it with mistakes, and its policy."""
    packed = folder / "scenarios"
    seen: set[tuple[str, str]] = set()
    for path in sorted(SEED.parent.glob("*.jsonl")):
        scenario, work, kept = read_scenario(path), folder / path.stem, packed / path.stem
        founding = plan_sandbox_log(scenario, work)
        log = played_with_mistakes(scenario, founding, seen)
        archive, policy, _ = sealed(founding, log, work, work / "archive")
        shutil.copytree(archive, kept / "archive")
        shutil.copy(path, kept / "scenario.jsonl")
        (kept / "policy.txt").write_text(write_policy(policy), encoding="utf-8")
    pack(packed, target / "scenarios.tar.xz")


def secret_year(folder: Path, target: Path) -> None:
    """Write the archive of a shipped year in which every ballot is secret, and its policy."""
    there, packed = folder / "system", folder / "secret-year"
    there.mkdir()
    with sandbox(with_secret_ballots(read_scenario(SEED)), there) as box:
        box.play()
        published(box)
        shutil.copytree(there / ARCHIVE, packed / "archive")
        shutil.copy(write_trust_policy(box, there), packed)
    pack(packed, target / "secret-year.tar.xz")


def vault(folder: Path, target: Path) -> None:
    """Write a vault with one kept and one erased row, and its backup."""
    url = f"sqlite:///{folder / 'vault.sqlite3'}"
    with closing(Vault(url)) as store:
        store.put(row("LCA"))
        store.put(row("HGI"))
        basis = "Điều 14 Luật 91/2025/QH15"
        store.erase(REFS["LCA"], ground="request", basis=basis, today=date(2026, 2, 10))
    run(vault_commands, "backup", str(folder / "backup"), "--vault", url)
    pack(folder, target / "vault.tar.xz")


def keys(folder: Path, target: Path) -> None:
    """Write a key file of ``thidua keygen`` for each algorithm, and one that the desk encrypted."""
    listed = {}
    for alg in Algorithm:
        path = folder / f"{alg.value}.pem"
        options = ("--kid", "LCA/1", "--origin", "sandbox/keys", "--alg", alg.value)
        listed[path.name] = json.loads(run(commands, "keygen", str(path), *options))
    modules = {name: browser.script(name) for name in browser.FILES}
    with Script(
        Path(__file__).parents[1] / "shared/server/browser/answering.mjs", modules
    ) as script:
        made = script.ask("make", passphrase=PASSPHRASE)
    (folder / "desk.pem").write_text(made["pem"], encoding="utf-8")
    listed["desk.pem"] = {"alg": "ES256", "spki": made["spki"], "passphrase": PASSPHRASE}
    (folder / "keys.json").write_text(json.dumps(listed, indent=1), encoding="utf-8")
    pack(folder, target / "keys.tar.xz")


def installation(folder: Path, target: Path) -> None:
    """Write a members-only installation with its backups and its commit point."""
    (packed := folder / "installation").mkdir()
    record_installation(folder, packed)
    pack(packed, target / "installation.tar.xz")


def desk(folder: Path, target: Path) -> None:
    """Write a year's draft and a frozen staff workbook, with the log that they belong to."""
    (packed := folder / "desk").mkdir()
    asyncio.run(record_desk(folder / "work", packed))
    pack(packed, target / "desk.tar.xz")


def decisions(folder: Path, target: Path) -> None:
    """Write a frozen staff workbook with two decisions, and their log."""
    (packed := folder / "decisions").mkdir()
    asyncio.run(record_decisions(folder / "work", packed))
    pack(packed, target / "decisions.tar.xz")


def details(folder: Path, target: Path) -> None:
    """Write the file of the papers' details."""
    (packed := folder / "details").mkdir()
    record_details(folder / "work", packed)
    pack(packed, target / "details.tar.xz")


def sign_in(folder: Path, target: Path) -> None:
    """Write a sign-in code with its encrypted copy."""
    (packed := folder / "sign-in").mkdir()
    record_sign_in(folder / "work", packed)
    pack(packed, target / "sign-in.tar.xz")


def cursor(folder: Path, target: Path) -> None:
    """Write a subscriber's cursor file, and its log."""
    (packed := folder / "cursor").mkdir()
    asyncio.run(record_cursor(folder / "work", packed))
    pack(packed, target / "cursor.tar.xz")


def browser_stores(folder: Path, target: Path) -> None:
    """Write what a browser keeps of a secret ballot, its verified log, its file of receipts, and their log."""
    (packed := folder / "browser").mkdir()
    record_browser(folder / "work", packed)
    pack(packed, target / "browser.tar.xz")


def run(app: Any, *arguments: str) -> str:
    """Run a command that must succeed, and return its standard output."""
    result = CliRunner().invoke(app, arguments)
    if result.exit_code:
        raise SystemExit(result.output)
    return result.stdout


WRITERS = {
    writer.__name__: writer
    for writer in (system, custody, scenarios, secret_year, vault, keys, installation, desk, decisions, details, sign_in, cursor, browser_stores)
}  # fmt: skip


def main(target: Path, names: list[str]) -> None:
    """Run the writers in *names* (default: all) and put their output in *target*."""
    target.mkdir(parents=True, exist_ok=True)
    for name in names or WRITERS:
        with tempfile.TemporaryDirectory() as folder:
            WRITERS[name](Path(folder), target)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
