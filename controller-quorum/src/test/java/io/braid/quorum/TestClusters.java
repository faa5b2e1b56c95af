package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.NewTopicDefaults;
import io.braid.controller.PoolPolicy;
import io.braid.controller.balance.BalancerSettings;
import io.braid.image.Endpoint;
import io.braid.image.FeatureRange;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.KnownControllers;
import io.braid.quorum.session.SessionConfig;
import io.braid.quorum.store.TopicStore;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.slf4j.LoggerFactory;

/** Fixtures for quorum tests. */
public final class TestClusters {
    private TestClusters() {}

    /** A fatal listener for nodes that must not fail. It prints the failure, and their futures stay incomplete. */
    public static void unexpected(String reason, Throwable cause) {
        LoggerFactory.getLogger(TestClusters.class).error("unexpected: {}", reason, cause);
    }

    public static Command.RegisterBroker registration(int brokerId) {
        return registration(brokerId, MetadataVersion.LATEST);
    }

    public static Command.RegisterBroker registration(int brokerId, short newestLevel) {
        return new Command.RegisterBroker(
                brokerId,
                Uuid.randomUuid(),
                "boot",
                List.of(new Uuid(1, brokerId)),
                List.of(new Endpoint("PLAINTEXT", "127.0.0.1", 9092)),
                Optional.empty(),
                List.of(new FeatureRange(MetadataVersion.FEATURE, (short) 1, newestLevel)),
                -1);
    }

    /** Creates the cluster with broker 1 unfenced; returns its epoch. */
    public static long createWithOneBroker(QuorumNode node) throws Exception {
        assertThat(node.submit(new Command.CreateCluster("test", MetadataVersion.LATEST))
                        .get()
                        .ok())
                .isTrue();
        CommandResult registered = node.submit(registration(1)).get();
        assertThat(registered.ok()).isTrue();
        assertThat(node.submit(new Command.UnfenceBroker(1, registered.value()))
                        .get()
                        .ok())
                .isTrue();
        return registered.value();
    }

    public static void createTopics(QuorumNode node, int from, int count) throws Exception {
        CommandResult result = node.submit(topics(from, count, 12)).get();
        assertThat(result.ok()).isTrue();
        assertThat(result.items()).hasSize(count).allMatch(CommandResult.Item::ok);
    }

    public static Command.CreateTopics topic(String name, int partitions) {
        return new Command.CreateTopics(
                List.of(NewTopic.of(Uuid.randomUuid(), name, partitions, -1, Map.of())), PoolPolicy.DEFAULT, false);
    }

    public static Command.CreateTopics topics(int from, int count, int nameLength) {
        List<NewTopic> topics = new ArrayList<>(count);
        for (int i = from; i < from + count; i++) {
            String digits = Integer.toString(i);
            String name = "t" + "0".repeat(Math.max(0, nameLength - 1 - digits.length())) + digits;
            topics.add(NewTopic.of(Uuid.randomUuid(), name, 1, -1, Map.of()));
        }
        return new Command.CreateTopics(topics, PoolPolicy.DEFAULT, false);
    }

    public static TopicStore store(Path directory) {
        return store(directory, TopicStore.Settings.DEFAULT.flushTopics());
    }

    public static TopicStore store(Path directory, int flushTopics) {
        return new TopicStore(
                NodeRuntime.SYSTEM,
                directory,
                new TopicStore.Settings(flushTopics, 1 << 16),
                e -> unexpected("corrupt", e));
    }

    /** Returns storage for one broker session, which keeps no copy. */
    public static BrokerSession.Storage storage(Path parent) {
        return new BrokerSession.Storage(store(parent.resolve("broker-" + Uuid.randomUuid())), Optional.empty());
    }

    /** Starts a node on Apache Ratis, with the default settings for topic files. */
    public static QuorumNode node(QuorumConfig config, QuorumNode.FatalListener fatal) throws IOException {
        TopicStore topics = new TopicStore(
                NodeRuntime.SYSTEM,
                config.directory(),
                TopicStore.Settings.DEFAULT,
                e -> fatal.onFatal(e.getMessage(), e));
        return QuorumNode.start(NodeRuntime.SYSTEM, config, RaftMember.RATIS, topics, fatal);
    }

    /** Returns a controller whose only background duty is fencing. */
    public static ControllerService service(QuorumNode node, LivenessConfig liveness) {
        return new ControllerService(
                node,
                new ControllerConfig(
                        liveness,
                        Duration.ZERO,
                        List.of(),
                        NewTopicDefaults.NONE,
                        Optional.empty(),
                        () -> Long.MAX_VALUE,
                        image -> BalancerSettings.DEFAULT.withMode(BalancerSettings.Mode.OFF)));
    }

    /** Binds a listener whose controller has not started yet. */
    public static ControllerServer server(
            int nodeId, ServerConfig config, EventLoopGroup group, NetworkListener listener) throws IOException {
        StartingController starting = new StartingController(nodeId, () -> false, Optional.empty());
        return ControllerServer.bind(starting, ControllerServer.KafkaApis.NONE, config, group, listener);
    }

    /** Starts a session that keeps to the given controllers. */
    public static BrokerSession session(
            SessionConfig config, BrokerSession.Storage storage, List<ControllerChannel> controllers) {
        return BrokerSession.start(
                NodeRuntime.SYSTEM,
                config,
                storage,
                new KnownControllers(controllers, Optional.empty()),
                TestClusters::unexpected);
    }
}
