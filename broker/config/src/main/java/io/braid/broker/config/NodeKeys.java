package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.Wire;
import static io.braid.broker.config.ConfigType.atMost;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.listOf;
import static io.braid.broker.config.ConfigType.oneOf;
import static io.braid.broker.config.ConfigType.text;
import static io.braid.broker.config.ConfigType.whole;

import io.braid.log.config.FlushMode;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The keys of a node, and the table of all of them: the keys of its parts are in classes of their own, such as
 * {@link ReplicationKeys}. They have Kafka's names where they mean the same.
 */
public final class NodeKeys {
    private static final int MIB = 1 << 20;

    private static final ConfigType<HostPort> ADDRESS =
            ConfigType.of(Wire.STRING, "host:port, where port 0 picks a free one", HostPort::parse);
    private static final String NAMED_ADDRESSES = "a list of NAME://host:port, each name once";

    // ---- node
    public static final ConfigKey<Integer> NODE_ID = key(
            "node.id", integer(0, Integer.MAX_VALUE), "1", "", "Identity of the node in the cluster; never reused.");
    public static final ConfigKey<List<Role>> PROCESS_ROLES = key(
            "process.roles",
            listOf("a list of broker, controller", false, t -> Role.valueOf(t.toUpperCase(Locale.ROOT))),
            "broker,controller",
            "",
            "What the node does. Both: a node that needs no other.");
    public static final ConfigKey<String> BROKER_RACK =
            key("broker.rack", text(), "", "", "Rack or zone of the node; replicas are spread over racks.");

    // ---- listeners
    public static final ConfigKey<List<Listener>> LISTENERS = key(
            "listeners",
            listOf(NAMED_ADDRESSES, false, Listener::parse),
            "PLAINTEXT://127.0.0.1:9092",
            "",
            "Addresses for Kafka clients. Port 0 picks a free one, shown in the ready line.");
    public static final ConfigKey<List<Listener>> ADVERTISED_LISTENERS = key(
            "advertised.listeners",
            listOf(NAMED_ADDRESSES, true, Listener::parse),
            "",
            "",
            "Addresses that clients are told to connect to, by listener name. Not set: those of listeners.");
    public static final ConfigKey<HostPort> CONTROLLER_LISTENER = key(
            "controller.listener", ADDRESS, "127.0.0.1:9093", "", "Where brokers reach the controller of this node.");
    public static final ConfigKey<HostPort> RAFT_LISTENER = key(
            "raft.listener",
            ADDRESS,
            "127.0.0.1:9094",
            "",
            "Where the controllers reach each other. Keep it on a private network.");
    public static final ConfigKey<HostPort> INTER_BROKER_LISTENER = key(
            "inter.broker.listener",
            ADDRESS,
            "127.0.0.1:9095",
            "",
            "Where other brokers fetch what this one leads. Never an address for clients: who reaches it could pose as a"
                    + " replica. Keep it on a private network. A node alone, without controller.quorum.voters, takes any free"
                    + " port if this is not set.");
    public static final ConfigKey<List<HostPort>> ADVERTISED_INTER_BROKER_LISTENER = key(
            "advertised.inter.broker.listener",
            listOf("host:port", true, HostPort::parse),
            "",
            "",
            "Address that other brokers are told to connect to. Not set: that of inter.broker.listener.");
    public static final ConfigKey<HostPort> ADMIN_LISTENER = key(
            "admin.listener",
            ADDRESS,
            "127.0.0.1:9644",
            "",
            "HTTP: the console at /, the [interface](../guides/http.md) at /v1, /metrics, /healthz, /readyz.");
    public static final ConfigKey<List<String>> HTTP_HOST_NAMES = key(
            "http.host.names",
            listOf("a list of host names", true, name -> {
                ConfigType.require(name.matches("[A-Za-z0-9_.-]+"));
                return name;
            }),
            "",
            "",
            "Names under which browsers reach admin.listener, besides localhost and the hosts of listeners and"
                    + " advertised.listeners. Under others, which may be those of foreign sites, /v1 does not answer.");
    public static final ConfigKey<Integer> HTTP_MEMORY_PERCENT = key(
            "http.memory.percent",
            integer(1, 50),
            "10",
            "% of the heap",
            "Memory for HTTP request bodies and unsent responses, but at least 32 MiB. One authenticated user may use half.");

