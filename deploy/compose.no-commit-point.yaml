# The same as compose.no-backups.yaml, for THIDUA_COMMIT_POINT_FOLDER. The pages work, and events wait.
services:
  init: &all
    volumes: ["no-commit-point:${THIDUA_COMMIT_POINT_FOLDER}:ro"]
  door: *all
  units: *all
  ballots: *all
  pledges: *all
  caretaker: *all
  operator: *all
