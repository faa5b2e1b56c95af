package io.braid.broker.node.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.HeapMeter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks fetch sessions with many partitions. */
@Timeout(180)
class LargeFetchSessionTest {
    private static final String TOPIC = "wide";
    private static final String SETTING = "fetch.session.heap.percent";
    private static final int BY_NAME = 12;

    @TempDir
    Path data;

    @Test
    void consumerReadsABacklogAndLaterRecordsOnceAndInOrder() throws Exception {
        int partitions = 5000;
        try (TestNode node = TestNode.start(data, "shards.per.pool", "2");
                Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = node.producer("batch.size", "100");
                KafkaConsumer<byte[], byte[]> consumer = node.consumer("fetch.max.bytes", "20000")) {
            admin.createTopics(List.of(new NewTopic(TOPIC, partitions, (short) 1)))
                    .all()
                    .get();
            Waits.awaitLeaders(admin, TOPIC);
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            long[] sent = new long[partitions];
            long[] received = new long[partitions];

            for (int stride : new int[] {1, 997, 2}) {
                for (int partition = 0; partition < partitions; partition += stride) {
                    var unused = producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[1]));
                    sent[partition]++;
                }
                producer.flush();
                Waits.awaitLong("the consumer catches up").pollInSameThread().until(() -> {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                        assertThat(record.offset()).isEqualTo(received[record.partition()]++);
                    }
                    return Arrays.equals(sent, received);
                });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionThatDoesNotFitIsReportedWithItsFix(boolean gateway) throws Exception {
        try (TestNode node = TestNode.start(
                        data, SETTING, "1", "listener.name.plaintext.gateway", Boolean.toString(gateway));
                RawConnection connection = new RawConnection(node)) {
            TestHttpClient http = new TestHttpClient(node.adminAddress());
            assertThat(http.get("/v1/overview").text()).doesNotContain(SETTING);
            // The partitions of an unknown topic cannot be packed.
            FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic().setTopic("x".repeat(200));
            long partitions = Runtime.getRuntime().maxMemory() / 100 / HeapMeter.sessionBytes(topic.topic()) + 1;
            for (int partition = 0; partition < partitions; partition++) {
                topic.partitions().add(new FetchRequestData.FetchPartition().setPartition(partition));
            }

            FetchResponseData response = connection.call(
                    ApiKeys.FETCH,
                    BY_NAME,
                    new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic)));

            assertThat(response.sessionId()).isZero();
            assertThat(http.get("/metrics").text())
                    .containsPattern("braid_fetch_sessions_rejected_total\\S*" + SETTING + "\\S* 1")
                    .containsPattern("braid_fetch_sessions_bytes\\S* 0");
            Waits.awaitLong("the overview names the fix")
                    .until(() -> http.get("/v1/overview").text().contains("raise the heap or " + SETTING));
        }
    }
}
