# The years of two invented clusters. README.md explains the format.
# In 2023 the units publish for themselves. In 2024 the authority records the conference from paper.

# The registry
2023-01-03 08:00:
  - year: 2023
  - SYT calendar-published: {year: 2023, holidays: [2023-05-01, 2023-12-12], worked: [2023-12-23], basis: TB 1/TB-UBND}
  - SYT calendar-published: {year: 2024, holidays: [2024-01-01], basis: TB 2/TB-UBND}
  - SYT base-salary-set: {amount: 1490000, valid_from: 2019-07-01, basis: NĐ 38/2019/NĐ-CP}
  - SYT base-salary-set: {amount: 2340000, valid_from: 2024-07-01, basis: NĐ 73/2024/NĐ-CP}
  - SYT base-salary-set: {amount: 1800000, valid_from: 2023-07-01, basis: NĐ 24/2023/NĐ-CP}
  - SYT cluster-formed: {cluster: K1, name_vi: Khối thi đua số 1, name_en: Block 1, valid_from: 2018-02-03, basis: QĐ 3/QĐ-SYT 01/02/2018}
  - SYT cluster-organised:
      cluster: K1
      year: 2023
      basis: QĐ 4/QĐ-SYT
      organisation: {kind_vi: Khối, chair_vi: Khối trưởng, deputy_vi: Khối phó, by_consent: [giay-khen], periods: [{code: quy-1, name_vi: Quý I, last_month: 3, days: 10}]}
  - SYT regulation-issued:
      year: 2023
      basis: QĐ 5/QĐ-SYT 02/01/2023
      deadlines:
        registration: {date: 2023-03-08, kind: before, counts: received}
        pledge_sent: {date: 2023-03-30, kind: before, counts: received}
        half_year_report: {date: 2023-06-28, kind: at-latest, counts: received}
        yearly_report: {date: 2023-10-25, kind: at-latest, counts: received}
        cluster_report: {date: 2023-11-27, kind: before, counts: received}
        dossier: {date: 2023-12-05, kind: before, counts: sent}
      titles: &titles
        - {code: co, name_vi: Cờ thi đua của tỉnh, name_en: Flag, kind: title, multiple: 8, quota: 1, authority_vi: Chủ tịch Ủy ban nhân dân tỉnh Hải Vân}
        - {code: bang-khen, name_vi: Bằng khen của tỉnh, name_en: Certificate, kind: commendation, multiple: 1.5, factor: 2, excludes: [co], authority_vi: Chủ tịch Ủy ban nhân dân tỉnh Hải Vân}
        - {code: giay-khen, name_vi: Giấy khen của Sở, name_en: Letter, kind: commendation, multiple: 0.3, factor: 2, council: false, authority_vi: Giám đốc Sở}
        - {code: co-cp, name_vi: Cờ thi đua của Chính phủ, name_en: State flag, kind: title, multiple: 12, state_level: true}
      working_days: &days {return_within: 3, complete_within: 5, appraise_within: 25, decide_within: 7, notify_within: 10}
      council: &council {members: 15, quorum: {num: 2, den: 3}, threshold: {num: 1, den: 2, op: more-than}}
      acting: elected
      suspended: not-considered
      reward_step: 10000
      late: record
      agreed_scores: true
  - SYT regulation-issued: {year: 2024, basis: QĐ 6/QĐ-SYT, group: benh-vien, clusters: [K1], deadlines: {}, titles: *titles, working_days: *days, council: *council, acting: elected, suspended: considered, reward_step: 100000, late: record, agreed_scores: true}
  - SYT dossier-requirements-set: {year: 2023, basis: QĐ 7/QĐ-SYT, papers: [{kind: to-trinh, name_vi: Tờ trình của đơn vị}]}
  - SYT unit-registered: {unit: AN, name_vi: Bệnh viện An, short_vi: BV An, name_en: An Hospital, kind: other, kind_vi: Bệnh viện, province: HV, valid_from: 2001-01-11, basis: QĐ 11}
  - SYT unit-registered: {unit: BA, name_vi: Bệnh viện Ba, short_vi: BV Ba, kind: other, province: HV, valid_from: 2002-02-12, basis: QĐ 12}
  - SYT unit-registered: {unit: CA, name_vi: Bệnh viện Ca, short_vi: BV Ca, kind: other, province: HV, valid_from: 2003-03-13, basis: QĐ 13}
  - SYT unit-registered: {unit: DU, name_vi: Trung tâm Du, short_vi: TT Du, kind: other, province: HV, valid_from: 2004-04-14, basis: QĐ 14}
  - SYT unit-registered: {unit: EM, name_vi: Trung tâm Em, short_vi: TT Em, kind: other, province: HV, valid_from: 2005-05-15, basis: QĐ 15}
  - SYT unit-registered: {unit: GO, name_vi: Trung tâm Gò, short_vi: TT Gò, kind: other, province: HV, valid_from: 2006-06-16, basis: QĐ 16}
  - SYT unit-registered: {unit: HO, name_vi: Trạm Y tế Hồ, short_vi: Trạm Hồ, kind: other, province: HV, valid_from: 2007-07-17, basis: QĐ 17}
  - SYT unit-registered: {unit: KE, name_vi: Trạm Y tế Kè, short_vi: Trạm Kè, kind: other, province: HV, valid_from: 2008-08-18, basis: QĐ 18}
  - SYT key-registered: {kid: AN/1, owner: /units/AN, alg: EdDSA, spki: $spki AN/1, proof: $proof AN/1}
  - SYT key-registered: {kid: BA/1, owner: /units/BA, alg: EdDSA, spki: $spki BA/1, proof: $proof BA/1}
  - SYT key-registered: {kid: CA/1, owner: /units/CA, alg: EdDSA, spki: $spki CA/1, proof: $proof CA/1}
  - SYT key-registered: {kid: DU/1, owner: /units/DU, alg: EdDSA, spki: $spki DU/1, proof: $proof DU/1}
  - SYT key-registered: {kid: EM/1, owner: /units/EM, alg: EdDSA, spki: $spki EM/1, proof: $proof EM/1}
  - SYT invitation-issued: {kid: GO/moi-1, owner: /units/GO, alg: EdDSA, spki: $spki GO/moi-1, proof: $proof GO/moi-1, use: sign, days: 7}
  - GO/moi-1 invitation-accepted: {invitation: GO/moi-1, kid: GO/1, alg: EdDSA, spki: $spki GO/1, proof: $proof GO/1, use: sign}
  - SYT invitation-issued: {kid: HO/moi-2, owner: /units/HO, alg: EdDSA, spki: $spki HO/moi-2, proof: $proof HO/moi-2, use: sign, days: 5}
  - SYT invitation-revoked: {invitation: HO/moi-2}
  - SYT membership-started: {cluster: K1, unit: AN, valid_from: 2019-01-21, basis: QĐ 21}
  - SYT membership-started: {cluster: K1, unit: BA, valid_from: 2019-02-22, basis: QĐ 22}
  - SYT membership-started: {cluster: K1, unit: CA, valid_from: 2019-03-23, basis: QĐ 23}
  - SYT membership-started: {cluster: K1, unit: DU, valid_from: 2019-04-24, basis: QĐ 24}
  - SYT membership-started: {cluster: K1, unit: EM, valid_from: 2019-05-25, basis: QĐ 25}
  - SYT membership-started: {cluster: K1, unit: HO, valid_from: 2019-06-26, basis: QĐ 26}
  - SYT letterhead-set: {unit: AN, parent: Sở Y tế Hải Vân, place: Phố An, symbol: BVA}
  - SYT letterhead-set: {unit: CA, parent: Đại học Y, place: Phố Ca, symbol: BVC}
  - SYT award-imported: {unit: CA, year: 2021, reference: co, title_vi: Cờ thi đua của tỉnh, decision: QĐ 27/QĐ-UBND, decided_on: 2022-01-15, authority_vi: Chủ tịch tỉnh, basis: Sổ khen thưởng, year_kind: calendar}
  - SYT award-imported: {unit: CA, year: 2022, reference: bk, title_vi: Bằng khen của tỉnh, basis: Sổ khen thưởng, year_kind: calendar}
  - SYT award-imported: {unit: CA, year: 2017, reference: gk, title_vi: Giấy khen của Sở, basis: Sổ cũ, year_kind: calendar}
  - CA delegate-appointed: {delegate: dai-dien-1, role_vi: Phó Giám đốc, commitment: $file delegate, valid_from: 2023-01-15, valid_to: 2023-12-30}
  - SYT read-token-issued: {digest: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA, name: Thanh tra Sở, purpose: auditor, valid_to: 2023-03-31}
  - SYT access-granted: {unit: DU, basis: CV 28}

# The start of the year
2023-01-12 09:00:
  - SYT movement-approved: {year: 2023, theme: Y tế vì dân, contents: [Giảm thời gian chờ], basis: QĐ 29/QĐ-SYT, decided_on: 2023-01-10}
  - SYT cycle-opened: {basis: KH 30/KH-SYT}
  - count: no chair
  - SYT officer-carried-over: {office: chair, unit: AN, elected_on: 2022-11-22, basis: BB 31}
  - SYT officer-carried-over: {office: deputy, unit: BA, elected_on: 2022-11-23, basis: BB 32}
  - SYT officer-recognised: {office: chair, unit: AN, decision: 33/QĐ-SYT, decided_on: 2023-01-11}
  - SYT recording-granted: {recorder: AN, units: [EM, HO], basis: QĐ 34}
2023-02-20 10:00:
  - AN rulebook-adopted:
      version: 1
      adopted_on: 2023-02-17
      basis: Quy chế 35/QC-K1
      scoring:
        total: 100
        step: 0.5
        bonus_cap: 5
        own_bonus_approval: true
        criteria:
          - {code: 1, group: 1, name_vi: Chuyên môn, maximum: 65, section: A. Nhiệm vụ}
          - {code: 1.1, group: 1, name_vi: Khám bệnh, maximum: 40, guidance: Theo sổ khám}
          - {code: 1.2, group: 1, name_vi: Tiêm chủng, maximum: 25, target: 200}
          - {code: 2, group: 2, name_vi: Nội trú, maximum: 20, exempt: [DU]}
          - {code: 3, group: 3, name_vi: Báo cáo đúng hạn, maximum: 15, section: B. Thi đua, ladder: {report: yearly, steps: [{days: 0, points: 15}, {days: 3, points: 12}], beyond: 7}}
        bonus_items: [{code: sang-kien, name_vi: Sáng kiến, points: 2, times: 3}]
        adjustment_items: [{code: vang-hop, kind: minus, name_vi: Vắng họp, points: 0.5, maximum: 4}]
      ties: [{by: base}, {by: conference}]
      voting: &voting
        quorum: {num: 2, den: 3}
        self_vote: true
        written_opinions: true
        suspended_vote: true
        questions:
          - {about: co, form: choose, threshold: {num: 2, den: 5}, base: members, places: 2}
          - {about: bang-khen, form: agree, threshold: {num: 1, den: 2}, base: valid}
          - {about: chair, form: agree, threshold: {num: 1, den: 2, op: more-than}, base: present, places: 1}
          - {about: deputy, form: agree, threshold: {num: 1, den: 2}, base: members, places: 1}
      requirements: {minimum_total: 70, minimum_months: 10}
      by_hands: [deputy]
  - AN classes-adopted: {basis: Quy chế 36/QC-K1, classes: [{name_vi: Xuất sắc, least: 93}, {name_vi: Tốt, least: 85}, {name_vi: Khá, least: 60}]}
2023-02-24 11:00:
  - AN movement-launched: {theme: Tận tâm phục vụ, contents: [Nâng chất lượng khám, Giữ bệnh viện sạch], waves: [Đợt xuân, Đợt thu], place: Sân Bệnh viện An}
2023-03-02 13:00:
  - AN participation-registered: {aims: [{title: co}], goals: [Mở khoa mới], women_percent: 41.5}
  - BA participation-registered: {aims: [{title: bang-khen}], goals: [Giảm chuyển tuyến]}
  - DU participation-registered: {aims: [{title: bang-khen}], goals: [Phòng dịch]}
