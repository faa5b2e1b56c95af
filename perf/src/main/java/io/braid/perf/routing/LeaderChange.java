package io.braid.perf.routing;

/**
 * A leader change of one partition.
 *
 * @param appliedMs the wall-clock time at which the first broker applied it
 */
record LeaderChange(int partition, int leaderEpoch, int leader, long appliedMs) {}
