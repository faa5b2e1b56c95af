package io.braid.broker.handler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Finds the next page of entries that lie in no order: the first by their keys behind a place. It has to be offered all of them, and keeps
 * no more than a page. Confined to one thread.
 *
 * @param <T> what has a key
 */
public final class NextEntries<T> {
    private record Entry<T>(String key, T value) {}

    private final String after;
    private final int size;
    private final PriorityQueue<Entry<T>> kept = new PriorityQueue<>(
            Comparator.comparing((Entry<T> entry) -> entry.key()).reversed());
    private boolean more;

    /**
     * Nothing yet.
     *
     * @param after a key; "" for the first page
     * @param size of a page, at least 1
     */
    public NextEntries(String after, int size) {
        this.after = after;
        this.size = size;
    }

    /**
     * Entries in ascending order of their keys.
     *
     * @param next behind which key the next page begins; "" when there is none
     */
    public record Page<T>(List<T> entries, String next) {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    /** Whether entries whose keys begin so may be on the page; the others need not be offered. */
    public boolean reaches(String begin) {
        if (begin.compareTo(after) < 0 && !after.startsWith(begin)) {
            return false;
        }
        if (kept.size() == size && begin.compareTo(kept.element().key()) > 0) {
            more = true;
            return false;
        }
        return true;
    }

    /** Each key may be offered once. */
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

    /** What was found. */
    public Page<T> page() {
        return join(List.of(this));
    }

    /** What was found in several places, as one page, which goes as far as all of them do. */
    public static <T> Page<T> join(List<NextEntries<T>> parts) {
        String end = parts.stream()
                .filter(part -> part.more)
                .map(part -> part.kept.element().key())
                .min(Comparator.naturalOrder())
                .orElse("");
        List<Entry<T>> all = new ArrayList<>();
        for (NextEntries<T> part : parts) {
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
