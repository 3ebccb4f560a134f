"""The plan of putting entries back, as the operator reads it before she agrees."""

from typing import Final
lazy from collections.abc import Iterable, Iterator, Mapping

from services.tools.restoring.putting_back.history import Obstacle
from services.tools.restoring.putting_back.removals import REMOVALS
from thidua.audit.caveats import printable
from thidua.audit.summaries import describe_event, office_name, office_names
from thidua.clock import to_ms
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts import wire_names
from thidua.contracts.envelope import type_of
from thidua.contracts.secret_ballots import ElectionFixed, PartiallyDecrypted
from thidua.deciding.log_index import recorded_event
from thidua.language import both, concat
from thidua.log import read_entry
from thidua.signing import payload_of
lazy from services.tools.restoring.putting_back.ending import Ending
lazy from thidua.contracts import Event

_OBSTACLES: Final = {
    Obstacle.SERVER_KEYS: both(
        "máy này không có khóa dịch vụ còn hiệu lực",
        "this machine has no valid keys of the services",
    ),
    Obstacle.STOP: both("nằm từ vị trí dừng trở đi", "it lies at or after the stop"),
    Obstacle.KEY: both(
        "khóa đã ký sự kiện hoặc biên nhận không có hiệu lực ở vị trí đó",
        "the key of the event or of its receipt is not valid at that point",
    ),
    Obstacle.CHAIN: both(
        "một sự kiện trước đó của cùng khóa không có trong sổ",
        "an earlier event of the same key is not in the log",
    ),
    Obstacle.ORDER: both(
        "sổ đã có sự kiện đến muộn hơn", "the log already has an event that arrived later"
    ),
    Obstacle.RULES: both(
        "lần đầu được xét theo phiên bản xét khác; cần khóa gốc để áp dụng lại phiên bản đó",
        "another judge version decided it, and only the root key can activate that one again",
    ),
    Obstacle.CITATION: both(
        "nêu một vị trí nay không còn là mục cũ",
        "it cites a position that no longer has that entry",
    ),
    Obstacle.UNANSWERED: both(
        "việc này chốt số liệu, mà còn cơ quan chưa trả lời",
        "it settles figures, and an office has not answered",
    ),
    Obstacle.INCOMPLETE: both(
        "việc này chốt số liệu, mà có sự kiện trước đó của năm này không được đưa lại",
        "it settles figures, and an earlier event of that year stays out",
    ),
    Obstacle.OUTCOME: both(
        "nay sẽ được xét khác với biên nhận",
        "it would now be decided otherwise than its receipt states",
    ),
}
_BALLOT_LOST: Final = both(
    "MỌI PHIẾU CỦA CUỘC NÀY CŨNG KHÔNG ĐƯA LẠI; nếu đã quá hạn thì phải biểu quyết lại từ đầu",
    "ALL ITS VOTES STAY OUT TOO; once its deadline has passed, it must be held again",
)
_UNCONFIRMED: Final = both(
    "máy chủ đã nhận, nhưng không tệp nào có biên nhận kết quả",
    "the server had queued it, but no file has a receipt of its decision",
)
_IGNORED: Final = {
    "untrusted": both(
        "biên nhận của sổ khác, hoặc ký bằng khóa không được tin",
        "receipts of another log, or by a key that is not trusted",
    ),
    "given-up": both(
        "biên nhận thuộc phần mà lần khôi phục trước đã bỏ",
        "receipts of a history that an earlier restore gave up",
    ),
    "bare": both("biên nhận không kèm sự kiện", "receipts without their events"),
}
_SECRET_BALLOT_TYPES: Final = wire_names(ElectionFixed, PartiallyDecrypted, b.BallotVoided)
_IN_DOUBT: Final = both(
    "CÓ THỂ KHÁC TRƯỚC, vì cụm này còn thiếu sự kiện hoặc câu trả lời",
    "MAY DIFFER FROM BEFORE, because events or answers of this cluster are missing",
)


