"""The sentences in which an audit reports on a loss and its replay."""

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from typing import Final

from thidua.audit.caveats import format_time, printable
from thidua.audit.repair.differences import (
    Difference,
    OtherDecision,
    OtherResult,
    OtherTarget,
    OtherVersion,
    UnexplainedDecision,
)
from thidua.audit.summaries import describe_event, format_day, office_name
from thidua.clock import to_ms
from thidua.language import both, concat, fill, join
from thidua.refusals import CATALOGUE, Code
from thidua.words.codes import WORDS
from thidua.words.events import event_name
from thidua.words.fields import FieldWords, field_words
lazy from thidua.audit.causes import Cause
lazy from thidua.audit.repair.comparison import FieldDifference
lazy from thidua.audit.repair.replay import Replayed
lazy from thidua.contracts import Event

_MOST_NAMED: Final = 4
_HASH: Final = re.compile(r"[\w+/-]{43}", re.ASCII)
_LABELS: Final = {
    "rank": FieldWords("thứ hạng", "rank"),
    "eligible": FieldWords("đủ điều kiện xét", "eligible"),
    "yes": FieldWords("số phiếu đồng ý", "votes in favour"),
    "no": FieldWords("số phiếu không đồng ý", "votes against"),
    "passed": FieldWords("đơn vị đạt", "units that passed"),
    "roll": FieldWords("đơn vị được biểu quyết", "voters"),
    "signed": FieldWords("đơn vị đã ký", "units that signed"),
    "stated": FieldWords("ngày khai", "stated date"),
}
"""The fields of results that no form has."""
NEEDS_JUDGES: Final = both(
    "cần chạy thidua verify có cài thidua-services", "that needs thidua verify with thidua-services"
)
SANDBOX: Final = both(
    "trong sổ thử, mỗi năm thi đua có một đồng hồ riêng", "a sandbox has a clock for each year"
)
CLOCK_CORRECTED: Final = both(
    "đồng hồ của sổ bị lùi lại trong lúc đó", "the log's clock was set back in the meantime"
)
BARE_RECEIPT: Final = both(
    "có biên nhận không kèm theo sự kiện đã ký", "a receipt came without the signed event"
)
ONE_OFFICE: Final = both(
    "Các sự kiện bị mất của các biên nhận này đã trở lại sổ. Kết quả vẫn có thể đã thay đổi; hãy giữ các biên nhận cho người kiểm tra.",
    "The lost events of these receipts are back in the log. Results may still have changed, so keep the receipts for the auditor.",
)
OVERTAKEN: Final = both(
    "Nguyên nhân: một bản ký sau đã vào sổ trước khi sự kiện này được gửi lại. Bản mới hơn đó có hiệu lực; cần đối chiếu ngày nộp.",
    "The cause: a version that was signed later entered the log before this one was resent. That newer version is in force; compare the dates that count.",
)
_ALL_BACK: Final = both("Các sự kiện đó đã trở lại sổ.", "Those are back in the log.")
_NO_DIFFERENCE: Final = both(
    "Việc xét lại không tìm thấy khác biệt, nhưng kết quả vẫn có thể đã khác, vì cách này không có khả năng phát hiện sự kiện thiếu biên nhận hay ảnh hưởng của việc gia hạn, nhập lại, và không so các ghi chú trễ hạn.",
    "The replay found no difference, but it cannot see events without receipts, or the effect of people's reactions, and compares no marks of lateness.",
)
_DIFFERENCE: Final = both(
    "Với các biên nhận hiện có, việc xét lại TÌM THẤY KHÁC BIỆT sau đây. {0}",
    "With these receipts, the replay FOUND THIS DIFFERENCE. {0}",
)
_OBSTACLE: Final = both(
    "Không xét lại được, vì {0}; các thời hạn và các mục không có biên nhận có thể chưa được nêu.",
    "The replay was not possible, because {0}; deadlines and positions without receipts may not be listed.",
)
_FAILURE: Final = both(
    "chính công cụ kiểm tra gặp lỗi khi xét lại (không phải lỗi của sổ)",
    "the verifier's own replay failed, which is no fault of the log",
)


