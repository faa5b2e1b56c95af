package io.braid.broker.http.durable;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.UrlDecoding;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HexFormat;
import org.apache.kafka.common.protocol.Errors;

/**
 * Maps each stream path to a different topic name. A slash becomes a dot, so {@code chat/42} is the topic {@code
 * chat.42}. A dot, and any byte that a topic name cannot contain, becomes {@code --} and two hexadecimal digits.
 * Escapes contain no dot, so a prefix such as {@code chat.} covers exactly the paths under {@code chat/}. Stateless.
 */
public final class StreamPath {
    private static final int MAX_TOPIC_CHARS = 249;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private StreamPath() {}

    /**
     * Returns the topic of a path, or throws an {@link HttpError}.
     *
     * @param rawPath the percent-encoded path after {@code /v1/stream/}
     */
    public static String topic(String rawPath) {
        StringBuilder topic = new StringBuilder(rawPath.length());
        for (String encoded : rawPath.split("/", -1)) {
            String segment = UrlDecoding.pathBytes(encoded);
            if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
                throw invalid(rawPath, "has a segment that is empty, \".\" or \"..\"");
            }
            if (!topic.isEmpty()) {
                topic.append('.');
            } else if (segment.equals("__ds")) {
                throw unsupported("subscriptions and webhooks are not supported; use a consumer group or a queue");
            } else if (segment.startsWith("__")) {
                throw invalid(rawPath, "starts with __, which is reserved for internal topics");
            }
            escape(segment, topic);
        }
        if (topic.length() > MAX_TOPIC_CHARS) {
            throw invalid(
                    rawPath,
                    "needs a topic name of " + topic.length() + " characters; the limit is " + MAX_TOPIC_CHARS);
        }
        return topic.toString();
    }

    /** Rejects a part of the protocol that Braid omits. The status is not 501, because clients retry every 5xx. */
    static HttpError unsupported(String message) {
        return new HttpError(HttpResponseStatus.BAD_REQUEST, "UNSUPPORTED_FEATURE", message);
    }

    private static void escape(String segment, StringBuilder topic) {
        for (int i = 0; i < segment.length(); i++) {
            char c = segment.charAt(i);
            if ((c < 0x80 && Character.isLetterOrDigit(c)) || c == '_' || (c == '-' && !resemblesEscape(segment, i))) {
                topic.append(c);
            } else {
                HEX.toHexDigits(topic.append("--"), (byte) c);
            }
        }
    }

    private static boolean resemblesEscape(String segment, int at) {
        return segment.startsWith("--", at)
                && at + 4 <= segment.length()
                && segment.substring(at + 2, at + 4).matches("[0-9A-F]{2}");
    }

    private static HttpError invalid(String path, String problem) {
        return HttpError.of(Errors.INVALID_TOPIC_EXCEPTION, "stream path \"" + path + "\" " + problem);
    }
}
