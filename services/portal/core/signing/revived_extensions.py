"""The check for a regulation's new deadline that does not apply in a cluster, because of an extension or an old cancellation."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

from services.portal.core.signing.findings import Question
from thidua.contracts import wire_names
from thidua.contracts.units import RegulationIssuedV4
from thidua.deciding.registry import Frame, regulation_in_force
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger

_REGULATION_TYPES: Final = frozenset(wire_names(RegulationIssuedV4))


def check_extensions(
    request: DeskRequest, after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[Question]:
    for one in envelopes:
        if one["type"] in _REGULATION_TYPES:
            yield from _kept_extensions(request, after, one["subject"], one["data"]["year"])


def _kept_extensions(
    request: DeskRequest, after: Ledger, authority: str, year: int
) -> Iterator[Question]:
    """Name each cluster that keeps a later day than the regulation gives in the state *after*."""
    words, registry = request.formatter, after.registry(authority)
    for cluster, cluster_name in after.clusters(authority).items():
        subject = f"{authority}/{cluster}/{year}"
        old = regulation_in_force(request.ledger.registry(authority), Frame(subject))
        new = regulation_in_force(registry, Frame(subject))
        if old is None or new is None or old.deadlines == new.deadlines:
            continue
        for name, last_day in after.frame(subject).extensions.items():
            was, now = getattr(old.deadlines, name), getattr(new.deadlines, name)
            if now and now != was and now.last_day < last_day:
                label = words.label("deadline", name).capitalize()
                day = words.format_date(last_day.isoformat())
                text = words.t(
                    f"hạn “{label}” vẫn là ngày {day}, theo lần gia hạn hoặc hủy gia hạn trước đây. Để áp dụng hạn mới, hãy xóa ô gia hạn ở thẻ Quy chế tương ứng sau khi ký.",
                    f"the deadline “{label}” stays {day}, through an earlier extension or its cancellation. To apply the new deadline, empty that extension on its Rules tab after signing.",
                )
                # The name stays outside the text, in which the cluster's terms are replaced.
                yield Question(f"{cluster_name}: {text}")
