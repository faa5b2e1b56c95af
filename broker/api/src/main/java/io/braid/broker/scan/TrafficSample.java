package io.braid.broker.scan;

import io.braid.broker.handler.TrafficListener;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reports the batches of one shard in a few calls. The total is exact, and each part is attributed to the partition of
 * its last batch, which is enough to find the busiest partitions. Used by one thread, once.
 */
final class TrafficSample implements ScannedBatches.Visitor {
    private static final int SAMPLES = 16;

    private final TrafficListener traffic;
    private final Uuid topicId;
    private final ScanFetchResponse.Shard shard;
    private int visitedBytes;
    private int unreportedBytes;

    private TrafficSample(TrafficListener traffic, Uuid topicId, ScanFetchResponse.Shard shard) {
        this.traffic = traffic;
        this.topicId = topicId;
        this.shard = shard;
    }

    static void report(TrafficListener traffic, Uuid topicId, ScanFetchResponse.Shard shard) {
        if (shard.error() != Errors.NONE) {
            traffic.rejected(ApiKeys.FETCH, shard.error());
        } else if (shard.batches().sizeInBytes() > 0) {
            shard.batches().forEach(new TrafficSample(traffic, topicId, shard));
        }
    }

    @Override
    public void visit(int partition, ScannedBatches.Kind kind, long firstOffset, ByteBuffer batch) {
        int totalBytes = shard.batches().sizeInBytes();
        visitedBytes += ScannedBatches.PREFIX_BYTES + batch.remaining();
        unreportedBytes += batch.remaining();
        List<NamedPartition> names = shard.batches().names().partitions();
        if (!names.isEmpty()) { // The totals of topics and prefixes must be exact.
            NamedPartition name = names.get(partition);
            traffic.fetched(name.topicId(), name.partition(), shard.next().shard(), batch.remaining());
        } else if (unreportedBytes >= totalBytes / SAMPLES || visitedBytes == totalBytes) {
            traffic.fetched(topicId, partition, shard.next().shard(), unreportedBytes);
            unreportedBytes = 0;
        }
    }
}
