"""An in-process site that gives signed receipts."""

from typing import override

from tests.portal.support.open_desk import OpenDesk
from thidua.client.receipts import DOOR_KID, ReceiptClaims, sign_receipt
from thidua.log.entry import read_entry
from thidua.signing import parse_jws


class SigningDesk(OpenDesk):
    """A site whose door signs its receipts. ``kept`` has each event that it was sent, and its receipt."""

    kept = ()

    @override
    def _judged(self, jws):
        status, answer = super()._judged(jws)
        entry = read_entry(answer["position"], self.door.raw[answer["position"] - 1])
        claims = ReceiptClaims.of(self.founding.origin, parse_jws(jws).hash, entry)
        receipt = sign_receipt(claims, self.founding.services["door"], DOOR_KID)
        self.kept += (jws, receipt)
        return status, {**answer, "signed_receipt": receipt}