def describe_ending(ending: Ending) -> Iterator[str]:
    """Yield the plan's lines."""
    names = office_names(ending.log.rejudging.authentic)
    result = ending.result
    yield both(
        f"Sổ còn đến mục {result.kept}. Số sự kiện được đưa lại với thời điểm nhận ban đầu: {result.count}.",
        f"The log has its entries up to {result.kept}. Events that go back with their first times: {result.count}.",
    )
    if result.activated is not None:
        yield both(
            f"Khóa gốc áp dụng lại phiên bản xét {result.activated}, vì biên nhận cho thấy các sự kiện đã được xét theo phiên bản đó.",
            f"The root key activates judge version {result.activated} again, because the receipts show that it had decided events.",
        )
    yield from _describe_files(ending)
    if not ending.is_recorded:
        yield both(
            "VIỆC KHÔI PHỤC CHƯA ĐƯỢC GHI NHẬN, vì không dùng khóa gốc. Cơ quan chủ trì phải ghi nhận trên Bàn làm việc, trước khi người giữ khóa giải mã bất kỳ cuộc bỏ phiếu kín nào.",
            "THE RESTORE IS NOT RECORDED, because the root key is not used. The authority must record it at its desk, before any trustee decrypts a secret ballot.",
        )
    if result.gaps and (vouched := ", ".join(ending.answers.find_vouched())):
        yield "  ! " + both(
            f"Có {result.gaps} mục bị mất không có biên nhận. Đó có thể là tệp tải lên, HOẶC LÀ SỰ KIỆN CỦA {vouched}; nếu không chắc, hãy bỏ --answered.",
            f"Lost entries without a receipt: {result.gaps}. They may be uploads, OR EVENTS OF {vouched}; if in doubt, leave out --answered.",
        )
    elif result.gaps:
        yield "  ! " + both(
            f"Có {result.gaps} mục bị mất không có biên nhận, chẳng hạn tệp tải lên; Bàn làm việc sẽ nêu các tệp cần tải lại. Các mục sau đó mang số nhỏ hơn số trên biên nhận; hãy báo cho người kiểm tra.",
            f"Lost entries without a receipt, such as uploads: {result.gaps}. The desks will name the files to upload again. Later entries get lower numbers than on their receipts; tell the auditor.",
        )
    silent = ending.answers.find_silent()
    yield from _section(
        both(
            "CHƯA TRẢ LỜI (hãy chờ, hoặc làm tiếp dù thiếu họ; chỉ thêm --answered MÃ khi chính cơ quan đó xác nhận không gửi gì từ lần sao lưu)",
            "NOT ANSWERED (wait, or go on without them; add --answered CODE only if that office itself confirms that it sent nothing since the backup)",
        ),
        (
            f"{code} ({office_name(names, code)}): {', '.join(kids)}"
            for code, kids in silent.items()
        ),
    )
    yield from _section(both("KẾT QUẢ SẼ CÓ", "RESULTS"), _describe_results(ending))
    yield from _section(
        both(
            "BỎ PHIẾU KÍN PHẢI HỦY VÀ LÀM LẠI (người giữ khóa không giải mã cuộc bị gián đoạn)",
            "SECRET BALLOTS TO VOID AND HOLD AGAIN (trustees decrypt none that a restore interrupted)",
        ),
        _find_interrupted_ballots(ending),
    )
    yield from _section(
        both(
            "KHÔNG ĐƯA LẠI (cơ quan đó tự gửi lại hoặc bỏ)",
            "STAYS OUT (its office resends it or gives it up)",
        ),
        _describe_left_out(ending, names),
    )
    in_force = [one for one in result.recorded if isinstance(one.data, REMOVALS)]
    yield from _section(
        both(
            "VIỆC THU HỒI, GỠ BỎ SẼ CÓ HIỆU LỰC", "REVOCATIONS AND REMOVALS THAT WILL BE IN FORCE"
        ),
        (describe_removal(names, one) for one in (*in_force, *ending.removals.repeated)),
    )
    yield from _section(
        both(
            "VIỆC THU HỒI, GỠ BỎ PHẢI LÀM LẠI (chạy lệnh với khóa gốc thì phần lớn được làm lại trước khi mở trang)",
            "REMOVALS THAT A PERSON MUST REPEAT (with the root key, most are repeated before the site opens)",
        ),
        (describe_removal(names, one) for one in ending.removals.undone),
    )


def describe_removal(names: Mapping[str, str], event: Event) -> str:
    fields = ("kid", "digest", "invitation", "recorder", "position", "file", "commitment", "unit")
    target = next(filter(None, map(vars(event.data).get, fields)), "")
    what = describe_event(names, event.source, event.type, to_ms(event.rx))
    return concat(what, f": {printable(str(target))}")


