package io.braid.client.consumer;

import java.util.Locale;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Indicates that the broker did not confirm a record's outcome or lock renewal, so the record may be delivered again. */
public final class AcknowledgementFailedException extends KafkaException {
    private static final long serialVersionUID = 1L;

    private final TopicPartition topicPartition;
    private final long offset;

    AcknowledgementFailedException(RecordLock.Id record, ShareOutcome outcome, Throwable cause) {
        super(
                "cannot " + outcome.name().toLowerCase(Locale.ROOT) + " offset " + record.offset() + " of "
                        + record.partition().topicPartition() + ", so it may be delivered again: " + cause.getMessage(),
                cause);
        this.topicPartition = record.partition().topicPartition();
        this.offset = record.offset();
    }

    public TopicPartition topicPartition() {
        return topicPartition;
    }

    public long offset() {
        return offset;
    }
}
