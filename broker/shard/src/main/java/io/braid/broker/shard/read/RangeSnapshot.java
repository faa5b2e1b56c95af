package io.braid.broker.shard.read;

import io.braid.log.read.PartitionViews;
import io.braid.log.read.TopicRanges;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.scan.RangeSet;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state of ranges of partitions on a settled leader, at one moment. Immutable and usable from any thread.
 *
 * @param pending the partitions with an uncommitted entry or transaction marker, whose visible offsets the tables lack
 */
public record RangeSnapshot(
        TopicRanges selected,
        int leaderEpoch,
        TableSnapshot tables,
        PartitionViews views,
        Map<Integer, PartitionSnapshot> pending) {
    /** Receives partitions. */
    public interface Visitor {
        void visit(int storedAs, PartitionSnapshot snapshot) throws IOException;
    }

    /** Visits the partitions that have ever had data, in order, without caching their rows. Blocks. */
    public void forEach(Visitor visitor) throws IOException {
        Uuid id = selected.topicId();
        RangeSet partitions = selected.partitions();
        try (TableReader reader = tables.reader()) {
            reader.forEachIn(
                    id.getMostSignificantBits(),
                    id.getLeastSignificantBits(),
                    partitions.first(),
                    partitions.end(),
                    state -> {
                        if (partitions.contains(state.partition())) {
                            visitor.visit(state.partition(), snapshot(state));
                        }
                        return true;
                    });
        }
    }

    private PartitionSnapshot snapshot(PartitionState state) {
        PartitionSnapshot known = pending.get(state.partition());
        return known != null
                ? known
                : new PartitionSnapshot(
                        Errors.NONE,
                        leaderEpoch,
                        state.logStartOffset(),
                        state.nextOffset(),
                        Math.max(state.logStartOffset(), state.firstOpenOffset()),
                        state.aborted(),
                        true,
                        true,
                        Optional.of(views.of(state)));
    }
}
