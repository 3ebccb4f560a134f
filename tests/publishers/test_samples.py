"""Every sample of docs/integrate/other-languages.md, run by the command that stands there: its events are recorded, its receipt holds."""

import json
import re
import shlex
import unicodedata
from concurrent.futures import ThreadPoolExecutor
from typing import Final

import httpx
import pytest

from tests.publishers.gateway import FAULTS, faulty_gateway
from tests.publishers.samples import ROOT, SAMPLES, Running, Sample, appointed
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.long

OVER_HTTP: Final = [sample for sample in SAMPLES if sample.name != "redis"]
REPEATABLE: Final = [sample for sample in SAMPLES if sample.name in {"php", "python"}]
SEVERAL: Final = 6
"""Half of all ES256 signatures have the large s: one that is not mended shows among so many."""


def named(sample: Sample) -> str:
    return sample.name


def test_there_is_a_sample_for_every_way_that_provinces_have() -> None:
    assert {sample.name for sample in SAMPLES} == {
        "curl", "php", "java", "python", "node", "go", "redis",
    }  # fmt: skip


@pytest.mark.parametrize("sample", SAMPLES, ids=named)
def test_a_samples_events_are_recorded_one_after_another_and_its_receipts_hold(
    running: Running, sample: Sample
) -> None:
    positions = []
    for number in range(SEVERAL):
        done = running.run(sample, f"{sample.name}-{number}")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "ĐÃ GHI NHẬN" in done.stdout
        positions.append(running.position(done))
    assert positions == sorted(set(positions))
    head = running.door.head(f"LCA/{sample.name}", "units")
    assert head.seq == SEVERAL


@pytest.mark.parametrize("sample", SAMPLES, ids=named)
def test_a_sample_says_in_vietnamese_why_an_event_was_refused(
    running: Running, sample: Sample
) -> None:
    assert running.run(sample, f"{sample.name}-twice").returncode == 0
    done = running.run(sample, f"{sample.name}-twice")
    assert done.returncode == 3, done.stdout + done.stderr
    assert "BỊ TỪ CHỐI" in done.stdout
    assert "ALREADY_DONE" in done.stdout or "thì không cần gửi lại" in done.stdout
    assert running.position(done)
    after = running.run(sample, f"{sample.name}-after")
    assert after.returncode == 0, after.stdout + after.stderr


@pytest.mark.parametrize("sample", SAMPLES, ids=named)
def test_a_sample_says_what_to_mend_when_its_event_does_not_enter_the_log(
    running: Running, sample: Sample
) -> None:
    before = running.door.status()["position"]
    done = running.run(
        sample,
        f"{sample.name}-unknown",
        THIDUA_KID="LCA/nobody",
        THIDUA_HEADS=str(running.folder / "none"),
    )
    assert done.returncode == 1, done.stdout + done.stderr
    assert "CHƯA VÀO SỔ" in done.stdout
    assert "Cách sửa: " in done.stdout
    assert running.door.status()["position"] == before


@pytest.mark.parametrize("sample", SAMPLES, ids=named)
def test_a_sample_says_in_one_line_that_nobody_answers(running: Running, sample: Sample) -> None:
    nowhere = f"127.0.0.1:{free_port()}"
    done = running.run(
        sample, f"{sample.name}-away", THIDUA_URL=f"http://{nowhere}", THIDUA_REDIS=nowhere
    )
    assert done.returncode == 1
    told = (done.stdout + done.stderr).splitlines()
    assert "KHÔNG NỐI ĐƯỢC" in told[-1]
    assert len(told) <= 2


@pytest.mark.parametrize("sample", SAMPLES, ids=named)
def test_a_sample_says_in_one_line_what_it_cannot_read(running: Running, sample: Sample) -> None:
    for changed in ({"data_at": "nowhere.json"}, {"THIDUA_KEY": "nowhere.pem"}):
        done = running.run(sample, f"{sample.name}-unread", **changed)
        told = (done.stdout + done.stderr).splitlines()
        assert done.returncode == 1
        assert len(told) == 1, told
        assert "nowhere" in told[0] or "private key" in told[0], told


@pytest.mark.parametrize("sample", SAMPLES, ids=named)
def test_a_sample_names_every_variable_that_is_not_set(running: Running, sample: Sample) -> None:
    done = running.run(sample, f"{sample.name}-unset", THIDUA_KID="", THIDUA_ORIGIN="")
    told = (done.stdout + done.stderr).splitlines()
    assert done.returncode == 1
    assert len(told) == 1, told
    assert {*re.findall(r"THIDUA_\w+", told[0])} == {"THIDUA_KID", "THIDUA_ORIGIN"}


