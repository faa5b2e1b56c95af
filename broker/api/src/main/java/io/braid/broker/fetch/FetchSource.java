package io.braid.broker.fetch;

import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.view.ViewReader;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The source of one fetched partition's records and offsets: {@link StoredPartitionSource} for an ordinary topic, or {@link
 * ViewSource} for a view.
 *
 * <p>A source may keep a position between fetches. One thread at a time uses it, in the order in which {@link FetchRound}
 * passes the partition between the event loop, the shard thread and a reader thread.
 */
interface FetchSource {
    /** Returns the source for a topic, reusing {@code previous} if it still reads that topic at that isolation level. */
    static FetchSource of(TopicImage topic, FetchParams params, FetchSource previous, FetchService service) {
        if (!topic.isView()) {
            return StoredPartitionSource.INSTANCE;
        }
        return previous instanceof ViewSource view && view.reader().reads(topic, params.committed())
                ? previous
                : new ViewSource(new ViewReader(
                                service.metadata().runtime(),
                                service.shards(),
                                service::image,
                                service.names(),
                                new ViewImage(topic),
                                params.committed())
                        .reportingTo(service.skipped(), params.consumer()));
    }

    /** Returns whether the broker may redirect the client to a follower in its rack (KIP-392). */
    boolean supportsFollowerReads();

    /** Returns whether {@link #snapshot} is cheap enough to run on an event loop while the shard thread is idle. */
    boolean hasCheapSnapshot();

    /**
     * Passes the partition's current offsets and readable records to a receiver, now or when {@code cold} is loaded.
     * The caller has exclusive access to the shard.
     *
     * @param followerRead whether the client named its rack, so that a follower may serve it
     * @param interest notified of later changes; null for none
     */
    void snapshot(
            ShardSnapshots shard,
            FetchPartition p,
            boolean followerRead,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver);

    /** Positions the source at the fetch offset and returns the error for that offset, or {@code NONE}. */
    Errors seek(PartitionSnapshot snapshot, long fetchOffset);

    /** Returns the exclusive end of the records that the client may read. Called only if there is data; may block. */
    long endOffset(FetchPartition p) throws IOException;

    /** Returns the log start offset to report to the client. */
    long logStartOffset(FetchPartition p);

    /** Returns the high watermark to report to the client. */
    long highWatermark(FetchPartition p);

    /** Returns the last stable offset to report to the client. */
    long lastStableOffset(FetchPartition p);

    /** Returns whether the last read stopped before it had scanned all available entries. */
    boolean hasUnscannedEntries();

    /** Returns whether the shard has entries after the fetch offset that this source may filter out. */
    boolean hasEntriesToFilter(FetchPartition p);

    /** Returns a batch without records that advances the client past the skipped entries, or no batch at all. */
    FetchedRecords progressBatch(ByteBufAllocator allocator);
}
