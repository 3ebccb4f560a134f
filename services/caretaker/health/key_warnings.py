"""The status's warnings about the keys of the server and of the authorities."""

from collections.abc import Iterator, Sequence

from services.common.installation.retired_secrets import TASK
from services.common.installation.suggestions import Suggestion, with_commands
from thidua.language import both, concat
from thidua.words.plurals import format_count
from thidua_server.service.key_label import key_label
lazy from services.caretaker.health.assessment import HealthSnapshot


def key_warnings(snapshot: HealthSnapshot) -> Iterator[str]:
    """Yield the warnings about unregistered keys, unfinished replacements and an authority with too few keys."""
    for service, figures in snapshot.figures.items():
        if figures.get(("thidua_key_unregistered", "")):
            yield concat(
                f"{service}: ",
                both(
                    "khóa mới chưa được đăng ký nên việc cần dịch vụ này ký phải chờ; lệnh log replace-keys in những gì cơ quan chủ trì cần ký",
                    "its new key is not registered, so whatever it must sign waits; log replace-keys prints what the authority must sign",
                ),
            )
    if snapshot.caretaker is not None:
        retired = [
            spki
            for spki in snapshot.caretaker.retired_keys
            if _highest(snapshot, "thidua_signing_key", key_label(spki))
        ]
        if retired or snapshot.caretaker.retired_passwords:
            yield _unfinished_replacement(len(retired), snapshot.caretaker.retired_passwords)
    if _highest(snapshot, "thidua_authority_without_staff_key"):
        advice = both(
            "không cán bộ nào của cơ quan chủ trì ký được; hãy cấp đường dẫn mời (thêm --root-key và bản sao khóa nếu máy này không có khóa gốc):",
            "no person at the authority can sign; give its clerk a link (add --root-key with the copy of the keys if this machine has no root key):",
        )
        yield with_commands(advice, snapshot.installation.command(Suggestion.INVITE))
    elif _highest(snapshot, "thidua_authorities_with_one_key"):
        yield both(
            "có cơ quan chủ trì chỉ có một khóa ký được; hãy mời thêm một người, vì mất khóa đó thì không ai ký được nữa",
            "an authority has only one key that can sign; invite a second person, because its loss would leave nobody",
        )


def _unfinished_replacement(keys: int, passwords: Sequence[str]) -> str:
    vi = ", ".join([f"{keys} khóa khác", *passwords] if keys else passwords)
    en = ", ".join([format_count(keys, "other key"), *passwords] if keys else passwords)
    text = both(
        f"đã thay khóa của sổ nhưng chưa thay: {vi}; log replace-keys in các việc còn lại",
        f"the log's key was replaced; still to be replaced: {en}; log replace-keys lists them",
    )
    return concat(text, "; ", TASK)


def _highest(snapshot: HealthSnapshot, metric: str, label: str = "") -> float:
    return max((one.get((metric, label), 0) for one in snapshot.figures.values()), default=0)
