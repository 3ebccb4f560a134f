"""Runs ``deploy/admin`` against a stand-in for ``docker``, which records its arguments."""

import os
import subprocess

from tests.deploy.stack import DEPLOY

DOCKER = r"""#!/usr/bin/env bash
printf '%s\0' "$@" $'\n' >> "$HERE/calls"
case $* in
  *"$FAILING"*) exit "$CODE" ;;
  *" config --services") echo "${SERVICE:-site}" ;;
  *" config --format json")
    printf '  "%s": "%s",\n' name "${PROJECT:-thidua}" image thidua:dev \
      THIDUA_DOMAIN so.example THIDUA_PUBLIC_URL "${THIDUA_PUBLIC_URL:-}" THIDUA_HOSTS "${THIDUA_HOSTS:-}"
    printf '  "source": "%s",\n  "target": "%s",\n' "$HERE/data" /installation "$HERE/data/secrets" /secrets "$HERE/data/backups" /backups \
      archive /archive redis-data /redis notifications /notifications "$HERE/data/stores/evidence" /evidence
    printf '  "target": %s,\n  "published": "%s",\n' 8443 9443 8080 9080 ;;
  "volume ls --quiet") echo thidua_archive ;;
  "volume rm --force "*) echo "${@:4}" ;;
  *" ps --quiet "*) [ "${STOPPED:-}" ] || echo 0a1b2c ;;
  *" /secrets/origin") cat >/dev/null; echo so.example/p0 ;;
  *" provision") cat >/dev/null; echo "a new secret" ;;
  *" run "* | *" exec "*) cat ;;
esac
"""
CHANGING = {"build", "run", "exec", "up", "down", "restart"}


def admin(folder, *arguments, **variables):
    """Run the script in *folder*; return its result, and the arguments of each Compose call that changes something."""
    (folder / "docker").write_text(DOCKER, encoding="utf-8")
    (folder / "docker").chmod(0o755)
    (folder / "settings").touch()
    (folder / "calls").write_bytes(b"")
    environment = {
        "PATH": f"{folder}:{os.environ['PATH']}",
        "HERE": str(folder),
        "FAILING": "no such call",
        "THIDUA_ENV_FILE": str(folder / "settings"),
    }
    result = subprocess.run(
        [DEPLOY / "admin", *arguments],
        cwd=folder,
        env=environment | variables,
        input="typed",
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    calls = []
    for line in (folder / "calls").read_text(encoding="utf-8").split("\0\n\0"):
        program, *words = line.split("\0")
        if program != "compose":
            continue
        while words[0].startswith("--"):
            del words[:2]
        if words[0] in CHANGING:
            calls.append(words)
    return result, calls
