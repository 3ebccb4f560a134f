// Gửi một sự kiện đã ký lên cổng tiếp nhận bằng JDK 17, không cần thư viện. / Publish one signed event using only JDK 17.
//
//     java Publish.java TYPE SUBJECT DATA.json [ID]
//
// THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/integrate/other-languages.md.
// Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
// Nếu chưa rõ kết quả, mẫu in lệnh gửi lại với cùng ID. / If the outcome is unknown, it prints the command that repeats the ID.
// Mẫu này không tự chống gửi trùng, không thử lại khi tiến trình khác dùng cùng khóa, không chuẩn hóa chữ về NFC.
// It does not recognise a repeated run, retry when another worker uses the key, or normalise text to NFC.
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

public class Publish {
    static final BigInteger N = new BigInteger("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", 16);
    static final PrintStream OUT = new PrintStream(System.out, true, UTF_8);
    static final HttpClient HTTP = HttpClient.newHttpClient();
    // The log records each ID of a source once, so a repeat with the same ID is harmless.
    static boolean isIdGiven, mayBeRecorded;
    static String repeat;

    static String env(String name) { return System.getenv("THIDUA_" + name); }
    static String b64u(byte[] raw) { return Base64.getUrlEncoder().withoutPadding().encodeToString(raw); }
    static byte[] unb64u(String text) { return Base64.getUrlDecoder().decode(text); }
    static String sha256u(String text) throws Exception {
        return b64u(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    /** Return the decoded content of a PEM file. */
    static byte[] pem(String name) throws Exception {
        return Base64.getDecoder().decode(Files.readString(Path.of(env(name))).replaceAll("-----[^-]+-----|\\s", ""));
    }

    /** Return the first field with this name in a JSON response, or "". A real program should use a JSON library. */
    static String member(String name, String json) {
        Matcher found = Pattern.compile("\"" + name + "\": ?(?:\"([^\"]*)\"|([0-9]+))").matcher(json);
        return !found.find() ? "" : found.group(1) != null ? found.group(1) : found.group(2);
    }

    /** Send a request and return the response body, even for an error: it explains the fix in Vietnamese. */
    static String ask(String path, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(env("URL").replaceAll("/$", "") + path));
        // A members-only site asks for a session, and a public one ignores it.
        String session = """
            {"aud":"%s","exp":%s}""".formatted(env("ORIGIN"), Instant.now().getEpochSecond() + 600);
        request.header("Thidua-Access", sign(session, "thidua-session+jws"));
        if (body != null)
            request.header("Content-Type", "application/jose").header("Prefer", "wait=10")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        try {
            return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8)).body();
        } catch (IOException error) {
            noResult("KHÔNG NỐI ĐƯỢC cổng tiếp nhận " + env("URL") + ": " + error);
            throw error;
        }
    }

    static void noResult(String reason) {
        OUT.println(reason);
        if (mayBeRecorded) {
            OUT.println("Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI. Lệnh sau gửi lại mà không ghi hai lần; nếu bị từ chối vì trùng ID thì lần trước đã vào sổ.");
            OUT.println("The event MAY HAVE BEEN RECORDED. This command never records it twice; a refusal for its ID means that it was logged before:");
            OUT.println(repeat);
        }
        System.exit(1);
    }

    /** Only the door's own final refusal shows that nothing was written, and it says nothing about an earlier run. */
    static void notDecided(String told) {
        if (!member("type", told).equals("/v1/refusals/" + member("code", told)))
            noResult("CHƯA CÓ KẾT QUẢ của cổng tiếp nhận / no result from the door " + env("URL"));
        String reason = member("title_vi", told) + ". " + member("detail_vi", told) + "\nCách sửa: " + member("fix_vi", told);
        if (isIdGiven || (mayBeRecorded && told.matches("(?s).*\"retryable\": ?true.*"))) noResult("CHƯA CÓ KẾT QUẢ: " + reason);
        OUT.println("CHƯA VÀO SỔ: " + reason);
        System.exit(1);
    }

    /** Sign with ES256: r and s as 32 bytes each ("inP1363Format"). Only the smaller of s and n - s is accepted. */
    static byte[] es256(String input) throws Exception {
        Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
        signature.initSign(KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pem("KEY"))));
        signature.update(input.getBytes(UTF_8));
        byte[] raw = signature.sign();
        BigInteger s = new BigInteger(1, raw, 32, 32);
        byte[] low = s.min(N.subtract(s)).toByteArray();
        Arrays.fill(raw, 32, 64, (byte) 0);
        int length = Math.min(low.length, 32);
        System.arraycopy(low, low.length - length, raw, 64 - length, length);
        return raw;
    }

    /** Sign an event or a session, and return the compact JWS. */
    static String sign(String content, String kind) throws Exception {
        String header = """
            {"alg":"ES256","kid":"%s","typ":"%s"}""".formatted(env("KID"), kind);
        String input = b64u(header.getBytes(UTF_8)) + "." + b64u(content.getBytes(UTF_8));
        return input + "." + b64u(es256(input));
    }

    /** Check that the server's signed receipt matches the response. */
    static boolean receiptHolds(String told, String hash) throws Exception {
        String token = ask("/v1/receipts/" + hash + "?signed=true", null);
        if (!token.matches("[\\w-]+\\.[\\w-]+\\.[\\w-]+")) noResult("CHƯA LẤY ĐƯỢC biên nhận / the receipt could not be fetched");
        String[] parts = token.split("\\.");
        // The DER of every Ed25519 public key starts with the same 12 bytes.
        if (!b64u(pem("DOOR_KEY")).startsWith("MCowBQYDK2VwAyEA")) {
            OUT.println("CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check");
            System.exit(1);
        }
        Signature signature = Signature.getInstance("Ed25519");
        signature.initVerify(KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(pem("DOOR_KEY"))));
        signature.update((parts[0] + "." + parts[1]).getBytes(UTF_8));
        try {
            if (!signature.verify(unb64u(parts[2]))) return false;
        } catch (SignatureException | IllegalArgumentException malformed) {
            return false;
        }
        String header = new String(unb64u(parts[0]), UTF_8), receipt = new String(unb64u(parts[1]), UTF_8);
        boolean same = member("typ", header).equals("thidua-receipt+jws") && member("origin", receipt).equals(env("ORIGIN"))
            && member("hash", told).equals(hash) && member("hash", receipt).equals(hash);
        for (String name : new String[] {"position", "entry_hash", "outcome"})
            same = same && member(name, receipt).equals(member(name, told));
        return same;
    }

    /** Publish the event, and report an unreadable or invalid file in one line. */
    public static void main(String[] args) {
        try {
            publish(args);
        } catch (Exception fault) {
            new PrintStream(System.err, true, UTF_8).println("LỖI / error: " + fault);
            System.exit(1);
        }
    }

    static void publish(String[] args) throws Exception {
        if (args.length != 3 && args.length != 4) throw new Exception("Cách dùng / usage: Publish.java TYPE SUBJECT DATA.json [ID]");
        List<String> missing = Stream.of("URL", "ORIGIN", "KEY", "KID", "SOURCE", "DOOR_KEY")
            .filter(name -> env(name) == null || env(name).isEmpty()).map(name -> "THIDUA_" + name).toList();
        if (!missing.isEmpty()) throw new Exception("CHƯA ĐẶT / not set: " + String.join(", ", missing));
        String type = args[0], subject = args[1], data = Files.readString(Path.of(args[2]));
        String id = args.length == 4 ? args[3] : UUID.randomUUID().toString();
        if (!id.matches("[A-Za-z0-9._:/-]{1,64}")) throw new Exception("ID gồm 1–64 ký tự / ID has 1 to 64 of A-Za-z0-9._:/-");
        isIdGiven = mayBeRecorded = args.length == 4;
        repeat = String.join(" ", Stream.of("java", System.getProperty("jdk.launcher.sourcefile", "Publish"), type, subject, args[2], id)
            .map(word -> "'" + word.replace("'", "'\\''") + "'").toList());
        String service = type.split("\\.")[1];
        String head = ask("/v1/keys/" + env("KID") + "/head?service=" + service, null);
        if (member("seq", head).isEmpty()) notDecided(head);
        String prev = member("hash", head).isEmpty() ? sha256u("") : member("hash", head);
        String event = """
            {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"%s","time":"%s",\
            "datacontenttype":"application/json","aud":"%s","seq":%d,"prev":"%s","data":%s}""".formatted(
            id, env("SOURCE"), type, subject, Instant.now().truncatedTo(ChronoUnit.SECONDS),
            env("ORIGIN"), Long.parseLong(member("seq", head)) + 1, prev, data);
        String jws = sign(event, "thidua-event+jws");
        String hash = sha256u(jws.substring(0, jws.lastIndexOf('.')));

        mayBeRecorded = true;
        String told = ask("/v1/events", jws);
        String position = member("position", told);
        boolean recorded = member("outcome", told).equals("recorded");
        if (position.isEmpty()) notDecided(told);
        if (recorded) OUT.println("ĐÃ GHI NHẬN tại vị trí " + position + ", lúc " + member("rx", told) + ".");
        else {
            OUT.println("BỊ TỪ CHỐI tại vị trí " + position + ": " + member("title_vi", told) + ". " + member("detail_vi", told));
            OUT.println("Cách sửa: " + member("fix_vi", told));
        }
        if (!receiptHolds(told, hash)) {
            OUT.println("BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành");
            System.exit(1);
        }
        OUT.println("Biên nhận đúng, có chữ ký của cổng: " + hash);
        System.exit(recorded ? 0 : 3);
    }
}