    // ---- log
    public static final ConfigKey<List<String>> LOG_DIRS = key(
            "log.dirs",
            listOf("a list of directories", false, t -> t),
            "./braid-data",
            "",
            "Directories of the shards' logs. braid start --data sets it.");
    public static final ConfigKey<FlushMode> FLUSH = key(
            "flush",
            oneOf(FlushMode.class),
            "replicated",
            "",
            "When a write is acknowledged. replicated: once it is in the page cache of the in-sync replicas; it survives a"
                    + " killed process, and a power loss as long as one of them keeps power. group: after an fsync that"
                    + " it shares with its neighbours; it survives a power loss.");
    public static final ConfigKey<Integer> LOG_FLUSH_BYTES = key(
            "log.flush.bytes",
            integer(64 << 10, Integer.MAX_VALUE),
            "16777216",
            "bytes",
            "Bytes of a shard after which a background fsync starts.");
    public static final ConfigKey<Long> LOG_FLUSH_INTERVAL_MS = key(
                    "log.flush.interval.ms",
                    atMost(3_600_000L, 10L),
                    "5000",
                    "ms",
                    "Longest time that a write waits for a background fsync.")
            .atRunTime();
    public static final ConfigKey<Integer> LOG_SEGMENT_BYTES = key(
                    "log.segment.bytes",
                    atMost(1 << 30, MIB),
                    "134217728",
                    "bytes",
                    "Largest segment of a shard's log.")
            .atRunTime();
    public static final ConfigKey<Integer> LOG_SEGMENT_INITIAL_BYTES = key(
            "log.segment.initial.bytes",
            integer(MIB, 1 << 30),
            "1048576",
            "bytes",
            "First segment of a shard's log; each next one doubles, up to log.segment.bytes.");
    public static final ConfigKey<Long> LOG_ROLL_MS = key(
                    "log.roll.ms",
                    whole(1, Long.MAX_VALUE),
                    "604800000",
                    "ms",
                    "Age of the oldest record at which a segment is sealed.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CHECKPOINT_BYTES = key(
            "log.checkpoint.bytes",
            whole(MIB, Long.MAX_VALUE),
            "33554432",
            "bytes",
            "Bytes of a shard's log after which its tables are checkpointed: what a restart replays.");
    public static final ConfigKey<Long> LOG_MIN_FREE_BYTES = key(
            "log.min.free.bytes",
            whole(0, Long.MAX_VALUE),
            "67108864",
            "bytes",
            "Free space below which a log directory becomes read-only: producers get an error, reads go on.");
    public static final ConfigKey<Integer> RECOVERY_THREADS = key(
                    "num.recovery.threads.per.data.dir",
                    integer(1, 256),
                    "2",
                    "threads",
                    "Shards of a directory that are recovered at once. What is set while the node runs has no effect.")
            .atRunTime();
    public static final ConfigKey<Long> PRODUCER_ID_EXPIRATION_MS = key(
                    "producer.id.expiration.ms",
                    whole(1, Long.MAX_VALUE),
                    "86400000",
                    "ms",
                    "Idle time after which the sequence of an idempotent producer is forgotten.")
            .atRunTime();
    public static final ConfigKey<Long> PRODUCER_STATE_MAX_BYTES = key(
            "producer.state.max.bytes",
            whole(MIB, Long.MAX_VALUE),
            "67108864",
            "bytes",
            "Memory of a shard for producers' sequences; beyond it the most idle are forgotten.");
    public static final ConfigKey<Long> RETENTION_CHECK_INTERVAL_MS = key(
            "log.retention.check.interval.ms",
            whole(1, Long.MAX_VALUE),
            "30000",
            "ms",
            "Time between two looks for records to delete.");

