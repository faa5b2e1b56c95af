package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.concat;
import static io.braid.broker.config.value.ConfigKey.declaredIn;
import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigTable.section;
import static io.braid.broker.config.value.ConfigType.Wire;
import static io.braid.broker.config.value.ConfigType.atMost;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.listOf;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.AddressLimit;
import io.braid.broker.config.value.ConfigAlias;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigTable;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.Role;
import io.braid.protocol.memory.MemoryShare;
import java.util.List;
import java.util.Locale;

/**
 * The core node keys, and the table of all node keys. Components define their keys in separate classes, such as
 * {@link ReplicationKeys}. Keys have Kafka's names where the meaning is the same.
 */
public final class NodeKeys {
    private static final int MIB = 1 << 20;

    private static final ConfigType<HostPort> ADDRESS =
            ConfigType.of(Wire.STRING, "host:port, where port 0 selects a free port", HostPort::parse);
    private static final String NAMED_ADDRESSES = "a list of NAME://host:port with unique names";

    public static final ConfigKey<Integer> NODE_ID = key(
            "node.id", integer(0, Integer.MAX_VALUE), "1", "The id of this node in the cluster. Never reuse an id.");
    public static final ConfigKey<List<Role>> PROCESS_ROLES = key(
            "process.roles",
            listOf("a list of broker, controller", false, t -> Role.valueOf(t.toUpperCase(Locale.ROOT))),
            "broker,controller",
            "The roles of this node. A node with both roles can run standalone.");
    public static final ConfigKey<String> BROKER_RACK =
            key("broker.rack", text(), "The rack or availability zone of this node. Replicas are spread across racks.");

    public static final ConfigKey<List<Listener>> LISTENERS = key(
            "listeners",
            listOf(NAMED_ADDRESSES, false, Listener::parse),
            "PLAINTEXT://127.0.0.1:9092",
            "The addresses on which the node listens for Kafka clients. Port 0 selects a free port, which"
                    + " the node prints in its ready line.");
    public static final ConfigKey<List<Listener>> ADVERTISED_LISTENERS = key(
            "advertised.listeners",
            listOf(NAMED_ADDRESSES, true, Listener::parse),
            "The addresses that the node advertises to clients, by listener name. If not set, the"
                    + " addresses in listeners are used.");
    public static final ConfigKey<HostPort> CONTROLLER_LISTENER = key(
            "controller.listener",
            ADDRESS,
            "127.0.0.1:9093",
            "The address on which this node's controller listens for brokers.");
    public static final ConfigKey<HostPort> RAFT_LISTENER = key(
            "raft.listener",
            ADDRESS,
            "127.0.0.1:9094",
            "The address on which this node's controller listens for other controllers. Keep it on a"
                    + " private network.");
    public static final ConfigKey<HostPort> INTER_BROKER_LISTENER = key(
            "inter.broker.listener",
            ADDRESS,
            "127.0.0.1:9095",
            "The address from which other brokers replicate the shards that this broker leads. Keep it on"
                    + " a private network and never expose it to clients, because anyone who can connect could"
                    + " impersonate a replica. If neither this key nor controller.quorum.voters is set, the node"
                    + " uses a free port.");
    public static final ConfigKey<List<HostPort>> ADVERTISED_INTER_BROKER_LISTENER = key(
            "advertised.inter.broker.listener",
            listOf("host:port", true, HostPort::parse),
            "The address that the node advertises to other brokers. If not set, inter.broker.listener is used.");
    public static final ConfigKey<HostPort> ADMIN_LISTENER = key(
            "admin.listener",
            ADDRESS,
            "127.0.0.1:9644",
            "The address of the HTTP server, which serves the console at /, the [REST API](../guides/http.md) at"
                    + " /v1, and /metrics, /healthz and /readyz.");
    public static final ConfigKey<String> METRICS_PASSWORD_FILE = key(
            "metrics.password.file",
            ConfigType.text(),
            "A file with the password, of at least 16 characters, that /metrics requires from the user `metrics`."
                    + " If empty, metrics are public, and a node with SASL or ACLs replaces the names in them with pseudonyms.");
    public static final ConfigKey<List<String>> HTTP_HOST_NAMES = key(
            "http.host.names",
            listOf("a list of host names", true, checked(name -> name.matches("[A-Za-z0-9_.-]+"))),
            "Additional host names that browsers use to reach admin.listener. The name localhost and the"
                    + " hosts in listeners and advertised.listeners are always allowed. The /v1 API rejects"
                    + " requests for any other name, because it could belong to a third-party site.");
    public static final ConfigKey<Integer> HTTP_MEMORY_PERCENT = key(
            "http.memory.percent",
            integer(1, 50).in("% of the heap"),
            MemoryShare.HTTP_BODIES.defaultPercent(),
            "The memory limit for HTTP request bodies and unsent responses. The effective limit is at"
                    + " least 32 MiB. One authenticated user may use half of it.");

