package io.braid.broker.replication;

import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.ReplicaFetchRequest;
import io.braid.broker.peer.ReplicaFetchRequest.Follower;
import io.braid.broker.peer.ReplicaFetchResponse;
import io.braid.broker.peer.ReplicaSnapshotRequest;
import io.braid.broker.peer.ReplicaSnapshotResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.LeaderShards;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles the requests on the inter-broker listener. A follower is served only while the metadata image has its broker
 * epoch; if the follower has a newer image, its request waits briefly for this broker to catch up. Thread-safe; the
 * state of a connection is owned by its event loop.
 */
public final class ReplicationHandler implements RequestHandler, AutoCloseable {
    private static final long IMAGE_WAIT_MS = 1000;

    private final NodeRuntime runtime;
    private final int brokerId;
    private final LeaderShards shards;
    private final ClusterView membership;
    private final Executor readers;
    private final SnapshotSource snapshots;
    private final HighWatermarks highWatermarks;
    private final RequestHandler others;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /**
     * Creates the handler.
     *
     * @param highWatermarks looks up the partitions that this broker leads
     * @param others handles all other requests from brokers
     * @param readers runs reads that may block on disk I/O
     */
    public ReplicationHandler(
            NodeRuntime runtime,
            int brokerId,
            LeaderShards shards,
            HighWatermarks highWatermarks,
            RequestHandler others,
            ClusterView membership,
            Executor readers) {
        this.runtime = runtime;
        this.brokerId = brokerId;
        this.shards = shards;
        this.membership = membership;
        this.readers = readers;
        this.snapshots = new SnapshotSource(runtime, shards, readers);
        this.highWatermarks = highWatermarks;
        this.others = others;
    }

    /** A connection with a follower's session, and the requests that wait for the session to be admitted. */
    private static final class Connection {
        final ConnectionState state;
        final Queue<RequestContext> early = new ArrayDeque<>();
        Optional<LeaderSession> session = Optional.empty();
        boolean admitting;

        Connection(ConnectionState state) {
            this.state = state;
        }
    }

    @Override
    public void handle(RequestContext context) {
        switch (context.apiKey()) {
            case ReplicationApis.REPLICA_FETCH -> fetch(context);
            case ReplicationApis.REPLICA_SNAPSHOT -> snapshot(context);
            case ReplicationApis.REPLICA_SNAPSHOT_CHUNK -> snapshots.chunk(context);
            case ReplicationApis.HIGH_WATERMARKS -> highWatermarks(context);
            default -> others.handle(context);
        }
    }

    /** Ends the sessions of outdated broker incarnations. May be called from any thread. */
    public void onImage(ClusterImage image) {
        for (Connection connection : connections) {
            connection
                    .state
                    .eventLoop()
                    .execute(() -> connection.session.ifPresent(session -> {
                        if (admissionError(session.follower(), image) != Errors.NONE) {
                            session.end(Errors.STALE_BROKER_EPOCH, "the broker has re-registered");
                        }
                    }));
        }
    }

    /** Releases snapshots that followers no longer need. Must be called periodically. */
    public void expire() {
        snapshots.expire(membership);
    }

    @Override
    public void close() {
        snapshots.close();
    }

    private void fetch(RequestContext context) {
        Connection connection = context.connection().get(Connection.class).orElseGet(() -> open(context.connection()));
        if (connection.session.isPresent()) {
            membership.onVersionSeen(((ReplicaFetchRequest) context.body()).metadataVersion());
            connection.session.get().onRequest(context, runtime.nowNs());
            return;
        }
        connection.early.add(context);
        if (!connection.admitting) {
            connection.admitting = true;
            ReplicaFetchRequest request = (ReplicaFetchRequest) context.body();
            whenKnown(
                    context,
                    request.follower(),
                    request.metadataVersion(),
                    () -> admit(connection, request.follower()));
        }
    }

    private Connection open(ConnectionState state) {
        Connection created = new Connection(state);
        state.put(created);
        connections.add(created);
        state.onClose(() -> {
            connections.remove(created);
            created.session.ifPresent(LeaderSession::onClosed);
            failEarlyRequests(created, Errors.NETWORK_EXCEPTION);
        });
        return created;
    }

