package io.braid.protocol.keys;

import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.text.KeyText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of a read for one key.
 *
 * @param records in the direction of the read. Each partition keeps its order, and partitions are merged by timestamp
 * @param next the position at which to continue. After the last page of a forward read, it finds later records
 * @param more whether a limit ended the page. The next page may be empty
 * @param pending whether the key has a record in an open transaction, before which its history ends
 * @param overtaken whether records after the position of a forward read were deleted. Some may have had the key
 * @param truncated whether an unclean election or a restore has removed records before the position. The page then
 *     starts where the logs diverge
 * @param erased whether the key's records before the position were erased, or have all expired
 * @param partial whether the read, including its earlier pages, may differ from the key's history
 * @param unordered whether the page depends on the order of several partitions, in a topic without a partitioner
 * @param mayLackNewer whether missing records could be newer than a record of a backward page, because it is outside the
 *     key's home or precedes given-up records
 * @param version present if it is defined and the page reaches the key's newest record: on the last page of a forward
 *     read, and on a backward read from the end. Absent after a position was overtaken, truncated or erased
 * @param logStartOffset the offset of the partition if only one can have the key or was selected, or else -1
 * @param lastStableOffset likewise
 */
public record KeyPage(
        List<KeyRecord> records,
        Cursor next,
        boolean more,
        boolean pending,
        boolean overtaken,
        boolean truncated,
        boolean erased,
        boolean partial,
        boolean unordered,
        boolean mayLackNewer,
        Optional<KeyVersion> version,
        long logStartOffset,
        long lastStableOffset) {

    /** Returns this page, unless only the producers' clocks order its records. */
    public KeyPage requireOrder(String topic, byte[] key) {
        if (unordered) {
            throw unordered(topic, key);
        }
        return this;
    }

    static KeyReadException unordered(String topic, byte[] key) {
        return new KeyReadException(
                Errors.POLICY_VIOLATION,
                "key " + KeyText.quote(key) + " is in several partitions of topic " + topic
                        + ", so the order of its records is unknown; set " + KeyPartitioner.CONFIG
                        + " to the partitioner of your producers, or to none, to order them by timestamp");
    }

    /** Returns the position of a reader that has consumed only some records of this page, and at least one. */
    public Cursor within(Map<Integer, Long> offsets) {
        return next.at(offsets).with(next.trail().with(next.trail().hasRecord(), partial));
    }

    /** Returns the position after all records of a backward page from the end, at which a forward read finds new ones. */
    public Cursor afterNewest() {
        Map<Integer, Long> end = new TreeMap<>(next.offsets());
        records.forEach(record -> end.merge(record.partition(), record.offset() + 1, Math::max));
        return next.at(end).with(next.trail().with(!records.isEmpty(), false));
    }

    /** Returns whether a backward page from the end may lack some of the key's newest {@code count} records. */
    public boolean lacksNewest(int count) {
        return partial && (records.size() < count || (mayLackNewer && count > 0));
    }
}
