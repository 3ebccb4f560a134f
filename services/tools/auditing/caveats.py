"""Selection, from the warnings (caveats) that verifying a log produces, of those that concern the result being explained."""

from typing import Final

from services.ballots.domain import JUDGE as BALLOTS
from services.pledges.domain import JUDGE as PLEDGES
from services.units.domain import JUDGE as UNITS
from thidua.audit.caveats import Caveat, Severity
from thidua.audit.internal_errors import UNEXPECTED_ERRORS, InternalError
from thidua.audit.rejudging import Rejudging
from thidua.audit.review import PublisherEvidence, Review, is_contradicted_receipt
from thidua.client.receipt_files import KeptReceipts
from thidua.errors import ThiduaError
from thidua.log.entry import read_entry
from thidua.temporary import TemporaryFileError
from thidua.tlog.faults import ArchiveUnreadableError
lazy from services.tools.auditing.chain import Explanation
lazy from thidua.audit.verified_archive import HeldFolder

REPLAY_STOPPED: Final = "replay-stopped"


def review_log(
    archive: HeldFolder, chain: Explanation, until: int, receipts: KeptReceipts | None = None
) -> list[Caveat]:
    """
    Replay the log up to position *until*, and return the audit warnings (caveats) about the subject being explained.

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
    subject = chain.result.split()[1]
    review = Review(
        rejudging.authentic, rejudging.folds, archive.files, evidence, focus=subject, until=until
    )
    rejudging.observe_with(review.observe)
    try:
        for position, raw in archive.entries(0, until):
            entry = read_entry(position, raw)
            review.before_entry(entry)
            rejudging.take(entry)
    except InternalError, ArchiveUnreadableError, TemporaryFileError:
        raise
    # Judges trust recorded events, so a forged one can raise any of these.
    except (ThiduaError, *UNEXPECTED_ERRORS):
        vi = "không xét lại được sổ từ đây; hãy chạy thidua verify"
        en = "the log cannot be replayed from here on; run thidua verify"
        position = rejudging.authentic.position
        return [Caveat(REPLAY_STOPPED, "V13", position, vi, en, (), Severity.INCONCLUSIVE)]
    review.finish()
    return review.caveats.finish()


def applies_to_result(caveat: Caveat, chain: Explanation) -> bool:
    """Return whether a warning concerns the result that *chain* explains."""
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
