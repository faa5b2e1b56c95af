package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.nodes.NodeMetrics;
import io.braid.perf.nodes.Steps.StepFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf archive reads}. */
@Command(
        name = "reads",
        description = "Compare reads from a slow store with reads from disk, and measure their effect on a producer.")
final class ReadsCommand extends ArchiveBenchmark {
    private static final int RECORD_BYTES = 1024;
    private static final int LIVE_PARTITIONS = 64;
    private static final int WARM_UP_RATE = 20_000;
    private static final int COLD_ROUNDS = 4;
    private static final int PROBES = 16;
    private static final long READ_AHEAD_MS = 200;
    private static final int WAKEUPS_PER_SECOND = 200;

    @Option(names = "--gb", defaultValue = "2", description = "Size of the busy partition, in 10^9 bytes.")
    private double gb;

    @Option(names = "--partitions", description = "Number of cold partitions.")
    private int partitions = 20_000;

    @Range(min = 0)
    @Option(names = "--delay-ms", description = "Delay of every request to the store.")
    private int delayMs = 30;

    @Option(names = "--rate", description = "Records per second of the producer.")
    private int rate = 1_000;

    @Option(names = "--seconds", description = "Time per round in which the producer runs alone.")
    private int seconds = 4;

    @Option(names = "--rounds", description = "Reads from each source; the results are medians.")
    private int rounds = 5;

    /** One read, with the producer's p99 latency during and before it. */
    private record Round(double mbPerS, double cpuSecondsPerGb, double p99Ms, double aloneP99Ms, double timerP99Ms) {}

    private Fleet busy;
    private Fleet cold;
    private Fleet live;

    @Override
    void measure(ResultLine line) throws Exception {

        requireSpace(3 * gb * GB);
        line.put("delayMs", delayMs).put("rate", rate);
        createNodes(1);
        fill();
        // The restart restores the default upload interval. The cache is too small to serve a repeated read.
        long cacheBytes = Math.max(1 << 20, Math.min(1 << 30, busy.bytes() / 2));
        nodes.start(
                1,
                true,
                Map.of(DELAY, Integer.toString(delayMs), "remote.storage.cache.bytes", Long.toString(cacheBytes)));
        line.put("bytes", busy.bytes()).put("cacheBytes", cacheBytes);
        compare(line);
        readFirstRecords(line);
    }

    private void fill() throws StepFailed {
        nodes.start(1, true, Map.of(UPLOAD_INTERVAL, "1000"));
        live = nodes.fleet("live", LIVE_PARTITIONS, RECORD_BYTES, Map.of());
        cold = nodes.fleet("cold", partitions, RECORD_BYTES, ARCHIVE_ONLY);
        busy = nodes.fleet("busy", 1, LARGE_BATCH_BYTES, Map.of());
        for (int round = 0; round < COLD_ROUNDS; round++) {
            cold.fill((double) partitions * RECORD_BYTES);
            nodes.awaitUploads(); // Puts each record of a partition into another object.
        }
        busy.fill(gb * GB);
        nodes.awaitUploads();
    }

    private void compare(ResultLine line) throws Exception {
        produce("warming up the producer", WARM_UP_RATE, 2 * seconds);
        // After a restart, every shard lists its objects and downloads its catalog, which would count as local reads.
        nodes.awaitNoRequests();
        List<Round> local = catchUp("local", true, line);
        long before = nodes.localBytes();
        nodes.configure(busy, ARCHIVE_ONLY);
        nodes.await("waiting for local retention", nodes::localBytes, before - busy.bytes() / 2);
        nodes.awaitQuiet();
        List<Round> archive = catchUp("archive", false, line);
        double aloneP99Ms = median(archive, Round::aloneP99Ms);
        line.put("aloneP99Ms", aloneP99Ms)
                .put("speedOfLocal", median(archive, Round::mbPerS) / median(local, Round::mbPerS))
                .put("p99OfAlone", median(archive, Round::p99Ms) / aloneP99Ms);
        busy.drainRetriesInto(line);
    }

