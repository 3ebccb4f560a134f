"""A short script that takes the place of the caretaker's tasks."""

TASK = """
echo "$1" >> "$ROOT/runs"
echo "$TMPDIR" > "$ROOT/scratch"
folder=$ROOT/backups
[ "$1" != vault ] || folder=$ROOT/vault-backups
[ -e "$ROOT/hang" ] && { touch "$folder/.work/partial"; exec sleep 600; }
[ -e "$ROOT/fail-$1" ] && { echo "the reason" >&2; exit "$(cat "$ROOT/fail-$1")"; }
[ "$1" = bucket ] || mkdir "$folder/$2"
[ "$1" = backup ] || exit 0
cd "$folder/$2"
printf '{"origin":"","made":"","release":"","figures":null,"waiting":0,"evidence":null,"absent":[],"files":[],
  "log":{"position":1,"sealed":1,"root":"%064d","checkpoint":"","final":true}}' 0 > manifest.json
sha256sum manifest.json > manifest.sha256
printf '{"folder":"%s","made":"","position":1,"sealed":1,"sha256":"%s","proof":"whole","proved":""}' \
  "$2" "$(cut -c 1-64 manifest.sha256)" > ../last-backup.json
"""
