package io.braid.perf.load;

import io.braid.perf.measure.ConsumerSettings;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadOptions;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.VerifyingReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The child process of {@code braid perf catch-up}. On request, it reads the topics from the beginning and prints
 * {@link #GOOD} or the verification error.
 */
@Command(name = ReadBacklogCommand.NAME, hidden = true, description = "Read a backlog for braid perf catch-up.")
public final class ReadBacklogCommand extends PerfCommand {
    static final String NAME = "read-backlog";
    static final String GOOD = "good";

    @Mixin
    private LoadOptions load;

    @Option(names = "--records", required = true)
    private long records;

    /** Returns the arguments for a run on existing topics. */
    static List<String> options(LoadOptions load, LoadTopics topics, long records) {
        List<String> options = new ArrayList<>(load.childArguments(topics));
        options.addAll(List.of("--records", Long.toString(records)));
        return options;
    }

    @Override
    public Integer call() throws IOException {
        LoadTopics topics = load.topicsFromArguments();
        PrintWriter out = out();
        try (LoadConsumer consumer = load.client().consumer(ConsumerSettings.of(load.brokers()))) {
            consumer.endOffsets(topics.all());
            ClientProcess.ready(out);
            if (ClientProcess.awaitRequest()) {
                String problem = new VerifyingReader(consumer).readAll(topics, records);
                out.println(problem.isEmpty() ? GOOD : problem);
                out.flush();
            }
        }
        return 0;
    }
}
