package io.braid.perf.queue;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.internals.RecordHeader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf queue-delays}: measures delayed delivery with many pending records. */
@Command(
        name = "queue-delays",
        description =
                "Measure how late delayed records are delivered. Starts a node, writes records with random due times, and checks those that fall due in a window.")
public final class QueueDelaysCommand extends QueueBenchmark {
    private static final String QUEUE = "delayed";

    @Option(names = "--records", paramLabel = "N", description = "Delayed records.")
    private int records = 10_000_000;

    @Option(
            names = "--lead",
            paramLabel = "SECONDS",
            description = "Time from the first write to the start of the window. All writes must fit in it.")
    private int lead = 60;

    @Option(
            names = "--spread",
            paramLabel = "SECONDS",
            description = "Range of the due times, from the start of the window.")
    private int spread = 3_600;

    @Option(names = "--seconds", paramLabel = "N", description = "Duration of the window.")
    private int seconds = 40;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of the topic.")
    private int partitions = 4;

    @Option(names = "--workers", paramLabel = "N", description = "Members of the group.")
    private int groupSize = 2;

    private final JobLedger ledger = new JobLedger(1);
    private final LatencyRecorder lateness = new LatencyRecorder();
    private final AtomicLong early = new AtomicLong();
    private final AtomicLong lastUndelayedMs = new AtomicLong();
    private final AtomicLong missing = new AtomicLong();
    private volatile long windowEndMs;

    @Override
    protected void run() throws Exception {
        onBraid(this::measure);
    }

    private void measure() throws Exception {
        createQueue(new NewTopic(QUEUE, partitions, (short) 1), Map.of("share.delay.enable", "true"));
        ResultLine line = line(groupSize)
                .put("records", records)
                .put("partitions", partitions)
                .put("spreadSeconds", spread)
                .put("seconds", seconds);
        try (Workers workers = new Workers(QUEUE, ledger, this::onDelivered)) {
            workers.start(node, groupSize, properties);
            long startMs = System.currentTimeMillis();
            long windowStartMs = startMs + lead * 1000L;
            windowEndMs = windowStartMs + seconds * 1000L;
            log("writing " + records + " delayed records");
            fill(windowStartMs);
            long filledMs = System.currentTimeMillis();
            if (filledMs > windowStartMs) {
                throw new KafkaException("writing took " + (filledMs - startMs) + " ms; raise --lead above that");
            }
            log("the window starts in " + (windowStartMs - filledMs) / 1000 + " s");
            Thread.sleep(windowStartMs - filledMs);
            UsageWindow window = UsageWindow.start(node.pids());
            TimeUnit.SECONDS.sleep(seconds);
            workers.awaitRecords(missing::get);
            window.stop().putInto(line, lateness.count(), lateness.count() * Job.BYTES);
            lateness.putInto(line, "late");
            line.put("fillSeconds", (filledMs - startMs) / 1e3)
                    .put("scanSeconds", (lastUndelayedMs.get() - startMs) / 1e3)
                    .put("pending", ledger.pending())
                    .put("early", early.get())
                    .put("missing", missing.get())
                    .put("heapAfterGcBytes", ProcessStats.heapAfterGc(node.pid(1)));
            report(line, ledger.putInto(line, false) && early.get() == 0);
        }
    }

    /** Ends each partition with an undelayed record, whose delivery shows when the queue has read all others. */
    private void fill(long windowStartMs) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < records; i++) {
            long dueMs = windowStartMs + random.nextLong(spread * 1000L);
            if (dueMs < windowEndMs) {
                missing.incrementAndGet();
            }
            byte[] time = Long.toString(dueMs).getBytes(StandardCharsets.UTF_8);
            writer.add(QUEUE, i % partitions, ledger.next(0, dueMs), new RecordHeader("braid.deliver.at", time));
        }
        missing.addAndGet(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            writer.add(QUEUE, partition, ledger.next(0, Job.UNTIMED));
        }
        writer.flush();
    }

    private void onDelivered(Job job) {
        long nowMs = System.currentTimeMillis();
        if (nowMs < job.due()) {
            early.incrementAndGet();
        }
        if (job.due() == Job.UNTIMED) {
            lastUndelayedMs.accumulateAndGet(nowMs, Math::max);
            missing.decrementAndGet();
        } else if (job.due() < windowEndMs) {
            lateness.record(TimeUnit.MILLISECONDS.toNanos(nowMs - job.due()));
            missing.decrementAndGet();
        }
    }
}
