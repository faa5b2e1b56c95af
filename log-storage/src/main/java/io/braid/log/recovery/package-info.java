/**
 * Recovers a log from its files when it is opened, and rebuilds the files that can be derived from the others. Read
 * {@link io.braid.log.recovery.LogRecovery} first. Internal to this module.
 *
 * <p>Limitations: Below the checkpoint, recovery finds missing and shortened segments, but reads no entries. A read of a
 * corrupt batch fails, and {@code braid log verify} finds all of them. Without a valid
 * checkpoint, recovery also reports the segments that retention deleted as lost. After a restart, truncating a log's
 * uncommitted tail replays the log from the checkpoint.
 */
package io.braid.log.recovery;
