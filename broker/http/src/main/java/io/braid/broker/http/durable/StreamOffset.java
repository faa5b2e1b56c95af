package io.braid.broker.http.durable;

import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * A position in a stream, such as {@code 0000000000000000017_Xc0VbAq3TlWb8yFhJ1n5Zg}. The fixed width makes the offsets
 * of one stream sort as strings, and the topic id keeps them from a later stream with the same path.
 */
record StreamOffset(long offset, Uuid topicId) {
    private static final int DIGITS = 19;
    private static final Pattern SYNTAX = Pattern.compile("[0-8][0-9]{18}_[A-Za-z0-9_-]{21}[AQgw]");

    /** Parses the value of the named parameter or header, or throws an {@link HttpError}. */
    static StreamOffset parse(String name, String text) {
        if (!SYNTAX.matcher(text).matches()) {
            throw StreamHeaders.invalid(name, text, "is not an offset; use -1, now or one value of Stream-Next-Offset");
        }
        return new StreamOffset(Long.parseLong(text, 0, DIGITS, 10), Uuid.fromString(text.substring(DIGITS + 1)));
    }

    @Override
    public String toString() {
        String digits = Long.toString(offset);
        return "0".repeat(DIGITS - digits.length()) + digits + "_" + topicId;
    }
}
