"""What a review says about the deadlines from which new members are exempt."""

from collections.abc import Iterator

from services.portal.core.signing.findings import Information
from services.units import queries as units
from thidua_server.rules.exemption_text import describe_exemption
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua_server.rules.points import Exemption


def exemption_sentence(formatter: Formatter, exemption: Exemption) -> str:
    return formatter.t(*describe_exemption(exemption, formatter.name(exemption.unit))) + "."


def check_exemptions(rehearsed: Rehearsed) -> Iterator[Information]:
    """Name each exemption that the events grant or end."""
    request = rehearsed.request
    after = rehearsed.after
    before = request.ledger.units
    subjects = {event.subject for event in rehearsed.events}
    cycles = {cycle for one in subjects for cycle in units.years_affected(before, after.units, one)}
    for cycle in sorted(cycles):
        formatter = request.formatter.for_cycle(cycle)
        old = {(one.unit, one.report): one for one in units.exemptions(before, cycle)}
        new = {(one.unit, one.report): one for one in units.exemptions(after.units, cycle)}
        for key in sorted(new.keys() - old.keys()):
            yield Information(exemption_sentence(formatter, new[key]))
        ended = formatter.t("Sau khi ký sẽ không còn áp dụng", "This will no longer apply")
        for key in sorted(old.keys() - new.keys()):
            yield Information(f"{ended}: {exemption_sentence(formatter, old[key])}")
