// Gửi một sự kiện đã ký lên cổng tiếp nhận, chỉ cần thư viện chuẩn của Go. / Publish one signed event using only Go's standard library.
//
//	go run publish.go TYPE SUBJECT DATA.json [ID]
//
// THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/other-languages.md.
// Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa vào sổ / not in the log.
// Mẫu này không tự chống gửi trùng, không thử lại khi tiến trình khác dùng cùng khóa, không chuẩn hóa chữ về NFC.
// It does not recognise a repeated run, retry when another worker uses the key, or normalise text to NFC.
package main

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"os"
	"strings"
	"time"
)

type object = map[string]any

var b64u = base64.RawURLEncoding

func env(name string) string { return os.Getenv("THIDUA_" + name) }

func fail(fault ...any) {
	fmt.Fprintln(os.Stderr, fault...)
	os.Exit(1)
}

// Exit with a one-line message on an error, such as an unreadable or invalid file.
func must[T any](value T, fault error) T {
	if fault != nil {
		fail("LỖI / error:", fault)
	}
	return value
}

func sha256u(text string) string {
	sum := sha256.Sum256([]byte(text))
	return b64u.EncodeToString(sum[:])
}

// Return the decoded content of a PEM file.
func pemOf(name string) []byte {
	block, _ := pem.Decode(must(os.ReadFile(env(name))))
	if block == nil {
		fail("LỖI / error: THIDUA_"+name, "is no PEM file")
	}
	return block.Bytes
}

// Send a request and return the response body, even for an error: it explains the fix in Vietnamese.
func ask(method, path, body string) []byte {
	request := must(http.NewRequest(method, strings.TrimSuffix(env("URL"), "/")+path, strings.NewReader(body)))
	// A members-only site asks for a session, and a public one ignores it.
	session, _ := sign(object{"aud": env("ORIGIN"), "exp": time.Now().Unix() + 600}, "thidua-session+jws")
	request.Header.Set("Thidua-Access", session)
	if body != "" {
		request.Header.Set("Content-Type", "application/jose")
		request.Header.Set("Prefer", "wait=10")
	}
	answer, fault := http.DefaultClient.Do(request)
	if fault != nil {
		fail("KHÔNG NỐI ĐƯỢC cổng tiếp nhận", fault)
	}
	defer answer.Body.Close()
	return must(io.ReadAll(answer.Body))
}

// Parse JSON, keeping numbers as text so that a position does not become a floating-point number.
func read(text []byte) (told object) {
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	decoder.UseNumber()
	if fault := decoder.Decode(&told); fault != nil {
		fail("LỖI / error:", fault)
	}
	return told
}

func notInTheLog(told object) {
	if told["title_vi"] == nil {
		fmt.Println("CHƯA VÀO SỔ: chưa xét xong\nCách sửa: hỏi lại tại", told["receipt"])
	} else {
		fmt.Printf("CHƯA VÀO SỔ: %v. %v\nCách sửa: %v\n", told["title_vi"], told["detail_vi"], told["fix_vi"])
	}
	os.Exit(1)
}

// Sign with ES256: r and s as 32 bytes each, as JOSE requires. Only the smaller of s and n - s is accepted.
func es256(input string) string {
	key, isEC := must(x509.ParsePKCS8PrivateKey(pemOf("KEY"))).(*ecdsa.PrivateKey)
	if !isEC {
		fail("LỖI / error: THIDUA_KEY is no private key for ES256")
	}
	digest := sha256.Sum256([]byte(input))
	r, s, fault := ecdsa.Sign(rand.Reader, key, digest[:])
	must(r, fault)
	if other := new(big.Int).Sub(key.Params().N, s); other.Cmp(s) < 0 {
		s = other
	}
	signature := make([]byte, 64)
	r.FillBytes(signature[:32])
	s.FillBytes(signature[32:])
	return b64u.EncodeToString(signature)
}

