package io.braid.broker.config;

import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.key.ReplicationKeys;
import io.braid.broker.config.key.RewriteKeys;
import io.braid.broker.config.key.StreamsGroupKeys;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.ProxyUrl;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.broker.config.value.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Validates the constraints between node keys that are individually valid. */
final class NodeConfigChecks {

    private final ConfigValues values;
    private final List<ConfigProblem> problems = new ArrayList<>();

    private NodeConfigChecks(ConfigValues values) {
        this.values = values;
    }

    static List<ConfigProblem> problems(ConfigValues values, NodeConfig.Listeners addresses) {
        NodeConfigChecks checks = new NodeConfigChecks(values);
        checks.listeners();
        checks.distinctPorts(addresses);
        checks.directories();
        checks.quorum();
        checks.sizes();
        checks.topics();
        checks.groups();
        checks.remoteStorage();
        UnsafeValues.checkChanges(Map.of(), values.given()).ifPresent(checks.problems::add);
        return List.copyOf(checks.problems);
    }

    private void listeners() {
        List<Listener> clients = values.get(NodeKeys.LISTENERS);
        List<Listener> advertised = values.get(NodeKeys.ADVERTISED_LISTENERS);
        requireUniqueNames(NodeKeys.LISTENERS, clients);
        requireUniqueNames(NodeKeys.ADVERTISED_LISTENERS, advertised);
        Set<String> bound = new HashSet<>();
        clients.forEach(l -> bound.add(l.name()));
        Set<String> advertisedNames = new HashSet<>();
        for (Listener listener : advertised) {
            advertisedNames.add(listener.name());
            if (!bound.contains(listener.name())) {
                reject(NodeKeys.ADVERTISED_LISTENERS, listener.name() + " is not defined in listeners");
            }
            if (listener.address().isWildcard()) {
                reject(
                        NodeKeys.ADVERTISED_LISTENERS,
                        "clients cannot connect to the wildcard address " + listener + "; specify a host");
            }
        }
        for (Listener listener : clients) {
            if (listener.address().isWildcard() && !advertisedNames.contains(listener.name())) {
                reject(
                        NodeKeys.LISTENERS,
                        listener + " binds to all interfaces; set the address for clients in advertised.listeners");
            }
        }
        controllers(clients);
        protocols(clients);
        gateways(clients);
        interBroker();
    }

    /** Rejects a client listener that is also named in {@code controller.listener.names}. */
    private void controllers(List<Listener> clients) {
        List<String> names = values.get(KafkaKeys.CONTROLLER_LISTENER_NAMES);
        for (Listener listener : clients) {
            if (names.contains(listener.name())) {
                reject(
                        NodeKeys.LISTENERS,
                        listener + " is listed in controller.listener.names; move its address to controller.listener");
            }
        }
    }

    private void protocols(List<Listener> clients) {
        for (Listener listener : clients) {
            if (ListenerConfig.protocol(values, listener).isEmpty()) {
                reject(
                        ListenerKeys.PROTOCOLS,
                        "defines no security protocol for " + listener + "; add " + listener.name()
                                + ":PLAINTEXT or another protocol");
            }
        }
        SecurityProtocol admin = ListenerConfig.ofAdmin(values).protocol();
        if (admin != SecurityProtocol.PLAINTEXT && admin != SecurityProtocol.SSL) {
            reject(
                    ListenerKeys.PROTOCOLS,
                    "maps ADMIN to " + admin + ", but the HTTP listener supports only PLAINTEXT or SSL");
        }
        ListenerConfig.ofStreams(values).ifPresent(listener -> withoutSasl(ApplicationListenerKeys.LISTENER, listener));
        ListenerConfig.ofMqtt(values).ifPresent(listener -> withoutSasl(MqttKeys.LISTENER, listener));
        boolean mqtt = values.get(MqttKeys.LISTENER).isPresent();
        for (ConfigKey<?> key :
                List.of(ApplicationListenerKeys.TOKEN_KEYS_FILE, ApplicationListenerKeys.ALLOWED_ORIGINS)) {
            if (values.get(ApplicationListenerKeys.LISTENER).isEmpty()
                    && !values.text(key).isEmpty()
                    && !(mqtt && key.equals(ApplicationListenerKeys.TOKEN_KEYS_FILE))) {
                reject(key, "applies only to stream.listener, which is not set; set it too");
            }
        }
        List<String> prefixes = Stream.of(
                        clients.stream().map(Listener::name),
                        values.get(KafkaKeys.CONTROLLER_LISTENER_NAMES).stream(),
                        Stream.of(ListenerConfig.ADMIN),
                        values.get(ApplicationListenerKeys.LISTENER).stream().map(address -> ListenerConfig.STREAM),
                        values.get(MqttKeys.LISTENER).stream().map(address -> ListenerConfig.MQTT))
                .flatMap(names -> names)
                .map(ListenerConfig::prefixFor)
                .toList();
        values.given().forEach((name, text) -> {
            if (name.startsWith(ListenerConfig.PREFIX) && prefixes.stream().noneMatch(name::startsWith)) {
                ConfigKey<?> key = values.table().find(name).orElseThrow();
                problems.add(new ConfigProblem(
                        name, key.shown(text), "refers to a listener that is not defined in listeners"));
            }
        });
    }

