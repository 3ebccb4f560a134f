"""A copy of an archive over HTTP: only what is new comes, and nothing of it is believed."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import override

import httpx
import pytest
import typer

from tests.audit.signed_log import SignedLog, signed_log
from thidua.atomic_files import write_whole
from thidua.audit import download
from thidua.audit.fetching import ArchiveAwayError, fetch
from thidua.cli.archive_source import exit_on_archive_error
from thidua.custody.verified_log import events_in, held_log
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.key_fingerprint import write_log_key
from thidua.tlog.notes import unsigned
from thidua.tlog.partial_tiles import delete_partials
from thidua.tlog.policy import Policy, write_policy
from thidua.tlog.tiles import CHECKPOINT, WIDTH
from thidua.tlog.writing import TileWriter

pytestmark = pytest.mark.slow

URL = "http://archive.test/archive"


@dataclass
class Site(httpx.BaseTransport):
    """A server of the files of *folder*; *instead* are other bytes for some of them, None: it breaks off."""

    folder: Path
    instead: dict[str, bytes | None] = field(default_factory=dict)
    asked: list[str] = field(default_factory=list)

    @override
    def handle_request(self, request: httpx.Request) -> httpx.Response:
        path = request.url.path.removeprefix("/archive/")
        self.asked.append(path)
        if path in self.instead:
            raw = self.instead[path]
            if raw is None:
                raise httpx.ReadError("reset")
            return httpx.Response(200, content=raw)
        file = self.folder / path
        if not file.is_file():
            return httpx.Response(404)
        return httpx.Response(200, content=file.read_bytes())


@dataclass
class Kept:
    """A log, its archive's folder, a site of it and the policy to hold it to."""

    log: SignedLog
    site: Site
    policy: Policy

    def seal(self) -> None:
        writer = TileWriter(self.site.folder)
        writer.add(self.log.entries)
        checkpoint = unsigned(self.policy.log.name, writer.size, writer.write())
        note = checkpoint.signed(self.log.signer.line(checkpoint.text)).note
        write_whole(self.site.folder / CHECKPOINT, note.encode())

    def fetched(self, folder: Path) -> int:
        return fetch(URL, folder, self.policy, self.site).size


@pytest.fixture
def kept(tmp_path: Path) -> Kept:
    log = signed_log(tmp_path / "log", WIDTH + 10)
    root = log.founding.root.verifying_key.spki
    kept = Kept(log, Site(tmp_path / "served"), Policy(log.signer.public, root_spki=root))
    kept.seal()
    return kept


def test_a_copy_holds_what_is_served_and_later_fetches_only_what_is_new(
    kept: Kept, tmp_path: Path
) -> None:
    copy = tmp_path / "copy"
    assert kept.fetched(copy) == len(kept.log.entries)
    list(kept.log.grow(WIDTH))
    kept.seal()
    kept.site.asked.clear()
    held = fetch(URL, copy, kept.policy, kept.site)
    assert [raw for _, raw in held.entries()] == kept.log.entries
    assert "tile/entries/000" not in kept.site.asked
    kept.site.asked.clear()
    kept.fetched(copy)
    assert kept.site.asked == [CHECKPOINT]


def test_a_copy_of_a_site_that_gave_up_a_partial_bundle_takes_the_full_one(
    kept: Kept, tmp_path: Path
) -> None:
    told, sealed = (kept.site.folder / CHECKPOINT).read_bytes(), list(kept.log.entries)
    list(kept.log.grow(WIDTH))
    kept.seal()
    assert delete_partials(kept.site.folder, len(kept.log.entries)) > 0
    kept.site.instead[CHECKPOINT] = told
    held = fetch(URL, tmp_path / "copy", kept.policy, kept.site)
    assert [raw for _, raw in held.entries()] == sealed


def test_an_interrupted_first_download_keeps_the_stored_bundles(kept, tmp_path, monkeypatch):
    monkeypatch.setattr(download, "_WRITE_BATCH", WIDTH)
    last = f"tile/entries/001.p/{len(kept.log.entries) - WIDTH}"
    kept.site.instead[last] = None
    with pytest.raises(ArchiveAwayError):
        kept.fetched(tmp_path / "copy")
    kept.site.instead.clear()
    kept.site.asked.clear()
    assert kept.fetched(tmp_path / "copy") == len(kept.log.entries)
    assert kept.site.asked == [CHECKPOINT, last]


def test_a_download_waits_for_a_busy_server_as_long_as_it_asks(kept, tmp_path):
    busy = [httpx.Response(429), httpx.Response(503, headers={"retry-after": "7"})]
    pauses = []

    def respond(request):
        if busy and "/tile/" in request.url.path:
            return busy.pop(0)
        return kept.site.handle_request(request)

    with download.connect(URL, httpx.MockTransport(respond), sleep=pauses.append) as remote:
        assert remote.copy_log(tmp_path / "copy", kept.policy) == len(kept.log.entries)
    assert pauses == [0.5, 7]


