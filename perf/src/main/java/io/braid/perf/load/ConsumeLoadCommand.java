package io.braid.perf.load;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.VerifyingReader;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf consume}: measures consumer throughput. */
@Command(
        name = "consume",
        description = {
            "Measure consumer throughput. Fills topics with kafka-clients, then reads them from the"
                    + " beginning with one --client consumer: once to warm up (unless --warm-up is 0) and --reps"
                    + " times with a JSON line each.",
            "Verifies that every record arrives once and in partition order. Ignores --seconds and --rate."
        })
public final class ConsumeLoadCommand extends ReadingCommand {

    @Option(names = "--gb", defaultValue = "1", description = "Data to read, in 10^9 bytes; may be fractional.")
    private double gb;

    private long records;

    @Override
    void validate() {
        records = records(gb);
    }

    /** Returns 1, because {@link #measure} runs all repetitions on the same topics. */
    @Override
    int measurementCount() {
        return 1;
    }

    @Override
    void measure(ResultLine line) throws IOException {
        Feed.fill(settings(), topics, size, records, this::log);
        for (int rep = time.warmUpSeconds == 0 ? 1 : 0; rep <= reps; rep++) {
            read(rep);
        }
    }

    /** Repetition 0 is the warm-up. */
    private void read(int rep) throws IOException {
        UsageWindow window = UsageWindow.start(cluster.pids());
        try (LoadConsumer consumer = consumer(consumerSettings)) {
            VerifyingReader reader = new VerifyingReader(consumer);
            progress(rep == 0 ? "warm-up" : "measured", reader::received).during(() -> reader.readAll(topics, records));
            UsageWindow.Usage usage = window.stop();
            ResultLine line = line(topics.partitions(), rep);
            putResults(line, reader.received(), usage);
            putProblem(line, reader.problem(records));
            if (rep > 0) {
                print(line);
            }
        }
    }
}
