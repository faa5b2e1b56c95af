package io.braid.broker.produce;

import io.braid.broker.peer.DeadLetterRequest;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.jmh.BenchmarkBatches;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the event loop's work for one partition of a produce request: validating 16 records of 1 KB and creating the
 * append.
 */
@State(Scope.Thread)
public class ProduceCheckBenchmark {
    private static final BatchRules RULES = new BatchRules(
            1 << 20,
            false,
            Long.MAX_VALUE,
            3_600_000,
            false,
            null,
            Integer.MAX_VALUE,
            Long.MAX_VALUE,
            null,
            null,
            null);

    private static final AppendCall.Options OPTIONS =
            new AppendCall.Options(Errors.NONE, true, 30_000, null, true, false, DeadLetterRequest.NO_COPIES);

    private final TopicRules.Settings settings = new TopicRules.Settings(RULES, 1);
    private final Uuid topic = new Uuid(1, 2);
    private final TopicImage image =
            new TopicImage(topic, "t", 4, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);
    private final ProduceRequestData.PartitionProduceData sent = new ProduceRequestData.PartitionProduceData()
            .setIndex(3)
            .setRecords(MemoryRecords.readableRecords(BenchmarkBatches.idempotent(16, 1000)));

    @Benchmark
    public PartitionAppend check() {
        PartitionProduce partition = new PartitionProduce(sent, false);
        partition.routeTo(image, topic, settings);
        if (!partition.mayBeSlow()) {
            partition.check(OPTIONS, 1_700_000_000_000L);
        }
        return partition.append();
    }
}
