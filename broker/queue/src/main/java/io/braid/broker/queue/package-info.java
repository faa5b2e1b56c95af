/**
 * Runs the queues of the shards that a broker leads, on their shard threads. Start at {@code QueueService}.
 *
 * <p>Leaders check their queues against retention every few seconds, even without workers, and log
 * {@code event=queue_problem}. They report deleted unfinished records for an hour or until a leader change, and those
 * keys continue with their next record. The count includes unread transaction markers and aborted records, and omits
 * records that compaction removed before the queue read them. For the unread records of a view it is an estimate, which
 * can miss a deletion far into the backlog or around a leader change.
 *
 * <p>From {@code metadata.version} 15, a partition of a topic with more than 64 partitions has no queue state until its
 * first record. Its state shrinks to 25 to 50 bytes when it has no unfinished record or dead letter, and no delivery
 * for 10 s. It then uses one bit in each worker's session instead of 256 bytes. Moved partitions keep their full state.
 * The state is charged to the user who first fetched it.
 *
 * <p>As in Kafka, a late acknowledgment of a finished record can succeed without changing its outcome. A new leader may
 * not count an interrupted attempt. An accepted record can still arrive in a delayed response or, without ordering,
 * from a former leader that has not noticed the change. A change of the group's coordinator affects neither locks nor
 * acknowledgments.
 *
 * <p>Limitations: With ordering, each key that waits for a retry or a delay needs memory. A 1 GiB heap holds about
 * 200,000 such keys per partition, 100,000 per tenant in a partition, and 400,000 per broker. Beyond that, new records
 * wait, and the status says so. In a view, a key that has fallen behind catches up by scanning the shard instead of its
 * partition's index. In a topic with more than 64 partitions, a backlog that no worker has fetched gets retention
 * warnings only while its user holds less than 30% of its share of memory. In any topic, an added partition may get
 * none before the first fetch.
 */
package io.braid.broker.queue;
