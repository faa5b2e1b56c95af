package io.braid.cli.topics;

import java.util.Locale;
import java.util.Optional;

/** Warns about topics that exceed the limits of third-party clients. */
final class ClientLimits {
    /** librdkafka's {@code RD_KAFKAP_PARTITIONS_MAX}. Clients built on it reject the metadata of a larger topic. */
    static final int LIBRDKAFKA_PARTITIONS = 100_000;

    private ClientLimits() {}

    /** Returns a warning if the partition count exceeds a limit. */
    static Optional<String> warning(String topic, int partitions) {
        return partitions <= LIBRDKAFKA_PARTITIONS
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "clients based on librdkafka, such as kcat and confluent-kafka, cannot use %s: they support"
                                + " at most %,d partitions per topic",
                        topic,
                        LIBRDKAFKA_PARTITIONS));
    }
}