@pytest.mark.parametrize("sample", OVER_HTTP, ids=named)
def test_a_sample_does_not_take_a_receipt_that_another_key_has_signed(
    running: Running, sample: Sample
) -> None:
    done = running.run(
        sample, f"{sample.name}-forged", THIDUA_DOOR_KEY=str(running.folder / "other-door.pub")
    )
    assert done.returncode == 1
    assert "ĐÃ GHI NHẬN" in done.stdout
    assert "BIÊN NHẬN KHÔNG ĐÚNG" in done.stdout + done.stderr


@pytest.mark.parametrize("sample", OVER_HTTP, ids=named)
def test_a_sample_does_not_call_a_receipt_false_if_it_cannot_use_the_doors_key(
    running: Running, sample: Sample
) -> None:
    done = running.run(
        sample, f"{sample.name}-es256", THIDUA_DOOR_KEY=str(running.folder / "es256-door.pub")
    )
    output = done.stdout + done.stderr
    assert done.returncode == 1
    assert "ĐÃ GHI NHẬN" in output
    assert "CHƯA KIỂM ĐƯỢC" in output
    assert "KHÔNG ĐÚNG" not in output


def test_the_samples_run_against_a_members_only_site(running):
    assert httpx.get(f"{running.door.url}/v1/keys/LCA/php/head").status_code == 401


@pytest.mark.parametrize("sample", OVER_HTTP, ids=named)
def test_a_sample_takes_an_id_that_no_other_content_can_use(running, sample):
    event_id = f"bao-cao/{sample.name}:1"
    assert running.run(sample, f"{sample.name}-id", event_id=event_id).returncode == 0
    other = running.run(sample, f"{sample.name}-other", event_id=event_id)
    assert other.returncode == 3
    assert event_id in other.stdout


@pytest.mark.parametrize("sample", REPEATABLE, ids=named)
def test_four_parallel_runs_record_four_events_and_repeating_them_records_none(running, sample):
    def publish(number):
        done = running.run(
            sample, f"{sample.name}-worker-{number}", event_id=f"{sample.name}-{number}"
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return running.position(done)

    with ThreadPoolExecutor(4) as workers:
        positions = list(workers.map(publish, range(4)))
        assert len(set(positions)) == 4
        assert list(workers.map(publish, range(4))) == positions


@pytest.mark.parametrize("sample", REPEATABLE, ids=named)
def test_decomposed_vietnamese_is_the_same_event_as_composed(running, sample, tmp_path):
    delegate = f"{sample.name}-nfd"
    data = tmp_path / "data.json"
    data.write_text(json.dumps(json.loads(unicodedata.normalize("NFD", appointed(delegate)))))
    decomposed = running.run(sample, delegate, str(data), delegate)
    assert decomposed.returncode == 0, decomposed.stdout + decomposed.stderr
    assert running.position(running.run(sample, delegate, event_id=delegate)) == running.position(
        decomposed
    )


@pytest.mark.parametrize("sample", OVER_HTTP, ids=named)
def test_after_any_fault_of_a_gateway_the_printed_command_records_the_event_once(running, sample):
    # The Java sample is compiled on every run.
    faults = [*FAULTS[:2], *FAULTS[2::4]] if sample.name == "java" else FAULTS
    with faulty_gateway(running.door.url) as gateway:
        for number, fault in enumerate(faults):
            delegate = f"{sample.name}-fault-{number}"
            gateway.fault = fault
            first = running.run(sample, delegate, THIDUA_URL=gateway.url)
            assert first.returncode == 1, (fault, first.stdout, first.stderr)
            assert "MAY HAVE BEEN RECORDED" in first.stdout, (fault, first.stdout, first.stderr)
            assert "CHƯA VÀO SỔ" not in first.stdout
            gateway.fault = None
            *command, event_id = shlex.split(first.stdout.splitlines()[-1])
            assert [ROOT / word for word in command[1:]] == [ROOT / word for word in first.args[1:]]
            again = running.run(sample, delegate, event_id=event_id, THIDUA_URL=gateway.url)
            if fault.reaches_the_door and sample not in REPEATABLE:
                assert again.returncode == 3, (fault, again.stdout, again.stderr)
                assert event_id in again.stdout
            else:
                assert again.returncode == 0, (fault, again.stdout, again.stderr)
                assert ("Already sent" in again.stdout) == fault.reaches_the_door
