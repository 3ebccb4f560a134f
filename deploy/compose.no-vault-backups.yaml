# The same as compose.no-backups.yaml, for THIDUA_VAULT_BACKUPS.
services:
  caretaker: &all
    volumes: ["nothing:/vault-backups:ro"]
  provision: *all
  operator: *all
  vault: *all

volumes:
  nothing: {}
