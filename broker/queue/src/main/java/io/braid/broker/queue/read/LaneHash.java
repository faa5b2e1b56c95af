package io.braid.broker.queue.read;

import io.braid.broker.queue.core.ScanResult;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/**
 * Hashes keys and tenant names with 64-bit FNV-1a. Queues store the results, so the function must never change. Keys with the same
 * hash share a lane, which costs parallelism but never order. Used by one thread.
 */
final class LaneHash implements RecordInput.Sink {
    private static final long BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;
    private static final String SEPARATORS = ".-_";

    private long hash;

    long ofPartition(Uuid topicId, int partition) {
        hash = BASIS;
        add(topicId.getMostSignificantBits());
        add(topicId.getLeastSignificantBits());
        add(partition);
        return result();
    }

    /** Reads a record's key. Returns {@link ScanResult#NONE} if it has none. */
    long ofKey(long partitionHash, RecordInput record) throws IOException {
        int length = record.readVarint();
        if (length < 0) {
            return ScanResult.NONE;
        }
        hash = partitionHash;
        record.transfer(length, this);
        return result();
    }

    /** Hashes the segment of a topic name that follows a view's prefix. */
    long ofTenant(String prefix, String topic) {
        char last = prefix.isEmpty() ? '.' : prefix.charAt(prefix.length() - 1);
        char separator = SEPARATORS.indexOf(last) >= 0 ? last : '.';
        hash = BASIS;
        for (int i = prefix.length();
                i < topic.length() && (i == prefix.length() || topic.charAt(i) != separator);
                i++) {
            add(topic.charAt(i));
        }
        return result();
    }

    @Override
    public void accept(ByteBuffer piece) {
        for (int i = piece.position(); i < piece.limit(); i++) {
            add(piece.get(i) & 0xff);
        }
    }

    private void add(long value) {
        hash = (hash ^ value) * PRIME;
    }

    private long result() {
        return hash == ScanResult.NONE ? 1 : hash;
    }
}
