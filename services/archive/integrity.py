"""The unresolved integrity problems of the log and its read models, for the pages, ``thidua status`` and the metrics."""

from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.archive.acknowledgements import unacknowledged_failures
from services.archive.check_results import VerificationRecord, read_checks
from services.archive.restores import read_unannounced_restores
from services.archive.table_check import read_table_check
from thidua.audit.checks import Verdict

_THIRD_PARTY_CHECKS: Final = frozenset({"V04", "V11"})
"""The checks that others can make fail on a sound log: a witness that does not sign, or a publisher that names a wrong checkpoint."""


@dataclass(frozen=True, slots=True)
class RollbackSigns:
    """
    The offices that saw a history which the log lacks, and the last position that can have survived.

    A machine that returned to a snapshot causes these signs, but so do tampering and faulty clients. Only the
    authority may therefore record them as a loss.
    """

    offices: tuple[str, ...]
    kept_at_most: int


@dataclass(frozen=True, slots=True)
class IntegrityProblems:
    """
    The current integrity problems of a log.

    They are the unacknowledged failures of the archive's latest self-verification, the read models that
    differ from their signed hashes, and the restores from backup that the log does not mention yet.
    """

    failed_checks: tuple[str, ...] = ()
    differing_tables: tuple[str, ...] = ()
    unannounced_restores: tuple[int, ...] = ()
    doubted_by: tuple[str, ...] = ()
    """An office that named a checkpoint which the log lacks, if that is only a warning."""
    rollback: RollbackSigns | None = None

    @property
    def are_figures_in_doubt(self) -> bool:
        """Whether the pages must warn readers that figures may be wrong."""
        return bool(self.differing_tables or set(self.failed_checks) - _THIRD_PARTY_CHECKS)


def read_integrity_problems(folder: Path) -> IntegrityProblems:
    """Return the problems that the archive process has stored in *folder*."""
    checks, tables = read_checks(folder), read_table_check(folder)
    failed = unacknowledged_failures(folder, checks[0]) if checks else ()
    restores = read_unannounced_restores(folder)
    return IntegrityProblems(
        failed,
        () if tables is None else tables.differing,
        tuple(restore.position for restore in restores),
        tuple(r["doubted_by"] for last in checks[:1] for r in last.results if "doubted_by" in r),
        # A restore that awaits its record causes the same signs, and its position is known.
        _find_rollback_signs(checks[0], failed) if checks and not restores else None,
    )


def _find_rollback_signs(
    record: VerificationRecord, unacknowledged: tuple[str, ...]
) -> RollbackSigns | None:
    limits = {
        office: limit
        for result in record.results
        if result["verdict"] != Verdict.FAILS or result["check"] in unacknowledged
        for office, limit in result.get("unexplained", {}).items()
        # No rollback loses the log's first entry.
        if limit > 0
    }
    return RollbackSigns(tuple(sorted(limits)), min(limits.values())) if limits else None
