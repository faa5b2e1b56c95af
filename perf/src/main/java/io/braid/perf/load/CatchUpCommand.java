package io.braid.perf.load;

import io.braid.perf.measure.Backlog;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PageCache;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf catch-up}: measures a consumer that reads from disk, and its effect on a producer. */
@Command(
        name = "catch-up",
        description = {
            "Measure a consumer that reads from disk, and its effect on a producer. Fills topics and"
                    + " evicts the brokers' files from the page cache. A producer then sends at a fixed --rate"
                    + " (default: 1000 per second), first alone for --seconds and then while another process reads"
                    + " the topics.",
            "Prints a JSON line with the consumer's throughput (mbPerS), the data read from disk (diskMb,"
                    + " with --pid), and the producer's latency before (aloneP99Ms, ...) and during the read"
                    + " (besideP99Ms, ...)."
        })
public final class CatchUpCommand extends LoadCommand {
    private static final int DEFAULT_RATE = 1_000;
    private static final double GB = 1e9;
    private static final double MB = 1e6;

    @Mixin
    private ProducerOptions options;

    @Option(
            names = "--gb",
            defaultValue = "2",
            description = "Data to read, in 10^9 bytes; may be fractional (default: ${DEFAULT-VALUE}).")
    private double gb;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "Directory that contains the brokers' data.")
    private Path data;

    @Override
    void validate() {
        load().setDefaultRate(DEFAULT_RATE);
        options.validate(spec);
        require(gb * GB >= load().size(), "--gb must be at least one record");
        require(Files.isDirectory(data), "--data " + data + " is not a directory");
    }

    @Override
    boolean measure(LoadSession session, LoadTopics topics, int rep) throws Exception {
        long records = (long) (gb * GB / load().size());
        LoadTopics old = session.create(topics.partitions());
        try {
            Backlog.fill(
                    ProducerSettings.of(load().brokers()),
                    old,
                    load().size(),
                    records,
                    sent -> progress(old, "fill", sent));
            log("evicting files from the page cache");
            PageCache.evict(data);
            return measure(line(session, topics, rep), topics, old, records);
        } finally {
            session.delete(old);
        }
    }

    private boolean measure(ResultLine line, LoadTopics live, LoadTopics old, long records) throws IOException {
        SendFailures failures = new SendFailures();
        try (ClientProcess reader = ClientProcess.start(
                        load().brokers(), ReadBacklogCommand.NAME, ReadBacklogCommand.options(load(), old, records));
                LoadProducer producer = producer(options)) {
            Feed feed = Feed.even(producer, live, load().size(), failures);
            feed.fetchMetadata();
            SteadyFeed steady = new SteadyFeed(feed, load().rate());
            log("alone");
            steady.during(load().warmUpSeconds());
            SendLatencies alone = steady.during(load().seconds());
            log("with a consumer reading from disk");
            long missedBefore = PageCache.missedBytes(load().pids());
            UsageWindow window = UsageWindow.start(load().pids());
            CompletableFuture<String> read = reader.requestLine();
            SendLatencies beside = steady.until(read::isDone);
            UsageWindow.Usage usage = window.stop();
            producer.flush();
            boolean good = read.join().equals(ReadBacklogCommand.GOOD);
            putThroughput(line, records, usage.seconds());
            line.put("good", good)
                    .put("diskMb", (PageCache.missedBytes(load().pids()) - missedBefore) / MB)
                    .put("cpuSecondsPerGb", usage.brokerCpuSeconds() / gb);
            if (!good) {
                line.put("problem", read.join().isEmpty() ? "the consumer process exited" : read.join());
            }
            alone.acknowledged().putInto(line, "alone");
            beside.acknowledged().putInto(line, "beside");
            failures.putInto(line);
            print(line);
            return good && failures.count() == 0;
        }
    }
}
