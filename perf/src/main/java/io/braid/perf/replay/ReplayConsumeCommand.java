package io.braid.perf.replay;

import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;

/** {@code braid perf replay consume}: measures read throughput from the page cache. */
@Command(
        name = "consume",
        showDefaultValues = true,
        description =
                "Write --gb of batches, and then fetch them repeatedly. Checks the offset of every batch, and discards its records.")
final class ReplayConsumeCommand extends ReplayLoad {
    private static final Duration MAX_FILL_TIME = Duration.ofMinutes(10);

    @Override
    String workload() {
        return "replay-consume";
    }

    @Override
    void warmUp(Generator generator) throws IOException, InterruptedException {
        generator.produce(MAX_FILL_TIME, maxBytes());
        generator.consume(Duration.ofSeconds(warmUpSeconds));
    }

    @Override
    Traffic measure(Generator generator) throws IOException, InterruptedException {
        return generator.consume(Duration.ofSeconds(seconds));
    }
}
