"""The options that the restoring commands share."""

from pathlib import Path
from typing import Annotated

import typer

from services.common.access.mode import Mode
from thidua.language import both

Reason = Annotated[
    str,
    typer.Option(
        help=both(
            "Lý do khôi phục; được ghi vào sổ nếu có thể mất mục.",
            "The reason for restoring; it is recorded in the log if entries may be lost.",
        )
    ),
]
AcceptLoss = Annotated[
    bool,
    typer.Option(
        "--accept-loss",
        help=both(
            "Vẫn làm dù có thể còn các mục sau đó (theo nhân chứng, hoặc sau commit-point disable); các mục ấy sẽ mất hẳn.",
            "Continue even if later entries may exist (by the witnesses, or after commit-point disable); they are then lost permanently.",
        ),
    ),
]
AcceptFormerKey = Annotated[
    bool,
    typer.Option(
        "--accept-former-key",
        help=both(
            "Chấp nhận bản sao lưu tạo trước khi thay khóa của sổ, dù người giữ khóa cũ cũng có thể đã tạo ra nó.",
            "Accept a backup from before the log's key was replaced, although a holder of the former key could have made it.",
        ),
    ),
]
WithoutReceipts = Annotated[
    bool,
    typer.Option(
        "--without-receipts",
        help=both(
            "Không chờ biên nhận: bỏ hẳn các mục bị mất và mở trang.",
            "Await no receipts: give up the lost entries, and open the site.",
        ),
    ),
]
KeysFolder = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Thư mục do backup --keys hoặc backups copy-keys tạo, để chép vào HOME.",
            "The folder from backup --keys or backups copy-keys, to copy to HOME.",
        )
    ),
]
Access = Annotated[
    Mode | None,
    typer.Option(
        help=both(
            "Ai được xem sổ. Mặc định: chỉ thành viên, trừ khi cả máy này và bản sao lưu đều ghi là công khai.",
            "Who may read the log. Default: members only, unless both this machine and the backup say public.",
        )
    ),
]
