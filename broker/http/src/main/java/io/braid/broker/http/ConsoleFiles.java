package io.braid.broker.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the console's files from the class path. Each file is read on first use and then cached. Thread-safe. */
final class ConsoleFiles {
    private static final String FOLDER = "/console";
    private static final Pattern PLAIN_PATH = Pattern.compile("/[A-Za-z0-9_-][A-Za-z0-9._/-]{0,199}");
    private static final Pattern INLINE_SCRIPT = Pattern.compile("<script>([^<]*)</script>");

    /** Content types by file extension. Paths with any other extension, including directories, are not served. */
    private static final Map<String, String> TYPES = Map.ofEntries(
            Map.entry("html", "text/html; charset=utf-8"),
            Map.entry("css", "text/css; charset=utf-8"),
            Map.entry("js", "text/javascript; charset=utf-8"),
            Map.entry("mjs", "text/javascript; charset=utf-8"),
            Map.entry("json", "application/json"),
            Map.entry("webmanifest", "application/manifest+json"),
            Map.entry("txt", "text/plain; charset=utf-8"),
            Map.entry("svg", "image/svg+xml"),
            Map.entry("png", "image/png"),
            Map.entry("ico", "image/x-icon"),
            Map.entry("woff2", "font/woff2"));

    /**
     * Forbids resources from other origins, framing by other sites, and all inline code except the script whose hash
     * replaces the placeholder.
     */
    private static final String POLICY = String.join(
            "; ",
            "default-src 'none'",
            "script-src 'self'%s",
            "style-src 'self'",
            "img-src 'self' data:",
            "font-src 'self'",
            "connect-src 'self'",
            "manifest-src 'self'",
            "base-uri 'none'",
            "form-action 'none'",
            "frame-ancestors 'none'");

    private final Map<String, Response> files = new ConcurrentHashMap<>();

    Response responseFor(Request request) {
        String path = request.path().equals("/") ? "/index.html" : request.path();
        return find(path)
                .orElseGet(() -> request.path().equals("/")
                        ? Response.of(HttpResponseStatus.OK, "/metrics\n/healthz\n/readyz\n/v1")
                        : Response.of(
                                HttpResponseStatus.NOT_FOUND,
                                "not found; this listener serves /metrics, /healthz, /readyz and /v1"));
    }

    private Optional<Response> find(String path) {
        Response known = files.get(path);
        if (known != null) {
            return Optional.of(known);
        }
        String type = TYPES.get(path.substring(path.lastIndexOf('.') + 1));
        if (type == null || !PLAIN_PATH.matcher(path).matches() || path.contains("/.") || path.contains("//")) {
            return Optional.empty();
        }
        try (InputStream file = ConsoleFiles.class.getResourceAsStream(FOLDER + path)) {
            if (file == null) {
                return Optional.empty();
            }
            Response read = stored(type, file.readAllBytes());
            files.put(path, read);
            return Optional.of(read);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Response stored(String type, byte[] bytes) {
        return Response.of(HttpResponseStatus.OK, type, bytes)
                .with("etag", '"' + HexFormat.of().formatHex(hash(bytes), 0, 8) + '"')
                .with("cache-control", "no-cache")
                .with(
                        "content-security-policy",
                        POLICY.replace("%s", type.startsWith("text/html") ? scriptHash(bytes) : ""))
                .with("x-content-type-options", "nosniff")
                .with("referrer-policy", "no-referrer");
    }

    /** Returns the source expression that allows the inline script of a page, or "" if the page has none. */
    private static String scriptHash(byte[] page) {
        Matcher script = INLINE_SCRIPT.matcher(new String(page, StandardCharsets.UTF_8));
        return script.find()
                ? " 'sha256-"
                        + Base64.getEncoder()
                                .encodeToString(hash(script.group(1).getBytes(StandardCharsets.UTF_8))) + "'"
                : "";
    }

    private static byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JVM provides SHA-256
        }
    }
}
