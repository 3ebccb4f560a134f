"""The numbered checks (V01 to V20) of a log verification, with what each does and does not prove."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final, NamedTuple


class Verdict(StrEnum):
    """
    The outcome of a verification check.

    Only ``HOLDS`` means that the check passed. ``NOTHING`` means that the log contained nothing to check.
    """

    HOLDS = "holds"
    FAILS = "fails"
    NOTHING = "nothing"
    NOT_CHECKED = "not-checked"


class Check(NamedTuple):
    """A verification check's title and a description of what it proves, in Vietnamese and English."""

    title_vi: str
    title_en: str
    proves_vi: str
    proves_en: str


CHECKS: Final[dict[str, Check]] = {
    "V01": Check(
        "Mục nhật ký khớp lá cây băm",
        "Entries match the leaves",
        "Không byte nào của mục nào bị sửa sau khi niêm; không chứng minh nội dung là đúng sự thật.",
        "No byte of any entry changed after sealing. This does not prove that the content is true.",
    ),
    "V02": Check(
        "Cây băm khớp gốc đã ký",
        "Tiles match the signed root",
        "Không mục nào bị bớt, thêm hay đổi chỗ dưới gốc này.",
        "Nothing was removed, added or moved under this root.",
    ),
    "V03": Check(
        "Chữ ký của sổ",
        "Signature of the log",
        "Khóa của sổ (lấy từ giấy) đã ký gốc này; không chứng minh ai khác cũng thấy gốc này.",
        "The log's key, as printed on paper, signed this root. This does not prove that others saw the same root.",
    ),
    "V04": Check(
        "Đủ chữ ký nhân chứng",
        "Quorum of witnesses",
        "Đủ số nhân chứng đã thấy cùng một sổ.",
        "Enough witnesses saw the same log.",
    ),
    "V05": Check(
        "Các mã xác nhận trước nối tiếp nhau",
        "Earlier checkpoints are consistent",
        "Mọi mã xác nhận còn giữ đều là phần đầu của sổ này, do cùng khóa ký.",
        "Every stored checkpoint is a prefix of this log, signed by the same key.",
    ),
    "V06": Check(
        "Chữ ký của từng sự kiện",
        "Signature of every event",
        "Mỗi sự kiện do khóa đã đăng ký ký; không chứng minh ai giữ khóa.",
        "Every event was signed by a registered key. This does not prove who held the key.",
    ),
    "V07": Check(
        "Khóa có hiệu lực tại vị trí đó",
        "Keys valid at their position",
        "Khóa đã đăng ký trước, chưa thu hồi, và thuộc đúng nơi gửi; khóa gốc là khóa đã biết.",
        "Each key was registered, was not revoked and belongs to the sender; the root key matches the expected one.",
    ),
    "V08": Check(
        "Chuỗi của từng khóa liền mạch",
        "Every key's chain is gapless",
        "Không sự kiện nào trước sự kiện cuối của một khóa bị bỏ mất.",
        "No event before a key's last one was dropped.",
    ),
    "V09": Check(
        "Mã sự kiện không lặp",
        "Ids are used once",
        "Không sự kiện nào được ghi hai lần.",
        "No event was recorded twice.",
    ),
    "V10": Check(
        "Thời điểm nhận không lùi",
        "Arrival times never decrease",
        "Thứ tự ghi theo thứ tự nhận, và không hạn nào được quyết bởi một thời điểm nhận mâu thuẫn; không chứng minh đồng hồ máy chủ đúng.",
        "Entries are in order of arrival, and no conflicting arrival time decides a deadline. This does not prove that the server's clock was right.",
    ),
    "V11": Check(
        "Mã xác nhận của sổ mà bên gửi đã thấy",
        "Checkpoints that publishers saw",
        "Mã xác nhận của sổ ghi trong sự kiện là phần đầu của sổ này.",
        "A checkpoint named in an event is a prefix of this log.",
    ),
    "V12": Check(
        "Dạng của mục và sự kiện",
        "Format of entries and events",
        "Mọi mục đọc được theo mẫu đã công bố, gửi cho đúng sổ này.",
        "Every entry matches the published schema and is addressed to this log.",
    ),
    "V13": Check(
        "Xét lại từng mục",
        "Every entry judged again",
        "Mọi ghi nhận, từ chối và sự kiện của dịch vụ đúng theo quy tắc; sự kiện sai dạng không xét lại được.",
        "Every recorded, refused and derived event follows from the rules; schema refusals cannot be replayed.",
    ),
    "V14": Check(
        "Không bỏ sót việc đến hạn",
        "Nothing due was left out",
        "Mọi việc đến hạn đã được ghi trước sự kiện kế tiếp; ở cuối sổ không việc nào quá hạn hơn một ngày.",
        "Every derived event that was due was recorded before the next event, and none is more than a day overdue at the end.",
    ),
    "V15": Check(
        "Dựng lại số liệu công bố",
        "Published figures rebuilt",
        "Số liệu công bố mới nhất là số liệu mà sổ này cho ra; không nói gì về bảng số liệu đã đổi cột hoặc ý nghĩa từ khi công bố.",
        "The latest published figures match this log. Read models that changed after publication are not compared.",
    ),
    "V16": Check(
        "Bỏ phiếu kín kiểm riêng",
        "Proofs of secret ballots",
        "Kết quả phiếu kín khớp bằng chứng mật mã.",
        "Secret ballots match their cryptographic proof.",
    ),
    "V17": Check(
        "Tài liệu khớp mã băm",
        "Documents match their hashes",
        "Mỗi tệp được đưa vào kiểm là tệp mà một bên gửi đã dẫn trong sổ.",
        "Each given file is one that a publisher's event cites.",
    ),
    "V18": Check(
        "Biên nhận còn giữ",
        "Kept receipts",
        "Không sự kiện nào trong các biên nhận được đưa vào kiểm bị bỏ, bị đổi thời điểm nhận, hay bị ghi oan là sai dạng.",
        "No event in the given receipts was dropped, re-dated or wrongly refused as malformed.",
    ),
    "V19": Check(
        "Dữ liệu cá nhân được cung cấp mở đúng cam kết",
        "Disclosed personal data opens its commitment",
        "Giá trị được cung cấp là giá trị đã cam kết trong sổ; không chứng minh người đó là ai ngoài đời.",
        "Disclosed values match their commitments in the log. This does not prove who the person is.",
    ),
    "V20": Check(
        "Xét bởi đúng dịch vụ, đúng phiên bản",
        "Judged by the right service and version",
        "Mỗi mục do dịch vụ mà loại sự kiện chỉ ra xét, theo phiên bản đang áp dụng; chỉ mục khởi tạo được miễn xét.",
        "Every entry names the service of its type and the version in force; only genesis entries are not judged.",
    ),
}


@dataclass(frozen=True, slots=True)
class Result:
    """
    The result of one verification check.

    ``position`` is the first invalid log position, if any. ``vi`` and ``en`` describe the finding, or explain
    why the check did not run.
    """

    check: str
    verdict: Verdict
    vi: str = ""
    en: str = ""
    position: int | None = None
    count: int | None = None
