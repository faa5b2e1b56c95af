/**
 * Restores of topics and shards into a running cluster. Start reading at {@code RestoreAttempt}.
 *
 * <p>Topics have no restore state. A new topic's id is a function of the restore's id, which {@code Restore.created}
 * tests in constant time. One record therefore opens any number of topics to clients. The id must be new, because
 * shards and coordinators may still be deleting the old one's data.
 *
 * <p>Clients wait instead of failing. A consumer of a half-filled partition would reset its position, so fetches get
 * OFFSET_NOT_AVAILABLE. OffsetFetch returns UNSTABLE_OFFSET_COMMIT until the groups' offsets are stored. The shard
 * itself rejects producers, with NOT_ENOUGH_REPLICAS, which keeps their first batches in order.
 *
 * <p>A restore that replaces a live topic first fills an internal, <em>staged</em> topic, whose name contains the live
 * topic's id. When all selected topics are complete, it passes the point of no return: one command deletes the live topic
 * and creates the new one, and {@code StagedCopy} fills that without the object store. A rename would save this copy, but
 * the views, queues and scans that follow a shard's log would already have passed the records.
 *
 * <p>The driver ends open transactions. A point can have a commit decision without all its markers, so the driver
 * replays the point's {@code __transaction_state} ({@code PendingCommits}) when it meets an open transaction.
 *
 * <p>A restore holds its point, which survives an outage of up to seven days. Views, queues and scans can receive
 * records before it finishes. It downloads the metadata of each point that it considers. For each shard that held a
 * selected partition, it downloads the state, the indexes and the unarchived records, and then the blocks with that
 * partition's batches. Group offsets and open transactions add the coordinators' shards.
 *
 * <p>The broker that receives the command opens one shard at a time under {@code restore-scratch} in its first log
 * directory, with a 64 MiB cache, and sends 2 MiB at a time to the leaders. Client quotas and limits on stored bytes do
 * not apply. A cluster accepts eight restores, and each broker runs one at a time.
 */
package io.braid.broker.archive.online;
