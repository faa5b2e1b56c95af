package io.braid.chaos.cluster;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Commands;
import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An externally managed Kafka-compatible cluster. Two shell commands stop and start its nodes. */
public final class ExternalCluster implements NodeCluster {
    private static final Duration COMMAND = Duration.ofMinutes(5);

    private final Brokers brokers;
    private final int size;
    private final String stopCommand;
    private final String startCommand;

    /**
     * Creates a cluster handle. In both shell commands, {@code {}} is replaced by the node number.
     *
     * @param stopCommand a command that returns after the node has exited
     * @param startCommand a command that starts the node and may return before it is ready
     */
    public ExternalCluster(Brokers brokers, int size, String stopCommand, String startCommand) {
        this.brokers = brokers;
        this.size = size;
        this.stopCommand = stopCommand;
        this.startCommand = startCommand;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public String bootstrap() {
        return brokers.bootstrap();
    }

    @Override
    public Brokers brokers() {
        return brokers;
    }

    /** Does nothing, because the cluster is already running. */
    @Override
    public void start() {}

    @Override
    public void stop(int node) throws IOException, InterruptedException {
        run(stopCommand, node);
    }

    @Override
    public void launch(int node) throws IOException {
        try {
            run(startCommand, node);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns true. The start command waits for the node, and callers check the ISR separately. */
    @Override
    public boolean awaitReady(int node, Duration timeout) {
        return true;
    }

    /** Leaves the cluster running. */
    @Override
    public void close() {}

    private static void run(String command, int node) throws IOException, InterruptedException {
        String line = command.replace("{}", Integer.toString(node));
        Commands.Outcome outcome = Commands.run(COMMAND, List.of("sh", "-c", line), Map.of());
        outcome.orThrow("'" + line + "' exited with " + outcome.status());
    }
}
