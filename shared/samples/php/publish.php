<?php
/*
 * Gửi một sự kiện đã ký lên cổng tiếp nhận bằng PHP 8 (openssl, sodium, intl). / Publish one signed event with PHP 8 (openssl, sodium, intl).
 *
 *     php publish.php TYPE SUBJECT DATA.json [ID]
 *
 * THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/integrate/other-languages.md.
 * Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
 * Không có ID thì mỗi lần chạy là một sự kiện mới. / Without an ID, every run is a new event.
 */
declare(strict_types=1);

function b64u(string $raw): string { return rtrim(strtr(base64_encode($raw), '+/', '-_'), '='); }
function unb64u(string $text): string { return base64_decode(strtr($text, '-_', '+/')); }
function sha256u(string $raw): string { return b64u(hash('sha256', $raw, true)); }
function json(mixed $value): string { return json_encode($value, JSON_UNESCAPED_SLASHES | JSON_UNESCAPED_UNICODE | JSON_THROW_ON_ERROR); }

/** Send a request and return the response's status and body, even for an error. */
function ask(string $path, ?string $body = null, array $headers = []): array {
    // A members-only site asks for a session, and a public one ignores it.
    [$session] = sign(['aud' => getenv('THIDUA_ORIGIN'), 'exp' => time() + 600], 'thidua-session+jws');
    $headers[] = "Thidua-Access: $session";
    $http = ['method' => $body === null ? 'GET' : 'POST', 'header' => $headers, 'content' => $body ?? '',
        'ignore_errors' => true, 'follow_location' => 0, 'timeout' => 30];
    $url = rtrim(getenv('THIDUA_URL'), '/') . $path;
    $answer = @file_get_contents($url, false, stream_context_create(['http' => $http]));
    if ($answer === false) no_result("KHÔNG NỐI ĐƯỢC cổng tiếp nhận / cannot reach the door $url");
    return [(int) (explode(' ', $http_response_header[0] ?? '')[1] ?? 0), $answer];
}

/** Return the product's own answer: a refusal, or a document with the field. Gateways answer with any status. */
function answer(string $path, string $field, ?string $body = null, array $headers = []): array {
    [$status, $text] = ask($path, $body, $headers);
    $told = json_decode($text, true);
    $is_refusal = is_string($told['code'] ?? null) && ($told['type'] ?? '') === "/v1/refusals/{$told['code']}";
    if (is_array($told) && ($is_refusal || ($status < 300 && isset($told[$field])))) return $told;
    no_result(getenv('THIDUA_URL') . ": HTTP $status, không phải trả lời của thidua; hãy kiểm tra địa chỉ và proxy"
        . " / not thidua's own answer; check the address and the proxy");
}

function no_result(string $reason): never {
    global $argv, $id, $may_be_recorded;
    echo "$reason\n";
    if ($may_be_recorded) {
        echo "Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI; gửi lại bằng lệnh sau thì không ghi hai lần.\n";
        echo "The event MAY HAVE BEEN RECORDED; this command repeats it and never records it twice:\n";
        echo implode(' ', array_map('escapeshellarg', [PHP_BINARY, ...array_slice($argv, 0, 4), $id])), "\n";
    }
    exit(1);
}

function explanation(array $told): string {
    return "{$told['title_vi']}. {$told['detail_vi']} / {$told['title_en']}. {$told['detail_en']}\n"
        . "Cách sửa: {$told['fix_vi']} / Fix: {$told['fix_en']}";
}

function not_decided(array $told): never {
    global $argc, $may_be_recorded;
    if (!isset($told['code'])) no_result('CHƯA XÉT XONG / not decided yet');
    // An earlier run with this ID may have been recorded.
    if ((($told['retryable'] ?? false) && $may_be_recorded) || $argc === 5) no_result('CHƯA CÓ KẾT QUẢ / no result: ' . explanation($told));
    echo 'CHƯA VÀO SỔ / not in the log: ', explanation($told), "\n";
    exit(1);
}

