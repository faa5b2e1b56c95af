package io.braid.log.keys;

import java.io.IOException;

/** The candidates of one key and partition in one run or tail. Owned by one thread. */
@FunctionalInterface
interface Candidates {
    /** Returns the next offset, or {@link KeyLookup#END}. */
    long next() throws IOException;

    /** Returns the copy of the record that {@link #next} has returned, or null. */
    default RecordCopy copy(long doubts) throws IOException {
        return null;
    }

    /** Returns the key in the {@link KeyReference} of the entry that {@link #next} has returned, or null. */
    default byte[] referencedKey() throws IOException {
        return null;
    }
}
