"""A log that stays on a released judge version treats every later event type as one that does not exist."""

import json
from dataclasses import replace

import pytest

from services.tools.demo.format import read_scenario
from tests.shared.contracts.schemas import GOLDEN
from tests.support.paths import THREE
from tests.support.played import play
from tests.units.any_events import withdrawal_of
from thidua.contracts import CONTRACTS
from thidua.contracts.envelope import read_envelope
from thidua.contracts.remedies import REMEDIES

pytestmark = pytest.mark.slow
VERSION = 9
AUTHORITY = "BNV"
CYCLE = "BNV/KHOI-3/2023"
LATER = sorted(name for name, one in CONTRACTS.items() if one.data.SINCE > VERSION)
WITHDRAWABLE = [
    name
    for name in LATER
    if name.endswith(".v1") and getattr(REMEDIES.get(CONTRACTS[name].data), "withdrawn_by", ())
]


@pytest.fixture(scope="module")
def answer(tmp_path_factory):
    """A function that sends an event to a year under that version, and returns the refusal's code and facts."""
    scenario = read_scenario(THREE)
    setup = scenario.setup.model_copy(update={"judge_version": VERSION})
    lines = scenario.lines[: len(scenario.lines) // 2]
    _, player = play(replace(scenario, setup=setup, lines=lines), tmp_path_factory.mktemp("year"))
    time = lines[-1].arrival_time

    def send(data, **attributes):
        publisher = player._publishers[AUTHORITY]
        service = CONTRACTS[data.TYPE].service
        publisher.heads[service] = player.door.head(publisher.kid, service)
        subject = {"cycle": CYCLE, "registry": AUTHORITY}[data.SCOPE]
        fields = data.model_dump(mode="json", exclude_none=True)
        jws = publisher.sign(data.TYPE, subject, fields, time=time, **attributes)
        player.door.send(jws, arrival=time)
        refusal = json.loads(player.door.raw[-1])["refused"]
        return refusal["code"], refusal["facts"]

    return send


def example(name):
    return read_envelope((GOLDEN / f"{name}.json").read_bytes()).data


@pytest.mark.parametrize("name", LATER)
def test_a_later_type_is_unknown(answer, name):
    assert answer(example(name)) == ("TYPE_UNKNOWN", {"path": "/type"})


@pytest.mark.parametrize("on_paper", [{}, {"onbehalfof": "SOA", "document": "CV 1"}])
@pytest.mark.parametrize("name", WITHDRAWABLE)
def test_its_withdrawal_is_refused_like_that_of_an_invented_type(answer, name, on_paper):
    withdrawal = withdrawal_of(example(name))
    invented = withdrawal.model_copy(update={"event": "never-heard"})

    expected = str(answer(invented, **on_paper)).replace("never-heard", withdrawal.event)
    assert str(answer(withdrawal, **on_paper)) == expected
