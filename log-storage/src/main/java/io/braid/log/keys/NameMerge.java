package io.braid.log.keys;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;

/** Lists the distinct names with a prefix in runs and tails. Each step seeks only in the sources of the last name. Owned by one thread. */
final class NameMerge {
    /** Finds the first name that is not below a given one, or returns null. The given names never decrease. */
    @FunctionalInterface
    private interface Source {
        byte[] ceiling(byte[] from) throws IOException;
    }

    /** One pass over a tail collects this many names. */
    private static final int TAIL_NAMES = 1024;

    private final byte[] prefix;
    private final List<Source> sources = new ArrayList<>();

    /** The last result of each source, which is null after its end. */
    private final byte[][] heads;

    private byte[] from;

    NameMerge(List<RunLookup> runs, List<KeyTail> tails, byte[] prefix, byte[] from, boolean mayBlock) {
        this.prefix = prefix;
        this.from = Arrays.compareUnsigned(from, prefix) < 0 ? prefix : from;
        runs.forEach(run -> sources.add(run::ceiling));
        tails.forEach(tail -> sources.add(ofTail(tail, mayBlock)));
        heads = new byte[sources.size()][0];
    }

    private Source ofTail(KeyTail tail, boolean mayBlock) {
        return new Source() {
            private NavigableSet<byte[]> names;

            @Override
            public byte[] ceiling(byte[] name) throws IOException {
                if (names == null || (names.size() == TAIL_NAMES && names.ceiling(name) == null)) {
                    names = tail.names(prefix, name, TAIL_NAMES, mayBlock);
                }
                return names.ceiling(name);
            }
        };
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
