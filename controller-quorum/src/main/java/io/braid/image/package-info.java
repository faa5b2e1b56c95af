/**
 * The immutable metadata image of the cluster: topics, shards, pools, brokers and configs at one version. Start with
 * {@link io.braid.image.ClusterImage}. Controllers and brokers build images only by applying
 * {@link io.braid.image.MetadataRecord}s. Any thread may read an image.
 *
 * <p>A node loads the topics that a request names before it handles the request. Network and shard threads still read
 * topic files in these cases:
 *
 * <ul>
 *   <li>A topic leaves the cache, or its file is merged, while its request is in flight.
 *   <li>A coordinator checks a group's subscriptions, assigns or describes its partitions, or lists or expires its
 *       offsets.
 *   <li>A queue or a share session revisits a topic, or DescribeTransactions names the partitions of a transaction.
 *   <li>A gateway reopens its fetch session with a leader.
 *   <li>A network thread encodes a Metadata response for all topics, or checks a new name for collisions. Another
 *       thread has just read those pages, so the metric omits these reads.
 * </ul>
 *
 * <p>These operations take time for each topic, on other threads:
 *
 * <ul>
 *   <li>Creating a view or a link reads the topics with the prefix, and delays other metadata changes meanwhile. So
 *       does raising {@code metadata.version} to 15, which writes all topics to a file.
 *   <li>A running broker that receives a snapshot, or misses 250,000 topic changes, compares all topics before it
 *       applies further metadata.
 *   <li>A rule that deletes empty topics or throttles replicas, and a pattern subscription, read the topics with their
 *       prefix. So do the console's totals.
 *   <li>A restart check reads all topics if a rule sets {@code min.insync.replicas}. So does a restore that salvages a
 *       shard.
 *   <li>After a start, retention, compaction and {@code stored_bytes} quotas look up each topic that has data.
 * </ul>
 */
package io.braid.image;