    public static final ConfigKey<List<String>> LOG_DIRS = key(
            "log.dirs",
            listOf("a list of directories", false, t -> t),
            "./braid-data",
            "The directories that store the logs of the shards. The --data option of braid start sets this key.");
    public static final ConfigKey<Integer> LOG_FLUSH_BYTES = key(
            "log.flush.bytes",
            integer(64 << 10, Integer.MAX_VALUE).in("bytes"),
            "16777216",
            "The number of bytes written to a shard that triggers a background fsync.");
    public static final ConfigKey<Integer> LOG_JOURNAL_BYTES = key(
            "log.journal.bytes",
            integer(0, 64 << 20).in("bytes"),
            "16777216",
            "The maximum size of each log directory's journal, in which one fsync covers the small writes of all shards."
                    + " With 0, each shard fsyncs its own log.");
    public static final ConfigKey<Long> LOG_FLUSH_INTERVAL_MS = key(
                    "log.flush.interval.ms",
                    atMost(3_600_000L, 10L).in("ms"),
                    "5000",
                    "The maximum time that written data waits for a background fsync.")
            .atRunTime();
    private static final ConfigKey<Long> LOG_FLUSH_SCHEDULER_INTERVAL_MS = key(
            "log.flush.scheduler.interval.ms",
            longInteger(0, Long.MAX_VALUE).in("ms"),
            "9223372036854775807",
            "An upper limit for log.flush.interval.ms, unless you set that key.");
    public static final ConfigKey<Integer> LOG_SEGMENT_BYTES = key(
                    "log.segment.bytes",
                    atMost(1 << 30, MIB).in("bytes"),
                    "134217728",
                    "The maximum size of a segment in a shard's log.")
            .atRunTime();
    public static final ConfigKey<Integer> LOG_SEGMENT_INITIAL_BYTES = key(
            "log.segment.initial.bytes",
            integer(MIB, 1 << 30).in("bytes"),
            "1048576",
            "The size of the first segment in a shard's log. The size doubles after each segment that"
                    + " fills up, up to log.segment.bytes.");
    public static final ConfigKey<Long> LOG_ROLL_MS = key(
                    "log.roll.ms",
                    longInteger(1, Long.MAX_VALUE).in("ms"),
                    "604800000",
                    "A segment is sealed when its oldest record reaches this age.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CHECKPOINT_BYTES = key(
            "log.checkpoint.bytes",
            longInteger(MIB, Long.MAX_VALUE).in("bytes"),
            "33554432",
            "The number of bytes written to a shard's log between two checkpoints of its tables. This"
                    + " bounds the data that a restart replays.");
    public static final ConfigKey<Long> LOG_MIN_FREE_BYTES = key(
            "log.min.free.bytes",
            longInteger(0, Long.MAX_VALUE).in("bytes"),
            "67108864",
            "The minimum free space in a log directory. Below it, the directory becomes read-only:"
                    + " producers receive an error, and reads continue.");
    public static final ConfigKey<Integer> RECOVERY_THREADS = key(
                    "num.recovery.threads.per.data.dir",
                    integer(1, 256).in("threads"),
                    "2",
                    "The number of shards per log directory that are recovered concurrently. If it is not set, the"
                            + " broker uses one thread per core instead, but at most one per 60 MiB of direct memory. Dynamic updates are accepted but have no effect.")
            .atRunTime();
    public static final ConfigKey<Long> PRODUCER_ID_EXPIRATION_MS = key(
                    "producer.id.expiration.ms",
                    longInteger(1, Long.MAX_VALUE).in("ms"),
                    "86400000",
                    "The idle time after which the broker discards the sequence state of an idempotent producer.")
            .atRunTime();
    public static final ConfigKey<Long> PRODUCER_STATE_MAX_BYTES = ConfigKey.unused(
            "producer.state.max.bytes",
            longInteger(MIB, Long.MAX_VALUE).in("bytes"),
            "67108864",
            MemoryKeys.PRODUCERS_ON_DISK);
    public static final ConfigKey<Long> RETENTION_CHECK_INTERVAL_MS = key(
            "log.retention.check.interval.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "30000",
            "The interval at which the broker checks for records that are eligible for deletion.");