2023-03-06 14:00:
  - CA participation-registered: {aims: [{title: co}, {title: bang-khen, who: division, number: 2}, {title: giay-khen, who: individual, number: 7}], goals: [Bệnh án điện tử, Không có sự cố], women_percent: 62.5}
2023-03-13 15:00:
  - AN participation-registered: {aims: [{title: giay-khen}], goals: [Khám lưu động]}
    onbehalfof: EM
    document: CV 37/TTE
    stated: 2023-03-09
    label: registration
  - EM record-confirmed: {record: $hash registration}
  - EM paper-attached: {event: $hash registration, document: $file registration}
  - SYT exception-granted: {unit: EM, rule: registration, reason: Đăng ký muộn do lũ, basis: CV 38}
2023-03-15 08:10:
  - AN pledge-drafted:
      version: 1
      theme: Đoàn kết và sáng tạo
      text: Các đơn vị cam kết hoàn thành kế hoạch.
      until: 2025
      targets:
        - {target: luot-kham, name_vi: Lượt khám, measure: lượt, value: 9000, sense: at-least, years: sum}
        - {target: cho, name_vi: Thời gian chờ, measure: phút, value: 30, sense: at-most}
        - {target: hai-long, name_vi: Hài lòng, measure: "%", value: 88, sense: at-least, of: [BA, CA]}
        - {target: chuan, name_vi: Đạt chuẩn, measure: đạt/không đạt, value: 1, sense: at-least, of: [CA, DU]}
2023-03-16 09:10:
  - AN pledge-signed: {version: 1, signer_role: Giám đốc}
  - BA pledge-declined: {version: 1, reason: Chưa họp}
  - BA pledge-event-withdrawn: {event: pledge-declined, item: {unit: BA}, reason: Bấm nhầm}
  - BA pledge-signed: {version: 1, signer_role: Quyền Giám đốc}
  - read: [$api/pledge, /v1/units/CA/tasks, /v1/units/CA/calendar.ics]
2023-03-17 10:10:
  - CA pledge-signed: {version: 1, signer_role: Phó Giám đốc}
  - DU pledge-signed: {version: 1, signer_role: Phụ trách}
2023-03-22 10:15:
  - AN pledge-signed: {version: 1, signer_role: Chánh Văn phòng}
    onbehalfof: EM
    document: CV 39/TTE
    stated: 2023-03-20
  - AN pledge-declined: {version: 1, reason: Sắp giải thể}
    onbehalfof: HO
    document: CV 40/TH
    stated: 2023-03-21
2023-03-27 11:10:
  - AN pledge-sent: {version: 1, document: $file pledge}

# Reports, a change of members, an inspection, an example and commendations
2023-04-07 13:10:
  - CA period-reported: {period: quy-1, summary: Quý I ổn định, figures: {luot-kham: 1100}}
2023-04-13 14:10:
  - BA period-reported: {period: quy-1, summary: Quý I thiếu thuốc}
  - SYT membership-ended: {cluster: K1, unit: HO, last_day: 2023-04-30, basis: QĐ 41}
  - SYT membership-started: {cluster: K1, unit: GO, valid_from: 2023-05-02, basis: QĐ 42}
  - SYT membership-ended: {cluster: K1, unit: DU, last_day: 2023-04-29, basis: QĐ 43}
  - SYT registry-event-withdrawn: {event: membership-ended, item: {cluster: K1, unit: DU}, reason: Nhầm đơn vị}
2023-06-26 15:10:
  - SYT unit-dissolved: {unit: HO, receiving: KE, on: 2023-06-01, basis: QĐ 44}
  - CA target-result-reported: {target: cho, value: 37, as_of: 2023-06-15}
  - CA report-submitted: {kind: half-year, summary: Nửa năm đạt tiến độ, figures: {luot-kham: 2300}}
  - print: [bao-cao-6-thang/CA]
  - DU report-submitted: {kind: half-year, summary: Bản nháp}
  - DU report-withdrawn: {kind: half-year, reason: Gửi nhầm bản nháp}
2023-07-11 08:20:
  - AN report-submitted: {kind: half-year, summary: Nửa năm khám lưu động}
    onbehalfof: EM
    document: BC 45/TTE
    stated: 2023-06-30
    label: report
  - EM record-disputed: {record: $hash report, reason: Đã gửi sớm hơn}
  - print: [bao-cao-6-thang/EM blank]
  - count: a dispute
  - SYT dispute-answered: {unit: EM, record: $hash report, outcome: rejected, reason: Sổ văn thư ghi đúng}
  - AN mid-year-review-held: {held_on: 2023-07-10, place: Phòng họp Ba, present: [AN, BA, CA, EM], reports: 2, document: $file review}
  - AN target-revised: {target: hai-long, value: 86, reason: Đang sửa nhà, noticed: [AN, BA, CA, DU, EM]}
2023-08-01 09:20:
  - AN inspection-planned: {inspection: kt-1, inspected: [CA, DU], lead: BA, members: [BA, EM], starts: 2023-08-09, place: Trụ sở hai đơn vị, contents: [Thực hiện giao ước, Lưu minh chứng]}
2023-08-14 10:20:
  - BA inspection-recorded:
      inspection: kt-1
      held_on: 2023-08-10
      result: Cơ bản đúng tiến độ
      document: $file inspection
      shortcomings:
        - {shortcoming: hc-1, of: CA, found: Hồ sơ lộn xộn, recommended: Xếp lại hồ sơ, until: 2023-09-15}
        - {shortcoming: hc-2, of: DU, found: Thiếu sổ trực, recommended: Lập sổ trực, until: 2023-09-22}
2023-09-05 11:20:
  - CA shortcoming-mended: {inspection: kt-1, shortcoming: hc-1, done: Đã xếp theo bảng điểm}
  - CA example-reported: {example: dh-1, name_vi: Hẹn khám qua mạng, field: Cải cách, place: Khu A, who: Khoa Khám, done: Mở trang đặt lịch, result: Hết xếp hàng, figures: [{name_vi: lượt hẹn, value: 640}]}
  - AN example-followed: {example: dh-1, stage: recommended, note: Nên nhân rộng}
  - BA example-adopted: {example: dh-1, done: Dùng chung trang, result: Bớt đông buổi sáng, figures: [{name_vi: khoa áp dụng, value: 3}]}
2023-09-11 13:20:
  - CA commendation-proposed: {commendation: dx-1, kind: sudden, award: bang-khen, who: division, name_vi: Đội cấp cứu, reason: Cứu 12 người trong lũ}
  - BA commendation-proposed: {commendation: dx-2, kind: thematic, award: giay-khen, who: individual, name_vi: Điều dưỡng trưởng, reason: Vận động hiến máu}
  - DU commendation-proposed: {commendation: dx-3, kind: thematic, award: bang-khen, who: unit, name_vi: Trung tâm Du, reason: Dập dịch sởi}
  - EM commendation-proposed: {commendation: dx-4, kind: sudden, award: giay-khen, who: unit, name_vi: Trung tâm Em, reason: Trực bão}
  - print: [quyet-dinh-dot-xuat/dx-2]
  - count: four commendations
2023-09-20 14:20:
  - SYT commendation-decided: {unit: CA, commendation: dx-1, name_vi: Đội cấp cứu, award: bang-khen, decision: 46/QĐ-UBND, decided_on: 2023-09-18, reward: 5400000}
  - SYT commendation-decided: {unit: BA, commendation: dx-2, name_vi: Điều dưỡng trưởng, award: giay-khen, decision: 47/QĐ-SYT, decided_on: 2023-09-19, reward: 540000}
  - SYT commendation-decided: {unit: DU, commendation: dx-3, name_vi: Trung tâm Du, award: giay-khen, decision: 48/QĐ-SYT, decided_on: 2023-09-15, reward: 1080000}
  - SYT commendation-refused: {unit: EM, commendation: dx-4, reason: Việc thường xuyên}
2023-10-09 15:20:
  - SYT commendation-revoked: {unit: DU, commendation: dx-3, decision: 49/QĐ-SYT, decided_on: 2023-10-06, reason: Khai sai số ca}
  - SYT unit-renamed: {unit: CA, name_vi: Bệnh viện Ca Mới, short_vi: BV Ca Mới, valid_from: 2023-10-15, basis: QĐ 50, kind_vi: Bệnh viện vùng}
  - SYT unit-suspended: {unit: GO, reason: Đang thanh tra, basis: QĐ 51}

# Scores. AN and BA tie, DU is exempt from a criterion, and GO has no scores.
2023-10-23 08:30:
  - door evidence-stored: {unit: CA, evidence: &evidence {sha256: $file evidence, bytes: 2457, name: ee8250fb76e0.pdf, criterion: 1.1}, signatures: [intact]}
  - door evidence-checked: {unit: CA, sha256: $file evidence, signatures: [{validity: valid, trust: unverified, changes: none}]}
  - CA target-result-reported: {target: cho, value: 26, as_of: 2023-10-20, note: Đo tại quầy}
  - CA target-result-reported: {target: luot-kham, value: 4700, as_of: 2023-10-19}
  - CA target-result-reported: {target: hai-long, value: 87, as_of: 2023-10-18}
  - BA target-result-reported: {target: cho, value: 34, as_of: 2023-10-17}
  - BA target-result-reported: {target: hai-long, value: 86, as_of: 2023-10-16}
  - CA target-result-reported: {target: chuan, value: 1, as_of: 2023-10-13}
  - DU target-result-reported: {target: chuan, value: 0, as_of: 2023-10-12}
  - CA report-submitted: {kind: yearly, summary: Cả năm vượt kế hoạch, figures: {luot-kham: 4650}, evidence: [*evidence]}
  - AN report-submitted: {kind: yearly, summary: Đã mở khoa mới}
2023-10-25 09:30:
  - BA report-submitted: {kind: yearly, summary: Có tên một người bệnh}
    label: personal
  - EM report-submitted: {kind: yearly, summary: Đã khám ở chín xã}
2023-10-27 10:30:
  - DU report-submitted: {kind: yearly, summary: Không có dịch lớn}
  - AN score-sheet-submitted: {rulebook: 1, marks: [{criterion: 1.1, points: 38}, {criterion: 1.2, points: 23, value: 184}, {criterion: 2, points: 17}, {criterion: 3, points: 15}]}
  - BA score-sheet-submitted: {rulebook: 1, marks: [{criterion: 1.1, points: 37}, {criterion: 1.2, points: 22, value: 176}, {criterion: 2, points: 18}, {criterion: 3, points: 15}]}
  - CA score-sheet-submitted: {rulebook: 1, marks: [{criterion: 1.1, points: 39.5, note: Sổ khám năm, evidence: [$file evidence]}, {criterion: 1.2, points: 24, value: 192}, {criterion: 2, points: 19}, {criterion: 3, points: 15}]}
  - DU score-sheet-submitted: {rulebook: 1, marks: [{criterion: 1.1, points: 36}, {criterion: 1.2, points: 21, value: 168}, {criterion: 3, points: 14}]}
  - EM score-sheet-submitted: {rulebook: 1, marks: [{criterion: 1.1, points: 31}, {criterion: 1.2, points: 18.5, value: 148}, {criterion: 2, points: 16}, {criterion: 3, points: 15}]}
  - CA bonus-claimed: {adjustment: sang-kien, points: 6, reason: Ba sáng kiến}
  - DU bonus-claimed: {adjustment: sang-kien, points: 2, reason: Một sáng kiến}
2023-11-01 11:30:
  - AN cross-check-planned:
      teams: [{team: doan-1, lead: AN, members: [AN, BA], checks: [CA, DU, EM]}, {team: doan-2, lead: DU, members: [CA, DU, GO], checks: [AN, BA]}]
      starts: 2023-11-03
      ends: 2023-11-07
      place: Tại từng đơn vị
