package io.braid.log.table;

import io.braid.log.state.StateBudget;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Loads rows from the runs into the tables when a lookup misses them. Owned by the shard thread, which avoids waiting
 * here by running a {@link RowPrefetch} first. A failed read is thrown as an {@link UncheckedIOException}.
 */
final class RowLoader {
    private final LogTables tables;
    private final StateBudget budget;
    private final StateKey key = new StateKey();

    /** The last partition that was not found; an append looks up a new partition several times. */
    private final StateKey absent = new StateKey();

    /** The generation in which each topic was deleted, until a run records the deletion. */
    private final Map<Uuid, Integer> deletedTopics = new HashMap<>();

    private StoredState stored = new StoredState(StateRuns.NONE, deletedTopics.keySet(), CompactedEnds.NONE);

    /** A copy of {@link #stored} for other threads, or null if it is outdated. */
    private StoredState published;

    private StateReader reader;
    private StateReader nonBlockingReader;
    private int loaded;
    private boolean failed;

    RowLoader(LogTables tables, StateBudget budget) {
        this.tables = tables;
        this.budget = budget;
    }

    StateRuns runs() {
        return stored.runs();
    }

    /** Returns whether a read has failed, which may have left an entry partly applied. */
    boolean hasFailed() {
        return failed;
    }

    /** Switches to runs that hold all changes up to a generation. */
    void use(StateRuns runs, int generation) {
        closeReader();
        deletedTopics.values().removeIf(deletedIn -> deletedIn <= generation);
        stored = new StoredState(runs, deletedTopics.keySet(), stored.compacted());
        onChanged();
    }

    void use(CompactedEnds compacted) {
        stored = new StoredState(stored.runs(), deletedTopics.keySet(), compacted);
        onChanged();
    }

    void closeReader() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
        if (nonBlockingReader != null) {
            nonBlockingReader.close();
            nonBlockingReader = null;
        }
    }

    private void onChanged() {
        published = null;
        StateEntries.topicKey(absent, 0, 0);
    }

    /** Returns the stored state for other threads. The same object is returned until the state changes. */
    StoredState publish() {
        if (published == null) {
            published = new StoredState(stored.runs(), Set.copyOf(deletedTopics.keySet()), stored.compacted());
        }
        return published;
    }

    /** Records the generation of a topic's deletion, or with null, that there is none. Returns the previous value. */
    Integer deletedIn(Uuid topic, Integer generation) {
        onChanged();
        return generation == null ? deletedTopics.remove(topic) : deletedTopics.put(topic, generation);
    }

    int deletedTopics() {
        return deletedTopics.size();
    }

    /** Returns the number of rows loaded since the last call. */
    int takeLoaded() {
        int count = loaded;
        loaded = 0;
        return count;
    }

    private StateReader reader() throws IOException {
        if (reader == null) {
            reader = stored.runs().lookups();
        }
        return reader;
    }

    StateReader nonBlockingReader() throws IOException {
        if (nonBlockingReader == null) {
            nonBlockingReader = stored.runs().nonBlockingLookups();
        }
        return nonBlockingReader;
    }

    private UncheckedIOException fail(IOException cause) {
        failed = true;
        return new UncheckedIOException(cause);
    }

    /** Loads a partition and returns its row, or -1 if it is not stored. */
    int partition(long idMsb, long idLsb, int partition) {
        if (runs().size() == 0
                || partition < 0
                || StateEntries.partitionKey(key, idMsb, idLsb, partition).compare(absent) == 0) {
            return -1;
        }
        try {
            PartitionState state = stored.partition(reader(), key);
            if (state == null) {
                absent.set(key);
                return -1;
            }
            return cache(state);
        } catch (IOException e) {
            throw fail(e);
        }
    }

    int cache(PartitionState state) {
        int row = tables.partitions.cache(state);
        tables.transactions.cache(row, state.aborted());
        onLoaded();
        return row;
    }

    private void onLoaded() {
        loaded++;
        budget.onLoaded();
    }

    /** Loads a producer and returns its row, which records the producer as absent if it is not stored. */
    int producer(int partitionRow, long producerId) {
        try {
            return cache(partitionRow, producerId, stored.producer(reader(), producerKey(partitionRow, producerId)));
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** @param state null if the producer is not stored */
    int cache(int partitionRow, long producerId, ProducerState state) {
        if (state != null) {
            onLoaded();
        }
        return tables.producers.cache(partitionRow, producerId, state);
    }

    private StateKey producerKey(int row, long producerId) {
        PartitionTable partitions = tables.partitions;
        return StateEntries.producerKey(
                key, partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row), producerId);
    }

    /** Returns whether loading a partition that is not cached may read a file. */
    boolean mayRead(long idMsb, long idLsb, int partition) {
        return runs().mayContain(StateEntries.partitionKey(key, idMsb, idLsb, partition));
    }

    /** Returns whether loading a producer that is not cached may read a file. */
    boolean mayRead(int partitionRow, long producerId) {
        return runs().mayContain(producerKey(partitionRow, producerId));
    }

    /** Visits a topic's stored partitions that are not cached, and returns the number of entries that it passed. */
    long forEachUncached(long idMsb, long idLsb, PartitionState.Visitor visitor) {
        long entries = 0;
        try {
            StateSource source = stored.scanTopic(reader(), StateEntries.partitionKey(key, idMsb, idLsb, 0))
                    .orElse(null);
            while (source != null && source.next() && StateEntries.isOfTopic(source.key(), idMsb, idLsb)) {
                entries++;
                StateKey found = source.key();
                if (!StateEntries.isProducer(found)
                        && tables.partitions.cached(idMsb, idLsb, StateEntries.partition(found)) < 0
                        && !visitor.visit(StateEntries.readPartition(found, source.value(), stored.compacted()))) {
                    break;
                }
            }
            return entries;
        } catch (IOException e) {
            throw fail(e);
        }
    }
}
