package io.braid.log.erase;

import io.braid.log.read.PartitionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The data that one {@link ErasurePass} erases, for removing it from the key index. Used by one thread; may block. */
public final class ErasedData {
    private final Object pass;
    private final ErasedRecords records;
    private final ErasurePolicy policy;
    private final TableReader table;
    private final PartitionViews views;
    private final long asOfLsn;

    /**
     * @param pass an object that identifies the pass
     * @param asOfLsn the end of the log that the table and the views show
     */
    public ErasedData(
            Object pass,
            ErasedRecords records,
            ErasurePolicy policy,
            TableReader table,
            PartitionViews views,
            long asOfLsn) {
        this.pass = pass;
        this.records = records;
        this.policy = policy;
        this.table = table;
        this.views = views;
        this.asOfLsn = asOfLsn;
    }

    public Object pass() {
        return pass;
    }

    public ErasedRecords records() {
        return records;
    }

    /** Returns whether neither the metadata nor the pass's view of the log has a topic. */
    public boolean erasesTopic(Uuid topic) throws IOException {
        return !policy.hasTopic(topic) && !ErasedTopics.wasWritten(table, topic);
    }

    /** Returns the records that are left in a partition, unless the pass's view of the log lacks it. */
    public Optional<PartitionView> remaining(Uuid topic, int storedAs) throws IOException {
        return Optional.ofNullable(
                        table.find(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), storedAs))
                .map(views::of);
    }

    /** Returns the end of the log that {@link #remaining} depends on, which may be uncommitted. */
    public long asOfLsn() {
        return asOfLsn;
    }

    /** See {@link ErasurePolicy#dependsOnHeaders}. */
    public boolean dependsOnHeaders(Uuid topic) {
        return policy.dependsOnHeaders(topic);
    }
}
