"""
Gửi một sự kiện đã ký lên cổng tiếp nhận, chỉ cần gói `cryptography`. / Publish one signed event using only `cryptography`.

    python3 publish.py TYPE SUBJECT DATA.json [ID]

THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/other-languages.md.
Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa vào sổ / not in the log.
Chạy lại không ghi thêm; muốn gửi lại cùng nội dung, hãy đặt ID mới.
Running it again records nothing more; to send the same content anew, give a new ID.
"""

import hashlib
import json
import os
import random
import sys
import time
import unicodedata
import urllib.error
import urllib.request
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


def ask(path, body=None, **headers):
    """Send a request and return the response body, even for an error: it explains the fix in Vietnamese."""
    url = os.environ["THIDUA_URL"].rstrip("/") + path
    # A members-only site asks for a session, and a public one ignores it.
    session = {"aud": os.environ["THIDUA_ORIGIN"], "exp": int(time.time()) + 600}
    headers["Thidua-Access"], _ = sign(session, "thidua-session+jws")
    try:
        return urllib.request.urlopen(urllib.request.Request(url, body, headers), timeout=30).read()
    except urllib.error.HTTPError as error:
        return error.read()
    except OSError as error:
        sys.exit(f"KHÔNG NỐI ĐƯỢC cổng tiếp nhận {url}: {error}")


def not_in_the_log(told):
    print("CHƯA VÀO SỔ:", told.get("title_vi", "chưa xét xong"), told.get("detail_vi", ""))
    print("Cách sửa:", told.get("fix_vi") or f"hỏi lại tại {told.get('receipt')}")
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
    service = event["type"].split(".")[1]
    for attempt in range(10):
        time.sleep(random.uniform(0, 0.2 * attempt))
        asked = json.loads(ask(f"/v1/keys/{os.environ['THIDUA_KID']}/head?service={service}"))
        if "heads" not in asked:
            not_in_the_log(asked)
        head = asked["heads"][service]
        link = {"seq": head["seq"] + 1, "prev": head["hash"] or b64u(hashlib.sha256(b"").digest())}
        jws, event_hash = sign(event | link, "thidua-event+jws")
        headers = {"Content-Type": "application/jose", "Prefer": "wait=10"}
        told = json.loads(ask("/v1/events", jws.encode(), **headers))
        # These two mean that another worker has moved the chain.
        if told.get("code") not in ("CHAIN_FORK", "CHAIN_EXPECTED"):
            break
    return told, event_hash


def check(told, event_hash):
    """Return whether the server's signed receipt matches the response."""
    token = ask(f"/v1/receipts/{event_hash}?signed=true").decode()
    signed, _, signature = token.rpartition(".")
    with open(os.environ["THIDUA_DOOR_KEY"], "rb") as file:
        key = serialization.load_pem_public_key(file.read())
    if not isinstance(key, ed25519.Ed25519PublicKey):
        sys.exit(
            "CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check"
        )
    try:
        key.verify(unb64u(signature), signed.encode())
    except (InvalidSignature, ValueError):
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
with open(data_file, encoding="utf-8-sig") as file:
    data = normalised(json.load(file))
# The log records each ID of a source once, so an ID that follows from the content makes a repeat harmless.
content = json.dumps([wire_type, subject, data], sort_keys=True)
event_id = sys.argv[4] if len(sys.argv) == 5 else hashlib.sha256(content.encode()).hexdigest()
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
    original = json.loads(ask(f"/v1/receipts/{event_hash}?original=true"))
    if original.get("outcome") == "recorded":
        print("ĐÃ GỬI TRƯỚC ĐÓ, không ghi thêm. Muốn gửi lại cùng nội dung, hãy đặt ID mới.")
        told = original
        event_hash = original["hash"]
if "position" not in told:
    not_in_the_log(told)
if told["outcome"] == "recorded":
    print(f"ĐÃ GHI NHẬN tại vị trí {told['position']}, lúc {told['rx']}.")
else:
    print(f"BỊ TỪ CHỐI tại vị trí {told['position']}: {told['title_vi']}. {told['detail_vi']}")
    print("Cách sửa:", told["fix_vi"])
if told["hash"] != event_hash or not check(told, event_hash):
    sys.exit("BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành")
print("Biên nhận đúng, có chữ ký của cổng:", event_hash)
sys.exit(0 if told["outcome"] == "recorded" else 3)
