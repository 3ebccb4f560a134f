"""Form labels, help texts and choice lists for the fields of each event type."""

from typing import Final

from thidua.contracts.declared import ABOUT, BY_WORD
from thidua.words.codes import Word
from thidua.words.field_words import KIND_NAME
from thidua.words.field_words import FieldWords as FieldWords
from thidua.words.field_words import Known as Known

_REASON: Final = FieldWords(
    "Lý do",
    "Reason",
    "Viết để mọi người đọc hiểu: lý do được công khai.",
    "The reason is public, so write it for any reader.",
)
_BASIS: Final = FieldWords(
    "Căn cứ",
    "Legal basis",
    "Số, ký hiệu, ngày của văn bản, ví dụ QĐ 34/QĐ-BVHTTDL ngày 07/01/2021.",
    "Number and date of the document, such as QĐ 34/QĐ-BVHTTDL 07/01/2021.",
)
_UNIT: Final = FieldWords("Đơn vị", "Unit", known="unit")
_LIMIT: Final = FieldWords("Nghĩa là", "Meaning", codes="limit kind")
_DECISION: Final = FieldWords(
    "Số quyết định",
    "Decision",
    "Ví dụ QĐ 34/QĐ-BVHTTDL.",
    "Such as QĐ 34/QĐ-BVHTTDL.",
)
_SHARE: Final = ("Ví dụ từ 2/3, trên 1/2, từ 90 %.", "Such as 2/3, more than 1/2, 90 %.")
_QUORUM_SHARE: Final = FieldWords("Tỷ lệ có mặt tối thiểu", "Quorum", *_SHARE)

