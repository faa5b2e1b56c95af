package io.braid.perf.measure.load;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadProducer.Completion;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.KafkaException;

/** Counts failed sends. One instance serves as the callback of all sends. Thread-safe. */
public final class SendFailures implements Completion {
    private final AtomicReference<Exception> first = new AtomicReference<>();
    private final LongAdder count = new LongAdder();
    private final Map<String, LongAdder> kinds = new ConcurrentHashMap<>();

    @Override
    public void done(long offset, Exception failure) {
        if (failure != null) {
            first.compareAndSet(null, failure);
            count.increment();
            kinds.computeIfAbsent(failure.getClass().getSimpleName(), k -> new LongAdder())
                    .increment();
        }
    }

    public long count() {
        return count.sum();
    }

    /** Adds {@code failed} and, if any send failed, {@code failures} by exception class. */
    public void putInto(ResultLine line) {
        line.put("failed", count());
        if (!kinds.isEmpty()) {
            line.put("failures", new TreeMap<>(kinds).toString());
        }
    }

    /** Throws a KafkaException with the message and the first failure, if any send has failed. */
    public void throwIfAny(String message) {
        if (first.get() != null) {
            throw new KafkaException(message, first.get());
        }
    }
}