    public static final ConfigKey<Integer> NUM_NETWORK_THREADS = key(
                    "num.network.threads",
                    integer(0, 256).in("threads"),
                    "0",
                    "The number of event loops for the client listeners. The value 0 means one per core, but at most one per 60 MiB of direct memory. Dynamic"
                            + " updates are accepted but have no effect.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_CONNECTIONS = key(
                    "max.connections",
                    integer(1, Integer.MAX_VALUE).in("connections"),
                    "100000",
                    "The maximum number of client connections to this node. Further connections are closed immediately."
                            + " The node lowers the limit if its file descriptors do not suffice, and logs event=max_connections_lowered.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_CONNECTIONS_PER_IP = key(
                    "max.connections.per.ip",
                    integer(0, Integer.MAX_VALUE).in("connections"),
                    "2147483647",
                    "The maximum number of client connections from one IP address. Further connections are closed"
                            + " immediately. The value 0 allows only the addresses in max.connections.per.ip.overrides.")
            .atRunTime();
    public static final ConfigKey<List<AddressLimit>> MAX_CONNECTIONS_PER_IP_OVERRIDES = key(
                    "max.connections.per.ip.overrides",
                    ConfigType.of(
                            Wire.STRING, "a list of host:connections, such as 10.0.0.7:100", AddressLimit::parseList),
                    "Overrides of max.connections.per.ip for individual IP addresses or host names. Host names"
                            + " are resolved when the key is set.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_CONNECTIONS_PER_USER = key(
                    "max.connections.per.user",
                    integer(0, Integer.MAX_VALUE).in("connections"),
                    "0",
                    "The maximum number of client connections for one authenticated user. Further connections are"
                            + " closed after authentication. The value 0 means 90% of the node's limit. The limit does not"
                            + " apply to ANONYMOUS.")
            .atRunTime();
    public static final ConfigKey<Long> CONNECTIONS_MAX_IDLE_MS = key(
            "connections.max.idle.ms",
            longInteger(-1, Long.MAX_VALUE).in("ms"),
            "600000",
            "The time after which an idle connection is closed. The value -1 disables the timeout.");
    public static final ConfigKey<Integer> SOCKET_REQUEST_MAX_BYTES = key(
            "socket.request.max.bytes",
            integer(1024, Integer.MAX_VALUE).in("bytes"),
            "104857600",
            "The maximum size of a request. A connection that sends a larger request is closed.");
    public static final ConfigKey<Integer> SOCKET_SEND_BUFFER_BYTES = key(
            "socket.send.buffer.bytes",
            integer(-1, Integer.MAX_VALUE).in("bytes"),
            "-1",
            "The size of the send buffer (SO_SNDBUF) of client connections. The value -1 uses the OS default.");
    public static final ConfigKey<Integer> SOCKET_RECEIVE_BUFFER_BYTES = key(
            "socket.receive.buffer.bytes",
            integer(-1, Integer.MAX_VALUE).in("bytes"),
            "-1",
            "The size of the receive buffer (SO_RCVBUF) of client connections. The value -1 uses the OS default.");
    public static final ConfigKey<Integer> SOCKET_LISTEN_BACKLOG = key(
            "socket.listen.backlog.size",
            integer(1, 65535).in("connections"),
            "4096",
            "The maximum number of connections that can wait to be accepted on each client listener.");
    public static final ConfigKey<Long> QUEUED_MAX_REQUEST_BYTES = key(
            "queued.max.request.bytes",
            ConfigType.of(
                            ConfigType.Wire.LONG,
                            "an integer of at least " + MIB + ", or -1 for the highest possible limit",
                            checked(Long::parseLong, bytes -> bytes == -1 || bytes >= MIB))
                    .in("bytes"),
            "268435456",
            "The maximum total size of the requests in memory, across all connections. Above the limit,"
                    + " the node stops reading from connections until some requests complete. The limit is capped"
                    + " at an eighth of the direct memory, or at a quarter if you set this key.");
    public static final ConfigKey<Long> CONNECTION_MAX_RESPONSE_BYTES = key(
            "connection.max.response.bytes",
            longInteger(64 << 10, Long.MAX_VALUE).in("bytes"),
            "16777216",
            "The maximum size of the unsent responses on one connection. Above the limit, the node stops"
                    + " reading from the connection until they drain.");

