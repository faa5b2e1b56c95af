package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class FetchInterestsTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final FetchInterests interests = new FetchInterests();
    private final Recorder recorder = new Recorder();

    private static class Recorder implements FetchInterest {
        final List<String> events = new ArrayList<>();

        @Override
        public void onData(int bytes) {
            events.add("data " + bytes);
        }

        @Override
        public void onChange() {
            events.add("change");
        }
    }

    private static final class TopicRecorder extends Recorder implements TopicInterest {
        @Override
        public void onPartition(int partition) {
            events.add("partition " + partition);
        }
    }

    @Test
    void interestIsRegisteredOnceAndNotifiedOnlyOfItsPartition() {
        for (int partition : new int[] {3, 3, 4, 4}) {
            interests.add(TOPIC, partition, recorder);
        }

        interests.data(TOPIC, 3, 100);
        interests.data(TOPIC, 4, 50);
        interests.data(TOPIC, 5, 1);
        interests.data(new Uuid(9, 9), 3, 1);

        assertThat(recorder.events).containsExactly("data 100", "data 50");
    }

    @Test
    void removalLeavesOtherInterestsAndFinallyNothing() {
        Recorder other = new Recorder();
        interests.add(TOPIC, 3, recorder);
        interests.add(TOPIC, 4, recorder);
        interests.add(TOPIC, 4, other);

        interests.remove(TOPIC, 3, recorder);
        interests.remove(TOPIC, 4, recorder);
        interests.data(TOPIC, 3, 1);
        interests.data(TOPIC, 4, 2);
        interests.remove(TOPIC, 4, other);

        assertThat(recorder.events).isEmpty();
        assertThat(other.events).containsExactly("data 2");
        assertThat(interests.isEmpty()).isTrue();
    }

    @Test
    void topicInterestsOfOnePartitionAreIndependent() {
        TopicRecorder kept = new TopicRecorder();
        TopicRecorder removed = new TopicRecorder();
        for (int partition = 0; partition < 1000; partition++) {
            interests.add(TOPIC, partition, removed);
            interests.add(TOPIC, partition, kept);
            interests.add(TOPIC, partition, kept);
        }

        for (int partition = 0; partition < 1000; partition++) {
            interests.data(TOPIC, partition, 1);
            interests.remove(TOPIC, partition, removed);
            interests.changed(TOPIC, partition);

            String named = "partition " + partition;
            assertThat(removed.events).containsExactly(named, "data 1");
            assertThat(kept.events).containsExactly(named, "data 1", named, "change");
            removed.events.clear();
            kept.events.clear();
        }
    }

    @Test
    void topicDeletionNotifiesAndRemovesOnlyItsFetchers() {
        Uuid other = new Uuid(9, 9);
        interests.add(TOPIC, 3, recorder);
        interests.add(TOPIC, 4, recorder);
        interests.add(other, 0, recorder);

        interests.topicDeleted(TOPIC);
        interests.data(TOPIC, 3, 1);
        interests.data(other, 0, 5);

        assertThat(recorder.events).containsExactly("change", "change", "data 5");
    }
}
