package io.braid.broker.shard;

import io.braid.broker.shard.ShardCall.Delivery;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerContact;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.controller.ReplicaLog;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.SegmentRepair;
import io.braid.log.SharedLog;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.copy.SnapshotManifest;
import io.braid.log.damage.DamagedBatch;
import io.braid.log.damage.EntryRepair;
import io.braid.log.damage.LogDamage;
import io.braid.log.entry.EntryRun;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The replication interface of this broker's shards: leaders serve fetches, followers apply responses, and a log can be
 * replaced with a snapshot.
 *
 * <p>Thread-safe; all work runs on the thread of its shard, or on the calling thread in its place.
 */
public final class ShardReplication implements LeaderShards, FollowerShards, SnapshotTarget {
    private final NodeRuntime runtime;
    private final LogDirectories directories;
    private final OpenShards shards;
    private final AssignedShards assigned;

    ShardReplication(NodeRuntime runtime, LogDirectories directories, OpenShards shards, AssignedShards assigned) {
        this.runtime = runtime;
        this.directories = directories;
        this.shards = shards;
        this.assigned = assigned;
    }

    /**
     * Responds to a follower as soon as there are entries, an error or a divergence. Any thread.
     *
     * @param interest is notified of the commit LSN while the fetch waits, starting with the current one. A later
     *     fetch with the same interest replaces the waiting one, which then gets no response. If null, the response is
     *     immediate, even without entries
     * @param reads runs the read of the entries, which blocks if they are cold
     * @param response called at most once, on the shard thread or by {@code reads}; takes ownership of the entries
     *     and must not block
     */
    @Override
    public void serve(ReplicaFetch fetch, ReplicaInterest interest, Executor reads, Consumer<FetchResult> response) {
        Runnable unavailable = () -> response.accept(notLeader(fetch));
        if (!shards.submit(
                fetch, (host, nowMs) -> host.followers().add(fetch, interest, reads, response, nowMs), unavailable)) {
            unavailable.run();
        }
    }

    private FetchResult notLeader(ReplicaFetch fetch) {
        Optional<ShardAssignment> known = assigned.assignment(fetch.shardId());
        return new FetchResult(
                fetch.shardId(),
                Errors.NOT_LEADER_OR_FOLLOWER,
                known.map(ShardAssignment::leader).orElse(ShardImage.NO_LEADER),
                known.map(ShardAssignment::leaderEpoch).orElse(-1),
                0,
                0,
                0,
                Optional.empty(),
                EntryRun.empty(fetch.fetchLsn()),
                Optional.empty());
    }

    /**
     * Records the follower's position from its fetch, without responding. Any thread.
     *
     * @return false if the shard's queue is full or the shard is not on this broker
     */
    @Override
    public boolean acknowledge(ReplicaFetch fetch) {
        return shards.submit(fetch, (host, nowMs) -> host.followers().acknowledge(fetch, nowMs), () -> {});
    }

    /** Returns the state of the links from this broker's followers. Any thread. */
    public FollowerContact contact() {
        return shards.context().config().contact();
    }

    @Override
    public void onContact(int brokerId, int maxWaitMs) {
        contact().onRequest(brokerId, maxWaitMs, runtime.steadyMs());
    }

    /** Cancels the waiting fetch with this interest. A response already in progress is still delivered. Any thread. */
    @Override
    public void forget(int shardId, ReplicaInterest interest) {
        shards.submitControl(shardId, (host, nowMs) -> host.followers().forget(interest));
    }

    /** Describes the shard's log if it is usable and the ISR is empty. Any thread. */
    public CompletableFuture<Optional<ReplicaLog>> describeLog(int shardId) {
        return shards.query(
                shardId,
                host -> host.following()
                        .describeLog()
                        .map(log ->
                                assigned.lacksDirectoryOf(shardId, log.epochs().isEmpty())
                                        ? log.with(ReplicaLog.Loss.DIRECTORY, 0)
                                        : log));
    }

    /** Returns why a log is not a complete replica, or "". Shard thread. */
    String problem(ShardHost host) {
        boolean waits = assigned.assignment(host.shardId())
                .filter(shard -> shard.inSync().isEmpty())
                .isPresent();
        return waits && assigned.lacksDirectoryOf(host.shardId(), host.log().nextLsn() == 0)
                ? "the broker has started without the shard's log directory"
                : host.following().problem();
    }

