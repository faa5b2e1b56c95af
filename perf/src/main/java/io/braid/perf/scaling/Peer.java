package io.braid.perf.scaling;

import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A system that {@code partitions --peers} measures. The drivers of systems other than Braid are in perf/peers. */
public interface Peer {

    /**
     * The parameters of a node.
     *
     * @param lib the directory with the system's packages
     * @param directory an empty directory for configuration, data and logs
     * @param fsync whether a write is acknowledged only after an fsync, rather than from the page cache
     */
    record Setup(Path lib, Path directory, boolean fsync) {}

    /** Configures one node that listens only on 127.0.0.1, without starting it. */
    LocalCluster node(Setup setup) throws IOException, InterruptedException;

    Client connect(LocalCluster node) throws IOException, InterruptedException;

    /** A client for topics numbered from 0. Used by one thread at a time, which is interrupted on timeout. */
    interface Client {
        /** Prepares the topics from {@code from} to {@code to}, exclusive, for writes. */
        void create(int from, int to) throws Exception;

        /** Returns a future that completes when the node has acknowledged the record. */
        CompletableFuture<?> send(int topic, byte[] value) throws Exception;

        /** Reads a topic from its start, until at least {@code records} have arrived or the topic ends. */
        List<byte[]> read(int topic, int records) throws Exception;

        /** Disconnects without waiting for the node. */
        void close() throws Exception;
    }
}
