package io.braid.log.compact;

import java.io.IOException;
import java.util.BitSet;
import java.util.Optional;

/**
 * The records that an {@link Original} still has in a range of offsets.
 *
 * @param present one bit per offset, starting at {@code fromOffset}
 */
public record Survivors(long fromOffset, long endOffset, BitSet present) {
    /** An empty range, which deletes nothing. */
    public static final Survivors UNKNOWN = new Survivors(0, 0, new BitSet());

    /** Supplies the survivors of a partition's batches, in offset order. May block. */
    @FunctionalInterface
    public interface Source {
        /** Returns the survivors of one batch, or empty if the original is unavailable. */
        Optional<Survivors> of(long baseOffset, long lastOffset) throws IOException;
    }

    boolean isDeleted(long offset) {
        return offset >= fromOffset && offset < endOffset && !present.get((int) (offset - fromOffset));
    }
}
