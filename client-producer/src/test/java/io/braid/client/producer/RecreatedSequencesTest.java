package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecreatedSequencesTest {
    private final Accumulator accumulator = new Accumulator(
            new AccumulatorSettings(1024, 1 << 20, 0, false, 1_000_000_000, 5, Integer.MAX_VALUE, 10, 100, true),
            new BufferPool(new UnpooledByteBufAllocator(false, true), 64 << 10, 4096),
            bound -> 0);

    @AfterEach
    void close() {
        accumulator.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1:0 1:1", "true, false, 1:0 1:1", "false, true, 0:2 0:3"})
    void recreatedTopicStartsANewEpochOutsideTransactions(boolean packed, boolean transactional, String expected) {
        accumulator.identity(new ProducerIdentity(42, (short) 0, transactional));

        assertThat(send(1, packed) + " " + send(1, packed)).isEqualTo("0:0 0:1");
        assertThat(send(2, packed) + " " + send(2, packed)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "false, UNKNOWN_TOPIC_ID, true, 0",
        "false, UNKNOWN_TOPIC_ID, false, 0",
        "true, UNKNOWN_TOPIC_ID, true, 0",
        "true, UNKNOWN_TOPIC_ID, false, 0",
        "false, REQUEST_TIMED_OUT, true, 1",
        "false, REQUEST_TIMED_OUT, false, 1"
    })
    void rejectedBatchRestartsInARecreatedTopicUnlessItMayHaveBeenAppended(
            boolean packed, Errors error, boolean responseFirst, int sequence) {
        accumulator.identity(new ProducerIdentity(42, (short) 0, false));
        send(1, packed);
        append(route(1, packed));
        Batch batch = drain();

        if (responseFirst) {
            accumulator.failed(batch, error, null, 0);
        }
        route(2, packed);
        if (!responseFirst) {
            accumulator.failed(batch, error, null, 0);
        }
        accumulator.wakeDelayed(1_000);

        assertThat(drain()).isSameAs(batch);
        assertThat(batch.sequence).isEqualTo(sequence);
        assertThat(batch.identity.epoch() > 0).isEqualTo(sequence == 0);
        accumulator.succeeded(batch, 0, -1, 0);
    }

    /** Sends a record to an incarnation of the topic, and returns its epoch and sequence number. */
    private String send(int incarnation, boolean packed) {
        append(route(incarnation, packed));
        Batch batch = drain();
        accumulator.succeeded(batch, 0, -1, 0);
        return batch.identity.epoch() + ":" + batch.sequence;
    }

    private TopicState route(int incarnation, boolean packed) {
        PlacedTopic route = PlacedTopic.inShard("t", new Uuid(1, incarnation), 0);
        accumulator.reroute(RoutingTable.EMPTY.with(new RoutingTable.Delta(
                incarnation,
                true,
                "cluster",
                List.of(new BrokerNode(1, "broker", 9092, "")),
                List.of(new ShardTable.Entry(0, 1, 0)),
                packed ? List.of() : List.of(route),
                List.of())));
        TopicState topic =
                packed ? accumulator.pack(route, 0) : accumulator.topics().tracked("t");
        return topic == null ? accumulator.newTopic(route) : topic;
    }

    private void append(TopicState topic) {
        accumulator.append(topic, 0, 1, null, new byte[1], List.of(), null, () -> 0);
    }

    private Batch drain() {
        Lane lane = accumulator.lanes().get(0);
        Batch batch = accumulator.drain(lane, 0).get(0);
        accumulator.requestDone(lane);
        return batch;
    }
}
