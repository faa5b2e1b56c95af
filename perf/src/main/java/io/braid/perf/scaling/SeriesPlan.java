package io.braid.perf.scaling;

import java.time.Duration;
import java.util.List;

/**
 * The parameters of a partition series. Immutable.
 *
 * @param counts the partition counts, ascending
 * @param perTopic the partitions per topic
 * @param recordBytes the value size
 * @param limit the timeout per step
 * @param restarts whether to restart the node at each count
 */
record SeriesPlan(List<Integer> counts, int perTopic, int recordBytes, Duration limit, boolean restarts) {}
