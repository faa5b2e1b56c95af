package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/** An event that a membership produces and its owner dispatches. */
interface MemberEvent {
    void dispatch(MemberEvents to);

    /**
     * Partitions must be revoked.
     *
     * @param revocation the number to pass back when the revocation is complete
     */
    record Revoke(int revocation, PartitionSet partitions) implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.revoke(revocation, partitions);
        }
    }

    record Assign(PartitionSet added, PartitionSet whole) implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.assign(added, whole);
        }
    }

    record Lose(PartitionSet partitions) implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.lose(partitions);
        }
    }

    record Fail(KafkaException fatal) implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.fail(fatal);
        }
    }

    record CoordinatorMoved() implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.coordinatorMoved();
        }
    }

    record WantTopics(Set<String> names, Set<Uuid> ids) implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.wantTopics(names, ids);
        }
    }

    record WantAllTopics() implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.wantAllTopics();
        }
    }

    /**
     * The assignment of all members must be computed.
     *
     * @param round the number to pass back with the result
     */
    record Compute(int round, Supplier<Map<String, byte[]>> parts) implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.compute(round, parts);
        }
    }

    record Left() implements MemberEvent {
        @Override
        public void dispatch(MemberEvents to) {
            to.left();
        }
    }
}
