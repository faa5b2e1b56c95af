package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.LoadConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads all partitions from offset 0 with manual assignment, and occasionally seeks back in one. An out-of-range
 * position is an error.
 */
final class AssignedReader implements TailReader {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int POLLS_BETWEEN_SEEKS = 100;
    private static final int MAX_SEEK_BACK = 2000;

    private final LoadPlan plan;
    private final HistoryFile history;
    private final String process;
    private final LoadConsumer consumer;
    private final Random random;
    private volatile boolean stopping;
    private volatile ReaderSteps steps;

    AssignedReader(LoadPlan plan, HistoryFile history, String process, LoadConsumer consumer, long seed) {
        this.plan = plan;
        this.history = history;
        this.process = process;
        this.consumer = consumer;
        this.random = new Random(seed);
    }

    @Override
    public String name() {
        return process;
    }

    @Override
    public void stop() {
        stopping = true;
    }

    @Override
    public long nextOffset(int partition) {
        ReaderSteps now = steps;
        return now == null ? -1 : now.nextOffset(partition);
    }

    @Override
    public void run() {
        try {
            ReaderSteps mine = new ReaderSteps(history, process, consumer);
            List<TopicPartition> all = new ArrayList<>();
            IntStream.range(0, plan.partitions()).forEach(p -> all.add(new TopicPartition(plan.topic(), p)));
            consumer.assign(all);
            all.forEach(partition -> seek(partition, 0));
            steps = mine;
            while (!stopping) {
                if (!mine.poll(POLL)) {
                    pause();
                }
                if (random.nextInt(POLLS_BETWEEN_SEEKS) == 0) {
                    TopicPartition partition = all.get(random.nextInt(all.size()));
                    long next = mine.nextOffset(partition.partition());
                    if (next > 0) {
                        seek(partition, Math.max(0, next - random.nextInt(MAX_SEEK_BACK)));
                    }
                }
            }
        } finally {
            consumer.close();
        }
    }

    private void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
        history.add(new Op.Assign(history.nowMs(), process, "", partition.partition(), offset));
    }

    /** Backs off after an error. */
    private static void pause() {
        try {
            Thread.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
