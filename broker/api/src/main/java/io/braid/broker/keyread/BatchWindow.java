package io.braid.broker.keyread;

import io.braid.protocol.keys.KeyRecord;
import java.util.Arrays;
import java.util.List;

/**
 * All records with a key of the request in a range of offsets, which is usually one batch. Immutable.
 *
 * @param to exclusive
 * @param matches in the order of their offsets
 */
record BatchWindow(long from, long to, List<Match> matches) {

    @SuppressWarnings("ArrayRecordComponent") // nobody compares matches
    record Match(byte[] key, KeyRecord record) {}

    static BatchWindow empty(long from, long to) {
        return new BatchWindow(from, to, List.of());
    }

    boolean contains(long offset) {
        return offset >= from && offset < to;
    }

    /** Returns the record at an offset if it has the key, or else null. */
    KeyRecord find(long offset, byte[] key) {
        int low = 0;
        int high = matches.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Match match = matches.get(middle);
            if (match.record().offset() == offset) {
                return Arrays.equals(match.key(), key) ? match.record() : null;
            } else if (match.record().offset() < offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }
}
