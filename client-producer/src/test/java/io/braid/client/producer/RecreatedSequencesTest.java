package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.apache.kafka.common.Uuid;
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

    /** Sends a record to an incarnation of the topic, and returns its epoch and sequence number. */
    private String send(int incarnation, boolean packed) {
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
        accumulator.append(
                topic == null ? accumulator.newTopic(route) : topic, 0, 1, null, new byte[1], List.of(), null, () -> 0);
        Lane lane = accumulator.lanes().get(0);
        Batch batch = accumulator.drain(lane, 0).get(0);
        accumulator.requestDone(lane);
        accumulator.succeeded(batch, 0, -1, 0);
        return batch.identity.epoch() + ":" + batch.sequence;
    }
}
