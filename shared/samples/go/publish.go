// Gửi một sự kiện đã ký lên cổng tiếp nhận, chỉ cần thư viện chuẩn của Go. / Publish one signed event using only Go's standard library.
//
//	go run publish.go TYPE SUBJECT DATA.json [ID]
//
// THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/integrate/other-languages.md.
// Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
// Nếu chưa rõ kết quả, mẫu in lệnh gửi lại với cùng ID. / If the outcome is unknown, it prints the command that repeats the ID.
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
	"regexp"
	"runtime"
	"strings"
	"time"
)

type object = map[string]any

var b64u = base64.RawURLEncoding

// The log records each ID of a source once, so a repeat with the same ID is harmless.
var isIDGiven = len(os.Args) == 5
var mayBeRecorded = isIDGiven
var eventID string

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
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	answer, fault := client.Do(request)
	if fault != nil {
		noResult("KHÔNG NỐI ĐƯỢC cổng tiếp nhận", fault)
	}
	defer answer.Body.Close()
	text, fault := io.ReadAll(answer.Body)
	if fault != nil {
		noResult("KHÔNG NỐI ĐƯỢC cổng tiếp nhận", fault)
	}
	return text
}

// Return the JSON object of a response, or nil: a gateway may answer in the door's place, with any text.
func answer(method, path, body string) object {
	text := ask(method, path, body)
	if json.Unmarshal(text, new(object)) != nil {
		return nil
	}
	return read(text)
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

func noResult(reason ...any) {
	fmt.Println(reason...)
	if mayBeRecorded {
		fmt.Println("Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI. Lệnh sau gửi lại mà không ghi hai lần; nếu bị từ chối vì trùng ID thì lần trước đã vào sổ.")
		fmt.Println("The event MAY HAVE BEEN RECORDED. This command never records it twice; a refusal for its ID means that it was logged before:")
		words := []string{os.Args[0]}
		// go run deletes the program that it built.
		if _, source, _, _ := runtime.Caller(0); strings.Contains(os.Args[0], "go-build") {
			words = []string{"go", "run", source}
		}
		for _, word := range append(words, os.Args[1], os.Args[2], os.Args[3], eventID) {
			fmt.Print("'", strings.ReplaceAll(word, "'", `'\''`), "' ")
		}
		fmt.Println()
	}
	os.Exit(1)
}

// Only the door's own final refusal shows that nothing was written, and it says nothing about an earlier run.
func notDecided(told object) {
	if told["type"] != fmt.Sprint("/v1/refusals/", told["code"]) {
		noResult("CHƯA CÓ KẾT QUẢ của cổng tiếp nhận / no result from the door", env("URL"))
	}
	reason := fmt.Sprintf("%v. %v\nCách sửa: %v", told["title_vi"], told["detail_vi"], told["fix_vi"])
	if isIDGiven || (mayBeRecorded && told["retryable"] == true) {
		noResult("CHƯA CÓ KẾT QUẢ:", reason)
	}
	fmt.Println("CHƯA VÀO SỔ:", reason)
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
	token := string(ask("GET", "/v1/receipts/"+hash+"?signed=true", ""))
	if !regexp.MustCompile(`^[\w-]+\.[\w-]+\.[\w-]+$`).MatchString(token) {
		noResult("CHƯA LẤY ĐƯỢC biên nhận / the receipt could not be fetched")
	}
	parts := strings.Split(token, ".")
	key, isEd := must(x509.ParsePKIXPublicKey(pemOf("DOOR_KEY"))).(ed25519.PublicKey)
	if !isEd {
		fail("CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check")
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

	id := make([]byte, 16)
	must(rand.Read(id))
	eventID = fmt.Sprintf("%x", id)
	if isIDGiven {
		eventID = os.Args[4]
	}

	known := answer("GET", "/v1/keys/"+env("KID")+"/head?service="+parts[1], "")
	if known["heads"] == nil {
		notDecided(known)
	}
	head := known["heads"].(object)[parts[1]].(object)
	seq := must(head["seq"].(json.Number).Int64())
	prev, _ := head["hash"].(string)
	if prev == "" {
		prev = sha256u("")
	}
	event := object{
		"specversion": "1.0", "id": eventID, "source": env("SOURCE"), "type": kind, "subject": subject,
		"time": time.Now().UTC().Format(time.RFC3339), "datacontenttype": "application/json",
		"aud": env("ORIGIN"), "seq": seq + 1, "prev": prev, "data": data,
	}
	jws, hash := sign(event, "thidua-event+jws")

	mayBeRecorded = true
	told := answer("POST", "/v1/events", jws)
	if told["position"] == nil {
		notDecided(told)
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
