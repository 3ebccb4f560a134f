"""How the site and the status tell that a Compose stack waits for its set-up form."""

from typing import Final

import httpx

from services.caretaker.health.problems import Problem
from thidua.language import both

SHOW_LINK: Final = "deploy/admin compose logs init"
NOT_SET_UP: Final = Problem(
    "process",
    both(
        "Sổ chưa được cài đặt. Người vận hành hãy mở đường dẫn cài đặt do lệnh sau in ra:",
        "The ledger is not set up yet. Its operator must open the set-up link that this command prints:",
    ),
    subject="init",
    commands=(SHOW_LINK,),
)


def is_setup_awaited(url: str = "http://init:8000/") -> bool:
    """Return whether the form is being served. Missing files or silent processes could also mean damage or a stop."""
    try:
        return SHOW_LINK in httpx.get(url, timeout=5, trust_env=False).text
    except httpx.HTTPError:
        return False
