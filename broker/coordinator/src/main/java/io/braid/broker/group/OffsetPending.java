package io.braid.broker.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A producer has committed an offset of a group in its transaction: it counts when the transaction is committed.
 *
 * @param stamp of the transaction, see {@link io.braid.broker.transaction.TransactionEnd}
 */
public record OffsetPending(
        String groupId,
        long producerId,
        short producerEpoch,
        long stamp,
        String topic,
        Uuid topicId,
        int partition,
        CommittedOffset offset)
        implements GroupRecord {
    public OffsetPending {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(topicId);
        Objects.requireNonNull(offset);
    }
}
