package io.braid.broker.config;

import io.braid.log.config.FlushMode;
import io.braid.log.config.RewriteConfig;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.memory.Parallelism;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The static configuration of a node, grouped by component. Immutable.
 *
 * @param values the same settings as strings, for DescribeConfigs
 */
public record NodeConfig(
        Identity node,
        Listeners listeners,
        Log log,
        Topics topics,
        Network network,
        Requests requests,
        Replication replication,
        Quorum quorum,
        ConfigValues values) {

    /**
     * The identity of the node.
     *
     * @param rack the value of {@code broker.rack}
     */
    public record Identity(int nodeId, Set<Role> roles, Optional<String> rack) {
        public Identity {
            roles = Set.copyOf(roles);
            Objects.requireNonNull(rack);
        }

        public boolean isBroker() {
            return roles.contains(Role.BROKER);
        }

        public boolean isController() {
            return roles.contains(Role.CONTROLLER);
        }
    }

    /**
     * The addresses of the node. A port may be 0, in which case the actual port is known only after binding.
     *
     * @param clients the bind addresses for Kafka clients
     * @param advertised the advertised address of each of {@code clients}, in the same order; port 0 means the
     *     bound port
     * @param interBroker the bind address for other brokers
     * @param interBrokerAdvertised the address advertised to other brokers; port 0 means the bound port
     */
    public record Listeners(
            List<Listener> clients,
            List<Listener> advertised,
            HostPort controller,
            HostPort raft,
            HostPort interBroker,
            HostPort interBrokerAdvertised,
            HostPort admin) {
        public Listeners {
            clients = List.copyOf(clients);
            advertised = List.copyOf(advertised);
        }
    }

    /** The settings of the shared logs. */
    public record Log(
            List<Path> directories,
            FlushMode flush,
            int flushBytes,
            long flushIntervalMs,
            int segmentBytes,
            int segmentInitialBytes,
            long rollMs,
            long checkpointBytes,
            long minFreeBytes,
            int recoveryThreadsPerDirectory,
            long producerExpirationMs,
            long stateCacheBytes,
            long retentionCheckIntervalMs,
            RewriteConfig rewrite) {
        public Log {
            directories = List.copyOf(directories);
        }
    }

    /** The defaults and limits for topics. */
    public record Topics(
            int numPartitions,
            short defaultReplicationFactor,
            boolean autoCreate,
            boolean deleteEnabled,
            int maxPartitions) {}

    /**
     * The socket settings of the client listeners.
     *
     * @param threads the number of event loops, at least 1
     * @param maxIdleMs the idle timeout, or -1 for none
     * @param sendBufferBytes the send buffer size, or -1 for the OS default
     * @param receiveBufferBytes the receive buffer size, or -1 for the OS default
     */
    public record Network(
            int threads,
            long maxIdleMs,
            int maxRequestBytes,
            int sendBufferBytes,
            int receiveBufferBytes,
            int backlog,
            long maxConnectionResponseBytes) {}

    /** The settings for produce, fetch and describe requests. */
    public record Requests(
            int shardThreads,
            int readerThreads,
            int fetchMaxBytes,
            int maxFetchSessions,
            int maxDescribedPartitions,
            boolean rackAwareFetch) {}

    /**
     * The replication settings.
     *
     * @param copying the initial limits, which can be updated dynamically
     */
    public record Replication(int fetchMaxBytes, int fetchWaitMaxMs, long lagTimeMaxMs, CopyLimits copying) {}

    /**
     * The settings of the metadata quorum and of the broker's session with it.
     *
     * @param voters all controllers; empty if this node is the only one
     * @param discovery whether a new controller must query the others for their ids or Raft ports
     * @param directory the directory of the metadata log
     * @param shardsPerPool the number of shards in a new pool, or 0 to derive it from the number of brokers
     * @param minBrokersForPool the number of brokers required to create a replicated pool
     * @param balanceIntervalMs the interval between preferred leader elections, or 0 to disable them
     * @param raftTls the key, certificate and CA of the Raft listener
     */
    public record Quorum(
            List<QuorumVoter> voters,
            boolean discovery,
            Path directory,
            int electionTimeoutMs,
            int requestTimeoutMs,
            int heartbeatIntervalMs,
            int sessionTimeoutMs,
            int shardsPerPool,
            int minBrokersForPool,
            long balanceIntervalMs,
            Optional<TlsPaths> raftTls) {
        public Quorum {
            voters = List.copyOf(voters);
            Objects.requireNonNull(raftTls);
        }
    }

    /** The PEM files with the private key, the certificate chain and the trusted CA certificates. */
    public record TlsPaths(Path key, Path certificate, Path authority) {}

    /**
     * Parses a node's configuration. Relative paths are resolved against the working directory.
     *
     * @param texts the values by key; missing keys use their defaults
     * @throws ConfigException with all problems, if there are any
     */
    public static NodeConfig parse(Map<String, String> texts) throws ConfigException {
        return parse(texts, Map.of(), false);
    }

    /** Parses a configuration with the {@link Fallbacks} of a container image, and optionally the {@link EarlyDefaults}. */
    static NodeConfig parse(Map<String, String> texts, Map<String, String> fallbacks, boolean early)
            throws ConfigException {
        KafkaSettings own = KafkaSettings.of(texts, fallbacks, early);
        own.texts().putAll(Fallbacks.applicable(fallbacks, own.texts()));
        ConfigValues values = new ConfigValues(
                NodeKeys.TABLE, NodeKeys.TABLE.parse(own.texts()).given(), own.dropped());
        List<ConfigProblem> problems = NodeConfigChecks.problems(values, listeners(values));
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return new NodeConfig(
                identity(values),
                listeners(values),
                log(values, FileSystems.getDefault()),
                topics(values),
                network(values),
                requests(values),
                replication(values),
                quorum(values, FileSystems.getDefault()),
                values);
    }

    /** Returns the configuration with its data directories on another file system. */
    public NodeConfig on(FileSystem files) {
        return new NodeConfig(
                node,
                listeners,
                log(values, files),
                topics,
                network,
                requests,
                replication,
                quorum(values, files),
                values);
    }

    /**
     * Returns whether the HTTP server may use a free port if its default port is in use. A configuration written for
     * Kafka does not mention that port, and several such nodes can share a machine.
     */
    public boolean hasOptionalAdminPort() {
        return values.isSet(KafkaKeys.CONTROLLER_LISTENER_NAMES.name())
                && !values.isSet(NodeKeys.ADMIN_LISTENER.name());
    }

    public RemoteStorageSettings remoteStorage() {
        return RemoteStorageSettings.of(values);
    }

    private static Identity identity(ConfigValues v) {
        return new Identity(
                v.get(NodeKeys.NODE_ID),
                Set.copyOf(v.get(NodeKeys.PROCESS_ROLES)),
                Optional.of(v.get(NodeKeys.BROKER_RACK)).filter(rack -> !rack.isEmpty()));
    }

    private static Listeners listeners(ConfigValues v) {
        List<Listener> clients = v.get(NodeKeys.LISTENERS);
        Map<String, Listener> advertised = v.get(NodeKeys.ADVERTISED_LISTENERS).stream()
                .collect(Collectors.toMap(Listener::name, l -> l, (first, second) -> first));
        List<Listener> resolved = new ArrayList<>();
        clients.forEach(l -> resolved.add(advertised.getOrDefault(l.name(), l)));
        RawSettings node = new RawSettings(v.given());
        boolean standalone = RaftPorts.controllers(node).isEmpty();
        HostPort interBroker = v.get(NodeKeys.INTER_BROKER_LISTENER);
        if (standalone
                && !v.isSet(NodeKeys.INTER_BROKER_LISTENER.name())
                && !v.isSet(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER.name())) {
            // A standalone node may never get a peer connection, so its port must not block a second node on the
            // machine.
            interBroker = interBroker.onAnyPort();
        }
        HostPort controller = v.get(NodeKeys.CONTROLLER_LISTENER);
        if (standalone
                && !v.isSet(NodeKeys.CONTROLLER_LISTENER.name())
                && clients.stream().map(Listener::address).anyMatch(controller::overlaps)) {
            controller = controller.onAnyPort(); // Kafka's manual gives the default port to TLS clients.
        }
        HostPort raft = v.get(NodeKeys.RAFT_LISTENER);
        return new Listeners(
                clients,
                resolved,
                controller,
                new HostPort(raft.host(), RaftPorts.own(node).orElse(raft.port())),
                interBroker,
                v.get(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER).stream()
                        .findFirst()
                        .orElse(interBroker),
                v.get(NodeKeys.ADMIN_LISTENER));
    }

    private static Log log(ConfigValues v, FileSystem files) {
        return new Log(
                v.get(NodeKeys.LOG_DIRS).stream().map(files::getPath).toList(),
                v.get(NodeKeys.FLUSH),
                v.get(NodeKeys.LOG_FLUSH_BYTES),
                v.get(NodeKeys.LOG_FLUSH_INTERVAL_MS),
                v.get(NodeKeys.LOG_SEGMENT_BYTES),
                v.get(NodeKeys.LOG_SEGMENT_INITIAL_BYTES),
                v.get(NodeKeys.LOG_ROLL_MS),
                v.get(NodeKeys.LOG_CHECKPOINT_BYTES),
                v.get(NodeKeys.LOG_MIN_FREE_BYTES),
                v.get(NodeKeys.RECOVERY_THREADS),
                v.get(NodeKeys.PRODUCER_ID_EXPIRATION_MS),
                MemoryPlan.of(v).bytes(MemoryShare.STATE_CACHE),
                v.get(NodeKeys.RETENTION_CHECK_INTERVAL_MS),
                new RewriteConfig(
                        v.get(RewriteKeys.THREADS),
                        v.get(RewriteKeys.BYTES_PER_SECOND),
                        v.get(RewriteKeys.MIN_DEAD_RATIO),
                        RewriteKeys.maxDeadAgeMs(v),
                        v.get(RewriteKeys.SORT_AFTER_MS),
                        v.get(RewriteKeys.MERGE_SEGMENTS),
                        v.get(RewriteKeys.INTERVAL_MS)));
    }

    private static Topics topics(ConfigValues v) {
        return new Topics(
                v.get(TopicDefaultKeys.NUM_PARTITIONS),
                v.get(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR).shortValue(),
                v.get(TopicDefaultKeys.AUTO_CREATE_TOPICS),
                v.get(TopicDefaultKeys.DELETE_TOPIC_ENABLE),
                v.get(TopicDefaultKeys.MAX_TOPIC_PARTITIONS));
    }

    private static Network network(ConfigValues v) {
        int threads = v.get(NodeKeys.NUM_NETWORK_THREADS);
        return new Network(
                threads > 0 ? threads : Parallelism.ofProcess().threads(),
                v.get(NodeKeys.CONNECTIONS_MAX_IDLE_MS),
                v.get(NodeKeys.SOCKET_REQUEST_MAX_BYTES),
                v.get(NodeKeys.SOCKET_SEND_BUFFER_BYTES),
                v.get(NodeKeys.SOCKET_RECEIVE_BUFFER_BYTES),
                v.get(NodeKeys.SOCKET_LISTEN_BACKLOG),
                v.get(NodeKeys.CONNECTION_MAX_RESPONSE_BYTES));
    }

    private static Requests requests(ConfigValues v) {
        return new Requests(
                v.get(NodeKeys.SHARD_THREADS),
                v.get(NodeKeys.IO_THREADS),
                v.get(NodeKeys.FETCH_MAX_BYTES),
                v.get(NodeKeys.MAX_FETCH_SESSIONS),
                v.get(NodeKeys.MAX_REQUEST_PARTITIONS),
                !v.get(NodeKeys.REPLICA_SELECTOR_CLASS).equals(NodeKeys.LEADER_SELECTOR));
    }

    private static Replication replication(ConfigValues v) {
        return new Replication(
                v.get(ReplicationKeys.FETCH_MAX_BYTES),
                v.get(ReplicationKeys.FETCH_WAIT_MAX_MS),
                v.get(ReplicationKeys.LAG_TIME_MAX_MS),
                new CopyLimits(
                        v.get(ReplicationKeys.CATCH_UP_BYTES_PER_SECOND), v.get(ReplicationKeys.MOVE_MAX_CONCURRENT)));
    }

    private static Quorum quorum(ConfigValues v, FileSystem files) {
        String directory = v.get(QuorumKeys.METADATA_LOG_DIR);
        RawSettings node = new RawSettings(v.given());
        return new Quorum(
                RaftPorts.controllers(node),
                RaftPorts.needDiscovery(node),
                files.getPath(directory.isEmpty() ? v.get(NodeKeys.LOG_DIRS).get(0) : directory),
                v.get(QuorumKeys.ELECTION_TIMEOUT_MS),
                v.get(QuorumKeys.REQUEST_TIMEOUT_MS),
                v.get(QuorumKeys.BROKER_HEARTBEAT_INTERVAL_MS),
                v.get(QuorumKeys.BROKER_SESSION_TIMEOUT_MS),
                v.get(QuorumKeys.SHARDS_PER_POOL),
                v.get(QuorumKeys.MIN_BROKERS_FOR_POOL),
                v.get(QuorumKeys.AUTO_LEADER_REBALANCE)
                        ? v.get(QuorumKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS) * 1000L
                        : 0,
                raftTls(v));
    }

    private static Optional<TlsPaths> raftTls(ConfigValues v) {
        String key = v.get(QuorumKeys.RAFT_TLS_KEY);
        return key.isEmpty()
                ? Optional.empty()
                : Optional.of(new TlsPaths(
                        Path.of(key),
                        Path.of(v.get(QuorumKeys.RAFT_TLS_CERTIFICATE)),
                        Path.of(v.get(QuorumKeys.RAFT_TLS_AUTHORITY))));
    }
}
