package io.braid.chaos.cluster;

import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A Braid or Apache Kafka cluster that supports machine failures. Every node is both broker and controller. Used by one
 * thread.
 */
public interface Machines extends NodeCluster {

    /** Starts nodes 1 to {@code first} and waits until they are ready. The remaining nodes are spares. */
    void start(int first) throws IOException, InterruptedException;

    /** The network between nodes, and between them and their clients. */
    Links links();

    /** Sends SIGKILL and waits for the process to exit. */
    void kill(int node) throws InterruptedException;

    /** Sends SIGSTOP. */
    void pause(int node) throws IOException, InterruptedException;

    /** Sends SIGCONT. */
    void resume(int node) throws IOException, InterruptedException;

    boolean runs(int node);

    /** Returns the node's data directory. */
    Path data(int node);

    /** Returns the file with the node's standard output and error since its first start. */
    Path log(int node);

    /**
     * Exhausts the last node's disk space.
     *
     * @return a description of the method used, or empty if unsupported on this machine
     */
    String fillDisk() throws IOException, InterruptedException;

    /** Undoes {@link #fillDisk}. */
    void emptyDisk() throws IOException, InterruptedException;

    /**
     * Starts a stopped node with an empty data directory, including any required operator steps.
     *
     * @throws IOException if the cluster rejects a step
     */
    void startEmpty(int node) throws IOException, InterruptedException;

    /**
     * Replaces a permanently stopped node. Returns after the new node has the data and the old node is unregistered.
     *
     * @throws IOException if the cluster rejects a step
     */
    void replace(int removed, int successor) throws IOException, InterruptedException;
}
