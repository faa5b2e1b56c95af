package io.braid.image;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * An immutable list over a range of a table's topics in name order. Each access creates the element. Finding an index takes a
 * search in all parts of the table, so {@link #get} continues from its previous index if that is near. Thread-safe.
 */
final class TopicRange<T> extends AbstractList<T> implements RandomAccess {
    private static final int MAX_SKIPPED_PER_FILE = 512;

    private final List<SortedTopics> parts;
    private final int from;
    private final int to;
    /** A name before which exactly {@link #from} topics sort, or null if that is unknown. */
    private final String first;

    private final Function<TopicCursor, T> element;

    // Guarded by this.
    private TopicCursor cursor;
    private int cursorIndex;

    private TopicRange(List<SortedTopics> parts, int from, int to, String first, Function<TopicCursor, T> element) {
        this.parts = parts;
        this.from = from;
        this.to = to;
        this.first = first;
        this.element = element;
    }

    /** Returns the topics with a prefix, starting at the name {@code first}. */
    static <T> List<T> of(List<SortedTopics> parts, String prefix, String first, Function<TopicCursor, T> element) {
        String lowest = first.compareTo(prefix) > 0 ? first : prefix;
        int from = 0;
        int to = 0;
        for (SortedTopics part : parts) {
            from += part.topicsBefore(part.rowsBefore(lowest));
            to += part.topicsBefore(part.endOf(prefix));
        }
        return new TopicRange<>(parts, from, Math.max(from, to), lowest, element);
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public synchronized T get(int index) {
        int skipped = Objects.checkIndex(index, size()) - cursorIndex - 1;
        if (cursor == null || skipped < -1 || skipped > MAX_SKIPPED_PER_FILE * (parts.size() - 1)) {
            cursor = cursorBefore(index);
            cursorIndex = index - 1;
        }
        for (; cursorIndex < index; cursorIndex++) {
            cursor.next();
        }
        return element.apply(cursor);
    }

    @Override
    public List<T> subList(int fromIndex, int toIndex) {
        Objects.checkFromToIndex(fromIndex, toIndex, size());
        return new TopicRange<>(parts, from + fromIndex, from + toIndex, fromIndex == 0 ? first : null, element);
    }

    @Override
    public Iterator<T> iterator() {
        TopicCursor own = isEmpty() ? null : cursorBefore(0);
        return new Iterator<>() {
            private int left = size();

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public T next() {
                if (left-- <= 0 || !own.next()) {
                    throw new NoSuchElementException();
                }
                return element.apply(own);
            }
        };
    }

    @Override
    public Spliterator<T> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED);
    }

    private TopicCursor cursorBefore(int index) {
        return parts.size() == 1 && parts.get(0) instanceof HeapTopics heap
                ? heap.cursor(from + index, to)
                : TopicCursor.merging(parts, index == 0 && first != null ? first : nameOfRank(from + index));
    }

    /** Returns a name before which exactly {@code rank} topics sort. Each step halves the widest range of candidate rows. */
    private String nameOfRank(int rank) {
        int[] low = new int[parts.size()];
        int[] high = parts.stream().mapToInt(SortedTopics::rows).toArray();
        while (true) {
            int widest = 0;
            for (int i = 1; i < low.length; i++) {
                widest = high[i] - low[i] > high[widest] - low[widest] ? i : widest;
            }
            String pivot = parts.get(widest).nameAt((low[widest] + high[widest]) >>> 1);
            int[] rows = parts.stream().mapToInt(part -> part.rowsBefore(pivot)).toArray();
            int before = IntStream.range(0, rows.length)
                    .map(i -> parts.get(i).topicsBefore(rows[i]))
                    .sum();
            if (before == rank) {
                return pivot;
            } else if (before < rank) {
                rows[widest]++;
                Arrays.setAll(low, i -> Math.max(low[i], rows[i]));
            } else {
                Arrays.setAll(high, i -> Math.min(high[i], rows[i]));
            }
        }
    }
}
