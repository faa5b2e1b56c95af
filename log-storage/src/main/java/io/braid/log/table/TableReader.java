package io.braid.log.table;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateSource;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;

/**
 * Reads a {@link TableSnapshot}, and keeps its runs open until it is closed. Lookups by ascending key cost about as
 * much as a scan. A visitor may look up partitions and producers. Used by one thread at a time; blocks.
 */
public final class TableReader implements AutoCloseable {
    private final TableSnapshot tables;
    private final StoredState stored;
    private final StateReader lookups;
    private final StateKey key = new StateKey();

    /** Null until it is needed. */
    private StateReader scattered;

    TableReader(TableSnapshot tables) throws SegmentDeletedException {
        this.tables = tables;
        this.stored = tables.stored();
        this.lookups = stored.runs().reader();
    }

    /** Returns the state of a partition, or null if it has none. */
    public PartitionState find(long idMsb, long idLsb, int partition) throws IOException {
        PartitionState cached = tables.findCached(idMsb, idLsb, partition);
        return cached != null
                ? cached
                : stored.partition(lookups, StateEntries.partitionKey(key, idMsb, idLsb, partition));
    }

    /** Visits all partitions, ordered by topic id (unsigned) and partition. Reads all runs. */
    public void forEach(PartitionState.Visitor visitor) throws IOException {
        forEach(new StateKey(), row -> true, visitor);
    }

    /** Like {@link #forEach(PartitionState.Visitor)}, starting at a partition, which need not exist. */
    public void forEachFrom(long idMsb, long idLsb, int partition, PartitionState.Visitor visitor) throws IOException {
        forEach(StateEntries.partitionKey(new StateKey(), idMsb, idLsb, partition), row -> true, visitor);
    }

    /** Visits a topic's partitions from {@code from} to {@code to}, exclusive, in order. */
    public void forEachIn(long idMsb, long idLsb, int from, int to, PartitionState.Visitor visitor) throws IOException {
        PartitionTableSnapshot cached = tables.cached();
        forEach(
                StateEntries.partitionKey(new StateKey(), idMsb, idLsb, from),
                row -> cached.partition(row) >= from && cached.partition(row) < to && cached.topicIdMsb(row) == idMsb,
                state -> state.idMsb() == idMsb
                        && state.idLsb() == idLsb
                        && state.partition() < to
                        && visitor.visit(state));
    }

    private void forEach(StateKey from, IntPredicate rows, PartitionState.Visitor visitor) throws IOException {
        try (StateReader reader = stored.runs().reader()) {
            StateSource source = reader.scan(new UnflushedEntries(tables, tables.cached()::newestSegment, rows), from);
            while (source.next()) {
                StateKey found = source.key();
                if (!StateEntries.isProducer(found) && StateEntries.partition(found) >= 0 && found.compare(from) >= 0) {
                    PartitionState cached =
                            tables.findCached(found.part(0), found.part(1), StateEntries.partition(found));
                    if (!visitor.visit(
                            cached != null
                                    ? cached
                                    : StateEntries.readPartition(found, source.value(), stored.compacted()))) {
                        return;
                    }
                }
            }
        }
    }

    /** Visits each topic that has cached partitions. All other topics are in the runs. */
    public void forEachCachedTopic(Consumer<Uuid> visitor) {
        PartitionTableSnapshot cached = tables.cached();
        cached.forEach(row -> {
            if (cached.isFirstOfTopic(row)) {
                visitor.accept(new Uuid(cached.topicIdMsb(row), cached.topicIdLsb(row)));
            }
        });
    }

    /**
     * Visits up to {@code limit} topics of the runs, in unsigned order of their ids. Reads a few blocks per topic, however
     * large it is.
     *
     * @return the id from which to continue, or empty at the end
     */
    public Optional<Uuid> forEachStoredTopic(Uuid from, int limit, Consumer<Uuid> visitor) throws IOException {
        try (StateReader reader = stored.runs().reader()) {
            int left = limit;
            StateSource source =
                    reader.scan(key.set(from.getMostSignificantBits(), from.getLeastSignificantBits(), 0, 0));
            while (source.next()) {
                long idMsb = source.key().part(0);
                long idLsb = source.key().part(1);
                if (source.value() != null) {
                    if (left-- == 0) {
                        return Optional.of(new Uuid(idMsb, idLsb));
                    }
                    if (!stored.isDeleted(idMsb, idLsb)) {
                        visitor.accept(new Uuid(idMsb, idLsb));
                    }
                    source = reader.scan(key.set(idMsb, idLsb, -1, -1));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns a producer that has not expired. Efficient for ids in any order. */
    public Optional<ProducerState> producer(long idMsb, long idLsb, int partition, long producerId) throws IOException {
        int row = tables.cached().find(idMsb, idLsb, partition);
        int cached = row < 0 ? -1 : tables.producers().find(tables.cached(), row, producerId);
        ProducerState state = cached < 0 ? null : tables.producers().state(cached);
        if (cached < 0 && (row < 0 || !tables.cached().hasAllProducers(row))) {
            scattered = scattered == null ? stored.runs().lookups() : scattered;
            state = stored.producer(scattered, StateEntries.producerKey(key, idMsb, idLsb, partition, producerId));
        }
        return Optional.ofNullable(state)
                .filter(found -> found.timestampMs() >= tables.producers().expiredBeforeMs());
    }

    /** Visits a partition's producers that have not expired, by ascending id. The visitor must not use this reader. */
    public void forEachProducer(long idMsb, long idLsb, int partition, ProducerState.Visitor visitor)
            throws IOException {
        int row = tables.cached().find(idMsb, idLsb, partition);
        IntArrayList cached = new IntArrayList();
        if (row >= 0) {
            tables.producers().forEach(tables.cached(), row, cached::addInt);
        }
        int next = 0;
        StateEntries.producerKey(key, idMsb, idLsb, partition, 0);
        StateSource source = row >= 0 && tables.cached().hasAllProducers(row)
                ? null
                : stored.scanTopic(lookups, key).orElse(null);
        while (source != null && source.next() && source.key().shared(key) >= 3) {
            long producerId = StateEntries.producerId(source.key());
            boolean isCached = false;
            while (next < cached.size() && tables.producers().producerId(cached.getInt(next)) <= producerId) {
                isCached = tables.producers().producerId(cached.getInt(next)) == producerId;
                visit(tables.producers().state(cached.getInt(next++)), visitor);
            }
            if (!isCached && source.value() != null) {
                visit(StateEntries.readProducer(source.key(), source.value()), visitor);
            }
        }
        while (next < cached.size()) {
            visit(tables.producers().state(cached.getInt(next++)), visitor);
        }
    }

    private void visit(ProducerState producer, ProducerState.Visitor visitor) throws IOException {
        if (producer.timestampMs() >= tables.producers().expiredBeforeMs()) {
            visitor.visit(producer);
        }
    }

    /** Reads all runs and verifies their checksums. */
    public void verify() throws IOException {
        stored.runs().verify();
    }

    @Override
    public void close() {
        lookups.close();
        if (scattered != null) {
            scattered.close();
        }
    }
}
