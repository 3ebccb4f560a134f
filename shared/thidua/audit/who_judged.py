"""
Validation of a log entry's ``by`` field, which names the service and rules version that accepted or refused the event.

The program that writes the log also writes this field, so it could lie. For example, it could label an event
as one of the log's initial (genesis) entries, or name a version of the rules that was never activated.
Without this check, either lie would let it record an event that the rules forbid.
"""

from thidua.contracts import service_of
from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.genesis import FoundingRule
from thidua.deciding.judge_versions import may_decide
from thidua.language import both, concat
from thidua.refusals import CATALOGUE, Stage
lazy from thidua.deciding.log_index import Opened
lazy from thidua.deciding.registry import Registry
lazy from thidua.log.entry import Entry


class WhoJudged:
    """A checker that reads log entries in order and tracks which version of its decision rules each service last used."""

    def __init__(self) -> None:
        self._genesis_rule = FoundingRule()
        self.versions: dict[str, int] = {}

    def fault(self, entry: Entry, opened: Opened | None, root: Registry) -> str | None:
        """
        Check a log entry's ``by`` field, which names the service and rules version that accepted or refused the event.

        Return an error message, or ``None`` if the field is valid. The argument *opened* is the entry's
        event, or ``None`` if the event failed schema validation. The argument *root* is the top-level
        authority's registry as it was before the entry.
        """
        fault = self.find_fault(entry, opened, root)
        return fault and str(fault)

    def find_fault(self, entry: Entry, opened: Opened | None, root: Registry) -> str | None:
        if entry.by == GENESIS:
            if opened is None or not entry.is_recorded:
                return both(
                    "mục khởi tạo không thể là từ chối", "a genesis entry cannot be a refusal"
                )
            fault = self._genesis_rule.fault(entry.position, opened.event)
            return fault and concat(
                both("không phải mục khởi tạo", f"{GENESIS} is for founding entries"), ": ", fault
            )
        service, _, number = entry.by.partition("/")
        kind = entry.said["type"] if entry.said is not None else ""
        if opened is not None:
            kind = opened.envelope.type
        if service_of(kind) != service:
            return concat(f"{service} ", both("không xét", "does not judge"), f" {kind}")
        version = int(number)
        if not may_decide(root, service, version, self.versions.get(service, 1)):
            in_force = root.judges.get(service, 1)
            return concat(
                f"{entry.by}: ", both("đang áp dụng", "in force is"), f" {service}/{in_force}"
            )
        self.versions[service] = version
        return _refusal_stage_error(entry)


def _refusal_stage_error(entry: Entry) -> str | None:
    """
    Check that the log stores a refused event in the form that the reason for its refusal requires.

    An event that failed schema validation must be stored without its content. An event that a business rule
    or the current state ruled out must be stored with its content. Return an error message, or ``None`` if
    the entry is correct.
    """
    if entry.refused is None:
        return None
    row = CATALOGUE.get(entry.refused["code"])
    if row is not None and (row.stage is Stage.FORM) == (entry.said is not None):
        return None
    return (
        both("không từ chối như vậy", "invalid refusal code for this entry")
        + f": {entry.refused['code']}"
    )
