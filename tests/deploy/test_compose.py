"""What the compose file promises without an engine: every container is guarded, limited, watched and brought back."""

import re
import tomllib
from typing import Any

import pytest
import yaml

from services.caretaker.health.assessment import DECIDING, PROCESSES
from services.common.installation.secret_mounts import SECRETS_BY_MOUNT
from services.common.installation.store_address import POSTGRES_EXAMPLE, REDIS_EXAMPLE
from services.reporting.engine.database import MAX_CONNECTIONS
from tests.deploy.stack import DEPLOY, variables

DATA = "${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}"
TEXT = (DEPLOY / "compose.yaml").read_text(encoding="utf-8")
# A store is shortened to its name, and mounts lose their labels.
_SHORTENED = re.sub(r"\$\{THIDUA_STORE_\S+/stores/(\w+)\}", r"\1", TEXT)
_SHORTENED = re.sub(r"(?<=&commit_point_folder ).*", "commit-point:/commit-point", _SHORTENED)
COMPOSE: dict[str, Any] = yaml.safe_load(re.sub(r"[:,]z\b", "", _SHORTENED))
SERVICES: dict[str, dict[str, Any]] = COMPOSE["services"]
ONE_SHOT = {"init", "provision", "access", "vault", "operator", "recovery", "certificate"}
LASTING = sorted(SERVICES.keys() - ONE_SHOT)
STORES = {"redis", "postgres"}
OPTIONAL = {"prometheus", "proxy", "sentinel"}
SITE = {"site"}
HEALTHY_IF_HERE = {"condition": "service_healthy", "required": False}
HANDS_OUT = {"provision", "certificate"}
"""Who runs as root for a moment, without a network, to give each secret to the user who reads it."""
RESTORES = {"operator", "recovery"}
"""Who runs as root for one command, to write the files of every user."""
IMAGE = (DEPLOY / "Dockerfile").read_text(encoding="utf-8")


def words(command: list[str]) -> str:
    return " ".join(command)


def mounted_secrets(name: str) -> set[str]:
    """Return the names of the files in a container's ``/run/secrets``."""
    mounts = re.findall(r"/mounts/(\w+):/run/secrets:ro", str(SERVICES[name].get("volumes")))
    files = {secret.rpartition("/")[2] for mount in mounts for secret in SECRETS_BY_MOUNT[mount]}
    return files | set(SERVICES[name].get("secrets", ()))


def test_every_process_of_ours_has_its_container_and_the_stores_theirs() -> None:
    assert set(LASTING) == set(PROCESSES) | STORES | SITE | OPTIONAL
    for name in PROCESSES:
        assert words(SERVICES[name]["command"]).startswith(f"run {name} ")


@pytest.mark.parametrize("name", sorted(SERVICES))
def test_a_container_has_a_read_only_root_no_capabilities_limits_and_logs_that_end(
    name: str,
) -> None:
    service = SERVICES[name]
    assert service["read_only"] is True
    assert service["cap_drop"] == ["ALL"]
    assert service["security_opt"] == ["no-new-privileges:true"]
    assert service["mem_limit"]
    assert service["pids_limit"] > 0
    assert {"max-size", "max-file"} <= service["logging"]["options"].keys()
    assert not {"privileged", "container_name", "ulimits"} & service.keys()
    assert "docker.sock" not in str(service)
    assert "cap_add" not in service or name in {*HANDS_OUT, *RESTORES}


@pytest.mark.parametrize("name", LASTING)
def test_a_lasting_container_is_watched_and_always_brought_back(name: str) -> None:
    service = SERVICES[name]
    assert service["restart"] == "always"
    check = service["healthcheck"]
    assert check["test"][0] in ("CMD", "CMD-SHELL")
    assert int(check["interval"].removesuffix("s")) >= 10
    assert check["start_period"]
    assert check["start_interval"]
    if name not in STORES | SITE | OPTIONAL:
        assert "/health/ready" in words(check["test"])


@pytest.mark.parametrize("name", sorted(ONE_SHOT))
def test_what_runs_once_is_not_brought_back(name: str) -> None:
    assert SERVICES[name]["restart"] == "no"
    assert SERVICES[name]["healthcheck"] == {"disable": True}


