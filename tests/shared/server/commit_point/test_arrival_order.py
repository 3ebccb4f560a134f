"""The arrival times that a judge with a commit point may write after the server's clock was corrected."""

from datetime import UTC, datetime

from tests.shared.server.counting_service import FOUNDING, NOON, ORIGIN
from thidua.client.door_client import Publisher
from thidua.clock import from_ms
from thidua.contracts.units import ClockCorrected
from thidua.deciding.batch import InboxItem, read_item
from thidua.log import read_entry, write_recorded
from thidua_server.service.arrival_order import ArrivalOrder

RIGHT, WRONG = NOON + 1000, int(datetime(2031, 1, 1, tzinfo=UTC).timestamp()) * 1000


def pledge_entry(rx_ms):
    return write_recorded(rx_ms, "pledges/3", b"a.b.c")


def order_after(*entries):
    order = ArrivalOrder("pledges", sandbox=False)
    for position, raw in enumerate(entries, 1):
        order.take(read_entry(position, raw))
    return order


def correction():
    root = Publisher(ORIGIN, "/authorities/BVHTTDL", FOUNDING.root_kid, FOUNDING.root)
    data = {"reason": "Đồng hồ máy chủ chạy sai"}
    jws = root.sign(ClockCorrected.TYPE, "BVHTTDL", data, time=from_ms(RIGHT))
    return write_recorded(WRONG, "units/3", jws.encode())


def test_an_arrival_at_the_right_time_is_kept_only_after_the_correction():
    item = read_item(InboxItem("1-0", RIGHT, wake="BVHTTDL/BGPB/2020"))
    jumped = (pledge_entry(NOON), pledge_entry(WRONG))

    assert order_after(*jumped).not_too_early(item).item.rx_ms == WRONG
    assert order_after(*jumped, correction()).not_too_early(item).item.rx_ms == RIGHT


def test_time_may_go_back_only_once_after_a_correction():
    order = order_after(pledge_entry(NOON), pledge_entry(WRONG), correction())

    assert order.allows([pledge_entry(WRONG), pledge_entry(RIGHT)])
    assert not order.allows([pledge_entry(RIGHT), pledge_entry(WRONG), pledge_entry(RIGHT + 1)])
