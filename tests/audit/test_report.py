"""One call or command leads from an address and a fingerprint to a report that can be filed."""

import io
from dataclasses import replace

import pytest
from PIL import Image
from typer.testing import CliRunner

import thidua
from services.portal.papers.certificates import Printing, calibration_file
from services.portal.papers.details import Details
from tests.audit.changed_years import archive_of, changed, first, until, withdrawal
from tests.audit.held_papers import download, edited
from tests.audit.reports import audit, parts
from tests.audit.served_archive import site
from thidua.audit.verified_archive import hold
from thidua.cli.app import app
from thidua.contracts import ballots as b
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.excel.container import unpacked
from thidua.tlog.key_fingerprint import LOG_KEY, key_fingerprint, write_log_key
from thidua.tlog.notes import unsigned

REASON = "Số liệu <script>chưa</script> có xác nhận"


@pytest.fixture(scope="module")
def revised_year(tmp_path_factory):
    """A year in which the authority changed first place and annulled a ballot, and the ranking's paper from before."""
    folder = tmp_path_factory.mktemp("revised")
    lines = until(b.DossierSubmitted)
    data = {"unit": "LCA", "criterion": "I.4", "points": "10", "reason": REASON, "basis": "TB 12"}
    review = changed(first(u.ScoringClosed), publisher="BVHTTDL", time=lines[-1].time, type=s.ScoreReviewedV2.TYPE, data=data)  # fmt: skip
    annulment = withdrawal(b.BallotEventWithdrawn, review, b.BallotOpened, REASON, ballot="phieu-2")
    before = archive_of(tmp_path_factory.mktemp("before"), lines).size
    archive = archive_of(folder, [*lines, review, annulment])
    word, _ = download(archive, "xep-hang", folder / "held", before)
    return archive, word


@pytest.fixture(scope="module")
def revised(revised_year):
    archive, word = revised_year
    folder = word.parent.parent
    edited(word, "sua", "word/document.xml", "98,5", "99,5")
    (folder / "held" / "qr.txt").write_text(archive.checkpoint.text, encoding="utf-16")
    Image.new("L", (9, 9)).save(folder / "held" / "anh.png")
    return audit(archive, folder / "out", evidence=folder / "held", language="en"), word


def test_a_paper_is_told_which_results_changed_after_it_and_by_whom(revised):
    report, word = revised
    papers = {paper["name"]: paper for paper in report.verified.document()["papers"]}
    assert papers["qr.txt"]["changes"] == []
    ranking, ballot = papers[word.name]["changes"]
    assert ranking["before"]["en"].startswith("1. LCA")
    assert ranking["after"]["en"].startswith("1. LCH")
    assert "annulled" in ballot["after"]["en"]
    assert [step["kid"] for step in ranking["steps"] + ballot["steps"]] == ["BVHTTDL/root"] * 2
    assert "Results changed after a paper was made" in report.conclusion


def test_the_paper_of_a_replaced_ranking_does_not_pass_verify(revised_year):
    archive, word = revised_year
    words = ["verify", str(archive.folder), "--paper", str(word)]
    words += ["--fingerprint", key_fingerprint(archive.policy)]

    done = CliRunner().invoke(app, words, env={"THIDUA_LANGUAGE": "en"})

    assert done.exit_code == 9, done.output
    assert done.stdout.startswith(
        f"These papers are OUT OF DATE, which is no sign of forgery: {word.name}."
    )
    assert "The log now has: 1. LCH" in done.stdout


def test_the_report_shows_what_changed_after_the_conference_with_the_reason_as_text(revised):
    text = parts(revised[0])
    assert "Results changed after a conference" in text["I"]
    assert "1. LCH (Sở VHTTDL Lai Châu) 98.5" in text["VI"]
    assert "1. LCA (Sở VHTTDL Lào Cai) 98.5" in text["VII"]
    assert REASON in text["VII"]
    assert "phieu-1" not in text["VII"]


def test_the_report_accounts_for_every_file_and_offers_the_rebuilt_paper(revised):
    report, word = revised
    text = parts(report)
    assert (report.exit_code, report.verified.fails) == (9, False)
    assert "1 different from the log's; 2 overtaken by the log; 2 not compared" in text["I"]
    assert report.conclusion.startswith("These papers DIFFER from the log: sua.docx.")
    assert "Set up by: Bộ Văn hóa" in text["I"]
    assert "99,5" in text["Annex"]
    assert "dropped or delayed" in text["II"]
    assert "photograph the code" in text["V"]
    assert "Sở VHTTDL Lào Cai (LCA) 0/" in text["IV"]
    assert f"rebuilt/{word.name}" in text["V"]
    assert (report.path.parent / "rebuilt" / word.name).read_bytes() == word.read_bytes()


