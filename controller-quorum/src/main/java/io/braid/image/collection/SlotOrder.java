package io.braid.image.collection;

import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A persistent list of slots, stored as a B+ tree that counts the slots below each node, at about 5 bytes per slot.
 * Each object is a node and the list of its slots. A slot's position in the list is its <em>rank</em>. Immutable.
 */
public final class SlotOrder {
    private static final int MAX_SLOTS = 128;
    private static final int MAX_CHILDREN = 32;

    public static final SlotOrder EMPTY = new SlotOrder(new int[0]);

    /** Null unless this is a leaf. */
    private final int[] slots;

    /** Null in a leaf. Children have the same height and are not empty. */
    private final SlotOrder[] children;

    private final int size;
    private final int first;

    private SlotOrder(int[] slots) {
        this.slots = slots;
        this.children = null;
        this.size = slots.length;
        this.first = size == 0 ? -1 : slots[0];
    }

    private SlotOrder(SlotOrder[] children, int size) {
        this.slots = null;
        this.children = children;
        this.size = size;
        this.first = size == 0 ? -1 : children[0].first;
    }

    private static SlotOrder parentOf(SlotOrder... children) {
        int size = 0;
        for (SlotOrder child : children) {
            size += child.size;
        }
        return new SlotOrder(children, size);
    }

    /** Returns the slots from 0 to {@code count} in ascending order. */
    public static SlotOrder ascending(int count) {
        SlotOrder[] level = new SlotOrder[count == 0 ? 1 : (count - 1) / MAX_SLOTS + 1];
        Arrays.setAll(
                level,
                i -> new SlotOrder(IntStream.range(i * MAX_SLOTS, Math.min(count, (i + 1) * MAX_SLOTS))
                        .toArray()));
        while (level.length > 1) {
            SlotOrder[] below = level;
            level = new SlotOrder[(below.length - 1) / MAX_CHILDREN + 1];
            Arrays.setAll(
                    level,
                    i -> parentOf(Arrays.copyOfRange(
                            below, i * MAX_CHILDREN, Math.min(below.length, (i + 1) * MAX_CHILDREN))));
        }
        return level[0];
    }

    public int size() {
        return size;
    }

    /** Returns how many slots pass the test, by binary search. The slots that pass must precede all others. */
    public int rank(IntPredicate precedes) {
        int low = 0;
        int high = width();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (precedes.test(slots != null ? slots[middle] : children[middle].first)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (slots != null || low == 0) {
            return low;
        }
        int rank = children[low - 1].rank(precedes);
        for (int i = 0; i < low - 1; i++) {
            rank += children[i].size;
        }
        return rank;
    }

    /** Returns the slots with the ranks from {@code from} up to but excluding {@code to}. */
    public PrimitiveIterator.OfInt iterator(int from, int to) {
        return new PrimitiveIterator.OfInt() {
            private int rank = from;
            private SlotOrder leaf = EMPTY;
            private int inLeaf;

            @Override
            public boolean hasNext() {
                return rank < to;
            }

            @Override
            public int nextInt() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                if (inLeaf == leaf.size) {
                    descend();
                }
                rank++;
                return leaf.slots[inLeaf++];
            }

            private void descend() {
                leaf = SlotOrder.this;
                inLeaf = rank;
                while (leaf.slots == null) {
                    int at = 0;
                    while (inLeaf >= leaf.children[at].size) {
                        inLeaf -= leaf.children[at++].size;
                    }
                    leaf = leaf.children[at];
                }
            }
        };
    }

    public SlotOrder with(int rank, int slot) {
        SlotOrder root = inserted(rank, slot);
        return root.width() > root.maxWidth() ? parentOf(root.halves()) : root;
    }

    public SlotOrder without(int rank) {
        SlotOrder root = removed(rank);
        while (root.children != null && root.children.length == 1) {
            root = root.children[0];
        }
        return root.size == 0 ? EMPTY : root;
    }

    /** Returns a node that may be one element too wide. */
    private SlotOrder inserted(int rank, int slot) {
        if (slots != null) {
            int[] more = Arrays.copyOf(slots, size + 1);
            System.arraycopy(slots, rank, more, rank + 1, size - rank);
            more[rank] = slot;
            return new SlotOrder(more);
        }
        int at = 0;
        int inChild = rank;
        while (inChild > children[at].size) {
            inChild -= children[at++].size;
        }
        SlotOrder child = children[at].inserted(inChild, slot);
        return child.width() > child.maxWidth()
                ? spliced(at, 1, size + 1, child.halves())
                : spliced(at, 1, size + 1, child);
    }

    /** Returns a node that may be empty. Merges neighbors that together are at most half full. */
    private SlotOrder removed(int rank) {
        if (slots != null) {
            int[] fewer = Arrays.copyOf(slots, size - 1);
            System.arraycopy(slots, rank + 1, fewer, rank, size - 1 - rank);
            return new SlotOrder(fewer);
        }
        int at = 0;
        int inChild = rank;
        while (inChild >= children[at].size) {
            inChild -= children[at++].size;
        }
        SlotOrder child = children[at].removed(inChild);
        int room = child.maxWidth() / 2 - child.width();
        if (child.size == 0) {
            return spliced(at, 1, size - 1);
        } else if (at > 0 && children[at - 1].width() <= room) {
            return spliced(at - 1, 2, size - 1, children[at - 1].followedBy(child));
        } else if (at + 1 < children.length && children[at + 1].width() <= room) {
            return spliced(at, 2, size - 1, child.followedBy(children[at + 1]));
        }
        return spliced(at, 1, size - 1, child);
    }

    /** Replaces {@code count} children, starting at {@code at}. */
    private SlotOrder spliced(int at, int count, int newSize, SlotOrder... replacements) {
        SlotOrder[] copy = Arrays.copyOf(children, children.length - count + replacements.length);
        System.arraycopy(children, at + count, copy, at + replacements.length, children.length - at - count);
        System.arraycopy(replacements, 0, copy, at, replacements.length);
        return new SlotOrder(copy, newSize);
    }

    private SlotOrder followedBy(SlotOrder next) {
        if (slots == null) {
            return spliced(children.length, 0, size + next.size, next.children);
        }
        int[] both = Arrays.copyOf(slots, size + next.size);
        System.arraycopy(next.slots, 0, both, size, next.size);
        return new SlotOrder(both);
    }

    private SlotOrder[] halves() {
        return new SlotOrder[] {part(0, width() / 2), part(width() / 2, width())};
    }

    private SlotOrder part(int from, int to) {
        return slots != null
                ? new SlotOrder(Arrays.copyOfRange(slots, from, to))
                : parentOf(Arrays.copyOfRange(children, from, to));
    }

    private int width() {
        return slots != null ? slots.length : children.length;
    }

    private int maxWidth() {
        return slots != null ? MAX_SLOTS : MAX_CHILDREN;
    }
}
