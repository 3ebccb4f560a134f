"""Selection, from the warnings (caveats) that verifying a log produces, of those that concern the result being explained."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.ballots.domain import JUDGE as BALLOTS
from services.pledges.domain import JUDGE as PLEDGES
from services.units.domain import JUDGE as UNITS
from thidua.audit._caveats import Caveat, Severity
from thidua.audit._review import PublisherEvidence, Review, is_contradicted_receipt
from thidua.audit.rejudging import Rejudging
from thidua.client._receipt_files import KeptReceipts
from thidua.errors import ThiduaError
from thidua.log.entry import read_entry
from thidua.tlog.tiles import TileFolder

if TYPE_CHECKING:
    from services.tools.auditing.chain import Explanation
    from thidua.audit.verified_archive import HeldFolder


def find_caveats(
    archive: HeldFolder, chain: Explanation, until: int, receipts: KeptReceipts | None = None
) -> list[Caveat]:
    """
    Replay the log up to position *until*, and return the audit warnings (caveats) that concern the result being explained.

    Receipts can be compared only with the whole log. Before its end, only their countersignatures are used,
    and the conclusion says so.
    """
    if receipts is None:
        receipts = KeptReceipts()
    if receipts and until < archive.size:
        chain.has_unchecked_receipts = True
        receipts = KeptReceipts(countersignatures=receipts.countersignatures)
    evidence = PublisherEvidence(receipts)
    rejudging = Rejudging(
        (UNITS, BALLOTS, PLEDGES),
        origin=archive.checkpoint.origin,
        root_spki=archive.policy.root_spki,
        signatures=False,
    )
    tiles, subject = TileFolder(archive.folder, until), chain.result.split()[1]
    review = Review(rejudging.authentic, rejudging.folds, tiles, evidence, focus=subject)
    rejudging.observe_with(review.observe)
    try:
        for position, raw in archive.entries(0, until):
            entry = read_entry(position, raw)
            review.before_entry(entry)
            rejudging.take(entry)
    # Judges trust recorded events, so a forged one can raise any of these.
    except (ThiduaError, LookupError, ValueError, TypeError, AttributeError, ArithmeticError):
        vi = "không xét lại được sổ từ đây; hãy chạy thidua verify"
        en = "the log cannot be replayed from here on; run thidua verify"
        position = rejudging.authentic.position
        return [Caveat("replay-stopped", "V13", position, vi, en, (), Severity.INCONCLUSIVE)]
    review.finish()
    return [
        caveat for caveat in review.caveats.finish() if _caveat_applies_to_result(caveat, chain)
    ]


def _caveat_applies_to_result(caveat: Caveat, chain: Explanation) -> bool:
    # A dropped event is in no chain, so nothing shows that the result does not depend on it.
    if is_contradicted_receipt(caveat):
        return True
    if caveat.kid is not None:
        return any(link.signer == caveat.kid for link in chain.links.values())
    # A caveat that affects nothing is about the whole log, or stands for others that are not listed.
    if caveat.position in chain.links or not caveat.affects:
        return True
    asked = chain.result.split()
    for result in caveat.affects:
        kind, *names = result.split()
        is_same_subject = names[:1] == asked[1:2]
        # An award depends on the whole cycle, and a unit's history on the registry.
        if is_same_subject and (kind in ("cycle", "registry") or asked[0] == "award"):
            return True
        if asked[: len(names) + 1] == [kind, *names]:
            return True
    return False
