package io.braid.perf.replay;

import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** A server with one new topic, which {@link #close} deletes. */
interface Target extends AutoCloseable {
    String topic();

    /** Starts a result line that names the server. */
    ResultLine line(String workload);

    /** Returns the processes whose CPU time is measured. */
    List<Long> pids();

    /** Creates the topic, and returns the leader of each partition once all accept writes. */
    List<InetSocketAddress> create() throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
