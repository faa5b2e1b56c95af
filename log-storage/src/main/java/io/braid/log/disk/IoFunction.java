package io.braid.log.disk;

import java.io.IOException;

/** A {@link java.util.function.Function} that may block on I/O and fail. */
@FunctionalInterface
public interface IoFunction<T, R> {
    R apply(T argument) throws IOException;
}
