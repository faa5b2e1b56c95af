package io.braid.client.consumer;

import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyQuery;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The direction, start and limits of {@link Consumer#history} and {@link Consumer#byHeader}. Immutable. Each method throws an
 * IllegalArgumentException for an invalid value.
 */
public final class HistoryOptions {
    private static final int DEFAULT_MAX_RECORDS = 1_000;

    /** A query for a placeholder topic and key. */
    private final KeyQuery template;

    /** Null unless the read starts at a position. */
    private final String position;

    private HistoryOptions(KeyQuery template, String position) {
        this.template = template;
        this.position = position;
    }

    /** Reads from the oldest record on, in pages of up to 1,000 records and 4 MiB. */
    public static HistoryOptions forward() {
        return new HistoryOptions(KeyQuery.history("", new byte[0], DEFAULT_MAX_RECORDS), null);
    }

    /** Like {@link #forward}, but returns the newest record first. */
    public static HistoryOptions backward() {
        return forward().with(query -> query.backward(true));
    }

    /** Continues at the {@link KeyHistory#position} of an earlier read of the same key, in either direction. The read validates it. */
    public HistoryOptions from(String position) {
        return new HistoryOptions(template, Objects.requireNonNull(position, "position"));
    }

    /**
     * Starts just before the key's first record whose timestamp is at least {@code timestampMs}. A forward read returns
     * that record and the later ones, and a backward read returns the earlier ones.
     */
    public HistoryOptions fromTime(long timestampMs) {
        return new HistoryOptions(template.fromTime(timestampMs), null);
    }

    /** Ignores the key's records in other partitions. */
    public HistoryOptions inPartition(int partition) {
        if (partition < 0) {
            throw new IllegalArgumentException(
                    "invalid read by key, partition=" + partition + ": it must not be negative");
        }
        return with(query -> query.inPartition(partition));
    }

    public HistoryOptions maxRecords(int records) {
        return with(query -> query.withLimits(records, query.maxBytes()));
    }

    /** Limits the size of a page, which only its first record may exceed. Each record counts 96 bytes more than its size. */
    public HistoryOptions maxBytes(int bytes) {
        return with(query -> query.withLimits(query.maxRecords(), bytes));
    }

    private HistoryOptions with(UnaryOperator<KeyQuery> change) {
        return new HistoryOptions(change.apply(template), position);
    }

    /** @param header the header whose value takes the place of the key, or empty */
    KeyQuery query(String topic, String header, byte[] key) {
        KeyQuery query = new KeyQuery(
                topic,
                List.of(key),
                template.partition(),
                template.backward(),
                Optional.empty(),
                template.timestampMs(),
                template.maxRecords(),
                template.maxBytes(),
                header);
        return position == null ? query : query.from(Cursor.parse(position, query.subject()));
    }
}
