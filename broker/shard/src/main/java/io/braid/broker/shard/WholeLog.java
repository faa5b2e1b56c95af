package io.braid.broker.shard;

import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.OrderedLog;
import io.braid.log.table.EpochTable;

/**
 * All of a shard's log as it was at one moment, whatever topics are in it. Immutable; any thread.
 *
 * @param epochs where leader epochs begin
 * @param decided whether no transaction was open or had been aborted: then all that is committed to the log counts
 * @param starts records of partitions before these do not count
 * @param marks the views' cached scan results; the only mutable component
 */
public record WholeLog(
        int shardId, OrderedLog entries, EpochTable epochs, boolean decided, LogStarts starts, ViewMarks marks) {
    public LogOffsets offsets() {
        return entries.offsets();
    }

    /** Lowest offset of which anything may be left. */
    public long startOffset() {
        return offsets().of(entries.firstLsn());
    }

    /** First offset behind the log. */
    public long endOffset() {
        return offsets().of(entries.nextLsn());
    }

    /** The leader epoch in which the record at an offset was appended; that of the first one for what is before it. */
    public int epochAt(long offset) {
        return Math.max(0, epochs.epochAt(offsets().lsn(offset)));
    }
}
