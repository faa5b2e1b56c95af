package io.braid.perf.measure;

import java.util.function.Function;
import java.util.function.LongSupplier;

/** Writes the records that a consumer workload reads. Stateless; blocks. */
public final class Backlog {
    private Backlog() {}

    /**
     * Writes the records with kafka-clients, so that every consumer library reads the same batches.
     *
     * @param size the value size in bytes
     * @param progress reports the number of records sent
     */
    public static void fill(
            ProducerSettings settings,
            LoadTopics topics,
            int size,
            long records,
            Function<LongSupplier, ProgressLines> progress) {
        SendFailures failures = new SendFailures();
        try (LoadProducer producer = ClientKind.KAFKA.producer(settings)) {
            Feed feed = Feed.even(producer, topics, size, failures);
            feed.fetchMetadata();
            progress.apply(feed::sent).during(() -> {
                feed.send(records);
                producer.flush();
            });
        }
        failures.throwIfAny("cannot fill the topic: " + failures.count() + " records failed");
    }
}
