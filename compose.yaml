# `docker compose up` starts the stack and, the first time, prints the set-up link; see docs/deployment.md.
name: thidua
include: [deploy/compose.yaml]
