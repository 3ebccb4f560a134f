"""A refusal reaches a clerk in her own words: names for codes, and numbers as she writes them."""

import re

import pytest
from pydantic import BaseModel

from services.portal.core.rendering.formatting import Formatter
from thidua.refusals import CATALOGUE, Code
from thidua.refusals.fact_phrases import GAP
from thidua.refusals.fact_steps import Phrase
from thidua.words import fields
from thidua.words.codes import WORDS


class Item(BaseModel):
    code: str
    name_vi: str


class Rules(BaseModel):
    items: tuple[Item, ...]


RULES = Rules(
    items=(Item(code="bang-khen-tinh", name_vi="Bằng khen"), Item(code="1.10", name_vi="Thu chi"))
)
MADE_CODES = sorted(
    {
        f"{words.made}-1"
        for table in vars(fields).values()
        if isinstance(table, dict)
        for words in table.values()
        if getattr(words, "made", "")
    }
)
CODES = ["bang-khen-tinh", "muc-thuong-1", "phieu-1", *MADE_CODES, "half_year_report"]
QUANTITIES = {"n", "m", "low", "high", "total", "minimum"}
NAMES = {"name", "title", "about", "ballot", "conference", "team", "criterion", "strange"}


def explained(code, facts, language="vi"):
    problem = {"code": code, "facts": facts}
    words = Formatter(language).explain_refusal(problem, None, [RULES])
    return " ".join(words[part] for part in ("title", "detail", "fix"))


@pytest.mark.parametrize("language", ["vi", "en"])
def test_no_refusal_of_the_catalogue_shows_a_code(language):
    assert len(MADE_CODES) > 5
    for code, refusal in CATALOGUE.items():
        for given in (*CODES, "bang-khen-tinh AA", CODES[:3]):
            text = explained(code, dict.fromkeys(refusal.facts, given), language)
            assert not [
                one for one in (*CODES, *WORDS["deadline"]) if one in text and not one.isalpha()
            ], text


def test_no_phrase_shows_a_code_or_a_decimal_point():
    phrases = [
        phrase
        for phrase in Phrase
        if (gaps := set(GAP.findall(phrase))) and gaps <= QUANTITIES | NAMES | {"unit"}
    ]
    assert len(phrases) > 50
    for phrase in phrases:
        for code in CODES:
            values = {"unit": "AA"} | dict.fromkeys(QUANTITIES, "50.0")
            fact = phrase(*(values.get(gap, code) for gap in GAP.findall(phrase)))
            text = explained(Code.RULEBOOK_INVALID, {"fault": fact})
            assert code not in text, text
            assert "50.0" not in text, text


def test_no_rule_shows_an_amount_with_a_decimal_point():
    for code, refusal in CATALOGUE.items():
        if refusal.stage == "rule":
            amounts = {"min", "max", "step", "given", "expected"}
            text = explained(code, dict.fromkeys(amounts, "50.50"))
            assert "50.5" not in re.sub("“.*?”", "", text), text


@pytest.mark.parametrize(
    ("code", "facts", "shown"),
    [
        (Code.CRITERION_OUT_OF_RANGE, {"criterion": "1.10", "min": "0", "max": "50.0", "given": "50.50"}, "tiêu chí 1.10 phải từ 0 đến 50; nhận được 50,5."),
        (Code.REWARD_MISMATCH, {"expected": 1400000, "given": 0}, "là 1.400.000 đồng; nhận được 0 đồng"),
        (Code.QUOTA_EXCEEDED, {"title": "bang-khen-tinh", "max": 2, "given": 3}, "“Bằng khen”: tối đa 2"),
        (Code.RULEBOOK_INVALID, {"fault": Phrase.HAS_ORGANISATION("K1", 2025)}, "từ năm 2025"),
    ],
)  # fmt: skip
def test_amounts_are_written_in_vietnamese_but_criteria_and_years_stay(code, facts, shown):
    assert shown in explained(code, facts)
