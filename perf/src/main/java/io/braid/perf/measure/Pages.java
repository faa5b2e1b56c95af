package io.braid.perf.measure;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Splits work into requests of a limited size. Pure. */
public final class Pages {

    private Pages() {}

    /** Returns the items numbered from 0 to {@code count}, exclusive. Creates each page only when it is reached. */
    public static <T> Stream<List<T>> of(int count, int perPage, IntFunction<T> item) {
        return IntStream.iterate(0, from -> from < count, from -> from + perPage)
                .mapToObj(from -> IntStream.range(from, Math.min(count, from + perPage))
                        .mapToObj(item)
                        .toList());
    }
}
