package io.braid.broker.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A producer has committed a group's offset in its transaction. The offset takes effect when the transaction commits.
 *
 * @param stamp identifies the transaction; see {@link io.braid.broker.transaction.TransactionEnd}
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