    public static final ConfigKey<Integer> SHARD_THREADS = key(
            "shard.threads",
            integer(1, 256).in("threads"),
            "4",
            "The number of threads that own the shards and append to their logs.");
    public static final ConfigKey<Integer> IO_THREADS = key(
                    "num.io.threads",
                    integer(1, 1024).in("threads"),
                    "8",
                    "The number of threads for requests that may block on disk I/O.")
            .atRunTime();
    public static final ConfigKey<Integer> FETCH_MAX_BYTES = key(
            "fetch.max.bytes",
            integer(1024, Integer.MAX_VALUE).in("bytes"),
            "57671680",
            "The maximum size of a fetch response.");
    public static final ConfigKey<Long> FETCH_INFLIGHT_MAX_BYTES = key(
            "fetch.inflight.max.bytes",
            longInteger(MIB, Long.MAX_VALUE).in("bytes"),
            "268435456",
            "The memory limit for records that have been read for fetch requests but not yet sent. Above"
                    + " the limit, responses shrink to 64 KiB. The limit is capped at an eighth of the direct"
                    + " memory.");
    /** Kafka's class name for the selector that it uses by default. */
    public static final String LEADER_SELECTOR = "org.apache.kafka.common.replica.LeaderSelector";

    public static final ConfigKey<String> REPLICA_SELECTOR_CLASS = key(
            "replica.selector.class",
            oneOf(LEADER_SELECTOR, "org.apache.kafka.common.replica.RackAwareReplicaSelector"),
            LEADER_SELECTOR,
            "Selects the replica that serves consumers that set client.rack. With"
                    + " RackAwareReplicaSelector, a consumer outside the leader's rack reads from an in-sync"
                    + " replica whose broker.rack matches its own.");
    public static final ConfigKey<Integer> MAX_FETCH_SESSIONS = key(
            "max.incremental.fetch.session.cache.slots",
            integer(0, Integer.MAX_VALUE).in("sessions"),
            "10000",
            "The maximum number of incremental fetch sessions. Further clients fetch without a session.");
    public static final ConfigKey<Integer> MAX_REQUEST_PARTITIONS = key(
            "max.request.partition.size.limit",
            integer(1, Integer.MAX_VALUE).in("partitions"),
            "2000",
            "The maximum number of partitions in one page of a DescribeTopicPartitions response.");

    private static final List<ConfigKey<?>> LOG_KEYS = List.of(
            LOG_DIRS,
            LOG_FLUSH_BYTES,
            LOG_FLUSH_INTERVAL_MS,
            LOG_FLUSH_SCHEDULER_INTERVAL_MS,
            LOG_JOURNAL_BYTES,
            LOG_SEGMENT_BYTES,
            LOG_SEGMENT_INITIAL_BYTES,
            LOG_ROLL_MS,
            LOG_CHECKPOINT_BYTES,
            LOG_MIN_FREE_BYTES,
            RECOVERY_THREADS,
            PRODUCER_ID_EXPIRATION_MS,
            PRODUCER_STATE_MAX_BYTES,
            RETENTION_CHECK_INTERVAL_MS);

