package io.braid.broker.node.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
@Timeout(300)
class ManyProducersMoveTest {
    private static final TopicPartition PARTITION = new TopicPartition("devices", 0);
    private static final int PRODUCERS = 100_100;
    private static final int IN_FLIGHT = 100;
    private static final int VERSION = 9;

    @Test
    void moveKeepsMoreProducersOfDeletedBatchesThanFitInOneChunk(@TempDir Path data) throws Exception {
        try (TestNode node = TestNode.start(data, "shards.per.pool", "2");
                var admin = node.admin();
                RawConnection connection = new RawConnection(node)) {
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                    .all()
                    .get();
            Waits.awaitLeaders(admin, PARTITION.topic());
            for (int first = 0; first < PRODUCERS; first += IN_FLIGHT) {
                assertThatEachBatchHasItsProducerIdAsOffset(connection, first);
            }
            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(PRODUCERS - 1)))
                    .all()
                    .get();

            new TestMoves(node).move(PARTITION.topic(), 0);

            for (int first : List.of(0, PRODUCERS - 2 * IN_FLIGHT, PRODUCERS - IN_FLIGHT)) {
                assertThatEachBatchHasItsProducerIdAsOffset(connection, first);
            }
        }
    }

    /** Sends or retries the first batch of some producers. */
    private static void assertThatEachBatchHasItsProducerIdAsOffset(RawConnection connection, int first)
            throws IOException {
        for (int id = first; id < first + IN_FLIGHT; id++) {
            var batch = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, id, (short) 0, 0, new SimpleRecord(System.currentTimeMillis(), new byte[1]));
            var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
            request.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName(PARTITION.topic())
                            .setPartitionData(
                                    List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
            connection.send(ApiKeys.PRODUCE, VERSION, request);
        }
        for (int id = first; id < first + IN_FLIGHT; id++) {
            ProduceResponseData response = connection.receive(ApiKeys.PRODUCE, VERSION);
            var result =
                    response.responses().iterator().next().partitionResponses().get(0);
            assertThat(result.baseOffset()).as("%s", result).isEqualTo(id);
        }
    }
}
