package io.braid.broker.shard;

import io.braid.broker.shard.directory.HeldShards;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.directory.LogDirectoryOfflineException;
import io.braid.broker.shard.directory.MissedErasures;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.controller.ElectionHistory;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the metadata image to this broker's shards: opens logs, assigns roles to hosts, drops shards that have moved
 * away, and replaces logs with snapshots.
 *
 * <p>One thread at a time applies images, while another thread may replace a log. Any thread may call the query
 * methods.
 */
final class AssignedShards {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedShards.class);

    private final int brokerId;
    private final LogDirectories directories;
    private final OpenShards shards;
    private final Supplier<FollowListener> following;
    private final OfflineShards offline;
    private final HeldShards held;
    private final MissedErasures missedErasures;
    private final Object opening = new Object(); // Held while a log is replaced, or opened for an image.
    /** The leader epoch in which each shard accepts writes; absent if it does not. */
    private final Map<Integer, Integer> leading = new ConcurrentHashMap<>();
    /** The latest assignments of the shards that involve this broker. */
    private final Map<Integer, ShardAssignment> assignments = new ConcurrentHashMap<>();

    /** The shards whose logs a rebuild owns. Changed only under {@link #opening}. */
    private final Set<Integer> suspended = ConcurrentHashMap.newKeySet();

    /** The suspended shards that could not read the object store, and whose retries have not started. */
    private final Queue<Integer> deferred = new ConcurrentLinkedQueue<>();

    /** The logs of shards that have moved away, until a remaining replica and their archives are verified. Changed only under {@link #opening}. */
    private final Map<Integer, Removal> removals = new ConcurrentHashMap<>();

    private record Removal(ShardImage shard, AtomicBoolean replaced, AtomicBoolean due) {}

    /** An image that is at least as new as {@link #assignments}, or null before the first. */
    private volatile ClusterImage latest;

    AssignedShards(
            int brokerId,
            LogDirectories directories,
            OpenShards shards,
            Supplier<FollowListener> following,
            OfflineShards offline) {
        this.brokerId = brokerId;
        this.directories = directories;
        this.shards = shards;
        this.following = following;
        this.offline = offline;
        this.held = new HeldShards(brokerId, directories);
        this.missedErasures = new MissedErasures(brokerId, directories);
    }

    MissedErasures missedErasures() {
        return missedErasures;
    }

    /** Returns the shard's assignment, or empty if this broker is neither its leader nor a replica. Any thread. */
    Optional<ShardAssignment> assignment(int shardId) {
        return Optional.ofNullable(assignments.get(shardId));
    }

    /** Returns whether this broker accepts writes for the shard in that leader epoch. Any thread. */
    boolean acceptsWrites(int shardId, int leaderEpoch) {
        Integer epoch = leading.get(shardId);
        return epoch != null && epoch == leaderEpoch;
    }

    /** Stops accepting writes because the broker is shutting down. */
    void stopWrites() {
        leading.clear();
    }

    /** Applies a new metadata image. Calls must not overlap, and may block while a log is opened. */
    void apply(ClusterImage image) {
        ClusterImage previous = latest;
        latest = image;
        missedErasures.apply(image.erasures());
        for (ShardImage shard : image.shards()) {
            boolean mine = isMine(shard);
            if (!mine && removals.containsKey(shard.id())) {
                continue;
            }
            if (mine || assignments.containsKey(shard.id()) || mayHoldLastCopies(shards.find(shard.id()))) {
                ShardAssignment now = ShardAssignment.of(image, shard);
                ShardAssignment before = assignments.put(shard.id(), now);
                if (before == null || !before.sameAs(now)) {
                    assign(image, before, now);
                }
            }
            if (!mine && (assignments.containsKey(shard.id()) || shards.contains(shard.id()))) {
                drop(
                        shard,
                        previous != null
                                && previous.shard(shard.id())
                                        .filter(this::isReplacedByMove)
                                        .isPresent());
            }
        }
        Stream.concat(assignments.keySet().stream(), shards.ids().stream())
                .filter(image::wasRemoved)
                .distinct()
                .toList()
                .forEach(id -> remove(image, id));
        held.apply(image);
    }

    /** Returns whether the shard may have been in sync in a log directory that this broker has started without. Any thread. */
    boolean lacksDirectoryOf(int shardId, boolean isEmpty) {
        ClusterImage image = latest;
        ShardImage shard = image == null ? null : image.shard(shardId).orElse(null);
        if (shard == null) {
            return false;
        }
        if (shard.lastKnownLeader() != brokerId) {
            return !held.contains(shardId) && !shard.adding().contains(brokerId);
        }
        // The mount point may hold an outdated log from an earlier start without the disk.
        return (isEmpty && !held.contains(shardId))
                || ElectionHistory.awaitsOtherDirectory(image, shard, directories.homeId(shardId));
    }

    private static boolean mayHoldLastCopies(ShardHost host) {
        return host != null && host.log().archive().mayHoldLastCopies();
    }

    /** Returns whether a move has just verified a copy of this broker's log, or was canceled before that log caught up. */
    private boolean isReplacedByMove(ShardImage before) {
        return before.isr().contains(brokerId)
                ? !before.adding().isEmpty() && !before.adding().contains(brokerId)
                : before.adding().contains(brokerId);
    }

    private boolean isMine(ShardImage shard) {
        return shard.replicas().contains(brokerId) || shard.leader() == brokerId;
    }

    /** Treats a removed shard as one that has moved away and has no replicas left. */
    private void remove(ClusterImage image, int id) {
        ShardAssignment before = assignments.get(id);
        ShardImage removed = removed(id, before);
        if (before != null) {
            assign(image, before, ShardAssignment.of(image, removed));
        }
        drop(removed, true);
    }

    private static ShardImage removed(int id, ShardAssignment before) {
        return new ShardImage(
                id,
                List.of(),
                List.of(),
                ShardImage.NO_LEADER,
                before == null ? 0 : before.leaderEpoch() + 1,
                before == null ? 0 : before.version() + 1,
                ShardImage.NO_LEADER);
    }

    /** Deletes the local data of a shard that has moved away, possibly while this broker was down. */
    private void drop(ShardImage shard, boolean replaced) {
        int id = shard.id();
        synchronized (opening) {
            assignments.remove(id);
            leading.remove(id);
            offline.remove(id);
            if (suspended.contains(id)) {
                return; // The rebuild calls dropIfMoved.
            }
            release(shard, replaced);
        }
    }

    /**
     * Deletes a log once a remaining replica is known to be intact, and the store is known to have its archived records. The log
     * also stays until an image names a leader.
     *
     * @param replaced whether the remaining replicas need no verification
     */
    private void release(ShardImage shard, boolean replaced) {
        if (lacksLeader(shard)) {
            return;
        }
        ShardHost host = shards.find(shard.id());
        if (shard.replicas().isEmpty() || host == null || (replaced && !mayHoldLastCopies(host))) {
            deleteLog(shard);
            return;
        }
        removals.put(shard.id(), new Removal(shard, new AtomicBoolean(), new AtomicBoolean()));
        if (replaced) {
            onRemovalVerified(shard.id(), shard.version());
        } else {
            LOG.info("event=shard_kept shard={} replicas={} version={}", shard.id(), shard.replicas(), shard.version());
        }
    }

    /** Returns the version at which each log was removed that waits for the verification of a remaining replica. Any thread. */
    Map<Integer, Integer> unverifiedRemovals() {
        Map<Integer, Integer> versions = new TreeMap<>();
        removals.forEach((id, removal) -> {
            if (!removal.replaced().get()) {
                versions.put(id, removal.shard().version());
            }
        });
        return versions;
    }

    /** Continues a removal, unless it was canceled. Any thread. */
    void onRemovalVerified(int shardId, int version) {
        Removal removal = removals.get(shardId);
        if (removal == null
                || removal.shard().version() != version
                || removal.replaced().getAndSet(true)) {
            return;
        }
        ShardHost host = shards.find(shardId);
        if (mayHoldLastCopies(host)) {
            host.submit(nowMs -> {
                if (removal.equals(removals.get(shardId))) {
                    host.log().archive().onRemoved(() -> removal.due().set(true));
                }
            });
        } else {
            removal.due().set(true);
        }
    }

    private static boolean lacksLeader(ShardImage shard) {
        return !shard.replicas().isEmpty() && shard.leader() == ShardImage.NO_LEADER;
    }

    /** Deletes the released logs whose archives are verified. A failed log stays until a rebuild or a restart has reopened it. */
    void deleteReleased(Executor background) {
        removals.forEach((id, removal) -> {
            if (removal.due().getAndSet(false)) {
                background.execute(() -> {
                    synchronized (opening) {
                        if (removals.remove(id, removal)) {
                            deleteLog(removal.shard());
                        }
                    }
                });
            }
        });
    }

    private void deleteLog(ShardImage shard) {
        int id = shard.id();
        removals.remove(id);
        try {
            shards.retire(id);
            directories.drop(id);
            missedErasures.onGone(id);
            LOG.info("event=shard_dropped shard={} replicas={} version={}", id, shard.replicas(), shard.version());
        } catch (IOException | RuntimeException e) {
            // The remaining files are unused, and the next start retries the deletion.
            LOG.warn("event=shard_drop_failed shard={}", id, e);
        }
    }

    private void assign(ClusterImage image, ShardAssignment before, ShardAssignment now) {
        held.invalidate();
        int id = now.shardId();
        boolean leads = now.leader() == brokerId;
        if (!leads || !Integer.valueOf(now.leaderEpoch()).equals(leading.get(id))) {
            leading.remove(id);
        }
        ShardHost host;
        try {
            synchronized (opening) {
                if (suspended.contains(id)) {
                    offline.onImage(now);
                    notifyFollowing(before, now);
                    return;
                }
                removals.remove(id);
                host = openOrDefer(id);
            }
        } catch (StoreException e) {
            notifyFollowing(before, now);
            return;
        } catch (LogDirectoryOfflineException e) {
            if (before == null) {
                LOG.error("event=shard_offline shard={} reason=\"{}\"", id, e.getMessage());
            }
            offline.onImage(now);
            return;
        } catch (IOException e) {
            LOG.error("event=shard_open_failed shard={}", id, e);
            assignments.remove(id); // The next image retries.
            return;
        }
        host.submit(nowMs -> {
            int epochBefore = host.leaderEpoch();
            assignHost(host, now, nowMs);
            if (host.leaderEpoch() != epochBefore) {
                // The metadata image that contains the election shows every earlier topic deletion, and every topic
                // with data from earlier epochs. This must run before the first append of the new epoch, whose topic
                // may be newer than the image.
                host.sweep().start(image);
            }
        });
        notifyFollowing(before, now);
    }

    /**
     * Notifies the replication layer if an assignment changes the leader that this broker follows.
     *
     * @param before the previous assignment, or null if the shard did not involve this broker
     */
    private void notifyFollowing(ShardAssignment before, ShardAssignment now) {
        boolean followed = before != null && before.followedBy(brokerId);
        if (now.followedBy(brokerId)) {
            boolean inSync = now.inSync().contains(brokerId);
            boolean same = followed
                    && before.leader() == now.leader()
                    && before.leaderEpoch() == now.leaderEpoch()
                    && before.inSync().contains(brokerId) == inSync;
            if (!same) {
                following.get().follow(now.shardId(), now.leader(), now.leaderEpoch(), inSync);
            }
        } else if (followed) {
            following.get().unfollow(now.shardId());
        }
    }

    /** Runs on the shard thread. */
    private void assignHost(ShardHost host, ShardAssignment now, long nowMs) {
        host.log().archive().onAssigned();
        host.following().missedErasure(missedErasures.contains(host.shardId()));
        host.assign(now, nowMs);
        if (host.leaderEpoch() == now.leaderEpoch()) {
            leading.put(host.shardId(), now.leaderEpoch());
        }
    }

    /**
     * Lets the caller close and open a host's log until {@link #resume}. Returns false if the host has been replaced or
     * is already suspended.
     */
    boolean suspend(ShardHost host) {
        synchronized (opening) {
            if (!host.equals(shards.find(host.shardId())) || !suspended.add(host.shardId())) {
                return false;
            }
            leading.remove(host.shardId());
            removals.remove(host.shardId());
            return true;
        }
    }

    /** Suspends a shard whose recovery could not read the object store, and withdraws it from the ISR. */
    void defer(int shardId, StoreException cause) {
        LOG.error(
                "event=shard_offline shard={} reason=\"recovery continues in the background: {}\"",
                shardId,
                cause.getMessage());
        synchronized (opening) {
            if (suspended.add(shardId)) {
                assignment(shardId).ifPresent(offline::onImage);
                deferred.add(shardId);
            }
        }
    }

    /** Passes each newly deferred shard to the caller, which owns its log until {@link #resume}. */
    void takeDeferred(IntConsumer owner) {
        for (Integer id = deferred.poll(); id != null; id = deferred.poll()) {
            owner.accept(id);
        }
    }

    int suspendedCount() {
        return suspended.size();
    }

    /** Returns the shard if it has moved away or was removed. */
    private Optional<ShardImage> moved(int shardId) {
        ClusterImage image = latest;
        if (image == null || assignments.containsKey(shardId)) {
            return Optional.empty();
        }
        return image.wasRemoved(shardId)
                ? Optional.of(removed(shardId, null))
                : image.shard(shardId).filter(shard -> !isMine(shard));
    }

    /**
     * Drops a suspended shard and returns true if it has moved away or was removed. An archived log that has moved must be
     * reopened instead, because only an open log can verify the store. Only the log's owner may call this.
     *
     * @param previous the suspended host, or empty if the shard was deferred, which only happens to an archived log
     */
    boolean dropIfMoved(int shardId, Optional<ShardHost> previous) {
        synchronized (opening) {
            boolean archived = previous.map(AssignedShards::mayHoldLastCopies).orElse(true);
            Optional<ShardImage> moved =
                    moved(shardId).filter(shard -> shard.replicas().isEmpty() || !(archived || lacksLeader(shard)));
            if (moved.isPresent()) {
                suspended.remove(shardId);
                deleteLog(moved.get());
            }
            return moved.isPresent();
        }
    }

    /**
     * Gives the new host of a suspended shard its role from the latest image.
     *
     * @param previous the suspended host, or empty if the shard was deferred
     */
    void resume(ShardHost host, Optional<ShardHost> previous) {
        synchronized (opening) {
            suspended.remove(host.shardId());
            offline.remove(host.shardId());
            moved(host.shardId()).ifPresent(shard -> releaseReopened(host, shard));
            ShardAssignment now = assignments.get(host.shardId());
            ClusterImage image = latest;
            if (now != null) {
                host.submit(nowMs -> {
                    host.following().missedErasure(missedErasures.contains(host.shardId()));
                    // Within an epoch, the log may hold topics that are newer than the image.
                    if (!host.assignAfter(previous, now, nowMs)) {
                        host.sweep().start(image);
                    }
                    if (host.leaderEpoch() == now.leaderEpoch()) {
                        leading.put(host.shardId(), now.leaderEpoch());
                    }
                });
            }
        }
    }

    /** A host does no work on its archive until it has an assignment. */
    private void releaseReopened(ShardHost host, ShardImage shard) {
        ShardAssignment assignment = ShardAssignment.of(latest, shard);
        host.submit(nowMs -> host.assign(assignment, nowMs));
        release(shard, false);
    }

    /** See {@link ShardReplication#finishInstall}. */
    void replaceLog(int shardId, SnapshotInstall install, int leaderEpoch, BooleanSupplier wanted) throws IOException {
        synchronized (opening) {
            ShardAssignment current = assignments.get(shardId);
            if (current == null || current.replica(brokerId).isEmpty()) {
                throw new IOException("shard " + shardId + " is no longer assigned to this broker");
            }
            if (suspended.contains(shardId)) {
                throw new IOException("shard " + shardId + " is rebuilding its state");
            }
            requireCurrentCopy(shardId, current.leaderEpoch() == leaderEpoch && wanted.getAsBoolean());
            leading.remove(shardId);
            shards.retire(shardId);
            try {
                requireCurrentCopy(shardId, wanted.getAsBoolean()); // The log could acknowledge entries until now.
                install.finish();
                missedErasures.onGone(shardId);
            } finally {
                ShardHost opened = openOrDefer(shardId);
                ShardAssignment assignment = assignments.get(shardId);
                if (assignment != null) {
                    opened.submit(nowMs -> assignHost(opened, assignment, nowMs));
                }
            }
        }
    }

    private static void requireCurrentCopy(int shardId, boolean isCurrent) throws IOException {
        if (!isCurrent) {
            throw new IOException("shard " + shardId + " has continued without this copy");
        }
    }

    private ShardHost openOrDefer(int shardId) throws IOException {
        try {
            return shards.open(shardId);
        } catch (StoreException e) {
            defer(shardId, e);
            throw e;
        }
    }
}
