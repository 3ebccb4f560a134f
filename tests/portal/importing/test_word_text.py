"""The text of a Word cell is what Word shows."""

import pytest

from services.portal.importing.lettering import normalise_grids
from services.portal.importing.word_tables import read_word_tables

SPACES = 'xmlns:w="w" xmlns:m="m"'


def shown(*paragraphs, styles="", numbering="", table=""):
    """Return the text of a cell for each paragraph's content."""
    cells = "".join(f"<w:tc><w:p>{one}</w:p></w:tc>" for one in paragraphs)
    parts = {
        "document": f"<w:tbl><w:tblPr>{table}</w:tblPr><w:tr>{cells}</w:tr></w:tbl>",
        "styles": styles,
        "numbering": numbering,
    }
    files = {f"word/{k}.xml": f"<w:{k} {SPACES}>{v}</w:{k}>".encode() for k, v in parts.items()}
    return list(normalise_grids(read_word_tables(files))[0].rows[0])


def run(text, properties=""):
    return f"<w:r><w:rPr>{properties}</w:rPr><w:t>{text}</w:t></w:r>"


def value(tag, text):
    return f'<w:{tag} w:val="{text}"/>'


def math(tag, **parts):
    def content(text):
        return text if "<" in text else f"<m:r><m:t>{text}</m:t></m:r>"

    return f"<m:{tag}>{''.join(f'<m:{k}>{content(v)}</m:{k}>' for k, v in parts.items())}</m:{tag}>"


def style(name, properties="", base="", kind="paragraph", more=""):
    based = base and value("basedOn", base)
    return f'<w:style w:type="{kind}" w:styleId="{name}">{based}<w:rPr>{properties}</w:rPr>{more}</w:style>'


def styled(name, content):
    return f"<w:pPr>{value('pStyle', name)}</w:pPr>{content}"


@pytest.mark.parametrize(
    ("equation", "text"),
    [
        (math("f", num="2", den="3"), "2/3"),
        ("<m:r><m:t>1</m:t></m:r>" + math("f", num="1", den="2"), "1 1/2"),
        (math("f", num="a+b", den=math("f", num="1", den="2")), "(a+b)/(1/2)"),
        (math("sSup", e="2", sup="3"), "2³"),
        (math("sSubSup", e="x", sub="1", sup="n+1"), "x₁^(n+1)"),
        (math("rad", deg="", e="9"), "√9"),
        (math("d", e="5"), "(5)"),
        (math("nary", sub="1", sup="5", e="2"), "□(1 5 2)"),
        ("<m:r><m:rPr/><w:rPr><w:strike/></w:rPr><m:t>9</m:t></m:r><m:r><m:t>8</m:t></m:r>", "8"),
    ],
)
def test_an_equation_keeps_its_structure(equation, text):
    assert shown(f"<m:oMathPara><m:oMath>{equation}</m:oMath></m:oMathPara>") == [text]


def test_older_equations_and_tick_boxes_do_not_vanish():
    box = "<w:r><w:fldChar><w:ffData><w:checkBox>{}</w:checkBox></w:ffData></w:fldChar></w:r>"
    assert shown(
        run("≥") + r"<w:r><w:instrText>EQ \f(2;3)</w:instrText></w:r>",
        r'<w:fldSimple w:instr="eq \r(4)"/>' + run("5"),
        f'<w:fldSimple w:instr="SUM(ABOVE)">{run("100")}</w:fldSimple>',
        run("1") + "<w:r><w:object/></w:r>",
        box.format(value("default", 0) + "<w:checked/>"),
        box.format(value("default", 0)),
    ) == ["≥ 2/3", "□5", "100", "1□", "☒", "☐"]


def test_a_style_formats_as_the_styles_that_it_is_based_on():
    styles = (
        style("old", "<w:strike/>")
        + style("older", base="old")
        + style("back", value("strike", 0), "older")
        + style("note", value("vertAlign", "superscript"), kind="character")
        + style("mark", base="note", kind="character")
        + style("loop", base="loop")
    )
    assert shown(
        styled("older", run("9") + run("8", value("strike", 0))),
        styled("back", run("7")),
        styled("loop", run("5") + run("1", value("rStyle", "mark"))),
        styles=styles,
    ) == ["8", "7", "5"]


def test_two_styles_that_both_hide_a_run_show_it():
    styles = style("table", "<w:vanish/>", kind="table") + style("also", "<w:vanish/>")
    table = value("tblStyle", "table")
    assert shown(run("9"), styled("also", run("8")), styles=styles, table=table) == ["", "8"]


def test_numbering_comes_through_a_base_style_a_linked_level_and_a_list_style():
    levels = "".join(
        f'<w:lvl w:ilvl="{depth}">{value("pStyle", name)}{value("lvlText", text)}</w:lvl>'
        for depth, (name, text) in enumerate((("h1", "%1."), ("h2", "%1.%2")))
    )
    numbering = (
        f'<w:abstractNum w:abstractNumId="0">{value("styleLink", "list")}{levels}</w:abstractNum>'
        f'<w:abstractNum w:abstractNumId="1">{value("numStyleLink", "list")}</w:abstractNum>'
        f'<w:num w:numId="1">{value("abstractNumId", 1)}</w:num>'
    )
    numbered = f"<w:pPr><w:numPr>{value('numId', 1)}</w:numPr></w:pPr>"
    styles = style("h1", more=numbered) + style("h2", base="h1") + style("own", base="h2")
    assert shown(
        *(styled(name, run("A")) for name in ("h1", "h2", "own")),
        styles=styles,
        numbering=numbering,
    ) == ["1. A", "1.1 A", "1.2 A"]


def test_a_ticked_box_of_a_symbol_font_differs_from_an_empty_one():
    box = '<w:r><w:sym w:font="{}" w:char="{}"/></w:r>'
    signs = [
        ("Wingdings", "F0FE"),
        ("Wingdings", "F0A8"),
        ("Wingdings 2", "F052"),
        ("Wingdings 2", "00A3"),
    ]
    assert shown(*(box.format(*sign) for sign in signs)) == ["☑", "☐", "☑", "☐"]