2023-11-06 13:30:
  - AN cross-check-recorded: {unit: CA, team: doan-1, findings: [{criterion: 1.1, points: 35.5, reason: Thiếu sổ tháng 5}, {criterion: 1.2, points: 23.5, value: 188, reason: Đếm trùng}]}
  - AN cross-check-recorded: {unit: DU, team: doan-1, findings: [{criterion: 1.1, points: 34, reason: Thiếu chữ ký}]}
  - AN cross-check-recorded: {unit: EM, team: doan-1, findings: []}
  - DU cross-check-recorded: {unit: AN, team: doan-2, findings: [{criterion: 2, points: 14.5, reason: Nằm ghép}]}
  - DU cross-check-recorded: {unit: BA, team: doan-2, findings: [{criterion: 2, points: 17.5, reason: Thiếu giường}]}
2023-11-08 14:30:
  - AN scores-agreed: {unit: EM, scores: [{criterion: 1.1, points: 29.5}]}
  - AN points-adjusted: {unit: CA, adjustment: sang-kien, kind: bonus, points: 4, reason: Công nhận hai sáng kiến}
  - AN points-adjusted: {unit: CA, adjustment: vang-hop, kind: minus, points: 1.5, reason: Vắng ba buổi}
  - AN points-adjusted: {unit: AN, adjustment: thuong-1, kind: bonus, points: 1, reason: Đăng cai hội thi}
  - BA bonus-approved: {unit: AN, adjustment: thuong-1, points: 1}
  - AN points-adjusted: {unit: BA, adjustment: tru-1, kind: minus, points: 3, reason: Nộp chậm}
  - AN cycle-event-withdrawn: {event: points-adjusted, item: {unit: BA, adjustment: tru-1}, reason: Trừ nhầm}
  - CA score-protested: {protest: kn-1, criterion: 1.1, claimed: 38.5, reason: Đã tìm thấy sổ}
  - CA adjustment-protested: {protest: kn-2, adjustment: vang-hop, claimed: 0.5, reason: Có xin phép}
  - read: [$api/board, $year]
2023-11-10 15:30:
  - AN protest-resolved: {unit: CA, protest: kn-1, outcome: upheld, points: 36.5, reason: Sổ hợp lệ một phần}
  - AN protest-resolved: {unit: CA, protest: kn-2, outcome: rejected, reason: Không có giấy phép}
  - BA scoring-closed: {}
    expect: STATE_FORBIDS
    label: refusal
  - AN points-adjusted: {unit: DU, adjustment: sang-kien, kind: bonus, points: 0, reason: Chưa được công nhận}
  - AN scoring-closed: {note: Tổ thư ký tổng hợp}
2023-11-14 16:30:
  - SYT cycle-event-withdrawn: {event: scoring-closed, item: {}, reason: Mở lại để sửa điểm}
  - AN classes-adopted: {basis: Quy chế 36a/QC-K1, classes: [{name_vi: Xuất sắc, least: 94}, {name_vi: Tốt, least: 86}, {name_vi: Khá, least: 61}]}
    correction: Chép sai mức điểm
  - AN score-corrected: {unit: EM, criterion: 2, points: 13, reason: Cộng nhầm, reference: BB 52}
  - AN scoring-closed: {note: Tổng hợp lại}
  - SYT quota-set: {title: co, quota: 2, basis: HD 53}
  - SYT deadline-extended: {deadline: cluster_report, last_day: 2023-11-29, reason: Hội nghị họp muộn, basis: CV 54}
  - AN conference-convened: {conference: tk, starts: "2023-11-21T07:45:00+07:00", place: Hội trường An, agenda: [Thông qua điểm, Bình xét, Bầu Khối trưởng]}
  - count: a convened conference
  - year: 2024
  - SYT cycle-opened: {basis: KH 55/KH-SYT}
  - year: 2023

# The conference, with a secret ballot, a paper ballot, a roll call, a show of hands and a title by consent
2023-11-21 08:00:
  - AN conference-opened: {conference: tk}
  - AN conference-adjourned: {conference: tk, reason: Mất điện, resumes: "2023-11-22T07:50:00+07:00"}
2023-11-22 08:05:
  - AN conference-opened: {conference: tk}
  - AN attendance-recorded: {conference: tk, present: [AN, BA, CA], remote: [DU, EM], absent: [GO]}
  - AN scores-accepted: {conference: tk, ranking: 2}
  - DU nomination-submitted: {about: co, nominee: CA, reason: Dẫn đầu về điểm}
  - CA nomination-submitted: {about: co, nominee: AN}
  - EM nomination-submitted: {about: bang-khen, nominee: DU}
  - BA nomination-submitted: {about: chair, nominee: CA, for_year: 2024, reason: Đến lượt}
  - AN counting-board-elected: {conference: tk, members: [{member: tb, unit: BA, head: true}, {member: uv-1, unit: AN}, {member: uv-2, unit: EM}]}
  - AN election-drafted:
      ballot: kin
      conference: tk
      about: co
      nominees: [CA, BA, AN]
      uuid: ggCjrWVXQTbBg6
      form: list
      trustees: [{threshold: 1, holders: [{source: /authorities/SYT, office: van-phong}, {source: /authorities/SYT, office: thanh-tra}]}, {threshold: 1, holders: [{source: /units/DU, office: khoa-1}, {source: /units/EM, office: khoa-2}]}]
      min_ballots: 3
      decrypt_hours: 48
      complaint_days: 30
  - SYT trustee-committed: {ballot: kin, owner: 1}
  - SYT trustee-committed: {ballot: kin, owner: 2}
  - DU trustee-committed: {ballot: kin, owner: 3}
  - EM trustee-committed: {ballot: kin, owner: 4}
  - SYT trustee-published: {ballot: kin, owner: 1}
  - SYT trustee-published: {ballot: kin, owner: 2}
  - DU trustee-published: {ballot: kin, owner: 3}
  - EM trustee-published: {ballot: kin, owner: 4}
  - SYT trustee-shares-sealed: {ballot: kin, owner: 1}
  - SYT trustee-shares-sealed: {ballot: kin, owner: 2}
  - DU trustee-shares-sealed: {ballot: kin, owner: 3}
  - EM trustee-shares-sealed: {ballot: kin, owner: 4}
  - SYT trustee-key-confirmed: {ballot: kin, owner: 1}
  - SYT trustee-key-confirmed: {ballot: kin, owner: 2}
  - DU trustee-key-confirmed: {ballot: kin, owner: 3}
  - EM trustee-key-confirmed: {ballot: kin, owner: 4}
  - SYT trustee-drill-passed: {ballot: kin, owner: 1}
  - SYT trustee-drill-passed: {ballot: kin, owner: 2}
  - DU trustee-drill-passed: {ballot: kin, owner: 3}
  - EM trustee-drill-passed: {ballot: kin, owner: 4}
  - AN credential-registered: {ballot: kin}
  - BA credential-registered: {ballot: kin}
  - CA credential-registered: {ballot: kin}
  - DU credential-registered: {ballot: kin}
  - EM credential-registered: {ballot: kin}
  - read: [$year/bo-phieu]
2023-11-22 09:00:
  - AN ballot-opened: {ballot: kin, conference: tk, about: co, mode: secret, nominees: [CA, BA, AN], closes: "2023-11-22T09:15:00+07:00"}
  - AN secret-vote-cast: {ballot: kin, marks: {BA: yes}}
    label: replaced
  - AN secret-vote-cast: {ballot: kin, marks: {CA: yes, AN: yes}}
  - BA secret-vote-cast: {ballot: kin, marks: {CA: yes, BA: yes}}
  - CA secret-vote-cast: {ballot: kin, marks: {CA: yes, AN: yes}}
  - DU secret-vote-cast: {ballot: kin, marks: {CA: yes, AN: yes}}
2023-11-22 09:20:
  - SYT clock-advanced: {to: "2023-11-22T09:20:00+07:00"}
  - SYT partially-decrypted: {ballot: kin, owner: 1}
  - EM partially-decrypted: {ballot: kin, owner: 4}
  - BA tracker-checked: {ballot: kin}
  - AN ballot-opened: {ballot: huy, conference: tk, about: bang-khen, mode: paper, nominees: [BA, DU]}
  - AN ballot-voided: {ballot: huy, reason: Phiếu in thiếu tên}
  - AN ballot-opened: {ballot: giay, conference: tk, about: bang-khen, mode: paper, nominees: [BA, DU, EM]}
  - BA slips-issued: {ballot: giay, prepared: 12, issued_to: [AN, BA, CA, DU, EM], unused: 7}
  - BA box-sealed: {ballot: giay}
  - BA box-opened: {ballot: giay}
  - AN written-opinion-received: {ballot: giay, member: GO, document: $file late, marks: {BA: no, DU: no, EM: yes}}
  - BA count-recorded: {ballot: giay, count: 1, counters: [tb], issued: 5, returned: 4, valid: 4, marks: {BA: {yes: 4, no: 0, none: 0}, DU: {yes: 3, no: 1, none: 0}, EM: {yes: 1, no: 2, none: 1}}}
  - EM count-disputed: {ballot: giay, count: 1, member: uv-2, reason: Một phiếu không rõ}
  - AN count-recorded: {ballot: giay, count: 2, replaces: 1, counters: [uv-1], issued: 5, returned: 4, valid: 3, invalid: {unclear: 1}, marks: &recount {BA: {yes: 3, no: 0, none: 0}, DU: {yes: 2, no: 1, none: 0}, EM: {yes: 0, no: 2, none: 1}}}
  - EM count-recorded: {ballot: giay, count: 3, counters: [uv-2], issued: 5, returned: 4, valid: 3, invalid: {unclear: 1}, marks: *recount}
  - BA count-signed: {ballot: giay, count: 2, member: tb}
  - AN count-signed: {ballot: giay, count: 2, member: uv-1}
  - AN title-agreed: {conference: tk, ballot: thong-nhat, title: giay-khen, units: [EM]}
2023-11-22 10:00:
  - AN ballot-opened: {ballot: ghi-ten, conference: tk, about: chair, mode: roll-call, nominees: [CA, DU], for_year: 2024, closes: "2023-11-22T10:12:00+07:00"}
  - AN vote-cast: {ballot: ghi-ten, marks: {CA: yes, DU: no}}
  - BA vote-cast: {ballot: ghi-ten, marks: {CA: yes, DU: no}}
  - BA vote-corrected: {ballot: ghi-ten, marks: {CA: no, DU: yes}, reason: Bấm nhầm dòng}
  - AN ballot-extended: {ballot: ghi-ten, closes: "2023-11-22T10:18:00+07:00", reason: Mạng chậm}
  - AN written-opinion-received: {ballot: ghi-ten, member: GO, document: $file opinion, marks: {CA: yes, DU: no}}
  - read: [$api/ballots/ghi-ten]
  - CA vote-cast: {ballot: ghi-ten, marks: {CA: yes, DU: none}}
  - DU vote-cast: {ballot: ghi-ten, marks: {CA: yes, DU: no}}
2023-11-22 10:30:
  - AN ballot-opened: {ballot: gio-tay, conference: tk, about: deputy, mode: roll-call, nominees: [DU], for_year: 2024, closes: "2023-11-22T10:44:00+07:00"}
  - AN hands-recorded: {ballot: gio-tay, voters: [AN, BA, CA], yes: {DU: [AN, CA]}, no: {DU: [BA]}}
  - DU vote-cast: {ballot: gio-tay, marks: {DU: yes}}
  - EM vote-cast: {ballot: gio-tay, marks: {DU: no}}
  - AN attendance-recorded: {conference: tk, present: [AN, BA, CA], remote: [DU], absent: [EM, GO]}
  - AN roll-call-closed: {ballot: gio-tay}
2023-11-22 11:00:
  - AN ranking-approved: {conference: tk, ranking: 2}
  - AN unit-classed: {unit: DU, unit_class: Tốt, reason: Có công chống dịch}
  - BA conference-taken-over: {conference: tk, chair_absent: Khối trưởng đi cấp cứu}
  - BA proceedings-recorded: {conference: tk, discussion: Cần thêm tiêu chí dự phòng., conclusions: Sửa bảng điểm năm sau.}
  - BA minutes-issued: {conference: tk, document: $file minutes, divergences: [{title: co, proposed: AN, passed_over: BA}]}
  - BA conference-closed: {conference: tk}
  - print: [quyet-dinh/co]

