"""Secrets are made once, for their one reader; each role can do in Redis what it must and no more."""

import json
import stat
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
import redis
import redis.asyncio

from services.common.access.mode import read_mode, store_mode
from services.common.installation.private_files import password_digest
from services.common.installation.retired_secrets import RetiredSecrets, hash_passwords
from services.door.drafts import DraftStore, HandedOver
from services.tools.installation.provisioning.redis_users import (
    ROLES,
    publisher_acl_rule,
    redis_write_permissions,
    subscriber_grants,
)
from services.tools.installation.provisioning.secrets_folder import ACCESS_LIST, SecretsFolder
from tests.deploy.rights import known_rights
from tests.support.servers import own_redis
from thidua.log import Names
from thidua.signing import SigningKey
from thidua_server.redis_log.entry_index import EntryIndex, Place

DECIDING = ("units", "ballots", "pledges")
READS = ("init", "door", *DECIDING, "projector", "archive", "notifications", "caretaker", "vault")


def contents(folder: Path) -> dict[str, bytes]:
    return {
        path.relative_to(folder).as_posix(): path.read_bytes()
        for path in folder.rglob("*")
        if path.is_file()
    }


def test_secrets_are_made_once_and_kept(tmp_path: Path) -> None:
    made = SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    before = contents(tmp_path)
    assert set(made) == before.keys()
    assert SecretsFolder(tmp_path, owned=False).create_missing_secrets() == []
    assert contents(tmp_path) == before


def test_a_secret_that_was_left_empty_is_made_and_the_others_are_kept(tmp_path: Path) -> None:
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    before = contents(tmp_path)
    (tmp_path / "database_url_reader").write_text("")
    assert SecretsFolder(tmp_path, owned=False).create_missing_secrets() == [
        "database_url_reader",
        "postgres_roles.sql",
    ]
    after = contents(tmp_path)
    assert {name for name in after if after[name] != before[name]} == {
        "database_url_reader",
        "postgres_roles.sql",
    }


def test_the_caretaker_gets_the_current_settings_without_their_passwords(tmp_path: Path) -> None:
    settings = tmp_path / "settings"
    public = "THIDUA_BACKUPS=/mnt/nas\nTHIDUA_SECRETS=/srv/secrets\nTHIDUA_BACKUP_KEYS=/srv/keys\n"
    for text in ("PAGES_PORT=1\n", f"REDIS_ADDRESS=redis://user:hunter2@redis.test/0\n{public}"):
        settings.write_text(text)
        SecretsFolder(tmp_path, owned=False).share_settings(settings)
    assert (tmp_path / "mounts" / "settings" / "thidua.env").read_text() == public


def test_two_deployments_share_no_secret(tmp_path: Path) -> None:
    for name in ("one", "two"):
        (tmp_path / name).mkdir()
        SecretsFolder(tmp_path / name, owned=False).create_missing_secrets()
    one, two = contents(tmp_path / "one"), contents(tmp_path / "two")
    assert one.keys() == two.keys()
    # Who wants tokens, authorities or witnesses writes them in; until then the files hold none.
    empty = ["publisher_tokens", "signature_roots.pem", "store_authorities.pem", "witnesses"]
    empty += ["notification_roots.pem", "webhooks.toml", "alerts.toml"]
    assert all(one[name].startswith(b"#") for name in empty)
    assert sorted(name for name in one if one[name] and one[name] == two[name]) == sorted(empty)
    unset = {"smtp_url", "commit_point_url", "evidence_access_key", "evidence_secret_key"}
    unset.add("backup_bucket_url")
    assert {name for name in one if not one[name]} == unset


def test_only_their_owner_reads_them(tmp_path: Path) -> None:
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    for path in tmp_path.rglob("*"):
        allowed = stat.S_IMODE(path.stat().st_mode)
        readable = 0o644 if path.suffix == ".pem" and path.parent == tmp_path else 0o600
        assert allowed == (0o700 if path.is_dir() else readable), path


