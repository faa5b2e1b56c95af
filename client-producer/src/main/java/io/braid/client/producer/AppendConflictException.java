package io.braid.client.producer;

import org.apache.kafka.common.errors.ApiException;

/**
 * Indicates that a conditional append ({@link Producer#sendIfEndIs}) failed because another writer has appended to the
 * partition, which no longer ends at the expected offset. Nothing was appended, and retrying with the same offset will
 * not succeed.
 */
public final class AppendConflictException extends ApiException {
    private static final long serialVersionUID = 1L;

    private final long end;

    AppendConflictException(String topic, int partition, long wanted, long end) {
        super("partition " + partition + " of " + topic + " ends at " + end + ", not at " + wanted);
        this.end = end;
    }

    /** Returns the partition's end offset (the offset of its next record) at the time of the conflict. */
    public long end() {
        return end;
    }
}
