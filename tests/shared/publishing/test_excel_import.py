"""``thidua excel import`` changes only what differs from the log, as the desk's table does."""

import hashlib
import json
import re
from datetime import date
from decimal import Decimal
from http.server import BaseHTTPRequestHandler
from typing import override

import httpx
import pytest

from tests.shared.excel.workbooks import CYCLE, EVENTS, rules_2020, score_sheet, with_rows
from tests.support.loopback import listening
from thidua.cli.answers import identity
from thidua.client.evidence import UploadStatement, heard
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.excel.checking import check
from thidua.excel.exporting import exported
from thidua.excel.forms import FORMS
from thidua.excel.importing import OutboxSending, send_all
from thidua.excel.template import filled
from thidua.refusals import Code, problem
from thidua.testing import feed_event
from thidua.testing.fake_site import ORIGIN, FakeSite

PDF = b"%PDF-1.7\nreport\n%%EOF\n"
PDF_HASH = hashlib.sha256(PDF).hexdigest()
REASON = "Nhập nhầm số liệu"
ON_PAPER = {
    "source": "/units/HGI",
    "onbehalfof": "LCA",
    "document": "Công văn 12",
    "stated": date(2020, 6, 1),
}


class Site(FakeSite):
    """A site at which unit LCA imports. Paths in ``down`` are unavailable, and ``lag`` feed pages come late."""

    def __init__(self, desk):
        super().__init__()
        self.desk, self.files, self.down, self.lag = desk, set(), set(), 0

    @override
    def handle_request(self, request):
        path = request.url.path
        if any(path.startswith(one) for one in self.down):
            return httpx.Response(503, json=problem(Code.BUSY, {"seconds": 1}))
        if request.method == "PATCH":
            self.files.add(heard(request.headers["authorization"], UploadStatement)[0].hash)
        if path == "/v1/evidence":
            return httpx.Response(200, json={"max_file": 1000})
        if re.fullmatch(r"/v1/evidence/\w{64}", path):
            return httpx.Response(200 if path[-64:] in self.files else 404)
        return super().handle_request(request)

    @override
    def _feed_page(self, query):
        if self.lag:
            self.lag -= 1
            return {"events": [], "cursor": query["after"], "more": False}
        # The real feed's cursor also passes refused entries.
        return super()._feed_page(query) | {"cursor": str(self._position)}

    def at_desk(self, data, subject=CYCLE, **attributes):
        return self.deliver(lambda at: feed_event(data, subject, position=at, **attributes))

    def run_import(self, content, *options, name="form.xlsx"):
        (self.desk.folder / name).write_bytes(content)
        return self.desk.run("excel", "import", name, *options)

    def imports(self, content, **options):
        """Import successfully, and return the events that this has recorded."""
        before = len(self.recorded)
        done = self.run_import(content, **options)
        assert done.code == 0, done.out + done.err
        return self.recorded[before:]


@pytest.fixture
def site(desk):
    site = Site(desk)

    class Answering(BaseHTTPRequestHandler):
        def answer(self):
            body = self.rfile.read(int(self.headers.get("content-length", 0)))
            request = httpx.Request(
                self.command, self.path, headers=self.headers.items(), content=body
            )
            response = site.handle_request(request)
            self.send_response(response.status_code)
            for header in response.headers.items():
                self.send_header(*header)
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(response.content)

        do_GET = do_HEAD = do_PATCH = do_POST = answer  # noqa: N815 - the base class calls these

    with listening(Answering) as url:
        (desk.folder / "thidua.toml").write_text(
            f'origin = "{ORIGIN}"\nsource = "/units/LCA"\nkid = "LCA/1"\nkey_file = "soa.pem"\nurl = "{url}"\n'
        )
        yield site


@pytest.fixture
def publisher(site):
    client = identity().client()
    yield client
    client.door.close()


def form(kind, *events):
    rows = [row for data in events for row in FORMS[kind].spread(data)]
    return filled(rules_2020(kind, "LCA"), rows)


def report(summary="A", kind="half-year", **fields):
    return u.ReportSubmittedV3(unit="LCA", kind=kind, summary=summary, **fields)


def result(value, month):
    target = rules_2020("ket-qua").targets[0].code
    day = date(2020, month, 1)
    return p.TargetResultReportedV2(unit="LCA", target=target, value=Decimal(value), as_of=day)


def corrections(events):
    return [event.correction is not None for event in events]


def citing_form(site):
    (site.desk.folder / "cited.pdf").write_bytes(PDF)
    (site.desk.folder / "other.pdf").write_bytes(PDF + b"other")
    row = {"Đơn vị": "LCA", "Kỳ báo cáo": "Cả năm", "Tệp minh chứng": "cited.pdf"}
    return with_rows("bao-cao", [row], "LCA")


