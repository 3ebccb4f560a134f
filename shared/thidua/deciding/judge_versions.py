"""
Judge (decision rule) versions: which one is in force, and what changed in each.

Decisions stay in the log permanently, so an old event must always get the same decision. Any rule change
therefore needs a new version, which the authority that initialised the log activates with
``judge-activated``. Later events are decided by that version, and a verifier checks each entry against the
version in force at its position.
"""

from collections.abc import Mapping
from typing import Final

from thidua.errors import StopError
from thidua.language import Bilingual, both
lazy from thidua.deciding.registry import Registry

CHANGES: Final[Mapping[int, tuple[Bilingual, ...]]] = {
    1: (),
    2: (
        Bilingual(
            "Lịch nghỉ nêu cả ngày làm bù vào cuối tuần.",
            "A calendar also names the weekend days that are worked instead.",
        ),
        Bilingual(
            "Rút báo cáo gửi lần sau thì báo cáo gửi trước đó lại có hiệu lực.",
            "When a later report is withdrawn, the report that it replaced becomes current again.",
        ),
        Bilingual(
            "Điều kiện xét của mỗi danh hiệu được ghi thành một sự kiện riêng, nên cụm lớn nhất cũng xét được.",
            "Eligibility is determined in one event for each title, so that the largest clusters can be judged.",
        ),
        Bilingual(
            "Đơn vị bằng phiếu và đồng hạng tranh vị trí cuối thì chưa được chọn, chờ hội nghị quyết định; "
            "phiên bản 1 chọn đơn vị có mã đứng trước.",
            "Units of equal votes and rank for the last places wait for the conference; "
            "version 1 takes the first by code.",
        ),
        Bilingual(
            "Cụm trưởng vắng thì Cụm phó chủ trì tiếp hội nghị đang họp; Cụm trưởng trở lại thì chủ trì lại.",
            "When the chair is absent the deputy takes over a conference in progress; the chair takes it back on return.",
        ),
        Bilingual(
            "Khi đơn vị giữ vai trò Cụm trưởng, Cụm phó đã sáp nhập hoặc rời cụm, đơn vị tiếp nhận hoặc đơn vị được cơ "
            "quan chủ trì giao sẽ điều hành tiếp.",
            "Once the units of chair and deputy have merged or left, their successor or a unit named by the authority takes over.",
        ),
        Bilingual(
            "Đơn vị tiếp nhận gửi hồ sơ và nhận kết quả của đơn vị đã sáp nhập.",
            "The successor of a merged unit submits its dossier and is notified of the result.",
        ),
        Bilingual(
            "Đơn vị đã rời cụm vẫn gửi được hồ sơ cho danh hiệu mà cụm đã đề nghị.",
            "A unit that has left the cluster still sends the dossier for the title it was proposed for.",
        ),
        Bilingual(
            "Vòng bỏ phiếu tiếp theo không tính đơn vị không còn được bầu hoặc không còn được xét.",
            "A further round of voting excludes units that can no longer be chosen.",
        ),
        Bilingual(
            "Đơn vị bằng phiếu và đồng hạng có cùng thứ tự trong danh sách đề nghị.",
            "Units of equal votes and rank share their place in the order of the proposals.",
        ),
        Bilingual(
            "Đơn vị đã ký giao ước được xét danh hiệu dù đơn vị khác chưa ký; đến ngày cuối, giao ước được gửi với các chữ ký đã có.",
            "A unit that signed the pledge is eligible even if others have not; on the last day it can be sent with the signatures so far.",
        ),
        Bilingual(
            "Đơn vị không gửi bảng tự chấm điểm đến hết đợt kiểm tra chéo thì không được xếp hạng, và các đơn vị khác không phải chờ.",
            "A unit that sent no score sheet by the end of the cross-check is not ranked and does not delay the others.",
        ),
        Bilingual(
            "Người thay chủ trì không hủy cuộc bỏ phiếu do đơn vị khác mở khi đã đủ số phiếu.",
            "An officer who takes over may not void a ballot that another unit opened once the votes are in.",
        ),
        Bilingual(
            "Thời hạn tính theo ngày làm việc chưa hết khi chưa công bố lịch nghỉ của năm đó.",
            "A limit in working days does not expire until the holidays of its year are published.",
        ),
        Bilingual(
            "Số liệu báo cáo và chỉ tiêu giao ước có đến 15 chữ số.",
            "Figures of reports and targets have up to 15 digits.",
        ),
        Bilingual(
            "Quy chế không ghi được hai Cụm trưởng hoặc hai Cụm phó.",
            "A rulebook cannot provide for a second chair or deputy.",
        ),
        Bilingual(
            "Ngày ghi trong sự kiện phải thuộc năm thi đua hoặc năm liền trước; kết quả chỉ tiêu không thay kết quả mới hơn.",
            "Dates in a cycle's events cannot be earlier than the previous year; a target result cannot replace a newer one.",
        ),
        Bilingual(
            "Sau khi xếp hạng vẫn sửa được quy định của năm ở những phần mà bảng xếp hạng không dựa vào.",
            "After the ranking, the parts of the year's regulation that it does not depend on may still be amended.",
        ),
        Bilingual(
            "Khi bằng điểm, báo cáo gửi cùng ngày được coi là như nhau, không xét giờ phút.",
            "In a tie of points, reports submitted on the same day are equal, regardless of the time.",
        ),
        Bilingual(
            "Sau khi đồng hồ máy chủ chạy sai nhiều ngày, cơ quan lập sổ báo giờ đúng và sự kiện lại được tính đúng giờ đến.",
            "After the server's clock was days ahead, the authority that initialised the log publishes the correct time, "
            "and arrival times follow it again.",
        ),
        Bilingual(
            "Thông báo từ chối vì không đúng vai trò nêu đơn vị đang giữ vai trò đó.",
            "A refusal for a missing role names the unit that has that role.",
        ),
        Bilingual(
            "Cơ quan chủ trì cũng lưu được tài liệu của mình trong kho, ví dụ quyết định.",
            "The authority keeps files of its own, such as its decisions, in the evidence store.",
        ),
        Bilingual(
            "Cơ quan chủ trì quy định thành phần hồ sơ của mỗi năm.",
            "The authority specifies the documents required in each year's dossiers.",
        ),
        Bilingual(
            "Đơn vị đã có khóa tự đăng ký khóa cho từng người của mình, để ký hoặc chỉ để soạn.",
            "A key owner can register further keys for its staff, for signing or only for preparing drafts.",
        ),
        Bilingual(
            "Đơn vị hoặc cơ quan chủ trì ghi tiêu đề văn bản của đơn vị.",
            "A unit's letterhead can be set by the unit or the authority.",
        ),
        Bilingual(
            "Bản đã ký của đăng ký, báo cáo, bảng điểm, kiểm tra chéo và xếp hạng được gắn với sự kiện của văn bản.",
            "Signed copies of registrations, reports, scores, cross-checks and rankings can be attached to their events.",
        ),
        Bilingual(
            "Kho tài liệu nêu chữ ký số trong tệp còn nguyên vẹn hay không.",
            "The evidence store reports whether the digital signatures in a file are intact.",
        ),
        Bilingual(
            "Sổ ghi điển hình tiên tiến, việc học tập điển hình và kết quả kiểm tra phong trào thi đua.",
            "Good examples, their adoption by other units, and inspections of the movement are recorded.",
        ),
        Bilingual(
            "Đơn vị được xếp loại cuối năm theo điểm hoặc theo quyết định có nêu lý do, khi cụm có quy định các mức.",
            "If a cluster defines performance classes, units are classified at year end by points or by a reasoned decision.",
        ),
        Bilingual(
            "Đơn vị đề nghị khen thưởng đột xuất, theo chuyên đề; cơ quan chủ trì quyết định ngay, không qua bỏ phiếu.",
            "Units propose ad hoc and thematic commendations, which the authority decides without a ballot.",
        ),
        Bilingual(
            "Tiêu chí mang số như trong bảng điểm của cụm (1, 2.1a, C.100); bảng điểm có đến 16 nhóm và 50.000 điểm.",
            "Criteria can use free-form numbering, such as 1 or C.100; a table has up to 16 groups and 50,000 points.",
        ),
        Bilingual(
            "Danh hiệu mà cụm, khối không bỏ phiếu thì hội nghị thống nhất đề nghị.",
            "Titles that a cluster gives by consent are proposed without a ballot.",
        ),
        Bilingual(
            "Cơ quan chủ trì quy định cách tổ chức của từng cụm, khối: tên gọi, số cấp phó, cách chọn lãnh đạo, tháng bắt đầu năm.",
            "The authority sets a cluster's organisation: its terminology, number of deputies, choice of officers and first month.",
        ),
        Bilingual(
            "Quy chế có thêm cách phân định khi bằng điểm, bằng phiếu, như điểm thưởng, thời gian chưa làm Cụm trưởng, bốc thăm.",
            "A rulebook has more tie-break rules, such as bonus points, the longest time since being chair, and drawing lots.",
        ),
        Bilingual(
            "Đơn vị và danh hiệu được ghi loại bằng lời của từng nơi; danh hiệu nêu cơ quan quyết định tặng.",
            "The kind of a unit or title can be free text, and a title can name the authority that confers it.",
        ),
        Bilingual(
            "Họ tên người ký giao ước và người được nêu trong điển hình tiên tiến cũng được ghi là đã xóa.",
            "The names of pledge signers and of people in good examples can also be recorded as erased.",
        ),
        Bilingual(
            "Giao ước có thể ký cho nhiều năm; mỗi năm báo cáo kết quả riêng.",
            "A pledge may be signed for several years, with results of its own in each.",
        ),
        Bilingual(
            "Hội nghị biểu quyết giơ tay, do thư ký ghi, về những nội dung mà quy chế cho phép.",
            "A show of hands is recorded at a conference, on the questions for which the rulebook allows it.",
        ),
        Bilingual(
            "Phiếu gửi công khai cho cuộc bỏ phiếu kín không được lưu vào sổ, kể cả khi trùng mã sự kiện.",
            "A plaintext vote in a secret ballot is never stored in the log, even if its event id was already used.",
        ),
    ),
    3: (
        Bilingual(
            "Sự kiện nhập sai được đính chính hoặc rút lại bằng một sự kiện mới có nêu lý do; bản gốc vẫn được lưu.",
            "A mistaken event is corrected or withdrawn by a new event that gives the reason; the original is kept.",
        ),
        Bilingual(
            "Sau khi chốt chấm điểm, cụm chỉ sửa được điểm khi cơ quan chủ trì mở lại việc chấm điểm; chốt lại thì có bảng xếp hạng mới.",
            "Once scoring is closed, the cluster changes points only after the authority reopens it; closing again gives a new ranking.",
        ),
        Bilingual(
            "Chữ ký số trong tệp đã lưu được kiểm tra lại, kể cả ở năm đã kết thúc; các trang hiện kết quả mới nhất.",
            "The digital signatures in stored files can be checked again, also in a closed year; pages show the latest result.",
        ),
        Bilingual(
            "Cơ quan chủ trì mở lại được năm thi đua đã kết thúc.",
            "The authority can reopen a closed year.",
        ),
        Bilingual(
            "Điểm thưởng, điểm trừ ghi lại cùng mã thì thay cho lần trước; đơn vị được kiến nghị về các điểm này và gửi kèm tệp.",
            "Bonus or minus points published again under the same name replace the earlier ones; units can protest them, with files.",
        ),
        Bilingual(
            "Sau khi có bảng tự chấm điểm vẫn sửa được quy định bỏ phiếu, bổ sung mức xếp loại theo điểm và đính chính bảng điểm.",
            "After the first score sheet, voting rules can still change, classes by points can be added and the scoring table can be corrected.",
        ),
        Bilingual(
            "Quy chế có thể yêu cầu duyệt lần hai đối với điểm thưởng mà Cụm trưởng, Cụm phó ghi cho đơn vị mình.",
            "A rulebook can require a second approval for a bonus that an officer gives its own unit.",
        ),
        Bilingual(
            "Bảng điểm có phần, hướng dẫn chấm, mã như I.5.đ, điểm theo tỷ lệ hoàn thành và tiêu chí không áp dụng cho một số đơn vị.",
            "A scoring table can have sections, guidance, codes such as I.5.đ, proportional points and criteria that do not apply to a unit.",
        ),
        Bilingual(
            "Cơ quan chủ trì thẩm định điểm và trừ điểm; nếu đã xếp hạng thì có ngay bảng xếp hạng mới.",
            "The authority can review points and deduct them; after the ranking, this gives its next version at once.",
        ),
        Bilingual(
            "Chỉ cơ quan chủ trì hủy được kết quả bỏ phiếu, phân định hoặc thống nhất; đề nghị và kết quả bầu theo đó hết hiệu lực.",
            "Only the authority annuls a counted ballot, a decided tie or a consent; its proposals or elected officers lapse.",
        ),
        Bilingual(
            "Khi các phiếu công khai đã đủ số, người chủ trì không tự hủy được cuộc bỏ phiếu, kể cả cuộc do mình mở.",
            "Once the open votes are in, the presiding unit cannot void a ballot, even one that it opened.",
        ),
        Bilingual(
            "Được bỏ phiếu tiếp cho số lượng còn trống của một danh hiệu; đơn vị đã được bỏ phiếu chỉ được đưa ra lại khi có căn cứ mới.",
            "A title's free places can be voted on again; a unit that was already voted on stands again only on new facts.",
        ),
        Bilingual(
            "Đơn vị không được cơ quan chủ trì chấp thuận một danh hiệu thì được xét danh hiệu khác.",
            "A unit whose proposal the authority refused may stand for another title.",
        ),
        Bilingual(
            "Chỉ tiêu giao sau cùng áp dụng chung cho bỏ phiếu, thống nhất đề nghị, khen thưởng hằng năm và đột xuất.",
            "The latest quota binds ballots, consent, awards and commendations together.",
        ),
        Bilingual(
            "Đơn vị đang bị tạm dừng xét thì chưa được khen thưởng, kể cả khi đã được đề nghị.",
            "A suspended unit receives no award or commendation, even if it was already proposed.",
        ),
        Bilingual(
            "Số tháng hoạt động được tính đến hết năm thi đua của cụm, ví dụ hết năm học.",
            "A unit's months of operation are counted to the end of the cluster's own year, such as a school year.",
        ),
        Bilingual(
            "Hội nghị phải đủ số đơn vị tham gia mới phân định hoặc bốc thăm; không đơn vị nào một mình phân định cho chính mình.",
            "A conference needs a quorum to decide a tie or draw lots, and no officer decides its own unit's tie alone.",
        ),
        Bilingual(
            "Khi bỏ phiếu lại, đơn vị không có phiếu tán thành nào thì không được chọn.",
            "In a re-vote, a nominee without any vote in favour does not pass.",
        ),
        Bilingual(
            "Quyết định khen thưởng đột xuất được ghi đúng ngày ký, kể cả khi đề nghị được nhập sau ngày đó.",
            "A commendation bears its true decision date, even if its proposal was entered later.",
        ),
        Bilingual(
            "Thành viên của năm thi đua được xác định theo năm đó, kể cả khi cụm họp trước hoặc sau năm.",
            "A year's members are those of that year, even when the cluster meets before or after it.",
        ),
        Bilingual(
            "Quy định thi đua nêu việc nộp muộn bị từ chối hay được ghi nhận, và có thể áp dụng riêng cho một nhóm cụm.",
            "A regulation states whether late submissions are refused or recorded, and can apply to a group of clusters.",
        ),
        Bilingual(
            "Cơ quan chủ trì gia hạn được từng thời hạn cho riêng một cụm.",
            "The authority can extend a deadline for one cluster.",
        ),
        Bilingual(
            "Quy định, cách tổ chức của cụm đã xếp hạng được sửa sau khi mở lại việc chấm điểm; thời hạn theo được năm học.",
            "The rules and organisation of a ranked cluster can be amended once scoring is reopened; deadlines follow school years.",
        ),
        Bilingual(
            "Giao ước đã mở ký nhưng chưa gửi được thay bằng bản mới, và các đơn vị ký lại.",
            "A pledge that is open for signing but not sent can be replaced by a new version, which members sign again.",
        ),
        Bilingual(
            "Đơn vị mới vào cụm ký được giao ước đang thực hiện; giao ước nhiều năm không ai ký thì không chuyển tiếp.",
            "A new member can sign a running pledge; a multi-year pledge that nobody signed does not continue.",
        ),
        Bilingual(
            "Quá hạn gửi giao ước, đơn vị đã ký vẫn báo cáo được kết quả chỉ tiêu.",
            "After the deadline for sending the pledge, its signatories can report results even if it was not sent.",
        ),
        Bilingual(
            "Cơ quan chủ trì gỡ được tệp hoặc ẩn phần chữ của một mục, có nêu lý do. Đơn vị xóa được tệp chưa nộp.",
            "The authority can take down a file or withhold an entry's free text, with a reason. A unit can delete a file that it has not cited.",
        ),
        Bilingual(
            "Đơn vị tạo khóa bằng giấy mời: dùng một lần, trong bảy ngày, thu hồi được.",
            "A unit can register its key by invitation, which is single-use, lasts seven days and can be revoked.",
        ),
        Bilingual(
            "Cơ quan chủ trì cấp và thu hồi mã xem cho kiểm toán hoặc phần mềm, dùng khi sổ chỉ dành cho thành viên.",
            "The authority issues and revokes read tokens, with which auditors and programs read a members-only installation.",
        ),
        Bilingual(
            "Kết quả biểu quyết giơ tay hoặc bỏ phiếu giấy được ghi một lần, trong hoặc sau hội nghị, cùng ý kiến thảo luận và kết luận.",
            "A show of hands or a paper count is recorded in one step, during or after the conference, with the discussion and conclusions.",
        ),
        Bilingual(
            "Cơ quan chủ trì nhập được khen thưởng các năm trước của đơn vị; việc này không đổi kết quả nào.",
            "The authority can import the awards that a unit received in earlier years; they change no result.",
        ),
        Bilingual(
            "Đơn vị tham gia được cụm của cơ quan khác bằng mã và khóa sẵn có, khi đơn vị hoặc cơ quan quản lý đồng ý.",
            "A unit can join another authority's cluster with its own code and keys, if the unit or its own authority consents.",
        ),
        Bilingual(
            "Cơ quan chủ trì giao được cho một đơn vị, hoặc tự mình, nhập thay các đơn vị từ văn bản giấy, theo ngày nhận văn bản.",
            "The authority can let a unit, or itself, record other units' papers on their behalf, with the date of receipt.",
        ),
        Bilingual(
            "Đơn vị xác nhận hoặc kiến nghị được nội dung nhập thay; chưa trả lời kiến nghị thì chưa chốt chấm điểm được.",
            "A unit can confirm or dispute what was recorded for it; scoring cannot be closed until a dispute is answered.",
        ),
    ),
    4: (
        Bilingual(
            "Điểm theo ngày nộp, theo mức và theo tỷ lệ được tính khi xếp hạng, từ ngày nộp, thời hạn và số liệu đang có hiệu lực. "
            "Muốn đổi điểm thì đính chính số liệu; không ai ghi đè được.",
            "Points for punctuality, bands and targets are computed at ranking from the dates, deadlines and figures in force. "
            "People correct the figure and cannot type over the points.",
        ),
        Bilingual(
            "Khi việc chấm điểm đang mở, báo cáo, bảng tự chấm, bảng điểm và các quyết định về điểm được đính chính mà không phải "
            "rút các bước sau; bản đính chính giữ thứ tự của bản gốc.",
            "While scoring is open, reports, self-scores, the table and decisions on points are corrected without withdrawing "
            "later steps; a correction keeps the original's place.",
        ),
        Bilingual(
            "Chốt điểm lại mà bảng xếp hạng không đổi thì không phải thông qua, bình xét lại.",
            "If closing again gives the same ranking, its approval and the votes on it stay current.",
        ),
        Bilingual(
            "Quy định thi đua có thể cho phép ghi điểm cụm thống nhất, không cần tự chấm và chấm chéo, và cho cơ quan ngoài cụm chấm điểm.",
            "A regulation can allow agreed scores without self-scores or a cross-check, and scorers from outside the cluster.",
        ),
        Bilingual(
            "Đơn vị đề nghị được điểm thưởng. Bảng điểm có nội dung thưởng cố định và mục có điểm tối đa thấp hơn tổng các dòng.",
            "A unit can claim bonus points. A table can have fixed bonus items, and headings capped below the sum of their rows.",
        ),
        Bilingual(
            "Đơn vị được xếp hạng không phụ thuộc vào ngày chốt điểm; thành viên không được xếp hạng luôn được nêu kèm lý do.",
            "Who is ranked does not depend on the day of the closing; a member that is not ranked is listed with the reason.",
        ),
        Bilingual(
            "Khi số liệu thay đổi làm kết quả khác đi, bảng xếp hạng đã công bố được đánh dấu cần xem lại; vẫn sửa được danh sách thành viên.",
            "A published ranking is marked as outdated when the facts give a different one; its members can still be corrected.",
        ),
        Bilingual(
            "Ngày khai khi nhập từ văn bản giấy không được trước ngày của bước mà nó dựa vào.",
            "A stated date cannot precede the date of a step that it depends on.",
        ),
        Bilingual(
            "Kiến nghị về nội dung nhập thay được chấp nhận thì nội dung đó bị rút; nếu cần, việc chấm điểm được mở lại.",
            "Upholding the dispute of a record withdraws the record, and reopens scoring if necessary.",
        ),
        Bilingual(
            "Cơ quan chủ trì đính chính được mọi nội dung nhập thay, kể cả ngày nhận; việc của lãnh đạo cụm đã bị rút thì nhập thay lại được.",
            "The authority can correct every record, including its date; an officer's withdrawn act can be recorded anew.",
        ),
        Bilingual(
            "Tệp bắt buộc của nội dung nhập thay phải là tệp đã lưu trong kho.",
            "The file that a record requires must be a stored file.",
        ),
        Bilingual(
            "Đơn vị và cơ quan chủ trì không dùng trùng mã.",
            "A unit and an authority cannot have the same code.",
        ),
        Bilingual(
            "Khen thưởng cá nhân, tập thể nhỏ không tính vào chỉ tiêu của các đơn vị.",
            "The commendation of a person or a team takes no place in the units' quota.",
        ),
        Bilingual(
            "Hội nghị nhập sau không tính việc tạm dừng xét bắt đầu sau ngày họp.",
            "A conference that is recorded afterwards disregards suspensions that began after it met.",
        ),
        Bilingual(
            "Quyết định của cấp trên được ghi theo số, ngày và tệp, không cần hồ sơ và số phiếu của Hội đồng.",
            "A superior's decision can be recorded from its number, date and file, without the dossier and the council's counts.",
        ),
        Bilingual(
            "Giao ước có thể không có chỉ tiêu bằng số; giao ước nhiều năm soạn lại được khi năm sau chưa mở; rút được phong trào phê duyệt nhầm.",
            "A pledge needs no numeric target; a multi-year pledge can be redrafted while the next year is not open; a movement's approval can be withdrawn.",
        ),
        Bilingual(
            "Cơ quan chủ trì ghi được cơ quan giữ sổ bằng khóa của mình. Nếu cơ quan đó là thành viên, nội dung nhập thay "
            "về chính nó phải có tệp văn bản gốc.",
            "The authority can name the office that keeps the records with its key. If that office is a member, a record "
            "about it needs the file of its source document.",
        ),
        Bilingual(
            "Cơ quan chủ trì lưu được tệp cho năm chưa mở hoặc đã đóng của cụm mình.",
            "The authority can store a file for a year of its cluster that is not open.",
        ),
        Bilingual(
            "Cơ quan ghi được quy định và quyết định khen thưởng hằng năm cho cá nhân, tập thể của mình; sổ chỉ ghi số lượng.",
            "An office can record its rules and its yearly decision on titles for its staff and divisions; the log gets only counts.",
        ),
    ),
    5: (
        Bilingual(
            "Ghi được Cụm trưởng, Cụm phó của một năm cả khi đơn vị đó đã rời cụm sau ngày được cử.",
            "A year's chair or deputy can be entered even if the unit has left the cluster since it was named.",
        ),
        Bilingual(
            "Sau mỗi thay đổi, cuộc bỏ phiếu, đề nghị và quyết định khen thưởng được tính lại, kể cả ở năm đã đóng. Kết quả khác đi "
            "thì được đánh dấu cần xem lại; nếu không, số phiếu cần đạt và số lượng được chọn theo quy chế đã sửa.",
            "Votes, proposals and awards are recomputed after every change, also in closed years. A result that would differ is "
            "marked as outdated; otherwise its votes needed and places follow the corrected rules.",
        ),
        Bilingual(
            "Điều kiện xét ghi ngày đăng ký, ngày ký giao ước đã đính chính. Chốt lại điểm không tạo bản xếp hạng mới nếu các "
            "số liệu không đổi.",
            "Eligibility findings quote a corrected date of registration or signature. Closing scoring again always keeps "
            "a ranking whose figures are the same.",
        ),
        Bilingual(
            "Không bỏ được việc ghi điểm thống nhất khi còn cụm đang dùng các điểm đó.",
            "A regulation cannot end agreed scores while a cluster has some in force.",
        ),
        Bilingual(
            "Đính chính được đơn vị chủ trì và ngày của hội nghị đã nhập thay; các việc của ngày đó chuyển theo.",
            "The presiding unit and the date of a recorded conference can be corrected; that day's acts move along.",
        ),
        Bilingual(
            "Đính chính được số và bản chụp của biên bản kiểm phiếu mà không phải hủy kết quả.",
            "The number and the scan of a counting record can be corrected without annulling the vote.",
        ),
        Bilingual(
            "Đính chính được riêng ngày của điểm thưởng, điểm trừ đã nhập thay.",
            "The date alone of recorded bonus or minus points can be corrected.",
        ),
        Bilingual(
            "Cơ quan ra được nhiều quyết định khen thưởng cá nhân, tập thể trong một năm; mỗi quyết định được đính chính, rút lại riêng.",
            "An office can issue several decisions on staff titles for a year, and correct or withdraw each alone.",
        ),
        Bilingual(
            "Không thu hồi được khóa của dịch vụ xét sự kiện, vì khóa đó không thay được.",
            "The key of a deciding service cannot be revoked, because it cannot be replaced.",
        ),
    ),
    6: (
        Bilingual(
            "Các mức xếp loại do bên khác nhập thay được đính chính riêng ngày thông qua.",
            "A correction can change only the date of classes that were recorded on an officer's behalf.",
        ),
        Bilingual(
            "Bảng điểm có các mục điểm thưởng, điểm trừ với mức tối đa riêng.",
            "A scoring table can have bonus and minus items with their own ceilings.",
        ),
        Bilingual(
            "Khen thưởng cá nhân, tập thể và khen thưởng nhập từ hồ sơ ghi rõ được là của năm học hay năm dương lịch.",
            "Staff titles and imported awards can state whether their year is a school year or a calendar year.",
        ),
        Bilingual(
            "Tiêu chuẩn khen thưởng cá nhân, tập thể nêu được mức kỷ luật, ví dụ từ cảnh cáo trở lên.",
            "The conditions of staff titles can state the severity of a sanction, such as a warning or above.",
        ),
        Bilingual(
            "Lỗi đánh máy không làm đổi kết quả nào được sửa mà không phải thông qua lại bảng xếp hạng hay hủy cuộc bỏ phiếu.",
            "A typing error that changes no outcome is corrected without approving the ranking again or annulling a vote.",
        ),
    ),
    7: (
        Bilingual(
            "Khi mọi đơn vị dự họp đã biểu quyết, đơn vị chủ trì được kết thúc trước giờ, sau ý kiến cuối cùng 30 giây.",
            "Once everybody present has answered a roll call, the presiding unit can close it, 30 seconds after the last vote.",
        ),
        Bilingual(
            "Khóa đã thay hoặc đã thu hồi vẫn báo được là bị lộ.",
            "A key that was already rotated or revoked can be reported as leaked.",
        ),
        Bilingual(
            "Bàn giao được vai trò thư ký: nội dung nhập thay mang tên đơn vị giữ khóa đã ký, kể cả khi hai thư ký cùng làm việc.",
            "The secretary's role can be passed on: a record is credited to the office whose key signed it, also while two secretaries overlap.",
        ),
        Bilingual(
            "Giao ước có thể có chỉ tiêu chỉ xét đạt hoặc không đạt; chỉ tiêu này không nhận số liệu khác.",
            "A pledge can have pass/fail targets, which take no other figure.",
        ),
        Bilingual(
            "Khi năm thi đua còn mở, đơn vị tự sửa được số phiếu mình đã ký mà gõ nhầm, nếu kết quả không đổi, kể cả theo số liệu hiện tại.",
            "While the year is open, an office can retype a count that it signed, if the outcome stays the same, also under the present facts.",
        ),
        Bilingual(
            "Lấy tên của đơn vị hoặc danh hiệu khác trong năm không được coi là lỗi đánh máy.",
            "Taking the name of another unit or title of the year is never a typing error.",
        ),
        Bilingual(
            "Ngày được đính chính không được muộn hơn ngày của bước tiếp theo.",
            "A corrected date cannot pass a later step that depends on it.",
        ),
    ),
    8: (
        Bilingual(
            "Đơn vị đã dự họp trong lúc biểu quyết được biểu quyết và thay đổi biểu quyết đến khi kết thúc, và được tính là có mặt. "
            "Biểu quyết của chính đơn vị thay cho ý kiến do đơn vị khác ghi.",
            "A unit that attended at any time during a roll call can vote and change its vote until it closes, and counts as present. "
            "Its own vote replaces a hand or written opinion that another entered.",
        ),
        Bilingual(
            "Không kết thúc biểu quyết trước giờ trong 30 giây sau khi thay đổi điểm danh hoặc đơn vị chủ trì.",
            "A roll call does not close early within 30 seconds of a change to who attends or presides.",
        ),
        Bilingual(
            "Nội dung nhập thay cho đơn vị của chính thư ký vẫn cần tệp văn bản gốc, kể cả khi khóa hoặc cơ quan giữ sổ đã được đổi sang đơn vị khác trong năm.",
            "A record about a secretary's own unit still needs a stored file if her key or the recording office was given to another unit during the year.",
        ),
        Bilingual(
            "Ngày nghi lộ khóa không được ở tương lai. Tên đơn vị không được xuống dòng hoặc có ký tự điều khiển.",
            "A key's leak cannot be dated in the future. A unit's name cannot contain a line break or control character.",
        ),
        Bilingual(
            "Không rút lại việc không công nhận khi đơn vị đó đang giữ chức danh còn lại, để một đơn vị không giữ cả hai chức danh.",
            "A refusal to recognise an officer cannot be withdrawn while that unit holds the other office, so that no unit holds both.",
        ),
    ),
    9: (
        Bilingual(
            "Đơn vị tham gia cụm sau hạn nộp một báo cáo được tính như nộp đúng hạn báo cáo đó; tham gia sau hạn đăng ký thì vẫn được đăng ký. Bảng xếp hạng đã công bố không thay đổi.",
            "A unit that joined after a report was due counts as punctual with that report, and one that joined after the deadline for registering can still register. Published rankings do not change.",
        ),
        Bilingual(
            "Nếu quy chế không bắt buộc đăng ký thi đua, đơn vị chưa đăng ký vẫn tự chấm, được chấm chéo và được xếp hạng.",
            "Where the rulebook requires no registration, a unit scores itself, is cross-checked and is ranked without one.",
        ),
        Bilingual(
            "Khóa kiểm phiếu không được dùng lại nếu những người giữ khóa đã để quá hạn mở kết quả một cuộc bỏ phiếu kín.",
            "A secret ballot cannot reuse keys whose trustees have missed a deadline for decrypting.",
        ),
    ),
    10: (
        Bilingual(
            "Cơ quan chủ trì có thể cho một đơn vị thôi làm Cụm trưởng hoặc Cụm phó. Khi Cụm trưởng thôi, Cụm phó điều hành đến khi có Cụm trưởng mới.",
            "The authority can end the term of a chair or deputy (officer-term-ended). The deputy then acts as chair until the seat is filled.",
        ),
    ),
    11: (
        Bilingual(
            "Cụm phó được bầu hoặc được cử làm Cụm trưởng của chính năm đó khi khuyết Cụm trưởng, và thôi làm Cụm phó khi được công nhận hoặc được cử.",
            "A year's deputy can be elected or appointed to that year's vacant chair. It leaves its own seat when it is recognised or appointed.",
        ),
        Bilingual(
            "Ngày thôi giữ chức danh không được trước ngày được bầu hoặc được cử, kể cả khi đính chính.",
            "A term cannot end before its holder was named, also not by a correction.",
        ),
        Bilingual(
            "Không hủy được kết quả bầu khi chức danh đó đã có đơn vị kế nhiệm.",
            "An election cannot be annulled once its seat has a later holder.",
        ),
        Bilingual(
            "Nếu quy định để đơn vị cũ điều hành khi chờ công nhận, Cụm phó điều hành đến khi Cụm trưởng được bầu bổ sung được công nhận.",
            "Where the outgoing unit acts until recognition, the deputy acts until the winner of a by-election is recognised.",
        ),
        Bilingual(
            "Văn bản giấy có ngày trước ngày bầu hoặc cử đơn vị kế nhiệm được nhập thay đơn vị điều hành vào ngày đó.",
            "A paper that is dated before a successor was named is recorded for the unit that acted on that day.",
        ),
        Bilingual(
            "Đơn vị rời cụm hoặc giải thể trước ngày cuối năm mà chưa được chấm đủ điểm thì không xếp hạng, và không cản việc chốt điểm.",
            "A unit with incomplete scores that left or was dissolved before the year's last day is not ranked, and does not block the closing.",
        ),
        Bilingual(
            "Gia hạn đã hủy không có hiệu lực trở lại khi thời hạn trong quy định được dời sớm hơn.",
            "A cancelled extension stays cancelled when the regulation's deadline moves (extension-cancelled).",
        ),
        Bilingual(
            "Khi từ chối vì thiếu vai trò, thông báo nêu tên tất cả Cụm phó.",
            "A refusal for a missing role names every deputy.",
        ),
    ),
    12: (
        Bilingual(
            "Đơn vị được đề cử làm Cụm trưởng, Cụm phó mà đã giải thể, sáp nhập hoặc rời cụm vào ngày có kết quả thì không trúng cử, kể cả khi bằng phiếu. Số phiếu của đơn vị vẫn được ghi.",
            "A nominee for an office that was dissolved, merged or has left by the day of the outcome cannot win, also in a tie. Its votes stay in the tally.",
        ),
        Bilingual(
            "Khi đính chính ngày bầu, đơn vị trúng cử giữ chức danh từ ngày đã đính chính.",
            "When an election's day is corrected, its winner holds the office from the corrected day (officer-election-redated).",
        ),
        Bilingual(
            "Sự kiện của năm thi đua (như báo cáo, điểm đính chính, phiếu biểu quyết) ký trước nhưng đến muộn không thay được, cũng không rút được bản mới hơn do khóa khác gửi.",
            "A year's event that arrives late, such as a report, a corrected score or a roll-call vote, cannot replace or withdraw a newer one that another key sent.",
        ),
        Bilingual(
            "Khi mở cuộc biểu quyết về danh hiệu mà bảng xếp hạng chưa được thông qua, thông báo từ chối nêu bước cần làm.",
            "The refusal of a title's ballot on a ranking that is not approved names the step to take.",
        ),
        Bilingual(
            "Yêu cầu ẩn hoặc hiển thị lại phần chữ của một mục đã mất, nếu ký trước khi khôi phục sổ, thì bị từ chối, vì số thứ tự đó nay thuộc về sự kiện khác.",
            "An order to withhold or show an entry's text is refused if it was signed before a restore that lost the entry, because another event now has that position.",
        ),
    ),
    13: (
        Bilingual(
            "Báo cáo nộp lại thay cho bản do chính đơn vị nộp thì giữ ngày nộp của bản đầu tiên có nội dung.",
            "A report that replaces the unit's own keeps the date of the first one with content (report-date-kept).",
        ),
        Bilingual(
            "Cơ quan chủ trì không tặng được hình thức khen thưởng thuộc thẩm quyền của mình khi hồ sơ thẩm định không đạt hoặc Hội đồng không thông qua, kể cả khi có tệp quyết định.",
            "The authority cannot confer its own award against a failed appraisal or the council's vote, even with the decision's file.",
        ),
        Bilingual(
            "Sự kiện về đơn vị, cụm hoặc quy định của năm ký trước nhưng đến muộn không thay được, cũng không rút được bản mới hơn.",
            "A registry's event that arrives late, such as a regulation, cannot replace or withdraw a newer one.",
        ),
        Bilingual(
            "Sự kiện cũ gửi lại không thay được bản mới hơn do chính khóa đó ký. Đồng hồ của máy lùi không quá năm phút thì không bị ảnh hưởng.",
            "An old event that is sent again cannot replace a newer one of the same key. A clock may still step back by five minutes.",
        ),
        Bilingual(
            "Phiếu ký trước một lần khôi phục sổ không được tính vào cuộc biểu quyết mở mới sau lần đó, dù trùng tên.",
            "A vote that was signed before a restore does not count in a ballot that was newly opened after it, even under the same name.",
        ),
        Bilingual(
            "Bản đính chính, bản thay thế hoặc yêu cầu rút có thể nêu rõ mục cần thay, và bị từ chối nếu mục đó không còn hiệu lực. Nhờ đó hai người cùng sửa không làm mất phần sửa của nhau.",
            "A correction, replacement or withdrawal can name the entry that it replaces, and is refused if that is no longer in force. Two editors so cannot undo each other.",
        ),
        Bilingual(
            "Hạn nộp báo cáo trong quy định không được trước ngày bắt đầu năm thi đua.",
            "A regulation's deadline for a report cannot lie before its year.",
        ),
        Bilingual(
            "Phần chữ của sự kiện chỉ được dùng các ký tự có trong Unicode 17.0.",
            "An event's text may use only the characters of Unicode 17.0.",
        ),
        Bilingual(
            "Khi đính chính bảng chấm điểm, không được lấy số của tiêu chí đã có điểm hoặc kiến nghị để đánh cho tiêu chí khác.",
            "A corrected scoring table cannot give the number of a criterion that has points or a protest to another criterion.",
        ),
    ),
}
"""The rule changes of each judge version. Never modify a released version; add a new one."""