# Dossiers and decisions
2023-11-28 08:40:
  - AN cluster-report-submitted: {ranking: 2, document: $file submission}
  - CA state-title-proposed: {title: co-cp, basis: TTr 56}
2023-11-30 09:40:
  - CA dossier-submitted: {titles: [co], documents: [{kind: to-trinh, name: Tờ trình Ca, sha256: $file ca}]}
  - AN dossier-submitted: {titles: [co], documents: [{kind: to-trinh, name: Tờ trình An, sha256: $file an}]}
  - BA dossier-submitted: {titles: [bang-khen], documents: [{kind: to-trinh, name: Tờ trình Ba, sha256: $file ba}]}
  - DU dossier-submitted: {titles: [bang-khen], documents: [{kind: to-trinh, name: Tờ trình Du, sha256: $file du}]}
  - EM dossier-submitted: {titles: [giay-khen], documents: [{kind: to-trinh, name: Tờ trình Em, sha256: $file em}]}
2023-12-07 10:40:
  - SYT dossier-received: {unit: CA, postmark: 2023-12-01, received_on: 2023-12-06}
  - SYT dossier-received: {unit: AN, postmark: 2023-12-02, received_on: 2023-12-04}
  - SYT dossier-received: {unit: BA, postmark: 2023-12-03, received_on: 2023-12-05}
  - SYT dossier-received: {unit: DU, postmark: 2023-12-04, received_on: 2023-12-07}
  - count: four of five dossiers received
2023-12-08 11:40:
  - SYT dossier-received: {unit: EM, postmark: 2023-11-30, received_on: 2023-12-08}
  - SYT dossier-returned: {unit: CA, missing: [Biên bản Hội đồng, Xác nhận thuế], reason: Hồ sơ chưa đủ}
  - read: [$api/dossiers]
  - count: one dossier returned
2023-12-14 13:40:
  - CA dossier-completed: {documents: [{kind: to-trinh, name: Tờ trình Ca bổ sung, sha256: $file completed}]}
  - SYT suspension-lifted: {unit: GO, reason: Không có vi phạm, basis: KL 57}
2023-12-27 14:40:
  - SYT dossier-appraised: {unit: CA, result: qualified}
  - SYT dossier-appraised: {unit: AN, result: qualified}
  - SYT dossier-appraised: {unit: BA, result: qualified}
  - SYT dossier-appraised: {unit: DU, result: not-qualified, reason: Báo cáo sơ sài}
  - SYT dossier-appraised: {unit: EM, result: qualified}
  - DU key-share-destroyed: {ballot: kin, owner: 3, statement: Đã xóa mảnh khóa}
  - CA honour-rules-set: {year: 2023, basis: QĐ 58/QĐ-BVC, titles: [{short: LĐTT, name_vi: Lao động tiên tiến, recipient: individual, kind: title, multiple: 0.3}], conditions: [{short: LĐTT, route: 1, kind: class, years: 1, minimum: good}], quotas: [], reward_step: 10000, year_kind: calendar}
    label: honours
  - CA honours-decided: {year: 2023, name_vi: Bệnh viện Ca Mới, decision: 59/QĐ-BVC, decided_on: 2023-12-26, rules: $digest honours, council_size: 9, counts: [{name_vi: Lao động tiên tiến, recipient: individual, granted: 14, paid: 11}], salary: 1800000, reward: 5940000, root: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA}
  - count: four dossiers qualified
  - print: [bien-ban-hoi-nghi/tk]
2024-01-04 15:40:
  - SYT council-voted: {title: co, held_on: 2023-12-29, present: 10, votes: {CA: 8, AN: 4}}
  - SYT council-voted: {title: co, held_on: 2024-01-02, present: 14, votes: {CA: 13, AN: 9}}
  - SYT council-voted: {title: bang-khen, held_on: 2024-01-03, present: 12, votes: {BA: 11}}
2024-01-12 08:50:
  - SYT award-decided: {unit: CA, award: co, decision: 60/QĐ-UBND, decided_on: 2024-01-08, reward: 14400000, document: $file decision}
  - SYT award-decided: {unit: AN, award: co, decision: 60/QĐ-UBND, decided_on: 2024-01-08, reward: 14400000}
  - SYT award-decided: {unit: BA, award: bang-khen, decision: 16/QĐ-UBND, decided_on: 2024-01-09, reward: 5400000}
  - SYT award-decided: {unit: BA, award: bang-khen, decision: 61/QĐ-UBND, decided_on: 2024-01-10, reward: 5400000}
    correction: Nhầm số và ngày
  - SYT award-refused: {unit: DU, title: bang-khen, reason: Hồ sơ không đạt}
  - count: four of five proposals answered
2024-01-17 09:50:
  - SYT result-notified: {units: [AN, BA, CA, DU], notified_on: 2024-01-16}
  - print: [thong-bao/ca-nam]
2024-02-06 10:50:
  - SYT award-downgraded: {unit: AN, award: co, to: bang-khen, decision: 62/QĐ-UBND, decided_on: 2024-02-01, reason: Khoa mới chưa hoạt động, reward: 5400000}
  - SYT award-revoked: {unit: BA, award: bang-khen, decision: 63/QĐ-UBND, decided_on: 2024-02-02, reason: Số liệu không đúng}
  - SYT text-withheld: {position: $position personal, reason: Có thông tin cá nhân}
  - SYT file-taken-down: {file: $file evidence, reason: Tệp có bệnh án}
  - SYT recording-ended: {recorder: AN, units: [EM], reason: Đơn vị tự nhập}
  - SYT cycle-closed: {reason: Đã xong năm}
  - print:
      - ke-hoach/ca-nam
      - dang-ky/CA
      - dang-ky/EM
      - giao-uoc/ca-nam
      - bao-cao-6-thang/BA blank
      - bao-cao-6-thang/CA blank
      - ke-hoach-kiem-tra-phong-trao/kt-1
      - bien-ban-kiem-tra-phong-trao/kt-1
      - bao-cao-nam/CA
      - tu-cham-diem/CA
      - tu-cham-diem/DU
      - ke-hoach-kiem-tra/ca-nam
      - bien-ban-kiem-tra/CA
      - bien-ban-kiem-tra/DU
      - xep-hang/ca-nam
      - bao-cao-tong-ket/ca-nam
      - giay-moi/tk
      - phieu-bau/co
      - phieu-bau/bang-khen
      - bien-ban-kiem-phieu/kin
      - bien-ban-kiem-phieu/huy
      - bien-ban-kiem-phieu/giay
      - bien-ban-kiem-phieu/ghi-ten
      - bien-ban-kiem-phieu/gio-tay
      - to-trinh/ca-nam
      - bao-cao-thanh-tich/CA
      - bien-ban-hoi-dong/CA
      - bo-sung-ho-so/CA
      - thong-bao/ca-nam
      - quyet-dinh/co
      - to-trinh-dot-xuat/dx-1
      - to-trinh-dot-xuat/dx-2
      - quyet-dinh-dot-xuat/dx-1
  - read:
      - $api
      - $api/awards
      - $api/ballots
      - $api/ballots/giay
      - $api/ballots/giay/minutes
      - $api/ballots/kin/election
      - $api/ballots/kin/key-generation
      - $api/ballots/kin/tracker?starts=$tracker replaced
      - $api/ballots/kin/trackers
      - $api/board
      - $api/classes
      - $api/commendations
      - $api/conferences
      - $api/dossiers
      - $api/eligibility
      - $api/evidence/CA
      - $api/examples
      - $api/inspections
      - $api/milestones
      - $api/nominations
      - $api/officers
      - $api/pledge
      - $api/ranking
      - $api/records
      - $api/rulebook
      - $api/scores/CA
      - $api/scores/DU
      - $api/units/CA/reports
      - /v1/corrections?subject=SYT/K1/2023
      - /v1/outcome?cycle=SYT/K1/2023
      - $year
      - $year/don-vi/CA
      - $year/in-bang-khen.docx
      - $year/xep-hang
      - $year/van-ban/giay-moi/tk.docx

# The second year, with a tie that the conference decides
2024-02-20 11:50:
  - year: 2024
  - print: [cong-nhan/ca-nam]
  - SYT officer-recognised: {office: chair, unit: CA, decision: 65/QĐ-SYT, decided_on: 2024-02-15}
  - count: a closed year and a recognised chair
  - SYT recognition-refused: {office: deputy, unit: DU, reason: Sắp tổ chức lại, decided_on: 2024-02-16}
  - SYT recording-office-named: {name_vi: Bệnh viện Ca Mới, unit: CA, parent: UBND tỉnh Hải Vân, place: Hải Vân, symbol: KTĐ, authority_symbol: SYT}
  - SYT key-registered: {kid: SYT/2, owner: /authorities/SYT, alg: EdDSA, spki: $spki SYT/2, proof: $proof SYT/2}
  - SYT award-imported: {unit: CA, year: 2023, reference: co, title_vi: Cờ của UBND tỉnh, decision: QĐ số 60, basis: Trùng với sổ, year_kind: calendar}
  - SYT key-office-named: {kid: SYT/2, unit: BA}
  - SYT recording-granted: {recorder: SYT, units: [AN, BA, CA, DU, EM, GO], basis: QĐ 66}
  - CA rulebook-adopted:
      version: 1
      adopted_on: 2024-02-19
      basis: Quy chế 67/QC-K1
      scoring: {total: 200, step: 1, bonus_cap: 6, criteria: [{code: 1, group: 1, name_vi: Nhiệm vụ, maximum: 200}]}
      ties: [{by: conference}]
      voting: *voting
      requirements: {registration: false, pledge: false}
      by_hands: [co]
2024-11-12 13:50:
  - CA target-result-reported: {target: luot-kham, value: 5100, as_of: 2024-11-01}
  - BA target-result-reported: {target: luot-kham, value: 3200, as_of: 2024-11-02}
  - BA target-result-reported: {target: hai-long, value: 79, as_of: 2024-11-03}
  - CA scores-agreed: {unit: AN, scores: [{criterion: 1, points: 190}]}
  - CA scores-agreed: {unit: BA, scores: [{criterion: 1, points: 184}]}
  - CA points-adjusted: {unit: BA, adjustment: thuong-1, kind: bonus, points: 9, reason: Ghép tạng}
  - CA scores-agreed: {unit: CA, scores: [{criterion: 1, points: 177}]}
  - CA scores-agreed: {unit: DU, scores: [{criterion: 1, points: 171}]}
  - CA scoring-closed: {}
2024-11-20 15:05:
  - GO pledge-signed: {version: 1, signer_role: Giám đốc}
2024-11-25 14:50:
  - door evidence-stored: {unit: CA, evidence: {sha256: $file paper-minutes, bytes: 3568, name: 44524b1fbd04.pdf}}
  - SYT conference-convened: {conference: hn, starts: "2024-11-19T14:00:00+07:00", place: Hội trường Ca, agenda: [Tổng kết]}
    <<: &minutes {onbehalfof: CA, document: $file paper-minutes, stated: 2024-11-19}
  - SYT conference-opened: {conference: hn}
    <<: *minutes
  - SYT attendance-recorded: {conference: hn, present: [AN, BA, CA, DU, EM, GO]}
    <<: *minutes
  - SYT scores-accepted: {conference: hn, ranking: 1}
    <<: *minutes
  - SYT vote-recorded: {ballot: vong-1, conference: hn, about: co, method: hands, issued: 6, returned: 6, valid: 6, marks: {AN: {yes: 3}, BA: {yes: 3}}}
    <<: *minutes
  - SYT vote-recorded: {ballot: vong-2, previous: vong-1, conference: hn, about: co, method: hands, issued: 6, returned: 6, valid: 6, marks: {AN: {yes: 3}, BA: {yes: 3}}}
    <<: *minutes
  - SYT tie-decided: {ballot: vong-2, conference: hn, chosen: [BA], reason: Chưa từng nhận cờ}
    <<: *minutes
  - SYT vote-recorded: {ballot: nham, conference: hn, about: bang-khen, method: paper, issued: 6, returned: 6, valid: 6, marks: {DU: {yes: 5, no: 1, none: 0}}, record: Số 68/BB-KP}
    <<: *minutes
  - SYT ranking-approved: {conference: hn, ranking: 1}
    <<: *minutes
