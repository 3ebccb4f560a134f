# Alerts. `urgency: now` means that work has stopped or the log is at risk; `today` should be handled the same day.
# docs/operate/monitoring.md describes the response to each alert under its name.
groups:
  - name: thidua
    rules:
      - alert: ProcessDown
        expr: up{job="thidua"} == 0
        for: 2m
        labels: {urgency: now}
        annotations:
          summary: "{{ $labels.process }} không trả lời / does not answer"

      - alert: NotReady
        expr: thidua_ready == 0
        for: 2m
        labels: {urgency: now}
        annotations:
          summary: "{{ $labels.process }} chưa sẵn sàng / is not ready"

      - alert: GateClosed
        expr: min(thidua_gate_open) == 0
        for: 1m
        labels: {urgency: now}
        annotations:
          summary: "Cổng ghi đóng, không ai ghi được / the gate is closed, nobody can write"

      - alert: Halted
        expr: thidua_halted == 1
        labels: {urgency: now}
        annotations:
          summary: "{{ $labels.follower }} đã tự dừng / has halted"

      - alert: TaskFailing
        expr: thidua_task_failing == 1 or thidua_task_overdue == 1
        for: 5m
        labels: {urgency: today}
        annotations:
          summary: "{{ $labels.process }}: tác vụ {{ $labels.task }} không chạy được / a background task does not succeed"

      - alert: SettingRejected
        expr: max by (setting) (thidua_setting_rejected) == 1
        labels: {urgency: today}
        annotations:
          summary: "{{ $labels.setting }} sai nên một chức năng đã tắt / is invalid, so a feature is turned off"

      - alert: SelfCheckFails
        expr: max(thidua_self_check_failures) > 0
        for: 1m
        labels: {urgency: now}
        annotations:
          summary: "Kho lưu không qua được tự kiểm / the archive fails its self-check"

      - alert: TablesDiffer
        expr: max(thidua_differing_read_models) > 0
        labels: {urgency: now}
        annotations:
          summary: "Số liệu đang hiển thị khác sổ / the tables being served differ from the log"

      - alert: RestoreUnannounced
        expr: max(thidua_unannounced_restores) > 0
        labels: {urgency: today}
        annotations:
          summary: "Cơ quan chủ trì chưa ghi nhận việc khôi phục sổ / the authority has not published log-restored"

      - alert: BackupProblem
        expr: thidua_backup_problems > 0
        for: 5m
        labels: {urgency: today}
        annotations:
          summary: "Sao lưu quá hạn hoặc hỏng / a backup is overdue or damaged"

      - alert: BackupAtRisk
        expr: thidua_backup_warnings > 0
        for: 1d
        labels: {urgency: today}
        annotations:
          summary: "Sao lưu chưa đủ an toàn, xem make status / the backups are at risk; see make status"

      - alert: CommitPointAway
        expr: min(thidua_commit_point_up) == 0
        for: 1m
        labels: {urgency: now}
        annotations:
          summary: "Không dùng được điểm chốt, sự kiện mới phải chờ / the commit point is failing, new events stay pending"

      - alert: ReplicasWithoutCommitPoint
        expr: max(thidua_redis_replicas) > 0 and max(thidua_commit_point_position) == 0
        for: 10m
        labels: {urgency: today}
        annotations:
          summary: "Redis có bản sao nhưng chưa đặt điểm chốt / Redis has replicas but no commit point"

      - alert: RedisAway
        expr: max(thidua_redis_up) == 0
        for: 1m
        labels: {urgency: now}
        annotations:
          summary: "Redis không trả lời / does not answer"

      - alert: RedisCannotWrite
        expr: min(thidua_redis_writes_ok) == 0
        labels: {urgency: now}
        annotations:
          summary: "Redis không ghi được xuống đĩa / cannot write to its disk"

      - alert: RedisMemory
        expr: max(thidua_redis_memory_bytes) > 0.85 * max(thidua_redis_memory_most_bytes) and max(thidua_redis_memory_most_bytes) > 0
        for: 5m
        labels: {urgency: today}
        annotations:
          summary: "Redis dùng {{ $value | humanize1024 }}B, trên 85 % / over 85 % of its memory"

      - alert: RedisFills
        expr: max(predict_linear(thidua_redis_memory_bytes[1d], 604800)) > max(thidua_redis_memory_most_bytes) and max(thidua_redis_memory_bytes) > 0.5 * max(thidua_redis_memory_most_bytes) > 0
        for: 1h
        labels: {urgency: today}
        annotations:
          summary: "Redis sẽ đầy trong một tuần / will be full within a week"

      - alert: DatabaseAway
        expr: min(thidua_database_up) == 0
        for: 2m
        labels: {urgency: now}
        annotations:
          summary: "Không đọc được cơ sở dữ liệu / the database of the read models cannot be read"

      - alert: Lag
        expr: thidua_lag_entries > 1000 or (thidua_lag_entries > 0 and changes(thidua_followed_position[5m]) == 0)
        for: 5m
        labels: {urgency: today}
        annotations:
          summary: "{{ $labels.follower }} chậm {{ $value }} mục / is {{ $value }} entries behind"

      - alert: InboxWaits
        expr: thidua_inbox_waiting > 5000 or (thidua_inbox_waiting > 0 and on () (changes(thidua_log_position{process="door"}[5m]) == 0))
        for: 5m
        labels: {urgency: now}
        annotations:
          summary: "{{ $value }} sự kiện chờ {{ $labels.service }} xét / events are waiting for {{ $labels.service }}"

      - alert: ArchiveBehind
        expr: thidua_log_position{process="archive"} - thidua_sealed_position > 0 and changes(thidua_sealed_position[2m]) == 0
        for: 1m
        labels: {urgency: now}
        annotations:
          summary: "{{ $value }} mục chưa niêm / entries are not sealed"

      - alert: ReadModelsBehind
        expr: thidua_log_position{process="projector"} - thidua_read_model_position > 1000
        for: 10m
        labels: {urgency: today}
        annotations:
          summary: "Trang xem chậm {{ $value }} mục / the pages are {{ $value }} entries behind"

      - alert: Parked
        expr: max(thidua_parked_entries) > 0
        labels: {urgency: today}
        annotations:
          summary: "{{ $value }} mục để riêng / entries are left out of the read models"

      - alert: AuthorityKeyChanged
        expr: time() - max by (kid, change) (thidua_authority_key_change_timestamp_seconds{kid!="?"}) < 3600
        labels: {urgency: now}
        annotations:
          summary: "Khóa của cơ quan chủ trì thay đổi / an authority's key was {{ $labels.change }}: {{ $labels.kid }}"

      - alert: RefusalsSurge
        expr: >-
          sum(increase(thidua_refused_total[10m])) > 50 and
          sum(increase(thidua_refused_total[10m])) > 0.2 * sum(increase(thidua_recorded_total[10m]))
        labels: {urgency: today}
        annotations:
          summary: "{{ $value | humanize }} sự kiện bị từ chối trong 10 phút / refused within 10 minutes"

      - alert: TurnedAwaySurge
        expr: sum(increase(thidua_turned_away_total[10m])) > 500
        labels: {urgency: today}
        annotations:
          summary: "{{ $value | humanize }} sự kiện bị trả lại ở cổng trong 10 phút / events rejected at the door within 10 minutes"

      - alert: Disk
        expr: thidua_disk_free_bytes < 0.1 * thidua_disk_size_bytes
        for: 5m
        labels: {urgency: now}
        annotations:
          summary: "Ổ đĩa của {{ $labels.folder }} còn {{ $value | humanize1024 }}B / {{ $value | humanize1024 }}B free on the disk of {{ $labels.folder }}"

      - alert: Clock
        expr: abs(thidua_clock_offset_seconds) > 2 or thidua_clock_jump_seconds != 0 or thidua_last_arrival_timestamp_seconds - time() > 2
        for: 1m
        labels: {urgency: now}
        annotations:
          summary: "Đồng hồ lệch {{ $value | humanizeDuration }} / a clock is off"

      - alert: EvidenceBlocked
        expr: thidua_evidence_blocked == 1
        for: 5m
        labels: {urgency: today}
        annotations:
          summary: "Tệp kiểm chứng không cất được / evidence files cannot be stored"

      - alert: DirectStreamStuck
        expr: thidua_direct_streams_stuck > 0
        for: 10m
        labels: {urgency: today}
        annotations:
          summary: "{{ $value }} dòng gửi thẳng bị kẹt / publishers' own streams are not drained"

      - alert: MailFailing
        expr: thidua_smtp_failures > 0
        for: 15m
        labels: {urgency: today}
        annotations:
          summary: "Không gửi được thư / the mail server cannot be used"

      - alert: WebhookFailing
        expr: thidua_webhook_failures > 0 or thidua_webhook_suspended == 1
        for: 15m
        labels: {urgency: today}
        annotations:
          summary: "Webhook {{ $labels.endpoint }} không nhận sự kiện / the endpoint does not accept events"
