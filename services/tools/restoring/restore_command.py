"""
``thidua restore``: the command that verifies a backup, compares it with the witnesses, and loads it into an empty system.

With a commit point, the log is read to its end there. Nothing is lost then, so no entry records the restore,
and the backup is optional.
"""

from typing import Annotated

import typer

from services.backups.settings import BackupSettings
from services.common.installation.exits import exit_on_error
from services.tools.options import (
    HOME,
    ArchiveDir,
    DatabaseUrl,
    EvidenceDir,
    Fingerprint,
    Home,
    PolicyFile,
    RedisUrl,
    Target,
    parse_fingerprint_option,
)
from services.tools.restoring.options import (
    AcceptFormerKey,
    AcceptLoss,
    Access,
    KeysFolder,
    Reason,
    WithoutReceipts,
)
from services.tools.restoring.steps.backup_restore import run_restore
from thidua.cli.answers import AsJson
from thidua.cli.help import command_help
from thidua.language import both


@command_help(
    """
    Khôi phục một bản sao lưu vào hệ thống trống.

    Lệnh kiểm tra bản sao lưu và hỏi nhân chứng trước. Nếu không đạt thì không ghi gì (mã thoát 4). Nếu có
    điểm chốt, các mục sau bản sao lưu được đọc từ đó; nếu không, hãy dùng recover để đưa lại các mục đó.
    """,
    examples=[
        'thidua admin --data new-data restore backup-1 --keys keys-1 --without-receipts --reason "…"',
        "thidua serve --data new-data",
    ],
)
def restore(
    folder: Target,
    *,
    reason: Reason,
    verify: Annotated[
        bool,
        typer.Option(
            help=both(
                "Dựng lại mọi bảng số liệu và so với mã băm trong bản sao lưu.",
                "Rebuild every read model and compare it with the backup's fingerprints.",
            )
        ),
    ] = True,
    without_receipts: WithoutReceipts = False,
    accept_loss: AcceptLoss = False,
    accept_former_key: AcceptFormerKey = False,
    fingerprint: Fingerprint = None,
    access: Access = None,
    keys: KeysFolder = None,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Restore a backup into an empty system.

    The backup is verified and the witnesses are queried first. If verification fails, nothing is written
    (exit 4). With a commit point, the entries after the backup are read from there. Without one, use
    recover, which puts them back.
    """
    with exit_on_error():
        settings = BackupSettings.with_overrides(
            origin="unknown",
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
        )
        run_restore(
            folder,
            settings,
            reason=reason,
            verify=verify,
            accept_loss=accept_loss,
            may_give_up_entries=without_receipts,
            access=access,
            keys=keys,
            policy=policy,
            home=home,
            as_json=as_json,
            accept_former_key=accept_former_key,
            fingerprint=parse_fingerprint_option(fingerprint),
        )
