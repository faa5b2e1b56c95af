package io.braid.perf.load;

import io.braid.perf.load.SoakSamples.Bounds;
import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.VerifyingReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf soak}: checks a producer and a consumer for leaks under sustained load. */
@Command(
        name = "soak",
        description = {
            "Check a producer and a consumer for leaks at full speed. Each round sends --gb through new"
                    + " topics, so that the disk does not fill up. Between rounds, samples this process's heap"
                    + " after a full GC, direct memory, resident memory and thread count.",
            "Prints one JSON line with the samples and their trends (median slope, ignoring the first"
                    + " third). Exits with 1 if growth exceeds a limit, or if a record fails to send or verify."
        })
public final class SoakCommand extends ReadingCommand {
    private static final double MIB = 1 << 20;

    @Option(names = "--minutes", defaultValue = "10", description = "Duration; may be fractional.")
    private double minutes;

    @Option(names = "--gb", defaultValue = "1", description = "Data per round, in 10^9 bytes.")
    private double gb;

    @Range(min = 0)
    @Option(
            names = "--max-heap-growth",
            paramLabel = "MIB",
            defaultValue = "8",
            description = "Allowed growth of the heap after GC.")
    private double heapMib;

    @Range(min = 0)
    @Option(
            names = "--max-direct-growth",
            paramLabel = "MIB",
            defaultValue = "8",
            description = "Allowed growth of direct memory.")
    private double directMib;

    @Range(min = 0)
    @Option(
            names = "--max-rss-growth",
            paramLabel = "MIB",
            defaultValue = "128",
            description = "Allowed growth of resident memory, including the JVM's.")
    private double rssMib;

    @Range(min = 0)
    @Option(
            names = "--max-thread-growth",
            paramLabel = "N",
            defaultValue = "1",
            description = "Allowed growth of the thread count.")
    private double threads;

    private long perRound;
    private String problem;

    @Override
    void validate() {
        require(rate == 0, "--rate is not supported");
        perRound = records(gb);
    }

    @Override
    void measure(ResultLine line) throws Exception {
        Bounds bounds = new Bounds(heapMib * MIB, directMib * MIB, rssMib * MIB, threads);
        SoakSamples samples = new SoakSamples();
        UsageWindow window = UsageWindow.start(cluster.pids());
        long startedNs = System.nanoTime();
        problem = "";
        long records = 0;

        try (LoadProducer producer = producer(settings());
                LoadConsumer consumer = consumer(consumerSettings)) {
            for (int round = 0; problem.isEmpty() && secondsSince(startedNs) < minutes * 60; round++) {
                boolean first = round == 0;
                scoped(() -> {
                    LoadTopics current = first ? topics : create(topics.partitions());
                    problem = runRound(Feed.even(producer, current, size, failures), consumer, current, perRound);
                    samples.add(secondsSince(startedNs), ClientMemory.afterGc());
                });
                records += perRound;
            }
        }
        UsageWindow.Usage usage = window.stop();
        if (problem.isEmpty()) {
            problem = samples.enough() ? samples.problem(bounds) : "too few rounds for a trend: " + samples.size();
        }
        putResults(line, records, usage);
        failures.putInto(line);
        putProblem(line.put("problem", problem), problem);
        samples.putInto(line);
        print(line);
    }

    private static double secondsSince(long startedNs) {
        return (System.nanoTime() - startedNs) / 1e9;
    }

    /** Produces and consumes concurrently, and returns the error or an empty string. */
    private String runRound(Feed feed, LoadConsumer consumer, LoadTopics current, long records) {
        VerifyingReader reader = new VerifyingReader(consumer);
        Driver writer = new Driver().start("perf-writer", () -> {
            feed.send(records);
            feed.flush();
        });
        progress("soak", reader::received).during(() -> reader.readAll(current, records));
        writer.finish();
        if (failures.count() > 0) {
            return failures.count() + " records failed";
        }
        String wrong = reader.problem(records);
        return wrong.isEmpty() ? "" : "in " + current.prefix() + ": " + wrong;
    }
}
