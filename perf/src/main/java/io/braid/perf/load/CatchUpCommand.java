package io.braid.perf.load;

import io.braid.perf.measure.Backlog;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PageCache;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    @Option(names = "--gb", defaultValue = "2", description = "Data to read, in 10^9 bytes; may be fractional.")
    private double gb;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "Directory that contains the brokers' data.")
    private Path data;

    private boolean good;

    @Override
    void validate() {
        super.validate();
        require(gb * GB >= load.size(), "--gb must be at least one record");
        require(Files.isDirectory(data), "--data " + data + " is not a directory");
    }

    @Override
    boolean measure(ResultLine line) throws IOException, InterruptedException {
        long records = (long) (gb * GB / load.size());
        LoadTopics old = create(topics.partitions());
        try {
            Backlog.fill(
                    ProducerSettings.of(load.brokers()), old, load.size(), records, sent -> progress("fill", sent));
            log("evicting files from the page cache");
            PageCache.evict(data);
            List<String> arguments = ReadBacklogCommand.options(load, old, records);
            compare(line, ReadBacklogCommand.NAME, arguments, reader -> read(reader, records, line));
            return good;
        } finally {
            delete(old);
        }
    }

    private SendLatencies read(ClientProcess reader, long records, ResultLine line) throws IOException {
        log("with a consumer reading from disk");
        long missedBefore = PageCache.missedBytes(load.pids());
        UsageWindow window = UsageWindow.start(load.pids());
        CompletableFuture<String> read = reader.requestLine();
        SendLatencies beside = sendUntil(read::isDone);
        UsageWindow.Usage usage = window.stop();
        putThroughput(line, records, usage.seconds());
        String outcome = read.join().isEmpty() ? "the consumer process exited" : read.join();
        good = putProblem(line, outcome.equals(ReadBacklogCommand.GOOD) ? "" : outcome);
        line.put("diskMb", (PageCache.missedBytes(load.pids()) - missedBefore) / MB)
                .put("cpuSecondsPerGb", usage.brokerCpuSeconds() / gb);
        return beside;
    }
}
