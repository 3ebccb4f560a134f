"""The page that the demo shows in place of signing in while it plays the year with the offices' keys."""

import re
from collections.abc import Callable
from http import HTTPStatus
from typing import Final

from starlette.responses import HTMLResponse
lazy from starlette.types import ASGIApp, Receive, Scope, Send

from thidua.language import Language

_SIGNING_PAGES: Final = re.compile(r"(/en)?/(ban-lam-viec(?!/tep/)|dang-nhap)(/.*)?")
"""The desk and the sign-in page. Public pages also load the scripts below ``tep``."""
_RELOAD_SECONDS: Final = 2


def with_waiting_page(is_played: Callable[[], bool], site: ASGIApp) -> ASGIApp:
    """Return *site*, whose pages for signing ask the visitor to wait until the year has been played."""

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        page = _SIGNING_PAGES.fullmatch(scope["path"])
        if page is None or is_played():
            await site(scope, receive, send)
            return
        headers = {"cache-control": "no-store", "retry-after": str(_RELOAD_SECONDS)}
        html = _render(Language.EN if page[1] else Language.VI)
        await HTMLResponse(html, HTTPStatus.SERVICE_UNAVAILABLE, headers)(scope, receive, send)

    return app


def _render(language: Language) -> str:
    t = language.choose
    title = t("Năm thi đua mẫu đang chạy", "The example year is being played")
    text = t(
        "Chạy xong mới đăng nhập được, thường trong vòng một phút. Khi đó trang này sẽ tự mở.",
        "You can sign in when it has finished, usually within a minute. This page then opens by itself.",
    )
    link = t("Xem các sự kiện đang được ghi vào sổ", "Watch the events arrive")
    return f"""<!doctype html>
<html lang="{language.value}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="refresh" content="{_RELOAD_SECONDS}">
<title>{title}</title>
<link rel="stylesheet" href="/static/thidua.css">
<link rel="icon" href="/static/icon.svg" type="image/svg+xml">
</head>
<body><main>
<h1>{title}</h1>
<p class="answer">{text}</p>
<p><a class="main" href="{t("", "/en")}/su-kien">{link}</a></p>
</main></body>
</html>
"""
