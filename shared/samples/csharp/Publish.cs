// Gửi một sự kiện đã ký lên cổng tiếp nhận bằng .NET 8, không cần gói nào. / Publish one signed event using only .NET 8.
//
//     dotnet run -- TYPE SUBJECT DATA.json [ID]
//
// THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE: docs/other-languages.md.
// Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa vào sổ / not in the log.
// Mẫu này không tự chống gửi trùng, không thử lại khi tiến trình khác dùng cùng khóa, không chuẩn hóa chữ về NFC.
// It does not recognise a repeated run, retry when another worker uses the key, or normalise text to NFC.
//
// .NET 8 has no Ed25519, so this checks only the hash and position in the response; check the door's signature with
// `thidua receipt`, or with a library such as BouncyCastle: GET /v1/receipts/{hash}?signed=true.
using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

string Env(string name) => Environment.GetEnvironmentVariable("THIDUA_" + name)!;
string B64u(byte[] raw) => Convert.ToBase64String(raw).TrimEnd('=').Replace('+', '-').Replace('/', '_');
string Sha256u(string text) => B64u(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
string? Text(JsonElement json, string name) => json.TryGetProperty(name, out var found) ? found.ToString() : null;
Console.OutputEncoding = Encoding.UTF8;
if (args.Length is not (3 or 4))
{
    Console.Error.WriteLine("Cách dùng / usage: dotnet run -- TYPE SUBJECT DATA.json [ID]");
    return 1;
}
var missing = new[] { "URL", "ORIGIN", "KEY", "KID", "SOURCE" }.Where(name => string.IsNullOrEmpty(Env(name))).ToList();
if (missing.Count > 0)
{
    Console.Error.WriteLine("CHƯA ĐẶT / not set: " + string.Join(", ", missing.Select(name => "THIDUA_" + name)));
    return 1;
}
var (type, subject, data) = (args[0], args[1], File.ReadAllText(args[2]));
var service = type.Split('.')[1];
using var http = new HttpClient { BaseAddress = new Uri(Env("URL")) };
// A members-only site asks for a session, and a public one ignores it.
var expires = DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 600;
var session = $$"""{"exp":{{expires}},"aud":"{{Env("ORIGIN")}}"}""";
http.DefaultRequestHeaders.Add("Thidua-Access", Sign(session, "thidua-session+jws"));

// Step 1. Fetch the head of the key's chain with this service.
var response = await http.GetAsync($"/v1/keys/{Env("KID")}/head?service={service}");
var asked = JsonDocument.Parse(await response.Content.ReadAsStringAsync()).RootElement;
if (!response.IsSuccessStatusCode) return NotInTheLog(asked);
var head = asked.GetProperty("heads").GetProperty(service);
var seq = head.GetProperty("seq").GetInt64() + 1;
var prev = head.GetProperty("hash").GetString() ?? Sha256u("");

// Step 2. Build the event.
var id = JsonEncodedText.Encode(args.Length == 4 ? args[3] : Guid.NewGuid().ToString());
var time = DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
var payload = $$"""{"specversion":"1.0","id":"{{id}}","source":"{{Env("SOURCE")}}","type":"{{type}}","subject":"{{subject}}","time":"{{time}}","datacontenttype":"application/json","aud":"{{Env("ORIGIN")}}","seq":{{seq}},"prev":"{{prev}}","data":{{data}}}""";

// Step 3. Sign it. Its hash covers the JWS without the signature.
var jws = Sign(payload, "thidua-event+jws");
var hash = Sha256u(jws[..jws.LastIndexOf('.')]);

// Step 4. Send the event and wait for the decision. An error response explains the fix in Vietnamese.
var request = new HttpRequestMessage(HttpMethod.Post, "/v1/events") { Content = new StringContent(jws) };
request.Content.Headers.ContentType = new("application/jose");
request.Headers.Add("Prefer", "wait=10");
var answer = await (await http.SendAsync(request)).Content.ReadAsStringAsync();
var told = JsonDocument.Parse(answer).RootElement;

// Step 5. Report the outcome.
if (Text(told, "position") is not { } position) return NotInTheLog(told);
var recorded = Text(told, "outcome") == "recorded";
Console.WriteLine(recorded
    ? $"ĐÃ GHI NHẬN tại vị trí {position}, lúc {Text(told, "rx")}."
    : $"BỊ TỪ CHỐI tại vị trí {position}: {Text(told, "title_vi")}. {Text(told, "detail_vi")}\nCách sửa: {Text(told, "fix_vi")}");
if (Text(told, "hash") != hash)
{
    Console.Error.WriteLine("BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành");
    return 1;
}
Console.WriteLine($"Biên nhận đúng: {hash}");
return recorded ? 0 : 3;

int NotInTheLog(JsonElement told)
{
    Console.WriteLine($"CHƯA VÀO SỔ: {Text(told, "title_vi") ?? "chưa xét xong"}. {Text(told, "detail_vi")}");
    Console.WriteLine($"Cách sửa: {Text(told, "fix_vi") ?? "hỏi lại tại " + Text(told, "receipt")}");
    return 1;
}

// Return the compact JWS of an event or a session. .NET gives r and s as 32 bytes each, as JOSE requires; only the
// smaller of s and n - s is accepted.
string Sign(string content, string kind)
{
    var header = $$"""{"alg":"ES256","kid":"{{Env("KID")}}","typ":"{{kind}}"}""";
    var input = B64u(Encoding.UTF8.GetBytes(header)) + "." + B64u(Encoding.UTF8.GetBytes(content));
    using var key = ECDsa.Create();
    key.ImportFromPem(File.ReadAllText(Env("KEY")));
    var signature = key.SignData(Encoding.UTF8.GetBytes(input), HashAlgorithmName.SHA256);
    var n = BigInteger.Parse("00ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", NumberStyles.HexNumber);
    var s = new BigInteger(signature.AsSpan(32), isUnsigned: true, isBigEndian: true);
    var low = BigInteger.Min(s, n - s).ToByteArray(isUnsigned: true, isBigEndian: true);
    signature.AsSpan(32).Clear();
    low.CopyTo(signature.AsSpan(64 - low.Length));
    return input + "." + B64u(signature);
}
