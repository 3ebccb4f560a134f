"""Cluster-specific Vietnamese terminology: a *khối* (block), for example, is led by a *Trưởng khối*, not a *Cụm trưởng*."""

import re
from datetime import date
from typing import Final, NamedTuple

from thidua.words.years import YearKind, year_dates

_DEFAULT_TERM_PATTERN: Final = re.compile("Cụm trưởng|Cụm phó|CỤM|Cụm|cụm|Giám đốc(?! Sở)")


class Terms(NamedTuple):
    """
    The Vietnamese terms that a cluster uses for itself, its officers, its year and the head of each member unit.

    Messages are written once, with the default terms for a *cụm* (cluster), and :meth:`say` substitutes the
    cluster's own terms. Apply it to message templates only, before names or user input are filled in. A year
    that does not begin in January is named after two calendar years; ``year_word`` gives its kind, such as
    *học* for a school year.
    """

    cluster: str = "Cụm"
    chair: str = "Cụm trưởng"
    deputy: str = "Cụm phó"
    year_word: str = ""
    first_month: int = 1
    head: str = "Giám đốc"
    periods: tuple[tuple[str, str], ...] = ()

    def say(self, ours: str) -> str:
        """Return the Vietnamese message template *ours* with the cluster's own terms substituted."""
        return _DEFAULT_TERM_PATTERN.sub(lambda match: self._translate_term(match[0]), ours)

    def _translate_term(self, word: str) -> str:
        match word:
            case "Cụm trưởng":
                return self.chair
            case "Cụm phó":
                return self.deputy
            case "Giám đốc":
                return self.head
            case "CỤM":
                return self.cluster.upper()
            case "cụm":
                return self.cluster[:1].lower() + self.cluster[1:]
            case _:
                return self.cluster

    def period(self, code: str) -> str:
        """Return the name of the reporting period *code*."""
        return dict(self.periods).get(code, code)

    @property
    def year_kind(self) -> YearKind:
        """The cluster's kind of year, which names the number of each cycle."""
        return YearKind(self.first_month != 1, self.year_word)

    def year(self, year: int) -> str:
        """Return the text that follows the word *năm* (year): ``2020``, or ``học 2024–2025`` for a school year."""
        return self.year_kind.name(year)

    def last_day(self, year: int) -> date:
        """Return the last day of the cycle that begins in *year*."""
        return year_dates(year, self.first_month)[1]

    def span(self, year: int) -> str:
        """Return the calendar years that a cycle covers: ``2020`` or ``2024–2025``."""
        return self.year_kind.span(year)


CLUSTER: Final = Terms()
"""The default terms, in which all message templates are written."""
BLOCK: Final = Terms("Khối", "Trưởng khối", "Phó Trưởng khối")


def by_name(name_vi: str) -> Terms:
    """Infer a cluster's Vietnamese terminology from its registered name, as a default until its authority sets the terms."""
    return BLOCK if name_vi.startswith(BLOCK.cluster) else CLUSTER
