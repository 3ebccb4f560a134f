"""
Phrases with which a refusal describes the expected and actual format of a message, key, file or ballot record.

Each phrase is defined once, here. Code that refuses input puts the phrase, such as
``Shape.AT_MOST_BYTES(64)``, into the refusal's details (facts). :mod:`thidua.refusals.fact_words` later
recognises the phrase and translates it for display.
"""

import re
from enum import StrEnum, unique
from typing import Final, Self

Row = tuple[str, str] | tuple[str, str, str]
GAP: Final = re.compile(r"\{(\w+)\}")


class PhraseEnum(StrEnum):
    """
    A phrase for the details of a refusal: the fixed text stored in the log, and its translations for display.

    The Vietnamese translation is required; a clearer English wording is optional. A phrase is an ordinary
    string. Call a phrase that has ``{…}`` placeholders with their values, in order.
    """

    vi: str
    en: str

    def __new__(cls, text: str, vi: str, en: str = "") -> Self:
        phrase = str.__new__(cls, text)
        phrase._value_ = text
        phrase.vi = vi
        phrase.en = en or text
        return phrase

    def __call__(self, *values: object) -> str:
        """Return the phrase's text with its placeholders replaced by *values*, in order."""
        remaining = iter(values)
        return GAP.sub(lambda gap: str(next(remaining, gap[0])), self.value)

    @property
    def row(self) -> Row:
        """The phrase as a (logged text, Vietnamese, English) tuple."""
        return self.value, self.vi, self.en


