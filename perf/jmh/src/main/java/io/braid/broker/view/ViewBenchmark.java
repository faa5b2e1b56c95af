package io.braid.broker.view;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMarks;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.jmh.BenchmarkBatches;
import io.braid.jmh.TemporaryLog;
import io.braid.log.LogDirectoryException;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures 1 MB responses of about 5,000 records from a view of 100,000 topics. The 100-byte records were written
 * individually in random topic order.
 */
@State(Scope.Thread)
public class ViewBenchmark {
    private static final int TOPICS = 100_000;
    private static final int RECORDS = 3 * TOPICS;
    private static final int RESPONSE_BYTES = 1 << 20;

    private TemporaryLog temporary;
    private ViewReader reader;
    private SharedLogSnapshot whole;
    private long offset;

    @Setup(Level.Trial)
    public void open() throws IOException, LogDirectoryException {
        temporary = new TemporaryLog();
        Placements placement = Placements.of(new Placement(0, 0, 0, 1, 1));
        Random random = new Random(1);
        List<MetadataRecord> records = new ArrayList<>();
        Uuid[] ids = new Uuid[TOPICS];
        for (int i = 0; i < TOPICS; i++) {
            ids[i] = new Uuid(random.nextLong(), random.nextLong());
            records.add(new MetadataRecord.TopicCreated(
                    new TopicImage(ids[i], "devices." + i, 1, false, placement, Configs.EMPTY)));
        }
        ClusterImage image = ClusterImage.EMPTY.apply(1, records);
        ByteBuffer batch = BenchmarkBatches.idempotent(1, 100);
        for (int i = 0; i < RECORDS; i++) {
            Uuid to = ids[random.nextInt(TOPICS)];
            temporary.append(to.getMostSignificantBits(), to.getLeastSignificantBits(), 0, batch);
        }
        TopicImage view = new TopicImage(
                Uuid.randomUuid(), "all", 1, false, placement, Configs.of(Map.of(TopicImage.VIEW_OF, "devices.")));
        reader = new ViewReader(NodeRuntime.SYSTEM, null, () -> image, new TopicNames(), new ViewImage(view), false);
        whole = new SharedLogSnapshot(
                0,
                temporary.log().entries(),
                temporary.log().epochs().copy(),
                true,
                LogStarts.ZERO,
                new ViewMarks(0),
                new ErasureIndex());
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        temporary.close();
    }

    /** Reads the next response, wrapping around at the end. */
    @Benchmark
    public long answer() throws IOException {
        FetchedRecords records =
                reader.read(whole, offset, RESPONSE_BYTES, whole.endOffset(), PooledByteBufAllocator.DEFAULT);
        offset = reader.isUnfinished() ? endOf(records) : 0;
        records.release();
        return offset;
    }

    private static long endOf(FetchedRecords records) {
        ByteBuffer batches =
                ((FetchedRecords.Bytes) records.parts().get(0)).buffer().nioBuffer();
        long end = 0;
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
            end = BatchHeader.lastOffset(batches, at) + 1;
        }
        return end;
    }
}
