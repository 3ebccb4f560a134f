#!/usr/bin/env bash
# Gửi một sự kiện đã ký lên cổng tiếp nhận bằng bash, curl và openssl 3. / Publish one signed event with bash, curl and openssl 3.
#
#     bash publish.sh TYPE SUBJECT DATA.json [ID]
#
# THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/integrate/other-languages.md.
# Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
# Nếu chưa rõ kết quả, mẫu in lệnh gửi lại với cùng ID. / If the outcome is unknown, it prints the command that repeats the ID.
# Mẫu này không tự chống gửi trùng, không thử lại khi tiến trình khác dùng cùng khóa, không chuẩn hóa chữ về NFC.
# It does not recognise a repeated run, retry when another worker uses the key, or normalise text to NFC.
set -euo pipefail
export LC_ALL=C
[ $# -eq 3 ] || [ $# -eq 4 ] || { echo "Cách dùng / usage: publish.sh TYPE SUBJECT DATA.json [ID]" >&2 && exit 1; }
missing=
for name in THIDUA_URL THIDUA_ORIGIN THIDUA_KEY THIDUA_KID THIDUA_SOURCE THIDUA_DOOR_KEY; do
  [ -n "${!name:-}" ] || missing+=" $name"
done
[ -z "$missing" ] || { echo "CHƯA ĐẶT / not set:$missing" >&2 && exit 1; }
for file in "$3" "$THIDUA_KEY" "$THIDUA_DOOR_KEY"; do
  [ -r "$file" ] || { echo "KHÔNG ĐỌC ĐƯỢC / cannot read: $file" >&2 && exit 1; }
done
type=$1 subject=$2 data=$(cat "$3")
id=${4:-$(cat /proc/sys/kernel/random/uuid)}
[[ $id =~ ^[A-Za-z0-9._:/-]{1,64}$ ]] || { echo "ID gồm 1–64 ký tự / ID has 1 to 64 of A-Za-z0-9._:/-" >&2 && exit 1; }
service=$(cut -d. -f2 <<<"$type")
url=${THIDUA_URL%/}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

b64u() { base64 -w0 | tr '+/' '-_' | tr -d '='; }
unb64u() { tr -- '-_' '+/' | sed 's/$/===/' | base64 -di 2>/dev/null || true; }
sha256u() { openssl dgst -sha256 -binary | b64u; }
# Print a field of a JSON response. Use jq instead if it is installed.
member() { sed -En "s/.*\"$1\": ?(\"([^\"]*)\"|([0-9]+)).*/\2\3/p;q" <<<"$2"; }

# Print the compact JWS of an event or a session on standard input. The argument is its kind.
sign() {
  printf '%s.%s' "$(printf '{"alg":"ES256","kid":"%s","typ":"%s"}' "$THIDUA_KID" "$1" | b64u)" "$(b64u)" >"$work/input"
  # openssl writes DER with two numbers r and s; JOSE requires 32 bytes for each. Only the smaller of s and n - s is
  # accepted. Signatures are random and half of them qualify, so sign again until one does.
  half=7FFFFFFF800000007FFFFFFFFFFFFFFFDE737D56D38BCF4279DCE5617E3192A8
  for _ in {1..64}; do
    openssl dgst -sha256 -sign "$THIDUA_KEY" -out "$work/der" "$work/input"
    read -r r s < <(openssl asn1parse -inform DER -in "$work/der" | sed -n 's/.*INTEGER *://p' | xargs)
    r=$(printf '%64s' "$r" | tr ' ' 0) s=$(printf '%64s' "$s" | tr ' ' 0)
    [[ $s > $half ]] || break
  done
  signature=$(printf '%b' "$(sed 's/../\\x&/g' <<<"$r$s")" | b64u)
  printf '%s.%s' "$(cat "$work/input")" "$signature"
}

# A members-only site asks for a session, and a public one ignores it. A file keeps it out of the list of processes.
printf 'Thidua-Access: ' >"$work/session"
printf '{"aud":"%s","exp":%d}' "$THIDUA_ORIGIN" "$(($(date +%s) + 600))" | sign thidua-session+jws >>"$work/session"

# The log records each ID of a source once, so a repeat with the same ID is harmless.
given_id=${4:-} may_be_recorded=${4:-} repeat=$(printf '%q ' bash "$0" "$1" "$2" "$3" "$id")
exec 3>&1 # The answers are read through $(...), which must not swallow these messages.
no_result() {
  echo "$1"
  [ -z "$may_be_recorded" ] || printf '%s\n' \
    "Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI. Lệnh sau gửi lại mà không ghi hai lần; nếu bị từ chối vì trùng ID thì lần trước đã vào sổ." \
    "The event MAY HAVE BEEN RECORDED. This command never records it twice; a refusal for its ID means that it was logged before:" "$repeat"
  exit 1
} >&3
ask() { curl -sS --stderr "$work/error" -H "@$work/session" "$@" || no_result "KHÔNG NỐI ĐƯỢC cổng tiếp nhận $url: $(cat "$work/error")"; }
# Only the door's own final refusal shows that nothing was written, and it says nothing about an earlier run.
not_decided() {
  local reason
  [ "$(member type "$1")" = "/v1/refusals/$(member code "$1")" ] || no_result "CHƯA CÓ KẾT QUẢ của cổng tiếp nhận / no result from the door $url"
  reason="$(member title_vi "$1"). $(member detail_vi "$1")"$'\n'"Cách sửa: $(member fix_vi "$1")"
  [[ -z $given_id && ! ($may_be_recorded && $1 =~ \"retryable\":\ ?true) ]] || no_result "CHƯA CÓ KẾT QUẢ: $reason"
  echo "CHƯA VÀO SỔ: $reason"
  exit 1
}

head=$(ask "$url/v1/keys/$THIDUA_KID/head?service=$service")
seq=$(member seq "$head")
[ -n "$seq" ] || not_decided "$head"
prev=$(member hash "$head")
[ -n "$prev" ] || prev=$(printf '' | sha256u)

printf '{"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"%s","time":"%s","datacontenttype":"application/json","aud":"%s","seq":%d,"prev":"%s","data":%s}' \
  "$id" "$THIDUA_SOURCE" "$type" "$subject" "$(date -u +%Y-%m-%dT%H:%M:%SZ)" \
  "$THIDUA_ORIGIN" "$((seq + 1))" "$prev" "$data" >"$work/event"
sign thidua-event+jws <"$work/event" >"$work/jws"
hash=$(printf '%s' "$(cut -d. -f1-2 "$work/jws")" | sha256u)

may_be_recorded=yes
told=$(ask -H 'Content-Type: application/jose' -H 'Prefer: wait=10' --data-binary "@$work/jws" "$url/v1/events")
position=$(member position "$told") outcome=$(member outcome "$told")
[ -n "$position" ] || not_decided "$told"
if [ "$outcome" = recorded ]; then
  echo "ĐÃ GHI NHẬN tại vị trí $position, lúc $(member rx "$told")."
else
  echo "BỊ TỪ CHỐI tại vị trí $position: $(member title_vi "$told"). $(member detail_vi "$told")"
  echo "Cách sửa: $(member fix_vi "$told")"
fi

# The PEM of every Ed25519 public key starts with the same 16 characters.
grep -q '^MCowBQYDK2VwAyEA' "$THIDUA_DOOR_KEY" || {
  echo "CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check" >&2
  exit 1
}
# Check that the server's signed receipt matches the response.
ask "$url/v1/receipts/$hash?signed=true" >"$work/receipt"
grep -Eqx '([A-Za-z0-9_-]+\.){2}[A-Za-z0-9_-]+' "$work/receipt" || no_result "CHƯA LẤY ĐƯỢC biên nhận / the receipt could not be fetched"
printf '%s' "$(cut -d. -f1-2 "$work/receipt")" >"$work/signed"
cut -d. -f3 "$work/receipt" | unb64u >"$work/signature"
receipt=$(cut -d. -f2 "$work/receipt" | unb64u)
openssl pkeyutl -verify -pubin -inkey "$THIDUA_DOOR_KEY" -rawin -in "$work/signed" -sigfile "$work/signature" >/dev/null &&
  cut -d. -f1 "$work/receipt" | unb64u | grep -q '"thidua-receipt+jws"' &&
  [ "$(member hash "$told") $(member hash "$receipt")" = "$hash $hash" ] &&
  [ "$(member position "$receipt") $(member outcome "$receipt") $(member entry_hash "$receipt") $(member origin "$receipt")" = \
    "$position $outcome $(member entry_hash "$told") $THIDUA_ORIGIN" ] || {
  echo "BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành" >&2
  exit 1
}
echo "Biên nhận đúng, có chữ ký của cổng: $hash"
[ "$outcome" = recorded ] || exit 3
