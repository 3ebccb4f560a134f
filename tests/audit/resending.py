"""Logs that lost events, which their offices then resent or entered again."""

from tests.audit.attacks import declare_restore
from tests.audit.dishonest import CYCLE, Operator, at, payload

ATTRIBUTES = ("correction", "onbehalfof", "document", "stated")
PRESENT = ["LCH", "LCA", "LSN", "HGI", "DBN", "SLA"]


def before(year, time):
    return Operator(year, next(sent.size for sent in year.sent if sent.arrival >= at(time)))


def publish(operator, office, kind, data, time, **attributes):
    """Have an event recorded, and keep its receipt."""
    jws = operator.publisher(office).sign(
        f"thidua.{kind}", CYCLE, data, time=at(time), **attributes
    )
    operator.record(jws, at(time))
    assert operator.entry(jws).is_recorded, operator.entry(jws).refused
    return jws


def play(
    operator, start, end, change=lambda _event: None, *, keeps_receipts=False, not_before=None
):
    """Continue with the honest year's events between two times, which *change* may edit, and return them."""
    signed = []
    for sent in operator.year.sent:
        if at(start) <= sent.arrival < at(end):
            event = payload(sent.jws)
            change(event)
            office = operator.publisher(event["source"].rpartition("/")[2])
            time = max(sent.arrival, not_before or sent.arrival)
            signed.append(office.sign(event["type"], event["subject"], event["data"], time=time))
            if keeps_receipts:
                operator.record(signed[-1], time)
            else:
                operator.send(signed[-1], arrival=time)
    return signed


def lose_since(operator, jws):
    operator.roll_back(operator.raw[: operator.entry(jws).position - 1])


def restore_to_before(operator, jws, time):
    lose_since(operator, jws)
    declare_restore(operator, at(time))


def content(jws):
    event = payload(jws)
    return [event.get(name) for name in ("source", "type", "subject", "data", *ATTRIBUTES)]


def deciding_opinion(year):
    """Return a log whose election stands at three to three until an absent unit's written opinion, and that opinion."""
    operator = before(year, "11-21 09:40")
    attendance = {"conference": "tong-ket-2020", "present": PRESENT, "absent": ["CBG"]}
    publish(operator, "LCH", "ballots.attendance-recorded.v1", attendance, "11-21 09:39")
    play(operator, "11-21 09:40", "11-21 09:41")
    for unit, answer in zip(PRESENT, ["yes", "no"] * 3, strict=True):
        vote(operator, unit, answer, "11-21 09:41")
    operator.kept.clear()
    data = {"ballot": "phieu-3", "member": "CBG", "document": "ab" * 32, "marks": {"LCA": "yes"}}
    opinion = publish(operator, "CBG", "ballots.written-opinion-received.v1", data, "11-21 09:42")
    return operator, opinion


def vote(operator, unit, answer, time):
    data = {"ballot": "phieu-3", "marks": {"LCA": answer}}
    return publish(operator, unit, "ballots.vote-cast.v1", data, time)


def recorded(operator, kind):
    """Return the data of the recorded events of one type."""
    events = (payload(entry.jws.decode()) for entry in operator.entries() if entry.is_recorded)
    return [event["data"] for event in events if f".{kind}." in event["type"]]
