"""The form in which a recovery shows a time to its operator."""

from datetime import datetime

from thidua.clock import LOCAL


def format_moment(moment: datetime) -> str:
    """Return a time in Vietnam's zone, in a form that suits both languages."""
    return f"{moment.astimezone(LOCAL):%d/%m/%Y %H:%M}"
