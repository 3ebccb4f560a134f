"""``thidua log policy``: the command that prints the log's policy file and key fingerprint."""

from pathlib import Path
from typing import Annotated

import typer

from services.common.installation.founding_record import GenesisRecord
from services.tools.installing.policy_file import prepare_paper_record
from thidua.cli.help import command_help
from thidua.language import both
from thidua.tlog.policy import write_policy


@command_help(
    """
    In mã nhận dạng sổ và tệp chính sách.

    Dùng cho biên bản lập sổ. Chính sách cũng được lưu vào HOME/policy.txt nếu chưa có tệp đó.
    """
)
def show_policy(
    home: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục của sổ, chứa founded.json và các khóa.",
                "The log's home folder, with founded.json and the keys.",
            ),
            envvar="THIDUA_HOME",
        ),
    ] = Path("thidua-home"),
) -> None:
    """
    Print the key fingerprint and the policy.

    Both are for the paper record. The policy is also saved as HOME/policy.txt, unless that file exists.
    """
    policy = GenesisRecord.read(home).policy()
    typer.echo("\n".join([*prepare_paper_record(home), "", write_policy(policy)]), nl=False)
