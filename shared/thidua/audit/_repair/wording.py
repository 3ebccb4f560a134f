"""The sentences in which an audit reports on a repair."""

from __future__ import annotations

from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from datetime import date, datetime
from typing import TYPE_CHECKING, Final

from pydantic import BaseModel

from thidua._language import both, concat, fill, join
from thidua.audit._caveats import format_time, printable
from thidua.audit._repair.comparison import ABSENT
from thidua.audit._repair.differences import (
    OtherDecision,
    OtherResult,
    OtherState,
    OtherTarget,
    OtherVersion,
    UnexplainedDecision,
)
from thidua.audit._summaries import describe_event, format_day
from thidua.clock import to_ms
from thidua.words.events import EVENT_NAMES

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from thidua.audit._repair.comparison import FieldDifference
    from thidua.audit._repair.differences import Difference
    from thidua.audit._repair.log_tail import Logged
    from thidua.contracts import Event

MOST_NAMED: Final = 10
_MOST_VALUE_LENGTH: Final = 120
_CHANGED: Final = both("Việc khôi phục sổ đã làm thay đổi", "The restore changed")
KEEP_RECEIPTS: Final = both(
    "Hãy giữ các biên nhận và cung cấp lại ở mỗi lần kiểm tra sau.",
    "Keep the receipts, and give them to every later audit.",
)
NEEDS_JUDGES: Final = both(
    "cần chạy thidua verify có cài thidua-services để biết việc khôi phục có làm thay đổi kết quả hay không",
    "only thidua verify with thidua-services can tell whether the restore changed a result",
)
SANDBOX: Final = both(
    "trong sổ thử, mỗi năm thi đua có một đồng hồ riêng", "a sandbox has a clock for each year"
)
CLOCK_CORRECTED: Final = both(
    "đồng hồ của sổ bị lùi lại trong lúc đó", "the log's clock was set back in the meantime"
)
ONE_OFFICE: Final = both(
    "Các sự kiện bị mất của các biên nhận này đã trở lại sổ. Muốn biết việc khôi phục có làm thay đổi kết quả hay không, cần chạy thidua verify với biên nhận của mọi cơ quan.",
    "The lost events of these receipts are back in the log. Only thidua verify with all offices' receipts can tell whether the restore changed a result.",
)


def describe_unexamined(position: int) -> str:
    return both(
        f"Sổ đã được khôi phục ở mục {position}, nhưng việc khắc phục CHƯA được xem xét, vì không biên nhận nào được cung cấp cho thấy có sự kiện bị mất. Đề nghị mọi cơ quan cung cấp biên nhận.",
        f"The log was restored at entry {position}. That repair was NOT examined, because no given receipt shows a lost event. Ask every office for its receipts.",
    )


def describe_obstacle(reason: str) -> str:
    return fill(
        both(
            "Không xét lại được các sự kiện bị mất khi khôi phục sổ, vì {0}.",
            "The events that the restore lost cannot be replayed, because {0}.",
        ),
        reason,
    )


def describe_request(offices: Iterable[str], positions: Sequence[int]) -> str:
    return fill(
        both(
            "Cần thêm biên nhận của {0}: các mục {1} được ký trước khi khôi phục sổ hoặc nêu số thứ tự của một mục bị mất, nên có thể đã đến sớm hơn thời điểm ghi trong sổ. Hãy đề nghị các cơ quan này cung cấp toàn bộ biên nhận rồi kiểm tra lại.",
            "Receipts are needed from {0}: the entries {1} were signed before the restore or name a lost entry's position, and may first have arrived earlier than the log says. Ask those offices for all their receipts, and verify again.",
        ),
        ", ".join(offices),
        _list_some([str(position) for position in positions], ", "),
    )


def describe_success(count: int, moved: Sequence[str]) -> str:
    """Return what a replay without a difference has shown. *moved* names the events that now count from another day."""
    sentences = [
        both(
            f"Đã xét lại {count} sự kiện mà các biên nhận cho thấy bị mất khi khôi phục sổ, theo thứ tự và thời điểm nhận ban đầu: mọi quyết định và kết quả đều trùng với sổ.",
            f"The lost events that the receipts show ({count}) were replayed in their first order and at their first arrival: every decision and result is the same as in the log.",
        )
    ]
    if moved:
        heading = both(
            "Các ngày sau đã thay đổi, đến nay chưa ảnh hưởng đến kết quả nào",
            "These dates have moved, which has changed nothing so far",
        )
        sentences.append(concat(heading, ": ", _list_some(moved, "; "), "."))
    return join(" ", sentences)


def describe_unfilled(count: int) -> str:
    return both(
        f"Còn {count} mục bị mất CHƯA được xem xét vì không có biên nhận. Đó có thể là sự kiện của một cơ quan chưa cung cấp biên nhận, hoặc mục ghi nhận tệp tải lên, vốn không có biên nhận. Hãy bảo đảm mọi cơ quan đã cung cấp biên nhận.",
        f"Further lost entries ({count}) were NOT examined, because they have no receipt. They may be events of an office that gave none, or records of uploads, which have none. Make sure that every office has given its receipts.",
    )


def describe_move(names: Mapping[str, str], event: Event, logged: Logged) -> str:
    day = format_day(logged.rx_ms)
    return concat(
        _name_event(names, event), both(f" nay tính từ ngày {day.vi}", f" now counts from {day.en}")
    )


