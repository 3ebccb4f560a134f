"""A paper's text is confirmed only if it equals the paper that the log alone gives."""

import io
import json
import shlex
import shutil

import pytest
from docx import Document
from PIL import Image
from typer.testing import CliRunner

from services.portal.papers.certificates import Printing, calibration_file
from services.portal.papers.details import Details
from tests.audit.commands import APP
from tests.audit.held_papers import download, edited, with_part
from tests.audit.reports import audit
from tests.support.bad_disk import make_unreadable
from thidua.audit.paper_files import read_papers
from thidua.audit.verified_archive import hold
from thidua.cli.app import app
from thidua.excel.container import MAX_FILE, unpacked
from thidua.tlog.key_fingerprint import key_fingerprint

BODY = "word/document.xml"
PICTURE = "word/media/image1.png"


@pytest.fixture(scope="module")
def archive(sealed_year):
    return hold(sealed_year.folder, sealed_year.policy)


@pytest.fixture(scope="module")
def ranking(archive, tmp_path_factory):
    """The ranking as a Word file and as a workbook."""
    return download(archive, "xep-hang", tmp_path_factory.mktemp("ranking"))


def run(archive, *options):
    words = ["verify", archive.folder, "--fingerprint", key_fingerprint(archive.policy), *options]
    return CliRunner().invoke(app, list(map(str, words)), catch_exceptions=False)


def check(archive, *papers, option="--paper"):
    result = run(archive, "--json", *(f"{option}={paper}" for paper in papers))
    found = json.loads(result.stdout)["papers"]
    return result.exit_code, [(paper["state"], paper["text_confirmed"]) for paper in found]


def test_every_paper_of_the_year_is_confirmed_under_any_name(archive, tmp_path):
    papers = download(archive, None, tmp_path)
    for number, path in enumerate(papers):
        path.rename(path.with_stem(f"văn bản {number}"))
    assert check(archive, tmp_path) == (0, [("continued", True)] * len(papers))


def test_a_changed_figure_under_a_genuine_checkpoint_is_never_confirmed(archive, ranking):
    word, workbook = ranking
    forged = [
        edited(word, "figure", BODY, "98,5", "99,5"),
        edited(word, "hidden", BODY, "</w:rPr><w:t>98,5", "<w:vanish/></w:rPr><w:t>98,5"),
        edited(workbook, "figure", "xl/worksheets/sheet1.xml", "<v>98.5<", "<v>99.5<"),
        edited(workbook, "format", "xl/styles.xml", 'formatCode="0.0"', 'formatCode="\\9\\9"'),
    ]
    assert check(archive, *forged, archive.checkpoint.text) == (9, [("continued", False)] * 5)


def test_a_file_that_resembles_no_paper_does_not_pass_on_its_checkpoint(archive, ranking):
    other = Document()
    other.add_paragraph("Tặng Cờ thi đua cho một đơn vị khác.")
    saved = io.BytesIO()
    other.save(saved)
    forged = with_part(ranking[0], "rewritten", BODY, unpacked(saved.getvalue())[BODY])

    result = run(archive, "--paper", forged)

    assert result.exit_code == 9
    assert "These files resemble NO paper of the log: rewritten.docx" in result.stdout
    assert run(archive, "--paper", forged, "--strict").exit_code == 4


def test_typed_details_stay_unconfirmed(archive, tmp_path):
    asked = Details()
    download(archive, "to-trinh", tmp_path / "blank", details=asked)
    typed = Details({key: "20/11/2020" for key in asked.blanks if key.endswith("/ngay")})
    papers = download(archive, "to-trinh", tmp_path / "filled", details=typed)
    assert check(archive, *papers) == (0, [("continued", False)] * 2)


@pytest.mark.parametrize("suffix", [".doc", ".odt", ".pdf"])
def test_a_document_that_cannot_be_read_does_not_pass_beside_an_honest_one(
    archive, ranking, tmp_path, suffix
):
    (tmp_path / "honest.docx").write_bytes(ranking[0].read_bytes())
    (tmp_path / f"forged{suffix}").write_bytes(b"\xd0\xcf\x11\xe0 another winner")

    result = run(archive, "--paper", tmp_path)

    assert result.exit_code == 9
    assert f"forged{suffix}" in result.stdout


@pytest.mark.parametrize(
    ("blank", "text", "code"),
    [
        ("ky", "Triệu Văn An", 0),
        ("dia-danh", "Lai Châu", 0),
        ("ky", "Sơn La", 9),
        ("dia-danh", "Lai Châu xếp thứ nhất", 9),
        ("ky", "Thưởng 50.000.000 đồng", 9),
    ],
)
def test_a_result_in_a_blank_is_a_difference(archive, tmp_path, blank, text, code):
    asked = Details()
    download(archive, "xep-hang", tmp_path / "blank", details=asked)
    typed = Details({next(key for key in asked.blanks if blank in key): text})
    word, _ = download(archive, "xep-hang", tmp_path / "filled", details=typed)

    result = run(archive, "--paper", word)

    assert result.exit_code == code
    assert ("The log's results, to compare" in result.stdout) == bool(code)


def test_a_code_alone_does_not_pass_and_is_shown_beside_the_logs_figures(archive):
    result = run(archive, "--paper", archive.checkpoint.text)

    assert result.exit_code == 9
    assert "Compare each name, score, rank" in result.stdout
    assert "98.5" in result.stdout.partition("The log's results, to compare")[2]


