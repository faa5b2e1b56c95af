package io.braid.broker.node.metadata;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.start.NodeStartException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a quorum of three complete nodes over real sockets. */
@Timeout(180)
class ThreeNodeQuorumTest {
    @TempDir
    Path directory;

    @Test
    void metadataChangesContinueAfterTheActiveControllerStops() throws Exception {
        try (TestCluster<TestNode> nodes = TestCluster.inThisJvm(directory, 3)) {
            Admin admin = nodes.admin();
            admin.createTopics(List.of(new NewTopic("before", 60, (short) 3)))
                    .all()
                    .get();
            await("all voters have part of the log")
                    .until(() -> quorum(admin).voters().stream().allMatch(v -> v.logEndOffset() > 0));
            QuorumInfo quorum = quorum(admin);
            assertThat(quorum.voters()).hasSize(3);
            assertThat(quorum.observers()).isEmpty();
            assertThat(quorum.highWatermark()).isPositive();

            int removed = quorum.leaderId();
            nodes.stop(removed);
            await("another controller is elected").until(() -> quorum(admin).leaderId() != removed);
            admin.createTopics(List.of(new NewTopic("after", 4, (short) 2)))
                    .all()
                    .get();
            await("the other brokers lead all partitions")
                    .untilAsserted(() -> assertThat(describe(admin, "before").partitions())
                            .allMatch(p -> p.leader() != null
                                    && p.leader().id() != removed
                                    && p.isr().size() == 2));
            nodes.start(removed);
            await("the restarted broker is listed").until(() -> brokers(admin).equals(Set.of(1, 2, 3)));
        }
    }

    @Test
    void brokersOfAnotherClusterAndDuplicateIdsAreRejected() throws Exception {
        Path data = directory.resolve("foreign");
        try (TestNode foreign = TestNode.start(data, "node.id", "7")) {
            assertThat(foreign.port()).isPositive();
        }
        try (TestNode home =
                TestNode.start(directory.resolve("home"), "node.id", "1", "broker.session.timeout.ms", "1500")) {
            String voters = "1@127.0.0.1:" + home.controllerPort();
            assertThatThrownBy(() -> startBroker(data, "7", voters))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("its data belongs to cluster");
            assertThatThrownBy(() -> startBroker(directory.resolve("twice"), "1", voters.replace("1@", "9@")))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("another process is already connected as broker 1");
        }
    }

    private static BraidNode startBroker(Path data, String id, String voters) throws Exception {
        return BraidNode.start(NodeConfig.parse(
                TestNode.config(data, "node.id", id, "process.roles", "broker", "controller.quorum.voters", voters)));
    }

    private static QuorumInfo quorum(Admin admin) {
        try {
            return admin.describeMetadataQuorum().quorumInfo().get();
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Set<Integer> brokers(Admin admin) {
        try {
            return admin.describeCluster().nodes().get().stream().map(Node::id).collect(Collectors.toSet());
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TopicDescription describe(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }
}