2024-11-27 15:50:
  - SYT ballot-event-withdrawn: {event: ballot-opened, item: {ballot: nham}, reason: Chép nhầm biên bản}
  - SYT vote-recorded: {ballot: dung, conference: hn, about: bang-khen, method: paper, issued: 6, returned: 5, valid: 4, invalid: {blank: 1}, marks: {AN: {yes: 4, no: 0, none: 0}, CA: {yes: 3, no: 1, none: 0}, DU: {yes: 1, no: 3, none: 0}}, record: Số 69/BB-KP, document: $file count}
    <<: *minutes
  - SYT conference-closed: {conference: hn}
    <<: *minutes
  - SYT conference-convened: {conference: hn, starts: "2024-11-20T14:00:00+07:00", place: Hội trường Ca, agenda: [Tổng kết]}
    <<: *minutes
    correction: Nhầm ngày họp
  - SYT conference-opened: {conference: hn}
    <<: *minutes
    stated: 2024-11-20
    correction: Nhầm ngày họp
2024-12-02 16:50:
  - SYT typing-error-stated: {original: QĐ 15, values: [{label: Tên đơn vị, before: Trung tâm Em, after: Trung tâm Êm}]}
  - SYT unit-registered: {unit: EM, name_vi: Trung tâm Êm, short_vi: TT Êm, kind: other, province: HV, valid_from: 2005-05-15, basis: QĐ 15}
    correction: Gõ thiếu dấu
  - SYT typing-error-confirmed: {filed_originals_right: true}
  - print: [giao-uoc/ca-nam, bao-cao-nam/CA, bien-ban-kiem-phieu/vong-2, bien-ban-kiem-phieu/dung, bien-ban-hoi-nghi/hn blank, bao-cao-thanh-tich/CA blank, bao-cao-thanh-tich/AN blank, quyet-dinh/bang-khen blank]

# The authority's review outdates the results.
2024-12-09 07:30:
  - SYT score-reviewed: {unit: CA, criterion: 1, points: 168, reason: Số liệu chưa xác nhận, basis: TB 70}
  - SYT points-deducted: {unit: BA, deduction: td-1, points: 2, reason: Không phát động, basis: TB 71}
  - SYT attendance-recorded: {conference: hn, present: [AN, BA, CA, DU, EM], absent: [GO]}
    onbehalfof: CA
    document: $file paper-minutes
    stated: 2024-11-20
    correction: Một đơn vị vắng
  - SYT unit-registered: {unit: LA, name_vi: Trạm Y tế La, short_vi: Trạm La, kind: other, province: HV, valid_from: 2024-12-03, basis: QĐ 72}
  - SYT unit-registered: {unit: MO, name_vi: Trạm Y tế Mơ, short_vi: Trạm Mơ, kind: other, province: HV, valid_from: 2024-12-04, basis: QĐ 73}
  - SYT unit-split: {unit: KE, into: [LA, MO], continues: false, on: 2024-12-05, basis: QĐ 74}
  - SYT unit-merged: {units: [LA], into: MO, on: 2024-12-06, basis: QĐ 75}
  - CA personal-data-erased: {commitment: $file delegate, ground: retention-over, basis: QĐ 76}
  - SYT key-revoked: {kid: EM/1, reason: Mất máy tính, suspect_from: 2023-10-26, heads: $heads EM/1}
  - GO key-rotated: {kid: GO/1, new_kid: GO/2, alg: EdDSA, spki: $spki GO/2, proof: $proof GO/2, heads: $heads GO/1}
  - print: [xep-hang/ca-nam, dinh-chinh-bien-ban/hn, to-trinh/ca-nam, bao-cao-tong-ket/ca-nam]
  - read: [$api/outdated, $api/ranking, $api/pledge, $api/officers, $api/awards, $api/conferences, $api/ballots/vong-2, $api/scores/BA, $year]

# The first year and the registry, as they stand at the end
2024-12-10 08:00:
  - year: 2023
  - read:
      - $api/outdated
      - /v1/archive
      - /v1/checks
      - /v1/clusters
      - /v1/clusters/SYT/K1/officers
      - /v1/cycles
      - /v1/entries
      - /v1/entries/$position report
      - /v1/feed?type=report-submitted&unit=EM
      - /v1/fingerprints
      - /v1/key-leak?kid=EM/1&since=2023-10-26
      - /v1/keys
      - /v1/parked
      - /v1/proofs/$position report
      - /v1/receipt?hash=$hash report
      - /v1/refused
      - /v1/refused/$position refusal
      - /v1/timeline?unit=EM&most=5
      - /v1/timeline/$position report
      - /v1/timeline?unit=EM&type=thidua.ballots.proposal-recorded.v1
      - /v1/typing-errors?subject=SYT/K1/2024
      - /v1/units
      - /v1/units/CA
      - /v1/units/HO
      - /don-vi/CA
      - /thong-ke
      - /tim?q="đội cấp cứu"
      - /cum/SYT/K1
  - print: [quyet-dinh/giay-khen blank, quyet-dinh/giay-khen]

# The last year of the pledge, whose sum of three years is exactly on target
2025-03-03 08:00:
  - year: 2025
  - SYT regulation-issued: {year: 2025, basis: QĐ 80/QĐ-SYT, deadlines: {}, titles: *titles, working_days: *days, council: *council, acting: outgoing, suspended: considered, reward_step: 1000}
  - SYT cycle-opened: {basis: KH 81/KH-SYT}
  - CA target-revised: {target: luot-kham, value: 12500, reason: Thêm phòng khám, noticed: [AN, BA, CA, DU, EM, GO]}
  - CA target-result-reported: {target: luot-kham, value: 2700, as_of: 2025-03-01}
  - BA target-result-reported: {target: luot-kham, value: 1900, as_of: 2025-03-02}
  - print: [bao-cao-nam/BA blank]
  - read: [$api/pledge]

# The flag passes on, in a year without a calendar.
2025-04-21 08:00:
  - year: 2024
  - CA ranking-approved: {ranking: 3}
  - BA dossier-submitted: {titles: [co], documents: [{kind: to-trinh, name: Tờ trình cờ, sha256: $file flag}]}
  - SYT dossier-received: {unit: BA, postmark: 2025-04-21, received_on: 2025-04-21}
2025-06-16 09:00:
  - SYT dossier-appraised: {unit: BA, result: qualified}
  - SYT council-voted: {title: co, held_on: 2025-06-16, present: 11, votes: {BA: 10}}
  - SYT award-decided: {unit: BA, award: co, decision: 82/QĐ-UBND, decided_on: 2025-06-16, reward: 18800000}

# A cluster of schools. It has several of everything, values on their limits, and the other side of each choice.
2025-08-20 08:00:
  - {year: 2025, cluster: K2}
  - SYT cluster-formed: {cluster: K2, name_vi: Cụm các trường y, valid_from: 2025-08-05, basis: QĐ 90}
  - SYT cluster-organised:
      cluster: K2
      year: 2025
      basis: QĐ 91
      organisation: {chair_vi: Trưởng cụm, head_vi: Hiệu trưởng, deputies: 2, first_month: 9, year_vi: học, by_consent: [giay-khen, khen-cum], periods: [{code: ky-1, name_vi: Đợt I, last_month: 10, days: 5}, {code: ky-2, name_vi: Đợt II, last_month: 11, days: 4}]}
  - SYT calendar-published: {year: 2026, holidays: [2026-06-24], worked: [2026-06-27, 2026-07-04]}
  - SYT regulation-issued: &schools
      year: 2025
      group: truong
      clusters: [K2]
      basis: QĐ 92/QĐ-SYT
      deadlines:
        registration: {date: 2025-09-15, kind: at-latest}
        pledge_sent: {date: 2025-09-20, kind: before}
        yearly_report: {date: 2026-05-12, kind: at-latest}
        cluster_report: {date: 2026-06-12, kind: at-latest}
        dossier: {date: 2026-06-18, kind: at-latest}
      titles:
        - {code: co, name_vi: Cờ thi đua của Bộ, name_en: Ministry flag, kind: title, multiple: 7, quota: 3, authority_vi: Bộ trưởng Bộ Y tế}
        - {code: bang-khen, name_vi: Bằng khen của Bộ, name_en: Ministry certificate, kind: commendation, multiple: 1.1, factor: 2, authority_vi: Bộ trưởng Bộ Y tế}
        - {code: giay-khen, name_vi: Giấy khen của Sở, name_en: Letter, kind: commendation, multiple: 0.4, factor: 2, council: false}
        - {code: khen-cum, name_vi: Giấy khen của Cụm, name_en: Cluster letter, kind: commendation, multiple: 0, council: false, authority_vi: Cụm thi đua}
      working_days: {return_within: 2, complete_within: 3, appraise_within: 6, decide_within: 4, notify_within: 5}
      council: *council
      acting: elected
      suspended: considered
      reward_step: 1000
      late: record
      agreed_scores: true
  - SYT dossier-requirements-set: {year: 2025, basis: QĐ 93, papers: [{kind: to-trinh, name_vi: Tờ trình}, {kind: bao-cao, name_vi: Báo cáo thành tích, titles: [co]}]}
  - SYT base-salary-set: {amount: 2530000, valid_from: 2026-07-01, basis: NĐ 94}
  - SYT unit-registered: {unit: NA, name_vi: Trường Y Na, short_vi: Trường Na, kind: other, province: HV, valid_from: 2011-01-02, basis: QĐ 101}
  - SYT unit-registered: {unit: OC, name_vi: Trường Y Ốc, short_vi: Trường Ốc, kind: other, province: HV, valid_from: 2012-02-03, basis: QĐ 102}
  - SYT unit-registered: {unit: PH, name_vi: Trường Y Phú, short_vi: Trường Phú, kind: other, province: HV, valid_from: 2013-03-04, basis: QĐ 103}
  - SYT unit-registered: {unit: QU, name_vi: Trường Y Quế, short_vi: Trường Quế, kind: other, province: HV, valid_from: 2014-04-05, basis: QĐ 104}
  - SYT unit-registered: {unit: RI, name_vi: Trường Y Ri, short_vi: Trường Ri, kind: other, province: HV, valid_from: 2015-05-06, basis: QĐ 105}
  - SYT unit-registered: {unit: SA, name_vi: Trường Y Sa, short_vi: Trường Sa, kind: other, province: HV, valid_from: 2016-06-07, basis: QĐ 106}
  - SYT unit-registered: {unit: TU, name_vi: Trường Y Tú, short_vi: Trường Tú, kind: other, province: HV, valid_from: 2017-07-08, basis: QĐ 107}
  - SYT unit-registered: {unit: VI, name_vi: Trường Y Vi, short_vi: Trường Vi, kind: other, province: HV, valid_from: 2018-08-09, basis: QĐ 108}
  - SYT membership-started: {cluster: K2, unit: PH, valid_from: 2025-08-11, basis: QĐ 111}
  - SYT membership-started: {cluster: K2, unit: NA, valid_from: 2025-08-12, basis: QĐ 112}
  - SYT membership-started: {cluster: K2, unit: OC, valid_from: 2025-08-13, basis: QĐ 113}
  - SYT membership-started: {cluster: K2, unit: QU, valid_from: 2025-08-14, basis: QĐ 114}
  - SYT membership-started: {cluster: K2, unit: RI, valid_from: 2025-08-15, basis: QĐ 115}
  - SYT membership-started: {cluster: K2, unit: SA, valid_from: 2025-08-16, basis: QĐ 116}
  - SYT membership-started: {cluster: K2, unit: TU, valid_from: 2025-08-17, basis: QĐ 117}
  - SYT key-registered: {kid: NA/1, owner: /units/NA, alg: EdDSA, spki: $spki NA/1, proof: $proof NA/1}
  - SYT key-registered: {kid: OC/1, owner: /units/OC, alg: EdDSA, spki: $spki OC/1, proof: $proof OC/1}
  - SYT key-registered: {kid: PH/1, owner: /units/PH, alg: EdDSA, spki: $spki PH/1, proof: $proof PH/1}
  - SYT key-registered: {kid: QU/1, owner: /units/QU, alg: EdDSA, spki: $spki QU/1, proof: $proof QU/1}
  - SYT key-registered: {kid: RI/1, owner: /units/RI, alg: EdDSA, spki: $spki RI/1, proof: $proof RI/1}
  - SYT award-imported: {unit: OC, year: 2019, reference: a, title_vi: Cờ của Công đoàn, basis: Sổ trường, year_kind: school-by-start}
  - SYT award-imported: {unit: OC, year: 2025, reference: b, title_vi: Giấy khen của Sở, basis: Sổ trường}
  - SYT award-imported: {unit: OC, year: 2020, reference: c, title_vi: Cờ của Đoàn, decision: 95/QĐ, decided_on: 2021-07-09, basis: Sổ trường}
  - SYT recording-office-named: {name_vi: Trường Y Phú, unit: PH, parent: Đại học Vùng, place: Phố Phú, symbol: CTY}
