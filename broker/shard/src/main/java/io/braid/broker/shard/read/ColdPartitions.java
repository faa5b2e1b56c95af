package io.braid.broker.shard.read;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.PartitionViews;
import io.braid.log.table.PartitionState;
import io.braid.log.table.StoredPartitions;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of one request and one shard whose rows were not cached. A reader thread completes their snapshots
 * from the runs, without returning to the shard: a partition with an uncommitted entry or an open transaction is always
 * cached, so the runs have all the state of the others. The rows stay out of the cache, so that a scan of idle
 * partitions neither exceeds the memory budget nor displaces the rows that producers need.
 *
 * <p>The shard thread adds partitions, and then another thread must call {@link #load} or {@link #discard}.
 */
public final class ColdPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(ColdPartitions.class);

    /** A partition, and the state of its shard when the snapshot was requested. */
    private record Lookup(
            long idMsb,
            long idLsb,
            int partition,
            boolean anyCopy,
            StoredPartitions stored,
            PartitionViews views,
            int leaderEpoch,
            boolean highWatermarksKnown,
            boolean settled,
            boolean leads,
            Consumer<PartitionSnapshot> receiver) {

        PartitionSnapshot read() throws IOException {
            PartitionState state = stored.find(idMsb, idLsb, partition);
            if (state == null) {
                return PartitionSnapshot.empty(leaderEpoch, settled, leads);
            }
            if (!anyCopy && state.copy().movedAway()) {
                return PartitionSnapshot.MOVED_AWAY;
            }
            long highWatermark = highWatermarksKnown ? state.nextOffset() : state.logStartOffset();
            return new PartitionSnapshot(
                    Errors.NONE,
                    leaderEpoch,
                    state.logStartOffset(),
                    highWatermark,
                    highWatermark,
                    state.aborted(),
                    settled,
                    leads,
                    Optional.of(views.of(state)));
        }
    }

    /** The order of the runs. */
    private static final Comparator<Lookup> KEY_ORDER = (one, other) -> {
        int order = Long.compareUnsigned(one.idMsb(), other.idMsb());
        order = order != 0 ? order : Long.compareUnsigned(one.idLsb(), other.idLsb());
        return order != 0 ? order : Integer.compare(one.partition(), other.partition());
    };

    private final List<Lookup> lookups = new ArrayList<>();
    private final List<StoredPartitions> opened = new ArrayList<>();

    void add(
            SharedLog log,
            ShardReplica replica,
            Uuid topicId,
            int partition,
            boolean anyCopy,
            Consumer<PartitionSnapshot> receiver) {
        if (opened.isEmpty() || !log.isCurrent(opened.get(opened.size() - 1))) {
            try {
                opened.add(log.openStored());
            } catch (SegmentDeletedException e) {
                receiver.accept(PartitionSnapshot.failed(Errors.NOT_LEADER_OR_FOLLOWER, -1)); // the log is closed
                return;
            }
        }
        lookups.add(new Lookup(
                topicId.getMostSignificantBits(),
                topicId.getLeastSignificantBits(),
                partition,
                anyCopy,
                opened.get(opened.size() - 1),
                log.views(),
                replica.leaderEpoch(),
                replica.highWatermarksKnown(),
                replica.settled(),
                replica.leads(),
                receiver));
    }

    public boolean isEmpty() {
        return lookups.isEmpty();
    }

    /** Passes each partition's snapshot, which may be an error, to its receiver. Blocks. */
    public void load() {
        lookups.sort(KEY_ORDER);
        boolean logged = false;
        try {
            for (Lookup lookup : lookups) {
                PartitionSnapshot snapshot;
                try {
                    snapshot = lookup.read();
                } catch (SegmentDeletedException | ClosedChannelException e) {
                    snapshot = PartitionSnapshot.failed(Errors.NOT_LEADER_OR_FOLLOWER, -1); // the client retries
                } catch (IOException | RuntimeException e) {
                    if (!logged) {
                        LOG.error("event=partition_state_unreadable", e);
                        logged = true;
                    }
                    snapshot = PartitionSnapshot.failed(Errors.KAFKA_STORAGE_ERROR, lookup.leaderEpoch());
                }
                lookup.receiver().accept(snapshot);
            }
        } finally {
            discard();
        }
    }

    /** Releases the runs. The remaining receivers get no snapshot. */
    public void discard() {
        opened.forEach(StoredPartitions::close);
        opened.clear();
        lookups.clear();
    }
}
