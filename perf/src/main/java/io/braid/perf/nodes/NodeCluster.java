package io.braid.perf.nodes;

import io.braid.perf.measure.Brokers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A cluster with node ids 1 to {@link #size}. Used by one thread. */
public interface NodeCluster extends AutoCloseable {

    int size();

    /** Returns the client addresses of all nodes. */
    String bootstrap();

    /** Returns the client addresses and connection properties. */
    default Brokers brokers() {
        return Brokers.at(bootstrap());
    }

    /** Starts all nodes and waits until they are ready. */
    void start() throws IOException, InterruptedException;

    /** Describes the nodes that are known to have exited unexpectedly since the previous call. */
    default List<String> unexpectedExits() {
        return List.of();
    }

    /** Sends SIGTERM and waits for the process to exit. Kills it if the shutdown times out. */
    void stop(int node) throws IOException, InterruptedException;

    /** Starts a node unless it is running. Does not wait. */
    void launch(int node) throws IOException;

    /**
     * Waits until a node is ready.
     *
     * @return false if it did not become ready in time
     */
    boolean awaitReady(int node, Duration timeout) throws InterruptedException;

    @Override
    void close();
}
