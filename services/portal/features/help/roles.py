"""The roles by which Help opens, each with the sections of the guide that it needs first."""

from typing import Final, NamedTuple

from services.portal.core.rendering.navigation import HELP


class Reader(NamedTuple):
    """A kind of user, and the titles of her tasks with their addresses, the most common first."""

    name: str
    tasks: dict[str, str]


READERS: Final = {
    "vi": (
        Reader(
            "Văn thư, cán bộ của đơn vị",
            {
                "Đăng nhập": f"{HELP}/don-vi#đăng-nhập",
                "Biểu quyết": f"{HELP}/don-vi#biểu-quyết",
                "Ký giao ước": f"{HELP}/don-vi#ký-giao-ước",
                "Nộp báo cáo và bảng điểm": f"{HELP}/don-vi#nộp-báo-cáo-và-bảng-điểm",
                "Xem điểm và kiến nghị": f"{HELP}/don-vi#xem-điểm-của-đơn-vị-và-kiến-nghị",
            },
        ),
        Reader(
            "Cụm trưởng, thư ký của cụm",
            {
                "Nhập thay cho đơn vị": f"{HELP}/nam-thi-dua#nhập-thay-cho-đơn-vị",
                "Chấm điểm, xếp hạng": f"{HELP}/nam-thi-dua#điểm",
                "Điều hành hội nghị, bầu Cụm trưởng": f"{HELP}/nam-thi-dua#các-đơn-vị-tự-bỏ-phiếu",
                "Lấy văn bản để ký": f"{HELP}/van-ban#lấy-văn-bản-để-ký",
                "Bàn giao": f"{HELP}/nam-thi-dua#bàn-giao",
            },
        ),
        Reader(
            "Cơ quan chủ trì, cơ quan giữ sổ",
            {
                "Nhập năm thi đua đầu tiên": f"{HELP}/bat-dau#nhập-năm-thi-đua-đầu-tiên",
                "Mời đơn vị và đồng nghiệp": f"{HELP}/tai-khoan#mời-đơn-vị-và-đồng-nghiệp",
                "Quyết định khen thưởng": f"{HELP}/nam-thi-dua#khen-thưởng",
                "Sửa kết quả đã chốt": f"{HELP}/sua-sai-sot#sửa-kết-quả-đã-chốt",
                "Cấp quyền xem": f"{HELP}/tai-khoan#ai-xem-được-gì",
            },
        ),
    ),
    "en": (
        Reader(
            "A unit's clerk",
            {
                "Sign in and vote": f"{HELP}/tour#sign-in-and-vote",
                "Correct a mistake": f"{HELP}/tour#correct-a-mistake",
                "Read the results": f"{HELP}/tour#read-the-results",
            },
        ),
        Reader(
            "The chair or its secretary",
            {
                "Hold the conference": f"{HELP}/tour#let-the-units-take-part",
                "Enter a unit's paper": f"{HELP}/tour#enter-a-units-paper-on-its-behalf",
                "Print the papers": f"{HELP}/tour#print-the-papers",
            },
        ),
        Reader(
            "The authority",
            {
                "Enter a year": f"{HELP}/tour#enter-a-year",
                "Invite the units": f"{HELP}/tour#let-the-units-take-part",
                "Decide staff titles": f"{HELP}/tour#decide-staff-titles",
            },
        ),
    ),
}
"""The readers of the site in each language."""