    private void withoutSasl(ConfigKey<?> key, ListenerConfig listener) {
        String name = listener.listener().name();
        if (ListenerConfig.isForClients(values, name)) {
            reject(key, "uses the listener name " + name + "; rename the listener of that name in listeners");
        } else if (listener.hasSasl()) {
            reject(
                    ListenerKeys.PROTOCOLS,
                    "maps " + name + " to " + listener.protocol() + ", but " + key + " supports only PLAINTEXT or SSL");
        }
    }

    private void gateways(List<Listener> clients) {
        for (Listener listener : clients) {
            String direct = ListenerConfig.protocol(values, listener).isEmpty()
                    ? ""
                    : ListenerConfig.of(values, listener).get(ListenerKeys.DIRECT);
            boolean known = clients.stream()
                    .anyMatch(other -> other.name().equalsIgnoreCase(direct)
                            && !other.name().equals(listener.name()));
            if (!direct.isEmpty() && !known) {
                problems.add(new ConfigProblem(
                        ListenerConfig.prefixFor(listener.name()) + ListenerKeys.DIRECT.name(),
                        direct,
                        "must name another listener defined in listeners"));
            }
        }
    }

    private void interBroker() {
        List<HostPort> advertised = values.get(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER);
        if (advertised.size() > 1) {
            reject(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER, "must contain only one address");
        }
        if (advertised.stream().anyMatch(HostPort::isWildcard)) {
            reject(
                    NodeKeys.ADVERTISED_INTER_BROKER_LISTENER,
                    "brokers cannot connect to a wildcard address; specify a host");
        }
        if (advertised.isEmpty() && values.get(NodeKeys.INTER_BROKER_LISTENER).isWildcard()) {
            reject(
                    NodeKeys.INTER_BROKER_LISTENER,
                    "binds to all interfaces; set the address for other brokers in advertised.inter.broker.listener");
        }
        PeerSecurity.unmet(new RawSettings(values.given())).stream()
                .filter(problem -> problem.key().equals(KafkaKeys.INTER_BROKER_SECURITY.name()))
                .forEach(problems::add);
    }

    /** Compares the addresses that the node binds, so that a conflict is not attributed to another process later. */
    private void distinctPorts(NodeConfig.Listeners addresses) {
        List<Role> roles = values.get(NodeKeys.PROCESS_ROLES);
        Map<HostPort, String> users = new LinkedHashMap<>();
        if (roles.contains(Role.BROKER)) {
            addresses.clients().forEach(l -> distinct(users, NodeKeys.LISTENERS, l.address(), ""));
            distinct(users, NodeKeys.INTER_BROKER_LISTENER, addresses.interBroker(), "");
            values.get(ApplicationListenerKeys.LISTENER)
                    .ifPresent(address -> distinct(users, ApplicationListenerKeys.LISTENER, address, ""));
            values.get(MqttKeys.LISTENER).ifPresent(address -> distinct(users, MqttKeys.LISTENER, address, ""));
        }
        if (roles.contains(Role.CONTROLLER)) {
            distinct(users, NodeKeys.CONTROLLER_LISTENER, addresses.controller(), "");
        }
        distinct(users, NodeKeys.ADMIN_LISTENER, addresses.admin(), "");
        if (RaftPorts.own(new RawSettings(values.given())).isPresent()) {
            distinct(
                    users,
                    QuorumKeys.VOTERS,
                    addresses.raft(),
                    "; it is this controller's Raft address, so list the controller as id@host:port:raft-port on all nodes");
        }
    }

