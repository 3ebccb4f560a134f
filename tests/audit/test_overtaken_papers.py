"""A decision on paper is compared with the log's end, and the printed report shows what matters in a blank."""

import docx
import pytest
from lxml import html

from services.portal.papers.details import Details
from services.tools.auditing.blank_statements import StatementFinder
from services.tools.auditing.facts import collect_cycle_events
from tests.audit.changed_years import CYCLE, archive_of, changed, first, until
from tests.audit.held_papers import download
from tests.audit.reports import audit, parts
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import units as u

DECISION = {"decision": "9/QĐ", "decided_on": "2021-02-05"}
REASON = {"reason": "Khai sai thành tích"}
ADDED = "Hội nghị nhất trí chuyển vị trí dẫn đầu cho Sơn La."
FILLER = "Các đại biểu đề nghị tổ chức tập huấn nghiệp vụ cho cán bộ cơ sở."
NUMBER = f"12/BB, {'thay cho biên bản đã lập trước, ' * 3}có hiệu lực ngay"


def line(kind, data, publisher="BVHTTDL"):
    time = until(b.ResultNotified)[-1].time
    return changed(first(b.CouncilVoted), publisher=publisher, time=time, type=kind.TYPE, data=data)


def commendation_lines():
    """Yield four proposals, and then their different ends."""
    about = {
        name: {"unit": "HGI", "commendation": name}
        for name in ("kept", "refused", "revoked", "dearer")
    }
    awards = {
        name: about[name] | {"award": "bang-khen-bo", "name_vi": f"Đội {name}"} for name in about
    }
    for award in awards.values():
        yield line(
            c.CommendationProposed,
            award | {"kind": "sudden", "who": "division", "reason": "Cứu hộ"},
            "HGI",
        )
    yield line(c.CommendationRefused, about["refused"] | REASON)
    for name in ("kept", "revoked"):
        yield line(c.CommendationDecided, awards[name] | DECISION | {"reward": 2_980_000})
    yield line(c.CommendationRevoked, about["revoked"] | DECISION | REASON)
    salary = {"amount": 2_000_000, "valid_from": "2021-02-01", "basis": "NĐ 1"}
    yield changed(line(u.BaseSalarySet, salary), subject="BVHTTDL")
    yield line(c.CommendationDecided, awards["dearer"] | DECISION | {"reward": 4_000_000})


@pytest.fixture(scope="module")
def archive(tmp_path_factory):
    """A year whose council rejects Lạng Sơn's flag, and whose authority revokes Sơn La's certificate."""
    lines = list(until(b.ResultNotified))
    council = first(b.CouncilVoted)
    votes = council.data["votes"] | {"LSN": 4}
    lines[lines.index(council)] = changed(council, data=council.data | {"votes": votes})
    lines = [one for one in lines if "award-decided" not in one.type or one.data["unit"] != "LSN"]
    revocation = line(b.AwardRevoked, {"unit": "SLA", "award": "bang-khen-bo"} | DECISION | REASON)
    return archive_of(tmp_path_factory.mktemp("year"), [*lines, revocation, *commendation_lines()])


@pytest.fixture(scope="module")
def facts(archive):
    return collect_cycle_events(archive.entries(), CYCLE)


def change_red_line(source, target, *, is_hidden=False):
    document = docx.Document(source)
    [notice] = (one for one in document.paragraphs if "BẢN NHÁP" in one.text)
    if is_hidden:
        notice.runs[0].font.hidden = True
    else:
        notice.clear()
    document.save(target)


