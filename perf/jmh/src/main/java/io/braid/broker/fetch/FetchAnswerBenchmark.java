package io.braid.broker.fetch;

import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.jmh.BenchmarkBatches;
import io.braid.jmh.TemporaryLog;
import io.braid.log.LogDirectoryException;
import io.braid.log.table.AbortedRanges;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.MessageEncoder;
import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures a session fetch in which each ready partition has a 1 KB batch: collecting the partitions, taking the shard
 * snapshot, reading and encoding. Excludes thread handoffs.
 */
@State(Scope.Thread)
public class FetchAnswerBenchmark {
    private static final int PARTITIONS = 16;
    private static final int BATCHES = 32;
    private static final short VERSION = 17;
    private static final Uuid TOPIC = new Uuid(TemporaryLog.TOPIC_MSB, TemporaryLog.TOPIC_LSB);
    private static final TopicImage IMAGE =
            new TopicImage(TOPIC, "t", PARTITIONS, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);

    private final Api api = ApiCatalog.builder()
            .kafka(ApiKeys.FETCH)
            .build()
            .api(ApiKeys.FETCH.id)
            .orElseThrow();
    private final MessageEncoder encoder = new MessageEncoder();
    private final FetchBudget budget = new FetchBudget(1 << 30);
    private final FetchKey[] keys = new FetchKey[PARTITIONS];
    private TemporaryLog temporary;
    private FetchSession session;

    /** Whether the records are in memory. After the first seconds of a run, finding out requires a page cache query. */
    boolean hot;

    @Setup(Level.Iteration)
    public void open() throws IOException, LogDirectoryException {
        temporary = new TemporaryLog();
        ByteBuffer batch = BenchmarkBatches.idempotent(1, 1000);
        for (int i = 0; i < BATCHES * PARTITIONS; i++) {
            temporary.append(i % PARTITIONS, batch);
            BenchmarkBatches.advanceValidly(batch);
        }
        session = new FetchSession(1, true, Runnable::run);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            keys[partition] = new FetchKey(TOPIC, "", partition);
        }
    }

    @TearDown(Level.Iteration)
    public void close() throws IOException {
        temporary.close();
    }

    @Benchmark
    public long onePartition() {
        return respond(1);
    }

    /** One operation is the entire response. */
    @Benchmark
    public long sixteenPartitions() {
        return respond(PARTITIONS);
    }

    private long respond(int partitions) {
        for (int i = 0; i < partitions; i++) {
            session.addOrGet(keys[i]).update(BATCHES / 2, 1, -1, -1);
        }
        List<FetchPartition> ready = session.takeReady();
        for (FetchPartition p : ready) {
            p.locate(IMAGE, TOPIC);
            p.onSnapshot(snapshot(p.key().partition()), false);
        }
        hot = FetchReader.allHot(ready);
        FetchReader.read(ready, 1, 1 << 20, ByteBufAllocator.DEFAULT, budget);
        encoder.encodeResponse(ByteBufAllocator.DEFAULT, api, VERSION, 5, response(ready));
        for (Object piece : encoder.pieces()) {
            release(piece);
        }
        encoder.pieces().clear();
        return encoder.sizeBytes();
    }

    private PartitionSnapshot snapshot(int partition) {
        int row = temporary.row(partition);
        return new PartitionSnapshot(
                Errors.NONE,
                0,
                0,
                temporary.log().partitions().nextOffset(row),
                temporary.log().partitions().nextOffset(row),
                AbortedRanges.NONE,
                true,
                true,
                Optional.of(temporary.log().view(row)));
    }

    private FetchResponseData response(List<FetchPartition> ready) {
        FetchResponseData.FetchableTopicResponse topic =
                new FetchResponseData.FetchableTopicResponse().setTopicId(TOPIC);
        for (FetchPartition p : ready) {
            topic.partitions()
                    .add(new FetchResponseData.PartitionData()
                            .setPartitionIndex(p.key().partition())
                            .setHighWatermark(p.snapshot().highWatermark())
                            .setRecords(p.takeRecords()));
            p.markSent();
        }
        FetchResponseData response = new FetchResponseData().setSessionId(session.id());
        response.responses().add(topic);
        return response;
    }

    private static void release(Object piece) {
        if (piece instanceof ByteBuf bytes) {
            bytes.release();
        } else {
            ((FetchedRecords.Part) piece).release();
        }
    }
}