/** Convert OpenSSL's DER signature to JOSE: r and s as 32 bytes each, using the smaller of s and n - s. */
function jose(string $der): string {
    $at = 2; // a P-256 signature always fits the short form of DER
    $numbers = [];
    for ($i = 0; $i < 2; $i++) {
        $length = ord($der[$at + 1]);
        $numbers[] = str_pad(ltrim(substr($der, $at + 2, $length), "\0"), 32, "\0", STR_PAD_LEFT);
        $at += 2 + $length;
    }
    [$r, $s] = $numbers;
    $n = hex2bin('ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551');
    $half = hex2bin('7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a8');
    if (strcmp($s, $half) > 0) {
        for ($i = 31, $borrow = 0; $i >= 0; $i--) {
            $digit = ord($n[$i]) - ord($s[$i]) - $borrow;
            $borrow = $digit < 0 ? 1 : 0;
            $s[$i] = chr($digit + 256 * $borrow);
        }
    }
    return $r . $s;
}

/** Sign an event or a session; return the compact JWS and its hash. */
function sign(array $content, string $kind): array {
    $input = b64u(json(['alg' => 'ES256', 'kid' => getenv('THIDUA_KID'), 'typ' => $kind])) . '.' . b64u(json($content));
    $key = openssl_pkey_get_private(file_get_contents(getenv('THIDUA_KEY')));
    if (!$key || (openssl_pkey_get_details($key)['ec']['curve_name'] ?? '') !== 'prime256v1') {
        throw new Exception('THIDUA_KEY không phải khóa ES256 / is no private key for ES256');
    }
    openssl_sign($input, $der, $key, OPENSSL_ALGO_SHA256);
    return [$input . '.' . b64u(jose($der)), sha256u($input)];
}

/** Compose Vietnamese letters (NFC) in every text, because the log refuses decomposed ones. */
function normalised(mixed $value): mixed {
    if (is_object($value)) return (object) normalised((array) $value);
    if (is_array($value)) return array_combine(array_map('normalised', array_keys($value)), array_map('normalised', $value));
    if (!is_string($value)) return $value;
    if (class_exists('Normalizer')) return Normalizer::normalize($value);
    return preg_match('/\p{M}/u', $value) ? throw new Exception('Chữ tổ hợp cần php-intl / decomposed text needs php-intl') : $value;
}

/** Send the event as the next of the key's chain; return the response and the event's hash. */
function send(array $event): array {
    global $may_be_recorded;
    $service = explode('.', $event['type'])[1];
    for ($attempt = 0; $attempt < 10; $attempt++) {
        usleep(random_int(0, 200_000 * $attempt));
        $asked = answer('/v1/keys/' . getenv('THIDUA_KID') . "/head?service=$service", 'heads');
        $head = $asked['heads'][$service] ?? not_decided($asked);
        [$jws, $hash] = sign($event + ['seq' => $head['seq'] + 1, 'prev' => $head['hash'] ?? sha256u('')], 'thidua-event+jws');
        $may_be_recorded = true;
        $told = answer('/v1/events', 'hash', $jws, ['Content-Type: application/jose', 'Prefer: wait=10']);
        // These two mean that another worker has moved the chain.
        if (!in_array($told['code'] ?? '', ['CHAIN_FORK', 'CHAIN_EXPECTED'], true)) break;
    }
    return [$told, $hash];
}

