package io.braid.image.collection;

import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * A persistent multimap from 32-bit hashes to slots, at about 9 bytes per entry. It grows by one bucket at a time
 * (linear hashing, Litwin 1980), so no insertion rehashes the whole index. Owners work as in {@link PageArray}.
 */
public final class SlotIndex {
    private static final int AVERAGE_BUCKET = 16;

    public static final SlotIndex EMPTY = of(new int[0], 0, new Object());

    /** Each entry has the hash in its high half and the slot in its low half. Buckets are immutable and unsorted. */
    private final PageArray<long[]> buckets;

    private final int size;

    private SlotIndex(PageArray<long[]> buckets, int size) {
        this.buckets = buckets;
        this.size = size;
    }

    /** Builds the index of the slots from 0 to {@code count}, allocating each bucket only once. */
    public static SlotIndex of(int[] hashes, int count, Object owner) {
        int[] sizes = new int[count / AVERAGE_BUCKET + 1];
        for (int slot = 0; slot < count; slot++) {
            sizes[bucketOf(hashes[slot], sizes.length)]++;
        }
        long[][] all = new long[sizes.length][];
        PageArray<long[]> buckets = PageArray.empty();
        for (int at = 0; at < all.length; at++) {
            all[at] = new long[sizes[at]];
            buckets = buckets.with(at, all[at], owner);
        }
        for (int slot = 0; slot < count; slot++) {
            int at = bucketOf(hashes[slot], all.length);
            all[at][--sizes[at]] = entry(hashes[slot], slot);
        }
        return new SlotIndex(buckets, count);
    }

    public static int hash(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    public static int slot(long entry) {
        return (int) entry;
    }

    /** Returns the entries with this hash, mixed with others. The caller must not modify the array. */
    public long[] bucket(int hash) {
        return buckets.get(bucketOf(hash, buckets.size()));
    }

    /** Returns any slot with this hash, or -1. */
    public int firstCandidate(int hash) {
        for (long entry : bucket(hash)) {
            if (hash(entry) == hash) {
                return slot(entry);
            }
        }
        return -1;
    }

    /** Visits each slot whose hash equals that of a slot which a scan of its bucket finds earlier. */
    public void forEachCollision(IntConsumer action) {
        for (int at = 0; at < buckets.size(); at++) {
            long[] bucket = buckets.get(at);
            for (int later = 1; later < bucket.length; later++) {
                for (int earlier = 0; earlier < later; earlier++) {
                    if (hash(bucket[earlier]) == hash(bucket[later])) {
                        action.accept(slot(bucket[later]));
                        break;
                    }
                }
            }
        }
    }

    public SlotIndex with(int hash, int slot, Object owner) {
        PageArray<long[]> grown = size < AVERAGE_BUCKET * buckets.size() ? buckets : split(owner);
        int at = bucketOf(hash, grown.size());
        long[] bucket = Arrays.copyOf(grown.get(at), grown.get(at).length + 1);
        bucket[bucket.length - 1] = entry(hash, slot);
        return new SlotIndex(grown.with(at, bucket, owner), size + 1);
    }

    /** Removes an entry, which must exist. */
    public SlotIndex without(int hash, int slot, Object owner) {
        int at = bucketOf(hash, buckets.size());
        long[] before = buckets.get(at);
        long[] bucket = Arrays.copyOf(before, before.length - 1);
        for (int i = 0; i < bucket.length; i++) {
            if (slot(bucket[i]) == slot) {
                bucket[i] = before[bucket.length];
            }
        }
        return new SlotIndex(buckets.with(at, bucket, owner), size - 1);
    }

    /** Appends a bucket and moves its entries out of the bucket that has held them so far. */
    private PageArray<long[]> split(Object owner) {
        int added = buckets.size();
        int bit = Integer.highestOneBit(added);
        long[] entries = buckets.get(added - bit).clone();
        int staying = 0;
        for (int i = 0; i < entries.length; i++) {
            long entry = entries[i];
            if ((hash(entry) & bit) == 0) {
                entries[i] = entries[staying];
                entries[staying++] = entry;
            }
        }
        return buckets.with(added - bit, Arrays.copyOf(entries, staying), owner)
                .with(added, Arrays.copyOfRange(entries, staying, entries.length), owner);
    }

    private static int bucketOf(int hash, int bucketCount) {
        int bit = Integer.highestOneBit(bucketCount);
        int at = hash & (2 * bit - 1);
        return at < bucketCount ? at : at - bit;
    }

    private static long entry(int hash, int slot) {
        return (long) hash << Integer.SIZE | slot;
    }
}
