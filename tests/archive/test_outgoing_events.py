"""What goes out for a sealed entry, and how a consumer gets every event exactly once."""

import json
import re
from datetime import date
from types import SimpleNamespace

import pytest

from services.archive.outgoing import outgoing_event
from services.archive.pending_takedowns import TakedownsPendingError
from services.reporting.engine.withholding import WITHHELD, TextMask
from tests.archive.growing_log import SECRET, adjustment, growing_log
from tests.portal.features.takedowns.withheld_year import MARKER, withheld_year
from tests.reporting.entries import MINISTRY, unit
from tests.reporting.year import UNITS, year_2020
from tests.shared.contracts.schemas import GOLDEN
from thidua.client.feed import FeedEvent, FeedFilter, GapFiller, HistoryLostError, of_type
from thidua.contracts import CONTRACTS, EventData
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey
from thidua.signing.jws import sign


@pytest.fixture(scope="module")
def whole_year(tmp_path_factory):
    with growing_log(tmp_path_factory.mktemp("year"), year_2020()) as log:
        yield log


@pytest.fixture
def log(tmp_path):
    with growing_log(tmp_path) as log:
        yield log


def everything(log, after="0"):
    return list(GapFiller(log.source, after).catch_up())


def first(log, name):
    return log.source.page(wanted=FeedFilter(types=[name])).events[0]


def test_every_accepted_event_goes_out_in_order_and_names_its_predecessor(whole_year):
    events = everything(whole_year)
    assert [event.position for event in events] == whole_year.accepted
    assert len(events) < len(whole_year.entries.raw)
    assert [event.previous for event in events] == ["0", *(event.cursor for event in events[:-1])]
    assert all(isinstance(event.data, EventData) for event in events)


def test_an_event_is_the_same_wherever_its_page_begins(whole_year):
    events = everything(whole_year)
    refused = max(set(range(1, events[-1].position)) - set(whole_year.accepted))
    [alone] = whole_year.source.page(str(refused), limit=1).events
    assert alone.to_json() in {event.to_json() for event in events}


def test_a_reason_typed_on_two_lines_is_an_attribute_without_control_characters(log):
    renamed = u.ClusterFormed(
        cluster="BGPB", name_vi="Cụm", valid_from=date(2019, 1, 1), basis="QĐ"
    )
    log.add(MINISTRY, renamed, correction="Ghi nhầm.\n\tSửa theo công văn.")
    assert everything(log)[-1].correction == "Ghi nhầm. Sửa theo công văn."


def test_attributes_follow_the_cloudevents_naming_and_type_rules(whole_year):
    for event in everything(whole_year):
        document = json.loads(event.to_json())
        del document["data"]
        assert {"specversion", "id", "source", "type"} <= document.keys()
        assert all(re.fullmatch("[a-z0-9]{1,20}", name) for name in document)
        assert all(isinstance(value, str | int) for value in document.values())


@pytest.mark.parametrize(
    ("name", "cluster", "units"),
    [
        ("ballot-opened", "BVHTTDL/BGPB", UNITS),
        ("conference-convened", "BVHTTDL/BGPB", UNITS),
        ("chair-elected", "BVHTTDL/BGPB", UNITS),
        ("regulation-issued", None, UNITS),
        ("membership-started", "BVHTTDL/BGPB", UNITS[:1]),
        ("key-registered", None, UNITS[:1]),
        ("pledge-signed", "BVHTTDL/BGPB", UNITS[:1]),
        ("log-opened", None, ()),
    ],
)
def test_an_event_names_its_cluster_and_the_units_concerned(whole_year, name, cluster, units):
    event = first(whole_year, name)
    assert (event.cluster, event.units) == (cluster, tuple(sorted(units)))


def test_a_vote_concerns_only_its_voter(whole_year):
    vote = first(whole_year, "vote-cast")
    assert vote.units == (vote.unit,)


def test_a_revoked_key_concerns_its_owner(log):
    log.add(MINISTRY, u.KeyRevoked(kid="HGI/2020-1", reason="Mất máy tính"))
    assert first(log, "key-revoked").units == ("HGI",)


def test_a_cluster_with_the_same_code_under_another_authority_is_kept_apart(log):
    province, since = "/authorities/UBND", {"valid_from": date(2019, 1, 1), "basis": "QĐ 2"}
    log.entries.publish_event(MINISTRY, u.AuthorityEstablished(authority="UBND", name_vi="Ủy ban"))
    log.entries.publish_event(
        province, u.ClusterFormed(cluster="BGPB", name_vi="Khối", **since), "UBND"
    )
    log.entries.publish_event(
        province, u.MembershipStarted(cluster="BGPB", unit="LCA", **since), "UBND"
    )
    log.add(province, u.CycleOpened(), "UBND/BGPB/2020")
    opened = log.source.page(wanted=FeedFilter(["cycle-opened"], ["UBND/BGPB"])).events
    assert [(event.authority, event.units) for event in opened] == [("UBND", ("LCA",))]


def test_a_correction_and_a_withdrawal_reach_the_unit_of_the_original(log):
    position = log.adjust(code="HGI")
    log.adjust("Nộp muộn hai ngày", "HGI", correction="Ghi nhầm lý do")
    item = {"unit": "HGI", "adjustment": "muon"}
    log.add(
        unit("LCH"), u.CycleEventWithdrawn(event="points-adjusted", item=item, reason="Nhầm đơn vị")
    )
    events = everything(log, str(position - 1))
    assert [event.correction for event in events] == [None, "Ghi nhầm lý do", None]
    assert {event.units for event in events} == {("HGI", "LCH")}


