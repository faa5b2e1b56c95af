package io.braid.perf.load;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadOptions;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The child process of {@code braid perf tenants}. It starts producing on the first request and responds to each
 * request with the number of acknowledged records.
 */
@Command(name = FloodCommand.NAME, hidden = true, description = "Produce at full speed for braid perf tenants.")
public final class FloodCommand extends PerfCommand {
    static final String NAME = "flood";

    @Mixin
    private LoadOptions load;

    @Mixin
    private ProducerOptions options;

    @Option(names = "--client-id", required = true)
    private String clientId;

    /** Returns the arguments for a run on existing topics. */
    static List<String> options(LoadOptions load, ProducerOptions producer, LoadTopics topics, String clientId) {
        List<String> options = new ArrayList<>(load.childArguments(topics));
        options.addAll(List.of("--client-id", clientId));
        options.addAll(producer.asArguments(load));
        return options;
    }

    @Override
    public Integer call() throws IOException {
        LoadTopics topics = load.topicsFromArguments();
        PrintWriter out = out();
        LoadProducer producer = load.client().producer(options.settings(load).withClientId(clientId));
        Feed feed = Feed.even(producer, topics, load.size(), new SendFailures());
        feed.fetchMetadata();
        ClientProcess.ready(out);
        if (ClientProcess.awaitRequest()) {
            SendLatencies times = new SendLatencies();
            Driver flood = new Driver().start("perf-flood", () -> feed.fullSpeed(TimeUnit.HOURS.toNanos(1), times));
            do {
                flood.throwIfFailed();
                out.println(times.acknowledged().count() * Feed.SAMPLED);
                out.flush();
            } while (ClientProcess.awaitRequest());
            producer.close(Duration.ZERO);
        }
        return 0;
    }
}
