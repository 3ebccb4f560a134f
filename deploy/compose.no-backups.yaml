# Added by deploy/up and deploy/admin while THIDUA_BACKUPS does not answer, because Docker would wait for it for ever.
# An empty, read-only volume takes its place, so the backups fail and are reported. A mount without a source would not
# do: Compose keeps a recreated container's former one.
services:
  caretaker:
    volumes: ["nothing:/backups/scheduled:ro"]
  provision: &both
    volumes: ["nothing:/backups:ro"]
  operator: *both

volumes:
  nothing: {}
