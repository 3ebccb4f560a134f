"""The rule for revoking a key that has already ended."""

from datetime import date

from thidua.deciding.rule_versions import ENDED_KEY_REPORTED_SINCE
lazy from thidua.deciding.registry import Key


def is_revocation_new(key: Key, suspect_from: date | None, version: int) -> bool:
    """
    Return whether revoking *key* adds anything under a judge *version*.

    A leak may come to light after the key was rotated or revoked. Its day only ever moves back, so a thief
    who holds another of the office's keys cannot clear the marks.
    """
    if key.status == "active":
        return True
    if version < ENDED_KEY_REPORTED_SINCE:
        return False
    if key.status == "rotated":
        return True
    return suspect_from is not None and (
        key.suspect_from is None or suspect_from < key.suspect_from
    )
