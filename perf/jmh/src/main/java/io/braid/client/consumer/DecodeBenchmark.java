package io.braid.client.consumer;

import io.braid.jmh.BenchmarkBatches;
import java.nio.ByteBuffer;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures how the native consumer traverses, validates and decodes a batch of 16 records of 1 KB. */
@State(Scope.Thread)
public class DecodeBenchmark {
    private final ByteBuffer batch = BenchmarkBatches.idempotent(16, 1000);
    private final AssignedPartition partition = new AssignedPartition(new AssignedTopic("orders"), 3);
    private final Frame frame = new Frame(batch.remaining(), () -> {});

    /** One operation is the entire batch. Keys and values deserialize to null, so application objects are excluded. */
    @Benchmark
    public long sixteenRecords() {
        ByteBuffer view = batch.duplicate();
        Chunk chunk = new Chunk(partition, 0, BatchWalk.end(view, 0), view, List.of(), frame);
        RecordReader reader = new RecordReader(chunk, true, true);
        long offsets = 0;
        while (reader.next()) {
            offsets += reader.record(Deserializer.none(), Deserializer.none()).offset();
        }
        return offsets;
    }
}
