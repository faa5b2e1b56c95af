package io.braid.image.collection;

import java.util.function.IntConsumer;

/**
 * A persistent array that grows at its end, stored as a radix tree. A modified copy shares every node that it does not
 * change. Nodes are tagged with the <em>owner</em> that created them, and that owner modifies them in place, so an array
 * is immutable once its owner is discarded.
 */
public final class PageArray<T> {
    private static final int BITS = 6;
    private static final int WIDTH = 1 << BITS;
    private static final int MASK = WIDTH - 1;

    /** The index of the owner in a node, after the children. */
    private static final int OWNER = WIDTH;

    private static final Object[] NO_CHILDREN = new Object[WIDTH + 1];

    private final Object[] root;
    private final int shift;
    private final int size;

    private PageArray(Object[] root, int shift, int size) {
        this.root = root;
        this.shift = shift;
        this.size = size;
    }

    public static <T> PageArray<T> empty() {
        return new PageArray<>(NO_CHILDREN, 0, 0);
    }

    public int size() {
        return size;
    }

    /** Returns the element at an index below {@link #size}. */
    @SuppressWarnings("unchecked")
    public T get(int index) {
        Object[] node = root;
        for (int level = shift; level > 0; level -= BITS) {
            node = (Object[]) node[(index >>> level) & MASK];
        }
        return (T) node[index & MASK];
    }

    /** Replaces an element, or appends one if the index equals {@link #size}. */
    @SuppressWarnings("ReferenceEquality")
    public PageArray<T> with(int index, T element, Object owner) {
        int height = index >>> shift < WIDTH ? shift : shift + BITS;
        Object[] top = owned(rootAt(height), owner);
        Object[] node = top;
        for (int level = height; level > 0; level -= BITS) {
            int at = (index >>> level) & MASK;
            Object[] child = owned(child(node, at), owner);
            if (node[at] != child) {
                node[at] = child;
            }
            node = child;
        }
        node[index & MASK] = element;
        return top == root && index < size ? this : new PageArray<>(top, height, Math.max(size, index + 1));
    }

    /** Visits the indexes at which the arrays hold different objects, in ascending order. Skips shared nodes. */
    public void forEachDifference(PageArray<T> other, IntConsumer action) {
        int height = Math.max(shift, other.shift);
        compare(rootAt(height), other.rootAt(height), height, 0, action);
    }

    @SuppressWarnings("ReferenceEquality")
    private static void compare(Object[] one, Object[] other, int level, int first, IntConsumer action) {
        for (int at = 0; one != other && at < WIDTH; at++) {
            if (level > 0) {
                compare(child(one, at), child(other, at), level - BITS, first + (at << level), action);
            } else if (one[at] != other[at]) {
                action.accept(first + at);
            }
        }
    }

    /** Returns the root of an equivalent tree that is at least as tall as this one. */
    private Object[] rootAt(int height) {
        Object[] top = root;
        for (int level = shift; level < height; level += BITS) {
            Object[] parent = NO_CHILDREN.clone();
            parent[0] = top;
            top = parent;
        }
        return top;
    }

    private static Object[] child(Object[] node, int at) {
        return node[at] == null ? NO_CHILDREN : (Object[]) node[at];
    }

    @SuppressWarnings("ReferenceEquality")
    private static Object[] owned(Object[] node, Object owner) {
        if (node[OWNER] == owner) {
            return node;
        }
        Object[] copy = node.clone();
        copy[OWNER] = owner;
        return copy;
    }
}