def is_in_doubt(ending: Ending, subject: str) -> bool:
    """Return whether something that a result in the year *subject* may depend on is missing."""
    cluster = subject.rpartition("/")[0]
    lacking = {one.envelope.subject for one, _ in ending.result.left_out if one.was_recorded}
    is_lacking = any("/" not in one or one.rpartition("/")[0] == cluster for one in lacking)
    may_fill_gaps = ending.result.gaps and ending.answers.find_vouched(subject)
    return bool(is_lacking or may_fill_gaps or ending.answers.find_silent(subject))


def _section(heading: str, lines: Iterable[str]) -> Iterator[str]:
    if listed := list(lines):
        yield heading
        yield from (concat("  ", line) for line in listed)


def _describe_files(ending: Ending) -> Iterator[str]:
    history = ending.history
    for path, fault in ending.collected.files.unused.items():
        yield concat(
            f"  ! {printable(path.name)}: ", both("không dùng được", "not used"), ": ", fault
        )
    for fault, count in history.ignored.items():
        yield concat("  ! ", both("Bỏ qua", "Ignored"), ": ", _IGNORED[fault], f": {count}")
    if history.stop is not None and not history.is_forked:
        yield "  ! " + both(
            f"Dừng trước vị trí {history.stop}, theo --stop-at.",
            f"The putting back stops before position {history.stop}, as --stop-at says.",
        )
    if history.is_forked:
        yield "  ! " + both(
            f"Có hai biên nhận khác nhau cho vị trí {history.stop}, nên dừng trước vị trí đó.",
            f"Two different receipts claim position {history.stop}, so the putting back stops before it.",
        )


def _describe_results(ending: Ending) -> Iterator[str]:
    for event in ending.result.recorded:
        if (text := _describe_result(event)) is None:
            continue
        line = concat(f"{event.subject}: ", text)
        yield concat(line, "; ", _IN_DOUBT) if is_in_doubt(ending, event.subject) else line


def _describe_result(event: Event) -> str | None:
    match event.data:
        case u.RankingConsolidatedV3(version=version, rows=rows):
            order = ", ".join(f"{row.rank}. {row.unit} {row.total}" for row in rows)
            return both(f"xếp hạng, bản {version}: {order}", f"ranking, version {version}: {order}")
        case b.BallotClosed(ballot=ballot, reason="deadline"):
            return both(
                f"biểu quyết {ballot} đóng khi hết hạn mà chưa đủ phiếu; phiếu không có biên nhận thì không được tính",
                f"the ballot {ballot} closes at its deadline without all its votes; a vote without a receipt does not count",
            )
        case b.OutcomeDecided(ballot=ballot, votes=votes, passed=passed):
            counts = ", ".join(f"{unit} {count}" for unit, count in votes.items())
            winners = ", ".join(passed) or "–"
            return both(
                f"biểu quyết {ballot}: {counts}; đạt: {winners}",
                f"the ballot {ballot}: {counts}; passed: {winners}",
            )
        case _:
            return None


def _find_interrupted_ballots(ending: Ending) -> Iterator[str]:
    prepared: dict[tuple[str, str], None] = {}
    for position, raw in ending.log.entries(0):
        entry = read_entry(position, raw)
        if entry.is_recorded and type_of(payload_of(entry.jws or b"")) in _SECRET_BALLOT_TYPES:
            event = recorded_event(entry)
            ballot = event.subject, vars(event.data)["ballot"]
            if isinstance(event.data, ElectionFixed):
                prepared[ballot] = None
            else:
                prepared.pop(ballot, None)
    return (f"{subject}: {ballot}" for subject, ballot in prepared)


def _describe_left_out(ending: Ending, names: Mapping[str, str]) -> Iterator[str]:
    for arrival, obstacle in ending.result.left_out:
        # A refused event had no effect.
        if arrival.was_recorded or arrival.receipt is None:
            envelope = arrival.envelope
            what = describe_event(names, envelope.source, envelope.type, arrival.rx_ms)
            facts = (envelope.subject, envelope.onbehalfof, f"#{arrival.position or '?'}")
            place = f" ({printable(', '.join(filter(None, facts)))}): "
            line = concat(what, place, _OBSTACLES[obstacle])
            is_ballot = envelope.type in wire_names(b.BallotOpened)
            yield concat(line, ". ", _BALLOT_LOST) if is_ballot else line
    for arrival in ending.answers.find_unconfirmed():
        envelope = arrival.envelope
        what = describe_event(names, envelope.source, envelope.type, to_ms(envelope.time))
        yield concat(what, f" ({printable(envelope.subject)}): ", _UNCONFIRMED)
