"""An English noun agrees with the number before it."""

import re
from collections import defaultdict

from thidua.contracts import CONTRACTS
from thidua.refusals import CATALOGUE, Code
from thidua.words.events import EVENTS
from thidua.words.plurals import format_sentence


def test_no_sentence_of_the_timeline_has_a_plural_after_one():
    sentences = []
    for kind, words in EVENTS.items():
        fields = CONTRACTS[kind].data.model_fields
        ones = {name: "1" for name, field in fields.items() if field.annotation is int}
        sentences.append(format_sentence(words.en, defaultdict(str, ones)))

    assert any("(1 vote)" in sentence for sentence in sentences)
    assert [x for x in sentences if re.search(r"\b1 (?!was|is|has|remains)[a-z]+s\b", x)] == []


def test_a_refusal_counts_one_second():
    assert "in 1 second." in CATALOGUE[Code.BUSY].words({"seconds": 1}).fix_en


def test_other_numbers_and_the_users_text_stay_as_they_are():
    values = {"n": "21", "m": "1", "reason": "Team 1 votes {m} votes"}
    sentence = format_sentence("{n} votes, {m} places are open: {reason}", values)
    assert sentence == "21 votes, 1 place is open: Team 1 votes {m} votes"
