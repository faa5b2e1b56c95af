package io.braid.perf.scaling;

import java.util.List;

/**
 * The parameters of a partition series. Immutable.
 *
 * @param counts the partition counts, ascending
 * @param perTopic the partitions per topic
 * @param recordBytes the value size
 * @param limitSeconds the timeout per step
 * @param restarts whether to restart the node at each count
 */
record SeriesPlan(List<Integer> counts, int perTopic, int recordBytes, long limitSeconds, boolean restarts) {
    SeriesPlan {
        counts = List.copyOf(counts);
        for (int i = 0; i < counts.size(); i++) {
            if (counts.get(i) <= (i == 0 ? 0 : counts.get(i - 1))) {
                throw new IllegalArgumentException("--counts must be positive and ascending: " + counts);
            }
        }
    }
}