def test_the_differing_row_is_shown_with_a_command_that_rebuilds_the_paper(
    archive, ranking, tmp_path, monkeypatch
):
    monkeypatch.setenv("THIDUA_LANGUAGE", "en")
    monkeypatch.chdir(tmp_path)
    printed = run(archive, "--paper", edited(ranking[0], "row", BODY, "98,5", "99,5")).stdout
    lines = dict(line.strip().partition(": ")[::2] for line in printed.splitlines())
    assert printed.startswith("These papers DIFFER from the log: row.docx.")
    assert "Passed" not in lines
    assert lines["The paper has"] == lines["The rebuilt one has"].replace("98,5", "99,5", 1)
    command = shlex.split(lines["Rebuild it from the log to compare"])
    assert CliRunner().invoke(APP, command[1:]).exit_code == 0
    assert next(tmp_path.rglob("*.docx")).read_bytes() == ranking[0].read_bytes()


def test_a_paper_given_as_an_attachment_passes_only_if_it_is_confirmed(archive, ranking):
    assert check(archive, *ranking, option="--file") == (0, [("continued", True)] * 2)
    forged = edited(ranking[0], "attached", BODY, "98,5", "99,5")
    assert check(archive, forged, option="--file") == (9, [("continued", False)])


def test_only_the_products_own_files_are_spared_the_verdict_changed(archive, ranking, tmp_path):
    certificate = tmp_path / "giay-khen.docx"
    certificate.write_bytes(calibration_file(Printing()))
    unsealed = with_part(ranking[0], "unsealed", PICTURE, b"")
    assert check(archive, certificate, unsealed, option="--file") == (
        9,
        [("unreadable", False)] * 2,
    )
    Document().save(tmp_path / "other.docx")
    assert check(archive, tmp_path / "other.docx", option="--file") == (4, [])


@pytest.mark.parametrize("words", ["Điểm niêm của", "Mã xác nhận của sổ"], ids=["0.1.0", "0.2.0"])
def test_the_printed_checkpoint_of_the_first_releases_is_compared(archive, tmp_path, words):
    short = archive.checkpoint.short
    for number, printed in enumerate([short, f"{archive.size} ·{' 0000' * 5}"]):
        document = Document()
        footer = document.sections[0].footer
        footer.add_paragraph(f"{words} {archive.checkpoint.origin}: {printed}")
        document.save(tmp_path / f"{number}.docx")
    assert check(archive, tmp_path) == (4, [("continued", False), ("disagrees", False)])


def test_a_file_beyond_the_limits_or_without_one_checkpoint_gives_no_conclusion(
    archive, ranking, tmp_path
):
    word = ranking[0]
    earlier = download(archive, "xep-hang", tmp_path, archive.size - 1)[0]
    huge = Image.new("1", (4100, 4100), 1)
    huge.paste(Image.open(io.BytesIO(unpacked(word.read_bytes())[PICTURE])))
    huge.save(tmp_path / "huge.png")
    (tmp_path / "cut.docx").write_bytes(word.read_bytes()[:2000])
    (tmp_path / "empty").mkdir()
    unusable = [
        with_part(word, "large", "padding", bytes(MAX_FILE)),
        with_part(word, "pixels", PICTURE, (tmp_path / "huge.png").read_bytes()),
        with_part(word, "two", "word/media/image2.png", unpacked(earlier.read_bytes())[PICTURE]),
        with_part(word, "entities", BODY, b'<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'),
        *(tmp_path / name for name in ("cut.docx", "empty", "missing.docx")),
    ]
    assert check(archive, *unusable) == (9, [("unreadable", False)] * len(unusable))


def test_a_picture_that_an_office_added_does_not_hide_the_checkpoint(archive, ranking):
    [paper] = read_papers([with_part(ranking[0], "seal", "word/media/seal.emf", b"\1\0\0\0")])
    assert paper.checkpoint.root == archive.checkpoint.root


def test_a_paper_moved_to_another_year_is_still_compared(archive, ranking):
    body = unpacked(ranking[0].read_bytes())[BODY].replace(b"2020", b"2021")
    result = run(archive, "--json", "--paper", with_part(ranking[0], "year", BODY, body))
    assert json.loads(result.stdout)["papers"][0]["comparison"] == "different"


@pytest.mark.parametrize("broken", ["sub", "sub/khac.docx"])
def test_a_folder_does_not_pass_with_something_that_could_not_be_opened(
    archive, ranking, tmp_path, monkeypatch, broken
):
    held = tmp_path / "held"
    (held / "sub").mkdir(parents=True)
    shutil.copy(ranking[0], held)
    shutil.copy(ranking[0], held / "sub" / "khac.docx")
    assert audit(archive, tmp_path / "out", evidence=held).exit_code == 0

    make_unreadable(monkeypatch, held / broken)

    code, papers = check(archive, held)
    assert (code, papers.count(("unreadable", False))) == (9, 1)
    assert ("continued", True) in papers
    report = audit(archive, tmp_path / "out", evidence=held)
    assert report.exit_code == 9
    assert broken in report.path.read_text()
    for option in ("--file", "--receipts"):
        done = run(archive, option, held)
        assert done.exit_code == 9
        assert f"{held / broken}: " in done.stderr
        assert "Input/output error" in done.stderr


def test_a_folder_does_not_pass_with_a_link_to_a_folder_that_was_not_read(
    archive, ranking, tmp_path
):
    held = tmp_path / "held"
    held.mkdir()
    shutil.copy(ranking[0], held)
    (tmp_path / "others").mkdir()
    (held / "others").symlink_to(tmp_path / "others")

    code, papers = check(archive, held)
    assert (code, papers.count(("unreadable", False))) == (9, 1)
