"""The recent changes to the authorities' keys, which the status lists and the caretaker announces."""

from datetime import datetime, timedelta
from typing import Final

from services.caretaker.health.problems import Problem
from thidua.clock import LOCAL
from thidua.language import both, fill
from thidua_server.service.key_label import UNNAMED_KEY
lazy from services.caretaker.health.assessment import HealthSnapshot

RECENT: Final = timedelta(days=7)
_METRIC: Final = "thidua_authority_key_change_timestamp_seconds"
_MESSAGES: Final = {
    "added": both("{0} có khóa mới {1}", "{0} has the new key {1}"),
    "replaced": both("khóa {1} của {0} đã được thay", "the key {1} of {0} was replaced"),
    "revoked": both("khóa {1} của {0} đã bị thu hồi", "the key {1} of {0} was revoked"),
}


def recent_key_changes(snapshot: HealthSnapshot) -> list[Problem]:
    """Return the changes, oldest first. They come from the metrics, which need no sign-in on a members-only site."""
    found = {
        (seconds, label)
        for figures in snapshot.figures.values()
        for (metric, label), seconds in figures.items()
        if metric == _METRIC and snapshot.now - seconds < RECENT.total_seconds()
    }
    # The web process repeats the projector's changes without the keys' names.
    named = {change for change in found if not change[1].endswith(f"\t{UNNAMED_KEY}")}
    return [_describe(seconds, label) for seconds, label in sorted(named or found)]


def _describe(seconds: float, label: str) -> Problem:
    authority, change, kid = label.split("\t")
    moment = datetime.fromtimestamp(seconds, LOCAL)
    summary = f"{moment:%H:%M %d/%m/%Y}: " + fill(_MESSAGES[change], authority, kid)
    # With the time, a change that is repeated after a restore is a new one.
    return Problem("key-change", summary, f"{kid}:{change}:{seconds:.0f}")
