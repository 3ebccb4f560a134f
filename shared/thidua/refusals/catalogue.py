"""
The refusal catalogue: every reason for rejecting an event, with its Vietnamese and English messages.

Codes are part of the protocol and never change. The decision rules return only a code and its details
(facts). The messages are rendered here when a refusal is reported, so rewording one never changes a log.
"""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from enum import StrEnum
from functools import lru_cache
from typing import Any, Final

from thidua.language import Bilingual
from thidua.refusals.dates import in_document_form
from thidua.refusals.form_words import faults_in
from thidua.words.plurals import format_sentence
from thidua.words.terms import CLUSTER, Terms
from thidua.words.years import CALENDAR
lazy from thidua.refusals.fact_words import translate_fact


class Stage(StrEnum):
    """The processing stage at which an event was refused, which determines what the log stores about it."""

    ANSWERED = "answered"
    """Reported to the sender only: the event is not logged and does not consume its ``seq``."""
    FILE = "file"
    """A refusal of an evidence file, a draft or a request about mail; no event is involved."""
    FORM = "form"
    """Failed schema validation: the log stores the event's hash and the error paths, never the values."""
    RULE = "rule"
    """Broke a business rule: the log stores the event's signed bytes and the reason."""


class Code(StrEnum):
    """The identifier of a reason for refusing an event; permanent once published."""

    JWS_MALFORMED = "JWS_MALFORMED"
    TOO_LARGE = "TOO_LARGE"
    JSON_INVALID = "JSON_INVALID"
    DUPLICATE_MEMBER = "DUPLICATE_MEMBER"
    NESTING_TOO_DEEP = "NESTING_TOO_DEEP"
    HEADER_INVALID = "HEADER_INVALID"
    CLIENT_UNPROVEN = "CLIENT_UNPROVEN"
    KEY_UNKNOWN = "KEY_UNKNOWN"
    KEY_EXPIRED = "KEY_EXPIRED"
    KEY_PREPARES = "KEY_PREPARES"
    SIGN_IN_REQUIRED = "SIGN_IN_REQUIRED"
    READ_TOKEN_INVALID = "READ_TOKEN_INVALID"  # noqa: S105 - a code
    UNIT_ENDED = "UNIT_ENDED"
    INVITATION_ENDED = "INVITATION_ENDED"
    INVITATION_ONLY = "INVITATION_ONLY"
    SIGNATURE_INVALID = "SIGNATURE_INVALID"
    AUDIENCE_WRONG = "AUDIENCE_WRONG"
    SOURCE_WRONG = "SOURCE_WRONG"
    TYPE_UNKNOWN_SERVICE = "TYPE_UNKNOWN_SERVICE"
    ENVELOPE_INVALID = "ENVELOPE_INVALID"
    CHAIN_EXPECTED = "CHAIN_EXPECTED"
    CHAIN_FORK = "CHAIN_FORK"
    CLOCK_BACKWARD = "CLOCK_BACKWARD"
    BUSY = "BUSY"
    RATE_LIMITED = "RATE_LIMITED"
    GATE_CLOSED = "GATE_CLOSED"
    NOT_FOUND = "NOT_FOUND"
    PARAMETER_INVALID = "PARAMETER_INVALID"
    HISTORY_LOST = "HISTORY_LOST"
    METHOD_UNKNOWN = "METHOD_UNKNOWN"
    RECEIPT_UNKNOWN = "RECEIPT_UNKNOWN"
    RECEIPT_UNSIGNED = "RECEIPT_UNSIGNED"
    REQUEST_INVALID = "REQUEST_INVALID"
    REQUEST_TOO_SLOW = "REQUEST_TOO_SLOW"

    UPLOAD_INVALID = "UPLOAD_INVALID"
    STATEMENT_EXPIRED = "STATEMENT_EXPIRED"
    UPLOAD_FORBIDDEN = "UPLOAD_FORBIDDEN"
    EVIDENCE_FORBIDDEN = "EVIDENCE_FORBIDDEN"
    UPLOAD_OFFSET = "UPLOAD_OFFSET"
    UPLOAD_CHECKSUM = "UPLOAD_CHECKSUM"
    UPLOAD_BUSY = "UPLOAD_BUSY"
    EVIDENCE_TOO_LARGE = "EVIDENCE_TOO_LARGE"
    EVIDENCE_QUOTA = "EVIDENCE_QUOTA"
    EVIDENCE_TYPE = "EVIDENCE_TYPE"
    EVIDENCE_HASH_MISMATCH = "EVIDENCE_HASH_MISMATCH"
    EVIDENCE_INFECTED = "EVIDENCE_INFECTED"
    EVIDENCE_UNSCANNED = "EVIDENCE_UNSCANNED"
    EVIDENCE_STORE_FULL = "EVIDENCE_STORE_FULL"
    EVIDENCE_KEPT = "EVIDENCE_KEPT"
    EVIDENCE_IN_DRAFT = "EVIDENCE_IN_DRAFT"
    EVIDENCE_TAKEN_DOWN = "EVIDENCE_TAKEN_DOWN"

    DRAFT_CHANGED = "DRAFT_CHANGED"
    DRAFT_SIGNED = "DRAFT_SIGNED"
    DRAFTS_FULL = "DRAFTS_FULL"
    ADDRESS_INVALID = "ADDRESS_INVALID"
    ADDRESSES_FULL = "ADDRESSES_FULL"
    MAIL_FORBIDDEN = "MAIL_FORBIDDEN"

    SCHEMA_INVALID = "SCHEMA_INVALID"
    TYPE_UNKNOWN = "TYPE_UNKNOWN"
    TEXT_NOT_NFC = "TEXT_NOT_NFC"
    VOTE_IN_PLAIN = "VOTE_IN_PLAIN"

    DUPLICATE_ID = "DUPLICATE_ID"
    ROLE_REQUIRED = "ROLE_REQUIRED"
    UNIT_UNKNOWN = "UNIT_UNKNOWN"
    UNIT_MERGED = "UNIT_MERGED"
    NOT_MEMBER = "NOT_MEMBER"
    CYCLE_UNKNOWN = "CYCLE_UNKNOWN"
    CYCLE_CLOSED = "CYCLE_CLOSED"
    DEADLINE_PASSED = "DEADLINE_PASSED"
    TOO_EARLY = "TOO_EARLY"
    STATE_FORBIDS = "STATE_FORBIDS"
    REASON_REQUIRED = "REASON_REQUIRED"
    ALREADY_DONE = "ALREADY_DONE"
    REFERENCE_UNKNOWN = "REFERENCE_UNKNOWN"
    REMEDY_UNAVAILABLE = "REMEDY_UNAVAILABLE"
    ITEM_INVALID = "ITEM_INVALID"
    ITEM_UNKNOWN = "ITEM_UNKNOWN"
    GRANT_REQUIRED = "GRANT_REQUIRED"
    NOT_RECORDABLE = "NOT_RECORDABLE"
    SOURCE_REQUIRED = "SOURCE_REQUIRED"
    SOURCE_FILE_REQUIRED = "SOURCE_FILE_REQUIRED"
    SUBMITTED_BY_UNIT = "SUBMITTED_BY_UNIT"
    NEWER_IN_FORCE = "NEWER_IN_FORCE"
    ENTRY_REPLACED = "ENTRY_REPLACED"
    CHARACTER_UNKNOWN = "CHARACTER_UNKNOWN"
    POSITION_LOST = "POSITION_LOST"
    NOT_OWN_RECORD = "NOT_OWN_RECORD"
    DATE_INVALID = "DATE_INVALID"
    OVERLAP = "OVERLAP"
    KEY_USED = "KEY_USED"
    KEY_INVALID = "KEY_INVALID"
    POSSESSION_UNPROVEN = "POSSESSION_UNPROVEN"
    RULEBOOK_INVALID = "RULEBOOK_INVALID"
    TABLE_SUM_WRONG = "TABLE_SUM_WRONG"
    NOT_REGISTERED = "NOT_REGISTERED"
    CRITERION_UNKNOWN = "CRITERION_UNKNOWN"
    CRITERION_OUT_OF_RANGE = "CRITERION_OUT_OF_RANGE"
    SCORE_STEP_WRONG = "SCORE_STEP_WRONG"
    LADDER_MISMATCH = "LADDER_MISMATCH"
    SCORES_INCOMPLETE = "SCORES_INCOMPLETE"
    SELF_SCORING = "SELF_SCORING"
    TEAM_OVERLAP = "TEAM_OVERLAP"
    EVIDENCE_MISSING = "EVIDENCE_MISSING"
    NOT_ELIGIBLE = "NOT_ELIGIBLE"
    NO_QUORUM = "NO_QUORUM"
    BALLOT_NOT_OPEN = "BALLOT_NOT_OPEN"
    BALLOT_CLOSED = "BALLOT_CLOSED"
    ALREADY_COUNTED = "ALREADY_COUNTED"
    NOT_ON_ROLL = "NOT_ON_ROLL"
    NOT_A_NOMINEE = "NOT_A_NOMINEE"
    TOO_MANY_CHOICES = "TOO_MANY_CHOICES"
    MODE_WRONG = "MODE_WRONG"
    COUNT_ARITHMETIC = "COUNT_ARITHMETIC"
    BOARD_INVALID = "BOARD_INVALID"
    COUNTS_DIFFER = "COUNTS_DIFFER"
    BALLOT_INVALID = "BALLOT_INVALID"
    BALLOT_TOO_LONG = "BALLOT_TOO_LONG"
    TRUSTEES_INVALID = "TRUSTEES_INVALID"
    RANKING_OUTDATED = "RANKING_OUTDATED"
    MINUTES_INCOMPLETE = "MINUTES_INCOMPLETE"
    QUOTA_EXCEEDED = "QUOTA_EXCEEDED"
    EXCLUSIVE_TITLE = "EXCLUSIVE_TITLE"
    AWARD_REJECTED = "AWARD_REJECTED"
    REWARD_MISMATCH = "REWARD_MISMATCH"
    DECISION_UNFOUNDED = "DECISION_UNFOUNDED"
    SIGNED_ALREADY = "SIGNED_ALREADY"
    PLEDGE_NOT_OPEN = "PLEDGE_NOT_OPEN"
    PLEDGE_TEXT_DIFFERS = "PLEDGE_TEXT_DIFFERS"
    TARGET_UNKNOWN = "TARGET_UNKNOWN"


@dataclass(frozen=True, slots=True)
class Words:
    """The title, explanation and suggested fix of a refusal in Vietnamese and English, with all placeholders filled in."""

    title_vi: str
    title_en: str
    detail_vi: str
    detail_en: str
    fix_vi: str
    fix_en: str


