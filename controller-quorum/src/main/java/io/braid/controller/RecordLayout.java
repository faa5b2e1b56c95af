package io.braid.controller;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/** Writes and reads the first components of a Java record by reflection; see {@link Codec#record}. Immutable. */
final class RecordLayout<R> {
    private final List<Codec<?>> codecs;
    private final List<Method> accessors;
    private final Constructor<R> constructor;

    RecordLayout(Class<R> type, List<Codec<?>> codecs) {
        this.codecs = codecs;
        this.accessors = Arrays.stream(type.getRecordComponents(), 0, codecs.size())
                .map(RecordComponent::getAccessor)
                .toList();
        try {
            this.constructor = type.getDeclaredConstructor(
                    accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw unchecked(e);
        }
    }

    @SuppressWarnings(
            "unchecked") // the golden bytes of every format test that each codec has the type of its component
    void write(ByteWriter out, R value) {
        try {
            for (int i = 0; i < codecs.size(); i++) {
                ((Codec<Object>) codecs.get(i)).write(out, accessors.get(i).invoke(value));
            }
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    R read(ByteReader in) {
        Object[] components = new Object[codecs.size()];
        for (int i = 0; i < components.length; i++) {
            components[i] = codecs.get(i).read(in);
        }
        try {
            return constructor.newInstance(components);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    /** Unwraps the exception of a constructor that rejects its arguments. */
    private static RuntimeException unchecked(ReflectiveOperationException failure) {
        if (failure.getCause() instanceof Error error) {
            throw error;
        }
        return failure.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failure);
    }
}