NEWEST: Final = max(CHANGES)
"""The newest judge version that this release supports; new logs start with it."""


class JudgeTooOldError(StopError):
    """Raised when the log requires a version of the decision rules that this software release does not support."""

    def __init__(self, service: str, known: int, active: int) -> None:
        super().__init__(
            both(
                f"sổ đang xét theo {service}/{active}, bản cài này chỉ biết đến {service}/{known}: hãy cài bản mới hơn",
                f"the log is judged by {service}/{active}, this release knows versions up to {service}/{known}: install a newer one",
            )
        )


def version_in_force(root: Registry, service: str, known: int) -> int:
    """
    Return the version of the decision rules that *service* must use for the next log entry.

    The argument *known* is the newest version that this software release supports.

    An activation of a version is either binding or not. After a binding one, exactly that version is
    required, and :class:`JudgeTooOldError` is raised if it is not supported. A non-binding activation was
    published under the first software release, which carried on with version 1. It takes effect once a
    release supports the version.
    """
    active = root.judges.get(service, 1)
    if active <= known:
        return active
    if service in root.binding:
        raise JudgeTooOldError(service, known, active)
    return known


def may_decide(root: Registry, service: str, version: int, before: int) -> bool:
    """
    Return whether *service* may use the given *version* of the decision rules for a log entry.

    The argument *before* is the version that its previous log entry used. After a binding activation, only
    the activated version is allowed. After a non-binding one, the service may switch at any later entry, but
    may never switch back.
    """
    active = root.judges.get(service, 1)
    if service in root.binding:
        return version == active
    return before <= version <= active
