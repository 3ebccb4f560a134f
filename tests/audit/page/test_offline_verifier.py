"""The offline verifier, opened from a file without a network, in a browser without Ed25519."""

import json
import shutil
import subprocess
import tarfile
import zipfile
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import pytest
from playwright.sync_api import expect

from services.tools.demo.format import read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from tests.audit.copies import Copy
from tests.audit.sealed import sealed
from tests.audit.signed_log import signed_log
from tests.audit.stopped_host import new_host
from tests.audit.zipped import repacked_zip, served_zip
from tests.rules.recorded_year import recorded_year
from tests.support.paths import SEED
from tests.support.played import played
from thidua.client.receipts import DOOR_KID, ReceiptClaims, hash_in, sign_receipt
from thidua.clock import format_ms
from thidua.log.entry import read_entry, write_recorded
from thidua.signing import parse_jws, sign
from thidua.signing.base64url import encode_base64url
from thidua.tlog.key_fingerprint import LOG_KEY, key_fingerprint, write_log_key
from thidua.tlog.notes import unsigned
from thidua.tlog.policy import Policy, read_policy
from thidua.tlog.tiles import WIDTH, TileFolder, bundle_path

pytestmark = pytest.mark.page

TESTS = Path(__file__).parents[2]
VERIFIERS = TESTS.parent / "shared" / "verifiers"
OLD_BROWSER = """
const importKey = crypto.subtle.importKey.bind(crypto.subtle);
crypto.subtle.importKey = (format, key, algorithm, ...rest) =>
  algorithm.name === "Ed25519" ? Promise.reject(new DOMException("", "NotSupportedError")) : importKey(format, key, algorithm, ...rest);
delete globalThis.DecompressionStream;
"""


def node(*arguments):
    return subprocess.run(
        [shutil.which("node"), *arguments], capture_output=True, text=True, check=False
    )


@pytest.fixture
def inspect(page):
    """Return a function that enters files and a fingerprint, and returns the report's outcome or the error."""
    requests = []
    page.context.set_offline(True)
    page.on("request", lambda request: requests.append(request.url))
    page.add_init_script(OLD_BROWSER)

    def run(fingerprint, *files, codes=""):
        page.goto((VERIFIERS / "kiem-tra-so.html").as_uri())
        page.set_input_files("#folder" if files[0].is_dir() else "#files", files)
        expect(page.locator("#chosen li, #error:not(:empty)").first).to_be_visible()
        page.fill("#fingerprint", fingerprint)
        page.fill("#papers", codes)
        if not page.inner_text("#error"):
            page.get_by_role("button", name="Kiểm tra", exact=True).click()
        outcome = page.locator(".conclusion, #error:not(:empty)")
        return outcome.get_attribute("data-outcome") or outcome.inner_text()

    yield run
    assert {url.partition(":")[0] for url in requests} == {"file"}


def row(page, check):
    return page.locator(".checks tr", has_text=check).first


def resealed(copy, entries):
    copy.sealed_again(entries)
    (copy.folder / LOG_KEY).write_bytes(write_log_key(copy.policy.log))
    return served_zip(copy.folder, copy.folder.with_suffix(".zip"))


@pytest.fixture(scope="module")
def backdated(tmp_path_factory):
    """Return a real log whose last event, signed on 10 June, is dated before its deadline of 25 March."""
    home, seed = tmp_path_factory.mktemp("backdated"), read_scenario(SEED)
    june = datetime.fromisoformat("2020-06-10T09:00:00+07:00")
    late = next(
        line
        for line in seed.lines
        if "participation-registered" in line.type and line.publisher == "DBN"
    )
    lines = [line for line in seed.lines if line is not late and line.arrival_time < june]
    lines.append(late.model_copy(update={"sent": june}))
    setup = seed.setup.model_copy(update={"origin": "so.example.vn/p0"})
    year = replace(seed, setup=setup, lines=tuple(lines), numbers=tuple(range(len(lines))))
    founding = plan_sandbox_log(year, home)
    door = PureDoor(founding)
    player = ScenarioPlayer(year, door, founding.root, founding.root_kid)
    player.play()
    folder, policy, signer = sealed(founding, list(enumerate(door.raw, 1)), home, home)
    return Copy(folder, signer, policy), founding.services["door"], player._publishers["DBN"]