def queue_as_0_13_0(publisher, told):
    content = json.dumps([told.type, told.subject, told.data], sort_keys=True, ensure_ascii=False)
    event_id = f"excel-{hashlib.sha256(content.encode()).hexdigest()[:40]}"
    publisher.queue(told.type, told.subject, told.data, event_id=event_id, again=True)


@pytest.mark.parametrize("attributes", [{}, ON_PAPER])
def test_an_untouched_report_is_skipped_and_a_changed_one_is_corrected(site, attributes):
    site.at_desk(report(), **attributes)
    yearly = report(kind="yearly")
    [added] = site.imports(form("bao-cao", report(), yearly))
    assert (added.data, added.correction) == (yearly, None)
    [fixed] = site.imports(form("bao-cao", report("B"), yearly))
    assert (fixed.data, corrections([fixed]), fixed.stated) == (report("B"), [True], None)


def test_a_report_is_compared_with_its_correction_and_within_its_year(site):
    site.at_desk(report())
    site.at_desk(report("B"), correction=REASON)
    site.at_desk(report(kind="yearly"), "BVHTTDL/BGPB/2019")
    sent = site.imports(form("bao-cao", report("B"), report(kind="yearly")))
    assert [(event.data.kind, event.correction) for event in sent] == [("yearly", None)]


def test_a_files_own_name_in_the_log_is_no_change(site):
    cited = report(evidence=({"sha256": PDF_HASH, "bytes": len(PDF), "name": "bao-cao.pdf"},))
    site.at_desk(cited)
    assert site.imports(form("bao-cao", cited)) == []
    assert corrections(site.imports(form("bao-cao", cited.model_copy(update={"summary": "B"}))))


@pytest.mark.parametrize(
    ("since", "keeps_date"), [("", False), ("signed", True), ("closed", True), ("reopened", False)]
)
def test_an_empty_report_keeps_its_date_only_if_the_desk_would(site, since, keeps_date):
    empty = site.at_desk(report(None))
    if since == "signed":
        site.at_desk(u.PaperAttached(event=empty.eventhash, document=PDF_HASH))
    elif since:
        site.at_desk(u.ScoringClosed())
    if since == "reopened":
        site.at_desk(u.CycleEventWithdrawn(event="scoring-closed", reason=REASON))
    assert corrections(site.imports(form("bao-cao", report()))) == [keeps_date]


@pytest.mark.parametrize("kind", ["dang-ky", "bao-cao", "tu-cham", "chi-tieu"])
def test_an_untouched_export_records_nothing(site, kind):
    for event in EVENTS:
        if event.subject == CYCLE and event.parsed().word() in FORMS[kind].wire_type:
            site.at_desk(event.parsed())
    assert site.imports(exported(rules_2020(kind), EVENTS, unit="LCA")) == []


def test_a_changed_registration_is_a_correction(site):
    [draft] = check(exported(rules_2020("dang-ky"), EVENTS, unit="LCA")).drafts
    site.at_desk(draft.data)
    changed = draft.data.model_copy(update={"goals": ("Mục tiêu mới",)})
    assert corrections(site.imports(form("dang-ky", changed))) == [True]


def test_only_the_latest_result_is_corrected(site):
    assert corrections(site.imports(form("ket-qua", result(1, 3), result(2, 6)))) == [False] * 2
    assert site.imports(form("ket-qua", result(1, 3), result(2, 6))) == []
    sent = site.imports(form("ket-qua", result(1, 3), result(3, 6), result(4, 9)))
    assert corrections(sent) == [True, False]
    # As a correction, the judge would let it replace the result of September.
    assert corrections(site.imports(form("ket-qua", result(5, 3)))) == [False]


def test_returning_to_earlier_scores_puts_them_in_force(site):
    first, second = score_sheet(), score_sheet({0: {"Điểm tự chấm": 0}})
    sent = [site.imports(book) for book in (first, second, first, first)]
    assert list(map(corrections, sent)) == [[False], [True], [True], []]
    assert sent[2][0].data == sent[0][0].data


def test_repeating_an_import_does_not_undo_a_later_edit_at_the_desk(site):
    site.imports(form("bao-cao", report()))
    site.at_desk(report("B"), correction=REASON)
    assert site.imports(form("bao-cao", report())) == []
    assert corrections(site.imports(form("bao-cao", report("C")))) == [True]


def test_withdrawn_scores_can_be_imported_again(site):
    site.imports(score_sheet())
    item = {"unit": "LCA"}
    site.at_desk(u.CycleEventWithdrawn(event="score-sheet-submitted", item=item, reason=REASON))
    assert corrections(site.imports(score_sheet())) == [False]