2025-09-08 09:00:
  - SYT cycle-opened: {basis: KH 120}
  - SYT officer-carried-over: {office: chair, unit: NA, elected_on: 2025-08-25, basis: BB 121}
  - SYT officer-carried-over: {office: deputy, unit: OC, elected_on: 2025-08-26, basis: BB 122}
  - SYT officer-carried-over: {office: deputy, unit: PH, elected_on: 2025-08-27, basis: BB 123}
  - SYT recording-granted: {recorder: NA, units: [QU, SA], basis: QĐ 124}
  - SYT recording-granted: {recorder: SYT, units: [RI, TU], basis: QĐ 125}
  - NA rulebook-adopted: &first-rulebook
      version: 1
      adopted_on: 2025-09-04
      basis: Quy chế 126/QC-K2
      scoring: {total: 50, step: 1, criteria: [{code: 1, group: 1, name_vi: Nhiệm vụ chung, maximum: 50}]}
      ties: [{by: bonus}, {by: conference}]
      voting:
        quorum: {num: 1, den: 2}
        self_vote: true
        written_opinions: true
        suspended_vote: true
        questions:
          - {about: co, form: agree, threshold: {num: 1, den: 2}, base: valid, rounds: 1}
          - {about: bang-khen, form: agree, threshold: {num: 1, den: 3}, base: present, places: 2}
          - {about: chair, form: choose, threshold: {num: 1, den: 3}, base: members, places: 1}
          - {about: deputy, form: agree, threshold: {num: 1, den: 4}, base: members, places: 2}
      requirements: {registration: false, pledge: false}
      by_hands: [chair, deputy]
  - NA movement-launched: {theme: Dạy tốt, contents: [Đổi mới bài giảng]}
  - print: [cong-nhan/ca-nam, ke-hoach/ca-nam]
2025-09-15 10:00:
  - OC participation-registered: {aims: [{title: co}]}
  - NA pledge-drafted: {version: 1, theme: Bản đầu, text: Sẽ sửa., targets: [{target: ct-1, name_vi: Tên cũ, measure: bài, value: 3, sense: at-least, of: [RI]}]}
  - RI pledge-signed: {version: 1, signer_role: Thư ký}
  - NA pledge-drafted:
      version: 2
      theme: Học đi đôi với hành
      text: "Dạy đủ giờ.\nThi nghiêm túc."
      targets:
        - {target: ct-1, name_vi: Đề tài, measure: đề tài, value: 12, sense: at-least}
        - {target: bo-hoc, name_vi: Bỏ học, measure: "%", value: 4.5, sense: at-most, of: [NA, OC, PH, QU]}
2025-09-17 11:00:
  - NA pledge-signed: {version: 2, signer_role: Hiệu trưởng}
  - OC pledge-signed: {version: 2, signer_role: Phó Hiệu trưởng}
  - PH pledge-signed: {version: 2, signer_role: Hiệu trưởng}
  - NA pledge-declined: {version: 2, reason: Chỉ tiêu quá cao}
    <<: {onbehalfof: QU, document: CV 148, stated: 2025-09-15, label: upheld}
  - SYT pledge-declined: {version: 2, reason: Chưa có hiệu trưởng}
    <<: {onbehalfof: RI, document: CV 149, stated: 2025-09-16, label: disputed}
  - NA pledge-signed: {version: 2, signer_role: Hiệu trưởng}
    <<: {onbehalfof: SA, document: CV 127, stated: 2025-09-16}
  - SYT pledge-signed: {version: 2, signer_role: Quyền Hiệu trưởng}
    <<: {onbehalfof: TU, document: CV 128, stated: 2025-09-17}
2025-09-23 13:00:
  - NA pledge-sent: {version: 2}
  - NA rulebook-adopted:
      <<: *first-rulebook
      version: 2
      adopted_on: 2025-09-22
      basis: Quy chế 129/QC-K2
      scoring:
        total: 80
        step: 0.25
        bonus_cap: 7
        capped: [1]
        criteria:
          - {code: 1, group: 1, name_vi: Đào tạo, maximum: 60}
          - {code: 1.1, group: 1, name_vi: Lý thuyết, maximum: 36}
          - {code: 1.2, group: 1, name_vi: Thực hành, maximum: 30}
          - {code: 2, group: 2, name_vi: Ký túc xá, maximum: 20, exempt: [QU]}
        bonus_items: [{code: giai, name_vi: Giải thưởng, points: 1.25, times: 4}]
  - NA classes-adopted: {basis: Quy chế 130, classes: [{name_vi: Loại A, least: 76}, {name_vi: Loại B, least: 65}]}
2025-12-04 14:00:
  - OC period-reported: {period: ky-2, summary: Đợt II đúng hạn, figures: {ct-1: 5, hoc-vien: 410}}
  - OC period-reported: {period: ky-1, summary: Đợt I gửi bù}
  - NA target-revised: {target: ct-1, value: 11, reason: Giảm kinh phí, noticed: &signers [NA, OC, PH, SA, TU]}
  - NA target-revised: {target: bo-hoc, value: 3.5, reason: Có học bổng, noticed: *signers}
  - NA inspection-planned: {inspection: kt-a, inspected: [OC], lead: QU, members: [QU, RI, SA], starts: 2026-05-14, place: Xưởng thực hành}
  - NA inspection-planned: {inspection: kt-b, inspected: [OC, RI], lead: PH, members: [NA, PH], starts: 2026-01-06, place: Thư viện, contents: [Sổ đầu bài]}
  - PH example-reported: {example: dh-a, name_vi: Thi trên máy, field: Khảo thí, place: Nhà B, who: Tổ Tin, done: Lập ngân hàng đề, result: Chấm nhanh.}
  - OC example-reported: {example: dh-b, name_vi: Phòng mô phỏng, field: Giảng dạy, place: Nhà C, who: Tổ Ngoại, done: Mua mô hình, result: Tay nghề tốt, figures: [{name_vi: mô hình, value: 17}, {name_vi: giờ tập, value: 1250}]}
  - NA example-followed: {example: dh-b, stage: noted, note: Đã đến xem}
  - NA example-followed: {example: dh-b, stage: supported, note: Cấp thêm vốn}
  - QU example-adopted: {example: dh-b, done: Mượn mô hình}
  - OC example-adopted: {example: dh-a, done: Dùng chung đề, result: Bớt in ấn}
  - OC commendation-proposed: {commendation: dx-a, kind: thematic, award: bang-khen, who: unit, name_vi: Trường Y Ốc, reason: Nhất hội giảng}
  - OC commendation-proposed: {commendation: dx-b, kind: sudden, award: khen-cum, who: division, name_vi: Đội xe Trường Y Ốc, reason: Chở hàng cứu trợ}
  - print: [bien-ban-kiem-tra-phong-trao/kt-a, quyet-dinh-dot-xuat/dx-b tien-thuong=0, tu-cham-diem/RI blank, dang-ky/OC]
2026-01-09 15:00:
  - PH inspection-recorded:
      inspection: kt-b
      held_on: 2026-01-07
      result: Còn thiếu sót
      shortcomings:
        - {shortcoming: hc-1, of: OC, found: Sách cũ, recommended: Mua sách, until: 2026-05-12}
        - {shortcoming: hc-2, of: OC, found: Thiếu đèn, recommended: Lắp đèn}
        - {shortcoming: hc-3, of: RI, found: Mái dột, recommended: Lợp lại, until: 2026-02-27}
  - OC shortcoming-mended: {inspection: kt-b, shortcoming: hc-2, done: Đã lắp sáu đèn}
  - SYT commendation-decided: {unit: OC, commendation: dx-a, name_vi: Trường Y Ốc, award: giay-khen, decision: 131/QĐ-SYT, decided_on: 2026-01-05, reward: 1872000}
  - PH commendation-proposed: {commendation: dx-c, kind: sudden, award: giay-khen, who: unit, name_vi: Trường Y Phú, reason: Chữa cháy}
  - SYT commendation-decided: {unit: PH, commendation: dx-c, name_vi: Trường Y Phú, award: giay-khen, decision: 150/QĐ-SYT, decided_on: 2026-01-09, reward: 1872000}
  - PH example-reported: {example: dh-c, name_vi: Vườn thuốc, field: Giảng dạy, place: Nhà B, who: Tổ Dược, done: Trồng cây, result: Đủ mẫu học}
  - NA conference-convened: {conference: hk, starts: "2026-01-09T15:30:00+07:00", place: Giảng đường Phú}
  - NA conference-opened: {conference: hk}
  - NA attendance-recorded: {conference: hk, present: [NA, OC, PH, QU, RI], absent: [SA, TU]}
  - NA conference-closed: {conference: hk}
  - print: [bien-ban-hoi-nghi/hk]
  - SYT membership-started: {cluster: K2, unit: VI, valid_from: 2026-05-12, basis: QĐ 132}
2026-05-12 08:00:
  - NA target-revised: {target: ct-1, value: 10, reason: Hoãn một đợt xét, noticed: *signers}
  - OC target-result-reported: {target: ct-1, value: 10, as_of: 2026-02-28}
  - OC target-result-reported: {target: bo-hoc, value: 3.5, as_of: 2026-05-12}
  - PH target-result-reported: {target: bo-hoc, value: 5.1, as_of: 2026-03-01}
  - PH target-result-reported: {target: ct-1, value: 7, as_of: 2026-02-28}
  - NA report-submitted: {kind: yearly, summary: Báo cáo được gửi bằng văn bản giấy., figures: {ct-1: 14, bo-hoc: 2.1, hoc-vien: 1320}}
  - OC report-submitted: {kind: yearly, summary: "1. Tuyển đủ.\n2. Xây xưởng.", figures: {hoc-vien: 860, ct-1: 13}}
  - PH report-submitted: {kind: yearly, summary: Bản thứ nhất}
  - PH report-submitted: {kind: yearly, summary: Bản thứ hai}
  - PH report-submitted: {kind: yearly, summary: Bản thứ ba}
  - PH report-withdrawn: {kind: yearly, reason: Gửi thừa}
  - QU report-submitted: {kind: yearly, summary: Nhầm năm, figures: {ct-1: 99}}
  - QU report-withdrawn: {kind: yearly, reason: Sẽ gửi lại}
  - RI report-submitted: {kind: yearly}
  - OC score-sheet-submitted: {rulebook: 2, marks: [{criterion: 1.1, points: 35}, {criterion: 1.2, points: 28.5}, {criterion: 2, points: 18.25}]}
  - QU score-sheet-submitted: {rulebook: 2, marks: [{criterion: 1.1, points: 29}, {criterion: 1.2, points: 24}]}
  - PH score-sheet-submitted: {rulebook: 2, marks: [{criterion: 1.1, points: 33}, {criterion: 1.2, points: 26}, {criterion: 2, points: 19}]}
  - OC bonus-claimed: {adjustment: giai, points: 3.75, reason: Ba giải tỉnh}
  - OC bonus-claimed: {adjustment: khac, points: 1.5, reason: Hiến máu}
  - read: [$api/board, $api/scores/OC]
