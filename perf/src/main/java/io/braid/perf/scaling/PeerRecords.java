package io.braid.perf.scaling;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntUnaryOperator;

/** Writes incompressible records to numbered topics, and verifies them. Used by one thread at a time. */
final class PeerRecords {
    private static final int IN_FLIGHT = 2_000;

    private final int[] written;
    private final int recordBytes;

    PeerRecords(int topics, int recordBytes) {
        this.written = new int[topics];
        this.recordBytes = recordBytes;
    }

    /** Sends record {@code i} to {@code topicOf(i)}, and waits for all acknowledgments. */
    void write(Peer.Client client, int records, IntUnaryOperator topicOf) throws Exception {
        Semaphore window = new Semaphore(IN_FLIGHT);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < records && failure.get() == null; i++) {
            int topic = topicOf.applyAsInt(i);
            window.acquire();
            var unused = client.send(topic, value(topic, written[topic]++)).whenComplete((result, error) -> {
                failure.compareAndSet(null, error);
                window.release();
            });
        }
        window.acquire(IN_FLIGHT);
        if (failure.get() != null) {
            throw new ExecutionException(failure.get());
        }
    }

    /** Reads and verifies a topic, and returns the duration of the read alone in nanoseconds. */
    long read(Peer.Client client, int topic) throws Exception {
        long startedNs = System.nanoTime();
        List<byte[]> values = client.read(topic, written[topic]);
        long tookNs = System.nanoTime() - startedNs;
        if (values.size() != written[topic]) {
            throw new IOException("topic " + topic + " has " + values.size() + " records instead of " + written[topic]);
        }
        for (int i = 0; i < values.size(); i++) {
            if (!Arrays.equals(values.get(i), value(topic, i))) {
                throw new IOException("record " + i + " of topic " + topic + " differs from the record written");
            }
        }
        return tookNs;
    }

    private byte[] value(int topic, int sequence) {
        byte[] value = new byte[recordBytes];
        new SplittableRandom(((long) topic << 32) | sequence).nextBytes(value);
        return value;
    }
}
