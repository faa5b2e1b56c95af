package io.braid.cli.connection;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/** Entries that several places give page by page, each in order, as one list in that order. Keeps a page of each. Stateless; blocks. */
public final class MergedPages {
    private MergedPages() {}

    /**
     * What one place gives at a time.
     *
     * @param next behind which place its next page begins; "" when there is none
     */
    public record Page<T>(List<T> entries, String next) {}

    /** One place, with what was not told yet. */
    private static final class Source<T> {
        private final Function<String, Page<T>> pages;
        private final ArrayDeque<T> entries = new ArrayDeque<>();
        private String next = "";

        Source(Function<String, Page<T>> pages) {
            this.pages = pages;
            load();
        }

        /** Gets the next page that has entries. */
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
     * Tells each entry once, though two places may have it: it went from one to the other meanwhile.
     *
     * @param places each gives the page behind the place that it is told, "" for the first
     */
    public static <T> void forEach(
            Collection<? extends Function<String, Page<T>>> places, Comparator<? super T> order, Consumer<T> each) {
        PriorityQueue<Source<T>> sources =
                new PriorityQueue<>((a, b) -> order.compare(a.entries.element(), b.entries.element()));
        for (Function<String, Page<T>> place : places) {
            Source<T> source = new Source<>(place);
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
