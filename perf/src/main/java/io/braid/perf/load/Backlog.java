package io.braid.perf.load;

import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ProgressLines;
import io.braid.perf.measure.SendFailures;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Writes the records that a consumer workload reads. Stateless; blocks. */
final class Backlog {
    private Backlog() {}

    /**
     * Writes the records with kafka-clients, so that every consumer library reads the same batches.
     *
     * @param size the value size in bytes
     * @param progress reports the number of records sent
     */
    static void fill(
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
