package io.braid.broker.feed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The keys that changed recently, each once, oldest first. Readers keep their own cursors, so
 * any number of them cost the same. The journal is closed, and records nothing, until it is read. It closes again when
 * its readers are gone or too far behind. Owned by one thread.
 *
 * @param <K> the key
 */
public final class ChangeJournal<K> {
    /** The estimated heap usage of an entry, excluding the strings of its key. */
    public static final int ENTRY_BYTES = 128;

    /** The number of changes without a read after which the journal closes. */
    static final int MAX_UNREAD = 1 << 22;

    /**
     * The next changes for a reader.
     *
     * @param reset whether the reader's cursor was unknown or too old, so that changes before {@code next} are missing
     * @param more whether further changes did not fit
     * @param <K> the key
     */
    public record Page<K>(FeedCursor next, boolean reset, boolean more, List<K> keys) {}

    /**
     * The parameters of one read.
     *
     * @param newId the journal's id if this read opens it; random and not 0
     * @param maxKeys the maximum size of the page
     * @param capacityBytes the heap that the journal may use from now on
     */
    public record Read(FeedCursor after, long newId, int maxKeys, long capacityBytes) {}

    private static final class Entry<K> {
        final K key;
        long sequence;
        Entry<K> older = this;
        Entry<K> newer = this;

        Entry(K key) {
            this.key = key;
        }

        void unlink() {
            older.newer = newer;
            newer.older = older;
        }
    }

    private final ToIntFunction<K> extraBytes;

    /** Null while the journal is closed. */
    private Map<K, Entry<K>> entries;

    /** The sentinel of a circular list: its newer neighbor is the oldest entry, and its older one the newest. */
    private Entry<K> ring;

    private long id;
    private long sequence;
    private long sequenceAtRead;
    private long highestCursor;
    private int unread;
    private long evictedUpTo;
    private long bytes;
    private long capacityBytes;

    /** @param extraBytes returns the heap usage of a key's strings */
    public ChangeJournal(ToIntFunction<K> extraBytes) {
        this.extraBytes = extraBytes;
    }

    public boolean isOpen() {
        return entries != null;
    }

    /** Returns whether the journal is open and has this id. */
    public boolean is(long journalId) {
        return isOpen() && id == journalId;
    }

    /** Records a change. The journal must be open. */
    public void add(K key) {
        Entry<K> entry = entries.get(key);
        if (++unread > MAX_UNREAD) {
            close();
            return;
        }
        if (entry != null && entry.sequence > highestCursor) {
            return; // All readers will still receive it. Moving it could keep a busy key from ever being the oldest.
        }
        if (entry == null) {
            entry = new Entry<>(key);
            entries.put(key, entry);
            bytes += ENTRY_BYTES + extraBytes.applyAsInt(key);
        }
        entry.unlink();
        entry.sequence = ++sequence;
        entry.older = ring.older;
        entry.newer = ring;
        ring.older.newer = entry;
        ring.older = entry;
        evict();
        if (evictedUpTo > sequenceAtRead) {
            close();
        }
    }

    private void evict() {
        while (bytes > capacityBytes) {
            Entry<K> oldest = ring.newer;
            oldest.unlink();
            entries.remove(oldest.key);
            bytes -= ENTRY_BYTES + extraBytes.applyAsInt(oldest.key);
            evictedUpTo = oldest.sequence;
        }
    }

    /** Returns the changes after a cursor, and opens the journal if it is closed. */
    public Page<K> read(Read read) {
        boolean known = is(read.after().journal());
        if (!isOpen()) {
            open(read.newId());
        }
        capacityBytes = read.capacityBytes();
        sequenceAtRead = sequence;
        unread = 0;
        evict();
        long after = read.after().sequence();
        if (!known || after < evictedUpTo || after > sequence) {
            return new Page<>(cursor(sequence), true, false, List.of());
        }
        Entry<K> last = ring.older;
        while (last.sequence > after) { // the sentinel's sequence is 0
            last = last.older;
        }
        List<K> keys = new ArrayList<>();
        while (after < sequence && keys.size() < read.maxKeys()) {
            last = last.newer;
            keys.add(last.key);
            after = last.sequence;
        }
        return new Page<>(cursor(after), false, after < sequence, keys);
    }

    private FeedCursor cursor(long at) {
        highestCursor = Math.max(highestCursor, at);
        return new FeedCursor(id, at);
    }

    private void open(long newId) {
        entries = new HashMap<>();
        ring = new Entry<>(null);
        id = newId;
        sequence = 0;
        highestCursor = 0;
        evictedUpTo = 0;
        bytes = 0;
    }

    /** Invalidates all cursors and releases the memory. */
    public void close() {
        entries = null;
        ring = null;
    }
}