2026-05-18 09:00:
  - QU inspection-recorded: {inspection: kt-a, held_on: 2026-05-15, result: Xưởng an toàn, shortcomings: [{shortcoming: hc-1, of: OC, found: Thiếu biển báo, recommended: Gắn biển}]}
  - OC shortcoming-mended: {inspection: kt-b, shortcoming: hc-1, done: Đã mua sách}
  - RI example-adopted: {example: dh-b, done: Gửi học viên sang}
  - NA target-revised: {target: bo-hoc, value: 3.2, reason: Theo mức của Bộ, noticed: *signers}
  - SYT commendation-decided: {unit: OC, commendation: dx-b, name_vi: Đội xe Trường Y Ốc, award: khen-cum, decision: 133/QĐ-K2, decided_on: 2026-05-13, reward: 0}
  - NA cross-check-planned: {teams: [{team: a, lead: OC, members: [OC, SA], checks: [PH, QU]}, {team: b, lead: RI, members: [NA, RI, TU], checks: [OC]}], starts: 2026-05-18, ends: 2026-05-18}
  - RI cross-check-recorded: {unit: OC, team: b, findings: [{criterion: 1.1, points: 30, reason: Thiếu giáo án}, {criterion: 2, points: 19.5, reason: Tự chấm thấp}]}
  - OC cross-check-recorded: {unit: QU, team: a, findings: []}
  - NA scores-agreed: {unit: PH, scores: [{criterion: 1.1, points: 32, reason: Dạy bù nhiều}, {criterion: 1.2, points: 25}, {criterion: 2, points: 17}]}
  - NA scores-agreed: {unit: NA, scores: [{criterion: 1.1, points: 31}, {criterion: 1.2, points: 27}, {criterion: 2, points: 18}]}
  - NA scores-agreed: {unit: RI, scores: [{criterion: 1.1, points: 28}, {criterion: 1.2, points: 22}, {criterion: 2, points: 14}]}
  - NA points-adjusted: {unit: OC, adjustment: giai, kind: bonus, points: 2.5, reason: Điểm thưởng}
  - NA points-adjusted: {unit: OC, adjustment: khac, kind: bonus, points: 0.75, reason: Hiến máu một đợt}
  - NA points-adjusted: {unit: PH, adjustment: thuong, kind: bonus, points: 2, reason: Điểm thưởng}
  - NA points-adjusted: {unit: OC, adjustment: tru, kind: minus, points: 4, reason: Nộp quỹ chậm}
  - NA points-adjusted: {unit: RI, adjustment: tru, kind: minus, points: 2.25, reason: Bỏ hội thao}
  - OC adjustment-protested: {protest: kn-a, adjustment: tru, claimed: 1, reason: Ngân hàng lỗi}
  - NA protest-resolved: {unit: OC, protest: kn-a, outcome: upheld, points: 3, reason: Lỗi một phần}
  - OC adjustment-protested: {protest: kn-b, adjustment: tru, claimed: 0.25, reason: Có thêm chứng từ}
  - NA protest-resolved: {unit: OC, protest: kn-b, outcome: upheld, points: 1.75, reason: Chứng từ đúng}
  - NA scoring-closed: {}
  - SYT unit-renamed: {unit: OC, name_vi: "Trường Y, Dược Ốc", short_vi: Trường Dược Ốc, valid_from: 2026-06-09, basis: QĐ 134}
  - NA conference-convened: {conference: tk, starts: "2026-06-09T08:00:00+07:00", place: Giảng đường Na}
  - QU nomination-submitted: {about: chair, nominee: OC, for_year: 2026}
  - OC nomination-submitted: {about: chair, nominee: PH, for_year: 2026}

# A deputy presides. Each figure of a count differs from the others, and units come and go during a vote.
2026-06-09 08:10:
  - PH conference-opened: {conference: tk, chair_absent: Hiệu trưởng đi học}
  - PH attendance-recorded: {conference: tk, present: [NA, OC, PH, QU, RI, SA, TU, VI]}
  - PH scores-accepted: {conference: tk, ranking: 1}
  - PH vote-recorded: {ballot: co, conference: tk, about: co, method: paper, issued: 8, returned: 7, valid: 4, invalid: {blank: 2, marked: 1}, marks: {RI: {yes: 0, no: 3, none: 1}, QU: {yes: 1, no: 3}, NA: {yes: 2, no: 2}, OC: {yes: 4}}, record: BB 147 ngày 09/6/2026}
  - PH attendance-recorded: {conference: tk, present: [NA, OC, PH, QU, SA], remote: [RI], absent: [TU, VI]}
  - PH counting-board-elected: {conference: tk, members: [{member: a, unit: QU}, {member: b, unit: QU}, {member: c, unit: RI, head: true}]}
  - PH ballot-opened: {ballot: bk, conference: tk, about: bang-khen, mode: paper, nominees: [QU, PH, OC]}
  - PH written-opinion-received: {ballot: bk, member: TU, document: $file tu, marks: {QU: yes, PH: no, OC: yes}}
  - PH written-opinion-received: {ballot: bk, member: VI, document: $file vi, marks: {QU: yes, PH: yes, OC: yes}}
  - RI slips-issued: {ballot: bk, prepared: 15, issued_to: [NA, OC, PH, QU, RI, SA], unused: 9}
  - RI box-sealed: {ballot: bk}
  - RI box-opened: {ballot: bk}
  - QU count-recorded: &count {ballot: bk, count: 1, counters: [a, b], issued: 6, returned: 5, valid: 3, invalid: {unreadable: 2}, marks: {QU: {yes: 1, no: 2}, PH: {yes: 3}, OC: {yes: 3}}}
  - RI count-recorded: {<<: *count, count: 2, counters: [c]}
  - QU count-signed: {ballot: bk, count: 1, member: a}
  - RI count-signed: {ballot: bk, count: 1, member: c}
  - PH title-agreed: {conference: tk, ballot: gk, title: giay-khen, units: [RI, QU, PH]}
  - PH title-agreed: {conference: tk, ballot: kc, title: khen-cum, units: [QU, RI]}
  - PH ballot-opened: {ballot: truong, conference: tk, about: chair, mode: roll-call, nominees: [PH, OC], for_year: 2026, closes: "2026-06-09T09:30:00+07:00"}
  - PH written-opinion-received: {ballot: truong, member: TU, document: $file early, marks: {PH: yes}}
  - PH attendance-recorded: {conference: tk, present: [NA, OC, PH, QU, SA, TU, VI], remote: [RI]}
  - PH attendance-recorded: {conference: tk, present: [NA, OC, PH, QU, VI], absent: [RI, SA, TU]}
  - PH hands-recorded: {ballot: truong, voters: [NA, OC, PH, QU, VI], yes: {OC: [NA, PH, QU]}}
  - PH roll-call-closed: {ballot: truong}
  - PH ranking-approved: {conference: tk, ranking: 1}
  - PH conference-closed: {conference: tk}
  - NA unit-classed: {unit: RI, unit_class: Loại B, reason: Vượt khó}
  - {year: 2026, cluster: K2}
  - SYT regulation-issued: {<<: *schools, year: 2026, basis: QĐ 135/QĐ-SYT, deadlines: {}}
  - SYT cycle-opened: {basis: KH 136}
  - OC movement-launched: {theme: Trường học số, contents: [Học bạ điện tử, Thư viện mở]}
  - OC pledge-drafted: {version: 1, theme: Ký tại hội nghị, text: Chỉ tiêu bàn sau.}
  - PH pledge-signed: {version: 1, signer_role: Hiệu trưởng}
  - QU pledge-signed: {version: 1, signer_role: Hiệu trưởng}
2026-06-15 10:00:
  - {year: 2025, cluster: K2}
  - NA ballot-opened: {ballot: pho, about: deputy, mode: roll-call, nominees: [NA, PH], for_year: 2026, closes: "2026-06-15T17:00:00+07:00"}
  - NA vote-cast: {ballot: pho, marks: {NA: yes, PH: yes}}
  - OC vote-cast: {ballot: pho, marks: {NA: yes, PH: no}}
  - PH vote-cast: {ballot: pho, marks: {NA: yes, PH: none}}
  - QU vote-cast: {ballot: pho, marks: {NA: no, PH: yes}}
  - NA cluster-report-submitted: {ranking: 1, document: $file schools}

# Deadlines that are met on their last day or missed by one, and rewards on both sides of a new salary
2026-06-17 11:00:
  - OC dossier-submitted: {titles: [co, bang-khen], documents: &papers [{kind: to-trinh, name: Tờ trình trường, sha256: $file request}, {kind: bao-cao, name: Thành tích trường, sha256: $file merits}]}
  - PH dossier-submitted: {titles: [bang-khen, giay-khen], documents: *papers}
  - QU dossier-submitted: {titles: [giay-khen], documents: *papers}
  - RI dossier-submitted: {titles: [giay-khen], documents: *papers}
  - NA dossier-submitted: {titles: [co], documents: *papers}
  - NA target-result-reported: {target: ct-1, value: 16, as_of: 2026-06-16}
  - QU example-reported: {example: dh-d, name_vi: Lớp buổi tối, field: Tuyển sinh, place: Nhà D, who: Phòng Đào tạo, done: Mở hai lớp, result: Thêm học viên}
  - NA inspection-planned: {inspection: kt-c, inspected: [SA], lead: OC, members: [OC], starts: 2026-06-17, place: Nhà ăn}
  - OC inspection-recorded: {inspection: kt-c, held_on: 2026-06-17, result: Sạch sẽ}
2026-06-23 13:00:
  - SYT dossier-received: {unit: OC, postmark: 2026-06-17, received_on: 2026-06-18}
  - SYT dossier-received: {unit: PH, postmark: 2026-06-17, received_on: 2026-06-19}
  - SYT dossier-received: {unit: QU, postmark: 2026-06-18, received_on: 2026-06-22}
  - SYT dossier-received: {unit: RI, postmark: 2026-06-18, received_on: 2026-06-19}
  - SYT dossier-returned: {unit: RI, missing: [Biên bản họp], reason: Thiếu dấu.}
2026-06-29 14:00:
  - SYT dossier-appraised: {unit: OC, result: qualified}
  - SYT dossier-appraised: {unit: PH, result: qualified}
  - SYT dossier-appraised: {unit: QU, result: qualified}
