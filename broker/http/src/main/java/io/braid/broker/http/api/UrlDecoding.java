package io.braid.broker.http.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.braid.protocol.text.Utf8;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLEncoder;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Decodes query strings and path segments. Netty would silently replace invalid UTF-8, so this class has Netty decode
 * to Latin-1, one character per byte, and then decodes those bytes strictly. Unescaped bytes already arrive in that form. Stateless.
 */
public final class UrlDecoding {
    private UrlDecoding() {}

    /**
     * Decodes a query string, in which {@code +} is a space and only {@code &} separates parameters.
     *
     * @param binary the parameters that are decoded to one character per byte, because they need not be UTF-8
     */
    static void query(String encoded, Set<String> binary, BiConsumer<String, String> parameters) {
        for (String parameter : encoded.split("&", -1)) {
            int equals = parameter.indexOf('=', 1); // a name is never empty
            if (equals >= 0) {
                String name = component(parameter.substring(0, equals));
                String value = parameter.substring(equals + 1);
                parameters.accept(name, binary.contains(name) ? latin1(value) : component(value));
            } else if (!parameter.isEmpty()) {
                parameters.accept(component(parameter), "");
            }
        }
    }

    /** Decodes a path segment, in which {@code +} is a literal character. */
    static String pathSegment(String encoded) {
        return component(encoded.replace("+", "%2B"));
    }

    /** Decodes a path segment to one character per byte, because the bytes need not be UTF-8. */
    public static String pathBytes(String encoded) {
        return encoded.indexOf('%') < 0 ? encoded : latin1(encoded.replace("+", "%2B"));
    }

    private static String component(String encoded) {
        String bytes = latin1(encoded);
        for (int i = 0; i < bytes.length(); i++) {
            if (bytes.charAt(i) > Byte.MAX_VALUE) {
                return utf8(bytes);
            }
        }
        return bytes;
    }

    private static String latin1(String encoded) {
        try {
            return QueryStringDecoder.decodeComponent(encoded, ISO_8859_1);
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid("the URL has invalid percent-encoding; write a literal % as %25");
        }
    }

    private static String utf8(String bytes) {
        return Utf8.decode(ISO_8859_1.encode(bytes))
                .orElseThrow(() -> HttpError.invalid(
                        "the URL has bytes that are not valid UTF-8: " + URLEncoder.encode(bytes, ISO_8859_1)));
    }
}
