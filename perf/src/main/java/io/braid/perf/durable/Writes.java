package io.braid.perf.durable;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SendLatencies;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/** The loads of kafka-clients' producers. They throw if a record fails. Stateless. */
final class Writes {
    private Writes() {}

    /** Returns the acknowledged MB/s of producers at full speed. Each has connected before its time starts. */
    static double mbPerS(ProducerSettings settings, LoadTopics topic, int size, int producers, int seconds) {
        return mbPerS(settings, topic, size, producers, seconds, new LongAdder());
    }

    /** Also adds up the size of the values. */
    static double mbPerS(
            ProducerSettings settings, LoadTopics topic, int size, int producers, int seconds, LongAdder bytes) {
        DoubleAdder rate = new DoubleAdder();
        try (Driver driver = new Driver()) {
            for (int i = 0; i < producers; i++) {
                driver.start(
                        "producer",
                        () -> settings.send(ClientKind.KAFKA, "a write failed", (producer, failures) -> {
                            Feed feed = Feed.even(producer, topic, size, failures);
                            feed.send(1);
                            feed.flush();
                            long startNs = System.nanoTime();
                            feed.fullSpeed(TimeUnit.SECONDS.toNanos(seconds), new SendLatencies());
                            feed.flush();
                            bytes.add(feed.sent() * size);
                            rate.add(1e3 * feed.sent() * size / (System.nanoTime() - startNs));
                        }));
            }
            driver.finish();
        }
        return rate.sum();
    }

    /** Returns the median time in ms of single records, each of which waits for its acknowledgment and then for {@code pause}. */
    static double p50Ms(ProducerSettings settings, LoadTopics topic, int seconds, Runnable pause) {
        LatencyRecorder times = new LatencyRecorder();
        settings.with("linger.ms", 0).send(ClientKind.KAFKA, "a write failed", (producer, failures) -> {
            Feed feed = Feed.even(producer, topic, 100, failures);
            feed.send(1);
            feed.flush();
            for (long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds); System.nanoTime() - endNs < 0; ) {
                long startNs = System.nanoTime();
                feed.send(1);
                feed.flush();
                times.record(System.nanoTime() - startNs);
                pause.run();
            }
        });
        return times.percentileMs(50);
    }
}
