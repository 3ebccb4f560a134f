"""
Gửi một sự kiện đã ký lên cổng tiếp nhận, chỉ cần gói `cryptography`. / Publish one signed event using only `cryptography`.

    python3 publish.py TYPE SUBJECT DATA.json [ID]

THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/integrate/other-languages.md.
Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
Không có ID thì mỗi lần chạy là một sự kiện mới. / Without an ID, every run is a new event.
"""

import hashlib
import http.client
import json
import os
import random
import re
import shlex
import sys
import time
import unicodedata
import urllib.error
import urllib.request
import uuid
from base64 import urlsafe_b64decode, urlsafe_b64encode
from datetime import datetime, timezone

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils

# The order of P-256. Of the two signatures (r, s) and (r, n - s), only the one with the smaller s is
# accepted.
N = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551


def b64u(raw):
    return urlsafe_b64encode(raw).rstrip(b"=").decode()


def unb64u(text):
    return urlsafe_b64decode(text + "=" * (-len(text) % 4))


class NoRedirects(urllib.request.HTTPRedirectHandler):
    """A redirect comes from a gateway, and following it would hand the session to another host."""

    def redirect_request(self, *_arguments):
        return None


def ask(path, body=None, **headers):
    """Send a request; return the response's status and body, even for an error."""
    url = os.environ["THIDUA_URL"].rstrip("/") + path
    # A members-only site asks for a session, and a public one ignores it.
    session = {"aud": os.environ["THIDUA_ORIGIN"], "exp": int(time.time()) + 600}
    headers["Thidua-Access"], _ = sign(session, "thidua-session+jws")
    request = urllib.request.Request(url, body, headers)
    try:
        try:
            response = urllib.request.build_opener(NoRedirects).open(request, timeout=30)
        except urllib.error.HTTPError as error:
            response = error
        return response.status, response.read().decode(errors="replace")
    except (OSError, http.client.HTTPException) as error:
        no_result(f"KHÔNG NỐI ĐƯỢC cổng tiếp nhận / cannot reach the door {url}: {error!r}")


def answer(path, field, body=None, **headers):
    """Return the product's own answer: a refusal, or a document with *field*. Gateways answer with any status."""
    status, text = ask(path, body, **headers)
    try:
        told = json.loads(text)
    except ValueError:
        told = None
    if not isinstance(told, dict) or not (
        told.get("type") == f"/v1/refusals/{told.get('code')}" or (status < 300 and field in told)
    ):
        not_the_door(status)
    return told


def not_the_door(status):
    no_result(
        f"{os.environ['THIDUA_URL']}: HTTP {status}, không phải trả lời của thidua; hãy kiểm tra địa chỉ và proxy"
        " / not thidua's own answer; check the address and the proxy"
    )


def no_result(reason):
    print(reason)
    if may_be_recorded:
        print("Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI; gửi lại bằng lệnh sau thì không ghi hai lần.")
        print(
            "The event MAY HAVE BEEN RECORDED; this command repeats it and never records it twice:"
        )
        print(shlex.join([sys.executable, *sys.argv[:4], event_id]))
    sys.exit(1)


def explanation(told):
    return (
        f"{told['title_vi']}. {told['detail_vi']} / {told['title_en']}. {told['detail_en']}\n"
        f"Cách sửa: {told['fix_vi']} / Fix: {told['fix_en']}"
    )


def not_decided(told):
    if "code" not in told:
        no_result("CHƯA XÉT XONG / not decided yet")
    if (told.get("retryable") and may_be_recorded) or len(sys.argv) == 5:
        # An earlier run with this ID may have been recorded.
        no_result(f"CHƯA CÓ KẾT QUẢ / no result: {explanation(told)}")
    print(f"CHƯA VÀO SỔ / not in the log: {explanation(told)}")
    sys.exit(1)


def sign(content, kind):
    """Sign an event or a session; return the compact JWS and its hash (the SHA-256 of `header.payload`)."""
    header = {"alg": "ES256", "kid": os.environ["THIDUA_KID"], "typ": kind}
    payload = json.dumps(content, ensure_ascii=False).encode()
    signing_input = b64u(json.dumps(header).encode()) + "." + b64u(payload)
    with open(os.environ["THIDUA_KEY"], "rb") as file:
        key = serialization.load_pem_private_key(file.read(), None)
    r, s = utils.decode_dss_signature(key.sign(signing_input.encode(), ec.ECDSA(hashes.SHA256())))
    signature = r.to_bytes(32, "big") + min(s, N - s).to_bytes(32, "big")
    return signing_input + "." + b64u(signature), b64u(
        hashlib.sha256(signing_input.encode()).digest()
    )


def normalised(value):
    """Compose Vietnamese letters (NFC) in every text, because the log refuses decomposed ones."""
    if isinstance(value, dict):
        return {normalised(name): normalised(item) for name, item in value.items()}
    if isinstance(value, list):
        return [normalised(item) for item in value]
    return unicodedata.normalize("NFC", value) if isinstance(value, str) else value


