package io.braid.broker;

import io.braid.broker.authentication.DecoyCredentials;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.http.HttpService;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.Shards;
import io.braid.broker.start.MinimumLevelWait;
import io.braid.broker.start.RestartEvidence;
import io.braid.broker.start.SeenMetadata;
import io.braid.broker.start.UnverifiedLogs;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.Endpoint;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.network.RequestContext;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.ControllerConnector;
import io.braid.quorum.session.SessionConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's membership in the cluster: orders the steps that start and stop its {@link BrokerComponents}.
 *
 * <p>Startup has three steps. The constructor opens the logs and starts recovery. {@link #register} starts to register
 * with the controllers. {@link #serve} waits for both, binds the client listeners, accepts leadership and admits
 * requests. Owned by the thread that starts and stops the node.
 */
final class BrokerRole implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRole.class);
    private static final long REGISTER_TIMEOUT_S = 120;
    private static final long LEAVE_TIMEOUT_S = 5;

    /**
     * How long to keep serving after a handover. A client that receives the new leader in a response goes there
     * directly, whereas a disconnected client must request metadata first.
     */
    private static final long HANDOVER_GRACE_MS = 150;

    /** How long a stopping broker waits for followers to acknowledge outstanding entries. */
    private static final long QUIESCE_MS = 200;

    private final NodeResources node;
    private final NodeConfig config;
    private final SessionMetadata metadata;
    private final Lifecycle lifecycle;
    private final SeenMetadata seen;
    private final BrokerComponents components;
    /** Empty while the cluster may be below the minimum level, where an earlier release must still be able to open the logs. */
    private final Optional<CompletableFuture<Void>> earlyRecovery;

    private volatile BrokerSession session;

    /** Creates the components, and starts to recover the shards' logs in the background. */
    BrokerRole(NodeResources node) throws IOException {
        this.node = node;
        this.config = node.config();
        this.metadata = node.metadata();
        this.lifecycle = new Lifecycle(node.platform().runtime());
        lifecycle.peerHandlers().register(this::serveSnapshot, ReplicationApis.FETCH_METADATA);
        this.seen = lifecycle.add(new SeenMetadata(
                node.platform().runtime(),
                node.logs().paths().stream()
                        .filter(path -> !node.logs().failed(path))
                        .toList()));
        try {
            components = BrokerComponents.create(node, lifecycle);
            lifecycle.monitor();
        } catch (IOException | RuntimeException e) {
            lifecycle.close();
            throw e;
        }
        earlyRecovery = seen.exists() ? Optional.of(recover()) : Optional.empty();
    }

    private CompletableFuture<Void> recover() {
        return components.shards().recover(components.services());
    }

    /**
     * Starts to register with the controllers, which may still be starting, and returns without waiting.
     *
     * @param connector connects to controllers that the metadata lists
     * @param clusterId the cluster that the local data belongs to, or an empty string if there is none yet
     * @param evidence shows the controllers whether the broker may stay in its ISRs
     */
    void register(
            BrokerSession.Storage storage,
            List<ControllerChannel> controllers,
            ControllerConnector connector,
            String clusterId,
            RestartEvidence evidence)
            throws IOException {
        SessionConfig defaults = SessionConfig.of(registration(evidence));
        session = BrokerSession.start(
                metadata.runtime(),
                new SessionConfig(
                        defaults.registration(),
                        clusterId,
                        Duration.ofMillis(config.quorum().heartbeatIntervalMs()),
                        Duration.ofMillis(config.quorum().requestTimeoutMs()),
                        defaults.retryBackoff(),
                        defaults.commandTimeout(),
                        node.security().metadataPeers(node.network())),
                storage,
                controllers,
                connector,
                node.fatal());
    }

    private void serveSnapshot(RequestContext context) {
        if (session == null) {
            context.close("the broker has no metadata yet");
        } else {
            var unused =
                    session.serveSnapshot((FetchMetadataRequest) context.body()).thenAccept(context::reply);
        }
    }

    /** Waits for registration, the minimum level and recovery, and then starts to serve clients. */
    void serve(RestartEvidence evidence, MinimumLevelWait minimumLevel) throws IOException, InterruptedException {
        await(session.ready(), "register with the controllers in controller.quorum.voters");
        seen.check(session.image().clusterId(), session.brokerEpoch());
        UnverifiedLogs.requireCurrent(
                evidence, session.image(), components.node().id());
        minimumLevel.await(session);
        metadata.bind(session);
        await(earlyRecovery.orElseGet(this::recover), "recover");
        ImageFollower follower = components.follower();
        session.onImage(follower::follow);
        follower.applyFull(session.image());
        components.replication().open();
        createInitialUsers();
        storeDecoySecret();
        // Bind before this broker can be advertised as a leader, so that an early client waits briefly instead of
        // failing to connect.
        components.listeners().bind(components.handlers(), node.ports(), node.security(), node.network());
        await(session.unfence(), "accept leadership");
        follower.drain();
        // Apply the newest image, so that every shard that it assigns to this broker is ready to lead.
        follower.applyFull(session.image());
        lifecycle.schedule();
        components.listeners().open();
        components.shards().warmUp();
    }

    SessionMetadata metadata() {
        return metadata;
    }

    Shards shards() {
        return components.node().shards();
    }

    long brokerEpoch() {
        return session.brokerEpoch();
    }

    String clusterId() {
        return session.image().clusterId();
    }

    /** Opens the REST API under {@code /v1}. Call once the broker is serving. */
    HttpService http() throws IOException {
        return components.listeners().openHttp(node.security());
    }

    Optional<InetSocketAddress> streamAddress() {
        return components.listeners().streamAddress();
    }

    Optional<InetSocketAddress> mqttAddress() {
        return components.listeners().mqttAddress();
    }

    /** Returns the address of each client listener, in configuration order. */
    List<InetSocketAddress> addresses() {
        return components.listeners().addresses();
    }

    /** Returns the address of the inter-broker listener. */
    InetSocketAddress replicationAddress() {
        return components.replication().address();
    }

    /** Hands over leadership, sends pending responses, and closes the logs cleanly. */
    @Override
    public void close() {
        components.listeners().drainMqtt();
        if (session != null && session.brokerEpoch() >= 0) {
            try {
                List<Integer> led = ledWithOthers();
                components.node().shards().quiesce(led, QUIESCE_MS).get();
                session.leave().get(LEAVE_TIMEOUT_S, TimeUnit.SECONDS);
                if (!led.isEmpty() && ledWithOthers().isEmpty()) {
                    Thread.sleep(HANDOVER_GRACE_MS);
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn("event=left_without_handover reason=\"{}\"", e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        lifecycle.close();
        if (session != null) {
            session.close();
        }
    }

    /** Returns the shards that this broker leads and that have another replica. */
    private List<Integer> ledWithOthers() {
        int self = config.node().nodeId();
        return session.image().shards().stream()
                .filter(shard -> shard.leader() == self && shard.replicas().size() > 1)
                .map(ShardImage::id)
                .toList();
    }

    /** Creates the initial users before clients connect, because a client may not retry a failed authentication. */
    private void createInitialUsers() throws IOException, InterruptedException {
        Optional<Command> command = node.security().users().missing(metadata.runtime(), metadata.image());
        if (command.isPresent()) {
            await(
                    metadata.submit(command.get()).thenAccept(result -> {
                        if (result.ok()) {
                            LOG.info("event=first_users_made");
                        } else {
                            LOG.warn("event=first_users_not_made reason=\"{}\"", result.message());
                        }
                    }),
                    "create the users in " + SaslKeys.INITIAL_USERS);
        }
    }

    /**
     * Stores the secret for the decoy credentials of unknown users. It is missing if an older release created the
     * cluster's users.
     */
    private void storeDecoySecret() throws IOException, InterruptedException {
        Optional<Command> command = DecoyCredentials.missing(metadata.runtime(), metadata.image());
        if (command.isPresent()) {
            await(
                    metadata.submit(command.get()).thenAccept(result -> {
                        if (!result.ok()) { // the next startup or user change stores the secret
                            LOG.warn("event=decoy_secret_not_stored reason=\"{}\"", result.message());
                        }
                    }),
                    "store the secret for unknown users");
        }
    }

    private Command.RegisterBroker registration(RestartEvidence evidence) throws IOException {
        List<Endpoint> endpoints = new ArrayList<>();
        List<Listener> advertised = config.listeners().advertised();
        for (int i = 0; i < advertised.size(); i++) {
            HostPort address = advertised.get(i).address();
            int port = address.port() == 0 ? node.ports().get(i).port() : address.port();
            endpoints.add(new Endpoint(advertised.get(i).name(), address.host(), port));
        }
        endpoints.add(components.replication().endpoint());
        return new Command.RegisterBroker(
                config.node().nodeId(),
                metadata.runtime().randomUuid(),
                evidence.witnessId(),
                node.logs().directoryIds(),
                endpoints,
                config.node().rack(),
                MetadataVersion.supported(),
                evidence.cleanShutdownEpoch());
    }

    private static void await(CompletableFuture<Void> step, String action) throws IOException, InterruptedException {
        try {
            step.get(REGISTER_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() instanceof java.io.UncheckedIOException u ? u.getCause() : e.getCause();
            throw new IOException("the broker could not " + action + ": " + cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException("the broker could not " + action + " within " + REGISTER_TIMEOUT_S + " s", e);
        }
    }
}
