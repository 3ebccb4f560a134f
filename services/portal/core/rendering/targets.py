"""A pledge's target and a result for it in words, for pages, desks and papers alike."""

from decimal import Decimal
from typing import Protocol

from thidua.contracts.pass_fail import PASSED, is_pass_fail_limit
from thidua.words.targets import describe_counted_years
lazy from services.reporting.read_models.pledge.counted_results import CountedResult
lazy from services.reporting.read_models.pledge.pledge_queries import PledgeTarget


class Target(Protocol):
    """A target as an event or the read model has it."""

    @property
    def sense(self) -> str: ...

    @property
    def value(self) -> Decimal | str: ...

    @property
    def measure(self) -> str: ...

    @property
    def years(self) -> str: ...


class _Language(Protocol):
    """What the wording needs of a formatter."""

    def t(self, vietnamese: str, english: str) -> str: ...

    def year(self, year: int) -> str: ...

    def label(self, kind: str, code: str | None) -> str: ...

    def number(self, raw: str | int | None) -> str: ...

    def pass_or_fail(self, result: Decimal | str) -> str: ...


class TargetWording:
    """The wording of the targets of a pledge that lasts *until* a year, or only for its own if that is ``None``."""

    def __init__(self, formatter: _Language, until: int | None) -> None:
        self._formatter = formatter
        self._until = until

    def target(self, target: Target, value: str | None = None) -> str:
        """Return a target, such as ``ít nhất 80%``, with the years that count. *value* replaces its present one."""
        limit = self.limit(target, Decimal(value or target.value))
        if years := self.counted_years(target.years):
            return f"{limit} ({years})"
        return limit

    def counted_years(self, years: str) -> str:
        """Return which years' results count, or nothing if each year is judged by itself."""
        if self._until is None:
            return ""
        words = describe_counted_years(years, self._formatter.year(self._until))
        if words is None:
            return ""
        return self._formatter.t(words.vi, words.en)

    def result(self, target: PledgeTarget, result: CountedResult, *, measure: bool = False) -> str:
        """Return a year's result, followed by the sum if that is what counts."""
        formatter = self._formatter
        if target.is_pass_fail:
            text = formatter.pass_or_fail(result.value)
            if result.value < PASSED <= result.counted:
                return f"{text} ({formatter.t('đã đạt ở năm trước', 'passed in an earlier year')})"
            return text
        text = formatter.number(str(result.value))
        if measure:
            text = _with_measure(text, target.measure)
        if target.years != "sum" or self._until is None:
            return text
        total = formatter.number(str(result.counted))
        return f"{text} ({formatter.t('lũy kế', 'in all years so far')} {total})"

    def share_on_target(self, target: PledgeTarget, met: int, reported: int) -> str:
        """Return how many of the units that reported have met a target."""
        if target.ahead:
            return f"{met}/{reported} ({self._formatter.t('chưa đến hạn', 'not due yet')})"
        return f"{met}/{reported}"

    def limit(self, target: Target, value: Decimal) -> str:
        """Return a target at *value*, without the years that count."""
        formatter = self._formatter
        if is_pass_fail_limit(target.sense, value, target.measure):
            return formatter.pass_or_fail(value)
        comparison = formatter.label("sense", target.sense)
        if value < 0:
            comparison = {
                "at-least": formatter.t("giảm không quá", "a fall of at most"),
                "at-most": formatter.t("giảm ít nhất", "a fall of at least"),
            }[target.sense]
        return f"{comparison} {_with_measure(formatter.number(str(abs(value))), target.measure)}"


def _with_measure(number: str, measure: str) -> str:
    if measure == "%":
        return f"{number}{measure}"
    return f"{number} {measure}"
