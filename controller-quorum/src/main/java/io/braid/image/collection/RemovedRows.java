package io.braid.image.collection;

import java.util.Arrays;
import java.util.BitSet;

/** A persistent bitmap of the rows that an image has removed from a {@code TopicFile}. Owners work as in {@link PageArray}. */
public final class RemovedRows {
    static final RemovedRows NONE = new RemovedRows(PageArray.empty(), 0);

    private static final int PAGE_ROWS = 16_384;
    private static final int PAGE_WORDS = PAGE_ROWS / Long.SIZE;
    private static final long[] EMPTY_PAGE = new long[PAGE_WORDS + 1];

    /** Each page ends with the number of its set bits. */
    private final PageArray<long[]> pages;

    public final int count;

    private RemovedRows(PageArray<long[]> pages, int count) {
        this.pages = pages;
        this.count = count;
    }

    public static RemovedRows of(long[] words) {
        Object owner = new Object();
        PageArray<long[]> pages = PageArray.empty();
        int count = 0;
        for (int at = 0; at < words.length; at += PAGE_WORDS) {
            long[] page = Arrays.copyOfRange(words, at, at + PAGE_WORDS + 1);
            int bits =
                    Arrays.stream(page, 0, PAGE_WORDS).mapToInt(Long::bitCount).sum();
            page[PAGE_WORDS] = bits;
            count += bits;
            pages = pages.with(pages.size(), bits == 0 ? EMPTY_PAGE : page, owner);
        }
        return new RemovedRows(pages, count);
    }

    /** Returns a copy. */
    public BitSet toBitSet() {
        long[] words = new long[pages.size() * PAGE_WORDS];
        Arrays.setAll(words, word -> word(word * Long.SIZE));
        return BitSet.valueOf(words);
    }

    public boolean contains(int row) {
        return (word(row) & (1L << row)) != 0;
    }

    /** Adds a row that is not yet removed. */
    public RemovedRows with(int row, Object owner) {
        PageArray<long[]> grown = pages;
        while (grown.size() <= row / PAGE_ROWS) {
            grown = grown.with(grown.size(), EMPTY_PAGE, owner);
        }
        long[] page = grown.get(row / PAGE_ROWS).clone();
        page[row % PAGE_ROWS / Long.SIZE] |= 1L << row;
        page[PAGE_WORDS]++;
        return new RemovedRows(grown.with(row / PAGE_ROWS, page, owner), count + 1);
    }

    /** Returns the number of removed rows before this one. */
    public int before(int row) {
        if (row / PAGE_ROWS >= pages.size()) {
            return count;
        }
        int sum = Long.bitCount(word(row) & ((1L << row) - 1));
        for (int page = 0; page < row / PAGE_ROWS; page++) {
            sum += (int) pages.get(page)[PAGE_WORDS];
        }
        long[] last = pages.get(row / PAGE_ROWS);
        for (int word = 0; word < row % PAGE_ROWS / Long.SIZE; word++) {
            sum += Long.bitCount(last[word]);
        }
        return sum;
    }

    /** Returns the first removed row in a range, or {@code to} if there is none. */
    public int next(int from, int to) {
        for (int row = from; row < to && row / PAGE_ROWS < pages.size(); row += Long.SIZE - row % Long.SIZE) {
            long rest = word(row) >>> row;
            if (rest != 0) {
                return Math.min(to, row + Long.numberOfTrailingZeros(rest));
            }
        }
        return to;
    }

    private long word(int row) {
        return row / PAGE_ROWS < pages.size() ? pages.get(row / PAGE_ROWS)[row % PAGE_ROWS / Long.SIZE] : 0;
    }
}