def test_a_second_audit_reports_a_site_that_does_not_continue_the_kept_copy(copy, tmp_path):
    fingerprint = key_fingerprint(copy.policy)
    entries = [raw for _, raw in hold(copy.folder, copy.policy).entries()]
    with site(copy.folder) as url:
        passed = thidua.audit_log(url, fingerprint, tmp_path / "out")
        copy.sealed_again([*entries[:-2], entries[-1], entries[-2]])
        failed = thidua.audit_log(
            url, fingerprint, tmp_path / "out", policy=tmp_path / "out/policy.txt"
        )
    assert (passed.exit_code, failed.exit_code) == (0, 4)
    assert "không ghi thay đổi nào sau hội nghị" in parts(passed)["VII"]
    assert "KHÔNG ĐÚNG" in parts(failed)["I"]
    assert "kiểm tra vào một thư mục mới" in failed.conclusion


def test_a_log_with_other_keys_gets_a_report_of_its_failure(sealed_year, tmp_path):
    other = key_fingerprint(replace(sealed_year.policy, root_spki="other"))
    report = thidua.audit_log(sealed_year.folder, other, tmp_path)
    assert not report
    assert (report.exit_code, list(parts(report))) == (4, ["I"])


def test_the_results_of_a_log_that_a_paper_contradicts_are_not_confirmed(sealed_year, tmp_path):
    code = unsigned(sealed_year.signer.name, 100, bytes(32)).text
    report = audit(sealed_year, tmp_path, evidence=[code], language="en")
    assert report.exit_code == 4
    assert "does not show which is false" in parts(report)["I"]
    assert "these results are not confirmed" in parts(report)["VI"]


def test_nothing_is_read_from_a_log_that_cannot_be_replayed(copy, tmp_path):
    archive = hold(copy.folder, copy.policy)
    entries = [raw for _, raw in archive.entries()]
    copy.sealed_again(entries[:100] + entries[110:])
    (copy.folder / LOG_KEY).write_bytes(write_log_key(copy.policy.log))
    report = audit(copy, tmp_path, evidence=[archive.checkpoint.text], language="en")
    text = parts(report)
    assert report.exit_code == 4
    assert "It was not compared" in text["V"]
    assert all("Unknown" in text[part] for part in ("IV", "VI", "VII", "VIII"))


def test_rebuilt_papers_are_never_written_among_the_evidence(sealed_year, tmp_path):
    with pytest.raises(thidua.RejectError, match="among the evidence"):
        audit(sealed_year, tmp_path / "out", evidence=tmp_path)


@pytest.mark.parametrize(
    ("name", "advice"),
    [("sua.doc", "save it as .docx"), ("sua.pdf", "ask for the Word"), ("sua.zip", "unpack it")],
)
def test_an_unread_document_keeps_the_report_from_passing(sealed_year, tmp_path, name, advice):
    archive = hold(sealed_year.folder, sealed_year.policy)
    download(archive, "xep-hang", tmp_path / "held")
    (tmp_path / "held" / name).write_bytes(b"\xd0\xcf\x11\xe0 another winner")

    report = audit(archive, tmp_path / "out", evidence=tmp_path / "held", language="en")

    assert report.exit_code == 9
    assert advice in parts(report)["V"]


def test_an_ordinary_folder_passes_until_it_has_a_picture_or_a_certificate(sealed_year, tmp_path):
    archive = hold(sealed_year.folder, sealed_year.policy)
    held = tmp_path / "held"
    word, _ = download(archive, "xep-hang", held, details=Details({"thu-truong/LCH": "Zxq Văn A"}))
    for name in (
        "Thumbs.db",
        "desktop.ini",
        "~$p-hang.docx",
        ".~lock.a.docx#",
        "._a.docx",
    ):
        (held / name).write_bytes(b"\0")
    assert audit(archive, tmp_path / "out", evidence=held).exit_code == 0
    code = Image.open(io.BytesIO(unpacked(word.read_bytes())["word/media/image1.png"]))
    code.convert("L").rotate(8, expand=True, fillcolor=255).save(held / "anh.JPG")
    Image.new("L", (9, 9)).save(held / "hoi-truong.png")
    (held / "giay-khen.docx").write_bytes(calibration_file(Printing()))

    report = audit(archive, tmp_path / "out", evidence=held, language="en")

    assert report.exit_code == 9
    assert report.conclusion.startswith("The text of these papers was NOT compared: anh.JPG.")
    assert "2 the same apart from their blanks; 3 not compared" in report.conclusion
    for words in (
        "“Zxq Văn A”",
        "a certificate has no QR code",
    ):
        assert words in parts(report)["V"]
