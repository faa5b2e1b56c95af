package io.braid.log.keys;

import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Lists the distinct names with a prefix in runs and tails. Each step seeks only in the sources of the last name. Owned by one thread. */
final class NameMerge {
    /** Finds the first name that is not below a given one, or returns null. The given names never decrease. */
    @FunctionalInterface
    interface Source {
        byte[] ceiling(byte[] from) throws IOException;
    }

    private final byte[] prefix;
    private final List<Source> sources = new ArrayList<>();

    /** The last result of each source, which is null after its end. */
    private final byte[][] heads;

    private byte[] from;

    NameMerge(List<RunLookup> runs, List<KeyTail> tails, byte[] prefix, byte[] from, boolean mayBlock)
            throws WouldBlockException {
        this.prefix = prefix;
        this.from = Arrays.compareUnsigned(from, prefix) < 0 ? prefix : from;
        runs.forEach(run -> sources.add(run::ceiling));
        for (KeyTail tail : tails) {
            sources.add(tail.names(prefix, mayBlock));
        }
        heads = new byte[sources.size()][0];
    }

    /** Returns the next name, or null after the last. */
    byte[] next() throws IOException {
        byte[] first = null;
        for (int i = 0; i < heads.length; i++) {
            if (heads[i] != null && Arrays.compareUnsigned(heads[i], from) < 0) {
                heads[i] = sources.get(i).ceiling(from);
            }
            if (heads[i] != null && (first == null || Arrays.compareUnsigned(heads[i], first) < 0)) {
                first = heads[i];
            }
        }
        if (first == null
                || !Arrays.equals(first, 0, Math.min(first.length, prefix.length), prefix, 0, prefix.length)) {
            return null;
        }
        from = Arrays.copyOf(first, first.length + 1);
        return first;
    }
}