# fmt: off
@unique
class Shape(PhraseEnum):
    """Phrases that describe the format a value must have, or the format it actually had."""

    # Messages.
    EMPTY_TEXT = "", "(để trống)", "(empty)"
    EMPTY_QUOTED = "''", "(để trống)", "(empty)"
    THREE_PARTS_AND_TWO_DOTS = "three parts and two dots", "ba phần ngăn bằng hai dấu chấm"
    DOTS = "{n} dots", "{n} dấu chấm"
    BASE64URL_WITHOUT_PADDING = "base64url without padding", "base64url, không có dấu “=”"
    CANONICAL_BASE64URL = "canonical base64url", "base64url ở dạng chuẩn"
    OTHER_TEXT = "other text", "nội dung khác"
    OTHER_VALUE = "another value", "giá trị khác"
    ANOTHER_FILE = "another file", "tệp khác"
    BYTES = "{n} bytes", "{n} byte"
    AT_MOST_BYTES = "at most {n} bytes", "tối đa {n} byte"
    EVENTS_PER_SECOND = "{n} events per second", "{n} sự kiện mỗi giây"
    BYTES_PER_SECOND = "{n} bytes per second", "{n} byte mỗi giây"
    BYTES_OR_FEWER = "<= {n} bytes", "tối đa {n} byte", "at most {n} bytes"
    MORE_BYTES_THAN = "> {n} bytes", "hơn {n} byte", "more than {n} bytes"
    CHARACTERS = "{n} characters", "{n} ký tự"
    AT_MOST_CHARACTERS = "at most {n} characters", "tối đa {n} ký tự"
    AT_MOST_LEVELS = "at most {n} levels", "tối đa {n} tầng"
    MORE_LEVELS = "more levels", "nhiều tầng hơn"
    OTHER_BYTES_AT_OFFSET = "other bytes at offset {n}", "byte không hợp lệ ở vị trí {n}"
    JSON_OBJECT = "a JSON object", "một đối tượng JSON {…}"
    SURROGATE_OR_NUL = "a lone surrogate or U+0000", "ký tự U+0000 hoặc một nửa cặp thay thế"
    STORABLE_TEXT = "text that UTF-8 and databases can hold", "chữ mà UTF-8 và cơ sở dữ liệu ghi được"
    UNIQUE_NAMES = "unique names", "mỗi tên một lần"
    SAME_NAME_TWICE = "the same name twice", "một tên ghi hai lần"
    WHOLE_NUMBERS_WITHIN_2_53 = "whole numbers within ±(2^53 - 1)", "số nguyên trong khoảng ±(2^53 - 1)"
    NUMBER_BEYOND_2_53 = "a number beyond 2^53 - 1", "số vượt quá 2^53 - 1"
    DECIMALS_AS_STRINGS = "whole numbers; decimals are strings", "số nguyên; số thập phân ghi trong ngoặc kép"
    DECIMAL_OR_INFINITE_NUMBER = "a decimal or infinite number", "số thập phân hoặc số vô hạn"
    DECIMAL_OR_INFINITE_NUMBER_AT = "a decimal or infinite number at {path}", "số thập phân hoặc số vô hạn tại {path}"
    EXACTLY_ALG_KID_TYP = "exactly alg, kid, typ", "đúng ba trường alg, kid, typ"
    ONE_JWS_OR_ARRAY = "one JWS, or a JSON array of 1 to {n} JWS strings", "một chuỗi JWS, hoặc một mảng JSON gồm 1 đến {n} chuỗi JWS"
    FORM = "a form", "dữ liệu của biểu mẫu web"
    NO_JSON = "no JSON", "nội dung không phải JSON"
    OBJECT_THAT_IS_NOT_SIGNED = "an object that is not signed", "một đối tượng chưa ký"
    ARRAY_OF = "an array of {n}", "một mảng có {n} phần tử"
    ARRAY_WITH_OTHERS = "an array with what is no text in it", "một mảng có phần tử không phải là chuỗi"
    JWS_IN_STREAM_ENTRY = "a JWS in the field e, or as the body of FastStream's envelope in the field __data__", "chuỗi JWS ở trường e, hoặc là nội dung của gói tin FastStream ở trường __data__"
    NEITHER_FIELD = "a stream entry with neither field", "một mục không có cả hai trường này"
    DAMAGED_ENVELOPE = "an envelope that is cut short or damaged", "một gói tin bị thiếu hoặc hỏng"
    ENVELOPE_OF_VERSION = "an envelope of the unknown version {n}", "một gói tin phiên bản {n}, chưa được hỗ trợ"
    BYTES_OF_HEADERS = "{n} bytes of headers", "phần đầu (headers) là {n} byte"
    NO_COMPRESSION = "no compression", "nội dung không nén"
    NO_SUCH_REQUEST = "no such request", "nội dung khác"
    HTTP_REQUEST = "an HTTP/1.1 request, its head at most 64 kB; for HTTPS the address of the TLS proxy", "yêu cầu HTTP/1.1 có phần đầu tối đa 64 kB; nếu dùng HTTPS thì gửi đến địa chỉ của máy chủ TLS"
    NO_SUCH_HEADER_ON_A_REAL_LOG = "no such header on a real log", "không có phần đầu này khi gửi vào sổ thật"
    BEARER = "Bearer …", "mã truy cập, “Authorization: Bearer …”", "a token, “Authorization: Bearer …”"
    CN = "CN={publisher}", "chứng thư máy khách có CN={publisher}", "a client certificate with CN={publisher}"
    RFC_3339_TIME = "a time is written as in RFC 3339, such as {example}", "thời điểm viết theo RFC 3339, ví dụ {example}"
    TIME_OF_YEARS_1_TO_9999 = "a time lies between the years 1 and 9999", "thời điểm trong khoảng năm 1 đến năm 9999"

    # Keys and signatures.
    REGISTERED_ALG = "alg {alg}, as the key is registered", "alg {alg} như khi đăng ký khóa"
    SIGNATURE_OVER_THESE_BYTES = "a signature over these bytes, {alg}", "chữ ký {alg} trên đúng các byte này"
    ANOTHER_SIGNATURE = "another signature", "chữ ký khác"
    R_AND_S = "64 bytes, r and s", "64 byte gồm r và s"
    HIGH_S = "s in the upper half", "s ở nửa trên"
    LOW_S = "the low s: if s > n/2 write n - s", "s ở nửa dưới: nếu s > n/2 thì ghi n - s"
    UNENCRYPTED_PRIVATE_KEY_IN_PEM = "an unencrypted private key in PEM", "khóa riêng dạng PEM, không mã hóa"
    ANOTHER_KIND_OF_KEY = "another kind of key", "loại khóa khác"
    P_256_ED25519_OR_RSA = "P-256, Ed25519 or RSA", "P-256, Ed25519 hoặc RSA"
    KEY_FOR = "a key for {alg}", "khóa dùng cho {alg}"
    SPKI_IN_BASE64URL = "a public key (SPKI) in base64url without padding", "khóa công khai (SPKI) dạng base64url, không có dấu “=”"
    ITS_CANONICAL_DER_ENCODING = "its canonical DER encoding", "dạng DER chuẩn của khóa"
    ANOTHER_ENCODING_OF_THE_KEY = "another encoding of the key", "một cách ghi khác của khóa"
    HONESTLY_MADE_KEY = "an honestly made key", "khóa được tạo đúng cách"
    ED25519_POINT_OF_SMALL_ORDER = "an Ed25519 point of small order", "điểm Ed25519 có cấp nhỏ"
    BITS_BETWEEN = "{n} to {m} bits", "{n} đến {m} bit"
    RSA_WITH_BITS = "RSA with {n} bits", "RSA {n} bit"
    ANOTHER_RSA_EXPONENT = "another RSA exponent", "số mũ RSA khác"
    RECEIPT_OF = "a receipt of {origin}", "biên nhận của {origin}"
    ONE_OF = "one of {origin}", "biên nhận của {origin}"
    REGISTERED_KEY_OF_THE_DOOR = "a key of the door that the log registers", "khóa của cổng tiếp nhận đã đăng ký trong sổ"

    # Files.
    ANOTHER_NAME = "another name", "tên khác"
    UNICODE_NFC = "Unicode NFC", "chữ Unicode dựng sẵn (NFC)"
    PRINTABLE_LETTERS = "printable letters", "chữ in được, không có ký tự điều khiển"
    FILE_NAME_WITHOUT_PATH = "a file's own name without path, such as bao-cao.pdf", "tên tệp không kèm đường dẫn, ví dụ bao-cao.pdf"
    FILE_NAME_WITH_ENDING = "a name with an ending, such as bao-cao.pdf", "tên tệp có đuôi, ví dụ bao-cao.pdf"
    WHOLE_NUMBER = "a whole number", "số nguyên từ 0 trở lên"
    ONE_OF_TWO_THEN_BASE64 = "{one} or {another}, then base64", "{one} hoặc {another}, tiếp theo là base64"
    UNKNOWN_KIND = "?", "không rõ loại", "of no known kind"
    UNIX_SECONDS_BETWEEN = "{n} … {m}", "từ {n} đến {m} (giây Unix)", "{n} to {m} (Unix seconds)"

    # Records of a secret ballot.
    ANOTHER_VALUE = "another", "giá trị khác"
    NOTHING = "none", "không có"
    MORE = "more", "nhiều hơn"
    TEXT = "text", "chữ"
    NUMBER = "a number", "một số"
    TRUTH_VALUE = "a truth value", "true hoặc false"
    LIST = "a list", "một danh sách"
    OBJECT = "an object", "một đối tượng"
    TRUE_OR_FALSE = "true or false", "true hoặc false"
    MEMBER = "a member", "có trường này", "a field"
    NO_OTHER_MEMBERS = "no other members", "không có trường nào khác", "no other fields"
    UNIQUE_MEMBER_NAMES = "unique member names", "mỗi tên trường một lần", "unique field names"
    NAME_TWICE = "a name twice", "một tên ghi hai lần"
    WHOLE_NUMBERS = "whole numbers", "số nguyên"
    FRACTION_OR_INFINITY = "a fraction or infinity", "phân số hoặc số vô hạn"
    DECIMAL_STRING = "a decimal string without leading zero", "số viết trong ngoặc kép, không có số 0 ở đầu"
    TEXT_THAT_UTF_8_CAN_HOLD = "text that UTF-8 can hold", "chữ mà UTF-8 ghi được"
    LONE_SURROGATE = "a lone surrogate", "một nửa cặp thay thế"
    CANONICAL_TEXT = "the canonical text", "văn bản ở dạng chuẩn"
    SAME_CONTENT_WRITTEN_OTHERWISE = "the same content written otherwise", "cùng nội dung nhưng viết khác"
    AT_MOST_DIGITS = "at most {n} digits", "tối đa {n} chữ số"
    NUMBER_BETWEEN = "a number from {n} to {m}", "số từ {n} đến {m}"
    ITEMS = "{n} items", "{n} phần tử"
    QUESTIONS_UP_TO = "1 to {n} questions", "1 đến {n} câu hỏi"
    MEMBERS_UP_TO = "1 to {n} members", "1 đến {n} người"
    ONE_UP_TO = "1 to {n}", "1 đến {n}"
    DIFFERENT_ANSWERS = "different answers", "các phương án khác nhau"
    ONE_OF_THEM_TWICE = "one of them twice", "một mục ghi hai lần"
    ELEMENT_OF = "an element of {group}", "một phần tử của nhóm {group}"
    ANOTHER_NUMBER = "another number", "số khác"
    NUMBER_BELOW_Q = "a number below q", "số nhỏ hơn q"
    GREATER_ONE = "a greater one", "số lớn hơn"
    ANOTHER_GROUP = "another group", "nhóm khác"
    PROOF_THAT_HOLDS = "a proof that holds", "chứng minh đúng", "a valid proof"
    ONE_THAT_DOES_NOT = "one that does not", "chứng minh sai"
    THIS_MEMBERS_SIGNATURE = "this member's signature", "chữ ký của thành viên này"
    ONE_THAT_DOES_NOT_HOLD = "one that does not hold", "chữ ký sai", "an invalid one"
    SIGNATURE_WITH_THE_CREDENTIAL = "a signature with the credential", "chữ ký bằng đúng thẻ cử tri"
    PROOF_BY_THIS_MEMBER = "a proof by this member", "chứng minh của thành viên này"
    CREDENTIAL_OF_MEMBER = "this member's", "thẻ cử tri của thành viên này", "this member's own"
    VOTE_THAT_IS_NEW = "a vote that is new", "phiếu mới"
    COPY_OF_AN_EARLIER_ONE = "a copy of an earlier one", "bản sao của một phiếu trước"
    TEXT_COMMITTED_TO = "the text committed to", "đúng nội dung đã cam kết"
    SHARES = "{n} shares", "{n} mảnh khóa"
    KEY_OF_THIS_SHARE = "the key of this share", "khóa của mảnh khóa này"
    ANOTHER_KEY = "another key", "khóa khác"
    SINGLE_OR_PEDERSEN = "Single | Pedersen", "Single hoặc Pedersen", "Single or Pedersen"
    ANOTHER_KIND = "another kind", "loại khác"
    ONE_AT_LEAST = "one at least", "ít nhất một"
    MEMBERS_IN_ANOTHER_ORDER = "members in another order", "các trường theo thứ tự khác", "fields in another order"
    BASE58_CHARACTERS = "14 to 64 characters of Base58", "14 đến 64 ký tự Base58"
    KEY_THAT_HIDES_SOMETHING = "a key that hides something", "khóa che giấu được nội dung phiếu"
    NUMBER_1 = "the number 1", "số 1"
    WHAT_THE_QUESTION_ALLOWS = "what the question allows", "lựa chọn mà câu hỏi cho phép"
    ANOTHER_CHOICE = "another choice", "lựa chọn khác"
    CREDENTIAL_WITH_CHECK_DIGIT = "XXX-XXX-XXX-XXX-XXX with its check digit", "thẻ cử tri dạng XXX-XXX-XXX-XXX-XXX, đúng chữ số kiểm tra"
    ANOTHER_TEXT = "another text", "nội dung khác"
    TRUSTEE_FROM_1_TO = "a trustee from 1 to {n}", "người giữ khóa số 1 đến {n}"
    PARTIAL_DECRYPTIONS = "{n} partial decryptions", "{n} bản giải mã một phần"

    # The archive of a secret ballot.
    SECONDS_UP_TO = "0 to {n} seconds", "0 đến {n} giây"
    AT_LEAST_VOTES = "at least {n} votes", "ít nhất {n} phiếu"
    AT_MOST = "at most {n}", "tối đa {n}"
    RECORD_FILE_NAME = "HASH.data.json or HASH.event.json", "HASH.data.json hoặc HASH.event.json"
    SETUP = "a Setup", "sự kiện Setup"
    NO_EVENT = "no event", "không có sự kiện nào"
    NOTHING_MORE = "nothing more", "không còn gì nữa"
    OTHER_CONTENT = "other", "nội dung khác"
    OTHERS = "others", "các thẻ khác"
    OTHER_BYTES = "other bytes", "byte khác"
    OTHER_CHOICES = "other choices", "lựa chọn khác"
    OTHER_RECORDS = "other records", "các bản ghi khác"
    OTHER_ELECTION = "another election", "cuộc bỏ phiếu khác"
    ANOTHER_SUM = "another sum", "tổng khác"
    ANOTHER_TALLY = "another tally", "kết quả cộng phiếu khác"
    BALLOT_THAT_IS_NEW = "a ballot that is new", "phiếu mới"
    BOX_CLOSED_FOR_THIS_TRUSTEE = "a box closed for this trustee", "gói niêm phong cho người giữ khóa này"
    CUT_ONE = "a cut one", "bản ghi bị cắt"
    WHOLE_RECORD = "a whole record", "bản ghi trọn vẹn", "a complete record"
    RECORD_IN_CANONICAL_FORM = "a record in canonical form", "bản ghi ở dạng chuẩn"
    LENGTH_IN_OCTAL_DIGITS = "a length in octal digits", "độ dài viết bằng chữ số hệ tám"
    HEXADECIMAL_DIGITS = "hexadecimal digits", "chữ số hệ mười sáu"
    PAYLOAD_ON_ALL_BUT_ENDBALLOTS = "a payload on all but EndBallots", "nội dung ở mọi sự kiện, trừ EndBallots"
    SHARE_OF_PUBLISHED_POLYNOMIAL = "a share of the published polynomial", "mảnh khóa của đa thức đã công bố"
    CREDENTIAL_OF_ROLL = "one of the roll", "thẻ cử tri trong danh sách", "a credential of the roll"
    CREDENTIAL_OF_STRANGER = "a stranger's", "thẻ cử tri ngoài danh sách", "a stranger's credential"
    TRUSTEES_FIRST_DECRYPTION = "a trustee's first decryption", "lần giải mã đầu tiên của người giữ khóa"
    TRUSTEE_AGAIN = "{n} again", "lần thứ hai của người số {n}", "a second one of trustee {n}"
    VOTES_TRACKER = "a vote's tracker", "mã tra cứu của một phiếu"
    CONFIRMS = "confirms {fingerprint}", "xác nhận {fingerprint}"
    CREDENTIALS_WITH_A_SECRET = "credentials with a secret", "thẻ cử tri có phần bí mật"
    DIFFERENT_CREDENTIALS = "different credentials", "các thẻ cử tri khác nhau"
    DIFFERENT_ONES = "{n} different ones", "{n} thẻ cử tri khác nhau", "{n} different credentials"
    CREDENTIALS_OF_OPENING = "those of the opening", "các thẻ cử tri lúc mở bỏ phiếu", "the credentials of the opening"
    DIFFERENT_VOTES = "different votes", "các phiếu khác nhau"
    NO_VOTE = "no vote", "không có phiếu"
    NO_VOTE_AFTER_THE_CLOSING = "no vote after the closing", "không có phiếu nào sau khi kết thúc"
    SAID_ONCE = "said once", "chỉ một lần", "submitted once"
    SAID_AGAIN = "said again", "lặp lại", "submitted again"
    BALLOT_OF = "the ballot of {unit}", "phiếu của {unit}"
    CHOICES_THAT_WERE_SHOWN = "the choices that were shown", "đúng các lựa chọn đã hiện ra"
    EVENT_BEFORE = "the event before", "sự kiện liền trước"
    EVENT_OF_ITS_CONTENT = "the event that follows from its content", "sự kiện suy ra từ nội dung"
    HASH_OF_A_RECORD = "the hash of a record", "mã băm của một bản ghi"
    HEADER_OF_AN_ARCHIVE = "the header of an archive", "phần đầu của tệp lưu"
    PRODUCT_OF_THE_BALLOTS = "the product of the ballots", "tích của các phiếu"
    PRODUCT_OF_THE_TRUSTEES_KEYS = "the product of the trustees' keys", "tích khóa của những người giữ khóa"
    RECORDS_IN_ORDER_OF_EVENTS = "the records its events refer to, in their order", "các bản ghi mà sự kiện dẫn đến, theo thứ tự"
    SORTED_CANONICAL_LIST = "the sorted canonical list", "danh sách chuẩn đã xếp thứ tự"
    SOURCE_THAT_THE_DRAFT_NAMES = "the source that the draft names", "nơi gửi nêu trong bản chuẩn bị"
    CONFIRMATION_BY_EACH = "a confirmation by each", "xác nhận của từng người giữ khóa"
    TRUSTEES_OF_REUSED_KEYS = "the trustees of the reused keys", "những người giữ khóa được dùng lại"
    UNIT_AS_SENDER = "a unit as the sender", "nơi gửi là một đơn vị"
    SUM_OF_THE_BOX = "the sum of the box", "tổng các phiếu trong hòm"
    UNITS_OWN_NEXT_VOTE = "the unit's own next vote", "phiếu tiếp theo của chính đơn vị"
    VOTE_THAT_THE_DOOR_SIGNED_FOR = "the vote that the door signed for", "phiếu mà cổng tiếp nhận đã ký biên nhận"
    VERSION_1_AND_A_TIMESTAMP = "version 1 and a timestamp", "phiên bản 1 và thời điểm"
    WHOLE_BLOCKS_OF_BYTES = "whole blocks of {n} bytes", "trọn các khối {n} byte"
    THRESHOLD_AND_INDEX_WITHIN_SIZE = "1 <= threshold <= size <= {n} and 1 <= index <= size", "1 <= số khóa cần <= số người <= {n}, và 1 <= số thứ tự <= số người"
