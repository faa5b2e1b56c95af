/**
 * Handlers that describe the cluster to clients: Metadata, DescribeCluster, DescribeTopicPartitions and the metadata
 * watch.
 *
 * <p>Read {@link io.braid.broker.metadata.MetadataHandler} first. Handlers run on network event loops and must not
 * block. They build large responses on the executor that they were given.
 */
package io.braid.broker.metadata;