@pytest.mark.parametrize("step", ["seal", "project"])
def test_an_event_waits_until_it_is_both_sealed_and_projected(log, step):
    cursor = log.source.page("latest").cursor
    log.entries.publish_event(unit("LCH"), adjustment())
    getattr(log, step)()
    assert (log.source.page(cursor).events, log.source.page(cursor).cursor) == ((), cursor)
    log.commit()
    assert len(log.source.page(cursor).events) == 1


@pytest.mark.parametrize("wire_type", CONTRACTS)
def test_every_event_type_can_go_out_and_names_only_units(wire_type):
    payload = (GOLDEN / f"{wire_type}.json").read_bytes()
    jws = sign(payload, SigningKey.generate(Algorithm.EDDSA), "LCA/1").encode()
    entry = SimpleNamespace(jws=jws, position=1, rx_ms=1_600_000_000_000)
    memberships = SimpleNamespace(
        members=lambda *_: ["LCA"], audience=lambda *_: ["LCA"], key_owner=lambda _: None
    )
    event = outgoing_event(entry, "1-0123456789abcdef", "0", memberships, TextMask())
    assert FeedEvent.model_validate_json(event.json).type == wire_type
    assert all(code.isupper() for code in event.units)


def test_no_event_goes_out_while_a_sealed_takedown_is_not_projected(log):
    position = log.adjust()
    log.entries.publish_event(MINISTRY, u.TextWithheld(position=position, reason="Dữ liệu cá nhân"))
    log.seal()
    with pytest.raises(TakedownsPendingError):
        log.source.page(str(position - 1))
    log.project()
    assert log.source.page(str(position - 1)).events[0].data.reason == WITHHELD


def test_withheld_text_is_masked_until_it_is_shown_again(log):
    position = log.adjust()
    log.withhold(position)
    [masked, _] = everything(log, str(position - 1))
    assert (masked.data.reason, masked.withheld) == (WITHHELD, True)
    item = {"position": str(position)}
    log.add(
        MINISTRY, u.RegistryEventWithdrawn(event="text-withheld", item=item, reason="Ẩn nhầm mục")
    )
    shown = everything(log, str(position - 1))[0]
    assert (shown.data.reason, shown.withheld, shown.cursor) == (SECRET, False, masked.cursor)


def test_a_year_whose_every_text_is_withheld_goes_out_typed_and_without_it(tmp_path):
    with growing_log(tmp_path, withheld_year("cum-so+")[1]) as log:
        events = everything(log)
    assert [event.type for event in events if MARKER in event.to_json()] == []
    assert [event.type for event in events if not isinstance(event.data, EventData)] == []
    assert any(event.withheld for event in events)


def test_an_older_version_of_a_type_is_parsed_as_the_newest(whole_year):
    document = json.loads(first(whole_year, "unit-registered").to_json())
    event = FeedEvent[u.UnitRegisteredV2].model_validate(document)
    assert (event.type, type(event.data)) == (u.UnitRegistered.TYPE, u.UnitRegisteredV2)
    message = SimpleNamespace(body=event.to_json().encode())
    assert of_type(u.UnitRegisteredV2)(message)
    assert not of_type(b.ChairElected)(message)


def test_a_type_or_attribute_from_a_later_release_does_not_stop_a_consumer(whole_year):
    document = json.loads(first(whole_year, "cycle-opened").to_json())
    later = document | {"type": "thidua.units.later.v1", "later": 1, "data": {"a": 1}}
    assert FeedEvent.model_validate(later).data == {"a": 1}


def test_a_short_name_identifies_one_type():
    unversioned = {name.rpartition(".")[0] for name in CONTRACTS}
    assert len({name.rpartition(".")[2] for name in unversioned}) == len(unversioned)


def test_gaps_are_filled_and_repeats_dropped(whole_year):
    events, filler = everything(whole_year), GapFiller(whole_year.source)
    stream = [*events[:3], *events[1:5], *events[40:]]
    assert [event for message in stream for event in filler.receive(message)] == events


def test_a_run_of_repeats_costs_one_request(whole_year):
    events, requests = everything(whole_year), []
    feed = SimpleNamespace(page=lambda at: requests.append(at) or whole_year.source.page(at))
    filler = GapFiller(feed, events[-1].cursor)
    assert [event for message in events for event in filler.receive(message)] == []
    assert len(requests) == 1


def test_an_event_whose_handler_failed_is_delivered_again(whole_year):
    events, filler = everything(whole_year), GapFiller(whole_year.source)
    assert next(filler.receive(events[0])) == events[0]
    assert next(filler.receive(events[1])) == events[0]


@pytest.mark.parametrize("new_events", [0, 1, 3])
def test_a_cursor_from_a_lost_history_is_detected(log, tmp_path, new_events):
    kept = log.source.page("latest").cursor
    log.adjust()
    lost = log.source.page("latest").cursor
    (tmp_path / "restored").mkdir()
    with growing_log(tmp_path / "restored") as restored:
        for number in range(new_events):
            restored.adjust(f"Lý do thứ {number}")
        assert len(everything(restored, kept)) == new_events
        with pytest.raises(HistoryLostError):
            list(GapFiller(restored.source, lost).receive(everything(restored)[-1]))