def test_mounts_follow_edited_and_replaced_secrets_and_never_hold_the_root_key(
    tmp_path: Path,
) -> None:
    provision, mounts = SecretsFolder(tmp_path, owned=False), tmp_path / "mounts"
    provision.settle_access_mode(None)
    provision.create_missing_secrets()
    provision.populate_container_folders("sandbox/thu")
    (tmp_path / "witnesses").write_text("quorum none")
    assert (mounts / "archive" / "witnesses").read_text() == "quorum none"

    (tmp_path / "redis_url_door").unlink()
    provision.create_missing_secrets()
    provision.populate_container_folders(None)
    assert (mounts / "door" / "redis_url_door").samefile(tmp_path / "redis_url_door")
    origin = (mounts / "web" / "origin").read_text()
    provision.populate_container_folders(None)
    assert (origin.startswith("thidua/"), (tmp_path / "origin").read_text()) == (True, origin)
    assert not list(mounts.rglob("root.pem"))


@pytest.mark.parametrize(("name", "marks"), [("sandbox/thu", 2), ("so.example.vn/p0", 1)])
def test_only_a_real_logs_name_identifies_the_owner_of_the_databases_roles(tmp_path, name, marks):
    found = set()
    for folder in ("one", "two", "two"):
        provision = SecretsFolder(tmp_path / folder, owned=False)
        provision.folder.mkdir(exist_ok=True)
        provision.store_log_name(name)
        provision.create_missing_secrets()
        script = (provision.folder / "postgres_roles.sql").read_text()
        found.add(script.partition("mark text := ")[2].partition(";")[0])

    assert len(found) == marks


def test_the_access_mode_chosen_at_set_up_reaches_every_guard_and_no_setting_opens_it(
    tmp_path: Path,
) -> None:
    provision = SecretsFolder(tmp_path, owned=False)

    def modes_after_start(setting) -> set[str]:
        provision.settle_access_mode(setting)
        provision.create_missing_secrets()
        provision.populate_container_folders("sandbox/thu")
        return {
            (tmp_path / "mounts" / name / "access").read_text()
            for name in ("web", "door", "ballots")
        }

    assert modes_after_start(None) == {"members"}
    assert modes_after_start("public") == {"public"}
    store_mode(tmp_path / "founding", "members")
    (tmp_path / "founding" / "founded.json").write_text('{"root_spki": "MFkw"}')
    assert modes_after_start(None) == modes_after_start("public") == {"members"}
    store_mode(tmp_path / "founding", "public")
    assert (tmp_path / "mounts" / "web" / "access").read_text() == "public"
    assert modes_after_start("members") == {"members"}


@pytest.mark.parametrize(
    ("files", "mode"),
    [
        (["redis_operator_password"], "public"),
        (["redis_operator_password", "origin"], "members"),
        ([], "members"),
    ],
    ids=["upgraded from 0.2.0", "the file is lost", "keys from thidua serve 0.3.0"],
)
def test_a_log_without_a_stored_mode_is_public_only_if_it_predates_the_modes(tmp_path, files, mode):
    (tmp_path / "founding").mkdir()
    for name in ("founding/founded.json", *files):
        (tmp_path / name).touch()

    decision = SecretsFolder(tmp_path, owned=False).settle_access_mode(None)

    assert (read_mode(tmp_path / "founding"), bool(decision.reason)) == (mode, mode == "members")


def test_no_password_stands_in_the_access_list(tmp_path: Path) -> None:
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    listed = (tmp_path / ACCESS_LIST).read_text()
    for role in ROLES:
        password = urlsplit((tmp_path / f"redis_url_{role}").read_text()).password or ""
        assert len(password) == 64
        assert password not in listed
    assert (tmp_path / "redis_operator_password").read_text() not in listed


def test_a_changed_access_list_is_written_anew_with_the_same_passwords(tmp_path: Path) -> None:
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    before = contents(tmp_path)
    (tmp_path / ACCESS_LIST).write_text("user default on nopass ~* +@all\n")
    assert SecretsFolder(tmp_path, owned=False).create_missing_secrets() == [ACCESS_LIST]
    assert contents(tmp_path) == before


def test_a_root_key_that_was_taken_away_after_the_founding_is_not_made_again(
    tmp_path: Path,
) -> None:
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    root = tmp_path / "founding/keys/root.pem"
    SigningKey.from_pem(root.read_bytes())
    spki = (tmp_path / "root_spki").read_text()
    (tmp_path / "founding/founded.json").write_text(json.dumps({"root_spki": spki}))
    root.unlink()
    assert SecretsFolder(tmp_path, owned=False).create_missing_secrets() == ["key_digests"]
    assert not root.exists()


