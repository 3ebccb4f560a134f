"""What a refusal states in English or in words of the wire is read in Vietnamese, and nobody's own text is translated."""

import json
import re
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from typing import get_args, get_type_hints

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pydantic import BaseModel, ValidationError

from services.ballots.domain.conference.meeting import Conference
from services.ballots.domain.voting.ballot import Ballot
from thidua.client.evidence import DownloadStatement, UploadStatement
from thidua.client.receipts import ReceiptClaims
from thidua.clock import parse_rfc3339
from thidua.contracts.ballots import Mode, Office
from thidua.contracts.base import Role
from thidua.contracts.envelope import Envelope
from thidua.contracts.registry import CONTRACTS
from thidua.contracts.rulebook import Rule
from thidua.contracts.units import PointsAdjusted, ReportSubmitted
from thidua.deciding.registry import Key, Officer
from thidua.errors import MalformedError
from thidua.refusals import CATALOGUE, Code, problem
from thidua.refusals.fact_phrases import GAP, PHRASES, Shape
from thidua.refusals.fact_steps import BY_FACT, STEPS, Phrase
from thidua.refusals.fact_words import translate_fact
from thidua.signing.strict_json import parse_payload

KEPT = [
    line.split("\t")
    for line in (Path(__file__).parent / "kept_facts.tsv").read_text(encoding="utf-8").splitlines()
]
"""Facts that stand in logs since the first release, with their words: the fact's name, text, Vietnamese, English."""
EXAMPLES = {
    "n": "7", "m": "7", "day": "2021-01-15", "moment": "2021-01-15T08:00:00Z", "values": "'1.0'", "unit": "LCH", "other": "SLA",
    "year": "2021", "next": "2022", "word": "chair", "fault": "ladder and bands at once", "rule": "registration",
    "event": "slips-issued", "about": "chair", "owner": "/units/LCH", "version": "units/2",
}  # fmt: skip
INNER = {"word", "rule", "event", "owner", "fault", "about"}


def values(owner: type, member: str) -> tuple[str, ...]:
    return get_args(get_type_hints(owner)[member])


VOCABULARIES: dict[str, tuple[str, ...]] = {
    "required": tuple(role.value for role in Role),
    "mode": get_args(Mode),
    "about": get_args(Office),
    "rule": get_args(Rule),
    "kind": (*values(ReportSubmitted, "kind"), *values(PointsAdjusted, "kind")),
    "status": (*values(Key, "status"), *values(Officer, "status")),
    "state": (
        *(f"conference {state}" for state in values(Conference, "state")),
        *(f"box {state}" for state in values(Ballot, "box")),
    ),
    "needed": tuple(name.split(".")[2] for name in CONTRACTS),
}
"""Words that facts have from a closed list, by the fact or the member they stand in."""


def test_what_stands_in_kept_logs_reads_as_it_did() -> None:
    assert len(KEPT) > 700
    told = [(fact, text, *(translate_fact(fact, text) or ())) for fact, text, *_ in KEPT]
    assert told == [tuple(row) for row in KEPT]


def test_a_phrase_is_written_and_read_by_the_same_row() -> None:
    text = Phrase.RANKING_VERSION_NOT_APPROVED(3)

    assert text == "ranking 3 not approved"
    assert translate_fact("state", text) == ("bảng xếp hạng bản 3 chưa được thông qua", text)
    assert json.dumps([Shape.NO_JSON, text]) == '["no JSON", "ranking 3 not approved"]'


def test_all_words_are_composed() -> None:
    said_by_us = [text for row in (*PHRASES, *STEPS, *BY_FACT) for text in row]
    assert [text for text in said_by_us if not unicodedata.is_normalized("NFC", text)] == []


def test_no_phrase_is_hidden_behind_a_wider_one() -> None:
    def filled(template: str) -> str:
        return GAP.sub(lambda gap: EXAMPLES.get(gap[1], "x"), template)

    def in_vietnamese(gap: re.Match[str]) -> str:
        words = translate_fact(gap[1], filled(gap[0])) if gap[1] in INNER else None
        return words.vi if words else filled(gap[0])

    for text, vi, *_ in (*PHRASES, *STEPS):
        if GAP.search(text):
            words = translate_fact("", filled(text))
            own = GAP.sub(in_vietnamese, vi).replace("{{", "{").replace("}}", "}")
            assert (text, words and words.vi) == (text, own)


def test_every_word_of_the_wire_that_a_fact_may_hold_is_known() -> None:
    unknown = {
        (fact, word)
        for fact, words in VOCABULARIES.items()
        for word in words
        if translate_fact(fact, word) is None
    }
    assert unknown == set()


GOOD = "2021-01-15T08:00:00+07:00"
BAD: tuple[object, ...] = (None, True, -1, 2**70, 1.5, "", "x", "9" * 400, GOOD, [], {}, {"x": 1})


