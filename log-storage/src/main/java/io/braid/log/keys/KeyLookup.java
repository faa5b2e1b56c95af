package io.braid.log.keys;

import io.braid.protocol.keys.KeyTerms;
import java.io.IOException;

/**
 * Finds the <em>candidate</em> offsets of keys in one topic of a shard. Every committed record of a key is a candidate,
 * including the records of open and aborted transactions. Records with a null key and control records are not indexed.
 *
 * <p>A candidate without a {@linkplain Offsets#copy copy} may have another key if release 0.5.0 has indexed it, so the caller must read it
 * from the log. Any candidate may be erased, lost, removed by compaction, or be below the log start offset or beyond the high watermark of the caller's snapshot. Its
 * partition may be a copy that a move has left behind or has not completed.
 *
 * <p>A lookup {@linkplain KeyIndexView#open(Uuid, String, boolean) for a header} accepts the header's values in place of keys.
 * It covers records with a null key too. Even a candidate with a copy may have another value.
 *
 * <p>Used by one thread at a time. Every method can throw the exceptions of {@link KeyIndexView#open}.
 */
public interface KeyLookup extends AutoCloseable {
    /** The result of {@link Offsets#next} after the last candidate. */
    long END = -1;

    /** Iterates over the candidates of one key in one partition. Several may be in use until the lookup is closed. */
    interface Offsets {
        /** Returns the next offset, or {@link #END}. No offset is returned twice. */
        long next() throws IOException;

        /** Returns the copy of the record that {@link #next} has returned last, or null if only the log has it. */
        RecordCopy copy() throws IOException;

        /** Returns the key of a header's candidate that has a copy, or null in a lookup of keys. */
        byte[] recordKey();
    }

    /** Iterates over the {@linkplain KeyTerms terms} of keys, in the order of their unsigned bytes. */
    @FunctionalInterface
    interface Keys {
        /** Returns null after the last term. */
        byte[] next() throws IOException;
    }

    /** Reads the keys that are too long for the index. */
    @FunctionalInterface
    interface LoggedKeys {
        /** Returns null if the log no longer has the record. */
        byte[] keyAt(int storedAs, long offset) throws IOException;
    }

    /** Returns the stored numbers of the partitions with a candidate, in ascending order. */
    int[] partitions(byte[] key) throws IOException;

    /**
     * Returns the terms with a candidate and a prefix, from a term on.
     * The first step visits all entries that are not in a run yet.
     */
    Keys keys(byte[] prefix, byte[] from) throws IOException;

    /**
     * Returns the key of a term that {@link #keys} has returned, or null if no candidate has one.
     *
     * @param log is asked about the candidates without a {@link KeyReference}, newest first
     */
    byte[] keyOf(byte[] term, LoggedKeys log) throws IOException;

    /** Returns whether a key has a candidate above an offset, even in a lookup for a header. */
    boolean hasLater(byte[] key, int storedAs, long offset) throws IOException;

    /** Returns the candidates at or above an offset, lowest first. */
    Offsets ascending(byte[] key, int storedAs, long fromOffset) throws IOException;

    /** Returns the candidates below an offset, highest first. */
    Offsets descending(byte[] key, int storedAs, long endOffset) throws IOException;

    /** Returns the work of one search, and of the blocks that were read since the last call, in bytes of records. */
    long takeCost();

    @Override
    void close();
}
