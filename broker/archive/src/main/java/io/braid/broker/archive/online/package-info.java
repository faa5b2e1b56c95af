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
 * <p>The driver ends open transactions. A point can have a commit decision without all its markers, so the driver
 * replays the point's {@code __transaction_state} ({@code PendingCommits}) when it meets an open transaction.
 */
package io.braid.broker.archive.online;
