"""The auditor's commands, run in this process."""

from pathlib import Path

import typer
from typer.testing import CliRunner
lazy from click.testing import Result

from services.tools.auditing import commands
from tests.audit.copies import Copy
from thidua.tlog.policy import write_policy

RUN = CliRunner()
APP = typer.Typer()
for name, command in (
    ("replay", commands.replay),
    ("diff", commands.diff),
    ("explain", commands.explain_result),
    ("duties", commands.duties),
    ("export", commands.export_folder),
    ("minutes", commands.minutes),
    ("paper", commands.paper),
):
    APP.command(name)(command)


def run(copy: Copy, paper: Path, name: str, *arguments: str) -> Result:
    policy = paper / "policy.txt"
    policy.write_text(write_policy(copy.policy))
    return RUN.invoke(APP, [name, str(copy.folder), *arguments, "--policy", str(policy)])