    private void admit(Connection connection, Follower follower) {
        connection.admitting = false;
        Errors rejection = admissionError(follower, membership.image());
        if (rejection != Errors.NONE) {
            failEarlyRequests(connection, rejection);
        } else if (!connection.state.closed()) {
            LeaderSession session = new LeaderSession(
                    follower, shards, () -> membership.image().version(), connection.state.eventLoop(), readers);
            connection.session = Optional.of(session);
            for (RequestContext early = connection.early.poll(); early != null; early = connection.early.poll()) {
                session.onRequest(early, runtime.nowNs());
            }
        }
    }

    private void failEarlyRequests(Connection connection, Errors error) {
        for (RequestContext early = connection.early.poll(); early != null; early = connection.early.poll()) {
            Follower follower = ((ReplicaFetchRequest) early.body()).follower();
            early.reply(ReplicaFetchResponse.failed(
                    error,
                    "broker " + brokerId + " does not serve " + follower,
                    membership.image().version()));
        }
    }

    private void snapshot(RequestContext context) {
        ReplicaSnapshotRequest request = (ReplicaSnapshotRequest) context.body();
        whenKnown(context, request.follower(), 0, () -> {
            ClusterImage image = membership.image();
            Errors rejection = admissionError(request.follower(), image);
            Optional<ShardImage> shard = image.shard(request.shardId());
            if (rejection != Errors.NONE) {
                context.reply(ReplicaSnapshotResponse.failed(rejection, "unknown follower"));
            } else if (shard.isEmpty()
                    || shard.get().leader() != brokerId
                    || shard.get().leaderEpoch() != request.leaderEpoch()) {
                context.reply(ReplicaSnapshotResponse.failed(
                        Errors.NOT_LEADER_OR_FOLLOWER, "the shard has a different leader or leader epoch"));
            } else {
                snapshots.open(context, shard.get());
            }
        });
    }

    private void highWatermarks(RequestContext context) {
        HighWatermarksRequest request = (HighWatermarksRequest) context.body();
        if (!request.clusterId().equals(membership.image().clusterId())) {
            context.reply(HighWatermarksResponse.failed(Errors.INCONSISTENT_CLUSTER_ID));
        } else if (request.partitions().size() > HighWatermarksRequest.MAX_PARTITIONS) {
            context.reply(HighWatermarksResponse.failed(Errors.INVALID_REQUEST));
        } else {
            var unused = highWatermarks
                    .fetch(brokerId, request.partitions())
                    .whenComplete((found, failure) -> context.reply(
                            failure == null
                                    ? HighWatermarksResponse.of(found)
                                    : HighWatermarksResponse.failed(Errors.UNKNOWN_SERVER_ERROR)));
        }
    }

    /**
     * Runs the action on the connection's event loop: immediately if the follower is known or has no newer metadata,
     * and otherwise once this broker's metadata has caught up or the wait times out.
     */
    private void whenKnown(RequestContext context, Follower follower, long version, Runnable action) {
        membership.onVersionSeen(version);
        if (admissionError(follower, membership.image()) == Errors.NONE
                || membership.image().version() >= version) {
            action.run();
            return;
        }
        var unused = runtime.orTimeout(membership.awaitVersion(version), IMAGE_WAIT_MS)
                .whenComplete(
                        (done, failure) -> context.connection().eventLoop().execute(action));
    }

    private Errors admissionError(Follower follower, ClusterImage image) {
        if (!follower.clusterId().equals(image.clusterId())) {
            return Errors.INCONSISTENT_CLUSTER_ID;
        }
        if (follower.leaderId() != brokerId) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        boolean known = image.broker(follower.brokerId())
                .map(BrokerImage::epoch)
                .filter(epoch -> epoch == follower.brokerEpoch())
                .isPresent();
        return known ? Errors.NONE : Errors.STALE_BROKER_EPOCH;
    }
}
