# The same as compose.no-backups.yaml, for THIDUA_VAULT_BACKUPS.
services:
  caretaker: &all
    volumes: [{type: tmpfs, target: /vault-backups, read_only: true}]
  provision: *all
  operator: *all
  vault: *all