def describe_difference(names: Mapping[str, str], difference: Difference) -> str:
    """Return the sentence that names a difference, with its value in both histories."""
    match difference:
        case OtherDecision():
            return _describe_decision(names, difference)
        case OtherResult():
            return _describe_result(difference)
        case OtherVersion(would, has, fields):
            sentence = both(
                "{0} nội dung đang có hiệu lực. {1} lẽ ra là bản sau cùng, nhưng đã bị bản cũ hơn thay thế ({2}). {3}.",
                "{0} what stands. {1} would have come last, but {2} has replaced it. {3}.",
            )
            events = _name_event(names, would), _name_event(names, has)
            return fill(sentence, _CHANGED, *events, _describe_fields(fields))
        case OtherState(service, subject, fields):
            sentence = both(
                "{0} số liệu của {1} ở dịch vụ {2}. {3}.",
                "{0} what the service {2} holds for {1}. {3}.",
            )
            return fill(sentence, _CHANGED, subject, service, _describe_fields(fields))
        case OtherTarget(event, cited):
            sentence = both(
                "{0} nêu mục {1}, nhưng không có căn cứ cho thấy sau khi khôi phục sổ, mục này vẫn là sự kiện ban đầu. Đề nghị cơ quan chủ trì kiểm tra lại nội dung nào đang bị ẩn.",
                "{0} names entry {1}, which is not known to hold the same event after the restore. Ask the authority to check which text is withheld.",
            )
            return fill(sentence, _name_event(names, event), cited)
        case UnexplainedDecision(event, first_refusal, refusal):
            reason = both(
                "các biên nhận chưa giải thích được một quyết định ban đầu. {0} {1} theo biên nhận, nhưng {2} khi xét lại. Có thể còn thiếu biên nhận của một sự kiện trước đó",
                "the receipts do not explain a first decision. {0} is {1} on its receipt, but {2} in the replay. An earlier event's receipt may be missing",
            )
            decisions = _name_decision(first_refusal), _name_decision(refusal)
            return describe_obstacle(fill(reason, _name_event(names, event), *decisions))


def _describe_decision(names: Mapping[str, str], difference: OtherDecision) -> str:
    event, refusal, logged = difference
    if logged is None:
        sentence = both(
            "{0} bị mất khi khôi phục sổ và chưa trở lại: lẽ ra được ghi nhận, nhưng sổ không có. Đề nghị cơ quan đó gửi lại bằng cách mở Bàn làm việc hoặc chạy thidua outbox flush.",
            "{0} was lost in the restore and has not come back: it would have been recorded, but is not in the log. Ask that office to resend it, by opening its desk or running thidua outbox flush.",
        )
        return fill(sentence, _name_event(names, event))
    sentence = both(
        "{0} một quyết định. {1} (mục {2}) lẽ ra {3}, nhưng trong sổ {4}.",
        "{0} a decision. {1} (entry {2}) would have been {3}, but the log has it as {4}.",
    )
    decisions = _name_decision(refusal), _name_decision(logged.refusal)
    return fill(sentence, _CHANGED, _name_event(names, event), logged.position, *decisions)


def _describe_result(difference: OtherResult) -> str:
    would, has, position, fields = difference
    event = has or would
    assert event is not None  # noqa: S101 - one of the histories has it
    word = event.data.word()
    name = both(f"“{EVENT_NAMES.get(event.data.TYPE, word)}”", f"“{word.replace('-', ' ')}”")
    details = [event.subject, *filter(None, map(vars(event.data).get, ("ballot", "unit")))]
    if position is not None:
        details.append(both(f"mục {position}", f"entry {position}"))
    lead = concat(_CHANGED, both(" kết quả ", " the result "), name, " (", join(", ", details), ")")
    if would is None:
        return concat(
            lead, both(": sổ có, nhưng lẽ ra không có.", ": the log has it, but would not have.")
        )
    if has is None:
        return concat(
            lead,
            both(": lẽ ra có, nhưng sổ không có.", ": the log would have had it, but does not."),
        )
    return concat(lead, ". ", _describe_fields(fields), ".")


def _describe_fields(fields: Sequence[FieldDifference]) -> str:
    sentence = both("{0}: lẽ ra là {1}, nay là {2}", "{0} would have been {1}, but is {2}")
    return join(
        "; ",
        (
            fill(sentence, printable(path, _MOST_VALUE_LENGTH), _format(would), _format(has))
            for path, would, has in fields
        ),
    )


def _name_event(names: Mapping[str, str], event: Event) -> str:
    who = event.onbehalfof or event.source
    return describe_event(names, who, event.data.TYPE, to_ms(event.rx))


def _name_decision(refusal: str | None) -> str:
    if refusal is None:
        return both("được ghi nhận", "recorded")
    code = printable(refusal)
    return both(f"bị từ chối ({code})", f"refused ({code})")


def _format(value: object) -> str:
    text = _as_text(value)
    if len(text) > _MOST_VALUE_LENGTH:
        return f"{printable(text, _MOST_VALUE_LENGTH)}…"
    return printable(text, _MOST_VALUE_LENGTH)


def _as_text(value: object) -> str:
    if value is None or value is ABSENT:
        return "–"
    if isinstance(value, datetime):
        return format_time(to_ms(value))
    if isinstance(value, date):
        return f"{value:%d/%m/%Y}"
    if isinstance(value, BaseModel):
        return value.model_dump_json(exclude_none=True)
    if isinstance(value, AbstractSet):
        value = sorted(map(_as_text, value))
    if isinstance(value, tuple | list):
        return f"[{', '.join(map(_as_text, value))}]"
    return str(value)


def _list_some(items: Sequence[str], separator: str) -> str:
    if len(items) <= MOST_NAMED:
        return join(separator, items)
    more = len(items) - MOST_NAMED
    return concat(
        join(separator, items[:MOST_NAMED]), both(f" và {more} mục khác", f" and {more} more")
    )
