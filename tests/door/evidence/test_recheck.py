"""The log records each signature's separate results, and a newer verdict when the operator asks for one."""

import asyncio
import json

import pytest
import typer
from typer.testing import CliRunner

from services.door.evidence.signatures import SignatureReader
from services.door.evidence.store import StoreFullError
from services.tools.monitoring.recheck import recheck
from tests.door.evidence.sender import Sender
from tests.door.evidence.signed_files import ROOT, plain, revocation_list, signed
from tests.door.evidence.store_settings import store_settings
from tests.door.stack import play_until_cross_check, running_stack
from tests.support.waiting import until
from thidua.contracts.units import EvidenceChecked
from thidua.signing import parse_jws

pytestmark = pytest.mark.real_clock

SIGNED = signed("Giám đốc")
COMMAND = typer.Typer()
COMMAND.command()(recheck)


@pytest.mark.asyncio
async def test_a_verdict_waits_for_a_full_disk_and_a_recheck_records_only_changes(
    tmp_path, monkeypatch
):
    read, outcomes = SignatureReader.read_signatures, iter(["announce", "full", "busy"])

    def read_after_trouble(reader, use):
        outcome = next(outcomes, None) if use.size == len(SIGNED) else None
        if outcome == "full":
            raise StoreFullError("evidence")
        return None if outcome == "busy" else read(reader, use)

    monkeypatch.setattr(SignatureReader, "read_signatures", read_after_trouble)
    roots = tmp_path / "roots.pem"
    roots.write_bytes(ROOT)
    settings = {**store_settings(tmp_path), "signature_roots": roots}
    judges = ("units", "ballots", "pledges")
    async with running_stack(
        tmp_path, origin="sandbox/three-2023", judges=judges, **settings
    ) as stack:
        await play_until_cross_check(stack)

        async def verdicts():
            entries = [entry for entry in await stack.entries() if entry.is_recorded]
            payloads = [json.loads(parse_jws(entry.jws).payload) for entry in entries]
            return [p["data"]["signatures"] for p in payloads if p["type"] == EvidenceChecked.TYPE]

        async def run_recheck():
            arguments = ["--evidence", str(settings["evidence_folder"]), "--wait", "120"]
            result = await asyncio.to_thread(CliRunner().invoke, COMMAND, arguments)
            assert result.exit_code == 0, result.output
            return [int(word) for word in result.output.split() if word.isdigit()]

        sender = Sender(stack, "SOA")
        for content in (plain(), SIGNED):
            _, location = await sender.put(content)
            await sender.becomes(location, content, "recorded")
        await until(verdicts, "the first verdict is recorded")
        assert await run_recheck() == [2, 0]
        roots.write_bytes(ROOT + revocation_list(1))
        assert await run_recheck() == [2, 1]
        assert await verdicts() == [
            [{"validity": "valid", "trust": trust, "changes": "none"}]
            for trust in ("trusted", "revoked")
        ]


def test_a_request_waits_for_a_stopped_door(tmp_path):
    result = CliRunner().invoke(COMMAND, ["--evidence", str(tmp_path), "--wait", "0"])
    assert (result.exit_code, (tmp_path / "recheck.request").exists()) == (7, True)
