package io.braid.perf.scaling;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerRecordsTest {
    private final List<List<byte[]>> topics = new ArrayList<>();
    private final PeerRecords records = new PeerRecords(2, 16);
    private CompletableFuture<?> acknowledgment = CompletableFuture.completedFuture(null);

    private final Peer.Client client = new Peer.Client() {
        @Override
        public void create(int from, int to) {
            while (topics.size() < to) {
                topics.add(new ArrayList<>());
            }
        }

        @Override
        public CompletableFuture<?> send(int topic, byte[] value) {
            topics.get(topic).add(value);
            return acknowledgment;
        }

        @Override
        public List<byte[]> read(int topic, int count) {
            return topics.get(topic);
        }

        @Override
        public void close() {}
    };

    @BeforeEach
    void writeThreeRecordsToEachTopic() throws Exception {
        client.create(0, 2);
        records.write(client, 6, i -> i % 2);
    }

    @Test
    void intactTopicPasses() {
        assertThatCode(() -> records.read(client, 1)).doesNotThrowAnyException();
    }

    @Test
    void lostRecordFails() {
        topics.get(1).remove(2);

        assertThatThrownBy(() -> records.read(client, 1)).hasMessage("topic 1 has 2 records instead of 3");
    }

    @Test
    void reorderedRecordsFail() {
        Collections.swap(topics.get(0), 1, 2);

        assertThatThrownBy(() -> records.read(client, 0)).hasMessageStartingWith("record 1 of topic 0 differs");
    }

    @Test
    void recordsOfAnotherTopicFail() {
        Collections.swap(topics, 0, 1);

        assertThatThrownBy(() -> records.read(client, 0)).hasMessageStartingWith("record 0 of topic 0 differs");
    }

    @Test
    void rejectedWriteFails() {
        acknowledgment = CompletableFuture.failedFuture(new IOException("disk full"));

        assertThatThrownBy(() -> records.write(client, 1, i -> 0)).hasRootCauseMessage("disk full");
    }
}
