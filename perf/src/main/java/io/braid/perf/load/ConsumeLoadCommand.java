package io.braid.perf.load;

import io.braid.perf.measure.Backlog;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ReceivedSequences;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.VerifyingReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
    private static final double GB = 1e9;

    @Mixin
    private ProducerOptions options;

    @Option(
            names = "--gb",
            defaultValue = "1",
            description = "Data to read, in 10^9 bytes; may be fractional (default: ${DEFAULT-VALUE}).")
    private double gb;

    @Option(
            names = "--consumer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients consumer configuration; repeatable.")
    private Map<String, String> consumerSettings = new LinkedHashMap<>();

    @Override
    void validate() {
        options.validate(spec);
        require(gb * GB >= load().size(), "--gb must be at least one record");
    }

    /** Returns 1, because {@link #measure} runs all repetitions on the same topics. */
    @Override
    int measurementCount() {
        return 1;
    }

    @Override
    boolean measure(LoadSession session, LoadTopics topics, int rep) throws IOException {
        long records = (long) (gb * GB / load().size());
        Backlog.fill(options.settings(load()), topics, load().size(), records, sent -> progress(topics, "fill", sent));
        boolean good = load().warmUpSeconds() == 0 || read(session, topics, 0, records);
        for (int time = 1; time <= load().reps(); time++) {
            good &= read(session, topics, time, records);
        }
        return good;
    }

    private boolean read(LoadSession session, LoadTopics topics, int rep, long records) throws IOException {
        ReceivedSequences check = new ReceivedSequences();
        UsageWindow window = UsageWindow.start(load().pids());
        try (LoadConsumer consumer = consumer(consumerSettings)) {
            VerifyingReader reading = new VerifyingReader(consumer, check, (topic, partition, offset, value) -> {});
            progress(topics, rep == 0 ? "warm-up" : "measured", reading::received)
                    .during(() -> {
                        consumer.assignFromBeginning(topics.all());
                        reading.readUntil(records);
                    });
            UsageWindow.Usage usage = window.stop();
            String problem = check.problem(records);
            if (rep > 0) {
                ResultLine line = line(session, topics, rep);
                options.putInto(line, load());
                putThroughput(line, check.received(), usage.seconds());
                line.put("good", problem.isEmpty());
                if (!problem.isEmpty()) {
                    line.put("problem", problem);
                }
                usage.putInto(line, check.received(), check.received() * load().size());
                putBrokers(line);
                print(line);
            }
            if (!problem.isEmpty()) {
                log("WRONG: " + problem);
            }
            return problem.isEmpty();
        }
    }
}
