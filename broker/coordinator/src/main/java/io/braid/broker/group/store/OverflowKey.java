package io.braid.broker.group.store;

import io.braid.log.state.StateKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The key of an offset in {@code OverflowOffsets}. It derives from the topic's name, because a tombstone in the log has
 * no topic id. The hash is cryptographic, so nobody can choose two names that share a key. No part is negative.
 */
public record OverflowKey(long overflowId, long hashHigh, long hashLow, long partition)
        implements Comparable<OverflowKey> {
    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(() -> {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JVM does not provide SHA-256", e);
        }
    });

    public static OverflowKey of(long overflowId, String topic, int partition) {
        ByteBuffer hash = ByteBuffer.wrap(SHA_256.get().digest(topic.getBytes(StandardCharsets.UTF_8)));
        // The third part is odd, because runs reserve the keys that end in two zeros.
        return new OverflowKey(
                overflowId, hash.getLong() >>> 1, (hash.getLong() >>> 1) | 1, Integer.toUnsignedLong(partition));
    }

    public static OverflowKey of(StateKey key) {
        return new OverflowKey(key.part(0), key.part(1), key.part(2), key.part(3));
    }

    /** Returns a key below all keys of an overflow, and above all keys of those with lower ids. */
    public static OverflowKey before(long overflowId) {
        return new OverflowKey(overflowId, 0, 0, 1);
    }

    public OverflowKey withPartition(int other) {
        return new OverflowKey(overflowId, hashHigh, hashLow, other);
    }

    public StateKey encode(StateKey into) {
        return into.set(overflowId, hashHigh, hashLow, partition);
    }

    @Override
    public int compareTo(OverflowKey other) {
        int order = Long.compare(overflowId, other.overflowId);
        order = order != 0 ? order : Long.compare(hashHigh, other.hashHigh);
        order = order != 0 ? order : Long.compare(hashLow, other.hashLow);
        return order != 0 ? order : Long.compare(partition, other.partition);
    }
}
