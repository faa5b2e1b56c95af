package io.braid.image;

/**
 * A bounded, direct-mapped cache of recent values, so that equal values share one object. It is only an optimization,
 * and not part of an image's contents. An {@link ImageBuilder} copies it before the first change and owns the copy,
 * which is immutable once the image is built.
 */
final class Interned<T> {
    private static final int SLOTS = 256;

    private final Object[] slots;
    private final boolean frozen;

    private Interned(Object[] slots, boolean frozen) {
        this.slots = slots;
        this.frozen = frozen;
    }

    static <T> Interned<T> empty() {
        return new Interned<>(new Object[SLOTS], true);
    }

    /** Returns the cached value equal to this one, or null. */
    @SuppressWarnings("unchecked")
    T find(T value) {
        Object known = slots[slot(value)];
        return value.equals(known) ? (T) known : null;
    }

    /** Returns a cache that contains the value. */
    Interned<T> with(T value) {
        Interned<T> mine = frozen ? new Interned<>(slots.clone(), false) : this;
        mine.slots[slot(value)] = value;
        return mine;
    }

    Interned<T> freeze() {
        return frozen ? this : new Interned<>(slots, true);
    }

    private static int slot(Object value) {
        int hash = value.hashCode() * 0x9E3779B9;
        return hash >>> 24;
    }
}
