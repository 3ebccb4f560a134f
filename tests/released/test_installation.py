"""What ``thidua serve`` stored in a release still opens: the data folder, the mail store and the commit point."""

import json
import re
from contextlib import closing, nullcontext

import httpx
import pytest
from sqlalchemy import select

from services.common.access.mode import read_mode
from services.notifications.letters import Site
from services.notifications.outbox import Outbox
from services.notifications.store import Store, addresses, endpoints, mails
from services.tools.restoring.commit_point_commands import app as commit_point_commands
from tests.released.opened import releases_with, unpacked
from tests.support.servers import own_redis
from tests.tools.backing_up.houses import RUN, restored
from tests.tools.running.running import Served
from thidua.clock import from_ms

WITHOUT_STORED_MODE = "0.3.0"
"""Later releases store the access mode with the keys, so a restore never has to assume it."""


@pytest.fixture(params=releases_with("installation"))
def release(request):
    return request.param


@pytest.fixture
def folder(release, tmp_path):
    return unpacked("installation", tmp_path / "released", release)


def test_its_pending_mail_is_sent_and_its_webhook_keeps_its_place(folder):
    sent = []
    with closing(Store(folder / "data" / "notifications")) as store:
        [(queued,)] = store.rows(select(mails.c.created_at))
        outbox = Outbox(store, Site("https://so.example.vn"))
        outbox.deliver(lambda: nullcontext(sent.append), from_ms(queued + 3_600_000))
        assert store.rows(select(endpoints.c.name)) == [("van-ban",)]

    assert [mail.to for mail in sent] == ["lca@example.vn"]


@pytest.mark.system
def test_its_members_only_data_folder_is_served_to_members_only(folder):
    with Served(folder) as served:
        assert "members only" in served.start()

        assert httpx.get(f"{served.url}/v1/units", timeout=60).status_code == 401
        assert served.register_unit("HGI") == 12
        assert re.search("access +chỉ thành viên", served.admin("status").stdout)


@pytest.mark.system
def test_its_backup_brings_back_the_mail_addresses(folder, tmp_path, monkeypatch):
    monkeypatch.setenv("THIDUA_NOTIFICATIONS_DIR", str(tmp_path / "mail"))

    with own_redis() as redis:
        done = restored(folder / "backup", tmp_path, redis.url, "--keys", str(folder / "keys"))

    assert done.exit_code == 0, done.output
    with closing(Store(tmp_path / "mail")) as store:
        assert store.rows(select(addresses.c.address)) == [("lca@example.vn",)]


@pytest.mark.system
@pytest.mark.parametrize(
    ("backup", "options", "mode", "has_notice"),
    [
        ("backup", [], "members", False),
        ("backup-without-settings", [], "members", True),
        ("backup", ["--access", "public"], "public", False),
    ],
)
def test_only_an_option_restores_its_backup_as_public(
    release, folder, tmp_path, backup, options, mode, has_notice
):
    options = [*options, "--keys", str(folder / "keys"), "--no-verify"]
    with own_redis() as redis:
        done = restored(folder / backup, tmp_path, redis.url, *options)

    assert done.exit_code == 0, done.output
    assert read_mode(tmp_path) == mode
    assert ("--access public" in done.stdout) == (has_notice and release == WITHOUT_STORED_MODE)


@pytest.mark.system
def test_its_commit_point_is_restored(release, folder, bucket, bucket_url, tmp_path, monkeypatch):
    objects = folder / "commit-point"
    for path in filter(lambda path: path.is_file(), objects.rglob("*")):
        bucket.create(path.relative_to(objects).as_posix(), path.read_bytes())
    monkeypatch.setenv("THIDUA_COMMIT_POINT_URL", bucket_url)
    words = ["restore", "--keys", folder / "keys", "--home", tmp_path, "--json"]
    words += ["--archive", tmp_path / "archive", "--database-url", f"sqlite:///{tmp_path}/read"]

    with own_redis() as redis:
        done = RUN.invoke(commit_point_commands, [*map(str, words), "--redis-url", redis.url])

    assert done.exit_code == 0, done.output
    assert json.loads(done.stdout)["position"] == 12
    assert (read_mode(tmp_path), bool(json.loads(done.stdout)["access_notice"])) == (
        "members",
        release == WITHOUT_STORED_MODE,
    )
