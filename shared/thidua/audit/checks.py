"""The numbered checks (V01 to V20) of a log verification, with what each does and does not prove."""

from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final, NamedTuple

from thidua.language import both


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
        "Các mục không bị sửa đổi sau khi niêm phong. Điều này không chứng minh nội dung đúng sự thật.",
        "No byte of any entry changed after sealing. This does not prove that the content is true.",
    ),
    "V02": Check(
        "Cây băm khớp gốc đã ký",
        "Tiles match the signed root",
        "Trong phần sổ đã ký xác nhận, không có mục nào bị thêm, bớt hoặc đổi thứ tự.",
        "Nothing was removed, added or moved under this root.",
    ),
    "V03": Check(
        "Chữ ký của sổ",
        "Signature of the log",
        "Bản sổ này được ký bằng đúng khóa ghi trong biên bản giấy. Điều này không chứng minh các bên khác cũng nhận được cùng bản sổ.",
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
        "Mọi sự kiện đều được ký bằng khóa đã đăng ký. Điều này không chứng minh ai là người giữ khóa.",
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
        "Sổ có đủ các sự kiện của từng khóa, tính đến sự kiện gần nhất đã ghi của khóa đó.",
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
        "Các mục được ghi theo thứ tự tiếp nhận; việc xét đúng hạn không dựa vào thời điểm nhận có mâu thuẫn. Điều này không chứng minh đồng hồ máy chủ chạy đúng.",
        "Entries are in order of arrival, and no conflicting arrival time decides a deadline. This does not prove that the server's clock was right.",
    ),
    "V11": Check(
        "Mã xác nhận của sổ mà bên gửi đã thấy",
        "Checkpoints that publishers saw",
        "Mã xác nhận của sổ ghi trong sự kiện, hoặc in trên văn bản được đưa vào kiểm, là phần đầu của sổ này.",
        "A checkpoint named in an event, or printed on a given paper, is a prefix of this log.",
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
        "Số liệu công bố gần nhất khớp với số liệu tính lại từ sổ. Không đối chiếu các bảng đã thay đổi cột hoặc cách tính sau khi công bố.",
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
        "Thông tin được cung cấp khớp với mã cam kết đã ghi trong sổ. Điều này không xác minh nhân thân của người đó.",
        "Disclosed values match their commitments in the log. This does not prove who the person is.",
    ),
    "V20": Check(
        "Xét bởi đúng dịch vụ, đúng phiên bản",
        "Judged by the right service and version",
        "Mỗi mục đều do đúng dịch vụ phụ trách loại sự kiện đó xét, theo phiên bản đang áp dụng; riêng các mục khởi tạo không phải xét.",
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
    detail: str = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        detail = self.vi if self.vi == self.en else both(self.vi, self.en)
        object.__setattr__(self, "detail", detail)
        object.__setattr__(self, "vi", str(self.vi))
        object.__setattr__(self, "en", str(self.en))
