package io.braid.cli.produce;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An input line split into a record key and value. The arrays are not copied.
 *
 * @param key null for a record without a key
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyedLine(byte[] key, byte[] value) {

    /**
     * Splits a line at the first separator.
     *
     * @param separator empty if the entire line is the value
     * @throws IllegalArgumentException if the line does not contain the separator
     */
    static KeyedLine split(byte[] line, byte[] separator) {
        if (separator.length == 0) {
            return new KeyedLine(null, line);
        }
        int at = indexOf(line, separator);
        if (at < 0) {
            throw new IllegalArgumentException(
                    "has no key separator \"" + new String(separator, StandardCharsets.UTF_8) + "\"");
        }
        return new KeyedLine(
                Arrays.copyOfRange(line, 0, at), Arrays.copyOfRange(line, at + separator.length, line.length));
    }

    private static int indexOf(byte[] line, byte[] separator) {
        for (int i = 0; i + separator.length <= line.length; i++) {
            if (Arrays.equals(line, i, i + separator.length, separator, 0, separator.length)) {
                return i;
            }
        }
        return -1;
    }
}
