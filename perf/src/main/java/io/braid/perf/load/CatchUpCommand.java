package io.braid.perf.load;

import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PageCache;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code braid perf catch-up}: a reader of what is no longer in memory, and what a client notices of it. */
@Command(
        name = "catch-up",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Fills topics, and has the brokers' files dropped from memory. One producer sends records on a fixed schedule"
                    + " (--rate, 1000 a second by default), for --seconds alone and then while another process reads those"
                    + " topics from the disk.",
            "Prints a JSON line: the reader's speed (mbPerS), how much came from the disk (diskMb, with --pid), and the"
                    + " producer's times alone (aloneP99Ms ...) and meanwhile (besideP99Ms ...)."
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
            description = "10^9 bytes of values to read (default: ${DEFAULT-VALUE}); a fraction is possible.")
    private double gb;

    @Option(names = "--data", paramLabel = "DIR", required = true, description = "Has the brokers' files below it.")
    private Path data;

    @Override
    void validate(CommandSpec command) {
        load().rateOtherwise(DEFAULT_RATE);
        options.validate(command);
        if (gb * GB < load().size()) {
            throw new ParameterException(command.commandLine(), "--gb is less than a record");
        }
        if (!Files.isDirectory(data)) {
            throw new ParameterException(command.commandLine(), "--data " + data + " is no directory");
        }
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
            say("drops files from memory");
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
            feed.learnTopics();
            SteadyFeed steady = new SteadyFeed(feed, load().rate());
            say("alone");
            steady.during(load().warmUpSeconds());
            Times alone = steady.during(load().seconds());
            say("beside a reader");
            long missedBefore = PageCache.missedBytes(load().pids());
            UsageWindow window = UsageWindow.start(load().pids());
            CompletableFuture<String> read = reader.ask();
            Times beside = steady.until(read::isDone);
            UsageWindow.Usage usage = window.stop();
            producer.flush();
            boolean good = read.join().equals(ReadBacklogCommand.GOOD);
            putThroughput(line, records, usage.seconds());
            line.put("good", good)
                    .put("diskMb", (PageCache.missedBytes(load().pids()) - missedBefore) / MB)
                    .put("cpuSecondsPerGb", usage.brokerCpuSeconds() / gb);
            if (!good) {
                line.put("problem", read.join().isEmpty() ? "the reader has ended" : read.join());
            }
            alone.acknowledged().putInto(line, "alone");
            beside.acknowledged().putInto(line, "beside");
            failures.putInto(line);
            print(line);
            return good && failures.count() == 0;
        }
    }
}
