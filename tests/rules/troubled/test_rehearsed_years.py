"""A rehearsal predicts the real sending of every troubled year, event by event."""

import json
from dataclasses import replace
from itertools import groupby
from pathlib import Path
from typing import override

import pytest

from services.portal.core.ledger.ledger import empty_ledger, load_service_rules
from services.portal.core.signing.rehearsal import Rehearsal
from tests.rules.troubled import playing
from tests.rules.troubled.written_years import read_year
from tests.rules.troubled.year import Year
from tests.support.played import play
from tests.support.seeds import seeds
from thidua.clock import from_ms
from thidua.deciding import Refused
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
from thidua.signing import parse_jws

WRITTEN = sorted(path.stem for path in Path(__file__).parent.glob("*.jsonl"))


class UncheckedYear(Year):
    """A year whose readers are not asked, because only its log matters here."""

    @override
    def check(self, *checks):
        pass


def is_derived(entry):
    payload = json.loads(parse_jws(entry.jws).payload)
    return "cause" in payload


def sendings(entries):
    """Yield each run of entries that one key sent, with the derived entries among and after them."""
    kid = None

    def sender(entry):
        nonlocal kid
        if not is_derived(entry):
            kid = parse_jws(entry.jws).kid
        return kid

    yield from ((kid, list(run)) for kid, run in groupby(entries, sender))


def assert_predicted(raw):
    entries = [read_entry(position, data) for position, data in enumerate(raw, 1)]
    ledger = empty_ledger(load_service_rules())
    compared = 0
    for kid, run in sendings(entry for entry in entries if entry.jws):
        rehearsal = Rehearsal(replace(ledger, signing_kid=kid), "", ledger.clock)
        # The first entries of a log are written without a judge.
        for entry in run if ledger.root_authority else ():
            if is_derived(entry):
                continue
            signed = parse_jws(entry.jws)
            rehearsal.at = from_ms(entry.rx_ms)
            result = rehearsal.run(json.loads(signed.payload), signed.hash)
            predicted = result.code if isinstance(result, Refused) else None
            assert predicted == (entry.refused or {}).get("code"), signed.payload
            compared += 1
        recorded = [recorded_event(entry) for entry in run if entry.is_recorded]
        if ledger.root_authority:
            assert rankings(rehearsal.derived) == rankings(recorded)
        ledger = ledger.with_events_applied(recorded)
    assert compared > len(entries) / 3


def rankings(events):
    return [one.data.rows for one in events if one.data.word() == "ranking-consolidated"]


@pytest.mark.parametrize("name", WRITTEN)
def test_a_rehearsal_predicts_a_written_year(name, tmp_path):
    _, player = play(read_year(name), tmp_path)

    assert_predicted(player.door.raw)


@pytest.mark.slow
@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(3))
def test_a_rehearsal_predicts_a_generated_year(seed, tmp_path):
    year = UncheckedYear(seed, tmp_path)
    try:
        playing.play_stages(year, seed)
    finally:
        year.outlets.close()

    assert_predicted(year.log.raw)