    private void distinct(Map<HostPort, String> users, ConfigKey<?> key, HostPort address, String advice) {
        users.keySet().stream()
                .filter(address::overlaps)
                .findFirst()
                .ifPresent(other -> reject(key, address + " is already used by " + users.get(other) + advice));
        users.putIfAbsent(address, key.name());
    }

    private void requireUniqueNames(ConfigKey<?> key, List<Listener> listeners) {
        Set<String> names = new HashSet<>();
        for (Listener listener : listeners) {
            if (!names.add(listener.name())) {
                reject(key, "lists " + listener.name() + " twice");
            }
        }
    }

    private void directories() {
        for (String directory : values.get(NodeKeys.LOG_DIRS)) {
            path(NodeKeys.LOG_DIRS, directory);
        }
        path(QuorumKeys.METADATA_LOG_DIR, values.get(QuorumKeys.METADATA_LOG_DIR));
        tls(QuorumKeys.RAFT_TLS_FILES);
        tls(TlsKeys.FILES);
        if (values.get(TlsKeys.FROM_LISTENERS) && !values.get(TlsKeys.KEY).isEmpty()) {
            reject(TlsKeys.FROM_LISTENERS, "cannot be combined with " + TlsKeys.KEY + "; remove one of the two");
        }
    }

    private void tls(List<ConfigKey<String>> keys) {
        keys.forEach(key -> path(key, values.get(key)));
        long given = keys.stream().filter(key -> !values.get(key).isEmpty()).count();
        if (given > 0 && given < keys.size()) {
            for (ConfigKey<String> key : keys) {
                if (values.get(key).isEmpty()) {
                    reject(key, "is required, because TLS needs a key, a certificate and a CA file");
                }
            }
        }
    }

    private void path(ConfigKey<?> key, String directory) {
        if (directory.indexOf('\0') >= 0) {
            reject(key, "a path must not contain a NUL character");
        }
    }

    private void quorum() {
        List<QuorumVoter> voters = values.get(QuorumKeys.VOTERS);
        Set<Integer> ids = new HashSet<>();
        for (QuorumVoter voter : voters) {
            if (!ids.add(voter.id())) {
                reject(QuorumKeys.VOTERS, "lists node " + voter.id() + " twice");
            }
        }
        List<Role> roles = values.get(NodeKeys.PROCESS_ROLES);
        int nodeId = values.get(NodeKeys.NODE_ID);
        if (roles.contains(Role.CONTROLLER) && !voters.isEmpty() && !ids.contains(nodeId)) {
            reject(QuorumKeys.VOTERS, "must include this controller, node " + nodeId);
        }
        if (!roles.contains(Role.CONTROLLER)
                && voters.isEmpty()
                && values.get(QuorumKeys.BOOTSTRAP_SERVERS).isEmpty()) {
            reject(QuorumKeys.VOTERS, "must list the controllers, because process.roles does not include controller");
        }
        if (!roles.contains(Role.CONTROLLER) && ids.contains(nodeId)) {
            reject(QuorumKeys.VOTERS, "includes this node, but process.roles does not include controller");
        }
        if (values.get(QuorumKeys.BROKER_HEARTBEAT_INTERVAL_MS) * 2L
                > values.get(QuorumKeys.BROKER_SESSION_TIMEOUT_MS)) {
            reject(QuorumKeys.BROKER_HEARTBEAT_INTERVAL_MS, "must be at most half of broker.session.timeout.ms");
        }
    }

    private void topics() {
        TopicConfigs.compactionLag(
                        TopicDefaultKeys.LOG_CLEANER_MIN_COMPACTION_LAG_MS,
                        TopicDefaultKeys.LOG_CLEANER_MAX_COMPACTION_LAG_MS,
                        values::get)
                .ifPresent(problems::add);
    }

    private void sizes() {
        requireAtMost(NodeKeys.LOG_SEGMENT_INITIAL_BYTES, NodeKeys.LOG_SEGMENT_BYTES);
        requireAtMost(TopicDefaultKeys.NUM_PARTITIONS, TopicDefaultKeys.MAX_TOPIC_PARTITIONS);
        requireAtMost(ReplicationKeys.FETCH_WAIT_MAX_MS, ReplicationKeys.LAG_TIME_MAX_MS);
    }