    // ---- network
    public static final ConfigKey<Integer> NUM_NETWORK_THREADS = key(
                    "num.network.threads",
                    integer(0, 256),
                    "0",
                    "threads",
                    "Event loops of the client listeners; 0: one a core. What is set while the node runs has no effect.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_CONNECTIONS = key(
                    "max.connections",
                    integer(1, Integer.MAX_VALUE),
                    "100000",
                    "connections",
                    "Client connections of the node; further ones are closed at once.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_CONNECTIONS_PER_IP = key(
                    "max.connections.per.ip",
                    integer(0, Integer.MAX_VALUE),
                    "2147483647",
                    "connections",
                    "Client connections from one address; further ones are closed at once. 0 allows only the addresses of"
                            + " max.connections.per.ip.overrides.")
            .atRunTime();
    public static final ConfigKey<List<AddressLimit>> MAX_CONNECTIONS_PER_IP_OVERRIDES = key(
                    "max.connections.per.ip.overrides",
                    ConfigType.of(
                            Wire.STRING, "a list of host:connections, such as 10.0.0.7:100", AddressLimit::parseList),
                    "",
                    "",
                    "Addresses and hosts that may have another number of connections than max.connections.per.ip. The names"
                            + " of hosts are looked up when the key is set.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_CONNECTIONS_PER_USER = key(
                    "max.connections.per.user",
                    integer(0, Integer.MAX_VALUE),
                    "0",
                    "connections",
                    "Client connections of one authenticated user; the node closes further ones after authentication. 0 means"
                            + " 90 % of max.connections. ANONYMOUS has no such limit.")
            .atRunTime();
    public static final ConfigKey<Long> CONNECTIONS_MAX_IDLE_MS = key(
            "connections.max.idle.ms",
            whole(-1, Long.MAX_VALUE),
            "600000",
            "ms",
            "Silence after which a connection is closed; -1 never.");
    public static final ConfigKey<Integer> SOCKET_REQUEST_MAX_BYTES = key(
            "socket.request.max.bytes",
            integer(1024, Integer.MAX_VALUE),
            "104857600",
            "bytes",
            "Largest request; a connection that sends a larger one is closed.");
    public static final ConfigKey<Integer> SOCKET_SEND_BUFFER_BYTES = key(
            "socket.send.buffer.bytes",
            integer(-1, Integer.MAX_VALUE),
            "-1",
            "bytes",
            "SO_SNDBUF; -1 leaves it to the system.");
    public static final ConfigKey<Integer> SOCKET_RECEIVE_BUFFER_BYTES = key(
            "socket.receive.buffer.bytes",
            integer(-1, Integer.MAX_VALUE),
            "-1",
            "bytes",
            "SO_RCVBUF; -1 leaves it to the system.");
    public static final ConfigKey<Integer> SOCKET_LISTEN_BACKLOG = key(
            "socket.listen.backlog.size",
            integer(1, 65535),
            "1024",
            "connections",
            "Connections that wait to be accepted.");
    public static final ConfigKey<Long> QUEUED_MAX_REQUEST_BYTES = key(
            "queued.max.request.bytes",
            ConfigType.of(
                    ConfigType.Wire.LONG,
                    "a whole number, at least " + MIB + ", or -1 for as much as there may be",
                    text -> {
                        long bytes = Long.parseLong(text);
                        ConfigType.require(bytes == -1 || bytes >= MIB);
                        return bytes;
                    }),
            "268435456",
            "bytes",
            "Requests in memory on all connections; beyond it connections are not read until some are answered. At"
                    + " most a quarter of the direct memory, which is as large as the heap unless the JVM is told otherwise.");
    public static final ConfigKey<Long> CONNECTION_MAX_RESPONSE_BYTES = key(
            "connection.max.response.bytes",
            whole(64 << 10, Long.MAX_VALUE),
            "16777216",
            "bytes",
            "Unsent answers of one connection; beyond it the connection is not read until they drain.");

    // ---- produce and fetch
    public static final ConfigKey<Integer> SHARD_THREADS =
            key("shard.threads", integer(1, 256), "4", "threads", "Threads that own the shards and append.");
    public static final ConfigKey<Integer> IO_THREADS = key(
                    "num.io.threads",
                    integer(1, 1024),
                    "8",
                    "threads",
                    "Threads for requests that may have to wait for the disk.")
            .atRunTime();
    public static final ConfigKey<Integer> FETCH_MAX_BYTES =
            key("fetch.max.bytes", integer(1024, Integer.MAX_VALUE), "57671680", "bytes", "Largest answer to a fetch.");
    public static final ConfigKey<Long> FETCH_INFLIGHT_MAX_BYTES = key(
            "fetch.inflight.max.bytes",
            whole(MIB, Long.MAX_VALUE),
            "268435456",
            "bytes",
            "Records read for fetches and not yet sent, in memory; beyond it answers get small (64 KiB)."
                    + " At most an eighth of the direct memory.");
    /** Kafka's names of its selectors; the first is what it does when none is configured. */
    static final String LEADER_SELECTOR = "org.apache.kafka.common.replica.LeaderSelector";

