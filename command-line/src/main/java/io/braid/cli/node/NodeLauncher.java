package io.braid.cli.node;

import io.braid.broker.config.NodeConfig;
import io.braid.cli.console.CliException;
import java.util.Optional;

/** Starts a node in this process. */
@FunctionalInterface
public interface NodeLauncher {

    /** A running node. */
    interface Running extends AutoCloseable {

        /**
         * Returns the line to print once the node is ready.
         *
         * @param startedMs the start time of the process, in milliseconds since the epoch
         */
        String readyLine(long startedMs);

        /** Waits until the node has stopped. Returns the reason if it failed, or empty if it was closed. */
        Optional<String> awaitStopped() throws InterruptedException;

        /** Shuts the node down cleanly and waits until it has stopped. */
        @Override
        void close();
    }

    /**
     * Starts a node and waits until it is ready. An interrupt aborts the start.
     *
     * @throws CliException with a one-line reason if the node cannot start
     */
    Running start(NodeConfig config);
}
