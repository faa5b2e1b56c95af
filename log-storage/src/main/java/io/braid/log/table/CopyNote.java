package io.braid.log.table;

/**
 * The 64 bits of an entry header that update a partition's {@link CopyState}. Stateless.
 *
 * <pre>
 * bits 32-63   with a copied batch: the source's leader epoch
 *              without a batch: the fault (bits 32-39), and whether to drop the oldest open transaction (bit 40)
 * bits  0-31   the time at which the copy was complete, in unsigned seconds, or 0 for no change
 * </pre>
 *
 * <p>A note without a batch that has bit 62 instead holds {@link StreamState#usedUntilMs} in its lower bits.
 */
public final class CopyNote {
    /** Drops the partition's oldest open transaction, whose records are below the log start offset. */
    public static final long DROP_TRANSACTION = 1L << 40;

    private static final long STREAM_USE = 1L << 62;
    private static final long SECONDS = 0xffff_ffffL;

    private CopyNote() {}

    /** Returns the note of a copied batch. */
    public static long ofBatch(int sourceEpoch, long syncedMs) {
        return (long) Math.max(-1, sourceEpoch) << 32 | seconds(syncedMs);
    }

    /** Returns a note without a batch. */
    public static long of(byte fault, long syncedMs) {
        return (fault & 0xffL) << 32 | seconds(syncedMs);
    }

    public static long ofStreamUse(long usedUntilMs) {
        return STREAM_USE | usedUntilMs;
    }

    /** Returns the time in a note without a batch, or 0 if the note concerns a copy. */
    public static long usedUntilMs(long note) {
        return (note & STREAM_USE) == 0 ? 0 : note & ~STREAM_USE;
    }

    private static long seconds(long timeMs) {
        return Math.max(0, Math.min(SECONDS, timeMs / 1000));
    }

    public static int sourceEpoch(long note) {
        return (int) (note >> 32);
    }

    public static byte fault(long note) {
        return usedUntilMs(note) > 0 ? 0 : (byte) (note >> 32);
    }

    public static long syncedMs(long note) {
        return (note & SECONDS) * 1000;
    }
}
