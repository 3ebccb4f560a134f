"""Sentences that tell a reader who knows no check's number what went wrong, and with whose event."""

from collections.abc import Mapping, Sequence
from typing import Final

from thidua.audit.caveats import Caveat, Severity, printable, short_type
from thidua.audit.checks import CHECKS, Result, Verdict
from thidua.clock import LOCAL, from_ms
from thidua.errors import ThiduaError
from thidua.language import Bilingual, both, concat, fill
from thidua.log.entry import read_entry
from thidua.signing import parse_payload, payload_of
from thidua.words.events import EVENT_NAMES
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.tlog.tiles import TileFolder

_NOUNS: Final = {
    "vote-cast": Bilingual("Phiếu biểu quyết", "vote"),
    "report-submitted": Bilingual("Báo cáo", "report"),
}
_FAULTS: Final = {
    "V01": both("{0} đã bị sửa sau khi niêm phong.", "{0} was changed after it was sealed."),
    "V06": both("{0} không có chữ ký hợp lệ.", "{0} does not have a valid signature."),
    "V07": both(
        "{0} được ký bằng khóa không có hiệu lực.", "{0} was signed with a key that was not valid."
    ),
    "V08": both(
        "{0} không nối tiếp sự kiện trước đó của cùng khóa.",
        "{0} does not follow the previous event of its key.",
    ),
    "V09": both("{0} được ghi hai lần.", "{0} is recorded twice."),
    "V10": both("{0} được ghi nhận sớm hơn mục trước nó.", "{0} is dated before an earlier entry."),
    "V12": both("{0} không đúng cấu trúc.", "{0} is not in the log's format."),
    "V13": both("{0} không được xét đúng quy tắc.", "{0} was not decided as the rules require."),
    "V14": both(
        "{0} được ghi, nhưng sổ bỏ sót một kết quả đã đến hạn khi đó.",
        "{0} is recorded, but a result that was due then is left out.",
    ),
    "V20": both(
        "{0} không do đúng dịch vụ và phiên bản quy tắc xét.",
        "{0} was not decided by the right service and version of the rules.",
    ),
}


def office_names(authentic: Authenticity) -> dict[str, str]:
    """Return the name of each authority and the short name of each unit, by code."""
    names: dict[str, str] = {}
    for registry in authentic.registries().values():
        names.update(registry.authorities)
        names.update({code: unit.names[-1].short_vi for code, unit in registry.units.items()})
    return names


def office_name(names: Mapping[str, str], source: str) -> str:
    """Return the name of the office that has the given source or code."""
    code = source.rpartition("/")[2]
    return printable(names.get(code, code))


def format_day(ms: int) -> Bilingual:
    """Format the day in Vietnam on which the time *ms* falls."""
    day = from_ms(ms).astimezone(LOCAL)
    return Bilingual(f"{day:%d/%m/%Y}", f"{day.day} {day:%B %Y}")


def describe_event(names: Mapping[str, str], source: str, wire_type: str, ms: int) -> str:
    """Return the beginning of a sentence about an event, such as "Sơn La's vote of 21 November 2020"."""
    kind, day, who = short_type(wire_type), format_day(ms), office_name(names, source)
    name = EVENT_NAMES.get(wire_type, kind)
    noun = _NOUNS.get(kind, Bilingual(f"Sự kiện “{name}”", f"event “{kind.replace('-', ' ')}”"))
    if source.startswith("/services/"):
        vi = f"{noun.vi} do máy chủ ghi ngày {day.vi}"
        return both(vi, f"The server's {noun.en} of {day.en}")
    return both(f"{noun.vi} của {who} ngày {day.vi}", f"{who}'s {noun.en} of {day.en}")


def results_of_log(results: Sequence[Result], caveats: Sequence[Caveat]) -> list[Result]:
    """Return the results on the log as it stands: without V18, if only a restore's loss leaves that check open."""
    causes = {
        caveat.is_of_loss
        for caveat in caveats
        if caveat.check == "V18" and caveat.severity is not Severity.WARNING
    }
    return [result for result in results if result.check != "V18" or causes != {True}]


def summarise(
    results: Sequence[Result],
    caveats: Sequence[Caveat],
    names: Mapping[str, str],
    files: TileFolder | None,
) -> str:
    """Return the main reason why the log as it stands did not pass, or an empty string if it passed."""
    results = results_of_log(results, caveats)
    caveats = [caveat for caveat in caveats if not caveat.is_of_loss]
    for verdict, severity in (
        (Verdict.FAILS, Severity.FAILURE),
        (Verdict.NOT_CHECKED, Severity.INCONCLUSIVE),
    ):
        found = [caveat for caveat in caveats if caveat.severity is severity and caveat.summary]
        found.sort(key=_rank_for_headline)
        open_checks = [result for result in results if result.verdict is verdict]
        summarised = {caveat.check for caveat in found}
        faults = [result for result in open_checks if result.check not in summarised]
        if faults and (verdict is Verdict.FAILS or not found):
            return _summarise_result(faults[0], names, files)
        if len({caveat.summary for caveat in found}) > 1:
            more = both("Các nội dung khác được nêu dưới đây.", "More findings follow.")
            return concat(found[0].summary, " ", more)
        if found:
            return found[0].summary
    return ""


def _rank_for_headline(caveat: Caveat) -> tuple[bool, bool]:
    """A contradicted receipt names its event, unless it only reaches beyond this copy."""
    return caveat.kind == "receipt-unproven", caveat.check != "V18"


def _summarise_result(result: Result, names: Mapping[str, str], files: TileFolder | None) -> str:
    sentence = _FAULTS.get(result.check) if result.verdict is Verdict.FAILS else None
    if sentence and files is not None and result.position is not None:
        return fill(sentence, _describe_entry(result.position, names, files))
    check = CHECKS[result.check]
    detail = result.detail
    title = both(check.title_vi, check.title_en)
    return concat(both("Phép kiểm", "The check"), " “", title, f"” ({result.check}): ", detail, ".")


def _describe_entry(position: int, names: Mapping[str, str], files: TileFolder) -> str:
    try:
        [(_, raw)] = files.entries(position - 1, position)
        entry = read_entry(position, raw)
        event = entry.said or parse_payload(payload_of(entry.jws or b""))
        # A schema refusal names only the key, whose id begins with its office's code.
        source = event.get("onbehalfof") or event.get("source") or event["kid"].partition("/")[0]
        described = describe_event(names, str(source), str(event["type"]), entry.rx_ms)
    except ThiduaError, LookupError, ValueError, OverflowError:
        return both(f"Mục {position}", f"Entry {position}")
    return concat(described, both(f" (mục {position})", f" (entry {position})"))