    /** Returns the shards whose replicas keep committed entries that their leaders lack. Any thread. */
    public List<Integer> refusing() {
        return hosts().filter(host -> host.following().isRefusing())
                .map(ShardHost::shardId)
                .toList();
    }

    /** Returns the known corruption of each damaged log, sorted by shard id. Any thread. */
    public Map<Integer, LogDamage> damaged() {
        Map<Integer, LogDamage> damaged = new TreeMap<>();
        hosts().filter(host -> host.log().damage().isDamaged())
                .forEach(host -> damaged.put(host.shardId(), host.log().damage()));
        return damaged;
    }

    private Stream<ShardHost> hosts() {
        return shards.ids().stream().map(shards::find).filter(Objects::nonNull);
    }

    /** Returns whether the shard's log is open, and has no known damage or loss. Any thread. */
    public CompletableFuture<Boolean> isIntact(int shardId) {
        return shards.query(
                shardId,
                Delivery.QUEUED,
                false,
                host -> !host.awaitsWithdrawal() && host.following().problem().isEmpty());
    }

    /** Returns whether the deletion of a batch's records is committed. Any thread. */
    public CompletableFuture<Boolean> isDeleted(int shardId, DamagedBatch batch) {
        return shards.query(shardId, Delivery.QUEUED, false, host -> {
            ShardReplica replica = host.replica();
            Uuid topicId = batch.partition().topicId();
            if (host.offline()
                    || !replica.highWatermarksKnown()
                    || replica.isDying(topicId)
                    || host.log().damage().needsCopy()) {
                return false;
            }
            int row = replica.find(topicId, batch.partition().partition());
            return row < 0 || batch.lastOffset() < replica.logStartOffset(row);
        });
    }

    /** Reopens a log, so that its tables get the entries of a repaired gap. Returns false if it is in use. Any thread. */
    public CompletableFuture<Boolean> replay(int shardId, EntryRepair repair) {
        return shards.query(shardId, Delivery.QUEUED, false, host -> {
            boolean idle = !host.offline() && !host.awaitsWithdrawal() && host.leaderEpoch() < 0;
            if (!idle || !host.log().repairs().replayAfterClose(repair)) {
                return false;
            }
            host.retire();
            return true;
        });
    }

    /** Reopens a log with repaired segments, even if it leads. Returns false if it is offline, or must first leave the ISR. Any thread. */
    public CompletableFuture<Boolean> reopenWith(int shardId, SegmentRepair repair) {
        return shards.query(shardId, Delivery.QUEUED, false, host -> {
            if (host.offline() || host.awaitsWithdrawal()) { // A repair may remove the evidence of a lost tail.
                return false;
            }
            host.log().repairs().restoreAfterClose(repair);
            host.retire();
            return true;
        });
    }

    /** Reopens a log without the segments whose files are missing, if it has any. Returns whether it does. Any thread. */
    public CompletableFuture<Boolean> dropMissingFiles(int shardId) {
        return shards.query(shardId, Delivery.QUEUED, false, host -> {
            if (host.offline() || !host.log().repairs().dropMissingFilesAfterClose()) {
                return false;
            }
            host.retire();
            return true;
        });
    }

    /** Describes a log's damage with the names that users know. */
    public static String describe(LogDamage damage, ClusterImage image) {
        return damage.describe(key -> image.topic(key.topicId())
                .map(topic -> "topic " + topic.name() + " partition "
                        + topic.relocations().partitionOf(key.partition()))
                .orElse("a deleted topic"));
    }

    /** Returns the shard versions at which this broker's replicas were removed, if they wait for a verification. Any thread. */
    public Map<Integer, Integer> unverifiedRemovals() {
        return assigned.unverifiedRemovals();
    }

    /** Allows the deletion of a removed replica's log. Any thread. */
    public void onRemovalVerified(int shardId, int version) {
        assigned.onRemovalVerified(shardId, version);
    }

    /** Makes a replica leave the ISR and then copy the leader's log, or cancels that. Any thread. */
    public void wantCopy(int shardId, boolean wanted) {
        shards.submitControl(shardId, (host, nowMs) -> host.wantCopy(wanted, nowMs));
    }

