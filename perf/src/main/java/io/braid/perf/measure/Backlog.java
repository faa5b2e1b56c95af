package io.braid.perf.measure;

import java.util.function.Consumer;

/** Writes the records that a consumer workload reads. Stateless; blocks. */
public final class Backlog {
    private Backlog() {}

    /**
     * Writes the records with kafka-clients, so that every consumer library reads the same batches.
     *
     * @param size the value size in bytes
     * @param log receives the progress
     */
    public static void fill(
            ProducerSettings settings, LoadTopics topics, int size, long records, Consumer<String> log) {
        SendFailures failures = new SendFailures();
        try (LoadProducer producer = ClientKind.KAFKA.producer(settings)) {
            Feed feed = Feed.even(producer, topics, size, failures);
            feed.fetchMetadata();
            new ProgressLines(log, "writing", feed::sent, size).during(() -> {
                feed.send(records);
                producer.flush();
            });
        }
        failures.throwIfAny("cannot fill the topic: " + failures.count() + " records failed");
    }
}
