package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.log.disk.Uninterrupted;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.raft.Voter;
import io.braid.quorum.store.TopicStore;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete controller: its listener, its Raft member, and the service behind both. Starting and closing block, and
 * each is called once, by one thread.
 */
public final class QuorumController implements AutoCloseable {
    /** The files in the metadata directory that only a start writes, each with a copy. */
    public static final List<String> IDENTITY_FILES =
            List.of(ControllerIdentity.FILE_NAME, ControllerDiscovery.FILE_NAME);

    private static final Logger LOG = LoggerFactory.getLogger(QuorumController.class);
    private static final long HAND_OVER_MS = 1_500;

    private final ControllerServer server;
    private final QuorumNode node;
    private final ControllerService service;
    private final List<ControllerImage> configured;

    private QuorumController(
            ControllerServer server, QuorumNode node, ControllerService service, List<ControllerImage> configured) {
        this.configured = configured;
        this.server = server;
        this.node = node;
        this.service = service;
    }

    /**
     * The startup settings of a controller.
     *
     * @param raft the Raft configuration; {@code service.controllers()} replaces its voters, and if that list is
     *     empty, the controller runs alone with this configuration unchanged
     * @param listener the listener for brokers and other controllers
     * @param service the service settings, including the configured controllers
     * @param bootstrapTimeout how long to wait for the peers to report whether a cluster exists
     * @param peers the options for connecting to the peers' listeners
     * @param seeds if not empty, a {@link ControllerDiscovery} among them replaces {@code service.controllers()}
     * @param kafka the Kafka APIs on the listener
     */
    public record Settings(
            QuorumConfig raft,
            ServerConfig listener,
            ControllerConfig service,
            Duration bootstrapTimeout,
            ConnectOptions peers,
            List<ControllerDiscovery.Seed> seeds,
            ControllerServer.KafkaApis kafka) {

        public Settings {
            seeds = List.copyOf(seeds);
            Objects.requireNonNull(peers);
            Objects.requireNonNull(raft);
            Objects.requireNonNull(listener);
            Objects.requireNonNull(service);
            Objects.requireNonNull(bootstrapTimeout);
        }
    }

    /**
     * Binds the listener, queries the peers if the directory is empty or corrupt, and starts the Raft member. Only the
     * queries wait for a leader.
     *
     * @param group event loops for the listener and the queries, which the caller owns; separate from those of the
     *     broker listeners
     * @throws IOException with a one-line message if the controller cannot or must not start
     */
    public static QuorumController start(
            Settings settings,
            RaftMember.Factory members,
            TopicStore topics,
            EventLoopGroup group,
            NetworkListener network,
            QuorumNode.FatalListener fatal)
            throws IOException, InterruptedException {
        NodeRuntime runtime = NodeRuntime.of(group);
        List<ControllerImage> controllers = settings.service().controllers();
        int nodeId = settings.raft().self().nodeId();
        Path directory = settings.raft().directory();
        List<ControllerChannel> peers = new ArrayList<>();
        ControllerServer server = null;
        QuorumNode node = null;
        try {
            QuorumConfig raft = settings.raft();
            boolean discovers = !settings.seeds().isEmpty();
            StartingController starting = new StartingController(
                    nodeId,
                    () -> QuorumBootstrap.blank(directory),
                    Optional.of(raft.self()).filter(self -> discovers));
            server = ControllerServer.bind(starting, settings.kafka(), settings.listener(), group, network);
            if (discovers) {
                controllers = new ControllerDiscovery(runtime, raft, settings.seeds())
                        .await(
                                QuorumBootstrap.blank(directory),
                                settings.bootstrapTimeout(),
                                seed -> new SocketControllerChannel(
                                        seed.host(), seed.controllerPort(), group, settings.peers()));
            }
            for (ControllerImage controller : controllers) {
                if (controller.nodeId() != nodeId) {
                    peers.add(new SocketControllerChannel(controller, group, settings.peers()));
                }
            }
            if (!controllers.isEmpty()) {
                new LogReplacement(runtime, nodeId, directory, peers).runIfNeeded(members, settings.bootstrapTimeout());
                QuorumBootstrap.Start start = new QuorumBootstrap(runtime, nodeId, controllers, directory, peers)
                        .await(settings.bootstrapTimeout());
                raft = new QuorumConfig(
                        start.self(),
                        start.voters(),
                        raft.bindHost(),
                        directory,
                        raft.electionTimeoutMin(),
                        raft.electionTimeoutMax(),
                        raft.snapshotEntries(),
                        true,
                        raft.tls());
            }
            QuorumConfig config = raft;
            node = Uninterrupted.call(runtime, () -> QuorumNode.start(runtime, config, members, topics, fatal));
            ControllerService service =
                    new ControllerService(node, settings.service().withControllers(controllers));
            server.serve(service);
            return new QuorumController(server, node, service, controllers);
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (node != null) {
                node.close();
            }
            if (server != null) {
                server.close();
            }
            throw e;
        } finally {
            peers.forEach(ControllerChannel::close);
        }
    }

    /**
     * Deletes a replaced corrupt log once this controller has caught up. Call it after the node has verified that the other
     * controllers belong to its cluster.
     */
    public void discardCorruptLog() {
        LogReplacement.discardOnceCaughtUp(node, node.directory());
    }

    /** Returns an in-process channel to this controller. */
    public ControllerChannel channel() {
        return service.channel();
    }

    /** Sets the state of the metadata log's disk. Callable from any thread. */
    public void onDiskState(DiskState state) {
        service.onDiskState(state);
    }

    public BalancerActivity balancer() {
        return service.balancer();
    }

    /** Returns the listener's bound address. */
    public InetSocketAddress address() {
        return server.localAddress();
    }

    /** Reports the expiry of this node's certificates in heartbeat responses. The source must not block. */
    public void reportCertificateExpiry(LongSupplier expiryMs) {
        server.reportCertificateExpiry(expiryMs);
    }

    /** Returns the configured or discovered controllers; empty if this one runs alone. */
    public List<ControllerImage> configured() {
        return configured;
    }

    public QuorumNode node() {
        return node;
    }

    /**
     * Transfers leadership if this controller has it, and stops. The service stops before the listener, so that the
     * closing connections are not mistaken for broker failures.
     */
    @Override
    public void close() {
        service.close();
        server.close();
        if (node.leads()) {
            handOver();
        }
        node.close();
    }

    private void handOver() {
        Optional<Voter> to = node.successor();
        if (to.isPresent()) {
            try {
                node.handOver(to.get()).get(HAND_OVER_MS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                LOG.info("controller is stopping without a leadership transfer reason={}", e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns a configured controller in the form that the first leader records. */
    public static ControllerImage named(int nodeId, String host, int controllerPort, int raftPort) {
        return new ControllerImage(nodeId, 0, host, controllerPort, raftPort, false);
    }
}
