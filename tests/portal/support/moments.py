"""Lines of the seed year before which tests stop it."""

lazy from services.tools.demo.format import Line


def sla_signs(line: Line) -> bool:
    return line.publisher == "SLA" and line.type.endswith("pledge-signed.v1")


def sla_scores(line: Line) -> bool:
    return line.publisher == "SLA" and line.type.endswith("score-sheet-submitted.v1")


def cbg_registers(line):
    return line.publisher == "CBG" and line.type.endswith("participation-registered.v1")


def chair_answers(line):
    return line.type.endswith("protest-resolved.v1")


def chair_closes(line):
    return line.type.endswith("scoring-closed.v1")


def chair_opens(line: Line) -> bool:
    return line.type.endswith("conference-opened.v1")