@pytest.mark.parametrize(
    ("status", "retry_after", "expected"),
    [(429, "", [0.5, 1, 2, 4, 8, 16]), (503, "3600", []), (500, "1", [])],
)
def test_a_download_gives_up_on_a_server_that_stays_busy(status, retry_after, expected):
    site = httpx.MockTransport(
        lambda _: httpx.Response(status, headers={"retry-after": retry_after})
    )
    pauses = []

    with (
        download.connect(URL, site, sleep=pauses.append) as remote,
        pytest.raises(ArchiveAwayError, match=f"HTTP {status}"),
    ):
        remote.claimed_policy()
    assert pauses == expected


def test_a_listing_cannot_name_a_file_outside_the_copy(kept, tmp_path):
    names = ["../escaped", "checkpoints/../../escaped", "checkpoints/000000000001/../../../escaped"]
    kept.site.instead[""] = "\n".join([CHECKPOINT, *names, ""]).encode()
    with download.connect(URL, kept.site) as remote:
        remote.copy_notes(tmp_path / "copy", 10)
    assert kept.site.asked == [""]


def test_a_site_that_serves_another_history_or_a_shorter_one_is_refused(
    kept: Kept, tmp_path: Path
) -> None:
    copy = tmp_path / "copy"
    kept.fetched(copy)
    whole = kept.log.entries
    for other in (whole[:-5], [whole[1], *whole[1:], *whole[:3]]):
        kept.log.entries = other
        kept.seal()
        with pytest.raises(ArchiveFaultError):
            kept.fetched(copy)
    kept.log.entries = whole
    kept.seal()
    assert kept.fetched(copy) == len(whole)


@pytest.mark.parametrize(
    ("what", "error"),
    [
        ("other bytes", ArchiveFaultError),
        ("unsigned", ArchiveFaultError),
        ("too many", ArchiveAwayError),
        ("none", ArchiveAwayError),
    ],
)
def test_a_file_that_parses_and_is_wrong_fails_and_anything_else_is_asked_for_again(
    kept, tmp_path, what, error
) -> None:
    first, note = "tile/entries/000", (kept.site.folder / CHECKPOINT).read_bytes()
    bundle = (kept.site.folder / first).read_bytes()
    kept.site.instead = {
        "other bytes": {first: bundle[:-1] + b"?"},
        "too many": {CHECKPOINT: note + b"x" * 70_000},
        "none": {first: b""},
        "unsigned": {CHECKPOINT: note[: note.rindex(b"\n\n") + 2] + b"\xe2\x80\x94 a AAAAAAAA\n"},
    }[what]
    with pytest.raises(error):
        kept.fetched(tmp_path / "copy")


@pytest.mark.parametrize("status", [200, 404])
@pytest.mark.parametrize("body", [b"<h1>Sign in</h1>\n", b'{"code": "NOT_FOUND"}', b""])
@pytest.mark.parametrize("path", ["checkpoint", "log-key", "entries", "size=", "checkpoints/"])
def test_a_gateways_answer_is_never_taken_for_a_file_or_for_its_absence(
    kept, tmp_path, status, body, path
):
    folder = kept.site.folder
    write_whole(folder / "log-key", write_log_key(kept.policy.log))
    write_whole(folder / "checkpoints/000000000001", (folder / CHECKPOINT).read_bytes())
    kept.site.instead[""] = b"checkpoint\ncheckpoints/000000000001\n"

    def respond(request):
        if path in str(request.url):
            return httpx.Response(status, content=body, headers={"content-type": "text/plain"})
        return kept.site.handle_request(request)

    def copy():
        with exit_on_archive_error(), download.connect(URL, httpx.MockTransport(respond)) as site:
            site.copy_notes(
                tmp_path / "copy", site.copy_log(tmp_path / "copy", site.claimed_policy())
            )

    with pytest.raises(typer.Exit) as stopped:
        copy()
    assert stopped.value.exit_code == 7


def test_a_server_that_has_no_archive_is_named_and_asked_again_later(
    kept: Kept, tmp_path: Path
) -> None:
    kept.site.folder = tmp_path / "nowhere"
    with pytest.raises(ArchiveAwayError, match="HTTP 404"):
        kept.fetched(tmp_path / "copy")


def test_a_voter_reads_no_log_whose_policy_does_not_name_the_root_key(
    kept: Kept, tmp_path: Path
) -> None:
    policy = tmp_path / "policy.txt"
    policy.write_text(write_policy(Policy(kept.log.signer.public)))
    with pytest.raises(ArchiveFaultError, match="root key"):
        held_log(str(kept.site.folder), policy, tmp_path)
    policy.write_text(write_policy(kept.policy))
    held = held_log(str(kept.site.folder), policy, tmp_path)
    assert len(list(events_in(held))) == len(kept.log.entries)
