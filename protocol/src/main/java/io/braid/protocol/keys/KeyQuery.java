package io.braid.protocol.keys;

import io.braid.protocol.cursor.Cursor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A read by key. Without a position or a time, it starts at the oldest record, or at the newest if it is backward. The
 * constructor throws an IllegalArgumentException that names the invalid value.
 *
 * @param keys any number of keys, which nobody may change
 * @param partition the only partition to read, or {@link #ALL_PARTITIONS}
 * @param position the start of the read, which requires a single key
 * @param timestampMs starts the read just before the key's first record with at least this timestamp, in each partition;
 *     or {@link #NO_TIME}
 * @param maxRecords the limit for each key
 * @param maxBytes the limit on the {@link KeyRecord#chargedBytes} of all records, which only the first may exceed
 * @param header the name of a header whose value takes the place of the only key, or else empty
 */
public record KeyQuery(
        String topic,
        List<byte[]> keys,
        int partition,
        boolean backward,
        Optional<Cursor> position,
        long timestampMs,
        int maxRecords,
        int maxBytes,
        String header) {
    public static final int ALL_PARTITIONS = -1;
    public static final long NO_TIME = -1;
    public static final int DEFAULT_MAX_BYTES = 4 << 20;

    public KeyQuery {
        keys = List.copyOf(keys);
        require(!keys.isEmpty(), "keys", 0, "a read needs at least one key");
        require(partition >= ALL_PARTITIONS, "partition", partition, "it must not be negative");
        require(timestampMs >= NO_TIME, "timestampMs", timestampMs, "it must not be negative");
        require(maxRecords > 0, "maxRecords", maxRecords, "it must be at least 1");
        require(maxBytes > 0, "maxBytes", maxBytes, "it must be at least 1");
        if (position.isPresent()) {
            require(keys.size() == 1, "keys", keys.size(), "a read from a position needs a single key");
            require(timestampMs == NO_TIME, "timestampMs", timestampMs, "a read starts at a position or at a time");
        }
    }

    /** Creates a read by key. */
    public KeyQuery(
            String topic,
            List<byte[]> keys,
            int partition,
            boolean backward,
            Optional<Cursor> position,
            long timestampMs,
            int maxRecords,
            int maxBytes) {
        this(topic, keys, partition, backward, position, timestampMs, maxRecords, maxBytes, "");
    }

    /** Reads the records of a key, oldest first. */
    public static KeyQuery history(String topic, byte[] key, int maxRecords) {
        return new KeyQuery(
                topic, List.of(key), ALL_PARTITIONS, false, Optional.empty(), NO_TIME, maxRecords, DEFAULT_MAX_BYTES);
    }

    /** Reads the newest record of each key. */
    public static KeyQuery latest(String topic, List<byte[]> keys) {
        return new KeyQuery(topic, keys, ALL_PARTITIONS, true, Optional.empty(), NO_TIME, 1, DEFAULT_MAX_BYTES);
    }

    /** Reads the records in which a header has this query's only key as its value. */
    public KeyQuery ofHeader(String name) {
        if (name.isEmpty() || keys.size() != 1) {
            throw new IllegalArgumentException("a read by header needs the header's name and one value");
        }
        return new KeyQuery(topic, keys, partition, backward, position, timestampMs, maxRecords, maxBytes, name);
    }

    /** Returns the bytes to which the {@linkplain Cursor#toText text of a position} is bound. */
    public byte[] subject() {
        return header.isEmpty() ? keys.get(0) : subject(header, keys.get(0));
    }

    /** Returns the {@link #subject} of a read by header. */
    public static byte[] subject(String header, byte[] value) {
        byte[] name = (header + '\0').getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(name.length + value.length)
                .put(name)
                .put(value)
                .array();
    }

    public KeyQuery backward(boolean newestFirst) {
        return new KeyQuery(topic, keys, partition, newestFirst, position, timestampMs, maxRecords, maxBytes, header);
    }

    /** Starts at a position instead of any earlier start. */
    public KeyQuery from(Cursor start) {
        return new KeyQuery(
                topic, keys, partition, backward, Optional.of(start), NO_TIME, maxRecords, maxBytes, header);
    }

    /** Starts at a time instead of any earlier start. */
    public KeyQuery fromTime(long startMs) {
        require(startMs >= 0, "timestampMs", startMs, "it must not be negative");
        return new KeyQuery(topic, keys, partition, backward, Optional.empty(), startMs, maxRecords, maxBytes, header);
    }

    public KeyQuery inPartition(int only) {
        return new KeyQuery(topic, keys, only, backward, position, timestampMs, maxRecords, maxBytes, header);
    }

    public KeyQuery withLimits(int records, int bytes) {
        return new KeyQuery(topic, keys, partition, backward, position, timestampMs, records, bytes, header);
    }

    private static void require(boolean valid, String name, long value, String cause) {
        if (!valid) {
            throw new IllegalArgumentException("invalid read by key, " + name + "=" + value + ": " + cause);
        }
    }
}
