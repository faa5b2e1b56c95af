package io.braid.perf.measure.load;

import io.braid.perf.measure.ProgressLines;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Sends records, numbered from 0, at full speed or on a schedule. Owned by the sending thread; any thread may call
 * {@link #sent}.
 */
public final class Feed {
    /** At full speed, one in this many records is timed, because timing each one would add significant overhead. */
    public static final int SAMPLED = 16;

    /** Further topic names are built for each record, so that they take at most a sixteenth of the heap. */
    private static final long MAX_NAMES = Runtime.getRuntime().maxMemory() / 1024;

    private final LoadProducer producer;
    private final LoadTopics topics;
    private final String[] names;
    private final IntSupplier choice;
    private final RecordValues values;
    private final SendFailures failures;
    private final AtomicLong sent = new AtomicLong();

    /** Returns a feed that has its metadata. It uses the library's partitioner for one topic, and round-robin for several. */
    public static Feed even(LoadProducer producer, LoadTopics topics, int size, SendFailures failures) {

        IntSupplier choice = topics.topics() == 1 ? () -> LoadProducer.ANY_PARTITION : roundRobin(topics.partitions());
        return new Feed(producer, topics, size, choice, failures).fetchMetadata();
    }

    /**
     * Writes the records that a consumer workload reads. Uses kafka-clients, so that every consumer library reads the
     * same batches.
     *
     * @param log receives the progress
     */
    public static void fill(
            ProducerSettings settings, LoadTopics topics, int size, long records, Consumer<String> log) {
        settings.send(ClientKind.KAFKA, "cannot fill the topic", (producer, failures) -> {
            Feed feed = even(producer, topics, size, failures);
            new ProgressLines(log, "writing", feed::sent, size).during(() -> feed.send(records));
        });
    }

    /** Returns a choice that cycles through the numbers below {@code count}. */
    public static IntSupplier roundRobin(int count) {
        int[] turn = {0};
        return () -> turn[0] = (turn[0] + 1) % count;
    }

    /**
     * Creates a feed.
     *
     * @param choice supplies each record's global partition index (see {@link LoadTopics}), or
     *     {@link LoadProducer#ANY_PARTITION} for any partition of the first topic
     */
    public Feed(LoadProducer producer, LoadTopics topics, int size, IntSupplier choice, SendFailures failures) {
        this.producer = producer;
        this.topics = topics;
        this.choice = choice;
        this.values = new RecordValues(size);
        this.failures = failures;
        this.names = new String[(int) Math.min(topics.topics(), MAX_NAMES)];
        for (int i = 0; i < names.length; i++) {
            names[i] = topics.topic(i);
        }
    }

    /** Fetches the metadata of all topics, so that the first records do not wait for it. */
    public Feed fetchMetadata() {
        for (int topic = 0; topic < topics.topics(); topic++) {
            producer.partitionCount(name(topic));
        }
        return this;
    }

    private String name(int topic) {
        return topic < names.length ? names[topic] : topics.topic(topic);
    }

    /** Waits until all sent records have completed. */
    public void flush() {
        producer.flush();
    }

    public long sent() {
        return sent.getOpaque();
    }

    /** Sends at full speed for the given time, and times one in {@link #SAMPLED} records. */
    public void fullSpeed(long durationNs, SendLatencies times) {
        long endNs = System.nanoTime() + durationNs;
        while (true) {
            long nowNs = System.nanoTime();
            if (nowNs - endNs >= 0) {
                return;
            }
            send(nowNs, timed(nowNs, times));
            for (int i = 1; i < SAMPLED; i++) {
                send(nowNs, failures);
            }
        }
    }

    /** Sends the given number of records at full speed. */
    public void send(long records) {
        for (long i = 0; i < records; i++) {
            send(0, failures);
        }
    }

    /**
     * Sends each record at its scheduled time.
     *
     * @param from the number of the first record
     */
    public void onSchedule(FixedSchedule schedule, long from, long records, SendLatencies times) {
        for (long number = from; number < from + records; number++) {
            long dueNs = schedule.await(number);
            times.late().record(System.nanoTime() - dueNs);
            send(dueNs, timed(dueNs, times));
        }
    }

    private LoadProducer.Completion timed(long sinceNs, SendLatencies times) {
        return (offset, failure) -> {
            if (failure == null) {
                times.acknowledged().record(System.nanoTime() - sinceNs);
            } else {
                failures.done(offset, failure);
            }
        };
    }

    private void send(long timeNs, LoadProducer.Completion completion) {
        long number = sent.getPlain();
        byte[] value = values.next(number, timeNs);
        int index = choice.getAsInt();
        if (index == LoadProducer.ANY_PARTITION) {
            producer.send(names[0], LoadProducer.ANY_PARTITION, value, completion);
        } else {
            producer.send(name(index / topics.perTopic()), topics.partitionOf(index), value, completion);
        }
        sent.setOpaque(number + 1);
    }
}
