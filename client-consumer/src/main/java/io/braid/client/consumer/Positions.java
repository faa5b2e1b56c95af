package io.braid.client.consumer;

import io.braid.client.consumer.AssignedPartition.Stage;
import io.braid.protocol.scan.NamedPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;

/**
 * Tracks the consumed and fetch positions of partitions, including which positions are unknown or uncommitted. The
 * fetch position is at or ahead of the consumed position. A partition is unsettled while it needs a lookup and none is
 * in flight; {@link LookupResponseHandler} applies the results. Guarded by the {@link Fetcher}'s lock.
 */
final class Positions {
    /** The offsets at which a reset started rows, until {@link StartCommits} has stored them. */
    final Map<NamedPartition, Long> heldStarts = new LinkedHashMap<>();

    private final FetchSettings settings;
    private final AssignedTopics assigned;
    private final ReceivedChunks received;
    private final FetchSessions sessions;
    private final ReadFailures failures;
    private final Set<AssignedPartition> unsettled = new LinkedHashSet<>();
    private final Set<AssignedPartition> uncommitted = new LinkedHashSet<>();
    private final Set<AssignedPartition> seeking = new HashSet<>(); // the target of their seek is being looked up
    private boolean lost; // a partition with an uncommitted position was removed

    Positions(
            FetchSettings settings,
            AssignedTopics assigned,
            ReceivedChunks received,
            FetchSessions sessions,
            ReadFailures failures) {
        this.settings = settings;
        this.assigned = assigned;
        this.received = received;
        this.sessions = sessions;
        this.failures = failures;
    }

    // ---- assignment

    /** Initializes a newly assigned partition. */
    void begin(AssignedPartition partition, long nowNs) {
        if (settings.fromCommitted()) {
            unsettle(partition);
        } else {
            beginWithoutOffset(partition, nowNs);
        }
    }

    /** Positions a partition that has no committed offset where its scan started it, or else by the reset policy. */
    void beginWithoutOffset(AssignedPartition partition, long nowNs) {
        long start = partition.scanned == null ? AssignedPartition.NO_OFFSET : partition.scanned.startOf(partition.key);
        if (start > 0) {
            set(partition, start, AssignedPartition.NO_EPOCH);
            sessions.place(partition, nowNs);
        } else {
            beginAt(partition, start == 0 ? OffsetReset.earliest() : settings.reset(), nowNs);
        }
    }

    /** Takes a partition out of its scan, if it is attached. The caller must then call {@link FetchSessions#place}. */
    void detach(AssignedPartition partition) {
        if (partition.attached) {
            partition.attached = false;
            partition.scanned.attachedRows--;
            partition.scanned.onDetached(partition);
            partition.highWatermark = AssignedPartition.NO_OFFSET;
            partition.lastStableOffset = AssignedPartition.NO_OFFSET;
            if (partition.fetchEpoch < partition.leaderEpoch) {
                validate(partition);
            }
        }
    }

    /** Stops all reads and lookups for a partition that is no longer assigned. */
    void end(AssignedPartition partition, long nowNs) {
        drop(partition);
        partition.stage = Stage.FAILED; // for any thread that still references it
        partition.paused = true;
        heldStarts.remove(named(partition));
        unsettled.remove(partition);
        lost |= uncommitted.remove(partition) && !partition.onlyReset;
        sessions.place(partition, nowNs);
    }

    /** Stops fetching the partition until the application seeks. Previously fetched records can still be read. */
    void fail(AssignedPartition partition, RuntimeException reason, long nowNs) {
        partition.stage = Stage.FAILED;
        partition.lookupInFlight = false;
        unsettled.remove(partition);
        failures.put(partition, reason);
        sessions.place(partition, nowNs);
    }

    // ---- repositioning

    /** Sets the position, discarding fetched data and any failure. */
    void seek(AssignedPartition partition, long offset, int leaderEpoch, long nowNs) {
        move(partition, offset, leaderEpoch);
        onSought(partition);
        sessions.place(partition, nowNs);
    }

    private void onSought(AssignedPartition partition) {
        if (partition.scanned == null) {
            uncommitted.add(partition);
            partition.onlyReset = false;
        } else {
            partition.scanned.progress.reposition(partition.key, true);
            partition.scanned.progress.update(partition.key, partition.position, partition.positionEpoch);
        }
    }

