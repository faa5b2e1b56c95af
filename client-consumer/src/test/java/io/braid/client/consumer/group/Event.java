package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/** A {@link MemberEvent} as a value that tests can compare. */
interface Event {
    record Revoke(int revocation, PartitionSet partitions) implements Event {}

    record Assign(PartitionSet added, PartitionSet whole) implements Event {}

    record Lose(PartitionSet partitions) implements Event {}

    record Fail(KafkaException fatal) implements Event {}

    record CoordinatorMoved() implements Event {}

    record WantTopics(Set<String> names, Set<Uuid> ids) implements Event {}

    record WantAllTopics() implements Event {}

    record Compute(int round, Supplier<Map<String, byte[]>> parts) implements Event {}

    record Left() implements Event {}

    static List<Event> takeFrom(Membership member) {
        Recorder recorder = new Recorder(new ArrayList<>());
        member.takeEvents().forEach(event -> event.dispatch(recorder));
        return recorder.events();
    }

    record Recorder(List<Event> events) implements MemberEvents {
        @Override
        public void revoke(int revocation, PartitionSet partitions) {
            events.add(new Revoke(revocation, partitions));
        }

        @Override
        public void assign(PartitionSet added, PartitionSet whole) {
            events.add(new Assign(added, whole));
        }

        @Override
        public void lose(PartitionSet partitions) {
            events.add(new Lose(partitions));
        }

        @Override
        public void fail(KafkaException fatal) {
            events.add(new Fail(fatal));
        }

        @Override
        public void coordinatorMoved() {
            events.add(new CoordinatorMoved());
        }

        @Override
        public void wantTopics(Set<String> names, Set<Uuid> ids) {
            events.add(new WantTopics(names, ids));
        }

        @Override
        public void wantAllTopics() {
            events.add(new WantAllTopics());
        }

        @Override
        public void compute(int round, Supplier<Map<String, byte[]>> parts) {
            events.add(new Compute(round, parts));
        }

        @Override
        public void left() {
            events.add(new Left());
        }
    }
}
