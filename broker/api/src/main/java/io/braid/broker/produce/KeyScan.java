package io.braid.broker.produce;

import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.text.KeyText;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Receives the keys of one batch from its {@link RecordScan}. It verifies their placement, and collects their hashes for
 * the conditional appends to the same partition. Used by one thread at a time.
 */
final class KeyScan {
    /** The largest key of a compressed batch that is read, because reading it needs a copy. */
    static final int MAX_COPIED_KEY_BYTES = 1 << 20;

    /** The key of a conditional batch stays on the heap, so it may exceed the compressed batch by only this much. */
    static final int MAX_KEY_EXPANSION_BYTES = 1024;

    /** A batch that compresses its keys to fewer bytes counts as a write to every key, which bounds the heap of its hashes. */
    private static final int MIN_BYTES_PER_HASH = 2;

    private static final int MAX_INITIAL_HASHES = 1024;

    /**
     * The rules for the keys of one partition.
     *
     * @param hashed whether the partition accepts conditional appends, which must recognize the keys of all batches
     * @param conditional whether the batch has a condition, and so must have exactly one key
     */
    record Rules(KeyPlacement placement, int partition, boolean hashed, boolean conditional) {}

    private final Rules rules;
    private final boolean checksHome;
    private final int batchBytes;
    /** Null if the hashes are not needed, or are incomplete. */
    private int[] hashes;

    private int hashCount;
    private byte[] onlyKey;
    private long lastTimestampMs;
    private String problem;
    private boolean misplaced;

    KeyScan(Rules rules, int recordCount, int batchBytes) {
        this.batchBytes = batchBytes;
        this.rules = rules;
        checksHome = rules.placement().partitionCount() > 1;
        hashes = rules.hashed()
                ? new int[Math.min(recordCount, Math.min(MAX_INITIAL_HASHES, batchBytes / MIN_BYTES_PER_HASH))]
                : null;
    }

    /** Receives a key. A negative length means null. The buffer has only the start of a key that was too large to copy. */
    void onKey(ByteBuffer in, int at, int length) {
        if (problem != null || (length < 0 && !rules.conditional())) {
            return;
        }
        if (length > in.limit() - at) {
            onLargeKey(length, MAX_COPIED_KEY_BYTES);
        } else if (rules.conditional() && length - batchBytes > MAX_KEY_EXPANSION_BYTES) {
            onLargeKey(length, batchBytes + MAX_KEY_EXPANSION_BYTES);
        } else if (rules.conditional() && !isOnlyKey(in, at, length)) {
            problem = "all records of a conditional append must have the same key, which must not be null";
        } else if (checksHome && rules.placement().home(in, at, length) != rules.partition()) {
            problem = misplacedMessage(in, at, length);
            misplaced = true;
        } else if (hashes != null) {
            addHash(KeyPartitioner.murmur2(in, at, length));
        }
    }

    void onTimestamp(long timestampMs) {
        lastTimestampMs = timestampMs;
    }

    long lastTimestampMs() {
        return lastTimestampMs;
    }

    private void onLargeKey(int length, int maxBytes) {
        hashes = null;
        if (checksHome || rules.conditional()) {
            problem = "a key of " + length + " bytes exceeds the " + maxBytes + " that the broker checks in"
                    + " this compressed batch; send the record without compression";
        }
    }

    private boolean isOnlyKey(ByteBuffer in, int at, int length) {
        if (length >= 0 && onlyKey == null) {
            onlyKey = new byte[length];
            in.get(at, onlyKey);
        }
        return length >= 0 && in.slice(at, length).equals(ByteBuffer.wrap(onlyKey));
    }

    private String misplacedMessage(ByteBuffer in, int at, int length) {
        KeyPartitioner partitioner = rules.placement().partitioner();
        return "the key " + KeyText.quote(in, at, length) + " belongs in partition "
                + rules.placement().home(in, at, length) + ", not " + rules.partition() + ", because the topic has "
                + KeyPartitioner.CONFIG + "=" + partitioner.value() + "; " + partitioner.clientSetting();
    }

    private void addHash(int hash) {
        if (hashCount > 0 && hashes[hashCount - 1] == hash) {
            return;
        }
        if (hashCount == batchBytes / MIN_BYTES_PER_HASH) {
            hashes = null;
            return;
        }
        if (hashCount == hashes.length) {
            hashes = Arrays.copyOf(hashes, Math.min(2 * hashCount, batchBytes / MIN_BYTES_PER_HASH));
        }
        hashes[hashCount++] = hash;
    }

    /** Returns why the batch must be rejected, or null. */
    String problem() {
        return problem;
    }

    /** Returns whether the {@link #problem} is a key of another partition. */
    boolean isMisplaced() {
        return misplaced;
    }

    /** Returns the hashes of the keys, or null if they are unknown. */
    int[] hashes() {
        if (hashes != null && hashCount < hashes.length) {
            hashes = Arrays.copyOf(hashes, hashCount);
        }
        return hashes;
    }

    /** Returns the key of a valid conditional batch. */
    byte[] onlyKey() {
        return onlyKey;
    }
}