@dataclass(frozen=True, slots=True)
class Refusal:
    """
    The definition of one reason for refusing an event: its HTTP status, whether a retry may succeed, and its messages.

    Every refusal that is stored in the log has status 422; the code gives the reason. ``detail_*`` and
    ``fix_*`` are message templates. ``facts`` lists their placeholders, whose values the decision rules
    supply.
    """

    code: Code
    stage: Stage
    status: int
    retryable: bool
    facts: tuple[str, ...]
    title_vi: str
    detail_vi: str
    fix_vi: str
    title_en: str
    detail_en: str
    fix_en: str

    def words(
        self,
        facts: Mapping[str, object],
        called: Callable[[str], str] = str,
        terms: Terms = CLUSTER,
        figure: Callable[[str], str] = str,
    ) -> Words:
        """
        Render the messages for a refused event, filling their placeholders from the refusal's details (*facts*).

        A missing value is shown as a dash. Values other than names are translated
        (:mod:`thidua.refusals.fact_words`), and the Vietnamese text formats dates as official documents do.
        The callback *called* returns the display form of a name or date, and *figure* that of a quantity.
        The argument *terms* holds the terminology of the cluster concerned.
        """
        quoted = _quoted_placeholders(self.detail_vi)

        def vietnamese_display_form(text: str) -> str:
            return in_document_form(text) or called(text)

        vi: dict[str, str] = {}
        en: dict[str, str] = {}
        for name in self.facts:
            fact = facts.get(name, facts.get(ELSEWHERE.get(name, "")))
            if name == "year" and (year := CALENDAR.number(str(fact))):
                vi[name], en[name] = terms.year(year), terms.span(year)
                continue
            if (
                self.stage is Stage.RULE
                and name in _QUANTITIES
                and name not in quoted
                and _NUMBER.fullmatch(str(fact))
            ):
                vi[name] = en[name] = figure(str(fact))
                continue
            vi[name], en[name] = _translate_refusal_detail(
                "" if name in quoted else name, fact, called, terms, figure
            )
            if name not in quoted:
                limit = in_document_form(str(fact), limit=True) if name == "deadline" else None
                vi[name] = (
                    limit
                    or _translate_refusal_detail(
                        name, fact, vietnamese_display_form, terms, figure
                    ).vi
                )
        vi["faults"], en["faults"] = faults_in(
            facts, lambda fact: _translate_refusal_detail("", fact, called, terms).vi
        )
        return Words(
            title_vi=terms.say(self.title_vi),
            title_en=self.title_en,
            detail_vi=terms.say(_without_empty_items(self.detail_vi, vi)).format_map(vi),
            detail_en=format_sentence(_without_empty_items(self.detail_en, en), en),
            fix_vi=terms.say(self.fix_vi).format_map(vi),
            fix_en=format_sentence(self.fix_en, en),
        )


_MAX_FACT_LENGTH: Final = 200
_MISSING: Final = "—"
_NUMBER: Final = re.compile(r"-?\d{1,30}(?:\.\d{1,30})?")
_QUANTITIES: Final = frozenset({"given", "expected", "min", "max", "step"})
"""The facts in which a number is an amount. Elsewhere, 1.10 may be a criterion."""
_QUOTED_PLACEHOLDER: Final = re.compile(r"“\{(\w+)\}”")
_FURTHER_ITEM: Final = re.compile(r", “\{(\w+)\}”")
ELSEWHERE: Final = {"fault": "needed", "other": "holds"}
"""Alternative names under which some refusals store a fact; names already in a log cannot be changed."""


@lru_cache(maxsize=256)
def _quoted_placeholders(template: str) -> frozenset[str]:
    """Return the placeholders that *template* puts in quotation marks; their values are shown untranslated."""
    return frozenset(_QUOTED_PLACEHOLDER.findall(template))


def _without_empty_items(template: str, values: Mapping[str, str]) -> str:
    """Drop the quoted items after a comma that have no value, such as the title in a refusal that is about none."""
    return _FURTHER_ITEM.sub(lambda item: item[0] if values[item[1]] else "", template)


def _format_refusal_detail(fact: object) -> str:
    if fact is None:
        return _MISSING
    if isinstance(fact, (list, tuple, set, frozenset)):
        parts = [_format_refusal_detail(part) for part in fact]
        return _sanitise_detail_text(
            ", ".join(sorted(parts) if isinstance(fact, (set, frozenset)) else parts)
        )
    return _sanitise_detail_text(str(fact))


def _translate_refusal_detail(
    name: str,
    fact: object,
    called: Callable[[str], str],
    terms: Terms,
    figure: Callable[[str], str] = str,
) -> Bilingual:
    """
    Render one detail (fact) of a refusal in Vietnamese and English.

    *name* is the name of the fact. If it is empty, the value is a proper name and is left untranslated.
    """
    if fact is None:
        return Bilingual(_MISSING, _MISSING)
    if isinstance(fact, (list, tuple, set, frozenset)):
        parts = [_translate_refusal_detail(name, part, called, terms, figure) for part in fact]
        if isinstance(fact, (set, frozenset)):
            parts.sort()
        if name and not parts:
            return _translate_refusal_detail(name, "", called, terms)
        vi, en = (", ".join(text) for text in ([p.vi for p in parts], [p.en for p in parts]))
        return Bilingual(_sanitise_detail_text(vi), _sanitise_detail_text(en))
    text = _sanitise_detail_text(str(fact))
    words = translate_fact(name, text, called, terms, figure) if name else None
    plain = _sanitise_detail_text(called(text)) if isinstance(fact, str) else text
    return words or Bilingual(plain, plain)


def _sanitise_detail_text(text: str) -> str:
    # Facts may quote untrusted input, so remove control characters and limit the length.
    clean = "".join(char if char.isprintable() else " " for char in text[: _MAX_FACT_LENGTH + 1])
    return clean if len(clean) <= _MAX_FACT_LENGTH else f"{clean[: _MAX_FACT_LENGTH - 1]}…"


def problem(
    code: Code,
    facts: Mapping[str, object] | None = None,
    *,
    path: str | None = None,
    given: object = None,
    expected: object = None,
    rule: str | None = None,
    event: str | None = None,
    terms: Terms = CLUSTER,
) -> dict[str, Any]:
    """
    Return the RFC 9457 problem document for the refusal *code*.

    All fields are always present, and ``null`` if unknown. *path* is a JSON pointer into the event, *rule*
    the article on which the refusal is based, *event* the event hash, and *terms* the terminology of the
    cluster concerned. The ``facts`` field repeats the facts in machine-readable form (such as
    ``expected_seq`` of ``CHAIN_EXPECTED``).
    """
    facts = dict(facts or {})
    refusal = CATALOGUE[code]
    for name, value in (("path", path), ("given", given), ("expected", expected)):
        if value is not None:
            facts.setdefault(name, value)
    words = refusal.words(facts, terms=terms)
    return {
        "type": f"/v1/refusals/{code}",
        "title": words.title_vi,
        "status": refusal.status,
        "detail": words.detail_vi,
        "code": str(code),
        "title_vi": words.title_vi,
        "detail_vi": words.detail_vi,
        "title_en": words.title_en,
        "detail_en": words.detail_en,
        "path": path if path is not None else _format_optional_detail(facts.get("path")),
        "given": _format_optional_detail(given if given is not None else facts.get("given")),
        "expected": _format_optional_detail(
            expected if expected is not None else facts.get("expected")
        ),
        "fix_vi": words.fix_vi,
        "fix_en": words.fix_en,
        "retryable": refusal.retryable,
        "rule": rule if rule is not None else _format_optional_detail(facts.get("rule")),
        "event": event,
        "facts": {name: _to_json_value(fact) for name, fact in facts.items()},
    }


def _format_optional_detail(fact: object) -> str | None:
    return None if fact is None else _format_refusal_detail(fact)


def _to_json_value(fact: object) -> str | int | bool | list[Any] | None:
    if fact is None or isinstance(fact, (bool, int)):
        return fact
    if isinstance(fact, (list, tuple)):
        return [_to_json_value(part) for part in fact]
    return _format_refusal_detail(fact)


def _define_refusal(
    code: Code,
    stage: Stage,
    status: int,
    *facts: str,
    vi: tuple[str, str, str],
    en: tuple[str, str, str],
    retry: bool = False,
) -> Refusal:
    return Refusal(code, stage, status, retry, facts, *vi, *en)


