package io.braid.broker.http.durable;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ProducerHeaders;
import io.braid.protocol.stream.NamedProducer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Parses the headers of a write. Each method throws an {@link HttpError} for a malformed value.
 *
 * @param values looks a header up by name
 */
record StreamHeaders(Function<String, Optional<String>> values) {

    /** The largest integer that JavaScript represents exactly. */
    private static final long MAX_NUMBER = (1L << 53) - 1;

    private static final int MAX_TYPE_CHARS = 255;
    private static final int MAX_ID_BYTES = 1024;
    private static final int MAX_QUOTED_CHARS = 100;
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,15}");
    private static final Pattern RFC_3339 =
            Pattern.compile("(?i)\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?(Z|[+-]\\d\\d:\\d\\d)");
    private static final List<String> COMMON_TYPES =
            List.of("application/json", "text/plain", "application/octet-stream");
    private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w!#$&^.+-]+/[\\w!#$&^.+-]+([ \t]*;[\t -~]*)?");

    Optional<String> contentType() {
        Optional<String> type = values.apply("Content-Type").filter(text -> !text.isEmpty());
        if (type.isPresent() && !isMediaType(type.get())) {
            throw invalid(
                    "Content-Type",
                    type.get(),
                    "is not a media type such as text/plain, of at most " + MAX_TYPE_CHARS + " characters");
        }
        return type;
    }

    static boolean isMediaType(String text) {
        return COMMON_TYPES.contains(text)
                || (text.length() <= MAX_TYPE_CHARS && MEDIA_TYPE.matcher(text).matches());
    }

    /** The protocol requires servers to ignore any other value. */
    boolean closes() {
        return values.apply("Stream-Closed").orElse("").equalsIgnoreCase("true");
    }

    OptionalLong ttlSeconds() {
        return number("Stream-TTL");
    }

    OptionalLong expiresAtMs() {
        Optional<String> text = values.apply("Stream-Expires-At");
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        if (ttlSeconds().isPresent()) {
            throw HttpError.invalid("Stream-TTL and Stream-Expires-At exclude each other; send only one");
        }
        try {
            if (RFC_3339.matcher(text.get()).matches()) {
                return OptionalLong.of(
                        Math.max(0, OffsetDateTime.parse(text.get()).toInstant().toEpochMilli()));
            }
        } catch (DateTimeParseException e) {
            // reported below
        }
        throw invalid("Stream-Expires-At", text.get(), "is not an RFC 3339 time such as 2030-01-31T12:00:00Z");
    }

    Optional<NamedProducer> producer() {
        return ProducerHeaders.parse(this::identifier);
    }

    Optional<byte[]> streamSequence() {
        return identifier("Stream-Seq").map(text -> text.getBytes(StandardCharsets.ISO_8859_1));
    }

    void rejectForks() {
        for (String name : List.of("Stream-Forked-From", "Stream-Fork-Offset", "Stream-Fork-Sub-Offset")) {
            if (values.apply(name).isPresent()) {
                throw StreamPath.unsupported(
                        "forks (" + name + ") are not supported; read the stream and append its data to a new one");
            }
        }
    }

    private Optional<String> identifier(String name) {
        Optional<String> text = values.apply(name);
        if (text.isPresent() && (text.get().isEmpty() || text.get().length() > MAX_ID_BYTES)) {
            throw invalid(name, text.get(), "must have 1 to " + MAX_ID_BYTES + " bytes");
        }
        return text;
    }

    private OptionalLong number(String name) {
        return values.apply(name)
                .map(text -> OptionalLong.of(number(name, text)))
                .orElse(OptionalLong.empty());
    }

    private static long number(String name, String text) {
        if (!NUMBER.matcher(text).matches() || Long.parseLong(text) > MAX_NUMBER) {
            throw invalid(name, text, "is not an integer from 0 to " + MAX_NUMBER + " without a sign or leading zeros");
        }
        return Long.parseLong(text);
    }

    static HttpError invalid(String name, String value, String problem) {
        String quoted = value.length() > MAX_QUOTED_CHARS ? value.substring(0, MAX_QUOTED_CHARS) + "..." : value;
        return HttpError.invalid(name + " \"" + quoted + "\" " + problem);
    }
}
