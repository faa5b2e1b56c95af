package io.braid.chaos.load;

import io.braid.perf.measure.load.ClientKind;

/**
 * Parameters of the client load.
 *
 * @param recordsPerSecond the total rate of all producers
 * @param recordBytes the mean size of most records; one in fifty is twenty times as large
 * @param seed the seed for sizes, partitions and positions
 */
public record LoadPlan(
        ClientKind client,
        String topic,
        int partitions,
        int recordsPerSecond,
        int recordBytes,
        int membersPerGroup,
        long seed) {
    static final int WRITERS = 3;
    static final int READERS = 2;

    public LoadPlan {
        if (partitions < 1 || recordsPerSecond < 1 || recordBytes < 1) {
            throw new IllegalArgumentException("partitions, rate and record size must be positive");
        }
    }
}