@pytest.mark.everyday("kiem-tra-so.html", needs="node")
def test_the_committed_page_is_built_from_the_sources(tmp_path):
    assert node(VERIFIERS / "build.mjs", tmp_path).stderr == ""
    for name in ("kiem-tra-so.html", "SHA256SUMS"):
        assert (tmp_path / name).read_bytes() == (VERIFIERS / name).read_bytes(), "run make golden"
    [follower] = VERIFIERS.parents[1].glob("services/portal/features/*/static/log_follower.js")
    assert (tmp_path / follower.name).read_bytes() == follower.read_bytes(), "run make golden"


def test_the_pages_ed25519_and_deflate_agree_with_node():
    result = node(Path(__file__).with_name("primitives.mjs"))
    assert result.returncode == 0, result.stderr


def test_only_the_new_fingerprint_rejects_a_copy_of_the_old_keys(inspect, page, tmp_path):
    real = new_host(tmp_path / "real")
    first, copy = real.fingerprint, real.copied("copy")
    second = real.replace()["key_fingerprint"]
    real.grow()
    copy.grow()
    packed = served_zip(real.public, tmp_path / "kho-luu.zip")
    warning = page.locator(".caveats tr", has_text="mã nhận dạng mới hơn")
    assert (inspect(second, packed), warning.count()) == ("warnings", 0)
    assert (inspect(first, packed), warning.count()) == ("inconclusive", 1)
    assert inspect(second, copy.public) == "fails"
    shutil.copy(real.public / "log-keys", copy.public)
    assert inspect(second, copy.public) == "fails"


def test_the_report_lists_the_papers_behind_entries_recorded_for_units(inspect, page, tmp_path):
    folder, policy, _ = sealed(*played(recorded_year(tmp_path), tmp_path), tmp_path, tmp_path / "a")
    (folder / LOG_KEY).write_bytes(write_log_key(policy.log))
    inspect(key_fingerprint(policy), served_zip(folder, tmp_path / "a.zip"))
    sheet = (
        page.locator(".records tr", has_text="score-sheet-submitted").filter(has_text="CBG").first
    )
    expect(sheet.locator("td")).to_contain_text(["BVHTTDL", "30/10/2020", "/CV"])


def test_a_good_archive_passes_and_the_report_names_what_was_not_checked(
    inspect, page, copy, tmp_path, monkeypatch
):
    copy.pack()
    fingerprint = key_fingerprint(copy.policy)
    assert (
        inspect(fingerprint.lower().replace("-", " "), served_zip(copy.folder, tmp_path / "a.zip"))
        == "warnings"
    )
    expect(page.locator(".conclusion strong")).to_contain_text("CHƯA KIỂM TRA ĐIỂM, THỨ HẠNG")
    expect(row(page, "V05")).to_contain_text("Đạt")
    expect(row(page, "V18")).to_contain_text("Không kiểm tra")
    page.emulate_media(media="print")
    expect(page.locator("#form")).to_be_hidden()
    for text in (fingerprint, "Xét lại theo quy tắc", "V14", "V15", "V16", "V17", "Đây là sổ thử"):
        expect(page.locator("#report")).to_contain_text(text)
    page.emulate_media(media="screen")
    page.get_by_role("button", name="Bỏ a.zip").click()
    expect(page.locator("#report")).to_be_hidden()

    monkeypatch.setattr(zipfile, "ZIP64_LIMIT", 100)
    assert inspect(fingerprint, repacked_zip(copy.folder, tmp_path / "b.zip")) == "warnings"