FIELDS: Final[dict[str, FieldWords]] = {
    # Fields shared by many events.
    "unit": _UNIT,
    "units": FieldWords("Các đơn vị", "Units", known="unit"),
    "reason": _REASON,
    "basis": _BASIS,
    "reference": _BASIS,
    "decision": _DECISION,
    "decided_on": FieldWords("Ngày quyết định", "Date of the decision"),
    "valid_from": FieldWords("Áp dụng từ ngày", "In force from"),
    "valid_to": FieldWords("Đến hết ngày", "Until"),
    "on": FieldWords("Từ ngày", "From"),
    "year": FieldWords("Năm", "Year"),
    "version": FieldWords("Bản số", "Version"),
    "judge-activated/service": FieldWords("Dịch vụ", "Service"),
    "judge-activated/version": FieldWords("Phiên bản quy tắc", "Version of the rules"),
    "judge-activated/at_once": FieldWords("Áp dụng ngay", "Applies at once"),
    "points": FieldWords("Điểm", "Points", "Ví dụ 12,5.", "Such as 12.5."),
    "value": FieldWords("Số liệu", "Figure", "Ví dụ 1250 hoặc 12,5.", "Such as 1250 or 12.5."),
    "note": FieldWords("Ghi chú", "Note"),
    "place": FieldWords("Địa điểm", "Place"),
    "theme": FieldWords("Chủ đề", "Theme"),
    "contents": FieldWords("Nội dung", "Contents", "Mỗi dòng một nội dung.", "One per line."),
    "name_vi": FieldWords("Tên tiếng Việt", "Name in Vietnamese"),
    "name_en": FieldWords("Tên tiếng Anh", "Name in English"),
    "short_vi": FieldWords("Tên gọi ngắn", "Short name", "Ví dụ Lào Cai.", "Such as Lào Cai."),
    "evidence": FieldWords(
        "Minh chứng", "Evidence", "Tệp PDF, ảnh, Word, Excel.", "PDF, pictures, Word, Excel."
    ),
    "document": FieldWords("Văn bản đính kèm", "Document"),
    "documents": FieldWords("Các văn bản", "Documents"),
    "title": FieldWords("Danh hiệu, hình thức khen thưởng", "Title or commendation", known="title"),
    "titles": FieldWords(
        "Danh hiệu, hình thức khen thưởng", "Titles and commendations", known="title"
    ),
    "award": FieldWords("Hình thức khen thưởng", "Award", known="title"),
    "criterion": FieldWords("Tiêu chí", "Criterion", known="criterion"),
    "target": FieldWords("Chỉ tiêu", "Target", known="target"),
    "about": FieldWords("Về việc", "About", known="about"),
    "nominee": FieldWords("Đơn vị được giới thiệu", "Nominee", known="unit"),
    "nominees": FieldWords("Các đơn vị được giới thiệu", "Nominees", known="unit"),
    "for_year": FieldWords("Cho năm", "For the year"),
    "conference": FieldWords("Hội nghị", "Conference"),
    "ballot": FieldWords("Cuộc bỏ phiếu", "Ballot"),
    "ranking": FieldWords("Bảng xếp hạng bản số", "Ranking, version"),
    "cluster": FieldWords("Cụm thi đua", "Cluster"),
    "closes": FieldWords(
        "Kết thúc lúc", "Closes at", "Ví dụ 17:00 21/11/2020.", "Such as 17:00 2020-11-21."
    ),
    "chair_absent": FieldWords("Lý do Cụm trưởng vắng", "Why the chair is absent"),
    "marks": FieldWords("Ý kiến", "Votes", codes="answer"),
    "office": FieldWords("Chức danh", "Office", codes="office"),
    "reward": FieldWords("Tiền thưởng (đồng)", "Reward (đồng)"),
    # Pledges.
    "signer": FieldWords("Mã cam kết họ tên người ký", "Commitment to the signer's name"),
    "targets": FieldWords("Các chỉ tiêu", "Targets"),
    "targets/target": FieldWords("Mã chỉ tiêu", "Target", made="chi-tieu"),
    "targets/name_vi": FieldWords("Chỉ tiêu", "Target"),
    "targets/measure": FieldWords(
        "Đơn vị tính", "Measure", "Ví dụ lượt khách, %, đồng.", "Such as visitors, %, đồng."
    ),
    "targets/sense": FieldWords("Mức", "Comparison", codes="sense"),
    "targets/years": FieldWords(
        "Giao ước nhiều năm: tính theo",
        "Over several years",
        codes="target years",
    ),
    "targets/of": FieldWords(
        "Đơn vị thực hiện",
        "Responsible units",
        "Để trống: tất cả.",
        "Leave empty for all units.",
        known="unit",
    ),
    "waves": FieldWords("Các đợt thi đua", "Campaign phases", "Mỗi dòng một đợt.", "One per line."),
    "noticed": FieldWords("Đơn vị đã được thông báo", "Units notified", known="unit"),
    "as_of": FieldWords(
        "Số liệu tính đến ngày", "As of", "Ví dụ 30/6/2020.", "Such as 2020-06-30."
    ),
    # Good examples.
    "example": FieldWords("Điển hình", "Good example", known="example"),
    "person": FieldWords("Mã cam kết họ tên cá nhân", "Commitment to the person's name"),
    "figures/name_vi": FieldWords("Số liệu về", "Figure of"),
    "inspection": FieldWords("Cuộc kiểm tra", "Inspection"),
    "inspected": FieldWords("Đơn vị được kiểm tra", "Inspected units", known="unit"),
    "shortcomings": FieldWords("Hạn chế và kiến nghị", "Shortcomings and recommendations"),
    "shortcomings/shortcoming": FieldWords("Mã", "Code", made="han-che"),
    "shortcomings/of": FieldWords("Của đơn vị", "Of the unit", known="unit"),
    "shortcomings/found": FieldWords("Hạn chế", "Shortcoming"),
    "shortcomings/recommended": FieldWords("Kiến nghị", "Recommendation"),
    "shortcomings/until": FieldWords("Khắc phục trước ngày", "Correct by"),
    "shortcoming": FieldWords("Hạn chế", "Shortcoming"),
    "stage": FieldWords("Việc của cụm", "What the cluster does", codes="example stage"),
    # Ad hoc and thematic commendations.
    "commendation": FieldWords("Đề nghị khen thưởng", "Proposal"),
    # Registration, reports, scores.
    "aims": FieldWords("Đăng ký phấn đấu", "What it competes for"),
    "aims/title": FieldWords("Danh hiệu, hình thức", "Title", known="title"),
    "aims/who": FieldWords("Cho ai", "For whom", codes="who"),
    "aims/number": FieldWords("Số lượng", "Number"),
    "goals": FieldWords("Mục tiêu của đơn vị", "Goals", "Mỗi dòng một mục tiêu.", "One per line."),
    "classes": FieldWords(
        "Các mức xếp loại",
        "Classes",
        "Mức cao nhất đứng trước.",
        "The highest first.",
    ),
    "classes/name_vi": FieldWords(
        "Tên mức",
        "Class",
        "Ví dụ Hoàn thành xuất sắc nhiệm vụ.",
        "In the cluster's own words.",
    ),
    "classes/least": FieldWords(
        "Từ tổng điểm",
        "From a total of",
        "Để trống: chỉ xếp theo quyết định.",
        "Leave empty if the class is assigned only by decision.",
    ),
    "decided_by": FieldWords("Ai quyết định xếp loại", "Who decides", codes="class decided by"),
    "unit_class": FieldWords("Mức xếp loại", "Class", known="class"),
    "women_percent": FieldWords(
        "Tỷ lệ nữ (%)",
        "Share of women (%)",
        "Dùng khi bằng điểm, nếu quy chế có nêu.",
        "Used in a tie, where the rulebook says so.",
    ),
    "rulebook": FieldWords("Quy chế, bảng điểm bản số", "Rulebook, version"),
    "adjustment": FieldWords("Tên lần cộng, trừ", "Adjustment"),
    "protest": FieldWords("Kiến nghị", "Protest"),
    "previous": FieldWords("Bỏ phiếu lại của", "Voted again after"),
    "count": FieldWords("Lần kiểm", "Count"),
    "counters": FieldWords("Người kiểm", "Counted by", given=True),
    "replaces": FieldWords("Thay cho lần kiểm", "Replaces the count"),
    "member": FieldWords("Ủy viên ban kiểm phiếu", "Member of the counting board"),
    "proposed": FieldWords("Đơn vị được đề nghị", "Proposed", known="unit"),
    "passed_over": FieldWords("Đơn vị xếp hạng trên", "Ranked higher", known="unit"),
    "continues": FieldWords("Đơn vị cũ vẫn hoạt động", "The former unit goes on"),
    "authority": FieldWords("Cơ quan chủ trì", "Authority"),
    "summary": FieldWords(
        "Tóm tắt", "Summary", "Vài câu về kết quả chính.", "A few sentences on the results."
    ),
    "figures": FieldWords("Số liệu kèm theo", "Figures"),
    "marks/criterion": FieldWords("Tiêu chí", "Criterion", known="criterion", given=True),
    "marks/value": FieldWords("Số đo", "Measured"),
    "findings": FieldWords(
        "Kết quả chấm chéo",
        "Findings",
        "Chỉ ghi tiêu chí có điểm khác với điểm đơn vị tự chấm. Thống nhất hết thì để trống.",
        "Only criteria whose points differ from the unit's own. Leave empty if you agree with all.",
    ),
    "findings/criterion": FieldWords("Tiêu chí", "Criterion", known="criterion", given=True),
    "findings/reason": FieldWords("Lý do thay đổi", "Reason for the change"),
    "team": FieldWords("Tổ chấm chéo", "Team"),
    "teams": FieldWords("Các tổ chấm chéo", "Teams"),
    "teams/team": FieldWords("Tên tổ", "Team", made="doan"),
    "lead": FieldWords("Tổ trưởng", "Lead", known="unit"),
    "members": FieldWords("Thành viên", "Members", known="unit"),
    "checks": FieldWords("Chấm các đơn vị", "Checks", known="unit"),
    "starts": FieldWords("Bắt đầu", "Starts", "Ví dụ 21/11/2020.", "Such as 2020-11-21."),
    "ends": FieldWords("Kết thúc", "Ends"),
    "deduction": FieldWords("Tên lần trừ điểm", "Deduction"),
    "claimed": FieldWords("Điểm đề nghị", "Points claimed"),
    "outcome": FieldWords("Kết luận", "Outcome", codes="protest outcome"),
    "held_on": FieldWords("Ngày họp", "Held on"),
    "present": FieldWords("Đơn vị có mặt", "Present", known="unit"),
    "remote": FieldWords("Dự trực tuyến", "Taking part online", known="unit"),
    "absent": FieldWords("Vắng mặt", "Absent", known="unit"),
    "reports": FieldWords("Số báo cáo đã nhận", "Reports received"),
    # Conference, ballots, counting.
    "agenda": FieldWords("Chương trình", "Agenda", "Mỗi dòng một mục.", "One item per line."),
    "resumes": FieldWords("Họp lại lúc", "Resumes at"),
    "mode": FieldWords("Cách bỏ phiếu", "Voting method", codes="mode"),
    "members/member": FieldWords("Ủy viên", "Member", made="uy-vien"),
    "members/unit": FieldWords("Đơn vị", "Unit", known="unit"),
    "members/head": FieldWords("Trưởng ban", "Head"),
    "prepared": FieldWords("Số phiếu đã in", "Slips prepared"),
    "issued_to": FieldWords("Đã phát cho", "Issued to", known="unit"),
    "unused": FieldWords("Số phiếu không dùng", "Slips not used"),
    "issued": FieldWords("Số phiếu phát ra", "Issued"),
    "returned": FieldWords("Số phiếu thu về", "Returned"),
    "valid": FieldWords("Số phiếu hợp lệ", "Valid"),
    "invalid": FieldWords(
        "Số phiếu không hợp lệ, theo lý do", "Invalid, by reason", codes="invalid"
    ),
    "marks/yes": FieldWords("Tán thành", "Yes"),
    "marks/no": FieldWords("Không tán thành", "No"),
    "marks/none": FieldWords("Không có ý kiến", "No opinion"),
    "chosen": FieldWords("Đơn vị được chọn", "Chosen", known="tied"),
    "method": FieldWords("Hình thức", "Method", codes="vote method"),
    "record": FieldWords(
        "Số, ngày của biên bản kiểm phiếu", "Number and date of the counting record"
    ),
    "discussion": FieldWords("Ý kiến thảo luận", "Discussion"),
    "conclusions": FieldWords("Kết luận của hội nghị", "Conclusions"),
    "parent": FieldWords(
        "Cơ quan chủ quản", "Parent body", "Ví dụ UBND tỉnh Lào Cai.", "Such as UBND tỉnh Lào Cai."
    ),
    "symbol": FieldWords(
        "Ký hiệu đơn vị trong số văn bản",
        "Abbreviation in document numbers",
        "Ví dụ SVHTTDL.",
        "Such as SVHTTDL.",
    ),
    "recorder": FieldWords("Bên nhập thay", "Recorder", known="recorder"),
    "divergences": FieldWords("Chỗ khác với xếp hạng", "Where it differs from the ranking"),
    "documents/kind": FieldWords("Văn bản", "Document", known="document", given=True),
    "documents/name": FieldWords("Tên văn bản", "Name", given=True),
    "documents/sha256": FieldWords("Tệp", "File"),
    # Secret ballot setup.
    "uuid": FieldWords("Mã riêng của phiếu kín", "The secret ballot's own code", given=True),
    "trustees": FieldWords("Người giữ khóa kiểm phiếu", "Trustees"),
    "trustees/threshold": FieldWords("Cần ít nhất", "Needed"),
    "holders": FieldWords("Người giữ khóa", "Key holders"),
    "holders/source": FieldWords("Cơ quan", "Office", known="holder"),
    "holders/office": FieldWords("Khóa", "Key", made="khoa"),
    "keys_of": FieldWords("Dùng lại khóa của", "Reuse the keys of"),
    "min_ballots": FieldWords(
        "Số phiếu ít nhất để mở kết quả",
        "Minimum votes to decrypt the result",
        "Ít phiếu hơn thì kết quả cho biết từng lá phiếu.",
        "With fewer votes, the result would reveal individual votes.",
    ),
    "decrypt_hours": FieldWords(
        "Người giữ khóa mở kết quả trong (giờ)",
        "Time for trustees to decrypt the result (hours)",
        "Quá thời gian này thì cuộc bỏ phiếu vô hiệu.",
        "After this time the ballot is void.",
    ),
    "complaint_days": FieldWords(
        "Giữ khóa để giải quyết khiếu nại (ngày)",
        "Days for which keys are kept for complaints",
    ),
    # The authority.
    "amount": FieldWords(
        "Mức lương cơ sở (đồng)", "Base salary (đồng)", "Ví dụ 1.490.000.", "Such as 1490000."
    ),
    "holidays": FieldWords(
        "Ngày nghỉ",
        "Holidays",
        "Mỗi dòng một ngày, ví dụ 2/9/2020.",
        "One per line, such as 2020-09-02.",
    ),
    "worked": FieldWords(
        "Ngày làm bù", "Worked weekend days", "Mỗi dòng một ngày.", "One per line."
    ),
    "titles/kind_vi": KIND_NAME,
    "province": FieldWords("Mã tỉnh", "Province"),
    "into": FieldWords("Sáp nhập vào", "Into", known="unit"),
    "receiving": FieldWords("Đơn vị tiếp nhận", "Receiving unit", known="unit"),
    "organisation": FieldWords("Cách tổ chức", "Organisation"),
    "kind_vi": FieldWords("Gọi là", "Called", "Cụm hoặc Khối.", "Cụm or Khối."),
    "chair_vi": FieldWords(
        "Đơn vị đứng đầu gọi là",
        "Its chair is called",
        "Ví dụ Trưởng khối.",
        "Such as Trưởng khối.",
    ),
    "deputy_vi": FieldWords(
        "Cấp phó gọi là",
        "Its deputy is called",
        "Ví dụ Phó Trưởng khối.",
        "Such as Phó Trưởng khối.",
    ),
    "head_vi": FieldWords(
        "Người đứng đầu đơn vị gọi là",
        "The head of a member is called",
        "Ví dụ Giám đốc, Chủ tịch, Hiệu trưởng.",
        "Such as Giám đốc, Chủ tịch, Hiệu trưởng.",
    ),
    "deputies": FieldWords("Số cấp phó", "Number of deputies"),
    "leadership": FieldWords("Cách chọn lãnh đạo", "How officers are chosen", codes="leadership"),
    "first_month": FieldWords(
        "Năm bắt đầu từ tháng", "First month of the year", "Năm học: 9.", "A school year: 9."
    ),
    "year_vi": FieldWords(
        "Chữ sau từ “năm”", "Word after “năm”", "Năm học: ghi “học”.", "A school year: “học”."
    ),
    "by_consent": FieldWords(
        "Danh hiệu thống nhất đề nghị, không bỏ phiếu",
        "Titles agreed on without a ballot",
        known="title",
    ),
    "periods": FieldWords("Các kỳ báo cáo khác", "Other reporting periods"),
    "periods/code": FieldWords("Mã", "Code", made="ky"),
    "last_month": FieldWords("Tháng cuối của kỳ", "Last month of the period"),
    "periods/days": FieldWords("Gửi trong (ngày)", "Sent within (days)"),
    "period": FieldWords("Kỳ báo cáo", "Period"),
    "last_day": FieldWords("Ngày cuối là thành viên", "Last day as a member"),
    "rule": FieldWords("Điều kiện được miễn", "Rule", codes="rule"),
    "postmark": FieldWords("Ngày gửi (dấu bưu điện)", "Postmark"),
    "received_on": FieldWords("Ngày nhận", "Received on"),
    "missing": FieldWords(
        "Còn thiếu", "Missing", "Mỗi dòng một văn bản.", "One document per line."
    ),
    "result": FieldWords("Kết quả thẩm định", "Result", codes="appraisal"),
    "votes": FieldWords("Số phiếu đồng ý", "Votes", known="unit"),
    "chair_agrees": FieldWords(
        "Chủ tịch đồng ý, khi bằng phiếu", "The chair agrees, in a tie", known="unit"
    ),
    "quota": FieldWords("Số lượng", "Quota"),
    "to": FieldWords("Thay bằng", "Replaced by", known="title"),
    "notified_on": FieldWords("Ngày thông báo", "Notified on"),
    "elected_on": FieldWords("Ngày bầu", "Elected on"),
    "acting": FieldWords(
        "Ai điều hành trước khi được công nhận", "Who acts before recognition", codes="acting"
    ),
    "suspended": FieldWords("Đơn vị đang tạm dừng", "Suspended units", codes="suspended"),
    "titles/holders": FieldWords(
        "Đối tượng được tặng",
        "May be held by",
        "Không chọn: mọi đối tượng.",
        "With nothing selected, anybody may hold the title.",
        codes="who",
    ),
    "titles/council": FieldWords("Phải qua Hội đồng bỏ phiếu", "Needs the council's vote"),
    "deadlines": FieldWords("Thời hạn trong năm", "Deadlines of the year"),
    "registration": FieldWords("Đăng ký thi đua", "Registration"),
    "pledge_sent": FieldWords("Gửi giao ước", "Sending the pledge"),
    "half_year_report": FieldWords("Báo cáo sáu tháng", "Half-year report"),
    "yearly_report": FieldWords("Báo cáo năm", "Yearly report"),
    "cluster_report": FieldWords("Báo cáo của cụm", "The cluster's report"),
    "dossier": FieldWords("Hồ sơ khen thưởng", "Dossier"),
    "date": FieldWords("Ngày", "Day"),
    "deadlines/registration/kind": _LIMIT,
    "deadlines/pledge_sent/kind": _LIMIT,
    "deadlines/half_year_report/kind": _LIMIT,
    "deadlines/yearly_report/kind": _LIMIT,
    "deadlines/cluster_report/kind": _LIMIT,
    "deadlines/dossier/kind": _LIMIT,
    "counts": FieldWords("Tính theo", "Counted by", codes="limit counts"),
    "papers": FieldWords(
        "Văn bản trong hồ sơ",
        "Dossier documents",
        "Không chọn danh hiệu nào: cần cho mọi danh hiệu.",
        "A document with no title selected is required for every title.",
    ),
    "papers/kind": FieldWords("Mã", "Code", made="van-ban"),
    "papers/name_vi": FieldWords("Tên văn bản", "Name"),
    "papers/titles": FieldWords("Chỉ cần cho", "Only for", known="title"),
    "titles/code": FieldWords("Mã", "Code", known="title", made="danh-hieu"),
    "titles/kind": FieldWords("Loại", "Kind", codes="title kind"),
    "authority_vi": FieldWords(
        "Cơ quan quyết định tặng",
        "Conferred by",
        "Chỉ ghi khi không phải cơ quan chủ trì.",
        "Only where it is not the authority that runs the cluster.",
    ),
    "multiple": FieldWords("Mức thưởng (lần lương cơ sở)", "Reward (times the base salary)"),
    "factor": FieldWords("Hệ số tập thể", "Factor for collectives"),
    "excludes": FieldWords("Không cùng nhận với", "Excludes", known="title"),
    "state_level": FieldWords("Cấp Nhà nước", "State level"),
    "working_days": FieldWords("Số ngày làm việc", "Working days"),
    "return_within": FieldWords("Trả hồ sơ chưa đủ", "Return an incomplete dossier"),
    "complete_within": FieldWords("Bổ sung hồ sơ", "Complete the dossier"),
    "appraise_within": FieldWords("Thẩm định hồ sơ", "Appraise"),
    "decide_within": FieldWords("Quyết định", "Decide"),
    "notify_within": FieldWords("Thông báo kết quả", "Notify"),
    "council": FieldWords("Hội đồng", "Council"),
    "council/members": FieldWords("Số thành viên", "Members"),
    "council/tie": FieldWords("Khi bằng phiếu", "In a tie", codes="council tie"),
    "quorum": FieldWords("Số có mặt tối thiểu", "Quorum"),
    "council/quorum": _QUORUM_SHARE,
    "voting/quorum": _QUORUM_SHARE,
    "threshold": FieldWords("Tỷ lệ phải đạt", "Threshold", *_SHARE),
    "reward_step": FieldWords(
        "Làm tròn tiền thưởng đến (đồng)", "Rewards are rounded up to (đồng)"
    ),
    "scoring": FieldWords("Bảng điểm", "Scoring table"),
    "total": FieldWords("Tổng điểm", "Total"),
    "step": FieldWords("Chênh lệch nhỏ nhất", "Smallest increment"),
    "bonus_cap": FieldWords("Điểm thưởng tối đa", "Maximum bonus"),
    "criteria": FieldWords("Các tiêu chí", "Criteria"),
    "criteria/code": FieldWords("Mã", "Code", "Ví dụ I.3 hoặc I.5.đ.", "Such as I.3 or I.5.đ."),
    "criteria/section": FieldWords(
        "Tên phần",
        "Section",
        "Chỉ ghi ở tiêu chí đầu tiên của phần.",
        "Only on the first criterion of a section.",
    ),
    "criteria/guidance": FieldWords("Hướng dẫn chấm", "Guidance"),
    "criteria/target": FieldWords(
        "Chỉ tiêu để đạt điểm tối đa",
        "Target for full points",
        "Ghi khi điểm tính theo tỷ lệ hoàn thành, ví dụ 100 nếu số đo là phần trăm kế hoạch.",
        "For points in proportion to the result, such as 100 if the measured value is a percentage of the plan.",
    ),
    "criteria/exempt": FieldWords("Không áp dụng cho", "Does not apply to", known="unit"),
    "scoring/rounding": FieldWords(
        "Làm tròn điểm theo tỷ lệ, điểm quy đổi",
        "Rounding of proportional and scaled points",
        codes="rounding",
    ),
    "own_bonus_approval": FieldWords(
        "Điểm thưởng do Cụm trưởng, Cụm phó ghi cho đơn vị mình phải được duyệt",
        "An officer's bonus for its own unit needs a second approval",
    ),
    "criteria/group": FieldWords("Nhóm", "Group"),
    "criteria/name_vi": FieldWords("Tên tiêu chí", "Name"),
    "maximum": FieldWords("Điểm tối đa", "Maximum"),
    "criteria/evidence": FieldWords("Cần minh chứng", "Needs evidence"),
    "ladder": FieldWords("Điểm theo ngày nộp", "Points by the day of a report"),
    "ladder/report": FieldWords("Của báo cáo", "Of the report", codes="report kind"),
    "steps": FieldWords("Các bậc", "Steps"),
    "days": FieldWords("Muộn đến (ngày)", "Days late, up to"),
    "beyond": FieldWords("Muộn hơn nữa", "Later than that"),
    "bands": FieldWords("Điểm theo số đo", "Points by a measured value"),
    "low": FieldWords("Từ", "From"),
    "low_belongs": FieldWords("Tính cả mức dưới", "Include the lower bound"),
    "high": FieldWords("Đến", "To"),
    "high_belongs": FieldWords("Tính cả mức trên", "Include the upper bound"),
    "ties": FieldWords("Khi bằng điểm, xét lần lượt", "In a tie, in this order"),
    "ties/by": FieldWords("Theo", "By", codes="tie"),
    "group": FieldWords("Nhóm tiêu chí", "Group of criteria"),
    "voting": FieldWords("Quy định bỏ phiếu", "Rules of voting"),
    "self_vote": FieldWords("Được bỏ phiếu cho đơn vị mình", "A unit may vote for itself"),
    "written_opinions": FieldWords("Nhận ý kiến bằng văn bản", "Written opinions count"),
    "suspended_vote": FieldWords("Đơn vị tạm dừng vẫn được bỏ phiếu", "Suspended units vote"),
    "board_size": FieldWords("Số người kiểm phiếu", "Size of the counting board"),
    "extensions": FieldWords("Số lần được gia hạn", "Extensions"),
    "questions": FieldWords("Từng việc bỏ phiếu", "Ballot questions"),
    "questions/form": FieldWords("Cách hỏi", "Form", codes="question form"),
    "questions/base": FieldWords("Tính trên", "Share of", codes="base"),
    "questions/tie": FieldWords("Khi bằng phiếu", "In a tie", codes="question tie"),
    "places": FieldWords("Số lượng", "Places"),
    "rounds": FieldWords("Số vòng", "Rounds"),
    "repeat": FieldWords("Bỏ phiếu lại", "Voting again", codes="repeat"),
    "by_hands": FieldWords(
        "Nội dung được biểu quyết giơ tay",
        "Questions open to a show of hands",
        "Thư ký hội nghị ghi ý kiến của từng đơn vị. Không chọn nội dung mà quy định yêu cầu bỏ phiếu kín.",
        "The secretary of the conference records each unit's answer. Leave out what has to be voted in secret.",
        known="about",
    ),
    "requirements": FieldWords("Điều kiện xét", "Requirements"),
    "pledge": FieldWords("Đã ký giao ước", "Signed the pledge"),
    "requirements/registration": FieldWords("Đã đăng ký", "Registered"),
    "requirements/ranking": FieldWords("Có xếp hạng", "Ranked"),
    "not_suspended": FieldWords("Không bị tạm dừng", "Not suspended"),
    "minimum_total": FieldWords("Điểm tối thiểu", "Minimum total"),
    "minimum_months": FieldWords("Thời gian tối thiểu (tháng)", "Minimum months"),
    "adopted_on": FieldWords("Ngày thông qua", "Adopted on"),
    **{
        f"{name}/{path}": words
        for name, kind in BY_WORD.items()
        for path, words in ABOUT[kind.TYPE].labels.items()
    },
}
"""Field labels keyed by the field's path, prefixed with the event name for those that an event type declares."""


PAPERS: Final = {
    "to-trinh": Word("Tờ trình", "Submission"),
    "bien-ban-hoi-dong": Word(
        "Biên bản họp Hội đồng thi đua, khen thưởng và kết quả bỏ phiếu",
        "Minutes of the unit's council, with its votes",
    ),
    "bao-cao-thanh-tich": Word("Báo cáo thành tích", "Report on achievements"),
    "van-ban-khac": Word("Văn bản khác", "Other document"),
}
"""The default dossier documents, keyed by kind; used if the authority has set no list (Luật 06/2022/QH15 Điều 84)."""


def field_words(event: str, path: tuple[str, ...]) -> FieldWords:
    """
    Return the label and help text of the field at *path* in the event type *event*, such as ``score-sheet-submitted``.

    *path* contains no list indexes. A field without a label of its own is labelled with its name in the
    event's schema.
    """
    names = [
        *(f"{event}/{'/'.join(path)}",),
        *("/".join(path[start:]) for start in range(len(path))),
    ]
    for name in names:
        if name in FIELDS:
            return FIELDS[name]
    default_label = path[-1].replace("_", " ")
    return FieldWords(default_label, default_label)
