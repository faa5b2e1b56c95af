package io.braid.log.rows;

import java.util.List;
import java.util.function.Predicate;

/** Finds where a test starts to hold in a sequence, given that it then holds up to the end. Stateless. */
public final class BinarySearch {
    private BinarySearch() {}

    /** A test of the element at an index. */
    public interface Test<E extends Exception> {
        boolean holds(int index) throws E;
    }

    /** Returns the first index in {@code [from, end)} for which the test holds, or {@code end}. */
    public static <E extends Exception> int first(int from, int end, Test<E> test) throws E {
        int low = from;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.holds(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the index of the first element for which the test holds, or the size of the list. */
    public static <T> int first(List<T> list, Predicate<T> test) {
        return first(0, list.size(), index -> test.test(list.get(index)));
    }
}