def test_only_the_site_door_voting_page_and_figures_are_published_and_on_the_loopback_address_alone() -> (
    None
):
    ports = {name: service["ports"] for name, service in SERVICES.items() if "ports" in service}
    assert ports.keys() == {"door", "ballots", "site", "prometheus", "proxy"}
    for name in ports.keys() - {"proxy"}:
        [published] = ports[name]
        assert published.startswith("127.0.0.1:")
    assert SERVICES["proxy"]["profiles"] == ["tls"]
    text = (DEPLOY / "compose.tls.yaml").read_text(encoding="utf-8")
    assert set(re.findall(r"^  (\w+): {ports: !reset \[\]}$", text, re.MULTILINE)) == {
        "door",
        "ballots",
        "site",
    }


def test_the_stores_are_reached_by_who_needs_them_alone_and_never_by_what_the_world_talks_to() -> (
    None
):
    inside = {"internal": "${STORES_INTERNAL:-true}"}
    assert COMPOSE["networks"] == {
        "backend": inside,
        "database": inside,
        "edge": {},
        "setup": {"internal": True},
    }

    def on(network: str) -> set[str]:
        return {name for name, one in SERVICES.items() if network in one.get("networks", [])}

    follow = {"projector", "archive"}
    assert on("database") == {"postgres", "web", "notifications", "caretaker", *RESTORES, *follow}
    assert on("backend") == {
        *("redis", "init", "door", "access", "vault", "prometheus", "notifications"),
        *RESTORES,
        "sentinel",
        "caretaker",
        *DECIDING,
        *follow,
    }
    assert on("edge") == {
        *("door", "ballots", "web", "archive", "prometheus"),
        *RESTORES,
        *("site", "proxy", "notifications", "caretaker"),
    }
    assert on("setup") == {"init", "site"}


def test_no_container_starts_before_what_it_needs_is_healthy_and_the_log_is_founded() -> None:
    for name in set(PROCESSES) - {"caretaker"}:
        needed = SERVICES[name]["depends_on"]
        assert needed["redis"] == HEALTHY_IF_HERE
        assert needed["init"] == {"condition": "service_completed_successfully"}
    for name in ("projector", "archive", "web"):
        assert SERVICES[name]["depends_on"]["postgres"] == HEALTHY_IF_HERE
    for name in ("web", "door"):
        assert SERVICES["proxy"]["depends_on"][name] == {"condition": "service_healthy"}
    provisioned = {"provision": {"condition": "service_completed_successfully"}}
    assert SERVICES["init"]["depends_on"] == {"redis": HEALTHY_IF_HERE, **provisioned}
    assert all(SERVICES[name]["depends_on"] == provisioned for name in (*STORES, "caretaker"))


def test_redis_answers_after_the_fsync_and_evicts_nothing() -> None:
    told = words(SERVICES["redis"]["command"])
    for option in ("--appendonly yes", "--appendfsync always", "--maxmemory-policy noeviction"):
        assert option in told
    assert "--aclfile /run/secrets/" in told


def test_nobody_runs_as_root_but_who_hands_out_the_secrets_and_who_backs_up() -> None:
    assert {name: one["user"] for name, one in SERVICES.items() if "user" in one} == {
        "redis": "999:999",
        "sentinel": "999:999",
        "postgres": "999:999",
        "provision": "0:0",
        "access": "999:999",
        "operator": "0:0",
        "recovery": "0:0",
        "prometheus": "65534:65534",
        "certificate": "0:0",
    }
    assert re.findall(r"^USER (\S+)$", IMAGE, re.MULTILINE) == ["10002:10002", "10001:10001"]
    for name in HANDS_OUT:
        assert SERVICES[name]["network_mode"] == "none"


def test_backups_and_keys_go_to_two_places_and_nothing_of_it_starts_by_itself() -> None:
    operator = SERVICES["operator"]
    assert operator["profiles"] == ["operator"]
    assert "ports" not in operator
    places = dict(one.split("}:")[::-1] for one in operator["volumes"] if one.startswith("$"))
    assert places["/backups"] != places["/keys"]


KEYS = {
    "door": "door.pem",
    "archive": "reporting.pem",
    **{name: f"{name}.pem" for name in DECIDING},
}
DATABASE = {
    "projector": "database_url",
    "archive": "database_url_reader",
    "web": "database_url_reader",
    "notifications": "database_url_reader",
    "caretaker": "database_url_reader",
}


