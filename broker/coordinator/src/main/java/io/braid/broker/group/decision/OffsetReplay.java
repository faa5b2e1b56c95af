package io.braid.broker.group.decision;

import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.broker.group.record.OffsetSettled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * Collects offsets from a partition of a restore point's {@code __consumer_offsets}. To bound its memory, one replay keeps
 * only a range of key hashes, which shrinks as needed; the caller repeats it for the remaining ranges. Owned by one thread.
 */
public final class OffsetReplay {
    private static final long HASHES = 1L << 32;
    private static final int OFFSET_BYTES = 400;

    private record Key(String groupId, String topic, int partition) {
        long hash() {
            return Integer.toUnsignedLong(hashCode() * 0x9E3779B9);
        }
    }

    private final Predicate<Uuid> topics;
    private final long maxBytes;
    private final Map<Key, OffsetCommitted> committed = new HashMap<>();
    private final Map<OffsetSettled, OffsetPending> pending = new HashMap<>();
    private long firstHash;
    private long endHash = HASHES;
    private long bytes;

    /** @param topics selects topics by their ids in the restore point */
    public OffsetReplay(Predicate<Uuid> topics, long maxBytes) {
        this.topics = topics;
        this.maxBytes = maxBytes;
    }

    /** Applies a record of the log. A tombstone has a null value. */
    public void replay(byte[] key, byte[] value) {
        // Coordinators rewrite the legacy layout at a metadata.version far below that of restore points.
        GroupRecord record = LegacyLayout.matches(key) ? null : KafkaLayout.readIfOffset(key, value);
        if (record instanceof OffsetCommitted offset && topics.test(offset.topicId())) {
            put(offset);
        } else if (record instanceof OffsetRemoved removed) {
            bytes -= sizeOf(committed.remove(new Key(removed.groupId(), removed.topic(), removed.partition())));
        } else if (record instanceof OffsetPending offset && topics.test(offset.topicId())) {
            pending.put(
                    new OffsetSettled(offset.groupId(), offset.producerId(), offset.topic(), offset.partition()),
                    offset);
        } else if (record instanceof OffsetSettled settled) {
            pending.remove(settled);
        }
    }

    private void put(OffsetCommitted offset) {
        Key key = new Key(offset.groupId(), offset.topic(), offset.partition());
        if (key.hash() >= firstHash && key.hash() < endHash) {
            bytes += sizeOf(offset) - sizeOf(committed.put(key, offset));
        }
        while (bytes > maxBytes && endHash - firstHash > 1) {
            endHash = (firstHash + endHash) / 2;
            committed.keySet().removeIf(kept -> kept.hash() >= endHash);
            bytes = committed.values().stream().mapToLong(OffsetReplay::sizeOf).sum();
        }
    }

    private static long sizeOf(OffsetCommitted offset) {
        return offset == null
                ? 0
                : OFFSET_BYTES
                        + 2L
                                * (offset.groupId().length()
                                        + offset.topic().length()
                                        + offset.offset().metadata().length());
    }

    /** Returns whether transactions have offsets without an outcome. */
    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Applies the pending offsets of the producers whose transactions committed, in their {@link CommitOrder}. */
    public void settle(LongPredicate commits) {
        for (OffsetPending one : pending.values()) {
            OffsetCommitted current = committed.get(new Key(one.groupId(), one.topic(), one.partition()));
            if (commits.test(one.producerId())
                    && (current == null
                            || current.offset().commitMs() <= one.offset().commitMs())) {
                put(new OffsetCommitted(one.groupId(), one.topic(), one.topicId(), one.partition(), one.offset()));
            }
        }
    }

    /** Returns the offsets of the current range. */
    public List<OffsetCommitted> offsets() {
        return List.copyOf(committed.values());
    }

    /** Moves to the next range, and returns whether the log must be replayed again. */
    public boolean nextRange() {
        committed.clear();
        pending.clear();
        bytes = 0;
        firstHash = endHash;
        endHash = HASHES;
        return firstHash < HASHES;
    }
}