    /** Seeks to a position that must be looked up, and includes the result in the next commit. */
    void seek(AssignedPartition partition, OffsetReset to, long nowNs) {
        beginAt(partition, to, nowNs);
        seeking.add(partition);
    }

    /** Returns whether the target of a seek in an existing topic is still unknown. */
    boolean isSeeking() {
        return seeking.stream().anyMatch(partition -> !partition.topic.vanished);
    }

    /** Schedules a lookup of the position according to a reset policy. */
    void beginAt(AssignedPartition partition, OffsetReset reset, long nowNs) {
        leave(partition);
        if (partition.scanned != null) {
            partition.scanned.progress.reposition(partition.key, reset.kind() == OffsetReset.Kind.LATEST);
        }
        if (reset.kind() == OffsetReset.Kind.NONE) {
            fail(partition, new NoOffsetForPartitionException(partition.name), nowNs);
            return;
        }
        partition.stage = Stage.NEEDS_OFFSET;
        partition.reset = reset;
        unsettle(partition);
        sessions.place(partition, nowNs);
    }

    /** Schedules a lookup of the position according to the configured reset policy. */
    void beginByReset(AssignedPartition partition, long nowNs) {
        beginAt(partition, settings.reset(), nowNs);
    }

    /** Restarts the partition as if newly assigned, from its committed offset or the reset policy. */
    void restart(AssignedPartition partition, long nowNs) {
        leave(partition);
        partition.stage = Stage.NEEDS_COMMITTED;
        uncommitted.remove(partition);
        begin(partition, nowNs);
        sessions.place(partition, nowNs);
    }

    /** Clears the partition's position. */
    private void leave(AssignedPartition partition) {
        drop(partition);
        partition.position = AssignedPartition.NO_OFFSET;
        partition.positionEpoch = AssignedPartition.NO_EPOCH;
        partition.fetchOffset = AssignedPartition.NO_OFFSET;
        partition.fetchEpoch = AssignedPartition.NO_EPOCH;
    }

    /**
     * Sets the position, discarding fetched data and any failure. The caller must then call
     * {@link FetchSessions#place}.
     */
    void move(AssignedPartition partition, long offset, int leaderEpoch) {
        drop(partition);
        set(partition, offset, leaderEpoch);
    }

    /**
     * Sets the position and schedules validation if it has an epoch. The caller must then call
     * {@link FetchSessions#place}.
     */
    void set(AssignedPartition partition, long offset, int leaderEpoch) {
        partition.position = offset;
        partition.positionEpoch = leaderEpoch;
        partition.fetchOffset = offset;
        partition.fetchEpoch = leaderEpoch;
        partition.stage = Stage.READY;
        validate(partition);
        if (partition.scanned != null) {
            partition.scanned.progress.update(partition.key, offset, leaderEpoch);
        }
    }

    /** Schedules a truncation check with the current leader. A position without an epoch is assumed to be valid. */
    void validate(AssignedPartition partition) {
        if (partition.attached || (partition.stage != Stage.READY && partition.stage != Stage.NEEDS_VALIDATION)) {
            return;
        }
        if (partition.fetchEpoch != AssignedPartition.NO_EPOCH) {
            partition.stage = Stage.NEEDS_VALIDATION;
            unsettle(partition);
        } else {
            partition.stage = Stage.READY;
            partition.lookupInFlight = false;
            unsettled.remove(partition);
        }
    }

    /** Like {@link #set}, but skips validation because the position came from the leader. */
    void setValid(AssignedPartition partition, long offset, int leaderEpoch) {
        set(partition, offset, AssignedPartition.NO_EPOCH);
        partition.positionEpoch = leaderEpoch;
        partition.fetchEpoch = leaderEpoch;
    }

    /** Like {@link #move}, but skips validation because the position came from the leader. */
    void moveToValid(AssignedPartition partition, long offset, int leaderEpoch) {
        drop(partition);
        setValid(partition, offset, leaderEpoch);
    }

    /** Includes a position that depends on the time in the next commit. Otherwise the next owner would skip records. */
    void onReset(AssignedPartition partition) {
        if (settings.fromCommitted()
                && !seeking.contains(partition)
                && partition.reset.kind() != OffsetReset.Kind.EARLIEST) {
            heldStarts.putIfAbsent(named(partition), partition.position);
        }
        if (seeking.remove(partition)) {
            onSought(partition);
        } else if (settings.fromCommitted()
                && partition.scanned == null
                && partition.reset.kind() != OffsetReset.Kind.EARLIEST
                && uncommitted.add(partition)) {
            partition.onlyReset = true;
        }
    }