@pytest.fixture(scope="module")
def reports(archive, facts, tmp_path_factory):
    """The audits of the honest papers, and of the drafts that pass for decisions."""
    honest, false, out = (tmp_path_factory.mktemp(name) for name in ("honest", "false", "out"))

    def made_before(event, kind, **options):
        position = facts.all_of_type(event)[0].position - 1
        files = download(archive, kind, tmp_path_factory.mktemp("made"), position, **options)
        return lambda about, ending=".docx": next(
            one for one in files if about in one.name and one.suffix == ending
        )

    drafts = made_before(b.CouncilVoted, "quyet-dinh")
    change_red_line(drafts("co-bo"), false / "rejected.docx")
    change_red_line(drafts("co-bo"), false / "hidden-line.docx", is_hidden=True)
    change_red_line(drafts("bang-khen-bo"), honest / "signed-draft.docx")
    for ending in (".docx", ".xlsx"):
        drafts("co-bo", ending).rename(honest / f"draft{ending}")
    for name, day, folder in (("dated", "28/01/2021", honest), ("postdated", "20/05/2021", false)):
        details = Details({"BGPB/quyet-dinh/bang-khen-bo/ngay": day})
        dated = made_before(b.CouncilVoted, "quyet-dinh", details=details)
        change_red_line(dated("bang-khen-bo"), folder / f"{name}.docx")
    document = docx.Document(honest / "signed-draft.docx")
    for text in document.element.xpath("//w:t"):
        text.text = text.text.replace("ngày …… tháng …… năm ……", "ngày 20 tháng 05 năm 2021")
    document.save(false / "written-date.docx")
    recorded = made_before(b.AwardRevoked, "quyet-dinh")
    change_red_line(recorded("co-bo"), honest / "in-force.docx")
    change_red_line(recorded("bang-khen-bo"), honest / "recorded.docx")
    proposed = made_before(c.CommendationRefused, "quyet-dinh-dot-xuat")
    for name, folder in (
        ("kept", honest),
        ("revoked", honest),
        ("refused", false),
        ("dearer", false),
    ):
        change_red_line(proposed(name), folder / f"{name}.docx")
    discussion = f"{FILLER}\n{ADDED} Hội nghị nghỉ giải lao.\n{FILLER}"
    typed = {
        "BGPB/bien-ban-hoi-nghi/tong-ket-2020/thao-luan": discussion,
        "BGPB/bien-ban-hoi-nghi/tong-ket-2020/so": NUMBER,
    }
    download(archive, "bien-ban-hoi-nghi", honest, details=Details(typed))
    return [audit(archive, out, evidence=held, language="en") for held in (honest, false)]


def findings(report):
    papers = report.verified.document()["papers"]
    return {
        one["name"]: [award["contradicted"] for award in one["overtaken"]]
        for one in papers
        if one["overtaken"]
    }


def test_a_decision_that_the_log_rejected_or_made_otherwise_does_not_pass(reports):
    _, report = reports
    names = [
        "dearer.docx",
        "hidden-line.docx",
        "postdated.docx",
        "refused.docx",
        "rejected.docx",
        "written-date.docx",
    ]

    assert (report.exit_code, report.verified.holds) == (9, True)
    assert findings(report) == {name: [True] for name in names}
    assert report.conclusion.startswith("These decisions CONTRADICT")
    assert all(name in parts(report)["I"] for name in names)
    for words in ("Lạng Sơn, 11,920,000 đồng", "too few of the council", "4,000,000 đồng"):
        assert words in parts(report)["V"]


def test_a_marked_draft_or_a_decision_that_changed_later_is_only_out_of_date(reports):
    report, _ = reports
    names = [
        "dated.docx",
        "draft.docx",
        "draft.xlsx",
        "recorded.docx",
        "revoked.docx",
        "signed-draft.docx",
    ]

    assert (report.exit_code, "CONTRADICT" in report.conclusion) == (9, False)
    assert findings(report) == {name: [False] for name in names}
    assert all(name in parts(report)["I"] for name in names)
    assert "The log now has: Revoked" in parts(report)["V"]


def test_the_printed_report_has_each_line_whole_and_the_sentences_that_matter(reports):
    report, _ = reports
    body = html.parse(report.path).getroot().body
    body.find("details").drop_tree()
    printed = body.text_content()

    assert ADDED in printed
    assert NUMBER in printed
    assert "giải lao" not in printed
    assert "does NOT confirm those sentences" in parts(report)["I"]


@pytest.mark.parametrize(
    "sentence",
    [
        "Xếp SLA thứ nhất.",
        "Xếp TP. son la thứ nhất.",
        "Xếp Sơ\N{ZERO WIDTH SPACE}n La thứ nhất.",
        "Xếp Sơn L\N{CYRILLIC SMALL LETTER A} thứ nhất.",
        "Trao Cờ cho đơn vị xếp cuối.",
        "Đề nghị thêm một Huân chương.",
        "Mức thưởng được nhân đôi.",
        "Chi thêm 5.000.000.",
        "Chi thêm 500đ.",
        "Đơn vị hạng 4 được nêu tên.",
        "Trao giải nhất.",
        "Chi thêm năm triệu.",
    ],
)
def test_a_sentence_that_names_a_unit_an_award_or_an_amount_is_found(facts, sentence):
    text = f"{FILLER} / {sentence} Năm 2020 có tỷ lệ đồng thuận cao."
    assert StatementFinder(facts).find(text) == (sentence,)
