package io.braid.broker.mirror.sync;

import java.util.ArrayList;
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
}
