package io.braid.protocol.cursor;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * An immutable map in the order of its partitions. Each page of a read copies, compares and formats several such maps, and two
 * arrays do that in a fraction of a tree's time.
 */
public final class PartitionMap<T> extends AbstractMap<Integer, T> {
    private final int[] partitions;
    private final Object[] values;
    private final int size;

    private PartitionMap(int[] partitions, Object[] values, int size) {
        this.partitions = partitions;
        this.values = values;
        this.size = size;
    }

    public static <T> PartitionMap<T> copyOf(Map<Integer, T> map) {
        if (map instanceof PartitionMap<T> immutable) {
            return immutable;
        }
        Builder<T> copy = new Builder<>(map.size());
        map.forEach(copy::put);
        return copy.build();
    }

    /** Collects entries, which is fastest in ascending order. A later value replaces an earlier one. Builds one map. */
    public static final class Builder<T> {
        private int[] partitions;
        private Object[] values;
        private int size;
        private boolean ascending = true;

        public Builder(int expectedSize) {
            partitions = new int[expectedSize];
            values = new Object[expectedSize];
        }

        public void put(int partition, T value) {
            if (size == partitions.length) {
                partitions = Arrays.copyOf(partitions, 2 * size + 4);
                values = Arrays.copyOf(values, partitions.length);
            }
            ascending &= size == 0 || partitions[size - 1] < partition;
            partitions[size] = partition;
            values[size++] = value;
        }

        public PartitionMap<T> build() {
            PartitionMap<T> entries = new PartitionMap<>(partitions, values, size);
            if (ascending) {
                return entries;
            }
            Map<Integer, T> sorted = new TreeMap<>();
            entries.forEach(sorted::put);
            return copyOf(sorted);
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean containsKey(Object key) {
        return indexOf(key) >= 0;
    }

    @Override
    public T get(Object key) {
        int index = indexOf(key);
        return index < 0 ? null : valueAt(index);
    }

    private int indexOf(Object key) {
        if (!(key instanceof Integer partition)) {
            return -1;
        }
        return partition >= 0 && partition < size && partitions[partition] == partition
                ? partition
                : Arrays.binarySearch(partitions, 0, size, partition);
    }

    @SuppressWarnings("unchecked")
    private T valueAt(int index) {
        return (T) values[index];
    }

    @Override
    public void forEach(BiConsumer<? super Integer, ? super T> action) {
        for (int i = 0; i < size; i++) {
            action.accept(partitions[i], valueAt(i));
        }
    }

    @Override
    public Set<Entry<Integer, T>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<Integer, T>> iterator() {
                return new Iterator<>() {
                    private int next;

                    @Override
                    public boolean hasNext() {
                        return next < size;
                    }

                    @Override
                    public Entry<Integer, T> next() {
                        if (next == size) {
                            throw new NoSuchElementException();
                        }
                        return Map.entry(partitions[next], valueAt(next++));
                    }
                };
            }
        };
    }
}
