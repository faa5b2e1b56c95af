package io.braid.perf.measure;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.common.errors.TimeoutException;

/** Detects whether a cluster runs Braid or Apache Kafka. Stateless; blocks. */
public final class BrokerName {
    /** A KIP-584 feature that Apache Kafka reports in KRaft mode since 3.9, and Braid never reports. */
    private static final String FEATURE_OF_KAFKA = "kraft.version";

    private static final int TIMEOUT_SECONDS = 30;

    private BrokerName() {}

    /**
     * Returns {@code braid} or {@code kafka}, as used in result lines.
     *
     * @param admin a client connected to {@code brokers}
     * @throws TimeoutException if no broker responds
     */
    public static String of(Admin admin, Brokers brokers) {
        var options = new DescribeFeaturesOptions().timeoutMs(TIMEOUT_SECONDS * 1_000);
        try {
            var features = AdminCalls.get(admin.describeFeatures(options).featureMetadata());
            return features.supportedFeatures().containsKey(FEATURE_OF_KAFKA) ? "kafka" : "braid";
        } catch (TimeoutException e) {
            throw new TimeoutException(
                    "no broker at " + brokers.bootstrap() + " responded within " + TIMEOUT_SECONDS + " s");
        }
    }
}
