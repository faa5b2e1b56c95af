package io.braid.perf.measure.load;

import io.braid.perf.measure.load.LoadConsumer.RecordVisitor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Polls one consumer and verifies the sequence numbers. Owned by the polling thread; any thread may read the count. */
public final class VerifyingReader {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long QUIET_NS = Duration.ofSeconds(30).toNanos();

    private final LoadConsumer consumer;
    private final ReceivedSequences check;
    private final RecordVisitor visitor;
    private final AtomicLong received = new AtomicLong();
    private long others;

    public VerifyingReader(LoadConsumer consumer) {
        this(consumer, new ReceivedSequences(), (topic, partition, offset, value) -> {});
    }

    /**
     * Creates a reader.
     *
     * @param also receives each workload record after verification
     */
    public VerifyingReader(LoadConsumer consumer, ReceivedSequences check, RecordVisitor also) {
        this.consumer = consumer;
        this.check = check;
        this.visitor = (topic, partition, offset, value) -> {
            if (RecordValues.isWorkloadValue(value)) {
                check.onRecord(topic, partition, RecordValues.sequence(value));
                also.onRecord(topic, partition, offset, value);
            } else {
                others++;
            }
        };
    }

    /**
     * Polls until the given number of workload records has been read, no record arrives for 30 seconds, or the thread
     * is interrupted.
     *
     * @return the number of records read
     */
    public long readUntil(long records) {
        long quietSinceNs = System.nanoTime();
        while (check.received() < records
                && System.nanoTime() - quietSinceNs < QUIET_NS
                && !Thread.currentThread().isInterrupted()) {
            if (consumer.poll(POLL, visitor) > 0) {
                quietSinceNs = System.nanoTime();
                received.setOpaque(check.received());
            }
        }
        return check.received();
    }

    /** Reads the topics from the beginning, and returns the verification error or an empty string. */
    public String readAll(LoadTopics topics, long records) {
        consumer.assignFromBeginning(topics.all());
        readUntil(records);
        return problem(records);
    }

    /** See {@link ReceivedSequences#problem}. */
    public String problem(long sent) {
        return check.problem(sent);
    }

    /** Polls until a readiness probe record arrives, for at most 30 seconds. */
    public void readOthers() {
        long sinceNs = System.nanoTime();
        while (others == 0 && System.nanoTime() - sinceNs < QUIET_NS) {
            consumer.poll(POLL, visitor);
        }
    }

    /** Returns the number of workload records read. */
    public long received() {
        return received.getOpaque();
    }
}
