package io.braid.log.table;

/**
 * The end of an epoch in a log, which a leader returns to a follower whose log diverges.
 *
 * @param leaderEpoch the log's highest epoch that does not exceed the requested one, or -1 if there is none
 * @param endLsn the exclusive end LSN, or 0 if there is no such epoch
 */
public record EpochEndLsn(int leaderEpoch, long endLsn) {}
