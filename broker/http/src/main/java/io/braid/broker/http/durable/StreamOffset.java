package io.braid.broker.http.durable;

import io.braid.protocol.cursor.Position;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * A position in a stream, such as {@code 0000000000000000017_Xc0VbAq3TlWb8yFhJ1n5Zg_00000002}. The fixed width makes the offsets
 * of one stream sort as strings, and the topic id keeps them from a later stream with the same path. The last part is the leader epoch, if it is known.
 */
record StreamOffset(Position position, Uuid topicId) {
    private static final int DIGITS = 19;
    private static final int ID_END = DIGITS + 23;
    private static final Pattern SYNTAX = Pattern.compile("[0-8][0-9]{18}_[A-Za-z0-9_-]{21}[AQgw](_[0-7][0-9a-f]{7})?");

    /** Parses the value of the named parameter or header, or throws an {@link HttpError}. */
    static StreamOffset parse(String name, String text) {
        if (!SYNTAX.matcher(text).matches()) {
            throw StreamHeaders.invalid(name, text, "is not an offset; use -1, now or one value of Stream-Next-Offset");
        }
        int epoch =
                text.length() == ID_END ? Position.NO_EPOCH : HexFormat.fromHexDigits(text, ID_END + 1, text.length());
        return new StreamOffset(
                new Position(Long.parseLong(text, 0, DIGITS, 10), epoch),
                Uuid.fromString(text.substring(DIGITS + 1, ID_END)));
    }

    long offset() {
        return position.offset();
    }

    @Override
    public String toString() {
        String digits = Long.toString(offset());
        return "0".repeat(DIGITS - digits.length()) + digits + "_" + topicId
                + (position.hasEpoch() ? "_" + HexFormat.of().toHexDigits(position.epoch()) : "");
    }
}