def test_an_altered_archive_fails_and_bad_input_is_no_accusation(inspect, page, copy, tmp_path):
    fingerprint, path = key_fingerprint(copy.policy), served_zip(copy.folder, tmp_path / "a.zip")
    assert inspect(key_fingerprint(replace(copy.policy, root_spki="another")), path) == "fails"
    assert "gõ sai" in inspect(("1" if fingerprint[0] != "1" else "2") + fingerprint[1:], path)
    with zipfile.ZipFile(path) as packed:
        largest = max(packed.infolist(), key=lambda member: member.compress_size)
    damaged = bytearray(path.read_bytes())
    damaged[largest.header_offset + largest.compress_size // 2] ^= 1
    path.write_bytes(damaged)
    assert inspect(fingerprint, path) == "inconclusive"
    expect(page.locator(".conclusion")).to_contain_text("tải lại kho lưu")
    path.write_bytes(path.read_bytes()[:-100])
    assert "chưa tải xong" in inspect(fingerprint, path)

    entries, bundle = copy.entries(), copy.folder / bundle_path(0, copy.size)
    bundle.write_bytes(
        bundle.read_bytes().replace(entries[19], entries[19].replace(b'"rx":"2', b'"rx":"3'))
    )
    assert inspect(fingerprint, copy.folder) == "fails"
    expect(row(page, "V01")).to_contain_text("KHÔNG ĐẠT tại mục số 20")

    # The operator holds the log's key, so only the event's own signature reveals this.
    position = next(
        number
        for number, raw in enumerate(entries, 1)
        if parse_jws(json.loads(raw)["jws"]).kid.startswith("services/")
    )
    raw = entries[position - 1]
    forged = raw[:-40] + (b"A" if raw[-40:-39] != b"A" else b"B") + raw[-39:]
    assert inspect(fingerprint, resealed(copy, [*entries[: position - 1], forged])) == "fails"
    expect(row(page, "V06")).to_contain_text(f"KHÔNG ĐẠT tại mục số {position}")


@pytest.mark.parametrize("release", ["0.1.0", "0.2.0"])
def test_an_archive_of_a_release_needs_its_policy_file(inspect, release, tmp_path):
    with tarfile.open(TESTS / "released" / release / "seed-year.tar.xz") as packed:
        packed.extractall(tmp_path)
    policy, path = tmp_path / "policy.txt", served_zip(tmp_path / "archive", tmp_path / "a.zip")
    fingerprint = key_fingerprint(read_policy(policy.read_text()))
    policy.write_text(policy.read_text(), encoding="utf-16", newline="\r\n")
    assert "tệp chính sách" in inspect(fingerprint, path)
    assert inspect(fingerprint, path, policy) == "warnings"


def test_a_backdated_arrival_is_never_a_pass_and_receipts_decide(
    inspect, page, backdated, tmp_path
):
    copy, door_key, publisher = backdated
    copy = copy.copied(tmp_path / "archive")
    fingerprint, origin, entries = (
        key_fingerprint(copy.policy),
        copy.policy.log.name,
        copy.entries(),
    )
    path, receipts = served_zip(copy.folder, tmp_path / "a.zip"), tmp_path / "receipts.txt"
    last, earlier = read_entry(len(entries), entries[-1]), read_entry(30, entries[29])
    assert inspect(fingerprint, path) == "inconclusive"
    expect(row(page, "V10")).to_contain_text(f"Chưa kết luận tại mục số {last.position}")

    confirmed = json.dumps(
        {"origin": origin, "rx": format_ms(last.rx_ms), "hash": hash_in(last)}
    ).encode()
    for key, outcome in ((publisher.key, "warnings"), (door_key, "inconclusive")):
        receipts.write_text(sign(confirmed, key, publisher.kid, "thidua-countersignature+jws"))
        assert inspect(fingerprint, path, receipts) == outcome

    claims = {"origin": origin, "rx": "2020-06-10T02:00:01.000Z", "hashes": [hash_in(last)]}
    receipts.write_text(sign(json.dumps(claims).encode(), door_key, DOOR_KID, "thidua-arrival+jws"))
    assert inspect(fingerprint, path, receipts) == "fails"
    expect(row(page, "V18")).to_contain_text(f"KHÔNG ĐẠT tại mục số {last.position}")

    receipts.write_text(sign_receipt(ReceiptClaims.of(origin, hash_in(earlier), earlier), door_key))
    assert inspect(fingerprint, resealed(copy, entries[:-1]), receipts) == "warnings"
    expect(row(page, "V18")).to_contain_text("Đạt")
    assert inspect(fingerprint, resealed(copy, entries[:29]), receipts) == "inconclusive"


def test_publishers_evidence_is_checked_in_a_log_of_several_tiles(inspect, page, tmp_path):
    log = signed_log(tmp_path / "home", WIDTH + 10)
    genesis, last = log.founding, read_entry(len(log.entries), log.entries[-1])
    policy = Policy(log.signer.public, root_spki=genesis.root.verifying_key.spki)
    copy, receipts = Copy(tmp_path / "archive", log.signer, policy), tmp_path / "receipts.txt"
    copy.folder.mkdir()
    fingerprint, previous = key_fingerprint(policy), parse_jws(last.jws)
    payload = json.loads(previous.payload)

    def next_event(**fields):
        event = payload | {"id": "next", "seq": payload["seq"] + 1, "prev": previous.hash, **fields}
        return sign(json.dumps(event).encode(), genesis.root, genesis.root_kid)

    def with_entry(jws, rx_ms=last.rx_ms):
        return resealed(copy, [*log.entries, write_recorded(rx_ms, last.by, jws.encode())])

    whole = resealed(copy, log.entries)
    root = encode_base64url(TileFolder(copy.folder, copy.size).root(WIDTH + 3))
    assert inspect(fingerprint, whole) == "warnings"
    assert (
        inspect(fingerprint, with_entry(next_event(seen={"size": WIDTH + 3, "root": root})))
        == "warnings"
    )
    expect(row(page, "V11")).to_contain_text("Đạt")
    wrong = with_entry(next_event(seen={"size": 1, "root": root}))
    assert inspect(fingerprint, wrong) == "warnings"
    expect(page.get_by_text("đã thấy một bản sổ gồm 1 mục")).to_be_visible()

    dropped = next_event(id="dropped")
    claims = {
        "origin": genesis.origin,
        "rx": format_ms(last.rx_ms + 1),
        "hashes": [parse_jws(dropped).hash],
    }
    arrival = sign(
        json.dumps(claims).encode(), genesis.services["door"], DOOR_KID, "thidua-arrival+jws"
    )
    receipts.write_text(f"{arrival}\r\n{dropped}\r\n")
    # The log's usual filler declares a restore, which could have caused the loss.
    restore = with_entry(next_event(), last.rx_ms + 2)
    assert inspect(fingerprint, restore, receipts) == "inconclusive"
    cluster = {"cluster": "K", "name_vi": "Cụm", "valid_from": "2020-01-01", "basis": "QĐ 1"}
    ordinary = next_event(type="thidua.units.cluster-formed.v1", data=cluster)
    assert inspect(fingerprint, with_entry(ordinary, last.rx_ms + 2), receipts) == "fails"
    expect(page.locator(".caveats")).to_contain_text("sổ không có nội dung này")


def test_the_text_of_a_papers_qr_code_is_compared_with_the_log(
    inspect, page, sealed_year, tmp_path
):
    archive = served_zip(sealed_year.folder, tmp_path / "so.zip")
    fingerprint = key_fingerprint(sealed_year.policy)
    root = TileFolder(sealed_year.folder, sealed_year.size).root(200)
    saved = tmp_path / "bien-ban.txt"
    saved.write_text(unsigned(sealed_year.signer.name, 200, root).text)
    other = unsigned(sealed_year.signer.name, 201, root).text

    assert inspect(fingerprint, archive, saved, codes=other) == "fails"
    assert "không khớp nhau về 201 mục đầu" in page.inner_text(".conclusion")
    expect(page.locator("#report li", has_text=saved.name)).to_contain_text("CHƯA được xác nhận")
    page.fill("#papers", "")
    expect(page.locator("#result")).to_be_hidden()
