"""An event file that is sent again from a fresh outbox is reported as already recorded."""

import asyncio
import json

import pytest
from typer.testing import CliRunner

from tests.door.stack import AUTHORITY
from tests.door.workbook_user import desk_of, listening
from thidua.cli.app import app as command

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_only_an_exact_repeat_gets_the_earlier_receipt(year, tmp_path):
    publisher = await desk_of(year, "SOA/repeat")
    key, file = tmp_path / "key.pem", tmp_path / "event.json"
    key.write_bytes(publisher.key.to_pem())

    async def send(url, outbox, place, *options):
        data = {"unit": "SOA", "parent": "UBND tỉnh", "place": place, "symbol": "SA"}
        event = {"id": "letterhead", "type": "thidua.units.letterhead-set.v1", "data": data}
        file.write_text(json.dumps({**event, "subject": AUTHORITY}), encoding="utf-8")
        arguments = ["event", "send", str(file), "--key-file", str(key), "--kid", publisher.kid]
        arguments += ["--source", "/units/SOA", "--origin", year.founding.origin, "--url", url]
        arguments += ["--outbox", str(tmp_path / outbox), "--wait", "30", *options]
        return await asyncio.to_thread(CliRunner().invoke, command, arguments)

    async with listening(year.app) as url:
        first, repeat = [await send(url, outbox, "Lào Cai", "--json") for outbox in "ab"]
        printed = await send(url, "b", "Lào Cai")
        different = await send(url, "c", "Hà Giang")

    assert (first.exit_code, repeat.exit_code) == (0, 0), first.output + repeat.output
    [original], [repeated] = (json.loads(result.stdout)["events"] for result in (first, repeat))
    assert repeated["hash"] == original["hash"]
    assert repeated["answer"] == {**original["answer"], "already_recorded": True}
    assert "Already recorded" in printed.stdout
    assert different.exit_code == 3
    assert "DUPLICATE_ID" in different.stdout
