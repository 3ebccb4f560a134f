"""Large forms are handled one at a time, and small ones do not wait for them."""

import asyncio
import threading

import pytest

from services.portal.core.costly_requests import LARGE_FORM_CHARACTERS, MAX_WAITING, run_for_form
from services.portal.core.rendering.errors import TooManyWaitingError

LARGE = {"nhap": ("x" * LARGE_FORM_CHARACTERS,)}
SMALL = {"nhap": ("x",)}


async def test_large_forms_wait_their_turn_in_a_bounded_queue_that_small_forms_pass():
    started, may_end, order = threading.Event(), threading.Event(), []

    def first():
        started.set()
        may_end.wait()
        order.append("first")

    queue = [asyncio.create_task(run_for_form(LARGE, first))]
    queue += (
        asyncio.create_task(run_for_form(LARGE, lambda: order.append("large")))
        for _ in range(MAX_WAITING - 1)
    )
    try:
        await asyncio.to_thread(started.wait)
        await run_for_form(SMALL, lambda: order.append("small"))
        with pytest.raises(TooManyWaitingError):
            await run_for_form(LARGE, order.clear)
    finally:
        may_end.set()
        await asyncio.gather(*queue)
    assert order == ["small", "first", *["large"] * (MAX_WAITING - 1)]
    assert await run_for_form(LARGE, lambda: "free again") == "free again"
