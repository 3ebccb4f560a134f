"""The display name of each event type and its timeline sentence in Vietnamese and English."""

from __future__ import annotations

import string
from typing import Final, NamedTuple

from thidua.contracts import CONTRACTS


class EventWords(NamedTuple):
    """
    The Vietnamese name of an event type and its timeline sentence templates in Vietnamese and English.

    The name is used as in “Sự kiện “ký giao ước” bị từ chối”. In a template, ``{who}`` is the publisher;
    every other placeholder is a field of the event's data and is stored with the timeline row. Sentences are
    rendered when they are read, so rewording one without changing its placeholders does not change any read
    model.
    """

    name: str
    vi: str
    en: str

    @property
    def facts(self) -> tuple[str, ...]:
        """The names of the event's data fields that the sentence templates use."""
        pieces = string.Formatter().parse(self.vi + self.en)
        return tuple(sorted({name for _, name, _, _ in pieces if name} - {"who"}))


_ROWS: Final = {
    # Units.
    "units.log-opened": (
        "mở nhật ký",
        "{who} mở nhật ký “{origin}”",
        "{who} opened the log “{origin}”",
    ),
    "units.log-restored": (
        "khôi phục nhật ký",
        "{who} khôi phục nhật ký đến vị trí {position}: {reason}",
        "{who} restored the log up to position {position}: {reason}",
    ),
    "units.judge-activated": (
        "áp dụng phiên bản bộ quy tắc xét",
        "{who} áp dụng phiên bản {version} của bộ quy tắc xét “{service}”",
        "{who} activated version {version} of the judge of “{service}”",
    ),
    "units.clock-advanced": (
        "chuyển đồng hồ thử nghiệm",
        "{who} chuyển đồng hồ thử nghiệm đến {to}",
        "{who} moved the sandbox clock to {to}",
    ),
    "units.clock-corrected": (
        "báo đồng hồ máy chủ đã đúng lại",
        "{who} báo đồng hồ máy chủ chạy sai đã đúng lại: {reason}",
        "{who} declared that the server's clock had been wrong and is right again: {reason}",
    ),
    "units.authority-established": (
        "ghi nhận cơ quan chủ trì",
        "{name_vi} được ghi nhận là cơ quan chủ trì cụm thi đua",
        "{name_vi} was established as an authority that runs clusters",
    ),
    "units.calendar-published": (
        "công bố ngày nghỉ lễ",
        "{who} công bố ngày nghỉ lễ năm {year}",
        "{who} published the public holidays of {year}",
    ),
    "units.calendar-published.v2": (
        "công bố ngày nghỉ lễ",
        "{who} công bố ngày nghỉ lễ năm {year}, ngày làm bù: {worked}",
        "{who} published the public holidays of {year}; weekend days worked instead: {worked}",
    ),
    "units.base-salary-set": (
        "ghi nhận mức lương cơ sở",
        "{who} ghi nhận mức lương cơ sở {amount} đồng từ ngày {valid_from}",
        "{who} set the base salary to {amount} đồng from {valid_from}",
    ),
    "units.regulation-issued": (
        "ban hành quy định thi đua",
        "{who} ban hành quy định thi đua năm {year}: {basis}",
        "{who} issued the emulation regulation of {year}: {basis}",
    ),
    "units.deadline-extended": (
        "gia hạn",
        "{who} gia hạn “{deadline}” đến hết ngày {last_day}: {reason}",
        "{who} extended the deadline “{deadline}” until {last_day}: {reason}",
    ),
    "units.registry-event-withdrawn": (
        "rút lại nội dung trong danh mục",
        "{who} rút lại “{event}”: {reason}",
        "{who} withdrew “{event}”: {reason}",
    ),
    "units.dossier-requirements-set": (
        "quy định thành phần hồ sơ",
        "{who} quy định thành phần hồ sơ đề nghị khen thưởng năm {year}: {basis}",
        "{who} set the required dossier documents for {year}: {basis}",
    ),
    "units.unit-registered": (
        "đăng ký đơn vị",
        "{who} đăng ký đơn vị {name_vi} từ ngày {valid_from}",
        "{who} registered the unit {name_vi} from {valid_from}",
    ),
    "units.unit-renamed": (
        "đổi tên đơn vị",
        "Đơn vị {unit} đổi tên thành {name_vi} từ ngày {valid_from}",
        "The unit {unit} was renamed {name_vi} from {valid_from}",
    ),
    "units.letterhead-set": (
        "tiêu đề văn bản",
        "{who} ghi tiêu đề văn bản của {unit}: {parent}, {place}",
        "{who} set the letterhead of {unit}: {parent}, {place}",
    ),
    "units.award-imported": (
        "ghi khen thưởng của năm trước",
        "{who} nhập từ hồ sơ: {unit} được tặng “{title_vi}” năm {year}",
        "{who} imported from its records: {unit} received “{title_vi}” for {year}",
    ),
    "units.unit-merged": (
        "sáp nhập đơn vị",
        "{units} sáp nhập vào {into} từ ngày {on}",
        "{units} merged into {into} on {on}",
    ),
    "units.unit-split": (
        "chia, tách đơn vị",
        "{unit} chia, tách thành {into} từ ngày {on}",
        "{unit} was split into {into} on {on}",
    ),
    "units.unit-dissolved": (
        "giải thể đơn vị",
        "{unit} giải thể từ ngày {on}",
        "{unit} was dissolved on {on}",
    ),
    "units.key-registered": (
        "đăng ký khóa",
        "{who} đăng ký khóa {kid} của {owner}",
        "{who} registered the key {kid} of {owner}",
    ),
    "units.key-rotated": (
        "thay khóa",
        "{who} thay khóa {kid} bằng khóa {new_kid}",
        "{who} replaced the key {kid} by {new_kid}",
    ),
    "units.key-revoked": (
        "thu hồi khóa",
        "{who} thu hồi khóa {kid}: {reason}",
        "{who} revoked the key {kid}: {reason}",
    ),
    "units.invitation-issued": (
        "mời tham gia",
        "{who} lập giấy mời cho {owner}",
        "{who} issued an invitation for {owner}",
    ),
    "units.invitation-accepted": (
        "nhận lời mời",
        "{who} dùng giấy mời và tạo khóa {kid}",
        "{who} accepted an invitation with the key {kid}",
    ),
    "units.invitation-revoked": (
        "thu hồi giấy mời",
        "{who} thu hồi giấy mời {invitation}",
        "{who} revoked the invitation {invitation}",
    ),
    "units.read-token-issued": (
        "cấp mã xem",
        "{who} cấp mã xem cho {name}",
        "{who} issued a read token to {name}",
    ),
    "units.read-token-revoked": (
        "thu hồi mã xem",
        "{who} thu hồi một mã xem",
        "{who} revoked a read token",
    ),
    "units.text-withheld": (
        "ẩn nội dung",
        "{who} ẩn phần chữ của mục {position}: {reason}",
        "{who} withheld the text of entry {position}: {reason}",
    ),
    "units.file-taken-down": (
        "gỡ tệp",
        "{who} gỡ một tệp: {reason}",
        "{who} took down a file: {reason}",
    ),
    "units.delegate-appointed": (
        "cử người đại diện",
        "{unit} cử người đại diện: {role_vi}",
        "{unit} appointed a delegate: {role_vi}",
    ),
    "units.personal-data-erased": (
        "xóa dữ liệu cá nhân",
        "{who} xóa dữ liệu cá nhân sau một cam kết của {unit}: {basis}",
        "{who} erased the personal data behind a commitment of {unit}: {basis}",
    ),
    "units.access-granted": (
        "cho phép phần mềm của đơn vị kết nối trực tiếp",
        "{who} cho phép phần mềm của {unit} kết nối trực tiếp: {basis}",
        "{who} allowed the software of {unit} to connect directly: {basis}",
    ),
    "units.access-revoked": (
        "thôi cho phép phần mềm của đơn vị kết nối trực tiếp",
        "{who} thôi cho phép phần mềm của {unit} kết nối trực tiếp: {reason}",
        "{who} no longer allows the software of {unit} to connect directly: {reason}",
    ),
    "units.cluster-formed": (
        "thành lập cụm",
        "{who} thành lập {name_vi}",
        "{who} formed the cluster {name_vi}",
    ),
    "units.cluster-organised": (
        "tổ chức của cụm",
        "{who} quy định cách tổ chức của {cluster} từ năm {year}: {basis}",
        "{who} defined how {cluster} is organised from {year} on: {basis}",
    ),
    "units.unit-shared": (
        "đồng ý tham gia cụm của cơ quan khác",
        "{who} đồng ý để {unit} tham gia cụm do {authority} chủ trì",
        "{who} consented to {unit} joining the clusters of {authority}",
    ),
    "units.unit-referenced": (
        "ghi nhận đơn vị của cơ quan khác",
        "Ghi nhận thông tin của {unit}, đơn vị do {authority} quản lý",
        "The details of {unit}, a unit of {authority}, were recorded",
    ),
    "units.unit-reference-ended": (
        "thôi tham gia cụm của cơ quan khác",
        "{unit} thôi tham gia các cụm của cơ quan này sau ngày {last_day}",
        "{unit} leaves this authority's clusters after {last_day}",
    ),
    "units.membership-started": (
        "tham gia cụm",
        "{unit} là thành viên của {cluster} từ ngày {valid_from}",
        "{unit} is a member of {cluster} from {valid_from}",
    ),
    "units.membership-ended": (
        "thôi tham gia cụm",
        "{unit} thôi là thành viên của {cluster} sau ngày {last_day}",
        "{unit} ceased to be a member of {cluster} after {last_day}",
    ),
    "units.cycle-opened": (
        "mở năm thi đua",
        "{who} mở năm thi đua của cụm",
        "{who} opened the cluster's year",
    ),
    "units.cycle-closed": (
        "kết thúc năm thi đua",
        "{who} kết thúc năm thi đua của cụm",
        "{who} closed the cluster's year",
    ),
    "units.rulebook-adopted": (
        "quy chế và bảng điểm",
        "{who} công bố quy chế và bảng điểm của cụm, phiên bản {version}",
        "{who} published the cluster's rulebook and scoring table, version {version}",
    ),
    "units.exception-granted": (
        "cho hưởng ngoại lệ",
        "{who} cho {unit} hưởng ngoại lệ đối với điều kiện “{rule}”: {reason}",
        "{who} granted {unit} an exception from “{rule}”: {reason}",
    ),
    "units.unit-suspended": (
        "tạm dừng xét",
        "{who} tạm dừng xét đối với {unit}: {reason}",
        "{who} suspended {unit}: {reason}",
    ),
    "units.suspension-lifted": (
        "cho xét lại",
        "{who} cho xét lại đối với {unit}: {reason}",
        "{who} lifted the suspension of {unit}: {reason}",
    ),
    "units.participation-registered": (
        "đăng ký thi đua",
        "{unit} đăng ký thi đua",
        "{unit} registered for emulation",
    ),
    "units.report-submitted": (
        "nộp báo cáo",
        "{unit} nộp báo cáo {kind}",
        "{unit} submitted its {kind} report",
    ),
    "units.report-withdrawn": (
        "rút báo cáo",
        "{unit} rút báo cáo {kind}: {reason}",
        "{unit} withdrew its {kind} report: {reason}",
    ),
    "units.period-reported": (
        "báo cáo theo kỳ",
        "{unit} gửi báo cáo {period}",
        "{unit} sent its report on {period}",
    ),
    "units.evidence-deleted": (
        "xóa tệp",
        "Kho đã xóa một tệp của {unit}",
        "The store deleted a file of {unit}",
    ),
    "units.evidence-stored": (
        "lưu tệp kiểm chứng",
        "Kho tài liệu đã lưu một tệp kiểm chứng của {unit}",
        "An evidence file of {unit} was stored",
    ),
    "units.evidence-checked": (
        "kiểm tra chữ ký số",
        "Kho tài liệu đã kiểm tra chữ ký số trong một tệp của {unit}",
        "The digital signatures in a file of {unit} were checked",
    ),
    "units.score-sheet-submitted": (
        "tự chấm điểm",
        "{unit} tự chấm điểm",
        "{unit} submitted its self-score",
    ),
    "units.cross-check-planned": (
        "kế hoạch chấm điểm chéo",
        "{who} công bố kế hoạch chấm điểm chéo từ {starts} đến {ends}",
        "{who} planned the cross-check from {starts} to {ends}",
    ),
    "units.cross-check-recorded": (
        "kết quả chấm điểm chéo",
        "{who} ghi kết quả chấm điểm chéo của {unit}",
        "{who} recorded the cross-check of {unit}",
    ),
    "units.points-adjusted": (
        "điểm thưởng, điểm trừ",
        "{who} ghi {kind} {points} cho {unit}: {reason}",
        "{who} recorded {kind} {points} for {unit}: {reason}",
    ),
    "units.score-protested": (
        "kiến nghị về điểm",
        "{unit} kiến nghị về điểm tiêu chí {criterion}: {reason}",
        "{unit} protested against its points on {criterion}: {reason}",
    ),
    "units.bonus-approved": (
        "duyệt điểm thưởng",
        "{who} duyệt {points} điểm thưởng của {unit}",
        "{who} approved a bonus of {points} for {unit}",
    ),
    "units.score-reviewed": (
        "thẩm định điểm",
        "{who} thẩm định, chấm tiêu chí {criterion} của {unit} {points} điểm: {reason}",
        "{who} reviewed the points of {unit} on {criterion} and set {points}: {reason}",
    ),
    "units.points-deducted": (
        "trừ điểm khi thẩm định",
        "{who} trừ {points} điểm của {unit}: {reason}",
        "{who} deducted {points} from the points of {unit}: {reason}",
    ),
    "units.adjustment-protested": (
        "kiến nghị về điểm thưởng, điểm trừ",
        "{unit} kiến nghị về điểm thưởng, điểm trừ {adjustment}: {reason}",
        "{unit} protested against the bonus or minus points {adjustment}: {reason}",
    ),
    "units.recording-granted": (
        "giao nhập thay",
        "{who} giao {recorder} nhập thay cho {units}",
        "{who} allowed {recorder} to record on behalf of {units}",
    ),
    "units.recording-ended": (
        "chấm dứt việc nhập thay",
        "{who} chấm dứt việc {recorder} nhập thay cho {units}",
        "{who} ended the right of {recorder} to record on behalf of {units}",
    ),
    "units.record-confirmed": (
        "xác nhận nội dung nhập thay",
        "{unit} xác nhận một nội dung được nhập thay",
        "{unit} confirmed a record made on its behalf",
    ),
    "units.record-disputed": (
        "kiến nghị về nội dung nhập thay",
        "{unit} kiến nghị về một nội dung được nhập thay: {reason}",
        "{unit} disputed a record made on its behalf: {reason}",
    ),
    "units.dispute-answered": (
        "trả lời kiến nghị về nội dung nhập thay",
        "{who} {outcome} kiến nghị của {unit} về nội dung nhập thay: {reason}",
        "{who} {outcome} the dispute of a record by {unit}: {reason}",
    ),
    "units.protest-resolved": (
        "trả lời kiến nghị",
        "{who} trả lời kiến nghị của {unit}: {outcome} – {reason}",
        "{who} answered the protest of {unit}: {outcome} – {reason}",
    ),
    "units.scoring-closed": (
        "chốt chấm điểm",
        "{who} chốt việc chấm điểm",
        "{who} closed scoring",
    ),
    "units.ranking-consolidated": (
        "tổng hợp xếp hạng",
        "Bảng xếp hạng phiên bản {version} được tổng hợp",
        "Version {version} of the ranking was consolidated",
    ),
    "units.score-corrected": (
        "đính chính điểm",
        "{who} đính chính điểm tiêu chí {criterion} của {unit} thành {points}: {reason}",
        "{who} corrected the points of {unit} on {criterion} to {points}: {reason}",
    ),
    "units.mid-year-review-held": (
        "sơ kết sáu tháng",
        "{who} tổ chức sơ kết sáu tháng ngày {held_on} tại {place}",
        "{who} held the half-year review on {held_on} at {place}",
    ),
    "units.paper-attached": (
        "gửi bản đã ký",
        "{who} gửi bản đã ký của văn bản",
        "{who} attached a signed document",
    ),
    "units.cycle-event-withdrawn": (
        "rút lại sự kiện của năm thi đua",
        "{who} rút lại “{event}”: {reason}",
        "{who} withdrew “{event}”: {reason}",
    ),
    "units.classes-adopted": (
        "quy định các mức xếp loại",
        "{who} quy định các mức xếp loại đơn vị của năm: {basis}",
        "{who} set the year's performance classes: {basis}",
    ),
    "units.unit-classed": (
        "xếp loại đơn vị",
        "{who} xếp loại {unit}: {unit_class}. Lý do: {reason}",
        "{who} put {unit} into the class “{unit_class}”: {reason}",
    ),
    # Ballots.
    "ballots.officer-carried-over": (
        "giữ vai trò từ năm trước",
        "{unit} giữ vai trò {office} theo kết quả bầu ngày {elected_on}",
        "{unit} is {office} by the election of {elected_on}",
    ),
    "ballots.conference-convened": (
        "triệu tập hội nghị",
        "{who} triệu tập hội nghị tại {place}, bắt đầu {starts}",
        "{who} convened the conference at {place}, beginning {starts}",
    ),
    "ballots.conference-opened": (
        "khai mạc hội nghị",
        "{who} khai mạc và chủ trì hội nghị",
        "{who} opened the conference and presides",
    ),
    "ballots.conference-adjourned": (
        "hoãn hội nghị",
        "{who} hoãn hội nghị: {reason}",
        "{who} adjourned the conference: {reason}",
    ),
    "ballots.conference-taken-over": (
        "thay người chủ trì hội nghị",
        "{who} chủ trì hội nghị từ lúc này",
        "{who} presides over the conference from now on",
    ),
    "ballots.attendance-recorded": (
        "điểm danh",
        "{who} điểm danh hội nghị: có mặt {present}",
        "{who} recorded attendance: present {present}",
    ),
    "ballots.counting-board-elected": (
        "bầu ban kiểm phiếu",
        "Hội nghị bầu ban kiểm phiếu: {members}",
        "The conference elected the counting board: {members}",
    ),
    "ballots.scores-accepted": (
        "thông qua kết quả chấm điểm",
        "Hội nghị thông qua kết quả chấm điểm theo bảng xếp hạng phiên bản {ranking}",
        "The conference accepted the scores of ranking version {ranking}",
    ),
    "ballots.nomination-submitted": (
        "giới thiệu",
        "{who} giới thiệu {nominee} cho “{about}”",
        "{who} nominated {nominee} for “{about}”",
    ),
    "ballots.eligibility-determined": (
        "xác định điều kiện xét",
        "Điều kiện xét của các đơn vị được xác định, lần {version}",
        "Eligibility was determined, version {version}",
    ),
    "ballots.eligibility-determined.v2": (
        "xác định điều kiện xét",
        "Điều kiện xét “{title}” của các đơn vị được xác định, lần {version}",
        "Eligibility for “{title}” was determined, version {version}",
    ),
    "ballots.ballot-opened": (
        "mở bỏ phiếu",
        "{who} mở bỏ phiếu “{about}” ({mode}) đối với {nominees}",
        "{who} opened the ballot “{about}” ({mode}) on {nominees}",
    ),
    "ballots.roll-frozen": (
        "chốt danh sách biểu quyết",
        "Danh sách biểu quyết về {ballot} được chốt: {roll}",
        "The roll of the ballot {ballot} was fixed: {roll}",
    ),
    "ballots.ballot-extended": (
        "gia hạn bỏ phiếu",
        "{who} gia hạn bỏ phiếu {ballot} đến {closes}: {reason}",
        "{who} extended the ballot {ballot} to {closes}: {reason}",
    ),
    "ballots.ballot-voided": (
        "hủy bỏ phiếu",
        "Việc bỏ phiếu {ballot} bị hủy: {reason}",
        "The ballot {ballot} is void: {reason}",
    ),
    "ballots.vote-cast": (
        "biểu quyết",
        "{who} biểu quyết về {ballot}",
        "{who} voted in the ballot {ballot}",
    ),
    "ballots.vote-corrected": (
        "thay đổi biểu quyết",
        "{who} thay đổi biểu quyết của mình về {ballot}: {reason}",
        "{who} corrected its vote in the ballot {ballot}: {reason}",
    ),
    "ballots.hands-recorded": (
        "ghi biểu quyết giơ tay",
        "{who} ghi biểu quyết giơ tay về {ballot} của {voters}",
        "{who} recorded the show of hands of {voters} in the ballot {ballot}",
    ),
    "ballots.vote-recorded": (
        "ghi kết quả biểu quyết",
        "{who} ghi số phiếu về “{about}” ({method}) đối với {marks}",
        "{who} recorded the count on “{about}” ({method}) for {marks}",
    ),
    "ballots.proceedings-recorded": (
        "ghi thảo luận và kết luận",
        "{who} ghi ý kiến thảo luận và kết luận của hội nghị",
        "{who} recorded the conference's discussion and conclusions",
    ),
    "ballots.written-opinion-received": (
        "nhận ý kiến bằng văn bản",
        "Nhận ý kiến bằng văn bản của {member} về {ballot}",
        "The written opinion of {member} for the ballot {ballot} was received",
    ),
    "ballots.slips-issued": (
        "phát phiếu",
        "Ban kiểm phiếu phát phiếu {ballot} cho {issued_to}",
        "The counting board issued slips of {ballot} to {issued_to}",
    ),
    "ballots.box-sealed": (
        "niêm phong hòm phiếu",
        "Hòm phiếu {ballot} được niêm phong",
        "The box of the ballot {ballot} was sealed",
    ),
    "ballots.box-opened": (
        "mở hòm phiếu",
        "Hòm phiếu {ballot} được mở để kiểm phiếu",
        "The box of the ballot {ballot} was opened for counting",
    ),
    "ballots.count-recorded": (
        "ghi kết quả kiểm phiếu",
        "Ban kiểm phiếu ghi kết quả kiểm phiếu {ballot}, lần kiểm {count}: phát {issued}, thu {returned}, hợp lệ {valid}",
        "The counting board recorded count {count} of {ballot}: issued {issued}, returned {returned}, valid {valid}",
    ),
    "ballots.count-signed": (
        "ký biên bản kiểm phiếu",
        "{who} ký biên bản kiểm phiếu {ballot}, lần kiểm {count}",
        "The board member {member} signed count {count} of {ballot}",
    ),
    "ballots.count-disputed": (
        "không ký biên bản kiểm phiếu",
        "{who} không ký biên bản kiểm phiếu {ballot}, lần kiểm {count}: {reason}",
        "The board member {member} disputed count {count} of {ballot}: {reason}",
    ),
    "ballots.ballot-closed": (
        "kết thúc bỏ phiếu",
        "Việc bỏ phiếu {ballot} kết thúc: {reason}",
        "The ballot {ballot} closed: {reason}",
    ),
    "ballots.tally-published": (
        "công bố kết quả kiểm phiếu",
        "Kết quả bỏ phiếu {ballot}: {returned} phiếu, hợp lệ {valid}",
        "The tally of {ballot}: issued {issued}, returned {returned}, valid {valid}",
    ),
    "ballots.revote-ordered": (
        "bỏ phiếu lại",
        "{ballot}: phải bỏ phiếu vòng {round} giữa {among}: {reason}",
        "The ballot {ballot} needs round {round} among {among}: {reason}",
    ),
    "ballots.tie-left-open": (
        "bằng phiếu, chưa phân định",
        "{ballot}: {among} bằng phiếu và đồng hạng, còn {places} vị trí chưa phân định",
        "The ballot {ballot}: {among} are equal in votes and rank, {places} places are left open",
    ),
    "ballots.tie-decided": (
        "quyết định khi bằng phiếu",
        "{ballot}, các đơn vị bằng phiếu: chọn {chosen}; cách quyết định: {reason}",
        "The tie of the ballot {ballot}: {chosen} chosen; how it was decided: {reason}",
    ),
    "ballots.outcome-decided": (
        "kết quả bỏ phiếu",
        "Kết quả {ballot}: cần {needed} phiếu, đạt: {passed}",
        "The ballot {ballot}: {needed} votes needed, passed: {passed}",
    ),
    "ballots.title-agreed": (
        "thống nhất đề nghị, không bỏ phiếu",
        "Hội nghị thống nhất đề nghị tặng {units} “{title}”, không bỏ phiếu",
        "The conference agreed without a ballot to propose {units} for “{title}”",
    ),
    "ballots.proposal-recorded": (
        "đề nghị khen thưởng",
        "Cụm đề nghị tặng {unit} “{title}” ({votes} phiếu)",
        "The cluster proposes {unit} for “{title}” ({votes} votes)",
    ),
    "ballots.chair-elected": (
        "bầu Cụm trưởng",
        "{unit} được bầu làm Cụm trưởng năm {for_year} ({votes} phiếu)",
        "{unit} was elected chair for {for_year} ({votes} votes)",
    ),
    "ballots.deputy-elected": (
        "bầu Cụm phó",
        "{unit} được bầu làm Cụm phó năm {for_year} ({votes} phiếu)",
        "{unit} was elected deputy for {for_year} ({votes} votes)",
    ),
    "ballots.ranking-approved": (
        "thông qua xếp hạng",
        "{who} thông qua bảng xếp hạng phiên bản {ranking}",
        "{who} approved version {ranking} of the ranking",
    ),
    "ballots.minutes-issued": (
        "thông qua biên bản",
        "{who} thông qua biên bản hội nghị",
        "{who} issued the minutes of the conference",
    ),
    "ballots.conference-closed": (
        "bế mạc hội nghị",
        "{who} bế mạc hội nghị",
        "{who} closed the conference",
    ),
    "ballots.cluster-report-submitted": (
        "gửi báo cáo của cụm",
        "{who} gửi báo cáo của cụm và bảng xếp hạng phiên bản {ranking}",
        "{who} submitted the cluster's report with version {ranking} of the ranking",
    ),
    "ballots.quota-set": (
        "quy định số lượng",
        "{who} quy định tối đa {quota} “{title}” cho cụm",
        "{who} set the cluster's quota of “{title}” to {quota}",
    ),
    "ballots.state-title-proposed": (
        "đề nghị danh hiệu cấp Nhà nước",
        "{unit} được đề nghị danh hiệu cấp Nhà nước “{title}”",
        "{unit} was proposed for the State-level title “{title}”",
    ),
    "ballots.dossier-submitted": (
        "nộp hồ sơ",
        "{unit} nộp hồ sơ đề nghị: {titles}",
        "{unit} submitted its dossier: {titles}",
    ),
    "ballots.dossier-received": (
        "nhận hồ sơ",
        "{who} nhận hồ sơ của {unit} ngày {received_on}, dấu bưu điện {postmark}",
        "{who} received the dossier of {unit} on {received_on}, postmark {postmark}",
    ),
    "ballots.dossier-returned": (
        "trả hồ sơ",
        "{who} trả hồ sơ của {unit} để bổ sung: {missing}",
        "{who} returned the dossier of {unit}, missing: {missing}",
    ),
    "ballots.dossier-completed": (
        "bổ sung hồ sơ",
        "{unit} bổ sung hồ sơ",
        "{unit} completed its dossier",
    ),
    "ballots.dossier-appraised": (
        "thẩm định hồ sơ",
        "{who} thẩm định hồ sơ của {unit}: {result}",
        "{who} appraised the dossier of {unit}: {result}",
    ),
    "ballots.council-voted": (
        "hội đồng biểu quyết",
        "Hội đồng biểu quyết “{title}” ngày {held_on}, có mặt {present}",
        "The council voted on “{title}” on {held_on}, {present} present",
    ),
    "ballots.award-decided": (
        "tặng khen thưởng",
        "{who} tặng {unit} “{award}” theo {decision}, tiền thưởng {reward} đồng",
        "{who} conferred “{award}” on {unit} by {decision}, reward {reward} đồng",
    ),
    "ballots.award-refused": (
        "không tặng khen thưởng",
        "{who} không tặng {unit} “{title}”: {reason}",
        "{who} refused “{title}” to {unit}: {reason}",
    ),
    "ballots.commendation-proposed": (
        "đề nghị khen thưởng đột xuất, theo chuyên đề",
        "{unit} đề nghị tặng {name_vi} “{award}”: {reason}",
        "{unit} proposed “{award}” for {name_vi}: {reason}",
    ),
    "ballots.commendation-decided": (
        "khen thưởng đột xuất, theo chuyên đề",
        "{who} tặng {name_vi} “{award}” theo đề nghị của {unit}, {decision}, tiền thưởng {reward} đồng",
        "{who} conferred “{award}” on {name_vi} as {unit} had proposed, by {decision}, reward {reward} đồng",
    ),
    "ballots.commendation-refused": (
        "không khen thưởng đột xuất, theo chuyên đề",
        "{who} không khen thưởng theo đề nghị của {unit}: {reason}",
        "{who} refused the commendation that {unit} proposed: {reason}",
    ),
    "ballots.commendation-revoked": (
        "thu hồi khen thưởng đột xuất, theo chuyên đề",
        "{who} thu hồi khen thưởng theo đề nghị của {unit} theo {decision}: {reason}",
        "{who} revoked a commendation that {unit} had proposed by {decision}: {reason}",
    ),
    "ballots.award-revoked": (
        "thu hồi khen thưởng",
        "{who} thu hồi “{award}” của {unit} theo {decision}: {reason}",
        "{who} revoked “{award}” of {unit} by {decision}: {reason}",
    ),
    "ballots.award-downgraded": (
        "thay hình thức khen thưởng",
        "{who} thay “{award}” của {unit} bằng “{to}” theo {decision}: {reason}",
        "{who} downgraded “{award}” of {unit} to “{to}” by {decision}: {reason}",
    ),
    "ballots.result-notified": (
        "thông báo kết quả",
        "{who} thông báo kết quả cho {units} ngày {notified_on}",
        "{who} notified {units} of the results on {notified_on}",
    ),
    "ballots.officer-recognised": (
        "công nhận Cụm trưởng, Cụm phó",
        "{who} công nhận {unit} là {office} theo {decision}",
        "{who} recognised {unit} as {office} by {decision}",
    ),
    "ballots.recognition-refused": (
        "không công nhận Cụm trưởng, Cụm phó",
        "{who} không công nhận {unit} là {office}: {reason}",
        "{who} refused to recognise {unit} as {office}: {reason}",
    ),
    "ballots.ballot-event-withdrawn": (
        "rút lại sự kiện về hội nghị, bình xét, khen thưởng",
        "{who} rút lại sự kiện “{event}”: {reason}",
        "{who} withdrew the event “{event}”: {reason}",
    ),
    "ballots.officer-election-annulled": (
        "hủy kết quả bầu Cụm trưởng, Cụm phó",
        "Kết quả bầu {unit} làm {office} năm {for_year} bị hủy",
        "The election of {unit} as {office} for {for_year} was annulled",
    ),
    "ballots.election-drafted": (
        "chuẩn bị phiếu kín",
        "{who} chuẩn bị phiếu kín {ballot} về “{about}” với {nominees}",
        "{who} prepared the secret ballot {ballot} on “{about}” among {nominees}",
    ),
    "ballots.trustee-committed": (
        "cam kết khóa kiểm phiếu",
        "{who} cam kết khóa kiểm phiếu số {owner} của {ballot}",
        "{who} committed to key {owner} of the count of {ballot}",
    ),
    "ballots.trustee-published": (
        "công bố khóa kiểm phiếu",
        "{who} công bố khóa kiểm phiếu số {owner} của {ballot}",
        "{who} published key {owner} of the count of {ballot}",
    ),
    "ballots.trustee-shares-sealed": (
        "gửi mảnh khóa niêm phong",
        "{who} gửi các mảnh khóa niêm phong của {ballot}, khóa số {owner}",
        "{who} sent the sealed shares of {ballot} as trustee {owner}",
    ),
    "ballots.trustee-key-confirmed": (
        "xác nhận khóa kiểm phiếu",
        "{who} xác nhận khóa kiểm phiếu số {owner} của {ballot}",
        "{who} confirmed key {owner} of the count of {ballot}",
    ),
    "ballots.election-fixed": (
        "chốt nội dung phiếu kín",
        "Nội dung phiếu kín {ballot} được chốt, mã băm {fingerprint}",
        "The secret ballot {ballot} was fixed, fingerprint {fingerprint}",
    ),
    "ballots.trustee-drill-passed": (
        "thử khóa kiểm phiếu",
        "{who} đã thử khóa kiểm phiếu số {owner} của {ballot}",
        "{who} tested key {owner} of the count of {ballot}",
    ),
    "ballots.credential-registered": (
        "đăng ký thẻ cử tri",
        "{who} đăng ký thẻ cử tri cho phiếu kín {ballot}",
        "{who} registered its credential for the secret ballot {ballot}",
    ),
    "ballots.tracker-checked": (
        "xác nhận phiếu kín có trong hòm",
        "{who} xác nhận đã tìm thấy phiếu của mình trong hòm phiếu kín {ballot}",
        "{who} confirmed that its vote is in the box of the secret ballot {ballot}",
    ),
    "ballots.election-opened": (
        "mở hòm phiếu kín",
        "Hòm phiếu kín {ballot} mở cho {registered} đơn vị đã đăng ký",
        "The box of the secret ballot {ballot} opened for {registered} registered units",
    ),
    "ballots.secret-vote-cast": (
        "bỏ phiếu kín",
        "{who} bỏ phiếu kín {ballot}, mã tra cứu {tracker}",
        "{who} voted in the secret ballot {ballot}, tracker {tracker}",
    ),
    "ballots.tally-encrypted": (
        "cộng phiếu đã mã hóa",
        "{counted} phiếu kín của {ballot} được cộng khi còn mã hóa",
        "{counted} votes of the secret ballot {ballot} were added up, still encrypted",
    ),
    "ballots.partially-decrypted": (
        "giải mã một phần",
        "{who} giải mã phần của khóa số {owner} cho {ballot}",
        "{who} contributed key {owner} to the count of {ballot}",
    ),
    "ballots.result-published": (
        "mở kết quả phiếu kín",
        "Kết quả phiếu kín {ballot} được mở từ {counted} phiếu",
        "The result of the secret ballot {ballot} was decrypted from {counted} votes",
    ),
    "ballots.key-share-destroyed": (
        "hủy mảnh khóa",
        "{who} đã hủy mảnh khóa số {owner} của {ballot}: {statement}",
        "{who} destroyed its key share {owner} of {ballot}: {statement}",
    ),
    # Pledges.
    "pledges.movement-approved": (
        "phê duyệt phong trào",
        "{who} phê duyệt phong trào thi đua năm {year}: “{theme}”",
        "{who} approved the emulation movement of {year}: “{theme}”",
    ),
    "pledges.movement-launched": (
        "phát động phong trào",
        "{who} phát động phong trào thi đua “{theme}”",
        "{who} launched the emulation movement “{theme}”",
    ),
    "pledges.pledge-drafted": (
        "dự thảo giao ước",
        "{who} dự thảo giao ước thi đua, phiên bản {version}",
        "{who} drafted the pledge, version {version}",
    ),
    "pledges.pledge-opened": (
        "mở ký giao ước",
        "Giao ước thi đua phiên bản {version} được mở để ký",
        "Version {version} of the pledge was opened for signing",
    ),
    "pledges.pledge-continued": (
        "giao ước tiếp tục có hiệu lực",
        "Giao ước thi đua ký năm {first} tiếp tục có hiệu lực, đến hết năm {until}",
        "The pledge signed in {first} remains in force until the end of {until}",
    ),
    "pledges.pledge-signed": (
        "ký giao ước",
        "{unit} ký giao ước thi đua",
        "{unit} signed the pledge",
    ),
    "pledges.pledge-declined": (
        "không ký giao ước",
        "{unit} không ký giao ước thi đua: {reason}",
        "{unit} declined the pledge: {reason}",
    ),
    "pledges.pledge-concluded": (
        "giao ước được ký kết",
        "Giao ước thi đua đã được ký kết: {signed}",
        "The pledge was concluded: {signed}",
    ),
    "pledges.pledge-sent": (
        "gửi giao ước",
        "{who} gửi giao ước thi đua và bảng điểm về cơ quan chủ trì",
        "{who} sent the pledge and the scoring table to the authority",
    ),
    "pledges.target-revised": (
        "điều chỉnh chỉ tiêu",
        "{who} điều chỉnh chỉ tiêu “{target}” thành {value}: {reason}",
        "{who} revised the target “{target}” to {value}: {reason}",
    ),
    "pledges.target-result-reported": (
        "báo cáo kết quả chỉ tiêu",
        "{unit} báo cáo kết quả chỉ tiêu “{target}”: {value}",
        "{unit} reported its result on the target “{target}”: {value}",
    ),
    "pledges.example-reported": (
        "báo cáo điển hình tiên tiến",
        "{unit} báo cáo điển hình tiên tiến: {name_vi}",
        "{unit} reported a good example: {name_vi}",
    ),
    "pledges.example-followed": (
        "theo dõi điển hình tiên tiến",
        "{who} theo dõi một điển hình tiên tiến: {note}",
        "{who} followed up on a good example: {note}",
    ),
    "pledges.example-adopted": (
        "học tập điển hình tiên tiến",
        "{unit} học tập một điển hình tiên tiến: {done}",
        "{unit} adopted a good example: {done}",
    ),
    "pledges.inspection-planned": (
        "lập kế hoạch kiểm tra phong trào",
        "{who} lập kế hoạch kiểm tra phong trào thi đua tại {place}, từ ngày {starts}",
        "{who} planned an inspection of the movement at {place} from {starts}",
    ),
    "pledges.inspection-recorded": (
        "ghi kết quả kiểm tra phong trào",
        "{unit} ghi kết quả kiểm tra phong trào thi đua: {result}",
        "{unit} recorded an inspection of the movement: {result}",
    ),
    "pledges.pledge-event-withdrawn": (
        "rút lại nội dung về giao ước, phong trào",
        "{who} rút lại “{event}”: {reason}",
        "{who} withdrew “{event}”: {reason}",
    ),
    "pledges.shortcoming-mended": (
        "báo cáo khắc phục sau kiểm tra",
        "{unit} báo cáo khắc phục sau kiểm tra: {done}",
        "{unit} corrected a shortcoming found by an inspection: {done}",
    ),
}


def _find_row(wire_type: str) -> tuple[str, str, str] | None:
    _, service, name, version = wire_type.split(".")
    return _ROWS.get(f"{service}.{name}.{version}") or _ROWS.get(f"{service}.{name}")


EVENTS: Final[dict[str, EventWords]] = {
    wire_type: EventWords(*row) for wire_type in CONTRACTS if (row := _find_row(wire_type))
}
"""The name and sentences of every event type, keyed by wire name; a version with extra fields can have its own row."""

EVENT_NAMES: Final[dict[str, str]] = {wire_type: words.name for wire_type, words in EVENTS.items()}
"""The Vietnamese name of every event type by wire name."""


def event_name(wire_type: str, language: str) -> str:
    """Return the display name of an event type; for an unknown type, derive it from the wire name."""
    derived_name = wire_type.split(".")[2].replace("-", " ")
    return derived_name if language == "en" else EVENT_NAMES.get(wire_type, derived_name)