# fmt: on


MEMBERS: Final[tuple[Row, ...]] = (
    ("str", "chữ trong ngoặc kép", "a text"),
    ("int", "số nguyên", "a whole number"),
    ("float", "số thập phân", "a decimal number"),
    ("bool", "true hoặc false", "true or false"),
    ("dict", "một đối tượng {…}", "an object {…}"),
    ("list", "một danh sách […]", "a list […]"),
    ("NoneType", "null", "null"),
    ("Field required", "có trường này, hiện còn thiếu", "this member, which is missing"),
    ("Extra inputs are not permitted", "bỏ trường này, vì mẫu không có", "no such member"),
    ("Input should be a valid string", "chữ trong ngoặc kép", "a text"),
    ("Input should be a valid integer", "số nguyên, không có ngoặc kép", "a whole number"),
    ("Input should be a valid integer, {reason}", "số nguyên", "a whole number"),
    ("Input should be a valid number, {reason}", "một số", "a number"),
    ("Input should be a valid boolean, {reason}", "true hoặc false", "true or false"),
    ("Input should be a valid boolean", "true hoặc false", "true or false"),
    ("Input should be an object", "một đối tượng {…}", "an object {…}"),
    ("Input should be a valid dictionary or instance of {kind}", "một đối tượng {{…}}",
     "an object {{…}}"),
    ("Input should be greater than or equal to {n}", "số từ {n} trở lên", "{n} or more"),
    ("Input should be less than or equal to {n}", "số không quá {n}", "{n} at most"),
    ("Input should be {values}", "giá trị {values}", "{values}"),
    ("String should have at least {n} characters", "ít nhất {n} ký tự", "at least {n} characters"),
    ("String should have at least {n} character", "ít nhất {n} ký tự", "at least {n} character"),
    ("String should have at most {n} characters", "tối đa {n} ký tự", "at most {n} characters"),
    ("String should match pattern {pattern}", "chữ viết theo mẫu {pattern}",
     "a text of the pattern {pattern}"),
    ("Input should be a valid datetime, {reason}", "thời điểm như 2021-01-15T08:00:00+07:00",
     "a moment such as 2021-01-15T08:00:00+07:00"),
    ("Input should be a valid datetime", "thời điểm như 2021-01-15T08:00:00+07:00",
     "a moment such as 2021-01-15T08:00:00+07:00"),
    ("Input should be a valid date in the format YYYY-MM-DD, {reason}", "ngày như 2021-01-15", "a date such as 2021-01-15"),
    ("Input should be a valid date", "ngày như 2021-01-15", "a date such as 2021-01-15"),
    ("Input should have timezone info", "thời điểm có múi giờ, như 2021-01-15T08:00:00+07:00",
     "a moment with its zone, such as 2021-01-15T08:00:00+07:00"),
    ("Invalid JSON: {reason}", "JSON hợp lệ", "valid JSON"),
)  # fmt: skip
"""Translations of pydantic's validation messages and of the kinds of value it reports."""

