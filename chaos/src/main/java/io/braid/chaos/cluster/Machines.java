package io.braid.chaos.cluster;

import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Nodes with what can happen to the machines under them, whatever broker it is. All are broker and controller. Used by one
 * thread.
 */
public interface Machines extends NodeCluster {

    /** Starts nodes 1 to this and waits until they serve; the others are there to take somebody's place. */
    void start(int first) throws IOException, InterruptedException;

    /** The network between nodes, and between them and their clients. */
    Links links();

    /** kill -9; returns when the process is gone. */
    void kill(int node) throws InterruptedException;

    /** SIGSTOP. */
    void pause(int node) throws IOException, InterruptedException;

    /** SIGCONT. */
    void resume(int node) throws IOException, InterruptedException;

    boolean runs(int node);

    /** Where a node keeps its data. */
    Path data(int node);

    /** What a node wrote to its standard output and error, since its first start. */
    Path log(int node);

    /** Ends that nobody asked for, in words, each told once. */
    List<String> diedUnasked();

    /**
     * Leaves the last node no room to write.
     *
     * @return how it was done; empty if it cannot be done here
     */
    String fillDisk() throws IOException, InterruptedException;

    /** Undoes {@link #fillDisk}. */
    void emptyDisk() throws IOException, InterruptedException;

    /**
     * Starts a node that does not run without any data, with whatever an operator has to do for that.
     *
     * @throws IOException it is refused; why
     */
    void startEmpty(int node) throws IOException, InterruptedException;

    /**
     * Puts a new node in the place of one that does not run and will never again; returns when the new one has its data and
     * the old one is forgotten.
     *
     * @throws IOException it is refused; why
     */
    void replace(int gone, int successor) throws IOException, InterruptedException;
}
