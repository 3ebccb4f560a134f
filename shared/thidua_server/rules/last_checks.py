"""The checks that every service makes of an event that its own rules would record."""

from typing import Any

from thidua.deciding.judge import Judgement, Refused, View
from thidua.deciding.late_deliveries import check_replacement
from thidua_server.rules.characters import check_characters
lazy from thidua.contracts import Event


def after_last_checks(judgement: Judgement, event: Event, view: View[Any]) -> Judgement:
    """
    Return *judgement*, or a refusal of an event that it would record.

    These checks come last, because signing anew does not help against another refusal.
    """
    if isinstance(judgement, Refused):
        return judgement
    return check_characters(event, view.version) or check_replacement(event, view) or judgement
