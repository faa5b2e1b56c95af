/**
 * Recovers a log from its files when it is opened, and rebuilds the files that can be derived from the others. Read
 * {@link io.braid.log.recovery.LogRecovery} first. Internal to this module.
 *
 * <p>Limitations: Recovery does not detect a gap below the checkpoint; {@code braid log verify} does. A log with a
 * known gap postpones routine checkpoints until its next append, but not those that free disk space or memory or that
 * the archive needs. A replica that restarts between such a checkpoint and its repair keeps the gap. Without a valid
 * checkpoint, recovery also reports the segments that retention deleted as lost. After a restart, truncating a log's
 * uncommitted tail replays the log from the checkpoint.
 */
package io.braid.log.recovery;