2026-07-08 15:00:
  - SYT council-voted: {title: bang-khen, held_on: 2026-06-29, present: 12, votes: {OC: 10, PH: 9}}
  - SYT council-voted: {title: co, held_on: 2026-06-30, present: 13, votes: {OC: 11}}
  - SYT award-decided: {unit: OC, award: bang-khen, decision: 137/QĐ-BYT, decided_on: 2026-06-30, reward: 5148000}
  - SYT award-decided: {unit: PH, award: bang-khen, decision: 138/QĐ-BYT, decided_on: 2026-07-01, reward: 5566000}
  - SYT result-notified: {units: [OC, PH], notified_on: 2026-07-02}
  - SYT award-decided: {unit: PH, award: giay-khen, decision: 139/QĐ-SYT, decided_on: 2026-07-02, reward: 2024000}
  - SYT award-decided: {unit: QU, award: giay-khen, decision: 139/QĐ-SYT, decided_on: 2026-07-02, reward: 2024000}
  - SYT award-decided: {unit: OC, award: co, decision: 140/QĐ-BYT, decided_on: 2026-07-07, reward: 17710000}
  - SYT award-imported: {unit: OC, year: 2026, reference: d, title_vi: Cờ thi đua của Bộ, basis: Trùng với sổ, year_kind: school}
  - OC honour-rules-set: {year: 2026, basis: QĐ 141, titles: [{short: LĐTT, name_vi: Lao động tiên tiến, recipient: individual, kind: title, multiple: 0.3}, {short: TT, name_vi: Tập thể tiên tiến, recipient: division, kind: title, multiple: 0.8}], conditions: [{short: LĐTT, kind: class, minimum: good}, {short: TT, kind: class, minimum: good}], reward_step: 1000, year_kind: school}
    label: teachers
  - OC honours-decided: {year: 2026, name_vi: Trường Dược Ốc, decision: 142/QĐ, decided_on: 2026-07-03, rules: $digest teachers, council_size: 7, counts: [{name_vi: Lao động tiên tiến, recipient: individual, granted: 23, paid: 20}, {name_vi: Tập thể tiên tiến, recipient: division, granted: 4, paid: 3}], salary: 2530000, reward: 21252000, root: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA}
  - print:
      - giao-uoc/ca-nam
      - bao-cao-6-thang/PH blank
      - bao-cao-nam/OC
      - bao-cao-nam/NA blank
      - bao-cao-nam/QU blank
      - bien-ban-kiem-tra-phong-trao/kt-b
      - bien-ban-kiem-tra-phong-trao/kt-c
      - tu-cham-diem/OC
      - tu-cham-diem/QU
      - tu-cham-diem/PH
      - bien-ban-kiem-tra/OC
      - xep-hang/ca-nam
      - bao-cao-tong-ket/ca-nam
      - giay-moi/tk
      - phieu-bau/chair
      - bien-ban-kiem-phieu/co
      - bien-ban-kiem-phieu/bk
      - bien-ban-kiem-phieu/truong
      - bien-ban-kiem-phieu/pho
      - bien-ban-hoi-nghi/tk
      - to-trinh/ca-nam
      - bao-cao-thanh-tich/OC
      - bao-cao-thanh-tich/PH
      - bien-ban-hoi-dong/OC
      - bo-sung-ho-so/RI chuc-vu-ky-thay=Chánh Văn phòng
      - thong-bao/ca-nam
      - quyet-dinh/bang-khen-lan-2
      - quyet-dinh/giay-khen
      - quyet-dinh/khen-cum tien-thuong=0
      - quyet-dinh/khen-cum blank
      - to-trinh-dot-xuat/dx-a
      - to-trinh-dot-xuat/dx-b
      - quyet-dinh-dot-xuat/dx-a
  - read:
      - $api/awards
      - $api/ballots/truong
      - $api/classes
      - $api/commendations
      - $api/dossiers
      - $api/examples
      - $api/examples?field=Khảo thí
      - $api/examples?place=Nhà B
      - $api/inspections
      - $api/pledge
      - $api/ranking
      - $api/scores/PH
      - $year/in-bang-khen.docx

# Results lose their basis: a signature and a vote are withdrawn, and the scoring is reopened.
2026-07-20 16:00:
  - SYT ballot-event-withdrawn: {event: ballot-opened, item: {ballot: co}, reason: Phát nhầm phiếu}
  - SYT cycle-event-withdrawn: {event: scoring-closed, item: {}, reason: Sót điểm trừ}
  - SYT pledge-event-withdrawn: {event: pledge-signed, item: {unit: PH}, reason: Người ký không có quyền}
  - NA points-adjusted: {unit: PH, adjustment: tru, kind: minus, points: 5.5, reason: Tuyển vượt}
  - NA report-submitted: {kind: yearly, summary: Gửi sau báo cáo của Cụm, figures: {hoc-vien: 305}}
    <<: {onbehalfof: SA, document: BC 151, stated: 2026-07-15}
  - print: [xep-hang/ca-nam, bien-ban-kiem-phieu/co, to-trinh/ca-nam]
  - NA scoring-closed: {}
  - print: [bao-cao-thanh-tich/PH blank]
2026-07-22 08:00:
  - NA conference-convened: {conference: xl, starts: "2026-07-21T09:00:00+07:00", place: Phòng họp Quế}
  - NA conference-opened: {conference: xl}
  - NA attendance-recorded: {conference: xl, present: [NA, OC, PH, QU, RI, SA, TU], absent: [VI]}
  - NA scores-accepted: {conference: xl, ranking: 2}
  - NA vote-recorded: {ballot: lai, conference: xl, about: co, method: paper, issued: 7, returned: 6, valid: 6, marks: {OC: {yes: 5, no: 1}, RI: {yes: 6}, PH: {yes: 4, no: 2}, QU: {yes: 4, no: 2}}, record: BB 152}
  - print: [bien-ban-hoi-nghi/xl blank]
  - NA ranking-approved: {conference: xl, ranking: 2}
  - RI record-disputed: {record: $hash disputed, reason: Chúng tôi đã ký}
  - QU record-disputed: {record: $hash upheld, reason: Sai lý do}
  - SYT dispute-answered: {unit: QU, record: $hash upheld, outcome: upheld, reason: Chép nhầm}
  - print: [to-trinh/ca-nam, bao-cao-tong-ket/ca-nam, giao-uoc/ca-nam]

# The next school year has a pledge on paper, with renumbered targets, and its chair leaves.
2026-10-05 08:00:
  - {year: 2026, cluster: K2}
  - OC rulebook-adopted: {<<: *first-rulebook, adopted_on: 2026-10-02, basis: Quy chế 143/QC-K2}
  - OC pledge-drafted:
      version: 2
      theme: Giao ước năm học 2026–2027
      text: Theo bản giao ước đã ký.
      targets:
        - {target: ct-2, name_vi: Đề tài, measure: đề tài, value: 9, sense: at-least}
        - {target: bo-hoc, name_vi: Thôi học, measure: "%", value: 2.8, sense: at-most, of: [NA, OC]}
  - RI pledge-declined: {version: 2, reason: Sắp sáp nhập}
  - NA report-submitted: {kind: yearly, figures: {ct-2: 19, bo-hoc: 2.1, hoc-vien: 1275}}
  - OC report-submitted: {kind: yearly, figures: {ct-2: 15, bo-hoc: 2.75, hoc-vien: 890}}
  - SYT membership-ended: {cluster: K2, unit: OC, last_day: 2026-10-05, basis: QĐ 144}
  - SYT unit-merged: {units: [SA, TU], into: VI, on: 2026-10-05, basis: QĐ 145}
  - print: [cong-nhan/ca-nam, giao-uoc/ca-nam, bao-cao-tong-ket/ca-nam]
2026-10-06 09:00:
  - SYT recognition-refused: {office: deputy, unit: PH, reason: Chưa có người đứng đầu, decided_on: 2026-10-06}
  - SYT unit-split: {unit: VI, into: [MO], continues: true, on: 2026-10-06, basis: QĐ 146}
  - QU scoring-closed: {}
    expect: ROLE_REQUIRED
  - print: [cong-nhan/ca-nam]
  - read: [/v1/clusters, /v1/clusters/SYT/K2/officers, /v1/cycles, /v1/units/VI, "/v1/refused?unit=QU"]
2026-10-06 09:59:
  - SYT invitation-issued: {kid: VI/moi-3, owner: /units/VI, alg: EdDSA, spki: $spki VI/moi-3, proof: $proof VI/moi-3, days: 3}
  - SYT key-revoked: {kid: SYT/2, reason: Hết nhiệm kỳ}
# A unit joins after the yearly report was due, and the ranking keeps its exemption.
2026-10-09 10:00:
  - SYT regulation-issued: {<<: *schools, year: 2026, basis: QĐ 147/QĐ-SYT, deadlines: {yearly_report: {date: 2026-10-07, kind: at-latest}}}
  - SYT unit-registered: {unit: XU, name_vi: Trường Y Xuân, short_vi: Trường Xuân, kind: other, province: HV, valid_from: 2026-10-01, basis: QĐ 151}
  - SYT membership-started: {cluster: K2, unit: XU, valid_from: 2026-10-08, basis: QĐ 148}
  - SYT officer-carried-over: {office: chair, unit: RI, elected_on: 2026-10-08, basis: BB 149}
  - RI rulebook-adopted:
      <<: *first-rulebook
      version: 2
      adopted_on: 2026-10-09
      basis: Quy chế 150/QC-K2
      scoring: {total: 56, step: 1, criteria: [{code: 1, group: 1, name_vi: Nhiệm vụ chung, maximum: 50}, {code: 2, group: 2, name_vi: Báo cáo đúng hạn, maximum: 6, ladder: {report: yearly, steps: [{days: 0, points: 6}], beyond: 1}}]}
      ties: [{by: report-date}, {by: conference}]
  - RI scores-agreed: {unit: NA, scores: [{criterion: 1, points: 48}]}
  - RI scores-agreed: {unit: PH, scores: [{criterion: 1, points: 46}]}
  - RI scores-agreed: {unit: QU, scores: [{criterion: 1, points: 44}]}
  - RI scores-agreed: {unit: RI, scores: [{criterion: 1, points: 42}]}
  - RI scores-agreed: {unit: VI, scores: [{criterion: 1, points: 39}]}
  - RI scores-agreed: {unit: XU, scores: [{criterion: 1, points: 37}]}
  - RI scoring-closed: {}

# The additions: event types that are newer than the years. Append yours; README.md has an example.

# The chair steps down, and the deputy NA acts until QU is appointed.
2026-10-13 08:00:
  - addition: officer-term-ended
  - {year: 2026, cluster: K2}
  - SYT officer-recognised: {office: chair, unit: RI, decision: 153/QĐ-SYT, decided_on: 2026-10-10}
  - SYT officer-term-ended: {office: chair, unit: RI, ended_on: 2026-10-12, decision: 154/QĐ-SYT, reason: Xin thôi để sắp xếp tổ chức}
  - print: [cong-nhan/ca-nam]
  - read: [$api/officers]
  - SYT officer-carried-over: {office: chair, unit: QU, elected_on: 2026-10-13, basis: QĐ 155}
  - SYT officer-carried-over: {office: deputy, unit: XU, elected_on: 2026-10-13, basis: QĐ 156}
  - SYT ballot-event-withdrawn: {event: officer-carried-over, item: {office: deputy, unit: XU}, reason: Ghi nhầm đơn vị}

# An extension is cancelled, and stays so when the deadline is brought forward.
2026-10-14 08:00:
  - addition: extension-cancelled
  - {year: 2026, cluster: K2}
  - SYT regulation-issued: {<<: *schools, year: 2026, basis: QĐ 157/QĐ-SYT, deadlines: {yearly_report: {date: 2026-10-07, kind: at-latest}, cluster_report: {date: 2026-11-15, kind: at-latest}}}
  - SYT deadline-extended: {deadline: cluster_report, last_day: 2026-11-20, reason: Hội nghị họp muộn}
  - SYT deadline-extended: {deadline: cluster_report, last_day: 2026-11-15, reason: Hội nghị họp đúng hạn}
  - SYT regulation-issued: {<<: *schools, year: 2026, basis: QĐ 158/QĐ-SYT, deadlines: {yearly_report: {date: 2026-10-07, kind: at-latest}, cluster_report: {date: 2026-11-05, kind: at-latest}}}
  - read: [$api/board]

# The deputy's by-election is entered from paper, and its day is then corrected.
2026-10-20 08:00:
  - addition: officer-election-redated
  - {year: 2026, cluster: K2}
  - SYT recording-granted: {recorder: SYT, units: [NA, PH, QU, RI, XU], basis: QĐ 159}
  - SYT conference-convened: {conference: bs, starts: "2026-10-15T08:00:00+07:00", place: Trường Quế}
    <<: &by-election {onbehalfof: QU, document: BB 160, stated: 2026-10-15}
  - SYT conference-opened: {conference: bs}
    <<: *by-election
  - SYT attendance-recorded: {conference: bs, present: [NA, PH, QU, RI, XU], absent: [VI]}
    <<: *by-election
  - SYT vote-recorded: {ballot: pho-bs, conference: bs, about: deputy, for_year: 2026, method: paper, issued: 5, returned: 5, valid: 5, marks: {XU: {yes: 4, no: 1}}, record: BB 161}
    <<: *by-election
  - SYT conference-opened: {conference: bs}
    <<: *by-election
    stated: 2026-10-17
    correction: Nhầm ngày họp
  - read: [$api/officers]

# A unit sends its own report on a period again, two days later.
2026-10-21 08:00:
  - addition: report-date-kept
  - {year: 2026, cluster: K2}
  - QU period-reported: {period: ky-1, summary: Báo cáo đợt đầu}
2026-10-23 08:00:
  - QU period-reported: {period: ky-1, summary: Báo cáo đợt đầu có bổ sung}
  - read: [$api/units/QU/reports]
