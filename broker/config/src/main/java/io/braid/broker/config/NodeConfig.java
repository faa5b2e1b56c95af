package io.braid.broker.config;

import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.broker.config.value.Role;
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
 * The static configuration of a node, with the values that are derived from several keys or read often. Immutable.
 *
 * @param values the same settings as strings, for DescribeConfigs
 */
public record NodeConfig(
        Identity node,
        Listeners listeners,
        List<Path> logDirectories,
        Topics topics,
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

    /** The defaults and limits for topics. */
    public record Topics(
            int numPartitions,
            short defaultReplicationFactor,
            boolean autoCreate,
            boolean deleteEnabled,
            int maxPartitions) {}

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
    public record TlsPaths(Path key, Path certificate, Path authority) {
        /** Returns the files that three keys name, or empty if they are not set. */
        public static Optional<TlsPaths> of(ConfigValues values, List<ConfigKey<String>> keys) {
            List<Path> files = keys.stream().map(values::get).map(Path::of).toList();
            return values.get(keys.get(0)).isEmpty()
                    ? Optional.empty()
                    : Optional.of(new TlsPaths(files.get(0), files.get(1), files.get(2)));
        }
    }

    /**
     * Parses a node's configuration. Relative paths are resolved against the working directory.
     *
     * @param texts the values by key; missing keys use their defaults
     * @throws ConfigException with all problems, if there are any
     */
    public static NodeConfig parse(Map<String, String> texts) throws ConfigException {
        return parse(texts, Map.of());
    }

    /** Parses a configuration with the {@link Fallbacks} of a container image. */
    static NodeConfig parse(Map<String, String> texts, Map<String, String> fallbacks) throws ConfigException {
        KafkaSettings own = KafkaSettings.of(texts, fallbacks);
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
                logDirectories(values, FileSystems.getDefault()),
                topics(values),
                quorum(values, FileSystems.getDefault()),
                values);
    }

    /** Returns the configuration with its data directories on another file system. */
    public NodeConfig on(FileSystem files) {
        return new NodeConfig(node, listeners, logDirectories(values, files), topics, quorum(values, files), values);
    }

    /**
     * Returns whether the HTTP server may use a free port if its default port is in use. A configuration written for
     * Kafka does not mention that port, and several such nodes can share a machine.
     */
    public boolean hasOptionalAdminPort() {
        return values.isSet(KafkaKeys.CONTROLLER_LISTENER_NAMES.name())
                && !values.isSet(NodeKeys.ADMIN_LISTENER.name());
    }

    /** Parses the static value of a key. Do not call it for each request. */
    public <T> T get(ConfigKey<T> key) {
        return values.get(key);
    }

    /** Returns the number of event loops for a listener, which is at least 1. */
    public int networkThreads() {
        int threads = get(NodeKeys.NUM_NETWORK_THREADS);
        return threads > 0 ? threads : Parallelism.ofProcess().threads();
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

    private static List<Path> logDirectories(ConfigValues v, FileSystem files) {
        return v.get(NodeKeys.LOG_DIRS).stream().map(files::getPath).toList();
    }

    private static Topics topics(ConfigValues v) {
        return new Topics(
                v.get(TopicDefaultKeys.NUM_PARTITIONS),
                v.get(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR).shortValue(),
                v.get(TopicDefaultKeys.AUTO_CREATE_TOPICS),
                v.get(TopicDefaultKeys.DELETE_TOPIC_ENABLE),
                v.get(TopicDefaultKeys.MAX_TOPIC_PARTITIONS));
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
                TlsPaths.of(v, QuorumKeys.RAFT_TLS_FILES));
    }
}
