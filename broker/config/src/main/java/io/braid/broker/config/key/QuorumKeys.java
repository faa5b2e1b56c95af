package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.listOf;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.QuorumVoter;
import java.util.List;

/** The node keys for the controllers and for a broker's session with them. */
public final class QuorumKeys {
    public static final ConfigKey<List<QuorumVoter>> VOTERS = key(
            "controller.quorum.voters",
            listOf("a list of id@host:port or id@host:port:raft-port", true, QuorumVoter::parse),
            "The controllers of the cluster. Each entry has the node id, the address of its"
                    + " controller.listener, and optionally the port of its raft.listener, which defaults to the"
                    + " controller port plus one. If not set, this node is the only controller.");
    public static final ConfigKey<List<HostPort>> BOOTSTRAP_SERVERS = key(
            "controller.quorum.bootstrap.servers",
            listOf(
                    "a list of host:port",
                    true,
                    checked(HostPort::parse, server -> !server.isWildcard() && server.port() > 0)),
            "The addresses of the controllers, as an alternative to controller.quorum.voters, which takes precedence."
                    + " A new cluster forms when all of these controllers are running.");
    public static final ConfigKey<String> METADATA_LOG_DIR = key(
            "metadata.log.dir",
            text(),
            "The directory of the metadata log. If not set, the first directory in log.dirs is used.");
    public static final ConfigKey<Integer> ELECTION_TIMEOUT_MS = key(
            "controller.quorum.election.timeout.ms",
            integer(50, 600_000).in("ms"),
            "1500",
            "The minimum time without a message from the active controller before an election starts. The"
                    + " maximum is twice this value.");
    public static final ConfigKey<Integer> REQUEST_TIMEOUT_MS = key(
            "controller.quorum.request.timeout.ms",
            integer(100, 600_000).in("ms"),
            "10000",
            "The maximum time to wait for a metadata change to complete.");
    public static final ConfigKey<Integer> BROKER_HEARTBEAT_INTERVAL_MS = key(
            "broker.heartbeat.interval.ms",
            integer(10, 600_000).in("ms"),
            "500",
            "The interval at which a broker sends heartbeats to the controllers.");
    public static final ConfigKey<Integer> BROKER_SESSION_TIMEOUT_MS = key(
            "broker.session.timeout.ms",
            integer(100, 600_000).in("ms"),
            "3000",
            "The time without a heartbeat after which a broker is fenced and leadership of its shards"
                    + " moves to other brokers. Unless you set this key on the controllers, they may fence a broker as soon as"
                    + " its heartbeat is 1,250 ms overdue, if other evidence confirms the failure.");
    public static final ConfigKey<Integer> SHARDS_PER_POOL = key(
            "shards.per.pool",
            integer(0, 10_000).in("shards"),
            "0",
            "The number of shards in a pool, which is fixed when the pool's first topic is created. The"
                    + " value 0 means 16 with one broker and 60 with several brokers.");
    public static final ConfigKey<Integer> MIN_BROKERS_FOR_POOL = key(
            "min.brokers.for.pool",
            integer(1, 10_000).in("brokers"),
            "1",
            "The number of running brokers required to create a pool with more than one replica. Until"
                    + " then, requests to create a topic in that pool are rejected.");
    public static final ConfigKey<Integer> MAX_PINNED_SHARDS = key(
            "max.pinned.shards",
            integer(0, 10_000).in("shards"),
            "256",
            "The maximum number of shards in the cluster for explicit replica assignments, which need one for each"
                    + " distinct replica list. The broker that receives the request applies its value.");
    public static final ConfigKey<Boolean> AUTO_LEADER_REBALANCE = key(
            "auto.leader.rebalance.enable",
            bool(),
            "true",
            "Whether leadership of a shard returns to its preferred leader once that replica is in sync again.");
    public static final ConfigKey<Integer> LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS = key(
            "leader.imbalance.check.interval.seconds",
            integer(1, 86_400).in("s"),
            "10",
            "The time for which the preferred leader of a shard must be in sync before leadership returns to it.");
    public static final ConfigKey<String> RAFT_TLS_KEY = key(
            "raft.tls.key.file",
            text(),
            "The file with this controller's private key, in unencrypted PKCS #8 PEM format. If this key"
                    + " and the next two are set, raft.listener uses mutual TLS.");
    public static final ConfigKey<String> RAFT_TLS_CERTIFICATE =
            key("raft.tls.certificate.file", text(), "The PEM file with this controller's certificate chain.");
    public static final ConfigKey<String> RAFT_TLS_AUTHORITY = key(
            "raft.tls.authority.file",
            text(),
            "The PEM file with the CA certificates that sign the controllers' certificates. Anyone with a"
                    + " certificate from these CAs can write metadata, so use a dedicated CA.");

    public static final List<ConfigKey<String>> RAFT_TLS_FILES =
            List.of(RAFT_TLS_KEY, RAFT_TLS_CERTIFICATE, RAFT_TLS_AUTHORITY);

    private QuorumKeys() {}
}
