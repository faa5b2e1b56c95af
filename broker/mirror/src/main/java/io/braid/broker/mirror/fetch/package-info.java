/**
 * Copies the records of the mirrored partitions that this broker leads. {@link
 * io.braid.broker.mirror.fetch.PartitionFetcher} is the pure core that decides about one partition, and {@link
 * io.braid.broker.mirror.fetch.Fetchers} runs one thread per link, which owns everything else in this package.
 */
package io.braid.broker.mirror.fetch;