_ROWS: Final = (
    # Reported to the sender only, not logged.
    _define_refusal(
        Code.JWS_MALFORMED,
        Stage.ANSWERED,
        400,
        "expected",
        "given",
        vi=(
            "Gói tin ký số không đúng dạng",
            "Cần: {expected}. Nhận được: {given}.",
            "Gửi một chuỗi JWS gồm ba phần ngăn bằng dấu chấm, mã hóa base64url, không có dấu “=”.",
        ),
        en=(
            "The signed message is malformed",
            "Expected: {expected}. Given: {given}.",
            "Send one compact JWS: three base64url parts, two dots, no padding.",
        ),
    ),
    _define_refusal(
        Code.TOO_LARGE,
        Stage.ANSWERED,
        413,
        "given",
        "expected",
        vi=(
            "Gói tin quá lớn",
            "Kích thước {given}; cho phép: {expected}.",
            "Chia lô thành nhiều lần gửi; tệp thì gửi ở phần tài liệu kiểm chứng, sự kiện chỉ ghi mã băm của tệp.",
        ),
        en=(
            "The message is too large",
            "Its size is {given}; allowed: {expected}.",
            "Send fewer events at once; upload files as evidence and refer to them by hash in the event.",
        ),
    ),
    _define_refusal(
        Code.JSON_INVALID,
        Stage.ANSWERED,
        400,
        "expected",
        "given",
        vi=(
            "Nội dung không phải JSON hợp lệ",
            "Cần: {expected}. Nhận được: {given}.",
            'Kiểm tra nội dung bằng công cụ JSON; dùng UTF-8. Số thập phân ghi trong ngoặc kép, như "57.5".',
        ),
        en=(
            "The content is not valid JSON",
            "Expected: {expected}. Given: {given}.",
            'Check it with a JSON tool; use UTF-8. Write a decimal number as a string, such as "57.5".',
        ),
    ),
    _define_refusal(
        Code.DUPLICATE_MEMBER,
        Stage.ANSWERED,
        400,
        "path",
        vi=(
            "Một trường được ghi hai lần",
            "Trường “{path}” xuất hiện hơn một lần trong cùng một đối tượng.",
            "Giữ lại một trường và ký lại.",
        ),
        en=(
            "A field appears twice",
            "The field “{path}” occurs more than once in one object.",
            "Keep one of them and sign again.",
        ),
    ),
    _define_refusal(
        Code.NESTING_TOO_DEEP,
        Stage.ANSWERED,
        400,
        "expected",
        vi=(
            "Nội dung lồng nhau quá sâu",
            "Cho phép: {expected}.",
            "Giảm số tầng lồng nhau theo mẫu của loại sự kiện.",
        ),
        en=(
            "The content is nested too deeply",
            "Allowed: {expected}.",
            "Follow the schema of the event type.",
        ),
    ),
    _define_refusal(
        Code.HEADER_INVALID,
        Stage.ANSWERED,
        400,
        "expected",
        "given",
        vi=(
            "Phần đầu của chữ ký không đúng",
            "Cần: {expected}. Nhận được: {given}.",
            "Phần đầu gồm đúng ba trường: alg, kid và typ “thidua-event+jws”.",
        ),
        en=(
            "The signature header is wrong",
            "Expected: {expected}. Given: {given}.",
            "The header must have exactly alg, kid and typ “thidua-event+jws”.",
        ),
    ),
    _define_refusal(
        Code.CLIENT_UNPROVEN,
        Stage.ANSWERED,
        401,
        "publisher",
        "expected",
        retry=True,
        vi=(
            "Máy gửi chưa chứng minh được mình là ai",
            "Ngoài chữ ký, “{publisher}” cần: {expected}.",
            "Kiểm tra mã truy cập hoặc chứng thư máy khách do người vận hành cấp rồi gửi lại đúng nội dung này. Trên trình duyệt, nhập mã truy cập ở trang Đăng nhập.",
        ),
        en=(
            "The client is not authenticated",
            "In addition to the signature, “{publisher}” needs: {expected}.",
            "Check the token or the client certificate the operator gave you and send the same event again. In a browser, enter the token on the sign-in page.",
        ),
    ),
    _define_refusal(
        Code.KEY_UNKNOWN,
        Stage.ANSWERED,
        401,
        "kid",
        retry=True,
        vi=(
            "Chưa có khóa này",
            "Khóa “{kid}” chưa được đăng ký.",
            "Kiểm tra tên khóa. Nếu khóa vừa được đăng ký, hãy gửi lại sau ít giây.",
        ),
        en=(
            "The key is not known",
            "Key “{kid}” is not registered.",
            "Check the key's name. If it was registered just now, send again in a few seconds.",
        ),
    ),
    _define_refusal(
        Code.KEY_EXPIRED,
        Stage.ANSWERED,
        401,
        "kid",
        vi=(
            "Khóa không còn hiệu lực",
            "Khóa “{kid}” đã được thay hoặc thu hồi.",
            "Ký lại bằng khóa đang có hiệu lực của đơn vị.",
        ),
        en=(
            "The key is no longer valid",
            "Key “{kid}” was replaced or revoked.",
            "Sign again with a valid key of the unit.",
        ),
    ),
    _define_refusal(
        Code.SIGN_IN_REQUIRED,
        Stage.ANSWERED,
        401,
        retry=True,
        vi=(
            "Cần đăng nhập",
            "Nội dung này chỉ dành cho thành viên. Chưa đăng nhập, hoặc phiên làm việc đã hết hạn.",
            "Hãy vào trang Đăng nhập. Phần mềm gửi phiên đã ký hoặc mã xem trong “Thidua-Access”.",
        ),
        en=(
            "Sign in first",
            "This is for members only. You are not signed in, or your session has expired.",
            "Go to the sign-in page. A program sends a signed session or a read token in “Thidua-Access”.",
        ),
    ),
    _define_refusal(
        Code.READ_TOKEN_INVALID,
        Stage.ANSWERED,
        401,
        vi=(
            "Mã xem không có hiệu lực",
            "Mã xem này bị gõ sai, đã hết hạn hoặc đã bị thu hồi.",
            "Chép lại đủ cả mã, hoặc đề nghị cơ quan chủ trì cấp mã mới.",
        ),
        en=(
            "The read token is not valid",
            "This read token is mistyped, has expired or was revoked.",
            "Copy the whole token again, or ask the authority for a new one.",
        ),
    ),
    _define_refusal(
        Code.UNIT_ENDED,
        Stage.ANSWERED,
        401,
        "given",
        "date",
        vi=(
            "Đơn vị không còn hoạt động",
            "Đơn vị “{given}” đã giải thể, sáp nhập hoặc chia tách từ {date}, nên khóa của đơn vị không dùng được nữa.",
            "Dùng khóa của đơn vị kế thừa, hoặc liên hệ cơ quan chủ trì.",
        ),
        en=(
            "The unit no longer exists",
            "Unit “{given}” was dissolved, merged or split on {date}, so its keys no longer work.",
            "Use a key of its successor, or contact the authority.",
        ),
    ),
    _define_refusal(
        Code.KEY_PREPARES,
        Stage.ANSWERED,
        403,
        "kid",
        vi=(
            "Khóa này chỉ để soạn, không ký được",
            "Khóa “{kid}” dùng để tải tệp lên và chuyển bản soạn cho người ký.",
            "Chuyển bản soạn cho người giữ khóa ký của đơn vị, hoặc nhờ người đó đăng ký cho mình một khóa ký.",
        ),
        en=(
            "This key can prepare drafts but cannot sign",
            "Key “{kid}” is for uploading files and for handing drafts to whoever signs.",
            "Hand the draft to a holder of a signing key of the unit, or have them register a signing key for you.",
        ),
    ),
    _define_refusal(
        Code.INVITATION_ENDED,
        Stage.ANSWERED,
        401,
        "kid",
        vi=(
            "Giấy mời không còn hiệu lực",
            "Giấy mời “{kid}” đã được dùng, đã hết hạn hoặc đã bị thu hồi.",
            "Đề nghị nơi đã mời gửi giấy mời mới.",
        ),
        en=(
            "The invitation is no longer valid",
            "Invitation “{kid}” was used, has expired or was revoked.",
            "Ask the inviter for a new invitation.",
        ),
    ),
    _define_refusal(
        Code.INVITATION_ONLY,
        Stage.ANSWERED,
        403,
        "kid",
        vi=(
            "Giấy mời chỉ dùng để tạo khóa",
            "“{kid}” là khóa dùng một lần của giấy mời, không ký được văn bản khác.",
            "Mở đường dẫn trên giấy mời để tạo khóa riêng, rồi ký bằng khóa đó.",
        ),
        en=(
            "An invitation can only register a key",
            "“{kid}” is an invitation's one-time key and cannot sign anything else.",
            "Open the invitation's link to make your own key, and sign with that key.",
        ),
    ),
    _define_refusal(
        Code.SIGNATURE_INVALID,
        Stage.ANSWERED,
        401,
        "kid",
        "expected",
        "given",
        vi=(
            "Chữ ký số không hợp lệ",
            "Chữ ký không khớp với khóa “{kid}”. Cần: {expected}. Nhận được: {given}.",
            "Ký đúng các byte sẽ gửi bằng đúng khóa. Với ES256: r và s (64 byte), s ở nửa dưới.",
        ),
        en=(
            "The signature is invalid",
            "The signature does not match key “{kid}”. Expected: {expected}. Given: {given}.",
            "Sign the exact bytes you send with that key. For ES256: r and s in 64 bytes, low s.",
        ),
    ),
    _define_refusal(
        Code.AUDIENCE_WRONG,
        Stage.ANSWERED,
        403,
        "expected",
        "given",
        vi=(
            "Sự kiện gửi cho sổ khác",
            "Sự kiện ghi nơi nhận là “{given}”; sổ này là “{expected}”.",
            "Sửa trường aud thành “{expected}” và ký lại.",
        ),
        en=(
            "The event is meant for another log",
            "It names the log “{given}”; this one is “{expected}”.",
            "Set aud to “{expected}” and sign again.",
        ),
    ),
    _define_refusal(
        Code.SOURCE_WRONG,
        Stage.ANSWERED,
        403,
        "kid",
        "expected",
        "given",
        vi=(
            "Khóa và nơi gửi không khớp",
            "Khóa “{kid}” thuộc “{expected}”; sự kiện ghi nơi gửi là “{given}”.",
            "Ghi đúng nơi gửi, hoặc ký bằng khóa của đơn vị đó.",
        ),
        en=(
            "Key and source do not match",
            "Key “{kid}” belongs to “{expected}”; the event names the source “{given}”.",
            "Name the right source, or sign with that unit's key.",
        ),
    ),
    _define_refusal(
        Code.TYPE_UNKNOWN_SERVICE,
        Stage.ANSWERED,
        400,
        "given",
        vi=(
            "Không có bộ phận nhận loại sự kiện này",
            "Loại “{given}” không thuộc phần việc nào.",
            "Dùng loại sự kiện có trong danh mục, dạng thidua.<phần việc>.<tên>.v<số>.",
        ),
        en=(
            "No service accepts this event type",
            "The type “{given}” belongs to no service.",
            "Use a type from the catalogue, of the form thidua.<service>.<name>.v<n>.",
        ),
    ),
    _define_refusal(
        Code.ENVELOPE_INVALID,
        Stage.ANSWERED,
        400,
        "path",
        "expected",
        "given",
        vi=(
            "Phần bao của sự kiện chưa đúng",
            "Trường “{path}”: cần {expected}; nhận được {given}.",
            "Sửa trường này theo mẫu CloudEvents của danh mục và ký lại.",
        ),
        en=(
            "The event's envelope is invalid",
            "Field “{path}”: expected {expected}; given {given}.",
            "Correct the field to match the CloudEvents model in the catalogue and sign again.",
        ),
    ),
    _define_refusal(
        Code.CHAIN_EXPECTED,
        Stage.ANSWERED,
        409,
        "kid",
        "expected_seq",
        "expected_prev",
        "given_seq",
        retry=True,
        vi=(
            "Chưa đến lượt sự kiện này",
            "Khóa “{kid}”: cần số {expected_seq}, sau {expected_prev}; nhận được số {given_seq}.",
            "Nếu số đã đúng, ghi lại prev như trên và ký lại; nếu không, gửi các sự kiện còn thiếu trước.",
        ),
        en=(
            "The event is out of sequence",
            "Key “{kid}”: number {expected_seq} after {expected_prev} is next; given {given_seq}.",
            "If the number is right, set prev as above and sign again; otherwise send the missing events first.",
        ),
    ),
    _define_refusal(
        Code.CHAIN_FORK,
        Stage.ANSWERED,
        409,
        "kid",
        "seq",
        "recorded_position",
        vi=(
            "Số thứ tự đã dùng cho sự kiện khác",
            "Số {seq} của khóa “{kid}” đã ghi ở vị trí {recorded_position} với nội dung khác.",
            "Lấy số tiếp theo từ sổ và ký lại. Mỗi hệ thống dùng một khóa riêng.",
        ),
        en=(
            "The sequence number was used for another event",
            "Number {seq} of key “{kid}” is another event, at position {recorded_position}.",
            "Fetch the next sequence number and sign again. Give each system a key of its own.",
        ),
    ),
    _define_refusal(
        Code.CLOCK_BACKWARD,
        Stage.ANSWERED,
        409,
        "expected",
        "given",
        vi=(
            "Thời gian của sổ thử nghiệm đi lùi",
            "Thời điểm của sự kiện cần: {expected}. Sự kiện ghi {given}.",
            "Gửi các sự kiện theo đúng trình tự thời gian.",
        ),
        en=(
            "The sandbox clock would go backward",
            "The event's time should be: {expected}. Given: {given}.",
            "Send the events in order of time.",
        ),
    ),
    _define_refusal(
        Code.BUSY,
        Stage.ANSWERED,
        503,
        "seconds",
        retry=True,
        vi=(
            "Hệ thống tạm thời chưa ghi được",
            "Sự kiện chưa được nhận.",
            "Hãy gửi lại đúng nội dung này sau {seconds} giây.",
        ),
        en=(
            "Writing is not possible just now",
            "The event was not accepted.",
            "Send the same event again in {seconds} seconds.",
        ),
    ),
    _define_refusal(
        Code.RATE_LIMITED,
        Stage.ANSWERED,
        429,
        "seconds",
        "expected",
        retry=True,
        vi=(
            "Gửi quá nhanh",
            "Sự kiện chưa được nhận vì mỗi bên chỉ được gửi trung bình {expected}.",
            "Hãy gửi lại đúng nội dung này sau {seconds} giây.",
        ),
        en=(
            "Too many requests",
            "The event was not accepted: each publisher may send {expected} on average.",
            "Send the same event again in {seconds} seconds.",
        ),
    ),
    _define_refusal(
        Code.GATE_CLOSED,
        Stage.ANSWERED,
        503,
        "seconds",
        retry=True,
        vi=(
            "Sổ đang được đối chiếu",
            "Sổ tạm đóng để đối chiếu với bản lưu. Sự kiện chưa được nhận.",
            "Hãy gửi lại đúng nội dung này sau {seconds} giây.",
        ),
        en=(
            "The log is being checked against its archive",
            "The log is closed while it is compared with its archive. The event was not accepted.",
            "Send the same event again in {seconds} seconds.",
        ),
    ),
    _define_refusal(
        Code.NOT_FOUND,
        Stage.ANSWERED,
        404,
        "given",
        vi=(
            "Không tìm thấy",
            "Không có “{given}”.",
            "Kiểm tra lại địa chỉ hoặc mã.",
        ),
        en=(
            "Not found",
            "There is no “{given}”.",
            "Check the address or the code.",
        ),
    ),
    _define_refusal(
        Code.PARAMETER_INVALID,
        Stage.ANSWERED,
        400,
        "path",
        "given",
        "expected",
        vi=(
            "Tham số không dùng được",
            "Không dùng được tham số “{path}” với giá trị “{given}”. Có thể dùng: “{expected}”.",
            "Xem tên và giới hạn của tham số ở /v1/openapi.json; mã cụm, mã đơn vị phải đã đăng ký.",
        ),
        en=(
            "The parameter is not valid",
            "The parameter “{path}” with the value “{given}” cannot be used. Try: “{expected}”.",
            "See /v1/openapi.json for names and limits; a cluster or unit must be registered.",
        ),
    ),
    _define_refusal(
        Code.HISTORY_LOST,
        Stage.ANSWERED,
        410,
        "given",
        vi=(
            "Sổ không còn vị trí đọc này",
            "Vị trí đọc “{given}” không có trong sổ hiện tại: sổ đã được khôi phục, hoặc đây là sổ khác.",
            "Bỏ các sự kiện đã nhận sau vị trí ghi trong sự kiện khôi phục sổ, rồi đọc lại từ vị trí đó.",
        ),
        en=(
            "The cursor is not in the log's history",
            "The cursor “{given}” is not in this log: the log was restored, or it is another one.",
            "Discard what you received after the position in log-restored, and read on from there.",
        ),
    ),
    _define_refusal(
        Code.RECEIPT_UNKNOWN,
        Stage.ANSWERED,
        404,
        "given",
        retry=True,
        vi=(
            "Chưa có biên nhận",
            "Chưa có biên nhận cho sự kiện “{given}”.",
            "Nếu vừa gửi, hãy hỏi lại sau ít giây; nếu không, hãy gửi lại sự kiện.",
        ),
        en=(
            "There is no receipt yet",
            "There is no receipt for the event “{given}”.",
            "If it was sent just now, try again in a few seconds; otherwise send it again.",
        ),
    ),
    _define_refusal(
        Code.RECEIPT_UNSIGNED,
        Stage.ANSWERED,
        404,
        "given",
        vi=(
            "Không có biên nhận đã ký",
            "Cổng tiếp nhận không có khóa đã đăng ký trong sổ này để ký biên nhận “{given}”.",
            "Dùng biên nhận không ký; cơ quan chủ trì đăng ký khóa của cổng (services/door) thì có biên nhận đã ký.",
        ),
        en=(
            "There is no signed receipt",
            "The door has no key registered in this log to sign the receipt “{given}” with.",
            "Use the plain receipt; once the authority registers a key of the door (services/door), receipts are signed.",
        ),
    ),
    _define_refusal(
        Code.REQUEST_INVALID,
        Stage.ANSWERED,
        400,
        "path",
        "given",
        "expected",
        vi=(
            "Tham số của yêu cầu sai",
            "Tham số “{path}” cần: {expected}. Nhận được: {given}.",
            "Sửa tham số theo tài liệu tại /v1/openapi.json rồi gửi lại.",
        ),
        en=(
            "A parameter of the request is wrong",
            "The parameter “{path}” should be: {expected}. Given: {given}.",
            "Correct it according to /v1/openapi.json and repeat the request.",
        ),
    ),
    _define_refusal(
        Code.METHOD_UNKNOWN,
        Stage.ANSWERED,
        405,
        "given",
        "expected",
        vi=(
            "Phương thức không dùng ở đây",
            "Địa chỉ này không nhận {given}.",
            "Dùng {expected}.",
        ),
        en=(
            "The method is not allowed",
            "This address does not accept {given}.",
            "Use {expected}.",
        ),
    ),
    _define_refusal(
        Code.REQUEST_TOO_SLOW,
        Stage.ANSWERED,
        408,
        "seconds",
        retry=True,
        vi=(
            "Gửi quá chậm",
            "Sau {seconds} giây chưa nhận hết nội dung; chưa có gì được nhận.",
            "Gửi lại đúng nội dung này, hoặc chia thành nhiều lần gửi nhỏ hơn.",
        ),
        en=(
            "The request timed out",
            "It was still incomplete after {seconds} seconds; none of it was accepted.",
            "Send it again, or split it into smaller requests.",
        ),
    ),
    # Evidence files: reported to the sender, not logged.
    _define_refusal(
        Code.UPLOAD_INVALID,
        Stage.FILE,
        400,
        "path",
        "expected",
        vi=(
            "Yêu cầu gửi hoặc tải tệp chưa đúng",
            "Phần “{path}” chưa đúng; cần: {expected}.",
            "Sửa phần đó rồi gửi lại.",
        ),
        en=(
            "The request to upload or download a file is malformed",
            "“{path}” is invalid; expected: {expected}.",
            "Correct it and send the request again.",
        ),
    ),
    _define_refusal(
        Code.STATEMENT_EXPIRED,
        Stage.FILE,
        403,
        "given",
        "expected",
        vi=(
            "Yêu cầu có chữ ký hết hạn hoặc hạn quá xa",
            "Hạn ghi trong yêu cầu là {given}; cần: {expected}.",
            "Xem lại đồng hồ của máy rồi gửi lại; phần đã gửi vẫn còn.",
        ),
        en=(
            "The statement has expired, or lasts too long",
            "Its expiry is {given}; expected: {expected}.",
            "Check your computer's clock and send it again; the uploaded data is kept.",
        ),
    ),
    _define_refusal(
        Code.UPLOAD_FORBIDDEN,
        Stage.FILE,
        403,
        "unit",
        "subject",
        vi=(
            "Đơn vị không gửi được tệp cho năm này",
            "Đơn vị “{unit}” không thuộc cụm của “{subject}”.",
            "Kiểm tra mã đơn vị, mã cụm và năm.",
        ),
        en=(
            "The unit cannot upload files to this cycle",
            "Unit “{unit}” is not a member of the cluster of “{subject}”.",
            "Check the codes of unit and cluster, and the year.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_FORBIDDEN,
        Stage.FILE,
        403,
        "given",
        vi=(
            "Không được xem tệp này",
            "Tệp chưa được nộp, hoặc “{given}” không phải đơn vị trong cụm của tệp hay cơ quan chủ trì cụm.",
            "Tệp chưa nộp thì chỉ đơn vị gửi mở được. Tệp đã nộp thì các đơn vị trong cụm và cơ quan chủ trì cụm mở được.",
        ),
        en=(
            "You do not have access to this file",
            "The file has not been submitted, or “{given}” is neither a member of its cluster nor its authority.",
            "Only its owner may fetch a file until an event cites it; then the cluster's members and the authority may too.",
        ),
    ),
    _define_refusal(
        Code.UPLOAD_OFFSET,
        Stage.FILE,
        409,
        "expected",
        "given",
        retry=True,
        vi=(
            "Vị trí gửi tiếp chưa khớp",
            "Máy chủ đã có {expected} byte; yêu cầu bắt đầu từ {given}.",
            "Hỏi vị trí bằng HEAD rồi gửi tiếp từ đó.",
        ),
        en=(
            "The upload offset does not match",
            "The server has {expected} bytes; the request begins at {given}.",
            "Fetch the current offset with HEAD and resume from there.",
        ),
    ),
    _define_refusal(
        Code.UPLOAD_CHECKSUM,
        Stage.FILE,
        460,
        retry=True,
        vi=(
            "Phần tệp bị hỏng trên đường truyền",
            "Mã kiểm của phần vừa gửi không khớp; phần đó bị bỏ.",
            "Gửi lại phần đó.",
        ),
        en=(
            "A part was damaged in transit",
            "The checksum of the part does not match; the part was dropped.",
            "Send the part again.",
        ),
    ),
    _define_refusal(
        Code.UPLOAD_BUSY,
        Stage.FILE,
        423,
        retry=True,
        vi=(
            "Tệp đang được gửi ở một kết nối khác",
            "Một kết nối khác đang ghi vào tệp này.",
            "Đợi vài giây rồi hỏi vị trí và gửi tiếp.",
        ),
        en=(
            "The file is being uploaded elsewhere",
            "Another connection is writing to this upload.",
            "Wait a few seconds, fetch the current offset and resume.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_TOO_LARGE,
        Stage.FILE,
        413,
        "given",
        "expected",
        vi=(
            "Tệp quá lớn",
            "Tệp có {given} byte; nhiều nhất {expected}.",
            "Giảm dung lượng (ví dụ nén ảnh) hoặc tách thành nhiều tệp.",
        ),
        en=(
            "The file is too large",
            "It has {given} bytes; at most {expected}.",
            "Make it smaller (such as its pictures) or split it.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_QUOTA,
        Stage.FILE,
        413,
        "unit",
        "given",
        "expected",
        vi=(
            "Đơn vị đã dùng hết dung lượng",
            "Với tệp này, đơn vị “{unit}” dùng {given} byte; nhiều nhất {expected}.",
            "Liên hệ người vận hành để được tăng dung lượng.",
        ),
        en=(
            "The unit's storage quota is used up",
            "With this file unit “{unit}” uses {given} bytes; at most {expected}.",
            "Ask the operator for a larger quota.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_TYPE,
        Stage.FILE,
        415,
        "given",
        "expected",
        vi=(
            "Loại tệp không được nhận",
            "Nội dung tệp: {given}. Được nhận: {expected}.",
            "Lưu tài liệu thành một loại được nhận; đuôi tên phải đúng với nội dung.",
        ),
        en=(
            "This file type is not accepted",
            "The content is: {given}. Accepted types: {expected}.",
            "Save it as one of these types, with a matching file extension.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_HASH_MISMATCH,
        Stage.FILE,
        422,
        "file",
        "expected",
        "given",
        retry=True,
        vi=(
            "Tệp không khớp mã băm đã khai",
            "Tệp “{file}”: đã khai {expected}, nhận được {given}.",
            "Hãy gửi lại tệp gốc từ đầu.",
        ),
        en=(
            "The file does not match its declared hash",
            "File “{file}”: declared {expected}, received {given}.",
            "Upload the original file again from its beginning.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_INFECTED,
        Stage.FILE,
        422,
        "file",
        vi=(
            "Tệp có mã độc",
            "Bộ quét phát hiện mã độc trong tệp “{file}”; tệp đã bị xóa.",
            "Quét máy của đơn vị, tạo lại tệp sạch và gửi tệp đó.",
        ),
        en=(
            "The file is infected",
            "The scanner found malware in “{file}”; the file was deleted.",
            "Scan your computer, recreate the file and upload the new copy.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_UNSCANNED,
        Stage.FILE,
        413,
        "file",
        "given",
        vi=(
            "Tệp quá lớn đối với bộ quét mã độc",
            "Tệp “{file}” có {given} byte, vượt giới hạn dung lượng của bộ quét nên không được lưu. Bộ quét không cho biết mức giới hạn.",
            "Giảm dung lượng hoặc tách thành nhiều tệp; hoặc đề nghị người vận hành nâng giới hạn (với ClamAV: StreamMaxLength, MaxFileSize, MaxScanSize) rồi gửi lại.",
        ),
        en=(
            "The file is too large for the virus scanner",
            "“{file}” has {given} bytes and was not kept. It exceeds a size limit of the scanner, which does not report the limit's value.",
            "Make it smaller or split it, or ask the operator to raise the limits (in ClamAV: StreamMaxLength, MaxFileSize, MaxScanSize) and send it again.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_STORE_FULL,
        Stage.FILE,
        507,
        retry=True,
        vi=(
            "Kho tệp tạm thời đầy",
            "Máy chủ không còn chỗ ghi tệp; phần đã gửi vẫn còn.",
            "Hãy gửi tiếp sau ít phút; nếu vẫn vậy, báo người vận hành.",
        ),
        en=(
            "The evidence store is full",
            "The server cannot write the file; the uploaded data is kept.",
            "Resume in a few minutes; if the problem persists, contact the operator.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_KEPT,
        Stage.FILE,
        409,
        vi=(
            "Không xóa được tệp này",
            "Tệp đã được nộp kèm một nội dung trong sổ, hoặc sổ chưa áp dụng bộ quy tắc phiên bản 3.",
            "Đề nghị cơ quan chủ trì gỡ tệp, hoặc áp dụng phiên bản 3.",
        ),
        en=(
            "This file cannot be deleted",
            "A recorded event cites the file, or the log does not use version 3 of the rules yet.",
            "Ask the authority to take the file down, or to activate version 3.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_IN_DRAFT,
        Stage.FILE,
        409,
        vi=(
            "Tệp đang được dùng",
            "Một bản soạn đang chờ ký còn dùng tệp này.",
            "Sửa hoặc bỏ bản soạn đó rồi xóa lại tệp.",
        ),
        en=(
            "This file is in use",
            "A draft that awaits signature still uses the file.",
            "Change or remove that draft, then delete the file again.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_TAKEN_DOWN,
        Stage.FILE,
        403,
        vi=(
            "Tệp này đã bị gỡ",
            "Cơ quan chủ trì đã gỡ tệp có nội dung này nên kho không nhận lại.",
            "Gửi bản đã bỏ phần không được công khai, hoặc đề nghị cơ quan chủ trì cho phép gửi lại.",
        ),
        en=(
            "This file was taken down",
            "The authority took down a file with this content, so the store does not accept it again.",
            "Send a version without the confidential part, or ask the authority to allow it again.",
        ),
    ),
    # Drafts awaiting a signature: reported to the sender, not logged.
    _define_refusal(
        Code.DRAFT_CHANGED,
        Stage.FILE,
        409,
        "kid",
        vi=(
            "Bản soạn này vừa được người khác sửa",
            "Khóa “{kid}” đã chuyển một bản mới hơn bản đang mở.",
            "Xem bản mới ở mục “Chờ ký”, hoặc chuyển lại để thay bằng bản của mình.",
        ),
        en=(
            "Somebody else has changed this draft",
            "Key “{kid}” has handed over a newer one than yours.",
            "See it under “To be signed”, or hand yours over again to replace it.",
        ),
    ),
    _define_refusal(
        Code.DRAFT_SIGNED,
        Stage.FILE,
        410,
        vi=(
            "Bản soạn này đã được ký và ghi sổ",
            "Không còn bản nào chờ ký.",
            "Xem văn bản đã ký ở mục “Đã xong”.",
        ),
        en=(
            "This draft is signed and recorded",
            "There is nothing left to sign.",
            "See what was signed under “Done”.",
        ),
    ),
    _define_refusal(
        Code.DRAFTS_FULL,
        Stage.FILE,
        413,
        "expected",
        vi=(
            "Cơ quan có quá nhiều bản chờ ký",
            "Cổng giữ nhiều nhất {expected} bản chờ ký của mỗi cơ quan, tổng cộng 1 MB.",
            "Ký hoặc xóa bớt ở mục “Chờ ký” rồi chuyển lại. Bản này vẫn còn trong trình duyệt.",
        ),
        en=(
            "Your office has too many pending drafts",
            "The door keeps at most {expected} per office, 1 MB in total.",
            "Sign or remove some under “To be signed”, then hand it over again. This browser still has it.",
        ),
    ),
    _define_refusal(
        Code.ADDRESS_INVALID,
        Stage.FILE,
        400,
        vi=(
            "Địa chỉ thư điện tử chưa đúng",
            "Mỗi lần chỉ ghi một địa chỉ, không có dấu tiếng Việt và dấu cách.",
            "Ghi theo mẫu vanthu@laocai.gov.vn.",
        ),
        en=(
            "The e-mail address is not valid",
            "Enter one address at a time, without accents or spaces.",
            "Write it like office@example.gov.vn.",
        ),
    ),
    _define_refusal(
        Code.ADDRESSES_FULL,
        Stage.FILE,
        409,
        "expected",
        "count",
        vi=(
            "Không thêm được địa chỉ nữa",
            "Mỗi cơ quan có nhiều nhất {expected} địa chỉ, và thêm không quá {count} lần trong một ngày.",
            "Xóa bớt địa chỉ không dùng, hoặc thêm vào ngày mai.",
        ),
        en=(
            "No more addresses can be added",
            "An office may have {expected} addresses, and may add {count} in a day.",
            "Erase an unused address, or add this one tomorrow.",
        ),
    ),
    _define_refusal(
        Code.MAIL_FORBIDDEN,
        Stage.FILE,
        403,
        vi=(
            "Khóa này không làm được việc đó",
            "Địa chỉ thư do chính cơ quan quản lý; Cụm trưởng, Cụm phó và bên nhập thay chỉ quản lý giúp đơn vị chưa có khóa. Thư nhắc do các bên đó hoặc cơ quan chủ trì gửi, khi năm thi đua đang mở.",
            "Mở khóa ký của cơ quan có quyền; khóa chỉ để soạn không dùng được.",
        ),
        en=(
            "This key may not do that",
            "An office manages its own addresses; officers and recorders do so only for a unit without a key. They and the authority send reminders while the year is open.",
            "Open a signing key of an entitled office; a key for drafts only is not enough.",
        ),
    ),
    # Schema validation: logged with the hash and error paths only.
    _define_refusal(
        Code.SCHEMA_INVALID,
        Stage.FORM,
        422,
        "faults",
        vi=(
            "Nội dung chưa đúng mẫu",
            "{faults}.",
            "Sửa các trường này và gửi thành một sự kiện mới. Lệnh “thidua event validate” nêu hết các lỗi và giá trị được phép trước khi gửi.",
        ),
        en=(
            "The content does not follow the schema",
            "{faults}.",
            "Correct these fields and send it as a new event. “thidua event validate” lists every error and the allowed values before you send.",
        ),
    ),
    _define_refusal(
        Code.TYPE_UNKNOWN,
        Stage.FORM,
        422,
        "given",
        vi=(
            "Không có loại sự kiện này",
            "Loại “{given}” không có trong danh mục.",
            "Xem danh mục loại sự kiện và gửi thành một sự kiện mới.",
        ),
        en=(
            "There is no such event type",
            "The type “{given}” is not in the catalogue.",
            "Look at the catalogue and send a new event.",
        ),
    ),
    _define_refusal(
        Code.TEXT_NOT_NFC,
        Stage.FORM,
        422,
        "path",
        vi=(
            "Chữ tiếng Việt chưa ở dạng dựng sẵn",
            "Trường “{path}” dùng dấu tổ hợp rời.",
            "Chuyển văn bản sang Unicode dựng sẵn (NFC) và gửi thành một sự kiện mới.",
        ),
        en=(
            "Text is not in composed form",
            "The field “{path}” uses separate combining marks.",
            "Normalise the text to Unicode NFC and send a new event.",
        ),
    ),
    _define_refusal(
        Code.VOTE_IN_PLAIN,
        Stage.FORM,
        422,
        "path",
        vi=(
            "Phiếu gửi công khai cho cuộc bỏ phiếu kín",
            "Trường “{path}” ghi lựa chọn chưa mã hóa; nhật ký không giữ nội dung này.",
            "Bỏ phiếu bằng trang bỏ phiếu kín hoặc “thidua ballot cast”.",
        ),
        en=(
            "An unencrypted vote in a secret ballot",
            "The field “{path}” contains a choice that is not encrypted; the log does not keep it.",
            "Vote on the secret ballot's page or with “thidua ballot cast”.",
        ),
    ),
    # Identity, registry and dates.
    _define_refusal(
        Code.DUPLICATE_ID,
        Stage.RULE,
        422,
        "id",
        vi=(
            "Mã sự kiện đã dùng",
            "Sổ đã có một sự kiện mang mã “{id}”.",
            "Xem kết quả của lần gửi trước. Việc đã được ghi thì không gửi nữa; chỉ nội dung khác hoặc việc từng bị từ chối mới cần mã mới.",
        ),
        en=(
            "The event id was used before",
            "An event with the id “{id}” is already in the log.",
            "Check the earlier event's result. Do not resend a recorded event; only different content or a refused event needs a new id.",
        ),
    ),
    _define_refusal(
        Code.ROLE_REQUIRED,
        Stage.RULE,
        422,
        "required",
        "held",
        vi=(
            "Việc này do vai trò khác thực hiện",
            "Bên được gửi việc này: {required}. Vai trò của bên đã gửi: {held}.",
            "Chuyển cho đơn vị có vai trò đó gửi.",
        ),
        en=(
            "A different role is required",
            "Who may send this: {required}. Roles of the sender: {held}.",
            "Have the unit with that role send it.",
        ),
    ),
    _define_refusal(
        Code.UNIT_UNKNOWN,
        Stage.RULE,
        422,
        "given",
        "date",
        vi=(
            "Không có đơn vị này",
            "Không có đơn vị mang mã “{given}” vào ngày {date}.",
            "Xem mã tại trang Đơn vị. Trường subject không ghi mã đơn vị mà ghi mã cơ quan chủ trì, như BVHTTDL; việc của một năm thì như BVHTTDL/BGPB/2021.",
        ),
        en=(
            "There is no such unit",
            "No unit has the code “{given}” on {date}.",
            "Look up the code on the Units page. The subject is never a unit: it is the authority, such as BVHTTDL, or, for an event of one cycle, BVHTTDL/BGPB/2021.",
        ),
    ),
    _define_refusal(
        Code.UNIT_MERGED,
        Stage.RULE,
        422,
        "given",
        "into",
        "date",
        vi=(
            "Đơn vị đã sắp xếp lại",
            "Đơn vị “{given}” đã nhập vào “{into}” từ ngày {date}.",
            "Hãy gửi bằng mã mới.",
        ),
        en=(
            "The unit was merged",
            "Unit “{given}” became part of “{into}” on {date}.",
            "Send with the new code.",
        ),
    ),
    _define_refusal(
        Code.NOT_MEMBER,
        Stage.RULE,
        422,
        "unit",
        "year",
        vi=(
            "Đơn vị không thuộc cụm thi đua",
            "Đơn vị “{unit}” không phải là thành viên của cụm năm {year}.",
            "Kiểm tra mã cụm và năm; nếu đúng, liên hệ cơ quan chủ trì để cập nhật thành viên.",
        ),
        en=(
            "The unit is not a member",
            "Unit “{unit}” is not a member of the cluster in {year}.",
            "Check cluster and year; if they are right, ask the authority about the membership.",
        ),
    ),
    _define_refusal(
        Code.CYCLE_UNKNOWN,
        Stage.RULE,
        422,
        "given",
        vi=(
            "Chưa mở năm thi đua này",
            "Năm thi đua “{given}” chưa được mở.",
            "Kiểm tra mã cụm và năm; nếu đúng, chờ cơ quan chủ trì mở năm thi đua.",
        ),
        en=(
            "The cycle is not open",
            "The cycle “{given}” was not opened.",
            "Check cluster and year; if they are right, wait until the authority opens it.",
        ),
    ),
    _define_refusal(
        Code.CYCLE_CLOSED,
        Stage.RULE,
        422,
        "given",
        "date",
        vi=(
            "Năm thi đua đã khép lại",
            "Năm thi đua “{given}” đã kết thúc ngày {date}.",
            "Liên hệ cơ quan chủ trì nếu cần điều chỉnh.",
        ),
        en=(
            "The cycle is closed",
            "The cycle “{given}” ended on {date}.",
            "Ask the authority if something must be corrected.",
        ),
    ),
    _define_refusal(
        Code.DEADLINE_PASSED,
        Stage.RULE,
        422,
        "deadline",
        "received",
        vi=(
            "Đã quá hạn nộp",
            "Hạn nộp: {deadline}. Đã nhận: {received}.",
            "Chỉ cơ quan chủ trì cụm gia hạn được: gửi đề nghị kèm lý do đến cơ quan đó.",
        ),
        en=(
            "The deadline has passed",
            "Deadline: {deadline} (Vietnam time). Received at {received}.",
            "Only the authority can extend it: write to the authority with your reason.",
        ),
    ),
    _define_refusal(
        Code.TOO_EARLY,
        Stage.RULE,
        422,
        "earliest",
        "received",
        vi=(
            "Chưa đến thời điểm",
            "Bước này bắt đầu từ {earliest}. Đã nhận: {received}.",
            "Gửi thành sự kiện mới khi đến thời điểm đó.",
        ),
        en=(
            "It is too early",
            "This step begins at {earliest} (Vietnam time). Received at {received}.",
            "Send a new event at or after that time.",
        ),
    ),
    _define_refusal(
        Code.STATE_FORBIDS,
        Stage.RULE,
        422,
        "state",
        "needed",
        vi=(
            "Chưa thể thực hiện ở bước này",
            "Hiện nay: {state}. Việc này chỉ thực hiện được với điều kiện: {needed}.",
            "Chỉ gửi thành sự kiện mới khi đã có điều kiện đó.",
        ),
        en=(
            "The current state does not allow this",
            "Current state: {state}. Required condition: {needed}.",
            "Send a new event only once that condition is met.",
        ),
    ),
    _define_refusal(
        Code.REASON_REQUIRED,
        Stage.RULE,
        422,
        vi=(
            "Cần nêu lý do",
            "Việc này phải có lý do, nhưng lý do còn để trống.",
            "Ghi lý do và gửi thành sự kiện mới.",
        ),
        en=(
            "A reason is needed",
            "This step needs a reason, and none was given.",
            "Write the reason and send a new event.",
        ),
    ),
    _define_refusal(
        Code.ALREADY_DONE,
        Stage.RULE,
        422,
        "what",
        vi=(
            "Việc này đã được ghi nhận",
            "Đã có: {what}.",
            "Nếu đúng ý bạn thì không cần gửi lại. Nếu cần thay đổi, dùng sự kiện điều chỉnh.",
        ),
        en=(
            "This is already recorded",
            "Already recorded: {what}.",
            "If that is what you meant, nothing more is needed. To change it, send a correcting event.",
        ),
    ),
    _define_refusal(
        Code.REMEDY_UNAVAILABLE,
        Stage.RULE,
        422,
        "given",
        vi=(
            "Không sửa được theo cách này",
            "Sự kiện loại “{given}” không đính chính hoặc rút lại được theo cách này.",
            "Xem cách sửa của từng loại sự kiện trong hướng dẫn “Sửa sai sót”.",
        ),
        en=(
            "This remedy is not available",
            "An event of the type “{given}” cannot be corrected or withdrawn in this way.",
            "Look up the remedy for this event type in the manual, under “Corrections”.",
        ),
    ),
    _define_refusal(
        Code.ITEM_INVALID,
        Stage.RULE,
        422,
        "given",
        "fields",
        vi=(
            "Chưa nêu đúng nội dung cần rút lại",
            "Một sự kiện “{given}” được xác định bằng các trường sau: {fields}.",
            "Ghi đúng các trường đó trong item, với giá trị của sự kiện gốc, rồi gửi thành sự kiện mới.",
        ),
        en=(
            "The item to withdraw is not identified correctly",
            "An event “{given}” is identified by these fields: {fields}.",
            "Give exactly those fields in item, with the original event's values, and send a new event.",
        ),
    ),
    _define_refusal(
        Code.ITEM_UNKNOWN,
        Stage.RULE,
        422,
        "given",
        vi=(
            "Không có nội dung để sửa",
            "Nội dung “{given}” chưa được ghi nhận, hoặc đã được rút lại.",
            "Kiểm tra lại nội dung gốc. Nếu nhầm đơn vị hoặc mã, hãy rút lại bản sai rồi gửi bản mới.",
        ),
        en=(
            "There is nothing to correct or withdraw",
            "“{given}” was never recorded, or has been withdrawn.",
            "Check the original. If its unit or code is wrong, withdraw it and publish a new event.",
        ),
    ),
    _define_refusal(
        Code.GRANT_REQUIRED,
        Stage.RULE,
        422,
        "recorder",
        "unit",
        vi=(
            "Chưa được giao nhập thay",
            "{recorder} không được giao nhập thay cho {unit} trong năm thi đua này.",
            "Đề nghị cơ quan chủ trì giao nhập thay, hoặc để đơn vị tự gửi.",
        ),
        en=(
            "No grant to record",
            "{recorder} has no grant to record for {unit} in this cycle.",
            "Ask the authority for a grant, or let the unit publish the event itself.",
        ),
    ),
    _define_refusal(
        Code.NOT_RECORDABLE,
        Stage.RULE,
        422,
        "given",
        vi=(
            "Việc này không nhập thay được",
            "“{given}” phải do chính người thực hiện ký bằng khóa của mình.",
            "Ghi biểu quyết công khai theo kết quả giơ tay, ghi phiếu giấy theo biên bản kiểm phiếu.",
        ),
        en=(
            "This cannot be recorded from paper",
            "“{given}” must be signed with the key of whoever does it.",
            "Record an open vote as a show of hands, and a paper ballot from its counting record.",
        ),
    ),
    _define_refusal(
        Code.SOURCE_REQUIRED,
        Stage.RULE,
        422,
        vi=(
            "Thiếu văn bản gốc hoặc ngày nhận",
            "Nội dung nhập từ văn bản giấy phải nêu văn bản gốc và ngày nhận.",
            "Ghi ngày nhận, rồi đính kèm tệp hoặc ghi số và ngày của văn bản.",
        ),
        en=(
            "The source document or its date is missing",
            "An event that is recorded from paper must name its source document and the date of receipt.",
            "Give the date, and either the document's file or its number and date.",
        ),
    ),
    _define_refusal(
        Code.SOURCE_FILE_REQUIRED,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Cần tệp văn bản gốc",
            "Nội dung này liên quan đến chính {unit}, là đơn vị nhập thay hiện nay hoặc trước đó trong năm.",
            "Đính kèm bản scan hoặc bản PDF của văn bản gốc.",
        ),
        en=(
            "The source document's file is needed",
            "The record concerns {unit}, which is the recorder itself, or was earlier in the year.",
            "Attach a scan or PDF of the source document.",
        ),
    ),
    _define_refusal(
        Code.SUBMITTED_BY_UNIT,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Đơn vị đã tự gửi nội dung này",
            "{unit} đã tự ký gửi nội dung này, nên không nhập thay được nữa.",
            "Đề nghị đơn vị tự đính chính hoặc gửi lại.",
        ),
        en=(
            "The unit has submitted this itself",
            "{unit} signed this item itself, so a record cannot replace it.",
            "Ask the unit to correct it or to submit it again.",
        ),
    ),
    _define_refusal(
        Code.ENTRY_REPLACED,
        Stage.RULE,
        422,
        vi=(
            "Nội dung này vừa được thay đổi",
            "Bản cần thay không còn hiệu lực, vì đã có người đính chính, thay hoặc rút bản đó.",
            "Hãy mở lại nội dung để xem bản đang có hiệu lực, sửa trên bản đó rồi ký thành sự kiện mới.",
        ),
        en=(
            "This has been changed meanwhile",
            "The version that this event replaces is no longer in force: somebody has corrected, replaced or withdrawn it.",
            "Read the version in force again, make your change to that one, and sign it as a new event.",
        ),
    ),
    _define_refusal(
        Code.CHARACTER_UNKNOWN,
        Stage.RULE,
        422,
        "given",
        "expected",
        vi=(
            "Có ký tự không dùng được",
            "Phần chữ có ký tự {given}, không thuộc Unicode {expected}.",
            "Hãy xóa hoặc gõ lại ký tự đó, thường hiện thành ô vuông, rồi gửi thành sự kiện mới.",
        ),
        en=(
            "A character cannot be used",
            "The text has the character {given}, which is not in Unicode {expected}.",
            "Remove or retype that character, which often shows as a box, and send a new event.",
        ),
    ),
    _define_refusal(
        Code.NEWER_IN_FORCE,
        Stage.RULE,
        422,
        "given",
        "expected",
        vi=(
            "Đã có bản mới hơn",
            "Bản này ký lúc {given}. Bản đang có hiệu lực được ký sau đó, lúc {expected}, nên được giữ nguyên.",
            "Hãy xem bản đang có hiệu lực. Nếu vẫn muốn thay, kiểm tra đồng hồ của máy rồi ký lại thành sự kiện mới, với mã mới.",
        ),
        en=(
            "A newer version is in force",
            "This event was signed at {given}. The version in force was signed later, at {expected}, so it stays.",
            "Read the version in force. To replace it nevertheless, check this machine's clock, and send a new event with a new ID.",
        ),
    ),
    _define_refusal(
        Code.POSITION_LOST,
        Stage.RULE,
        422,
        "given",
        vi=(
            "Mục này đã mất khi khôi phục sổ",
            "Yêu cầu này ký trước khi khôi phục sổ, nên mục {given} nay có thể là sự kiện khác.",
            "Khi nội dung đó được gửi lại, hãy tìm mục mới của nó và ký lại yêu cầu. Nếu vừa ký xong, hãy kiểm tra đồng hồ của máy.",
        ),
        en=(
            "A restore has lost this entry",
            "This event was signed before the log was restored, so entry {given} may now be another event.",
            "Once the content is resent, find its new entry and sign again. If you have only just signed, check this machine's clock.",
        ),
    ),
    _define_refusal(
        Code.NOT_OWN_RECORD,
        Stage.RULE,
        422,
        "recorder",
        vi=(
            "Không phải nội dung do mình nhập thay",
            "Nội dung này không do {recorder} nhập thay, hoặc đã được rút lại.",
            "Đề nghị bên đã nhập, hoặc chính đơn vị, sửa nội dung này.",
        ),
        en=(
            "Not the recorder's own record",
            "{recorder} did not record this item, or it has been withdrawn.",
            "Ask whoever recorded it, or the unit itself, to change it.",
        ),
    ),
    _define_refusal(
        Code.REFERENCE_UNKNOWN,
        Stage.RULE,
        422,
        "what",
        "given",
        vi=(
            "Không tìm thấy nội dung được dẫn",
            "Không có {what} “{given}”.",
            "Kiểm tra mã và gửi thành sự kiện mới.",
        ),
        en=(
            "The referenced item was not found",
            "There is no {what} “{given}”.",
            "Check the name and send a new event.",
        ),
    ),
    _define_refusal(
        Code.DATE_INVALID,
        Stage.RULE,
        422,
        "given",
        "expected",
        vi=(
            "Ngày chưa phù hợp",
            "Ngày, giờ phải ghi: {expected}. Đã ghi: {given}.",
            "Sửa ngày và gửi thành sự kiện mới.",
        ),
        en=(
            "The date is not allowed",
            "The date should be: {expected}. Given: {given}.",
            "Correct the date and send a new event.",
        ),
    ),
    _define_refusal(
        Code.OVERLAP,
        Stage.RULE,
        422,
        "what",
        vi=(
            "Trùng thời gian hoặc trùng phần việc",
            "Trùng nhau: {what}.",
            "Chọn khoảng khác và gửi thành sự kiện mới.",
        ),
        en=(
            "The ranges overlap",
            "Overlap: {what}.",
            "Choose another range and send a new event.",
        ),
    ),
    _define_refusal(
        Code.KEY_USED,
        Stage.RULE,
        422,
        "kid",
        vi=(
            "Khóa đã từng được đăng ký",
            "Tên khóa “{kid}” hoặc khóa công khai này đã từng được dùng.",
            "Tạo khóa mới với tên mới.",
        ),
        en=(
            "The key was registered before",
            "The name “{kid}” or this public key was used before.",
            "Make a new key with a new name.",
        ),
    ),
    _define_refusal(
        Code.KEY_INVALID,
        Stage.RULE,
        422,
        "kid",
        "expected",
        "given",
        vi=(
            "Khóa công khai chưa dùng được",
            "Khóa “{kid}”: cần {expected}; nhận được {given}.",
            "Tạo khóa đúng loại và gửi thành sự kiện mới.",
        ),
        en=(
            "The public key cannot be used",
            "Key “{kid}”: expected {expected}; given {given}.",
            "Make a key of the right kind and send a new event.",
        ),
    ),
    _define_refusal(
        Code.POSSESSION_UNPROVEN,
        Stage.RULE,
        422,
        "kid",
        vi=(
            "Chưa chứng minh được việc giữ khóa",
            "Chữ ký chứng minh kèm theo khóa “{kid}” không đúng.",
            "Ký lại phần chứng minh bằng chính khóa mới, đúng tên khóa và đúng sổ.",
        ),
        en=(
            "Possession of the key is not proven",
            "The proof that came with key “{kid}” is invalid.",
            "Make the proof with the new key itself, for this key name and this log.",
        ),
    ),
    # Rules, reports and scores.
    _define_refusal(
        Code.RULEBOOK_INVALID,
        Stage.RULE,
        422,
        "fault",
        vi=(
            "Quy chế chưa nhất quán",
            "Cần xem lại: {fault}.",
            "Sửa quy chế và gửi thành sự kiện mới.",
        ),
        en=(
            "The rulebook is not consistent",
            "Problem: {fault}.",
            "Correct the rulebook and send a new event.",
        ),
    ),
    _define_refusal(
        Code.TABLE_SUM_WRONG,
        Stage.RULE,
        422,
        "expected",
        "given",
        vi=(
            "Tổng điểm của bảng chấm chưa khớp",
            "Tổng điểm tối đa các tiêu chí là {given}; bảng ghi {expected}.",
            "Sửa điểm tối đa hoặc tổng điểm và gửi thành sự kiện mới.",
        ),
        en=(
            "The scoring table does not add up",
            "The maxima add up to {given}; the table's total is {expected}.",
            "Correct the maxima or the total and send a new event.",
        ),
    ),
    _define_refusal(
        Code.NOT_REGISTERED,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Đơn vị chưa đăng ký thi đua",
            "Đơn vị “{unit}” chưa có đăng ký thi đua trong năm.",
            "Gửi đăng ký nếu còn hạn; nếu hết hạn, liên hệ cơ quan chủ trì.",
        ),
        en=(
            "The unit is not registered",
            "Unit “{unit}” has no registration for this year.",
            "Register while there is time; otherwise ask the authority.",
        ),
    ),
    _define_refusal(
        Code.CRITERION_UNKNOWN,
        Stage.RULE,
        422,
        "criterion",
        vi=(
            "Không có tiêu chí này",
            "Tiêu chí “{criterion}” không có trong bảng chấm điểm của năm.",
            "Dùng mã tiêu chí trong bảng chấm điểm đã thống nhất.",
        ),
        en=(
            "There is no such criterion",
            "Criterion “{criterion}” is not in this year's scoring table.",
            "Use a criterion of the agreed table.",
        ),
    ),
    _define_refusal(
        Code.CRITERION_OUT_OF_RANGE,
        Stage.RULE,
        422,
        "criterion",
        "min",
        "max",
        "given",
        vi=(
            "Điểm ngoài khung",
            "Điểm của tiêu chí {criterion} phải từ {min} đến {max}; nhận được {given}.",
            "Sửa điểm và gửi thành sự kiện mới.",
        ),
        en=(
            "The score is out of range",
            "Criterion {criterion} allows {min} to {max}; given {given}.",
            "Correct the score and send a new event.",
        ),
    ),
    _define_refusal(
        Code.SCORE_STEP_WRONG,
        Stage.RULE,
        422,
        "criterion",
        "step",
        "given",
        vi=(
            "Điểm lẻ chưa đúng mức",
            "Điểm của tiêu chí {criterion} chỉ lẻ đến {step}; đã nhập {given}.",
            "Làm tròn theo mức của bảng chấm điểm và gửi thành sự kiện mới.",
        ),
        en=(
            "The score is between two steps",
            "Criterion {criterion} is scored in steps of {step}; given {given}.",
            "Round to a step of the table and send a new event.",
        ),
    ),
    _define_refusal(
        Code.LADDER_MISMATCH,
        Stage.RULE,
        422,
        "criterion",
        "expected",
        "given",
        vi=(
            "Điểm khác với thang điểm",
            "Theo thang điểm, tiêu chí {criterion} được {expected}; nhận được {given}.",
            "Ghi đúng điểm theo thang và gửi thành sự kiện mới.",
        ),
        en=(
            "The score differs from the ladder",
            "By its ladder criterion {criterion} gives {expected}; given {given}.",
            "Write the ladder's points and send a new event.",
        ),
    ),
    _define_refusal(
        Code.SCORES_INCOMPLETE,
        Stage.RULE,
        422,
        "missing",
        vi=(
            "Còn tiêu chí chưa có điểm",
            "Chưa có điểm: {missing}.",
            "Bổ sung đủ các tiêu chí và gửi thành sự kiện mới.",
        ),
        en=(
            "Some criteria have no score",
            "Without a score: {missing}.",
            "Score every criterion and send a new event.",
        ),
    ),
    _define_refusal(
        Code.SELF_SCORING,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Đơn vị không chấm điểm cho chính mình",
            "Đơn vị “{unit}” không được chấm điểm, giải quyết kiến nghị về điểm của mình.",
            "Để đơn vị khác trong cụm thực hiện. Cụm trưởng có kiến nghị thì Cụm phó giải quyết, và ngược lại.",
        ),
        en=(
            "A unit does not check its own score",
            "Unit “{unit}” takes no part in checking its own score.",
            "Leave it to another unit of the cluster; on the chair's protest the deputy decides, and the other way round.",
        ),
    ),
    _define_refusal(
        Code.TEAM_OVERLAP,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Phân công kiểm tra chéo bị trùng",
            "Đơn vị “{unit}” có mặt ở hai tổ, hoặc vừa kiểm tra vừa được kiểm tra trong một tổ.",
            "Phân công lại các tổ và gửi thành sự kiện mới.",
        ),
        en=(
            "The cross-check teams overlap",
            "Unit “{unit}” is listed in two teams, or checks and is checked in one.",
            "Rearrange the teams and send a new event.",
        ),
    ),
    _define_refusal(
        Code.EVIDENCE_MISSING,
        Stage.RULE,
        422,
        "criterion",
        vi=(
            "Thiếu tài liệu kiểm chứng",
            "Tiêu chí {criterion} cần tài liệu kiểm chứng hoặc phần giải trình.",
            "Tải tệp lên, rồi gửi thành sự kiện mới có mã băm của tệp.",
        ),
        en=(
            "Evidence is missing",
            "Criterion {criterion} needs evidence or an explanation.",
            "Upload the file, then send a new event with its hash.",
        ),
    ),
    # Conference and ballots.
    _define_refusal(
        Code.NOT_ELIGIBLE,
        Stage.RULE,
        422,
        "nominee",
        "rule",
        "fact",
        vi=(
            "Chưa đủ điều kiện",
            "“{nominee}” chưa đủ điều kiện: {rule}. Căn cứ: {fact}.",
            "Bổ sung điều kiện còn thiếu, hoặc đề nghị cơ quan chủ trì xét ngoại lệ có lý do.",
        ),
        en=(
            "Not eligible",
            "“{nominee}” is not eligible: {rule}. Reason: {fact}.",
            "Meet the condition, or ask the authority for a reasoned exception.",
        ),
    ),
    _define_refusal(
        Code.NO_QUORUM,
        Stage.RULE,
        422,
        "present",
        "needed",
        vi=(
            "Chưa đủ số thành viên dự họp",
            "Có mặt {present}; cần ít nhất {needed}.",
            "Ghi nhận thêm thành viên có mặt, hoặc triệu tập lại hội nghị.",
        ),
        en=(
            "There is no quorum",
            "Present: {present}; needed: {needed}.",
            "Record further members as present, or convene again.",
        ),
    ),
    _define_refusal(
        Code.BALLOT_NOT_OPEN,
        Stage.RULE,
        422,
        "ballot",
        vi=(
            "Cuộc bỏ phiếu chưa mở",
            "Cuộc bỏ phiếu “{ballot}” chưa mở.",
            "Gửi thành sự kiện mới khi cuộc bỏ phiếu đã mở.",
        ),
        en=(
            "The ballot is not open",
            "Ballot “{ballot}” is not open yet.",
            "Send a new event once it is open.",
        ),
    ),
    _define_refusal(
        Code.BALLOT_CLOSED,
        Stage.RULE,
        422,
        "ballot",
        "closed",
        vi=(
            "Cuộc bỏ phiếu đã kết thúc",
            "Cuộc bỏ phiếu “{ballot}” đã kết thúc ({closed}). Phiếu không được nhận.",
            "Liên hệ ban kiểm phiếu nếu cần giải thích.",
        ),
        en=(
            "The ballot is closed",
            "Ballot “{ballot}” has closed ({closed}). The vote was not accepted.",
            "Ask the counting board if you need an explanation.",
        ),
    ),
    _define_refusal(
        Code.ALREADY_COUNTED,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Đơn vị đã bỏ phiếu",
            "Đơn vị “{unit}” đã có phiếu trong cuộc bỏ phiếu này; quy chế không cho thay phiếu.",
            "Không cần gửi lại.",
        ),
        en=(
            "The unit has already voted",
            "Unit “{unit}” has a vote in this ballot; the rules do not let it be replaced.",
            "Nothing more is needed.",
        ),
    ),
    _define_refusal(
        Code.NOT_ON_ROLL,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Không có tên trong danh sách",
            "“{unit}” không có trong danh sách bỏ phiếu, ký giao ước này, hoặc chưa được ghi là có mặt tại hội nghị.",
            "Nếu đang dự họp, đề nghị người chủ trì ghi có mặt; nếu danh sách sai, liên hệ Cụm trưởng.",
        ),
        en=(
            "Not on the roll",
            "“{unit}” is not on the roll of this ballot or pledge, or is not recorded as present at the conference.",
            "If you attend, have the presiding unit record it; if the roll is wrong, ask the chair.",
        ),
    ),
    _define_refusal(
        Code.NOT_A_NOMINEE,
        Stage.RULE,
        422,
        "given",
        vi=(
            "Không có trong danh sách đề cử",
            "“{given}” không có trong danh sách đề cử của cuộc bỏ phiếu này.",
            "Chọn trong danh sách đề cử và gửi thành sự kiện mới.",
        ),
        en=(
            "Not a nominee",
            "“{given}” is not a nominee of this ballot.",
            "Choose among the nominees and send a new event.",
        ),
    ),
    _define_refusal(
        Code.TOO_MANY_CHOICES,
        Stage.RULE,
        422,
        "allowed",
        "given",
        vi=(
            "Chọn quá số lượng",
            "Được chọn tối đa {allowed}; nhận được {given}.",
            "Bớt số lựa chọn và gửi thành sự kiện mới.",
        ),
        en=(
            "Too many choices",
            "At most {allowed} may be chosen; given {given}.",
            "Choose fewer and send a new event.",
        ),
    ),
    _define_refusal(
        Code.MODE_WRONG,
        Stage.RULE,
        422,
        "mode",
        "needed",
        vi=(
            "Khác với hình thức bỏ phiếu",
            "Cuộc bỏ phiếu theo hình thức {mode}; việc này cần hình thức {needed}.",
            "Dùng loại sự kiện đúng với hình thức bỏ phiếu.",
        ),
        en=(
            "Wrong voting mode",
            "The ballot's mode is {mode}; this needs {needed}.",
            "Use the event type of the ballot's mode.",
        ),
    ),
    _define_refusal(
        Code.COUNT_ARITHMETIC,
        Stage.RULE,
        422,
        "rule",
        "expected",
        "given",
        vi=(
            "Số phiếu chưa khớp",
            "{rule}: phải là {expected}, đã ghi {given}.",
            "Kiểm lại số phiếu phát ra, thu về, hợp lệ và từng lựa chọn, rồi gửi sự kiện mới.",
        ),
        en=(
            "The count does not add up",
            "Rule {rule} is violated: expected {expected}, given {given}.",
            "Recount issued, returned, valid and each choice, then send a new event.",
        ),
    ),
    _define_refusal(
        Code.BOARD_INVALID,
        Stage.RULE,
        422,
        "fault",
        vi=(
            "Ban kiểm phiếu chưa hợp lệ",
            "Chưa đúng: {fault}.",
            "Bầu lại ban kiểm phiếu đúng thành phần và gửi thành sự kiện mới.",
        ),
        en=(
            "The counting board is not valid",
            "Problem: {fault}.",
            "Elect a board of the right members and send a new event.",
        ),
    ),
    _define_refusal(
        Code.COUNTS_DIFFER,
        Stage.RULE,
        422,
        "first",
        "second",
        vi=(
            "Kết quả kiểm của các thành viên khác nhau",
            "Lần kiểm {first} chưa khớp với lần kiểm nào của người khác. Các lần khác: {second}.",
            "Ban kiểm phiếu cùng kiểm lại và gửi thành sự kiện mới.",
        ),
        en=(
            "The board's counts differ",
            "Count {first} does not match anyone else's count. Other counts: {second}.",
            "Recount together and send a new event.",
        ),
    ),
    _define_refusal(
        Code.BALLOT_INVALID,
        Stage.RULE,
        422,
        "path",
        "expected",
        "given",
        vi=(
            "Bản ghi phiếu kín không đúng",
            "Tại “{path}”: cần {expected}, nhận được {given}.",
            "Lập lại bản ghi từ đầu bằng phần mềm của mình, rồi gửi thành sự kiện mới.",
        ),
        en=(
            "A record of a secret ballot is wrong",
            "At “{path}”: expected {expected}, given {given}.",
            "Have your client create the record again, then send a new event.",
        ),
    ),
    _define_refusal(
        Code.BALLOT_TOO_LONG,
        Stage.RULE,
        422,
        "given",
        "fits",
        vi=(
            "Danh sách quá dài cho một phiếu kín",
            "Có {given} đơn vị được đề cử; một phiếu theo mẫu này chứa được {fits}.",
            "Chia thành nhiều phiếu, hoặc dùng mẫu danh sách.",
        ),
        en=(
            "The list is too long for one secret ballot",
            "There are {given} nominees; a ballot in this format allows {fits}.",
            "Split it into several ballots, or use the list format.",
        ),
    ),
    _define_refusal(
        Code.TRUSTEES_INVALID,
        Stage.RULE,
        422,
        "rule",
        "given",
        vi=(
            "Cách chia khóa kiểm phiếu chưa an toàn",
            "Chưa đạt quy tắc: {rule}. Nhận được: {given}.",
            "Chia lại các nhóm người giữ khóa: có người dự phòng, và không tổ chức nào tự mở được phiếu.",
        ),
        en=(
            "The trustees are not arranged safely",
            "Rule violated: {rule}. Given: {given}.",
            "Rearrange the groups so that there are spare key holders and no holder can decrypt votes alone.",
        ),
    ),
    _define_refusal(
        Code.RANKING_OUTDATED,
        Stage.RULE,
        422,
        "given",
        "expected",
        vi=(
            "Bảng xếp hạng đã có bản mới",
            "Bản hiện hành: {expected}. Bản được dẫn: {given}.",
            "Dùng bản hiện hành và gửi thành sự kiện mới.",
        ),
        en=(
            "There is a newer ranking",
            "Current version: {expected}. Version referred to: {given}.",
            "Use the current version and send a new event.",
        ),
    ),
    _define_refusal(
        Code.MINUTES_INCOMPLETE,
        Stage.RULE,
        422,
        "missing",
        vi=(
            "Biên bản còn thiếu",
            "Còn thiếu: {missing}.",
            "Bổ sung và gửi thành sự kiện mới.",
        ),
        en=(
            "The minutes are incomplete",
            "Missing: {missing}.",
            "Complete them and send a new event.",
        ),
    ),
    # Proposals and decisions.
    _define_refusal(
        Code.QUOTA_EXCEEDED,
        Stage.RULE,
        422,
        "title",
        "max",
        "given",
        vi=(
            "Vượt số lượng được đề nghị",
            "“{title}”: tối đa {max}; nhận được {given}.",
            "Giảm số đề nghị theo phân bổ và gửi thành sự kiện mới.",
        ),
        en=(
            "The quota is exceeded",
            "“{title}”: at most {max}; given {given}.",
            "Keep within the quota and send a new event.",
        ),
    ),
    _define_refusal(
        Code.EXCLUSIVE_TITLE,
        Stage.RULE,
        422,
        "unit",
        "title",
        "other",
        vi=(
            "Hai hình thức không cùng nhận trong một năm",
            "“{unit}” đã có “{other}”, nên không nhận thêm “{title}” trong cùng năm.",
            "Chọn một hình thức và gửi thành sự kiện mới.",
        ),
        en=(
            "Two titles exclude each other",
            "“{unit}” has “{other}” and so cannot have “{title}” in the same year.",
            "Choose one of them and send a new event.",
        ),
    ),
    _define_refusal(
        Code.AWARD_REJECTED,
        Stage.RULE,
        422,
        "unit",
        "title",
        "state",
        vi=(
            "Đề nghị khen thưởng này không được thông qua",
            "Không tặng được {title} cho {unit}: {state}.",
            "Nếu kết quả đó ghi sai hoặc Hội đồng đã bỏ phiếu lại, hãy đính chính hoặc ghi kết quả mới trước; nếu không, hãy bỏ đơn vị khỏi quyết định.",
        ),
        en=(
            "This award was rejected",
            "{title} cannot be awarded to {unit}: {state}.",
            "If that result is wrong or the council has voted again, correct it or record the new vote first. Otherwise leave the unit out of the decision.",
        ),
    ),
    _define_refusal(
        Code.REWARD_MISMATCH,
        Stage.RULE,
        422,
        "expected",
        "given",
        vi=(
            "Mức tiền thưởng chưa khớp",
            "Theo mức lương cơ sở đang ghi trong sổ là {expected} đồng; nhận được {given} đồng.",
            "Nếu Nhà nước đã đổi mức lương cơ sở, hãy ghi mức mới vào sổ trước. Sau đó tính theo mức tại ngày quyết định và gửi thành sự kiện mới.",
        ),
        en=(
            "The reward does not match",
            "With the base salary that the log has, it is {expected} đồng; given {given} đồng.",
            "If the law has changed the base salary, record it first (base-salary-set). Then use the salary of the decision's day, and send a new event.",
        ),
    ),
    _define_refusal(
        Code.DECISION_UNFOUNDED,
        Stage.RULE,
        422,
        "unit",
        "title",
        "missing",
        vi=(
            "Quyết định chưa đủ căn cứ",
            "“{unit}”, “{title}”: còn thiếu {missing}.",
            "Hoàn tất bước còn thiếu trước khi quyết định.",
        ),
        en=(
            "The decision has no basis",
            "“{unit}”, “{title}”: missing {missing}.",
            "Complete the missing step before deciding.",
        ),
    ),
    # Pledges.
    _define_refusal(
        Code.SIGNED_ALREADY,
        Stage.RULE,
        422,
        "unit",
        vi=(
            "Đơn vị đã trả lời giao ước",
            "Đơn vị “{unit}” đã ký hoặc đã từ chối ký giao ước này.",
            "Không cần gửi lại. Nếu ghi sai, hãy đính chính, hoặc rút lại câu trả lời rồi trả lời lại (từ bộ quy tắc xét phiên bản 3).",
        ),
        en=(
            "The unit has already answered",
            "Unit “{unit}” has signed this pledge or declined to.",
            "Nothing more is needed. If the answer is wrong, correct it, or withdraw it and answer again (from judge version 3).",
        ),
    ),
    _define_refusal(
        Code.PLEDGE_NOT_OPEN,
        Stage.RULE,
        422,
        "state",
        vi=(
            "Giao ước chưa mở hoặc đã khép lại",
            "Trạng thái giao ước: {state}.",
            "Chờ Cụm trưởng mở ký giao ước; nếu đã ký kết xong thì liên hệ Cụm trưởng.",
        ),
        en=(
            "The pledge is not open",
            "State of the pledge: {state}.",
            "Wait until the chair opens it, or ask the chair if it is concluded.",
        ),
    ),
    _define_refusal(
        Code.PLEDGE_TEXT_DIFFERS,
        Stage.RULE,
        422,
        "expected",
        "given",
        vi=(
            "Văn bản giao ước khác bản đang ký",
            "Phiên bản của giao ước: {expected}. Nhận được: {given}.",
            "Tải phiên bản của giao ước và gửi sự kiện mới cho phiên bản ấy.",
        ),
        en=(
            "The pledge's text differs",
            "Version of the pledge: {expected}. Given: {given}.",
            "Fetch that version of the pledge and send a new event for it.",
        ),
    ),
    _define_refusal(
        Code.TARGET_UNKNOWN,
        Stage.RULE,
        422,
        "target",
        vi=(
            "Không có chỉ tiêu này",
            "Chỉ tiêu “{target}” không có trong giao ước.",
            "Dùng mã chỉ tiêu có trong giao ước và gửi thành sự kiện mới.",
        ),
        en=(
            "There is no such target",
            "Target “{target}” is not in the pledge.",
            "Use a target of the pledge and send a new event.",
        ),
    ),
)

CATALOGUE: Final[Mapping[Code, Refusal]] = {row.code: row for row in _ROWS}
"""Every refusal by its code."""
