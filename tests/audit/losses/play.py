"""A log on which acts are played, with the receipts that their offices get."""

from typing import NamedTuple

from services.tools.demo.rehearsal import NotJudgedError
from tests.audit.copies import Copy
from tests.audit.dishonest import ORIGIN, Operator, payload
from tests.audit.losses.acts import DOOR, TICK, Act
from thidua.client.door_client import Publisher
from thidua.client.receipts import ReceiptClaims, hash_in, sign_receipt
from thidua.clock import from_ms, to_ms
from thidua.contracts import SERVICES
from thidua.log.entry import read_entry
from thidua.signing import parse_jws
from thidua.tlog.policy import write_policy

RECORDED = "recorded"


class Delivery(NamedTuple):
    """An act's entry in the log. The *decision* is ``RECORDED`` or a refusal's code."""

    act: Act
    jws: str
    position: int
    decision: str
    receipt: str


class Play(Operator):
    """
    The year's first *size* entries, continued with acts. *keys* has the added keys by their ids.

    ``deliveries`` is what the log has now, ``history`` also what it has lost, and ``arrivals`` when each act first
    reached it.
    """

    def __init__(self, year, size, keys):
        super().__init__(year, size)
        self.keys = keys
        self.deliveries = []
        self.history = []
        self.arrivals = {}
        self.now = from_ms(read_entry(size, self.raw[-1]).rx_ms)

    def wait_until(self, time):
        self.now = max(self.now + TICK, time)

    def fire_deadlines(self, until):
        self._settle(to_ms(until))

    def lose_after(self, size):
        """Return to the first *size* entries, and return the lost deliveries."""
        lost = [one for one in self.deliveries if one.position > size]
        self.deliveries = [one for one in self.deliveries if one.position <= size]
        self.roll_back(self.raw[:size])
        return lost

    def outcome_of(self, act):
        """Return the act's recorded delivery, or else its last refused one, or ``None``."""
        own = [one for one in self.deliveries if one.act is act]
        recorded = [one for one in own if one.decision == RECORDED]
        return next(reversed(recorded or own), None)

    def enter(self, act, time):
        """Sign and send a new act that arrives at *time* or later. Return whether it got into the log."""
        data = act.data
        if act.target is not None:
            named = self.outcome_of(act.target)
            if named is None:
                return False
            data = data | {"position": named.position}
        return self.send_act(act, self._sign(act, act.kid, data, act.time), time)

    def enter_again(self, lost, kid):
        """Sign a lost delivery's content anew, and send it. Return whether it got into the log."""
        jws = self._sign(lost.act, kid, payload(lost.jws)["data"], self.now)
        return self.send_act(lost.act, jws, self.now)

    def send_act(self, act, jws, time):
        """Send a signed act that arrives at *time* or later. Return whether it got into the log."""
        self.wait_until(time)
        size = len(self.raw)
        try:
            reply = self.send(jws, arrival=self.now)
        except NotJudgedError:
            return False
        digest = parse_jws(jws).hash
        added = (read_entry(*one) for one in enumerate(self.raw[size:], size + 1))
        entry = next(one for one in added if hash_in(one) == digest)
        kid, key = self.door_key()
        receipt = sign_receipt(ReceiptClaims.of(ORIGIN, digest, entry), key, kid)
        delivery = Delivery(act, jws, entry.position, reply.document.get("code", RECORDED), receipt)
        self.deliveries.append(delivery)
        self.history.append(delivery)
        self.arrivals.setdefault(act, self.now)
        return True

    def seal_into(self, folder):
        """Replace *folder* with the log's archive, and return the text of its policy."""
        Copy(folder, self.signer, self.policy).sealed_again(self.raw)
        return write_policy(self.policy)

    def _sign(self, act, kid, data, time):
        if act.office == DOOR:
            source = f"/services/{DOOR}"
            kid, key = self.door_key()
        elif kid is not None:
            source = f"/units/{act.office}"
            key = self.keys[kid]
        else:
            first = self.publisher(act.office)
            return first.sign(act.type, act.subject, data, time=time, **act.attributes)
        heads = {service: self.head(kid, service) for service in SERVICES}
        publisher = Publisher(ORIGIN, source, kid, key, heads)
        return publisher.sign(act.type, act.subject, data, time=time, **act.attributes)