def test_a_service_gets_its_own_key_and_address_and_nobody_elses() -> None:
    for name in PROCESSES:
        given = mounted_secrets(name) - {"origin", "store_authorities.pem", "signature_roots.pem"}
        expected = {one[name] for one in (KEYS, DATABASE) if name in one}
        if name != "web":
            expected.add(f"redis_url_{name}")
        if name in ("door", "ballots", "web"):
            expected |= {"access", "publisher_tokens"}
        if name in (*DECIDING, "door"):
            expected.add("commit_point_url")
        if name == "door":
            expected |= {"evidence_access_key", "evidence_secret_key"}
        if name == "archive":
            expected |= {"root_spki", "witnesses"}
        if name == "notifications":
            expected |= {"publisher_tokens", "smtp_url", "webhooks.toml", "notification_roots.pem"}
        if name == "caretaker":
            expected |= {"backup_bucket_url", "key_digests", "commit_point_url"}
            expected |= {"evidence_access_key", "evidence_secret_key"}
            expected |= {"alerts.toml", "smtp_url", "notification_roots.pem"}
        assert given == expected


def test_the_caretaker_reads_what_it_backs_up_but_not_the_keys() -> None:
    caretaker = SERVICES["caretaker"]
    assert {"archive:/archive:ro", "evidence:/evidence:ro"} <= set(caretaker["volumes"])
    assert any(mount.startswith("/founding/keys:") for mount in caretaker["tmpfs"])


def test_one_process_writes_the_archive_and_everybody_else_only_reads_it() -> None:
    for name in set(PROCESSES) - {"caretaker"}:
        volumes = {"archive:/archive" if name == "archive" else "archive:/archive:ro"}
        if name in {"door", *DECIDING}:
            volumes.add("commit-point:/commit-point")
        if name == "door":
            volumes.add("evidence:/evidence")
        if name == "notifications":
            volumes.add("notifications:/notifications")
        if name == "archive":
            volumes.add("redis:/redis:ro")
        mounted = list(SERVICES[name]["volumes"])
        if name == "web":
            volumes |= {"notices:/notices:ro", "/var/tmp"}
            logo = mounted.pop()
            assert (logo["target"], logo["read_only"]) == ("/logo", True)
        assert {volume for volume in mounted if "/mounts/" not in volume} == volumes


def test_whoever_is_told_of_the_commit_point_mounts_it_unless_it_is_silent() -> None:
    told = {
        name
        for name, service in SERVICES.items()
        if "THIDUA_COMMIT_POINT_URL_FILE" in service.get("environment", ())
    }
    mounting = {
        name
        for name, service in SERVICES.items()
        if "commit-point:/commit-point" in service["volumes"]
    }
    spared = yaml.safe_load((DEPLOY / "compose.no-commit-point.yaml").read_bytes())["services"]
    assert told == mounting == spared.keys() == {"init", "door", *DECIDING, "caretaker", "operator"}


def test_what_cannot_be_rebuilt_is_in_the_data_folder_and_labelled() -> None:
    kept = r":/(archive|redis|evidence|notifications|vault|vault-backups|secrets|founding|backups|keys)\b"
    services = yaml.safe_load(TEXT)["services"].values()
    mounts = [str(mount) for service in services for mount in service["volumes"]]
    found = [mount for mount in mounts if re.search(kept, mount)]
    assert len(found) > 40
    for mount in found:
        assert f":-{DATA}/" in mount
        assert mount.endswith((":z", ",z")) != ("THIDUA_STORE_" in mount), mount
    assert f"{DATA}:/installation:z" in mounts


def test_secrets_come_from_files_alone() -> None:
    folder = f"${{THIDUA_SECRETS:-{DATA}/secrets}}/"
    for name, secret in COMPOSE["secrets"].items():
        assert secret.keys() == {"file"}, name
        assert secret["file"].startswith(folder), name
    for name, service in SERVICES.items():
        for variable, value in service.get("environment", {}).items():
            # Where the doors, the page and the vault's own file are is no secret.
            secret = re.search("PASSWORD|KEY|SECRET|URL", variable)
            if secret and variable not in (
                "THIDUA_URL",
                "THIDUA_VAULT_URL",
                "THIDUA_DOOR_URL",
                "THIDUA_PUBLIC_URL",
                "THIDUA_VERIFIER_URL",
            ):
                assert str(value).startswith("/run/secrets/"), f"{name}: {variable}"