def describe_unexamined(restore: Cause, *, has_every_office: bool) -> str:
    day = format_day(restore.restored_ms)
    if has_every_office:
        return both(
            f"Sổ được khôi phục ngày {day.vi} (mục {restore.position}). Cơ quan nào cũng đã cung cấp biên nhận, và không biên nhận nào cho thấy có sự kiện bị mất. Cần xác minh các cơ quan đã cung cấp cả biên nhận mới nhất, từ mọi thiết bị.",
            f"The log was restored on {day.en} (entry {restore.position}). Every office gave receipts, and none shows a lost event. Check that they include the newest ones, from every device.",
        )
    return both(
        f"Sổ được khôi phục ngày {day.vi} (mục {restore.position}), nhưng việc khắc phục CHƯA được xem xét, vì không biên nhận nào được cung cấp cho thấy có sự kiện bị mất. Đề nghị mọi cơ quan cung cấp biên nhận.",
        f"The log was restored on {day.en} (entry {restore.position}). That repair was NOT examined, because no given receipt shows a lost event. Ask every office for its receipts.",
    )


def describe_loss(restores: Sequence[Cause], count: int, *, are_back: bool) -> str:
    sentence = both(
        "Sổ được khôi phục lúc {0}; biên nhận cho thấy {1} sự kiện bị mất.",
        "The log was restored at {0}; lost events that the receipts show: {1}.",
    )
    if are_back:
        sentence = join(" ", [sentence, _ALL_BACK])
    return fill(sentence, list_some([format_time(one.restored_ms) for one in restores]), count)


def describe_replay(
    names: Mapping[str, str], outcome: Replayed, obstacle: str | None
) -> tuple[str, str]:
    """Return the kind of the finding on a replay, and its text."""
    if isinstance(outcome.difference, UnexplainedDecision):
        obstacle = _describe_difference(names, outcome.difference)
    elif outcome.difference:
        differences = (outcome.difference, *outcome.later_results)
        texts = dict.fromkeys(_describe_difference(names, one) for one in differences)
        return "repair-differs", fill(_DIFFERENCE, join(" ", texts))
    if obstacle:
        return "repair-not-replayed", fill(_OBSTACLE, obstacle)
    if outcome.failure:
        return "repair-replay-failed", fill(_OBSTACLE, _FAILURE)
    return "repair-no-difference", _NO_DIFFERENCE


def _describe_difference(names: Mapping[str, str], difference: Difference) -> str:
    match difference:
        case OtherDecision(event, refusal, logged):
            sentence = both("{0} lẽ ra {1}, nay {2}.", "{0} would have been {1}, but is {2}.")
            now = both("không có trong sổ", "not in the log")
            if logged is not None:
                now = name_decision(logged.refusal)
            text = fill(sentence, _name_event(names, event), name_decision(refusal), now)
            is_overtaken = logged is not None and logged.refusal == Code.NEWER_IN_FORCE
            return join(" ", [text, OVERTAKEN]) if is_overtaken else text
        case OtherResult():
            return _describe_result(names, difference)
        case OtherVersion(would, has, fields):
            sentence = both(
                "{0} lẽ ra là bản sau cùng, nhưng đã bị bản cũ hơn thay thế ({1}): {2}.",
                "{0} would have come last, but {1} has replaced it: {2}.",
            )
            events = _name_event(names, would), _name_event(names, has)
            return fill(sentence, *events, _describe_fields(names, has, fields))
        case OtherTarget(event, cited):
            sentence = both(
                "{0} nêu mục {1}, mà mục này nay có thể là sự kiện khác. Cần kiểm tra nội dung nào đang bị ẩn.",
                "{0} names entry {1}, which may now hold another event. Ask the authority to check which text is withheld.",
            )
            return fill(sentence, _name_event(names, event), cited)
        case UnexplainedDecision(event, first_refusal, refusal):
            reason = both(
                "có thể còn thiếu biên nhận: {0} {1} theo biên nhận, nhưng {2} khi xét lại",
                "an earlier receipt may be missing: {0} is {1} on its receipt, but {2} in the replay",
            )
            decisions = name_decision(first_refusal), name_decision(refusal)
            return fill(reason, _name_event(names, event), *decisions)


