package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/** Handles membership events. Each {@link MemberEvent} calls one of these methods. */
interface MemberEvents {
    /** Revokes partitions, and calls {@link Membership#onRevoked} when done. */
    void revoke(int revocation, PartitionSet partitions);

    void assign(PartitionSet added, PartitionSet whole);

    void lose(PartitionSet partitions);

    void fail(KafkaException fatal);

    /** Called when the broker is not, or no longer, the coordinator. */
    void coordinatorMoved();

    /** Looks up topics and passes the result to {@link Membership#onTopics}. */
    void wantTopics(Set<String> names, Set<Uuid> ids);

    /** Looks up all topics, to match them against the subscription's pattern. */
    void wantAllTopics();

    /** Computes a classic group's assignment on another thread and passes it to {@link Membership#onComputed}. */
    void compute(int round, Supplier<Map<String, byte[]>> parts);

    /** Called when {@link Membership#leave} has completed. */
    void left();
}
