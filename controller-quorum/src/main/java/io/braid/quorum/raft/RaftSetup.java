package io.braid.quorum.raft;

import io.braid.protocol.memory.MemoryShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Configures Ratis. These defaults are kept deliberately:
 *
 * <ul>
 *   <li>Pre-vote keeps an isolated controller from raising the term.
 *   <li>The sleep deviation threshold makes a member wait for a leader after a pause.
 *   <li>The request timeout stays short, because late responses still apply and {@link SilentVoters} handles silence.
 *   <li>The heartbeat channel lets heartbeats bypass large entries.
 *   <li>The write limits suffice, because brokers retry rejected commands.
 *   <li>Unsafe and asynchronous flushes stay off, because either can acknowledge unflushed entries.
 *   <li>No free space is required, so that a node starts on a full disk and an operator can delete topics.
 * </ul>
 */
final class RaftSetup {
    /** Ratis keeps the open segment and its predecessor on the heap. A larger entry still fits into a segment. */
    private static final SizeInBytes SEGMENT = SizeInBytes.valueOf(MemoryShare.RAFT_LOG.bytes() / 2);

    static final RaftGroupId GROUP = RaftGroupId.valueOf(RaftDirectory.GROUP_ID);

    // An oversized entry makes the leader step down, so these exceed the 8 MiB limit of a command. The buffer is always
    // resident.
    static final SizeInBytes ENTRY_LIMIT = SizeInBytes.valueOf("9MB");
    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf("10MB");
    private static final SizeInBytes MESSAGE_LIMIT = SizeInBytes.valueOf("32MB");

    /** With eight chunks in flight and a timeout of 24 s, a link of 100 KB/s can transfer a snapshot of any size. */
    static final SizeInBytes SNAPSHOT_CHUNK = SizeInBytes.valueOf("256KB");

    /** The leader's backoff for a failing voter: ten quick retries, then a constant pause indefinitely. */
    private static final String APPEND_RETRIES = "1ms,10, 250ms,2000000000";

    private static final long HANDSHAKE_TIMEOUT_S = 15;

    private static final Duration NEVER = Duration.ofDays(10_000);

    /** The logger of Ratis's shaded gRPC, which bypasses slf4j. Without a strong reference, it would lose its level. */
    private static final Logger GRPC_LOGGER = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    private RaftSetup() {}

