"""The demo tells a year in the log's own entries, and prints nothing that a publisher wrote."""

import re
from io import StringIO

import pytest

from services.tools.demo.format import read_scenario
from services.tools.demo.narration import MAX_LINES, Narrator, describe_entry
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.progress import Progress
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from tests.reporting.entries import CYCLE, Entries
from tests.support.paths import SEED
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.language import Language
from thidua.log import read_entry
from thidua.refusals import CATALOGUE, Code

REPORT = u.ReportSubmitted(unit="LCA", kind="yearly", summary="Ông Nguyễn Văn A bị khiển trách")


def narrate(path, folder, language=Language.EN):
    """Play a scenario, and return the narration's lines and the number of entries."""
    scenario, output = read_scenario(path), StringIO()
    founding = plan_sandbox_log(scenario, folder)
    door = PureDoor(founding)

    def read(after):
        return [read_entry(at, raw) for at, raw in enumerate(door.raw[after:], after + 1)]

    narrator = Narrator(scenario, read, Progress(output, language=language))
    ScenarioPlayer(scenario, door, founding.root, founding.root_kid, narrator.line_played).play()
    narrator.tell_new_entries()
    return output.getvalue().splitlines(), len(door.raw)


def last_line(log, language=Language.EN):
    return describe_entry(read_entry(*log.raw[-1]), language)


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(SEED.parent.glob("*.jsonl")), ids=lambda path: path.stem)
def test_a_year_is_told_in_a_few_lines_that_count_every_entry_once(path, tmp_path):
    lines, entries = narrate(path, tmp_path)
    assert 10 <= len(lines) <= MAX_LINES
    counts = re.findall(r"\d+(?= ×)|(?<=other entries: )\d+", "\n".join(lines))
    assert sum(map(int, counts)) == entries


@pytest.mark.slow
@pytest.mark.parametrize(
    ("language", "phrases"),
    [
        (
            Language.EN,
            (
                "units recorded 7 × report submitted",
                "ballots recorded 7 × vote cast",
                "ballots derived 1 × chair elected",
                "ballots refused 1 × vote cast",
                "pledges recorded 7 × pledge signed",
            ),
        ),
        (Language.VI, ("units ghi nhận 7 × nộp báo cáo", "ballots phát sinh 1 × bầu Cụm trưởng")),
    ],
)
def test_the_main_events_are_named_with_their_service(language, phrases, tmp_path):
    lines, _ = narrate(SEED, tmp_path, language)
    assert [phrase for phrase in phrases if phrase not in "\n".join(lines)] == []


def test_a_new_entry_is_told_without_its_data():
    log = Entries()
    log.publish_event("/units/LCA", REPORT, correction="Sửa tên ông Nguyễn Văn A")
    assert last_line(log) == f"entry 1: units recorded report submitted (/units/LCA, {CYCLE})"
    assert last_line(log, Language.VI) == f"Mục 1: units ghi nhận nộp báo cáo (/units/LCA, {CYCLE})"
    log.publish_event("/units/LCA", b.VoteCast(ballot="chair", marks={"HGI": "yes"}))
    assert last_line(log) == f"entry 2: ballots recorded vote cast (/units/LCA, {CYCLE})"


def test_a_refusal_is_told_without_its_facts():
    log = Entries()
    log.refuse("/units/LCA", REPORT, Code.DUPLICATE_ID, {"id": "nguyen-van-a"})
    reason = CATALOGUE[Code.DUPLICATE_ID].title_en
    expected = f"entry 1: units refused report submitted (/units/LCA, {CYCLE}): {reason}"
    assert last_line(log) == expected


def test_a_made_up_type_is_not_repeated():
    log = Entries()
    log.misspell("/units/LCA", "thidua.units.nguyen-van-a.v1", Code.TYPE_UNKNOWN, {"path": "/type"})
    assert last_line(log).startswith(
        f"entry 1: units refused an event of an unknown type ({CYCLE})"
    )


def test_no_control_character_reaches_the_terminal():
    log = Entries()
    log.publish_event("/units/L\x1b[2J", REPORT, "A\r\n\x9b\N{RIGHT-TO-LEFT OVERRIDE}B")
    assert last_line(log).endswith("(/units/L?[2J, A????B)")