def faults(model: type[BaseModel]) -> Iterator[tuple[str, object]]:
    """What pydantic may say of *model* in JSON, and what it found there."""
    for document in ({name: bad} for name in (*model.model_fields, "stranger") for bad in BAD):
        try:
            model.model_validate_json(json.dumps(document))
        except ValidationError as error:
            for each in error.errors(include_url=False, include_context=False):
                yield each["msg"], each["input"]


@pytest.mark.parametrize("model", [Envelope, ReceiptClaims, UploadStatement, DownloadStatement])
def test_what_pydantic_finds_in_a_message_is_said_in_vietnamese(model: type[BaseModel]) -> None:
    told = list(faults(model))
    assert len(told) > 20
    assert {text for text, _ in told if translate_fact("expected", text) is None} == set()
    kinds = {type(found).__name__ for _, found in told}
    assert {kind for kind in kinds if translate_fact("given", kind) is None} == set()


@pytest.mark.parametrize(
    "raw",
    [
        "", "{", '{"a"', '{"a":', '{"a":1', '{"a":1,}', '{"a":[1,]}', "{1}", '{"a":1}}', '{"a',
        '{"a":"\n"}', r'{"a":"\x"}', r'{"a":"\u12"}', "[1 2]", '{"a":nul}', "\ufeff{}",
    ],
)  # fmt: skip
def test_what_is_wrong_with_json_is_said_in_vietnamese(raw: str) -> None:
    with pytest.raises(MalformedError) as caught:
        parse_payload(raw.encode())

    words = translate_fact("given", caught.value.given)
    assert words is not None, caught.value.given
    assert "ở ký tự thứ" in words.vi


@pytest.mark.parametrize("text", ["yesterday", "0001-01-01T00:00:00+07:00", "2021-01-15"])
def test_what_is_wrong_with_a_moment_is_said_in_vietnamese(text: str) -> None:
    with pytest.raises(ValueError, match="a time") as caught:
        parse_rfc3339(text)

    assert translate_fact("expected", str(caught.value)) is not None


@given(
    st.text(max_size=60),
    st.sampled_from(sorted({name for row in CATALOGUE.values() for name in row.facts})),
)
def test_what_a_stranger_sent_in_quotation_marks_is_never_put_into_words(
    text: str, fact: str
) -> None:
    assert text == "" or translate_fact(fact, ascii(text)) is None


@given(
    st.sampled_from([row for row in (*PHRASES, *STEPS) if GAP.search(row[0])]),
    st.text(alphabet="{}() no member LCH:<=7", min_size=1, max_size=190),
)
def test_no_text_makes_a_phrase_fail_or_take_long(row: tuple[str, ...], text: str) -> None:
    words = translate_fact("given", GAP.sub(lambda _: text, row[0]))

    assert words is None or (words.vi and words.en)


def test_a_name_is_never_put_into_words() -> None:
    words = CATALOGUE[Code.NOT_FOUND].words({"given": "paper"})

    assert (words.detail_vi, words.detail_en) == ("Không có “paper”.", "There is no “paper”.")


def test_what_stands_on_the_wire_stays_as_the_judge_said_it() -> None:
    facts = {"state": "box none", "needed": "box-sealed"}

    told = problem(Code.STATE_FORBIDS, facts)

    assert told["facts"] == facts
    assert told["detail_vi"] == (
        "Hiện nay: hòm phiếu chưa niêm phong. "
        "Việc này chỉ thực hiện được với điều kiện: niêm phong hòm phiếu."
    )
    assert told["detail_en"] == (
        "Current state: the box is not sealed. Required condition: box sealed."
    )


def test_names_inside_a_phrase_are_called_as_where_it_is_read() -> None:
    called = {"LCH": "Sở VHTTDL Lai Châu", "2021-03-01": "01/03/2021"}

    words = CATALOGUE[Code.ALREADY_DONE].words(
        {"what": "name of LCH from 2021-03-01"}, lambda text: called.get(text, text)
    )

    assert words.detail_vi == "Đã có: tên của Sở VHTTDL Lai Châu từ ngày 01/03/2021."


@pytest.mark.parametrize(
    ("code", "facts", "told"),
    [
        (
            Code.BOARD_INVALID,
            {"needed": "nominees outside the counting board", "given": "LCH"},
            "Chưa đúng: đơn vị được đề cử có người trong ban kiểm phiếu.",
        ),
        (
            Code.EXCLUSIVE_TITLE,
            {"unit": "LCH", "title": "co", "holds": "bang-khen"},
            "“LCH” đã có “bang-khen”, nên không nhận thêm “co” trong cùng năm.",
        ),
        (
            Code.ROLE_REQUIRED,
            {"required": ["chair", "deputy"], "held": []},
            "Bên được gửi việc này: Cụm trưởng, Cụm phó. Vai trò của bên đã gửi: không vai trò nào.",
        ),
    ],
)
def test_no_reader_sees_a_dash_for_a_fact_of_another_name_or_an_empty_list(
    code: Code, facts: dict[str, object], told: str
) -> None:
    assert CATALOGUE[code].words(facts).detail_vi == told
