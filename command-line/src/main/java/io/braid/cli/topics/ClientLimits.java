package io.braid.cli.topics;

import java.util.Locale;
import java.util.Optional;

/** What clients of other people cannot take, so that a topic is not made that they cannot use unknowingly. */
final class ClientLimits {
    /** {@code RD_KAFKAP_PARTITIONS_MAX}: above it librdkafka refuses the topic's metadata, and so each of its clients. */
    static final int LIBRDKAFKA_PARTITIONS = 100_000;

    private ClientLimits() {}

    /** What is to be known of a topic with so many partitions. */
    static Optional<String> warning(String topic, int partitions) {
        return partitions <= LIBRDKAFKA_PARTITIONS
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "clients that rest on librdkafka, such as kcat and confluent-kafka, cannot use %s: they take %,d"
                                + " partitions in a topic",
                        topic,
                        LIBRDKAFKA_PARTITIONS));
    }
}
