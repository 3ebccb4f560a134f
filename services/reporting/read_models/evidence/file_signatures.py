"""
The read model of the digital signatures in stored files, as verified by the evidence store.

It is separate from the scores read model because the hashes (fingerprints) of the score tables are published,
and adding data to those tables would change them.
"""

from services.reporting.engine.columns import (
    code_column,
    define_table,
    digest_column,
    json_column,
    position_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

file_signatures = define_table(
    "file_signatures",
    "Chữ ký số trong tệp đã lưu",
    "Digital signatures in stored files",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    digest_column("sha256", "mã băm tệp", "SHA-256 of the file", key=True),
    json_column("signatures", "giá trị của từng chữ ký", "verification status of each signature"),
    position_column(),
)

FILE_SIGNATURES = Projection(
    "file-signatures", "Chữ ký số", "Digital signatures", 1, file_signatures
)

signature_checks = define_table(
    "signature_checks",
    "Kết quả kiểm tra chữ ký số mới nhất",
    "Latest validation of digital signatures",
    code_column("cycle", key=True),
    digest_column("sha256", "mã băm tệp", "SHA-256 of the file", key=True),
    json_column(
        "signatures",
        "kết quả của từng chữ ký",
        "validity, trust and later changes of each signature",
    ),
    position_column(),
)

SIGNATURE_CHECKS = Projection(
    "signature-checks", "Kiểm tra chữ ký số", "Signature checks", 1, signature_checks
)


@SIGNATURE_CHECKS.on(u.EvidenceChecked)
def _on_evidence_checked(
    entry: ProjectedEntry, data: u.EvidenceChecked, rows: BufferedRows
) -> None:
    rows.put(
        signature_checks,
        cycle=entry.subject,
        sha256=data.sha256,
        signatures=[check.model_dump() for check in data.signatures],
        position=entry.position,
    )


@FILE_SIGNATURES.on(u.EvidenceStoredV2)
def _on_evidence_stored(
    entry: ProjectedEntry, data: u.EvidenceStoredV2, rows: BufferedRows
) -> None:
    rows.put(
        file_signatures,
        cycle=entry.subject,
        unit=data.unit,
        sha256=data.evidence.sha256,
        signatures=None if data.signatures is None else list(data.signatures),
        position=entry.position,
    )


def read_signature_states(read: ReadSnapshot, cycle: str) -> dict[str, list[str] | None]:
    """
    Return the verification status of each signature in a cycle's stored files, by file hash.

    The value is ``None`` for a file whose signatures were not checked.
    """
    return _signature_states_at_upload(read, cycle) | {
        sha256: [check.state for check in checks]
        for sha256, checks in _latest_signature_checks(read, cycle)
    }


def read_signature_findings(read: ReadSnapshot, cycle: str) -> dict[str, list[str] | None]:
    """
    Return the verification results of each digital signature in a cycle's stored files, by file hash.

    Unlike :func:`read_signature_states`, this reports separately whether the signer is trusted and whether
    the file changed after signing.
    """
    return _signature_states_at_upload(read, cycle) | {
        sha256: [finding for check in checks for finding in check.finding_codes]
        for sha256, checks in _latest_signature_checks(read, cycle)
    }


def _signature_states_at_upload(read: ReadSnapshot, cycle: str) -> dict[str, list[str] | None]:
    return {row["sha256"]: row["signatures"] for row in read.rows(file_signatures, cycle=cycle)}


def _latest_signature_checks(
    read: ReadSnapshot, cycle: str
) -> list[tuple[str, list[u.SignatureCheck]]]:
    return [
        (row["sha256"], [u.SignatureCheck(**fields) for fields in row["signatures"]])
        for row in read.rows(signature_checks, cycle=cycle)
    ]
