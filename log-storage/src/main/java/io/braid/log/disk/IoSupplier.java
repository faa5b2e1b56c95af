package io.braid.log.disk;

import java.io.IOException;

/** A {@link java.util.function.Supplier} that may block on I/O and fail. */
@FunctionalInterface
public interface IoSupplier<T> {
    T get() throws IOException;
}
