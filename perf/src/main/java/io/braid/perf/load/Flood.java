package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Runs a producer at full speed on a dedicated thread. Closing it abandons in-flight records. */
final class Flood implements AutoCloseable {
    private static final long LIMIT_NS = TimeUnit.HOURS.toNanos(1);

    private final LoadProducer producer;
    private final SendLatencies times = new SendLatencies();
    private final Thread thread;
    private volatile boolean closed;

    /** Starts sending immediately and takes ownership of the producer. */
    Flood(LoadProducer producer, LoadTopics topics, int size) {
        this.producer = producer;
        Feed feed = Feed.even(producer, topics, size, new SendFailures());
        this.thread = new Thread(() -> send(feed), "perf-flood");
        thread.setDaemon(true);
        thread.start();
    }

    private void send(Feed feed) {
        try {
            feed.fullSpeed(LIMIT_NS, times);
        } catch (RuntimeException e) {
            if (!closed) { // Closing the producer fails a send that is waiting for buffer memory.
                throw e;
            }
        }
    }

    /** Returns the number of acknowledged records, estimated from the sampled records. */
    long acknowledged() {
        return times.acknowledged().count() * Feed.SAMPLED;
    }

    @Override
    public void close() {
        closed = true;
        producer.close(Duration.ZERO);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
