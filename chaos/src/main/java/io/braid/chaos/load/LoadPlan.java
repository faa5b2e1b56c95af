package io.braid.chaos.load;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import java.util.Map;

/**
 * Parameters of the client load.
 *
 * @param client the client library
 * @param brokers the addresses of all nodes
 * @param recordsPerSecond the total rate of all producers
 * @param recordBytes the mean size of most records; one in fifty is twenty times as large
 * @param producerSettings kafka-clients settings that override the safe defaults; must be empty for Braid's
 *     producer
 * @param seed the seed for sizes, partitions and positions
 */
public record LoadPlan(
        ClientKind client,
        Brokers brokers,
        String topic,
        int partitions,
        int writers,
        int recordsPerSecond,
        int recordBytes,
        int readers,
        int membersPerGroup,
        Map<String, Object> producerSettings,
        long seed) {
    public LoadPlan {
        producerSettings = Map.copyOf(producerSettings);
        if (partitions < 1 || writers < 1 || recordsPerSecond < 1 || recordBytes < 1) {
            throw new IllegalArgumentException("partitions, writers, rate and record size must be positive");
        }
        if (client == ClientKind.BRAID && !producerSettings.isEmpty()) {
            throw new IllegalArgumentException("Braid's producer does not accept kafka-clients settings");
        }
    }
}
