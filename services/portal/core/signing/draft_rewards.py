"""The reward that a draft decision states, which follows from the base salary on its date."""

from collections.abc import Iterator
from datetime import date

from services.portal.core.ledger.base_salary import unrecorded_salary
from services.portal.papers.blocks import DraftingInstruction
from services.reporting.read_models.rulebook.rules import salaries
from thidua.clock import local_day
from thidua.deciding.registry import Registry
from thidua.text import display_date
from thidua_server.rules.awards import reward_on, title_for_recipient
lazy from services.portal.papers.document_data import DocumentData


def reward_due(data: DocumentData, code: str, who: str = "unit") -> int | None:
    """Return the reward for a title on the document's date, or ``None`` if the log lacks a figure for it."""
    if data.regulation is None:
        return None
    for title in data.regulation.titles:
        if title.code == code:
            adjusted = title_for_recipient(title, who)
            return reward_on(_registry(data), data.regulation, adjusted, data.document_date)
    return None


def salary_clause(data: DocumentData) -> str:
    """Return the words that name a draft's base salary, which may rise before the signature."""
    salary = _registry(data).salary(data.document_date)
    return f", theo mức lương cơ sở {data.formatter.number(salary)} đồng"


def salary_notices(data: DocumentData) -> Iterator[DraftingInstruction]:
    """Warn of a salary that began after the date that gives the draft's amounts."""
    registry = _registry(data)
    today = local_day(data.latest_entry_time)
    for since, amount in registry.salaries:
        if data.document_date < since <= today and amount != registry.salary(data.document_date):
            yield DraftingInstruction(
                f"Nếu quyết định ký từ ngày {display_date(since)} thì phải tính lại tiền thưởng "
                f"theo mức lương cơ sở {data.formatter.number(amount)} đồng."
            )


def _registry(data: DocumentData) -> Registry:
    """Return the salaries, with the statutory ones that the decision's signature would record."""
    rows = data.read.rows(salaries, authority=data.authority)
    amounts = {date.fromisoformat(row["valid_from"]): row["amount"] for row in rows}
    for day in (data.document_date, local_day(data.latest_entry_time)):
        if missing := unrecorded_salary(amounts.items(), day):
            amounts[missing.statutory.since] = missing.statutory.amount
    return Registry(data.authority, salaries=tuple(sorted(amounts.items())))
