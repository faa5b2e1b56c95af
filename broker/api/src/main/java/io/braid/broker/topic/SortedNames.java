package io.braid.broker.topic;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.RandomAccess;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A sorted list of unique names, stored in blocks so that a modified copy shares the unchanged blocks. Immutable; uses
 * about 5 bytes per name.
 */
final class SortedNames extends AbstractList<String> implements RandomAccess {
    static final SortedNames EMPTY = new SortedNames(new String[0][]);

    /** A block is split when it exceeds twice this size. */
    static final int BLOCK = 512;

    private final String[][] blocks;
    /** The index of each block's first name, followed by the total count. */
    private final int[] starts;

    private SortedNames(String[][] blocks) {
        this.blocks = blocks;
        this.starts = new int[blocks.length + 1];
        for (int i = 0; i < blocks.length; i++) {
            starts[i + 1] = starts[i] + blocks[i].length;
        }
    }

    /** @param names unique names in any order; the array is sorted in place */
    static SortedNames of(String[] names) {
        NameSort.sort(names);
        List<String[]> blocks = new ArrayList<>();
        addTo(blocks, names);
        return new SortedNames(blocks.toArray(String[][]::new));
    }

    private static void addTo(List<String[]> blocks, String[] sorted) {
        for (int from = 0; from < sorted.length; from += BLOCK) {
            blocks.add(Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + BLOCK)));
        }
    }

    /** Returns a copy with {@code removed} removed and {@code added} added. A name in both is retained. */
    SortedNames with(Collection<String> removed, Collection<String> added) {
        SortedMap<String, Boolean> changes = new TreeMap<>();
        removed.forEach(name -> changes.put(name, false));
        added.forEach(name -> changes.put(name, true));
        if (changes.isEmpty()) {
            return this;
        }
        List<String[]> result = new ArrayList<>(blocks.length + 1);
        int next = 0; // block index
        while (!changes.isEmpty()) {
            int at = blockOf(changes.firstKey());
            result.addAll(Arrays.asList(blocks).subList(next, Math.min(at, blocks.length)));
            SortedMap<String, Boolean> inBlock = at + 1 < blocks.length ? changes.headMap(blocks[at + 1][0]) : changes;
            String[] changed = changed(at < blocks.length ? blocks[at] : new String[0], inBlock);
            if (changed.length > 2 * BLOCK) {
                addTo(result, changed);
            } else if (changed.length > 0) {
                result.add(changed);
            }
            inBlock.clear();
            next = at + 1;
        }
        result.addAll(Arrays.asList(blocks).subList(Math.min(next, blocks.length), blocks.length));
        return new SortedNames(result.toArray(String[][]::new));
    }

    /** Returns the block that contains or would contain a name. */
    private int blockOf(String name) {
        int low = 0;
        int high = blocks.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (blocks[middle][0].compareTo(name) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private static String[] changed(String[] block, SortedMap<String, Boolean> changes) {
        List<String> names = new ArrayList<>(block.length + changes.size());
        int from = 0;
        for (var change : changes.entrySet()) {
            int found = Arrays.binarySearch(block, from, block.length, change.getKey());
            int to = found >= 0 ? found : -found - 1;
            names.addAll(Arrays.asList(block).subList(from, to));
            if (change.getValue()) {
                names.add(change.getKey());
            }
            from = found >= 0 ? to + 1 : to;
        }
        names.addAll(Arrays.asList(block).subList(from, block.length));
        return names.toArray(String[]::new);
    }

    /** Returns a sublist of the names with {@code prefix}, starting at {@code first}. Costs a binary search. */
    List<String> from(String prefix, String first) {
        int end = prefix.isEmpty() ? size() : position(prefix + Character.MAX_VALUE);
        int start = position(first.compareTo(prefix) > 0 ? first : prefix);
        return subList(Math.min(start, end), end);
    }

    private int position(String name) {
        int found = Collections.binarySearch(this, name);
        return found >= 0 ? found : -found - 1;
    }

    @Override
    public String get(int index) {
        int found = Arrays.binarySearch(starts, 0, blocks.length, index);
        int block = found >= 0 ? found : -found - 2;
        if (block < 0 || index >= size()) {
            throw new IndexOutOfBoundsException(index);
        }
        return blocks[block][index - starts[block]];
    }

    @Override
    public int size() {
        return starts[blocks.length];
    }
}