    /** Reports this broker's fetch position for the shard. Any thread; the callback runs once, on the shard thread. */
    @Override
    public void position(int shardId, Consumer<FollowerPosition> position) {
        shards.call(
                shardId,
                FollowerPosition.failed(shardId, Errors.NOT_LEADER_OR_FOLLOWER),
                position,
                (host, respond, nowMs) -> respond.accept(host.following().position()));
    }

    /**
     * Applies a leader's response: truncates or appends, and records the commit LSN. Takes ownership of the entries.
     * Any thread, but the responses for one shard must be passed in order.
     *
     * @param position receives the next fetch position, even if the response was dropped; called once, on the shard
     *     thread
     */
    @Override
    public void apply(FetchResult response, Consumer<FollowerPosition> position) {
        if (!shards.submit(response.shardId(), (host, nowMs) -> host.apply(response, position, nowMs))) {
            response.entries().release();
            position.accept(FollowerPosition.failed(response.shardId(), Errors.NOT_LEADER_OR_FOLLOWER));
        }
    }

    /** Like {@link #apply} for a small response, which the calling thread applies itself if the shard thread is idle. */
    @Override
    public void applyInline(FetchResult response, Consumer<FollowerPosition> position) {
        ShardHost host = shards.find(response.shardId());
        if (host == null || !host.thread().writeHere(nowMs -> host.tryApplyInline(response, position, nowMs))) {
            apply(response, position);
        }
    }

    /**
     * The metadata may name a leader that is offline, or that refuses to lead because it has lost entries. A follower must not
     * replace its own log with that one.
     */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the inner future becomes the result
    public CompletableFuture<LogSnapshot> snapshot(int shardId, boolean forMove) {
        CompletableFuture<LogSnapshot> notLeader =
                failed(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the shard");
        return shards.query(
                        shardId,
                        Delivery.QUEUED,
                        notLeader,
                        host -> host.leaderEpoch() < 0 ? notLeader : snapshot(host.log(), forMove))
                .thenCompose(result -> result);
    }

    private static CompletableFuture<LogSnapshot> snapshot(SharedLog log, boolean forMove) {
        try {
            Optional<LogSnapshot> snapshot = forMove ? log.snapshotForMove() : Optional.of(log.snapshot());
            return snapshot.map(log.keyIndex()::addTo)
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(
                            () -> failed(Errors.OFFSET_NOT_AVAILABLE, "the leader is verifying the shard's archive"));
        } catch (RuntimeException e) {
            return failed(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
        }
    }

    private static CompletableFuture<LogSnapshot> failed(Errors error, String message) {
        return CompletableFuture.failedFuture(error.exception(message));
    }

    @Override
    public boolean mayReplace(int shardId) {
        return shards.query(
                        shardId,
                        Delivery.QUEUED,
                        false,
                        host -> host.log().archive().mayReplace())
                .join();
    }

    @Override
    public boolean isEmpty(int shardId) throws IOException {
        return !directories.hasFiles(shardId);
    }

    /**
     * Starts or resumes copying another replica's log. The shard's current log stays in use until
     * {@link #finishInstall}. Blocks.
     */
    @Override
    public SnapshotInstall beginInstall(int shardId, SnapshotManifest manifest) throws IOException {
        if (shards.query(
                        shardId, Delivery.CONTROL, false, host -> host.replica().mustKeep(manifest.endLsn()))
                .join()) {
            throw new IOException("the log of shard " + shardId + " has committed entries that the copy lacks");
        }
        return directories.install(shardId, manifest);
    }

    /**
     * Replaces the shard's log with a completed copy and opens it. The shard appears absent during the call, and
     * afterward has the role from the latest image. Blocks, and must not be called on a shard thread.
     *
     * @param leaderEpoch the epoch of the leader that sent the copy
     * @param wanted returns false if the log may have received entries since the copy was requested
     * @throws IOException if the copy is outdated, or could not be installed or opened; the old log is used again if possible
     */
    @Override
    public void finishInstall(int shardId, SnapshotInstall install, int leaderEpoch, BooleanSupplier wanted)
            throws IOException {
        assigned.replaceLog(shardId, install, leaderEpoch, wanted);
    }
}
