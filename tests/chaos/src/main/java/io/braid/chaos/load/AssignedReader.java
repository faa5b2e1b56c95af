package io.braid.chaos.load;

import io.braid.perf.measure.load.LoadConsumer;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads all partitions from offset 0 with manual assignment, and occasionally seeks back in one. An out-of-range
 * position is an error.
 */
final class AssignedReader extends TailReader {
    private static final int POLLS_BETWEEN_SEEKS = 100;
    private static final int MAX_SEEK_BACK = 2000;

    private final List<TopicPartition> partitions;

    AssignedReader(Clients clients, String name, LoadConsumer consumer, List<TopicPartition> partitions, long seed) {
        super(clients, name, consumer, seed);
        this.partitions = partitions;
    }

    @Override
    protected void run() throws InterruptedException {
        try (consumer) {
            steps.assignFromZero(partitions);
            while (!stopping()) {
                if (!steps.poll(POLL)) {
                    Thread.sleep(POLL.toMillis());
                }
                if (random.nextInt(POLLS_BETWEEN_SEEKS) == 0) {
                    TopicPartition partition = partitions.get(random.nextInt(partitions.size()));
                    long next = nextOffset(partition.partition());
                    if (next > 0) {
                        steps.seek(partition, Math.max(0, next - random.nextInt(MAX_SEEK_BACK)));
                    }
                }
            }
        }
    }
}
