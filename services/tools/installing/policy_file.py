"""The log's policy file and key fingerprint, also for a log of an earlier release."""

from contextlib import suppress
from pathlib import Path

from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import POLICY_FILE
from thidua.atomic_files import write_whole
from thidua.errors import ThiduaError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.policy import write_policy


def prepare_paper_record(home: Path) -> list[str]:
    """
    Save the log's trust policy file if it is missing, and return console lines that give its path and the key fingerprint.

    This runs at every start, so it must not fail if an old genesis record lacks a key or *home* is read-only.
    """
    try:
        record = GenesisRecord.read(home)
        policy = record.policy()
    except ThiduaError:
        return []
    lines = [
        both("Mã nhận dạng sổ", "key fingerprint")
        + f": {key_fingerprint(policy, record.log_keys)}",
        "  "
        + both(
            "Biên bản giấy cho người kiểm tra phải ghi đúng mã này.",
            "The paper record for auditors must give this fingerprint.",
        ),
    ]
    with suppress(OSError):
        if not exists(home / POLICY_FILE):
            write_whole(home / POLICY_FILE, write_policy(policy).encode())
        lines.append(concat("  ", both("Tệp chính sách", "policy file"), f": {home / POLICY_FILE}"))
    return lines