JSON_FAULTS: Final[tuple[Row, ...]] = (
    ("{word} at character {n}", "{word}, ở ký tự thứ {n}"),
    ("Expecting value", "thiếu một giá trị", "a value is missing"),
    ("Expecting property name enclosed in double quotes", "thiếu tên trường trong ngoặc kép",
     "a name in double quotes is missing"),
    ("Expecting ',' delimiter", "thiếu dấu phẩy", "a comma is missing"),
    ("Expecting ':' delimiter", "thiếu dấu hai chấm", "a colon is missing"),
    ("Illegal trailing comma before end of object", "thừa dấu phẩy ở cuối đối tượng",
     "a comma too many"),
    ("Illegal trailing comma before end of array", "thừa dấu phẩy ở cuối mảng",
     "a comma too many"),
    ("Extra data", "thừa nội dung phía sau", "there is more behind it"),
    ("Unterminated string starting at", "chuỗi không có ngoặc kép đóng", "a text does not end"),
    ("Invalid control character at", "ký tự điều khiển trong chuỗi", "a control character"),
    ("Invalid \\escape", "ký tự không hợp lệ sau dấu “\\”", "a wrong character behind “\\”"),
    ("Invalid \\escape: ", "ký tự không hợp lệ sau dấu “\\”", "a wrong character behind “\\”"),
    ("Invalid \\uXXXX escape", "mã không hợp lệ sau “\\u”", "a wrong code behind “\\u”"),
    ("Unexpected UTF-8 BOM (decode using utf-8-sig)", "dấu thứ tự byte (BOM) ở đầu",
     "a byte order mark"),
)  # fmt: skip
"""Translations of the error messages of Python's JSON parser."""

PHRASES: Final = (*(shape.row for shape in Shape), *MEMBERS, *JSON_FAULTS)
"""All phrases of this module; if two match a text, the first is used."""
