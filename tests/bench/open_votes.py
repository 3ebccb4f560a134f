"""The benchmark of judging an open vote, in the smallest and the largest cluster."""

import time
from pathlib import Path
from typing import Any, Final

from services.ballots.domain import JUDGE
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from tests.tools.demo.many_units import year_of
from thidua.contracts.ballots import VoteCast
from thidua.deciding.batch import BatchDecider, InboxItem, Signer, read_item
from thidua.deciding.log_index import ServiceState, recorded_event
from thidua.log import read_entry
lazy from tests.bench.figures import Report

UNITS: Final = (7, 64)


def open_votes_judged(report: Report, folder: Path) -> None:
    """Play a year, then time judging each of its votes again on the state that preceded it."""
    for units in UNITS:
        year = year_of(units)
        founding = plan_sandbox_log(year, folder / str(units))
        door: Any = PureDoor(founding)
        ScenarioPlayer(year, door, founding.root, founding.root_kid).play()
        signer = Signer(JUDGE.service, founding.origin, founding.services[JUDGE.service])
        decider, took = BatchDecider(ServiceState(JUDGE), signer), []
        for position, raw in enumerate(door.raw, 1):
            entry = read_entry(position, raw)
            if entry.is_recorded and isinstance(recorded_event(entry).data, VoteCast):
                began = time.process_time()
                draft = decider.decide([read_item(InboxItem("1-0", entry.rx_ms, entry.jws))])
                took.append((time.process_time() - began) * 1e6)
                assert draft.entries[0].new.raw == raw
            decider.state.take(entry)
        report.add(f"an open vote read and judged, {units} units", "µs", took)
