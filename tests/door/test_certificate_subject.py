"""A client certificate's subject, in the forms that proxies give it, of certificates as authorities issue them."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.door.certificate_subject import common_name

OF_NGINX = (
    r"CN=LCA,emailAddress=sovhttdl@laocai.example.vn,serialNumber=0107001234,organizationIdentifier=VATVN-5300100100,"
    r"O=S\E1\BB\9F V\C4\83n h\C3\B3a\, Th\E1\BB\83 thao,1.3.6.1.4.1.99999.1=#0C81C8787878,C=VN"
)
OF_CADDY = (
    "1.2.840.113549.1.9.1=#161b736f76687474646c406c616f6361692e6578616d706c652e766e,2.5.4.97=#0c1056415456,"
    "SERIALNUMBER=0107001234,CN=LCA,O=Sở Văn hóa\\, Thể thao,C=VN"
)


@pytest.mark.parametrize(
    "subject",
    [
        OF_NGINX,
        OF_CADDY,
        OF_CADDY.encode().decode("latin-1"),
        "C = VN, O = Lao Cai, CN = LCA",
        "O=Lao Cai;CN=LCA",
        "C=VN,CN=LCA+UID=MST:5300100100",
        'O="Lao Cai, so 1",CN="LCA"',
        "2.5.4.3=#0c034c4341,C=VN",
        "OID.2.5.4.3=#1303" + b"LCA".hex(),
        "CN=#1e06" + "LCA".encode("utf-16-be").hex(),
        r"CN=L\43A",
        "O=,CN=LCA",
    ],
)
def test_the_code_is_found_among_whatever_an_authority_puts_in(subject: str) -> None:
    assert common_name(subject) == "LCA"


@pytest.mark.parametrize(
    "subject",
    [
        r"O=x\,CN=LCA",
        r"O=x\2CCN=LCA",
        'O="x,CN=LCA"',
        "emailAddress=CN=LCA",
        "2.5.4.97=#0c064f2c434e3d4c",
        "CN=LCA,CN=LCA",
        "CN=LCA+CN=YBA",
        "CN=#0c044c4341",
        "CN=#0c",
        "CN=#02034c4341",
        "CN=#4c4341,CN=LCA",
        "/C=VN/CN=LCA",
        "CN=LCA\\",
        "CN",
        "",
        None,
    ],
)
def test_nothing_else_in_a_subject_passes_for_its_common_name(subject: str | None) -> None:
    assert common_name(subject) is None


@given(st.text(alphabet='CN=LCA,+;"\\#0c3 \u1edf'))
def test_any_text_has_an_answer(subject: str) -> None:
    assert common_name(subject) is None or "=" in subject
