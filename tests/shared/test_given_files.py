"""A file that a user names is refused by its size, before it is read."""

import io
import tracemalloc

import pytest

from services.tools.auditing.papers import read_details
from services.tools.demo.format import read_scenario
from thidua.audit.disclosed import bring
from thidua.audit.verifying import policy_in
from thidua.cli.custody import read_document
from thidua.cli.events import _read_events
from thidua.cli.receipts import token_in
from thidua.client.client_proof import read_token
from thidua.client.receipt_files import _read_lines
from thidua.errors import ThiduaError
from thidua.excel.rules import read_events
from thidua.given_files import read_file, read_stream

READERS = {
    "events": _read_events,
    "policy": lambda path: policy_in(path, path.parent / "archive"),
    "receipts": _read_lines,
    "receipt": token_in,
    "token": read_token,
    "secret": read_document,
    "personal data": bring,
    "rules of a workbook": read_events,
    "scenario": read_scenario,
    "details of papers": lambda path: read_details(path, "A/B/2027"),
}


@pytest.mark.parametrize("name", READERS)
def test_a_huge_file_is_refused_by_name_without_being_read(name, tmp_path):
    video = tmp_path / "video.mp4"
    with video.open("wb") as file:
        file.truncate(200_000_000)

    tracemalloc.start()
    try:
        with pytest.raises(ThiduaError, match=r"video\.mp4"):
            READERS[name](video)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert peak < 1_000_000


def test_a_file_may_fill_its_limit_and_the_refusal_states_it(tmp_path):
    path = tmp_path / "file"
    path.write_bytes(bytes(500_000))

    assert len(read_file(path, 500_000)) == 500_000
    with pytest.raises(OSError, match=r"lớn hơn 0\.4 MB.*larger than 0\.4 MB.*split it"):
        read_file(path, 400_000)


def test_a_pipe_is_read_no_further_than_the_limit():
    pipe = io.BytesIO(bytes(100))

    with pytest.raises(OSError, match="larger than"):
        read_stream(pipe, 10)

    assert pipe.tell() == 11