    static RaftServer newServer(QuorumConfig config, MetadataStateMachine stateMachine) throws IOException {
        ExitUtils.disableSystemExit();
        GRPC_LOGGER.setLevel(Level.WARNING);
        Files.createDirectories(config.directory());
        List<RaftPeer> peers = config.voters().stream().map(RaftSetup::peer).toList();
        // A standalone node loads no gRPC classes.
        List<RaftInterceptor> interceptors = config.networked()
                ? List.of(
                        new NewVoterUnblocker(config.electionTimeoutMax().toMillis()),
                        new PromptCandidate(),
                        new LeaderLoss())
                : List.of();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer(config.self()).getId())
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setStateMachine(stateMachine)
                .setProperties(properties(config))
                .setParameters(parameters(config, interceptors))
                .setOption(RaftDirectory.formatted(config.directory()) ? StartupOption.RECOVER : StartupOption.FORMAT)
                .build();
        interceptors.forEach(i -> i.serve(server));
        return server;
    }

    static RaftPeer peer(Voter voter) {
        return RaftPeer.newBuilder()
                .setId(voter.peerId())
                .setAddress(voter.host() + ":" + voter.port())
                .build();
    }

    /** The inverse of {@link #peer}. */
    static Voter voter(RaftPeer peer) {
        String id = peer.getId().toString();
        String address = peer.getAddress();
        int dash = id.indexOf('-');
        int colon = address.lastIndexOf(':');
        return new Voter(
                Integer.parseInt(dash < 0 ? id : id.substring(0, dash)),
                dash < 0 ? 0 : Integer.parseInt(id.substring(dash + 1)),
                address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)));
    }

    /**
     * Restarts a closed member, which reads its log again. If the log does not list the member as a voter, it waits for
     * a leader. Blocks.
     *
     * @throws IOException if the restart fails, which leaves the server without a member
     */
    static void restartMember(RaftServer server) throws IOException {
        CacheEviction.end(server);
        ClientId client = ClientId.randomId();
        List<GroupManagementRequest> steps = List.of(
                GroupManagementRequest.newRemove(client, server.getId(), 1, GROUP, false, false),
                GroupManagementRequest.newAdd(client, server.getId(), 2, RaftGroup.valueOf(GROUP), false));
        for (GroupManagementRequest step : steps) {
            RaftClientReply reply = server.groupManagement(step);
            if (!reply.isSuccess()) {
                throw new IOException("cannot restart the Raft member", reply.getException());
            }
        }
    }

    /** Returns the gRPC parameters. With mutual TLS, only peers with a certificate from the CA can use the port. */
    private static Parameters parameters(QuorumConfig config, List<RaftInterceptor> interceptors) throws IOException {
        Parameters parameters = new Parameters();
        if (!interceptors.isEmpty()) {
            GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
                interceptors.forEach(builder::intercept);
                // gRPC limits no connections, and by default keeps a silent one's descriptor for two minutes.
                return builder.handshakeTimeout(HANDSHAKE_TIMEOUT_S, TimeUnit.SECONDS);
            });
        }
        if (config.tls().isPresent()) {
            RaftTls.Managers certificates = config.tls().get().open();
            GrpcTlsConfig.Builder tls = GrpcTlsConfig.newBuilder()
                    .setKeyManager(certificates.keys())
                    .setTrustManager(certificates.trust())
                    .setMutualTls(certificates.mutual());
            GrpcTlsConfig grpc = (certificates.jdkProvider() ? tls.setSslProvider(SslProvider.JDK) : tls).build();
            GrpcConfigKeys.Server.setTlsConf(parameters, grpc);
            GrpcConfigKeys.Admin.setTlsConf(parameters, grpc);
            GrpcConfigKeys.Client.setTlsConf(parameters, grpc);
            GrpcConfigKeys.TLS.setConf(parameters, grpc);
        }
        return parameters;
    }

    static RaftProperties properties(QuorumConfig config) {
        RaftProperties p = new RaftProperties();
        Path directory = config.directory();
        RaftServerConfigKeys.setStorageDir(p, List.of(directory.toAbsolutePath().toFile()));
        RaftConfigKeys.Rpc.setType(p, config.networked() ? new RepeatingGrpc() : new LoopbackRpc());
        // The default binds all interfaces.
        GrpcConfigKeys.Server.setHost(p, config.bindHost());
        GrpcConfigKeys.Server.setPort(p, config.self().port());
        GrpcConfigKeys.setMessageSizeMax(p, MESSAGE_LIMIT);
        // A process that stalled, for however long, continues as a follower.
        RaftServerConfigKeys.setCloseThreshold(p, duration(NEVER));
        elections(p, config);
        log(p);
        // Deduplication does not rely on this cache, which holds entire results.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // Ratis asks at every opportunity, and the state machine decides when to take a snapshot.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(p, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        return p;
    }

    private static void elections(RaftProperties p, QuorumConfig config) {
        boolean alone = config.voters().size() == 1;
        // Timeouts below the default of 1.5 to 3 s flap under load. Only the first is short, for a fast start.
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, duration(config.electionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, duration(config.electionTimeoutMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, duration(Duration.ofMillis(alone ? 20 : 200)));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, duration(Duration.ofMillis(alone ? 40 : 500)));
        // After stepping down, a leader waits as long as the followers do before it starts an election.
        // The default can leave a majority without a leader for 10 s. Ratis also steps down after a JVM pause of this
        // length,
        // which does not help a sole voter. With a Raft port, its wait must still end, because other voters can join
        // it.
        Duration soleVoterWait = config.networked() ? Duration.ofSeconds(10) : NEVER;
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                p, duration(alone ? soleVoterWait : config.electionTimeoutMin()));
        // A silent new voter blocks other membership changes for this long.
        RaftServerConfigKeys.setStagingTimeout(p, duration(Duration.ofSeconds(20)));
        // Allows growing from one voter to two, where the old voter alone is no longer a majority.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(p, true);
    }

    private static void log(RaftProperties p) {
        // With this option, a follower would append on the JVM's common pool and wait behind unrelated work.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, ENTRY_LIMIT);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SNAPSHOT_CHUNK);
        // The default backs off to 5 s, and spins after 1,030 failures.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, APPEND_RETRIES);
        RaftServerConfigKeys.Log.setWriteBufferSize(p, WRITE_BUFFER);
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SEGMENT);
        // The defaults waste space on small disks, and can cache 200 MiB.
        RaftServerConfigKeys.Log.setPreallocatedSize(p, SizeInBytes.valueOf("64KB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(p, SEGMENT);
        RaftServerConfigKeys.Log.setCorruptionPolicy(p, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    }

    private static TimeDuration duration(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
