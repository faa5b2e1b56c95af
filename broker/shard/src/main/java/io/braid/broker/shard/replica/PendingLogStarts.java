package io.braid.broker.shard.replica;

import io.braid.log.table.PartitionState;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.TableSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.agrona.collections.Long2LongHashMap;

/** The uncommitted changes (moves) of log start offsets, which readers do not see yet. Owned by the shard thread. */
final class PendingLogStarts {
    private record Move(long lsn, long idMsb, long idLsb, int partition, long from, long to) {}

    private static final long NONE = Long.MIN_VALUE;

    private final ArrayDeque<Move> moves = new ArrayDeque<>();
    private final Long2LongHashMap visible = new Long2LongHashMap(NONE);
    private long takenBelow;

    /**
     * Creates an empty set.
     *
     * @param lsn moves below this LSN are considered committed
     */
    PendingLogStarts(long lsn) {
        takenBelow = lsn;
    }

    /** Records a move that is in the log or about to be applied; {@code from} is the previous log start offset. */
    void add(long lsn, PartitionTable partitions, int row, long from, long to) {
        if (to > from) {
            moves.add(new Move(
                    lsn, partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row), from, to));
            if (visible.get(row) == NONE) {
                visible.put(row, from);
            }
        }
    }

    /** Returns the log start offset that readers see. */
    long visible(int row, long logStart) {
        if (visible.isEmpty()) {
            return logStart;
        }
        long known = visible.get(row);
        return known == NONE ? logStart : known;
    }

    void commit(long commitLsn, PartitionTable partitions, CommitListener listener) {
        while (!moves.isEmpty() && moves.peek().lsn() < commitLsn) {
            Move move = moves.poll();
            takenBelow = move.lsn() + 1;
            int row = partitions.find(move.idMsb(), move.idLsb(), move.partition());
            if (row >= 0 && move.to() >= partitions.logStartOffset(row)) {
                visible.remove(row);
            } else if (row >= 0) {
                visible.put(row, move.to());
            }
            if (row >= 0) {
                listener.onLogStart(row);
            }
        }
    }

    /** Returns the LSN after the last move that readers see. Only entries below it can have deleted records. */
    long takenBelow() {
        return takenBelow;
    }

    /** Returns the visible log start offsets of all partitions. */
    LogStarts all(TableSnapshot tables) {
        Map<LogStarts.Key, Long> uncommitted = new HashMap<>();
        visible.forEachLong((row, start) -> {
            PartitionState state = tables.stateOf((int) row);
            uncommitted.put(new LogStarts.Key(state.idMsb(), state.idLsb(), state.partition()), start);
        });
        return new LogStarts(tables, uncommitted);
    }

    void forEachRow(IntConsumer action) {
        visible.forEachLong((row, offset) -> action.accept((int) row));
    }

    boolean holds(int row) {
        return visible.containsKey(row);
    }

    void removeRow(int row) {
        visible.remove(row);
    }

    /** Rebuilds the state after a truncation, which may renumber the rows. */
    void onTruncated(long lsn, PartitionTable partitions) {
        List<Move> kept = new ArrayList<>(moves);
        moves.clear();
        visible.clear();
        for (Move move : kept) {
            int row = partitions.find(move.idMsb(), move.idLsb(), move.partition());
            if (move.lsn() < lsn && row >= 0) {
                add(move.lsn(), partitions, row, move.from(), move.to());
            }
        }
    }
}
