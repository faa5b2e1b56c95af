package org.apache.kafka.common.utils.internals;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection.Element;

/**
 * Finds the first element with a key. The keys are comparable, so {@link HashMap} searches colliding ones in a tree. Owned by its
 * collection's thread.
 */
final class KeyIndex<E extends Element> {
    /** A value of each key type that is not the default of any field. */
    private static final Map<Class<?>, Object> SAMPLES = Map.of(
            String.class, "?", Uuid.class, Uuid.ONE_UUID, int.class, 99, short.class, (short) 99, byte.class, (byte)
                    99);

    /** Generated classes do not name their key fields, so this changes one field at a time and checks whether the key changes. */
    private static final ClassValue<List<Field>> KEY_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> keys = new ArrayList<>();
            try {
                Element blank = type.asSubclass(Element.class).getConstructor().newInstance();
                for (Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && SAMPLES.containsKey(field.getType())) {
                        Object changed = type.getConstructor().newInstance();
                        field.setAccessible(true);
                        field.set(changed, SAMPLES.get(field.getType()));
                        if (!blank.elementKeysAreEqual(changed)) {
                            keys.add(field);
                        }
                    }
                }
            } catch (ReflectiveOperationException notGenerated) {
                return List.of(); // HashMap scans the keys that it cannot order
            }
            return keys;
        }
    };

    private final Map<Key, E> first = new HashMap<>();

    KeyIndex(Collection<E> elements) {
        elements.forEach(this::add);
    }

    void add(E element) {
        first.putIfAbsent(new Key(element), element);
    }

    /** Returns null if no element has the key. */
    E find(Element key) {
        return first.get(new Key(key));
    }

    private record Key(Element element) implements Comparable<Key> {
        private static final Comparator<Comparable<Object>> ORDER = Comparator.nullsFirst(Comparator.naturalOrder());

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && element.elementKeysAreEqual(key.element);
        }

        /** A generated element hashes only its key fields. */
        @Override
        public int hashCode() {
            return element.hashCode();
        }

        @Override
        public int compareTo(Key other) {
            if (element.getClass() != other.element.getClass()) {
                return 0;
            }
            for (Field field : KEY_FIELDS.get(element.getClass())) {
                int order = Objects.compare(value(field), other.value(field), ORDER);
                if (order != 0) {
                    return order;
                }
            }
            return 0;
        }

        @SuppressWarnings("unchecked") // all key types are comparable
        private Comparable<Object> value(Field field) {
            try {
                return (Comparable<Object>) field.get(element);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
