package io.braid.perf.measure;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Options that loads on coordinators have in common; a picocli mixin. */
public final class BrokerOptions {

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT",
            description = "Any broker. Default: bootstrap.servers of --command-config.")
    private String bootstrap;

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Option(
            names = "--broker",
            paramLabel = "NAME",
            description = "What result lines call the brokers. Default: braid or kafka, whichever answers.")
    private Optional<String> broker = Optional.empty();

    @Option(
            names = "--pid",
            paramLabel = "PID,...",
            split = ",",
            description = "Of the brokers' processes on this machine: their CPU is reported, and their heap.")
    private List<Long> pids = List.of();

    public Brokers brokers() {
        return security.brokers(bootstrap);
    }

    /**
     * The first address.
     *
     * @throws ParameterException it is none
     */
    public InetSocketAddress address(CommandSpec command) {
        String first = brokers().bootstrap().split(",", 2)[0];
        int colon = first.lastIndexOf(':');
        if (colon < 0) {
            throw new ParameterException(command.commandLine(), "--bootstrap is HOST:PORT");
        }
        return new InetSocketAddress(first.substring(0, colon), Integer.parseInt(first.substring(colon + 1)));
    }

    /** Of the only broker that is named, after a full collection; empty when there are more, or none. */
    public Optional<Long> heapAfterGc() throws IOException {
        return pids.size() == 1 ? Optional.of(NodeProcessFigures.heapAfterGc(pids.get(0))) : Optional.empty();
    }

    public List<Long> pids() {
        return pids;
    }

    /** A line that says which broker it was. */
    public ResultLine line(String workload, Admin admin)
            throws ExecutionException, InterruptedException, TimeoutException {
        return new ResultLine(workload)
                .put("broker", broker.isPresent() ? broker.get() : BrokerName.of(admin, brokers()))
                .put("client", "kafka");
    }
}
