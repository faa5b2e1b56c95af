package io.braid.broker.node.metadata;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kills two of three node processes, one after the other. Each is both controller and broker. */
@Timeout(180)
@Tag("release")
class KilledControllersTest {
    private static final Logger LOG = LoggerFactory.getLogger(KilledControllersTest.class);

    @TempDir
    Path directory;

    @Test
    void shardLeadershipMovesAndMetadataChangesContinue() throws Exception {
        try (TestCluster<NodeProcess> nodes = TestCluster.processes(directory, 3)) {
            Admin admin = nodes.admin();
            admin.createTopics(List.of(new NewTopic("t", 48, (short) 3))).all().get();
            int leader = leader(admin);
            int follower = leader % 3 + 1;

            long started = System.nanoTime();
            nodes.take(follower).kill();
            await("the killed broker leads no partition")
                    .ignoreExceptionsMatching(KilledControllersTest::isUnknownTopic)
                    .until(() -> leaders(admin).noneMatch(p -> leads(p, follower)));
            LOG.info("killed broker lost its leaderships ms={}", (System.nanoTime() - started) / 1_000_000);
            nodes.start(follower);
            await("the restarted broker is listed").until(() -> brokers(admin) == 3);

            started = System.nanoTime();
            nodes.take(leader).kill();
            admin.createTopics(List.of(new NewTopic("after", 1, (short) 1)))
                    .all()
                    .get();
            LOG.info(
                    "metadata changed after the active controller was killed ms={}",
                    (System.nanoTime() - started) / 1_000_000);
            assertThat(leader(admin)).isNotEqualTo(leader);
            await("the killed controller leads no partition")
                    .until(() -> leaders(admin).noneMatch(p -> leads(p, leader)));
            LOG.info("killed controller lost its shard leaderships ms={}", (System.nanoTime() - started) / 1_000_000);
        }
    }

    /** Returns whether the broker that responded has not applied the topic's creation yet. */
    private static boolean isUnknownTopic(Throwable failure) {
        return failure.getCause() instanceof ExecutionException failed
                && failed.getCause() instanceof UnknownTopicOrPartitionException;
    }

    private static boolean leads(TopicPartitionInfo partition, int broker) {
        return partition.leader() == null || partition.leader().id() == broker;
    }

    private static java.util.stream.Stream<TopicPartitionInfo> leaders(Admin admin) {
        try {
            TopicDescription t =
                    admin.describeTopics(List.of("t")).allTopicNames().get().get("t");
            return t.partitions().stream();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static int leader(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    private static int brokers(Admin admin) {
        try {
            return admin.describeCluster().nodes().get().size();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
