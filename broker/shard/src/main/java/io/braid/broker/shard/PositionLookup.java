package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.table.PartitionState;
import io.braid.log.table.StoredPartitions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * One query for the positions of mirrored partitions. The shard thread reads the cached partitions, and a reader thread
 * then reads the others from the runs, as for {@code ColdPartitions}. Used by one thread at a time.
 */
final class PositionLookup extends ShardComponent<ShardHost> {
    private final List<MirrorShardAccess.Partition> partitions;
    private final Consumer<MirrorShardAccess.Result<CopyPosition>> response;
    private final CopyPosition[] positions;
    /** The indexes of the partitions that only the runs hold. */
    private final List<Integer> cold = new ArrayList<>();

    PositionLookup(
            ShardHost host,
            List<MirrorShardAccess.Partition> partitions,
            Consumer<MirrorShardAccess.Result<CopyPosition>> response) {
        super(host);
        this.partitions = partitions;
        this.response = response;
        this.positions = new CopyPosition[partitions.size()];
    }

    void start(int leaderEpoch, long nowMs) {
        if (!host.copies().leads(leaderEpoch, nowMs, response)) {
            return;
        }

        for (int i = 0; i < positions.length; i++) {
            MirrorShardAccess.Partition one = partitions.get(i);
            int row = cachedRow(one.topicId(), one.partition());
            if (row < 0 && mayBeStored(one.topicId(), one.partition())) {
                cold.add(i);
            } else {
                positions[i] = host.copies().position(row);
            }
        }
        if (cold.isEmpty()) {
            host.copies().respond(Arrays.asList(positions), response);
            return;
        }
        try {
            StoredPartitions stored = log.openStored();
            host.copies().respond(Arrays.asList(positions), committed -> {
                if (committed.error() == Errors.NONE) {
                    host.rowReads().execute(() -> response.accept(readCold(stored) ? committed : unreadable()));
                } else {
                    stored.close();
                    response.accept(committed);
                }
            });
        } catch (SegmentDeletedException e) {
            response.accept(unreadable());
        }
    }

    private boolean readCold(StoredPartitions stored) {
        try (stored) {
            for (int i : cold) {
                Uuid id = partitions.get(i).topicId();
                PartitionState state = stored.find(
                        id.getMostSignificantBits(),
                        id.getLeastSignificantBits(),
                        partitions.get(i).partition());
                positions[i] = state == null
                        ? CopyPosition.EMPTY
                        : new CopyPosition(
                                state.logStartOffset(), state.nextOffset(), 0, state.nextOffset(), state.copy());
            }
            return true;
        } catch (IOException | RuntimeException e) {
            return false; // A corrupt run takes the shard offline.
        }
    }

    private static MirrorShardAccess.Result<CopyPosition> unreadable() {
        return MirrorShardAccess.Result.failed(Errors.KAFKA_STORAGE_ERROR);
    }
}
