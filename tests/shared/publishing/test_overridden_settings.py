"""An event for another address, log or publisher never waits in the real outbox."""

import pytest

import thidua
from tests.shared.publishing.desk import AWAY
from tests.shared.publishing.pretend import SUBJECT, PretendDoor
from tests.shared.publishing.serving import served
from thidua.client.identity import find_identity

REPORT = thidua.events.ReportSubmitted(unit="SOA", kind="yearly")


def test_an_event_for_a_test_address_never_reaches_the_real_log(desk):
    with pytest.raises(thidua.RejectError, match="never answered"):
        thidua.connect(url=AWAY).publish(REPORT, SUBJECT, event_id="test")
    assert desk.run("event", "send", desk.event(id="test"), "--url", AWAY).code == 3
    assert desk.run("event", "send", desk.event(id="real")).code == 0
    assert desk.door.recorded("units") == ["real"]


def test_an_address_that_serves_another_log_is_refused(desk):
    path = desk.folder / "thidua.toml"
    path.write_text(path.read_text().replace('origin = "', 'origin = "real.'))
    with (
        served(PretendDoor(), {}) as url,
        pytest.raises(thidua.RejectError, match="never answered"),
    ):
        thidua.connect(url=url).publish(REPORT, SUBJECT)


def test_another_address_of_the_log_has_outages_like_the_first(desk):
    with served(desk.door, {}) as url:
        assert desk.run("event", "send", desk.event(id="a"), "--url", url).code == 0
    assert desk.run("event", "send", desk.event(id="b"), "--url", url).code == 7
    assert desk.run("outbox", "flush").code == 0
    assert desk.door.recorded("units") == ["a", "b"]


def test_another_outbox_takes_events_for_any_address(desk):
    assert desk.run("event", "send", desk.event(), "--url", AWAY, "--outbox", "thu").code == 7


@pytest.mark.parametrize("other", [{"origin": "sandbox/thu/p0"}, {"source": "/units/HGI"}])
def test_another_log_or_publisher_does_not_get_the_files_outbox(desk, other):
    path = desk.folder / "thidua.toml"
    path.write_text(path.read_text() + 'outbox = "outbox"\n')
    places = {"XDG_CONFIG_HOME": str(desk.folder), "XDG_STATE_HOME": str(desk.folder / "state")}

    def outbox(given):
        return find_identity(given, places, desk.folder).outbox_folder

    assert outbox({"source": "/units/SOA"}) == desk.folder / "outbox"
    assert outbox(other).is_relative_to(desk.folder / "state")
