# `docker compose up` starts the stack and, the first time, prints the set-up link; see docs/operate/compose.md.
# If this machine already has an installation, first read "A second installation" there.
name: thidua
include: [deploy/compose.plain.yaml]
