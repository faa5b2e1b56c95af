package io.braid.cli.mirror.verify;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;

/**
 * The keys of a compacted partition whose latest record so far exists on only one side. If they exceed the limit, the
 * set keeps half of the hash space and leaves the other half to a later pass over the partition. Confined to one thread.
 */
final class UnmatchedKeys {

    /** A record that only one side has. */
    record Entry(long offset, boolean atSource, boolean tombstone) {}

    /** The keys whose hashes have {@code value} in the bits of {@code mask}. */
    private record Slice(long mask, long value) {}

    private record Hash(long high, long low) {}

    private final int limit;
    private final MessageDigest digest;
    private final Map<Hash, Entry> entries = new HashMap<>();
    private final Deque<Slice> postponed = new ArrayDeque<>();
    private Slice slice = new Slice(0, 0);

    UnmatchedKeys(int limit) {
        this.limit = limit;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM provides SHA-256", e);
        }
    }

    void put(Record record, boolean atSource) {
        Hash hash = hash(record);
        if (isInSlice(hash)) {
            entries.put(hash, new Entry(record.offset(), atSource, !record.hasValue()));
        }
        while (entries.size() > limit) {
            long bit = slice.mask() + 1;
            postponed.push(new Slice(slice.mask() | bit, slice.value() | bit));
            slice = new Slice(slice.mask() | bit, slice.value());
            entries.keySet().removeIf(key -> !isInSlice(key));
        }
    }

    Optional<Entry> get(Record record) {
        return Optional.ofNullable(entries.get(hash(record)));
    }

    void remove(Record record) {
        if (!entries.isEmpty()) {
            entries.remove(hash(record));
        }
    }

    Collection<Entry> entries() {
        return entries.values();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Empties the set for the next pass. Returns false if the passes have covered all keys. */
    boolean nextPass() {
        entries.clear();
        if (postponed.isEmpty()) {
            return false;
        }
        slice = postponed.pop();
        return true;
    }

    private boolean isInSlice(Hash hash) {
        return (hash.low() & slice.mask()) == slice.value();
    }

    private Hash hash(Record record) {
        digest.update(record.key());
        ByteBuffer bytes = ByteBuffer.wrap(digest.digest());
        return new Hash(bytes.getLong(), bytes.getLong());
    }
}
