// Gửi một sự kiện đã ký lên cổng tiếp nhận bằng .NET 8, không cần gói nào. / Publish one signed event using only .NET 8.
//
//     dotnet run -- TYPE SUBJECT DATA.json [ID]
//
// THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE: docs/integrate/other-languages.md.
// Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
// Nếu chưa rõ kết quả, mẫu in lệnh gửi lại với cùng ID. / If the outcome is unknown, it prints the command that repeats the ID.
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
string? Text(JsonElement json, string name) =>
    json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var found) ? found.ToString() : null;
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
// The log records each ID of a source once, so a repeat with the same ID is harmless.
var eventId = args.Length == 4 ? args[3] : Guid.NewGuid().ToString();
var mayBeRecorded = args.Length == 4;
using var http = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(Env("URL")) };
// A members-only site asks for a session, and a public one ignores it.
var expires = DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 600;
var session = $$"""{"exp":{{expires}},"aud":"{{Env("ORIGIN")}}"}""";
http.DefaultRequestHeaders.Add("Thidua-Access", Sign(session, "thidua-session+jws"));

// Step 1. Fetch the head of the key's chain with this service.
var asked = await Answer(new HttpRequestMessage(HttpMethod.Get, $"/v1/keys/{Env("KID")}/head?service={service}"));
if (Text(asked, "heads") is null) return NotDecided(asked);
var head = asked.GetProperty("heads").GetProperty(service);
var seq = head.GetProperty("seq").GetInt64() + 1;
var prev = head.GetProperty("hash").GetString() ?? Sha256u("");

// Step 2. Build the event.
var id = JsonEncodedText.Encode(eventId);
var time = DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
var payload = $$"""{"specversion":"1.0","id":"{{id}}","source":"{{Env("SOURCE")}}","type":"{{type}}","subject":"{{subject}}","time":"{{time}}","datacontenttype":"application/json","aud":"{{Env("ORIGIN")}}","seq":{{seq}},"prev":"{{prev}}","data":{{data}}}""";

// Step 3. Sign it. Its hash covers the JWS without the signature.
var jws = Sign(payload, "thidua-event+jws");
var hash = Sha256u(jws[..jws.LastIndexOf('.')]);

// Step 4. Send the event and wait for the decision. An error response explains the fix in Vietnamese.
var request = new HttpRequestMessage(HttpMethod.Post, "/v1/events") { Content = new StringContent(jws) };
request.Content.Headers.ContentType = new("application/jose");
request.Headers.Add("Prefer", "wait=10");
mayBeRecorded = true;
var told = await Answer(request);

// Step 5. Report the outcome.
if (Text(told, "position") is not { } position) return NotDecided(told);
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

// Return the JSON of a response, or no value if it is lost or a gateway has answered with other text.
async Task<JsonElement> Answer(HttpRequestMessage message)
{
    try
    {
        return JsonDocument.Parse(await (await http.SendAsync(message)).Content.ReadAsStringAsync()).RootElement;
    }
    catch (Exception fault) when (fault is HttpRequestException or TaskCanceledException or JsonException)
    {
        Console.Error.WriteLine(fault.Message);
        return default;
    }
}

// Only the door's own final refusal shows that nothing was written, and it says nothing about an earlier run.
int NotDecided(JsonElement told)
{
    var isOwn = Text(told, "type") == "/v1/refusals/" + Text(told, "code");
    var isFinal = isOwn && args.Length == 3 && !(mayBeRecorded && Text(told, "retryable") == bool.TrueString);
    Console.WriteLine(isOwn
        ? $"{(isFinal ? "CHƯA VÀO SỔ" : "CHƯA CÓ KẾT QUẢ")}: {Text(told, "title_vi")}. {Text(told, "detail_vi")}\nCách sửa: {Text(told, "fix_vi")}"
        : $"CHƯA CÓ KẾT QUẢ của cổng tiếp nhận / no result from the door {Env("URL")}");
    if (isFinal || !mayBeRecorded) return 1;
    Console.WriteLine("Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI. Lệnh sau gửi lại mà không ghi hai lần; nếu bị từ chối vì trùng ID thì lần trước đã vào sổ.");
    Console.WriteLine("The event MAY HAVE BEEN RECORDED. This command never records it twice; a refusal for its ID means that it was logged before:");
    Console.WriteLine($"dotnet run -- {type} {subject} \"{args[2]}\" {eventId}");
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
