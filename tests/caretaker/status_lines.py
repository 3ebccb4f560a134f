"""The lines that ``thidua status`` prints about a simulated machine's backups."""

from services.caretaker.health.assessment import (
    CaretakerStatus,
    HealthSnapshot,
    assess_health,
)
from services.caretaker.health.polling import CARETAKER_STATUS
from services.tools.monitoring.status_report import format_report
from thidua.language import Language, in_language


async def health_report(machine):
    status = CaretakerStatus(machine.report, True, uncopied=await machine.uncopied())
    sent = CARETAKER_STATUS.dump_json(status.in_language(Language.EN))
    snapshot = HealthSnapshot(caretaker=CARETAKER_STATUS.validate_json(sent))
    return assess_health(snapshot, snapshot, frozenset())


async def status_line(machine, label):
    """Return the English text that follows *label*."""
    lines = (in_language(line, Language.EN) for line in format_report(await health_report(machine)))
    [line] = (line for line in lines if line.startswith(label))
    return line.removeprefix(label).strip()
