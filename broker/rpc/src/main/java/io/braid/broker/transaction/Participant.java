package io.braid.broker.transaction;

import java.util.Comparator;
import java.util.Objects;

/**
 * What holds a part of a transaction and is told of its end once. Immutable.
 *
 * @param id of the shard, or the number of the partition of {@code __consumer_offsets}
 */
public record Participant(Kind kind, int id) implements Comparable<Participant> {
    private static final Comparator<Participant> ORDER =
            Comparator.comparing(Participant::kind).thenComparingInt(Participant::id);

    /** What it is. */
    public enum Kind {
        /** A shard with batches of the transaction. */
        SHARD(0),
        /** A partition of {@code __consumer_offsets} with offsets that groups commit in it. */
        OFFSETS(1);

        private final byte number;

        Kind(int number) {
            this.number = (byte) number;
        }

        /** As messages between brokers have it. */
        public byte number() {
            return number;
        }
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
