package io.braid.perf.load;

import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ProgressLines;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;

/** Records that are there before a load begins to read. Stateless; blocks. */
final class Backlog {
    private Backlog() {}

    /**
     * Writes them with kafka-clients, so that the batches are the same whoever reads.
     *
     * @param size of a value, in bytes
     * @param progress shows how many were sent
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
            feed.learnTopics();
            progress.apply(feed::sent).during(() -> {
                feed.send(records);
                producer.flush();
            });
        }
        if (failures.count() > 0) {
            throw new KafkaException("the topic could not be filled: " + failures.count() + " records failed");
        }
    }
}
