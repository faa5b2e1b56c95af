package io.braid.log.table;

import io.braid.log.rows.RowSort;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateSource;
import io.braid.log.state.StateValue;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;

/** The changes in a snapshot that its runs lack, as entries in key order. Used once, by one thread. */
final class UnflushedEntries implements StateSource {
    private final TableSnapshot tables;
    private final PartitionTableSnapshot partitions;
    private final IntUnaryOperator newestSegment;
    private final int[] rows;
    private final Uuid[] deletedTopics;
    private final IntArrayList producers = new IntArrayList();
    private final IntConsumer addProducer = this::addProducer;
    private final StateKey key = new StateKey();
    private final StateKey deletion = new StateKey();
    private final StateValue value = new StateValue();
    private int nextRow;
    private int nextDeletion;
    private int nextProducer;
    private int row;

    /** @param newestSegment returns the newest segment to store for a row */
    UnflushedEntries(TableSnapshot tables, IntUnaryOperator newestSegment) {
        this(tables, newestSegment, row -> true);
    }

    /** Includes only some of the cached rows, which saves sorting the others. */
    UnflushedEntries(TableSnapshot tables, IntUnaryOperator newestSegment, IntPredicate included) {
        this.tables = tables;
        this.partitions = tables.cached();
        this.newestSegment = newestSegment;
        IntArrayList found = new IntArrayList();
        partitions.forEach(one -> {
            if (included.test(one)
                    && tables.generations().isUnflushed(partitions.generation(one), partitions.newestSegment(one))) {
                found.addInt(one);
            }
        });
        this.rows = found.toIntArray();
        RowSort.sort(rows, partitions::compare);
        this.deletedTopics = tables.stored().deletedTopics().toArray(Uuid[]::new);
        Arrays.sort(
                deletedTopics,
                Comparator.comparingLong((Uuid id) -> id.getMostSignificantBits() + Long.MIN_VALUE)
                        .thenComparingLong(id -> id.getLeastSignificantBits() + Long.MIN_VALUE));
    }

    /** Returns the number of changed partitions and deleted topics. */
    int size() {
        return rows.length + deletedTopics.length;
    }

    private void addProducer(int producer) {
        if (tables.generations().isUnflushed(tables.producers().generation(producer))) {
            producers.addInt(producer);
        }
    }

    @Override
    public boolean next() {
        if (nextProducer < producers.size()) {
            long producerId = tables.producers().producerId(producers.getInt(nextProducer++));
            StateEntries.producerKey(key, key.part(0), key.part(1), partitions.partition(row), producerId);
            return true;
        }
        boolean hasRow = nextRow < rows.length;
        if (hasRow) {
            row = rows[nextRow];
            StateEntries.partitionKey(
                    key, partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row));
        }
        if (nextDeletion < deletedTopics.length) {
            Uuid topic = deletedTopics[nextDeletion];
            StateEntries.topicKey(deletion, topic.getMostSignificantBits(), topic.getLeastSignificantBits());
            if (!hasRow || deletion.compare(key) < 0) {
                nextDeletion++;
                key.set(deletion);
                row = -1;
                return true;
            }
        }
        if (hasRow) {
            nextRow++;
            nextProducer = 0;
            producers.clear();
            tables.producers().forEach(partitions, row, addProducer);
        }
        return hasRow;
    }

    @Override
    public StateKey key() {
        return key;
    }

    @Override
    public StateValue value() {
        if (row < 0) {
            return null;
        }
        return StateEntries.isProducer(key)
                ? StateEntries.write(value, tables.producers().state(producers.getInt(nextProducer - 1)))
                : StateEntries.write(value, tables.stateOf(row), newestSegment.applyAsInt(row));
    }
}
