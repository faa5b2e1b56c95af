/**
 * The messages with which a consumer reads a wide topic in the order of its shards' logs, without naming its
 * partitions. Start at {@link io.braid.protocol.scan.ScanFetchRequest}. A message is used by one thread at a time.
 *
 * <p>With {@code read_committed}, batches are marked as aborted or unstable. The scan passes an open transaction and
 * sends only the headers of unstable batches, so the client must fetch that partition by offset. A gateway forwards
 * each request unchanged to the leader of its first shard. The errors are:
 *
 * <ul>
 *   <li>UNSUPPORTED_FOR_MESSAGE_FORMAT: Use Fetch: the topic is a view or internal, or may have batches from before
 *       {@code metadata.version} 8, or the cluster cannot track another scanned pattern or narrow topic.
 *   <li>NOT_LEADER_OR_FOLLOWER, UNKNOWN_LEADER_EPOCH: The broker does not lead the shard, has not yet committed the
 *       entries of earlier leaders, or lacks the position's epoch. Refresh the metadata and retry.
 *   <li>UNKNOWN_TOPIC_OR_PARTITION: A range exceeds the topic in this broker's metadata.
 *   <li>OFFSET_NOT_AVAILABLE: The log changed during LocateOffsets. Retry.
 *   <li>CORRUPT_MESSAGE: The next batch is corrupt on disk.
 *   <li>KAFKA_STORAGE_ERROR: The disk or the object store failed.
 * </ul>
 *
 * <p>ResumePoints requires READ on the group and the topic, and is validated like a member's offset commit. In a
 * consumer group, the member must have owned the partitions since its epoch. Otherwise it gets FENCED_MEMBER_EPOCH, or
 * the error for a stale epoch. New points that overlap or exceed the ranges cause INVALID_REQUEST.
 */
package io.braid.protocol.scan;