    private void requireAtMost(ConfigKey<Integer> key, ConfigKey<? extends Number> limit) {
        if (values.get(key) > values.get(limit).longValue()) {
            reject(key, "must be at most " + limit);
        }
    }

    private void requireLess(ConfigKey<Integer> key, ConfigKey<Integer> limit) {
        if (values.get(key) >= values.get(limit)) {
            reject(key, "must be less than " + limit);
        }
    }

    private void groups() {
        requireAtMost(CoordinatorKeys.MIN_SESSION_TIMEOUT_MS, CoordinatorKeys.MAX_SESSION_TIMEOUT_MS);
        requireLess(CoordinatorKeys.CONSUMER_HEARTBEAT_INTERVAL_MS, CoordinatorKeys.CONSUMER_SESSION_TIMEOUT_MS);
        requireLess(StreamsGroupKeys.HEARTBEAT_INTERVAL_MS, StreamsGroupKeys.SESSION_TIMEOUT_MS);
        if (values.get(CoordinatorKeys.OFFSETS_TOPIC_REPLICATION_FACTOR) == 0) {
            reject(CoordinatorKeys.OFFSETS_TOPIC_REPLICATION_FACTOR, "must be -1 or at least 1");
        }
    }

    private void remoteStorage() {
        RemoteStorageSettings settings = RemoteStorageSettings.of(values);
        if (!settings.enabled()) {
            Stream.of(RemoteStorageKeys.SYSTEM_ENABLE, RemoteStorageKeys.LOG_REMOTE_STORAGE_ENABLE)
                    .filter(values::get)
                    .forEach(key -> reject(key, RemoteStorageKeys.NEEDS_URL));
        } else if (values.isSet(RemoteStorageKeys.SYSTEM_ENABLE.name())
                && !values.get(RemoteStorageKeys.SYSTEM_ENABLE)) {
            reject(RemoteStorageKeys.SYSTEM_ENABLE, "contradicts " + RemoteStorageKeys.URL + "; remove one of the two");
        }
        if (settings.s3().accessKey().isEmpty() != settings.s3().secretKey().isEmpty()) {
            reject(RemoteStorageKeys.S3_SECRET_KEY, "must be set together with " + RemoteStorageKeys.S3_ACCESS_KEY);
        }
        if (!settings.s3().kmsKeyId().isEmpty() && !settings.s3().encryption().startsWith("aws:kms")) {
            reject(
                    RemoteStorageKeys.S3_KMS_KEY,
                    "requires " + RemoteStorageKeys.S3_ENCRYPTION + "=sse-kms or dsse-kms");
        }
        String proxy = settings.s3().proxy();
        if (!proxy.isEmpty()
                && !proxy.equals(ProxyUrl.NONE)
                && ProxyUrl.parse(proxy).isEmpty()) {
            reject(RemoteStorageKeys.S3_PROXY, "must be " + ProxyUrl.FORMAT + " or " + ProxyUrl.NONE);
        }
        if (values.get(RemoteStorageKeys.LOG_RETENTION_PAUSED)) {
            reject(
                    RemoteStorageKeys.LOG_RETENTION_PAUSED,
                    "applies to the entire cluster; set it with braid brokers alter --all");
        }
        if (settings.backupIntervalMs() == 0) {
            reject(RemoteStorageKeys.BACKUP_INTERVAL_MS, "must be -1 or at least 1");
        }
        long keptMs = settings.backupRetentionMs() + settings.deleteGraceMs();
        ConfigKey<Long> deadline = RewriteKeys.storeDeadline(values);
        if (settings.eraseDeadlineMs() <= keptMs
                && (settings.enabled() || !deadline.equals(RewriteKeys.ERASE_DEADLINE_MS))) {
            reject(
                    deadline,
                    "must exceed backup.retention.ms, backup.keep.daily and backup.keep.weekly plus"
                            + " remote.storage.delete.grace.ms, which keep deleted records for "
                            + keptMs + " ms");
        }
    }

    private void reject(ConfigKey<?> key, String reason) {
        problems.add(new ConfigProblem(key.name(), key.shown(values.text(key)), reason));
    }
}
