package io.braid.client.consumer;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Indicates that a batch is corrupt or that a record could not be deserialized. */
public final class UnreadableRecordException extends KafkaException {
    private static final long serialVersionUID = 1L;

    private final transient TopicPartition topicPartition;
    private final long offset;
    private final long nextOffset;

    public UnreadableRecordException(
            TopicPartition topicPartition, long offset, long nextOffset, String message, Throwable cause) {
        super(message + " partition=" + topicPartition + " offset=" + offset, cause);
        this.topicPartition = topicPartition;
        this.offset = offset;
        this.nextOffset = nextOffset;
    }

    public TopicPartition topicPartition() {
        return topicPartition;
    }

    /** Returns the offset of the unreadable record, or of the first unread record of the corrupt batch. */
    public long offset() {
        return offset;
    }

    /** Returns the offset to seek to in order to skip the record or batch. */
    public long nextOffset() {
        return nextOffset;
    }
}
