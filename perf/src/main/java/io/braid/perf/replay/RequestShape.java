package io.braid.perf.replay;

import org.apache.kafka.common.compress.Compression;

/**
 * The contents of each Produce request. Immutable.
 *
 * @param records the records per batch
 * @param batches the maximum batches per request, each for a different partition
 */
record RequestShape(int valueBytes, int records, int batches, Compression compression) {}
