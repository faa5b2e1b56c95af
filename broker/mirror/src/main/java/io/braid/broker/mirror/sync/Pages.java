package io.braid.broker.mirror.sync;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Splits lists for requests of bounded size. */
final class Pages {
    private Pages() {}

    /** Returns consecutive views of the list, each with at most {@code size} elements. */
    static <T> List<List<T>> of(List<T> all, int size) {
        List<List<T>> pages = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            pages.add(all.subList(from, Math.min(all.size(), from + size)));
        }
        return pages;
    }

    /** Removes up to {@code size} items from an iterator, and returns them. */
    static <T> List<T> next(Iterator<T> items, int size) {
        List<T> page = new ArrayList<>();
        while (page.size() < size && items.hasNext()) {
            page.add(items.next());
        }
        return page;
    }
}
