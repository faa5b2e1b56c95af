package io.braid.broker;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.broker.resource.HeapShares;
import io.braid.broker.start.MetadataStorage;
import io.braid.broker.tls.ClusterTls;
import io.braid.controller.NewTopic;
import io.braid.controller.NewTopicDefaults;
import io.braid.image.ControllerImage;
import io.braid.protocol.network.ConnectionQuota;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerConfig;
import io.braid.quorum.ControllerDiscovery;
import io.braid.quorum.LivenessConfig;
import io.braid.quorum.QuorumController;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.RaftTls;
import io.braid.quorum.raft.Voter;
import io.braid.quorum.store.TopicStore;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts the controller in this process: a voter of the metadata quorum and its listener for brokers. */
final class ControllerRole {
    private static final long READY_TIMEOUT_S = 120;

    private ControllerRole() {}

    /**
     * Binds the listener, queries the other controllers if the directory is empty, and starts the voter. Blocks, but
     * does not wait for a leader election.
     *
     * @param group the listener's event loops, which are separate from those for clients
     */
    static QuorumController start(
            NodeRuntime runtime,
            NodeConfig config,
            NodePlatform platform,
            HeapShares heap,
            ClusterTls.Ports tls,
            ConnectionQuota connections,
            TopicStore topics,
            EventLoopGroup group,
            NetworkListener network,
            QuorumNode.FatalListener fatal)
            throws IOException, InterruptedException {
        HostPort at = config.listeners().controller();

        ControllerTools tools = new ControllerTools(runtime, config);
        QuorumController controller = QuorumController.start(
                new QuorumController.Settings(
                        raft(config, MetadataStorage.controllerDirectory(config), tls.raft()),
                        tls.controllers()
                                .secured(ServerConfig.of("CONTROLLER", at.host(), at.port()))
                                .withConnections(connections),
                        service(runtime, config, heap),
                        Duration.ofSeconds(READY_TIMEOUT_S),
                        tls.controllers().options(),
                        seeds(config.quorum()),
                        tools.apis()),
                platform.raft(),
                topics,
                group,
                network,
                fatal);
        tools.serve(controller);
        return controller;
    }

    /**
     * Waits until the cluster exists. On the very first start, the first elected leader creates it.
     *
     * @param stopped completes exceptionally after a fatal error in the controller
     */
    static void awaitReady(QuorumController controller, CompletableFuture<Void> stopped)
            throws IOException, InterruptedException {
        try {
            CompletableFuture.anyOf(controller.node().clustered(), stopped).get(READY_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    "the metadata quorum did not start: " + e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException(
                    "no majority of controller.quorum.voters was available within " + READY_TIMEOUT_S
                            + " s; start the other controllers and check that they can reach raft.listener",
                    e);
        }
    }

    static ControllerImage named(QuorumVoter voter) {
        return QuorumController.named(voter.id(), voter.host(), voter.controllerPort(), voter.raftPort());
    }

    private static List<ControllerDiscovery.Seed> seeds(NodeConfig.Quorum quorum) {
        return !quorum.discovery()
                ? List.of()
                : quorum.voters().stream()
                        .map(v -> new ControllerDiscovery.Seed(v.id(), v.host(), v.controllerPort(), v.raftPort()))
                        .toList();
    }

    private static ControllerConfig service(NodeRuntime runtime, NodeConfig config, HeapShares heap) {
        NodeConfig.Quorum quorum = config.quorum();

        return new ControllerConfig(
                liveness(config),
                Duration.ofMillis(quorum.balanceIntervalMs()),
                quorum.discovery()
                        ? List.of()
                        : quorum.voters().stream().map(ControllerRole::named).toList(),
                newTopics(config),
                Optional.of(runtime.randomUuid().toString()),
                () -> heap.limit(HeapShares.Kind.METADATA),
                image -> BrokerConfigs.balancer(config.values(), image));
    }

    static LivenessConfig liveness(NodeConfig config) {
        LivenessConfig defaults = LivenessConfig.DEFAULT;
        LivenessConfig fixed = new LivenessConfig(
                Duration.ofMillis(config.quorum().sessionTimeoutMs()),
                defaults.closedConnectionGrace(),
                defaults.newLeaderGrace(),
                defaults.startGrace());
        return config.values().isSet(QuorumKeys.BROKER_SESSION_TIMEOUT_MS.name())
                ? fixed
                : fixed.withEarlyFencing(Duration.ofMillis(config.quorum().heartbeatIntervalMs()));
    }

    private static NewTopicDefaults newTopics(NodeConfig config) {
        return new NewTopicDefaults(
                config.values().isSet(TopicDefaultKeys.NUM_PARTITIONS.name())
                        ? config.topics().numPartitions()
                        : NewTopic.DEFAULT_COUNT,
                config.values().isSet(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR.name())
                        ? config.topics().defaultReplicationFactor()
                        : NewTopic.DEFAULT_COUNT);
    }

    private static QuorumConfig raft(NodeConfig config, Path directory, Optional<RaftTls> tls) {
        int nodeId = config.node().nodeId();
        HostPort raft = config.listeners().raft();
        NodeConfig.Quorum quorum = config.quorum();
        if (quorum.voters().isEmpty()) {
            return QuorumConfig.single(nodeId, raft.host(), raft.port(), directory);
        }
        // The voters of the Raft group come from the service's list of controllers.
        Voter self = new Voter(nodeId, 0, raft.host(), raft.port());
        Duration timeout = Duration.ofMillis(quorum.electionTimeoutMs());
        return new QuorumConfig(
                self,
                List.of(self),
                raft.host(),
                directory,
                timeout,
                timeout.multipliedBy(2),
                QuorumConfig.SNAPSHOT_ENTRIES,
                true,
                tls);
    }
}