// Sign an event or a session; return the compact JWS and its hash.
func sign(content object, kind string) (jws, hash string) {
	header := object{"alg": "ES256", "kid": env("KID"), "typ": kind}
	input := b64u.EncodeToString(must(json.Marshal(header))) + "." + b64u.EncodeToString(must(json.Marshal(content)))
	return input + "." + es256(input), sha256u(input)
}

// Check that the server's signed receipt matches the response.
func receiptHolds(told object, hash string) bool {
	parts := strings.Split(string(ask("GET", "/v1/receipts/"+hash+"?signed=true", "")), ".")
	key, isEd := must(x509.ParsePKIXPublicKey(pemOf("DOOR_KEY"))).(ed25519.PublicKey)
	if !isEd {
		fail("CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check")
	}
	if len(parts) != 3 {
		return false
	}
	signature, fault := b64u.DecodeString(parts[2])
	if fault != nil || !ed25519.Verify(key, []byte(parts[0]+"."+parts[1]), signature) {
		return false
	}
	header, receipt := read(must(b64u.DecodeString(parts[0]))), read(must(b64u.DecodeString(parts[1])))
	same := header["typ"] == "thidua-receipt+jws" && receipt["origin"] == env("ORIGIN") && told["hash"] == hash
	for _, name := range []string{"hash", "position", "entry_hash", "outcome"} {
		same = same && receipt[name] == told[name]
	}
	return same
}

func main() {
	if len(os.Args) != 4 && len(os.Args) != 5 {
		fail("Cách dùng / usage: publish.go TYPE SUBJECT DATA.json [ID]")
	}
	missing := []string{}
	for _, name := range []string{"URL", "ORIGIN", "KEY", "KID", "SOURCE", "DOOR_KEY"} {
		if env(name) == "" {
			missing = append(missing, "THIDUA_"+name)
		}
	}
	if len(missing) > 0 {
		fail("CHƯA ĐẶT / not set:", strings.Join(missing, ", "))
	}
	kind, subject, data := os.Args[1], os.Args[2], read(must(os.ReadFile(os.Args[3])))
	parts := strings.Split(kind, ".")
	if len(parts) != 4 {
		fail("LỖI / error:", errors.New("TYPE is like thidua.pledges.pledge-signed.v1"))
	}

	known := read(ask("GET", "/v1/keys/"+env("KID")+"/head?service="+parts[1], ""))
	if known["heads"] == nil {
		notInTheLog(known)
	}
	head := known["heads"].(object)[parts[1]].(object)
	seq := must(head["seq"].(json.Number).Int64())
	prev, _ := head["hash"].(string)
	if prev == "" {
		prev = sha256u("")
	}
	id := make([]byte, 16)
	must(rand.Read(id))
	event := object{
		"specversion": "1.0", "id": fmt.Sprintf("%x", id), "source": env("SOURCE"), "type": kind, "subject": subject,
		"time": time.Now().UTC().Format(time.RFC3339), "datacontenttype": "application/json",
		"aud": env("ORIGIN"), "seq": seq + 1, "prev": prev, "data": data,
	}
	if len(os.Args) == 5 {
		event["id"] = os.Args[4]
	}
	jws, hash := sign(event, "thidua-event+jws")

	told := read(ask("POST", "/v1/events", jws))
	if told["position"] == nil {
		notInTheLog(told)
	}
	recorded := told["outcome"] == "recorded"
	if recorded {
		fmt.Printf("ĐÃ GHI NHẬN tại vị trí %v, lúc %v.\n", told["position"], told["rx"])
	} else {
		fmt.Printf("BỊ TỪ CHỐI tại vị trí %v: %v. %v\n", told["position"], told["title_vi"], told["detail_vi"])
		fmt.Println("Cách sửa:", told["fix_vi"])
	}
	if !receiptHolds(told, hash) {
		fail("BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành")
	}
	fmt.Println("Biên nhận đúng, có chữ ký của cổng:", hash)
	if !recorded {
		os.Exit(3)
	}
}