    public static final ConfigKey<String> REPLICA_SELECTOR_CLASS = key(
            "replica.selector.class",
            oneOf(LEADER_SELECTOR, "org.apache.kafka.common.replica.RackAwareReplicaSelector"),
            LEADER_SELECTOR,
            "",
            "Where consumers with a client.rack read. RackAwareReplicaSelector: from an in-sync replica whose broker.rack"
                    + " is the same, if the leader's is not.");
    public static final ConfigKey<Integer> MAX_FETCH_SESSIONS = key(
            "max.incremental.fetch.session.cache.slots",
            integer(0, Integer.MAX_VALUE),
            "10000",
            "sessions",
            "Incremental fetch sessions; further clients fetch without one.");
    public static final ConfigKey<Integer> MAX_REQUEST_PARTITIONS = key(
            "max.request.partition.size.limit",
            integer(1, Integer.MAX_VALUE),
            "2000",
            "partitions",
            "Most partitions in one page of DescribeTopicPartitions.");

    public static final ConfigTable TABLE = KafkaKeys.refuse(ConfigTable.builder("node"))
            .ofListeners(SslKeys.all())
            .ofListeners(SslKeys.UNUSED)
            .ofListeners(SaslKeys.all())
            .ofListeners(SaslKeys.UNUSED)
            .ofListeners(List.of(ListenerKeys.GATEWAY, ListenerKeys.DIRECT))
            .section("Node", "", NODE_ID, PROCESS_ROLES, BROKER_RACK)
            .section(
                    "Listeners",
                    "A host that is left out stands for all interfaces.",
                    LISTENERS,
                    ADVERTISED_LISTENERS,
                    ListenerKeys.PROTOCOLS,
                    CONTROLLER_LISTENER,
                    RAFT_LISTENER,
                    INTER_BROKER_LISTENER,
                    ADVERTISED_INTER_BROKER_LISTENER,
                    ADMIN_LISTENER,
                    HTTP_HOST_NAMES,
                    HTTP_MEMORY_PERCENT)
            .section(
                    "Gateways",
                    "With `listener.name.NAME.gateway=true` (the name in lower case) a listener is a [gateway](../concepts/routing.md): its clients need to reach"
                            + " this node only. `listener.name.NAME.gateway.direct` names another listener: Braid's own clients try its addresses"
                            + " once, and need the gateway no longer if all brokers can be reached there.",
                    GatewayKeys.all())
            .section(
                    "Log",
                    "",
                    LOG_DIRS,
                    FLUSH,
                    LOG_FLUSH_BYTES,
                    LOG_FLUSH_INTERVAL_MS,
                    LOG_SEGMENT_BYTES,
                    LOG_SEGMENT_INITIAL_BYTES,
                    LOG_ROLL_MS,
                    LOG_CHECKPOINT_BYTES,
                    LOG_MIN_FREE_BYTES,
                    RECOVERY_THREADS,
                    PRODUCER_ID_EXPIRATION_MS,
                    PRODUCER_STATE_MAX_BYTES,
                    RETENTION_CHECK_INTERVAL_MS,
                    CleanerKeys.ENABLE,
                    CleanerKeys.BACKOFF_MS,
                    CleanerKeys.DEDUPE_BUFFER_BYTES,
                    CleanerKeys.DEDUPE_LOAD_FACTOR,
                    CleanerKeys.MAX_BYTES_PER_SECOND,
                    CleanerKeys.IO_BUFFER_BYTES,
                    RewriteKeys.THREADS,
                    RewriteKeys.BYTES_PER_SECOND,
                    RewriteKeys.MIN_DEAD_RATIO,
                    RewriteKeys.MAX_DEAD_AGE_MS,
                    RewriteKeys.SORT_AFTER_MS,
                    RewriteKeys.MERGE_SEGMENTS,
                    RewriteKeys.INTERVAL_MS)
            .section(
                    "Topics and their defaults",
                    "",
                    TopicDefaultKeys.NUM_PARTITIONS,
                    TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR,
                    TopicDefaultKeys.AUTO_CREATE_TOPICS,
                    TopicDefaultKeys.DELETE_TOPIC_ENABLE,
                    TopicDefaultKeys.MAX_TOPIC_PARTITIONS,
                    TopicDefaultKeys.MESSAGE_MAX_BYTES,
                    TopicDefaultKeys.MIN_INSYNC_REPLICAS,
                    TopicDefaultKeys.LOG_CLEANUP_POLICY,
                    TopicDefaultKeys.LOG_RETENTION_MS,
                    TopicDefaultKeys.LOG_RETENTION_BYTES,
                    TopicDefaultKeys.LOG_CLEANER_DELETE_RETENTION_MS,
                    TopicDefaultKeys.LOG_CLEANER_MIN_COMPACTION_LAG_MS,
                    TopicDefaultKeys.LOG_CLEANER_MAX_COMPACTION_LAG_MS,
                    TopicDefaultKeys.LOG_CLEANER_MIN_CLEANABLE_RATIO,
                    TopicDefaultKeys.LOG_TIMESTAMP_TYPE,
                    TopicDefaultKeys.LOG_TIMESTAMP_BEFORE_MAX_MS,
                    TopicDefaultKeys.LOG_TIMESTAMP_AFTER_MAX_MS,
                    TopicDefaultKeys.COMPRESSION_TYPE)
            .section(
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
                    CONNECTION_MAX_RESPONSE_BYTES)
            .section(
                    "Memory for requests and responses",
                    "If a listener authenticates clients, one user gets at most three quarters of what the other users leave of each budget:"
                            + " see [protocol](protocol.md#memory).",
                    MemoryKeys.all())
            .section(
                    "Produce and fetch",
                    "",
                    SHARD_THREADS,
                    IO_THREADS,
                    FETCH_MAX_BYTES,
                    FETCH_INFLIGHT_MAX_BYTES,
                    REPLICA_SELECTOR_CLASS,
                    MAX_FETCH_SESSIONS,
                    MAX_REQUEST_PARTITIONS)
            .section(
                    "Groups and committed offsets",
                    "",
                    CoordinatorKeys.MIN_SESSION_TIMEOUT_MS,
                    CoordinatorKeys.MAX_SESSION_TIMEOUT_MS,
                    CoordinatorKeys.INITIAL_REBALANCE_DELAY_MS,
                    CoordinatorKeys.MAX_SIZE,
                    CoordinatorKeys.CONSUMER_SESSION_TIMEOUT_MS,
                    CoordinatorKeys.CONSUMER_MIN_SESSION_TIMEOUT_MS,
                    CoordinatorKeys.CONSUMER_MAX_SESSION_TIMEOUT_MS,
                    CoordinatorKeys.CONSUMER_HEARTBEAT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MAX_SIZE,
                    CoordinatorKeys.CONSUMER_ASSIGNORS,
                    CoordinatorKeys.CONSUMER_MIGRATION_POLICY,
                    CoordinatorKeys.OFFSETS_RETENTION_MINUTES,
                    CoordinatorKeys.OFFSETS_CHECK_INTERVAL_MS,
                    CoordinatorKeys.OFFSET_METADATA_MAX_BYTES,
                    CoordinatorKeys.OFFSETS_TOPIC_PARTITIONS,
                    CoordinatorKeys.OFFSETS_TOPIC_REPLICATION_FACTOR,
                    CoordinatorKeys.STATE_MAX_HEAP_PERCENT,
                    CoordinatorKeys.LOAD_MAX_HEAP_PERCENT)
            .section(
                    "Transactions",
                    "",
                    TransactionKeys.MAX_TIMEOUT_MS,
                    TransactionKeys.ID_EXPIRATION_MS,
                    TransactionKeys.EXPIRATION_INTERVAL_MS,
                    TransactionKeys.TOPIC_PARTITIONS,
                    TransactionKeys.TOPIC_REPLICATION_FACTOR)
            .section("Share and streams groups", "", OtherGroupKeys.all())
            .section(
                    "Replication",
                    "",
                    ReplicationKeys.FETCH_MAX_BYTES,
                    ReplicationKeys.FETCH_WAIT_MAX_MS,
                    ReplicationKeys.LAG_TIME_MAX_MS,
                    ReplicationKeys.CATCH_UP_BYTES_PER_SECOND,
                    ReplicationKeys.FOLLOWER_THROTTLED_RATE,
                    ReplicationKeys.MOVE_MAX_CONCURRENT)
            .section(
                    "Metadata quorum",
                    "",
                    QuorumKeys.VOTERS,
                    QuorumKeys.METADATA_LOG_DIR,
                    QuorumKeys.ELECTION_TIMEOUT_MS,
                    QuorumKeys.REQUEST_TIMEOUT_MS,
                    QuorumKeys.BROKER_HEARTBEAT_INTERVAL_MS,
                    QuorumKeys.BROKER_SESSION_TIMEOUT_MS,
                    QuorumKeys.SHARDS_PER_POOL,
                    QuorumKeys.MIN_BROKERS_FOR_POOL,
                    QuorumKeys.AUTO_LEADER_REBALANCE,
                    QuorumKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS,
                    QuorumKeys.RAFT_TLS_KEY,
                    QuorumKeys.RAFT_TLS_CERTIFICATE,
                    QuorumKeys.RAFT_TLS_AUTHORITY)
            .section(
                    "TLS for clients",
                    "For listeners whose protocol is `SSL` or `SASL_SSL`. `listener.name.NAME.KEY` (the name in lower case) sets a key for"
                            + " one listener alone. Files are taken again when they change. How to make them: [security](../guides/security.md).",
                    SslKeys.all())
            .section(
                    "Logins of clients",
                    "For listeners whose protocol is `SASL_SSL` or `SASL_PLAINTEXT`; `listener.name.NAME.KEY` as above, and"
                            + " `listener.name.NAME.MECHANISM.KEY` for one mechanism of one listener.",
                    SaslKeys.all())
            .section(
                    "TLS among nodes",
                    "",
                    TlsKeys.KEY,
                    TlsKeys.CERTIFICATE,
                    TlsKeys.AUTHORITY,
                    KafkaKeys.INTER_BROKER_SECURITY)
            .section("Access control", "", AccessKeys.AUTHORIZER, AccessKeys.SUPER_USERS, AccessKeys.ALLOW_WITHOUT_ACL)
            .section("Only one value allowed", "", KafkaKeys.REMOTE_STORAGE)
            .section(
                    "Defaults of topics' keys without effect",
                    "",
                    TopicDefaultKeys.UNCLEAN_LEADER_ELECTION,
                    TopicDefaultKeys.COMPRESSION_GZIP_LEVEL,
                    TopicDefaultKeys.COMPRESSION_LZ4_LEVEL,
                    TopicDefaultKeys.COMPRESSION_ZSTD_LEVEL,
                    TopicDefaultKeys.LOG_INDEX_SIZE_MAX_BYTES,
                    TopicDefaultKeys.LOG_INDEX_INTERVAL_BYTES,
                    TopicDefaultKeys.LOG_SEGMENT_DELETE_DELAY_MS,
                    TopicDefaultKeys.LOG_PREALLOCATE,
                    TopicDefaultKeys.LOG_FLUSH_INTERVAL_MESSAGES,
                    TopicDefaultKeys.LOG_LOCAL_RETENTION_MS,
                    TopicDefaultKeys.LOG_LOCAL_RETENTION_BYTES)
            .section(
                    "Kafka's keys without effect",
                    "They are taken so that files and tools for Kafka's brokers work; a node that is given one says so when it"
                            + " starts. Those of Kafka that a cluster would not be what its file says without, such as"
                            + " `create.topic.policy.class.name`, are refused.",
                    Stream.of(KafkaKeys.UNUSED, SslKeys.UNUSED, SaslKeys.UNUSED)
                            .flatMap(List::stream)
                            .toList())
            .alias(ConfigAlias.name("broker.id", NODE_ID))
            .alias(ConfigAlias.name("log.dir", LOG_DIRS))
            .alias(ConfigAlias.name("reader.threads", IO_THREADS))
            .alias(ConfigAlias.unit("log.retention.minutes", TopicDefaultKeys.LOG_RETENTION_MS, "minutes", 60_000))
            .alias(ConfigAlias.unit("log.retention.hours", TopicDefaultKeys.LOG_RETENTION_MS, "hours", 3_600_000))
            .alias(ConfigAlias.unit("log.roll.hours", LOG_ROLL_MS, "hours", 3_600_000))
            .build();

    private NodeKeys() {}
}