    private static final List<ConfigTable.Section> SECTIONS = List.of(
            section("Node", "", NODE_ID, PROCESS_ROLES, BROKER_RACK),
            section(
                    "Listeners",
                    "Omit the host to bind to all interfaces.",
                    LISTENERS,
                    ADVERTISED_LISTENERS,
                    ListenerKeys.PROTOCOLS,
                    CONTROLLER_LISTENER,
                    RAFT_LISTENER,
                    INTER_BROKER_LISTENER,
                    ADVERTISED_INTER_BROKER_LISTENER,
                    ADMIN_LISTENER,
                    HTTP_HOST_NAMES,
                    METRICS_PASSWORD_FILE,
                    HTTP_MEMORY_PERCENT),
            section(
                    "Gateways",
                    "Set `listener.name.NAME.gateway=true`, with the name in lower case, to make a listener a"
                            + " [gateway](../concepts/routing.md). Its clients only need to reach this node. Set"
                            + " `listener.name.NAME.gateway.direct` to the name of another listener to let Braid's own"
                            + " clients try that listener's addresses once. If they can reach all brokers there, they stop"
                            + " using the gateway.",
                    declaredIn(GatewayKeys.class)),
            section("Schema registry", "", declaredIn(SchemaRegistryKeys.class)),
            section("Log", "", concat(LOG_KEYS, declaredIn(CleanerKeys.class), declaredIn(RewriteKeys.class))),
            section("Topic defaults", "", TopicDefaultKeys.withEffect(true)),
            section(
                    "Network",
                    "",
                    NUM_NETWORK_THREADS,
                    MAX_CONNECTIONS,
                    MAX_CONNECTIONS_PER_IP,
                    MAX_CONNECTIONS_PER_IP_OVERRIDES,
                    MAX_CONNECTIONS_PER_USER,
                    CONNECTIONS_MAX_IDLE_MS,
                    SOCKET_REQUEST_MAX_BYTES,
                    SOCKET_SEND_BUFFER_BYTES,
                    SOCKET_RECEIVE_BUFFER_BYTES,
                    SOCKET_LISTEN_BACKLOG,
                    QUEUED_MAX_REQUEST_BYTES,
                    CONNECTION_MAX_RESPONSE_BYTES),
            section(
                    "Memory for requests and responses",
                    "If a listener authenticates clients, one user can use at most three quarters of the part of"
                            + " each budget that other users leave free. See [protocol](protocol.md#memory).",
                    declaredIn(MemoryKeys.class)),
            section(
                    "Produce and fetch",
                    "",
                    SHARD_THREADS,
                    IO_THREADS,
                    FETCH_MAX_BYTES,
                    FETCH_INFLIGHT_MAX_BYTES,
                    REPLICA_SELECTOR_CLASS,
                    MAX_FETCH_SESSIONS,
                    MAX_REQUEST_PARTITIONS),
            section("Groups and committed offsets", "", GroupBounds.interleave(declaredIn(CoordinatorKeys.class))),
            section("Transactions", "", declaredIn(TransactionKeys.class)),
            section("Streams groups", "", GroupBounds.interleave(declaredIn(StreamsGroupKeys.class))),
            section("Share groups", "", GroupBounds.interleave(declaredIn(ShareGroupKeys.class))),
            section(
                    "Object storage and backups",
                    "Use the same values on all brokers.",
                    declaredIn(RemoteStorageKeys.class)),
            section("Replication", "", declaredIn(ReplicationKeys.class)),
            section(
                    "Balancer",
                    "See [balancing](../guides/balancing.md). Set these keys on the controllers, or dynamically for all brokers.",
                    BalancerKeys.all()),
            section("Metadata quorum", "", declaredIn(QuorumKeys.class)),
            section(
                    "TLS for clients",
                    "These keys apply to listeners that use `SSL` or `SASL_SSL`. To set a key for one listener"
                            + " only, use `listener.name.NAME.KEY`, with the name in lower case. The node reloads the files"
                            + " when they change. See [security](../guides/security.md) for how to create them.",
                    declaredIn(SslKeys.class)),
            section(
                    "SASL authentication",
                    "These keys apply to listeners that use `SASL_SSL` or `SASL_PLAINTEXT`. Use"
                            + " `listener.name.NAME.KEY` to set a key for one listener, and"
                            + " `listener.name.NAME.MECHANISM.KEY` to set it for one mechanism of that listener.",
                    declaredIn(SaslKeys.class)),
            section(
                    "Logins of links",
                    "See [Kerberos and login plugins](../guides/migrate.md#kerberos-and-login-plugins).",
                    declaredIn(LinkLoginKeys.class)),
            section(
                    "Delegation tokens",
                    "See [delegation tokens](../guides/security.md#delegation-tokens).",
                    declaredIn(DelegationTokenKeys.class)),
            section(
                    "Live streams",
                    "See [live streams](../guides/live-streams.md).",
                    declaredIn(ApplicationListenerKeys.class)),
            section("MQTT", "See [MQTT](../guides/mqtt.md).", declaredIn(MqttKeys.class)),
            section("TLS between nodes", "", declaredIn(TlsKeys.class)),
            section(
                    "Kafka's listeners between nodes",
                    "Nodes connect to each other on dedicated listeners, whose addresses and security they"
                            + " [derive from these keys](../guides/from-kafka.md#ports).",
                    declaredIn(KafkaKeys.class)),
            section(
                    "Client telemetry",
                    "See [client metrics](../guides/monitor.md#client-metrics). One user can use only a share of the limits for all clients, as for memory.",
                    declaredIn(TelemetryKeys.class)),
            section("Access control", "", declaredIn(AccessKeys.class)),
            section("Topic defaults that have no effect", "", TopicDefaultKeys.withEffect(false)),
            section(
                    "Kafka keys that have no effect",
                    "These keys are accepted so that configuration files and tools written for Kafka work. The"
                            + " node logs any that are set when it starts. Kafka keys that cannot be ignored safely, such"
                            + " as `create.topic.policy.class.name`, are rejected.",
                    concat(KafkaKeys.UNUSED, SslKeys.UNUSED, SaslKeys.UNUSED)));

