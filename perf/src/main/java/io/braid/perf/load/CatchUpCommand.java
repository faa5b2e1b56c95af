package io.braid.perf.load;

import io.braid.perf.measure.ChildProcess;
import io.braid.perf.measure.PageCache;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SendLatencies;
import io.braid.perf.measure.load.VerifyingReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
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
public final class CatchUpCommand extends InterferenceCommand {
    private static final String GOOD = "good";

    @Option(names = "--gb", defaultValue = "2", description = "Data to read, in 10^9 bytes; may be fractional.")
    private double gb;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "Directory that contains the brokers' data.")
    private Path data;

    private long records;

    @Override
    void validate() {
        records = records(gb);
        require(Files.isDirectory(data), "--data " + data + " is not a directory");
    }

    @Override
    void measure(ResultLine line) throws IOException, InterruptedException {
        LoadTopics old = create(topics.partitions());
        Feed.fill(ProducerSettings.of(cluster.brokers()), old, size, records, this::log);
        log("evicting files from the page cache");
        PageCache.evict(data);
        compare(line, old, reader -> read(reader, line));
    }

    /** Reads the topics on request, and responds with {@link #GOOD} or the verification error. */
    @Override
    void runInBackground() throws Exception {
        try (LoadConsumer consumer = consumer(Map.of())) {
            consumer.endOffsets(topics.all());
            ChildProcess.serve(() -> {
                String problem = new VerifyingReader(consumer).readAll(topics, records(gb));
                return problem.isEmpty() ? GOOD : problem;
            });
        }
    }

    private SendLatencies read(ChildProcess reader, ResultLine line) throws IOException {
        log("with a consumer reading from disk");
        long missedBefore = PageCache.missedBytes(cluster.pids());
        UsageWindow window = UsageWindow.start(cluster.pids());
        CompletableFuture<String> read = reader.requestLine();
        SendLatencies beside = sendUntil(read::isDone);
        UsageWindow.Usage usage = window.stop();
        putThroughput(line, records, usage.seconds());
        String outcome = read.join().isEmpty() ? "the consumer process exited" : read.join();
        putProblem(line, outcome.equals(GOOD) ? "" : outcome);
        line.put("diskMb", (PageCache.missedBytes(cluster.pids()) - missedBefore) / MB)
                .put("cpuSecondsPerGb", usage.brokerCpuSeconds() / gb);
        return beside;
    }
}
