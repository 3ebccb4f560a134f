"""The page that a mail's unsubscribe link opens, and the page that previews the mails of a sandbox (test) log."""

from collections import Counter
from http import HTTPStatus
from typing import Annotated, Any, Final
from urllib.parse import parse_qs

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse
from jinja2 import Environment, PackageLoader, StrictUndefined

from services.notifications.address_book import erase_addresses, find_addresses, set_subscription
from services.notifications.api import Body
from services.notifications.outbox import UNSUBSCRIBE_PATH, Outbox
from services.notifications.store import addresses
from thidua.text import display_moment

PREVIEW_PATH: Final = "/thu-bao/xem-thu"
_templates: Final = Environment(
    loader=PackageLoader("services.notifications"), autoescape=True, undefined=StrictUndefined
)


def page_routes(outbox: Outbox, *, has_preview: bool) -> APIRouter:
    """Return the routes under ``/thu-bao``. They do not need the read models."""
    routes, store = APIRouter(), outbox.store

    def render(template: str, status: int = HTTPStatus.OK, **context: Any) -> HTMLResponse:
        html = _templates.get_template(template).render(site=outbox.site, **context)
        return HTMLResponse(html, status)

    # Mail filters open links, so only a POST changes anything (RFC 8058).
    @routes.get(f"{UNSUBSCRIBE_PATH}/{{token}}")
    def show_subscription(token: str) -> HTMLResponse:
        with store.reading() as connection:
            found = find_addresses(connection, token=token)
        if not found:
            return render("subscription.html", HTTPStatus.NOT_FOUND, state="unknown")
        state = "subscribed" if found[0].is_subscribed else "unsubscribed"
        return render("subscription.html", state=state, address=found[0].address)

    @routes.post(f"{UNSUBSCRIBE_PATH}/{{token}}")
    def change_subscription(token: str, body: Body) -> HTMLResponse:
        action = parse_qs(body.decode(errors="replace")).get("action")
        if action == ["erase"] and erase_addresses(store, addresses.c.token == token):
            return render("subscription.html", state="erased")
        set_subscription(store, token, is_subscribed=action == ["resume"])
        return show_subscription(token)

    def preview(recipient: Annotated[str, Query(alias="den")] = "") -> HTMLResponse:
        mails = outbox.pending()
        counts = dict(sorted(Counter(mail.to for mail in mails).items()))
        recipient = (
            recipient if recipient in counts else max(counts, key=counts.__getitem__, default="")
        )
        return render(
            "preview.html",
            counts=counts,
            recipient=recipient,
            mails=[mail for mail in reversed(mails) if mail.to == recipient],
            moment=display_moment,
        )

    if has_preview:
        routes.add_api_route(PREVIEW_PATH, preview)
    return routes
