package io.braid.log.disk;

import java.io.IOException;

/** Called after each file system change, so that a test can simulate a crash at that point. */
public interface FileStep {
    FileStep NONE = () -> {};

    void done() throws IOException;
}