def test_refused_rows_are_judged_again(site):
    site.refusals.append(problem(Code.CYCLE_UNKNOWN, {"given": CYCLE}))
    assert site.run_import(score_sheet()).code == 3
    assert len(site.imports(score_sheet())) == 1


@pytest.mark.parametrize("is_delivered", [False, True])
def test_a_repeat_records_nothing_twice_from_an_outbox_of_0_13_0(site, publisher, is_delivered):
    queue_as_0_13_0(publisher, check(score_sheet()).drafts[0].told)
    if is_delivered:
        publisher.flush()
    site.imports(score_sheet())
    assert [event.id[:6] for event in site.recorded] == ["excel-"]


def test_a_repeat_during_an_outage_or_after_a_restore_records_nothing_twice(site):
    site.down = {"/v1/events"}
    assert [site.run_import(score_sheet()).code for _ in range(2)] == [7, 7]
    site.down = set()
    assert len(site.imports(score_sheet())) == 1
    site.lose_after(0)
    assert len(site.imports(score_sheet())) == 1


def test_a_repeat_does_not_publish_withheld_text_again(site):
    site.imports(form("bao-cao", report("Tên riêng")))
    masked = json.loads(site._feed.pop().to_json().replace("Tên riêng", "[đã ẩn]"))
    site._add_to_feed(masked | {"withheld": True})
    assert site.imports(form("bao-cao", report("Tên riêng"))) == []


def test_nothing_is_queued_while_the_value_in_force_is_unknown(site, publisher):
    site.at_desk(report())
    site.down = {"/v1/feed"}
    assert site.run_import(form("bao-cao", report("B"))).code == 7
    assert publisher.outbox.items == []


@pytest.mark.parametrize(("lag", "outcome"), [(3, "recorded"), (1000, "unsent")])
def test_a_feed_that_is_behind_the_log_is_not_believed(site, publisher, lag, outcome):
    site.at_desk(report())
    site.lag, pauses = lag, []
    publisher.sleep, publisher.clock = pauses.append, lambda: sum(pauses)
    told = check(form("bao-cao", report())).drafts[0].told
    [sent] = send_all([told], OutboxSending(publisher))
    assert (sent.outcome, site.recorded) == (outcome, [])


def test_two_versions_of_an_item_in_one_file_are_refused(site):
    events = [check(form("bao-cao", report(text))).events()[0] for text in "AB"]
    assert site.run_import(json.dumps(events).encode(), name="events.json").code == 3
    assert site.recorded == []


def test_an_event_that_waits_for_a_flush_has_its_files_stored(site):
    site.down = {"/v1/events"}
    assert site.run_import(citing_form(site)).code == 7
    site.down = set()
    assert site.desk.run("outbox", "flush").code == 0
    assert (len(site.recorded), site.files) == (1, {PDF_HASH})


def test_an_event_whose_file_is_refused_is_not_queued(site, publisher):
    book = citing_form(site)
    (site.desk.folder / "cited.pdf").write_text("not a PDF")
    assert site.run_import(book).code == 3
    assert publisher.outbox.items == []


@pytest.mark.parametrize("content", [b"", b"not a PDF"])
def test_a_dry_run_finds_a_file_that_would_be_refused(site, content):
    folder = site.desk.folder
    (folder / "form.xlsx").write_bytes(citing_form(site))
    assert site.desk.run("excel", "import", "form.xlsx", "--dry-run").code == 0
    (folder / "cited.pdf").write_bytes(content)
    told = site.desk.run("excel", "import", "form.xlsx", "--dry-run")
    assert (told.code, site.files) == (3, set())
    assert "cited.pdf" in told.out + told.err


@pytest.mark.parametrize("kind", ["bao-cao", "tu-cham"])
def test_checked_events_are_recorded_only_with_their_files(site, kind):
    folder, book = site.desk.folder, citing_form(site)
    if kind == "tu-cham":
        book = score_sheet({0: {"Minh chứng": "cited.pdf"}})
    (folder / "form.xlsx").write_bytes(book)
    assert site.desk.run("excel", "check", "form.xlsx", "--events", "events.json").code == 0
    (folder / "cited.pdf").unlink()
    refused = site.desk.run("excel", "import", "events.json")
    assert (refused.code, site.recorded) == (3, [])
    assert PDF_HASH in refused.err
    (folder / "renamed.pdf").write_bytes(PDF)
    assert site.desk.run("excel", "import", "events.json").code == 0
    assert (len(site.recorded), site.files) == (1, {PDF_HASH})


def test_a_repeat_uploads_the_file_that_an_earlier_import_left_out(site):
    site.imports(citing_form(site))
    site.files.clear()
    site._store._received.clear()
    assert (site.imports(citing_form(site)), site.files) == ([], {PDF_HASH})