def test_the_root_keys_public_half_is_given_to_the_archive_whether_or_not_the_key_is_there(
    tmp_path: Path,
) -> None:
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    root = tmp_path / "founding/keys/root.pem"
    spki = SigningKey.from_pem(root.read_bytes()).verifying_key.spki
    assert (tmp_path / "root_spki").read_text() == spki
    (tmp_path / "founding/founded.json").write_text(json.dumps({"root_spki": spki}))
    root.unlink()
    (tmp_path / "root_spki").unlink()
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    assert (tmp_path / "root_spki").read_text() == spki
    # Nor does it change when another key takes the place of the first.
    root.write_bytes((root.parent / "door.pem").read_bytes())
    SecretsFolder(tmp_path, owned=False).create_missing_secrets()
    assert (tmp_path / "root_spki").read_text() == spki


@pytest.fixture(scope="module")
def guarded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, redis.Redis]]:
    """A server with our users, one connection for each; ``admin`` may do everything."""
    folder = tmp_path_factory.mktemp("secrets")
    SecretsFolder(folder, owned=False).create_missing_secrets()
    with own_redis() as server:
        admin = redis.Redis.from_url(server.url)
        for line in (folder / ACCESS_LIST).read_text().splitlines():
            rule = known_rights(line)
            # The default user stays as it is here: it is the test's own way in.
            if rule[0] != "default":
                admin.execute_command("ACL", "SETUSER", *rule)
        clients = {"admin": admin}
        admin.execute_command(
            "ACL",
            "SETUSER",
            "publisher-LCA",
            *publisher_acl_rule("LCA", password_digest("x")).split(),
        )
        passwords = {
            role: urlsplit((folder / f"redis_url_{role}").read_text()).password for role in READS
        }
        for role, password in {**passwords, "publisher-LCA": "x", "health": "x"}.items():
            clients[role] = redis.Redis(port=server.port, username=role, password=password)
        yield clients
        for client in clients.values():
            client.close()


FORBIDDEN = [
    ("door", "XADD", "{p0}:log", "*", "e", "x"),
    ("door", "SET", "{p0}:open", "x"),
    ("door", "HSET", "{p0}:heads", "x", "1"),
    ("archive", "DEL", "{p0}:log"),
    ("archive", "SET", "{p0}:backup", "x"),
    ("caretaker", "SET", "{p0}:open", "x"),
    ("vault", "HSET", "{p0}:said", "1", "x"),
    ("units", "SET", "{p0}:open", "x"),
    ("units", "XADD", "{p0}:inbox:ballots", "*", "rx", "1"),
    ("units", "XTRIM", "{p0}:log", "MAXLEN", "0"),
    ("units", "DEL", "{p0}:log"),
    ("ballots", "XTRIM", "{p0}:inbox:units", "MAXLEN", "0"),
    ("pledges", "SET", "other", "x"),
    ("pledges", "GET", "other"),
    ("init", "XTRIM", "{p0}:log", "MAXLEN", "0"),
    ("door", "CONFIG", "SET", "appendfsync", "no"),
    ("units", "FLUSHALL"),
    ("notifications", "XADD", "{p0}:log", "*", "e", "x"),
    ("notifications", "XGROUP", "CREATE", "{p0}:events:other", "g", "$", "MKSTREAM"),
    ("units", "KEYS", "*"),
    ("archive", "ACL", "LIST"),
]


@pytest.mark.parametrize("attempt", FORBIDDEN, ids=" ".join)
def test_a_role_cannot_do_what_is_not_its_own(
    guarded: dict[str, Any], attempt: tuple[str, ...]
) -> None:
    role, *command = attempt
    with pytest.raises(redis.exceptions.NoPermissionError):
        guarded[role].execute_command(*command)


@pytest.mark.parametrize("role", READS)
def test_every_role_may_look_at_the_log_and_ask_for_its_gate(
    guarded: dict[str, Any], role: str
) -> None:
    client = guarded[role]
    assert client.ping()
    assert client.info("server")["run_id"]
    assert client.xrange("{p0}:log") == []
    assert client.get("{p0}:open") is None
    assert client.hmget("{p0}:traces", ["1"]) == [None]


