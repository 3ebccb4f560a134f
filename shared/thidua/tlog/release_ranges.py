"""The releases that publish the same read models, and which published figures therefore cannot tell apart."""

import json
from functools import cache
from importlib.resources import files
from typing import Final

from thidua.language import Bilingual, both

LAST_RELEASES: Final = "last_releases.json"
UPGRADE_ADVICE: Final = both(
    "Máy chủ công bố số liệu theo dạng mà bản cài này chưa biết, thường là do máy chủ dùng bản phát hành mới hơn. Hãy cài bản mới hơn rồi kiểm tra lại; nếu không có bản mới hơn, hãy yêu cầu bên vận hành giải trình.",
    "The server publishes figures in a form that this release does not know, usually because it runs a later one. Install a newer release and verify again; if there is none, ask the operator to explain.",
)


@cache
def last_releases() -> dict[str, str]:
    """Return the last release with the same read models, for each listed release that has such a successor."""
    return dict(json.loads(files("thidua.tlog").joinpath(LAST_RELEASES).read_bytes()))


def name_release_range(first: str | None) -> Bilingual | None:
    """Return the name of the releases that have the read models which *first* introduced, such as “0.8.0 to 0.10.0”."""
    if first is None:
        return None
    if (last := last_releases().get(first)) is None:
        return Bilingual(first, first)
    return Bilingual(f"từ {first} đến {last}", f"{first} to {last}")
