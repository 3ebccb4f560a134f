"""Text files of Notepad, PowerShell and code pages: read as what they say, or named; never garbled."""

import io

import pytest

from thidua.operating_system import write_every_letter
from thidua.text_files import as_utf8, has_lost_letters

TEXT = '{"role_vi": "Trưởng phòng Tổ chức cán bộ"}'


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-32"])
def test_a_text_is_read_in_whichever_unicode_it_was_saved(encoding: str) -> None:
    assert as_utf8(TEXT.encode(encoding)) == TEXT.encode()


def test_a_text_of_big_endian_utf16_is_read() -> None:
    assert as_utf8(b"\xfe\xff" + TEXT.encode("utf-16-be")) == TEXT.encode()


@pytest.mark.parametrize(
    "raw", [b"", b"\xff\xfe\x00", b"\x00\xff", "Hồ".encode("cp1258", "replace")]
)
def test_what_is_no_text_stays_as_it_is(raw: bytes) -> None:
    assert as_utf8(raw) == raw


@pytest.mark.parametrize(
    "text",
    [
        TEXT.encode("ascii", "replace").decode(),
        TEXT.encode("cp1252", "replace").decode("cp1252"),
        "Nguyễn Văn An".encode().decode("cp1252"),
        "Nguyễn Văn An".encode().decode("latin-1"),
        "L\ufffd Th\ufffd M\ufffdy",
    ],
)
def test_letters_lost_on_the_way_are_noticed(text: str) -> None:
    assert has_lost_letters(text)


@pytest.mark.parametrize(
    "text", [TEXT, "Hà", "Lê Quý Đôn", "An", "Có đúng không?", "https://so.example.vn/?trang=1", ""]
)
def test_whole_text_is_not_called_garbled(text: str) -> None:
    assert not has_lost_letters(text)


@pytest.mark.parametrize("page", ["cp1258", "cp1252", "ascii", "utf-8"])
def test_every_letter_is_written_whatever_the_code_page(page: str) -> None:
    raw = io.BytesIO()
    stream = io.TextIOWrapper(raw, encoding=page)

    write_every_letter(stream, None)
    stream.write("đã ghi: Chánh Văn phòng \udcff")
    stream.flush()

    assert raw.getvalue().decode() == "đã ghi: Chánh Văn phòng \\udcff"
