package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes in processes of their own, replication factor 3, under an idempotent producer: one is killed or stopped, and every
 * acknowledged record must be there exactly once, at its offset, in order. Prints how long writes paused, and asserts nothing
 * about it. Each test leaves all three in sync for the next.
 */
@Timeout(180)
@Tag("long")
class ClusterKillTest {
    private static final int PARTITIONS = 48;
    /** Between two rounds over the partitions: a node that starts needs the processors too. */
    private static final int PAUSE_MS = 20;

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
    void writesGoOnAfterABrokerIsKilledAndItComesBack() throws Exception {
        createTopic("killed");
        killAndStart("killed", notTheController("killed"));
    }

    @Test
    void writesGoOnAfterTheLeadingControllerIsKilled() throws Exception {
        createTopic("without-controller");
        killAndStart("without-controller", controller());
    }

    private static void killAndStart(String topic, int victim) throws Exception {
        Properties client = NumberedRecords.patientClient(cluster.bootstrap());
        try (NumberedRecords records = new NumberedRecords(client, topic, PARTITIONS, PAUSE_MS)) {
            records.start();
            records.awaitAcks(1_000);
            long killedNs = System.nanoTime();
            cluster.take(victim).kill();
            long pauseMs = (records.awaitEveryPartition() - killedNs) / 1_000_000;
            System.out.println("writes to all partitions of " + topic + " after kill -9, ms: " + pauseMs);
            cluster.start(victim);
            cluster.awaitInSync(topic, 3);
            records.awaitAcks(records.acks() + 1_000);
            records.finish();
            records.check(client);
        }
    }

    @Test
    void writesGoOnWhenABrokerHangsAndWhatItStillDoesCountsForNothing() throws Exception {
        createTopic("hung");
        int victim = notTheController("hung");
        Properties client = NumberedRecords.patientClient(cluster.bootstrap());
        client.put("request.timeout.ms", "1500"); // a hung broker resets no connection
        try (NumberedRecords records = new NumberedRecords(client, "hung", PARTITIONS, PAUSE_MS)) {
            records.start();
            records.awaitAcks(1_000);
            long stoppedNs = System.nanoTime();
            cluster.node(victim).pause();
            long pauseMs = (records.awaitEveryPartition() - stoppedNs) / 1_000_000;
            System.out.println("writes to all partitions after SIGSTOP, ms: " + pauseMs);
            cluster.node(victim).resume();
            cluster.awaitInSync("hung", 3);
            records.finish();
            records.check(client);
        }
    }

    /** A broker that leads some of the partitions. */
    private static int notTheController(String topic) throws Exception {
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
