package io.braid.perf.queue;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/** Loads one queue with records of random keys. Owned by one thread. */
final class QueueLoad {
    private static final int FIRST_BACKLOG = 20_000;
    private static final int MAX_BACKLOG = 3_000_000;

    private final String topic;
    private final int partitions;
    private final int keys;
    private final JobWriter writer;
    private final JobLedger ledger;
    private final SplittableRandom random = new SplittableRandom(1);
    private double recordsPerS;

    QueueLoad(String topic, int partitions, int keys, JobWriter writer) {
        this.topic = topic;
        this.partitions = partitions;
        this.keys = keys;
        this.writer = writer;
        this.ledger = new JobLedger(keys);
    }

    JobLedger ledger() {
        return ledger;
    }

    /** The records that the workers drained, and the resources that this took. */
    record Drained(long records, UsageWindow.Usage usage) {
        Drained plus(Drained other) {
            return new Drained(records + other.records, usage.plus(other.usage));
        }

        double recordsPerS() {
            return records / usage.seconds();
        }

        double cpuMicrosPerRecord() {
            return usage.brokerCpuSeconds() * 1e6 / records;
        }
    }

    /** Writes backlogs while the workers are paused, and measures only the draining, for about the given time in total. */
    Drained drain(Workers workers, List<Long> pids, double seconds) throws Exception {
        Drained total = new Drained(0, new UsageWindow.Usage(0, 0, 0, 0, 0, 0));
        while (total.usage().seconds() < 0.75 * seconds) {
            double expected = recordsPerS * (seconds - total.usage().seconds());
            int backlog = (int) Math.max(FIRST_BACKLOG, Math.min(MAX_BACKLOG, expected));
            UsageWindow window = workers.paused(() -> {
                for (int i = 0; i < backlog; i++) {
                    add(Job.UNTIMED);
                }
                writer.flush();
                return UsageWindow.start(pids);
            });
            workers.awaitRecords(ledger::pending);
            UsageWindow.Usage usage = window.stop();
            recordsPerS = backlog / usage.seconds();
            total = total.plus(new Drained(backlog, usage));
        }
        return total;
    }

    /** Writes at a fixed rate, and returns the latencies from each scheduled write to its delivery. */
    LatencyRecorder atRate(Workers workers, int rate, int seconds) throws IOException, InterruptedException {
        return workers.measure(writer, rate, seconds, this::add);
    }

    private void add(long dueNs) throws IOException, InterruptedException {
        int key = random.nextInt(keys);
        writer.add(topic, key % partitions, ledger.next(key, dueNs));
    }
}
