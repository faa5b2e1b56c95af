package org.apache.kafka.common.utils.internals;

import java.util.Iterator;
import java.util.List;

/** A keyed list that also accepts duplicate keys, so adding needs no lookup. All generated collections extend it. */
public class ImplicitLinkedHashMultiCollection<E extends ImplicitLinkedHashCollection.Element>
        extends ImplicitLinkedHashCollection<E> {
    public ImplicitLinkedHashMultiCollection() {}

    public ImplicitLinkedHashMultiCollection(int expectedSize) {
        super(expectedSize);
    }

    public ImplicitLinkedHashMultiCollection(Iterator<E> source) {
        super(source);
    }

    @Override
    final boolean acceptsKeyOf(E element) {
        return true;
    }

    /** Returns all elements with the same key as the argument, in linear time. */
    public final List<E> findAll(E key) {
        return stream().filter(element -> element.elementKeysAreEqual(key)).toList();
    }
}
