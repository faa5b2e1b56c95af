package io.braid.broker.handler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Collects one page from unordered entries: those with the lowest keys after a cursor. All entries must be offered, but
 * at most one page is retained. Not thread-safe.
 *
 * @param <T> the entry type
 */
public final class PageCollector<T> {
    private record Entry<T>(String key, T value) {}

    private final String after;
    private final int size;
    private final PriorityQueue<Entry<T>> kept = new PriorityQueue<>(
            Comparator.comparing((Entry<T> entry) -> entry.key()).reversed());
    private boolean more;

    /**
     * Creates an empty collector.
     *
     * @param after the cursor, or "" for the first page
     * @param size the page size, at least 1
     */
    public PageCollector(String after, int size) {
        this.after = after;
        this.size = size;
    }

    /**
     * Entries in ascending order of their keys.
     *
     * @param next the cursor for the next page, or "" if this is the last
     * @param partial whether the entries of an unavailable coordinator partition are missing
     */
    public record Page<T>(List<T> entries, String next, boolean partial) {
        /** The reason for a partial page, for an operator. */
        public static final String UNAVAILABLE =
                "a coordinator partition has no reachable leader or does not fit in memory; find it with braid health";

        public Page(List<T> entries, String next) {
            this(entries, next, false);
        }

        public Page {
            entries = List.copyOf(entries);
        }
    }

    /** Returns whether keys with this prefix may be on the page. If not, they need not be offered. */
    public boolean mayInclude(String prefix) {
        if (prefix.compareTo(after) < 0 && !after.startsWith(prefix)) {
            return false;
        }
        if (kept.size() == size && prefix.compareTo(kept.element().key()) > 0) {
            more = true;
            return false;
        }
        return true;
    }

    /** Offers an entry. Keys must be unique. */
    public void offer(String key, T value) {
        if (key.compareTo(after) <= 0) {
            return;
        }
        if (kept.size() < size) {
            kept.add(new Entry<>(key, value));
            return;
        }
        more = true;
        if (key.compareTo(kept.element().key()) < 0) {
            kept.remove();
            kept.add(new Entry<>(key, value));
        }
    }

    /** Returns the collected page. */
    public Page<T> page() {
        return join(List.of(this));
    }

    /** Merges several collectors into a page that ends where the first full one ends. */
    public static <T> Page<T> join(List<PageCollector<T>> parts) {
        String end = parts.stream()
                .filter(part -> part.more)
                .map(part -> part.kept.element().key())
                .min(Comparator.naturalOrder())
                .orElse("");
        List<Entry<T>> all = new ArrayList<>();
        for (PageCollector<T> part : parts) {
            for (Entry<T> entry : part.kept) {
                if (end.isEmpty() || entry.key().compareTo(end) <= 0) {
                    all.add(entry);
                }
            }
        }
        all.sort(Comparator.comparing(Entry::key));
        return new Page<>(all.stream().map(Entry::value).toList(), end);
    }
}
