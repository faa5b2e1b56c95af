package io.braid.perf.load;

import io.braid.perf.measure.Backlog;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.VerifyingReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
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
public final class ConsumeLoadCommand extends LoadCommand {

    @Option(names = "--gb", defaultValue = "1", description = "Data to read, in 10^9 bytes; may be fractional.")
    private double gb;

    @Option(
            names = "--consumer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients consumer configuration; repeatable.")
    private Map<String, String> consumerSettings = new LinkedHashMap<>();

    @Override
    void validate() {
        require(gb * GB >= load.size(), "--gb must be at least one record");
    }

    /** Returns 1, because {@link #measure} runs all repetitions on the same topics. */
    @Override
    int measurementCount() {
        return 1;
    }

    @Override
    boolean measure(ResultLine line) throws IOException {
        long records = (long) (gb * GB / load.size());
        Backlog.fill(options.settings(load), topics, load.size(), records, sent -> progress("fill", sent));
        boolean good = true;
        for (int rep = load.warmUpSeconds() == 0 ? 1 : 0; rep <= load.reps(); rep++) {
            good &= read(rep, records);
        }
        return good;
    }

    /** Repetition 0 is the warm-up. */
    private boolean read(int rep, long records) throws IOException {
        UsageWindow window = UsageWindow.start(load.pids());
        try (LoadConsumer consumer = consumer(consumerSettings)) {
            VerifyingReader reader = new VerifyingReader(consumer);
            progress(rep == 0 ? "warm-up" : "measured", reader::received).during(() -> reader.readAll(topics, records));
            UsageWindow.Usage usage = window.stop();
            ResultLine line = line(rep);
            putResults(line, reader.received(), usage);
            boolean good = putProblem(line, reader.problem(records));
            if (rep > 0) {
                print(line);
            }
            return good;
        }
    }
}