    private static NamedPartition named(AssignedPartition partition) {
        return new NamedPartition(partition.topic.name, partition.topic.id, partition.partition);
    }

    /** Advances the consumed position. */
    void advance(AssignedPartition partition, long nextOffset, int leaderEpoch) {
        if (nextOffset > partition.position) {
            if (partition.scanned == null) {
                uncommitted.add(partition);
                partition.onlyReset = false;
            } else {
                partition.scanned.progress.advance(partition.key, partition.position, nextOffset, leaderEpoch);
            }
            partition.position = nextOffset;
            partition.positionEpoch = leaderEpoch;
        }
    }

    /**
     * Discards buffered chunks and refetches from the given offset. The caller must then call
     * {@link FetchSessions#place}.
     */
    void fetchAgain(AssignedPartition partition, long offset, int leaderEpoch) {
        dropChunks(partition);
        partition.fetchOffset = offset;
        partition.fetchEpoch = leaderEpoch;
        if (partition.stage == Stage.NEEDS_VALIDATION) {
            validate(partition);
        }
    }

    private void drop(AssignedPartition partition) {
        partition.generation++;
        seeking.remove(partition);
        partition.lookupInFlight = false;
        partition.failures = 0;
        failures.forget(partition);
        partition.delayed = false;
        dropChunks(partition);
    }

    private void dropChunks(AssignedPartition partition) {
        detach(partition);
        FetchSessions.leave(partition);
        received.drop(partition);
    }

    // ---- lookups

    /** Schedules a lookup for the partition's stage, superseding any that is in flight. */
    void unsettle(AssignedPartition partition) {
        partition.lookupInFlight = false;
        unsettled.add(partition);
    }

    /**
     * Returns the partitions in this stage that can be looked up now, and marks their lookups as in flight. The caller
     * must report each result to {@link LookupResponseHandler}.
     */
    List<AssignedPartition> takeUnsettled(Stage stage) {
        List<AssignedPartition> taken = new ArrayList<>();
        for (AssignedPartition partition : unsettled) {
            boolean reachable = stage == Stage.NEEDS_COMMITTED || partition.leader != AssignedPartition.NO_BROKER;
            if (partition.stage == stage && !partition.delayed && reachable) {
                partition.lookupInFlight = true;
                partition.lookups++;
                taken.add(partition);
            }
        }
        taken.forEach(unsettled::remove);
        return taken;
    }

    /** Returns whether any partition is waiting for its lookup to be sent. */
    boolean unsettled() {
        return !unsettled.isEmpty();
    }

    // ---- commits

    /**
     * Returns the partitions whose position has changed since this method last returned them.
     *
     * @param among the partitions to consider, or null for all
     */
    List<AssignedPartition> takeUncommitted(Collection<AssignedPartition> among) {
        List<AssignedPartition> taken = new ArrayList<>();
        for (AssignedPartition partition : among == null ? List.copyOf(uncommitted) : among) {
            if (uncommitted.remove(partition)) {
                taken.add(partition);
            }
        }
        return taken;
    }

    /** Records that a scanned partition with an uncommitted position was removed. */
    void onLost() {
        lost = true;
    }

    /** Returns whether a partition with an uncommitted position was removed since the last call. */
    boolean takeLost() {
        boolean taken = lost;
        lost = false;
        return taken;
    }

    /** Marks partitions as uncommitted again after a failed commit. */
    void uncommit(Collection<AssignedPartition> partitions) {
        for (AssignedPartition partition : partitions) {
            if (assigned.contains(partition)) {
                uncommitted.add(partition);
            }
        }
    }

    /** Returns the partition's lag in records, or -1 if it is unknown. */
    long lag(AssignedPartition partition) {
        long end = settings.readCommitted() ? partition.lastStableOffset : partition.highWatermark;
        return end < 0 || partition.position < 0 ? -1 : Math.max(0, end - partition.position);
    }

    /** Returns the maximum lag of any assigned partition. */
    long maxLag() {
        return assigned.find(assigned.set()).stream().mapToLong(this::lag).max().orElse(0);
    }
}
