package io.braid.log.entry;

/**
 * A range of flushed or witnessed entries that recovery could not find. A replica with such a gap must not be leader or in sync
 * until it has been repaired from another replica.
 *
 * @param fromLsn the first lost LSN
 * @param toLsn the exclusive end; equals {@code fromLsn} if an unknown amount was lost at the end of the log
 * @param reason a human-readable explanation
 */
public record LostEntries(long fromLsn, long toLsn, String reason) {}
