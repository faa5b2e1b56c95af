package io.braid.perf.pipeline;

import io.braid.perf.measure.Range;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that describe the load; a picocli mixin of both processes. */
final class PipelineOptions {
    /** Apache Kafka rejects a topic of 10,000 partitions. */
    private static final int KAFKA_PER_TOPIC = 1_000;

    @Option(names = "--groups", paramLabel = "N", description = "Consumer groups.")
    int groups = 1;

    @Option(names = "--members", paramLabel = "N", description = "Members per group.")
    int members = 2;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second.")
    int rate = 5_000;

    @Range(min = 0)
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Minimum duration of the unmeasured load.")
    int warmUpSeconds = 30;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured duration of steady.")
    int seconds = 30;

    @Option(names = "--records", paramLabel = "N", description = "Size of the backlog.")
    int records = 5_000_000;

    @Option(
            names = "--limit",
            paramLabel = "SECONDS",
            description = "Stop a run that waits this long for its topics or groups.")
    int limitSeconds = 120;

    /** Returns the arguments that give another process the same options. */
    List<String> arguments() {
        return List.of(
                "--groups=" + groups,
                "--members=" + members,
                "--rate=" + rate,
                "--warm-up=" + warmUpSeconds,
                "--seconds=" + seconds,
                "--records=" + records,
                "--limit=" + limitSeconds);
    }

    static LoadTopics topics(ClientKind system, Scenario scenario, int partitions) {
        int perTopic = system == ClientKind.KAFKA ? KAFKA_PER_TOPIC : partitions;
        return new LoadTopics("pipeline", partitions, scenario == Scenario.PATTERN ? 1 : perTopic, scenario.nodes());
    }
}
