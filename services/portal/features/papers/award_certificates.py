"""The certificates of the awards and commendations that a cycle's log records as decided."""

from collections.abc import Iterator
from typing import NamedTuple

from services.portal.features.commendations.documents import commended_person
from services.portal.papers.certificates import Certificate
from services.portal.papers.dates import to_day
from services.portal.papers.legal_bases import decision_number
from services.portal.papers.letterheads import issuing_place
from services.portal.papers.signatures import issuer_signer
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.commendations import Commendation, list_commendations
from services.reporting.read_models.log.corrections import items_in_order
from services.reporting.read_models.year.cycles import all_cycles
from thidua.contracts import ballots as b
from thidua.contracts.commendations import CommendationDecided
from thidua_server.rules.body_names import DOTS, SHORT_BLANK
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.engine.snapshot import ReadSnapshot


class Conferred(NamedTuple):
    """An award that a decision conferred. *commendation* is ``None`` for a yearly award."""

    title: str
    unit: str
    decision: str
    decided_on: str
    is_in_force: bool
    commendation: Commendation | None = None

    @property
    def key(self) -> str:
        """The award's name in an address."""
        code = f"/{self.commendation.commendation}" if self.commendation else ""
        return f"{self.title}/{self.unit}{code}"


def conferred_awards(read: ReadSnapshot, cycle: str) -> Iterator[Conferred]:
    """Yield a cycle's yearly awards and then its commendations, each in the order of their proposals."""
    rows: list[Award | Commendation] = [*read_awards(read, cycle).rows]
    for one in rows + list_commendations(read, cycle)[::-1]:
        if one.award and one.decision and one.decided_on:
            ad_hoc = one if isinstance(one, Commendation) else None
            yield Conferred(
                one.award, one.unit, one.decision, one.decided_on, one.state == "decided", ad_hoc
            )


def award_certificates(data: DocumentData, which: str) -> list[Certificate]:
    """Return the certificates of the awards in force; *which* is an award's key, a title's code, or empty for all."""
    serials = _serials(data)
    return [
        _certificate(
            data,
            one,
            serials[
                data.cycle,
                one.unit,
                one.commendation.commendation if one.commendation else "",
                "" if one.commendation else one.title,
            ],
        )
        for one in conferred_awards(data.read, data.cycle)
        if one.is_in_force and which in ("", one.title, one.key)
    ]


def _serials(data: DocumentData) -> dict[tuple[str, str, str, str], int]:
    """
    Return the numbers in the authority's register of the year, by cycle, unit, and commendation or title.

    They follow the order in which the awards were first entered, which no correction, withdrawal or later
    decision changes.
    """
    cycles = {
        c.cycle for c in all_cycles(data.read, authority=data.authority) if c.year == data.year
    }
    conferring = (b.AwardDecidedV2, b.AwardDowngraded, CommendationDecided)
    serials: dict[tuple[str, str, str, str], int] = {}
    for cycle, item in items_in_order(data.read, cycles, conferring):
        named: dict[str, str] = dict(pair.split("=") for pair in item.split(" ")[1:])
        key = (
            cycle,
            named["unit"],
            named.get("commendation", ""),
            named.get("to", named.get("award", "")),
        )
        serials.setdefault(key, len(serials) + 1)
    return serials


def _certificate(data: DocumentData, one: Conferred, serial: int) -> Certificate:
    data = data.as_of_date(one.decided_on)
    titles = data.regulation.titles if data.regulation else ()
    is_title = any(title.code == one.title and title.kind == "title" for title in titles)
    name, body = (
        data.formatter.title_or_office_name(one.title),
        data.other_awarding_body(one.title),
    )
    signer = issuer_signer(data, body)
    recipient, belongs_to = data.unit_full_name(one.unit), data.cluster_name
    if ad_hoc := one.commendation:
        achievement = ad_hoc.achieved
        if ad_hoc.who == "individual":
            belongs_to = f"{ad_hoc.name_vi}, {recipient}"
            recipient = commended_person(data, ad_hoc)
        elif ad_hoc.who == "division":
            recipient, belongs_to = ad_hoc.name_vi, recipient
    else:
        achievement = data.details.line(
            f"thanh-tich/{data.cluster}",
            "Thành tích ghi trên bằng, giấy",
            assumed=f"Đã có thành tích xuất sắc trong phong trào thi đua năm {data.year_label}",
        )
    return Certificate(
        issuer=signer.issuer,
        # The line above already says whose "Bằng khen" it is.
        award=name if is_title else name.partition(" của ")[0],
        is_title=is_title,
        recipient=recipient,
        belongs_to=belongs_to,
        achievement=achievement,
        decision_number=decision_number(one.decision) or SHORT_BLANK,
        decided_on=to_day(one.decided_on),
        place=issuing_place(data, body),
        signer_title="\n".join(signer.roles),
        signer_name=signer.name or DOTS,
        serial=serial,
    )
