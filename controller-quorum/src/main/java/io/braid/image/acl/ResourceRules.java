package io.braid.image.acl;

import io.braid.protocol.trie.HashTrie;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * An index of elements by resource pattern, which finds the elements that match a name. Regardless of the number of
 * elements, a search does one lookup for the literal name, one for the wildcard, and one for each distinct prefix
 * length. Immutable.
 *
 * @param <E> the element type; there is at most one element per pattern
 */
public final class ResourceRules<E extends ResourceRules.Element> {

    /** A value that is keyed by a resource pattern. */
    public interface Element {
        ResourceName pattern();
    }

    /** Receives the matches of a search. */
    @FunctionalInterface
    public interface Visitor<E> {
        /** Returns whether the search should continue. */
        boolean accept(E element);
    }

    private static final String WILDCARD = "*";
    private static final int[][] NO_LENGTHS = {};

    private final HashTrie<ResourceName, E> elements;
    /**
     * For each resource type, the ascending lengths of all prefixes that were ever added. Stale lengths only cost
     * lookups, so equality ignores this field.
     */
    private final int[][] lengths;

    private ResourceRules(HashTrie<ResourceName, E> elements, int[][] lengths) {
        this.elements = elements;
        this.lengths = lengths;
    }

    public static <E extends Element> ResourceRules<E> empty() {
        return new ResourceRules<>(HashTrie.empty(new Keys<>()), NO_LENGTHS);
    }

    public int size() {
        return elements.size();
    }

    public E get(ResourceName pattern) {
        return elements.get(pattern);
    }

    public void forEach(Consumer<? super E> action) {
        elements.forEach(action);
    }

    /** Returns whether any element passes the test, stopping at the first that does. */
    boolean any(Predicate<? super E> test) {
        return elements.any(test);
    }

    /** Adds the element, replacing any with the same pattern. */
    public ResourceRules<E> with(E element) {
        HashTrie.Edit<ResourceName, E> edit = elements.edit();
        edit.put(element);
        return new ResourceRules<>(edit.done(), lengthsWith(element.pattern()));
    }

    public ResourceRules<E> without(E element) {
        HashTrie.Edit<ResourceName, E> edit = elements.edit();
        edit.remove(element);
        return new ResourceRules<>(edit.done(), lengths);
    }

    /**
     * Visits the elements whose patterns match a name, until the visitor stops the search.
     *
     * @return the number of lookups
     */
    public int search(byte type, String name, Visitor<? super E> finding) {
        int lookups = 1;
        E found = elements.get(new ResourceName(type, false, name));
        if (found != null && !finding.accept(found)) {
            return lookups;
        }
        if (!name.equals(WILDCARD)) {
            lookups++;
            found = elements.get(new ResourceName(type, false, WILDCARD));
            if (found != null && !finding.accept(found)) {
                return lookups;
            }
        }
        if (type >= lengths.length) {
            return lookups;
        }
        long hash = Keys.seed(type, true);
        int hashed = 0;
        for (int length : lengths[type]) {
            if (length > name.length()) {
                break;
            }
            for (; hashed < length; hashed++) {
                hash = Keys.mix(hash, name.charAt(hashed));
            }
            lookups++;
            found = elements.find(Keys.fold(hash), element -> isPrefix(element.pattern(), type, name, length));
            if (found != null && !finding.accept(found)) {
                return lookups;
            }
        }
        return lookups;
    }

    private static boolean isPrefix(ResourceName pattern, byte type, String name, int length) {
        return pattern.prefixed()
                && pattern.type() == type
                && pattern.name().length() == length
                && name.startsWith(pattern.name());
    }

    private int[][] lengthsWith(ResourceName pattern) {
        int type = pattern.type();
        int length = pattern.name().length();
        if (!pattern.prefixed() || (type < lengths.length && Arrays.binarySearch(lengths[type], length) >= 0)) {
            return lengths;
        }
        int[][] all = Arrays.copyOf(lengths, Math.max(lengths.length, type + 1));
        for (int i = lengths.length; i < all.length; i++) {
            all[i] = new int[0];
        }
        all[type] = Arrays.copyOf(all[type], all[type].length + 1);
        all[type][all[type].length - 1] = length;
        Arrays.sort(all[type]);
        return all;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ResourceRules<?> that && same(that);
    }

    @SuppressWarnings("unchecked") // elements are only compared with each other
    private boolean same(ResourceRules<?> that) {
        return elements.sameAs((HashTrie<ResourceName, E>) that.elements);
    }

    @Override
    public int hashCode() {
        return elements.size();
    }

    /** Hashes a name from left to right, so that one pass also yields the hashes of all its prefixes. */
    private static final class Keys<E extends Element> implements HashTrie.Keys<ResourceName, E> {
        @Override
        public int hash(ResourceName key) {
            long hash = seed(key.type(), key.prefixed());
            for (int i = 0; i < key.name().length(); i++) {
                hash = mix(hash, key.name().charAt(i));
            }
            return fold(hash);
        }

        @Override
        public int hashOf(E element) {
            return hash(element.pattern());
        }

        @Override
        public boolean matches(E element, ResourceName key) {
            return element.pattern().equals(key);
        }

        @Override
        public boolean sameKey(E a, E b) {
            return a.pattern().equals(b.pattern());
        }

        static long seed(byte type, boolean prefixed) {
            return mix(type, prefixed ? 'p' : 'l');
        }

        static long mix(long hash, char c) {
            return (hash ^ c) * 0x100000001B3L + 0x9E3779B97F4A7C15L;
        }

        static int fold(long hash) {
            return (int) (((hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L) >>> 32);
        }
    }
}
