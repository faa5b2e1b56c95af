package io.braid.broker.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills or suspends one of three node processes while an idempotent producer writes with replication factor 3. Every
 * acknowledged record must be stored exactly once, at its offset and in order. The write pause is printed but not
 * asserted. Each test leaves all three nodes in sync for the next one.
 */
@Timeout(180)
class ClusterKillTest {
    private static final int PARTITIONS = 48;
    /** The pause between two rounds over the partitions, which leaves CPU time for a starting node. */
    private static final int PAUSE_MS = 60;

    @TempDir
    static Path data;

    private static TestCluster<NodeProcess> cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.processes(data, 3, "min.insync.replicas", "2");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static void createTopic(String topic) throws Exception {
        cluster.createTopic(topic, PARTITIONS, Map.of());
        cluster.awaitInSync(topic, 3);
    }

    @Test
    void writesContinueAfterABrokerIsKilledAndRestarted() throws Exception {
        createTopic("killed");
        killAndStart("killed", leaderOtherThanController("killed"));
    }

    @Test
    void writesContinueAfterTheActiveControllerIsKilled() throws Exception {
        createTopic("without-controller");
        killAndStart("without-controller", controller());
    }

    private static void killAndStart(String topic, int victim) throws Exception {
        Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
        try (NumberedRecords records = new NumberedRecords(client, topic, PARTITIONS, PAUSE_MS)) {
            records.start();
            records.awaitAcks(1_000);
            long killedNs = System.nanoTime();
            cluster.take(victim).kill();
            long pauseMs = (records.awaitEveryPartition() - killedNs) / 1_000_000;
            System.out.println("writes to all partitions of " + topic + " resumed after kill -9, in ms: " + pauseMs);
            cluster.start(victim);
            cluster.awaitInSync(topic, 3);
            records.awaitAcks(records.acks() + 1_000);
            records.finish();
            records.check(client);
        }
    }

    @Test
    void writesContinueWhenABrokerHangsAndItsLateWritesHaveNoEffect() throws Exception {
        createTopic("hung");
        int victim = leaderOtherThanController("hung");
        Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
        client.put("request.timeout.ms", "1500"); // a hung broker does not reset its connections
        try (NumberedRecords records = new NumberedRecords(client, "hung", PARTITIONS, PAUSE_MS)) {
            records.start();
            records.awaitAcks(1_000);
            long stoppedNs = System.nanoTime();
            cluster.node(victim).pause();
            long pauseMs = (records.awaitEveryPartition() - stoppedNs) / 1_000_000;
            System.out.println("writes to all partitions resumed after SIGSTOP, in ms: " + pauseMs);
            cluster.node(victim).resume();
            cluster.awaitInSync("hung", 3);
            records.finish();
            records.check(client);
        }
    }

    /** Returns a broker that leads some of the partitions and is not the active controller. */
    private static int leaderOtherThanController(String topic) throws Exception {
        int controller = controller();
        int victim = cluster.await(topic, p -> p.leader() != null).stream()
                .map(TopicPartitionInfo::leader)
                .mapToInt(leader -> leader.id())
                .filter(id -> id != controller)
                .findFirst()
                .orElseThrow();
        assertThat(victim).isNotEqualTo(controller);
        return victim;
    }

    private static int controller() throws Exception {
        return cluster.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
    }
}