def test_the_image_is_made_in_two_stages_from_the_lock_and_names_one_base() -> None:
    assert set(re.findall(r"^FROM (\S+)", IMAGE, re.MULTILINE)) == {"${BASE}"}
    assert re.findall(r"^FROM \S+ AS (\w+)", IMAGE, re.MULTILINE) == ["proxy", "build", "thidua"]
    assert "--require-hashes" in IMAGE
    assert "# syntax" not in IMAGE
    assert not re.search(r"^(ARG|ENV).*(PASSWORD|SECRET|TOKEN)", IMAGE, re.MULTILINE)
    assert {
        variables()[f"{name}_IMAGE"] for name in ("PYTHON", "REDIS", "POSTGRES", "PROMETHEUS")
    } == {""}
    named = set(re.findall(r"_IMAGE:-([^}]+)}", (DEPLOY / "compose.yaml").read_text("utf-8")))
    for image in named - {"thidua:dev", "thidua-proxy:dev"}:
        assert re.search(r":v?\d+\.\d+", image), f"{image} may change its minor version by itself"


def test_both_images_say_their_version_source_and_licence() -> None:
    version = tomllib.loads((DEPLOY.parent / "pyproject.toml").read_text())["project"]["version"]
    assert f"ARG VERSION={version} " in IMAGE
    for name in ("version", "source", "licenses"):
        assert IMAGE.count(f"org.opencontainers.image.{name}=") == 2


def test_whoever_reads_a_store_can_be_told_which_authority_to_trust() -> None:
    path = "/store_authorities.pem"
    assert all(path in example for example in (REDIS_EXAMPLE, POSTGRES_EXAMPLE))
    assert f"ln --symbolic /run/secrets{path} {path}" in IMAGE
    for name, service in SERVICES.items():
        files = mounted_secrets(name)
        if any("_url" in file for file in files):
            assert path[1:] in files or service["configs"][0]["target"] == path


def test_a_fresh_clone_needs_no_settings_and_every_secret_that_is_read_is_mounted() -> None:
    assert ":?" not in (DEPLOY / "compose.yaml").read_text(encoding="utf-8")
    for name, service in SERVICES.items():
        assert "profiles" in service or not {"secrets", "configs"} & service.keys(), name
        read = re.findall(
            r"/run/secrets/([\w.]+)", str([service.get("environment"), service.get("command")])
        )
        assert set(read) <= mounted_secrets(name), name


def test_every_variable_of_the_compose_file_is_in_the_example_and_a_default_is_the_same() -> None:
    # The example leaves the folders empty, because their defaults depend on the project's name.
    text = re.sub(re.escape(DATA) + r"[\w/-]*", "", TEXT) + "${THIDUA_DATA_FOLDER:-}"
    example = variables()
    used = re.findall(r"\$\{([A-Z_]+)(?::([-?])([^}]*))?\}", text)
    assert {name for name, _, _ in used} == {*example, "COMPOSE_PROJECT_NAME", "THIDUA_ENV_FILE"}
    for name, kind, default in used:
        assert kind, f"{name} neither has a default nor is required"
        # These defaults stand for "no file", which the example writes as an empty value.
        is_file = "LOGO" in name or name in {"THIDUA_ENV_FILE", "THIDUA_COMMIT_POINT_FOLDER"}
        # Each release chooses the images of other projects.
        is_image = name.endswith("_IMAGE") and not default.startswith("thidua")
        if kind == "-" and default and not (is_file or is_image):
            assert default == example[name], name


def test_postgres_has_connections_and_processes_for_four_web_processes_and_all_others():
    readers = [name for name in PROCESSES if "database" in SERVICES[name]["networks"]]
    assert "web" in readers
    [allowed] = re.findall(r"max_connections=(\d+)", words(SERVICES["postgres"]["command"]))
    reserved_for_superusers = 3
    assert (len(readers) + 3) * MAX_CONNECTIONS + reserved_for_superusers <= int(allowed)
    assert SERVICES["postgres"]["pids_limit"] > int(allowed) + 20


def test_only_the_containers_of_commands_have_the_operators_language():
    having = {
        name for name, one in SERVICES.items() if "THIDUA_LANGUAGE" in one.get("environment", ())
    }
    assert having == {"access", "operator", "vault"}


def test_no_image_that_is_built_here_is_pulled():
    built = [one for one in SERVICES.values() if ":-thidua" in one["image"]]
    assert {one.get("pull_policy") for one in built} == {"never"}