MAY = {
    ("xadd", "{p0}:log"): {"init", *DECIDING},
    ("xtrim", "{p0}:log"): {"archive"},
    **{(name, "{p0}:events:so-noi-vu"): {"archive"} for name in ("xadd", "xtrim", "xdel")},
    ("hset", "{p0}:heads"): {"init", *DECIDING},
    ("hset", "{p0}:chains"): {"init", *DECIDING},
    ("hset", "{p0}:ids:5"): {"init", *DECIDING},
    ("hset", "{p0}:meta"): {"init", *DECIDING},
    ("set", "{p0}:open"): {"init", "archive"},
    ("hset", "{p0}:clock"): {"door", *DECIDING},
    ("hincrby", "{p0}:clock"): {"door"},
    ("hset", "{p0}:offsets"): {"door", *DECIDING},
    ("hincrby", "{p0}:offsets"): {"door", *DECIDING},
    **{("xadd", f"{{p0}}:inbox:{name}"): {"door", name} for name in DECIDING},
    **{("xtrim", f"{{p0}}:inbox:{name}"): {name} for name in DECIDING},
    ("xadd", "{p0}:receipts:LCA"): {"door", *DECIDING},
    ("xadd", "{p0}:answers"): {*DECIDING},
    ("hset", "{p0}:said"): {*DECIDING},
    ("hdel", "{p0}:said"): {"vault"},
    ("set", "{p0}:backup"): {"caretaker"},
    ("hset", "{p0}:followed"): {*DECIDING, "projector", "archive"},
    ("hset", "{p0}:traces"): {*DECIDING},
    ("hset", "{p0}:indexed"): {*DECIDING},
    ("append", "{p0}:under:BVHTTDL"): {*DECIDING},
    ("append", "{p0}:links:units/LCA/1"): {*DECIDING},
    **{("hset", f"{{p0}}:closed:{name}/2"): {name} for name in DECIDING},
    ("xadd", "{p0}:in:LCA"): {"publisher-LCA"},
    ("xtrim", "{p0}:in:LCA"): {"door"},
    ("xdel", "{p0}:in:LCA"): {"door"},
    ("memory usage", "{p0}:in:LCA"): {"door"},
    ("set", "{p0}:placed"): {"door"},
    ("hset", "{p0}:places:ab"): {"door"},
    ("xadd", "{p0}:entries:LCA"): {"door"},
    ("set", "{p0}:draft:units/LCA:0"): {"door"},
    ("del", "{p0}:draft:units/LCA:0"): {"door"},
}
"""Who alone may do what to which key; everybody else is refused."""

GIVEN = {
    "xadd": ("*", "e", "x"),
    "hset": ("f", "1"),
    "hincrby": ("f", "1"),
    "hdel": ("f",),
    "set": ("x",),
    "del": (),
    "xtrim": ("MAXLEN", "0"),
    "xdel": ("1-1",),
    "append": ("x",),
    "memory usage": (),
}


def test_every_command_that_changes_something_is_in_the_table_of_who_may() -> None:
    for role in ROLES:
        for commands, keys in redis_write_permissions(role):
            for command in commands.replace("|", " ").split(" +"):
                name = command.removeprefix("+")
                # The commands of a consumer group change no entry.
                if name in ("eval", "evalsha") or (commands, keys) in subscriber_grants(role):
                    continue
                for key in keys:
                    known = {one for one, may in MAY.items() if role in may and one[0] == name}
                    assert any(fnmatchcase(one, key) for _, one in known), (role, name, key)


@pytest.mark.parametrize("role", [*READS, "publisher-LCA", "health"])
def test_a_role_that_tries_every_command_of_every_other_is_refused_each(
    guarded: dict[str, Any], role: str
) -> None:
    refused, wrong, unfit = set(), set(), list[str]()
    for (command, key), may in MAY.items():
        try:
            guarded[role].execute_command(*command.upper().split(), key, *GIVEN[command])
        except redis.exceptions.NoPermissionError:
            refused.add((command, key))
        except redis.exceptions.ResponseError as error:
            # Let through; what stands there may be of another kind.
            unfit.append(str(error))
        if ((command, key) in refused) == (role in may):
            wrong.add((command, key))
    guarded["admin"].flushall()
    assert wrong == set()
    assert all("WRONGTYPE" in error for error in unfit), unfit
    assert len(refused) >= len(MAY) // 3


