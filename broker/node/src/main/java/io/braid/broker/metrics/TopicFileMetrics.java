package io.braid.broker.metrics;

import java.util.concurrent.atomic.LongAdder;

/** The metrics of a node's topic files. Thread-safe. */
public final class TopicFileMetrics {

    private final LongAdder networkReads = new LongAdder();
    private final LongAdder shardReads = new LongAdder();
    private final LongAdder otherReads = new LongAdder();

    TopicFileMetrics(Meters meters) {

        meters.counter(Metric.TOPIC_FILE_READS, networkReads::sum, "network");
        meters.counter(Metric.TOPIC_FILE_READS, shardReads::sum, "shard");
        meters.counter(Metric.TOPIC_FILE_READS, otherReads::sum, "other");
    }

    /** Records a read by the calling thread. Event loops and shard threads should not wait for the disk. */
    public void onRead() {
        String thread = Thread.currentThread().getName();
        if (thread.startsWith("braid-network")
                || thread.startsWith("stream-network")
                || thread.startsWith("admin-network")) {
            networkReads.increment();
        } else if (thread.startsWith("braid-shard-")) {
            shardReads.increment();
        } else {
            otherReads.increment();
        }
    }
}
