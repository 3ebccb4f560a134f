"""A publisher may name an event type as the feed's filters do, and a mistyped name gets a suggestion."""

import json

import pytest

from tests.shared.publishing.pretend import SUBJECT, PretendDoor, client, payload_of
from tests.support.paths import ROOT
from thidua.client.type_names import closest_type, full_type
from thidua.client.validation import FormFaultsError
from thidua.contracts import CONTRACTS

REPORT = {"unit": "SOA", "kind": "yearly"}
WIRE_NAME = "thidua.units.report-submitted.v1"


@pytest.mark.parametrize("name", ["report-submitted", "thidua.units.report-submitted"])
def test_a_short_name_is_signed_as_the_wire_name(tmp_path, name):
    item = client(tmp_path, PretendDoor()).publish(name, SUBJECT, REPORT)
    assert payload_of(item.signed.jws)["type"] == WIRE_NAME


def test_the_commands_take_a_short_name(desk, tmp_path):
    event = {"type": "report-submitted", "subject": SUBJECT, "data": REPORT}
    (tmp_path / "event.json").write_text(json.dumps(event))
    assert payload_of(desk.run("event", "sign", "event.json").out.strip())["type"] == WIRE_NAME


def test_every_type_has_a_short_name_that_fits_its_example_and_is_suggested():
    for wire_type, contract in CONTRACTS.items():
        example = json.loads((ROOT / f"tests/shared/contracts/golden/{wire_type}.json").read_text("utf-8"))  # fmt: skip
        data = example.get("data", example)
        chosen = CONTRACTS[full_type(contract.data.word(), data)]
        assert issubclass(contract.data, chosen.data)
        assert chosen.parse(json.dumps({"data": data}).encode())
        assert closest_type(wire_type.replace("thidua.", "thidua.x")) == wire_type


def test_a_mistyped_name_gets_a_suggestion_and_wrong_data_gets_its_faults(tmp_path):
    sender = client(tmp_path, PretendDoor())
    with pytest.raises(FormFaultsError, match=r"did you mean thidua\.units\.report-submitted\.v"):
        sender.publish("report-submited", SUBJECT, REPORT)
    with pytest.raises(FormFaultsError, match="/data/kind"):
        sender.publish("report-submitted", SUBJECT, {"unit": "SOA"})
    assert closest_type("zzz") is None
