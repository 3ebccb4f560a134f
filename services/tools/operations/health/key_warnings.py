"""The status's warnings about the keys of the server and of the authorities."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.tools.operations.keys.retired_secrets import TASK
from thidua._language import both, concat

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from services.tools.operations.health.assessment import HealthSnapshot

_KEY_METRIC: Final = "thidua_signing_key"


def key_warnings(snapshot: HealthSnapshot) -> Iterator[str]:
    """Yield the warnings about unregistered keys, unfinished replacements and an authority with a single key."""
    for service, figures in snapshot.figures.items():
        if figures.get(("thidua_key_unregistered", "")):
            yield concat(
                f"{service}: ",
                both(
                    "khóa mới chưa được đăng ký nên việc cần dịch vụ này ký phải chờ; lệnh log replace-keys in những gì cơ quan chủ trì cần ký",
                    "its new key is not registered, so whatever it must sign waits; log replace-keys prints what the authority must sign",
                ),
            )
    active = _read_active_keys(snapshot)
    if snapshot.caretaker is not None:
        retired = snapshot.caretaker.retired_keys
        kids = sorted(kid for spki, (kid, _) in active.items() if spki in retired)
        if remaining := [*kids, *snapshot.caretaker.retired_passwords]:
            text = both(
                "đã thay khóa của sổ nhưng chưa thay", "the log's key was replaced, but not yet"
            )
            yield concat(text, f": {', '.join(remaining)}; ", TASK)
    owners = [owner for _, owner in active.values()]
    for kid, owner in sorted(active.values()):
        if owner.startswith("/authorities/") and owners.count(owner) == 1:
            code = owner.rpartition("/")[2]
            yield both(
                f"chỉ có một khóa ({kid}) ký được cho {code}; hãy mời thêm một người, vì mất khóa đó thì không ai ký được nữa",
                f"only one key ({kid}) can sign for {code}; invite a second person, because its loss would leave nobody",
            )


def _read_active_keys(snapshot: HealthSnapshot) -> Mapping[str, tuple[str, str]]:
    """Return the name and the owner of each active signing key of an authority or a service, by its public key."""
    labels = (
        label.split("\t")
        for figures in snapshot.figures.values()
        for metric, label in figures
        if metric == _KEY_METRIC
    )
    return {spki: (kid, owner) for kid, owner, spki in labels}
