package io.braid.log.disk;

import java.io.IOException;

/** A {@link Runnable} that may block on I/O and fail. */
@FunctionalInterface
public interface IoTask {
    void run() throws IOException;
}