@pytest.mark.parametrize("role", [*READS, "publisher-LCA", "health"])
def test_no_role_may_administer_the_server_or_run_a_script_over_what_is_not_its_own(
    guarded: dict[str, Any], role: str
) -> None:
    for command in (
        ("CONFIG", "GET", "*"),
        ("ACL", "LIST"),
        ("FLUSHALL",),
        ("KEYS", "*"),
        ("SHUTDOWN", "NOSAVE"),
        ("REPLICAOF", "NO", "ONE"),
        ("DEL", "{p0}:log"),
        ("RENAME", "{p0}:log", "{p0}:other"),
        ("RESTORE", "{p0}:log", "0", "x"),
        ("EVAL", "return 1", "1", "other"),
        ("FUNCTION", "LIST"),
        ("CLIENT", "KILL", "TYPE", "normal"),
    ):
        with pytest.raises(redis.exceptions.NoPermissionError):
            guarded[role].execute_command(*command)


def test_the_door_reads_bounds_and_answers_the_streams_of_publishers(
    guarded: dict[str, Any],
) -> None:
    stream, receipts = "{p0}:in:LCA", "{p0}:receipts:LCA"
    guarded["admin"].xadd(stream, {"e": "x"})
    door = guarded["door"]
    assert len(door.xread({stream: "0"})) == 1
    assert door.memory_usage(stream, samples=8) > 0
    assert door.xtrim(stream, maxlen=0, approximate=False) == 1
    assert door.xadd(receipts, {"hash": "x"})
    with pytest.raises(redis.exceptions.NoPermissionError):
        door.xadd(stream, {"e": "x"})


async def test_the_door_keeps_drafts_and_forgets_them(guarded: dict[str, Any]) -> None:
    place = guarded["door"].connection_pool.connection_kwargs
    async with redis.asyncio.Redis(
        port=place["port"], username="door", password=place["password"]
    ) as client:
        drafts = DraftStore(client, Names())
        given = HandedOver(task="pledge-signed.00000000", title="Ký giao ước", fields=())
        draft = await drafts.put("/units/LCA", "an-id", given, "LCA/1", "2026-01-02T03:04:05.000Z")
        assert await drafts.list_pending("/units/LCA") == [draft]
        await drafts.delete("/units/LCA", draft)
        assert await drafts.list_pending("/units/LCA") == []


async def test_a_deciding_service_notes_where_entries_stand_and_a_door_only_reads_it(
    guarded: dict[str, Any],
) -> None:
    def index_of(role: str) -> tuple[Any, EntryIndex]:
        place = guarded[role].connection_pool.connection_kwargs
        client = redis.asyncio.Redis(port=place["port"], username=role, password=place["password"])
        return client, EntryIndex(client, Names())

    (units, noting), (door, reading) = index_of("units"), index_of("door")
    async with units, door:
        places = [Place("units/LCA/1", ("BVHTTDL",))]
        assert await reading.note(0, 0, places) is None
        assert await noting.note(0, 0, places) == 1
        await noting.close("units/2", {"BVHTTDL/BGPB/2020": 1})
        assert await noting.closed("units/2") == {"BVHTTDL/BGPB/2020": 1}
        assert await reading.under("BVHTTDL") == [await reading.link("units/LCA/1", 1)] == [1]
    guarded["admin"].flushall()


def test_a_script_cannot_do_what_its_caller_may_not(guarded: dict[str, Any]) -> None:
    with pytest.raises(redis.exceptions.ResponseError, match=r"(?i)perm|can't|access"):
        guarded["door"].eval(
            "return redis.call('SET', KEYS[1], 'x')", 3, "{p0}:open", "{p0}:clock", "{p0}:offsets"
        )
    assert guarded["admin"].get("{p0}:open") is None


def test_a_start_takes_a_changed_password_off_the_list_of_those_to_replace(tmp_path: Path) -> None:
    secrets, home = SecretsFolder(tmp_path, owned=False), tmp_path / "founding"
    secrets.create_missing_secrets()
    listed = hash_passwords(tmp_path)
    assert {"postgres_password", "database_url", "redis_url_door"} <= listed.keys()
    RetiredSecrets(passwords=listed).write(home)
    (tmp_path / "redis_url_door").unlink()
    secrets.create_missing_secrets()
    assert listed.keys() - RetiredSecrets.read(home).passwords.keys() == {"redis_url_door"}
