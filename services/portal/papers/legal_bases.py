"""The legal texts that a document cites."""

import re
from datetime import date
from typing import Final

from services.portal.papers.letterheads import body_key
from services.portal.papers.names import slug
from thidua_server.law.in_force import regime
from thidua_server.rules.body_names import is_peoples_committee
lazy from services.portal.papers.document_data import DocumentData

_LEGAL_DOCUMENT_TYPES: Final = {
    "CT": "Chỉ thị",
    "HD": "Hướng dẫn",
    "KH": "Kế hoạch",
    "NĐ": "Nghị định",
    "NQ": "Nghị quyết",
    "QĐ": "Quyết định",
    "TT": "Thông tư",
}
"""The full names of legal document types, by the abbreviation written before a document number."""
_DECISION_NUMBER: Final = re.compile(
    r"""
    (?: ^(?:QĐ|Quyết\ định):?\s+ | \bsố[:\s]\s* | ^ | \s(?=\d\S*/[^\W\d]) )
    ( [^\s:]*\d .*? )
    (?= [,;] | \s+(?:ngày|của|về|v/v)\s | \s+\( | $ )
    """,
    re.IGNORECASE | re.VERBOSE,
)
"""A number stands first, follows the word for a decision or a number, or has a symbol. It ends before the date, issuer or subject."""
_HAS_DATE: Final = re.compile(r"ngày \d|\d/\d\d?/\d{4}")
_PRIME_MINISTER: Final = "Thủ tướng Chính phủ"


def year_legal_bases(data: DocumentData) -> tuple[str, ...]:
    """Return the legal bases of the year: the regulation and the rulebook."""
    sources = (data.regulation, data.rulebook and data.rulebook.rules) if data.cites_rules else ()
    return tuple(dict.fromkeys(_cite(data, each.basis) for each in sources if each))


def authority_legal_bases(data: DocumentData) -> tuple[str, ...]:
    return (_cite(data, data.regulation.basis),) if data.regulation and data.cites_rules else ()


def emulation_law(day: date) -> tuple[str, ...]:
    """Return the law on emulation and its implementing texts that were in force on *day*."""
    in_force = regime(day)
    return in_force.citations if in_force else ("Luật Thi đua, khen thưởng",)


def powers_of(data: DocumentData, issuer: str | None) -> str:
    """Return the text that gives the authority, or another *issuer*, its powers."""
    body, key = issuer or data.authority_name, f"chuc-nang/{body_key(data, issuer)}"
    if is_peoples_committee(body) or body == _PRIME_MINISTER:
        law = f"Luật Tổ chức {'Chính phủ' if body == _PRIME_MINISTER else 'chính quyền địa phương'}"
        return (
            f"{law} {data.details.line(key, f'Ngày của {law} (ngày … tháng … năm …)', '')}".rstrip()
        )
    what = f"quy định chức năng, nhiệm vụ, quyền hạn của {body}"
    typed = data.details.line(key, f"Văn bản {what} (loại, số, ngày, cơ quan ban hành)")
    return f"{expand_legal_reference(typed)} {what}"


def _cite(data: DocumentData, basis: str) -> str:
    """Return a recorded legal basis, followed by the date and subject that the user adds if it has a number alone."""
    cited = expand_legal_reference(basis)
    if _HAS_DATE.search(cited) or "/" not in cited:
        return cited
    label = f"Phần tiếp theo của “Căn cứ {cited}”: ngày, cơ quan ban hành, trích yếu"
    return f"{cited} {data.details.line(f'can-cu/{slug(cited)}', label, '')}".rstrip()


def expand_legal_reference(basis: str) -> str:
    """Expand the document type in a legal reference, such as ``TT 07/2019`` to ``Thông tư số 07/2019``."""
    kind, _, number = basis.partition(" ")
    return (
        f"{_LEGAL_DOCUMENT_TYPES[kind]} số {number}"
        if kind in _LEGAL_DOCUMENT_TYPES and number[:1].isdigit()
        else basis
    )


def decision_number(decision: str) -> str:
    """Return the number in a reference to a decision, such as ``QĐ 77/QĐ-UBND ngày 20/01/2025``, or nothing if it has none."""
    if found := _DECISION_NUMBER.search(decision):
        return found[1]
    return ""
