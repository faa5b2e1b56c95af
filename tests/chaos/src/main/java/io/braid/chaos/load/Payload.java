package io.braid.chaos.load;

import io.braid.chaos.history.Value;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * The bytes of a record: its value as a string, a vertical bar, and padding derived from the value, so that corruption
 * is detected.
 */
public final class Payload {

    private Payload() {}

    /** Returns a payload of the given size in bytes, or a larger one if the value needs more. */
    public static byte[] of(long value, int size) {
        byte[] text = (Value.text(value) + "|").getBytes(StandardCharsets.US_ASCII);
        byte[] payload = Arrays.copyOf(text, Math.max(size, text.length));
        fill(payload, text.length, value);
        return payload;
    }

    /** Returns the value, or empty if {@link #of} cannot have produced these bytes. */
    public static OptionalLong read(byte[] payload) {
        int bar = 0;
        while (payload != null && bar < payload.length && payload[bar] != '|') {
            bar++;
        }
        if (payload == null || bar == payload.length) {
            return OptionalLong.empty();
        }
        try {
            long value = Value.parse(new String(payload, 0, bar, StandardCharsets.US_ASCII));
            byte[] expected = of(value, payload.length);
            return Arrays.equals(expected, payload) ? OptionalLong.of(value) : OptionalLong.empty();
        } catch (IllegalArgumentException e) {
            return OptionalLong.empty();
        }
    }

    private static void fill(byte[] payload, int from, long value) {
        for (int i = from; i < payload.length; i++) {
            payload[i] = (byte) ('a' + (value + i) % 23);
        }
    }
}