def _describe_result(names: Mapping[str, str], difference: OtherResult) -> str:
    would, has, fields = difference
    event = has or would
    assert event is not None  # noqa: S101 - one of the histories has it
    about = filter(None, map(vars(event.data).get, ("ballot", "title", "name", "unit")))
    details = join(", ", [event.subject, *(format_value(names, one) for one in about)])
    # A later version may have put the result right.
    if (version := vars(event.data).get("version")) is not None:
        details = join(", ", [details, both(f"bản {version}", f"version {version}")])
    values = _describe_fields(names, event, fields)
    if would is None:
        values = both("lẽ ra không có, nay có", "the log has it, but would not have")
    if has is None:
        values = both("lẽ ra có, nay không có", "the log would have had it, but does not")
    sentence = both("Kết quả {0} ({1}): {2}.", "The result {0} ({1}): {2}.")
    return fill(sentence, name_type(event), details, values)


def _describe_fields(
    names: Mapping[str, str], event: Event, fields: Sequence[FieldDifference]
) -> str:
    """Give both values of the fields that have a label and no hash, unit by unit."""
    sentence = both("{0} lẽ ra là {1}, nay là {2}", "{0} would have been {1}, but is {2}")
    by_unit = defaultdict(list)
    for path, would, has in fields:
        keys = tuple(part for part in path if part.isidentifier() and part not in names)
        words = _LABELS.get(path[-1]) or field_words(event.data.word(), keys)
        if words.vi == words.en or _HASH.search(f"{would} {has}"):
            continue
        criteria = "".join(f" {part}" for part in path if re.fullmatch(r"\w+\.[\w.]+", part))
        label = both(words.vi.lower() + criteria, words.en.lower() + criteria)
        values = (format_value(names, value, words.codes) for value in (would, has))
        unit = next((office_name(names, part) + ": " for part in path if part in names), "")
        by_unit[unit].append(fill(sentence, label, *values))
    parts = [concat(unit, list_some(texts)) for unit, texts in by_unit.items()]
    return list_some(parts, "; ") or both("nội dung khác nhau", "the contents differ")


def _name_event(names: Mapping[str, str], event: Event) -> str:
    return describe_event(names, event.onbehalfof or event.source, event.data.TYPE, to_ms(event.rx))


def name_type(event: Event) -> str:
    return both(*(f"“{event_name(event.data.TYPE, language)}”" for language in ("vi", "en")))


def name_decision(refusal: str | None) -> str:
    if refusal is None:
        return both("được ghi nhận", "recorded")
    title = next((one.title_vi for one in CATALOGUE.values() if one.code == refusal), refusal)
    return both(f"bị từ chối ({printable(title)})", f"refused ({printable(refusal)})")


def format_value(names: Mapping[str, str], value: object, codes: str = "") -> str:
    """Format a field's value, which may be one of the *codes* or an office's code."""
    match value:
        case tuple() | list() if value:
            return join(", ", (format_value(names, one, codes) for one in value))
        case bool():
            return both("có", "yes") if value else both("không", "no")
        case None | ():
            return both("không có", "none")
        case datetime():
            return format_time(to_ms(value))
        case date():
            return f"{value:%d/%m/%Y}"
        case Decimal():
            return both(str(value).replace(".", ","), str(value))
        case _:
            word = WORDS.get(codes, {}).get(str(value))
            text = names.get(str(value), str(value))
            return both(word.vi, word.en) if word else printable(text) + "…" * bool(text[80:])


def list_some(items: Sequence[object], separator: str = ", ") -> str:
    """Join the first few items, and count the others."""
    text = join(separator, items[:_MOST_NAMED])
    if (more := len(items) - _MOST_NAMED) > 0:
        text += both(f" và {more} trường hợp khác", f" and {more} more")
    return text
