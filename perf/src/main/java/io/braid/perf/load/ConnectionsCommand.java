package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf connections}: measures the effect of a connection storm on a producer. */
@Command(
        name = "connections",
        description = {
            "Measure the effect of a connection storm on a producer. The producer sends at a fixed --rate"
                    + " (default: 1000 per second) while another process opens many connections concurrently, with"
                    + " TLS and authentication as set in --command-config.",
            "Prints a JSON line with the producer's latency before (aloneP99Ms, ...) and during the storm"
                    + " (besideP99Ms, ...)."
        })
public final class ConnectionsCommand extends LoadCommand {
    private static final int DEFAULT_RATE = 1_000;

    @Mixin
    private ProducerOptions options;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Connections to open (default: ${DEFAULT-VALUE}).")
    private int connections;

    @Override
    void validate() {
        load().setDefaultRate(DEFAULT_RATE);
        options.validate(spec);
        require(connections >= 1, "--connections must be at least 1");
    }

    @Override
    boolean measure(LoadSession session, LoadTopics topics, int rep) throws IOException {
        SendFailures failures = new SendFailures();
        try (ClientProcess opener = ClientProcess.start(
                        load().brokers(),
                        OpenConnectionsCommand.NAME,
                        List.of("--connections", Integer.toString(connections)));
                LoadProducer producer = producer(options)) {
            Feed feed = Feed.even(producer, topics, load().size(), failures);
            feed.fetchMetadata();
            SteadyFeed steady = new SteadyFeed(feed, load().rate());
            log("before");
            steady.during(load().warmUpSeconds());
            SendLatencies alone = steady.during(load().seconds());
            log("opens " + connections + " connections");
            UsageWindow window = UsageWindow.start(load().pids());
            CompletableFuture<String> opened = opener.requestLine();
            SendLatencies beside = steady.until(opened::isDone);
            producer.flush();
            UsageWindow.Usage usage = window.stop();
            ResultLine line = line(session, topics, rep).put("connections", connections);
            line.putAll(OpenConnectionsCommand.result(opened.join()));
            alone.acknowledged().putInto(line, "alone");
            beside.acknowledged().putInto(line, "beside");
            line.put("cpuMsPerConnection", usage.brokerCpuSeconds() * 1e3 / connections);
            failures.putInto(line);
            putBrokers(line);
            print(line);
        }
        return failures.count() == 0;
    }
}