def send(event):
    """Send the event as the next of the key's chain; return the response and the event's hash."""
    global may_be_recorded
    service = event["type"].split(".")[1]
    for attempt in range(10):
        time.sleep(random.uniform(0, 0.2 * attempt))
        asked = answer(f"/v1/keys/{os.environ['THIDUA_KID']}/head?service={service}", "heads")
        if "heads" not in asked:
            not_decided(asked)
        head = asked["heads"][service]
        link = {"seq": head["seq"] + 1, "prev": head["hash"] or b64u(hashlib.sha256(b"").digest())}
        jws, event_hash = sign(event | link, "thidua-event+jws")
        headers = {"Content-Type": "application/jose", "Prefer": "wait=10"}
        may_be_recorded = True
        told = answer("/v1/events", "hash", jws.encode(), **headers)
        # These two mean that another worker has moved the chain.
        if told.get("code") not in ("CHAIN_FORK", "CHAIN_EXPECTED"):
            break
    return told, event_hash


def check(told, event_hash):
    """Return whether the server's signed receipt matches the response."""
    status, token = ask(f"/v1/receipts/{event_hash}?signed=true")
    if not re.fullmatch(r"[\w-]+\.[\w-]+\.[\w-]+", token):
        no_result(f"CHƯA LẤY ĐƯỢC biên nhận / the receipt could not be fetched: HTTP {status}")
    signed, _, signature = token.rpartition(".")
    with open(os.environ["THIDUA_DOOR_KEY"], "rb") as file:
        key = serialization.load_pem_public_key(file.read())
    if not isinstance(key, ed25519.Ed25519PublicKey):
        sys.exit(
            "CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check"
            " / the receipt was not checked: this sample needs an Ed25519 door key; use thidua receipt check"
        )
    try:
        key.verify(unb64u(signature), signed.encode())
    except InvalidSignature, ValueError:
        return False
    header, receipt = (json.loads(unb64u(part)) for part in signed.split("."))
    wanted = {name: told[name] for name in ("position", "entry_hash", "outcome")}
    wanted |= {"hash": event_hash, "origin": os.environ["THIDUA_ORIGIN"]}
    return header["typ"] == "thidua-receipt+jws" and wanted.items() <= receipt.items()


# Report an unreadable or invalid file in one line.
sys.excepthook = lambda _kind, fault, _where: print("LỖI / error:", fault, file=sys.stderr)
if len(sys.argv) not in (4, 5):
    sys.exit("Cách dùng / usage: publish.py TYPE SUBJECT DATA.json [ID]")
needed = [f"THIDUA_{name}" for name in ("URL", "ORIGIN", "KEY", "KID", "SOURCE", "DOOR_KEY")]
if missing := [name for name in needed if not os.environ.get(name)]:
    sys.exit(f"CHƯA ĐẶT / not set: {', '.join(missing)}")
wire_type, subject, data_file = sys.argv[1:4]
if wire_type.count(".") != 3:
    sys.exit(
        "TYPE cần tên đầy đủ, như / needs a full name, such as thidua.units.report-submitted.v3"
    )
with open(data_file, encoding="utf-8-sig") as file:
    data = normalised(json.load(file))
# The log records each ID of a source once, so a repeat with the same ID is harmless.
may_be_recorded = len(sys.argv) == 5
event_id = sys.argv[4] if may_be_recorded else str(uuid.uuid4())
event = {
    "specversion": "1.0",
    "id": event_id,
    "source": os.environ["THIDUA_SOURCE"],
    "type": wire_type,
    "subject": subject,
    "time": datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
    "datacontenttype": "application/json",
    "aud": os.environ["THIDUA_ORIGIN"],
    "data": data,
}
told, event_hash = send(event)
if told.get("code") == "DUPLICATE_ID":
    original = answer(f"/v1/receipts/{event_hash}?original=true", "hash")
    if original.get("retryable"):
        not_decided(original)
    if original.get("outcome") == "recorded":
        print("ĐÃ GỬI TRƯỚC ĐÓ, không ghi thêm. / Already sent; nothing more was recorded.")
        told = original
        event_hash = original["hash"]
if "position" not in told:
    not_decided(told)
if told["outcome"] == "recorded":
    print(f"ĐÃ GHI NHẬN tại vị trí {told['position']}, lúc {told['rx']}.")
    print(f"RECORDED at position {told['position']}.")
else:
    print(f"BỊ TỪ CHỐI tại vị trí {told['position']} / REFUSED: {explanation(told)}")
if told["hash"] != event_hash or not check(told, event_hash):
    sys.exit(
        "BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành / the receipt is wrong: tell the operator"
    )
print("Biên nhận đúng, có chữ ký của cổng / the door signed the receipt:", event_hash)
sys.exit(0 if told["outcome"] == "recorded" else 3)
