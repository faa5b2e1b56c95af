package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queries node 1 of a cluster without replication, first without node 3, and then also without node 2 and the quorum. */
@Timeout(240)
class OutageReportsTest {
    private static final int PARTITIONS = 3;

    private TestCluster<TestNode> cluster;

    @Test
    void everyReportIsCompleteOrSaysThatItIsPartial(@TempDir Path data) throws Exception {
        cluster = TestCluster.inThisJvm(
                data,
                3,
                "shards.per.pool",
                "3",
                "default.replication.factor",
                "1",
                "offsets.topic.replication.factor",
                "1",
                "offsets.topic.num.partitions",
                "3",
                "transaction.state.log.replication.factor",
                "1",
                "transaction.state.log.num.partitions",
                "3");
        try (var nodes = cluster) {
            nodes.createTopic("t", PARTITIONS, Map.of());
            commit("first");
            cluster.admin().fenceProducers(List.of("first")).all().get();
            String group = idOnNodeOne("__consumer_offsets");
            String transaction = idOnNodeOne("__transaction_state");
            commit(group);
            leaveOpen(transaction);
            awaitCommand("groups list", 0, group + " ", "lag=3");
            assertThat(get("groups?lag=true") + get("transactions")).doesNotContain("incomplete", "lagIsPartial");
            assertThat(CommandLineRun.of("quorum", "remove", "2", "--controller", cluster.controller(1))
                            .code())
                    .isZero();

            cluster.stop(3);

            awaitCommand("brokers list", 0, "broker=3 state=fenced", "unknown size");
            checkGroups(group);
            checkTransactions(transaction);

            cluster.stop(2);

            awaitCommand("brokers list --timeout 1", 0, "broker=1 state=running", "broker=2 state=unreachable");
            awaitCommand("health --timeout 1", 1, " running=1 ");
            awaitCommand("shards list", 0, "brokers [2] did not respond");
            assertThat(get("brokers")).contains("\"up\"", "\"unreachable\"", "\"fenced\"");
        }
    }

    private void checkGroups(String group) throws Exception {
        awaitCommand("groups list", 1, group + " ", "lag=-", "the list is incomplete");
        awaitCommand("groups describe " + group, 1, "lag=2", "omits partitions");
        for (String path : List.of("groups?lag=true", "topics/t/groups")) {
            assertThat(get(path)).contains(group, "incomplete", "lagIsPartial");
        }
        try (RawConnection client = new RawConnection(cluster.node(1))) {
            ListGroupsResponseData listed = client.call(ApiKeys.LIST_GROUPS, 4, new ListGroupsRequestData());
            assertThat(listed.errorCode()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        }
    }

    private void checkTransactions(String id) throws Exception {
        awaitCommand("transactions list", 1, id + " state=Ongoing", "the list is incomplete");
        awaitCommand("transactions describe " + id, 0, "state=Ongoing", "  t-", "  (unavailable shard)-");
        assertThat(get("transactions")).contains(id, "a coordinator partition has no reachable leader");
        assertThat(get("transactions/" + id)).contains("\"partitions\":2", "incomplete");
        try (RawConnection client = new RawConnection(cluster.node(1))) {
            ListTransactionsResponseData listed =
                    client.call(ApiKeys.LIST_TRANSACTIONS, 0, new ListTransactionsRequestData());
            assertThat(listed.errorCode()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        }
    }

    private String idOnNodeOne(String coordinatorTopic) {
        var partitions = cluster.await(coordinatorTopic, partition -> partition.leader() != null);
        return IntStream.range(0, PARTITIONS)
                .mapToObj(i -> "id" + i)
                .filter(id ->
                        partitions.get(id.hashCode() % PARTITIONS).leader().id() == 1)
                .findFirst()
                .orElseThrow();
    }

    private void commit(String group) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition("t", partition), new OffsetAndMetadata(0));
        }
        cluster.admin().alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private void leaveOpen(String id) throws Exception {
        var producer = cluster.node(1).producer("transactional.id", id, "transaction.timeout.ms", "600000");
        try {
            producer.initTransactions();
            producer.beginTransaction();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>("t", partition, null, new byte[1]))
                        .get();
            }
        } finally {
            producer.close(Duration.ZERO); // a graceful close would abort the transaction
        }
    }

    private void awaitCommand(String command, int code, String... output) {
        Waits.await("the output of " + command).untilAsserted(() -> {
            CommandLineRun run = CommandLineRun.of(
                    (command + " --bootstrap " + cluster.node(1).bootstrap()).split(" ", -1));
            assertThat(run.out() + run.err()).contains(output);
            assertThat(run.code()).isEqualTo(code);
        });
    }

    private String get(String path) throws Exception {
        return new TestHttpClient(cluster.node(1).adminAddress())
                .get("/v1/" + path)
                .text();
    }
}
