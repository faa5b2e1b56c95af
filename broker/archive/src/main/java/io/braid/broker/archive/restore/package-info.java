/**
 * Fills the empty directories of a stopped node from a restore point. Start at {@link io.braid.broker.archive.restore.NodeRestore}.
 *
 * <p>A partial restore stores the missing ranges as {@code restore/shard-N.missing} under the new cluster id. A damaged
 * catalog loses nothing, because the snapshot has a copy. A damaged block loses the batches in its 128 KiB, a damaged
 * index all batches of its object, and a damaged snapshot everything after the intact part of the shard's archive. For
 * a compacted object, the ranges are upper bounds. Older segments replace its records, but only after the last one that
 * may be aborted, which the restore finds by reading the shard's records again.
 */
package io.braid.broker.archive.restore;
