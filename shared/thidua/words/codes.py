"""Vietnamese and English labels for the codes used in event contracts and read models."""

from typing import Final, NamedTuple


class Word(NamedTuple):
    """
    The Vietnamese and English label of a code, as shown in a table cell or under a heading.

    Inside a sentence the label starts with a lowercase letter. ``inside_vi`` and ``inside_en`` are set only
    where the in-sentence form differs in another way.
    """

    vi: str
    en: str
    inside_vi: str = ""
    inside_en: str = ""

    def inside(self, language: str) -> str:
        """Return the label in the form used inside a sentence; *language* is ``vi`` or ``en``."""
        standalone, in_sentence = (
            (self.en, self.inside_en) if language == "en" else (self.vi, self.inside_vi)
        )
        return in_sentence or standalone[:1].lower() + standalone[1:]


_ROWS: Final[dict[str, dict[str, tuple[str, ...]]]] = {
    "step": {
        "registration": ("Đăng ký", "Registration"),
        "pledge": ("Ký giao ước", "Pledge"),
        "half-year-report": ("Báo cáo sáu tháng", "Half-year report"),
        "report": ("Báo cáo năm", "Yearly report"),
        "self-score": ("Tự chấm điểm", "Self-score"),
        "cross-check": ("Chấm điểm chéo", "Cross-check"),
        "dossier": ("Hồ sơ", "Dossier"),
        "pledge-sent": ("Gửi giao ước về cơ quan chủ trì", "Pledge sent to the authority"),
        "cluster-report": ("Gửi báo cáo của cụm", "The cluster's report"),
        "period-report": ("Báo cáo định kỳ", "Periodic report"),
        "target-results": ("Kết quả chỉ tiêu giao ước", "Results for the pledge's targets"),
        "shortcoming": ("Khắc phục sau kiểm tra", "Correction after an inspection"),
    },
    "stage": {
        "pledge": ("Giao ước", "Pledge"),
        "registration": ("Đăng ký thi đua", "Registration"),
        "mid-year": ("Sơ kết", "Mid-year review"),
        "reports": ("Báo cáo, tự chấm", "Reports and self-scores"),
        "cross-check": ("Chấm chéo", "Cross-check"),
        "conference": ("Hội nghị", "Conference"),
        "awards": ("Hồ sơ, khen thưởng", "Dossiers and awards"),
    },
    "who": {
        "unit": ("Tập thể đơn vị", "The unit"),
        "division": ("Phòng, ban thuộc đơn vị", "A division of the unit"),
        "individual": ("Cá nhân", "A person"),
    },
    "late": {
        "refuse": ("từ chối", "refused"),
        "record": ("vẫn nhận và ghi là nộp muộn", "recorded and marked as late"),
    },
    "deadline": {
        "registration": ("đăng ký thi đua", "registration"),
        "pledge_sent": ("gửi giao ước", "sending the pledge"),
        "half_year_report": ("báo cáo sáu tháng", "half-year report"),
        "yearly_report": ("báo cáo năm", "yearly report"),
        "cluster_report": ("báo cáo của cụm", "the cluster's report"),
        "dossier": ("hồ sơ khen thưởng", "dossier"),
    },
    "limit kind": {
        "before": ("trước ngày này", "before this day"),
        "at-latest": ("đến hết ngày này", "until the end of this day"),
    },
    "limit counts": {
        "received": ("ngày nhận", "the day of arrival"),
        "sent": ("ngày gửi (dấu bưu điện)", "the day of sending (postmark)"),
    },
    "title kind": {
        "title": ("Danh hiệu thi đua", "Title"),
        "commendation": ("Hình thức khen thưởng", "Commendation"),
    },
    "council tie": {
        "chair-decides": ("theo bên có ý kiến của Chủ tịch", "the chair decides"),
        "fails": ("không thông qua", "it fails"),
    },
    "acting": {
        "elected": ("đơn vị mới được bầu", "the unit elected"),
        "outgoing": ("đơn vị của năm trước", "the outgoing unit"),
    },
    "leadership": {
        "vote": ("Hội nghị bầu", "Elected by the conference"),
        "rotation": ("Luân phiên", "In rotation"),
        "appointment": ("Cơ quan chủ trì giao", "Named by the authority"),
    },
    "suspended": {
        "not-considered": ("chưa xét", "not considered"),
        "considered": ("vẫn xét", "considered"),
    },
    "question form": {
        "choose": ("chọn trong danh sách", "choose from a list"),
        "agree": ("tán thành hoặc không, từng đơn vị", "yes or no for each unit"),
    },
    "secret form": {
        "each": ("Từng đơn vị: tán thành, không tán thành", "Yes or no for each unit"),
        "list": ("Đánh dấu trong danh sách", "Names are marked in a list"),
    },
    "question tie": {
        "ranking": ("theo xếp hạng", "by the ranking"),
        "empty": ("để khuyết", "the place stays empty"),
    },
    "repeat": {
        "last": ("bỏ phiếu lại cho vị trí cuối", "vote again on the last place"),
        "first": ("bỏ lại từ đầu", "vote again from the first place"),
    },
    "step state": {
        "done": ("✓ Đã xong", "✓ Done"),
        "late": ("⚠ Hoàn thành quá hạn", "⚠ Done late"),
        "open": ("○ Chưa làm", "○ Open"),
        "missed": ("✗ Quá hạn", "✗ Overdue"),
        "declined": ("✗ Không ký", "✗ Declined"),
        "not-needed": ("– Không phải nộp", "– Not needed"),
    },
    "milestone": {
        "rulebook": ("Quy chế, bảng điểm", "Rulebook"),
        "pledge-opened": ("Mở ký giao ước", "Pledge opened"),
        "pledge-concluded": ("Giao ước được ký kết", "Pledge concluded"),
        "pledge-continued": ("Giao ước nhiều năm còn hiệu lực", "Pledge over several years"),
        "pledge-sent": ("Gửi giao ước", "Pledge sent"),
        "movement-launched": ("Phát động phong trào", "Movement launched"),
        "mid-year-review": ("Sơ kết sáu tháng", "Half-year review"),
        "cross-check-planned": ("Kế hoạch chấm chéo", "Cross-check planned"),
        "scoring-closed": ("Chốt chấm điểm", "Scoring closed"),
        "ranking": ("Tổng hợp xếp hạng", "Ranking consolidated"),
        "eligibility": ("Xác định điều kiện xét", "Eligibility determined"),
        "conference-convened": ("Triệu tập hội nghị", "Conference convened"),
        "conference-opened": ("Khai mạc hội nghị", "Conference opened"),
        "ranking-approved": ("Thông qua xếp hạng", "Ranking approved"),
        "minutes": ("Biên bản hội nghị", "Minutes"),
        "conference-closed": ("Bế mạc hội nghị", "Conference closed"),
        "cluster-report": ("Báo cáo của cụm", "Cluster's report"),
        "council": ("Hội đồng biểu quyết", "Council voted"),
        "award": ("Quyết định khen thưởng", "Awards decided"),
        "notified": ("Thông báo kết quả", "Results notified"),
        "officer-recognised": ("Công nhận Cụm trưởng, Cụm phó", "Officers recognised"),
    },
    "column": {
        "text": ("chữ", "text"),
        "code": ("mã", "a code"),
        "moment": ("thời điểm", "a date and time"),
        "day": ("ngày", "a day"),
        "points": ("số thập phân", "a decimal number"),
        "hash": ("mã băm", "a hash"),
        "number": ("số nguyên", "a whole number"),
        "flag": ("có hoặc không", "yes or no"),
        "json": ("danh sách hoặc nhóm giá trị, dạng JSON", "a list or a group of values, as JSON"),
        "position": ("vị trí trong nhật ký", "a position in the log"),
    },
    "office": {
        "chair": ("Cụm trưởng", "Chair", "Cụm trưởng"),
        "deputy": ("Cụm phó", "Deputy", "Cụm phó"),
    },
    "officer status": {
        "carried-over": ("do cơ quan chủ trì ghi nhận", "recorded by the authority"),
        "rotation": ("đến lượt luân phiên", "by rotation"),
        "appointment": ("được cơ quan chủ trì giao", "named by the authority"),
        "elected": ("được bầu", "elected"),
        "recognised": ("được công nhận", "recognised"),
        "refused": ("không được công nhận", "not recognised"),
        "ended": ("đã thôi giữ chức danh", "term ended"),
    },
    "ballot state": {
        "open": ("Đang mở", "Open"),
        "closed": ("Đã đóng, chờ kết quả", "Closed, to be tallied"),
        "tallied": ("Đã kiểm phiếu", "Tallied"),
        "decided": ("Đã có kết quả", "Decided"),
        "void": ("Đã hủy", "Void"),
    },
    "mode": {
        "paper": (
            "phiếu giấy, ban kiểm phiếu",
            "paper, with a counting board",
            "phiếu giấy",
            "paper",
        ),
        "roll-call": ("biểu quyết công khai", "roll call"),
        "secret": ("phiếu kín điện tử", "secret"),
    },
    "closed by": {
        "deadline": ("hết giờ", "the closing time passed"),
        "all-voted": (
            "các đơn vị đang tham gia đều đã biểu quyết",
            "all that were still taking part had voted",
        ),
        "counted": ("đã kiểm phiếu xong", "the count was completed"),
    },
    "base": {
        "members": ("tổng số thành viên", "all members"),
        "present": ("số thành viên tham gia", "members taking part"),
        "valid": ("số phiếu hợp lệ", "valid ballots"),
    },
    "answer": {
        "yes": ("Tán thành", "Yes"),
        "no": ("Không tán thành", "No"),
        "none": ("Không có ý kiến", "No opinion"),
    },
    "vote kind": {
        "cast": ("đơn vị biểu quyết", "cast"),
        "corrected": ("đã thay đổi", "corrected"),
        "hands": ("giơ tay, thư ký ghi", "by hand, recorded by the secretary"),
        "written": ("bằng văn bản", "in writing"),
    },
    "vote method": {
        "hands": ("biểu quyết giơ tay", "show of hands"),
        "paper": ("bỏ phiếu kín trên giấy", "paper ballot"),
    },
    "invalid": {
        "not-issued": ("không do ban kiểm phiếu phát", "not issued by the board"),
        "too-many": ("chọn quá số lượng", "too many choices"),
        "off-list": ("ghi tên ngoài danh sách", "a name off the list"),
        "marked": ("có dấu nhận biết", "marked"),
        "unreadable": ("không đọc được", "unreadable"),
        "blank": ("để trắng", "blank"),
        "unclear": ("không rõ ý kiến", "unclear"),
    },
    "remedy if left out": {
        "left": (
            "Nếu ngày rời cụm ghi sai, cơ quan chủ trì đính chính ngày đó trước khi chốt điểm.",
            "If the date of leaving is wrong, the authority corrects it before scoring closes.",
        ),
        "not-registered": (
            "Để được xếp hạng, đơn vị cần đăng ký thi đua (hoặc được cơ quan chủ trì miễn đăng ký) và được chấm điểm trước khi chốt điểm.",
            "To be ranked, the unit registers, or the authority waives that, and it is scored before scoring closes.",
        ),
        "not-scored": (
            "Để được xếp hạng, trước khi chốt điểm đơn vị cần nộp bảng tự chấm và được chấm chéo, hoặc có điểm Cụm chấm ở thẻ Điểm nếu quy chế cho phép.",
            "To be ranked, the unit needs a cross-checked sheet before scoring closes, or agreed scores on the Scores tab if the rules allow them.",
        ),
    },
    "left out": {
        "left": (
            "không còn là thành viên trước khi được chấm đủ điểm",
            "left before it was fully scored",
        ),
        "not-registered": ("không đăng ký thi đua", "did not register"),
        "not-scored": ("chưa được chấm điểm", "was not scored"),
    },
    "outdated result": {
        "ranking": (
            "Bảng xếp hạng, kèm xếp loại và điều kiện xét",
            "The ranking, with its classes and eligibility",
        ),
        "ballot": ("Cuộc bỏ phiếu", "Ballot"),
        "proposal": ("Đề nghị tặng", "Proposal"),
        "approval": ("Việc thông qua bảng xếp hạng", "Approval of the ranking"),
        "minutes": ("Biên bản hội nghị", "Minutes of the conference"),
        "cluster-report": ("Tờ trình, báo cáo đã gửi của cụm", "The cluster's report"),
        "award": ("Quyết định tặng", "Award"),
        "pledge": ("Giao ước đã ký kết", "The concluded pledge"),
    },
    "outdated cause": {
        "text": (
            "nội dung của văn bản đã nộp nay đã khác",
            "what a filed paper states has changed",
        ),
        "ranking": ("bảng xếp hạng đã có bản mới", "there is a newer ranking"),
        "annulment": (
            "cơ quan chủ trì đã hủy kết quả bình xét",
            "the authority annulled the result",
        ),
        "reopened": (
            "việc chấm điểm đã được mở lại, chưa có bảng xếp hạng mới",
            "scoring was reopened, and there is no new ranking yet",
        ),
        "facts": (
            "số liệu làm căn cứ xếp hạng đã thay đổi",
            "the facts now give a different ranking",
        ),
        "eligibility": ("đơn vị không còn đủ điều kiện xét", "the unit is no longer eligible"),
        "quota": ("chỉ tiêu hiện hành cho kết quả khác", "the present quota gives another result"),
        "rules": (
            "quy chế sau khi sửa cho kết quả khác",
            "the corrected rules give another result",
        ),
        "attendance": (
            "danh sách dự họp không còn khớp với kết quả biểu quyết",
            "the attendance no longer supports the result of the vote",
        ),
        "membership": ("danh sách thành viên đã thay đổi", "the members have changed"),
        "reward": (
            "quy định hiện hành cho mức tiền thưởng khác",
            "the present rules give another amount",
        ),
        "signature": (
            "một đơn vị không còn chữ ký trong giao ước",
            "a member's answer to the pledge was withdrawn",
        ),
    },
    "outdated next step": {
        "ranking": ("Thông qua bảng xếp hạng mới", "Approve the new ranking"),
        "annulment": ("Bình xét lại", "Decide the question again"),
        "award": (
            "Cơ quan chủ trì thu hồi quyết định không còn căn cứ",
            "The authority revokes an award that is left without a basis",
        ),
        "papers": (
            "Nộp bản mới của văn bản được nêu",
            "Attach a new version of each paper that is listed",
        ),
        "reopened": ("Chốt điểm lại", "Close scoring again"),
        "facts": (
            "Cơ quan chủ trì mở lại việc chấm điểm rồi chốt lại, hoặc sửa lại số liệu nếu nhập nhầm",
            "The authority reopens scoring so that it can be closed again; if the change was a mistake, undo it",
        ),
        "eligibility": (
            "Cơ quan chủ trì cho xét ngoại lệ, hoặc từ chối đề nghị, thu hồi quyết định",
            "The authority grants an exception, refuses the proposal or revokes the award",
        ),
        **dict.fromkeys(
            ("vote", "quota", "rules", "attendance", "membership"),
            (
                "Nếu nhập nhầm thì sửa lại như trước; nếu không, cơ quan chủ trì hủy kết quả bình xét để ghi lại cho đúng",
                "If the change was a mistake, undo it; otherwise the authority annuls the result so that it can be entered again",
            ),
        ),
        "reward": (
            "Cơ quan chủ trì đính chính số tiền trong quyết định",
            "The authority corrects the amount of the award",
        ),
        "signature": (
            "Ghi lại việc đơn vị đó ký hoặc không ký giao ước",
            "Record whether that member signed or declined",
        ),
    },
    "nominee outcome": {
        "passed": ("đạt", "passed"),
        "tied": ("bằng phiếu, chưa phân định", "a tie, undecided"),
        "again": ("phải bỏ phiếu lại", "to be voted again"),
        "reached": (
            "đủ tỷ lệ nhưng ngoài số lượng đề nghị",
            "reached the threshold, no place left",
        ),
        "not-passed": ("không đạt", "not passed"),
    },
    "next": {
        "done": ("kết thúc", "done"),
        "revote": ("phải bỏ phiếu lại", "to be voted again"),
        "second-round": ("phải bầu vòng tiếp theo", "a further round"),
        "empty": ("để khuyết", "a place stays empty"),
    },
    "revote": {
        "tie": ("bằng phiếu", "a tie"),
        "too-few": ("chưa đủ số đơn vị đạt", "too few passed"),
    },
    "conference state": {
        "convened": ("đã triệu tập", "convened"),
        "opened": ("đang họp", "open"),
        "adjourned": ("tạm hoãn", "adjourned"),
        "closed": ("đã bế mạc", "closed"),
    },
    "honour": {
        "title": ("Danh hiệu thi đua", "Title"),
        "commendation": ("Hình thức khen thưởng", "Commendation"),
        "yearly": ("Hằng năm", "Every year"),
        "new-years": ("Không dùng lại năm, sáng kiến", "Only with new years and initiatives"),
        "never": ("Chỉ một lần", "Only once"),
        "down": ("Xuống", "Down"),
        "nearest": ("Gần nhất", "To the nearest"),
        "up": ("Lên", "Up"),
    },
    "honour condition": {
        "class": ("Xếp loại", "Appraisal class"),
        "holds": ("Danh hiệu đã có", "Title held"),
        "initiative": ("Sáng kiến", "Initiative"),
        "service": ("Số năm công tác", "Service"),
        "undisciplined": ("Không bị kỷ luật", "Not disciplined"),
        "attested": ("Thành tích được xác nhận", "Attested achievement"),
    },
    "staff appraisal": {
        "failed": ("Không hoàn thành", "Failed"),
        "completed": ("Hoàn thành", "Completed"),
        "good": ("Hoàn thành tốt", "Good"),
        "excellent": ("Hoàn thành xuất sắc", "Excellent"),
    },
    "sanction": {
        "reprimand": ("Khiển trách", "Reprimand"),
        "warning": ("Cảnh cáo", "Warning"),
        "heavier": ("Nặng hơn cảnh cáo", "Heavier than a warning"),
    },
    "year kind": {
        "calendar": ("Năm dương lịch", "Calendar year"),
        "school": ("Năm học", "School year"),
    },
    "year number": {
        "calendar": ("Năm dương lịch", "A calendar year"),
        "school": ("Năm học kết thúc vào năm đó", "The school year that ends in it"),
        "school-by-start": ("Năm học bắt đầu vào năm đó", "The school year that starts in it"),
    },
    "reach": {
        "office": ("Cấp cơ sở", "Office level"),
        "province": ("Cấp tỉnh, bộ", "Province or ministry level"),
        "nation": ("Cấp toàn quốc", "National level"),
    },
    "commendation kind": {
        "sudden": ("Đột xuất", "Ad hoc"),
        "thematic": ("Theo chuyên đề", "Thematic"),
    },
    "award state": {
        "proposed": ("Đề nghị, chờ quyết định", "Proposed, to be decided"),
        "approved": (
            "Hội đồng tán thành, chờ quyết định",
            "Approved by the council, to be decided",
        ),
        "postponed": ("Đề nghị, tạm dừng xét", "Proposed, on hold"),
        "rejected": ("Đề nghị, chưa đủ điều kiện tặng", "Proposed, but cannot be awarded"),
        "answered": ("Được tặng hình thức khác", "Answered with another title"),
        "decided": ("Đã tặng", "Awarded"),
        "refused": ("Không tặng", "Refused"),
        "revoked": ("Đã thu hồi", "Revoked"),
        "downgraded": ("Đã thay bằng hình thức khác", "Downgraded"),
    },
    "award obstacle": {
        "appraisal": (
            "hồ sơ được thẩm định là chưa đủ điều kiện",
            "the dossier was appraised as not qualified",
        ),
        "not-completed": (
            "hồ sơ bị trả lại không được bổ sung đúng hạn",
            "the returned dossier was not completed in time",
        ),
        "late-dossier": ("hồ sơ gửi quá hạn", "the dossier missed the deadline"),
        "regulation": (
            "quy định của năm không có hình thức này cho đơn vị",
            "the year's regulation has no such title for a unit",
        ),
        "quota": ("đã tặng đủ số lượng quy định", "the title's quota is used up"),
        "council": (
            "không đủ số phiếu tán thành của Hội đồng",
            "too few of the council voted in favour",
        ),
        "suspended": ("đơn vị đang bị tạm dừng xét khen thưởng", "the unit is suspended"),
        "other-title": (
            "đã có hình thức khác không được tặng cùng năm",
            "the unit has another title that excludes this one",
        ),
    },
    "dossier state": {
        "submitted": ("Đã gửi", "Submitted"),
        "received": ("Đã nhận", "Received"),
        "returned": ("Trả lại để bổ sung", "Returned"),
        "completed": ("Đã bổ sung", "Completed"),
        "appraised": ("Đã thẩm định", "Appraised"),
    },
    "appraisal": {
        "qualified": ("đủ điều kiện", "qualified"),
        "not-qualified": ("chưa đủ điều kiện", "not qualified"),
    },
    "limit": {
        "return": ("Trả hồ sơ chưa đủ", "Return an incomplete dossier"),
        "complete": ("Bổ sung hồ sơ", "Complete the dossier"),
        "appraise": ("Thẩm định hồ sơ", "Appraise"),
        "decide": ("Quyết định sau khi Hội đồng họp", "Decide after the council"),
        "notify": ("Thông báo kết quả", "Notify the result"),
    },
    "limit by": {
        "authority": ("cơ quan chủ trì", "the authority"),
        "unit": ("đơn vị", "the unit"),
    },
    "pledge state": {
        "drafted": ("Dự thảo", "Draft"),
        "opened": ("Đang mở ký", "Open for signing"),
        "concluded": ("Đã ký kết", "Concluded"),
        "sent": ("Đã ký kết và gửi cơ quan chủ trì", "Concluded and sent to the authority"),
    },
    "signature": {
        "signed": ("✓ Đã ký", "✓ Signed"),
        "declined": ("✗ Không ký", "✗ Declined"),
        "open": ("○ Chưa ký", "○ Open"),
    },
    "class decided by": {
        "cluster": ("Cụm trưởng, Cụm phó", "Chair and deputy"),
        "authority": ("Cơ quan chủ trì", "The authority"),
    },
    "class ground": {
        "points": ("theo điểm", "by points"),
        "decision": ("theo quyết định", "by decision"),
    },
    "example stage": {
        "noted": ("Ghi nhận", "Noted"),
        "supported": ("Bồi dưỡng", "Supported"),
        "recommended": ("Nhân rộng", "Recommended to all"),
    },
    "target years": {
        "each": ("kết quả từng năm", "the result of each year"),
        "sum": ("tổng kết quả các năm", "the sum of all years"),
        "last": ("kết quả năm cuối", "the result of the last year"),
    },
    "target verdict": {
        "met": ("đạt", "met"),
        "ahead": ("đang thực hiện", "in progress"),
        "missed": ("chưa đạt", "not met"),
    },
    "pass-fail": {"1": ("Đạt", "Pass"), "0": ("Không đạt", "Fail")},
    "sense": {"at-least": ("ít nhất", "at least"), "at-most": ("không quá", "at most")},
    "ground": {
        "self": ("tự chấm", "self-score"),
        "cross-check": ("chấm điểm chéo", "cross-check"),
        "agreed": ("cụm thống nhất", "agreed by the cluster"),
        "computed": ("tính theo ngày nộp hoặc số liệu", "computed from the date or figure"),
        "protest": ("giải quyết kiến nghị", "protest"),
        "correction": ("đính chính", "correction"),
        "review": ("cơ quan chủ trì thẩm định", "review by the authority"),
        "deduction": ("điểm trừ của cơ quan chủ trì", "deduction by the authority"),
        "bonus": ("điểm thưởng", "bonus", "", "bonus points"),
        "minus": ("điểm trừ", "minus", "", "minus points"),
    },
    "rounding": {
        "half-up": ("làm tròn đến mức gần nhất, từ một nửa thì lên", "to the nearest, halves up"),
        "down": ("làm tròn xuống", "down"),
        "up": ("làm tròn lên", "up"),
    },
    "record state": {
        "recorded": ("đơn vị chưa xác nhận", "not confirmed by the unit"),
        "confirmed": ("đơn vị đã xác nhận", "confirmed by the unit"),
        "disputed": ("đơn vị kiến nghị", "disputed by the unit"),
        "upheld": ("kiến nghị được chấp nhận", "dispute upheld"),
        "rejected": ("kiến nghị không được chấp nhận", "dispute rejected"),
    },
    "protest outcome": {
        "upheld": ("chấp nhận", "upheld"),
        "rejected": ("không chấp nhận", "rejected"),
    },
    "digital signature": {
        "trusted": (
            "✓ chữ ký số nguyên vẹn, nơi cấp đã được kiểm chứng",
            "✓ digital signature intact, its issuer is trusted",
        ),
        "intact": (
            "✓ chữ ký số nguyên vẹn, nơi cấp chưa được kiểm chứng",
            "✓ digital signature intact, its issuer was not verified",
        ),
        "revoked": (
            "✗ chứng thư chữ ký số đã bị thu hồi",
            "✗ the signature's certificate is revoked",
        ),
        "partial": (
            "⚠ chữ ký số không gồm nội dung thêm vào sau khi ký",
            "⚠ digital signature does not cover later additions",
        ),
        "changed": ("✗ tệp đã bị sửa sau khi ký số", "✗ changed after it was signed digitally"),
        "unreadable": ("⚠ không đọc được chữ ký số", "⚠ digital signature unreadable"),
        "unsupported": (
            "⚠ có chữ ký số thuộc loại chưa kiểm tra được",
            "⚠ digital signature of an unsupported kind",
        ),
        "later-signatures": ("sau đó có ký thêm hoặc đóng dấu", "signed or sealed again later"),
        "later-form": ("sau khi ký có điền thêm vào biểu mẫu", "form fields were filled in later"),
        "later-unchecked": (
            "chưa kiểm tra được phần thêm vào sau khi ký",
            "later additions could not be checked",
        ),
    },
    "report kind": {
        "half-year": ("Báo cáo sáu tháng", "Half-year report", "sáu tháng", "half-year"),
        "yearly": ("Báo cáo năm", "Yearly report", "năm", "yearly"),
    },
    "dated report": {
        "half-year": ("Báo cáo sáu tháng", "Half-year report"),
        "yearly": ("Báo cáo năm", "Yearly report"),
        "period": ("Báo cáo định kỳ", "Periodic report"),
    },
    "report state": {
        "submitted": ("đã nộp", "submitted"),
        "withdrawn": ("đã rút", "withdrawn"),
    },
    "tie": {
        "base": ("điểm chấm chưa tính thưởng, trừ", "points before bonus and minus"),
        "bonus": ("điểm thưởng", "bonus points"),
        "group": ("điểm nhóm tiêu chí", "points of a group"),
        "criterion": ("điểm một tiêu chí", "points of one criterion"),
        "minus": ("ít điểm trừ hơn", "fewer minus points"),
        "examples": ("điển hình được đơn vị khác học tập", "good examples adopted by other units"),
        "women-share": ("tỷ lệ nữ", "share of women"),
        "report-date": ("ngày nộp báo cáo", "date of the report"),
        "led-longest-ago": ("lâu chưa làm Cụm trưởng", "longest since it was chair"),
        "conference": ("hội nghị quyết định", "the conference"),
        "lots": ("bốc thăm tại hội nghị", "lots drawn at the conference"),
        "equal": ("đồng hạng", "equal rank"),
        "ranking": ("thứ tự xếp hạng", "the ranking"),
    },
    "rule": {
        "registration": ("Đăng ký thi đua", "Registration"),
        "pledge": ("Ký giao ước", "Pledge", "", "signing the pledge"),
        "ranking": ("Có xếp hạng", "Ranking", "có trong bảng xếp hạng", "being ranked"),
        "not-suspended": ("Không bị tạm dừng xét", "Not suspended", "", "not being suspended"),
        "minimum-total": ("Điểm tối thiểu", "Minimum total"),
        "minimum-months": (
            "Thời gian tối thiểu",
            "Minimum months",
            "thời gian hoạt động tối thiểu",
        ),
    },
    "unit kind": {
        "culture-sports-tourism": (
            "Văn hóa, thể thao và du lịch",
            "Culture, sports and tourism",
        ),
        "culture-sports": ("Văn hóa và thể thao", "Culture and sports"),
        "tourism": ("Du lịch", "Tourism"),
        "other": ("Khác", "Other"),
    },
    "change": {
        "registered": ("Đăng ký", "Registered"),
        "renamed": ("Đổi tên", "Renamed"),
        "merged": ("Sáp nhập vào", "Merged into"),
        "took-over": ("Tiếp nhận", "Took over"),
        "split": ("Chia, tách thành", "Split into"),
        "split-from": ("Tách ra từ", "Split from"),
        "dissolved": ("Giải thể", "Dissolved"),
    },
    "replaced": {
        "corrected": ("đã đính chính tại", "corrected by"),
        "withdrawn": ("đã rút lại tại", "withdrawn by"),
        "superseded": ("đã thay bằng", "superseded by"),
    },
    "replaces": {
        "corrected": ("đính chính", "corrects"),
        "withdrawn": ("rút lại", "withdraws"),
        "superseded": ("thay cho", "supersedes"),
    },
    "outcome": {
        "recorded": ("✓ Đã ghi nhận", "✓ Recorded"),
        "refused": ("✗ Bị từ chối", "✗ Refused"),
        "said": ("✗ Bị từ chối vì sai mẫu", "✗ Refused: schema validation failed"),
    },
    "lamp": {
        "chain": ("Chuỗi nhật ký liền mạch", "The log's hash chain is intact"),
        "signatures": ("Chữ ký hợp lệ", "Signatures are valid"),
        "figures": ("Phát lại khớp số liệu công bố", "Replay reproduces the published figures"),
    },
    "lamp state": {
        "holds": ("✓ ĐÚNG khi kiểm", "✓ PASSED when checked"),
        "fails": ("✗ SAI", "✗ FAILED"),
        "not-checked": ("? CHƯA KIỂM HẾT", "? NOT FULLY CHECKED"),
        "stored": ("? CHƯA KIỂM, mới chỉ lưu", "? NOT CHECKED, only stored"),
    },
    "verdict": {
        "holds": ("✓ đúng", "✓ passed"),
        "fails": ("✗ SAI", "✗ FAILED"),
        "nothing": ("– không có gì để kiểm", "– nothing to check"),
        "not-checked": ("? chưa kiểm", "? not checked"),
    },
    "service": {
        "units": ("Dịch vụ đơn vị", "The units service"),
        "ballots": ("Dịch vụ bỏ phiếu", "The ballots service"),
        "pledges": ("Dịch vụ giao ước", "The pledges service"),
    },
}
WORDS: Final = {
    kind: {code: Word(*row) for code, row in rows.items()} for kind, rows in _ROWS.items()
}
"""The labels, keyed by kind of code and then by code."""


def in_both(kind: str, code: str | None) -> str:
    """Return the label of *code* as "Vietnamese / English", or a dash if *code* is ``None``."""
    if code is None:
        return "–"
    label = WORDS[kind].get(code)
    return f"{label.vi} / {label.en}" if label else code
