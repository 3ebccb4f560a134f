<?php
/*
 * Gửi một sự kiện đã ký lên cổng tiếp nhận bằng PHP 8 (openssl, sodium, intl). / Publish one signed event with PHP 8 (openssl, sodium, intl).
 *
 *     php publish.php TYPE SUBJECT DATA.json [ID]
 *
 * THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/other-languages.md.
 * Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa vào sổ / not in the log.
 * Chạy lại không ghi thêm; muốn gửi lại cùng nội dung, hãy đặt ID mới.
 * Running it again records nothing more; to send the same content anew, give a new ID.
 */
declare(strict_types=1);

function b64u(string $raw): string { return rtrim(strtr(base64_encode($raw), '+/', '-_'), '='); }
function unb64u(string $text): string { return base64_decode(strtr($text, '-_', '+/')); }
function sha256u(string $raw): string { return b64u(hash('sha256', $raw, true)); }
function json(mixed $value): string { return json_encode($value, JSON_UNESCAPED_SLASHES | JSON_UNESCAPED_UNICODE | JSON_THROW_ON_ERROR); }

/** Send a request and return the response body, even for an error: it explains the fix in Vietnamese. */
function ask(string $path, ?string $body = null, array $headers = []): string {
    // A members-only site asks for a session, and a public one ignores it.
    [$session] = sign(['aud' => getenv('THIDUA_ORIGIN'), 'exp' => time() + 600], 'thidua-session+jws');
    $headers[] = "Thidua-Access: $session";
    $http = ['method' => $body === null ? 'GET' : 'POST', 'header' => $headers, 'content' => $body ?? '',
        'ignore_errors' => true, 'timeout' => 30];
    $url = rtrim(getenv('THIDUA_URL'), '/') . $path;
    $answer = @file_get_contents($url, false, stream_context_create(['http' => $http]));
    if ($answer === false) {
        fwrite(STDERR, "KHÔNG NỐI ĐƯỢC cổng tiếp nhận $url\n");
        exit(1);
    }
    return $answer;
}

function not_in_the_log(array $told): never {
    echo 'CHƯA VÀO SỔ: ', $told['title_vi'] ?? 'chưa xét xong', '. ', $told['detail_vi'] ?? '', "\n";
    echo 'Cách sửa: ', $told['fix_vi'] ?? "hỏi lại tại {$told['receipt']}", "\n";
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
    $service = explode('.', $event['type'])[1];
    for ($attempt = 0; $attempt < 10; $attempt++) {
        usleep(random_int(0, 200_000 * $attempt));
        $asked = json_decode(ask('/v1/keys/' . getenv('THIDUA_KID') . "/head?service=$service"), true);
        $head = $asked['heads'][$service] ?? not_in_the_log($asked);
        [$jws, $hash] = sign($event + ['seq' => $head['seq'] + 1, 'prev' => $head['hash'] ?? sha256u('')], 'thidua-event+jws');
        $told = json_decode(ask('/v1/events', $jws, ['Content-Type: application/jose', 'Prefer: wait=10']), true);
        // These two mean that another worker has moved the chain.
        if (!in_array($told['code'] ?? '', ['CHAIN_FORK', 'CHAIN_EXPECTED'], true)) break;
    }
    return [$told, $hash];
}

/** Check that the server's signed receipt matches the response. */
function receipt_holds(array $told, string $hash): bool {
    [$header, $payload, $signature] = explode('.', ask("/v1/receipts/$hash?signed=true")) + ['', '', ''];
    // An Ed25519 public key's DER is 12 fixed bytes, followed by the 32 bytes of the key itself.
    $der = unb64u(preg_replace('/-----[A-Z ]+-----|\s/', '', file_get_contents(getenv('THIDUA_DOOR_KEY'))));
    if (!str_starts_with(base64_encode($der), 'MCowBQYDK2VwAyEA')) {
        fwrite(STDERR, "CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check\n");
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
$data = normalised(json_decode(file_get_contents($file), false, 64, JSON_THROW_ON_ERROR));
[$told, $hash] = send([
    'specversion' => '1.0',
    // The log records each ID of a source once, so an ID that follows from the content makes a repeat harmless.
    'id' => $argv[4] ?? hash('sha256', json([$type, $subject, $data])),
    'source' => getenv('THIDUA_SOURCE'),
    'type' => $type,
    'subject' => $subject,
    'time' => gmdate('Y-m-d\TH:i:s\Z'),
    'datacontenttype' => 'application/json',
    'aud' => getenv('THIDUA_ORIGIN'),
    'data' => $data,
]);
if (($told['code'] ?? '') === 'DUPLICATE_ID') {
    $original = json_decode(ask("/v1/receipts/$hash?original=true"), true);
    if (($original['outcome'] ?? '') === 'recorded') {
        echo "ĐÃ GỬI TRƯỚC ĐÓ, không ghi thêm. Muốn gửi lại cùng nội dung, hãy đặt ID mới.\n";
        $told = $original;
        $hash = $original['hash'];
    }
}
if (!isset($told['position'])) not_in_the_log($told);
if ($told['outcome'] === 'recorded') {
    echo "ĐÃ GHI NHẬN tại vị trí {$told['position']}, lúc {$told['rx']}.\n";
} else {
    echo "BỊ TỪ CHỐI tại vị trí {$told['position']}: {$told['title_vi']}. {$told['detail_vi']}\nCách sửa: {$told['fix_vi']}\n";
}
if (!receipt_holds($told, $hash)) {
    fwrite(STDERR, "BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành\n");
    exit(1);
}
echo "Biên nhận đúng, có chữ ký của cổng: $hash\n";
exit($told['outcome'] === 'recorded' ? 0 : 3);
