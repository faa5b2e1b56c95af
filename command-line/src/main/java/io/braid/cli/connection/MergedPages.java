package io.braid.cli.connection;

import io.braid.broker.handler.PageCollector.Page;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Merges several sorted, paged sources into one sorted sequence, holding one page per source in memory. Blocks while it
 * fetches pages.
 */
public final class MergedPages {
    private MergedPages() {}

    /** A source and its buffered entries. */
    private static final class Source<T> {
        private final Function<String, Page<T>> pages;
        private final ArrayDeque<T> entries = new ArrayDeque<>();
        private String next = "";

        Source(Function<String, Page<T>> pages) {
            this.pages = pages;
            load();
        }

        /** Fetches the next non-empty page. */
        private void load() {
            do {
                Page<T> page = pages.apply(next);
                entries.addAll(page.entries());
                next = page.next();
            } while (entries.isEmpty() && !next.isEmpty());
        }

        T take() {
            T first = entries.remove();
            if (entries.isEmpty() && !next.isEmpty()) {
                load();
            }
            return first;
        }
    }

    /**
     * Passes each entry to {@code each} once, even if two sources return it because it moved during the listing.
     *
     * @param pagers the sources; each returns the page after the given cursor, or the first page for ""
     */
    public static <T> void forEach(
            Collection<? extends Function<String, Page<T>>> pagers, Comparator<? super T> order, Consumer<T> each) {
        PriorityQueue<Source<T>> sources =
                new PriorityQueue<>((a, b) -> order.compare(a.entries.element(), b.entries.element()));
        for (Function<String, Page<T>> pager : pagers) {
            Source<T> source = new Source<>(pager);
            if (!source.entries.isEmpty()) {
                sources.add(source);
            }
        }
        T last = null;
        while (!sources.isEmpty()) {
            Source<T> source = sources.remove();
            T entry = source.take();
            if (last == null || order.compare(last, entry) != 0) {
                each.accept(entry);
            }
            last = entry;
            if (!source.entries.isEmpty()) {
                sources.add(source);
            }
        }
    }
}
