"""Score sheets with one wrong score and much formatting outside their filled cells."""

from tests.shared.excel.workbooks import score_sheet, with_part

_SHEET, _STYLES = "xl/worksheets/sheet1.xml", "xl/styles.xml"


def wrong_score() -> bytes:
    """Return the ordinary form."""
    return score_sheet({0: {"Điểm tự chấm": 99}})


def _inserted(raw: bytes, part: str, before: bytes, xml: bytes) -> bytes:
    def insert(content: bytes) -> bytes:
        assert before in content
        return content.replace(before, xml + before, 1)

    return with_part(raw, part, insert)


def formatted_last_row() -> bytes:
    """Return the form with a formatted cell in Excel's last row."""
    row = b'<row r="1048576"><c r="A1048576" s="1"/></row>'
    return _inserted(wrong_score(), _SHEET, b"</sheetData>", row)


def linked_column() -> bytes:
    """Return the form with a hyperlink over a whole column."""
    link = b'<hyperlinks><hyperlink ref="I4:I1048576" location="A1"/></hyperlinks>'
    return _inserted(wrong_score(), _SHEET, b"<pageMargins", link)


def unused_styles(count: int = 20_000) -> bytes:
    """Return the form with named styles, cell formats and fonts that no cell uses."""
    raw = wrong_score()
    for end, pattern in (
        (b"</fonts>", b'<font><color rgb="FF%06d"/></font>'),
        (b"</cellStyleXfs>", b'<xf numFmtId="0" fontId="%d" fillId="0" borderId="0"/>'),
        (b"</cellXfs>", b'<xf numFmtId="0" fontId="%d" fillId="0" borderId="0" xfId="0"/>'),
    ):
        raw = _inserted(raw, _STYLES, end, b"".join(pattern % n for n in range(count)))
    names = b"".join(b'<cellStyle name="S%d" xfId="%d"/>' % (n, n) for n in range(1, count))
    return _inserted(raw, _STYLES, b"</cellStyles>", names)


def formatted_rows(count: int = 29_000, last: bytes = b"") -> bytes:
    """Return the form with empty formatted rows below the table, followed by the row *last*."""
    rows = b"".join(
        b'<row r="%d">%b</row>' % (n, b'<c s="1"/>' * 10) for n in range(100, 100 + count)
    )
    return _inserted(wrong_score(), _SHEET, b"</sheetData>", rows + last)