    private LatencyRecorder produce(String step, int perSecond, int duration) throws StepFailed {
        LatencyRecorder latencies = new LatencyRecorder();
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(duration);
        BooleanSupplier over = () -> System.nanoTime() - endNs >= 0;
        nodes.steps.run(step, (long) perSecond * duration, () -> live.writeUntil(perSecond, over, latencies));
        return latencies;
    }

    /** Reads the busy partition once to warm up, and then once per round, after evicting its source from the page cache. */
    private List<Round> catchUp(String source, boolean local, ResultLine line) throws Exception {
        readWhileProducing("warming up " + source + " reads", new LatencyRecorder());
        NodeMetrics before = nodes.metrics();
        List<Round> all = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            double aloneP99Ms = local
                    ? Double.NaN
                    : produce("producing alone", rate, seconds).percentileMs(99);
            nodes.evict(local ? nodes.cluster.data(1) : nodes.store);
            LatencyRecorder latencies = new LatencyRecorder();
            UsageWindow window = UsageWindow.start(nodes.cluster.pids());
            try (Driver timer = new Driver()) {
                LatencyRecorder delays = timerDelays(timer);
                double mbPerS = busy.bytes() / MB / readWhileProducing("measuring " + source + " reads", latencies);
                double cpu = window.stop().brokerCpuSeconds() * GB / busy.bytes();
                all.add(new Round(mbPerS, cpu, latencies.percentileMs(99), aloneP99Ms, delays.percentileMs(99)));
            }
        }
        NodeMetrics after = nodes.metrics();
        line.put(source + "MbPerS", median(all, Round::mbPerS))
                .put(source + "CpuSecondsPerGb", median(all, Round::cpuSecondsPerGb))
                .put(source + "Gets", (after.gets() - before.gets()) / rounds)
                .put(source + "DownloadedBytes", (after.downloadedBytes() - before.downloadedBytes()) / rounds)
                .put(source + "P99Ms", median(all, Round::p99Ms))
                .put(source + "TimerP99Ms", median(all, Round::timerP99Ms))
                .put(source + "RoundP99Ms", all.stream().map(Round::p99Ms).toList());
        return all;
    }

    private static double median(List<Round> all, ToDoubleFunction<Round> value) {
        return Sample.of(all, value).median();
    }

    /**
     * Measures how late a thread wakes that only sleeps. No request can have a lower tail latency at the same time, so this
     * separates the machine's stalls from a broker's.
     */
    private static LatencyRecorder timerDelays(Driver driver) {
        LatencyRecorder delays = new LatencyRecorder();
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), WAKEUPS_PER_SECOND);
        driver.repeat("timer-delays", number -> {
            long dueNs = schedule.await(number);
            delays.record(System.nanoTime() - dueNs);
        });
        return delays;
    }

    private double readWhileProducing(String step, LatencyRecorder latencies) throws StepFailed {
        return live.writeDuring(step, rate, busy::verify, latencies);
    }

    /** Counts all requests that the first fetch of a partition causes, including read-ahead. */
    private void readFirstRecords(ResultLine line) throws StepFailed {
        List<Long> gets = new ArrayList<>();
        LatencyRecorder latencies = new LatencyRecorder();
        nodes.steps.run("reading cold partitions", PROBES, () -> {
            for (int partition :
                    new SplittableRandom(1).ints(PROBES, 0, partitions).toArray()) {
                long before = nodes.metrics().gets();
                long startedNs = System.nanoTime();
                cold.verifyFirst(partition);
                long tookNs = System.nanoTime() - startedNs;
                Thread.sleep(READ_AHEAD_MS + 2L * delayMs);
                long requests = nodes.metrics().gets() - before;
                if (requests > 0) { // Otherwise an earlier probe had cached the record.
                    gets.add(requests);
                    latencies.record(tookNs);
                }
                nodes.steps.progress().incrementAndGet();
            }
        });
        line.put("firstRecordGets", gets).put("firstRecordP50Ms", latencies.percentileMs(50));
    }
}
