"""The line that asks for a key: it survives a message, holds for one log, and changes its check code with whatever is exchanged."""

import re

import pytest

from thidua.client.key_request import KeyRequest, KeyRequestError
from thidua.signing import Algorithm, SigningKey

ORIGIN = "so.example.vn/p0"
KEY, OTHER = (SigningKey.generate(Algorithm.ES256) for _ in range(2))


def asked(key: SigningKey = KEY, **changed: str) -> KeyRequest:
    told = {"owner": "/units/LCA", "kid": "LCA/van-thu", "use": "sign"} | changed
    return KeyRequest.of(key, origin=ORIGIN, **told)


def test_a_line_is_read_back_however_a_message_has_broken_it() -> None:
    request = asked()

    assert KeyRequest.read(request.line, ORIGIN) == request
    assert KeyRequest.read("\n " + request.line.replace(" ", " \r\n ") + "\n", ORIGIN) == request


@pytest.mark.parametrize("text", ["", "xin chào", "thidua-key-1", "thidua-key-2 a b c d e f g"])
def test_another_text_is_said_to_be_none(text: str) -> None:
    with pytest.raises(KeyRequestError, match="thidua-key-1"):
        KeyRequest.read(text, ORIGIN)


def test_a_line_for_another_log_or_with_another_key_in_it_is_refused() -> None:
    line, other = asked().line, asked(OTHER).line
    with pytest.raises(KeyRequestError, match=r"so\.khac\.vn"):
        KeyRequest.read(line, "so.khac.vn/p0")
    exchanged = line.replace(line.split()[-2], other.split()[-2])
    with pytest.raises(KeyRequestError, match="signed by the key itself"):
        KeyRequest.read(exchanged, ORIGIN)
    with pytest.raises(KeyRequestError, match="use"):
        KeyRequest.read(line.replace(" sign ", " vote "), ORIGIN)


def test_the_check_code_is_twelve_letters_that_change_with_key_owner_name_and_use() -> None:
    requests = [
        asked(),
        asked(OTHER),
        asked(owner="/units/HGI"),
        asked(kid="LCA/van-thu-2"),
        asked(use="prepare"),
    ]
    codes = {one.check_code for one in requests}
    assert len(codes) == len(requests)
    assert all(re.fullmatch("[A-HJ-NP-Z]{4}(-[A-HJ-NP-Z]{4}){2}", code) for code in codes)


def test_an_authority_says_it_so_that_every_judge_takes_it_where_it_can() -> None:
    assert asked().data_by("/authorities/BVHTTDL").TYPE.endswith(".v1")
    assert asked(use="prepare").data_by("/authorities/BVHTTDL").TYPE.endswith(".v2")
    assert asked().data_by("/units/LCA").TYPE.endswith(".v2")
