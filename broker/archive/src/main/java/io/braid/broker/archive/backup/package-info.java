/**
 * Creates and expires the restore points of a running cluster. Start at {@link io.braid.broker.archive.backup.Backups}.
 *
 * <p>A point needs the controllers and a leader for every shard of each pool that a topic or view uses, and no
 * partition move may start or end during its cut. After a failed cut, moves wait for 5 s. The broker retries for 30 s,
 * and then logs {@code event=backup_failed}. It repeats a failed periodic point within five minutes.
 */
package io.braid.broker.archive.backup;
