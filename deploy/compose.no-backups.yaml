# Added by deploy/up and deploy/admin while THIDUA_BACKUPS does not answer, because Docker would wait for it for ever.
# An empty, read-only folder takes its place, so the backups fail and are reported.
services:
  caretaker:
    volumes: [{type: tmpfs, target: /backups/scheduled, read_only: true}]
  provision: &both
    volumes: [{type: tmpfs, target: /backups, read_only: true}]
  operator: *both
