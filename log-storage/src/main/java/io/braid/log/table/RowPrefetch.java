package io.braid.log.table;

import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Reads rows on another thread, so that the shard thread does not wait for the disk. The shard thread calls
 * {@link #add} for the rows that it will need. If any are missing, another thread calls {@link #read}, and then the
 * shard thread calls {@link #install} and uses the rows before the log's next maintenance, which may evict them.
 */
public final class RowPrefetch {
    /** Passed instead of a producer id to request only the partition. */
    public static final long NO_PRODUCER = -1;

    /** More rows than this are worth waking a reader thread. */
    private static final int MAX_INLINE_ROWS = 128;

    private final LogTables tables;
    private final RowLoader loader;
    private final List<Wanted> wanted = new ArrayList<>();
    private final List<Uuid> topics = new ArrayList<>();
    private StoredState stored;

    private static final class Wanted {
        private final StateKey key;
        private final boolean partitionIsCached;
        private final long producerId;
        private boolean read;
        private PartitionState partition;
        private ProducerState producer;

        Wanted(StateKey key, boolean partitionIsCached, long producerId) {
            this.key = key;
            this.partitionIsCached = partitionIsCached;
            this.producerId = producerId;
        }
    }

    RowPrefetch(LogTables tables, RowLoader loader) {
        this.tables = tables;
        this.loader = loader;
    }

    /** Requests a partition and one of its producers. Returns false if using them would not read a file anyway. */
    public boolean add(long idMsb, long idLsb, int partition, long producerId) {
        if (loader.runs().size() == 0 || partition < 0) {
            return false;
        }
        int row = tables.partitions.cached(idMsb, idLsb, partition);
        if (row >= 0) {
            tables.partitions.reference(row);
        }
        boolean reads = row < 0
                ? loader.mayRead(idMsb, idLsb, partition)
                : producerId >= 0 && tables.producers.mustLoad(row, producerId) && loader.mayRead(row, producerId);
        if (reads) {
            stored = stored == null ? loader.publish() : stored;
            wanted.add(new Wanted(
                    StateEntries.partitionKey(new StateKey(), idMsb, idLsb, partition), row >= 0, producerId));
        }
        return reads;
    }

    /**
     * Requests a topic's partitions up to the first one that has records. They are not cached, but a scan of the topic
     * then finds them in the page cache.
     */
    public void addUntilRecords(Uuid topic) {
        if (loader.runs().size() > 0) {
            stored = stored == null ? loader.publish() : stored;
            topics.add(topic);
        }
    }

    public boolean isEmpty() {
        return wanted.isEmpty() && topics.isEmpty();
    }

    /** Reads the rows. Any thread; blocks. After a failure, the shard thread reads them itself and handles it. */
    public void read() {
        if (isEmpty()) {
            return;
        }
        wanted.sort((one, other) -> one.key.compare(other.key));

        try (StateReader reader = stored.runs().lookups()) {
            readRows(reader);
            for (Uuid topic : topics) {
                readUntilRecords(reader, topic.getMostSignificantBits(), topic.getLeastSignificantBits());
            }
        } catch (IOException e) {
            // See above.
        }
    }

    /**
     * Reads and installs a few rows if they are all in the page cache, which leaves this request empty. Shard thread,
     * directly after {@link #add}; never waits for the disk.
     */
    public void tryLoad() {
        if (wanted.isEmpty() || wanted.size() > MAX_INLINE_ROWS || tables.isClosed()) {
            return;
        }
        try {
            readRows(loader.nonBlockingReader());
        } catch (IOException e) {
            return; // A reader thread reads the rest.
        }
        install();
        wanted.clear();
    }

    private void readRows(StateReader reader) throws IOException {
        StateKey key = new StateKey();
        for (Wanted one : wanted) {
            if (one.read) {
                continue;
            }
            one.partition = one.partitionIsCached ? null : stored.partition(reader, one.key);
            if (one.producerId >= 0) {
                int partition = StateEntries.partition(one.key);
                StateEntries.producerKey(key, one.key.part(0), one.key.part(1), partition, one.producerId);
                one.producer = stored.producer(reader, key);
            }
            one.read = true;
        }
    }

    private void readUntilRecords(StateReader reader, long idMsb, long idLsb) throws IOException {
        StateSource source = reader.scan(StateEntries.partitionKey(new StateKey(), idMsb, idLsb, 0));
        while (source.next() && StateEntries.isOfTopic(source.key(), idMsb, idLsb)) {
            if (source.value() != null && !StateEntries.isProducer(source.key())) {
                PartitionState state = StateEntries.readPartition(source.key(), source.value(), stored.compacted());
                if (state.logStartOffset() < state.nextOffset()) {
                    return;
                }
            }
        }
    }

    /**
     * Adds the rows to the tables. Rows that may have changed in the meantime are skipped; the shard thread then loads
     * them itself, from files that were just read or written.
     */
    @SuppressWarnings("ReferenceEquality") // An equal object may follow changes that cancel each other.
    public void install() {
        if (wanted.isEmpty() || tables.isClosed() || stored != loader.publish()) {
            return;
        }
        for (Wanted one : wanted) {
            int row = tables.partitions.cached(one.key.part(0), one.key.part(1), StateEntries.partition(one.key));
            // Compaction may have removed aborted transactions since they were read.
            if (row < 0 && one.partition != null && one.partition.aborted().isEmpty()) {
                row = loader.cache(one.partition);
                tables.partitions.reference(row);
            }
            if (row >= 0 && one.read && one.producerId >= 0 && tables.producers.mustLoad(row, one.producerId)) {
                loader.cache(row, one.producerId, one.producer);
            }
        }
    }
}
