package io.braid.broker.transaction;

import java.util.Comparator;
import java.util.Objects;

/**
 * A shard or offsets partition that stores part of a transaction and is notified once of its outcome. Immutable.
 *
 * @param id the shard id, or the partition number in {@code __consumer_offsets}
 */
public record Participant(Kind kind, int id) implements Comparable<Participant> {
    private static final Comparator<Participant> ORDER =
            Comparator.comparing(Participant::kind).thenComparingInt(Participant::id);

    /** The type of a participant. */
    public enum Kind {
        /** A shard with batches of the transaction. */
        SHARD,
        /** A partition of {@code __consumer_offsets} with offsets committed in the transaction. */
        OFFSETS
    }

    public Participant {
        Objects.requireNonNull(kind);
        if (id < 0) {
            throw new IllegalArgumentException("id=" + id);
        }
    }

    public static Participant shard(int shardId) {
        return new Participant(Kind.SHARD, shardId);
    }

    public static Participant offsets(int partition) {
        return new Participant(Kind.OFFSETS, partition);
    }

    @Override
    public int compareTo(Participant other) {
        return ORDER.compare(this, other);
    }
}
