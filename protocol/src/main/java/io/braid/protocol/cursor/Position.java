package io.braid.protocol.cursor;

/**
 * The part of a {@link Cursor} for one partition. An unclean election or a restore reuses offsets, but only in a later leader epoch (KIP-320).
 *
 * @param epoch a leader epoch in which the log had all records that the reader has passed, or {@link #NO_EPOCH}
 */
public record Position(long offset, int epoch) {
    public static final int NO_EPOCH = -1;

    public Position {
        epoch = offset == 0 ? NO_EPOCH : epoch; // no truncation invalidates the first offset
    }

    public static Position at(long offset) {
        return new Position(offset, NO_EPOCH);
    }

    public boolean hasEpoch() {
        return epoch >= 0;
    }
}
