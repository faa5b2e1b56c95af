package io.braid.perf.mirror;

import java.io.IOException;
import java.util.List;

/** Copies the topics of one cluster to another. Used by one thread. */
interface Copier extends AutoCloseable {

    /** Returns the name for result lines. */
    String name();

    /** Starts to copy, and returns without waiting for the records. */
    void start(String source, String target) throws IOException, InterruptedException;

    /** Returns the processes that the copy needs in addition to the brokers. */
    List<Long> pids();

    @Override
    void close();
}