/** Check that the server's signed receipt matches the response. */
function receipt_holds(array $told, string $hash): bool {
    [$status, $token] = ask("/v1/receipts/$hash?signed=true");
    if (!preg_match('/^[\w-]+\.[\w-]+\.[\w-]+$/', $token)) no_result("CHƯA LẤY ĐƯỢC biên nhận / the receipt could not be fetched: HTTP $status");
    [$header, $payload, $signature] = explode('.', $token);
    // An Ed25519 public key's DER is 12 fixed bytes, followed by the 32 bytes of the key itself.
    $der = unb64u(preg_replace('/-----[A-Z ]+-----|\s/', '', file_get_contents(getenv('THIDUA_DOOR_KEY'))));
    if (!str_starts_with(base64_encode($der), 'MCowBQYDK2VwAyEA')) {
        fwrite(STDERR, "CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check"
            . " / the receipt was not checked: this sample needs an Ed25519 door key; use thidua receipt check\n");
        exit(1);
    }
    if (strlen(unb64u($signature)) !== 64
        || !sodium_crypto_sign_verify_detached(unb64u($signature), "$header.$payload", substr($der, -32))) {
        return false;
    }
    $receipt = json_decode(unb64u($payload), true);
    return json_decode(unb64u($header), true)['typ'] === 'thidua-receipt+jws'
        && [$told['hash'], $receipt['hash'], $receipt['origin']] === [$hash, $hash, getenv('THIDUA_ORIGIN')]
        && [$receipt['position'], $receipt['entry_hash'], $receipt['outcome']]
            === [$told['position'], $told['entry_hash'], $told['outcome']];
}

// Report an unreadable or invalid file in one line.
set_error_handler(fn(int $level, string $what) => error_reporting() & $level ? throw new ErrorException($what) : true);
set_exception_handler(function (Throwable $fault): void {
    fwrite(STDERR, "LỖI / error: {$fault->getMessage()}\n");
    exit(1);
});
if ($argc !== 4 && $argc !== 5) throw new Exception('Cách dùng / usage: publish.php TYPE SUBJECT DATA.json [ID]');
$needed = ['THIDUA_URL', 'THIDUA_ORIGIN', 'THIDUA_KEY', 'THIDUA_KID', 'THIDUA_SOURCE', 'THIDUA_DOOR_KEY'];
$missing = array_filter($needed, fn(string $name) => !getenv($name));
if ($missing) throw new Exception('CHƯA ĐẶT / not set: ' . implode(', ', $missing));
[, $type, $subject, $file] = $argv;
if (substr_count($type, '.') !== 3) throw new Exception('TYPE cần tên đầy đủ, như / needs a full name, such as thidua.units.report-submitted.v3');
// The log records each ID of a source once, so a repeat with the same ID is harmless.
$may_be_recorded = $argc === 5;
$id = $argv[4] ?? bin2hex(random_bytes(16));
$data = normalised(json_decode(preg_replace('/^\xEF\xBB\xBF/', '', file_get_contents($file)), false, 64, JSON_THROW_ON_ERROR));
[$told, $hash] = send([
    'specversion' => '1.0',
    'id' => $id,
    'source' => getenv('THIDUA_SOURCE'),
    'type' => $type,
    'subject' => $subject,
    'time' => gmdate('Y-m-d\TH:i:s\Z'),
    'datacontenttype' => 'application/json',
    'aud' => getenv('THIDUA_ORIGIN'),
    'data' => $data,
]);
if (($told['code'] ?? '') === 'DUPLICATE_ID') {
    $original = answer("/v1/receipts/$hash?original=true", 'hash');
    if ($original['retryable'] ?? false) not_decided($original);
    if (($original['outcome'] ?? '') === 'recorded') {
        echo "ĐÃ GỬI TRƯỚC ĐÓ, không ghi thêm. / Already sent; nothing more was recorded.\n";
        $told = $original;
        $hash = $original['hash'];
    }
}
if (!isset($told['position'])) not_decided($told);
if ($told['outcome'] === 'recorded') {
    echo "ĐÃ GHI NHẬN tại vị trí {$told['position']}, lúc {$told['rx']}.\nRECORDED at position {$told['position']}.\n";
} else {
    echo "BỊ TỪ CHỐI tại vị trí {$told['position']} / REFUSED: ", explanation($told), "\n";
}
if (!receipt_holds($told, $hash)) {
    fwrite(STDERR, "BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành / the receipt is wrong: tell the operator\n");
    exit(1);
}
echo "Biên nhận đúng, có chữ ký của cổng / the door signed the receipt: $hash\n";
exit($told['outcome'] === 'recorded' ? 0 : 3);