    /** A key takes precedence over its aliases, and an earlier alias over a later one. */
    private static final List<ConfigAlias> ALIASES = List.of(
            ConfigAlias.name("broker.id", NODE_ID),
            ConfigAlias.name("log.dir", LOG_DIRS),
            ConfigAlias.name("reader.threads", IO_THREADS),
            ConfigAlias.unit("log.retention.minutes", TopicDefaultKeys.LOG_RETENTION_MS, "minutes", 60_000),
            ConfigAlias.unit("log.retention.hours", TopicDefaultKeys.LOG_RETENTION_MS, "hours", 3_600_000),
            ConfigAlias.unit("log.roll.hours", LOG_ROLL_MS, "hours", 3_600_000));

    private static final List<ConfigKey<?>> PER_LISTENER = concat(
            declaredIn(SslKeys.class),
            SslKeys.UNUSED,
            declaredIn(SaslKeys.class),
            SaslKeys.UNUSED,
            List.of(ListenerKeys.GATEWAY, ListenerKeys.DIRECT));

    public static final ConfigTable TABLE =
            new ConfigTable("node", SECTIONS, ALIASES, KafkaKeys.UNSUPPORTED, PER_LISTENER);

    private NodeKeys() {}

    /** Returns the time between background fsyncs. As in Kafka, it falls back to the scheduler's interval. */
    public static long flushIntervalMs(ConfigValues values) {
        long intervalMs = values.get(LOG_FLUSH_INTERVAL_MS);
        return values.isSet(LOG_FLUSH_INTERVAL_MS.name())
                ? intervalMs
                : Math.min(intervalMs, Math.max(1, values.get(LOG_FLUSH_SCHEDULER_INTERVAL_MS)));
    }
}
